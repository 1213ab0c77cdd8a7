#pragma once

/* KafkaMirrorMaker2: Connect workers, and up to three connectors for each mirror. The spec has two
 * forms: `target` with a `source` in each mirror, or `clusters` that mirrors name by alias. */

#include "connect.h"
#include "plugins/common/effect.h"
#include "plugins/connect/connector/connector.h"

typedef struct MirrorCluster {
        const char *alias;
        ConnectHome home;
} MirrorCluster;

typedef enum MirrorRole {
        MIRROR_SOURCE,
        MIRROR_CHECKPOINT,
        MIRROR_HEARTBEAT,
        _MIRROR_ROLE_MAX,
} MirrorRole;

typedef struct Mirror {
        MirrorCluster *source;
        const char *source_alias, *target_alias;
        ConnectorSpec *connectors[_MIRROR_ROLE_MAX];
        const char *topics, *topics_excluded, *topics_blacklist;
        const char *groups, *groups_excluded, *groups_blacklist;
} Mirror;

typedef struct MirrorSpec {
        WorkersSpec workers;
        MirrorCluster *target;
        const char *home_alias;
        MrList clusters; /* of MirrorCluster */
        MrList mirrors;  /* of Mirror */
} MirrorSpec;

typedef struct MirrorConnector {
        const char *name;   /* "a->b.MirrorSourceConnector" */
        const char *class;  /* with its package */
        const char *where;  /* "spec.mirrors[0].sourceConnector" */
        MrPairs config;     /* plain text, without name, connector.class and tasks.max */
        const MrTree *tree; /* its fields in the document: tasksMax, state, autoRestart … */
        const char *written_source; /* its servers, as the spec has them */
        bool keeps_config;          /* as in Connector */
        const char *refusal;        /* why it must not be created, or NULL */
} MirrorConnector;

typedef struct MirrorConnectors {
        MirrorConnector *items;
        size_t n;
} MirrorConnectors;

/* mirror-spec.c. The spec's rule ensures that none of these returns NULL. */
extern const MrKind mirror_kind;
const MirrorCluster *mirror_home_cluster(const MirrorSpec *spec);
const ConnectHome *mirror_home(const MirrorSpec *spec);
const MirrorCluster *mirror_source(const MirrorSpec *spec, const Mirror *mirror);
const MirrorCluster *mirror_target(const MirrorSpec *spec, const Mirror *mirror);

/* mirror-change.c */
extern const EffectRow mirror_effects[];
/* Takes back the changes that wait for an approval. */
void mirror_guard_state(const Workers *workers, MirrorConnectors *connectors, MrTree *status);
/* The change, if `config` may lead a connector that runs with `old` to another source. */
Hiding mirror_source_change(MrArena *arena, const MrFacts *facts, const char *ns, const MrTree *old,
                            const MrPairs *config);

/* mirror-check.c. `of_source` is the path of the mirror's source cluster. */
void mirror_check(const Workers *workers, const MirrorSpec *spec, size_t i, const char *of_source);
/* The options of a mirror's checkpoint connector, which must exist. It has to find the copies and
 * the offset syncs, so it follows the source connector in those unless it names its own. */
MrPairs mirror_checkpoint_config(const Workers *workers, const Mirror *mirror);
/* Does nothing for a class that is not MirrorMaker's. */
void mirror_check_connector(MrParts *parts, const char *where, const char *class,
                            const MrPairs *config);

/* mirror.c */
int mirror_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err);
