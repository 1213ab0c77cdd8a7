/* A user's side of the order between its ACLs and the cluster's restarts. */

#include "user.h"

#include "desired.h"
#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/options/authorizer.h"

/* The cluster's notice queues the user sooner. */
#define RECHECK_SEC 600
/* Longer than the core gathers the ACLs of one commit; see MR_TOGETHER. */
#define COMMIT_SEC 5
#define REFUSED "clients of that user may be refused"

static const MrTree *notice_of(const User *user) {
        return mr_tree_get(mr_facts_view(user->facts, MR_SYSTEM_VIEW), MR_NOTICE);
}

static void recheck(const User *user) {
        user->out->recheck_sec = user->out->recheck_sec ?: RECHECK_SEC;
}

/* A resource whose deletion was declined sees no entity. A standalone cluster has no status that
 * could record anything. */
bool user_acls_are_off(const User *user, const char *principal) {
        const MrTree *entity =
                mr_tree_get(mr_tree_get(mr_facts_view(user->facts, MR_SYSTEM_VIEW), "entities"),
                            mr_arena_strf(user->arena, ACL_ENTITY "/%s", principal));

        return entity && user->policy.kafka &&
               (mr_tree_get(entity, MR_DISABLED) ||
                mr_tree_get_bool(notice_of(user), NOTICE_NO_ACLS, false));
}

static Rights rights_of(const User *user) {
        return user->policy.kafka
                       ? rights_in_spec(user->policy.kafka, user_principal(user), user->arena)
                       : RIGHTS_OF_ACLS;
}

bool user_gets_all_rights(const User *user) {
        return rights_of(user) == RIGHTS_ALL;
}

void user_await_roll(const User *user, const char *what) {
        mr_wait(user->out->parts,
                (MrWait){MR_GATE_SPEC, NULL, "RightsWaitForRoll", what, MR_ENDS_BY_ITSELF});
        mr_remark(user->facts, MR_LATER, "%s", what);
        recheck(user);
}

static bool has_authorization(const User *user) {
        return ((const KafkaSpec *) user->policy.kafka->spec)->kafka->authorization;
}

bool user_await_node(const User *user) {
        const Rights rights = user->resource->is_deleted ? RIGHTS_OF_ACLS : rights_of(user);
        const char *principal = user_principal(user);

        IN_FORCE_EACH (one, user->facts, rights > RIGHTS_OF_ACLS ? user->policy.kafka : NULL) {
                if (rights_on_node(&one, principal) >= rights)
                        continue;
                user_await_roll(user,
                                mr_arena_strf(user->arena,
                                              "the former ACLs of %s stay until all nodes have "
                                              "restarted %s",
                                              user->name,
                                              rights == RIGHTS_UNLESS_ACL ? "with " EVERYONE_OPTION
                                              : has_authorization(user) ? "with the new super users"
                                                                        : "without an authorizer"));
                mr_arrives_first(user->out->parts, user->facts, user->policy.kafka, user->resource,
                                 REFUSED);
                return true;
        }
        return false;
}

bool user_awaits_new_name(const User *user) {
        return user->policy.team && !user->resource->is_deleted && user->spec->authorization &&
               mr_tree_find(user->out->status, "manages." FORMER_ACLS_KEY, false) &&
               user_quotas_wait(user);
}

const char *user_why_closed(const User *user) {
        if (!user->policy.has_acls)
                return NULL;
        const char *awaited = leniency_awaits(user->facts, user->policy.kafka, user->arena);

        if (awaited)
                return mr_arena_strf(user->arena, "all nodes have restarted %s", awaited);
        if (user_awaits_new_name(user))
                return "Kafka has the ACLs of its new name";
        return mr_tree_get_bool(notice_of(user), NOTICE_CLOSING, false)
                       ? "Kafka has the new ACLs of the other users"
                       : NULL;
}

/* Under a strict spec, placeholders do the same. */
bool user_await_opening(const User *user) {
        if (user_await_node(user))
                return true;
        const char *why = user->resource->is_deleted || rights_of(user) == RIGHTS_OF_ACLS ||
                                          leniency_of(user->facts, user->policy.kafka).ends
                                  ? NULL
                                  : user_why_closed(user);

        if (why)
                user_await_roll(user, mr_arena_strf(user->arena,
                                                    "the former ACLs of %s stay until %s, because "
                                                    "a resource without ACLs is open to everyone",
                                                    user->name, why));
        return why;
}

/* A broker that is down must not hold new users for good. An adopted one may have super users that
 * the spec does not show. */
static const char *broker_giving_more(const User *user) {
        const MrResource *kafka = user->policy.kafka;

        if (!kafka || ((const KafkaSpec *) kafka->spec)->inherited)
                return NULL;
        IN_FORCE_EACH (one, user->facts, kafka)
                if (one.is_broker && one.node->state >= MR_NODE_STARTING &&
                    one.node->state <= MR_NODE_STOPPING &&
                    rights_on_node(&one, user_principal(user)) > rights_of(user))
                        return one.node->node;
        return NULL;
}

/* On lenient nodes, only ACLs limit a user, and the first ones of other users count too. A plan
 * shows all in one pass. */
static bool lacks_limits(const User *user) {
        if (mr_assumed(user->facts) || rights_of(user) != RIGHTS_UNLESS_ACL ||
            !leniency_of(user->facts, user->policy.kafka).is_everywhere)
                return false;
        const MrEntityFact fact = mr_facts_entity(user->facts, ACL_ENTITY, user_principal(user));
        const int64_t left = mr_arrival(user->facts).seconds - (MR_ARRIVAL_SEC - COMMIT_SEC);

        if (left > 0)
                user->out->recheck_sec = left;
        return left > 0 || mr_tree_get_bool(notice_of(user), NOTICE_DEFERRED, false) ||
               (user->spec->authorization && !fact.owner &&
                (user_check_acls(user->resource, NULL) < 0 || user_lacks_rules(user, fact.found)));
}

bool user_await_limits(const User *user) {
        const char *broker = broker_giving_more(user);

        if (!broker && !lacks_limits(user))
                return false;
        const char *why =
                broker ? mr_arena_strf(user->arena,
                                       "the new user %s gets its credentials after the roll, "
                                       "because %s would give it more rights than its rules",
                                       user->name, broker)
                       : mr_arena_strf(
                                 user->arena,
                                 "the new user %s gets its credentials when Kafka has the "
                                 "new ACLs, because a resource without ACLs is open to everyone",
                                 user->name);

        mr_remark(user->facts, MR_LATER, "%s", why);
        if (mr_assumed(user->facts))
                return false;
        mr_wait(user->out->parts, RESOURCE_LACKS(why));
        recheck(user);
        return true;
}

/* A new user has no clients yet, and an unchanged one has arrived. */
void user_precede_cluster(const User *user) {
        if (!mr_tree_get(user->old, "username") ||
            mr_tree_get_int(user->old, "observedGeneration", -1) == user->resource->generation)
                return;
        IN_FORCE_EACH (one, user->facts, user->policy.kafka)
                if (rights_on_node(&one, user_principal(user)) > rights_of(user))
                        return mr_arrives_first(user->out->parts, user->facts, user->resource,
                                                user->policy.kafka, REFUSED);
}

void user_await_authorizer(const User *user) {
        user_precede_cluster(user);
        mr_wait(user->out->parts, RESOURCE_LACKS("Kafka stores its ACLs once the nodes have "
                                                 "restarted with an authorizer"));
        IN_FORCE_EACH (one, user->facts, user_allows_anything(user) ? user->policy.kafka : NULL)
                if (rights_on_node(&one, user_principal(user)) != RIGHTS_ALL)
                        return mr_parts_warn(
                                user->out->parts, "AuthorizationBegins",
                                "restarted brokers may refuse %s until Kafka can store its rules, "
                                "at the latest after the first roll, because it is not one of "
                                "the temporary super users",
                                user->name);
}

bool user_leave_acls(User *user, const char *principal) {
        if (mr_tree_get(mr_tree_get(notice_of(user), NOTICE_RECORDED), principal))
                return false;
        user->leaving = principal;
        recheck(user);
        return true;
}

/* Only a temporary super user counts. It has all rights now, so its rules revive nothing. */
bool user_needs_rules_meanwhile(const User *user) {
        if (!user->resource->is_deleted || !user->spec->authorization ||
            !user_allows_anything(user) || user_check_acls(user->resource, NULL) < 0 ||
            (user->policy.team && user_why_acls_refused(user)))
                return false;
        const char *principal = user_principal(user);
        const MrEntityFact fact = mr_facts_entity(user->facts, ACL_ENTITY, principal);
        IN_FORCE_EACH (one, user->facts, fact.found || fact.owner ? NULL : user->policy.kafka) {
                _cleanup_(mr_tree_freep) MrTree *listed =
                        super_users_set(super_users_of(user->arena, one.settings).temporary);
                if (mr_tree_get(listed, principal))
                        return user->policy.has_acls;
        }
        return false;
}

/* --- the note */

static const MrEntity *planned(const User *user, const char *kind) {
        PART_EACH (part, user->out->parts, MR_PART_ENTITY)
                if (!kind || mr_streq(part->entity.kind, kind))
                        return &part->entity;
        return NULL;
}

/* Whether it has rights without ACLs, which a roll must not take before the approval. */
static bool relies_on_nodes(const User *user) {
        IN_FORCE_EACH (one, user->facts, user->policy.kafka)
                if (rights_on_node(&one, user_principal(user)) == RIGHTS_ALL)
                        return true;
        return false;
}

/* Whether only a person can end the wait of its ACLs. */
static bool is_refused(const User *user, bool has_ended) {
        const char *principal = user_principal(user);
        const MrEntity *entity = planned(user, ACL_ENTITY);

        if (user->is_revoked && (user->policy.team || !relies_on_nodes(user)))
                return true;
        if (user_check_acls(user->resource, NULL) < 0 ||
            (user->policy.team &&
             (user_why_acls_refused(user) ||
              (user->foreign && !mr_tree_find(user->old, "manages.acls", false)))))
                return true;
        if (!user->policy.has_acls || user_acls_are_off(user, principal) ||
            mr_facts_entity(user->facts, ACL_ENTITY, principal).unknown)
                return has_ended && !user_is_inherited(user);
        if (!entity || !entity->pending)
                return has_ended;
        return user->held ? !mr_facts_entity(user->facts, PASSWORD_ENTITY, user->name).unknown
                          : user_why_quotas_refused(user) ||
                                    mr_facts_entity(user->facts, QUOTA_ENTITY, user->name).owner;
}

static AclState state_of(const User *user, bool has_ended) {
        const MrEntity *entity = planned(user, ACL_ENTITY);
        const bool is_stored = entity && entity->wanted == entity->found &&
                               mr_streq(entity->name, user_principal(user));

        if (!user->spec->authorization)
                return entity ? ACLS_CLEARING : ACLS_ABSENT;
        if (!is_stored && is_refused(user, has_ended))
                return ACLS_REFUSED;
        if (is_stored && user->out->recheck_sec > 0 && user_lacks_rules(user, entity->found))
                return ACLS_DEFERRED;
        if (user_allows_anything(user))
                return is_stored ? ACLS_STORED : ACLS_WAITING;
        return is_stored ? ACLS_CLEARED : ACLS_CLEARING;
}

void user_tell_cluster(const User *user, bool has_ended) {
        MrNotes *notes = mr_parts_notes(user->out->parts);
        const char *principal = user_principal(user);
        const bool is_deleted = user->resource->is_deleted;

        notes->kept_access = is_deleted ? user_kept_access(user) : NULL;
        /* The other removals come first, because the user may still decline the deletion. */
        if (user->leaving && !(is_deleted && planned(user, NULL)))
                notes->note = mr_arena_strf(user->arena, "%s %s", acl_states[ACLS_LEAVING],
                                            user->leaving);
        /* Its deletion may yet turn out to need an approval. */
        else if (planned(user, NULL) && user_needs_rules_meanwhile(user))
                notes->note =
                        mr_arena_strf(user->arena, "%s %s", acl_states[ACLS_WAITING], principal);
        /* A user whose namespace is not accepted must not become a temporary super user. */
        else if (!is_deleted && !user->policy.missing &&
                 !mr_facts_entity(user->facts, ACL_ENTITY, principal).owner)
                notes->note =
                        mr_arena_strf(user->arena, "%s%s %s", acl_states[state_of(user, has_ended)],
                                      user->asks_to_replace ? NOTE_ASKS_TO_REPLACE : "", principal);
        if (user->leaving && is_deleted)
                mr_wait(user->out->parts,
                        RESOURCE_LACKS("its ACLs cannot be deleted yet, so the status of the "
                                       "cluster "
                                       "records them first; to leave them in Kafka, annotate "
                                       "this resource "
                                       "with millrace.io/confirm-deletion=false"));
}
