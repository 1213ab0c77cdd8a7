/* Two teams write and delete random resources. No ACL in Kafka may then reach a foreign name. The
 * oracle is a table of names with their owners, and the matching of Kafka's StandardAuthorizer.
 * MILLRACE_SIM_SEED draws other resources. */

#include "teams.h"

#define STEPS 2000
#define DRAW(list) ((list)[sim_random(sim, MR_ELEMENTS(list))])
#define RULES                                                                                      \
        "{shop: {prefixes: [shop.], topics: [orders], groups: [old], users: [legacy], reads: "     \
        "[pay-bills], streams: [shop.app-], transactionalIds: [till], maxPartitions: 6}, pay: "    \
        "{prefixes: [pay-], groupOptions: true}}"

static const struct Name {
        const char *name, *topic, *group, *transaction; /* and the team that has it as each */
} names[] = {
        {"shop.", "shop", "shop", "shop"},
        {"shop.a", "shop", "shop", "shop"},
        {"shop.app", "shop", "shop", "shop"},
        {"shop.app-", "shop", "shop", "shop"},
        {"shop.app-log", "shop", "shop", "shop"},
        {"pay-", "pay", "pay", "pay"},
        {"pay-bills", "pay", "pay", "pay"},
        {"pay-bills2", "pay", "pay", "pay"},
        {"orders", "shop"},
        {"old", NULL, "shop"},
        {"till", NULL, NULL, "shop"},
        {"till2"},
        {"orders2"},
        {"older"},
        {"legacy"},
        {"shop"},
        {"shopping"},
        {"shop_a"},
        {"Shop.a"},
        {"p"},
        {"*"},
        {"__consumer_offsets"},
        {"kafka-cluster"},
};

static const MrPair users[] = {
        {"shop.a", "shop"}, {"CN=shop.a", "shop"}, {"legacy", "shop"},
        {"pay-a", "pay"},   {"CN=pay-a", "pay"},   {"root"},
        {"admin"},          {"CN=shop.a,O=x"},     {"legacy2"},
        {"CN=CN=shop.a"},
};

static const char *const operations[] = {
        "Read",  "Write",        "Describe",      "DescribeConfigs", "Create", "Delete",
        "Alter", "AlterConfigs", "ClusterAction", "IdempotentWrite", "All"};

static const char *team_of_user(const char *name) {
        for (size_t i = 0; i < MR_ELEMENTS(users); i++)
                if (mr_streq(users[i].key, name) && users[i].value)
                        return users[i].value;
        fail_msg("Kafka has the user %s, which is of no team", name);
        return "";
}

static bool kafka_matches(const MrTree *rule, const char *name) {
        const char *own = mr_tree_get_string(rule, "name");

        return mr_streq(mr_tree_get_string(rule, "pattern"), "prefix")
                       ? mr_starts_with(name, own)
                       : mr_streq(own, name) || mr_streq(own, "*");
}

static bool is_granted(const char *team, const char *operation, const char *type,
                       const struct Name *name) {
        _cleanup_free_ char *request = mr_strf("%s %s %s %s", team, operation, type, name->name);
        const char *owner = mr_streq(type, "topic")   ? name->topic
                            : mr_streq(type, "group") ? name->group
                                                      : name->transaction;
        const bool manages_group = mr_matches(request, "(.* Delete|pay AlterConfigs) group .*");

        return (mr_streq(owner, team) &&
                (mr_is_among(operation, operations, 4) || manages_group)) ||
               mr_matches(
                       request,
                       "shop (Read|Describe|DescribeConfigs) topic pay-bills|shop (Create|Delete) "
                       "topic shop.app-(log)?|.* IdempotentWrite cluster kafka-cluster");
}

/* Returns how many rights it has checked. */
static size_t check_rules(const char *user, const MrTree *rules) {
        const char *team = team_of_user(user);
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(rules) * MR_ELEMENTS(names); i++) {
                const MrTree *rule = mr_tree_at(rules, i / MR_ELEMENTS(names));
                const struct Name *name = &names[i % MR_ELEMENTS(names)];
                const char *operation = mr_tree_get_string(rule, "operation"),
                           *type = mr_tree_get_string(rule, "resource");
                if (mr_streq(mr_tree_get_string(rule, "type"), "deny") ||
                    !kafka_matches(rule, name->name))
                        continue;
                if (!is_granted(team, operation, type, name))
                        fail_msg("%s may %s the %s %s", user, operation, type, name->name);
                n++;
        }
        return n;
}

static size_t check_kafka(Sim *sim) {
        const MrTree *acls = mr_tree_get(sim->entities, "ACL"),
                     *passwords = mr_tree_get(sim->entities, "Password");
        int64_t partitions = 0;
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(acls); i++)
                n += check_rules(mr_tree_key(acls, i) + strlen("User:"),
                                 mr_tree_get(mr_tree_at(acls, i), "rules"));
        for (size_t i = 0; i < mr_tree_size(passwords); i++)
                assert_string_equal(mr_tree_get_string(mr_tree_at(passwords, i), "password"),
                                    team_of_user(mr_tree_key(passwords, i)));
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                const MrTree *topic = sim_entity(sim, "Topic", names[i].name);
                if (topic)
                        assert_string_equal(text_at(topic, "config.writer"), names[i].topic ?: "");
                if (mr_streq(names[i].topic, "shop"))
                        partitions += mr_tree_get_int(topic, "partitions", 0);
        }
        assert_in_range(partitions, 0, 6);
        assert_non_null(sim_entity(sim, "Topic", "shopping"));
        return n;
}

/* Most draws are near to what is allowed. */
static size_t draw_place(Sim *sim, size_t n_usual, size_t n) {
        return sim_random(sim, sim_chance(sim, 60) ? n_usual : n);
}

static char *draw_user(Sim *sim) {
        static const char *const types[] = {"topic", "topic",           "topic",  "group",
                                            "group", "transactionalId", "cluster"};
        _cleanup_buf_ MrBuf spec = {};

        mr_buf_puts(&spec,
                    "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: "
                    "{name: s, key: k}}}}, authorization: {type: simple, acls: [");
        do {
                mr_buf_printf(&spec, "{type: %s, ", sim_chance(sim, 10) ? "deny" : "allow");
                mr_buf_printf(&spec, "operations: [%s], ",
                              operations[draw_place(sim, 2, MR_ELEMENTS(operations))]);
                mr_buf_printf(&spec, "resource: {type: %s, ", DRAW(types));
                mr_buf_printf(&spec, "name: '%s', ",
                              names[draw_place(sim, 11, MR_ELEMENTS(names))].name);
                mr_buf_printf(&spec, "patternType: %s}}, ",
                              sim_chance(sim, 50) ? "prefix" : "literal");
        } while (sim_chance(sim, 20));
        mr_buf_puts(&spec, "]}");
        return mr_buf_take(&spec);
}

/* A password and an option of a topic show which team wrote them. */
static void play_step(Sim *sim) {
        const char *team = sim_chance(sim, 75) ? "shop" : "pay", *topic = DRAW(names).name;
        const bool is_user = sim_chance(sim, 75);
        _cleanup_free_ char *
                key = mr_strf("%s/%s/r%d", is_user ? USER : TOPIC, team,
                              (int) sim_random(sim, is_user ? 2 : 6)),
               *annotations =
                       mr_strf("millrace.io/confirm-deletion: 'true', "
                               "millrace.io/confirm-first-sync: 'true', millrace.io/username: '%s'",
                               users[draw_place(sim, 4, MR_ELEMENTS(users))].key),
               *spec = is_user ? draw_user(sim)
                               : mr_strf("topicName: '%s', partitions: %d, config: {writer: %s}",
                                         topic, 1 + (int) sim_random(sim, 4), team);

        if (*part_of(sim, key, "kind") && sim_chance(sim, is_user ? 10 : 30))
                return remove_resource(sim, key);
        write_resource(sim, key, annotations, spec);
        sim_run(sim, sim_random(sim, 400) * SIM_MSEC);
        if (sim_chance(sim, 2))
                sim_crash(sim);
}

static void no_resource_of_a_team_reaches_a_foreign_name(void **state) {
        Sim *sim = *state;
        size_t n_rights = 0;

        sim->random += strtoull(getenv("MILLRACE_SIM_SEED") ?: "0", NULL, 10);
        sim_apply(sim, "{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: shop}, "
                       "stringData: {k: shop}}\n---\n{apiVersion: v1, kind: Secret, metadata: "
                       "{name: s, namespace: pay}, stringData: {k: pay}}");
        annotate_cluster(sim, "millrace.io/topic-sync", "one-way");
        set_rules(sim, RULES);
        sim_put_entity(sim, "Topic", "shopping", tree_of("{}"));
        for (size_t i = 0; i < STEPS; i++) {
                play_step(sim);
                n_rights += check_kafka(sim);
        }
        assert_true(n_rights > STEPS / 2);
}

/* Few draws hit a given rule, so a user also asks for each in turn. */
static void no_single_rule_reaches_a_foreign_name(void **state) {
        static const char *const types[] = {"topic", "group", "transactionalId"};
        Sim *sim = *state;
        size_t n_rights = 0;

        set_rules(sim, RULES);
        for (size_t i = 0; i < MR_ELEMENTS(operations) * MR_ELEMENTS(names) * 6; i++) {
                _cleanup_free_ char *spec =
                        mr_strf("authorization: {type: simple, acls: [{operations: [%s], resource: "
                                "{name: '%s', type: %s, patternType: %s}}]}",
                                operations[i / 6 / MR_ELEMENTS(names)],
                                names[i / 6 % MR_ELEMENTS(names)].name, types[i / 2 % 3],
                                i % 2 ? "prefix" : "literal");
                write_resource(sim, USER "/shop/shop.a", "", spec);
                sim_run(sim, 200 * SIM_MSEC);
                n_rights += check_rules(
                        "shop.a", mr_tree_get(sim_entity(sim, "ACL", "User:shop.a"), "rules"));
        }
        assert_true(n_rights > 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                TENANT_TEST(no_resource_of_a_team_reaches_a_foreign_name),
                TENANT_TEST(no_single_rule_reaches_a_foreign_name),
        };

        return cmocka_run_group_tests_name("team-rights", tests, NULL, NULL);
}
