/* Who may connect to which port of a node. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "internal/observed.h"
#include "internal/peers.h"
#include "model/facts.h"
#include "str.h"
#include "unit/platforms/platform-world.h"

typedef struct World {
        const MrPlugin *platform;
        MrParts *parts;
        MrFacts *facts;
        MrManifests *out;
        MrTree *host;
} World;

static void world_done(World *w) {
        mr_parts_free(w->parts);
        facts_free(w->facts);
        mr_manifests_free(w->out);
        mr_tree_free(w->host);
}
#define _cleanup_world_ _cleanup_(world_done) World

static World world(void) {
        static const char host[] = "{\"packet_filter\": true}";
        World w = {
                .platform = platform_load("rhel-baremetal"),
                .parts = mr_parts_new(),
                .facts = facts_new(1, "rhel-baremetal"),
                .out = mr_manifests_new(),
        };

        assert_int_equal(mr_json_read(host, strlen(host), "host", &w.host, NULL), 0);
        facts_set_host(w.facts, w.host);
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_WORKLOAD,
                                       .workload = {.node = "n",
                                                    .role = "fish",
                                                    .group = "c-fish",
                                                    .software = "fish",
                                                    .version = "1",
                                                    .main_class = "a.Main"}});
        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ENDPOINT,
                                       .endpoint = {.node = "n", .name = "inner", .port = 1000}});
        return w;
}

/* Peers are separated by blanks; NULL means everybody. */
static void add(World *w, const char *name, int64_t port, const char *peers) {
        MrEndpoint endpoint = {.node = "n", .name = name, .listener = name, .port = port};
        MrArena *arena = mr_parts_arena(w->parts);
        char *state = NULL, *copy = mr_arena_strdup(arena, peers);

        endpoint.is_external = true;
        endpoint.is_guarded = peers != NULL;
        for (char *word = copy ? strtok_r(copy, " ", &state) : NULL; word;
             word = strtok_r(NULL, " ", &state))
                if (mr_streq(word, "pods"))
                        endpoint.has_other_peers = true;
                else
                        mr_strings_add(arena, &endpoint.peers, word);
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_ENDPOINT, .endpoint = endpoint});
}

/* "": there is no such object. */
static const char *payload(const World *w, const char *kind, const char *name) {
        const MrManifest *found = mr_manifests_find(w->out, kind, "default", name);

        return found ? found->payload : "";
}

static const char *peers(World *w) {
        _cleanup_error_ MrError err = {};

        if (w->platform->platform->lower(w->platform->platform, "default", w->parts, w->facts,
                                         w->out, &err) < 0)
                fail_msg("%s", err.message);
        return payload(w, "File", "n/peers");
}

static const char *admitted(const World *w) {
        return mr_pairs_get(mr_manifests_admitted(w->out), "a");
}

static void set_host(World *w, const char *host) {
        w->host = mr_tree_free(w->host);
        assert_int_equal(mr_json_read(host, strlen(host), "host", &w->host, NULL), 0);
        facts_set_host(w->facts, w->host);
}

static const char *warning(const World *w) {
        const char *reason, *message;

        for (size_t i = 0; i < mr_manifests_warnings(w->out); i++) {
                mr_manifests_warning_at(w->out, i, &reason, &message);
                if (mr_streq(reason, "PeersNotEnforced"))
                        return message;
        }
        return "";
}

static void without_peers_everybody_may_connect(void **state _unused_) {
        _cleanup_world_ w = world();

        add(&w, "a", 2000, NULL);
        assert_string_equal(peers(&w), "");
        assert_string_equal(warning(&w), "");
}

static void each_listener_has_its_own(void **state _unused_) {
        _cleanup_world_ w = world();

        add(&w, "a", 2000, "10.0.0.0/8 ::/0");
        add(&w, "open", 2001, NULL);
        add(&w, "b", 2002, "10.1.0.0/16");
        assert_string_equal(peers(&w), "2000 10.0.0.0/8\n2000 ::/0\n2002 10.1.0.0/16\n");
        assert_string_equal(warning(&w), "");
}

static void a_selector_admits_nobody(void **state _unused_) {
        _cleanup_world_ w = world();

        add(&w, "a", 2000, "10.0.0.0/8 pods");
        add(&w, "b", 2001, "pods");
        assert_string_equal(peers(&w), "2000 10.0.0.0/8\n2001\n");
        assert_string_equal(admitted(&w), "only loopback, 10.0.0.0/8");
        assert_string_equal(warning(&w), "");
}

static void all_hosts_are_admitted_beside_the_networks(void **state _unused_) {
        _cleanup_world_ w = world();

        set_host(&w, "{\"machines\": {\"a\": {\"addresses\": [\"10.0.0.1\", \"fd00::1\", \"bad\"]},"
                     "\"b\": {\"addresses\": [\"10.0.0.2\"], \"address\": \"192.0.2.2\", "
                     "\"local\": true},"
                     "\"c\": {\"addresses\": [\"10.0.0.3\"], \"offline\": \"silent\"},"
                     "\"d\": {\"addresses\": [\"10.0.0.4\"], \"offline\": \"lost\", "
                     "\"replaced_by\": \"a\"}}}");
        add(&w, "a", 1, MR_PEER_MACHINES " 172.16.0.0/12");
        assert_string_equal(peers(&w),
                            "1 10.0.0.1\n1 fd00::1\n1 10.0.0.2\n1 192.0.2.2\n1 10.0.0.3\n"
                            "1 172.16.0.0/12\n");
        assert_string_equal(admitted(&w),
                            "only loopback, the control host, every Host, 172.16.0.0/12");
}

/* b has the address of the reinstalled c. The host e has returned before its nodes have left. */
static void only_the_own_addresses_of_a_replaced_host_are_fenced(void **state _unused_) {
        _cleanup_world_ w = world();

        mr_parts_add(w.parts, (MrPart){.kind = MR_PART_WORKLOAD,
                                       .workload = {.node = "v",
                                                    .role = "fish",
                                                    .group = "c-fish",
                                                    .software = "fish",
                                                    .version = "1",
                                                    .main_class = "a.Main",
                                                    .votes = true}});
        set_host(&w,
                 "{\"machines\": {\"a\": {\"addresses\": [\"172.17.0.1\"], \"replaces\": \"d\"},"
                 "\"b\": {\"addresses\": [\"10.0.0.3\"], \"replaces\": \"c\"},"
                 "\"c\": {\"addresses\": [\"10.0.0.3\"], \"replaced_by\": \"b\"},"
                 "\"d\": {\"addresses\": [\"10.0.0.4\", \"172.17.0.1\"], \"replaced_by\": \"a\"},"
                 "\"e\": {\"addresses\": [\"10.0.0.5\"], \"replaced_by\": \"a\", \"nodes\": "
                 "{\"x/y\": {}}}}}");
        add(&w, "clients", 2000, NULL);
        (void) peers(&w);
        assert_string_equal(payload(&w, "File", "v/fence"), "# replaced hosts\n1000 10.0.0.4\n");
        assert_string_equal(payload(&w, "File", "n/fence"), "");
}

static void a_new_node_waits_for_a_packet_filter(void **state _unused_) {
        static const struct {
                const char *peers;
                bool waits;
        } cases[] = {{MR_PEER_MACHINES, true},
                     {"0.0.0.0/0 !10.0.0.0/8", true},
                     {MR_PEER_MACHINES " 0.0.0.0/0", false},
                     {NULL, false}};

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = world();
                set_host(&w, "{\"packet_filter\": false}");
                add(&w, "a", 2000, cases[i].peers);
                peers(&w);
                const char *pending = mr_manifests_node_at(w.out, 0)->pending;
                assert_int_equal(!!strstr(pending ?: "", "install the package nftables"),
                                 cases[i].waits);
        }
}

static void an_existing_node_without_a_packet_filter_gets_a_warning(void **state _unused_) {
        _cleanup_(mr_tree_freep)
                MrTree *settings = mr_tree_new_map(),
                       *node = mr_node_write(&(MrObservedNode){
                               .fact = {.state = MR_NODE_RUNNING, .applied = settings}});
        _cleanup_world_ w = world();

        set_host(&w, "{\"packet_filter\": false}");
        facts_add_node(w.facts, "n", node);
        add(&w, "a", 2000, "10.0.0.0/8");
        assert_string_equal(peers(&w), "2000 10.0.0.0/8\n");
        assert_null(mr_manifests_node_at(w.out, 0)->pending);
        assert_non_null(strstr(warning(&w), "install the package nftables"));
        assert_string_equal(admitted(&w), "any address");
}

#define THREE_HOSTS(more)                                                                          \
        "{\"machines\": {\"a\": {\"addresses\": [\"10.0.0.1\"]},"                                  \
        "\"b\": {\"addresses\": [\"10.0.0.2\"], \"local\": true, \"drain\": true" more "},"        \
        "\"c\": {\"addresses\": [\"10.0.0.3\"], \"drain\": true}}}"

static void a_port_without_a_listener_is_for_nodes_daemon_and_root(void **state _unused_) {
        static const struct {
                const char *host, *word, *lines, *on_own_host, *on_control_host;
        } cases[] = {
                {"{\"addresses\": [\"10.0.0.1\"]}", NULL, "2000\n", "2000\n", ""},
                {THREE_HOSTS(", \"private_ports\": {}"), NULL, "2000 10.0.0.2\n2000 10.0.0.1\n",
                 "2000\n", "2000 10.0.0.1\n"},
                {THREE_HOSTS(", \"private_ports\": {}"), MR_PEER_OWN_MACHINES,
                 "2000 10.0.0.2\n2000 10.0.0.1\n", "", ""},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = world();
                MrEndpoint rest = {.node = "n",
                                   .name = "rest",
                                   .port = 2000,
                                   .is_external = true,
                                   .is_guarded = true};
                set_host(&w, cases[i].host);
                if (cases[i].word)
                        mr_strings_add(mr_parts_arena(w.parts), &rest.peers, cases[i].word);
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ENDPOINT, .endpoint = rest});
                assert_string_equal(peers(&w), cases[i].lines);
                assert_string_equal(payload(&w, "File", "n/private-ports"), cases[i].on_own_host);
                assert_string_equal(payload(&w, "PrivatePorts", "c-fish on b"),
                                    cases[i].on_control_host);
        }
}

static void a_guarded_port_on_loopback_is_for_root(void **state _unused_) {
        static const char *const hosts[] = {
                "{\"packet_filter\": true}",
                "{\"machines\": {\"a\": {\"addresses\": [\"10.0.0.1\"], \"packet_filter\": true}}}",
        };

        for (size_t i = 0; i < MR_ELEMENTS(hosts); i++) {
                _cleanup_world_ w = world();
                MrEndpoint port = {.node = "n",
                                   .name = "a",
                                   .port = 2000,
                                   .is_aside = true,
                                   .loopback_only = true,
                                   .is_guarded = true};
                set_host(&w, hosts[i]);
                mr_parts_add(w.parts, (MrPart){.kind = MR_PART_ENDPOINT, .endpoint = port});
                assert_string_equal(peers(&w), "2000\n");
                assert_string_equal(payload(&w, "File", "n/private-ports"), "2000 root\n");
                assert_null(strstr(payload(&w, "File", "n/ports"), "2000"));
                assert_string_equal(admitted(&w), "only root on its host");
        }
}

static void exceptions_are_what_is_left_without_them(void **state _unused_) {
        static const struct {
                const char *peers, *lines;
        } cases[] = {
                {"10.0.0.0/8 !10.128.0.0/9", "1 10.0.0.0/9\n"},
                {"10.0.0.0/8 !10.64.0.0/10 !10.255.0.0/16 192.168.0.0/16",
                 "1 10.0.0.0/10\n1 10.128.0.0/10\n1 10.192.0.0/11\n1 10.224.0.0/12\n"
                 "1 10.240.0.0/13\n1 10.248.0.0/14\n1 10.252.0.0/15\n1 10.254.0.0/16\n"
                 "1 192.168.0.0/16\n"},
                {"10.9.8.7/30 !10.9.8.5/32", "1 10.9.8.4/32\n1 10.9.8.6/31\n"},
                {"2001:db8::/32 !2001:db8:8000::/33 !10.0.0.0/8", "1 2001:db8::/33\n"},
                /* Of one peer alone: another may have what it leaves out. */
                {"10.0.0.0/8 !10.128.0.0/9 10.200.0.0/16", "1 10.0.0.0/9\n1 10.200.0.0/16\n"},
                {"10.0.0.0/8 !11.0.0.0/8", "1 10.0.0.0/8\n"},
                {"10.0.0.0/8 !10.0.0.0/8", "1\n"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = world();
                add(&w, "a", 1, cases[i].peers);
                assert_string_equal(peers(&w), cases[i].lines);
                assert_string_equal(warning(&w), "");
        }
}

/* Each exception of one address cuts an IPv6 network into a hundred. */
static void more_networks_than_fit_admit_no_stranger(void **state _unused_) {
        _cleanup_world_ w = world();
        _cleanup_buf_ MrBuf words = {};

        mr_buf_puts(&words, "2001::/16");
        for (int i = 1; i <= 300; i++)
                mr_buf_printf(&words, " !2001:%d::1/128", i);
        add(&w, "a", 2000, mr_buf_text(&words));
        assert_true(mr_starts_with(peers(&w), "2000 2001::/32\n"));
        assert_non_null(strstr(warning(&w), "up to 20000 networks"));
}

static void peers_restart_nobody(void **state _unused_) {
        _cleanup_world_ w = world(), other = world();

        add(&w, "a", 2000, NULL);
        add(&other, "a", 2000, "10.0.0.0/8");
        assert_string_not_equal(peers(&w), peers(&other));
        assert_string_equal(mr_manifests_node_at(w.out, 0)->fingerprint,
                            mr_manifests_node_at(other.out, 0)->fingerprint);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(without_peers_everybody_may_connect),
                cmocka_unit_test(each_listener_has_its_own),
                cmocka_unit_test(a_selector_admits_nobody),
                cmocka_unit_test(all_hosts_are_admitted_beside_the_networks),
                cmocka_unit_test(only_the_own_addresses_of_a_replaced_host_are_fenced),
                cmocka_unit_test(a_new_node_waits_for_a_packet_filter),
                cmocka_unit_test(an_existing_node_without_a_packet_filter_gets_a_warning),
                cmocka_unit_test(a_port_without_a_listener_is_for_nodes_daemon_and_root),
                cmocka_unit_test(a_guarded_port_on_loopback_is_for_root),
                cmocka_unit_test(exceptions_are_what_is_left_without_them),
                cmocka_unit_test(more_networks_than_fit_admit_no_stranger),
                cmocka_unit_test(peers_restart_nobody),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
