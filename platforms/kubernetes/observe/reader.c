/* Converts the pods that read claims; see reader.h. */

#include <string.h>

#include "observe.h"
#include "reader.h"
#include "sdk/alias.h"
#include "state.h"

#define ID_PATTERN "[A-Za-z0-9_-]{22}"

/* Returns NULL if the text is not a report of the launcher. */
static MrTree *result_of(const char *text) {
        static const MrPair patterns[] = {{"cluster_id", ID_PATTERN},
                                          {"directory_id", ID_PATTERN},
                                          {"quorum", "[a-z-]{1,32}"},
                                          {"aliases", MR_ALIASES_CREATED}};
        _cleanup_(mr_tree_freep) MrTree *report = mr_json_parse(text);
        bool is_inspection = mr_tree_type(mr_tree_get(report, "empty")) == MR_TREE_BOOL;

        if (!is_inspection && mr_tree_type(mr_tree_get(report, "prepared")) != MR_TREE_BOOL)
                return NULL;
        MrTree *result = mr_tree_new_map();
        if (is_inspection) {
                object_copy(result, report, "empty");
                mr_tree_set_string(result, "found", mr_tree_get_string(report, "found"));
                return result;
        }
        object_copy(result, report, "prepared");
        reader_copy_owner(result, mr_identity_read(report));
        for (size_t i = 0; i < MR_ELEMENTS(patterns); i++) {
                const char *value = mr_tree_get_string(report, patterns[i].key);
                if (value && mr_matches(value, patterns[i].value))
                        mr_tree_set_string(result, patterns[i].key, value);
        }
        return result;
}

static void note_end(MrTree *state, const MrTree *pod) {
        const MrTree *end =
                mr_tree_find(pod, "status.containerStatuses[launcher].state.terminated", false);
        const char *message = mr_tree_get_string(end, "message");
        MrTree *result = mr_tree_get_int(end, "exitCode", 1) == 0 ? result_of(message) : NULL;

        if (result)
                mr_tree_set(state, "result", result);
        else if (end) {
                mr_tree_set_bool(state, "failed", true);
                mr_tree_set_string(state, "message",
                                   mr_is_empty(message) ? "its reader gave no result" : message);
        }
}

static bool may_hold_data(const MrTree *claim) {
        const MrTree *spec = mr_tree_get(claim, "spec");

        return mr_tree_find(claim, "status.capacity", false) || mr_tree_get(spec, "volumeName") ||
               mr_tree_get(spec, "selector") || mr_tree_get(spec, "dataSource") ||
               mr_tree_get(spec, "dataSourceRef");
}

void state_of_reader(MrTree *state, const ApiKind *kind, const MrTree *object) {
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const char *uid =
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), READS_ANNOTATION);

        if (mr_streq(kind->kind, "PersistentVolumeClaim"))
                mr_tree_set_bool(state, "may_hold_data", may_hold_data(object));
        if (!uid || !mr_streq(kind->kind, "Pod") || mr_tree_get(state, "set"))
                return;
        mr_tree_set_string(state, "reads", uid);
        note_end(state, object);
}

static const Object *reader_find(const Seen *seen, const Object *claim) {
        return seen_find(seen, "Pod", claim->ns,
                         mr_arena_strf(seen->arena, "%s" READER_SUFFIX, claim->name));
}

static const char *progress_of(const Object *pod, const Object *claim) {
        if (!pod)
                return "missing";
        if (pod->is_deleting || !mr_streq(mr_tree_get_string(pod->state, "reads"), claim->uid))
                return "stale";
        if (mr_tree_get(pod->state, "result"))
                return "done";
        return mr_tree_get_bool(pod->state, "failed", false) ? "failed" : "running";
}

/* A result counts only if no process can have written since. */
static void add_content(const Seen *seen, const Object *object, MrClaimFact *claim) {
        const char *node = seen_node_of(seen, object);
        const Object *pod = reader_find(seen, object);
        const MrTree *result = pod ? mr_tree_get(pod->state, "result") : NULL;
        bool is_used = claim->node ||
                       (node && pod_mounts(cache_pod(seen->cache, object->ns, node), object->name));
        bool has_disk = mr_tree_get_bool(object->state, "may_hold_data", true);
        const char *progress = is_used || !has_disk || (result && !mr_tree_get(result, "empty"))
                                       ? "stale"
                                       : progress_of(pod, object);

        claim->uid = object->uid;
        claim->reader = progress;
        claim->content = has_disk || is_used ? MR_CONTENT_UNREAD : MR_CONTENT_EMPTY;
        if (!pod || mr_streq(progress, "stale"))
                return;
        claim->content_since = mr_tree_get_number(pod->state, "created");
        claim->content_message =
                mr_tree_get_string(result, "found") ?: mr_tree_get_string(pod->state, "message");
        if (result)
                claim->content = mr_tree_get_bool(result, "empty", false) ? MR_CONTENT_EMPTY
                                                                          : MR_CONTENT_DATA;
        else if (mr_streq(progress, "failed"))
                claim->content = MR_CONTENT_UNREADABLE;
}

void observe_content(Seen *seen, const char *key, const Object *object, MrClaimFact *claim) {
        MrTree *readers = mr_tree_get(seen->out->host, KUBE_KEY(readers));

        mr_tree_remove(readers, key);
        if (object && claim->is_seen && mr_tree_get(object->state, "identity"))
                return add_content(seen, object, claim);
        if (!object || !claim->is_seen || claim->node)
                return;
        if (!mr_tree_get_bool(object->state, "may_hold_data", false)) {
                claim->is_seen = false;
                return;
        }
        const Object *pod = reader_find(seen, object);
        const char *progress = progress_of(pod, object);
        const MrTree *state = pod && !mr_streq(progress, "stale") ? pod->state : NULL,
                     *result = mr_tree_get(state, "result");
        MrTree *reader = mr_tree_need_map(readers, key);

        mr_tree_set_string(reader, "uid", object->uid);
        mr_tree_set_string(reader, "state", progress);
        copy_field(reader, "message", state, "message");
        if (!result)
                claim->is_unread = true;
        else if (!mr_tree_get_bool(result, "prepared", false))
                claim->is_empty = true;
        else {
                claim->held_data = mr_truth(true);
                claim->identity = mr_identity_read(result);
        }
}

bool observe_reader(Seen *seen, const ApiKind *kind, const char *ns, const char *name,
                    const Object *object) {
        if (!mr_streq(kind->kind, "Pod") || !mr_ends_with(name, READER_SUFFIX))
                return false;
        const char *claim =
                mr_arena_strndup(seen->arena, name, strlen(name) - strlen(READER_SUFFIX));

        observe_claim(seen, ns, claim, seen_find(seen, "PersistentVolumeClaim", ns, claim));
        if (!object || object->is_deleting || !mr_tree_get(object->state, "reads"))
                return false;
        seen_add(seen, object,
                 (MrManifest){.owner = seen_owner_of(seen, object, NULL),
                              .body = mr_tree_new_map()});
        return true;
}
