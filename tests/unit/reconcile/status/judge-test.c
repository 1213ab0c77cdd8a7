/* Each row is one pass over a cluster, with the status that it must get. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "reconcile/status/judge.h"
#include "sdk/str.h"

/* Statuses as 0.5 stores them. */
#define WORK(reason) "conditions: [{type: Reconciling, status: 'True', reason: " reason "}]\n"
#define ONCE_READY "operatorLastSuccessfulVersion: 0.5.0\n"
#define SAID(state) ONCE_READY "verdict: {state: " state ", message: earlier}\n"
#define WARNED(generation)                                                                         \
        "observedGeneration: " generation "\nconditions:\n"                                        \
        "- {type: Warning, status: 'True', reason: Odd, message: a}\n"                             \
        "- {type: Warning, status: 'True', reason: RestartHeldUp, message: b}\n"

#define SETTLED "Ready !Reconciling NodesReady"
#define BROKEN "!Ready/NotReady Reconciling/Repairing !NodesReady"
#define FAILS(how) .pass = (how), .error = "it broke", .error_reason = "Error"
#define OUTAGE(...) .effects = {.outage = "by request", __VA_ARGS__}, .pace.is_planned_outage = true
#define UNCHECKED "Unknown: it is not checked until this is solved: it broke"

typedef struct Row {
        const char *name;
        const char *nodes; /* a, b, c: Ready, Starting, Failed, Down, or Unknown */
        const char *last;
        const char *conditions; /* TYPE/REASON; "!" for the status False */
        const char *verdict;
        JudgeInput input;
        MrFinding finding;
        Wait wait; /* of a restart of a */
        const char *condition;
        DesireState state;
} Row;

static const Row rows[] = {
        {"ready nodes are healthy", "RRR", "{}", SETTLED, "Healthy: all nodes are ready"},
        {"a new cluster has nothing to lose", "SSS", WORK("Creating"),
         "!Ready/Creating Reconciling/Creating !NodesReady", "Changing: 0 of 3 nodes done",
         .finding = {MR_VERDICT_OFFLINE, "no quorum"}},
        {"a recorded version shows that it was ready", "SSS", ONCE_READY WORK("Creating"), BROKEN,
         "Offline: a, b and c are down"},
        {"an ended creation shows that it was ready", "RRF",
         "conditions: [{type: Reconciling, status: 'False'}]", BROKEN, "RedundancyLost: c is down"},
        {"nodes out of reach are no known outage", "UU", ONCE_READY, BROKEN,
         "Unknown: a and b are down or out of reach"},
        {"nodes that do not run need not be read", "SS", ONCE_READY, BROKEN,
         "Offline: a and b are down", .finding = {MR_VERDICT_UNKNOWN, "no answer"}},
        {"a finding gets the nodes as its cause", "RFF", ONCE_READY, BROKEN,
         "WritesRefused: few replicas; b and c are down",
         .finding = {MR_VERDICT_WRITES_REFUSED, "few replicas"}},
        {"a roll stays ready", "RRS", WORK("Updating"), "Ready Reconciling/Updating !NodesReady",
         "Changing: 2 of 3 nodes done", .input = {.pace.nodes_move = true}},
        {"a roll of the only node is not ready", "S", WORK("Updating"),
         "!Ready/NotReady Reconciling/Updating !NodesReady", "Offline: a is not ready",
         .input = {.pace.nodes_move = true}},
        {"a roll that has lost its service stays unready", "RRS",
         "conditions: [{type: Ready, reason: NotReady}, {type: Reconciling, reason: Updating}]",
         "!Ready/NotReady Reconciling/Updating !NodesReady", "Changing: 2 of 3 nodes done",
         .input = {.pace.nodes_move = true}},
        {"a stalled roll has failed", "RRS", WORK("Updating"),
         "!Ready/NotReady NotReady/TimeoutException Reconciling/Updating !NodesReady",
         "WaitingForYou: c: starting", .input = {.pace.is_stalled = true}},
        {"a crash loop fails a new cluster", "F", "{}",
         "!Ready/Creating NotReady/NotReady Reconciling/Creating !NodesReady",
         "WaitingForYou: a: failed", .input = {.pace.has_crash_loop = true}},
        {"a roll ends only with a new view", "R", WORK("Updating"),
         "Ready Reconciling/Updating NodesReady", "Changing: 1 of 1 nodes done",
         .input = {.sight.is_unseen = true}},
        {"the verdict stays until the first probe", "R", SAID("Failed"), SETTLED, "Failed: earlier",
         .input = {.sight.is_unprobed = true}},
        {"a held step waits for the user", "RR", ONCE_READY,
         "Ready Reconciling/Updating NodesReady", "WaitingForYou: restart a waits: held",
         .wait = {WAIT_HOLD, "Copy", .message = "held"}},
        {"long work ends its own hold", "RR", ONCE_READY, "Ready Reconciling/Updating NodesReady",
         "Changing: 1 of 2 nodes done", .input = {.effects.own_hold = "Copy"},
         .wait = {WAIT_HOLD, "Copy", .message = "held"}},
        {"a refused spec pauses the cluster", "R", ONCE_READY, SETTLED " ReconciliationPaused",
         "WaitingForYou: refused", .input = {.refusal = "refused"}},
        {"a take-over gives its own reason", "", "{}", "!Ready/Foreign !Reconciling",
         "Changing: not ours", .state = {"Foreign", "not ours"}},

        {"a planned outage begins", "RD", ONCE_READY,
         "!Ready/Stopping Reconciling/Repairing !NodesReady", "Changing: by request",
         .input = {OUTAGE(.keeps_nodes_down = true)}},
        {"a stopped cluster is not offline", "DD", ONCE_READY,
         "!Ready/Stopped !Reconciling !NodesReady Stopped", "Stopped: by request",
         .input = {OUTAGE(.keeps_nodes_down = true, .rests = true)}, .condition = "Stopped"},
        {"a planned outage ends", "RS", WORK("Updating"),
         "!Ready/Starting Reconciling/Updating !NodesReady", "Changing: by request",
         .input = {OUTAGE(), .pace.nodes_move = true}},
        {"an outage that goes wrong is real", "FF", SAID("Stopped"), BROKEN,
         "Offline: a and b are down", .input = {.effects.outage = "by request"}},

        {"without a plan nothing is known", "", SAID("Healthy"), "!Ready/Error", UNCHECKED,
         .input = {FAILS(JUDGE_UNPLANNED)}},
        {"an invalid new cluster waits for the user", "", WORK("Creating"),
         "!Ready/Error NotReady/InvalidResourceException Stalled/InvalidResourceException "
         "Reconciling/Creating",
         "WaitingForYou: it broke", .input = {FAILS(JUDGE_INVALID)}},
        {"failed steps keep a worse verdict", "", SAID("RedundancyLost"), "!Ready/Error",
         "RedundancyLost: earlier", .input = {FAILS(JUDGE_STEPS_FAILED)}},
        {"a failed start ends the verdict Stopped", "", SAID("Stopped"), "!Ready/Error",
         "WaitingForYou: it broke", .input = {FAILS(JUDGE_STEPS_FAILED)}},
        {"a stop outlasts a failed pass", "", SAID("Stopped"), "!Ready/Error", "Stopped: earlier",
         .input = {FAILS(JUDGE_UNPLANNED), .stays_stopped = true}},
        {"a failed pass keeps the warnings of its spec", "", WARNED("2"),
         "!Ready/Error Warning/Odd", "WaitingForYou: it broke", .input = {FAILS(JUDGE_UNPLANNED)}},
        {"a failed pass drops the warnings of an older spec", "", WARNED("1"), "!Ready/Error",
         "WaitingForYou: it broke", .input = {FAILS(JUDGE_UNPLANNED)}},
        {"a recreated cluster that cannot be planned is offline", "", "{}", "!Ready/Error",
         "Offline: no node runs: it broke",
         .input = {FAILS(JUDGE_UNPLANNED), .presence.should_run = true}},
        {"a recreated cluster out of reach is unknown", "", "{}", "!Ready/Error",
         "Unknown: no node is seen to run: it broke",
         .input = {FAILS(JUDGE_UNPLANNED), .presence = {.should_run = true, .is_unseen = true}}},
        {"a cluster that has lost its objects is offline", "", SAID("Healthy"), "!Ready/Error",
         "Offline: no node runs, and it cannot be planned: it broke",
         .input = {FAILS(JUDGE_UNPLANNED), .presence.should_run = true}},
        {"a recreated cluster whose nodes fail is offline", "F", "{}",
         "!Ready/Creating Reconciling/Creating !NodesReady", "Offline: no node runs: a: failed",
         .input = {.presence.should_run = true}},
        {"a first start is no outage", "S", "{}",
         "!Ready/Creating Reconciling/Creating !NodesReady", "Changing: 0 of 1 nodes done",
         .input = {.presence = {.should_run = true, .starts = true}}},
        {"an unobserved platform changes only the verdict", "R", SAID("Offline"), "", UNCHECKED,
         .input = {FAILS(JUDGE_UNOBSERVED)}},
};

static const char *text_at(const MrTree *tree, const char *path) {
        return mr_tree_string(mr_tree_find(tree, path, false)) ?: "";
}

static LastStatus last_of(const Desire *owner, const char *yaml) {
        MrTree *list = NULL;

        assert_int_equal(mr_yaml_read(yaml, strlen(yaml), "test", &list, NULL, NULL), 0);
        return last_status_read(owner->arena, mr_tree_at(mr_parts_own(owner->parts, list), 0));
}

static NodeStates nodes_of(Desire *desire, const char *letters) {
        static const MrNodeState states[] = {['R'] = MR_NODE_RUNNING,
                                             ['S'] = MR_NODE_STARTING,
                                             ['F'] = MR_NODE_FAILED,
                                             ['D'] = MR_NODE_STOPPED,
                                             ['U'] = MR_NODE_UNKNOWN};
        const size_t n = strlen(letters);
        NodeStates nodes = {mr_arena_new_array(desire->arena, NodeState, n), n, n};

        for (size_t i = 0; i < n; i++) {
                const char *name = mr_arena_strf(desire->arena, "%c", 'a' + (int) i);
                const bool is_ready = letters[i] == 'R';
                nodes.items[i] = (NodeState){name, .state = states[(unsigned char) letters[i]],
                                             .since = 1, .is_ready = is_ready};
                mr_health_add(desire->parts, &desire->health, name);
                if (!is_ready)
                        mr_wait(desire->parts,
                                (MrWait){MR_GATE_READY, name,
                                         .message = mr_node_state_name(nodes.items[i].state)});
        }
        return nodes;
}

static void check_status(const Row *row, const MrTree *status) {
        const MrTree *conditions = mr_tree_get(status, "conditions");
        _cleanup_free_ char *verdict = mr_strf("%s: %s", text_at(status, "verdict.state"),
                                               text_at(status, "verdict.message"));
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(conditions); i++) {
                const MrTree *one = mr_tree_at(conditions, i);
                mr_buf_printf(&text, "%s%s%s%s%s", i > 0 ? " " : "",
                              mr_streq(text_at(one, "status"), "False") ? "!" : "",
                              text_at(one, "type"), *text_at(one, "reason") ? "/" : "",
                              text_at(one, "reason"));
        }
        assert_string_equal(mr_buf_text(&text), row->conditions);
        assert_string_equal(verdict, row->verdict);
}

static void check_row(void **state) {
        static const MrField no_fields[] = {{}};
        static const MrKind kind = {.name = "Cache", .spec = no_fields};
        const Row *row = *state;
        _cleanup_(desire_freep) Desire *desire = desire_new();
        _cleanup_(plan_freep) Plan *plan = plan_new();
        const NodeStates nodes = nodes_of(desire, row->nodes);
        const WaitList waits = {&row->wait};
        JudgeInput input = row->input;

        desire->condition = row->condition;
        desire->state = row->state;
        mr_parts_finding(desire->parts, row->finding);
        if (row->wait.reason) {
                Step *step = plan_add(plan, (Step){MR_VERB_RESTART, .node = "a", .subject = "a"});
                step->waits = row->wait.message;
                step->waits_for = &waits;
        }
        input.arena = desire->arena;
        input.platform = &(MrPlatformOps){};
        input.kind = &kind;
        input.document = &(Document){.resource = {.kind = &kind, .generation = 2}};
        input.last = last_of(desire, row->last);
        input.nodes = &nodes;
        input.desire = input.pass == JUDGE_PLANNED ? desire : NULL;
        input.plan = input.pass == JUDGE_PLANNED ? plan : NULL;

        const Judgement judgement = judge_cluster(&input);
        judgement_write(&judgement, &input.last, "now", desire->status);
        check_status(row, desire->status);
}

static void only_a_changed_condition_gets_a_new_time(void **state _unused_) {
        _cleanup_(desire_freep) Desire *desire = desire_new();
        const LastStatus last = last_of(
                desire,
                "conditions:\n"
                "- {type: Ready, status: 'False', message: a, lastTransitionTime: then}\n"
                "- {type: Reconciling, status: 'False', lastTransitionTime: then}\n"
                "- {type: Warning, status: 'True', message: a, lastTransitionTime: then}\n");
        Conditions list = {desire->arena};
        MrTree *status = desire->status;

        conditions_add(&list, "Ready", "False", NULL, "b");
        conditions_add(&list, "Reconciling", "True", NULL, NULL);
        conditions_add(&list, "Warning", "True", NULL, "b");
        judgement_write(&(Judgement){list}, &last, "now", status);
        assert_string_equal(text_at(status, "conditions[Ready].lastTransitionTime"), "then");
        assert_string_equal(text_at(status, "conditions[Reconciling].lastTransitionTime"), "now");
        assert_string_equal(text_at(status, "conditions[Warning].lastTransitionTime"), "now");
}

static void a_verdict_is_never_cut_between_a_secret_and_its_name(void **state _unused_) {
        static const char *const ends[] = {"password: CANARY", "password=a; CANARY",
                                           "-----BEGIN PRIVATE KEY-----\nCANARY", "\"a. CANARY\""};

        for (size_t i = 0; i < MR_ELEMENTS(ends); i++) {
                _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
                _cleanup_free_ char *text = mr_strf("node %0100d fails with %s", 0, ends[i]);
                const Judgement judgement = {
                        .verdict = {VERDICT_FINDING, {MR_VERDICT_FAILED, text}}};
                judgement_write(&judgement, &(LastStatus){}, "now", status);
                assert_non_null(strstr(text_at(status, "verdict.message"), ends[i]));
        }
}

int main(void) {
        struct CMUnitTest tests[2 + MR_ELEMENTS(rows)] = {
                cmocka_unit_test(only_a_changed_condition_gets_a_new_time),
                cmocka_unit_test(a_verdict_is_never_cut_between_a_secret_and_its_name),
        };
        Row states[MR_ELEMENTS(rows)];

        for (size_t i = 0; i < MR_ELEMENTS(rows); i++) {
                states[i] = rows[i];
                tests[2 + i] =
                        (struct CMUnitTest){rows[i].name, check_row, .initial_state = &states[i]};
        }
        return cmocka_run_group_tests(tests, NULL, NULL);
}
