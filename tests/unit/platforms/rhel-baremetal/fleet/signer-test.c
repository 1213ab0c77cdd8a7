/* The queue of certificate requests, above a fleet that only records its calls. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "rhel-baremetal/fleet/signer.c"

typedef struct Call {
        const MrTree *request;
        MrAnswered done;
        void *userdata;
} Call;

struct Fleet {
        sd_event *event;
        Signer *signer;
        Call calls[32];
        size_t n_calls, n_answers;
        bool is_down;
        char last[100]; /* the last answer */
};

int fleet_sign(Fleet *fleet, const MrTree *request, MrAnswered done, void *userdata, MrError *err) {
        if (fleet->is_down)
                return mr_fail(err, MR_TRANSIENT, NULL, "no bus");
        assert_true(fleet->n_calls < MR_ELEMENTS(fleet->calls));
        fleet->calls[fleet->n_calls++] = (Call){request, done, userdata};
        return 0;
}

static void on_signed(void *userdata, const MrSignAnswer *answer) {
        static const char *const states[] = {[MR_SIGN_UNREACHABLE] = "unreachable",
                                             [MR_SIGN_PENDING] = "pending",
                                             [MR_SIGN_DENIED] = "denied",
                                             [MR_SIGN_ISSUED] = "issued"};
        Fleet *fleet = userdata;

        fleet->n_answers++;
        (void) snprintf(fleet->last, sizeof(fleet->last), "%s %s %s %s %d", states[answer->state],
                        answer->message ?: "-", answer->certificate ?: "-", answer->cookie ?: "-",
                        (int) answer->retry_sec);
}

static void add(Fleet *fleet, MrSignRequest request) {
        signer_add(fleet->signer, &request, on_signed, fleet);
}

static void turn(const Fleet *fleet) {
        while (sd_event_run(fleet->event, 0) > 0)
                ;
}

static void answer_last(Fleet *fleet, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *answer = mr_json_parse(json);
        Call call = fleet->calls[--fleet->n_calls];

        call.done(call.userdata, 0, NULL, answer);
}

static const char *last_asked(const Fleet *fleet, const char *key) {
        return mr_tree_get_string(fleet->calls[fleet->n_calls - 1].request, key);
}

static void begin(Fleet *fleet) {
        assert_true(sd_event_new(&fleet->event) >= 0);
        assert_true(signer_new(fleet->event, fleet, &fleet->signer) >= 0);
}

static void end(Fleet *fleet) {
        while (fleet->n_calls > 0)
                answer_last(fleet, "{}");
        signer_free(fleet->signer);
        sd_event_unref(fleet->event);
}

static void a_thousand_users_hold_up_neither_a_node_nor_another_issuer(void **state _unused_) {
        Fleet fleet = {};

        begin(&fleet);
        for (int i = 0; i < 1000; i++)
                add(&fleet, (MrSignRequest){.issuer = "slow", .csr = "user"});
        turn(&fleet);
        assert_int_equal(fleet.n_calls, 4);
        add(&fleet, (MrSignRequest){.issuer = "slow", .csr = "node", .is_server = true});
        answer_last(&fleet, "{}");
        turn(&fleet);
        assert_string_equal(last_asked(&fleet, "csr"), "node");
        add(&fleet, (MrSignRequest){.issuer = "other"});
        turn(&fleet);
        assert_string_equal(last_asked(&fleet, "issuer"), "other");
        for (char name[] = "a"; name[0] <= 'z'; name[0]++)
                add(&fleet, (MrSignRequest){.issuer = name});
        turn(&fleet);
        assert_int_equal(fleet.n_calls, 16);
        end(&fleet);
        assert_int_equal(fleet.n_answers, 1028);
}

static void a_cookie_outlasts_an_outage_but_no_final_answer(void **state _unused_) {
        static const char *const cases[][2] = {
                {"{\"state\":\"pending\",\"cookie\":\"new\",\"retry_sec\":9}", "pending - - new 9"},
                {"{\"state\":\"unreachable\",\"message\":\"down\"}", "unreachable down - old 0"},
                {"{\"state\":\"denied\",\"message\":\"no\"}", "denied no - - 0"},
                {"{\"state\":\"issued\",\"certificate\":\"pem\"}", "issued - pem - 0"},
        };
        Fleet fleet = {};

        begin(&fleet);
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                add(&fleet, (MrSignRequest){.issuer = "corp", .cookie = "old"});
                turn(&fleet);
                answer_last(&fleet, cases[i][0]);
                assert_string_equal(fleet.last, cases[i][1]);
        }
        fleet.is_down = true;
        add(&fleet, (MrSignRequest){.issuer = "corp", .cookie = "old"});
        assert_int_equal(fleet.n_answers, MR_ELEMENTS(cases));
        turn(&fleet);
        assert_string_equal(fleet.last, "unreachable no bus - old 0");
        end(&fleet);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(a_thousand_users_hold_up_neither_a_node_nor_another_issuer),
                cmocka_unit_test(a_cookie_outlasts_an_outage_but_no_final_answer),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
