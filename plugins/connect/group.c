/* The group and the three topics of a Connect cluster. Two clusters that share one of them take
 * over each other's connectors, so the younger one is refused. */

#include "connect.h"

#include <string.h>

#include "mirror.h"
#include "plugins/common/effect.h"
#include "plugins/common/history.h"
#include "plugins/common/nodes/pools.h"
#include "plugins/common/safe-defaults.h"
#include "plugins/common/secret-settings.h"
#include "sdk/adoption.h"
#include "sdk/stored.h"
#include "strays.h"

#define USED "hadConnectors"

enum { FIRST_TOPIC = 1, OFFSETS_TOPIC = 2, N_NAMES = 4, USUAL_FACTOR = 3 };

static const struct {
        const char *option, *field, *suffix, *factor;
} names[N_NAMES] = {
        {"group.id", "groupId", ""},
        {"config.storage.topic", "configStorageTopic", "-configs",
         "config.storage.replication.factor"},
        {"offset.storage.topic", "offsetStorageTopic", "-offsets",
         "offset.storage.replication.factor"},
        {"status.storage.topic", "statusStorageTopic", "-status",
         "status.storage.replication.factor"},
};

static const char *field_of(const ConnectHome *home, size_t i) {
        const char *const fields[N_NAMES] = {home->group, home->configs, home->offsets,
                                             home->statuses};

        return fields[i];
}

/* The defaults are Strimzi's, so that an existing cluster keeps its connectors. */
static const char *name_of(MrArena *arena, const MrResource *resource, const ConnectHome *home,
                           size_t i) {
        const char *name = field_of(home, i);

        if (!name)
                name = mr_pairs_get(&home->client.config, names[i].option);
        return name ? name
                    : mr_arena_strf(arena, "%s-cluster%s",
                                    resource->kind == &connect_kind ? "connect" : "mirrormaker2",
                                    names[i].suffix);
}

/* No worker starts while a topic needs more brokers than Kafka has. A lower factor stays when
 * brokers are added, because the topic exists by then, and a change would restart the workers. */
static void fit_factor(const ConnectCluster *cluster, const char *option, MrPairs *options) {
        const Workers *workers = cluster->workers;
        const char *list = cluster->home->client.servers;
        const MrNodeFact *node;

        if (mr_pairs_get(options, option) || workers->resource->kind != &connect_kind ||
            !safe_defaults_apply(workers->resource, workers->facts, MR_DEFAULTS_0_9))
                return;
        const MrResource *kafka = client_next_kafka(workers, &list).kafka;
        int64_t factor = (kafka ? pool_brokers(kafka, workers->facts) : 0) ?: USUAL_FACTOR, told;
        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));)
                if (mr_parse_int(mr_tree_get_string(mr_node_told(node), option) ?: "", &told) ==
                            0 &&
                    told > 0 && told < factor)
                        factor = told;
        if (factor < USUAL_FACTOR)
                mr_pairs_set(workers->arena, options, option,
                             mr_arena_strf(workers->arena, "%lld", (long long) factor));
}

void connect_set_group(const ConnectCluster *cluster, MrPairs *options) {
        const Workers *workers = cluster->workers;

        for (size_t i = 0; i < N_NAMES; i++) {
                const char *name = name_of(workers->arena, workers->resource, cluster->home, i),
                           *option = mr_pairs_get(&cluster->home->client.config, names[i].option);
                if (option && !mr_streq(option, name))
                        java_warn(workers->parts, "IgnoredOption",
                                  "%s.config: %s has no effect beside %s; remove it",
                                  cluster->where, names[i].option, names[i].field);
                mr_pairs_set(workers->arena, options, names[i].option,
                             mr_parts_literal(workers->parts, name));
                if (!names[i].factor)
                        continue;
                fit_factor(cluster, names[i].factor, options);
                client_check_factor(workers, &cluster->home->client, cluster->where, options,
                                    names[i].factor, USUAL_FACTOR);
        }
}

static const EffectRow effects[] = {
        {"group.id",
         {EFFECT_HIDES,
          .what = "two groups run the same connectors until all workers have restarted"}},
        {"config.storage.topic", {EFFECT_HIDES, .what = "the workers lose their connectors"}},
        {"offset.storage.topic", {EFFECT_HIDES, .what = "source connectors lose their offsets"}},
        {"status.storage.topic",
         {EFFECT_HIDES, .what = "the workers forget the states and topics of their connectors"}},
        {SERVERS_OPTION,
         {EFFECT_CLIENTS, .what = "another Kafka would lack the connectors and their offsets"}},
        {},
};

/* A name that `settings` lacks counts as unchanged. */
static MrPairs names_in(const Workers *workers, const MrTree *settings, const MrPairs *options) {
        MrPairs pairs = {};

        for (size_t i = 0; i < N_NAMES; i++) {
                const char *key = names[i].option;
                mr_pairs_set(workers->arena, &pairs, key,
                             mr_parts_literal(workers->parts, mr_tree_get_string(settings, key))
                                     ?: mr_pairs_get(options, key));
        }
        return pairs;
}

/* The settings of a worker, or NULL. One with the wanted names comes first, so a roll that has
 * begun goes on, or goes back, without another approval. */
static const MrTree *present_settings(const Workers *workers, const MrPairs *wanted) {
        const MrTree *found = NULL;
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));) {
                const MrTree *told = mr_node_told(node);
                MrPairs own = names_in(workers, told, wanted);
                if (told && !effects_compare(workers->parts, effects, "", &own, wanted).text)
                        return told;
                found = found ?: told;
        }
        return found;
}

/* Offsets outlast their connector, so this stays true. Absent: no worker has told yet. */
static void record_use(const Workers *workers, const MrTree *last, bool is_new, MrTree *record) {
        int64_t n = mr_tree_get_int(mr_facts_view(workers->facts, CONNECT_PROBE), "connectors", -1);

        if (n >= 0 || is_new || mr_tree_get(last, USED))
                mr_tree_set_bool(record, USED, n > 0 || mr_tree_get_bool(last, USED, false));
}

static bool has_same_security(const Workers *workers, const MrTree *told, const MrPairs *options) {
        for (size_t i = 0; i < options->n + mr_tree_size(told); i++) {
                const char *key =
                        i < options->n ? options->items[i].key : mr_tree_key(told, i - options->n);
                if (mr_matches(key, "(security|ssl|sasl)\\..*") &&
                    !mr_streq(setting_recorded(workers->arena, key,
                                               mr_parts_literal(workers->parts,
                                                                mr_tree_get_string(told, key))),
                              setting_recorded(workers->arena, key, mr_pairs_get(options, key))))
                        return false;
        }
        return true;
}

static int keep_servers(const Workers *workers, const char *servers, MrPairs *options,
                        MrError *err) {
        const Client old = {.servers = servers};

        int r = client_servers(workers, &old, &servers, err);
        if (r < 0)
                return r;
        client_rely_on_kafka(workers, &old);
        mr_pairs_set(workers->arena, options, SERVERS_OPTION, servers);
        return 0;
}

const char *connect_servers(const ConnectCluster *cluster, const MrTree *status) {
        return mr_arena_strdup(
                cluster->workers->arena,
                mr_tree_get_string(mr_tree_get(status, EFFECT_RECORD), SERVERS_OPTION)
                        ?: cluster->home->client.servers);
}

int connect_guard_group(const ConnectCluster *cluster, MrPairs *options, MrTree *status,
                        MrError *err) {
        const Workers *workers = cluster->workers;
        const char *servers = cluster->home->client.servers;

        if (workers->resource->is_deleted)
                return 0;
        MrPairs to = names_in(workers, NULL, options);
        const MrTree *last = mr_tree_get(mr_resource_status(workers->resource), EFFECT_RECORD),
                     *told = present_settings(workers, &to) ?: last;
        MrPairs from = names_in(workers, told, options);
        const char *old = mr_tree_get_string(told, SERVERS_OPTION);
        bool moves = client_may_move(workers->facts, workers->resource->ns, old, servers);
        MrTree *record = mr_tree_need_map(status, EFFECT_RECORD);

        record_use(workers, last, !told && mr_adoption_phase(workers->facts) == MR_ADOPTION_NONE,
                   record);
        mr_pairs_set(workers->arena, &from, SERVERS_OPTION, moves ? old : servers);
        mr_pairs_set(workers->arena, &to, SERVERS_OPTION, servers);
        Hiding change = mr_tree_get_bool(record, USED, true)
                                ? effects_compare(workers->parts, effects, "", &from, &to)
                                : (Hiding){};
        const char *waits = change.text ? effect_wait(workers->parts, workers->facts,
                                                      cluster->where, change, NULL)
                                        : NULL;
        /* In another Kafka, the old names may belong to another cluster. */
        bool stays = waits && moves;
        if (stays && !has_same_security(workers, told, options))
                return mr_fail(err, MR_TRANSIENT, cluster->where,
                               "the new bootstrapServers, tls and authentication wait too: %s",
                               waits);
        for (size_t i = 0; i < N_NAMES; i++) {
                const char *name = mr_pairs_get(waits ? &from : &to, names[i].option);
                mr_pairs_set(workers->arena, options, names[i].option,
                             mr_arena_strdup(workers->arena, name));
                mr_tree_set_string(record, names[i].option, name);
        }
        mr_tree_set_string(record, SERVERS_OPTION, stays ? old : servers);
        return stays ? keep_servers(workers, old, options, err) : 0;
}

const ConnectHome *connect_home(const MrResource *resource) {
        return resource->kind == &connect_kind ? &((const ConnectSpec *) resource->spec)->home
                                               : mirror_home(resource->spec);
}

const char *connect_offsets_topic(MrArena *arena, const MrResource *resource) {
        return name_of(arena, resource, connect_home(resource), OFFSETS_TOPIC);
}

/* Only the name counts, because a bootstrap address may lead to any Kafka. */
bool connect_uses(const MrResource *resource, MrEntityName entity) {
        if (!mr_streq(entity.kind, "Topic"))
                return false;
        if (resource->kind != &connect_kind && resource->kind != &mirror_kind)
                return resource->kind == &connector_kind &&
                       mr_streq(history_topic(resource), entity.name);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *kept = mr_tree_find(mr_resource_status(resource), EFFECT_RECORD, false);
        for (size_t i = FIRST_TOPIC; i < N_NAMES; i++)
                if (mr_streq(name_of(arena, resource, connect_home(resource), i), entity.name) ||
                    mr_streq(mr_tree_get_string(kept, names[i].option), entity.name))
                        return true;
        return false;
}

int connect_admit_topics(const MrResource *resource, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = FIRST_TOPIC; i < N_NAMES; i++) {
                const char *name = name_of(arena, resource, connect_home(resource), i);
                for (size_t k = i + 1; k < N_NAMES; k++)
                        if (mr_streq(name, name_of(arena, resource, connect_home(resource), k)))
                                return mr_fail(err, MR_INVALID, "spec",
                                               "%s and %s are both %s; give each its own topic",
                                               names[i].field, names[k].field, name);
        }
        return 0;
}

/* Whether a worker of the resource was last configured with this name, in the same Kafka. */
static bool is_in_use(const Workers *workers, const MrResource *resource, size_t i,
                      const char *name) {
        const MrNodeFact *node;

        for (size_t cursor = 0;
             (node = mr_facts_next_node_of(workers->facts, resource, &cursor));) {
                const char *servers = mr_tree_get_string(mr_node_told(node), SERVERS_OPTION);
                if (mr_streq(mr_tree_get_string(mr_node_told(node), names[i].option), name) &&
                    (!servers ||
                     client_servers_overlap(workers, resource->ns, servers, resource->ns,
                                            connect_home(resource)->client.servers)))
                        return true;
        }
        return false;
}

static const char *rank_of(MrArena *arena, const MrResource *resource) {
        const char *created = mr_tree_find_string(resource->tree, "metadata.creationTimestamp");

        return mr_arena_strf(arena, "%s %s %s %010u %s", created ? created : "~", resource->name,
                             resource->kind->name, created ? 0 : mr_tree_line(resource->tree),
                             resource->ns);
}

/* A cluster that runs with the name keeps it, even against an older one that was edited. */
static int check_name(const ConnectCluster *cluster, const MrResource *other, size_t i,
                      MrError *err) {
        const Workers *workers = cluster->workers;
        MrArena *arena = workers->arena;
        const char *name = name_of(arena, workers->resource, cluster->home, i);
        bool is_near = mr_streq(other->ns, workers->resource->ns);

        /* Its workers may still have a name that has left its spec. */
        if ((!mr_streq(name, name_of(arena, other, connect_home(other), i)) &&
             !is_in_use(workers, other, i, name)) ||
            (!is_near && strstr(name, "${")))
                return 0;
        bool is_ours = is_in_use(workers, workers->resource, i, name),
             is_theirs = is_in_use(workers, other, i, name);
        const char *text = mr_arena_strf(arena,
                                         "the %s %s%s%s already uses %s in the same Kafka; give "
                                         "each Connect cluster its own group and topics",
                                         other->kind->name, is_near ? "" : other->ns,
                                         is_near ? "" : "/", other->name, name);
        if (is_ours && is_theirs)
                java_warn(workers->parts, "SharedGroup", "%s", text);
        if (is_ours ||
            (!is_theirs && strcmp(rank_of(arena, workers->resource), rank_of(arena, other)) < 0))
                return 0;
        return mr_error_within(err, mr_fail(err, MR_TRANSIENT, names[i].field, "%s", text), "%s",
                               cluster->where);
}

static int check_against(const ConnectCluster *cluster, const MrResource *other, MrError *err) {
        const MrResource *own = cluster->workers->resource;
        int r = 0;

        if ((other->kind == own->kind && mr_streq(other->ns, own->ns) &&
             mr_streq(other->name, own->name)) ||
            !client_servers_overlap(cluster->workers, own->ns, cluster->home->client.servers,
                                    other->ns, connect_home(other)->client.servers))
                return 0;
        for (size_t i = 0; r >= 0 && i < N_NAMES; i++)
                r = check_name(cluster, other, i, err);
        return r;
}

int connect_check_group(const ConnectCluster *cluster, MrError *err) {
        static const char *const kinds[] = {CONNECT_KIND, MIRROR_KIND};
        const Workers *workers = cluster->workers;
        const MrResource *other;
        int r = 0;

        for (size_t i = 0; i < MR_ELEMENTS(kinds) && !workers->resource->is_deleted; i++)
                for (size_t cursor = 0;
                     r >= 0 && (other = mr_facts_next_resource(workers->facts, kinds[i], &cursor));)
                        r = check_against(cluster, other, err);
        return r;
}
