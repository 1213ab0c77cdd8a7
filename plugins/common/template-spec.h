#pragma once

/* Shared field tables for the `template` of pods, containers, services and similar objects. They
 * only validate: the platform reads the values from the document. The rows inherit their parent's
 * concern flag. Pod rows have their own, because one of them applies on every platform. */

#include "field.h"

/* A row for one object of a template, with its fields and concern flag. */
#define DETAIL(n, f, concern, d)                                                                   \
        MR_OBJECT(n, MrUnread, object, MrUnread, f, .flags = (concern), .doc = (d))

extern const MrField metadata_template[];   /* labels and annotations alone */
extern const MrField pod_template[];        /* of Deployments */
extern const MrField node_pod_template[];   /* of nodes: templatedVolumes as well */
extern const MrField container_template[];  /* environment, mounts, security */
extern const MrField service_template[];    /* families of addresses */
extern const MrField budget_template[];     /* of disruption */
extern const MrField set_template[];        /* legacy StatefulSet template */
extern const MrField deployment_template[]; /* how it is rolled out */

/* For nodes whose variables and file volumes work on every platform. */
extern const MrField worker_pod_template[], worker_container_template[];
/* For nodes that have mounts on every platform, and variables for placeholders. */
extern const MrField node_container_template[];
extern const MrField variable_fields[];    /* one environment variable */
extern const MrField file_volume_fields[]; /* a volume of a Secret or a ConfigMap */

/* A key of a ConfigMap or Secret. */
extern const MrField key_reference_fields[];
