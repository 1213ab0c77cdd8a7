#pragma once

/* Clusters of Kafka Connect: KafkaConnect, and the workers of KafkaMirrorMaker2. */

#include "build.h"
#include "client.h"
#include "filters.h"
#include "rest-tls.h"

#define CONNECT_KIND "KafkaConnect"
#define MIRROR_KIND "KafkaMirrorMaker2"
/* Name and protocol of the probe. */
#define CONNECT_PROBE "connect"

/* The Kafka cluster that holds the state of a Connect cluster. */
typedef struct ConnectHome {
        Client client;
        const char *group, *configs, *offsets, *statuses;
} ConnectHome;

/* clang-format off */
#define TOPIC_ROW(n, T, m, d)                                                                      \
        MR_STRING(n, T, m, .pattern = "^[A-Za-z0-9._-]{1,249}$",                                   \
                  .form = "the name of a topic: letters, digits, '.', '_' and '-'", .doc = (d))
/* The rows of the member `home` of T. */
#define HOME_ROWS(T)                                                                               \
        CLIENT_ROWS(T, home.client),                                                               \
        MR_STRING("groupId", T, home.group, .pattern = ONE_LINE,                                   \
                  .form = "one line of text",                                                      \
                  .doc = "Group of the workers; group.id of config when absent."),                 \
        TOPIC_ROW("configStorageTopic", T, home.configs, "Topic for connector configurations."),   \
        TOPIC_ROW("offsetStorageTopic", T, home.offsets, "Topic for offsets of connectors."),      \
        TOPIC_ROW("statusStorageTopic", T, home.statuses, "Topic for states of connectors."),      \
        MR_MAP("config", T, home.client.config,                                                    \
               .doc = "Options of the workers. Addresses, security and plugin.path are set by "    \
                      "millrace; options that touch them are left out with a warning.")
#define IN_FORCE_ROW                                                                               \
        MR_TREE("inForce", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN, \
                .if_lost = MR_LOST_TAKEN_FROM_SPEC,                                 \
                .doc = "Where the workers keep their state, and whether they have had connectors.")
/* clang-format on */

typedef struct PluginArtifact {
        int type;
        const char *reference, *pull_policy;
} PluginArtifact;

typedef struct Plugin {
        const char *name;
        MrList artifacts; /* of PluginArtifact */
} Plugin;

typedef struct ConnectSpec {
        WorkersSpec workers;
        ConnectHome home;
        MrList plugins; /* of Plugin */
        Build *build;
} ConnectSpec;

/* The members of a WorkersKind for Connect. */
#define CONNECT_WORKERS                                                                            \
        .main_class = "org.apache.kafka.connect.cli.ConnectDistributed",                           \
        .log_levels = connect_log_levels, .effects = connect_effects, .set_template = "podSet",    \
        .container_template = "connectContainer", .api_suffix = "-api", .is_private = true

/* What differs between the kinds that run Connect. */
typedef struct ConnectCluster {
        Workers *workers;
        const ConnectHome *home;
        const char *where;        /* path of the home: "spec" */
        const MrPair *defaults;   /* options; a NULL key ends */
        const MrTree *connectors; /* list of the connectors' configurations, for placeholders */
        bool has_artifacts;       /* the workers get plugins from spec.build */
} ConnectCluster;

/* spec.c */
extern const MrKind connect_kind;
extern const MrField connector_plugin_fields[];

/* cluster.c */
extern const MrPair connect_log_levels[];
extern const EffectRow connect_effects[];
int connect_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err);
/* Calls workers_begin() with the software and ports of Connect. */
int connect_begin(Workers *workers, const Filtered *connectors, MrError *err) _must_check_;
/* Adds the workers, their shared objects, the probe, health and status. */
int connect_end(const ConnectCluster *cluster, MrDesired *ret, MrError *err) _must_check_;

/* group.c */
/* Sets the options for the group and its three topics. */
void connect_set_group(const ConnectCluster *cluster, MrPairs *options);
/* Puts their present values back while a change waits for an approval, and records them. */
int connect_guard_group(const ConnectCluster *cluster, MrPairs *options, MrTree *status,
                        MrError *err) _must_check_;
/* The bootstrapServers in force, after connect_guard_group() has written `status`. */
const char *connect_servers(const ConnectCluster *cluster, const MrTree *status);
/* Of a KafkaConnect or a KafkaMirrorMaker2. */
const ConnectHome *connect_home(const MrResource *resource);
/* The topic for offsets that the spec of a KafkaConnect or a KafkaMirrorMaker2 asks for. */
const char *connect_offsets_topic(MrArena *arena, const MrResource *resource);
/* Refuses one name for two of the topics. */
int connect_admit_topics(const MrResource *resource, MrError *err) _must_check_;
/* Fails if another resource of the namespace already uses the group or one of its topics. */
int connect_check_group(const ConnectCluster *cluster, MrError *err) _must_check_;
/* See MrOperandOps. */
bool connect_uses(const MrResource *resource, MrEntityName entity);

/* copies.c: keeps the limits of the copies that the workers' mirrors write into `home`. */
void copies_follow(const Workers *workers, const Client *home);

/* health.c */
void connect_look(const RestTls *tls, MrDesired *ret);
