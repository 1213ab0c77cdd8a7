/* The order between ACLs and restarts: what the nodes get, what waits, and what people are told.
 * The last test plays commits while applications write; see commits/commits.h. */

#include "approvals.h"
#include "teams.h"

#include <sys/mman.h>
#include <unistd.h>

#include "commits/commits.h"
#include "io/documents.h"
#include "reconcile/before/before.h"
#include "sim/world/millctl.h"

#define KAFKA_KEY "Kafka/default/c"
#define TLS "authentication: {type: tls}"
#define MAY(topic) ACLS("{resource: {type: topic, name: " topic "}, operations: [Read]}")
#define OLD_RULES                                                                                  \
        "rules: [{type: allow, operation: Read, resource: topic, pattern: literal, name: old, "    \
        "host: '*'}]"
#define WITH_ACLS(more)                                                                            \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: c}\nspec:\n"          \
        "  kafka:\n" more "    version: 3.9.1\n    replicas: 2\n"                                  \
        "    jvmOptions: {\"-Xmx\": 512m}\n"                                                       \
        "    listeners: [{name: plain, port: 9092, type: internal, tls: false}]\n"                 \
        "    storage: {type: persistent-claim, size: 1Gi}\n"                                       \
        "  zookeeper: {replicas: 1, storage: {type: persistent-claim, size: 1Gi}}\n"
#define SIMPLE "    authorization: {type: simple}\n"
#define A_USER(name, spec)                                                                         \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: " name           \
        ", labels: {strimzi.io/cluster: c}}, spec: {" spec "}}\n"

static void authorize(Sim *sim, const char *authorization) {
        _cleanup_free_ char *patch = mr_strf("spec: {kafka: {authorization: %s}}", authorization);

        sim_patch(sim, "Kafka", "c", patch);
}

static void close_window(Sim *sim, bool is_closed) {
        annotate_cluster(sim, "millrace.io/roll-windows", is_closed ? "* * 2 29 2 ?" : NULL);
}

static const char *runs_with(Sim *sim, int broker, const char *key) {
        const SimNode *node = sim_node(sim, broker ? "c-kafka-1" : "c-kafka-0");

        return mr_tree_get_string(mr_tree_get(node->running, "settings"), key) ?: "";
}

static int count_with(Sim *sim, const char *key, const char *part) {
        return !!strstr(runs_with(sim, 0, key), part) + !!strstr(runs_with(sim, 1, key), part);
}

static int count_authorizers(Sim *sim) {
        return count_with(sim, "authorizer.class.name", "Authorizer");
}

static void await_authorizers(Sim *sim, int n) {
        for (int i = 0; i < 3000 && count_authorizers(sim) != n; i++)
                sim_run(sim, 20 * SIM_MSEC);
        assert_int_equal(count_authorizers(sim), n);
}

static const char *conditions(Sim *sim, const char *key) {
        return part_of(sim, key, "status.conditions");
}

/* Runs until `millctl wait` would return. Returns whether any broker had the text in super.users.
 */
static bool wait_sees(Sim *sim, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *status = NULL;
        bool has_seen = false;

        sim_run(sim, 100 * SIM_MSEC);
        for (int i = 0; i < 6000 && !slip_is_ready(status); i++) {
                sim_run(sim, 20 * SIM_MSEC);
                has_seen = has_seen || count_with(sim, "super.users", text) > 0;
                mr_tree_free(status);
                status = sim_status(sim, "Kafka", "c");
        }
        assert_true(slip_is_ready(status));
        assert_well(sim);
        return has_seen;
}

static void turn_off(Sim *sim) {
        authorize(sim, "null");
        (void) wait_sees(sim, "");
        pass_time(sim);
}

static char *json_of(MrTree *take_tree) {
        _cleanup_(mr_tree_freep) MrTree *tree = take_tree;
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return mr_buf_take(&text);
}

static char *review(Sim *sim, const char *old, const char *next) {
        _cleanup_documents_ Documents from = {}, to = {};
        _cleanup_(mr_tree_freep) MrTree *host = mr_tree_new_map();

        assert_int_equal(
                documents_read_text(sim->registry, old, strlen(old), "old", NULL, &from, NULL), 0);
        assert_int_equal(
                documents_read_text(sim->registry, next, strlen(next), "new", NULL, &to, NULL), 0);
        return json_of(before_plan(&(OfflineArgs){sim->registry,
                                                  plugins_find_platform(&sim->plugins, "hosts"),
                                                  to.items, to.n, .host = host},
                                   &(BeforeInput){from.items, from.n}, NULL));
}

/* --- ACLs go on */

static void the_plan_names_both_rolls_and_the_users_without_rules(void **state) {
        static const char old[] = WITH_ACLS("") A_USER("ann", SCRAM) A_USER("bob", TLS),
                          edit[] = WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")),
                          next[] = WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t"))
                                  A_USER("bob", TLS);
        Sim *sim = *state;

        sim_apply(sim, old);
        pass_time(sim);
        _cleanup_free_ char *live = json_of(sim_preview(sim, edit)),
                            *files = review(sim, old, next);
        for (const char *const *plan = (const char *[]){live, files, NULL}; *plan; plan++) {
                assert_has(*plan, "these users have no rules: User:CN=bob;");
                assert_has(*plan, "two rolls");
                assert_has(*plan, "KafkaUser/ann must arrive before Kafka/c");
                assert_has(*plan, "have all rights: User:ann\"");
        }
        assert_null(strstr(files, "\"unknown\""));
}

/* millctl sends so many resources in several requests, and the user is not in the last batch. */
static void the_plan_of_a_large_file_counts_every_user(void **state) {
        Sim *sim = *state;
        const int fd = memfd_create("edit", MFD_CLOEXEC);
        _cleanup_free_ char *line = mr_strf("plan -o json -f /proc/self/fd/%d", fd);
        _cleanup_buf_ MrBuf out = {};

        sim_apply(sim, WITH_ACLS("") A_USER("ann", SCRAM));
        pass_time(sim);
        dprintf(fd, "%s", WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")));
        for (int i = 0; i < 600; i++) {
                _cleanup_free_ char *name = mr_strf("t%d", i),
                                    *topic = tenant_yaml(TOPIC, name, "");
                dprintf(fd, "---\n%s", topic);
        }
        assert_int_equal(sim_millctl(sim, NULL, line, &out), 0);
        (void) close(fd);
        const char *rest = mr_buf_text(&out);
        assert_has(rest, "have all rights: User:ann\"");
        for (int i = 0; i < 600; i++) {
                _cleanup_free_ char *key = mr_strf("\"KafkaTopic/default/t%d\"", i);
                assert_non_null(rest = strstr(rest, key));
                assert_null(strstr(rest + 1, key));
        }
}

static void wait_returns_after_the_second_roll(void **state) {
        Sim *sim = *state;

        sim_apply(sim, WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")));
        assert_true(wait_sees(sim, "User:ann"));
        assert_int_equal(count_authorizers(sim), 2);
        assert_int_equal(count_with(sim, "super.users", "User:ann"), 0);
        assert_non_null(sim_entity(sim, "ACL", "User:ann"));
        assert_string_equal(stored(sim, "Kafka", "c", "spec.kafka.authorization"),
                            "{\"type\":\"simple\"}");
        sweep(sim);
        assert_null(strstr(conditions(sim, KAFKA_KEY), "AuthorizationBegins"));
        assert_string_equal(stored(sim, "Kafka", "c", "status.inForce.acls"), "");
        assert_at_rest(sim);
}

static void a_new_broker_of_the_same_commit_gets_the_whole_list(void **state) {
        Sim *sim = *state;

        sim_patch(sim, "Kafka", "c", "spec: {kafka: {replicas: 3, authorization: {type: simple}}}");
        put(sim, USER, "ann", SCRAM MAY("t"));
        sim->denied_kind = "ACL";
        sweep(sim);
        assert_has(text_at(sim_node(sim, "c-kafka-2")->running, "settings[\"super.users\"]"),
                   "User:ann");
}

static void users_whose_deletion_waits_get_their_rules(void **state) {
        Sim *sim = *state;

        for (char name[] = "a"; *name < 'f'; (*name)++)
                put(sim, USER, name, SCRAM MAY("t"));
        sweep(sim);
        sim->denied_kind = "ACL";
        authorize(sim, "{type: simple}");
        await_authorizers(sim, 1);
        for (char name[] = "a"; *name < 'f'; (*name)++)
                sim_delete(sim, USER, name);
        sim->denied_kind = NULL;
        sweep(sim);
        (void) wait_sees(sim, "");
        assert_int_equal(count_with(sim, "super.users", "User:a"), 0);
        assert_non_null(sim_entity(sim, "ACL", "User:a"));
        assert_true(sim_approve(sim, USER, "b", "DeleteInCluster"));
        sweep(sim);
        assert_null(sim_entity(sim, "ACL", "User:b"));
        assert_false(sim_is_stored(sim, USER, "b"));
}

static void no_event_names_a_user_that_gets_rules_in_the_same_commit(void **state) {
        Sim *sim = *state;

        put(sim, USER, "ann", SCRAM);
        sweep(sim);
        sim_apply(sim, WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")));
        assert_true(wait_sees(sim, "User:ann"));
        assert_false(is_told(sim, "AuthorizationBegins", "have no rules"));
}

static void the_list_is_fixed_and_stays_until_kafka_has_the_rules(void **state) {
        Sim *sim = *state;

        put(sim, USER, "ann", SCRAM MAY("t"));
        sim->denied_kind = "ACL";
        authorize(sim, "{type: simple}");
        await_authorizers(sim, 1);
        put(sim, USER, "later", SCRAM MAY("t"));
        sweep(sim);
        sim_write_status(sim, KAFKA_KEY, mr_tree_new_map());
        sim_crash(sim);
        sweep(sim);
        assert_int_equal(count_with(sim, "super.users", "User:ann"), count_authorizers(sim));
        assert_int_equal(count_with(sim, "super.users", "later"), 0);
        assert_has(conditions(sim, KAFKA_KEY), "have all rights: User:ann\"");
        assert_has(stored(sim, "Kafka", "c", "status.conditions[Reconciling].status"), "True");
        sim->denied_kind = NULL;
        sweep(sim);
        (void) wait_sees(sim, "");
        assert_int_equal(count_with(sim, "super.users", "User:ann"), 0);
}

static bool warns_of_refusal(Sim *sim, const char *user) {
        _cleanup_free_ char *plan = json_of(sim_preview(sim, user));

        return strstr(plan, "restarted brokers may refuse");
}

/* With ZooKeeper, that lasts only until the first broker is back. */
static void rules_of_the_first_roll_get_a_warning_in_their_own_plan(void **state) {
        static const char late[] = A_USER("late", SCRAM MAY("t"));
        Sim *sim = *state;

        sim_apply(sim, A_USER("ann", SCRAM MAY("t")) A_USER("late", SCRAM));
        sweep(sim);
        authorize(sim, "{type: simple}");
        for (int i = 0; i < 500 && !warns_of_refusal(sim, late); i++)
                sim_run(sim, 20 * SIM_MSEC);
        assert_false(warns_of_refusal(sim, A_USER("ann", SCRAM MAY("u"))));
        assert_true(warns_of_refusal(sim, late));
}

static void a_new_user_gets_its_credentials_when_brokers_limit_it(void **state) {
        Sim *sim = *state;

        close_window(sim, true);
        authorize(sim, "{type: simple}");
        sim_apply(sim, A_USER("ann", SCRAM MAY("t")));
        sweep(sim);
        assert_null(sim_entity(sim, "Password", "ann"));
        assert_has(conditions(sim, USER "/default/ann"), "gets its credentials after the roll");
        close_window(sim, false);
        (void) wait_sees(sim, "");
        sim_run(sim, 10 * SIM_SEC);
        assert_ready(sim, USER, "ann");
        assert_non_null(sim_entity(sim, "Password", "ann"));
}

static void refused_and_paused_users_do_not_delay_the_second_roll(void **state) {
        Sim *sim = *state;

        set_rules(sim, "{shop: {prefixes: [shop.]}}");
        apply(sim, USER "/shop/shop.a", SCRAM MAY("shop.t"));
        apply(sim, USER "/shop/admin", SCRAM MAY("shop.t"));
        apply(sim, USER "/shop/shop.greedy", SCRAM MAY("other"));
        apply(sim, USER "/default/invalid", SCRAM MAY("t"));
        write_resource(sim, USER "/default/paused", "strimzi.io/pause-reconciliation: 'true'",
                       SCRAM MAY("t"));
        sim->refuses = "User:invalid";
        sim->refusal = MR_INVALID;
        authorize(sim, "{type: simple}");
        await_authorizers(sim, 1);
        assert_int_equal(count_with(sim, "super.users", "User:invalid;User:paused;User:shop.a"), 1);
        assert_int_equal(count_with(sim, "super.users", "admin"), 0);
        assert_int_equal(count_with(sim, "super.users", "greedy"), 0);
        (void) wait_sees(sim, "");
        assert_int_equal(count_with(sim, "super.users", "User:paused"), 0);
        /* A team's user must not be a super user, but the list does not count. */
        assert_non_null(sim_entity(sim, "ACL", "User:shop.a"));
}

static void no_list_is_used_while_a_node_runs_an_authorizer(void **state) {
        Sim *sim = *state;

        authorize(sim, "{type: custom, authorizerClass: a.Authorizer}");
        put(sim, USER, "ann", SCRAM MAY("t"));
        assert_false(wait_sees(sim, "User:ann"));
        authorize(sim, "{type: simple, authorizerClass: null}");
        assert_false(wait_sees(sim, "User:ann"));
        authorize(sim, "null");
        await_authorizers(sim, 1);
        sim_run(sim, 300 * SIM_MSEC);
        put(sim, USER, "bob", SCRAM MAY("t"));
        authorize(sim, "{type: simple}");
        assert_false(wait_sees(sim, "User:bob"));
}

static void the_plan_names_users_that_do_not_fit_the_list(void **state) {
        Sim *sim = *state;

        for (int i = 0; i < 140; i++) {
                _cleanup_free_ char *key = mr_strf(USER "/default/u%d", i),
                                    *name = mr_strf("millrace.io/username: z%03d%01000d", i, 0);
                write_resource(sim, key, name, "authentication: {type: tls-external}" MAY("t"));
        }
        write_resource(sim, USER "/default/two", "millrace.io/username: 'a;User:evil'",
                       "authentication: {type: tls-external}" MAY("t"));
        pass_time(sim);
        _cleanup_free_ char *plan = json_of(sim_preview(sim, WITH_ACLS(SIMPLE)));
        assert_has(plan, "not all temporary super users fit");
        assert_has(plan, "their ACLs: User:a;User:evil, User:z129");
        assert_true(strlen(plan) < 20000);
        authorize(sim, "{type: simple}");
        assert_false(wait_sees(sim, "evil"));
}

static void acls_of_an_earlier_time_are_named(void **state) {
        Sim *sim = *state;

        sim_put_entity(sim, "ACL", "User:*", tree_of(OLD_RULES));
        sim_put_entity(sim, "ACL", "User:old", tree_of(OLD_RULES));
        sim_apply(sim, WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")));
        (void) wait_sees(sim, "");
        assert_has(conditions(sim, KAFKA_KEY), "no KafkaUser asks for: User:*, User:old;");
        assert_at_rest(sim);
        mr_tree_remove(mr_tree_get(sim->entities, "ACL"), "User:old");
        sweep(sim);
        assert_has(conditions(sim, KAFKA_KEY), "no KafkaUser asks for: User:*;");
        annotate_cluster(sim, "millrace.io/ignored-users", "[*]");
        assert_null(strstr(conditions(sim, KAFKA_KEY), "AuthorizationBegins"));
        assert_non_null(sim_entity(sim, "ACL", "User:*"));
}

/* --- rules are removed */

static void make_super_user(Sim *sim, const char *spec) {
        authorize(sim, "{superUsers: [root]}");
        apply(sim, USER "/default/ann", SCRAM MAY("t"));
        authorize(sim, "{superUsers: [root, ann]}");
        apply(sim, USER "/default/ann", spec);
        assert_has(in_kafka(sim, "ACL", "User:ann", "rules"), "\"name\":\"t\"");
        assert_has(conditions(sim, USER "/default/ann"), "stay until all nodes have restarted");
        assert_ready(sim, USER, "ann");
}

static void removed_rules_stay_only_while_a_node_lacks_the_super_user(void **state) {
        Sim *sim = *state;

        close_window(sim, true);
        make_super_user(sim, SCRAM MAY("other"));
        assert_has(in_kafka(sim, "ACL", "User:ann", "rules"), "other");
        authorize(sim, "{superUsers: [root, bob]}");
        pass_time(sim);
        assert_null(strstr(in_kafka(sim, "ACL", "User:ann", "rules"), "\"name\":\"t\""));
        make_super_user(sim, SCRAM);
        remove_resource(sim, USER "/default/ann");
        assert_null(sim_entity(sim, "ACL", "User:ann"));
        make_super_user(sim, SCRAM);
        close_window(sim, false);
        pass_time(sim);
        assert_null(sim_entity(sim, "ACL", "User:ann"));
        assert_null(strstr(conditions(sim, USER "/default/ann"), "RightsWaitForRoll"));
}

static void a_lenient_spec_keeps_no_right_that_it_would_not_give(void **state) {
        Sim *sim = *state;

        apply(sim, USER "/default/ann",
              SCRAM ACLS("{resource: {type: topic, name: t}, operations: [Read, Write]}, "
                         "{resource: {type: topic, name: open}, operations: [Read]}"));
        close_window(sim, true);
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {config: {allow.everyone.if.no.acl.found: true}}}");
        apply(sim, USER "/default/ann", SCRAM MAY("t"));
        assert_has(in_kafka(sim, "ACL", "User:ann", "rules"), "\"name\":\"open\"");
        assert_null(strstr(in_kafka(sim, "ACL", "User:ann", "rules"), "Write"));
}

static void plans_say_that_removed_rules_stay(void **state) {
        static const char old[] = WITH_ACLS(SIMPLE) A_USER("ann", SCRAM MAY("t")),
                          next[] = WITH_ACLS("") A_USER("ann", SCRAM);
        Sim *sim = *state;

        sim_apply(sim, old);
        (void) wait_sees(sim, "");
        _cleanup_free_ char *live = json_of(sim_preview(sim, next)),
                            *files = review(sim, old, next);
        assert_has(live, "stay until all nodes have restarted without an authorizer");
        assert_has(files, "stay until all nodes have restarted without an authorizer");
        assert_has(live, "Kafka/c must arrive before KafkaUser/ann");
        assert_has(files, "Kafka/c must arrive before KafkaUser/ann");
        assert_null(strstr(live, "ACL User:ann"));
}

static void a_super_user_is_taken_out_when_kafka_has_its_rules(void **state) {
        Sim *sim = *state;

        sim->denied_kind = "ACL";
        authorize(sim, "{superUsers: []}");
        put(sim, USER, "root", SCRAM MAY("t"));
        sweep(sim);
        assert_int_equal(count_with(sim, "super.users", "User:root"), 2);
        assert_has(conditions(sim, KAFKA_KEY), "keep all rights until the nodes have restarted");
        _cleanup_free_ char *plan = json_of(sim_plan(sim, "Kafka", "c"));
        assert_has(plan, "the ACLs of User:root are written first");
        sim->denied_kind = NULL;
        sweep(sim);
        assert_int_equal(count_with(sim, "super.users", "User:root"), 0);
}

/* --- ACLs are off */

static void former_acls_go_before_the_last_broker_enforces_them(void **state) {
        static const char *const gone[] = {"User:CN=deleted", "User:CN=again", "User:CN=living"};
        Sim *sim = *state;

        sim_apply(sim, A_USER("deleted", TLS MAY("t")) A_USER("again", TLS MAY("t"))
                               A_USER("living", TLS MAY("t")) A_USER("heir", TLS MAY("t"))
                                       A_USER("declined", TLS MAY("t")));
        pass_time(sim);
        turn_off(sim);
        sim_patch(sim, USER, "declined", ANNOTATION("millrace.io/confirm-deletion", "false"));
        for (const char *const *name =
                     (const char *[]){"deleted", "again", "heir", "declined", NULL};
             *name; name++) {
                sim_delete(sim, USER, *name);
                pass_time(sim);
                assert_false(sim_is_stored(sim, USER, *name));
        }
        sim_apply(sim, A_USER("again", TLS) A_USER("living", TLS) A_USER("heir", TLS MAY("new")));
        pass_time(sim);
        assert_ready(sim, USER, "living");
        assert_int_equal(mr_tree_size(mr_tree_get(sim->entities, "ACL")), 5);
        sim_crash(sim);
        pass_time(sim);
        sim->denied_kind = "ACL";
        authorize(sim, "{type: simple}");
        sweep(sim);
        assert_int_equal(count_authorizers(sim), 1);
        sim->denied_kind = NULL;
        assert_true(sim_approve(sim, USER, "heir", "RevokedCertificate"));
        await_authorizers(sim, 2);
        for (size_t i = 0; i < MR_ELEMENTS(gone); i++)
                assert_null(sim_entity(sim, "ACL", gone[i]));
        assert_string_equal(in_kafka(sim, "ACL", "User:CN=heir", "rules[0].name"), "new");
        assert_non_null(sim_entity(sim, "ACL", "User:CN=declined"));
        (void) wait_sees(sim, "");
        assert_string_equal(stored(sim, "Kafka", "c", "status.inForce.acls.toRemove"), "");
}

static void the_record_survives_a_crash_at_any_moment(void **state) {
        Sim *sim = *state;
        char name[8];

        for (int i = 0; i < 8; i++) {
                (void) snprintf(name, sizeof(name), "u%d", i);
                put(sim, USER, name, TLS MAY("t"));
        }
        pass_time(sim);
        turn_off(sim);
        for (int i = 0; i < 8; i++) {
                (void) snprintf(name, sizeof(name), "u%d", i);
                sim_delete(sim, USER, name);
                sim_run(sim, (uint64_t) i * 200 * SIM_MSEC);
                sim_crash(sim);
                pass_time(sim);
                assert_false(sim_is_stored(sim, USER, name));
        }
        assert_int_equal(mr_tree_size(mr_tree_get(sim->entities, "ACL")), 8);
        authorize(sim, "{type: simple}");
        (void) wait_sees(sim, "");
        assert_int_equal(mr_tree_size(mr_tree_get(sim->entities, "ACL")), 0);
}

static char *deletion_of(Sim *sim, const char *name) {
        _cleanup_free_ char *line = mr_strf("delete --dry-run kafkauser %s", name);
        _cleanup_buf_ MrBuf out = {};

        assert_int_equal(sim_millctl(sim, NULL, line, &out), 0);
        return mr_buf_take(&out);
}

static void delete_says_when_a_certificate_keeps_its_rights(void **state) {
        Sim *sim = *state;

        sim_apply(sim, A_USER("ann", TLS MAY("t")) A_USER("bob", SCRAM MAY("t")));
        pass_time(sim);
        _cleanup_free_ char *with_acls = deletion_of(sim, "ann");
        assert_has(with_acls, "clients lose the credentials or rights of ann");
        turn_off(sim);
        _cleanup_free_ char *without = deletion_of(sim, "ann"), *password = deletion_of(sim, "bob");
        assert_has(without, "its certificate keeps all rights until the cluster uses ACLs");
        assert_null(strstr(without, "or rights of"));
        assert_has(password, "clients lose the credentials or rights of bob");
}

static void delete_says_how_to_leave_the_wait_for_an_approval(void **state) {
        _cleanup_buf_ MrBuf out = {};
        Sim *sim = *state;

        for (char name[] = "a"; *name < 'g'; (*name)++)
                put(sim, USER, name, SCRAM);
        sweep(sim);
        assert_int_not_equal(
                sim_millctl(sim, NULL, "delete kafkauser a b c d e f --timeout 10s", &out), 0);
        assert_has(mr_buf_text(&out), "--no-wait ends the wait");
}

/* --- with applications */

#define ON(cluster) cluster " 9092=main/plain 9093=secure/tls 9094=login/scram "
#define LENIENT ON("hosts-dual") "acls=on everyone=true "

static void applications_notice_no_change_of_acls(void **state _unused_) {
        static const char *const cases[] = {
                ON("hosts-dual") "ann=scram/orders bob=tls; commit acls=on bob=tls/orders",
                ON("hosts-zookeeper") "ann=scram/orders; commit acls=on",
                ON("pods-dual") "ann=scram/orders; commit acls=on & starts 1 & commit acls=- & "
                                "commit acls=on",
                ON("hosts-static") "acls=on ann=scram/orders bob=tls/orders; commit super=ann "
                                   "ann=scram/deny; commit acls=- bob=tls; commit acls=on super=-",
                ON("hosts-dual") "acls=on bob=tls/orders; commit acls=-; commit bob=-; commit "
                                 "acls=on",
                ON("hosts-dual") "acls=on ann=scram/orders; commit everyone=true ann=scram",
                ON("hosts-dual") "acls=on bob=tls; commit super=bob bob=tls/deny; commit super=-",
                LENIENT "ann=scram/write; commit ann=- everyone=-",
                LENIENT "ann=scram/write; commit ann=scram/pairs everyone=-",
                LENIENT "ann=scram bob=tls; commit everyone=- super=ann bob=tls/orders",
                LENIENT "ann=scram bob=tls; commit super=ann bob=tls/prefix",
        };
        size_t n_failed = 0;

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++)
                n_failed += !commits_pass(cases[i], (SlipOptions){1});
        assert_int_equal(n_failed, 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TEST(the_plan_names_both_rolls_and_the_users_without_rules),
                TEST(the_plan_of_a_large_file_counts_every_user),
                TEST(wait_returns_after_the_second_roll),
                TEST(a_new_broker_of_the_same_commit_gets_the_whole_list),
                TEST(users_whose_deletion_waits_get_their_rules),
                TEST(no_event_names_a_user_that_gets_rules_in_the_same_commit),
                TEST(the_list_is_fixed_and_stays_until_kafka_has_the_rules),
                TEST(rules_of_the_first_roll_get_a_warning_in_their_own_plan),
                TEST(a_new_user_gets_its_credentials_when_brokers_limit_it),
                TENANT_TEST(a_lenient_spec_keeps_no_right_that_it_would_not_give),
                TENANT_TEST(delete_says_how_to_leave_the_wait_for_an_approval),
                TEST(refused_and_paused_users_do_not_delay_the_second_roll),
                TEST(no_list_is_used_while_a_node_runs_an_authorizer),
                TEST(the_plan_names_users_that_do_not_fit_the_list),
                TEST(acls_of_an_earlier_time_are_named),
                TENANT_TEST(removed_rules_stay_only_while_a_node_lacks_the_super_user),
                TEST(plans_say_that_removed_rules_stay),
                TENANT_TEST(a_super_user_is_taken_out_when_kafka_has_its_rules),
                TENANT_TEST(former_acls_go_before_the_last_broker_enforces_them),
                TENANT_TEST(the_record_survives_a_crash_at_any_moment),
                TENANT_TEST(delete_says_when_a_certificate_keeps_its_rights),
                cmocka_unit_test(applications_notice_no_change_of_acls),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
