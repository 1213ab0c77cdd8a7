/* Certificates that end: they are renewed before, in the windows for it, and a cluster whose daemon
 * came too late gets up again. MILLRACE_SIM_TEST=NAME runs one of the tests. */

#include <inttypes.h>

#include "base/clock.h"
#include "reconcile/grace.h"
#include "sim/world/clocks.h"
#include "sim/world/tls.h"
#include "tls-cluster.h"

#define HOUR (3600 * SIM_SEC)
#define DAY (24 * HOUR)

/* The host sleeps, and wakes up for a while every few hours. */
static void pass(Sim *sim, uint64_t usec, uint64_t nap) {
        for (uint64_t end = sim->now + usec; sim->now < end && !sim->violation;) {
                sim->now += nap;
                sim_tls_check(sim);
                sim_run(sim, 60 * SIM_SEC);
                (void) sim_settle(sim, 600);
        }
        sim_tls_check(sim);
        assert_well(sim);
}

#define SHORT(policy)                                                                              \
        "  clusterCa: {validityDays: 6, renewalDays: 2, certificateExpirationPolicy: " policy      \
        "}\n  clientsCa: {validityDays: 4, renewalDays: 1, certificateExpirationPolicy: " policy   \
        "}\n"

static void check_short_lives(const char *yaml, const char *authority) {
        _cleanup_(sim_freep) Sim *sim = begin(yaml);

        pass(sim, 9 * DAY, 7 * HOUR);
        settle(sim);
        _cleanup_free_ char *pem = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *name = common_name(pem);
        assert_string_equal(name, authority);
        sim_check_settled(sim);
        assert_well(sim);
}

static void short_lives_renewed_with_zookeeper(void **state _unused_) {
        check_short_lives(WITH_ZOOKEEPER(SHORT("renew-certificate")), "cluster-ca v0");
}

/* Clients have a week here, which is more than a certificate lives: it is cut short in time. */
static void short_lives_replaced_with_zookeeper(void **state _unused_) {
        check_short_lives(WITH_ZOOKEEPER_AND("", SHORT("replace-key")), "cluster-ca v2");
}

static void short_lives_renewed_without_zookeeper(void **state _unused_) {
        check_short_lives(WITHOUT_ZOOKEEPER(SHORT("renew-certificate")), "cluster-ca v0");
}

static void short_lives_replaced_without_zookeeper(void **state _unused_) {
        check_short_lives(WITHOUT_ZOOKEEPER_AND("", SHORT("replace-key")), "cluster-ca v2");
}

/* --- windows for what is due */

#define DUE                                                                                        \
        "  clusterCa: {validityDays: 6, renewalDays: 3, certificateExpirationPolicy: replace-key}" \
        "\n  clientsCa: {validityDays: 6, renewalDays: 3}\n"
#define FROM_THREE_TO_SIX "  maintenanceTimeWindows: ['* * 3-5 ? * *']\n"

static bool is_in_window(void) {
        int64_t hour = now_realtime_sec() / 3600 % 24;

        return hour >= 3 && hour < 6;
}

/* What renewals change: certificates, and processes that have read them once and for all. */
static char *renewed(Sim *sim) {
        static const char *const values[][2] = {
                {"c-cluster-ca-cert", "ca.crt"},
                {"c-clients-ca-cert", "ca.crt"},
                {"c-kafka-0", "c-kafka-0.crt"},
                {"c-zookeeper-2", "c-zookeeper-2.crt"},
                {"u", "user.crt"},
        };
        _cleanup_buf_ MrBuf all = {};

        for (size_t i = 0; i < MR_ELEMENTS(values); i++) {
                _cleanup_free_ char *value = value_of(sim, values[i][0], values[i][1]);
                assert_non_null(value);
                mr_buf_puts(&all, value);
        }
        _cleanup_free_ char *members = processes(sim, "zookeeper");
        mr_buf_puts(&all, members);
        return mr_buf_take(&all);
}

static bool is_told_to_wait(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(status, 0, &text);
        return strstr(mr_buf_text(&text),
                      "it is renewed in the next window of spec.maintenanceTime");
}

static void what_is_due_waits_for_its_window(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITH_ZOOKEEPER(DUE FROM_THREE_TO_SIX));
        size_t n_renewals = 0, n_waits = 0;

        for (uint64_t end = sim->now + 9 * DAY; sim->now < end;) {
                _cleanup_free_ char *before = renewed(sim);
                sim->now += 2 * HOUR;
                bool may = is_in_window();
                pass(sim, 1, 0);
                _cleanup_free_ char *after = renewed(sim);
                bool has = !mr_streq(before, after);
                n_renewals += has;
                n_waits += is_told_to_wait(sim);
                if (has && !may && !is_in_window())
                        fail_msg("something was renewed at %" PRId64 " o'clock\n%s",
                                 now_realtime_sec() / 3600 % 24, mr_buf_text(&sim->trace));
                assert_false(may && is_in_window() && is_told_to_wait(sim));
        }
        assert_true(n_renewals >= 2);
        assert_true(n_waits >= 2);
        _cleanup_free_ char *pem = value_of(sim, "c-cluster-ca-cert", "ca.crt"),
                            *name = common_name(pem);
        assert_string_not_equal(name, "cluster-ca v0");
        sim_check_settled(sim);
}

static void a_window_delays_a_renewal_for_half_of_its_time(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(WITHOUT_ZOOKEEPER(DUE "  maintenanceTimeWindows: ['* * * ? * * 2199']\n"));
        _cleanup_free_ char *before = value_of(sim, "u", "user.crt");

        for (int i = 0; i < 2; i++) {
                sim->now += i == 0 ? 4 * DAY : 13 * HOUR;
                sim_run(sim, 1800 * SIM_SEC);
                _cleanup_free_ char *after = value_of(sim, "u", "user.crt");
                assert_int_equal(mr_streq(before, after), i == 0);
                assert_int_equal(is_told_to_wait(sim), i == 0);
        }
        pass(sim, 3 * DAY, DAY);
}

/* --- certificates that end while they are in use */

#define COMBINED WITHOUT_ZOOKEEPER(SHORT("renew-certificate"))

/* Nodes that were held while what they use was renewed, until it has ended. */
static Sim *begin_ended(const char *yaml, const char *const *held) {
        Sim *sim = begin(yaml);

        sim->checks_trust = false;
        sim->refuses_ended = true;
        for (size_t i = 0; held[i]; i++)
                sim_hold(sim, held[i], "a test");
        for (int i = 0; i < 14 && !sim->violation; i++) {
                sim->now += 12 * HOUR;
                sim_run(sim, 120 * SIM_SEC);
        }
        for (size_t i = 0; i < sim->n_nodes; i++) {
                bool is_held = false;
                for (size_t k = 0; held[k]; k++)
                        is_held = is_held || mr_streq(held[k], sim->nodes[i]->instance);
                assert_int_equal(sim_tls_is_shut(sim, sim->nodes[i]), is_held);
        }
        return sim;
}

static void check_all_are_well(Sim *sim) {
        settle(sim);
        for (size_t i = 0; i < sim->n_nodes; i++) {
                assert_false(sim_tls_is_shut(sim, sim->nodes[i]));
                assert_true(sim->nodes[i]->has_caught_up);
        }
        sim_check_settled(sim);
        assert_well(sim);
}

/* The leader keeps its followers, and whoever comes anew is refused by nobody but itself. */
static void a_leader_nobody_can_follow_restarts(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin_ended(COMBINED, (const char *const[]){"c-p-0", NULL});
        SimNode *late = sim_node(sim, "c-p-1");
        int pid = sim_node(sim, "c-p-0")->pid;

        sim_node_restart(sim, late, SIM_SEC);
        sim_run(sim, 60 * SIM_SEC);
        assert_int_equal(late->state, SIM_RUNNING);
        assert_false(late->has_caught_up);
        sim_release(sim, "c-p-0");
        check_all_are_well(sim);
        assert_int_not_equal(sim_node(sim, "c-p-0")->pid, pid);
}

/* Not even the daemon can ask anybody how the cluster is. */
static void check_all_ended(const char *yaml, const char *const *all) {
        _cleanup_(sim_freep) Sim *sim = begin_ended(yaml, all);
        int pids[SIM_NODES_MAX] = {};
        size_t n = 0;

        (void) count_starts(sim, pids);
        for (size_t i = 0; all[i]; i++)
                sim_release(sim, all[i]);
        for (int i = 0; i < 600 && n < 3; i++) {
                sim_run(sim, SIM_SEC);
                n += count_starts(sim, pids);
        }
        assert_int_equal(n, 3);
        check_all_are_well(sim);
        assert_int_equal(count_starts(sim, pids), 0);
}

static void all_certificates_have_ended(void **state _unused_) {
        check_all_ended(COMBINED, (const char *const[]){"c-p-0", "c-p-1", "c-p-2", NULL});
}

static void all_certificates_of_an_ensemble_have_ended(void **state _unused_) {
        check_all_ended(
                WITH_ZOOKEEPER(SHORT("renew-certificate")),
                (const char *const[]){"c-zookeeper-0", "c-zookeeper-1", "c-zookeeper-2", NULL});
}

/* The daemon was away for so long that everything has ended: nobody can tell brokers to read their
 * files again, so they restart, too; each node once. */
static void everything_has_ended_with_zookeeper(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITH_ZOOKEEPER(SHORT("renew-certificate")));
        int pids[SIM_NODES_MAX] = {};
        size_t n = 0;

        sim->checks_trust = false;
        sim->refuses_ended = true;
        (void) count_starts(sim, pids);
        sim->now += 7 * DAY;
        sim_crash(sim);
        for (size_t i = 0; i < sim->n_nodes; i++)
                assert_true(sim_tls_is_shut(sim, sim->nodes[i]));
        for (int i = 0; i < 900 && n < 6 && !sim->violation; i++) {
                sim_run(sim, SIM_SEC);
                n += count_starts(sim, pids);
        }
        assert_int_equal(n, 6);
        check_all_are_well(sim);
        assert_int_equal(count_starts(sim, pids), 0);
}

/* It may have ended only by a wrong clock. */
static void an_ended_authority_keeps_its_key(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(WITHOUT_ZOOKEEPER_AND(GRACE("wait"), SHORT("replace-key")));

        sim->checks_trust = false;
        sim->refuses_ended = true;
        sim->now += 7 * DAY;
        sim_crash(sim);
        sim_run(sim, 60 * SIM_SEC);
        check_all_are_well(sim);
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v0");
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
}

static void a_key_that_is_due_by_a_jump_waits_for_a_day(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER(DUE));

        sim_clocks.daemon = sim_clocks.world = 4 * 86400;
        pass(sim, 20 * HOUR, 10 * HOUR);
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v0");
        pass(sim, 16 * HOUR, 16 * HOUR);
        sim_clocks = (SimClocks){};
        assert_authority(sim, "c-cluster-ca-cert", "cluster-ca v1");
}

static void a_jump_does_not_end_the_time_that_clients_have(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER_AND("", DUE));

        pass(sim, 73 * HOUR, 73 * HOUR);
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
        sim_clocks.daemon = sim_clocks.world = 2 * 86400;
        pass(sim, HOUR, HOUR);
        sim_clocks = (SimClocks){};
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 2);
}

/* Lets the certificates of the nodes become due while one is held, and says if it loaded a new one.
 */
static bool is_renewed(Sim *sim, const char *name) {
        const SimNode *node = sim_node(sim, name);
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(node->loaded);
        int pid = node->pid;

        sim_host_changed(sim);
        sim_run(sim, 10 * SIM_SEC);
        sim->now += 5 * DAY;
        sim_run(sim, 600 * SIM_SEC);
        assert_int_equal(node->pid, pid);
        assert_well(sim);
        return !mr_tree_equal(node->loaded, before);
}

#define SIX_DAYS "  clusterCa: {validityDays: 6, renewalDays: 2}\n"

static void a_held_broker_reloads_its_certificate(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITH_ZOOKEEPER(SIX_DAYS));

        sim_hold(sim, "c-kafka-1", "a test");
        assert_true(is_renewed(sim, "c-kafka-1"));
}

static void so_does_a_masked_broker(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITH_ZOOKEEPER(SIX_DAYS));

        sim->host_facts = "{\"masked\": [\"c-kafka-1\"]}";
        assert_true(is_renewed(sim, "c-kafka-1"));
}

static void a_held_node_that_must_restart_for_it_waits(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER(SIX_DAYS));

        sim_hold(sim, "c-p-1", "a test");
        assert_false(is_renewed(sim, "c-p-1"));
        int pid = sim_node(sim, "c-p-1")->pid;
        sim_release(sim, "c-p-1");
        settle(sim);
        assert_int_not_equal(sim_node(sim, "c-p-1")->pid, pid);
}

/* Like pass(), for a cluster that never comes to rest. */
static void pass_days(Sim *sim, int n) {
        for (int i = 0; i < n; i += 3) {
                sim->now += 3 * DAY;
                sim_tls_check(sim);
                sim_run(sim, 40 * SIM_SEC);
                assert_well(sim);
        }
}

static void pause_an_upgrade_for_five_weeks(const char *yaml) {
        _cleanup_(sim_freep) Sim *sim = begin(yaml);
        _cleanup_free_ char *before = processes(sim, "kafka");

        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/procedure: pause}}\n"
                  "spec: {kafka: {version: 4.4.0}}");
        pass_days(sim, 15);
        _cleanup_free_ char *meanwhile = processes(sim, "kafka");
        assert_string_equal(meanwhile, before);
        pass_days(sim, 21);
}

#define THIRTY_DAYS(policy)                                                                        \
        "  clusterCa: {validityDays: 30, renewalDays: 15, certificateExpirationPolicy: " policy    \
        "}\n"

static void a_forgotten_pause_lets_no_certificate_expire(void **state _unused_) {
        pause_an_upgrade_for_five_weeks(WITHOUT_ZOOKEEPER(THIRTY_DAYS("renew-certificate")));
        pause_an_upgrade_for_five_weeks(WITHOUT_ZOOKEEPER(THIRTY_DAYS("replace-key")));
}

/* --- waits that outlast the certificates */

/* They are due after 8 days, and overdue after 10. */
#define TWELVE_DAYS(policy)                                                                        \
        "  clusterCa: {validityDays: 12, renewalDays: 4, certificateExpirationPolicy: " policy "}" \
        "\n"
#define KRAFT_12 WITHOUT_ZOOKEEPER(TWELVE_DAYS("renew-certificate"))
#define NEVER "metadata: {annotations: {millrace.io/roll-windows: '* * * ? * * 2199'}}\n"
#define EDIT "config: {log.cleaner.enable: false}"
#define LISTENER(more)                                                                             \
        "{name: tls, port: 9093, type: internal, tls: true, authentication: {type: tls}" more "}"
#define LATE_LISTENER                                                                              \
        "listeners: [" LISTENER("") ", {name: late, port: 9094, type: internal, tls: true, "       \
                                    "configuration: {brokerCertChainAndKey: {secretName: late, "   \
                                    "certificate: crt, key: key}}}]"
#define NEW_HOST(host)                                                                             \
        "listeners: [" LISTENER(", configuration: {brokers: [{broker: 0, advertisedHost: " host    \
                                "}]}") "]"

static const char *warning(Sim *sim) {
        static char text[1024];
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        const MrTree *found =
                mr_tree_element(mr_tree_get(status, "conditions"), "reason", "CertificateRenewal");

        (void) snprintf(text, sizeof(text), "%s", mr_tree_get_string(found, "message") ?: "");
        return text;
}

static void assert_warns(Sim *sim, const char *words) {
        if (!strstr(warning(sim), words))
                fail_msg("the warning \"%s\" lacks \"%s\"", warning(sim), words);
}

/* Returns how many nodes start meanwhile. No two are down at once. */
static size_t wait_hours(Sim *sim, uint64_t hours) {
        int pids[SIM_NODES_MAX] = {};
        size_t n = 0;

        (void) count_starts(sim, pids);
        sim->now += hours * HOUR;
        sim_tls_check(sim);
        sim_kick(sim);
        for (int i = 0; i < 160; i++) {
                size_t n_down = 0;
                sim_run(sim, SIM_SEC / 4);
                n += count_starts(sim, pids);
                for (size_t k = 0; k < sim->n_nodes; k++)
                        n_down += sim->nodes[k]->state != SIM_RUNNING;
                assert_true(n_down <= 1);
        }
        assert_well(sim);
        return n;
}

/* What each process was started with, and the options in its file. */
static char *configurations(const Sim *sim) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < sim->n_nodes; i++) {
                _cleanup_(mr_tree_freep) MrTree *running = mr_tree_copy(sim->nodes[i]->running);
                mr_tree_remove(mr_tree_get(running, "settings"), "millrace.note.certificates");
                mr_json_write(running, 0, &text);
        }
        for (size_t i = 0; i < mr_tree_size(sim->contents); i++)
                if (mr_ends_with(mr_tree_key(sim->contents, i), "/server.properties"))
                        mr_buf_puts(&text, mr_tree_string(mr_tree_at(sim->contents, i)));
        return mr_buf_take(&text);
}

/* Three nodes restart for their certificates: once for each of two renewals. */
static void outlast(Sim *sim, const char *patch) {
        _cleanup_free_ char *before = configurations(sim);

        sim_patch(sim, "Kafka", "c", patch);
        assert_int_equal(wait_hours(sim, 0), 0);
        assert_string_equal(warning(sim), "");
        assert_int_equal(wait_hours(sim, 8 * 24 + 1), 0);
        assert_warns(sim, "it restarts for that by 20");
        sim_crash(sim);
        assert_int_equal(wait_hours(sim, 46), 0);
        assert_int_equal(wait_hours(sim, 2), 3);
        assert_string_equal(warning(sim), "");
        sim_crash(sim);
        assert_int_equal(wait_hours(sim, 7 * 24), 0);
        assert_int_equal(wait_hours(sim, 2 * 24), 3);
        assert_int_equal(wait_hours(sim, 3 * 24), 0);
        _cleanup_free_ char *after = configurations(sim);
        assert_string_equal(after, before);
}

static void check_wait(const char *yaml, const char *patch) {
        _cleanup_(sim_freep) Sim *sim = begin(yaml);

        outlast(sim, patch);
        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {millrace.io/roll-windows: always}}\n"
                  "spec: {kafka: {logging: null, listeners: [" LISTENER("") "]}}");
        settle(sim);
        sim_check_settled(sim);
}

static void a_missing_secret_lets_no_certificate_expire(void **state _unused_) {
        check_wait(KRAFT_12, "spec: {kafka: {" LATE_LISTENER "}}");
}

static void nor_does_a_closed_window(void **state _unused_) {
        check_wait(KRAFT_12, NEVER "spec: {kafka: {" EDIT "}}");
}

static void nor_does_a_closed_window_with_zookeeper(void **state _unused_) {
        check_wait(WITH_ZOOKEEPER(TWELVE_DAYS("renew-certificate")),
                   NEVER "spec: {kafka: {" EDIT "}, zookeeper: {config: {maxClientCnxns: 77}}}");
}

static void nor_does_a_missing_release(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        mr_tree_set_string(mr_tree_element(sim->distributions, "version", "4.4.0"), "version",
                           "4.0.0");
        sim_host_changed(sim);
        outlast(sim, "spec: {kafka: {version: 4.4.0}}");
}

static void nor_does_a_missing_config_map(void **state _unused_) {
        check_wait(KRAFT_12, "spec: {kafka: {logging: {type: external, valueFrom: "
                             "{configMapKeyRef: {name: late, key: k}}}}}");
}

static void nor_does_an_unusable_secret(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_apply(sim, "apiVersion: v1\nkind: Secret\nmetadata: {name: late}\n"
                       "stringData: {crt: a, key: b}\n");
        outlast(sim, "spec: {kafka: {" LATE_LISTENER "}}");
}

static void a_renewal_alone_needs_no_second_restart(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_patch(sim, "Kafka", "c", NEVER);
        assert_int_equal(wait_hours(sim, 9 * 24), 0);
        assert_int_equal(wait_hours(sim, 25), 3);
        sim_check_settled(sim);
}

static void two_closed_windows_share_one_deadline(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_patch(sim, "Kafka", "c",
                  NEVER "spec: {maintenanceTimeWindows: ['* * * ? * * 2199'], kafka: {" EDIT "}}");
        assert_int_equal(wait_hours(sim, 9 * 24), 0);
        assert_warns(sim, "or else at 20");
        assert_int_equal(wait_hours(sim, 25), 3);
        assert_int_equal(wait_hours(sim, 3 * 24), 0);
}

static void a_new_key_of_the_ca_outlasts_a_wait(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER(TWELVE_DAYS("replace-key")));

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {" LATE_LISTENER "}}");
        for (int day = 0; day < 15; day++)
                (void) wait_hours(sim, 24);
        _cleanup_free_ char *name =
                common_name(mr_tree_get_string(sim_node(sim, "c-p-0")->loaded, "cluster-ca.crt"));
        assert_string_equal(name, "cluster-ca v1");
        assert_int_equal(bundled(sim, "cluster-ca.crt"), 1);
}

static bool proves(Sim *sim, const char *node, const char *name) {
        _cleanup_free_ char *file = mr_strf("%s.pem", node);

        return sim_tls_has_name(mr_tree_get_string(sim_node(sim, node)->loaded, file), name);
}

static void check_advertised_name(const char *yaml, const char *node) {
        _cleanup_(sim_freep) Sim *sim = begin(yaml);

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {" NEW_HOST("old.example.org") "}}");
        settle(sim);
        sim_patch(sim, "Kafka", "c", NEVER "spec: {kafka: {" NEW_HOST("new.example.org") "}}");
        for (int day = 0; day < 14; day++) {
                (void) wait_hours(sim, 24);
                assert_true(proves(sim, node, "old.example.org"));
        }
}

static void a_node_keeps_the_name_that_it_still_advertises(void **state _unused_) {
        check_advertised_name(KRAFT_12, "c-p-0");
        check_advertised_name(WITH_ZOOKEEPER(TWELVE_DAYS("renew-certificate")), "c-kafka-0");
}

static void a_hold_still_holds_and_the_status_warns(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_hold(sim, "c-p-1", "a test");
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {" LATE_LISTENER "}}");
        assert_int_equal(wait_hours(sim, 11 * 24), 2);
        assert_warns(sim, "c-p-1 has not loaded its new c-p-1.pem; it cannot restart for that: it "
                          "is held");
        sim_release(sim, "c-p-1");
        assert_int_equal(wait_hours(sim, 0), 1);
}

static void so_does_a_pause(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_patch(sim, "Kafka", "c",
                  "metadata: {annotations: {strimzi.io/pause-reconciliation: 'true'}}");
        assert_int_equal(wait_hours(sim, 11 * 24), 0);
        assert_warns(sim, "is due, and is not renewed");
}

#define UNPLANNABLE "spec: {roles: [broker]}"

static void assert_warns_of_end(Sim *sim, const char *pem) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        assert_int_equal(certificate_facts_read(pem, &facts, NULL), 0);
        assert_warns(sim, "none is renewed until the error");
        assert_warns(sim, grace_time(arena, facts.not_after));
}

static void a_node_on_a_silent_disk_does_not_restart_for_its_certificate(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        mr_tree_set(mr_tree_get(sim->instances, "c-p-1"), "start_faults",
                    mr_json_parse("[{\"message\": \"thaw it\", \"silent\": true}]"));
        sim_host_changed(sim);
        assert_int_equal(wait_hours(sim, 11 * 24), 0);
        assert_warns(sim, "its restart is overdue");
}

static void a_node_that_seems_unable_to_start_restarts_last(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        mr_tree_set(mr_tree_get(sim->instances, "c-p-1"), "start_faults",
                    mr_json_parse("[{\"message\": \"run chown\"}]"));
        sim_host_changed(sim);
        assert_int_equal(wait_hours(sim, 10 * 24 + 2), 2);
        assert_warns(sim, "it cannot restart for that: run chown");
        assert_int_equal(wait_hours(sim, 24), 1);
}

static void a_spec_without_a_plan_warns_of_the_date(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim =
                begin(WITHOUT_ZOOKEEPER("  clusterCa: {validityDays: 40}\n"));
        _cleanup_free_ char *pem = value_of(sim, "c-cluster-ca-cert", "ca.crt");

        sim_patch(sim, "KafkaNodePool", "p", UNPLANNABLE);
        (void) wait_hours(sim, 9 * 24);
        assert_string_equal(warning(sim), "");
        sim_crash(sim);
        sim->now += 2 * DAY;
        sim_run(sim, 600 * SIM_SEC);
        assert_warns_of_end(sim, pem);
        sim_patch(sim, "KafkaNodePool", "p", "spec: {roles: [controller, broker]}");
        settle(sim);
        assert_string_equal(warning(sim), "");
}

static void that_date_is_of_the_certificate_that_a_node_still_has(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);
        _cleanup_free_ char *pem = value_of(sim, "c-p-0", "c-p-0.crt");

        sim_patch(sim, "Kafka", "c", NEVER);
        assert_int_equal(wait_hours(sim, 9 * 24), 0);
        sim_patch(sim, "KafkaNodePool", "p", UNPLANNABLE);
        (void) wait_hours(sim, 0);
        assert_warns_of_end(sim, pem);
}

/* As on Kubernetes, where a new daemon stores the refused spec with this mark. */
static void so_does_a_refused_spec_that_stands_in(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);
        _cleanup_free_ char *pem = value_of(sim, "c-cluster-ca-cert", "ca.crt");

        sim_patch(sim, "Kafka", "c", "metadata: {annotations: {millrace.io/refused: 'true'}}");
        (void) wait_hours(sim, 0);
        assert_warns_of_end(sim, pem);
}

static void a_wrong_clock_ends_no_wait(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);

        sim_patch(sim, "Kafka", "c", NEVER "spec: {kafka: {" EDIT "}}");
        assert_int_equal(wait_hours(sim, 9 * 24), 0);
        sim_clocks.daemon = 2 * 86400;
        size_t n = wait_hours(sim, 0);
        sim_clocks.world = sim_clocks.daemon;
        n += wait_hours(sim, 0);
        sim_clocks = (SimClocks){};
        assert_int_equal(n, 0);
}

static void forget_notes(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++) {
                const MrTree *unit =
                        mr_tree_get(mr_tree_get(sim->instances, sim->nodes[i]->instance), "unit");
                mr_tree_remove(mr_tree_get(unit, "settings"), "millrace.note.certificates");
                mr_tree_remove(mr_tree_get(sim->nodes[i]->running, "settings"),
                               "millrace.note.certificates");
        }
        sim_host_changed(sim);
        sim_crash(sim);
}

static void nodes_of_an_earlier_release_follow_the_same_rule(void **state _unused_) {
        for (int waits_already = 0; waits_already < 2; waits_already++) {
                _cleanup_(sim_freep) Sim *sim = begin(KRAFT_12);
                if (waits_already)
                        sim_patch(sim, "Kafka", "c", NEVER "spec: {kafka: {" EDIT "}}");
                forget_notes(sim);
                assert_int_equal(wait_hours(sim, 0), 0);
                sim_patch(sim, "Kafka", "c", NEVER "spec: {kafka: {" EDIT "}}");
                assert_int_equal(wait_hours(sim, 8 * 24 + 1), 0);
                assert_int_equal(wait_hours(sim, 46), 0);
                assert_int_equal(wait_hours(sim, 3), 3);
                assert_int_equal(wait_hours(sim, 3 * 24), 0);
        }
}

/* --- certificates of earlier releases */

#define NAME "all.example.org"

static MrPlatformOps usual;

static int lower_as_0_5(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                        const MrFacts *facts, MrManifests *ret, MrError *err) {
        PART_EACH (part, parts, MR_PART_CERTIFICATE)
                for (size_t i = 0; i < part->certificate.names.n; i++)
                        if (mr_streq(part->certificate.names.items[i], NAME))
                                part->certificate.names.items[i] = NAME ".";
        return usual.lower(ops, ns, parts, facts, ret, err);
}

static bool has_name(Sim *sim, const char *name) {
        _cleanup_free_ char *pem = value_of(sim, "c-p-0", "c-p-0.crt");
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        assert_int_equal(certificate_facts_read(pem, &facts, NULL), 0);
        return certificate_facts_has_name(&facts, name);
}

static void a_name_without_its_last_dot_waits_for_the_renewal(void **state _unused_) {
        _cleanup_(sim_freep) Sim *sim = begin(WITHOUT_ZOOKEEPER(""));

        usual = sim->ops;
        sim->ops.lower = lower_as_0_5;
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {listeners: [{name: tls, port: 9093, type: internal, tls: true, "
                  "configuration: {bootstrap: {alternativeNames: [" NAME ".]}}}]}}");
        settle(sim);
        sim->ops.lower = usual.lower;
        sim_crash(sim);
        settle(sim);
        assert_true(has_name(sim, NAME ".") && !has_name(sim, NAME));
        sim_apply(sim, ASK("c-p-0", "force-renew", "true"));
        settle(sim);
        assert_true(has_name(sim, NAME ".") && has_name(sim, NAME));
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(short_lives_renewed_with_zookeeper),
                cmocka_unit_test(short_lives_replaced_with_zookeeper),
                cmocka_unit_test(short_lives_renewed_without_zookeeper),
                cmocka_unit_test(short_lives_replaced_without_zookeeper),
                cmocka_unit_test(what_is_due_waits_for_its_window),
                cmocka_unit_test(a_window_delays_a_renewal_for_half_of_its_time),
                cmocka_unit_test(a_leader_nobody_can_follow_restarts),
                cmocka_unit_test(all_certificates_have_ended),
                cmocka_unit_test(all_certificates_of_an_ensemble_have_ended),
                cmocka_unit_test(everything_has_ended_with_zookeeper),
                cmocka_unit_test(an_ended_authority_keeps_its_key),
                cmocka_unit_test(a_key_that_is_due_by_a_jump_waits_for_a_day),
                cmocka_unit_test(a_jump_does_not_end_the_time_that_clients_have),
                cmocka_unit_test(a_held_broker_reloads_its_certificate),
                cmocka_unit_test(a_held_node_that_must_restart_for_it_waits),
                cmocka_unit_test(so_does_a_masked_broker),
                cmocka_unit_test(a_name_without_its_last_dot_waits_for_the_renewal),
                cmocka_unit_test(a_forgotten_pause_lets_no_certificate_expire),
                cmocka_unit_test(a_missing_secret_lets_no_certificate_expire),
                cmocka_unit_test(nor_does_a_closed_window),
                cmocka_unit_test(nor_does_a_closed_window_with_zookeeper),
                cmocka_unit_test(nor_does_a_missing_release),
                cmocka_unit_test(nor_does_a_missing_config_map),
                cmocka_unit_test(nor_does_an_unusable_secret),
                cmocka_unit_test(a_renewal_alone_needs_no_second_restart),
                cmocka_unit_test(two_closed_windows_share_one_deadline),
                cmocka_unit_test(a_new_key_of_the_ca_outlasts_a_wait),
                cmocka_unit_test(a_node_keeps_the_name_that_it_still_advertises),
                cmocka_unit_test(a_hold_still_holds_and_the_status_warns),
                cmocka_unit_test(so_does_a_pause),
                cmocka_unit_test(a_node_that_seems_unable_to_start_restarts_last),
                cmocka_unit_test(a_node_on_a_silent_disk_does_not_restart_for_its_certificate),
                cmocka_unit_test(a_spec_without_a_plan_warns_of_the_date),
                cmocka_unit_test(that_date_is_of_the_certificate_that_a_node_still_has),
                cmocka_unit_test(so_does_a_refused_spec_that_stands_in),
                cmocka_unit_test(a_wrong_clock_ends_no_wait),
                cmocka_unit_test(nodes_of_an_earlier_release_follow_the_same_rule),
        };

        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return cmocka_run_group_tests(tests, NULL, NULL);
}
