/* Who may connect to which port of a node. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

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

/* The file with them; "": there is none. */
static const char *peers(World *w) {
        _cleanup_error_ MrError err = {};

        if (w->platform->platform->lower(w->platform->platform, "default", w->parts, w->facts,
                                         w->out, &err) < 0)
                fail_msg("%s", err.message);
        const MrManifest *file = mr_manifests_find(w->out, "File", "default", "n/peers");
        return file ? file->payload : "";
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

static void pods_are_no_peers_on_a_host(void **state _unused_) {
        static const char *const words[] = {"10.0.0.0/8 pods", "pods"};

        for (size_t i = 0; i < MR_ELEMENTS(words); i++) {
                _cleanup_world_ w = world();
                add(&w, "a", 2000, words[i]);
                add(&w, "b", 2001, "10.0.0.0/8");
                assert_string_equal(peers(&w), "2001 10.0.0.0/8\n");
                assert_non_null(strstr(warning(&w), "any client may reach listener a"));
        }
}

static void without_a_packet_filter_that_is_told(void **state _unused_) {
        _cleanup_world_ w = world();

        mr_tree_set_bool(w.host, "packet_filter", false);
        facts_set_host(w.facts, w.host);
        add(&w, "a", 2000, "10.0.0.0/8");
        assert_string_equal(peers(&w), "2000 10.0.0.0/8\n");
        assert_non_null(strstr(warning(&w), "install the package nftables"));
}

static void add_private(World *w, const char *host) {
        w->host = mr_tree_free(w->host);
        assert_int_equal(mr_json_read(host, strlen(host), "host", &w->host, NULL), 0);
        facts_set_host(w->facts, w->host);
        mr_parts_add(w->parts, (MrPart){.kind = MR_PART_ENDPOINT,
                                        .endpoint = {.node = "n",
                                                     .name = "rest",
                                                     .port = 2000,
                                                     .is_external = true,
                                                     .is_guarded = true}});
}

static void a_port_without_a_listener_is_for_nodes_and_daemon(void **state _unused_) {
        static const struct {
                const char *host, *lines, *warning;
        } cases[] = {
                {"{\"addresses\": [\"10.0.0.1\"]}", "2000\n", ""},
                {"{\"machines\": {\"a\": {\"addresses\": [\"10.0.0.1\"]},"
                 "\"b\": {\"addresses\": [\"10.0.0.2\"], \"local\": true, \"drain\": true},"
                 "\"c\": {\"addresses\": [\"10.0.0.3\"], \"drain\": true}}}",
                 "2000 10.0.0.2\n2000 10.0.0.1\n", ""},
                {"{\"machines\": {\"a\": {\"addresses\": [\"10.0.0.1\"]}}}", "",
                 "any client may reach the port rest, because the daemon's address is not known; "
                 "add its host as a Host"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_world_ w = world();
                add_private(&w, cases[i].host);
                assert_string_equal(peers(&w), cases[i].lines);
                assert_string_equal(warning(&w), cases[i].warning);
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
static void more_networks_than_fit_are_not_enforced(void **state _unused_) {
        _cleanup_world_ w = world();
        _cleanup_buf_ MrBuf words = {};

        mr_buf_puts(&words, "2001::/16");
        for (int i = 1; i <= 300; i++)
                mr_buf_printf(&words, " !2001:%d::1/128", i);
        add(&w, "a", 2000, mr_buf_text(&words));
        assert_string_equal(peers(&w), "");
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
                cmocka_unit_test(pods_are_no_peers_on_a_host),
                cmocka_unit_test(without_a_packet_filter_that_is_told),
                cmocka_unit_test(a_port_without_a_listener_is_for_nodes_and_daemon),
                cmocka_unit_test(exceptions_are_what_is_left_without_them),
                cmocka_unit_test(more_networks_than_fit_are_not_enforced),
                cmocka_unit_test(peers_restart_nobody),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
