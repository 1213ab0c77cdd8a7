/* Converts a set and its pod to a node. */

#include <string.h>

#include "internal/clocks.h"
#include "internal/names.h"
#include "internal/observed.h"
#include "node-fact.h"
#include "node-version.h"
#include "observe.h"
#include "restart.h"
#include "room.h"
#include "state.h"
#include "unready.h"
#include "zones.h"

static MrNodeState node_state(const Object *set, const Object *pod) {
        if (!pod)
                return mr_tree_get_int(set->state, "replicas", 0) > 0 && !set->is_deleting
                               ? MR_NODE_STARTING
                               : MR_NODE_STOPPED;
        /* The controller needs a moment to delete the pod of a set that was scaled down. */
        if (pod->is_deleting || (set && mr_tree_get_int(set->state, "replicas", 1) == 0))
                return MR_NODE_STOPPING;
        if (mr_tree_get_bool(pod->state, "serves", false))
                return MR_NODE_RUNNING;
        return mr_tree_get_bool(pod->state, "failed", false) ? MR_NODE_FAILED : MR_NODE_STARTING;
}

/* Whether the pod was created from the set's current template. */
static bool is_of_revision(const Object *set, const Object *pod) {
        const MrTree *labels = mr_tree_get(mr_tree_get(pod->state, "object"), "labels");
        const char *revision = set ? set->revision : NULL;

        return revision && mr_streq(revision, mr_tree_get_string(labels, REVISION_LABEL));
}

/* A pod that may yet be replaced for its template keeps its revision; see pod_is_as_set(). */
static bool keeps_revision(const Object *pod) {
        return !mr_tree_get_bool(pod->state, "serves", false) &&
               (mr_tree_get_bool(pod->state, "failed", false) ||
                mr_tree_get(pod->state, "ephemeral"));
}

bool pod_lacks_revision(const Object *set, const Object *pod) {
        const char *own = pod ? mr_tree_get_string(pod->state, "fingerprint") : NULL;

        return own && set->revision && !pod->is_deleting && !is_of_revision(set, pod) &&
               !keeps_revision(pod) && mr_streq(own, mr_tree_get_string(set->state, "fingerprint"));
}

/* The revision covers all of the template, and admission cannot change it. So the successor of a
 * replaced pod always passes. A pod that has served since the change keeps its ephemeral data. */
static bool is_of_older_template(const Object *set, const Object *pod) {
        const MrTree *labels = mr_tree_get(mr_tree_get(pod->state, "object"), "labels");

        if (!set->revision || !mr_tree_get(labels, REVISION_LABEL))
                return false;
        return !is_of_revision(set, pod) ||
               (mr_tree_get(pod->state, "relabelled") && !mr_tree_get(pod->state, "ephemeral"));
}

bool pod_is_as_set(const Object *set, const Object *pod) {
        const char *image = mr_tree_get_string(mr_tree_get(pod->state, "object"), "image");

        if (set && (is_of_older_template(set, pod) || (mr_tree_get(set->state, "without_scc") &&
                                                       mr_tree_get(pod->state, "lacks_ids"))))
                return false;
        return mr_streq(mr_tree_get_string(pod->state, "fingerprint"),
                        set ? mr_tree_get_string(set->state, "fingerprint") : NULL) &&
               (!image || !set || mr_streq(image, mr_tree_get_string(set->state, "image")));
}

const char *pod_counts_as(const Object *set, const Object *pod) {
        const char *record = set && pod ? mr_tree_get_string(set->state, "counts") : NULL,
                   *own = record ? mr_tree_get_string(pod->state, "fingerprint") : NULL;
        _cleanup_free_ char *head = own ? mr_strf(COUNTS_FORMAT, pod->uid, own, "") : NULL;

        return head && mr_starts_with(record, head) ? record + strlen(head) : NULL;
}

/* The fingerprint of the running pod. An unknown one gives a value that forces a restart. */
static const char *running_fingerprint(const Object *set, const Object *pod) {
        const char *own = pod_counts_as(set, pod) ?: mr_tree_get_string(pod->state, "fingerprint");

        if (!own && is_of_revision(set, pod))
                return mr_tree_get_string(set->state, "fingerprint");
        if (!own)
                return mr_tree_get(pod->state, "set") ? "unknown" : NULL;
        return own;
}

/* A pod has no owner here: it is removed with its set. */
static void add_pod(Seen *seen, const char *node, const Object *pod) {
        mr_manifests_add(seen->out->found,
                         (MrManifest){.kind = "Pod",
                                      .ns = pod->ns,
                                      .name = pod->name,
                                      .node = node,
                                      .rank = RANK_POD,
                                      .body = mr_tree_share(mr_tree_get(pod->state, "object"))});
}

/* Why the set cannot create its pod. Event names end with their creation time, so the newest comes
 * last. */
static const char *refusal_of(const Seen *seen, const char *ns, const char *set) {
        const char *message = NULL;
        CacheRange events = cache_range(seen->cache, api_kind_of_manifest("Event"), ns, "");

        for (size_t i = 0; i < events.n; i++) {
                const MrTree *state = events.items[i]->state;
                if (mr_streq(mr_set_name(mr_tree_get_string(state, "set") ?: "").text,
                             mr_set_name(set).text) &&
                    mr_tree_get(state, "message"))
                        message = mr_tree_get_string(state, "message");
        }
        return message && strstr(message, QUOTA_REFUSAL)
                       ? mr_arena_strf(seen->arena, "%s" IF_OF_QUOTA, message)
                       : message;
}

/* The last output of the startup probe of the pod's current process, or NULL. */
static const char *loading_of(const Seen *seen, const Object *pod) {
        CacheRange events =
                cache_range(seen->cache, api_kind_of_manifest("ProbeEvent"), pod->ns, pod->name);
        int64_t newest = mr_tree_get_int(pod->state, "launched", INT64_MAX);
        const char *message = NULL;

        for (size_t i = 0; i < events.n; i++) {
                const MrTree *state = events.items[i]->state;
                if (!mr_streq(mr_tree_get_string(state, "pod"), pod->uid) ||
                    mr_tree_get_int(state, "time", 0) < newest)
                        continue;
                newest = mr_tree_get_int(state, "time", 0);
                message = mr_tree_get_string(state, "message");
        }
        return message;
}

static const char *message_of(const Seen *seen, const Object *pod) {
        const char *loading = loading_of(seen, pod),
                   *own = mr_tree_get_string(pod->state, "message");

        return loading && own ? mr_arena_strf(seen->arena, "%s; %s", loading, own) : loading ?: own;
}

/* What only a pod can tell. */
static MrNodeFact fact_of_pod(const Seen *seen, const Object *set, const Object *pod) {
        return (MrNodeFact){
                .fingerprint = running_fingerprint(set, pod),
                .since = mr_tree_get_int(pod->state, "since", 0),
                .restarts = mr_tree_get_int(pod->state, "restarts", 0),
                .moved = mr_tree_get_int(pod->state, "moved", 0),
                .message = message_of(seen, pod),
                .address = mr_tree_get_string(pod->state, "address"),
                .machine = mr_tree_get_string(pod->state, "machine"),
                .version = mr_tree_get_string(pod->state, "version"),
                .unresized = mr_tree_get_string(pod->state, "unresized"),
                .learned = mr_tree_get(pod->state, "learned"),
                .settings = mr_tree_get(pod->state, "settings"),
                .object = mr_tree_get(pod->state, "object"),
                .is_cached = mr_tree_get(pod->state, "silent"),
        };
}

/* The image as it was named, before an ImageStream resolved it. NULL for the default of
 * lower_image(), which a fingerprint has in another form. */
static const char *named_image(MrArena *arena, const Object *set) {
        const char *image = mr_tree_get_string(set->state, "resolved")
                                    ?: mr_tree_get_string(set->state, "image"),
                   *tag = image ? strrchr(image, ':') : NULL;

        if (!image || (tag && mr_starts_with(image, "docker.io/apache/") &&
                       mr_streq(tag + 1, mr_tree_get_string(set->state, "version"))))
                return NULL;
        return mr_arena_strndup(arena, image, strcspn(image, "="));
}

/* Between two pods, the set has the limits of the next one. */
static void add_limits(const Object *set, const Object *pod, MrTree *node) {
        const char *own = pod ? mr_tree_get_string(pod->state, "fingerprint") : NULL,
                   *fingerprint = own || !set ? own : mr_tree_get_string(set->state, "fingerprint");
        _cleanup_(mr_tree_freep) MrTree *sizes = sizes_read(fingerprint);

        if (fingerprint)
                mr_tree_set(node, MR_LIMITS_KEY, mr_limits_copy(sizes));
        if (set)
                copy_field(node, MR_NEXT_LIMITS_KEY, set->state, MR_NEXT_LIMITS_KEY);
        if (!pod)
                return;
        copy_field(node, MR_GRANTED_KEY, pod->state, MR_GRANTED_KEY);
        copy_field(node, MR_LACKS_MEMORY_KEY, pod->state, MR_LACKS_MEMORY_KEY);
        if (fingerprint && mr_tree_get(pod->state, "unresized"))
                state_keep_granted(mr_tree_get(node, MR_LIMITS_KEY),
                                   mr_tree_get(node, MR_GRANTED_KEY));
        if (pod->is_refused)
                mr_tree_set_bool(node, MR_FIXED_LIMITS_KEY, true);
}

/* The scheduler's words count only while nothing better is known. */
static const char *stranded_by(const Object *pod) {
        if (!mr_tree_get(pod->state, "tied"))
                return NULL;
        if (pod->lost_machine)
                return *pod->lost_machine ? pod->lost_machine : NULL;
        return mr_tree_get_bool(pod->state, "tied", false) ? "" : NULL;
}

/* Either `set` or `pod` may be NULL. */
static void add_node(Seen *seen, const char *ns, const char *name, const Object *set,
                     const Object *pod) {
        const Object *any = set ? set : pod;
        MrNodeFact fact = pod ? fact_of_pod(seen, set, pod)
                              : (MrNodeFact){.message = refusal_of(seen, ns, name)};

        fact.state = node_state(set, pod);
        fact.owner = seen_owner_of(seen, any, name);
        fact.role = mr_tree_get_string(any->state, "role");
        fact.order = (int) mr_tree_get_int(any->state, "order", 0);
        fact.where = mr_arena_strf(seen->arena, "pod %s", mr_pod_name(name).text);
        fact.applied = set ? mr_tree_get(set->state, "settings") : NULL;
        MrTree *node = mr_node_write(
                &(MrObservedNode){.fact = fact,
                                  .run = pod ? pod->uid : NULL,
                                  .aliases = mr_tree_get_string(any->state, "aliases")});
        mr_node_set_applied_version(node, set ? mr_tree_get_string(set->state, "version") : NULL);
        mr_node_set_applied_image(node, set ? named_image(seen->arena, set) : NULL);
        mr_tree_set_string(node, MR_UNREADY_KEY,
                           pod ? state_unready(seen->arena, pod->state, fact.state) : NULL);
        state_copy_start(node, pod ? pod->state : NULL, fact.state);
        add_limits(set, pod, node);
        mr_tree_set_string(node, MR_STRANDED_KEY, pod ? stranded_by(pod) : NULL);
        if (pod)
                zones_tell(seen, pod, node);
        if (set && set->killed > 0)
                mr_tree_set_int(node, MR_KILLED_KEY, set->killed);
        if (fact.state == MR_NODE_RUNNING)
                mr_tree_set_string(node, MR_CANNOT_START_KEY, pod ? pod->no_successor : NULL);
        if (pod && mr_tree_get(pod->state, "ephemeral"))
                mr_tree_set_string(node, MR_STOP_REFUSAL_KEY,
                                   "it would lose its ephemeral storage; move the data to a pool "
                                   "with persistent claims");
        if (pod && mr_tree_get(pod->state, MR_OTHER_CLOCK_KEY))
                mr_tree_set_bool(node, MR_OTHER_CLOCK_KEY, true);
        if (pod && mr_tree_get(pod->state, "fails_check"))
                mr_tree_set_bool(node, MR_FAILS_CHECK_KEY, true);
        if (pod && mr_tree_get(pod->state, "passed_check"))
                mr_tree_set_bool(node, MR_PASSED_CHECK_KEY, true);
        mr_tree_set(seen->out->nodes, seen_key(seen, ns, name), node);
        if (pod)
                add_pod(seen, name, pod);
}

/* Admission writes a digest, or for a missing tag its place in the project's repository. */
static bool may_be_resolved(const Seen *seen, const char *ns, const char *image) {
        return strchr(image, '@') || strstr(image, mr_arena_strf(seen->arena, "/%s/", ns));
}

static void note_pod(MrTree *entry, const Object *set, const Object *pod) {
        copy_field(entry, "placed_on", pod->state, "placed_on");
        copy_field(entry, "secret_files", pod->state, "secret_files");
        copy_field(entry, "lacks_room", pod->state, "lacks_room");
        copy_field(entry, "still_holds", pod->state, "still_holds");
        if (set && !mr_tree_get_bool(pod->state, "serves", false))
                copy_field(entry, "spread", set->state, "spread");
        copy_field(entry, "unwritable", pod->unwritable, "why");
        if (pod->unwritable && set && set->first_unwritable &&
            !mr_streq(set->first_unwritable, pod->uid))
                mr_tree_set_bool(entry, "stays_unwritable", true);
        copy_field(entry, "label_refused", pod->drain_refusal, "why");
        if (pod->no_successor && pod->is_next_denied)
                mr_tree_set_bool(entry, "next_denied", true);
        const char *rollout = set ? mr_tree_get_string(set->state, "rollout") : NULL;
        if (rollout && !pod->is_deleting &&
            !mr_streq(rollout, mr_tree_get_string(pod->state, "rollout")))
                mr_tree_set_bool(entry, "rollout", true);
        if (pod->is_unpinned)
                mr_tree_set_bool(entry, "unpinned", true);
}

static void report_place(MrTree *entry, const char *key, const Object *object) {
        if (!object)
                return;
        copy_field(entry, key, object->state, "place");
        copy_field(entry, "account", object->state, "account");
}

/* See lower_seen_set(). `set` may be NULL. */
static void note_set(Seen *seen, const char *ns, const char *node, const Object *set) {
        MrTree *sets = mr_tree_get(seen->out->host, KUBE_KEY(sets));
        const MrTree *state = set ? set->state : NULL;
        const Object *pod = cache_pod(seen->cache, ns, node);
        const char *key = seen_key(seen, ns, node), *image = mr_tree_get_string(state, "image");
        _cleanup_(mr_tree_freep) MrTree *entry = mr_tree_new_map();

        copy_field(entry, "without_scc", state, "without_scc");
        copy_field(entry, "resolved", state, "resolved");
        copy_field(entry, "scc", state, "scc");
        copy_field(entry, "writer", state, "writer");
        if (pod)
                note_pod(entry, set, pod);
        report_place(entry, "set_place", set);
        report_place(entry, "pod_place", pod);
        copy_field(entry, "init", state, "init");
        if (image && may_be_resolved(seen, ns, image))
                copy_field(entry, "image", state, "image");
        if (mr_tree_get(entry, "image") || mr_tree_get(entry, "init"))
                copy_field(entry, "fingerprint", state, "fingerprint");
        if (mr_tree_size(entry) > 0)
                mr_tree_set(sets, key, TAKE(entry));
        else
                mr_tree_remove(sets, key);
}

const char *seen_node_of_pod(const Seen *seen, const char *pod) {
        const char *dash = strrchr(pod, '-');

        return dash ? mr_arena_strndup(seen->arena, pod, (size_t) (dash - pod)) : pod;
}

/* A pod whose set is gone still counts as a node until it has terminated. */
void observe_node(Seen *seen, const char *ns, const char *node) {
        const Object *set = cache_set(seen->cache, ns, node);
        CacheRange pods = cache_range(seen->cache, api_kind_of_manifest("Pod"), ns,
                                      mr_arena_strf(seen->arena, "%s-", mr_set_name(node).text));

        mr_tree_remove(seen->out->nodes, seen_key(seen, ns, node));
        note_set(seen, ns, node, set);
        for (size_t i = 0; i < pods.n; i++) {
                const Object *pod = pods.items[i];
                if (!mr_streq(seen_node_of_pod(seen, pod->name), mr_set_name(node).text) ||
                    mr_tree_get(pod->state, "build") || mr_tree_get(pod->state, "reads"))
                        continue;
                mr_manifests_remove(seen->out->found, "Pod", ns, pod->name);
                if (!set && mr_streq(mr_tree_get_string(pod->state, "set"), node))
                        add_node(seen, ns, node, NULL, pod);
        }
        if (set)
                add_node(seen, ns, node, set, cache_pod(seen->cache, ns, node));
}
