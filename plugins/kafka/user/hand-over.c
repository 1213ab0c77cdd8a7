/* A team's user whose name has a password in Kafka that the resource did not set. An application
 * may log in with that one, so a generated password replaces it only with the owner's approval. */

#include "user.h"

#include "desired.h"
#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/options/authorizer.h"

static const char *wait_text(const User *user) {
        return mr_arena_strf(user->arena,
                             "Kafka has a password for %s that this resource did not set, and a "
                             "generated one would lock out its clients; name the password in "
                             "spec.authentication.password, or ask the owner of the Kafka to "
                             "approve a new one",
                             user->name);
}

static bool has_waited(const User *user) {
        return mr_streq(mr_tree_find_string(user->old, "conditions[Ready].reason"),
                        MR_REASON_EXISTING_PASSWORD);
}

static bool is_approved(const User *user) {
        const MrTree *notice = mr_tree_get(mr_facts_view(user->facts, MR_SYSTEM_VIEW), MR_NOTICE);
        _cleanup_free_ char *key =
                mr_resource_key(user_kind.name, user->resource->ns, user->resource->name);

        return mr_streq(mr_tree_get_string(mr_tree_get(notice, NOTICE_REPLACING), key),
                        user_principal(user));
}

/* Whether the resource has managed this password, also under Strimzi or release 0.1. */
static bool has_managed(const User *user) {
        const MrTree *record = mr_tree_get(user->old, "manages");

        return record ? mr_streq(mr_tree_get_string(record, "scram"), user->name)
                      : user->password && !has_waited(user) &&
                                mr_streq(mr_tree_get_string(user->old, "username"), user->name);
}

/* Where the Secret of a managed password differs from Kafka, user_guard_password() asks. A plan of
 * files has no passwords to compare. */
static bool needs_no_check(const User *user) {
        return !user->policy.team || (user->password && (user->is_named || user->chosen)) ||
               (has_managed(user) && (user->password || mr_assumed(user->facts)));
}

const char *user_guard_hand_over(User *user, const char *lacks) {
        const MrEntityFact fact = mr_facts_entity(user->facts, PASSWORD_ENTITY, user->name);

        if (needs_no_check(user))
                return lacks;
        if (fact.unknown ? !has_waited(user)
                         : !fact.found || user_has_set_password(user, fact.found))
                return lacks ?: fact.unknown;
        user->asks_to_replace = !lacks;
        user->replaces = !lacks && is_approved(user);
        if (user->replaces)
                return NULL;
        /* Its deletion must remove nothing that the application relies on. */
        user->manages_nothing = !has_managed(user);
        user->password = NULL;
        if (!lacks)
                mr_wait(user->out->parts,
                        (MrWait){MR_GATE_RESOURCE, NULL, MR_REASON_EXISTING_PASSWORD,
                                 lacks = wait_text(user), MR_ENDS_BY_USER});
        return lacks;
}

void user_keep_hand_over(User *user) {
        if (desired_lack(user->out)->reason || !has_waited(user) ||
            !user_has_type(user->spec, USER_SCRAM_SHA_512))
                return;
        mr_wait(user->out->parts, (MrWait){MR_GATE_RESOURCE, NULL, MR_REASON_EXISTING_PASSWORD,
                                           wait_text(user), MR_ENDS_BY_USER});
        user->asks_to_replace = true;
}
