/* The observed nodes among the facts. A namespace may have thousands, and a pass reads those of one
 * cluster. So a node is decoded when it is first read. */

#include <errno.h>
#include <string.h>

#include "adoption.h"
#include "alias.h"
#include "facts-private.h"
#include "facts-unready.h"
#include "internal/observed.h"
#include "node-notes.h"
#include "node-version.h"
#include "owner.h"
#include "str.h"
#include "strays.h"
#include "unready.h"

static const char *const state_names[_MR_NODE_STATE_MAX] = {
        [MR_NODE_ABSENT] = "absent",     [MR_NODE_STOPPED] = "stopped",
        [MR_NODE_STARTING] = "starting", [MR_NODE_RUNNING] = "running",
        [MR_NODE_STOPPING] = "stopping", [MR_NODE_FAILED] = "failed",
        [MR_NODE_HELD] = "held",         [MR_NODE_UNKNOWN] = "unknown",
};

static const char *const foreign_names[] = {
        [MR_FOREIGN_RUNS] = "runs",
        [MR_FOREIGN_STOPPING] = "stopping",
        [MR_FOREIGN_TAKEN] = "taken",
        [MR_FOREIGN_UNSEEN] = "unseen",
};

const MrFactField mr_node_fields[] = {
        MR_FACT_ENUM("state", MrObservedNode, fact.state, state_names, .unknown = MR_NODE_UNKNOWN),
        MR_FACT("since", MrObservedNode, fact.since, .is_vital = true),
        MR_FACT("message", MrObservedNode, fact.message),
        MR_FACT("fingerprint", MrObservedNode, fact.fingerprint, .is_vital = true),
        MR_FACT("settings", MrObservedNode, fact.settings, .is_vital = true),
        MR_FACT("address", MrObservedNode, fact.address, .is_vital = true),
        MR_FACT("machine", MrObservedNode, fact.machine),
        MR_FACT("host", MrObservedNode, fact.host),
        MR_FACT("learned", MrObservedNode, fact.learned),
        MR_FACT("where", MrObservedNode, fact.where),
        MR_FACT("restarts", MrObservedNode, fact.restarts),
        MR_FACT("pid", MrObservedNode, fact.pid),
        MR_FACT("owner", MrObservedNode, fact.owner, .is_vital = true),
        MR_FACT("role", MrObservedNode, fact.role, .is_vital = true),
        MR_FACT("version", MrObservedNode, fact.version, .is_vital = true),
        MR_FACT("applied", MrObservedNode, fact.applied, .is_vital = true),
        MR_FACT("order", MrObservedNode, fact.order),
        MR_FACT("unresized", MrObservedNode, fact.unresized),
        MR_FACT("object", MrObservedNode, fact.object),
        MR_FACT("moved", MrObservedNode, fact.moved),
        MR_FACT("cached", MrObservedNode, fact.is_cached),
        MR_FACT("aliases", MrObservedNode, aliases),
        MR_FACT("run", MrObservedNode, run),
        MR_FACT("started", MrObservedNode, started_with),
        MR_FACT_ENUM("foreign", MrObservedNode, foreign.state, foreign_names),
        MR_FACT("own", MrObservedNode, foreign.has_own),
        MR_FACT("withdrawn", MrObservedNode, foreign.is_withdrawn),
        MR_FACT(MR_APPLIED_VERSION_KEY, MrObservedNode, applied_version, .is_vital = true),
        MR_FACT(MR_APPLIED_IMAGE_KEY, MrObservedNode, applied_image),
        MR_FACT(MR_BEGAN_KEY, MrObservedNode, began),
        MR_FACT(MR_KILLED_KEY, MrObservedNode, killed),
        MR_FACT(MR_OTHER_CLOCK_KEY, MrObservedNode, has_other_clock),
        MR_FACT(MR_STOP_REFUSAL_KEY, MrObservedNode, stop_refusal),
        MR_FACT(MR_LIMITS_KEY, MrObservedNode, limits),
        MR_FACT(MR_FIXED_LIMITS_KEY, MrObservedNode, has_fixed_limits),
        MR_FACT(MR_NEXT_LIMITS_KEY, MrObservedNode, next_limits),
        MR_FACT(MR_GRANTED_KEY, MrObservedNode, granted),
        MR_FACT(MR_LACKS_MEMORY_KEY, MrObservedNode, lacks_memory),
        MR_FACT(MR_UNREADY_KEY, MrObservedNode, unready),
        MR_FACT(MR_FAILS_CHECK_KEY, MrObservedNode, fails_check),
        MR_FACT(MR_PASSED_CHECK_KEY, MrObservedNode, passed_check),
        MR_FACT(MR_UNPROBED_KEY, MrObservedNode, is_unprobed),
        MR_FACT(MR_UNPLACED_KEY, MrObservedNode, is_unplaced),
        MR_FACT(MR_STRANDED_KEY, MrObservedNode, stranded),
        MR_FACT(MR_REPLACEMENT_KEY, MrObservedNode, replacement),
        MR_FACT(MR_CANNOT_START_KEY, MrObservedNode, cannot_start),
        MR_FACT(MR_WRONG_PERMISSIONS_KEY, MrObservedNode, wrong_permissions),
        MR_FACT(MR_SILENT_DISK_KEY, MrObservedNode, silent_disk),
        MR_FACT(MR_SETS_BOOT_KEY, MrObservedNode, sets_boot),
        {},
};

MrObservedNode mr_node_read(const MrTree *map) {
        MrObservedNode node = {.is_seen = map != NULL};

        if (map)
                mr_fact_read(mr_node_fields, map, &node);
        if (node.fact.state == MR_NODE_UNKNOWN && !node.fact.message)
                node.fact.message = "the platform reports no state that this millraced knows";
        return node;
}

MrTree *mr_node_write(const MrObservedNode *node) {
        return mr_fact_write(mr_node_fields, node, mr_tree_new_map());
}

void mr_node_count_as(MrTree *map, const char *fingerprint) {
        MrObservedNode node = mr_node_read(map);

        if (!node.started_with)
                mr_tree_set_string(map, MR_NODE_KEY(started_with), node.fact.fingerprint);
        mr_tree_set_string(map, MR_NODE_KEY(fact.fingerprint), fingerprint);
}

const char *mr_node_state_name(MrNodeState state) {
        return state_names[state];
}

int mr_node_state_from_name(const char *name) {
        for (int i = 0; i < _MR_NODE_STATE_MAX; i++)
                if (mr_streq(state_names[i], name))
                        return i;
        return -EINVAL;
}

/* The index of the first node whose name is not less than `name`. */
static size_t place_of(const MrFacts *facts, const char *name) {
        return mr_sorted_place(facts->nodes, facts->n_nodes, sizeof(SeenNode),
                               offsetof(SeenNode, name), name);
}

void facts_add_node(MrFacts *facts, const char *node, const MrTree *observed) {
        size_t n = facts->n_nodes;
        size_t at =
                n == 0 || strcmp(facts->nodes[n - 1].name, node) < 0 ? n : place_of(facts, node);

        MR_GROW(facts->nodes, facts->n_nodes, facts->allocated_nodes);
        memmove(facts->nodes + at + 1, facts->nodes + at,
                (facts->n_nodes++ - at) * sizeof(SeenNode));
        facts->nodes[at] =
                (SeenNode){.name = mr_arena_strdup(facts->arena, node), .observed = observed};
}

static MrNodeFact *keep(const MrFacts *facts, const char *name, MrObservedNode decoded) {
        MrObservedNode *node = mr_arena_new_array(facts->arena, MrObservedNode, 1);
        MrNodeFact *fact = &node->fact;

        *node = decoded;
        fact->node = name;
        fact->owner = mr_owner_read(facts->arena, fact->owner);
        return fact;
}

const MrNodeFact *mr_facts_node_at(const MrFacts *facts, size_t i) {
        if (i >= facts->n_nodes)
                return NULL;
        SeenNode *node = &facts->nodes[i];
        if (!node->fact)
                node->fact = keep(facts, node->name, mr_node_read(node->observed));
        return node->fact;
}

const MrNodeFact *mr_facts_node(const MrFacts *facts, const char *node) {
        size_t i = node ? place_of(facts, node) : facts->n_nodes;

        return i < facts->n_nodes && mr_streq(facts->nodes[i].name, node)
                       ? mr_facts_node_at(facts, i)
                       : NULL;
}

const MrObservedNode *mr_observed_node(const MrFacts *facts, const char *node) {
        static const MrObservedNode none;
        const char *fact = (const char *) mr_facts_node(facts, node);

        return fact ? (const MrObservedNode *) (fact - offsetof(MrObservedNode, fact)) : &none;
}

MrForeignFact mr_foreign_fact(const MrFacts *facts, const char *node) {
        return mr_observed_node(facts, node)->foreign;
}

const char *mr_node_aliases(const MrFacts *facts, const char *node) {
        return mr_observed_node(facts, node)->aliases;
}

const char *mr_node_applied_version(const MrFacts *facts, const char *node) {
        return mr_observed_node(facts, node)->applied_version;
}

const char *mr_node_applied_image(const MrFacts *facts, const char *node) {
        return mr_observed_node(facts, node)->applied_image;
}

void mr_node_set_applied_image(MrTree *map, const char *image) {
        mr_tree_set_string(map, MR_APPLIED_IMAGE_KEY, image);
}

MrTree *mr_node_set_applied_version(MrTree *map, const char *version) {
        mr_tree_set_string(map, MR_APPLIED_VERSION_KEY, version);
        return map;
}

const MrNodeFact *mr_facts_next_node(const MrFacts *facts, const char *cluster, size_t *cursor) {
        _cleanup_free_ char *prefix = mr_strf("%s-", cluster);
        size_t i = place_of(facts, prefix) + (*cursor)++;

        return i < facts->n_nodes && mr_starts_with(facts->nodes[i].name, prefix)
                       ? mr_facts_node_at(facts, i)
                       : NULL;
}

void facts_count_node_as(MrFacts *facts, const char *node, MrNodeState state, int64_t since) {
        if (!mr_facts_node(facts, node))
                return;
        MrNodeFact *fact = facts->nodes[place_of(facts, node)].fact;

        fact->state = state;
        fact->since = since;
}

MrNodeState facts_node_shown(const MrFacts *facts, const char *node, const char **ret_message) {
        const MrNodeFact *fact = mr_facts_node(facts, node) ?: &(MrNodeFact){};
        const bool is_silent = fact->state == MR_NODE_RUNNING && fact->object && fact->is_cached;
        const char *message = is_silent ? mr_observed_node(facts, node)->unready : fact->message;

        *ret_message = mr_is_empty(message) ? NULL : message;
        return is_silent ? MR_NODE_UNKNOWN : fact->state;
}

const char *facts_node_unready(const MrFacts *facts, const char *node) {
        const MrObservedNode *seen = mr_observed_node(facts, node);

        if (!seen->is_unprobed)
                return seen->unready;
        return seen->fact.state == MR_NODE_RUNNING
                       ? "it runs, but its machine reports it as not started"
                       : NULL;
}

int64_t facts_node_loaded_logs(const MrNodeFact *fact) {
        const char *text = strstr(fact->message ?: "", MR_LOADING_TEXT);

        if (!text)
                return -1;
        return (uint32_t) strtoul(text + strlen(MR_LOADING_TEXT), NULL, 10);
}

const char *facts_node_process(MrArena *arena, const MrFacts *facts, const char *node) {
        const MrObservedNode *seen = mr_observed_node(facts, node);
        const MrNodeFact *fact = &seen->fact;

        if (seen->run)
                return mr_arena_strf(arena, "%s/%lld", seen->run, (long long) fact->restarts);
        return mr_arena_strf(arena, "%lld/%lld", (long long) fact->pid,
                             (long long) seen->began.value);
}

bool mr_node_fails_check(const MrFacts *facts, const char *node) {
        const MrObservedNode *seen = mr_observed_node(facts, node);

        return seen->is_unprobed ? seen->fact.state == MR_NODE_RUNNING : seen->fails_check;
}

bool mr_node_is_unready(const MrFacts *facts, const char *node) {
        return facts_node_unready(facts, node);
}

void facts_set_all_nodes(MrFacts *facts, const MrTree *nodes) {
        facts->all_nodes = nodes;
}

static const MrNodeFact *next_named_after(const MrFacts *facts, const MrResource *owner,
                                          size_t *cursor) {
        if (!facts->all_nodes)
                return mr_facts_next_node(facts, owner->name, cursor);
        _cleanup_free_ char *prefix = mr_strf("%s/%s-", owner->ns, owner->name);
        size_t i = mr_tree_place(facts->all_nodes, prefix) + (*cursor)++;
        if (i >= mr_tree_size(facts->all_nodes) ||
            !mr_starts_with(mr_tree_key(facts->all_nodes, i), prefix))
                return NULL;
        return keep(facts, mr_below(mr_tree_key(facts->all_nodes, i), owner->ns),
                    mr_node_read(mr_tree_at(facts->all_nodes, i)));
}

const MrNodeFact *mr_facts_next_node_of(const MrFacts *facts, const MrResource *owner,
                                        size_t *cursor) {
        _cleanup_free_ char *key = mr_resource_key(owner->kind->name, owner->ns, owner->name);

        for (const MrNodeFact *node; (node = next_named_after(facts, owner, cursor));)
                if (mr_streq(node->owner, key))
                        return node;
        return NULL;
}

const char *mr_mount_directory(MrArena *arena, const char *path) {
        if (!mr_matches(path, "/mnt(/\\.?[A-Za-z0-9_+=,~-][A-Za-z0-9._+=,~-]*)+"))
                return NULL;
        const char *end = strchr(path + strlen("/mnt/"), '/');
        return end ? mr_arena_strndup(arena, path, (size_t) (end - path)) : NULL;
}

const MrTree *mr_node_told(const MrNodeFact *fact) {
        return fact->applied ? fact->applied : fact->settings;
}
