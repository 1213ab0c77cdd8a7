#include "moved.h"

#include "change.h"
#include "environment.h"
#include "ids.h"
#include "listener.h"
#include "stored.h"
#include "str.h"

/* Every certificate has the names of an internal listener. */
static bool needs_names(const KafkaCluster *cluster, const Listener *listener) {
        return listener->tls > 0 && listener_is(listener, LISTENER_OWN_SERVICES) &&
               mr_environment(cluster->facts)->has_services;
}

static const char *type_key(const KafkaCluster *cluster, const Listener *listener) {
        return mr_arena_strf(cluster->arena, "listener.type.%s",
                             listener_id(cluster->arena, listener));
}

/* The type that a broker has got, or NULL. A listener that never changed has no setting, so that an
 * upgrade restarts no broker. */
static const char *type_of(const KafkaCluster *cluster, const Listener *listener,
                           const MrTree *told) {
        return mr_tree_get_string(told, type_key(cluster, listener))
                       ?: mr_tree_get_string(listener_record(cluster, listener), "type");
}

static bool has_other_type(const KafkaCluster *cluster, const Listener *listener,
                           const MrTree *told) {
        const char *type = type_of(cluster, listener, told);

        return type && !mr_streq(type, listener_types[listener->type].name);
}

/* The listener's name on a broker that has another name or type for it, or NULL. */
static const char *former_name_on(const KafkaCluster *cluster, const Listener *listener,
                                  const InForce *one) {
        MrList list = listeners_running(cluster, one);
        const RunningListener *running = list.items;

        for (size_t i = 0; i < list.n; i++)
                if (mr_streq(running[i].id, listener_id(cluster->arena, listener)) &&
                    (!mr_streq(running[i].name, listener->name) ||
                     has_other_type(cluster, listener, one->settings)))
                        return running[i].name;
        return NULL;
}

/* The listener's entry in the last status, while a running broker has another name or type. */
static const MrTree *kept_entry(const KafkaCluster *cluster, const Listener *listener) {
        const MrTree *all = mr_tree_get(mr_resource_status(cluster->resource), "listeners");

        if (!needs_names(cluster, listener))
                return NULL;
        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                const char *former =
                        one.settings == mr_node_told(one.node) && one.node->state == MR_NODE_RUNNING
                                ? former_name_on(cluster, listener, &one)
                                : NULL;
                if (former)
                        return mr_tree_element(all, "name", listener->name)
                                       ?: mr_tree_element(all, "name", former);
        }
        return NULL;
}

bool listener_keep_addresses(const KafkaCluster *cluster, const Listener *listener, MrTree *entry) {
        const MrTree *last = kept_entry(cluster, listener);
        const char *servers = mr_tree_get_string(last, "bootstrapServers");

        if (!servers || !mr_tree_get(last, "addresses"))
                return false;
        mr_tree_set_string(entry, "bootstrapServers", servers);
        mr_tree_set(entry, "addresses", mr_tree_copy(mr_tree_get(last, "addresses")));
        return true;
}

static const char *host_key(const KafkaCluster *cluster, const Listener *listener) {
        return mr_arena_strf(cluster->arena, "listener.former.host.%s",
                             listener_id(cluster->arena, listener));
}

/* The host stays after the roll. Clients learn the new one late, and to drop it would take another
 * certificate. */
const char *listener_former_host(const KafkaCluster *cluster, const Listener *listener,
                                 const KafkaNode *node) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
        const InForce one = {fact, fact ? mr_node_told(fact) : NULL, true};

        if (!needs_names(cluster, listener))
                return NULL;
        const char *host =
                one.settings && !former_name_on(cluster, listener, &one)
                        ? mr_tree_get_string(one.settings, host_key(cluster, listener))
                        : mr_tree_find_string(kept_entry(cluster, listener), "addresses[0].host");
        return host && mr_matches(host, "[A-Za-z0-9.:-]{1,253}")
                       ? mr_arena_strdup(cluster->arena, host)
                       : NULL;
}

void listeners_record_types(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings) {
        const MrTree *told = kafka_node_settings(cluster, node->name);
        const MrList *list = &cluster->spec->kafka->listeners;
        const Listener *listeners = list->items;

        for (size_t i = 0; node->is_broker && i < list->n; i++) {
                const char *key = type_key(cluster, &listeners[i]),
                           *host = listener_former_host(cluster, &listeners[i], node);
                if (needs_names(cluster, &listeners[i]) &&
                    (mr_tree_get(told, key) || has_other_type(cluster, &listeners[i], told)))
                        mr_pairs_set(cluster->arena, settings, key,
                                     listener_types[listeners[i].type].name);
                if (host)
                        mr_pairs_set(cluster->arena, settings, host_key(cluster, &listeners[i]),
                                     host);
        }
}
