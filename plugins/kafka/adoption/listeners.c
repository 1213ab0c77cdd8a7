/* Keeps inherited listeners open. A broker lists only peers with a listener of the same name, so
 * later brokers get those names too. */

#include "inherited.h"

#include <ctype.h>

#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"

const Listener *inherited_listener(const KafkaCluster *cluster, const char *name) {
        LISTENER_EACH (listener, cluster->spec->kafka)
                if (mr_streq(listener->inherited, name))
                        return listener;
        return NULL;
}

/* The options that say where the node listens. A later broker follows an adopted one. */
static const MrPairs *model_of(const KafkaCluster *cluster, const KafkaNode *node) {
        return inherited_is_adopted(node->entry) ? &node->inherited : &cluster->inherited;
}

static bool is_open(const KafkaCluster *cluster, const KafkaNode *node, const char *name) {
        const MrPairs *options = model_of(cluster, node);
        MrArena *arena = cluster->arena;

        if (inherited_is_of_controllers(arena, options, name))
                return node->is_controller && cluster->traffic < TRAFFIC_OWN;
        bool is_internal =
                mr_streq(name, inherited_between_brokers(arena, options)) ||
                mr_streq(name,
                         inherited_normal(arena, mr_pairs_get(options, OPTION_CONTROL_PLANE)));
        return node->is_broker && (cluster->is_adopting || inherited_listener(cluster, name) ||
                                   (is_internal && cluster->traffic < TRAFFIC_OWN));
}

MrStrings inherited_open(const KafkaCluster *cluster, const KafkaNode *node) {
        MrStrings open = {};

        if (!cluster->spec->inherited)
                return open;
        MrStrings names = inherited_names(cluster->arena, model_of(cluster, node));
        for (size_t i = 0; i < names.n; i++)
                if (!mr_strings_has(&open, names.items[i]) &&
                    is_open(cluster, node, names.items[i]))
                        mr_strings_add(cluster->arena, &open, names.items[i]);
        return open;
}

const char *inherited_endpoint(const KafkaCluster *cluster, const char *name) {
        const Listener *listener = inherited_listener(cluster, name);

        if (listener)
                return listener_endpoint(cluster->arena, listener);
        char *text = mr_arena_strf(cluster->arena, "old-%s", name);
        for (char *c = text; *c; c++)
                *c = (char) (isalnum((unsigned char) *c) ? tolower((unsigned char) *c) : '-');
        return text;
}

void inherited_add_endpoints(const KafkaCluster *cluster, const KafkaNode *node, MrParts *parts) {
        MrStrings names = inherited_open(cluster, node);

        for (size_t i = 0; i < names.n; i++) {
                const Listener *listener = inherited_listener(cluster, names.items[i]);
                bool is_adopted = inherited_is_adopted(node->entry);
                MrEndpoint endpoint =
                        listener ? listener_endpoint_part(cluster, listener, node)
                                 : (MrEndpoint){.name = inherited_endpoint(cluster, names.items[i]),
                                                .is_ready_check = true};
                if (is_adopted || !listener) {
                        endpoint.port = inherited_port(cluster->arena,
                                                       inherited_bound(model_of(cluster, node)),
                                                       names.items[i]);
                        endpoint.is_fixed = is_adopted;
                }
                kafka_add_endpoint(cluster, node, endpoint, parts);
        }
}

/* Copies the items with one of these names. A name may have an address for IPv4 and one for IPv6.
 */
static void copy_items(MrArena *arena, const char *from, const MrStrings *names, const char **to) {
        MrStrings items = inherited_split(arena, from);

        for (size_t i = 0; i < items.n; i++)
                if (mr_strings_has(names, inherited_parse(arena, items.items[i]).name ?: ""))
                        *to = list_append(arena, *to, items.items[i]);
}

static void add_of_adopted(MrArena *arena, const KafkaNode *node, const MrStrings *names,
                           Addresses *addresses) {
        const char *bound = inherited_bound(&node->inherited);
        MrStrings advertised = {};

        for (size_t i = 0; i < names->n; i++)
                if (inherited_advertised(arena, node->entry, &node->inherited, names->items[i])
                            .name)
                        mr_strings_add(arena, &advertised, names->items[i]);
        copy_items(arena, bound, names, &addresses->bound);
        copy_items(arena, mr_pairs_get(&node->inherited, OPTION_ADVERTISED) ?: bound, &advertised,
                   &addresses->advertised);
}

static void add_of_later(const KafkaCluster *cluster, const KafkaNode *node, const char *name,
                         Addresses *addresses) {
        const Listener *listener = inherited_listener(cluster, name);
        MrArena *arena = cluster->arena;
        const char *endpoint = inherited_endpoint(cluster, name),
                   *address = listener ? listener_address(
                                                 arena, listener_host(arena, listener, node),
                                                 listener_advertised_port(arena, listener, node))
                                       : mr_arena_strf(arena, "@{addr:%s}:@{port:%s/%s}",
                                                       node->name, node->name, endpoint);

        addresses->bound =
                list_append(arena, addresses->bound,
                            mr_arena_strf(arena, "%s://0.0.0.0:@{bind:%s}", name, endpoint));
        addresses->advertised = list_append(arena, addresses->advertised,
                                            mr_arena_strf(arena, "%s://%s", name, address));
}

static const char *protocols_of(MrArena *arena, const MrPairs *options) {
        const char *list = mr_pairs_get(options, OPTION_PROTOCOLS);
        MrStrings controllers = inherited_words(arena, options, OPTION_OF_CONTROLLERS);

        if (list)
                return list;
        list = "PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";
        for (size_t i = 0; i < controllers.n; i++)
                if (!mr_streq(inherited_protocol(arena, options, controllers.items[i]),
                              controllers.items[i]))
                        list = mr_arena_strf(arena, "%s,%s:PLAINTEXT", list, controllers.items[i]);
        return list;
}

void inherited_add_addresses(const KafkaCluster *cluster, const KafkaNode *node,
                             Addresses *addresses) {
        MrStrings names = inherited_open(cluster, node);

        if (!cluster->spec->inherited)
                return;
        addresses->protocols = protocols_of(cluster->arena, model_of(cluster, node));
        if (inherited_is_adopted(node->entry))
                return add_of_adopted(cluster->arena, node, &names, addresses);
        for (size_t i = 0; i < names.n; i++)
                add_of_later(cluster, node, names.items[i], addresses);
}
