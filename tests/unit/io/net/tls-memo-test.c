/* Clients that are read once. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "io/net/tls-memo.h"
#include "tls-peer.h"

typedef struct Fixture {
        TestIdentity authority, other, node;
        TlsMemo *memo;
} Fixture;

static int setup(void **state) {
        static Fixture f;

        f.authority = test_identity_new("authority", NULL, NULL);
        f.other = test_identity_new("other", NULL, NULL);
        f.node = test_identity_new("node", "DNS:node", &f.authority);
        f.memo = tls_memo_new(NULL);
        *state = &f;
        return 0;
}

static int teardown(void **state) {
        Fixture *f = *state;

        tls_memo_free(f->memo);
        test_identity_done(&f->authority);
        test_identity_done(&f->other);
        test_identity_done(&f->node);
        return 0;
}

static TlsClient *client_of(TlsMemo *memo, const TestIdentity *identity, const char *trust) {
        TlsClientArgs args = {
                .certificate = identity ? identity->certificate : NULL,
                .key = identity ? identity->key : NULL,
                .trust = trust,
        };
        TlsClient *client = NULL;

        assert_int_equal(tls_memo_client(memo, &args, &client, NULL), 0);
        assert_non_null(client);
        return client;
}

static void the_same_texts_give_the_same_client(void **state) {
        const Fixture *f = *state;
        TlsClient *first = client_of(f->memo, &f->node, f->authority.certificate);
        TlsClient *again = client_of(f->memo, &f->node, f->authority.certificate);
        TlsClient *other = client_of(f->memo, &f->node, f->other.certificate);
        TlsClient *nobody = client_of(f->memo, NULL, f->authority.certificate);

        assert_ptr_equal(first, again);
        assert_ptr_not_equal(first, other);
        assert_ptr_not_equal(first, nobody);
        tls_client_unref(first);
        tls_client_unref(again);
        tls_client_unref(other);
        tls_client_unref(nobody);
}

/* Who holds one goes on with it when the memo has long forgotten it. */
static void what_is_forgotten_lives_as_long_as_it_is_held(void **state) {
        const Fixture *f = *state;
        TlsMemo *memo = tls_memo_new(NULL);
        TlsClient *held = client_of(memo, &f->node, f->authority.certificate);
        const TestIdentity *const others[] = {&f->authority, &f->other};

        for (size_t i = 0; i < 4; i++)
                tls_client_unref(client_of(memo, others[i / 2], others[i % 2]->certificate));
        TlsClient *anew = client_of(memo, &f->node, f->authority.certificate);
        assert_ptr_not_equal(held, anew);
        tls_client_unref(anew);
        tls_memo_free(memo);
        tls_client_unref(held);
}

static void what_cannot_be_read_is_not_remembered(void **state) {
        const Fixture *f = *state;
        TlsClient *client = NULL;

        for (int i = 0; i < 2; i++) {
                _cleanup_error_ MrError err = {};
                TlsClientArgs args = {.trust = "nothing"};
                assert_true(tls_memo_client(f->memo, &args, &client, &err) < 0);
                assert_string_equal(err.path, "trust");
                assert_null(client);
        }
}

static void without_a_memo_each_is_new(void **state) {
        const Fixture *f = *state;
        TlsClient *first = client_of(NULL, NULL, f->authority.certificate);
        TlsClient *second = client_of(NULL, NULL, f->authority.certificate);

        assert_ptr_not_equal(first, second);
        tls_client_unref(first);
        tls_client_unref(second);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(the_same_texts_give_the_same_client),
                cmocka_unit_test(what_is_forgotten_lives_as_long_as_it_is_held),
                cmocka_unit_test(what_cannot_be_read_is_not_remembered),
                cmocka_unit_test(without_a_memo_each_is_new),
        };

        return cmocka_run_group_tests(tests, setup, teardown);
}
