/* A slip in spec.inherited must not separate a node from its data, its peers or its clients. So
 * each node records in its settings what ties it to them, and a spec that differs is refused. */

#include "inherited.h"

#include <inttypes.h>

#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "sdk/adoption.h"

#define SETTING_DIRECTORIES "inherited.directories"
#define SETTING_INTERNAL "inherited.internal"
#define SETTING_LISTENER "inherited.listener."

static const char *directories_text(MrArena *arena, const InheritedNode *entry) {
        const char *list = NULL;

        if (!entry || !entry->service)
                return "none";
        for (size_t i = 0; i < entry->log_dirs.n; i++)
                list = list_append(arena, list, entry->log_dirs.items[i]);
        return entry->metadata_dir
                       ? mr_arena_strf(arena, "%s with metadata in %s", list, entry->metadata_dir)
                       : list;
}

static const char *internal_text(const KafkaCluster *cluster, const KafkaNode *node) {
        MrArena *arena = cluster->arena;
        MrStrings names = inherited_words(arena, &node->inherited, OPTION_OF_CONTROLLERS);
        const char *list = NULL;

        mr_strings_add(arena, &names, inherited_between_brokers(arena, &node->inherited));
        for (size_t i = 0; i < names.n; i++)
                list = list_append(
                        arena, list,
                        mr_arena_strf(arena, "%s:%s", names.items[i],
                                      inherited_protocol(arena, &node->inherited, names.items[i])));
        return list;
}

static const char *listener_setting(MrArena *arena, const Listener *listener) {
        return mr_arena_strf(arena, SETTING_LISTENER "%s", listener->name);
}

void inherited_record(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings) {
        const Listener *listeners = cluster->spec->kafka->listeners.items;
        MrArena *arena = cluster->arena;

        if (!cluster->spec->inherited)
                return;
        mr_pairs_set(arena, settings, SETTING_TRAFFIC, inherited_traffic_name(cluster->traffic));
        mr_pairs_set(arena, settings, SETTING_DIRECTORIES,
                     mr_parts_literal(cluster->parts, directories_text(arena, node->entry)));
        if (cluster->traffic < TRAFFIC_OWN)
                mr_pairs_set(arena, settings, SETTING_INTERNAL, internal_text(cluster, node));
        for (size_t i = 0; node->is_broker && i < cluster->spec->kafka->listeners.n; i++)
                if (listeners[i].inherited)
                        mr_pairs_set(arena, settings, listener_setting(arena, &listeners[i]),
                                     listeners[i].inherited);
}

/* --- against what nodes record */

static int check_presence(const KafkaCluster *cluster, MrError *err) {
        HOLDER_EACH (holder, cluster->holders) {
                const MrTree *told =
                        holder->fact && !holder->is_presumed ? mr_node_told(holder->fact) : NULL;
                bool is_inherited = mr_tree_get(told, SETTING_TRAFFIC);
                if (is_inherited && !cluster->spec->inherited)
                        return mr_fail(err, MR_INVALID, "spec.inherited",
                                       "the cluster was adopted, and %s has its directories and "
                                       "listeners from this section; put it back",
                                       holder->node);
                if (mr_tree_size(told) > 0 && !is_inherited && cluster->spec->inherited &&
                    !mr_node_is_foreign(cluster->facts, holder->node))
                        return mr_fail(err, MR_INVALID, "spec.inherited",
                                       "%s belongs to a cluster that was not adopted; remove this "
                                       "section, or give the adopted cluster another name",
                                       holder->node);
        }
        return 0;
}

static int check_same(const KafkaNode *node, const char *what, const char *told, const char *wanted,
                      MrError *err) {
        if (!told || mr_streq(told, wanted))
                return 0;
        return mr_fail(err, MR_INVALID, "spec.inherited",
                       "%s of %s cannot change from %s to %s; put the section back as it was", what,
                       node->name, told, wanted);
}

static int check_recorded(const KafkaCluster *cluster, const KafkaNode *node, MrError *err) {
        const Listener *listeners = cluster->spec->kafka->listeners.items;
        const IdHolder *holder = holders_get(cluster->holders, node->name);
        MrArena *arena = cluster->arena;

        if (!holder || !holder->fact)
                return 0;
        const MrTree *told = mr_node_told(holder->fact);
        int r = check_same(node, "the internal listeners",
                           mr_tree_get_string(told, SETTING_INTERNAL), internal_text(cluster, node),
                           err);
        /* A node that has lost its data may get claims of millrace's own. */
        if (r >= 0 && holder->claim)
                r = check_same(node, "the inherited directories",
                               mr_tree_get_string(told, SETTING_DIRECTORIES),
                               directories_text(arena, node->entry), err);
        for (size_t i = 0; r >= 0 && i < cluster->spec->kafka->listeners.n; i++)
                r = check_same(node, "the name of a listener",
                               mr_tree_get_string(told, listener_setting(arena, &listeners[i])),
                               listener_id(arena, &listeners[i]), err);
        return r;
}

/* --- against the rest of the spec */

/* Security that the spec shows but Kafka lacks would be a false promise. */
static int check_listener(const KafkaCluster *cluster, const Listener *listener, MrError *err) {
        MrStrings names = inherited_names(cluster->arena, &cluster->inherited);
        const char *protocol =
                inherited_protocol(cluster->arena, &cluster->inherited, listener->inherited);

        if (!mr_strings_has(&names, listener->inherited) ||
            inherited_listener(cluster, listener->inherited) != listener)
                return mr_fail(err, MR_INVALID, "spec.inherited.listeners",
                               "the adopted brokers have no listener %s for %s; name each of their "
                               "listeners once",
                               listener->inherited, listener->name);
        if (!mr_streq(protocol, listener_protocol(listener)))
                return mr_fail(err, MR_INVALID, "spec.kafka.listeners",
                               "%s is inherited with %s, not %s; put its tls and authentication "
                               "back, and add another listener",
                               listener->name, protocol, listener_protocol(listener));
        return 0;
}

static int check_spec(const KafkaCluster *cluster, MrError *err) {
        const KafkaServer *server = cluster->spec->kafka;
        const Listener *listeners = server->listeners.items;
        int r = 0;

        if (java_is_in_container(cluster->facts))
                return mr_fail(err, MR_INVALID, "spec.inherited",
                               "it describes units and directories on hosts, which pods cannot "
                               "use; remove it");
        if (!mr_streq(cluster->id, cluster->spec->inherited->cluster_id))
                return mr_fail(err, MR_INVALID, "spec.inherited.clusterId",
                               "the claims of this Kafka belong to the cluster %s; put that id "
                               "back, or give the Kafka another name",
                               cluster->id);
        if (cluster->traffic < TRAFFIC_SWITCHED &&
            (server->tiered || (server->quotas && server->quotas->type == QUOTAS_STRIMZI)))
                return mr_fail(
                        err, MR_INVALID,
                        server->tiered ? "spec.kafka.tieredStorage" : "spec.kafka.quotas",
                        "its plugin connects through millrace's own listener; " SECURE_FIRST);
        for (size_t i = 0; r >= 0 && i < server->listeners.n; i++)
                r = listeners[i].inherited ? check_listener(cluster, &listeners[i], err) : 0;
        return r;
}

static bool has_all_volumes(const KafkaNode *node) {
        size_t n = storage_volumes(node->storage);

        for (size_t i = 0; i < n; i++)
                if (!inherited_directory(node, i) ||
                    storage_volume_at(node->storage, i)->type != STORAGE_PERSISTENT)
                        return false;
        return !inherited_path(node->entry, (int64_t) n);
}

/* After the adoption, nodes and volumes may come and go, and these problems count no longer. */
static void check_adoptable(const KafkaCluster *cluster, const InheritedNode *entry) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++) {
                if (node->entry != entry)
                        continue;
                if (entry->service && !has_all_volumes(node))
                        mr_adoption_refuse(cluster->parts,
                                           "the storage of %s does not match its directories %s; "
                                           "give it one persistent-claim for each, with ids from 0",
                                           node->name, directories_text(cluster->arena, entry));
                return;
        }
        mr_adoption_refuse(cluster->parts,
                           "no node pool has the node %" PRId64
                           " of spec.inherited; give a pool that id with the annotation "
                           "strimzi.io/next-node-ids",
                           entry->id);
}

int inherited_check(const KafkaCluster *cluster, MrError *err) {
        const Inherited *inherited = cluster->spec->inherited;

        int r = check_presence(cluster, err);
        if (r < 0 || !inherited)
                return r;
        for (size_t i = 0; r >= 0 && i < cluster->n_nodes; i++)
                r = check_recorded(cluster, &cluster->nodes[i], err);
        for (size_t i = 0; r >= 0 && i < cluster->n_nodes; i++)
                r = inherited_check_voter(cluster, &cluster->nodes[i], err);
        INHERITED_EACH (entry, inherited)
                if (inherited_is_adopted(entry))
                        check_adoptable(cluster, entry);
        if (!mr_streq(inherited->version, cluster->version->name))
                mr_adoption_refuse(cluster->parts,
                                   "the nodes run Kafka %s; set spec.kafka.version to that until "
                                   "the adoption has finished",
                                   inherited->version);
        return r < 0 ? r : check_spec(cluster, err);
}

/* --- later nodes */

/* An option of security that adopted brokers have, each with its own value, and that this lacks. */
static const char *missing_option(const KafkaCluster *cluster, const KafkaNode *node) {
        KafkaNode model = *node;
        MrPairs needed = {}, found = {};

        model.inherited = cluster->inherited;
        inherited_add_options(cluster, &model, &needed);
        inherited_add_options(cluster, node, &found);
        for (size_t i = 0; i < needed.n; i++)
                if (mr_matches(needed.items[i].key,
                               "(.*\\.)?(ssl\\.(key|trust)store\\..*|sasl\\.jaas\\.config)") &&
                    !mr_pairs_get(&found, needed.items[i].key))
                        return needed.items[i].key;
        return NULL;
}

/* The move to mutual TLS cannot be undone, so the user learns first what else is needed. */
static const char *controller_waits(const KafkaCluster *cluster, const KafkaNode *node) {
        return mr_arena_strf(
                cluster->arena, "%s is not created: %sa new controller needs %s", node->name,
                node->is_broker ? "add brokers in a pool that has only the role broker, because "
                                : "",
                cluster->is_dynamic ? "millrace's own listeners; " SECURE_FIRST
                                    : "millrace's own listeners and a dynamic quorum; " SECURE_FIRST
                                      ", and then, on Kafka 4.1 or newer, annotate the Kafka "
                                      "with " QUORUM_ANNOTATION "=dynamic");
}

const char *inherited_node_waits(const KafkaCluster *cluster, const KafkaNode *node) {
        if (!cluster->spec->inherited)
                return NULL;
        if (node->is_controller && !inherited_is_secured(cluster))
                return controller_waits(cluster, node);
        const char *missing =
                node->is_broker && !node->entry ? missing_option(cluster, node) : NULL;
        return missing ? mr_arena_strf(cluster->arena,
                                       "%s is not created: each adopted broker has its own %s; add "
                                       "an entry with the id %" PRId64
                                       " and such options to spec.inherited.nodes",
                                       node->name, missing, node->id)
                       : NULL;
}
