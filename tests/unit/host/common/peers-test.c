/* Files with peers become one table of rules, and nothing else does. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "host/common/peers.h"
#include "host/common/private-ports.h"
#include "sdk/str.h"
#include "unit/host/host-fixture.h"

#define EMPTY "table inet millrace\ndelete table inet millrace\n"

static void assert_rules(const HostFixture *f, int n_ports, const char *rules) {
        _cleanup_error_ MrError err = {};
        _cleanup_buf_ MrBuf out = {};

        int r = peers_rules(f->root, &out, &err);
        if (r < 0)
                fail_msg("%s", err.message);
        assert_int_equal(r, n_ports);
        assert_string_equal(mr_buf_text(&out), rules);
}

static void no_peers_are_no_rules(void **state) {
        assert_rules(*state, 0, EMPTY);
        shell(*state, "mkdir -p etc/millrace/nodes/a-0 && touch etc/millrace/nodes/file");
        assert_rules(*state, 0, EMPTY);
}

static void nodes_share_a_table(void **state) {
        shell(*state,
              "mkdir -p etc/millrace/nodes/a-0 etc/millrace/nodes/a-1 && cd etc/millrace/nodes &&"
              "printf '9094 10.0.0.0/8\\n9094 2001:db8::/32\\n9094 10.1.0.0/16\\n' >a-0/peers &&"
              "printf '9104\\n' >a-1/peers");
        assert_rules(*state, 2,
                     EMPTY "table inet millrace {\n"
                           "\tset port-9094-ip {\n\t\ttype ipv4_addr\n\t\tflags interval\n"
                           "\t\tauto-merge\n\t\telements = { 10.0.0.0/8, 10.1.0.0/16 }\n\t}\n"
                           "\tset port-9094-ip6 {\n\t\ttype ipv6_addr\n\t\tflags interval\n"
                           "\t\tauto-merge\n\t\telements = { 2001:db8::/32 }\n\t}\n"
                           "\tchain input {\n\t\ttype filter hook input priority filter\n"
                           "\t\tiif \"lo\" accept\n"
                           "\t\ttcp dport 9094 ip saddr @port-9094-ip accept\n"
                           "\t\ttcp dport 9094 ip6 saddr @port-9094-ip6 accept\n"
                           "\t\ttcp dport 9094 reject with tcp reset\n"
                           "\t\ttcp dport 9104 reject with tcp reset\n\t}\n}\n");
}

static void private_ports_reject_other_accounts(void **state) {
        const HostFixture *f = *state;
        HostStep step = {.instance = "c-connect",
                         .owner = "KafkaConnect/default/c",
                         .content = "8083 10.0.0.2\n"};
        _cleanup_buf_ MrBuf out = {};

        assert_int_equal(host_private_ports_set(f->root, &step, NULL), 0);
        _cleanup_(mr_tree_freep) MrTree *files = host_private_ports_observe(f->root);
        assert_string_equal(mr_tree_get_string(mr_tree_get(files, "c-connect"), "owner"),
                            step.owner);
        assert_string_equal(mr_tree_get_string(mr_tree_get(files, "c-connect"), "content"),
                            step.content);
        shell(f, "mkdir -p etc/millrace/nodes/a-0 && printf '8093\\n8083 fd00::3\\n' "
                 ">etc/millrace/nodes/a-0/private-ports");
        assert_int_equal(peers_rules(f->root, &out, NULL), 3);
        assert_non_null(strstr(mr_buf_text(&out), "meta skuid 0 accept\n"));
        assert_non_null(strstr(mr_buf_text(&out),
                               "\t\toif \"lo\" tcp dport 8093 reject with tcp reset\n"
                               "\t\tip6 daddr fd00::3/128 tcp dport 8083 reject with tcp reset\n"
                               "\t\tip daddr 10.0.0.2/32 tcp dport 8083 reject with tcp reset\n"));

        step.content = NULL;
        assert_int_equal(host_private_ports_set(f->root, &step, NULL), 0);
        shell(f, "rm -r etc/millrace/nodes/a-0");
        assert_rules(f, 0, EMPTY);
}

static void a_port_for_root_rejects_before_any_account_is_accepted(void **state) {
        const HostFixture *f = *state;
        _cleanup_buf_ MrBuf out = {};

        shell(f, "mkdir -p etc/millrace/nodes/a-0 && echo 9999 root "
                 ">etc/millrace/nodes/a-0/private-ports");
        assert_int_equal(peers_rules(f->root, &out, NULL), 1);
        assert_non_null(
                strstr(mr_buf_text(&out),
                       "\t\toif \"lo\" tcp dport 9999 meta skuid != 0 reject with tcp reset\n"
                       "\t\tmeta skuid 0 accept\n"));
}

static void a_fence_closes_a_port_in_both_directions(void **state) {
        const HostFixture *f = *state;
        _cleanup_buf_ MrBuf out = {};

        shell(f, "mkdir -p etc/millrace/nodes/a-0 && echo '# none' >etc/millrace/nodes/a-0/fence");
        assert_rules(f, 0, EMPTY);
        shell(f, "printf '9090 10.0.0.3\\n9091 fd00::3\\n' >>etc/millrace/nodes/a-0/fence");
        assert_int_equal(peers_rules(f->root, &out, NULL), 2);
        assert_non_null(strstr(mr_buf_text(&out),
                               "hook input priority filter\n"
                               "\t\tip saddr 10.0.0.3/32 tcp dport 9090 reject with tcp reset\n"
                               "\t\tip6 saddr fd00::3/128 tcp dport 9091 reject with tcp reset\n"));
        assert_non_null(strstr(mr_buf_text(&out),
                               "hook output priority filter\n"
                               "\t\tip daddr 10.0.0.3/32 tcp dport 9090 reject with tcp reset\n"));
}

static void what_is_no_peer_is_no_rule(void **state) {
        static const struct {
                const char *line, *message;
        } cases[] = {
                {"0 10.0.0.0/8", "is not a port"},        {"x", "is not a port"},
                {"9094 10.0.0.0/33", "is not a network"}, {"9094 10.0.0.0/8 }", "is not a network"},
                {"9094 include", "is not a network"},     {"9094 ::/129", "is not a network"},
        };

        const HostFixture *f = *state;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *command =
                        mr_strf("mkdir -p etc/millrace/nodes/a-0 && printf '9093\\n%s\\n' "
                                ">etc/millrace/nodes/a-0/peers",
                                cases[i].line);
                _cleanup_error_ MrError err = {};
                _cleanup_buf_ MrBuf out = {};

                shell(f, "%s", command);
                assert_true(peers_rules(f->root, &out, &err) < 0);
                assert_non_null(strstr(err.message, cases[i].message));
                assert_int_equal(err.line, 2);
        }
}

/* As the kernel sends them: header, family, and the name of a table. */
typedef struct News {
        uint32_t size;
        uint16_t type, flags;
        uint32_t number, sender;
        uint8_t family, version;
        uint16_t resource, name_size, name_type;
        char name[12];
} News;

#define NFTABLES (10 << 8)

static News news(unsigned type, uint32_t sender, const char *table) {
        News one = {.size = sizeof(News),
                    .type = (uint16_t) (NFTABLES | type),
                    .sender = sender,
                    .family = 1,
                    .name_size = (uint16_t) (4 + strlen(table) + 1),
                    .name_type = 1};

        memcpy(one.name, table, strlen(table));
        return one;
}

static void what_others_do_to_the_table_is_seen(void **state _unused_) {
        enum { NEW_TABLE = 0, DELETE_TABLE = 2, DELETE_RULE = 8, GENERATION = 15 };
        News other = news(DELETE_TABLE, 7, "millrace"), ours = news(DELETE_TABLE, 3, "millrace"),
             stranger = news(DELETE_TABLE, 7, "filter"), longer = news(NEW_TABLE, 7, "millrace2"),
             rule = news(DELETE_RULE, 7, "millrace"), end = news(GENERATION, 7, "millrace"),
             ip = news(DELETE_TABLE, 7, "millrace"), elsewhere = news(DELETE_TABLE, 7, "millrace");

        ip.family = 2;
        elsewhere.type = 1 << 8; /* conntrack */
        assert_true(peers_are_touched(&other, sizeof(other), 3));
        assert_true(peers_are_touched(&rule, sizeof(rule), 3));
        assert_false(peers_are_touched(&ours, sizeof(ours), 3));
        assert_false(peers_are_touched(&stranger, sizeof(stranger), 3));
        assert_false(peers_are_touched(&longer, sizeof(longer), 3));
        assert_false(peers_are_touched(&end, sizeof(end), 3));
        assert_false(peers_are_touched(&ip, sizeof(ip), 3));
        assert_false(peers_are_touched(&elsewhere, sizeof(elsewhere), 3));

        const News several[] = {stranger, ours, other};
        assert_true(peers_are_touched(several, sizeof(several), 3));
        assert_false(peers_are_touched(several, 2 * sizeof(News), 3));
        for (size_t n = 0; n < sizeof(other); n++)
                assert_false(peers_are_touched(&other, n, 3));
        other.size = 0;
        assert_false(peers_are_touched(&other, sizeof(other), 3));
}

#define TEST(function)                                                                             \
        cmocka_unit_test_setup_teardown(function, host_fixture_begin, host_fixture_end)

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(no_peers_are_no_rules),
                TEST(nodes_share_a_table),
                TEST(private_ports_reject_other_accounts),
                TEST(a_port_for_root_rejects_before_any_account_is_accepted),
                TEST(a_fence_closes_a_port_in_both_directions),
                TEST(what_is_no_peer_is_no_rule),
                cmocka_unit_test(what_others_do_to_the_table_is_seen),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
