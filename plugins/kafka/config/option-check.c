#include "option-check.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "plugins/common/client-options.h"
#include "plugins/kafka/options/options.h"
#include "plugins/kafka/options/table.h"
#include "providers.h"
#include "quotas.h"
#include "spelling.h"

/* Kafka trims whitespace around a value. */
static char *trimmed(const char *text) {
        while (isspace((unsigned char) *text))
                text++;
        size_t n = strlen(text);
        while (n > 0 && isspace((unsigned char) text[n - 1]))
                n--;
        return mr_strndup(text, n);
}

static bool is_in(const Option *option, const char *value, size_t size) {
        for (const char *p = option->values; p; p = strchr(p, ',')) {
                p += *p == ',';
                if (strcspn(p, ",") == size &&
                    (option->any_case ? strncasecmp(p, value, size) : strncmp(p, value, size)) == 0)
                        return true;
        }
        return false;
}

static int fail_value(const Option *option, const char *value, size_t size, MrError *err) {
        _cleanup_free_ char *wrong = mr_strndup(value, size);
        _cleanup_buf_ MrBuf quoted = {}, list = {};

        for (const char *p = option->values; *p; p++)
                mr_buf_printf(&list, "%c%s", *p, *p == ',' ? " " : "");
        mr_text_quote(wrong, &quoted);
        return mr_fail(err, MR_INVALID, NULL, "%s is not one of the possible values; use one of %s",
                       mr_buf_text(&quoted), mr_buf_text(&list));
}

static int fail_kind(const char *wanted, const char *value, const char *advice, MrError *err) {
        _cleanup_buf_ MrBuf quoted = {};

        mr_text_quote(value, &quoted);
        return mr_fail(err, MR_INVALID, NULL, "must be %s, is %s; write %s", wanted,
                       mr_buf_text(&quoted), advice);
}

/* Users often write "7d" or "1Gi". The option's suffix gives the unit to suggest. */
static const char *whole_advice(const char *key) {
        static const char *const units[][2] = {
                {".ms", "a number of milliseconds"}, {".seconds", "a number of seconds"},
                {".minutes", "a number of minutes"}, {".hours", "a number of hours"},
                {".bytes", "a number of bytes"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(units); i++)
                if (mr_ends_with(key, units[i][0]))
                        return units[i][1];
        return "a whole number";
}

typedef struct Bounds {
        int64_t min, max;
        bool has_min, has_max; /* the option has a bound beyond that of its type */
} Bounds;

static Bounds bounds_of(const Option *option) {
        Bounds bounds = {.min = INT32_MIN, .max = INT32_MAX};

        if (option->kind == KIND_SHORT)
                bounds = (Bounds){.min = INT16_MIN, .max = INT16_MAX};
        else if (option->kind == KIND_LONG)
                bounds = (Bounds){.min = INT64_MIN, .max = INT64_MAX};
        if (option->min != 0 || option->max != 0) {
                bounds.has_min = true;
                bounds.min = option->min;
                bounds.has_max = option->max >= option->min && option->max < bounds.max;
                if (bounds.has_max)
                        bounds.max = option->max;
        }
        return bounds;
}

static int check_bounds(const Option *option, int64_t value, MrError *err) {
        Bounds bounds = bounds_of(option);
        bool is_low = value < bounds.min;

        if (!is_low && value <= bounds.max)
                return 0;
        if (bounds.has_min && bounds.has_max)
                return mr_fail(err, MR_INVALID, NULL,
                               "%lld is %s the %s %lld; use a value from %lld to %lld",
                               (long long) value, is_low ? "below" : "above",
                               is_low ? "minimum" : "maximum",
                               (long long) (is_low ? bounds.min : bounds.max),
                               (long long) bounds.min, (long long) bounds.max);
        return mr_fail(err, MR_INVALID, NULL, "%lld is %s the %s %lld; use at %s that",
                       (long long) value, is_low ? "below" : "above",
                       is_low ? "minimum" : "maximum",
                       (long long) (is_low ? bounds.min : bounds.max), is_low ? "least" : "most");
}

static int check_whole(const Option *option, const char *value, MrError *err) {
        char text[32];
        int64_t number;

        if (mr_parse_int(value, &number) < 0)
                return fail_kind("an integer", value, whole_advice(option->key), err);
        int n = snprintf(text, sizeof(text), "%lld", (long long) number);
        if (option->values && !is_in(option, text, (size_t) n))
                return fail_value(option, text, (size_t) n, err);
        return check_bounds(option, number, err);
}

/* As Java reads it: "0.5", "1e6", "0.5d". */
static int check_real(const Option *option, const char *value, MrError *err) {
        char *end;
        double number = strtod(value, &end);

        if (end == value || (*end && !(strchr("dDfF", *end) && !end[1])))
                return fail_kind("a number", value, "one such as 0.5", err);
        if (option->max > option->min &&
            (number < (double) option->min || number > (double) option->max))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is out of bounds; use a value from %lld to %lld", value,
                               (long long) option->min, (long long) option->max);
        return 0;
}

static int check_list(const Option *option, const char *value, MrError *err) {
        for (const char *p = value; option->values && *value; p++) {
                p += strspn(p, " \t");
                size_t size = strcspn(p, ","), n = size;
                while (n > 0 && isspace((unsigned char) p[n - 1]))
                        n--;
                if (!is_in(option, p, n))
                        return fail_value(option, p, n, err);
                p += size;
                if (!*p)
                        break;
        }
        return 0;
}

/* For "3.8-IV1", suggests "3.8": the release exists, but that IV does not. */
static int check_version(const char *value, MrError *err) {
        _cleanup_free_ char *release = mr_strndup(value, strcspn(value, "-"));

        if (kafka_protocol_exists(value))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "\"%s\" is not a Kafka version; write that of a release, such as %s", value,
                       kafka_protocol_exists(release) ? release : "3.9");
}

int option_check_value(const Option *option, const char *text, MrError *err) {
        _cleanup_free_ char *value = trimmed(text);

        switch (option->kind) {
        case KIND_BOOLEAN:
                return strcasecmp(value, "true") == 0 || strcasecmp(value, "false") == 0
                               ? 0
                               : fail_kind("a boolean", value, "true or false", err);
        case KIND_SHORT:
        case KIND_INT:
        case KIND_LONG:
        case KIND_THREADS:
                return check_whole(option, value, err);
        case KIND_REAL:
                return check_real(option, value, err);
        case KIND_TEXT:
                return !option->values || is_in(option, value, strlen(value))
                               ? 0
                               : fail_value(option, value, strlen(value), err);
        case KIND_LIST:
                return check_list(option, value, err);
        case KIND_VERSION:
                return check_version(value, err);
        }
        return 0;
}

const char *option_without_listener(const char *key) {
        static const char prefix[] = "listener.name.";
        const char *rest = mr_starts_with(key, prefix) ? strchr(key + strlen(prefix), '.') : NULL;

        return rest ? rest + 1 : key;
}

/* Without `server`, the options are those of a file, and may hold references. */
static int check(const KafkaServer *server, const MrPairs *config, const KafkaVersion *version,
                 MrError *err) {
        for (size_t i = 0; i < config->n; i++) {
                const char *key = config->items[i].key;
                const Option *option = option_find(option_without_listener(key), version);
                if (!option ||
                    (server ? option_is_forbidden(server, key)
                            : strstr(config->items[i].value, "@{") != NULL) ||
                    providers_are_used(config->items[i].value))
                        continue;
                int r = option_check_value(option, config->items[i].value, err);
                if (r < 0) {
                        _cleanup_buf_ MrBuf path = {};
                        mr_tree_path_key(&path, key);
                        return mr_error_within(err, r, "%s", mr_buf_text(&path));
                }
        }
        return option_pairs_check(config, version, err)
                       ?: option_tiers_check(config, server && server->tiered, err);
}

int options_check_file(const MrPairs *options, const KafkaVersion *version, MrError *err) {
        return check(NULL, options, version, err);
}

/* KRaft ignores this option, but Kafka 3 still exits if it names a version older than KRaft. */
static int check_protocol(const MrResource *resource, const KafkaServer *server,
                          const KafkaVersion *version, MrError *err) {
        const char *asked = mr_pairs_get(&server->config, "inter.broker.protocol.version");

        if (!asked || version->major >= 4 || cluster_has_zookeeper(resource) ||
            kafka_metadata(asked))
                return 0;
        return mr_fail(err, MR_INVALID, "[\"inter.broker.protocol.version\"]",
                       "%s applies only with ZooKeeper; remove it, and use "
                       "spec.kafka.metadataVersion instead",
                       asked);
}

int kafka_admit(const MrResource *resource, const KafkaSpec *spec, MrError *err) {
        const KafkaVersion *version =
                kafka_version(spec->kafka->version, cluster_has_zookeeper(resource));

        int r = kafka_check_mode(resource, spec, err);
        if (r < 0)
                return r;
        r = check(spec->kafka, &spec->kafka->config, version, err);
        if (r >= 0)
                r = check_protocol(resource, spec->kafka, version, err);
        if (r < 0)
                return mr_error_within(err, r, "spec.kafka.config");
        r = quotas_admit(resource, spec->kafka->quotas, err);
        return r < 0 ? mr_error_within(err, r, "spec.kafka.quotas") : 0;
}

/* NULL for a name that is known, or so unlike all known ones that a plugin may read it. */
static const char *option_meant(const char *key, const KafkaVersion *version) {
        const char *meant = NULL;
        const Option *option;

        if (option_find(key, NULL))
                return NULL;
        if (mr_streq(key, "log.retention.days"))
                return "log.retention.hours";
        for (size_t i = 0; (option = option_at(i)); i++) {
                if (option_find(option->key, version) != option)
                        continue;
                if (mr_starts_with(option->key, "log.") &&
                    mr_streq(option->key + strlen("log."), key))
                        return option->key;
                meant = mr_nearer_option(key, meant, option->key);
        }
        return meant;
}

/* Whose option it is, if not that of brokers, and what to do. */
static const char *other_owner(const char *key, const KafkaVersion *version) {
        if (option_find(key, NULL) || mr_streq(key, "listeners"))
                return NULL;
        if (mr_streq(key, "max.message.bytes"))
                return "topics; use message.max.bytes";
        if (mr_streq(client_option_name(key), "max.request.size"))
                return "producers; set it there, and use message.max.bytes for the brokers' limit";
        if (client_option_exists(client_option_name(key)))
                return "clients or of Connect; set it there";
        return topic_option_find(key, NULL) && !option_meant(key, version)
                       ? "topics; set it in a KafkaTopic"
                       : NULL;
}

static void warn_of_names(const KafkaCluster *cluster, MrParts *parts) {
        const MrPairs *config = &cluster->spec->kafka->config;

        for (size_t i = 0, n = 0; i < config->n && n < MR_ERRORS_MAX; i++) {
                const char *key = config->items[i].key, *name = option_without_listener(key),
                           *owner = other_owner(key, cluster->version),
                           *meant = owner ? NULL : option_meant(name, cluster->version);
                n += owner || meant;
                if (owner)
                        mr_parts_warn(parts, "IgnoredOption",
                                      "spec.kafka.config[\"%s\"]: brokers ignore it, yet restart "
                                      "when it changes. It is an option of %s",
                                      key, owner);
                else if (meant)
                        mr_parts_warn(parts, "UnknownOption",
                                      "spec.kafka.config: brokers have no option %s; did you mean "
                                      "%.*s%s?",
                                      key, (int) (name - key), key, meant);
        }
}

void options_warn(const KafkaCluster *cluster, MrParts *parts) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        warn_of_names(cluster, parts);
        option_pairs_warn(&cluster->spec->kafka->config, cluster->is_kraft, parts);
        if (check(cluster->spec->kafka, &cluster->spec->kafka->config, cluster->version, &err) < 0)
                mr_parts_warn(parts, "InvalidOption",
                              "spec.kafka.config%s: %s; no broker starts with it", err.path,
                              err.message);
}

/* A node that has started with the value shows that the check is too strict for it. */
static bool runs_despite(const KafkaCluster *cluster, const char *node, const char *path) {
        const MrNodeFact *fact = mr_facts_node(cluster->facts, node);
        MrPairs settings = mr_pairs_of(cluster->arena, fact ? fact->settings : NULL);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        return check(cluster->spec->kafka, &settings, cluster->version, &err) < 0 &&
               mr_streq(err.path, path);
}

void options_hold_restarts(const KafkaCluster *cluster) {
        const KafkaServer *server = cluster->spec->kafka;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (cluster->resource->is_deleted ||
            check(server, &server->config, cluster->version, &err) >= 0)
                return;
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const char *node = cluster->nodes[i].name;
                if (kafka_is_ready(cluster, node) && !runs_despite(cluster, node, err.path))
                        mr_waitf(cluster->parts,
                                 (MrWait){MR_GATE_STOP, node, "InvalidOption",
                                          .ends = MR_ENDS_BY_USER},
                                 "it would not start again; correct spec.kafka.config%s", err.path);
        }
}
