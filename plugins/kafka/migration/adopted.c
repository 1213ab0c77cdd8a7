/* What a migration needs if the cluster was adopted. */

#include "migration.h"

#include <string.h>

#include "java-properties.h"
#include "plugins/common/nodes/ensemble-tls.h"
#include "plugins/common/nodes/inherited-ensemble.h"
#include "plugins/common/nodes/members.h"
#include "plugins/kafka/adoption/inherited.h"
#include "retained.h"

static bool has_node_with(const KafkaCluster *cluster, const char *option) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (fact && mr_streq(mr_tree_get_string(mr_node_told(fact), option), "true"))
                        return true;
        }
        return false;
}

/* New controllers have only the certificates of the cluster, and so has the daemon, which must
 * write znodes in a rollback. */
const char *migration_obstacle_of_adopted(const KafkaCluster *cluster) {
        const MrResource *resource = cluster->resource;
        const MrTree *config = mr_tree_find(resource->tree, "spec.zookeeper.config", false);
        bool has_acls = has_node_with(cluster, "zookeeper.set.acl");

        if (!inherited_is_secured(cluster))
                return "the controllers need millrace's own listeners; " SECURE_FIRST;
        if (inherited_ensemble_is_external(resource))
                return has_acls || has_node_with(cluster, ZOOKEEPER_CLIENT_TLS)
                               ? "millrace has no login to the external ensemble; let the brokers "
                                 "use it without TLS and ACLs"
                               : NULL;
        if (has_acls && !mr_streq(mr_tree_get_string(config, "skipACL"), "yes"))
                return "ZooKeeper's ACLs would shut out the controllers; set "
                       "spec.zookeeper.config.skipACL to \"yes\", which opens all znodes to "
                       "certificates of the cluster CA";
        return NULL;
}

MrProbe *migration_probe_zookeeper(const KafkaCluster *cluster, const char *name, MrDesired *out) {
        MrProbe *probe = migration_add_probe(cluster, name, out);

        probe->endpoint = ZOOKEEPER_CLIENTS;
        probe->nodes = (MrStrings){};
        if (!ensemble_tls(cluster->resource, cluster->facts, cluster->arena).for_probes)
                *probe = (MrProbe){.name = name, .protocol = name, .endpoint = ZOOKEEPER_PLAIN};
        return probe;
}

void migration_probe_external(const KafkaCluster *cluster, MrDesired *out) {
        MrArena *arena = cluster->arena;

        if (!inherited_ensemble_is_external(cluster->resource))
                return;
        const char *connect = inherited_ensemble(cluster->resource, arena).connect;
        _cleanup_(mr_tree_freep) MrTree *list =
                mr_properties_split(mr_arena_strndup(arena, connect, strcspn(connect, "/")), ',');
        MrProbe *probe = migration_probe_zookeeper(cluster, MEMBERS_PROBE, out);

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                char *host = mr_arena_strdup(arena, mr_tree_string(mr_tree_at(list, i)));
                MrAddress address = {.node = mr_arena_strdup(arena, host),
                                     .endpoint = probe->endpoint,
                                     .host = host + (host[0] == '[')};
                char *end = host + strcspn(host, host[0] == '[' ? "]" : ":");
                if (mr_parse_int(end + strspn(end, "]:"), &address.port) < 0)
                        address.port = 2181;
                *end = '\0';
                mr_parts_add_address(out->parts, address);
                mr_strings_add(arena, &probe->nodes, address.node);
        }
}
