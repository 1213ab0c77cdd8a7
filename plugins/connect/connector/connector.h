#pragma once

/* Connectors: those of KafkaConnector resources, and those of a KafkaMirrorMaker2. Each is an
 * entity of its Connect cluster; daemon/connect/connectors.h describes the bodies. */

#include "operand.h"
#include "str.h"

#define CONNECTOR_ENTITY "Connector"
#define OFFSETS_ANNOTATION "strimzi.io/connector-offsets"
/* The field of a status in which passes remember what they did, by connector. */
#define CONNECTOR_MEMORY "sync"
#define CONNECTOR_SECRETS "secrets" /* a key of that memory */

/* What a user asks of a connector by an annotation. */
typedef struct ConnectorRequest {
        const char *annotation;
        const char *value; /* without the connector's name; NULL: there is no request */
        const char *with;  /* an annotation that is removed with it; may be NULL */
} ConnectorRequest;

typedef struct Connector {
        const MrResource *resource, *cluster;
        const MrFacts *facts;
        MrDesired *out;
        const char *name, *class;
        const char *where; /* path of its fields: "spec" */
        bool keeps_config; /* `config` is only for a connector that does not exist */
        MrPairs config;
        const MrTree *spec;      /* the fields of CONNECTOR_ROWS in the document */
        const char *offsets_key; /* in a ConfigMap */
        ConnectorRequest restart, restart_task, offsets;

        /* Set by connector_plan(): */
        MrArena *arena;
        MrEntityFact fact;
        const MrTree *status; /* Connect's; NULL: it has none */
        MrTree *memory, *wanted;
        bool withholds_traces;
        const char *change;         /* why it is written; NULL: it is not */
        const char *waits, *reason; /* why it is not ready, in words and in one word; NULL: it is */
} Connector;

/* spec.c */
extern const MrKind connector_kind;
extern const MrEnum connector_states[];
extern const MrField connector_restart_fields[], connector_list_fields[], connector_alter_fields[],
        connector_restart_status_fields[];

typedef struct ConnectorSpec {
        const char *class; /* NULL in a mirror */
        MrPairs config;
        MrUnread unread;
} ConnectorSpec;

/* clang-format off */
#define CONNECTOR_ROWS                                                                             \
        MR_INT("tasksMax", ConnectorSpec, unread.integer, .min = 1, .max = INT32_MAX,              \
               .doc = "Most tasks of the connector."),                                             \
        MR_STRING("version", ConnectorSpec, unread.text,                                           \
                  .doc = "Version or range of versions of the plugin, from Kafka 4.1 on."),        \
        MR_MAP("config", ConnectorSpec, config, .doc = "Options of the connector."),               \
        MR_ENUM("state", ConnectorSpec, unread.word, connector_states,                             \
                .doc = "Whether the connector runs."),                                             \
        MR_BOOL("pause", ConnectorSpec, unread.word, .flags = MR_DEPRECATED,                       \
                .doc = "Pauses the connector; use state."),                                        \
        MR_OBJECT("autoRestart", ConnectorSpec, unread.object, MrUnread, connector_restart_fields, \
                  .doc = "Restarts the connector and its tasks when they fail. MirrorMaker's "     \
                         "connectors have that by default."),                                      \
        MR_OBJECT("listOffsets", ConnectorSpec, unread.object, MrUnread, connector_list_fields,    \
                  .doc = "Where offsets are listed."),                                             \
        MR_OBJECT("alterOffsets", ConnectorSpec, unread.object, MrUnread, connector_alter_fields,  \
                  .doc = "Where new offsets come from.")
#define CONNECTOR_MEMORY_ROW                                                                       \
        MR_TREE(CONNECTOR_MEMORY, MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,                            \
                .if_lost = MR_LOST_STARTS_OVER, .doc = "Requests and restarts that are done, by connector.")
/* clang-format on */

/* connector.c: adds the entity if it has to be written, and the memory to the status. */
void connector_plan(Connector *connector);
/* A number or a time of the memory; 0: there is none. */
int64_t connector_recall(const MrTree *memory, const char *key);
/* Whether a time has come. If not, there is a pass at that time. */
bool connector_is_due(const Connector *connector, int64_t when);
const char *connector_state(const Connector *connector); /* as Connect reports it, or NULL */
/* The status of the connector itself, or else of its first task, that is not in `state`. With
 * `is_in`, the first that is. May be NULL. */
const MrTree *connector_instance(const Connector *connector, const char *state, bool is_in);
/* Connect's status without secret values. The caller frees it. NULL: there is none. */
MrTree *connector_status(const Connector *connector);

/* defaults.c: adds to `config` and to the memory. */
void connector_add_defaults(Connector *connector);

/* change.c: states what an edit of its options does. Call it after connector_plan(). */
void connector_state_changes(const Connector *connector);
/* Whether it is the class that copies the messages of a mirror. */
bool connector_is_mirror(const char *class);
/* That one, or the connector for checkpoints or heartbeats. */
bool connector_is_of_mirror_maker(const char *class);

/* actions.c: notes the action that has ended, and asks for the next one. */
void connector_act(Connector *connector);
/* {connectorName, count, lastRestartTimestamp}, which the caller frees; NULL: there was none. */
MrTree *connector_restarts(const Connector *connector);

/* secrets.c. The values that no message may show: a list that the parts own. */
const MrTree *connector_hidden(const Connector *connector);
/* Changes with the Secrets that the connector reads. NULL: it reads none. */
const char *connector_secrets_mark(const Connector *connector);
/* Call it once `change` says whether the configuration differs. */
void connector_guard_traces(Connector *connector);
/* A trace as it may be shown. The caller frees it. */
char *connector_trace(const Connector *connector, const char *trace);

/* resource.c */
extern const MrTenantOps connector_tenant_ops;
/* Whether it is a KafkaConnect that takes its connectors from resources. `cluster` may be NULL. */
bool connector_uses_resources(const MrResource *cluster);
int connector_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                     MrError *err);

/* mirror.c: plans the connectors of a KafkaMirrorMaker2, removes all others, and adds
 * their state to the status and to the health. Call it last. */
struct MirrorConnectors;
void connectors_of_mirror(const MrResource *resource, const MrFacts *facts,
                          const struct MirrorConnectors *wanted, MrDesired *ret);
