/* Converts an inventory to facts. A foreign pod is reported as the node that will replace it. */

#include <string.h>

#include "claim-fact.h"
#include "inline-secrets.h"
#include "inventory.h"
#include "kubernetes/lower/adoption.h"
#include "kubernetes/observe/state.h"
#include "unready.h"

typedef struct Report {
        const Inventory *inventory;
        const Watched *cluster;
        Cache *cache;
        MrObservation *out;
        MrArena *arena;
        MrTree *fact;
} Report;

static const char *key_of(const Report *report, const char *name) {
        return mr_arena_strf(report->arena, "%s/%s", report->cluster->ns, name);
}

/* The next observation converts the object again, and so drops what is added here. */
static void touch(const Report *report, const char *kind, const char *name) {
        cache_touch(report->cache, &(Object){api_kind_of_manifest(kind), report->cluster->ns,
                                             mr_arena_strdup(report->arena, name)});
}

static const char *file_of(const Report *report, const char *node, const char *key) {
        return mr_tree_get_string(
                mr_tree_get(mr_tree_get(inventory_all(report->inventory, "ConfigMap"), node),
                            "data"),
                key);
}

static MrTree *read_options(MrArena *arena, const char *line) {
        MrTree *options = line ? mr_tree_new_map() : NULL;

        while (!mr_is_empty(line)) {
                size_t size = strcspn(line, "\n"), n = strcspn(line, "=\n");
                const char *key = mr_arena_strndup(arena, line, n);
                bool goes_on = size > 0 && line[size - 1] == '\\';
                /* Facts are recorded and shown. */
                if (n < size && !goes_on && mr_matches(key, "[a-z][A-Za-z0-9._-]*") &&
                    !mr_is_secret_name(key))
                        mr_tree_set(options, key, mr_tree_new_string_n(line + n + 1, size - n - 1));
                while (size > 0 && line[size - 1] == '\\' && line[size])
                        size += 1 + strcspn(line + size + 1, "\n");
                line += size + (line[size] == '\n');
        }
        return options;
}

static int64_t id_of(const MrTree *pod, const char *key, int64_t otherwise) {
        return mr_tree_get_int(
                mr_tree_find(pod, "spec.containers[0].securityContext", false), key,
                mr_tree_get_int(mr_tree_find(pod, "spec.securityContext", false), key, otherwise));
}

/* No reader can mount a claim that is in use. The node's pod and files tell what it would find. */
static void report_claims(const Report *report, const char *node, const MrTree *pod,
                          const MrTree *mounts) {
        for (size_t i = 0; i < mr_tree_size(mounts); i++) {
                const char *name = mr_tree_key(mounts, i), *key = key_of(report, name);
                MrClaimFact claim = mr_claim_read(mr_tree_get(report->out->claims, key));
                if (!claim.is_seen || !mr_ends_with(name, node))
                        continue;
                if (claim.is_unread)
                        claim.identity = (MrIdentity){
                                .cluster_id = file_of(report, node, MR_FOREIGN_ID_KEY),
                                .user = mr_number(id_of(pod, "runAsUser", MR_FOREIGN_USER)),
                                .group = mr_number(id_of(pod, "fsGroup", 0))};
                claim.node = node;
                claim.directory = claim.directory ?: mr_tree_string(mr_tree_at(mounts, i));
                claim.held_data = mr_truth(true);
                claim.is_unread = claim.is_blank = false;
                mr_tree_set(report->out->claims, key, mr_claim_write(&claim));
                mr_tree_remove(mr_tree_get(report->out->host, KUBE_KEY(readers)), key);
                touch(report, "PersistentVolumeClaim", name);
        }
}

static MrNodeState state_of_node(ForeignNode node, const MrTree *state) {
        if (!node.pod)
                return node.entry ? MR_NODE_STARTING : MR_NODE_ABSENT;
        if (mr_tree_find(node.pod, "metadata.deletionTimestamp", false))
                return MR_NODE_STOPPING;
        if (mr_tree_get_bool(state, "serves", false))
                return MR_NODE_RUNNING;
        return mr_tree_get_bool(state, "failed", false) ? MR_NODE_FAILED : MR_NODE_STARTING;
}

static MrNodeFact fact_of(const Report *report, const char *name, ForeignNode node,
                          const MrTree *state, const MrTree *options) {
        bool is_awaited = node.entry && !node.pod;

        return (MrNodeFact){
                .state = state_of_node(node, state),
                .since = mr_tree_get_int(state, "since", 0),
                .moved = mr_tree_get_int(state, "moved", 0),
                .message = is_awaited ? MR_FOREIGN_OPERATOR
                                   "'s operator has not created its pod; it must run, and have "
                                   "this cluster in its scope"
                                      : mr_tree_get_string(state, "message"),
                .address = mr_tree_get_string(state, "address"),
                .machine = mr_tree_get_string(state, "machine"),
                .where = mr_arena_strf(report->arena, "pod %s", name),
                .owner = inventory_owner(report->inventory),
                .role = mr_tree_get_string(state, "role"),
                .version = foreign_tag(node.pod, "annotations", MR_FOREIGN_VERSION_ANNOTATION),
                .settings = node.pod ? options : NULL,
                .applied = options,
                .is_cached = mr_tree_get(state, "silent"),
        };
}

static MrForeignFact foreign_of(const Report *report, const char *name, ForeignNode node) {
        const Object *set = cache_set(report->cache, report->cluster->ns, name);
        bool has_own = set || cache_pod(report->cache, report->cluster->ns, name),
             is_ending = mr_tree_find(node.pod, "metadata.deletionTimestamp", false);

        return (MrForeignFact){.state = node.entry || (node.pod && !is_ending) ? MR_FOREIGN_RUNS
                                        : node.pod                             ? MR_FOREIGN_STOPPING
                                                                               : MR_FOREIGN_TAKEN,
                               .has_own = has_own,
                               .is_withdrawn = has_own && (!set || set->is_deleting)};
}

static bool can_go_back(const Report *report, ForeignNode node) {
        return node.entry || mr_tree_get(inventory_all(report->inventory, MR_FOREIGN_SET_KIND),
                                         mr_tree_get_string(node.saved, SAVED_SET_KEY) ?: "");
}

/* A webhook may have put sidecars before the container that the entry names. The caller frees the
 * copy. */
static MrTree *without_injected(const MrTree *pod, const MrTree *entry) {
        const char *own = mr_tree_find_string(entry, "spec.containers[0].name");
        MrTree *copy = pod ? mr_tree_copy(pod) : NULL,
               *containers = mr_tree_find(copy, "spec.containers", false);

        while (own && mr_tree_element(containers, "name", own) &&
               !mr_streq(mr_tree_get_string(mr_tree_at(containers, 0), "name"), own))
                mr_tree_remove_at(containers, 0);
        return copy;
}

static void observe_foreign(const Report *report, const char *name, ForeignNode node,
                            const MrTree *state, const MrTree *options) {
        const MrTree *own = mr_tree_get(report->out->nodes, key_of(report, name));
        MrObservedNode seen = mr_node_read(own);
        const bool is_foreign = node.pod || node.entry || !seen.is_seen;

        if (is_foreign) {
                seen = (MrObservedNode){
                        .fact = fact_of(report, name, node, state, options),
                        .run = mr_tree_get_string(mr_tree_get(node.pod, "metadata"), "uid")};
                seen.unready = state_unready(report->arena, state, seen.fact.state);
        }
        seen.foreign = foreign_of(report, name, node);
        MrTree *written = mr_node_write(&seen);
        state_copy_start(written, is_foreign ? state : own, seen.fact.state);
        mr_tree_set(report->out->nodes, key_of(report, name), written);
}

static void report_node(const Report *report, const char *name) {
        ForeignNode node = inventory_node(report->inventory, name);
        _cleanup_(mr_tree_freep) MrTree *saved =
                mr_json_parse(mr_tree_get_string(node.saved, SAVED_POD_KEY));
        const MrTree *entry = node.entry ?: saved;
        _cleanup_(mr_tree_freep)
                MrTree *pod = without_injected(node.pod ?: entry, entry),
                       *state = state_of(api_kind_of_manifest("Pod"), pod),
                       *options = read_options(report->arena,
                                               file_of(report, name, MR_FOREIGN_OPTIONS_KEY));
        MrTree *fact = mr_tree_need_map(mr_tree_need_map(report->fact, "nodes"), name);

        object_copy(fact, mr_tree_find(entry ?: pod, "spec.containers[0]", false), "image");
        mr_tree_set_bool(fact, "stranded", !can_go_back(report, node));
        object_copy(fact, state, "claims");
        mr_tree_set(fact, "options", options ? mr_tree_share(options) : NULL);
        if (node.entry &&
            !mr_streq(foreign_tag(pod, "annotations", MR_FOREIGN_REVISION_ANNOTATION),
                      foreign_tag(entry, "annotations", MR_FOREIGN_REVISION_ANNOTATION)))
                mr_tree_set_string(report->fact, "work", "an upgrade or a rolling restart");
        if (!report->cluster->adoption.is_active)
                return;
        observe_foreign(report, name, node, state, options);
        touch(report, "StatefulSet", name);
        report_claims(report, name, pod, mr_tree_get(state, "claims"));
}

static void report_object(const Report *report, const char *kind, const MrTree *object) {
        const MrTree *spec = mr_tree_get(object, "spec");
        const char *original = foreign_tag(object, "annotations", MR_COPY_OF_ANNOTATION);

        if (original && inventory_copy(report->inventory, kind, original) == object)
                mr_tree_set_string(mr_tree_need_map(report->fact, "copies"), foreign_name(object),
                                   kind);
        if (!foreign_is(object) || mr_streq(kind, "ConfigMap"))
                return;
        MrTree *fact = mr_tree_need_map(mr_tree_need_map(report->fact, kind), foreign_name(object));
        object_copy(fact, spec, "replicas");
        object_copy(fact, mr_tree_find(spec, "selector.matchLabels", false), PROBE_LABEL);
        mr_tree_set_bool(fact, "saved",
                         inventory_copy(report->inventory, kind, foreign_name(object)));
        mr_tree_set_bool(fact, "narrow", foreign_is_narrow(object));
        mr_tree_set_bool(fact, "answered",
                         mr_tree_equal(mr_tree_find(object, "metadata.generation", false),
                                       mr_tree_find(object, "status.observedGeneration", false)));
}

static void report_tasks(const Report *report) {
        const Follow *follow = report->cluster->of->follow;

        for (size_t i = 0; i < follow->n_kinds; i++) {
                const Followed *of = &follow->kinds[i];
                for (size_t k = 0; of->kind->is_task && k < of->n; k++)
                        if (follow_find(follow, of->kind->owner_kind, of->items[k]->ns,
                                        of->items[k]->owner) == report->cluster)
                                mr_tree_set_string(report->fact, "work",
                                                   mr_foreign_work(of->items[k]->held));
        }
}

/* A set is named like its nodes without their ids. A node that only left its set was scaled down.
 */
static void add_nodes_of_lost_sets(const Report *report, MrTree *nodes) {
        const MrTree *recorded =
                mr_tree_find(report->cluster->held, "status.procedure.data.nodes", false);

        for (size_t i = 0; i < mr_tree_size(recorded); i++) {
                const char *node = mr_tree_string(mr_tree_at(recorded, i)) ?: "",
                           *dash = strrchr(node, '-');
                if (dash && mr_is_object_name(node) &&
                    !mr_tree_get(inventory_all(report->inventory, MR_FOREIGN_SET_KIND),
                                 mr_arena_strndup(report->arena, node, (size_t) (dash - node))))
                        mr_tree_set(nodes, node, NULL);
        }
}

MrTree *inventory_report(const Inventory *inventory, const Watched *cluster, Cache *cache,
                         MrObservation *observation) {
        static const char *const kinds[] = {MR_FOREIGN_SET_KIND, "Deployment", "NetworkPolicy",
                                            "ConfigMap"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *nodes = inventory_nodes(inventory);
        Report report = {inventory, cluster, cache, observation, arena, mr_tree_new_map()};
        _cleanup_error_ MrError err = {};

        if (inventory_state(inventory, &err) <= 0)
                mr_tree_set_string(report.fact, "unknown", err.message ?: BEING_READ);
        /* Objects that cannot be listed would count as gone. Before the start, the survey tells. */
        _cleanup_free_ char *forbidden = inventory_forbidden(inventory);
        if (watched_adoption_phase(cluster))
                mr_tree_set_string(report.fact, "unknown", forbidden);
        if (!mr_tree_get(report.fact, "unknown") &&
            cluster->adoption.saved > MR_ADOPTION_PREPARING &&
            cluster->adoption.saved != MR_ADOPTION_FINISHING &&
            cluster->adoption.saved != MR_ADOPTION_RELEASING)
                add_nodes_of_lost_sets(&report, nodes);
        mr_tree_set_bool(report.fact, "active", cluster->adoption.is_active);
        mr_tree_set_bool(report.fact, "paused", watched_is_quiet(cluster));
        mr_tree_set_bool(report.fact, "outdated", cluster->adoption.is_outdated);
        mr_tree_set_bool(report.fact, "undone", cluster->adoption.is_undone);
        mr_tree_set_string(report.fact, "companion", inventory_companion(inventory));
        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                report_node(&report, mr_tree_key(nodes, i));
        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                for (size_t k = 0; k < mr_tree_size(inventory_all(inventory, kinds[i])); k++)
                        report_object(&report, kinds[i],
                                      mr_tree_at(inventory_all(inventory, kinds[i]), k));
        report_tasks(&report);
        return report.fact;
}
