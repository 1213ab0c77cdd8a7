/* What an observation needs from a PersistentVolumeClaim. */

#include <string.h>

#include "fact-keys.h"
#include "kubernetes/lower/lower.h"
#include "state.h"

static void set_bytes(MrTree *state, const char *key, const MrTree *amounts) {
        const char *text = mr_tree_get_string(amounts, "storage");
        uint64_t bytes;

        if (text && mr_parse_bytes(text, &bytes) >= 0)
                mr_tree_set_int(state, key, (int64_t) bytes);
}

static void note_resize_error(MrTree *state, const char *key, const MrTree *status,
                              const char *type, const char *final) {
        const MrTree *error = true_condition(mr_tree_get(status, "conditions"), type);
        const char *now =
                mr_tree_get_string(mr_tree_get(status, "allocatedResourceStatuses"), "storage");

        if (!error && !mr_streq(now, final))
                return;
        _cleanup_free_ char *words =
                mr_strf("%.500s", mr_tree_get_string(error, "message") ?: (error ? type : final));
        mr_tree_set_string(mr_tree_need_map(state, "growth"), key, words);
}

void state_of_claim(MrTree *state, const MrTree *claim) {
        const MrTree *spec = mr_tree_get(claim, "spec"), *metadata = mr_tree_get(claim, "metadata"),
                     *status = mr_tree_get(claim, "status");
        const MrTree *growing =
                true_condition(mr_tree_get(status, "conditions"), "FileSystemResizePending");
        const char *identity =
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), MR_IDENTITY_ANNOTATION);
        MrTree *tree = NULL;

        mr_tree_set_string(state, "class", mr_tree_get_string(spec, "storageClassName"));
        set_bytes(state, "size", mr_tree_get(mr_tree_get(spec, "resources"), "requests"));
        if (mr_tree_get(metadata, "deletionTimestamp"))
                mr_tree_set_string(state, "volume", mr_tree_get_string(spec, "volumeName"));
        mr_tree_set_string(state, "bound_to", mr_tree_get_string(spec, "volumeName"));
        set_bytes(state, "capacity", mr_tree_get(status, "capacity"));
        if (!mr_tree_get(state, "capacity") && mr_tree_get(metadata, "creationTimestamp"))
                mr_tree_set_int(state, "unbound_since",
                                seconds_of(mr_tree_get_string(metadata, "creationTimestamp")));
        if (mr_tree_get(state, "capacity") && mr_tree_get(metadata, "creationTimestamp"))
                mr_tree_set_int(state, MR_CREATED_KEY,
                                seconds_of(mr_tree_get_string(metadata, "creationTimestamp")));
        if (!mr_tree_get(state, "capacity")) {
                const char *volume = mr_tree_get_string(spec, "volumeName"),
                           *source = mr_tree_get_string(mr_tree_get(spec, "dataSourceRef"), "name");
                mr_tree_set_string(state, "source", volume ? volume : source);
        }
        if (growing)
                mr_tree_set_int(state, "growing",
                                seconds_of(mr_tree_get_string(growing, "lastTransitionTime")));
        else /* the provider's error stays after a later try has succeeded */
                note_resize_error(state, "failed", status, "ControllerResizeError",
                                  "ControllerResizeInfeasible");
        note_resize_error(state, "unfinished", status, "NodeResizeError", "NodeResizeInfeasible");
        if (identity && mr_json_read(identity, strlen(identity), NULL, &tree, NULL) >= 0)
                mr_tree_set(state, "identity", tree);
}

void state_of_resize(MrTree *state, const MrTree *event) {
        _cleanup_free_ char *words = mr_strf("%.500s", mr_tree_get_string(event, "note") ?: "");

        mr_tree_set_string(state, "claim",
                           mr_tree_get_string(mr_tree_get(event, "regarding"), "uid"));
        mr_tree_set_string(state, "message", words);
}
