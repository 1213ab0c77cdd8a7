/* Which principal a team's user may be. A password, a certificate and a token with the same name
 * have the same rights. So a new credential needs a name of the team, of which no other namespace
 * manages anything. What status.manages records can still be renewed and removed. */

#include "user.h"

#include <inttypes.h>
#include <string.h>

#include "desired.h"
#include "internal/tenant-leaving.h"
#include "plugins/kafka/policy/team.h"

/* A key of status.manages: the name that the clients CA has signed. */
#define CERTIFICATE_KEY "certificate"
#define ADVICE "; use another name, or ask the owner of the Kafka"

const UserEntity user_entities[_OF_MAX] = {
        [OF_PASSWORD] = {PASSWORD_ENTITY, "scram", ""},
        [OF_ACLS] = {ACL_ENTITY, "acls", PRINCIPAL_PREFIX},
        [OF_QUOTAS] = {QUOTA_ENTITY, "quotas", ""},
};

const char *user_entity_name(size_t i, const char *user, MrArena *arena) {
        return mr_arena_strf(arena, "%s%s", user_entities[i].prefix, user);
}

static MrListed listed(const User *user, size_t i, const char *name) {
        return team_listed(mr_facts_listing(user->facts), user_entities[i].kind,
                           user_entity_name(i, name, user->arena));
}

/* A team can change the label of a user that has every right in another cluster. So the record
 * counts only for the cluster that it was made in. */
static const MrTree *record_in(const MrResource *kafka, const MrResource *user) {
        const MrTree *status = mr_resource_status(user), *record = mr_tree_get(status, "manages");
        const char *cluster = mr_tree_get_string(record, MR_TENANT_CLUSTER)
                                      ?: mr_tree_get_string(status, MR_TENANT_CLUSTER);

        return cluster && mr_streq(mr_below(cluster, kafka->ns), kafka->name) ? record : NULL;
}

static const char *user_at(const MrTree *record, size_t i, const char *key) {
        const char *entity = mr_tree_get_string(record, key);

        return entity && mr_starts_with(entity, user_entities[i].prefix)
                       ? entity + strlen(user_entities[i].prefix)
                       : NULL;
}

static const char *recorded_user(const MrTree *record, size_t i) {
        return user_at(record, i, user_entities[i].key);
}

static const char *former_user(const MrTree *record) {
        return user_at(record, OF_ACLS, FORMER_ACLS_KEY);
}

static bool manages(const MrTree *record, size_t i, const char *name) {
        return mr_streq(recorded_user(record, i), name) ||
               (i == OF_ACLS && mr_streq(former_user(record), name));
}

static bool is_recorded(const MrTree *record, const char *name) {
        for (size_t i = 0; i < _OF_MAX; i++)
                if (manages(record, i, name))
                        return true;
        return mr_streq(mr_tree_get_string(record, CERTIFICATE_KEY), name);
}

bool user_was_signed(const User *user) {
        return mr_streq(
                mr_tree_get_string(record_in(user->policy.kafka, user->resource), CERTIFICATE_KEY),
                user->name);
}

/* What a resource names is no stray. So a team must not name a foreign user that it never had. */
static bool may_name(const Team *team, const MrTree *status, const MrTree *record,
                     const char *name) {
        return team_has_user(team, name) || (team->frozen && team != &team_removed) ||
               is_recorded(record, name) ||
               (mr_streq(mr_tree_get_string(status, "username"), name) &&
                (record || !mr_tree_get(status, "manages")));
}

/* Returns its bit in the masks. */
static unsigned own(MrOwned *owned, size_t i, const char *user, MrArena *arena) {
        owned->items[owned->n] =
                (MrEntityName){user_entities[i].kind, user_entity_name(i, user, arena)};
        return 1U << owned->n++;
}

/* A certificate has no entity, so it holds the place of its name's password. */
void user_limit(const MrResource *kafka, const Team *team, const MrResource *resource,
                MrArena *arena, MrOwnership *ret) {
        const UserSpec *spec = resource->spec;
        const MrTree *record = record_in(kafka, resource);
        const char *name = user_name_of(resource, arena),
                   *signed_name = mr_tree_get_string(record, CERTIFICATE_KEY);
        const bool is_own = team_has_user(team, name) && !resource->is_deleted,
                   is_named = may_name(team, mr_resource_status(resource), record, name),
                   asks[] = {user_has_type(spec, USER_SCRAM_SHA_512), spec->authorization,
                             spec->quotas || team->quotas};

        *ret = (MrOwnership){};
        for (size_t i = 0; i < _OF_MAX; i++) {
                const char *managed = recorded_user(record, i);
                /* A cluster without an authorizer answers no question about ACLs. */
                if (is_named && !manages(record, i, name) &&
                    (i != OF_ACLS || policy_of(kafka, NULL, arena).has_acls))
                        *(is_own && asks[i] ? &ret->unmanaged : &ret->only_read) |=
                                own(&ret->owned, i, name, arena);
                if (managed)
                        ret->recorded |= own(&ret->owned, i, managed, arena);
        }
        if (former_user(record))
                ret->recorded |= own(&ret->owned, OF_ACLS, former_user(record), arena);
        if (mr_streq(signed_name, name)) {
                ret->recorded |= 1;
        } else if (signed_name && !mr_streq(signed_name, recorded_user(record, OF_PASSWORD))) {
                const unsigned bit = own(&ret->owned, OF_PASSWORD, signed_name, arena);
                ret->recorded |= bit;
                ret->only_read |= bit;
        }
        ret->owned.is_passive = !is_own && !ret->recorded;
}

/* Brokers may map CN=NAME to NAME. */
static MrListed listed_twin(const User *user, size_t i) {
        const char *bare = team_bare_name(user->name);

        return listed(user, i,
                      mr_streq(bare, user->name) ? mr_arena_strf(user->arena, "CN=%s", bare)
                                                 : bare);
}

/* Another namespace that manages something of the user's name, or NULL. */
static const char *other_namespace(const User *user) {
        for (size_t i = 0; i < 2 * _OF_MAX; i++) {
                const char *ns =
                        (i % 2 ? listed_twin(user, i / 2) : listed(user, i / 2, user->name)).ns;
                if (ns && !mr_streq(ns, user->policy.team->ns))
                        return ns;
        }
        return NULL;
}

/* Why the name is not the team's alone, and what to do; or NULL. */
static const char *why_foreign(const User *user) {
        const Team *team = user->policy.team;
        const MrResource *kafka = user->policy.kafka;

        if (team->frozen)
                return team->frozen;
        if (!team_has_user(team, user->name))
                return mr_arena_strf(user->arena, "the user is named %s, but %s" ADVICE, user->name,
                                     team_names_text(team, "users", &team->users, user->arena));
        if (team_is_super_user(kafka, &user->brokers, user->name))
                return mr_arena_strf(user->arena,
                                     "%s is a super user, and no team may be one" ADVICE,
                                     user->name);
        const char *ns = other_namespace(user);
        if (!ns)
                return NULL;
        return mr_arena_strf(user->arena,
                             "the namespace %s manages the user %s, and each name belongs to one "
                             "namespace" ADVICE " %s",
                             ns, team_bare_name(user->name),
                             mr_streq(ns, kafka->ns) || policy_serves(kafka, &user_kind, ns)
                                     ? "to hand the user over, as in teams.md"
                                     : "to delete that KafkaUser, once its password is copied");
}

void user_join_team(User *user) {
        user->brokers =
                team_brokers(user->policy.kafka, mr_facts_listing(user->facts), user->arena);
        user->foreign = why_foreign(user);
        if (!mr_tree_get(user->old, "manages") || record_in(user->policy.kafka, user->resource))
                return;
        MrResource *resource = mr_arena_new_array(user->arena, MrResource, 1);
        *resource = *user->resource;
        resource->tree = mr_parts_own(user->out->parts, mr_tree_copy(resource->tree));
        mr_tree_set(mr_resource_status(resource), "manages", mr_tree_new_map());
        mr_tree_remove(mr_resource_status(resource), "username");
        user->old = mr_resource_status(resource);
        user->resource = resource;
}

/* A renamed user gives up its former name. */
static bool has_room(const User *user, const MrTree *record) {
        const Team *team = user->policy.team;
        int64_t used = 0;

        if (team->max_users == MR_INT_UNSET || is_recorded(record, user->name))
                return true;
        _cleanup_(mr_tree_freep) MrTree *users = team_users(team, mr_facts_listing(user->facts));
        for (size_t i = 0; i < mr_tree_size(users); i++)
                used += !is_recorded(record, mr_tree_key(users, i)) ||
                        user_leaves_access(user, mr_tree_key(users, i));
        if (used < team->max_users || mr_tree_get(users, user->name))
                return true;
        team_refuse_for_now(user->out,
                            mr_arena_strf(user->arena,
                                          "maxUsers of the team %s is %" PRId64
                                          ", and it has %" PRId64
                                          "; delete a user, or ask the owner of the Kafka",
                                          team->ns, team->max_users, used));
        return false;
}

/* Nothing of a new user or a new name is applied unless all of it is allowed. */
static bool may_begin(const User *user, const MrTree *record) {
        _cleanup_(mr_tree_freep) MrTree *twin = mr_json_parse(listed_twin(user, OF_ACLS).json);

        team_refuse(user->out, user->foreign);
        /* A change to the twin's entities does not start a pass of this user. */
        if (other_namespace(user) || user_why_rights_exceed(user, twin))
                team_ask_again(user->out);
        for (size_t i = 0; i < _OF_MAX; i++)
                mr_wait(user->out->parts,
                        RESOURCE_LACKS(mr_facts_entity(user->facts, user_entities[i].kind,
                                                       user_entity_name(i, user->name, user->arena))
                                               .unknown));
        if (!mr_streq(mr_tree_get_string(record, "acls"), user_principal(user)))
                team_refuse(user->out,
                            user_why_rights_exceed(user, mr_facts_entity(user->facts, ACL_ENTITY,
                                                                         user_principal(user))
                                                                 .found)
                                    ?: user_why_rights_exceed(user, twin));
        team_refuse(user->out, user_why_acls_refused(user));
        team_refuse(user->out, user_why_quotas_refused(user));
        return !desired_lack(user->out) &&
               !team_awaits_listing(user->facts, PASSWORD_ENTITY, user->out) &&
               !(user->policy.has_acls &&
                 team_awaits_listing(user->facts, ACL_ENTITY, user->out)) &&
               has_room(user, record);
}

bool user_is_admitted(const User *user) {
        const MrTree *record = mr_tree_get(user->old, "manages");
        const char *credential = user_has_type(user->spec, USER_TLS)             ? CERTIFICATE_KEY
                                 : user_has_type(user->spec, USER_SCRAM_SHA_512) ? "scram"
                                                                                 : NULL;
        const bool has_begun =
                credential ? mr_streq(mr_tree_get_string(record, credential), user->name)
                           : is_recorded(record, user->name);

        if (!has_begun && !may_begin(user, record))
                return false;
        if (user->foreign && !user->policy.team->frozen)
                mr_parts_warn(user->out->parts, MR_REASON_BEYOND_RULE, "%s", user->foreign);
        mr_parts_shared(user->out->parts)->reserved = !user->foreign;
        return true;
}

bool user_leaves_access(const User *user, const char *name) {
        for (size_t i = 0; i < _OF_MAX; i++)
                if (i != OF_QUOTAS && listed(user, i, name).json &&
                    (!manages(mr_tree_get(user->old, "manages"), i, name) ||
                     mr_facts_entity(user->facts, user_entities[i].kind,
                                     user_entity_name(i, name, user->arena))
                             .owner))
                        return true;
        return false;
}

/* A namespace may become a team later, so each user outside its cluster's namespace records its
 * certificate. All record their cluster here, where a CRD without our fields keeps it. */
void user_record_origin(const User *user) {
        MrTree *record = mr_tree_get(user->out->status, "manages");
        const MrResource *kafka = user->policy.kafka;

        if (user->policy.missing)
                return;
        mr_tree_remove(record, MR_TENANT_CLUSTER);
        mr_tree_remove(record, CERTIFICATE_KEY);
        mr_tree_remove(record, MR_HAS_LEFT);
        mr_tree_set_string(record, MR_TENANT_CLUSTER,
                           mr_tree_get_string(user->out->status, MR_TENANT_CLUSTER));
        if (kafka ? mr_streq(kafka->ns, user->resource->ns) : !user->policy.unnamed)
                return;
        if (user_has_type(user->spec, USER_TLS) && !user->resource->is_deleted)
                mr_tree_set_string(record, CERTIFICATE_KEY, user->name);
}
