#pragma once

/* A key for mr_facts_remembered() of a tenant: why it has no cluster, even if the facts hold one
 * with the name in its label. */
#define MR_NO_CLUSTER_FACT "no-cluster"
