/* Broker options: which are reserved, which are dynamic, and how values are compared. */

#include "options.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "table.h"

#define LISTENER_PREFIX "listener.name."

/* Everything that names addresses, security, storage or the cluster's metadata. */
static const char *const forbidden_prefixes[] = {
        "listeners",
        "advertised.",
        "broker.",
        "listener.",
        "host.name",
        "port",
        "inter.broker.listener.name",
        "sasl.",
        "ssl.",
        "security.",
        "password.",
        "log.dir",
        "zookeeper.connect",
        "zookeeper.set.acl",
        "zookeeper.ssl",
        "zookeeper.clientCnxnSocket",
        "authorizer.",
        "super.user",
        "cruise.control.metrics.topic",
        "cruise.control.metrics.reporter.bootstrap.servers",
        "node.id",
        "process.roles",
        "controller.",
        "control.plane.listener.name",
        "metadata.log.dir",
        "zookeeper.metadata.migration.enable",
        "client.quota.callback.static.kafka.admin.",
        "client.quota.callback.static.produce",
        "client.quota.callback.static.fetch",
        "client.quota.callback.static.storage.per.volume.limit.min.available.",
        "client.quota.callback.static.excluded.principal.name.list",
        "prometheus.metrics.reporter.",
        "cordoned.log.dirs",
};

static const char *const allowed[] = {
        "zookeeper.connection.timeout.ms",
        "sasl.server.max.receive.size",
        "ssl.cipher.suites",
        "ssl.protocol",
        "ssl.enabled.protocols",
        "ssl.secure.random.implementation",
        "cruise.control.metrics.topic.num.partitions",
        "cruise.control.metrics.topic.replication.factor",
        "cruise.control.metrics.topic.retention.ms",
        "cruise.control.metrics.topic.auto.create.retries",
        "cruise.control.metrics.topic.auto.create.timeout.ms",
        "cruise.control.metrics.topic.min.insync.replicas",
        "broker.session.timeout.ms",
        "broker.heartbeat.interval.ms",
        "controller.socket.timeout.ms",
        "controller.quorum.election.backoff.max.ms",
        "controller.quorum.election.timeout.ms",
        "controller.quorum.fetch.timeout.ms",
};

/* Allowed after "listener.name.NAME-PORT.". */
static const char *const allowed_per_listener[] = {
        "connections.max.reauth.ms",
        "max.connections",
        "max.connection.creation.rate",
};

/* Whether the key is an allowed per-listener option of a listener in the spec. A kept name in Kafka
 * counts too; see listeners/ids.h. */
static bool is_of_listener(const KafkaServer *server, const char *key) {
        const Listener *listeners = server->listeners.items;

        for (size_t i = 0; i < server->listeners.n && mr_starts_with(key, LISTENER_PREFIX); i++)
                for (size_t k = 0; k < MR_ELEMENTS(allowed_per_listener); k++) {
                        _cleanup_free_ char *own =
                                listeners[i].kept
                                        ? mr_strf(LISTENER_PREFIX "%s.%s", listeners[i].kept,
                                                  allowed_per_listener[k])
                                        : mr_strf(LISTENER_PREFIX "%s-%" PRId64 ".%s",
                                                  listeners[i].name, listeners[i].port,
                                                  allowed_per_listener[k]);
                        for (char *c = own; *c; c++)
                                *c = (char) tolower((unsigned char) *c);
                        if (mr_streq(key, own))
                                return true;
                }
        return false;
}

bool option_is_forbidden(const KafkaServer *server, const char *key) {
        /* spec.kafka.quotas already selects the callback class. */
        if (server->quotas && mr_streq(key, "client.quota.callback.class"))
                return true;
        for (size_t i = 0; i < MR_ELEMENTS(allowed); i++)
                if (mr_streq(key, allowed[i]))
                        return false;
        if (is_of_listener(server, key))
                return false;
        for (size_t i = 0; i < MR_ELEMENTS(forbidden_prefixes); i++)
                if (mr_starts_with(key, forbidden_prefixes[i]))
                        return true;
        return false;
}

const char *option_of_listener(const char *key) {
        static const char *const limits[] = {"max.connection.creation.rate", "max.connections"};
        const char *rest = mr_starts_with(key, LISTENER_PREFIX)
                                   ? strchr(key + strlen(LISTENER_PREFIX), '.')
                                   : NULL;

        for (size_t i = 0; i < MR_ELEMENTS(limits) && rest; i++)
                if (mr_streq(rest + 1, limits[i]))
                        return limits[i];
        return key;
}

static const Option *find(const char *key, const KafkaVersion *version) {
        return option_find(option_of_listener(key), version);
}

bool option_is_dynamic(const char *key, const KafkaVersion *version) {
        const Option *option = find(key, version);

        return option && option->dynamic > 0 &&
               kafka_version_is_at_least(version, option->dynamic / 100, option->dynamic % 100);
}

static const char *without_blanks(MrArena *arena, const char *value) {
        char *text = mr_arena_strdup(arena, value), *to = text;

        for (; *value; value++)
                if (!isspace((unsigned char) *value))
                        *to++ = *value;
        *to = '\0';
        return text;
}

/* Kafka trims whitespace around a value. */
static const char *trimmed(MrArena *arena, const char *value) {
        while (isspace((unsigned char) *value))
                value++;
        size_t n = strlen(value);
        while (n > 0 && isspace((unsigned char) value[n - 1]))
                n--;
        return mr_arena_strndup(arena, value, n);
}

/* Java prints a double with at least one decimal and no further trailing zeros. */
static const char *real_text(MrArena *arena, const char *value) {
        char *text = mr_arena_strf(arena, "%s", value);
        size_t size = strlen(text);

        if (strspn(text, "-0123456789.") != size || size == 0)
                return value;
        if (!strchr(text, '.'))
                return mr_arena_strf(arena, "%s.0", text);
        while (size > 2 && text[size - 1] == '0' && text[size - 2] != '.')
                text[--size] = '\0';
        return text[0] == '.' ? mr_arena_strf(arena, "0%s", text) : text;
}

const char *option_canonical(MrArena *arena, const char *key, const char *value) {
        const Option *option = find(key, NULL);
        int64_t number;

        if (!option || option->kind == KIND_TEXT || option->kind == KIND_VERSION)
                return trimmed(arena, value);
        value = without_blanks(arena, value);
        if (option->kind == KIND_REAL)
                return real_text(arena, value);
        if (option->kind == KIND_BOOLEAN && strcasecmp(value, "true") == 0)
                return "true";
        if (option->kind == KIND_BOOLEAN && strcasecmp(value, "false") == 0)
                return "false";
        if (option->kind <= KIND_THREADS && mr_parse_int(value, &number) == 0)
                return mr_arena_strf(arena, "%" PRId64, number);
        return value;
}

/* "10485760" and "1.048576E7". */
static bool is_same_number(const char *a, const char *b) {
        char *end_a, *end_b;
        double x = strtod(a, &end_a), y = strtod(b, &end_b);

        /* Java also reads "0.5d". */
        return end_a != a && end_b != b && strspn(end_a, "dDfF") == strlen(end_a) &&
               strspn(end_b, "dDfF") == strlen(end_b) && x == y;
}

const char *option_as_reported(MrArena *arena, const char *key, const char *value,
                               const char *reported) {
        const Option *option = find(key, NULL);
        const char *text = option_canonical(arena, key, value);

        if (!reported)
                return text;
        if (mr_streq(text, option_canonical(arena, key, reported)) ||
            ((!option || option->kind == KIND_REAL) && is_same_number(text, reported)))
                return mr_arena_strdup(arena, reported);
        return text;
}

bool topic_is_throttle(const char *field) {
        return mr_ends_with(field, ".replication.throttled.replicas");
}

int64_t number_or(const char *text, int64_t otherwise) {
        int64_t number;

        return text && mr_parse_int(text, &number) == 0 ? number : otherwise;
}

const char *option_of_number(MrArena *arena, int64_t number) {
        return number == MR_INT_UNSET ? NULL : mr_arena_strf(arena, "%" PRId64, number);
}

bool option_read_number(const MrPairs *config, const char *key, int64_t usual, int64_t *ret) {
        const char *text = mr_pairs_get(config, key);

        *ret = usual;
        return !text || mr_parse_int(text, ret) == 0;
}
