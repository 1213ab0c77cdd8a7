/* One pass over a connector: its configuration, its state, and whether it is ready. */

#include "connector.h"

#include <inttypes.h>
#include <string.h>

#include "internal/assumed.h"
#include "internal/utf8.h"
#include "plugins/common/java/classes.h"
#include "plugins/connect/workers/workers.h"
#include "sdk/interim.h"

#define TASKS_OPTION "tasks.max"
#define VERSION_OPTION "connector.plugin.version"
#define NAMED_MAX 5U
#define CAUSE_MAX 300

/* The options that fields of the spec set. */
static const MrPair own_options[] = {
        {"name", "metadata.name"},
        {"connector.class", "class"},
        {TASKS_OPTION, "tasksMax"},
        {VERSION_OPTION, "version"},
};

/* Connect keeps every value as text. */
static MrTree *config_of(const Connector *connector) {
        MrTree *config = mr_pairs_tree(&connector->config);
        int64_t tasks = mr_tree_get_int(connector->spec, "tasksMax", 0);

        for (size_t i = 0; i < connector->config.n; i++) {
                const MrPair *option = &connector->config.items[i];
                if (!mr_streq(class_current(option->value), option->value))
                        mr_tree_set_string(config, option->key, class_current(option->value));
        }
        for (size_t i = 0; i < MR_ELEMENTS(own_options); i++) {
                if (mr_tree_get(config, own_options[i].key))
                        mr_parts_warn(connector->out->parts, "NotConfigurable",
                                      "%s in the config of %s is ignored; use the field %s",
                                      own_options[i].key, connector->name, own_options[i].value);
                mr_tree_remove(config, own_options[i].key);
        }
        mr_tree_set_string(config, "name", connector->name);
        mr_tree_set_string(config, "connector.class", connector->class);
        mr_tree_set_string(config, VERSION_OPTION, mr_tree_get_string(connector->spec, "version"));
        if (tasks > 0)
                mr_tree_set_string(config, TASKS_OPTION,
                                   mr_arena_strf(connector->arena, "%" PRId64, tasks));
        return config;
}

/* A status may have been edited. */
int64_t connector_recall(const MrTree *memory, const char *key) {
        int64_t value = mr_tree_get_int(memory, key, 0);

        return value < 0 || value > UINT32_MAX ? 0 : value;
}

bool connector_is_due(const Connector *connector, int64_t when) {
        int64_t *recheck = &connector->out->recheck_sec,
                left = when - mr_facts_now(connector->facts);

        if (left > 0 && (*recheck == 0 || left < *recheck))
                *recheck = left;
        return left <= 0;
}

static void add_change(Connector *connector, const char *words) {
        connector->change = connector->change ? mr_arena_strf(connector->arena, "%s; %s",
                                                              connector->change, words)
                                              : words;
}

/* Any value may be a password, so only the options are named. */
static void compare_config(Connector *connector) {
        const MrTree *sides[] = {mr_tree_get(connector->wanted, "config"),
                                 mr_tree_get(connector->fact.found, "config")};
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();
        _cleanup_buf_ MrBuf words = {};

        for (size_t side = 0; side < 2; side++)
                for (size_t i = 0; i < mr_tree_size(sides[side]); i++)
                        if (!mr_tree_equal(mr_tree_at(sides[side], i),
                                           mr_tree_get(sides[!side], mr_tree_key(sides[side], i))))
                                mr_tree_set(keys, mr_tree_key(sides[side], i), NULL);
        for (size_t i = 0; i < mr_tree_size(keys) && i < NAMED_MAX; i++)
                mr_buf_printf(&words, "%s%.60s", i > 0 ? ", " : "its config differs in ",
                              mr_tree_key(keys, i));
        if (mr_tree_size(keys) > NAMED_MAX)
                mr_buf_printf(&words, " and %zu more", mr_tree_size(keys) - NAMED_MAX);
        if (words.size > 0)
                add_change(connector, mr_arena_strdup(connector->arena, words.data));
}

/* Whether the new config refers to a file of workers_share() that the present one does not. */
static bool names_new_file(const Connector *connector) {
        _cleanup_buf_ MrBuf old = {}, new = {};

        mr_json_write(mr_tree_get(connector->fact.found, "config"), 0, &old);
        mr_json_write(mr_tree_get(connector->wanted, "config"), 0, &new);
        for (const char *at = mr_buf_text(&new); (at = strstr(at, SHARED_VALUE)); at++)
                if (!strstr(mr_buf_text(&old),
                            mr_arena_strndup(connector->arena, at, strcspn(at, "}") + 1)))
                        return true;
        return false;
}

/* --- state */

const char *connector_state(const Connector *connector) {
        return mr_tree_get_string(mr_tree_get(connector->status, "connector"), "state");
}

static const char *wanted_state(const Connector *connector) {
        const char *state = mr_tree_get_string(connector->spec, "state");

        if (state)
                return mr_streq(state, "stopped")  ? "STOPPED"
                       : mr_streq(state, "paused") ? "PAUSED"
                                                   : "RUNNING";
        return mr_tree_get_bool(connector->spec, "pause", false) ? "PAUSED" : "RUNNING";
}

/* A connector between two states is left alone. One that has failed can only be stopped. */
static void compare_state(Connector *connector) {
        const char *state = connector_state(connector), *wanted = wanted_state(connector);
        bool is_steady = mr_streq(state, "RUNNING") || mr_streq(state, "PAUSED") ||
                         mr_streq(state, "STOPPED");

        if (mr_streq(state, wanted) ||
            !(is_steady || (mr_streq(state, "FAILED") && mr_streq(wanted, "STOPPED"))))
                return;
        mr_tree_set_string(connector->wanted, "state", wanted);
        add_change(connector, mr_arena_strf(connector->arena, "state: %s → %s", state, wanted));
}

/* --- readiness */

const MrTree *connector_instance(const Connector *connector, const char *state, bool is_in) {
        const MrTree *instance = mr_tree_get(connector->status, "connector"),
                     *tasks = mr_tree_get(connector->status, "tasks");

        for (size_t i = 0; instance; instance = mr_tree_at(tasks, i++))
                if (mr_streq(mr_tree_get_string(instance, "state"), state) == is_in)
                        return instance;
        return NULL;
}

static const char *title_of(const Connector *connector, const MrTree *instance) {
        return mr_tree_get(instance, "id") ? mr_arena_strf(connector->arena, "task %" PRId64,
                                                           mr_tree_get_int(instance, "id", 0))
                                           : "the connector";
}

/* The line of the innermost exception. */
static const char *cause_of(const Connector *connector, const char *trace) {
        static const char mark[] = "\nCaused by: ";
        _cleanup_free_ char *masked = connector_trace(connector, trace);
        const char *line = masked;

        for (const char *next; (next = strstr(line, mark));)
                line = next + strlen(mark);
        size_t n = strcspn(line, "\n");
        return mr_arena_strndup(connector->arena, line,
                                mr_utf8_fit(line, n < CAUSE_MAX ? n : CAUSE_MAX));
}

/* A source may be healthy without tasks, as one for checkpoints is without groups. */
static bool lacks_tasks(const Connector *connector) {
        return mr_streq(mr_tree_get_string(connector->status, "type"), "sink") &&
               mr_streq(connector_state(connector), "RUNNING") &&
               mr_tree_size(mr_tree_get(connector->status, "tasks")) == 0;
}

static void judge(Connector *connector) {
        const MrTree *failed = connector_instance(connector, "FAILED", true),
                     *other = connector_instance(connector, wanted_state(connector), false);
        const char *trace = mr_tree_get_string(failed, "trace");

        if (!connector->status) {
                connector->waits = "Connect has not reported its state yet";
        } else if (failed) {
                connector->reason = mr_tree_get(failed, "id") ? "TaskFailed" : "ConnectorFailed";
                connector->waits =
                        mr_arena_strf(connector->arena, "%s has failed%s%s",
                                      title_of(connector, failed), mr_is_empty(trace) ? "" : ": ",
                                      mr_is_empty(trace) ? "" : cause_of(connector, trace));
        } else if (other) {
                connector->waits = mr_arena_strf(
                        connector->arena, "%s is %s, not %s", title_of(connector, other),
                        mr_tree_get_string(other, "state"), wanted_state(connector));
        } else if (lacks_tasks(connector)) {
                connector->waits = "the sink has no task, so it reads nothing; if that lasts, look "
                                   "for the cause in the workers' logs, and restart the connector";
        }
}

MrTree *connector_status(const Connector *connector) {
        MrTree *status = connector->status ? mr_tree_copy(connector->status) : NULL,
               *instance = mr_tree_get(status, "connector");

        for (size_t i = 0; instance; instance = mr_tree_at(mr_tree_get(status, "tasks"), i++)) {
                const char *trace = mr_tree_get_string(instance, "trace");
                if (!trace)
                        continue;
                _cleanup_free_ char *masked = connector_trace(connector, trace);
                mr_tree_set_string(instance, "trace", masked);
        }
        return status;
}

/* --- the pass */

static void warn_of_version(const Connector *connector) {
        if (mr_tree_get(connector->spec, "version") &&
            mr_streq(connector_state(connector), "RUNNING") &&
            !mr_tree_find(connector->status, "connector.version", false))
                mr_parts_warn(connector->out->parts, "NotSupported",
                              "the version of %s has no effect; Connect chooses among versions "
                              "from Kafka 4.1 on",
                              connector->name);
}

static void add_entity(Connector *connector, const MrTree *found) {
        MrTree *secrets = mr_parts_own(connector->out->parts, mr_tree_new_map());
        MrEntity entity = {.kind = CONNECTOR_ENTITY,
                           .name = mr_arena_strdup(connector->arena, connector->name),
                           .found = found,
                           .wanted = connector->wanted,
                           .secrets = secrets,
                           .reason = connector->change};

        if (names_new_file(connector))
                mr_tree_set_bool(connector->wanted, MR_ENTITY_NEEDS_FILES, true);
        mr_tree_set(secrets, MR_ENTITY_HIDDEN, mr_tree_copy(connector_hidden(connector)));
        mr_parts_add(connector->out->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

static void synchronize(Connector *connector) {
        MrParts *parts = connector->out->parts;
        MrTree *found = connector->fact.found
                                ? mr_parts_own(parts, mr_tree_copy(connector->fact.found))
                                : NULL;

        mr_tree_remove(found, MR_ENTITY_REVISION);
        mr_tree_remove(found, MR_ENTITY_ANSWER);
        connector_add_defaults(connector);
        connector->wanted = mr_parts_own(parts, mr_tree_new_map());
        mr_tree_set(connector->wanted, "config",
                    found && connector->keeps_config ? mr_tree_copy(mr_tree_get(found, "config"))
                                                     : config_of(connector));
        if (found) {
                compare_config(connector);
                connector_guard_traces(connector);
                compare_state(connector);
        } else {
                mr_tree_set_string(connector->wanted, "state", wanted_state(connector));
                connector->change = "it does not exist yet";
                if (mr_assumed(connector->facts))
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(connector->wanted, "status"),
                                                 "connector"),
                                "state", wanted_state(connector));
        }
        if (!connector->change)
                judge(connector);
        warn_of_version(connector);
        connector_act(connector);
        if (connector->change)
                add_entity(connector, found);
}

void connector_plan(Connector *connector) {
        const MrTree *memory = mr_tree_get(
                mr_tree_find(mr_resource_status(connector->resource), CONNECTOR_MEMORY, false),
                connector->name);

        connector->arena = mr_parts_arena(connector->out->parts);
        connector->fact = mr_facts_entity(connector->facts, CONNECTOR_ENTITY, connector->name);
        connector->status = mr_tree_get(connector->fact.found, "status");
        connector->memory = mr_parts_own(connector->out->parts, mr_tree_type(memory) == MR_TREE_MAP
                                                                        ? mr_tree_copy(memory)
                                                                        : mr_tree_new_map());
        if (connector->fact.unknown)
                connector->waits = connector->fact.unknown;
        else
                synchronize(connector);
        if (mr_tree_size(connector->memory) > 0)
                mr_tree_set(mr_tree_need_map(connector->out->status, CONNECTOR_MEMORY),
                            connector->name, mr_tree_copy(connector->memory));
}
