/* Changes connectors. A change goes through stages, and each sends requests only for a difference:
 * Connect restarts a connector even when it is given the configuration that it has. */

#include <inttypes.h>

#include "base/clock.h"
#include "connect/connectors-private.h"
#include "sdk/str.h"
#include "sdk/tenant.h"

/* Connect ends a request itself after 90 s, and its message says more than a timeout. */
#define WRITE_USEC (100 * SEC)
#define STATE_POLL_USEC (SEC / 10)
#define STATE_WAIT_USEC (15 * SEC)

struct Changing {
        LIST_ENTRY(Changing) entry;
        Connectors *connectors;
        MrTree *changes, *results;
        ConnectDone done;
        void *userdata;
        /* Of the present change: */
        const char *name;
        const MrTree *found, *wanted;
        size_t stage;
        bool is_created, is_disturbed; /* its last status no longer holds */
        uint64_t until_usec;
        MrTree *answer;
};

static void go_on(Changing *changing);

void changing_free(Changing *changing) {
        LIST_REMOVE(changing, entry);
        mr_tree_free(changing->changes);
        mr_tree_free(changing->results);
        mr_tree_free(changing->answer);
        free(changing);
}

static void begin_next(Changing *changing) {
        const MrTree *change = mr_tree_at(changing->changes, mr_tree_size(changing->results));

        if (!change) {
                MrTree *results = TAKE(changing->results);
                ConnectDone done = changing->done;
                void *userdata = changing->userdata;
                changing_free(changing);
                return done(userdata, results);
        }
        changing->name = mr_tree_get_string(change, "name");
        changing->found = mr_tree_get(change, "found");
        changing->wanted = mr_tree_get(change, "wanted");
        changing->stage = 0;
        changing->is_created = changing->is_disturbed = false;
        go_on(changing);
}

/* Connect also refuses a configuration while a database is away or a plugin is not there yet. So no
 * refusal counts as invalid. */
static void note_failure(Changing *changing, const ConnectAnswer *answer) {
        _cleanup_free_ char *why =
                connect_answer_why(answer, mr_tree_get(changing->wanted, MR_ENTITY_HIDDEN));

        mr_tree_set_string(mr_tree_append(changing->results, mr_tree_new_map()), "error", why);
}

static void fail(Changing *changing, const ConnectAnswer *answer) {
        note_failure(changing, answer);
        begin_next(changing);
}

static void on_validated(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;
        _cleanup_free_ char *why = connect_answer_invalid_options(
                answer, mr_tree_get(changing->wanted, MR_ENTITY_HIDDEN));

        mr_tree_set_string(mr_tree_at(changing->results, mr_tree_size(changing->results) - 1),
                           "error", why);
        begin_next(changing);
}

/* A refusal lists errors without their options. Only a validation names those. */
static void fail_write(Changing *changing, const ConnectAnswer *answer) {
        const MrTree *config = mr_tree_get(changing->wanted, "config");
        const char *class = mr_tree_get_string(config, "connector.class");

        if (answer->error || answer->status != 400 || !class ||
            !mr_matches(class, "[A-Za-z][A-Za-z0-9._$]*"))
                return fail(changing, answer);
        note_failure(changing, answer);
        _cleanup_free_ char *path = mr_strf("/connector-plugins/%s/config/validate", class);
        ConnectRequest request = {
                .method = "PUT", .path = path, .body = config, .timeout_usec = WRITE_USEC};
        connect_client_ask(changing->connectors->client, &request, on_validated, changing);
}

static void succeed(Changing *changing) {
        MrTree *result = mr_tree_append(changing->results, mr_tree_new_map());

        if (changing->wanted) {
                MrTree *body = mr_tree_set(result, "found",
                                           changing->found ? mr_tree_copy(changing->found)
                                                           : mr_tree_new_map());
                mr_tree_set(body, "config", mr_tree_copy(mr_tree_get(changing->wanted, "config")));
                if (changing->is_disturbed)
                        mr_tree_remove(body, "status");
                connectors_note(changing->connectors, changing->name);
        } else {
                mr_tree_remove(changing->connectors->known, changing->name);
        }
        if (changing->answer)
                mr_tree_set(result, MR_ENTITY_ANSWER, TAKE(changing->answer));
        begin_next(changing);
}

/* Always returns true: the stage is under way. */
static bool ask(Changing *changing, const char *method, const char *path, const MrTree *body,
                ConnectAnswered answered) {
        ConnectRequest request = {.method = method,
                                  .connector = changing->name,
                                  .path = path,
                                  .body = body,
                                  .timeout_usec = WRITE_USEC};

        connect_client_ask(changing->connectors->client, &request, answered, changing);
        return true;
}

static void on_written(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;

        if (!connect_answer_is_ok(answer) &&
            (changing->wanted || !connect_answer_is_missing(answer)))
                return fail_write(changing, answer);
        changing->is_disturbed = true;
        go_on(changing);
}

/* --- existence and configuration */

/* A connector that exists already is then compared like any other. */
static void on_created(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;

        changing->is_created = connect_answer_is_ok(answer);
        if (connect_answer_is_name_taken(answer))
                go_on(changing);
        else
                on_written(changing, answer);
}

static bool create_or_remove(Changing *changing) {
        if (!changing->wanted)
                return ask(changing, "DELETE", "", NULL, on_written);
        if (changing->found)
                return false;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "name", changing->name);
        mr_tree_set_string(body, "initial_state", mr_tree_get_string(changing->wanted, "state"));
        mr_tree_set(body, "config", mr_tree_copy(mr_tree_get(changing->wanted, "config")));
        ConnectRequest request = {
                .method = "POST", .path = "/connectors", .body = body, .timeout_usec = WRITE_USEC};
        connect_client_ask(changing->connectors->client, &request, on_created, changing);
        return true;
}

static void on_config(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;
        _cleanup_(mr_tree_freep) MrTree *config = connect_answer_map(answer);
        const MrTree *wanted = mr_tree_get(changing->wanted, "config");

        if (!config)
                fail(changing, answer);
        else if (mr_tree_equal(config, wanted))
                go_on(changing);
        else
                ask(changing, "PUT", "/config", wanted, on_written);
}

/* The list may have come from a worker that lags, so the configuration is read once more. */
static bool configure(Changing *changing) {
        return changing->wanted && !changing->is_created &&
               !mr_tree_equal(mr_tree_get(changing->found, "config"),
                              mr_tree_get(changing->wanted, "config")) &&
               ask(changing, "GET", "/config", NULL, on_config);
}

/* --- state */

/* Connect does not show the state that it was asked for, only the one that is reached. */
static void on_state(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;
        _cleanup_(mr_tree_freep) MrTree *status = connect_answer_map(answer);
        const char *state = mr_tree_find_string(status, "connector.state");
        ConnectRequest again = {.connector = changing->name,
                                .path = "/status",
                                .delay_usec = STATE_POLL_USEC,
                                .timeout_usec = STATE_WAIT_USEC,
                                .is_urgent = true};

        if (answer->error || now_usec() > changing->until_usec ||
            mr_streq(state, mr_tree_get_string(changing->wanted, "state")) ||
            (mr_streq(state, "FAILED") &&
             !mr_streq(mr_tree_get_string(changing->wanted, "state"), "STOPPED")))
                go_on(changing);
        else
                connect_client_ask(changing->connectors->client, &again, on_state, changing);
}

static void on_state_set(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;

        if (!connect_answer_is_ok(answer))
                return fail(changing, answer);
        changing->is_disturbed = true;
        changing->until_usec = now_usec() + STATE_WAIT_USEC;
        on_state(changing, answer);
}

static bool set_state(Changing *changing, const char *state, const char *path) {
        return changing->found && mr_streq(mr_tree_get_string(changing->wanted, "state"), state) &&
               ask(changing, "PUT", path, NULL, on_state_set);
}

static bool halt(Changing *changing) {
        return set_state(changing, "PAUSED", "/pause") || set_state(changing, "STOPPED", "/stop");
}

static bool resume(Changing *changing) {
        return set_state(changing, "RUNNING", "/resume");
}

/* --- actions */

static const struct {
        const char *name, *method, *path;
} actions[] = {
        {"restart", "POST", "/restart"},
        {"restart-if-failed", "POST", "/restart?onlyFailed=true"},
        {"restart-all", "POST", "/restart?includeTasks=true"},
        {"restart-failed", "POST", "/restart?includeTasks=true&onlyFailed=true"},
        {"list-offsets", "GET", "/offsets"},
        {"alter-offsets", "PATCH", "/offsets"},
        {"reset-offsets", "DELETE", "/offsets"},
};

/* A refused action leaves the connector as it is, so the change does not fail. */
static void on_acted(void *userdata, const ConnectAnswer *answer) {
        Changing *changing = userdata;
        const char *action = mr_tree_get_string(changing->wanted, "action");
        bool lists = mr_streq(action, "list-offsets");
        MrTree *offsets = lists ? connect_answer_map(answer) : NULL;

        changing->answer = mr_tree_new_map();
        if (offsets) {
                mr_tree_set(changing->answer, "offsets", offsets);
        } else if (lists || !connect_answer_is_ok(answer)) {
                _cleanup_free_ char *why =
                        connect_answer_why(answer, mr_tree_get(changing->wanted, MR_ENTITY_HIDDEN));
                mr_tree_set_string(changing->answer, "refused", why);
        } else if (mr_starts_with(action, "restart")) {
                changing->is_disturbed = true;
        }
        go_on(changing);
}

static bool act(Changing *changing) {
        const char *action = mr_tree_get_string(changing->wanted, "action");

        if (mr_streq(action, "restart-task")) {
                _cleanup_free_ char *path = mr_strf("/tasks/%" PRId64 "/restart",
                                                    mr_tree_get_int(changing->wanted, "task", 0));
                return ask(changing, "POST", path, NULL, on_acted);
        }
        for (size_t i = 0; i < MR_ELEMENTS(actions); i++)
                if (mr_streq(actions[i].name, action))
                        return ask(changing, actions[i].method, actions[i].path,
                                   mr_tree_get(changing->wanted, "offsets"), on_acted);
        return false;
}

/* A connector halts before it gets a configuration, which may be refused, and resumes after it. */
static void go_on(Changing *changing) {
        static bool (*const stages[])(Changing *) = {create_or_remove, halt, configure, resume,
                                                     act};

        while (changing->stage < MR_ELEMENTS(stages))
                if (stages[changing->stage++](changing))
                        return;
        succeed(changing);
}

void connectors_change(Connectors *connectors, const MrTree *changes, ConnectDone done,
                       void *userdata) {
        Changing *changing = mr_new(Changing, 1);

        *changing = (Changing){.connectors = connectors,
                               .changes = mr_tree_copy(changes),
                               .results = mr_tree_new_list(),
                               .done = done,
                               .userdata = userdata};
        LIST_INSERT_HEAD(&connectors->changings, changing, entry);
        begin_next(changing);
}
