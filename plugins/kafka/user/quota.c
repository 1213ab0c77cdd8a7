/* The quotas of a user. A team's ceilings are also its defaults. But they lower no quota of a user
 * that has access already: that needs the owner's approval. */

#include "user.h"

#include <math.h>

#include "plugins/kafka/config/slowed.h"
#include "plugins/kafka/policy/team.h"

/* The user's rate before producers were slowed, or NULL. */
static const MrTree *unslowed_rate(const User *user, const MrTree *found) {
        return slowed_own(user->arena,
                          user->policy.kafka ? mr_resource_status(user->policy.kafka) : NULL,
                          user->name, mr_tree_real(mr_tree_get(found, SLOW_QUOTA), 0));
}

static const MrTree *found_of(const User *user) {
        const MrTree *found = mr_facts_entity(user->facts, QUOTA_ENTITY, user->name).found,
                     *rate = unslowed_rate(user, found);

        if (!rate)
                return found;
        MrTree *own = mr_parts_own(user->out->parts, mr_tree_copy(found));
        mr_tree_set(own, SLOW_QUOTA,
                    mr_tree_string(rate) ? mr_tree_new_real(slowed_number(rate, 0))
                                         : mr_tree_copy(rate));
        return own;
}

/* 0: the spec has none. A value that Kafka does not take means no limit. */
static double asked_of(const User *user, size_t i) {
        const MrTree *quotas = mr_tree_find(user->resource->tree, "spec.quotas", false),
                     *value = mr_tree_get(quotas, quota_names[i].key);

        if (mr_tree_type(value) == MR_TREE_NULL)
                return 0;
        return mr_tree_real(value, 0) > 0 ? mr_tree_real(value, 0) : INFINITY;
}

static bool has_access(const User *user) {
        return user->policy.team->frozen ||
               mr_facts_entity(user->facts, ACL_ENTITY, user_principal(user)).found ||
               mr_facts_entity(user->facts, PASSWORD_ENTITY, user->name).found;
}

/* The team's ceiling, or the higher value that the user has. NaN: there is no ceiling. */
static double most_of(const User *user, size_t i) {
        const Team *team = user->policy.team;

        if (!team)
                return NAN;
        return team_quota_exceeds(team, i, found_of(user)) && has_access(user)
                       ? mr_tree_real(mr_tree_get(found_of(user), quota_names[i].value), INFINITY)
                       : team_ceiling(team, i);
}

/* Without a ceiling of its team, a user's own quota must not lift the default of the cluster. */
static const char *why_above_default(const User *user, size_t i) {
        const double usual = team_default_quota(user->policy.kafka, user->policy.team, i),
                     found = mr_tree_real(mr_tree_get(found_of(user), quota_names[i].value), 0),
                     asked = asked_of(user, i);

        if (isnan(usual) || isinf(asked) || asked <= usual || asked <= found)
                return NULL;
        return mr_arena_strf(user->arena,
                             "spec.quotas.%s is %.10g, and the Kafka gives each user %.10g; lower "
                             "it, or ask its owner for higher quotas of the team %s",
                             quota_names[i].key, asked, usual, user->policy.team->ns);
}

/* A user without a quota has the cluster's default, which an own one would override. */
const char *user_why_quotas_refused(const User *user) {
        const Team *team = user->policy.team;

        for (size_t i = 0; i < TEAM_QUOTAS; i++) {
                const double most = most_of(user, i);
                const char *why = why_above_default(user, i);
                if (why)
                        return why;
                if (asked_of(user, i) > (isinf(most) ? team_ceiling(team, i) : most))
                        return team->frozen
                                       ?: mr_arena_strf(user->arena,
                                                        "spec.quotas.%s is %.10g, and the quotas "
                                                        "of the team %s allow %.10g; lower it, or "
                                                        "remove it for that default",
                                                        quota_names[i].key, asked_of(user, i),
                                                        team->ns, team_ceiling(team, i));
        }
        return NULL;
}

void user_want_quotas(const User *user, MrEntity *entity) {
        MrTree *wanted = mr_parts_own(user->out->parts, mr_tree_new_map());
        const Team *team = user->policy.team;

        for (size_t i = 0; i < TEAM_QUOTAS; i++) {
                const double value = asked_of(user, i) > 0 ? asked_of(user, i) : most_of(user, i);
                if (isfinite(value))
                        mr_tree_set(wanted, quota_names[i].value, mr_tree_new_real(value));
                const double most = team && !team->frozen ? team_exceeded_quota(user->policy.kafka,
                                                                                team, i, wanted)
                                                          : NAN;
                if (!isnan(most))
                        mr_parts_warn(user->out->parts, MR_REASON_BEYOND_RULE,
                                      "the team %s may have a %s of %.10g, and this user has more; "
                                      "the owner of the Kafka can lower it",
                                      team->ns, quota_names[i].key, most);
        }
        /* A new rate is written, and the remedy then notes and lowers that one. */
        const MrTree *rate = unslowed_rate(user, entity->found);
        if (rate && mr_tree_real(rate, 0) == mr_tree_real(mr_tree_get(wanted, SLOW_QUOTA), -1))
                mr_tree_set(wanted, SLOW_QUOTA,
                            mr_tree_copy(mr_tree_get(entity->found, SLOW_QUOTA)));
        entity->wanted = mr_tree_size(wanted) > 0 ? wanted : NULL;
}

/* A quota that the owner has set by hand stays. */
bool user_gets_default_quotas(const User *user, const char *managed) {
        const Team *team = user->policy.team;
        const MrEntityFact fact = mr_facts_entity(user->facts, QUOTA_ENTITY, user->name);

        if (!team_has_quotas(team))
                return false;
        return mr_streq(managed, user->name) ||
               (!user->foreign && !fact.owner && !(fact.found && has_access(user)));
}

const char *user_quotas_wait(const User *user) {
        const char *other = mr_facts_entity(user->facts, QUOTA_ENTITY, user->name).owner;

        if (!team_has_quotas(user->policy.team) || has_access(user))
                return NULL;
        if (other)
                return mr_arena_strf(user->arena, "%s manages its quotas; delete that resource",
                                     other);
        for (size_t i = 0; i < TEAM_QUOTAS; i++)
                if (team_quota_exceeds(user->policy.team, i, found_of(user)))
                        return "its team's quotas are set first";
        return NULL;
}
