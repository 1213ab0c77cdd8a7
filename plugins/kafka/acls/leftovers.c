/* Without an authorizer, Kafka neither lists nor deletes ACLs, but keeps them. They count again
 * when an authorizer returns. So the status records whose ACLs should have gone, and the cluster
 * removes them as soon as it can. It only names other ACLs without a resource. */

#include "rollout.h"

#include <string.h>

#include "internal/tenant-notes.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/policy/policy.h"
#include "sdk/stored.h"

/* The names for the warning. It is empty from the start of the change until they are known. */
#define UNASKED_KEY "withoutResource"
/* An API server stores about 1.5 MB for a resource. The warning names what does not fit. */
#define RECORD_MAX ((size_t) 512 * 1024)

const MrTree *leftovers_record(const KafkaCluster *cluster) {
        return mr_tree_find(mr_resource_status(cluster->resource), EFFECT_RECORD "." ACLS_RECORD,
                            false);
}

static MrTree *need_record(MrDesired *out) {
        return mr_tree_need_map(mr_tree_need_map(out->status, EFFECT_RECORD), ACLS_RECORD);
}

bool leftovers_have(const KafkaCluster *cluster, const char *principal) {
        return mr_tree_has_string(mr_tree_get(leftovers_record(cluster), ACLS_TO_REMOVE),
                                  principal);
}

void leftovers_add(const KafkaCluster *cluster, const char *principal, MrDesired *out) {
        mr_tree_append(mr_tree_need_list(need_record(out), ACLS_TO_REMOVE),
                       mr_tree_new_string(mr_parts_literal(cluster->parts, principal)));
}

static MrTree *last_removed(const KafkaCluster *cluster) {
        const MrTree *list = mr_tree_get(leftovers_record(cluster), ACLS_TO_REMOVE);
        MrTree *set = mr_parts_own(cluster->parts, mr_tree_new_map());

        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (strchr(mr_tree_string(mr_tree_at(list, i)) ?: "", ':'))
                        mr_tree_set(set, mr_tree_string(mr_tree_at(list, i)), NULL);
        return set;
}

/* A user lets go of its ACLs only when a saved status has the name, or has no room for it. */
static void take_leaving(const KafkaCluster *cluster, MrTree *removed, MrDesired *out,
                         MrTree *notice) {
        const MrTree *leaving = cluster->acls->users[ACLS_LEAVING];
        const bool is_saved = !mr_facts_remembered(cluster->facts, MR_UNSAVED_STATUS_FACT);
        const MrTree *saved = rollout_both(cluster, leaving, is_saved ? removed : NULL);
        size_t size = 0;

        for (size_t i = 0; i < mr_tree_size(removed); i++)
                size += strlen(mr_tree_key(removed, i));
        for (size_t i = 0; i < mr_tree_size(leaving); i++) {
                const char *principal = mr_tree_key(leaving, i);
                if (mr_tree_get(saved, principal) || size > RECORD_MAX) {
                        mr_tree_set(mr_tree_need_map(notice, NOTICE_RECORDED), principal, NULL);
                        continue;
                }
                size += strlen(principal);
                mr_tree_set(removed, principal, NULL);
                out->recheck_sec = 1;
        }
}

static bool has_state(const AclRollout *rollout, const char *principal, AclState a, AclState b) {
        return mr_tree_get(rollout->users[a], principal) ||
               mr_tree_get(rollout->users[b], principal);
}

static bool is_ignored(const KafkaCluster *cluster, const char *principal) {
        return policy_list_has(policy_of(cluster->resource, NULL, cluster->arena).ignored_users,
                               strchr(principal, ':') ? strchr(principal, ':') + 1 : principal);
}

bool leftovers_are_awaited(const KafkaCluster *cluster) {
        const MrTree *removed = cluster->acls->uses_acls && !cluster->acls->leniency.ends
                                        ? last_removed(cluster)
                                        : NULL;

        for (size_t i = 0; i < mr_tree_size(removed); i++)
                if (!is_ignored(cluster, mr_tree_key(removed, i)))
                        return true;
        return false;
}

/* A new user of the same name replaces the ACLs itself. Returns whether the record still needs the
 * principal. `listed` is NULL while Kafka's ACLs are not known. */
static bool remove_one(const KafkaCluster *cluster, const MrTree *listed, const char *principal,
                       MrTree *pending) {
        const AclRollout *rollout = cluster->acls;
        const MrTree *found = mr_tree_get(mr_tree_get(listed, principal), "found");

        if (listed && (!mr_tree_get(listed, principal) ||
                       has_state(rollout, principal, ACLS_STORED, ACLS_CLEARED)))
                return mr_tree_get(rollout->users[ACLS_LEAVING], principal);
        if (rollout->keeps_closed && (!found || has_only_placeholders(found)))
                return true;
        if (rollout->uses_acls && !is_ignored(cluster, principal))
                mr_tree_set(pending, principal, NULL);
        if (found && !has_state(rollout, principal, ACLS_WAITING, ACLS_CLEARING))
                mr_parts_add(cluster->parts,
                             (MrPart){.kind = MR_PART_ENTITY,
                                      .entity = {ACL_ENTITY,
                                                 mr_arena_strdup(cluster->arena, principal), found,
                                                 .reason = "its KafkaUser could not "
                                                           "remove it earlier"}});
        return true;
}

/* The administrator may not know which ACLs Kafka has kept from an earlier time. */
static void name_unasked(const KafkaCluster *cluster, const MrTree *listed, const MrTree *removed,
                         MrDesired *out) {
        const AclRollout *rollout = cluster->acls;
        const char *names = mr_tree_get_string(leftovers_record(cluster), UNASKED_KEY);
        const bool is_changing = rollout->has_open || rollout->in_files;
        _cleanup_(mr_tree_freep) MrTree *unasked = mr_tree_new_map();

        if (!rollout->uses_acls || !(names || is_changing))
                return;
        for (size_t i = 0; i < mr_tree_size(listed); i++) {
                const char *principal = mr_tree_key(listed, i);
                if (!mr_tree_get(mr_tree_at(listed, i), "owner") &&
                    !mr_tree_get(removed, principal) && !is_ignored(cluster, principal))
                        mr_tree_set(unasked, principal, NULL);
        }
        names = listed ? rollout_names(cluster->arena, unasked) : names ?: "";
        if (*names)
                mr_parts_warn(cluster->parts, "AuthorizationBegins",
                              "Kafka now enforces ACLs that no KafkaUser asks for: %s; delete "
                              "them, or name their users in millrace.io/ignored-users",
                              names);
        if (*names || is_changing || !listed || mr_tree_size(rollout->users[ACLS_CLEARING]) > 0)
                mr_tree_set_string(need_record(out), UNASKED_KEY,
                                   mr_parts_literal(cluster->parts, names));
}

MrTree *leftovers_desire(const KafkaCluster *cluster, MrDesired *out, MrTree *notice) {
        const AclRollout *rollout = cluster->acls;
        const MrTree *listed = rollout->can_store && !rollout->lags
                                       ? mr_facts_stored(cluster->facts, MR_WATCHED_FACT)
                                       : NULL;
        MrTree *removed = last_removed(cluster),
               *pending = mr_parts_own(cluster->parts, mr_tree_new_map());
        MrNotes *notes = mr_parts_notes(cluster->parts);

        take_leaving(cluster, removed, out, notice);
        for (size_t i = 0; i < mr_tree_size(removed); i++) {
                const char *principal = mr_tree_key(removed, i);
                if (remove_one(cluster, listed, principal, pending))
                        leftovers_add(cluster, principal, out);
                else
                        out->recheck_sec = 1;
        }
        name_unasked(cluster, listed, removed, out);
        if (rollout->can_store && mr_tree_find(out->status, EFFECT_RECORD "." ACLS_RECORD, false)) {
                notes->watched_kind = ACL_ENTITY;
                notes->watched = removed;
        }
        return pending;
}
