/* What a deleted user can still do, for the message of `millctl delete` and of a plan. */

#include "user.h"

#include "internal/tenants.h"
#include "no-cluster.h"
#include "plugins/kafka/options/authorizer.h"

/* A certificate or a token outlasts its KafkaUser, so only ACLs can stop it. */
static const char *kept_rights(const User *user) {
        const char *why = NULL;

        if (!user->policy.kafka || user_has_type(user->spec, USER_SCRAM_SHA_512))
                return NULL;
        if (user_gets_all_rights(user))
                why = ((const KafkaSpec *) user->policy.kafka->spec)->kafka->authorization
                              ? "while it is in superUsers"
                      : !user_has_type(user->spec, USER_TLS)
                              ? "until the cluster uses ACLs"
                              : "until it expires. To end that, give the Kafka "
                                "spec.kafka.authorization, or replace and drop its clients CA";
        IN_FORCE_EACH (one, user->facts, why ? NULL : user->policy.kafka)
                if (rights_on_node(&one, user_principal(user)) == RIGHTS_ALL)
                        why = "until the nodes have restarted";
        if (!why)
                return NULL;
        return mr_arena_strf(user->arena,
                             user_has_type(user->spec, USER_TLS)
                                     ? "clients lose the Secret of %s, but a copy of its "
                                       "certificate keeps all rights %s"
                                     : "%s loses its ACLs and quotas, but keeps all rights %s",
                             user->resource->name, why);
}

static bool is_removed(const User *user, const char *kind) {
        PART_EACH (part, user->out->parts, MR_PART_ENTITY)
                if (mr_streq(part->entity.kind, kind))
                        return true;
        return mr_streq(kind, ACL_ENTITY) && user->leaving;
}

/* What Kafka has under its name, and the resource does not manage. */
static const char *kept_entities(const User *user) {
        bool stays[OF_QUOTAS], goes = false;

        for (size_t i = 0; i < OF_QUOTAS; i++) {
                const char *kind = user_entities[i].kind;
                stays[i] = !is_removed(user, kind) &&
                           mr_facts_entity(user->facts, kind,
                                           user_entity_name(i, user->name, user->arena))
                                   .found;
                goes = goes || is_removed(user, kind);
        }
        if (!stays[OF_PASSWORD] && !stays[OF_ACLS])
                return NULL;
        return mr_arena_strf(user->arena,
                             "%s %s its %s in Kafka, which this resource does not manage",
                             user->name,
                             !goes            ? "keeps"
                             : stays[OF_ACLS] ? "loses its password, but keeps"
                                              : "loses its ACLs, but keeps",
                             !stays[OF_ACLS]      ? "password"
                             : stays[OF_PASSWORD] ? "password and ACLs"
                                                  : "ACLs");
}

/* Why its deletion reaches no cluster, or NULL. */
static const char *why_unchanged(const User *user) {
        const char *cluster = mr_tree_get_string(user->old, MR_TENANT_CLUSTER);

        if (!mr_tree_get(user->old, STATUS_MANAGES))
                return NULL;
        if (user_declines_deletion(user))
                return "its deletion is declined with " USER_DELETION_ANNOTATION "=false";
        if (cluster && mr_facts_remembered(user->facts, MR_NO_CLUSTER_FACT))
                return mr_arena_strf(
                        user->arena,
                        "the Kafka %s no longer accepts this namespace, or is gone. Its "
                        "owner can revoke them with the approval " MR_REASON_FORMER_TEAM,
                        cluster);
        return NULL;
}

const char *user_kept_access(const User *user) {
        const char *why = why_unchanged(user);

        if (why)
                return mr_arena_strf(user->arena,
                                     "this revokes nothing: %s keeps any password and ACLs that it "
                                     "has in Kafka, because %s",
                                     user->name, why);
        return kept_rights(user) ?: kept_entities(user);
}
