/* An example plugin. A Heartbeat runs one producer that writes numbered messages to a topic. */

#include <inttypes.h>

#include "java.h"
#include "plugin.h"
#include "properties.h"

#define HEAP_BYTES (UINT64_C(64) << 20)

typedef struct Heartbeat {
        const char *version, *servers, *access, *image, *topic;
        int64_t rate;
        MrPairs config;
        Resources *resources;
} Heartbeat;

/* The rows give validation, defaults, `millctl explain` and the CRD. */
static const MrField fields[] = {
        MR_STRING("version", Heartbeat, version, .flags = MR_REQUIRED,
                  .pattern = "^[0-9]+\\.[0-9]+\\.[0-9]+$", .form = "three numbers such as 4.3.1",
                  .doc = "The Kafka release that supplies the producer."),
        MR_STRING("bootstrapServers", Heartbeat, servers, .fallback = "localhost:9092",
                  .pattern = "^[a-z0-9][a-z0-9.:,-]*$", .form = "a list of HOST:PORT",
                  .doc = "The brokers to connect to, unless there is an access."),
        MR_STRING("access", Heartbeat, access, .pattern = "^[a-z0-9][a-z0-9.-]*$",
                  .form = "the name of a Secret",
                  .doc = "The Secret of a KafkaAccess, with the brokers, their CA and a password."),
        MR_STRING("image", Heartbeat, image, .doc = "The image of the producer's pod."),
        MR_STRING("topic", Heartbeat, topic, .fallback = "heartbeat",
                  .pattern = "^[A-Za-z0-9][A-Za-z0-9._-]*$", .form = "the name of a topic",
                  .doc = "The topic to write to."),
        MR_INT("rate", Heartbeat, rate, .min = 1, .max = 1000, .fallback = "1",
               .doc = "Messages a second."),
        MR_MAP("config", Heartbeat, config, .doc = "Options of the producer."),
        MR_OBJECT("resources", Heartbeat, resources, Resources, resources_fields,
                  .doc = "Memory and CPU of the producer."),
        {},
};

static void add_argument(MrArena *arena, MrWorkload *workload, const char *name,
                         const char *value) {
        mr_strings_add(arena, &workload->arguments, name);
        mr_strings_add(arena, &workload->arguments, value);
}

/* The node waits for the Secret, and restarts when a value in its files changes. */
static const char *access_options(const char *secret, const char *node, const MrFacts *facts,
                                  MrParts *parts) {
        static const char *const keys[] = {"bootstrap.servers", "security.protocol",
                                           "sasl.mechanism", "sasl.jaas.config"};
        MrArena *arena = mr_parts_arena(parts);
        const char *text = "";

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                if (i == 0 || mr_facts_secret(facts, secret, keys[i]))
                        text = mr_arena_strf(arena, "%s%s=@{secret:%s/%s}\n", text, keys[i], secret,
                                             keys[i]);
        if (!mr_facts_secret(facts, secret, "ssl.truststore.crt"))
                return text;
        MrFile trusted = {.node = node,
                          .name = "ca.crt",
                          .content =
                                  mr_arena_strf(arena, "@{secret:%s/ssl.truststore.crt}", secret)};
        mr_parts_add(parts, (MrPart){.kind = MR_PART_FILE, .file = trusted});
        return mr_arena_strf(
                arena, "%sssl.truststore.type=PEM\nssl.truststore.location=@{file:ca.crt}\n", text);
}

/* It only says what should exist. millrace creates, restarts and removes the node. */
static int desire(const MrResource *resource, const void *decoded, const MrFacts *facts,
                  MrDesired *ret, MrError *err _unused_) {
        const Heartbeat *spec = decoded;
        MrArena *arena = mr_parts_arena(ret->parts);
        const char *group = mr_arena_strf(arena, "%s-heartbeat", resource->name);
        JavaHeap heap = java_heap(facts, 50, UINT64_MAX, HEAP_BYTES);
        MrTags tags = {.component = "heartbeat", .instance = resource->name, .owner = resource};

        mr_pairs_set(arena, &tags.labels, "example.com/heartbeat", resource->name);
        MrWorkload workload = {.node = mr_arena_strf(arena, "%s-0", group),
                               .group = group,
                               .role = "connect", /* the unit for clients without storage */
                               .software = "kafka",
                               .version = spec->version,
                               .image = spec->image,
                               .main_class = "org.apache.kafka.tools.VerifiableProducer",
                               .stop_timeout_sec = 30,
                               .service = group,
                               .selector = tags.labels,
                               .tags = tags,
                               .pod_tags = tags};
        MrService service = {
                .name = group, .reach = MR_REACH_NODES, .selector = tags.labels, .tags = tags};
        MrFile file = {.node = workload.node,
                       .name = "producer.properties",
                       /* A user's text must not be read as a reference such as @{secret:…}. */
                       .content =
                               mr_parts_literal(ret->parts, properties_text(arena, &spec->config))};

        if (spec->access)
                file.content = mr_arena_strf(
                        arena, "%s%s", file.content,
                        access_options(spec->access, workload.node, facts, ret->parts));
        add_argument(arena, &workload, "--bootstrap-server", spec->servers);
        add_argument(arena, &workload, "--topic", spec->topic);
        add_argument(arena, &workload, "--throughput",
                     mr_arena_strf(arena, "%" PRId64, spec->rate));
        add_argument(arena, &workload, "--producer.config", "@{file:producer.properties}");
        java_apply(ret->parts, NULL, spec->resources, &heap, &workload);
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_FILE, .file = file});
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_SERVICE, .service = service});
        mr_parts_add(ret->parts, (MrPart){.kind = MR_PART_WORKLOAD, .workload = workload});
        return 0;
}

static const char *const versions[] = {"v1", NULL};
static const MrKind kind = {.group = "example.com",
                            .versions = versions,
                            .name = "Heartbeat",
                            .plural = "heartbeats",
                            .spec = fields,
                            .spec_size = sizeof(Heartbeat),
                            .doc = "A producer that writes numbered messages to a topic."};
static const MrKind *const kinds[] = {&kind, NULL};
/* The producer may stop at any time. Without this or a health check, millrace never restarts it. */
static const MrOperandOps ops = {
        .struct_size = sizeof(ops), .kinds = kinds, .has_no_health_check = true, .desire = desire};

_public_
const MrPlugin mr_plugin = {MR_PLUGIN_HEADER, .name = "heartbeat", .operand = &ops};
