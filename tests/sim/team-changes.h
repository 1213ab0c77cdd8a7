#pragma once

/* What the tests of a team's arrival and of its removal share. */

#include "approvals.h"
#include "team-shop.h"

#define SHOP_RULES "shop: {prefixes: [shop.], users: [legacy], reads: [pay.bills]}"
#define PAY "pay: {prefixes: [pay.]}"
#define BOTH "{" SHOP_RULES ", " PAY "}"
#define ONLY_PAY "{" PAY "}"
#define TLS "authentication: {type: tls}"
#define READS(topic) ACLS("{resource: {type: topic, name: " topic "}, operations: [Read]}")
#define OWN_TOPICS                                                                                 \
        ACLS("{resource: {type: topic, name: shop., patternType: prefix}, operations: [Write]}")
#define FROM(secret)                                                                               \
        "authentication: {type: scram-sha-512, password: {valueFrom: {secretKeyRef: "              \
        "{name: " secret ", key: k}}}}"
#define DECLINED "millrace.io/confirm-deletion: 'false'"
#define EXISTING "ExistingPassword"
#define FORMER "FormerTeam"

#define assert_password(user, text)                                                                \
        assert_string_equal(in_kafka(sim, "Password", user, "password"), text)
#define assert_no_approval() assert_string_equal(part_of(sim, KAFKA, "status.approvals"), "")

static inline const char *loss_of(Sim *sim, const char *reason) {
        return sim_approval(sim, "Kafka", "c", reason, "loss");
}

static inline void approve(Sim *sim, const char *reason) {
        assert_true(sim_approve(sim, "Kafka", "c", reason));
        sweep(sim);
}

static inline void put_password(Sim *sim, const char *user) {
        sim_put_entity(sim, "Password", user, tree_of("{iterations: 4096, password: by-hand}"));
}

static inline void put_secret(Sim *sim, const char *ns, const char *password) {
        _cleanup_free_ char *yaml = mr_strf("{apiVersion: v1, kind: Secret, metadata: {name: s, "
                                            "namespace: %s}, stringData: {k: %s}}",
                                            ns, password);

        sim_apply(sim, yaml);
}

/* Of a Secret in the namespace shop, or "". Valid until the next call. */
static inline const char *published(Sim *sim, const char *name) {
        static char password[128];
        _cleanup_buf_ MrBuf text = {};

        (void) cache_secret(sim->engine->cache, "shop", name, "password", &text);
        (void) snprintf(password, sizeof(password), "%s", mr_buf_text(&text));
        return password;
}

/* All that Kafka has, but its topics. Valid until the next call. */
static inline const char *access_in_kafka(Sim *sim) {
        static const char *const kinds[] = {"Password", "ACL", "Quota"};
        static char names[1024];
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < MR_ELEMENTS(kinds); i++)
                for (size_t k = 0; k < mr_tree_size(mr_tree_get(sim->entities, kinds[i])); k++)
                        mr_buf_printf(&text, "%s/%s ", kinds[i],
                                      mr_tree_key(mr_tree_get(sim->entities, kinds[i]), k));
        (void) snprintf(names, sizeof(names), "%s", mr_buf_text(&text));
        return names;
}

/* Unlike assert_at_rest(), it allows resources that are not ready. */
static inline void assert_restart_changes_nothing(Sim *sim) {
        _cleanup_free_ char *listed = mr_strdup(part_of(sim, KAFKA, "status.approvals"));
        const size_t n_changes = sim->n_entity_changes;

        sim_crash(sim);
        for (int i = 0; i < 500; i++) {
                sim_run(sim, 100 * SIM_MSEC);
                assert_string_equal(part_of(sim, KAFKA, "status.approvals"), listed);
        }
        assert_int_equal(sim->n_entity_changes, n_changes);
}
