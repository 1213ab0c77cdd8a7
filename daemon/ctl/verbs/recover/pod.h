#pragma once

/* Reads the objects of one node, as kubectl lists them.
 *
 * A lost node cannot run, so its pod gets one more init container, which is like the node's own but
 * only sleeps. The script runs in it, and Kafka cannot start before it is removed. The daemon
 * leaves it alone, because it owns none of its fields. */

#include <stdbool.h>

#include "sdk/tree.h"

#define POD_SLEEPER "millctl-recover-quorum"

typedef struct PodObjects {
        MrTree *list;            /* owns the rest */
        const MrTree *set, *pod; /* each may be NULL */
        const MrTree *files;     /* the ConfigMap, or NULL */
        const MrTree *claim;     /* of the metadata log; NULL: it does not exist */
        const char *claim_name;  /* NULL: there is no set, or the log is on no claim */
        const char *mount;       /* the path of that claim */
        MrTree *settings;        /* the node's options; owned */
} PodObjects;

/* `take_list` may be NULL. */
PodObjects pod_objects_read(MrTree *take_list);
void pod_objects_done(PodObjects *objects);

bool pod_set_has_sleeper(const PodObjects *objects);
/* Also if the pod is being deleted. */
bool pod_has_sleeper(const PodObjects *objects);
/* The sleeper or the node's own container, whichever runs. NULL: neither. */
const char *pod_running_container(const PodObjects *objects);
/* Tells one run of the node's own container from the next. NULL: it does not run. */
const char *pod_run(const PodObjects *objects);
/* Whether the objects show that the node has no metadata log. */
bool pod_lacks_log(const PodObjects *objects);
/* The JSON patch that adds the sleeper to the set. It has no values from the set, which may be
 * secret. The caller frees it. */
char *pod_sleeper_patch(const PodObjects *objects);
