/* Nothing renews an inherited key store, and the daemon cannot read it. A handshake with the
 * listener tells when its certificate expires. */

#include "inherited.h"

#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"

#define WARNING_DAYS 30
#define DAY_SEC INT64_C(86400)

/* The inherited listeners with TLS whose certificates are not millrace's. */
static MrStrings with_old_certificate(const KafkaCluster *cluster, const KafkaNode *node) {
        MrStrings open = inherited_open(cluster, node), names = {};
        MrArena *arena = cluster->arena;

        for (size_t i = 0; !cluster->is_adopting && i < open.n; i++) {
                const Listener *listener = inherited_listener(cluster, open.items[i]);
                if (mr_ends_with(inherited_protocol(arena, &node->inherited, open.items[i]),
                                 "SSL") &&
                    !(listener && listener_key_pair_file(arena, listener)))
                        mr_strings_add(arena, &names, open.items[i]);
        }
        return names;
}

void inherited_add_handshakes(const KafkaCluster *cluster, MrStrings *endpoints) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                MrStrings names = with_old_certificate(cluster, &cluster->nodes[i]);
                for (size_t k = 0; k < names.n; k++)
                        mr_strings_add(cluster->arena, endpoints,
                                       mr_arena_strf(cluster->arena, "%s/%s",
                                                     cluster->nodes[i].name,
                                                     inherited_endpoint(cluster, names.items[k])));
        }
}

void inherited_warn_of_expiry(const KafkaCluster *cluster, MrParts *parts) {
        int64_t now = mr_facts_now(cluster->facts), first = now + WARNING_DAYS * DAY_SEC;
        const char *node = NULL, *name = NULL;

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrTree *shown =
                        mr_tree_get(mr_facts_view(cluster->facts, "tls"), cluster->nodes[i].name);
                MrStrings names = with_old_certificate(cluster, &cluster->nodes[i]);
                for (size_t k = 0; k < names.n; k++) {
                        int64_t end = mr_tree_get_int(
                                mr_tree_get(shown, inherited_endpoint(cluster, names.items[k])),
                                "not_after", INT64_MAX);
                        if (end >= first)
                                continue;
                        first = end;
                        node = cluster->nodes[i].name;
                        name = names.items[k];
                }
        }
        if (node)
                mr_parts_warn(parts, "InheritedCertificate",
                              "the certificate on the listener %s of %s %s, and millrace cannot "
                              "renew it; replace its key store and restart the node, or %s",
                              name, node,
                              first <= now ? "has expired"
                                           : mr_arena_strf(cluster->arena, "expires within %d days",
                                                           WARNING_DAYS),
                              inherited_listener(cluster, name)
                                      ? "move its clients to a new listener"
                                      : "set spec.inherited.internalTraffic: mtls");
}
