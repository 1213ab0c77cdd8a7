/* Who leads, by what a lease says and for how long it has said so. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "kubernetes/client/pace.c"
#include "kubernetes/lease/body.c"
#include "kubernetes/lease/lease.c"
#include "kubernetes/lease/settings.c"

static char ns[] = "n", name[] = "millrace", identity[] = "a";
static const LeaseSettings settings = {
        .ns = ns,
        .name = name,
        .identity = identity,
        .duration_sec = 15,
        .deadline_sec = 10,
        .retry_sec = 2,
};

static MrTree *read_json(const char *json) {
        MrTree *tree = NULL;

        assert_int_equal(mr_json_read(json, strlen(json), "test", &tree, NULL), 0);
        return tree;
}

#define LEASE(holder, duration)                                                                    \
        "{\"metadata\": {\"name\": \"millrace\", \"resourceVersion\": \"7\", \"managedFields\": "  \
        "[]}, "                                                                                    \
        "\"spec\": {\"holderIdentity\": \"" holder "\", \"leaseDurationSeconds\": " duration       \
        ", \"leaseTransitions\": 3, \"acquireTime\": \"t\", \"renewTime\": \"t\"}}"

static void assert_view(const char *json, uint64_t sec, bool is_ours, bool is_free) {
        _cleanup_(mr_tree_freep) MrTree *lease = read_json(json);
        LeaseView view = lease_view(lease, &settings, sec * SEC);

        assert_int_equal(view.is_ours, is_ours);
        assert_int_equal(view.is_free, is_free);
        assert_int_equal(view.transitions, 3);
}

static void it_is_free_when_nobody_renews_it(void **state _unused_) {
        assert_view(LEASE("b", "15"), 14, false, false);
        assert_view(LEASE("b", "15"), 15, false, true);
        /* Whoever has it says for how long. */
        assert_view(LEASE("b", "60"), 59, false, false);
        assert_view(LEASE("b", "60"), 60, false, true);
        assert_view(LEASE("", "15"), 0, false, true);
        assert_view(LEASE("a", "15"), 0, true, false);
}

static MrTree *spec_after(const char *json) {
        _cleanup_(mr_tree_freep) MrTree *before = json ? read_json(json) : NULL;
        _cleanup_(mr_tree_freep) MrTree *body = lease_body(before, &settings, 1700000000123456);

        assert_string_equal(mr_tree_get_string(mr_tree_get(body, "metadata"), "name"), "millrace");
        assert_null(mr_tree_get(mr_tree_get(body, "metadata"), "managedFields"));
        if (json)
                assert_string_equal(
                        mr_tree_get_string(mr_tree_get(body, "metadata"), "resourceVersion"), "7");
        return mr_tree_copy(mr_tree_get(body, "spec"));
}

static void taking_it_counts_and_renewing_does_not(void **state _unused_) {
        _cleanup_(mr_tree_freep) MrTree *made = spec_after(NULL),
                                        *taken = spec_after(LEASE("b", "60")),
                                        *renewed = spec_after(LEASE("a", "15"));
        static const char now[] = "2023-11-14T22:13:20.123456Z";

        assert_int_equal(mr_tree_get_int(made, "leaseTransitions", -1), 0);
        assert_string_equal(mr_tree_get_string(made, "acquireTime"), now);
        assert_int_equal(mr_tree_get_int(taken, "leaseTransitions", -1), 4);
        assert_string_equal(mr_tree_get_string(taken, "holderIdentity"), "a");
        assert_int_equal(mr_tree_get_int(taken, "leaseDurationSeconds", 0), 15);
        assert_string_equal(mr_tree_get_string(taken, "acquireTime"), now);
        assert_int_equal(mr_tree_get_int(renewed, "leaseTransitions", -1), 3);
        assert_string_equal(mr_tree_get_string(renewed, "acquireTime"), "t");
        assert_string_equal(mr_tree_get_string(renewed, "renewTime"), now);
}

/* --- settings */

static int read_settings(const char *json, const char *where, LeaseSettings *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *config = json ? read_json(json) : NULL;

        return lease_settings_read(config, where, ret, err);
}

static int clear(void **state _unused_) {
        static const char *const names[] = {"ENABLED",  "LEASE_NAME",        "LEASE_NAMESPACE",
                                            "IDENTITY", "LEASE_DURATION_MS", "RENEW_DEADLINE_MS"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_free_ char *whole = mr_strf("STRIMZI_LEADER_ELECTION_%s", names[i]);
                (void) unsetenv(whole);
        }
        return 0;
}

static void one_replica_needs_none(void **state _unused_) {
        LeaseSettings ret = {};

        assert_int_equal(read_settings(NULL, "n", &ret, NULL), 0);
        assert_int_equal(read_settings("{}", "n", &ret, NULL), 0);
}

static void a_section_asks_for_one(void **state _unused_) {
        LeaseSettings ret = {};

        assert_int_equal(read_settings("{\"lease\": {\"identity\": \"me\"}}", "n", &ret, NULL), 1);
        assert_string_equal(ret.ns, "n");
        assert_string_equal(ret.name, "millrace");
        assert_string_equal(ret.identity, "me");
        assert_int_equal(ret.duration_sec, 15);
        assert_int_equal(ret.deadline_sec, 10);
        assert_int_equal(ret.retry_sec, 2);
        lease_settings_done(&ret);
}

static void variables_win(void **state _unused_) {
        LeaseSettings ret = {};

        (void) setenv("STRIMZI_LEADER_ELECTION_ENABLED", "true", 1);
        (void) setenv("STRIMZI_LEADER_ELECTION_LEASE_NAME", "of-variable", 1);
        (void) setenv("STRIMZI_LEADER_ELECTION_LEASE_DURATION_MS", "30000", 1);
        assert_int_equal(read_settings("{\"lease\": {\"name\": \"of-file\"}}", "n", &ret, NULL), 1);
        assert_string_equal(ret.name, "of-variable");
        assert_int_equal(ret.duration_sec, 30);
        lease_settings_done(&ret);
        (void) setenv("STRIMZI_LEADER_ELECTION_ENABLED", "false", 1);
        assert_int_equal(read_settings("{\"lease\": {}}", "n", &ret, NULL), 0);
}

static void a_switch_is_read_in_any_case(void **state _unused_) {
        LeaseSettings ret = {};

        (void) setenv("STRIMZI_LEADER_ELECTION_ENABLED", "True", 1);
        assert_int_equal(read_settings(NULL, "n", &ret, NULL), 1);
        lease_settings_done(&ret);
        (void) setenv("STRIMZI_LEADER_ELECTION_ENABLED", "FALSE", 1);
        assert_int_equal(read_settings("{\"lease\": {}}", "n", &ret, NULL), 0);
}

static void assert_refused(const char *json, const char *where, const char *words) {
        LeaseSettings ret = {};
        _cleanup_error_ MrError err = {};

        assert_true(read_settings(json, where, &ret, &err) < 0);
        assert_non_null(strstr(err.message, words));
        lease_settings_done(&ret);
}

static void what_makes_no_sense_is_refused(void **state _unused_) {
        assert_refused("{\"lease\": {}}", NULL, "namespace of the lease is not known");
        assert_refused("{\"lease\": {\"renew_deadline_seconds\": 15}}", "n", "must be shorter");
        (void) setenv("STRIMZI_LEADER_ELECTION_LEASE_DURATION_MS", "soon", 1);
        assert_refused("{\"lease\": {}}", "n", "LEASE_DURATION_MS=soon");
        (void) setenv("STRIMZI_LEADER_ELECTION_ENABLED", "yes", 1);
        assert_refused(NULL, "n", "\"yes\" is neither true nor false");
}

/* --- a replica, whose requests are answered by the test */

static RequestArgs asked;
static MrTree *content; /* of the last request */
static size_t n_farewells;

static void note_request(const RequestArgs *args) {
        asked = *args;
        mr_tree_free(content);
        content = args->content ? mr_tree_copy(args->content) : NULL;
}

Request *client_request(Client *client _unused_, const RequestArgs *args) {
        note_request(args);
        return (Request *) &asked;
}

void client_request_at_once(Client *client _unused_, const RequestArgs *args) {
        note_request(args);
        n_farewells++;
}

void client_cancel(Client *client _unused_, Request *request _unused_) {
}

static void on_change(void *userdata _unused_) {
}

static void on_loss(void *userdata, const MrError *err _unused_) {
        ++*(size_t *) userdata;
}

typedef struct Replica {
        LeaseSettings settings;
        sd_event *event;
        Lease *lease;
        size_t n_lost;
} Replica;

static int replica_begins(void **state) {
        Replica *replica = mr_new(Replica, 1);

        replica->settings = settings;
        assert_true(sd_event_new(&replica->event) >= 0);
        LeaseArgs args = {.event = replica->event,
                          .settings = &replica->settings,
                          .changed = on_change,
                          .lost = on_loss,
                          .userdata = &replica->n_lost};
        n_farewells = 0;
        *state = replica;
        return lease_new(&args, &replica->lease, NULL);
}

static int replica_ends(void **state) {
        Replica *replica = *state;

        lease_free(replica->lease);
        sd_event_unref(replica->event);
        free(replica);
        content = mr_tree_free(content);
        return 0;
}

/* What it asks next, when its time has come: the method. */
static const char *next_request(const Replica *replica) {
        asked.method = NULL;
        (void) on_timer(NULL, 0, replica->lease);
        return asked.method;
}

static void answer(const Replica *replica, unsigned status, const char *json) {
        _cleanup_error_ MrError err = {};
        int r = status < 300 ? 0 : mr_fail(&err, MR_TRANSIENT, NULL, "no");

        asked.done(replica->lease, status == 404 ? -ENOENT : r, &err, status,
                   json ? read_json(json) : NULL);
}

static void take_lease(const Replica *replica) {
        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("", "15"));
        assert_string_equal(asked.method, "PUT");
        assert_false(lease_is_valid(replica->lease));
        answer(replica, 200, LEASE("a", "15"));
        assert_true(lease_is_valid(replica->lease));
}

/* As if it had looked so long ago. */
static void let_pass(const Replica *replica, uint64_t sec) {
        replica->lease->known_usec -= sec * SEC;
}

/* Others count from when they saw it written, which was before we heard of it. */
static void it_lasts_from_when_it_was_asked_for(void **state) {
        Replica *replica = *state;

        replica->settings.deadline_sec = 1;
        write_lease(replica->lease);
        usleep(1100000);
        answer(replica, 200, LEASE("a", "15"));
        assert_false(lease_is_valid(replica->lease));
}

static void one_that_is_renewed_is_not_taken(void **state) {
        Replica *replica = *state;

        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("b", "15"));
        for (int i = 0; i < 3; i++) {
                _cleanup_free_ char *renewed = mr_strf(
                        "{\"spec\": {\"holderIdentity\": \"b\", \"renewTime\": \"%d\"}}", i);
                let_pass(replica, 14);
                assert_string_equal(next_request(replica), "GET");
                answer(replica, 200, renewed);
                assert_string_equal(asked.method, "GET");
                assert_non_null(strstr(lease_leader(replica->lease), "the replica b"));
        }
        /* It is not renewed any more. */
        let_pass(replica, 15);
        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, "{\"spec\": {\"holderIdentity\": \"b\", \"renewTime\": \"2\"}}");
        assert_string_equal(asked.method, "PUT");
}

static void of_two_that_take_it_one_leads(void **state) {
        const Replica *replica = *state;

        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("", "15"));
        assert_string_equal(asked.method, "PUT");
        /* By that the server knows that the other one was faster. */
        assert_string_equal(mr_tree_get_string(mr_tree_get(content, "metadata"), "resourceVersion"),
                            "7");
        answer(replica, 409, NULL);
        assert_false(lease_is_valid(replica->lease));
        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("b", "15"));
        assert_false(lease_is_valid(replica->lease));
        assert_int_equal(replica->n_lost, 0);
}

static void one_that_another_has_taken_is_lost(void **state) {
        const Replica *replica = *state;

        take_lease(replica);
        assert_string_equal(next_request(replica), "PUT");
        answer(replica, 409, NULL);
        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("b", "15"));
        assert_int_equal(replica->n_lost, 1);
        assert_false(lease_is_valid(replica->lease));
        assert_int_equal(lease_state(replica->lease, NULL), 0);
}

static void let_deadline_pass(Lease *lease) {
        const uint64_t usec = (uint64_t) settings.deadline_sec * SEC;
        uint64_t at;

        lease->until_usec -= usec;
        assert_true(sd_event_source_get_time(lease->deadline, &at) >= 0);
        assert_true(sd_event_source_set_time(lease->deadline, at - usec) >= 0);
}

static void so_is_one_that_cannot_be_renewed(void **state) {
        Replica *replica = *state;

        take_lease(replica);
        assert_string_equal(next_request(replica), "PUT");
        answer(replica, 500, NULL);
        assert_true(lease_is_valid(replica->lease));
        /* Also when this process stood still, and the loop has not told it yet. */
        let_deadline_pass(replica->lease);
        assert_false(lease_is_valid(replica->lease));
        assert_int_equal(replica->n_lost, 0);
        while (replica->n_lost == 0)
                assert_true(sd_event_run(replica->event, 5 * SEC) > 0);
        assert_int_equal(lease_state(replica->lease, NULL), -EAGAIN);
}

static void who_ends_lets_go_of_it(void **state) {
        Replica *replica = *state;

        take_lease(replica);
        replica->lease = lease_free(replica->lease);
        assert_int_equal(n_farewells, 1);
        assert_string_equal(mr_tree_get_string(mr_tree_get(content, "spec"), "holderIdentity"), "");
}

static void but_not_of_that_of_another(void **state) {
        Replica *replica = *state;

        assert_string_equal(next_request(replica), "GET");
        answer(replica, 200, LEASE("b", "15"));
        replica->lease = lease_free(replica->lease);
        assert_int_equal(n_farewells, 0);
}

int main(void) {
#define TEST(f) cmocka_unit_test_setup_teardown(f, clear, clear)
#define REPLICA_TEST(f) cmocka_unit_test_setup_teardown(f, replica_begins, replica_ends)
        const struct CMUnitTest tests[] = {
                TEST(it_is_free_when_nobody_renews_it),
                TEST(taking_it_counts_and_renewing_does_not),
                TEST(one_replica_needs_none),
                TEST(a_section_asks_for_one),
                TEST(variables_win),
                TEST(a_switch_is_read_in_any_case),
                TEST(what_makes_no_sense_is_refused),
                REPLICA_TEST(it_lasts_from_when_it_was_asked_for),
                REPLICA_TEST(one_that_is_renewed_is_not_taken),
                REPLICA_TEST(of_two_that_take_it_one_leads),
                REPLICA_TEST(one_that_another_has_taken_is_lost),
                REPLICA_TEST(so_is_one_that_cannot_be_renewed),
                REPLICA_TEST(who_ends_lets_go_of_it),
                REPLICA_TEST(but_not_of_that_of_another),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
