/* A user who declines each approval, in a way that `millctl explain REASON` names. That must end
 * the approval, and cost no client its service. The table at the end lists the steps. */

#include <string.h>

#include "sim/commits/commits.h"
#include "sim/world/millctl.h"

/* Longer than the daemon's resync. */
#define SETTLE_USEC (40 * SIM_SEC)

/* --- approvals */

MrTree *slip_open_approvals(const Slip *slip) {
        const MrTree *all = slip->sim->kafka->documents;
        MrTree *open = mr_tree_new_map();

        MR_TREE_EACH (document, all) {
                const char *kind = mr_tree_get_string(document, "kind"),
                           *name = strchr(mr_tree_key(all, document_at), '/') + 1;
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, kind, name);
                MR_TREE_EACH_IN (approval, status, "approvals") {
                        if (mr_tree_get(approval, "approvedBy"))
                                continue;
                        MrTree *entry = mr_tree_set(open, mr_tree_get_string(approval, "token"),
                                                    mr_tree_copy(approval));
                        mr_tree_set_string(entry, "resource", mr_tree_key(all, document_at));
                }
        }
        return open;
}

static bool is_open(const Slip *slip, const MrTree *approval) {
        _cleanup_(mr_tree_freep) MrTree *open = slip_open_approvals(slip);

        return mr_tree_get(open, mr_tree_get_string(approval, "token"));
}

/* Returns false if the text names no step that the user has not tried. */
static bool try_next_way(Slip *slip, const MrTree *approval, const char *text, MrTree *taken) {
        _cleanup_free_ char *step = advice_to_decline(text, approval, taken, slip);

        if (!step)
                return false;
        mr_tree_set_bool(taken, step, true);
        slip_step(slip, step);
        (void) slip_calm(slip->sim, true);
        for (int i = 0; i < 4 && is_open(slip, approval); i++)
                sim_run(slip->sim, SETTLE_USEC / 4);
        return true;
}

/* Where only the end of a fault avoids the loss, the user declines by doing nothing. */
static void decline_one(Slip *slip, const MrTree *approval) {
        const char *reason = mr_tree_get_string(approval, "reason");
        _cleanup_(mr_tree_freep) MrTree *taken = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        if (!is_open(slip, approval))
                return;
        sim_note(slip->sim, "the user declines %s: %s", reason,
                 mr_tree_get_string(approval, "loss"));
        slip_explain(slip->sim, reason, &text);
        while (!slip->sim->violation && is_open(slip, approval) &&
               try_next_way(slip, approval, mr_buf_text(&text), taken))
                ;
        if (mr_tree_size(taken) > 0 && is_open(slip, approval))
                sim_violated(slip->sim, "Declining: the advice does not end %s: %s", reason,
                             mr_tree_get_string(approval, "loss"));
}

static MrTree *served_now(Sim *sim) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");

        return sim_clients_served(sim, status);
}

void slip_decline(Slip *slip) {
        Sim *sim = slip->sim;
        _cleanup_(mr_tree_freep) MrTree *open = slip_open_approvals(slip),
                                        *before = served_now(sim);

        MR_TREE_EACH (approval, open)
                decline_one(slip, approval);
        sim_run(sim, SETTLE_USEC);
        (void) slip_calm(sim, true);

        _cleanup_(mr_tree_freep) MrTree *after = served_now(sim);
        MR_TREE_EACH (partition, before)
                if (!mr_tree_has_string(after, mr_tree_string(partition)))
                        sim_violated(sim, "Declining: clients have lost %s",
                                     mr_tree_string(partition));
}

static void decline(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip_decline(slip);
}

/* A story that meets no approval would show nothing. */
static void decline_reason(Slip *slip, const char *reason, char *rest _unused_) {
        sim_run(slip->sim, SETTLE_USEC);

        _cleanup_(mr_tree_freep) MrTree *open = slip_open_approvals(slip);
        if (!mr_tree_element(open, "reason", reason))
                return sim_violated(slip->sim, "Declining: nothing waits for %s", reason);
        slip->declines = true;
        slip_decline(slip);
}

/* --- applications */

#define USER(name, rule)                                                                           \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: " name           \
        ", labels: {strimzi.io/cluster: c}}, spec: {authentication: {type: scram-sha-512}, "       \
        "authorization: {type: simple, acls: [" rule "]}}}\n"
#define RULE(type, topic, operations)                                                              \
        "{type: " type ", resource: {type: topic, name: '" topic "'}, operations: [" operations "]}"
#define TOPIC(name)                                                                                \
        "---\n{apiVersion: kafka.strimzi.io/v1, kind: KafkaTopic, metadata: {name: " name          \
        ", labels: {strimzi.io/cluster: c}}, spec: {partitions: 1, replicas: 3}}\n"

/* With the topics of the cluster, there are five of each kind. So many deletions need approvals. */
static const char *const applications[] = {
        USER("ann", RULE("allow", "orders", "Read, Write")),
        USER("bob", RULE("allow", "*", "All") ", " RULE("deny", "orders", "Write")),
        USER("cat", RULE("allow", "pairs", "Read")),
        USER("dan", RULE("allow", "pairs", "Write")),
        USER("eve", RULE("allow", "orders", "Read")),
        TOPIC("fourth"),
        TOPIC("fifth"),
        "{apiVersion: access.strimzi.io/v1alpha1, kind: KafkaAccess, metadata: {name: access}, "
        "spec: {kafka: {name: c}, user: {apiGroup: kafka.strimzi.io, kind: KafkaUser, name: ann}}}",
};

static void add_applications(Slip *slip, const char *first _unused_, char *rest _unused_) {
        char login[] = "set Kafka/c spec.kafka.authorization={\"type\":\"simple\",\"superUsers\":["
                       "\"ANONYMOUS\"]} spec.kafka.listeners[1].name=\"login\" "
                       "spec.kafka.listeners[1].port=9094 spec.kafka.listeners[1].tls=false "
                       "spec.kafka.listeners[1].type=\"internal\" "
                       "spec.kafka.listeners[1].authentication.type=\"scram-sha-512\"";

        slip_step(slip, login);
        for (size_t i = 0; i < MR_ELEMENTS(applications); i++) {
                _cleanup_(mr_tree_freep) MrTree *list = NULL;
                if (mr_yaml_read(applications[i], strlen(applications[i]), "", &list, NULL, NULL) <
                    0)
                        abort();
                slip_apply(slip, mr_tree_at(list, 0));
        }
        (void) slip_calm(slip->sim, true);
        slip_expect_recovery(slip, NULL, NULL);
        mr_tree_free(slip->original);
        slip->original = mr_tree_copy(slip->documents);
        slip->edits = mr_tree_free(slip->edits);
}

static void watch(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip->oracle = slip->oracle ?: oracle_new(slip->sim);
        oracle_settle(slip->oracle, slip->documents);
}

/* --- commands */

static void keep(Slip *slip, const char *key, char *rest _unused_) {
        _cleanup_free_ char *line = mr_strf("annotate %s millrace.io/confirm-deletion=false", key);
        _cleanup_buf_ MrBuf out = {};

        if (sim_millctl(slip->sim, NULL, line, &out) != 0)
                sim_violated(slip->sim, "Declining: '%s' fails: %s", line, mr_buf_text(&out));
}

const SlipStep slip_declines[] = {
        {"decline", decline}, /* all open approvals */
        {"refuse",
         decline_reason}, /* REASON: the same, when that one is open; and all later ones */
        {"applications", add_applications}, /* users with ACLs; a revert keeps them */
        {"watch", watch}, /* from now on, each application gets just what it has now */
        {"keep", keep},   /* KIND/NAME: its deletion leaves Kafka alone */
        {},
};
