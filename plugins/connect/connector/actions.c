/* What is done to a connector once, and not because of a difference: restarts, and work on offsets.
 *
 * An action is a write with the revision "SERIAL WHAT". A later pass finds that revision, records
 * the result in the connector's memory, and counts the serial up. A daemon that ends between the
 * two repeats the action. The memory is a map:
 *
 *      serial
 *      restarts, restarted     number and time of automatic restarts
 *      secrets, noticed        the mark of the Secrets that it runs with, and when they changed
 *      withheld                see connector_guard_traces()
 *      ANNOTATION              {value}, or {value, refused, at}, while the annotation exists */

#include <inttypes.h>
#include <string.h>

#include "connector.h"
#include "internal/dates.h"

#define REFUSED_RETRY_SEC 60
#define BACKOFF_MAX_MINUTES 60
/* The time until the workers have a changed Secret. */
#define SECRETS_SEC 3
#define AUTOMATIC "automatic"

typedef struct Acting {
        Connector *connector;
        MrTree *memory;
        int64_t now, serial;
        const char *ended; /* WHAT of the action that has just ended; may be NULL */
        bool is_held;      /* its result is still needed, so no other action may begin */
} Acting;

/* Returns false if the action has to wait for another write. */
static bool begin(const Acting *acting, const char *what, const char *action, const char *why) {
        Connector *connector = acting->connector;

        if (connector->change || !connector->status || acting->is_held)
                return false;
        connector->change = why;
        mr_tree_set_string(connector->wanted, "action", action);
        mr_tree_set_string(connector->wanted, MR_ENTITY_REVISION,
                           mr_arena_strf(connector->arena, "%" PRId64 " %s", acting->serial, what));
        return true;
}

/* --- requests by annotation */

/* These begin the action, or return why they cannot. */
typedef const char *(*Begin)(const Acting *acting, const char *what, const char *value);

static const char *begin_restart(const Acting *acting, const char *what, const char *value) {
        static const char *const actions[2][2] = {{"restart", "restart-if-failed"},
                                                  {"restart-all", "restart-failed"}};

        (void) begin(
                acting, what,
                actions[strstr(value, "includeTasks") != NULL][strstr(value, "onlyFailed") != NULL],
                "an annotation asks for a restart");
        return NULL;
}

static const char *begin_task_restart(const Acting *acting, const char *what, const char *value) {
        const Connector *connector = acting->connector;
        int64_t id;

        if (mr_parse_int(value, &id) < 0 || id < 0 || id > INT32_MAX)
                return "it does not give the number of a task";
        if (begin(acting, what, "restart-task",
                  mr_arena_strf(connector->arena,
                                "an annotation asks for a restart of task %" PRId64, id)))
                mr_tree_set_int(connector->wanted, "task", id);
        return NULL;
}

/* NULL: the spec has no valid name there. */
static const char *config_map_at(const Connector *connector, const char *path) {
        const char *name = mr_tree_find_string(connector->spec, path);

        return name && mr_is_object_name(name) ? name : NULL;
}

static const char *begin_altering(const Acting *acting, const char *what) {
        const Connector *connector = acting->connector;
        const char *name = config_map_at(connector, "alterOffsets.fromConfigMap.name"),
                   *text = name ? mr_facts_config(connector->facts, name, connector->offsets_key)
                                : NULL;
        _cleanup_(mr_tree_freep) MrTree *offsets = mr_json_parse(text);

        if (!name)
                return "name a ConfigMap in alterOffsets.fromConfigMap";
        if (mr_tree_type(mr_tree_get(offsets, "offsets")) != MR_TREE_LIST)
                return mr_arena_strf(connector->arena,
                                     "the ConfigMap %s needs the key %s, with JSON in the format "
                                     "of an offset listing",
                                     name, connector->offsets_key);
        if (begin(acting, what, "alter-offsets", "an annotation asks to alter its offsets"))
                mr_tree_set(connector->wanted, "offsets", TAKE(offsets));
        return NULL;
}

static const char *begin_offsets(const Acting *acting, const char *what, const char *value) {
        const Connector *connector = acting->connector;

        if (mr_streq(value, "list")) {
                if (!config_map_at(connector, "listOffsets.toConfigMap.name"))
                        return "name a ConfigMap in listOffsets.toConfigMap";
                (void) begin(acting, what, "list-offsets",
                             "an annotation asks to list its offsets");
                return NULL;
        }
        if (!mr_streq(value, "alter") && !mr_streq(value, "reset"))
                return "use list, alter or reset";
        if (!mr_streq(mr_tree_get_string(connector->spec, "state"), "stopped"))
                return "only the offsets of a stopped connector can change; set its state to "
                       "stopped";
        if (connector->waits)
                return NULL;
        if (mr_streq(value, "alter"))
                return begin_altering(acting, what);
        (void) begin(acting, what, "reset-offsets", "an annotation asks to reset its offsets");
        return NULL;
}

/* Returns whether the ConfigMap has the offsets. */
static bool store_offsets(const Connector *connector, const MrTree *offsets) {
        const char *name = config_map_at(connector, "listOffsets.toConfigMap.name");
        MrParts *parts = connector->out->parts;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(offsets, MR_JSON_PRETTY, &text);
        if (!name ||
            mr_streq(mr_facts_config(connector->facts, name, connector->offsets_key), text.data))
                return true;
        MrTree *wanted = mr_parts_own(parts, mr_tree_new_map());
        mr_tree_set_string(wanted, connector->offsets_key, text.data);
        MrEntity entity = {.kind = "ConfigMap",
                           .name = mr_arena_strdup(connector->arena, name),
                           .found = mr_facts_resource(connector->facts, "ConfigMap", name)
                                            ? mr_parts_own(parts, mr_tree_new_map())
                                            : NULL,
                           .wanted = wanted,
                           .reason = "it gets the offsets of the connector",
                           .is_resource = true};
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
        return false;
}

static void end_request(Acting *acting, const ConnectorRequest *request) {
        const MrTree *answer = mr_tree_get(acting->connector->fact.found, MR_ENTITY_ANSWER);

        if (mr_tree_get(answer, "offsets") &&
            !store_offsets(acting->connector, mr_tree_get(answer, "offsets"))) {
                acting->is_held = true;
                return;
        }
        MrTree *record = mr_tree_set(acting->memory, request->annotation, mr_tree_new_map());
        mr_tree_set_string(record, "value", request->value);
        if (mr_tree_set_string(record, "refused", mr_tree_get_string(answer, "refused")))
                mr_tree_set_int(record, "at", acting->now);
}

static const char *what_of(const Acting *acting, const ConnectorRequest *request) {
        return mr_arena_strf(acting->connector->arena, "%s=%s", request->annotation,
                             request->value);
}

/* A request that cannot be served is a warning, and stays until it can. */
static void serve(Acting *acting, const ConnectorRequest *request, Begin begin_it) {
        const Connector *connector = acting->connector;
        const MrTree *record = mr_tree_get(acting->memory, request->annotation);

        if (!request->value || !mr_streq(mr_tree_get_string(record, "value"), request->value)) {
                mr_tree_remove(acting->memory, request->annotation);
                record = NULL;
        }
        const char *why = mr_tree_get_string(record, "refused");
        if (record && !why) {
                mr_strings_add(connector->arena, &connector->out->answered, request->annotation);
                if (request->with)
                        mr_strings_add(connector->arena, &connector->out->answered, request->with);
        } else if (request->value &&
                   (!record || connector_is_due(connector, connector_recall(record, "at") +
                                                                   REFUSED_RETRY_SEC))) {
                const char *obstacle = begin_it(acting, what_of(acting, request), request->value);
                why = obstacle ? obstacle : why;
        }
        if (why)
                mr_parts_warn(connector->out->parts, "RequestRefused",
                              "the annotation %s has no effect yet: %s", request->annotation, why);
}

/* --- restarts without a request */

/* As in Strimzi: at once, then after 2, 6, 12, 20 … minutes. */
static int64_t backoff_sec(int64_t n) {
        return 60 * (n * n + n < BACKOFF_MAX_MINUTES ? n * n + n : BACKOFF_MAX_MINUTES);
}

/* A mirror that stays failed loses what expires in its source, and it resumes from its offsets.
 * What a restart does to another connector is not known. */
static bool restarts_by_itself(const Connector *connector, const MrTree *policy) {
        return mr_tree_type(policy) == MR_TREE_MAP ? mr_tree_get_bool(policy, "enabled", true)
                                                   : connector_is_of_mirror_maker(connector->class);
}

/* The count begins again when the connector is healthy at the end of its back-off. */
static void restart_after_failure(const Acting *acting) {
        const Connector *connector = acting->connector;
        const MrTree *policy = mr_tree_get(connector->spec, "autoRestart");
        int64_t n = connector_recall(acting->memory, "restarts");

        if (mr_streq(acting->ended, AUTOMATIC)) {
                mr_tree_set_int(acting->memory, "restarts", ++n);
                mr_tree_set_int(acting->memory, "restarted", acting->now);
        }
        int64_t next = connector_recall(acting->memory, "restarted") +
                       backoff_sec(n < BACKOFF_MAX_MINUTES ? n : BACKOFF_MAX_MINUTES);
        if (!connector_instance(connector, "FAILED", true)) {
                if (n > 0 && connector_is_due(connector, next) && !connector->waits &&
                    !connector->change) {
                        mr_tree_remove(acting->memory, "restarts");
                        mr_tree_remove(acting->memory, "restarted");
                }
        } else if (restarts_by_itself(connector, policy) &&
                   n < mr_tree_get_int(policy, "maxRestarts", INT64_MAX) &&
                   connector_is_due(connector, next)) {
                (void) begin(acting, AUTOMATIC, "restart-failed",
                             mr_arena_strf(connector->arena,
                                           "it has failed; automatic restart %" PRId64, n + 1));
        }
}

MrTree *connector_restarts(const Connector *connector) {
        if (connector_recall(connector->memory, "restarts") == 0)
                return NULL;
        MrTree *status = mr_tree_new_map();
        mr_tree_set_string(status, "connectorName", connector->name);
        mr_tree_set_int(status, "count", connector_recall(connector->memory, "restarts"));
        mr_tree_set_string(status, "lastRestartTimestamp",
                           mr_time_text(connector->arena,
                                        connector_recall(connector->memory, "restarted"),
                                        MR_TIME_RFC3339));
        return status;
}

/* Connect resolves placeholders only when it starts a connector or a task. */
static void restart_for_secrets(const Acting *acting) {
        const Connector *connector = acting->connector;
        const char *mark = connector_secrets_mark(connector),
                   *known = mr_tree_get_string(acting->memory, CONNECTOR_SECRETS),
                   *what = mr_arena_strf(connector->arena, "secrets %s", mark ? mark : "");

        /* Without its Secret a restart would fail, and the traces cannot be masked. */
        if (!mark && !connector->change)
                return;
        if (!mark || !known || mr_streq(mark, known) || mr_streq(acting->ended, what) ||
            !connector->fact.found || mr_streq(connector_state(connector), "STOPPED")) {
                mr_tree_remove(acting->memory, "noticed");
                mr_tree_remove(acting->memory, CONNECTOR_SECRETS);
                mr_tree_set_string(acting->memory, CONNECTOR_SECRETS, mark);
                return;
        }
        if (connector_recall(acting->memory, "noticed") == 0)
                mr_tree_set_int(acting->memory, "noticed", acting->now);
        if (connector_is_due(connector, connector_recall(acting->memory, "noticed") + SECRETS_SEC))
                (void) begin(acting, what, "restart-all", "a Secret that it reads has changed");
}

void connector_act(Connector *connector) {
        const ConnectorRequest *requests[] = {&connector->offsets, &connector->restart,
                                              &connector->restart_task};
        static const Begin begins[] = {begin_offsets, begin_restart, begin_task_restart};
        const char *revision = mr_tree_get_string(connector->fact.found, MR_ENTITY_REVISION);
        Acting acting = {.connector = connector,
                         .memory = connector->memory,
                         .now = mr_facts_now(connector->facts),
                         .serial = connector_recall(connector->memory, "serial")};
        const char *prefix = mr_arena_strf(connector->arena, "%" PRId64 " ", acting.serial);

        if (revision && mr_starts_with(revision, prefix))
                acting.ended = revision + strlen(prefix);
        for (size_t i = 0; i < MR_ELEMENTS(requests); i++)
                if (requests[i]->value && mr_streq(acting.ended, what_of(&acting, requests[i])))
                        end_request(&acting, requests[i]);
        if (acting.ended && !acting.is_held)
                mr_tree_set_int(acting.memory, "serial", ++acting.serial);
        for (size_t i = 0; i < MR_ELEMENTS(requests); i++)
                serve(&acting, requests[i], begins[i]);
        restart_for_secrets(&acting);
        restart_after_failure(&acting);
}
