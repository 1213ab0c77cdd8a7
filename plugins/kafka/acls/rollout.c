/* A node stops giving a user all rights only when Kafka has that user's ACLs.
 *
 * Kafka stores no ACL before nodes run an authorizer, and such a node refuses a client without one.
 * So in a first roll, the users with rules are temporary super users. A second roll takes that list
 * out again. Only the nodes' files have the list, so they also tell how far the change is. */

#include "rollout.h"

#include <string.h>

#include "internal/tenant-notes.h"
#include "plugins/kafka/policy/policy.h"
#include "sdk/stored.h"

/* The list is also in an annotation of each pod, and twice for each node in a host's report. */
#define LIST_MAX ((size_t) 128 * 1024)
#define ALL_LISTS_MAX ((size_t) 1024 * 1024)

static MrTree *new_set(const KafkaCluster *cluster) {
        return mr_parts_own(cluster->parts, mr_tree_new_map());
}

MrTree *rollout_both(const KafkaCluster *cluster, const MrTree *a, const MrTree *b) {
        MrTree *set = new_set(cluster);

        for (size_t i = 0; i < mr_tree_size(a); i++)
                if (mr_tree_get(b, mr_tree_key(a, i)))
                        mr_tree_set(set, mr_tree_key(a, i), NULL);
        return set;
}

MrTree *rollout_either(const KafkaCluster *cluster, const MrTree *a, const MrTree *b) {
        MrTree *set = mr_parts_own(cluster->parts, mr_tree_copy(a));

        for (size_t i = 0; i < mr_tree_size(b); i++)
                mr_tree_set(set, mr_tree_key(b, i), NULL);
        return set;
}

/* --- how far the change is */

/* Of a class that is not Kafka's own, only the spec tells whether it keeps ACLs. */
static bool keeps_acls(const AclRollout *rollout, const MrTree *settings) {
        const char *class = mr_tree_get_string(settings, AUTHORIZER_OPTION);

        return !lacks_authorizer(settings) &&
               (rollout->uses_acls || mr_starts_with(class, "kafka.") ||
                mr_starts_with(class, "org.apache.kafka."));
}

static bool leader_keeps_acls(const KafkaCluster *cluster, const AclRollout *rollout) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node.name);
                if (fact && node.id == view_leader(cluster->quorum))
                        return keeps_acls(rollout, fact->settings);
        }
        return false;
}

/* A broker with an authorizer reads ACLs. With ZooKeeper it also writes them. In KRaft, only the
 * active controller does. */
static void read_nodes(const KafkaCluster *cluster, AclRollout *rollout) {
        bool all_keep = true, has_reader = false;

        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                const char *temporary = super_users_of(cluster->arena, one.settings).temporary;
                const bool keeps = keeps_acls(rollout, one.settings);
                rollout->in_files = rollout->in_files ?: temporary;
                rollout->has_open |= lacks_authorizer(one.settings);
                rollout->has_open_broker |= lacks_authorizer(one.settings) && one.is_broker;
                rollout->has_enforcing |= !lacks_authorizer(one.settings) && !temporary;
                all_keep &= keeps;
                has_reader |= keeps && one.is_broker && one.settings == one.node->settings &&
                              one.node->state == MR_NODE_RUNNING;
        }
        /* A write fails while the last controller without an authorizer hands over. */
        if (rollout->in_files || leftovers_are_awaited(cluster))
                all_keep = false;
        rollout->can_store =
                all_keep ||
                (has_reader && (!cluster->is_kraft || leader_keeps_acls(cluster, rollout)));
}

static MrTree *set_for(const AclRollout *rollout, AclState state, bool is_stuck) {
        if (is_stuck && state == ACLS_WAITING)
                return rollout->stuck;
        return rollout->users[is_stuck && (state == ACLS_CLEARING || state == ACLS_DEFERRED)
                                      ? ACLS_REFUSED
                                      : state];
}

/* Thousands of notes would slow each pass, so most states count only during a change. */
static void read_notes(const KafkaCluster *cluster, AclRollout *rollout) {
        const MrTree *notes = mr_facts_stored(cluster->facts, MR_NOTES_FACT);
        const bool reads_all = (rollout->uses_acls && (rollout->has_open || rollout->in_files)) ||
                               (rollout->can_store && leftovers_record(cluster));

        for (AclState state = 0; state < _ACLS_MAX; state++)
                rollout->users[state] = new_set(cluster);
        rollout->stuck = new_set(cluster);
        rollout->lags = mr_facts_remembered(cluster->facts, MR_NOTES_LAG_FACT);
        for (size_t i = 0; i < mr_tree_size(notes); i++) {
                const char *note = mr_tree_string(mr_tree_at(notes, i)) ?: "",
                           *blank = strchr(note, ' ');
                const bool is_stuck = mr_starts_with(note, MR_NOTE_STUCK);
                for (AclState state = 0; blank && state < _ACLS_MAX; state++)
                        if ((reads_all || state == ACLS_LEAVING ||
                             ((state == ACLS_WAITING || state == ACLS_DEFERRED) &&
                              rollout->uses_acls)) &&
                            mr_starts_with(note + is_stuck, acl_states[state]))
                                mr_tree_set(set_for(rollout, state, is_stuck), blank + 1, NULL);
        }
}

/* --- the list */

/* Kafka would split such a name, trim it, or replace a part, and so admit another user. */
static bool may_be_listed(const char *principal) {
        return !strchr(principal, ';') && !strstr(principal, "${") &&
               (unsigned char) principal[strlen(principal) - 1] > ' ';
}

/* Returns whether a user of the list needs it. */
static bool add_to_list(const KafkaCluster *cluster, const MrTree *users, MrBuf *list) {
        const size_t share = ALL_LISTS_MAX / (cluster->n_nodes ?: 1),
                     most = share < LIST_MAX ? share : LIST_MAX;
        bool is_needed = false;

        for (size_t i = 0; i < mr_tree_size(users); i++) {
                const char *principal = mr_tree_key(users, i);
                if (!may_be_listed(principal) || list->size + strlen(principal) >= most)
                        continue;
                mr_buf_printf(list, "%s%s", list->size > 0 ? ";" : "", principal);
                is_needed = is_needed || rights_in_spec(cluster->resource, principal,
                                                        cluster->arena) != RIGHTS_ALL;
        }
        return is_needed;
}

/* Under a lenient spec, users without rules have rights too. Former ACLs may close their resources
 * until the users' ACLs are written. */
static const MrTree *others_to_list(const KafkaCluster *cluster, const AclRollout *rollout,
                                    const MrTree *waiting) {
        if (rights_in_spec(cluster->resource, "", NULL) != RIGHTS_UNLESS_ACL ||
            (mr_tree_size(waiting) + mr_tree_size(rollout->users[ACLS_CLEARING]) == 0 &&
             !leftovers_are_awaited(cluster)))
                return NULL;
        MrTree *users =
                rollout_either(cluster, rollout->users[ACLS_ABSENT], rollout->users[ACLS_CLEARING]);

        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (in_force_admits_anonymous(cluster->arena, &one))
                        mr_tree_set(users, "User:ANONYMOUS", NULL);
        return users;
}

/* Returns NULL if no user needs the list. */
static const char *make_list(const KafkaCluster *cluster, const AclRollout *rollout) {
        const MrTree *waiting =
                rollout_either(cluster, rollout->users[ACLS_WAITING], rollout->stuck);
        _cleanup_buf_ MrBuf list = {};
        bool is_needed = add_to_list(cluster, waiting, &list);

        is_needed |= add_to_list(cluster, others_to_list(cluster, rollout, waiting), &list);
        return is_needed ? mr_arena_strdup(cluster->arena, mr_buf_text(&list)) : NULL;
}

/* A node whose settings are unknown may run an authorizer. */
static bool knows_all_nodes(const KafkaCluster *cluster) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(cluster, i, &node); i++) {
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node.name);
                if (fact && fact->state == MR_NODE_RUNNING && mr_tree_size(mr_node_told(fact)) == 0)
                        return false;
        }
        return !cluster->is_adopting;
}

static bool is_starting(const KafkaCluster *cluster, const AclRollout *rollout) {
        return rollout->uses_acls && rollout->has_open && !rollout->has_enforcing &&
               !rollout->in_files && knows_all_nodes(cluster);
}

/* Users whose first ACLs wait for new super users rely on lenient nodes until then. */
static void settle_leniency(const KafkaCluster *cluster, AclRollout *rollout) {
        const Leniency leniency = rollout->leniency;
        const size_t n_unwritten = mr_tree_size(rollout->users[ACLS_WAITING]) +
                                   mr_tree_size(rollout->users[ACLS_DEFERRED]);

        rollout->keeps_closed =
                leniency.ends ||
                leniency_awaits(cluster->facts, cluster->resource, cluster->arena) ||
                (leniency.is_everywhere && (n_unwritten > 0 || rollout->lags));
        if (!rollout->uses_acls || !leniency.ends || !leniency.is_everywhere)
                return;
        MrTree *users = rollout_either(cluster, rollout->users[ACLS_DEFERRED],
                                       leniency.is_temporary ? rollout->users[ACLS_WAITING] : NULL);
        rollout->stays_lenient =
                mr_tree_size(users) > 0 || (leniency.is_temporary && rollout->lags);
        if (rollout->stays_lenient)
                rollout->awaited = rollout_either(cluster, rollout->awaited, users);
}

void rollout_settle(KafkaCluster *cluster) {
        AclRollout *rollout = cluster->acls = mr_arena_new_array(cluster->arena, AclRollout, 1);

        rollout->uses_acls = policy_of(cluster->resource, NULL, cluster->arena).has_acls;
        rollout->leniency = leniency_of(cluster->facts, cluster->resource);
        read_nodes(cluster, rollout);
        read_notes(cluster, rollout);
        rollout->is_starting = is_starting(cluster, rollout);
        if (rollout->is_starting)
                rollout->wanted = make_list(cluster, rollout);
        rollout->listed =
                mr_parts_own(cluster->parts, super_users_set(rollout->in_files ?: rollout->wanted));
        rollout->awaited = rollout_either(
                cluster, rollout_both(cluster, rollout->users[ACLS_WAITING], rollout->listed),
                rollout->users[ACLS_CLEARING]);
        if (rollout->in_files && rollout->uses_acls && !rollout->has_enforcing &&
            (!rollout->can_store || rollout->lags || mr_tree_size(rollout->awaited) > 0 ||
             leftovers_are_awaited(cluster)))
                rollout->wanted = rollout->in_files;
        settle_leniency(cluster, rollout);
        rollout->recorded = revoked_settle(cluster);
}

void rollout_add_options(const KafkaCluster *cluster, MrPairs *properties) {
        const char *list = mr_pairs_get(properties, SUPER_USERS_OPTION) ?: "";
        MrArena *arena = cluster->arena;

        if (cluster->acls && cluster->acls->stays_lenient) {
                mr_pairs_set(arena, properties, EVERYONE_OPTION, "true");
                mr_pairs_set(arena, properties, TEMPORARY_EVERYONE_OPTION, "true");
        }
        if (!cluster->acls || !cluster->acls->wanted)
                return;
        mr_pairs_set(arena, properties, SUPER_USERS_OPTION,
                     mr_arena_strf(arena, "%s%s%s", list, *list ? ";" : "",
                                   mr_parts_literal(cluster->parts, cluster->acls->wanted)));
        mr_pairs_set(arena, properties, TEMPORARY_OPTION,
                     mr_arena_strf(arena, "%zu", mr_tree_size(cluster->acls->listed)));
}
