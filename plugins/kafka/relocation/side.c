/* The description that one side of a relocation gives the other. */

#include "plugins/kafka/cluster/relocation.h"

#include <string.h>

#include "environment.h"
#include "inline-secrets.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/policy/policy.h"
#include "relocation.h"
#include "sdk/chain.h"

#define ID_LENGTH 12
#define NODES_MAX 1000
#define TEXT_MAX 260
#define VALUE_MAX 4096
#define ADDRESS_PATTERN "([-0-9A-Za-z_.]+|\\[[0-9A-Fa-f:.]+]):[0-9]+"

static const MrFactField node_fields[] = {
        MR_FACT("name", SideNode, name),
        MR_FACT("id", SideNode, id),
        MR_FACT("broker", SideNode, is_broker),
        MR_FACT("controller", SideNode, is_controller),
        MR_FACT("replication", SideNode, replication),
        MR_FACT("control", SideNode, control),
        MR_FACT("clients", SideNode, clients),
        {},
};

const MrFactField side_fields[] = {
        MR_FACT("id", Side, id),
        MR_FACT("key", Side, key),
        MR_FACT("clusterId", Side, cluster_id),
        MR_FACT("version", Side, version),
        MR_FACT("terms", Side, terms),
        MR_FACT("values", Side, values),
        MR_FACT("names", Side, names),
        MR_FACT("problems", Side, problems),
        MR_FACT_ITEMS("nodes", Side, nodes, node_fields),
        MR_FACT("room", Side, room),
        MR_FACT("rate", Side, rate),
        MR_FACT("lacksNames", Side, lacks_names),
        {},
};

const char *side_id_of_key(const char *key, MrArena *arena) {
        char digest[MR_DIGEST_MAX];

        mr_digest(key, strlen(key), digest);
        return mr_arena_strndup(arena, digest, ID_LENGTH);
}

size_t side_count_brokers(const Side *side) {
        size_t n = 0;

        MR_EACH (node, side->nodes)
                n += node->is_broker;
        return n;
}

/* --- reading */

static bool is_like(const char *text, const char *pattern) {
        return !text || (strlen(text) < TEXT_MAX && mr_matches(text, pattern));
}

/* Its texts get into the nodes' files, the status and the names of options. */
bool side_read(const MrTree *tree, MrArena *arena, Side *ret) {
        _cleanup_buf_ MrBuf json = {};
        Side side;

        *ret = (Side){};
        if (mr_tree_type(tree) != MR_TREE_MAP)
                return false;
        mr_json_write(tree, 0, &json);
        mr_fact_read_all(side_fields, tree, arena, &side);
        if (strstr(mr_buf_text(&json), "@{") || side.nodes.n == 0 || side.nodes.n > NODES_MAX ||
            !side.version || !is_like(side.id, "[0-9a-f]{12}") ||
            !is_like(side.cluster_id, "[-_A-Za-z0-9]{22}"))
                return false;
        MR_EACH (node, side.nodes)
                if (!node->name || mr_number_or(node->id, -1) < 0 || node->id.value > INT32_MAX ||
                    !is_like(node->replication, ADDRESS_PATTERN) ||
                    !is_like(node->control, ADDRESS_PATTERN))
                        return false;
        *ret = side;
        return true;
}

/* --- describing */

typedef struct Terms {
        MrArena *arena;
        MrTree *compared, *values;
} Terms;

/* The digest is what release 0.4 compares too. A description must not look like a reference. */
static void set_value(Terms terms, const char *key, const char *text) {
        if (strlen(text) < VALUE_MAX && !strstr(text, "@{"))
                mr_tree_set_string(terms.values, key, text);
}

static void set_authority(const KafkaCluster *cluster, Terms terms, const char *role,
                          const CertificateAuthority *spec) {
        const char *key = mr_arena_strf(terms.arena, "spec.%sCa", role);

        if (!spec || spec->generate != 0)
                return (void) mr_tree_set_string(terms.compared, key, "generated");
        const char *certificate = mr_facts_secret(
                cluster->facts,
                mr_arena_strf(terms.arena, "%s-%s-ca-cert", cluster->resource->name, role),
                "ca.crt");
        const MrChain chain = mr_chain_read(terms.arena, certificate);
        mr_tree_set_string(terms.compared, key,
                           certificate ? mr_arena_strf(terms.arena, "your own, with the digest %s",
                                                       side_id_of_key(certificate, terms.arena))
                                       : "missing");
        if (certificate && chain.n > 0)
                set_value(terms, key,
                          mr_arena_strf(terms.arena, "%s in a ca.crt of %zu bytes",
                                        chain.items[0].label, strlen(certificate)));
}

static const char *listener_text(MrArena *arena, const Listener *listener, const MrTree *written) {
        return mr_arena_strf(arena, "%s with the authentication %s", listener_protocol(listener),
                             mr_tree_get_string(mr_tree_get(written, "authentication"), "type")
                                     ?: "none");
}

static void note_secret(const char *name _unused_, const char *lead _unused_,
                        const char *value _unused_, void *userdata) {
        *(bool *) userdata = true;
}

/* Long values get a digest. A password gets none, because it could be guessed from that. */
static void set_term(Terms terms, const char *key, const MrTree *value) {
        MrArena *arena = terms.arena;
        _cleanup_buf_ MrBuf text = {};
        bool is_secret = mr_is_secret_name(key);

        if (!value)
                return;
        if (mr_tree_type(value) == MR_TREE_MAP) {
                for (size_t i = 0; i < mr_tree_size(value); i++)
                        set_term(terms, mr_arena_strf(arena, "%s.%s", key, mr_tree_key(value, i)),
                                 mr_tree_at(value, i));
                return;
        }
        mr_find_secrets(value, note_secret, &is_secret);
        if (!mr_tree_text(value, &text))
                mr_json_write(value, 0, &text);
        if (!is_secret)
                set_value(terms, key, mr_buf_text(&text));
        mr_tree_set_string(terms.compared, key,
                           is_secret ? "set"
                           : mr_matches(mr_buf_text(&text), "[-0-9.]+|true|false|compact|delete")
                                   ? mr_arena_strdup(arena, mr_buf_text(&text))
                                   : mr_arena_strf(arena, "a value with the digest %s",
                                                   side_id_of_key(mr_buf_text(&text), arena)));
}

/* A broker applies its own options, such as a shorter retention, to the replicas that it gets. */
static void add_options(const KafkaCluster *cluster, const MrTree *written, Terms terms) {
        static const char *const fields[] = {"metadataVersion", "authorization", "tieredStorage",
                                             "quotas", "config"};
        MrTree *kafka = mr_parts_own(cluster->parts, mr_tree_copy(written));

        MR_EACH (pair, cluster->chosen)
                mr_tree_set_string(mr_tree_need_map(kafka, "config"), pair->key, pair->value);
        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                set_term(terms, mr_arena_strf(terms.arena, "spec.kafka.%s", fields[i]),
                         mr_tree_get(kafka, fields[i]));
}

static Terms terms_of(const KafkaCluster *cluster) {
        const MrTree *kafka = mr_tree_find(cluster->resource->tree, "spec.kafka", false);
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrTree *terms = mr_parts_own(cluster->parts, mr_tree_new_map());
        MrArena *arena = cluster->arena;
        const Terms all = {arena, terms, mr_parts_own(cluster->parts, mr_tree_new_map())};

        mr_tree_set_string(terms, "metadata.name", cluster->resource->name);
        mr_tree_set_string(terms, "spec.kafka.version", cluster->version->name);
        add_options(cluster, kafka, all);
        set_authority(cluster, all, "cluster", cluster->spec->cluster_ca);
        set_authority(cluster, all, "clients", cluster->spec->clients_ca);
        mr_tree_set_string(terms, "the listener between brokers", cluster->replication_listener);
        mr_tree_set_string(terms, "the listener of controllers", cluster->control_listener);
        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                mr_tree_set_string(
                        terms,
                        mr_arena_strf(arena, "the listener %s", listener_id(arena, listener)),
                        listener_text(arena, listener,
                                      mr_tree_at(mr_tree_get(kafka, "listeners"), i)));
        }
        return all;
}

static const MrTree *list_of(const KafkaCluster *cluster, MrStrings texts) {
        MrTree *list = mr_parts_own(cluster->parts, mr_tree_new_list());

        for (size_t i = 0; i < texts.n; i++)
                mr_tree_append(
                        list, mr_tree_new_string(mr_parts_literal(cluster->parts, texts.items[i])));
        return list;
}

/* A bootstrap host may be the target's own. The source keeps its names for clients to move by. */
static MrStrings names_of(const KafkaCluster *cluster) {
        MrStrings names = {};

        LISTENER_EACH (listener, cluster->spec->kafka) {
                const ListenerBootstrap *bootstrap =
                        listener->configuration ? listener->configuration->bootstrap : NULL;
                /* A router leads only the names of its own objects to the brokers. */
                const bool is_routed = relocation_is_target(cluster) &&
                                       mr_environment(cluster->facts)->has_services &&
                                       listener_is(listener, LISTENER_ROUTED);
                for (size_t k = 0; bootstrap && !is_routed && k < bootstrap->alternative_names.n;
                     k++)
                        mr_strings_add(cluster->arena, &names,
                                       bootstrap->alternative_names.items[k]);
                if (relocation_is_target(cluster) && listener_bootstrap_host(listener))
                        mr_strings_add(cluster->arena, &names, listener_bootstrap_host(listener));
        }
        return names;
}

static const char *address_of(const KafkaCluster *cluster, const KafkaNode *node,
                              const char *endpoint) {
        return outer_address(cluster, node, endpoint)
                       ?: mr_arena_strf(cluster->arena, "@{host:%s/%s}:@{port:%s/%s}", node->name,
                                        endpoint, node->name, endpoint);
}

static SideNode describe_node(const KafkaCluster *cluster, const KafkaNode *node) {
        const MrList *listeners = &cluster->spec->kafka->listeners;
        MrTree *clients = mr_parts_own(cluster->parts, mr_tree_new_map());
        MrArena *arena = cluster->arena;

        for (size_t i = 0; node->is_broker && i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                mr_tree_set_string(
                        clients, listener->name,
                        listener_address(arena, listener_host(arena, listener, node),
                                         listener_advertised_port(arena, listener, node)));
        }
        return (SideNode){node->name,
                          mr_number(node->id),
                          node->is_broker,
                          node->is_controller,
                          node->is_broker ? address_of(cluster, node, ENDPOINT_REPLICATION) : NULL,
                          node->is_controller ? address_of(cluster, node, ENDPOINT_CONTROL) : NULL,
                          mr_tree_size(clients) > 0 ? clients : NULL};
}

/* Unknown if any volume has no size. */
static MrNumber room_of(const KafkaCluster *cluster) {
        uint64_t sum = 0;

        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                for (size_t i = 0; node->is_broker && i < storage_volumes(node->storage); i++) {
                        uint64_t size = storage_volume_at(node->storage, i)->size;
                        if (size == 0 || size > INT64_MAX - sum)
                                return (MrNumber){};
                        sum += size;
                }
        return mr_number((int64_t) sum);
}

Side side_describe(const KafkaCluster *cluster, MrStrings problems) {
        const uint64_t rate = policy_throttle(&(KafkaPolicy){}, cluster->resource);
        const Terms terms = terms_of(cluster);
        Side side = {
                .id = cluster->relocation->id,
                .version = cluster->version->name,
                .terms = terms.compared,
                .values = terms.values,
                .names = list_of(cluster, names_of(cluster)),
                .problems = list_of(cluster, problems),
                .room = room_of(cluster),
                .rate = rate > 0 && rate <= INT64_MAX ? mr_number((int64_t) rate) : (MrNumber){},
                .lacks_names = outer_kind(cluster) == OUTER_ROUTABLE,
        };

        if (relocation_is_target(cluster))
                side.key = mr_facts_secret(cluster->facts,
                                           relocation_secret(cluster, MR_JOIN_KEY_SECRET "-cert"),
                                           "ca.crt");
        else
                side.cluster_id = cluster->id;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                *MR_APPEND(cluster->arena, side.nodes) = describe_node(cluster, &cluster->nodes[i]);
        return side;
}

/* --- the other side's addresses */
