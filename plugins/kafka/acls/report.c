/* Which restarts wait for ACLs, and what the plan, the status and the users are told of that. */

#include "rollout.h"

#include "internal/assumed.h"
#include "internal/clocks.h"
#include "internal/tenant-leaving.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/policy/policy.h"
#include "sdk/restart.h"
#include "sdk/spelling.h"

#define AFTER_ROLL_SEC 60
#define NAMED_MAX 20U

const char *rollout_names(MrArena *arena, const MrTree *principals) {
        const size_t n = mr_tree_size(principals);
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < n && i < NAMED_MAX; i++)
                mr_buf_printf(&text, "%s%.200s", i > 0 ? ", " : "", mr_tree_key(principals, i));
        if (n > NAMED_MAX)
                mr_buf_printf(&text, " and %zu more", n - NAMED_MAX);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* --- restarts that wait */

/* NULL: it waits for nothing. `left` may be NULL. */
static const char *wait_text(const KafkaCluster *cluster, const MrTree *users, const MrTree *left) {
        MrArena *arena = cluster->arena;

        if (mr_tree_size(users) > 0)
                return mr_arena_strf(arena,
                                     "the ACLs of %s are written first; to go on without a user, "
                                     "pause its KafkaUser",
                                     rollout_names(arena, users));
        if (mr_tree_size(left) > 0)
                return mr_arena_strf(arena,
                                     "the former ACLs of %s are removed first; to go on without "
                                     "that, name the user in millrace.io/ignored-users",
                                     rollout_names(arena, left));
        return cluster->acls->lags ? "the cluster's users are read first" : NULL;
}

static bool closes(const MrTree *old, const MrPairs *next) {
        return mr_is_word(mr_tree_get_string(old, EVERYONE_OPTION), "true") &&
               !mr_is_word(mr_pairs_get(next, EVERYONE_OPTION), "true");
}

/* The super users that a restart takes out, except millrace's own. */
static MrTree *demoted_by(const KafkaCluster *cluster, const MrTree *old, const MrPairs *next) {
        const char *from = mr_parts_literal(cluster->parts,
                                            super_users_of(cluster->arena, old).lasting),
                   *to = mr_pairs_get(next, SUPER_USERS_OPTION);

        if (mr_streq(from, to))
                return NULL;
        MrTree *gone = mr_parts_own(cluster->parts, super_users_set(from));
        _cleanup_(mr_tree_freep) MrTree *kept = super_users_set(to);
        for (size_t i = mr_tree_size(gone); i-- > 0;)
                if (mr_tree_get(kept, mr_tree_key(gone, i)) ||
                    mr_ends_with(mr_tree_key(gone, i), ",O=" CLUSTER_ORGANIZATION))
                        mr_tree_remove_at(gone, i);
        return mr_tree_size(gone) > 0 ? gone : NULL;
}

/* What the restarts that are still due take away. */
typedef struct Demotion {
        const MrTree *users; /* may be NULL */
        bool closes;
} Demotion;

static void hold(const KafkaCluster *cluster, const MrNodeHealth *health, const char *waits) {
        /* The restart of a broken node may be what the ACLs wait for. */
        if (kafka_is_ready(cluster, health->node) ||
            mr_streq(health->reason, MR_HEALTH_CATCHING_UP))
                mr_wait(cluster->parts, (MrWait){MR_GATE_STOP, health->node, "AclsFirst", waits});
}

static Demotion hold_demotions(const KafkaCluster *cluster, MrHealth *health) {
        const AclRollout *rollout = cluster->acls;
        const MrTree *waiting = rollout->users[ACLS_WAITING];
        Demotion all = {};

        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                const MrPart *part = mr_parts_find_workload(cluster->parts, cluster->nodes[i].name);
                if (!fact || !part || lacks_authorizer(fact->settings) ||
                    !mr_pairs_get(&part->workload.settings, AUTHORIZER_OPTION))
                        continue;
                const Demotion one = {demoted_by(cluster, fact->settings, &part->workload.settings),
                                      closes(fact->settings, &part->workload.settings)};
                all = (Demotion){all.users ?: one.users, all.closes || one.closes};
                if ((one.users || one.closes) && rollout->uses_acls && rollout->can_store)
                        hold(cluster, &health->items[i],
                             wait_text(cluster,
                                       one.closes ? waiting
                                                  : rollout_both(cluster, one.users, waiting),
                                       NULL));
        }
        return all;
}

/* Brokers without an authorizer wait as soon as ACLs can change without them. So old ACLs are gone
 * before the last broker enforces them, unless that is the active controller of KRaft. */
static void hold_open_brokers(const KafkaCluster *cluster, const char *waits, MrHealth *health) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, cluster->nodes[i].name);
                if (cluster->nodes[i].is_broker && fact && mr_tree_size(fact->settings) > 0 &&
                    lacks_authorizer(fact->settings))
                        hold(cluster, &health->items[i], waits);
        }
}

/* --- warnings */

/* A plan of files has the cautions of authorization-change.c. */
static void warn_of_demotion(const KafkaCluster *cluster, Demotion demotion) {
        if (demotion.users && !mr_assumed(cluster->facts))
                mr_parts_warn(cluster->parts, "RightsWaitForRoll",
                              "these users keep all rights until the nodes have restarted: %s",
                              rollout_names(cluster->arena, demotion.users));
        if (cluster->acls->stays_lenient)
                mr_parts_warn(cluster->parts, "RightsWaitForRoll",
                              "the nodes restart twice: first with the new super users, and "
                              "without " EVERYONE_OPTION " when Kafka has the new ACLs");
        else if (demotion.closes && !mr_assumed(cluster->facts))
                mr_parts_warn(cluster->parts, "RightsWaitForRoll",
                              "every client may use each topic and group without an ACL until the "
                              "nodes have restarted");
}

static const char *users_without_rules(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;
        MrTree *users = rollout_either(
                cluster,
                rollout_either(cluster, rollout->users[ACLS_ABSENT], rollout->users[ACLS_REFUSED]),
                rollout_either(cluster, rollout->users[ACLS_CLEARING],
                               rollout->users[ACLS_CLEARED]));

        for (size_t i = mr_tree_size(users); i-- > 0;)
                if (rights_in_spec(cluster->resource, mr_tree_key(users, i), cluster->arena) ==
                    RIGHTS_ALL)
                        mr_tree_remove_at(users, i);
        /* A user's note may be older than the rules of the same commit. */
        return mr_tree_size(users) > 0 && !rollout->lags
                       ? mr_arena_strf(cluster->arena, ", and these users have no rules: %s",
                                       rollout_names(cluster->arena, users))
                       : "";
}

static void warn_of_lockout(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;
        const bool is_lenient =
                rights_in_spec(cluster->resource, "", cluster->arena) == RIGHTS_UNLESS_ACL;

        if (cluster->spec->kafka->authorization->type != AUTHORIZATION_SIMPLE ||
            (is_lenient && mr_tree_size(rollout->listed) == 0))
                return;
        mr_parts_warn(cluster->parts, "AuthorizationBegins",
                      "spec.kafka.authorization %s as the brokers restart%s; %s",
                      is_lenient ? "closes each topic and group that has an ACL to every client "
                                   "without one"
                                 : "locks out every client without an ACL",
                      users_without_rules(cluster),
                      rollout->in_files
                              ? "rules that you add now count once Kafka can store them, at the "
                                "latest after the first roll"
                              : "first add rules to their KafkaUsers, or name them in superUsers");
}

static void warn_of_unlisted(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;
        MrTree *users = rollout_either(cluster, rollout->users[ACLS_WAITING], NULL);

        for (size_t i = mr_tree_size(users); i-- > 0;)
                if (mr_tree_get(rollout->listed, mr_tree_key(users, i)) ||
                    rights_in_spec(cluster->resource, mr_tree_key(users, i), cluster->arena) ==
                            RIGHTS_ALL)
                        mr_tree_remove_at(users, i);
        if (mr_tree_size(users) > 0 && !rollout->can_store)
                mr_parts_warn(cluster->parts, "AuthorizationBegins",
                              "%s, so a restarted broker may refuse these users until Kafka has "
                              "their ACLs: %s",
                              rollout->is_starting ? "not all temporary super users fit into the "
                                                     "nodes' files"
                              : rollout->in_files  ? "the list of temporary super users is fixed"
                                                   : "a node runs an authorizer already",
                              rollout_names(cluster->arena, users));
}

static void warn_of_list(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;

        if (mr_tree_size(rollout->listed) == 0)
                return;
        mr_parts_warn(cluster->parts, "AuthorizationBegins",
                      "%s; until %s ends, these users are super users and have all rights: %s",
                      rollout->uses_acls ? "ACLs go on with two rolls, because Kafka stores them "
                                           "only with an authorizer"
                                         : "ACLs no longer go on",
                      rollout->uses_acls ? "the second roll" : "the roll",
                      rollout_names(cluster->arena, rollout->listed));
        if (rollout->is_starting)
                mr_remark(cluster->facts, MR_LATER,
                          "Kafka gets the ACLs, and the nodes restart again without the temporary "
                          "super users");
}

/* --- the users */

/* A user that waits for a roll is queued when this changes. */
static const char *digest_of_nodes(const KafkaCluster *cluster) {
        _cleanup_buf_ MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                mr_buf_netstring(&text, in_force_get(&one, AUTHORIZER_OPTION));
                mr_buf_netstring(&text, in_force_get(&one, EVERYONE_OPTION));
                mr_buf_netstring(&text, in_force_get(&one, SUPER_USERS_OPTION));
        }
        mr_digest(mr_buf_text(&text), text.size, digest);
        return mr_arena_strdup(cluster->arena, digest);
}

/* The deferred ACLs come first, then the placeholders of deleted users go, and then the last ACLs
 * of the other users. */
static bool is_about_to_close(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;

        return rollout->leniency.is_everywhere && !rollout->has_open &&
               (mr_tree_size(rollout->users[ACLS_DEFERRED]) > 0 || leftovers_are_awaited(cluster) ||
                leniency_awaits(cluster->facts, cluster->resource, cluster->arena));
}

/* ACLs that have waited for a roll are written just after its last restart. The limit keeps a user
 * whose ACLs are stuck from delaying all new users. */
static bool writes_after_roll(const KafkaCluster *cluster) {
        const AclRollout *rollout = cluster->acls;

        if (!rollout->leniency.is_everywhere || mr_tree_size(rollout->users[ACLS_WAITING]) == 0)
                return false;
        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (one.node->state != MR_NODE_RUNNING ||
                    mr_facts_age(cluster->facts, one.node->since) < AFTER_ROLL_SEC)
                        return true;
        return false;
}

void rollout_report(const KafkaCluster *cluster, MrDesired *out) {
        const AclRollout *rollout = cluster->acls;
        MrNotes *notes = mr_parts_notes(cluster->parts);
        MrTree *notice = mr_parts_own(cluster->parts, mr_tree_new_map());

        privileged_state(cluster->facts, cluster->resource, cluster->parts);
        notes->notice = notice;
        mr_tree_set_bool(notice, NOTICE_NO_ACLS, !rollout->can_store);
        mr_tree_set_string(notice, "nodes", digest_of_nodes(cluster));
        /* On lenient nodes, one user's ACL closes its resource to all other users. */
        if (rollout->leniency.is_everywhere)
                mr_tree_set_string(notice, MR_TOGETHER, ACL_ENTITY);
        if (rollout->uses_acls && rollout->has_open_broker) {
                warn_of_lockout(cluster);
                warn_of_unlisted(cluster);
        }
        warn_of_list(cluster);
        const MrTree *left = leftovers_desire(cluster, out, notice);
        const bool is_closing = is_about_to_close(cluster);
        mr_tree_set_bool(notice, NOTICE_CLOSING, is_closing);
        const bool is_deferred = (is_closing && mr_tree_size(rollout->users[ACLS_DEFERRED]) > 0) ||
                                 writes_after_roll(cluster);
        mr_tree_set_bool(notice, NOTICE_DEFERRED, is_deferred);
        const Demotion demotion = hold_demotions(cluster, &out->health);
        warn_of_demotion(cluster, demotion);
        notes->needs_all =
                rollout->is_starting || (rollout->leniency.ends && rollout->leniency.is_everywhere);
        if (rollout->recorded)
                mr_tree_set(notice, MR_RECORDED, mr_tree_share(rollout->recorded));
        notes->follows = !rollout->can_store || rollout->has_open || rollout->in_files ||
                         notes->watched_kind || demotion.users || rollout->leniency.ends ||
                         is_closing || is_deferred ||
                         mr_tree_size(rollout->users[ACLS_LEAVING]) > 0;
        if (!rollout->uses_acls)
                return;
        const char *waits = wait_text(cluster, rollout->awaited, left);
        if (rollout->can_store && !rollout->stays_lenient)
                hold_open_brokers(cluster, waits, &out->health);
        /* Until the first roll has ended, its restarts say more. */
        if (!rollout->has_open && cluster->view->brokers.n > 0 &&
            !(rollout->stays_lenient &&
              leniency_lacks_super_user(cluster->facts, cluster->resource, cluster->arena)) &&
            (rollout->wanted || rollout->stays_lenient ||
             mr_tree_size(rollout->awaited) + mr_tree_size(left) > 0))
                notes->progress = waits ?: "the second roll waits for the active controller";
}
