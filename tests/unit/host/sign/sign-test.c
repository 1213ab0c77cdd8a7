/* Certificate requests against real commands, with a CA made by the program openssl. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "crypto/certificate.h"
#include "host/common/files.h"
#include "host/sign/sign.h"
#include "sdk/issuer.h"
#include "sdk/str.h"
#include "unit/host/host-fixture.h"

#define NEW_KEY "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
#define EXTENSIONS                                                                                 \
        "-addext subjectAltName=DNS:h1.example.com,IP:10.0.0.1,DNS:h1,IP:fd00::1 "                 \
        "-addext extendedKeyUsage=serverAuth,clientAuth -addext basicConstraints=CA:FALSE "        \
        "-addext keyUsage=digitalSignature "
#define TEMPLATE(name) "-addext 1.3.6.1.4.1.311.20.2=ASN1:BMPSTRING:" name
#define _cleanup_tree_ _cleanup_(mr_tree_freep)

static char *file_text(const HostFixture *f, const char *name) {
        _cleanup_dir_ HostDir dir = {host_open_directory(f->root), mr_strdup(f->root)};
        MrBuf text = {};

        assert_int_equal(host_file_read(&dir, name, 65536, &text, NULL), 1);
        return mr_buf_take(&text);
}

static void make_request(const HostFixture *f, const char *subject, const char *options) {
        shell(f, "openssl req -new " NEW_KEY "-keyout key -out csr -subj '%s' %s 2>log", subject,
              options);
}

/* The file "chain" has the certificate of the request and its CA. */
static int begin(void **state) {
        int r = host_fixture_begin(state);

        make_request(*state, "/O=io.strimzi/CN=h1.example.com", EXTENSIONS);
        shell(*state, "mkdir -p var/lib && for ca in ca other; do openssl req -x509 " NEW_KEY
                      "-keyout $ca.key -out $ca -subj /CN=$ca; done 2>log && "
                      "openssl x509 -req -in csr -CA ca -CAkey ca.key -out leaf 2>log && "
                      "cat leaf ca >chain");
        return r;
}

static HostConfig *config_of(const char *text) {
        HostConfig *config = NULL;

        assert_int_equal(host_config_parse(text, strlen(text), "hostd.yaml", &config, NULL), 0);
        return config;
}

static MrTree *ask(const HostFixture *f, const char *yaml, const char *cookie) {
        _cleanup_(host_config_freep) HostConfig *config = config_of(yaml);
        _cleanup_tree_ MrTree *request = mr_json_parse(
                "{\"issuer\": \"corp\", \"namespace\": \"shop\", \"duration_sec\": 3600}");
        _cleanup_free_ char *csr = file_text(f, "csr");
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_string(request, "csr", csr);
        mr_tree_set_string(request, "cookie", cookie);
        mr_json_write(request, 0, &text);
        return sign_run(f->root, config, text.data);
}

/* The issuer runs `script` in the fixture, after it has left its variables there as files. */
static MrTree *run(const HostFixture *f, const char *fields, const char *script,
                   const char *cookie) {
        _cleanup_free_ char *yaml = mr_strf(
                "issuers: [{name: corp, command: [/bin/sh, %s/command], %s}]", f->root, fields);

        shell(f,
              "rm -f CERTMONGER_* && cat >command <<'END'\ncd %s\n"
              "for name in $(env | grep -oE '^(CERTMONGER|MILLRACE)_[A-Z_]*'); do\n"
              "printenv $name | head -c -1 >$name; done\n%s\nEND\ntrue",
              f->root, script);
        return ask(f, yaml, cookie);
}

static void expect_file(const HostFixture *f, const char *name, const char *expected) {
        _cleanup_free_ char *text = file_text(f, name);

        assert_string_equal(text, expected);
}

static void expect(MrTree *take_answer, const char *state, const char *words) {
        _cleanup_tree_ MrTree *answer = take_answer;
        const char *message = mr_tree_get_string(answer, "message") ?: "";

        if (!strstr(message, words))
                fail_msg("'%s' is not in: %s", words, message);
        assert_string_equal(mr_tree_get_string(answer, "state"), state);
}

static void a_command_gets_the_variables_of_certmonger(void **state) {
        static const char *const expected[][2] = {
                {"CERTMONGER_OPERATION", "SUBMIT"},
                {"CERTMONGER_REQ_SUBJECT", "CN=h1.example.com,O=io.strimzi"},
                {"CERTMONGER_REQ_HOSTNAME", "h1.example.com\nh1"},
                {"CERTMONGER_REQ_IP_ADDRESS", "10.0.0.1\nfd00::1"},
                {"CERTMONGER_REQ_PRINCIPAL", "kafka/h1.example.com@CORP"},
                {"CERTMONGER_CA_PROFILE", "servers"},
                {"CERTMONGER_CA_NICKNAME", "corp"},
                {"CERTMONGER_KEY_TYPE", "EC"},
                {"MILLRACE_NAMESPACE", "shop"},
                {"MILLRACE_DURATION_SEC", "3600"},
        };
        const HostFixture *f = *state;

        shell(f, "cp csr plain && echo 'further text' >>csr");
        expect(run(f, "profile: servers, principal: kafka/$CN@CORP, namespaces: [a, shop]",
                   "cat leaf", NULL),
               "issued", "");
        for (size_t i = 0; i < MR_ELEMENTS(expected); i++)
                expect_file(f, expected[i][0], expected[i][1]);
        shell(f, "cmp plain CERTMONGER_CSR && test ! -e CERTMONGER_CA_COOKIE && "
                 "openssl pkey -in key -pubout -outform der | base64 -w0 | cmp - CERTMONGER_SPKI");
}

static void each_format_gives_the_certificate_before_its_issuers(void **state) {
        static const char *const scripts[] = {
                "echo Issued; cat other ca leaf ca key",
                "sed 's/$/\\r/' chain",
                "openssl crl2pkcs7 -nocrl -certfile ca -certfile leaf",
                "openssl crl2pkcs7 -nocrl -certfile ca -certfile leaf -outform der",
                ("printf '{\"certificate\": \"%s\", \"chain\": [{\"certificate\": \"%s\"}]}' "
                 "\"$(sed -z 's/\\n/\\\\n/g' leaf)\" \"$(sed -z 's/\\n/\\\\n/g' ca)\""),
                "sleep 600 & cat chain",
        };
        const HostFixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(scripts); i++) {
                _cleanup_tree_ MrTree *answer = run(f, "", scripts[i], NULL);
                expect_file(f, "chain", mr_tree_get_string(answer, "certificate") ?: scripts[i]);
        }
        _cleanup_tree_ MrTree *alone = run(f, "", "openssl x509 -in leaf -outform der", NULL);
        expect_file(f, "leaf", mr_tree_get_string(alone, "certificate"));
}

static void each_failure_of_a_command_says_what_happened(void **state) {
        static const char *const cases[][3] = {
                {"printf ' No\\n\\033[2J\\377 way\\n'; exit 2", "denied", "2): No [2J? way"},
                {"echo timed out; exit 3", "unreachable", "cannot reach the CA"},
                {"echo no keytab; exit 4", "unreachable", "is not set up (exit status 4): no key"},
                {"exit 6", "unreachable", "does not support"},
                {"exit 17", "denied", "a new key"},
                {"exit 1", "unreachable", "journalctl -t millrace-sign"},
                {"printf 'soon\\ncookie'; exit 5", "unreachable", "soon cookie"},
                {"echo 30; exit 5", "unreachable", "failed"},
                {"cat other key", "unreachable", "of the request (exit status 0); see"},
                {"seq 9000; exit 3", "unreachable", "..."},
                {"yes", "unreachable", "more than 64 KiB"},
                {"kill -9 $$", "unreachable", "signal 9"},
        };
        const HostFixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                expect(run(f, "", cases[i][0], NULL), cases[i][1], cases[i][2]);
        expect(run(f, "timeout_sec: 1", "exec >&-; sleep 600", NULL), "unreachable", "within 1 s");
        expect(ask(f, "issuers: [{name: corp, command: [/none]}]", NULL), "unreachable",
               "/none is not set up (exit status 4): cannot run it: No such file");
}

static void a_poll_gets_only_a_cookie_that_its_command_has_printed(void **state) {
        const HostFixture *f = *state;
        _cleanup_tree_ MrTree *first = run(f, "", "printf '90\\n7,https://ca\\n'; exit 5", NULL);
        const char *cookie = mr_tree_get_string(first, "cookie");

        assert_string_equal(mr_tree_get_string(first, "state"), "pending");
        assert_int_equal(mr_tree_get_int(first, "retry_sec", 0), 90);
        _cleanup_tree_ MrTree *second = run(f, "", "printf 'a=1\\r\\nb=2'; exit 1", cookie);
        expect_file(f, "CERTMONGER_OPERATION", "POLL");
        expect_file(f, "CERTMONGER_CA_COOKIE", "7,https://ca");
        expect(run(f, "", "cat leaf", mr_tree_get_string(second, "cookie")), "issued", "");
        expect_file(f, "CERTMONGER_CA_COOKIE", "a=1\nb=2\n");

        _cleanup_free_ char *changed = mr_strdup(cookie);
        changed[48] = changed[48] == 'A' ? 'B' : 'A';
        expect(run(f, "", "cat leaf", changed), "issued", "");
        expect_file(f, "CERTMONGER_OPERATION", "SUBMIT");
        make_request(f, "/CN=another", "");
        expect(run(f, "", "exit 2", cookie), "denied", "");
        expect_file(f, "CERTMONGER_OPERATION", "SUBMIT");
}

static void only_a_request_for_tls_reaches_the_command(void **state) {
        static const char *const refused[] = {
                "-addext basicConstraints=CA:TRUE",
                "-addext keyUsage=keyCertSign",
                "-addext extendedKeyUsage=clientAuth,codeSigning",
                "-addext 'subjectAltName=otherName:msUPN;UTF8:admin@corp'",
                "-addext 'subjectAltName=DNS:a b'",
                "-addext 1.2.3.4=ASN1:NULL",
                (TEMPLATE("SubCA")),
        };
        const HostFixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(refused); i++) {
                make_request(f, "/CN=a", refused[i]);
                expect(run(f, "profile: Kafka", "", NULL), "denied", "refuses the extension");
                shell(f, "test ! -e CERTMONGER_CSR");
        }
        make_request(f, "/CN=a", TEMPLATE("Kafka"));
        expect(run(f, "profile: Kafka", "echo ran; exit 2", NULL), "denied", "ran");
        expect(run(f, "", "", NULL), "denied", "refuses the extension");
        make_request(f, "/CN=a@OTHER", "");
        expect(run(f, "principal: $CN", "", NULL), "denied", "part of a principal");
        shell(f, "printf '[req]\\nprompt=no\\ndistinguished_name=n\\nattributes=a\\n[n]\\nCN=a\\n"
                 "[a]\\nchallengePassword=abcd\\n' >cnf && openssl req -new -key key -config cnf "
                 "-out csr");
        expect(run(f, "", "", NULL), "denied", "refuses the attributes");
        shell(f, "cp leaf csr");
        expect(run(f, "", "", NULL), "denied", "not signed PKCS#10");
}

static void only_listed_names_reach_the_command(void **state) {
        static const char *const cases[][3] = {
                {"/O=io.strimzi/CN=c-kafka-1a2b3c4d", "DNS:H1.kafka.corp,IP:10.0.0.1,IP:fd00::1",
                 "ran"},
                {"/CN=app-shop", NULL, "ran"},
                {"/CN=app-shop", "DNS:h1.kafka.corp,DNS:dc.corp", "asked for dc.corp;"},
                {"/CN=app-shop", "DNS:app-x.other.corp", "asked for app-x.other.corp;"},
                {"/CN=app-shop", "DNS:*.corp", "asked for *.corp;"},
                {"/CN=app-shop", "DNS:10.0.0.com", "asked for 10.0.0.com;"},
                {"/CN=app-shop", "IP:10.0.1.1", "asked for 10.0.1.1;"},
                {"/O=io.strimzi/CN=dc.corp", "DNS:h1.kafka.corp", "asked for dc.corp;"},
                {"/CN=app-shop/CN=admin", NULL, "asked for admin;"},
                {"/CN=c-kafka-1a2b3c4d", NULL, "asked for c-kafka-1a2b3c4d;"},
                {"/CN=app-a b", NULL, "asked for this common name;"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *names =
                        cases[i][1] ? mr_strf("-addext 'subjectAltName=%s'", cases[i][1]) : NULL;
                make_request(*state, cases[i][0], names ?: "");
                expect(run(*state, "names: ['*.kafka.corp', 'app-*', '10.0.0.*', 'fd00::*']",
                           "echo ran; exit 2", NULL),
                       "denied", cases[i][2]);
        }
}

static void a_request_of_the_daemon_names_the_profile_and_passes(void **state) {
        const HostFixture *f = *state;
        const CertificateRequest request = {.common_name = "a",
                                            .names = {(const char *[]){"*.example.com", "::1"}, 2},
                                            .validity_days = 1,
                                            .profile = "A, b:c"};
        _cleanup_free_ char *key = file_text(f, "key"), *csr = NULL;

        assert_int_equal(certificate_make_request(&request, key, &csr, NULL), 0);
        shell(f,
              "echo '%s' >csr && openssl asn1parse -in csr | grep -A1 :1.3.6.1.4.1.311.20.2 | "
              "grep -q :1E0C0041002C00200062003A0063",
              csr);
        expect(run(f, "profile: 'A, b:c'", "echo ran; exit 2", NULL), "denied", "ran");
}

static void a_request_for_a_wrong_issuer_says_what_to_edit(void **state) {
        static const char *const cases[][2] = {
                {"", "no issuer \"corp\"; add it under 'issuers' in /etc/millrace/hostd.yaml"},
                {"issuers: [{name: a, command: [/a]}, {name: b, command: [/b]}]", "which has a, b"},
                {"issuers: [{name: corp, command: [/a], namespaces: [b]}]", "shop may not use"},
                {"issuers: [{name: corp, command: [/a], namespaces: []}]", "the list is empty"},
                {"issuers: [{name: corp, command: [/a], namespaces: }]",
                 "namespaces: has no value"},
                {"issuers: [{name: corp, command: [/a], names: }]", "names: has no value"},
                {"issuers: [{name: corp, command: [/a], names: []}]", "names: has 0 elements"},
                {"issuers: [{name: corp, command: [a]}]", "issuers[0].command: it must begin"},
                {"issuers: [{name: corp, command: []}]", "command"},
                {"issuers: [{name: corp, command: [/a], namespace: [b]}]", "namespace"},
                {"issuers: [{name: corp, command: [/a]}, {name: corp, command: [/b]}]", "twice"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_(host_config_freep) HostConfig *config = config_of(cases[i][0]);
                _cleanup_tree_ MrTree *problems = host_problems_of_nodes(config);
                assert_int_equal(mr_tree_size(problems), 0);
                expect(ask(*state, cases[i][0], NULL), "unreachable", cases[i][1]);
        }
}

static void the_facts_name_the_host_only_for_an_issuer_that_wants_it(void **state _unused_) {
        _cleanup_(host_config_freep) HostConfig *config = config_of(
                "issuers: [{name: a, command: [/a], common_name: host}, {name: b, command: [/b]}]");
        _cleanup_tree_ MrTree *facts = mr_json_parse("{\"fqdn\": \"h1.corp\"}");
        _cleanup_buf_ MrBuf text = {};

        host_issuers_observe(config, facts);
        mr_tree_flow(mr_tree_get(facts, MR_ISSUERS_FACT), &text);
        assert_string_equal(text.data, "{a: {" MR_ISSUER_HOST ": h1.corp}, b: {}}");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(a_command_gets_the_variables_of_certmonger),
                TEST(each_format_gives_the_certificate_before_its_issuers),
                TEST(each_failure_of_a_command_says_what_happened),
                TEST(a_poll_gets_only_a_cookie_that_its_command_has_printed),
                TEST(only_a_request_for_tls_reaches_the_command),
                TEST(only_listed_names_reach_the_command),
                TEST(a_request_of_the_daemon_names_the_profile_and_passes),
                TEST(a_request_for_a_wrong_issuer_says_what_to_edit),
                cmocka_unit_test(the_facts_name_the_host_only_for_an_issuer_that_wants_it),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
