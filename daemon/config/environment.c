#include "environment.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/platform.h"
#include "sdk/str.h"
#include "standalone.h"

#define OTHER_KINDS "this version runs no Cruise Control or separate exporter"
#define SAME_IMAGES "workers run the images of STRIMZI_KAFKA_IMAGES, or that of spec.image"
#define NO_THREADS "the daemon has one event loop and no thread pool"
#define NO_JAVA "this program does not run on Java"
#define NOT_YET "this version does not support it"

/* The only ignored variable without the prefix. */
#define FIPS "FIPS_MODE"

typedef struct Variable {
        const char *name; /* after MR_VARIABLE_PREFIX; a trailing star matches any suffix */
        int (*take)(const char *name, const char *value, MrTree *settings, MrError *err);
        const char *usual; /* the value that matches millrace's behavior, or NULL */
        const char *why;   /* why other values are ignored; NULL without `take`: read elsewhere */
} Variable;

static int take_interval(const char *name, const char *value, MrTree *settings, MrError *err) {
        int64_t msec;

        if (mr_parse_int(value, &msec) < 0 || msec <= 0)
                return mr_fail(err, MR_INVALID, NULL, "%s: \"%s\" is not a number of milliseconds",
                               name, value);
        mr_tree_set_int(settings, "resync_seconds", msec < 1000 ? 1 : msec / 1000);
        return 0;
}

static int take_level(const char *name, const char *value, MrTree *settings, MrError *err) {
        static const char *const levels[][2] = {
                {"TRACE", "debug"}, {"DEBUG", "debug"}, {"INFO", "info"}, {"WARN", "warning"},
                {"ERROR", "error"}, {"FATAL", "error"}, {"OFF", "error"}, {"ALL", "debug"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(levels); i++)
                if (strcasecmp(levels[i][0], value) == 0) {
                        mr_tree_set_string(settings, "log_level", levels[i][1]);
                        return 0;
                }
        return mr_fail(err, MR_INVALID, NULL,
                       "%s: \"%s\" is not a level; use DEBUG, INFO, WARN or ERROR", name, value);
}

/* The first match wins. */
static const Variable known[] = {
        {"FULL_RECONCILIATION_INTERVAL_MS", take_interval, NULL, NULL},
        {"LOG_LEVEL", take_level, NULL, NULL},
        /* What platforms read. */
        {"NAMESPACE", NULL, NULL, NULL},
        {"CUSTOM_RESOURCE_SELECTOR", NULL, NULL, NULL},
        {"KAFKA_IMAGES", NULL, NULL, NULL},
        {"ZOOKEEPER_IMAGES", NULL, NULL, NULL},
        {"LEADER_ELECTION_*", NULL, NULL, NULL},
        {"NETWORK_POLICY_GENERATION", NULL, NULL, NULL},
        {"OPERATOR_NAMESPACE", NULL, NULL, NULL},
        {"POD_DISRUPTION_BUDGET_GENERATION", NULL, NULL, NULL},
        {"IMAGE_PULL_POLICY", NULL, NULL, NULL},
        {"IMAGE_PULL_SECRETS", NULL, NULL, NULL},
        {"LABELS_EXCLUSION_PATTERN", NULL, NULL, NULL},
        {"KUBERNETES_VERSION", NULL, NULL, NULL},
        {"DEFAULT_BUILDAH_IMAGE", NULL, NULL, NULL},
        {"DEFAULT_MAVEN_BUILDER", NULL, NULL, NULL},
        {"OPERATION_TIMEOUT_MS", NULL, NULL,
         "no pass waits for an operation; each continues from the current state"},
        {"ZOOKEEPER_ADMIN_SESSION_TIMEOUT_MS", NULL, NULL,
         "no session with ZooKeeper is kept open"},
        {"CONNECT_BUILD_TIMEOUT_MS", NULL, NULL, "no pass waits for a build"},
        {"DEFAULT_KANIKO_EXECUTOR_IMAGE", NULL, NULL, "Buildah builds the images"},
        {"KAFKA_CONNECT_*", NULL, NULL, SAME_IMAGES},
        {"KAFKA_MIRROR_MAKER_*", NULL, NULL, SAME_IMAGES},
        {"DEFAULT_KAFKA_BRIDGE_IMAGE", NULL, NULL, "name the image in spec.image of a KafkaBridge"},
        {"DEFAULT_TOPIC_OPERATOR_IMAGE", NULL, NULL, "the daemon itself manages topics and users"},
        {"DEFAULT_USER_OPERATOR_IMAGE", NULL, NULL, "the daemon itself manages topics and users"},
        {"DEFAULT_KAFKA_INIT_IMAGE", NULL, NULL,
         "the launcher replaces this image; see launcher_image"},
        {"DEFAULT_*", NULL, NULL, OTHER_KINDS},
        {"PKCS12_KEYSTORE_GENERATION", NULL, "true", NOT_YET},
        {"OPERATOR_NAMESPACE_LABELS", NULL, NULL, "NetworkPolicies select that namespace by name"},
        {"OPERATOR_NAME", NULL, NULL, "this program is called millrace"},
        {"FEATURE_GATES", NULL, NULL, "there are no feature gates"},
        {"OPERATIONS_THREAD_POOL_SIZE", NULL, NULL, NO_THREADS},
        {"POD_SET_*", NULL, NULL, "nodes are StatefulSets, so there is no pod set controller"},
        {"DNS_CACHE_TTL", NULL, NULL, NO_JAVA},
        {"JAVA_*", NULL, NULL, NO_JAVA},
        {"POD_SECURITY_PROVIDER_CLASS", NULL, NULL,
         "pods always meet the restricted security standard"},
        {"ENTITY_OPERATOR_WATCHED_NAMESPACE_ENABLED", NULL, NULL,
         "watchedNamespace always has an effect"},
        {"GATEKEEPER_*", NULL, NULL, NO_JAVA},
        {FIPS, NULL, NULL, "Java takes this setting from the machine"},
        {"CUSTOM_*", NULL, NULL, NOT_YET},
};

static const Variable *find(const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(known); i++) {
                size_t n = strlen(known[i].name) - 1;
                bool is_group = known[i].name[n] == '*';
                if (is_group ? strncmp(name, known[i].name, n) == 0 : mr_streq(name, known[i].name))
                        return &known[i];
        }
        return NULL;
}

/* Kubernetes sets such variables in pods for each service. */
static bool is_service(const char *name) {
        return mr_ends_with(name, "_SERVICE_HOST") || strstr(name, "_SERVICE_PORT") ||
               mr_ends_with(name, "_PORT") || strstr(name, "_PORT_");
}

/* NULL: it is none of these variables. */
static const char *name_in_table(const char *name) {
        if (mr_starts_with(name, MR_VARIABLE_PREFIX))
                return name + strlen(MR_VARIABLE_PREFIX);
        return mr_streq(name, FIPS) ? name : NULL;
}

static void note(MrTree *notes, const char *name, const char *why) {
        _cleanup_free_ char *text = why ? mr_strf("%s has no effect here: %s.", name, why)
                                        : mr_strf("%s is not known and has no effect.", name);

        mr_tree_append(notes, mr_tree_new_string(text));
}

/* The address of a cluster turns on the variables of the standalone section. */
static void find_standalone(char *const *variables, MrTree *settings) {
        static const char name[] = MR_VARIABLE_PREFIX "KAFKA_BOOTSTRAP_SERVERS=";

        for (; variables && *variables; variables++)
                if (mr_starts_with(*variables, name) && (*variables)[strlen(name)])
                        mr_tree_need_map(settings, "standalone");
}

int environment_apply(char *const *variables, MrTree *settings, MrTree *ret_notes, MrError *err) {
        char *const *all = variables;
        int r = 0;

        find_standalone(variables, settings);
        for (; r >= 0 && variables && *variables; variables++) {
                const char *sign = strchr(*variables, '=');
                if (!sign || !sign[1])
                        continue;
                _cleanup_free_ char *name = mr_strndup(*variables, (size_t) (sign - *variables));
                const char *key = name_in_table(name);
                r = key ? standalone_take_variable(key, sign + 1, settings, err) : 0;
                if (!key || r != 0)
                        continue;
                const Variable *variable = find(key);
                if (!variable && !is_service(name))
                        note(ret_notes, name, NULL);
                if (!variable)
                        continue;
                if (variable->take)
                        r = variable->take(name, sign + 1, settings, err);
                else if (variable->why && !mr_streq(variable->usual, sign + 1))
                        note(ret_notes, name, variable->why);
        }
        return r < 0 ? r : standalone_end_variables(all, settings, err);
}
