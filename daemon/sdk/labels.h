#pragma once

/* Labels that deployment tools put on resources, on every platform. */

#define MR_INSTANCE_LABEL "app.kubernetes.io/instance"
#define MR_MANAGER_LABEL "app.kubernetes.io/managed-by"
#define MR_CREATOR_LABEL "app.kubernetes.io/created-by"
