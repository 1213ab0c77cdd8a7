/* millctl wait: waits until the spec is in force, or for a condition. It prints a line whenever a
 * node's state changes. */

#include <errno.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/fresh.h"
#include "ctl/names.h"
#include "ctl/nodes.h"
#include "ctl/obstacles.h"
#include "ctl/table.h"
#include "ctl/verbs/approvals.h"
#include "ctl/verdicts.h"
#include "model/conditions.h"
#include "model/refused.h"
#include "reconcile/report/worst.h"
#include "sdk/alloc.h"
#include "sdk/spelling.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

#define WAIT_TIMEOUT_SEC 300
#define LOOK_AGAIN_MSEC 500
/* Even --timeout=0 gives the daemon this long to confirm a status. */
#define CONFIRM_MSEC 5000
/* The daemon may still be reading a file that removes an obstacle. */
#define OBSTACLE_USEC 2000000U

/* What is waited for. */
typedef struct Wanted {
        bool is_delete;
        bool is_complete; /* it is ready, and no change is held back */
        char *type;       /* "Ready" */
        char *status;     /* "True" */
} Wanted;

typedef struct Wait {
        Ctl *ctl;
        const Wanted *wanted;
        const Name *name;
        char *title;
        uint64_t started, deadline;
        MrTree *shown; /* node → what was printed last; also the warnings and approvals */
        char *missing; /* why it is not there yet, for the last line */
        Fresh fresh;
        uint64_t obstructed_since;
} Wait;

static void wanted_done(Wanted *wanted) {
        free(wanted->type);
        free(wanted->status);
}

static int wanted_read(const char *text, Wanted *ret, MrError *err) {
        static const char prefix[] = "condition=";

        ret->is_complete = !text || mr_streq(text, "complete");
        if (ret->is_complete)
                text = "condition=Ready";
        if (mr_streq(text, "delete")) {
                ret->is_delete = true;
                return 0;
        }
        if (!mr_starts_with(text, prefix) || !text[strlen(prefix)])
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "\"%s\" cannot be waited for; use condition=Ready, complete or delete",
                        text);
        text += strlen(prefix);
        size_t n = strcspn(text, "=");
        ret->type = mr_strndup(text, n);
        ret->status = mr_strdup(text[n] ? text + n + 1 : "True");
        if (!mr_is_word(ret->type, CONDITION_READY) &&
            mr_is_spelled_like(ret->type, CONDITION_READY))
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no condition %s; did you mean Ready?", ret->type);
        return 0;
}

static void print_line(Wait *wait, const char *node, const char *text) {
        long long seconds = (long long) ((now_usec() - wait->started) / 1000000);

        fprintf(wait->ctl->out, "%4llds  %s: %s\n", seconds, node, text);
        (void) fflush(wait->ctl->out);
}

/* Prints when it is not what was printed for the node before. */
static void show(Wait *wait, const char *node, const char *text) {
        if (mr_streq(mr_tree_get_string(wait->shown, node), text))
                return;
        mr_tree_set_string(wait->shown, node, text);
        print_line(wait, node, text);
}

static void set_missing(Wait *wait, const char *text) {
        free(wait->missing);
        wait->missing = mr_strdup(text);
}

static char *node_text(const MrTree *node, const MrTree *steps) {
        const char *state = mr_tree_get_string(node, "state"), *why = node_waits(node, steps);

        if (mr_tree_get_bool(node, "ready", false))
                return mr_strdup("ready");
        state = state ? state : "unknown";
        why = why ? why : mr_tree_get_string(node, "message");
        if (!why)
                return mr_strdup(state);
        if (mr_tree_get(node, "behind"))
                return mr_strf("%s, %s; %lld messages behind", state, why,
                               (long long) mr_tree_get_int(node, "behind", 0));
        return strstr(why, state) ? mr_strdup(why) : mr_strf("%s, %s", state, why);
}

/* NULL: the request failed. */
static MrTree *get_route(const Wait *wait, const MrKind *kind, const char *name,
                         const char *route) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(wait->ctl), kind->plural, name, route);
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        return api_get(wait->ctl, target, &answer, NULL) < 0 ? NULL : TAKE(answer);
}

/* A pool has neither a verdict nor a plan, so those of its cluster count. */
static bool is_pool(const MrKind *kind) {
        return kind->owner_kind && kind->owner_label && !kind->is_task;
}

static MrTree *get_planned_route(const Wait *wait, const MrTree *object, const char *route) {
        const MrKind *kind = wait->name->kind;
        const char *name = wait->name->name;

        if (is_pool(kind)) {
                name = mr_tree_get_string(mr_tree_find(object, "metadata.labels", false),
                                          kind->owner_label);
                kind = registry_find(wait->ctl->registry, kind->owner_kind);
        }
        return kind && name ? get_route(wait, kind, name, route) : NULL;
}

static bool is_processed(const MrTree *object) {
        return mr_tree_get_int(mr_tree_get(object, "status"), "observedGeneration", 0) >=
               mr_tree_get_int(mr_tree_get(object, "metadata"), "generation", 0);
}

static void warn_once(Wait *wait, const char *text) {
        if (mr_tree_get(wait->shown, text))
                return;
        mr_tree_set_bool(wait->shown, text, true);
        fprintf(wait->ctl->errors, "warning: %s: %s\n", wait->name->name, text);
}

/* A cluster is ready while a change is held back, such as a scale-down without room. So the end of
 * a wait also names what its plan waits for. */
static void warn_of_plan(Wait *wait, const MrTree *object, bool is_end) {
        _cleanup_(mr_tree_freep) MrTree *plan = get_planned_route(wait, object, "plan");
        const MrTree *waits = mr_tree_get(plan, "waits");

        for (size_t i = 0; worst_message(plan, i); i++)
                warn_once(wait, worst_message(plan, i));
        if (!is_end || !mr_tree_find(object, "status.conditions[Warning]", false))
                return;
        for (size_t i = 0; i < mr_tree_size(waits); i++)
                warn_once(wait, mr_tree_string(mr_tree_at(waits, i)) ?: "?");
}

static void show_nodes(Wait *wait) {
        const Name *name = wait->name;
        _cleanup_(mr_tree_freep) MrTree *answer =
                get_route(wait, name->kind, name->name, "describe");
        const MrTree *nodes = mr_tree_get(answer, "nodes");

        MR_TREE_EACH (node, nodes) {
                _cleanup_free_ char *text = node_text(node, mr_tree_get(answer, "steps"));
                show(wait, mr_tree_get_string(node, "name"), text);
        }
        if (wait->ctl->options.timeout_sec < 0 && mr_tree_element(nodes, "state", "stopping"))
                wait->deadline = wait->started + STOP_WAIT_SEC * UINT64_C(1000000);
        const char *error = mr_tree_get_string(answer, "error");
        if (error) {
                show(wait, name->name, error);
                set_missing(wait, error);
        }
}

/* A resource stays ready during a planned change, and the user waits for the end of that. */
static bool is_changing(Wait *wait, const MrTree *conditions) {
        const MrTree *reconciling = mr_tree_element(conditions, "type", CONDITION_RECONCILING);

        if (strcasecmp(wait->wanted->type, CONDITION_READY) != 0 ||
            !mr_streq(mr_tree_get_string(reconciling, "status"), "True"))
                return false;
        set_missing(wait, mr_tree_get_string(reconciling, "message"));
        show(wait, wait->name->name, wait->missing);
        return true;
}

static bool is_met(Wait *wait, const MrTree *object) {
        const MrTree *status = mr_tree_get(object, "status"),
                     *conditions = mr_tree_get(status, "conditions");

        if (!is_processed(object)) {
                set_missing(wait, "the daemon has not processed the newest spec yet");
                return false;
        }
        set_missing(wait, "it has no such condition");
        MR_TREE_EACH (condition, conditions) {
                const char *type = mr_tree_get_string(condition, "type"),
                           *value = mr_tree_get_string(condition, "status");
                if (!type || strcasecmp(type, wait->wanted->type) != 0)
                        continue;
                if (value && strcasecmp(value, wait->wanted->status) == 0)
                        return strcasecmp(value, "True") != 0 || !is_changing(wait, conditions);
                set_missing(wait, mr_tree_get_string(condition, "message"));
        }
        return false;
}

static void show_stops(Wait *wait) {
        const MrTree *stops = mr_tree_get(wait->fresh.answer, "stops");

        for (size_t i = 0; i < mr_tree_size(stops); i++) {
                _cleanup_free_ char *text =
                        mr_strf("its stop waits: %s", mr_tree_string(mr_tree_at(stops, i)));
                show(wait, mr_tree_key(stops, i), text);
        }
}

/* The stored status may be older than this command, so the daemon must confirm it. */
static bool is_met_now(Wait *wait, MrTree *object) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const bool seems_met = is_met(wait, object);

        int r = fresh_ask(wait->ctl, &wait->fresh, seems_met ? CONFIRM_MSEC : 0, &err);
        show_stops(wait);
        if (!seems_met)
                return false;
        if (r > 0) {
                mr_tree_set(object, "status",
                            mr_tree_copy(mr_tree_get(wait->fresh.answer, "status")));
                return is_met(wait, object);
        }
        /* A standby replica has only the stored status. */
        if (r < 0 && err.kind == MR_INVALID) {
                fprintf(wait->ctl->errors, "warning: the status may be old: %s\n", err.message);
                return true;
        }
        set_missing(wait, r < 0 ? err.message : mr_tree_get_string(wait->fresh.answer, "pending"));
        show(wait, wait->name->name, wait->missing);
        return false;
}

/* The first thing that is still to do, or NULL. */
static char *what_is_left(const MrTree *plan) {
        const MrTree *step = mr_tree_at(mr_tree_get(plan, "steps"), 0);

        if (!plan)
                return mr_strdup("its plan cannot be read");
        if (mr_tree_get(plan, "error"))
                return mr_strdup(mr_tree_get_string(plan, "error"));
        if (!step)
                return mr_strdup(mr_tree_string(mr_tree_at(mr_tree_get(plan, "waits"), 0)));
        return mr_strf("%s %s: %s", mr_tree_get_string(step, "verb") ?: "",
                       mr_tree_get_string(step, "subject") ?: "",
                       mr_tree_get_string(step, "waits") ?: "it is under way");
}

/* All nodes can be ready although a removed broker has taken partitions with it. */
static char *why_unfinished(const Wait *wait, const MrTree *object) {
        const MrKind *kind = wait->name->kind;
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL, *plan = NULL;

        if (is_pool(kind)) {
                cluster = get_planned_route(wait, object, "describe");
                if (!cluster)
                        return mr_strdup("its cluster cannot be read");
        }
        const MrTree *verdict = mr_tree_find(cluster ?: object, "status." MR_VERDICT_KEY, false);
        if (mr_streq(mr_tree_get_string(verdict, "state"), mr_verdict_name(MR_VERDICT_OFFLINE)))
                return verdicts_text(verdict);
        if (!wait->wanted->is_complete || !(cluster || mr_kind_is_planned(kind)))
                return NULL;
        plan = get_planned_route(wait, object, "plan");
        return what_is_left(plan);
}

static bool wants_ready(const Wanted *wanted) {
        return mr_is_word(wanted->type, CONDITION_READY) && mr_is_word(wanted->status, "True");
}

static bool is_finished(Wait *wait, const MrTree *object) {
        if (!wants_ready(wait->wanted))
                return true;
        _cleanup_free_ char *why = why_unfinished(wait, object);
        if (why) {
                set_missing(wait, why);
                show(wait, wait->name->name, why);
        }
        return !why;
}

/* The cluster of a pool or a task, or NULL. */
static MrTree *get_owner(const Wait *wait, const MrTree *object) {
        const MrKind *own = wait->name->kind;
        _cleanup_(mr_tree_freep) MrTree *owner = NULL;

        if (!own->owner_kind || !own->owner_label)
                return NULL;
        const MrKind *kind = registry_find(wait->ctl->registry, own->owner_kind);
        const char *name = mr_tree_get_string(mr_tree_find(object, "metadata.labels", false),
                                              own->owner_label);
        _cleanup_free_ char *target =
                kind && name ? api_target(kind, api_namespace(wait->ctl), name) : NULL;
        return target && api_get(wait->ctl, target, &owner, NULL) >= 0 ? TAKE(owner) : NULL;
}

static const char *why_never_ready(const Wait *wait, const MrTree *object, const MrTree *cluster) {
        const char *why = refusal_message(object) ?: obstacle_of_status(object) ?: obstacle_of_status(cluster),
                   *verdict = mr_tree_find_string(cluster, MR_VERDICT_PATH);

        if (!why && wait->name->kind->is_task)
                return obstacle_of_pause(cluster) ?: obstacle_of_request(cluster);
        if (!why && wait->wanted->is_complete &&
            mr_streq(verdict, mr_verdict_name(MR_VERDICT_WAITING_FOR_YOU)))
                return obstacle_of_request(cluster);
        return why;
}

/* Other conditions can come true beside any obstacle, and a deletion can begin at any time. */
static char *find_obstacle(const Wait *wait, const MrTree *object) {
        const Wanted *wanted = wait->wanted;
        const int64_t left_sec = ((int64_t) wait->deadline - (int64_t) now_usec()) / 1000000;

        if (!is_processed(object) ||
            (wanted->is_delete ? !mr_tree_find(object, "metadata.deletionTimestamp", false)
                               : !wants_ready(wanted)))
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *owner = get_owner(wait, object),
                                        *plan = get_planned_route(wait, object, "plan");
        const char *why = wanted->is_delete ? NULL : why_never_ready(wait, object, owner ?: object);
        /* A pool can be ready, or gone, while steps of its cluster wait. */
        if (why || (owner && !wanted->is_complete))
                return mr_strdup(why);
        const MrTree *step =
                obstacle_of_plan(plan, wanted->is_delete || wanted->is_complete, left_sec, &why);
        return step ? mr_strf("%s %s waits: %s", mr_tree_get_string(step, "verb") ?: "",
                              mr_tree_get_string(step, "subject") ?: "", why ?: "")
                    : NULL;
}

/* An obstacle counts once the daemon has observed again, because the user may just have removed it.
 */
static int check_obstacle(Wait *wait, const MrTree *object) {
        _cleanup_free_ char *why = find_obstacle(wait, object);
        const bool counts = why && fresh_ask(wait->ctl, &wait->fresh, 0, NULL) != 0;

        wait->obstructed_since = counts ? wait->obstructed_since ?: now_usec() : 0;
        if (!counts || now_usec() - wait->obstructed_since < OBSTACLE_USEC ||
            now_usec() >= wait->deadline)
                return CTL_TIMEOUT;
        return ctl_fail_text(wait->ctl, "the wait for %s could only time out: %s", wait->title,
                             why);
}

/* CTL_OK met, CTL_TIMEOUT not yet, CTL_FAILED never. */
static int look(Wait *wait) {
        _cleanup_free_ char *target =
                api_target(wait->name->kind, api_namespace(wait->ctl), wait->name->name);
        _cleanup_(mr_tree_freep) MrTree *object = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = api_get(wait->ctl, target, &object, &err);
        if (r == -ENOENT && wait->wanted->is_delete)
                return CTL_OK;
        if (r < 0 && err.kind == MR_TRANSIENT) { /* The daemon restarts: it will be back. */
                set_missing(wait, err.message);
                return CTL_TIMEOUT;
        }
        if (r < 0)
                return ctl_fail(wait->ctl, &err);
        if (!wait->wanted->is_delete && is_processed(object))
                warn_of_plan(wait, object, false);
        if (wait->wanted->is_delete)
                set_missing(wait, "it is still there");
        else if (is_met_now(wait, object) && is_finished(wait, object)) {
                warn_of_plan(wait, object, true);
                return CTL_OK;
        }
        approvals_report(wait->ctl, wait->title, object, wait->shown);
        show_nodes(wait);
        _cleanup_free_ char *service = verdicts_for_clients(mr_tree_get(object, "status"));
        if (service)
                show(wait, "clients", service);
        return check_obstacle(wait, object);
}

/* Waits for a change of the resource, or until it is time to poll the nodes again. */
static void pause_for(Wait *wait, int64_t msec) {
        _cleanup_free_ char *all = api_target(wait->name->kind, api_namespace(wait->ctl), NULL);
        MrBuf target = {};
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_(mr_tree_freep) MrTree *event = NULL;

        mr_buf_printf(&target, "%s?fieldSelector=metadata.name%%3D", all);
        http_encode(wait->name->name, &target);
        uint64_t until = now_usec() + (uint64_t) msec * 1000;
        int r = api_watch(wait->ctl, mr_buf_text(&target), "0", &client, NULL);
        if (r == 0) /* The first event reports the current state. */
                r = api_watch_next(client, msec, &event, NULL);
        event = mr_tree_free(event);
        if (r == 1)
                r = api_watch_next(client, msec, &event, NULL);
        if (r < 0 && until > now_usec())
                (void) usleep((useconds_t) (until - now_usec()));
        mr_buf_done(&target);
}

static int wait_one(Ctl *ctl, const Wanted *wanted, const Name *name, uint64_t started,
                    uint64_t deadline) {
        Wait wait = {.ctl = ctl,
                     .wanted = wanted,
                     .name = name,
                     .title = kind_title(name->kind, name->name),
                     .started = started,
                     .deadline = deadline,
                     .fresh = {.kind = name->kind, .name = name->name, .route = "fresh"},
                     .shown = mr_tree_new_map()};
        int code;

        while ((code = look(&wait)) == CTL_TIMEOUT && now_usec() < wait.deadline) {
                uint64_t left = (wait.deadline - now_usec()) / 1000;
                pause_for(&wait, left < LOOK_AGAIN_MSEC ? (int64_t) left + 1 : LOOK_AGAIN_MSEC);
        }
        if (code == CTL_OK)
                fprintf(ctl->out, "%s %s\n", wait.title,
                        wanted->is_delete                               ? "deleted"
                        : wanted->is_complete && ctl->options.condition ? "is complete"
                                                                        : "condition met");
        if (code == CTL_TIMEOUT)
                fprintf(ctl->errors, "millctl: timed out: %s: %s; see 'millctl describe %s %s'\n",
                        wait.title, wait.missing ? wait.missing : "not there yet",
                        name->kind->plural, name->name);
        fresh_done(&wait.fresh);
        free(wait.title);
        free(wait.missing);
        mr_tree_free(wait.shown);
        return code;
}

static int wait_all(Ctl *ctl, const Wanted *wanted, const Names *names) {
        int64_t limit = ctl->options.timeout_sec >= 0 ? ctl->options.timeout_sec : WAIT_TIMEOUT_SEC;
        uint64_t started = now_usec(), deadline = started + (uint64_t) limit * 1000000;
        int code = CTL_OK;

        for (size_t i = 0; i < names->n; i++) {
                int one = wait_one(ctl, wanted, &names->items[i], started, deadline);
                code = one == CTL_OK ? code : one;
        }
        return code;
}

int wait_for_condition(Ctl *ctl, const MrKind *kind, const char *name, const char *type) {
        _cleanup_(wanted_done)
                Wanted wanted = {.type = mr_strdup(type), .status = mr_strdup("True")};
        _cleanup_free_ char *copy = mr_strdup(name);

        return wait_all(ctl, &wanted,
                        &(Names){.items = &(Name){.kind = kind, .name = copy}, .n = 1});
}

int verb_wait(Ctl *ctl) {
        _cleanup_names_ Names names = {};
        _cleanup_(wanted_done) Wanted wanted = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (ctl->options.n_arguments == 0)
                return ctl_misused(ctl, "say what to wait for: millctl wait kafka/my-cluster");
        if (wanted_read(ctl->options.condition, &wanted, &err) < 0)
                return ctl_misused(ctl, "%s", err.message);
        if (names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        return wait_all(ctl, &wanted, &names);
}
