#pragma once

/* The only way to patch a pod. A dry run comes first, and must change no container beyond what the
 * patch asks; see pod-change.h.
 *
 * If the server refuses the dry run, the pod is written while no other is, and while all others of
 * its cluster serve. The answer then shows what admission does, and counts for those others. */

#include <errno.h>

#include "kubernetes/live.h"

/* The pod was not written, and is marked or replaced. The engine takes this for no failure. */
#define POD_UNWRITTEN (-EINPROGRESS)

typedef struct PodWriteArgs {
        const Object *pod;
        const MrTree *sizes; /* a patch for the subresource "resize", or NULL */
        const MrTree *tags;  /* a merge patch of the metadata. It follows the resize */
        bool is_trial;       /* only the dry run, to renew the pod's mark */
        ClientDone done;     /* gets the written pod, and is called from the loop */
        void *userdata;
} PodWriteArgs;

/* Everything is copied. Valid until `done` is called. If the sizes cannot be changed in place, the
 * pod gets `is_refused`. */
PodWrite *pod_write(MrPlatform *platform, const PodWriteArgs *args);
/* For the end of the platform. Takes NULL. */
void pod_write_cancel(PodWrite *write);
