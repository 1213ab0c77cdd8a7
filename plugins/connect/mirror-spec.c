/* KafkaMirrorMaker2: its rows and rules. */

#include "mirror.h"
#include "plugins/connect/workers/spec.h"

#define ALIAS(n, T, m, f, d)                                                                       \
        MR_STRING(n, T, m, .pattern = "^[a-zA-Z0-9._-]{1,100}$",                                   \
                  .form = "up to 100 letters, digits, '.', '_' and '-'", .flags = (f), .doc = (d))
#define OWN_ALIAS                                                                                  \
        ALIAS("alias", MirrorCluster, alias, MR_REQUIRED,                                          \
              "Name of the cluster. By default, mirrored topics get that of their source as a "    \
              "prefix.")

static const MrField target_fields[] = {OWN_ALIAS, HOME_ROWS(MirrorCluster), {}};

static const MrField cluster_fields[] = {
        OWN_ALIAS,
        CLIENT_ROWS(MirrorCluster, home.client),
        MR_MAP("config", MirrorCluster, home.client.config,
               .doc = "Options of the clients of this cluster."),
        {},
};

static const MrField connector_fields[] = {CONNECTOR_ROWS, {}};

#define CONNECTOR(n, role, d)                                                                      \
        MR_OBJECT(n, Mirror, connectors[role], ConnectorSpec, connector_fields, .doc = (d))
#define PATTERN(n, m, f, d) MR_STRING(n, Mirror, m, .flags = (f), .doc = (d))

static const MrField mirror_fields[] = {
        MR_OBJECT("source", Mirror, source, MirrorCluster, cluster_fields,
                  .doc = "The cluster that is read."),
        ALIAS("sourceCluster", Mirror, source_alias, 0, "The same, as an alias of spec.clusters."),
        ALIAS("targetCluster", Mirror, target_alias, 0,
              "The cluster that is written, as an alias of spec.clusters."),
        CONNECTOR("sourceConnector", MIRROR_SOURCE, "Copies topics."),
        CONNECTOR("checkpointConnector", MIRROR_CHECKPOINT, "Translates offsets of groups."),
        CONNECTOR("heartbeatConnector", MIRROR_HEARTBEAT, "Writes heartbeats to the target."),
        PATTERN("topicsPattern", topics, 0, "Regular expressions for the topics to copy."),
        PATTERN("topicsExcludePattern", topics_excluded, 0, "The same for topics to leave out."),
        PATTERN("topicsBlacklistPattern", topics_blacklist, MR_DEPRECATED,
                "The former name of topicsExcludePattern."),
        PATTERN("groupsPattern", groups, 0, "Regular expressions for the groups to translate."),
        PATTERN("groupsExcludePattern", groups_excluded, 0, "The same for groups to leave out."),
        PATTERN("groupsBlacklistPattern", groups_blacklist, MR_DEPRECATED,
                "The former name of groupsExcludePattern."),
        {},
};

static const MrField spec_fields[] = {
        CONNECT_ROWS(MirrorSpec, mirror_template_fields),
        MR_OBJECT("target", MirrorSpec, target, MirrorCluster, target_fields,
                  .doc = "The cluster that all mirrors write to. It holds the workers' state."),
        ALIAS("connectCluster", MirrorSpec, home_alias, 0,
              "The same, as an alias of spec.clusters."),
        MR_LIST("clusters", MirrorSpec, clusters, MirrorCluster, cluster_fields, .max = 100,
                .doc = "Clusters that connectCluster and the mirrors name by alias."),
        MR_LIST("mirrors", MirrorSpec, mirrors, Mirror, mirror_fields, .max = 100,
                .doc = "What is copied, and from where."),
        {},
};

static const MirrorCluster *find_cluster(const MirrorSpec *spec, const char *alias) {
        const MirrorCluster *clusters = spec->clusters.items;

        for (size_t i = 0; i < spec->clusters.n; i++)
                if (mr_streq(clusters[i].alias, alias))
                        return &clusters[i];
        return spec->target && mr_streq(spec->target->alias, alias) ? spec->target : NULL;
}

const MirrorCluster *mirror_home_cluster(const MirrorSpec *spec) {
        return spec->target ? spec->target : find_cluster(spec, spec->home_alias);
}

const ConnectHome *mirror_home(const MirrorSpec *spec) {
        return &mirror_home_cluster(spec)->home;
}

const MirrorCluster *mirror_source(const MirrorSpec *spec, const Mirror *mirror) {
        return mirror->source ? mirror->source : find_cluster(spec, mirror->source_alias);
}

const MirrorCluster *mirror_target(const MirrorSpec *spec, const Mirror *mirror) {
        return mirror->target_alias ? find_cluster(spec, mirror->target_alias)
                                    : mirror_home_cluster(spec);
}

static int fail_alias(const char *field, const char *alias, const char *instead, MrError *err) {
        if (alias)
                return mr_fail(err, MR_INVALID, field,
                               "no element of spec.clusters has the alias %s; add one", alias);
        return mr_fail(err, MR_INVALID, instead, "is missing; add it, or %s", field);
}

/* Connect writes what a source connector reads to the workers' own cluster. A mirror that has only
 * heartbeats is checked too, as in Strimzi. */
static int check_mirror(const MirrorSpec *spec, const Mirror *mirror, MrError *err) {
        const MirrorCluster *source = mirror_source(spec, mirror),
                            *target = mirror_target(spec, mirror);

        if (!source)
                return fail_alias("sourceCluster", mirror->source_alias, "source", err);
        if (!target)
                return fail_alias("targetCluster", mirror->target_alias, NULL, err);
        if (!mr_streq(target->home.client.servers, mirror_home(spec)->client.servers))
                return mr_fail(err, MR_INVALID, "targetCluster",
                               "workers can write only to their own cluster, %s; name that one, or "
                               "use a second KafkaMirrorMaker2",
                               mirror_home_cluster(spec)->alias);
        for (const Mirror *other = spec->mirrors.items; other < mirror; other++)
                if (mr_streq(mirror_source(spec, other)->alias, source->alias) &&
                    mr_streq(mirror_target(spec, other)->alias, target->alias))
                        return mr_fail(err, MR_INVALID, mirror->source ? "source.alias" : NULL,
                                       "an earlier mirror already copies from %s to %s; merge the "
                                       "two, or use another alias",
                                       source->alias, target->alias);
        return 0;
}

static int spec_rule(const void *object, MrError *err) {
        const MirrorSpec *spec = object;
        const MirrorCluster *clusters = spec->clusters.items;

        for (size_t i = 0; i < spec->clusters.n; i++)
                if (find_cluster(spec, clusters[i].alias) != &clusters[i])
                        return mr_fail(err, MR_INVALID, "clusters",
                                       "two clusters have the alias %s; rename one",
                                       clusters[i].alias);
        if (!mirror_home_cluster(spec))
                return fail_alias("connectCluster", spec->home_alias, "target", err);
        for (size_t i = 0; i < spec->mirrors.n; i++) {
                int r = check_mirror(spec, (const Mirror *) spec->mirrors.items + i, err);
                if (r < 0)
                        return mr_error_within(err, r, "mirrors[%zu]", i);
        }
        return 0;
}

static const MrField status_fields[] = {
        STATUS_ROWS,
        URL_ROW,
        IN_FORCE_ROW,
        MR_LIST("connectorPlugins", MrUnread, list, MrUnread, connector_plugin_fields,
                .if_lost = MR_LOST_OBSERVED_AGAIN, .doc = "Connectors that the workers can run."),
        MR_TREE("connectors", MrUnread, tree, .flags = MR_ONLY_LIST,
                .doc = "State of each connector and its tasks, as Connect reports it."),
        MR_LIST("autoRestartStatuses", MrUnread, list, MrUnread, connector_restart_status_fields,
                .doc = "Automatic restarts of each connector."),
        CONNECTOR_MEMORY_ROW,
        {},
};

static const char *const short_names[] = {"kmm2", NULL};

const MrKind mirror_kind = {
        .group = "kafka.strimzi.io",
        .versions = served_versions,
        .name = MIRROR_KIND,
        .plural = "kafkamirrormaker2s",
        .short_names = short_names,
        .spec = spec_fields,
        .spec_size = sizeof(MirrorSpec),
        .rule = spec_rule,
        .columns = workers_columns,
        .status = status_fields,
        .scale = WORKERS_SCALE,
        .doc = "MirrorMaker 2: copies topics and the offsets of groups between Kafka clusters.",
};
