#include "legacy-mirror.h"

#include <inttypes.h>

#include "client.h"
#include "plugins/connect/workers/spec.h"

#define ISOLATION "isolation.level"

/* The consumer or the producer. */
typedef struct Side {
        Client client;
        const char *group;
        int64_t streams, commit_ms;
        int aborts;
} Side;

typedef struct LegacySpec {
        WorkersSpec workers;
        Side *consumer, *producer;
        const char *include, *whitelist;
} LegacySpec;

static const MrField consumer_fields[] = {
        CLIENT_ROWS(Side, client),
        MR_STRING("groupId", Side, group, .flags = MR_REQUIRED, .pattern = ONE_LINE,
                  .form = "one line of text", .doc = "Consumer group of the nodes."),
        MR_INT("numStreams", Side, streams, .min = 1, .max = 1000, .fallback = "1",
               .doc = "Number of consumers in each node."),
        MR_INT("offsetCommitInterval", Side, commit_ms, .min = 0, .max = INT32_MAX,
               .fallback = "60000", .unit = "ms", .doc = "How often offsets are committed."),
        MR_MAP("config", Side, client.config, .doc = "Options of the consumer."),
        {},
};

static const MrField producer_fields[] = {
        CLIENT_ROWS(Side, client),
        MR_BOOL("abortOnSendFailure", Side, aborts, .fallback = "true",
                .doc = "Whether a node restarts when it cannot send a message, or skips it."),
        MR_MAP("config", Side, client.config, .doc = "Options of the producer."),
        {},
};

static const MrField template_fields[] = {
        WORKERS_DETAILS,
        DEPLOYMENT_DETAIL,
        DETAIL("mirrorMakerContainer", worker_container_template, 0, "The container of a node."),
        {},
};

static const MrField spec_fields[] = {
        VERSION_ROW(LegacySpec,
                    "Release of Kafka that the nodes run, before 4; 3.9.1 when absent."),
        WORKERS_ROWS(LegacySpec, "3"),
        MR_OBJECT("consumer", LegacySpec, consumer, Side, consumer_fields, .flags = MR_REQUIRED,
                  .doc = "The cluster that is read."),
        MR_OBJECT("producer", LegacySpec, producer, Side, producer_fields, .flags = MR_REQUIRED,
                  .doc = "The cluster that is written."),
        MR_STRING("include", LegacySpec, include, .pattern = ONE_LINE, .form = "one line of text",
                  .doc = "Regular expression for the topics to copy."),
        MR_STRING("whitelist", LegacySpec, whitelist, .pattern = ONE_LINE,
                  .form = "one line of text", .flags = MR_DEPRECATED,
                  .doc = "The former name of include."),
        TEMPLATE_ROW(LegacySpec, template_fields),
        {},
};

static int spec_rule(const void *object, MrError *err) {
        const LegacySpec *spec = object;
        const KafkaVersion *version = kafka_version(spec->workers.version, true);

        if (!spec->include && !spec->whitelist)
                return mr_fail(err, MR_INVALID, "include",
                               "is missing; name the topics to copy, or \".*\" for all");
        if (version && version->major >= 4)
                return mr_fail(err, MR_INVALID, "version",
                               "Kafka 4 does not have this MirrorMaker; use 3.9.1, or a "
                               "KafkaMirrorMaker2");
        return 0;
}

static const char *const versions[] = {"v1beta2", NULL};
static const char *const short_names[] = {"kmm", NULL};
static const MrField status_fields[] = {STATUS_ROWS, {}};

const MrKind legacy_mirror_kind = {
        .group = "kafka.strimzi.io",
        .versions = versions,
        .name = "KafkaMirrorMaker",
        .plural = "kafkamirrormakers",
        .short_names = short_names,
        .spec = spec_fields,
        .spec_size = sizeof(LegacySpec),
        .rule = spec_rule,
        .columns = workers_columns,
        .status = status_fields,
        .scale = WORKERS_SCALE,
        .doc = "The first MirrorMaker, of Kafka 3: copies messages between two Kafka clusters.",
};

/* `role` is "Consumer" or "Producer". */
static int make_options(Workers *workers, const Side *side, const char *role, const char *where,
                        MrPairs *ret, MrError *err) {
        static const char *const ours[] = {"group.id", NULL};

        int r = client_options(workers, &side->client, where, ret, err);
        if (r < 0)
                return r;
        client_add_config(workers, &side->client.config, where, ours, ret);
        if (side->group)
                mr_pairs_set(workers->arena, ret, "group.id",
                             mr_parts_literal(workers->parts, side->group));
        workers_trace(workers, role, "interceptor.classes", ret);
        workers_report(workers, ret);
        workers_provide(workers, ret, NULL);
        return 0;
}

static MrStrings arguments_of(const Workers *workers, const LegacySpec *spec) {
        MrArena *arena = workers->arena;
        const char *const words[] = {
                "--consumer.config=@{file:consumer.properties}",
                "--producer.config=@{file:producer.properties}",
                mr_arena_strf(arena, "--include=%s",
                              mr_parts_literal(workers->parts,
                                               spec->include ? spec->include : spec->whitelist)),
                mr_arena_strf(arena, "--num.streams=%" PRId64, spec->consumer->streams),
                mr_arena_strf(arena, "--offset.commit.interval.ms=%" PRId64,
                              spec->consumer->commit_ms),
                spec->producer->aborts ? "--abort.on.send.failure=true"
                                       : "--abort.on.send.failure=false",
        };
        MrStrings ret = {};

        for (size_t i = 0; i < MR_ELEMENTS(words); i++)
                mr_strings_add(arena, &ret, words[i]);
        return ret;
}

MirrorRoute legacy_mirror_route(const MrResource *resource) {
        const LegacySpec *spec = resource->spec;

        return (MirrorRoute){.field = spec->workers.replicas > 0 ? "spec.consumer" : NULL,
                             .from = spec->consumer->client.servers,
                             .to = spec->producer->client.servers,
                             .topics = spec->include ?: spec->whitelist};
}

/* The producer's options have the name of their file before them. */
static const EffectRow effects[] = {
        {"group.id",
         {EFFECT_LOSS,
          .what = "the mirror loses its offsets, so it copies messages again or skips them"}},
        {"?(*: )" SERVERS_OPTION,
         {EFFECT_CLIENTS, .what = "if that is another Kafka, the copies may have gaps"}},
        {},
};

int legacy_mirror_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                         MrError *err) {
        static const MrPair levels[] = {{}};
        static const WorkersKind kind = {
                .log_levels = levels,
                .effects = effects,
                .component = "kafka-mirror-maker",
                .suffix = "mirror-maker",
                .main_class = "kafka.tools.MirrorMaker",
                .set_template = "deployment",
                .container_template = "mirrorMakerContainer",
        };
        const LegacySpec *spec = resource->spec;
        Workers workers = workers_of(&kind, &spec->workers, resource, facts, ret->parts);
        MrPairs consumer = {}, producer = {};

        int r = workers_choose_kafka(&workers, true, err);
        if (r >= 0)
                r = workers_begin(&workers, err);
        if (r >= 0)
                r = make_options(&workers, spec->consumer, "Consumer", "spec.consumer", &consumer,
                                 err);
        if (r >= 0)
                r = make_options(&workers, spec->producer, "Producer", "spec.producer", &producer,
                                 err);
        if (r < 0)
                return r;
        workers_read_committed(&workers, MR_DEFAULTS_0_9, "spec.consumer.config", ISOLATION,
                               &consumer);
        client_check_heartbeat(ret->parts, "spec.consumer", &consumer, "", CONSUMER_SESSION_MS);
        for (int64_t i = 0; i < spec->workers.replicas; i++) {
                MrWorkload workload = workers_workload(&workers, i);
                workload.arguments = arguments_of(&workers, spec);
                workers_add_options(&workers, "consumer.properties", &consumer,
                                    spec->consumer->client.servers, &workload);
                workers_add_options(&workers, "producer.properties", &producer,
                                    spec->producer->client.servers, &workload);
                workers_add(&workers, &workload);
        }
        workers_end(&workers, ret);
        return 0;
}
