#pragma once

/* What all kinds of this operand share: each runs a group of equal Java processes without storage,
 * the workers. */

#include "operand.h"

#include "plugins/common/effect.h"
#include "plugins/common/java/classes.h"
#include "plugins/common/java/jmx.h"
#include "plugins/common/java/logging.h"
#include "plugins/common/java/metrics.h"
#include "plugins/common/java/providers.h"
#include "plugins/common/java/variables.h"
#include "plugins/common/nodes/rack.h"
#include "plugins/common/safe-defaults.h"
#include "sdk/java.h"
#include "secret-keys.h"
#include "str.h"
#include "version.h"

#define ONE_LINE "^[^[:cntrl:]]+$"
#define REST_ENDPOINT "rest-api"
#define SERVERS_OPTION "bootstrap.servers"
#define LISTENER_RECHECK_SEC 10
#define REPORTER "prometheus.metrics.reporter."
#define REPORTER_CLASS "io.strimzi.kafka.metrics.prometheus.ClientMetricsReporter"
/* In a worker's working directory: the files of workers_share(). */
#define SHARED_DIRECTORY "node"
#define SHARED_VALUE "${strimzidir:" SHARED_DIRECTORY ":" /* how workers_value() begins */

typedef enum TracingType {
        TRACING_OPEN_TELEMETRY,
        TRACING_JAEGER,
} TracingType;

typedef struct Tracing {
        int type;
} Tracing;

typedef struct WorkersSpec {
        const char *version;
        int64_t replicas;
        JavaOptions *jvm;
        Resources *resources;
        Jmx *jmx;
        Logging *logging;
        Metrics *metrics;
        Rack *rack;
        Tracing *tracing;
        MrUnread unread;
} WorkersSpec;

/* How the workers of one kind are named and run. */
typedef struct WorkersKind {
        const char *component; /* in labels: "kafka-connect" */
        const char *suffix;    /* of names: "connect" */
        const char *main_class;
        const MrPair *log_levels;                      /* the defaults, as in LogRequest */
        const EffectRow *effects;                      /* of changes to its own options */
        const char *set_template, *container_template; /* fields of spec.template */
        const char *api_suffix; /* of the service for clients; NULL: there is none */
        bool is_private;        /* only workers and the daemon may reach the ports */
        bool has_own_metrics;   /* it needs no agent for spec.metricsConfig */
        bool has_sessions;      /* a client must keep reaching the same worker */
        bool has_sources;       /* its connectors are clients of further clusters */
        bool has_file_provider; /* ${file:PATH:KEY} works by default */
} WorkersKind;

typedef struct Workers {
        const WorkersKind *kind;
        const WorkersSpec *spec;
        const MrResource *resource;
        const MrFacts *facts;
        MrParts *parts;
        MrArena *arena;
        const char *group; /* "my-connect-connect" */
        /* Set before workers_begin(): */
        const char *software, *version;
        LogLibrary log_library;
        const char *image;          /* without spec.image; NULL: the platform's choice */
        bool keeps_release;         /* the upgrade in the spec waits; see filters.h */
        const char *kept_image;     /* then in place of spec.image; may be NULL */
        const MrServicePort *ports; /* the first says that a worker has started */
        size_t n_ports;
        bool is_https;
        const char *discovery; /* JSON for clients that find the service by a label; may be NULL */
        /* Set by workers_begin(): */
        MrTree *pod, *container; /* the templates, with externalConfiguration merged in */
        LogFile log;
        const char *other_log_option; /* names that file to reload4j too; may be NULL */
        const char *metrics_rules;    /* of the agent; NULL: no agent */
        /* Collected for all workers: */
        Workspace space;
        MrStrings jars, jvm_options;
        const char *supplied_jar;
        const char *listener_waits; /* why they keep their configuration for now; may be NULL */
        bool has_reporter;          /* a reporter inside the process serves the metrics port */
        /* They came from Strimzi, so stored connectors may rely on what its workers offer. */
        bool are_adopted;
} Workers;

/* workers.c */

Workers workers_of(const WorkersKind *kind, const WorkersSpec *spec, const MrResource *resource,
                   const MrFacts *facts, MrParts *parts);
/* Sets software, version and log library to those of the Kafka release in the spec. */
int workers_choose_kafka(Workers *workers, bool is_before_4, MrError *err) _must_check_;
int workers_begin(Workers *workers, MrError *err) _must_check_;
const char *workers_node(const Workers *workers, int64_t i);
/* A worker without its arguments. */
MrWorkload workers_workload(const Workers *workers, int64_t i);
/* Adds a properties file. A changed option restarts the worker and is named as the reason. */
void workers_add_options(const Workers *workers, const char *file, const MrPairs *options,
                         const char *servers, MrWorkload *workload);
/* Adds the worker with its endpoints and all collected files. */
void workers_add(const Workers *workers, MrWorkload *workload);
/* Sets the option `key` to read_committed, if the workers have the defaults of that generation.
 * Otherwise it advises the user to set it in the map at `where`. */
void workers_read_committed(const Workers *workers, MrDefaults since, const char *where,
                            const char *key, MrPairs *options);
/* Sets who may reach the API of the workers in the parts; see internal/peers.h. */
void workers_guard_api(const Workers *workers, MrStrings peers);
/* Lets the workers beyond spec.replicas go. The core would keep them, for the sake of their data.
 */
/* Lets each worker stop, and those beyond the replicas be removed. */
void workers_grant_stops(const Workers *workers, MrHealth *health);

/* change.c */

/* Compares the options of a worker that exists with those that it gets. */
void workers_state_changes(const Workers *workers, const MrWorkload *workload);

/* log.c */

int workers_make_log(Workers *workers, MrError *err) _must_check_;

/* jars.c */

int workers_need_jar(Workers *workers, const char *jar, const char *path,
                     MrError *err) _must_check_;
/* Whether the spec asks for a tracing system that still exists. */
bool workers_are_traced(const Workers *workers);
/* If the spec asks for tracing, adds the interceptor for a "Consumer" or "Producer" to `key`. */
void workers_trace(Workers *workers, const char *client, const char *key, MrPairs *options);
/* If the spec asks for Strimzi's reporter, adds its options. */
void workers_report(Workers *workers, MrPairs *options);

/* files.c */

/* Adds a file that options can refer to by workers_value(). A change restarts the workers. */
void workers_share(Workers *workers, const char *name, const char *content);
/* NULL if the pair works in its role. Otherwise the content for both of its files, with which the
 * workers keep what they have. */
const char *workers_refuse_pair(const Workers *workers, const KeyPairSecret *pair, MrTlsRole role,
                                const char *where);
/* The placeholder for the content of a shared file. It is the same on all workers. */
const char *workers_value(const Workers *workers, const char *name);
/* Adds a volume and its mount to the templates. Returns the stored volume. */
MrTree *workers_mount(Workers *workers, MrTree *take_volume, const char *name, const char *path);
/* Merges the templates and, without containers, turns their variables and mounts into files. */
int workers_collect_inputs(Workers *workers, MrError *err) _must_check_;
void workers_add_files(const Workers *workers, const char *node);

/* providers.c */

/* Adds our configuration providers to those in `options`, and provides the Secrets and ConfigMaps
 * that `options` and `others` (a list of maps, may be NULL) refer to. */
void workers_provide(Workers *workers, MrPairs *options, const MrTree *others);
/* The options as a worker's file has them: with Kafka's names for classes, JmxReporter, and a
 * mirror's provider "file". None is a reason to restart a worker that runs without them. */
MrPairs workers_complete(const Workers *workers, const MrPairs *options);

/* objects.c */

const MrTree *workers_template(const Workers *workers, const char *name);
const char *workers_jmx_secret(const Workers *workers);
void workers_tag(const Workers *workers, MrWorkload *workload);
/* Adds what the workers share, and the common health and status. */
void workers_end(const Workers *workers, MrDesired *ret);
