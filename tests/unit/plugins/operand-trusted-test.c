/* Trusted certificates and key pairs from users' Secrets, for workers and brokers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "crypto/pem.h"
#include "model/approvals.h"
#include "operand-fixture.h"
#include "reconcile/references.h"
#include "str.h"
#include "strays.h"
#include "unit/crypto/pki.h"

#define HEAD(kind) "{apiVersion: kafka.strimzi.io/v1, kind: " kind ", metadata: {name: c}, spec: {"
#define TRUSTED "[{secretName: s, certificate: ca.crt}]"
#define CLIENT "bootstrapServers: 'k:9093', tls: {trustedCertificates: " TRUSTED "}"
#define CONNECT(more) HEAD("KafkaConnect") "replicas: 2, " CLIENT more "}}\n"
#define MIRROR                                                                                     \
        HEAD("KafkaMirrorMaker2")                                                                  \
        "replicas: 1, target: {alias: t, bootstrapServers: 't:9092'}, "                            \
        "mirrors: [{source: {alias: s, " CLIENT "}, sourceConnector: {}}]}}\n"
#define KAFKA(listener)                                                                            \
        HEAD("Kafka")                                                                              \
        "kafka: {listeners: [{name: a, port: 9093, type: internal, tls: true, " listener           \
        "}]}}}\n" POOL("p", "1", "broker, controller", "")
#define OAUTH                                                                                      \
        "authentication: {type: oauth, validIssuerUri: 'https://i', jwksEndpointUri: "             \
        "'https://i/k', tlsTrustedCertificates: " TRUSTED "}"
#define PAIR "{secretName: s, certificate: crt, key: key}"

typedef struct Case {
        World *world;
        Pki pki;
        Pem root, issuing;
        MrTree *nodes;
        MrParts *parts;
} Case;

static void case_done(Case *c) {
        world_free(c->world);
        mr_tree_free(c->nodes);
        mr_arena_free(c->pki.arena);
}

static Case case_of(const char *yaml) {
        Case c = {world_of(yaml), {mr_arena_new(), WORLD_NOW}, .nodes = mr_tree_new_map()};

        c.root = pki_ca(&c.pki, "root", NULL);
        c.issuing = pki_ca(&c.pki, "issuing", &c.root);
        facts_add_secret(c.world->facts, "s", "ca.crt", pki_join(&c.pki, c.issuing, c.root));
        facts_set_all_nodes(c.world->facts, c.nodes);
        world_see_host(c.world, "{\"services\": {}}");
        return c;
}

static void plan(Case *c) {
        _cleanup_error_ MrError err = {};
        MrDesired desired = {};

        if (world_desire(c->world, c->world->documents[0], &desired, &err) < 0)
                fail_msg("%s", err.message);
        c->parts = desired.parts;
}

/* The names in the last file whose name begins so. NULL if a file waits. */
static const char *names_in(Case *c, const char *prefix) {
        const char *names = "", *text;

        plan(c);
        PART_EACH (part, c->parts, MR_PART_FILE) {
                if (!mr_starts_with(part->file.content, "@{secret:s/"))
                        continue;
                if (reference_text(part->file.content, NULL, c->world->facts, c->pki.arena, &text,
                                   NULL) != 0)
                        return NULL;
                if (mr_starts_with(part->file.name, prefix))
                        names = pki_names(&c->pki, text);
        }
        return names;
}

static void add_pairs(const MrPairs *pairs, MrTree *to) {
        for (size_t i = 0; i < pairs->n; i++)
                mr_tree_set_string(to, pairs->items[i].key, pairs->items[i].value);
}

/* Applies the last plan to a node. An earlier release wrote no notes. Returns its settings. */
static MrTree *apply(Case *c, const char *name, bool with_notes) {
        const MrWorkload *workload = &mr_parts_find_workload(c->parts, name)->workload;
        MrTree *node = mr_tree_set(c->nodes, mr_arena_strf(c->pki.arena, "default/%s", name),
                                   mr_tree_new_map()),
               *applied = mr_tree_need_map(node, "applied");

        mr_tree_set_string(node, "owner",
                           mr_arena_strf(c->pki.arena, "%s/default/c",
                                         c->world->documents[0]->resource.kind->name));
        add_pairs(&workload->settings, applied);
        if (with_notes)
                add_pairs(&workload->notes, applied);
        return applied;
}

static void approve(Case *c) {
        MrResource resource = c->world->documents[0]->resource;

        approvals_add_facts(c->world->facts, &resource, true);
        plan(c);
        resource.annotations = (MrPairs){};
        mr_pairs_set(c->pki.arena, &resource.annotations, MR_APPROVE_ANNOTATION,
                     (*approvals_of_parts(c->parts))->token);
        approvals_add_facts(c->world->facts, &resource, true);
}

static void an_upgrade_keeps_the_issuers_until_an_approval(void **state _unused_) {
        static const char *const cases[][3] = {
                {CONNECT(""), "c-connect-0", "trusted-"},
                {MIRROR, "c-mirrormaker2-0", "trusted-"},
                {KAFKA(OAUTH), "c-p-0", "oauth-"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(case_done) Case c = case_of(cases[i][0]);
                const char *node = cases[i][1], *file = cases[i][2];
                assert_string_equal(names_in(&c, file), "issuing");
                apply(&c, node, false);
                assert_string_equal(names_in(&c, file), "issuing root");
                apply(&c, node, true);
                assert_string_equal(names_in(&c, file), "issuing root");
                assert_true(is_warned(c.parts, "TrustChange", "Secret s drops CN=root"));
                approve(&c);
                assert_string_equal(names_in(&c, file), "issuing");
        }
}

static void one_narrowed_worker_decides_for_the_rest_of_the_roll(void **state _unused_) {
        _cleanup_(case_done) Case c = case_of(CONNECT(""));

        plan(&c);
        apply(&c, "c-connect-0", false);
        apply(&c, "c-connect-1", true);
        assert_string_equal(names_in(&c, "trusted-"), "issuing");
        assert_null(*approvals_of_parts(c.parts));
}

static void a_worker_that_gets_tls_later_trusts_no_issuer(void **state _unused_) {
        _cleanup_(case_done) Case c = case_of(CONNECT(""));

        plan(&c);
        MrTree *applied = apply(&c, "c-connect-0", false);
        for (size_t i = mr_tree_size(applied); i-- > 0;)
                if (strstr(mr_tree_key(applied, i), "ssl."))
                        mr_tree_remove_at(applied, i);
        assert_string_equal(names_in(&c, "trusted-"), "issuing");
}

static void only_the_issuers_from_before_the_upgrade_are_kept(void **state _unused_) {
        _cleanup_(case_done) Case c = case_of(CONNECT(""));
        Pem next = pki_ca(&c.pki, "next", &c.root), other = pki_ca(&c.pki, "other", NULL),
            below = pki_ca(&c.pki, "below", &other);

        plan(&c);
        apply(&c, "c-connect-0", false);
        plan(&c);
        apply(&c, "c-connect-0", true);
        facts_add_secret(c.world->facts, "s", "ca.crt", pki_join(&c.pki, next, c.root));
        assert_string_equal(names_in(&c, "trusted-"), "next root");
        facts_add_secret(c.world->facts, "s", "ca.crt", pki_join(&c.pki, below, other));
        assert_string_equal(names_in(&c, "trusted-"), "below");
}

/* The name is that of release 0.3. */
static void the_file_of_trusted_certificates_keeps_its_name(void **state _unused_) {
        _cleanup_(case_done) Case c = case_of(CONNECT(""));

        assert_string_equal(names_in(&c, "trusted-25308625.crt"), "issuing");
}

static void workers_wait_for_a_usable_client_certificate(void **state _unused_) {
        _cleanup_(case_done) Case c =
                case_of(CONNECT(", authentication: {type: tls, certificateAndKey: " PAIR "}"));
        Pem good = pki_make(&c.pki, (PkiOrder){"good", &c.root, PKI_LEAF}),
            web = pki_make(&c.pki, (PkiOrder){"web", &c.root, "extendedKeyUsage=serverAuth",
                                              .key = good.key});

        facts_add_secret(c.world->facts, "s", "key", good.key);
        facts_add_secret(c.world->facts, "s", "crt", good.crt);
        assert_string_equal(names_in(&c, "secret_s_crt"), "good");
        facts_add_secret(c.world->facts, "s", "crt", web.crt);
        assert_null(names_in(&c, "secret_s_crt"));
        assert_true(is_warned(c.parts, "UnusableKey", "lacks clientAuth"));
        /* A host writes each file that does not wait. */
        assert_string_not_equal(
                parts_find(c.parts, MR_PART_FILE, "c-connect-0", "secret_s_crt")->file.content,
                "@{secret:s/crt}");
}

static void an_expired_certificate_that_brokers_show_stops_no_roll(void **state _unused_) {
        _cleanup_(case_done) Case c =
                case_of(KAFKA("configuration: {brokerCertChainAndKey: " PAIR "}"));
        Pem old = pki_make(&c.pki, (PkiOrder){"old", &c.root, PKI_LEAF, -9, -2});
        _cleanup_(X509_freep) X509 *x509 = pki_read(old.crt);
        unsigned char *der = NULL;
        char digest[MR_DIGEST_MAX];

        facts_add_secret(c.world->facts, "s", "key", old.key);
        facts_add_secret(c.world->facts, "s", "crt", old.crt);
        assert_null(names_in(&c, "listener-"));
        int size = i2d_X509(x509, &der);
        mr_digest(der, (size_t) size, digest);
        OPENSSL_free(der);
        world_see_view(c.world, "tls",
                       mr_arena_strf(c.pki.arena,
                                     "{\"c-p-0\": {\"tcp-a\": {\"certificate\": \"%s\"}}}",
                                     digest));
        assert_string_equal(names_in(&c, "listener-"), "old");
        assert_true(is_warned(c.parts, "UnusableKey", "expired on"));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(an_upgrade_keeps_the_issuers_until_an_approval),
                cmocka_unit_test(one_narrowed_worker_decides_for_the_rest_of_the_roll),
                cmocka_unit_test(a_worker_that_gets_tls_later_trusts_no_issuer),
                cmocka_unit_test(only_the_issuers_from_before_the_upgrade_are_kept),
                cmocka_unit_test(the_file_of_trusted_certificates_keeps_its_name),
                cmocka_unit_test(workers_wait_for_a_usable_client_certificate),
                cmocka_unit_test(an_expired_certificate_that_brokers_show_stops_no_roll),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
