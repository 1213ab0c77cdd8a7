/* Moves the traffic between nodes to millrace's listeners. Nodes of neighboring stages understand
 * each other. Each node records its stage in its settings, so no other record is needed. */

#include "inherited.h"

#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "retained.h"
#include "sdk/login.h"
#include "sdk/records.h"

#define REASON "InternalTraffic"
#define ENDPOINT_ADVERTISED "advertised"

static const char *const names[] = {
        [TRAFFIC_INHERITED] = "inherited",
        [TRAFFIC_OPENED] = "mtls-opened",
        [TRAFFIC_SWITCHED] = "mtls-used",
        [TRAFFIC_OWN] = "mtls-only",
};

const char *inherited_traffic_name(Traffic traffic) {
        return names[traffic];
}

/* The stages that nodes run with or would start with. Without any, `least` exceeds `most`. */
typedef struct Stages {
        Traffic least, most;
        bool is_any_down;
} Stages;

static void count(Stages *stages, const MrTree *settings) {
        for (Traffic stage = TRAFFIC_INHERITED; stage <= TRAFFIC_OWN; stage++)
                if (mr_streq(mr_tree_get_string(settings, SETTING_TRAFFIC), names[stage])) {
                        stages->least = stage < stages->least ? stage : stages->least;
                        stages->most = stage > stages->most ? stage : stages->most;
                }
}

static Stages stages_of(const KafkaCluster *cluster) {
        Stages stages = {TRAFFIC_OWN, TRAFFIC_INHERITED};

        HOLDER_EACH (holder, cluster->holders) {
                if (!holder->fact)
                        continue;
                count(&stages, holder->fact->settings);
                count(&stages, holder->fact->applied);
                stages.is_any_down |=
                        holder->fact->state != MR_NODE_RUNNING || !holder->fact->settings;
        }
        return stages;
}

bool inherited_is_secured(const KafkaCluster *cluster) {
        return !cluster->spec->inherited ||
               (cluster->traffic == TRAFFIC_OWN && stages_of(cluster).least == TRAFFIC_OWN);
}

static bool is_asked(const KafkaCluster *cluster) {
        return cluster->spec->inherited && mr_streq(cluster->spec->inherited->traffic, "mtls");
}

static const char *find_obstacle(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].entry && cluster->nodes[i].entry->address)
                        return mr_arena_strf(cluster->arena,
                                             "%s, which millrace cannot restart, must leave first",
                                             cluster->nodes[i].name);
        return NULL;
}

/* Nothing holds it up once a node has begun, or if all nodes are made with mutual TLS. */
static const char *securing_waits(const KafkaCluster *cluster) {
        if (!is_asked(cluster) || stages_of(cluster).most > TRAFFIC_INHERITED ||
            inherited_is_secured(cluster))
                return NULL;
        return kafka_forbidden(cluster, traffic_work.changes) ?: find_obstacle(cluster);
}

/* Such a node may itself wait for the last stage. */
static bool is_new(const KafkaCluster *cluster, const KafkaNode *node) {
        return !mr_facts_node(cluster->facts, node->name) &&
               !mr_record_get(cluster->facts, MR_RECORD_FILLED, cluster->resource->ns, node->name);
}

/* A broker shows that a stage works by catching up. Before that it would also be the first to
 * restart again. */
static bool are_in_sync(const KafkaCluster *cluster) {
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->is_broker && !is_new(cluster, node) &&
                    (!view_lists_broker(cluster->view, node->id) ||
                     mr_number_or(view_count(cluster->view->partitions.not_in_sync, node->id),
                                  -1) != 0))
                        return false;
        return true;
}

static Traffic next_stage(const KafkaCluster *cluster, Stages stages, bool secures) {
        bool is_even = stages.least == stages.most && !stages.is_any_down;

        if (stages.least > stages.most)
                return secures && !stages.is_any_down ? TRAFFIC_OWN : TRAFFIC_INHERITED;
        if (secures)
                return stages.most + (is_even && stages.most < TRAFFIC_OWN &&
                                      (stages.most == TRAFFIC_INHERITED || are_in_sync(cluster)));
        return stages.least - (is_even && stages.least > TRAFFIC_INHERITED);
}

int inherited_settle_traffic(KafkaCluster *cluster, MrError *err) {
        Stages stages = stages_of(cluster);
        const bool is_possible = stages.most > TRAFFIC_INHERITED ||
                                 (!cluster->is_adopting && !find_obstacle(cluster));

        if (!is_asked(cluster) && stages.most == TRAFFIC_OWN && !cluster->resource->is_deleted)
                return mr_fail(err, MR_INVALID, "spec.inherited.internalTraffic",
                               "the nodes use mutual TLS and cannot go back; set it to mtls again");
        cluster->traffic = next_stage(cluster, stages, is_asked(cluster) && is_possible);
        return 0;
}

size_t inherited_traffic_stage(const KafkaCluster *cluster) {
        if (!cluster->spec->inherited || securing_waits(cluster))
                return MR_STAGE_END;
        const Traffic most = stages_of(cluster).most;
        if (!is_asked(cluster))
                return most > TRAFFIC_INHERITED ? most - 1 : MR_STAGE_END;
        if (inherited_is_secured(cluster))
                return MR_STAGE_END;
        return cluster->traffic > TRAFFIC_INHERITED ? cluster->traffic - 1 : 0;
}

void inherited_decide_traffic(KafkaCluster *cluster) {
        const size_t stage = inherited_traffic_stage(cluster);
        const char *waits = securing_waits(cluster);

        if (waits) {
                cluster->traffic = TRAFFIC_INHERITED;
                kafka_wait(cluster, MR_ENDS_WITH_CAUSE, REASON, "the move to mutual TLS waits: %s",
                           waits);
        }
        if (stage == MR_STAGE_END)
                return;
        if (!is_asked(cluster))
                kafka_declare(cluster, &traffic_work, stage)->activity =
                        "the nodes restart to go back to their old listeners";
        else if (cluster->traffic > TRAFFIC_INHERITED)
                kafka_note(cluster, REASON,
                           "the nodes move to mutual TLS: roll %d of %d, which ends when all nodes "
                           "are in sync",
                           (int) cluster->traffic, TRAFFIC_OWN);
}

/* A node connects through the first name. */
const char *inherited_controller_names(const KafkaCluster *cluster, const KafkaNode *node) {
        const char *old = mr_pairs_get(&node->inherited, OPTION_OF_CONTROLLERS),
                   *own = cluster->control_listener;

        if (!old || cluster->traffic == TRAFFIC_OWN)
                return own;
        if (cluster->traffic == TRAFFIC_SWITCHED)
                return node->is_controller ? list_append(cluster->arena, own, old) : own;
        return cluster->traffic == TRAFFIC_OPENED && node->is_controller
                       ? list_append(cluster->arena, old, own)
                       : old;
}

/* --- the daemon's own connection */

static void set_login(const KafkaCluster *cluster, const char *listener, MrProbe *probe,
                      MrParts *parts) {
        static const char check[] = "ssl.endpoint.identification.algorithm";
        const MrPairs *options = &cluster->inherited;
        MrArena *arena = cluster->arena;
        const char *protocol = inherited_protocol(arena, options, listener),
                   *secret = mr_arena_strf(arena, "%s-login", cluster->resource->name);
        MrStrings mechanism =
                inherited_words(arena, options, "sasl.mechanism.inter.broker.protocol");
        bool has_tls = mr_ends_with(protocol, "SSL");

        probe->secret = secret;
        probe->secret_prefix =
                has_tls && mr_facts_secret(cluster->facts, secret, "user.crt") ? "user" : NULL;
        probe->authority = has_tls ? secret : NULL;
        probe->authority_key = NULL;
        const char *algorithm = mr_pairs_get(options, listener_key(arena, listener, check))
                                        ?: mr_pairs_get(options, check);
        MrLogin login = {sizeof(login), probe->name, .accepts_any_name = mr_streq(algorithm, "")};
        if (mr_starts_with(protocol, "SASL_"))
                login.mechanism = mechanism.n > 0 ? mechanism.items[0] : "GSSAPI";
        mr_parts_add_login(parts, &login);
}

void inherited_redirect(const KafkaCluster *cluster, MrProbe *probe, MrParts *parts) {
        MrArena *arena = cluster->arena;
        KafkaNode node;

        if (cluster->traffic >= TRAFFIC_SWITCHED)
                return;
        const char *name = inherited_between_brokers(arena, &cluster->inherited);
        probe->endpoint = inherited_endpoint(cluster, name);
        set_login(cluster, name, probe, parts);
        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++) {
                if (!node.is_broker)
                        continue;
                /* It may not listen at the address of its host, or lack it in its certificate. */
                OldListener own =
                        inherited_is_away(cluster, &node)
                                ? (OldListener){}
                                : inherited_advertised(arena, node.entry, &node.inherited, name);
                if (i >= cluster->n_nodes &&
                    !kafka_leftover_address(cluster, &cluster->leftovers[i - cluster->n_nodes],
                                            name, &own.host, &own.port))
                        continue;
                if (!mr_is_empty(own.host))
                        mr_parts_add_address(
                                cluster->parts,
                                (MrAddress){node.name, ENDPOINT_ADVERTISED, own.host, own.port});
                mr_strings_add(arena, &probe->endpoints,
                               mr_arena_strf(arena, "%s/%s", node.name,
                                             mr_is_empty(own.host) ? probe->endpoint
                                                                   : ENDPOINT_ADVERTISED));
        }
}
