/* A password or ACLs that Kafka had before this resource managed them. An application may rely on
 * them, so they are replaced only with an approval. hand-over.c has a team's password. */

#include "user.h"

#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/options/authorizer.h"
#include "sdk/approval.h"

/* What Kafka has of a section that the resource does not manage yet, or NULL. */
static const MrTree *unmanaged(const User *user, size_t section) {
        const UserEntity *row = &user_entities[section];
        const char *name = user_entity_name(section, user->name, user->arena);
        const MrEntityFact fact = mr_facts_entity(user->facts, row->kind, name);
        const MrTree *record = mr_tree_get(user->old, STATUS_MANAGES);

        if (fact.owner || mr_streq(mr_tree_get_string(record, row->key), name) ||
            mr_streq(mr_tree_get_string(record, FORMER_ACLS_KEY), name))
                return NULL;
        return fact.found;
}

/* A password from a Secret that was already there counts as unchanged. */
static bool replaces_password(const User *user, const MrTree *found) {
        return found && !user->policy.team && !user_new_password_is_approved(user) &&
               !user_has_set_password(user, found) && user_has_new_password(user);
}

/* They were a deleted user's, and the cluster would remove them anyway; see acls/leftovers.c. */
static bool are_left_over(const User *user) {
        return user->policy.kafka &&
               mr_tree_has_string(mr_tree_find(mr_resource_status(user->policy.kafka),
                                               EFFECT_RECORD "." ACLS_RECORD "." ACLS_TO_REMOVE,
                                               false),
                                  user_principal(user));
}

static const char *ask(const User *user, bool replaces, const char *rules) {
        const char *what =
                mr_arena_strf(user->arena, "%s%s%s%s",
                              replaces ? "replace its password with a generated one" : "",
                              replaces && rules ? ", and " : "",
                              rules ? "remove these rules: " : "", rules ?: "");

        return mr_approval_wait(
                user->out->parts, user->facts,
                (MrApproval){
                        "FirstSync", user->name, what,
                        mr_arena_strf(
                                user->arena,
                                "the user exists in Kafka, and this resource would %s (to keep %s)",
                                what,
                                !rules     ? "that, name it in spec.authentication.password"
                                : replaces ? "them, add the rules to the spec, and name the "
                                             "password in spec.authentication.password"
                                           : "them, add them to the spec")});
}

bool user_awaits_first_sync(const User *user) {
        const MrTree *password = user_has_type(user->spec, USER_SCRAM_SHA_512)
                                         ? unmanaged(user, OF_PASSWORD)
                                         : NULL,
                     *acls = user->spec->authorization ? unmanaged(user, OF_ACLS) : NULL;

        if (user->resource->is_deleted || user_is_inherited(user))
                return false;
        mr_parts_notes(user->out->parts)->needs_secret_first = password || acls;
        if (mr_is_under_review(user->facts) ||
            mr_streq(mr_pairs_get(&user->resource->annotations, FIRST_SYNC_ANNOTATION), "true"))
                return false;
        const bool replaces = replaces_password(user, password);
        const char *rules = acls && !user_why_no_acls(user) && !are_left_over(user)
                                    ? user_rules_beyond_spec(user, acls)
                                    : NULL,
                   *waits = replaces || rules ? ask(user, replaces, rules) : NULL;
        mr_wait(user->out->parts,
                (MrWait){MR_GATE_RESOURCE, NULL, "UnconfirmedChange", waits, MR_ENDS_BY_USER});
        return waits;
}
