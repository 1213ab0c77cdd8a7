/* The connectors of a KafkaMirrorMaker2, with the options that Strimzi gives them. */

#include "mirror.h"

#include "desired.h"
#include "loops.h"

#define BYTES "org.apache.kafka.connect.converters.ByteArrayConverter"

static const struct {
        const char *field, *class;
        const char *factor; /* the option for the replicas of its topics */
        int64_t usual_factor;
} roles[_MIRROR_ROLE_MAX] = {
        [MIRROR_SOURCE] = {"sourceConnector", "MirrorSourceConnector", "replication.factor", 2},
        [MIRROR_CHECKPOINT] = {"checkpointConnector", "MirrorCheckpointConnector",
                               "checkpoints.topic.replication.factor", 3},
        [MIRROR_HEARTBEAT] = {"heartbeatConnector", "MirrorHeartbeatConnector",
                              "heartbeats.topic.replication.factor", 3},
};

static const char *path_of(MrArena *arena, const MirrorSpec *spec, const MirrorCluster *cluster) {
        const MirrorCluster *clusters = spec->clusters.items;
        const Mirror *mirrors = spec->mirrors.items;

        for (size_t i = 0; i < spec->clusters.n; i++)
                if (cluster == &clusters[i])
                        return mr_arena_strf(arena, "spec.clusters[%zu]", i);
        for (size_t i = 0; i < spec->mirrors.n; i++)
                if (cluster == mirrors[i].source)
                        return mr_arena_strf(arena, "spec.mirrors[%zu].source", i);
        return "spec.target";
}

static int refuse_reference(const char *what, const char *argument _unused_, MrBuf *out _unused_,
                            void *userdata _unused_, MrError *err) {
        return mr_fail(err, MR_BUG, NULL, "a connector cannot refer to \"%s\"", what);
}

/* No platform expands a connector's options, so this undoes mr_parts_literal(). */
static int plain_text(MrArena *arena, const char **text, MrError *err) {
        _cleanup_buf_ MrBuf out = {};

        int r = mr_expand(*text, refuse_reference, NULL, &out, err);
        *text = mr_arena_strdup(arena, mr_buf_text(&out));
        return r;
}

static int add_cluster(Workers *workers, const MirrorSpec *spec, const MirrorCluster *cluster,
                       const char *prefix, MrPairs *config, MrError *err) {
        const char *where = path_of(workers->arena, spec, cluster);
        MrPairs options = {};

        int r = client_options(workers, &cluster->home.client, where, &options, err);
        /* The workers themselves connect to the target, and take no security options. */
        if (cluster == mirror_home_cluster(spec))
                client_add_config(workers, &cluster->home.client.config, where, NULL, &options);
        else
                client_add_source_config(workers, &cluster->home.client, where, &options);
        mr_pairs_set(workers->arena, &options, "alias", cluster->alias);
        for (size_t i = 0; r >= 0 && i < options.n; i++) {
                r = plain_text(workers->arena, &options.items[i].key, err);
                if (r >= 0)
                        r = plain_text(workers->arena, &options.items[i].value, err);
        }
        options_add(workers->arena, prefix, &options, config);
        return r;
}

static void set_patterns(MrArena *arena, const Mirror *mirror, MrPairs *config) {
        const MrPair patterns[] = {
                {"topics", mirror->topics},
                {"topics.exclude", mirror->topics_blacklist},
                {"topics.exclude", mirror->topics_excluded},
                {"groups", mirror->groups},
                {"groups.exclude", mirror->groups_blacklist},
                {"groups.exclude", mirror->groups_excluded},
        };

        for (size_t i = 0; i < MR_ELEMENTS(patterns); i++)
                if (patterns[i].value)
                        mr_pairs_set(arena, config, patterns[i].key, patterns[i].value);
}

/* Each worker reads its own rack from a file. Strimzi's connectors name another one. */
static void set_rack(Workers *workers, MrPairs *config) {
        const char *rack = rack_reference(workers->arena, workers->spec->rack, workers->facts);

        if (!rack)
                return;
        workers_share(workers, "rack", rack);
        if (workers->are_adopted) {
                workers_share(workers, "rack.properties",
                              mr_arena_strf(workers->arena, "consumer.client.rack=%s\n", rack));
                mr_pairs_set(workers->arena, &workers->space.links,
                             "/tmp/strimzi-connect.properties", "rack.properties");
        }
        mr_pairs_set(workers->arena, config, "consumer.client.rack",
                     workers_value(workers, "rack"));
}

static const char *field_of(MrArena *arena, size_t i, size_t role) {
        return mr_arena_strf(arena, "spec.mirrors[%zu].%s", i, roles[role].field);
}

static void check_connector(const Workers *workers, const MirrorSpec *spec, size_t i, size_t role) {
        const Mirror *mirror = (const Mirror *) spec->mirrors.items + i;
        const Client *source = &mirror_source(spec, mirror)->home.client,
                     *target = &mirror_target(spec, mirror)->home.client;
        const MrPairs *config = &mirror->connectors[role]->config;
        const char *where = field_of(workers->arena, i, role);
        bool syncs_in_target =
                mr_streq(mr_pairs_get(config, "offset-syncs.topic.location"), "target");

        mirror_check_connector(workers->parts, where, roles[role].class, config);
        client_check_factor(workers, target, where, config, roles[role].factor,
                            roles[role].usual_factor);
        if (role == MIRROR_SOURCE)
                client_check_factor(workers, syncs_in_target ? target : source, where, config,
                                    "offset-syncs.topic.replication.factor", 3);
}

static void warn_of_replaced(const Workers *workers, const MrPairs *own, const MrPairs *all,
                             size_t i, size_t role) {
        for (size_t k = 0; k < own->n; k++)
                if (mr_matches(own->items[k].key, "(topics|groups)(\\.exclude)?") &&
                    !mr_streq(own->items[k].value, mr_pairs_get(all, own->items[k].key)))
                        java_warn(workers->parts, "IgnoredOption",
                                  "spec.mirrors[%zu].%s.config.%s has no effect, because the "
                                  "mirror's pattern replaces it; remove one of the two",
                                  i, roles[role].field, own->items[k].key);
}

static const char *name_of(MrArena *arena, const MirrorSpec *spec, const Mirror *mirror,
                           size_t role) {
        return mr_arena_strf(arena, "%s->%s.%s", mirror_source(spec, mirror)->alias,
                             mirror_target(spec, mirror)->alias, roles[role].class);
}

/* The options of the clusters depend on the release, and hold no filter. */
static const Filtered *filters_of(MrArena *arena, const MirrorSpec *spec) {
        const Filtered *list = NULL;

        for (size_t i = 0; i < spec->mirrors.n; i++)
                for (size_t role = _MIRROR_ROLE_MAX; role-- > 0;) {
                        const Mirror *mirror = (const Mirror *) spec->mirrors.items + i;
                        if (!mirror->connectors[role])
                                continue;
                        Filtered one = {name_of(arena, spec, mirror, role), roles[role].class};
                        options_add(arena, "", &mirror->connectors[role]->config, &one.config);
                        set_patterns(arena, mirror, &one.config);
                        filters_add(arena, &list, one);
                }
        return list;
}

/* A connector's own options win over those of its clusters, and the patterns over both. */
static int add_mirror(Workers *workers, const MirrorSpec *spec, size_t i, MirrorConnectors *ret,
                      MrError *err) {
        const Mirror *mirror = (const Mirror *) spec->mirrors.items + i;
        const MrTree *tree =
                mr_tree_at(mr_tree_find(workers->resource->tree, "spec.mirrors", false), i);
        const MirrorCluster *source = mirror_source(spec, mirror),
                            *target = mirror_target(spec, mirror);
        MrArena *arena = workers->arena;
        MrPairs shared = {};

        int r = add_cluster(workers, spec, source, "source.cluster.", &shared, err);
        if (r >= 0)
                r = add_cluster(workers, spec, target, "target.cluster.", &shared, err);
        set_rack(workers, &shared);
        mirror_check(workers, spec, i, path_of(arena, spec, source));
        for (size_t role = 0; r >= 0 && role < _MIRROR_ROLE_MAX; role++) {
                if (!mirror->connectors[role])
                        continue;
                check_connector(workers, spec, i, role);
                MirrorConnector *connector = &ret->items[ret->n++];
                *connector = (MirrorConnector){
                        .name = name_of(arena, spec, mirror, role),
                        .class = mr_arena_strf(arena, "org.apache.kafka.connect.mirror.%s",
                                               roles[role].class),
                        .where = field_of(arena, i, role),
                        .tree = mr_tree_get(tree, roles[role].field),
                        .written_source = mr_pairs_get(&mirror->connectors[role]->config,
                                                       "source.cluster." SERVERS_OPTION)
                                                  ?: source->home.client.servers,
                        .refusal = loops_refusal(workers->resource, workers->facts, i),
                };
                options_add(arena, "", &shared, &connector->config);
                MrPairs own = role == MIRROR_CHECKPOINT ? mirror_checkpoint_config(workers, mirror)
                                                        : mirror->connectors[role]->config;
                options_add(arena, "", &own, &connector->config);
                set_patterns(arena, mirror, &connector->config);
                warn_of_replaced(workers, &mirror->connectors[role]->config, &connector->config, i,
                                 role);
        }
        return r;
}

/* The connectors of all mirrors. Gives the workers the files that they refer to. */
static int mirror_connectors(Workers *workers, const MirrorSpec *spec, MirrorConnectors *ret,
                             MrError *err) {
        int r = 0;

        *ret = (MirrorConnectors){.items = mr_arena_new_array(workers->arena, MirrorConnector,
                                                              spec->mirrors.n * _MIRROR_ROLE_MAX)};
        for (size_t i = 0; r >= 0 && i < spec->mirrors.n; i++)
                r = add_mirror(workers, spec, i, ret, err);
        return r;
}

static const MrTree *configs_of(const Workers *workers, const MirrorConnectors *connectors) {
        MrTree *list = mr_parts_own(workers->parts, mr_tree_new_list());

        for (size_t i = 0; i < connectors->n; i++)
                mr_tree_append(list, mr_pairs_tree(&connectors->items[i].config));
        return list;
}

/* A connector has its own connections, and would take new ones without a restart. */
static void await_listener(const Workers *workers, MirrorConnectors *connectors, MrDesired *ret) {
        for (size_t i = 0; i < connectors->n; i++)
                connectors->items[i].keeps_config = true;
        ret->recheck_sec = LISTENER_RECHECK_SEC;
        mr_waitf(ret->parts, (MrWait){MR_GATE_RESOURCE}, "the connectors keep their options: %s",
                 workers->listener_waits);
}

int mirror_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err) {
        static const WorkersKind kind = {
                .has_sources = true,
                .component = "kafka-mirror-maker-2",
                .suffix = "mirrormaker2",
                .has_file_provider = true,
                CONNECT_WORKERS,
        };
        static const MrPair defaults[] = {{"key.converter", BYTES},
                                          {"value.converter", BYTES},
                                          {"header.converter", BYTES},
                                          {}};
        const MirrorSpec *spec = resource->spec;
        Workers workers = workers_of(&kind, &spec->workers, resource, facts, ret->parts);
        MirrorConnectors connectors;

        int r = connect_begin(&workers, filters_of(workers.arena, spec), err);
        if (r >= 0)
                r = mirror_connectors(&workers, spec, &connectors, err);
        if (r < 0)
                return r;
        mirror_guard_state(&workers, &connectors, ret->status);
        ConnectCluster cluster = {.workers = &workers,
                                  .home = mirror_home(spec),
                                  .where = path_of(workers.arena, spec, mirror_home_cluster(spec)),
                                  .defaults = defaults,
                                  .connectors = configs_of(&workers, &connectors)};
        r = connect_end(&cluster, ret, err);
        /* The connectors must have the same target as their workers. */
        if (!mr_streq(connect_servers(&cluster, ret->status), cluster.home->client.servers))
                for (size_t i = 0; i < connectors.n; i++) {
                        connectors.items[i].keeps_config = true;
                        connectors.items[i].refusal = "the new target waits for an approval";
                }
        if (r >= 0 && workers.listener_waits)
                await_listener(&workers, &connectors, ret);
        if (r >= 0)
                connectors_of_mirror(resource, facts, &connectors, ret);
        return r;
}
