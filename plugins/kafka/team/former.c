/* Which passwords, ACLs and quotas a former team has left in Kafka.
 *
 * Two records tell. The cluster's status has the names that the team's entry gave it. The status of
 * each KafkaUser has what it managed, also if the cluster's is lost or from before that record. */

#include "former.h"

#include <string.h>

#include "internal/tenant-notes.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/acls/rollout.h"
#include "sdk/stored.h"

#define TEAMS_RECORD "teams" /* in EFFECT_RECORD: {NAMESPACE: {prefixes, users, names}} */
#define PREFIXES "prefixes"
#define USERS "users"
#define NAMES "names"
/* Of a former team: the kinds that have not been searched for its prefixes yet. */
#define UNSEARCHED "unsearched"
/* Bounds the status. Further users follow in the next approval. */
#define USERS_MAX 1000U
#define IDENTITY_LENGTH 16

static void add_name(MrTree *record, const char *key, const char *name) {
        mr_tree_set_bool(mr_tree_need_map(record, key), name, true);
}

static void add_list(MrTree *record, const char *key, const MrStrings *names) {
        for (size_t i = 0; i < names->n; i++)
                add_name(record, key, names->items[i]);
}

static void record_teams(const Teams *teams, MrTree *in_force) {
        for (size_t i = 0; teams && i < teams->n; i++) {
                const Team *team = &teams->items[i];
                MrTree *entry =
                        mr_tree_need_map(mr_tree_need_map(in_force, TEAMS_RECORD), team->ns);
                add_list(entry, PREFIXES, &team->prefixes);
                add_list(entry, USERS, &team->users);
                add_list(entry, NAMES, &team->topics);
                add_list(entry, NAMES, &team->groups);
                add_list(entry, NAMES, &team->transactional_ids);
        }
}

/* Returns how many it has added. */
static size_t add_new(const MrStrings *names, const MrTree *old, MrArena *arena, MrStrings *ret) {
        for (size_t i = 0; i < names->n; i++)
                if (!mr_tree_get(old, names->items[i]))
                        mr_strings_add(arena, ret, names->items[i]);
        return ret->n;
}

static void check_new_names(const KafkaCluster *cluster, const MrTree *status,
                            const MrTree *formers) {
        const MrTree *entries = mr_tree_get(mr_tree_get(status, EFFECT_RECORD), TEAMS_RECORD);
        const Teams *teams = cluster->spec->teams;
        MrArena *arena = cluster->arena;

        for (size_t i = 0; teams && i < teams->n; i++) {
                const Team *team = &teams->items[i];
                const MrTree *old = mr_tree_get(entries, team->ns),
                             *names = mr_tree_get(old, NAMES);
                Team gained = {.ns = team->ns};
                if (add_new(&team->prefixes, mr_tree_get(old, PREFIXES), arena, &gained.prefixes) +
                            add_new(&team->topics, names, arena, &gained.topics) +
                            add_new(&team->groups, names, arena, &gained.groups) +
                            add_new(&team->transactional_ids, names, arena,
                                    &gained.transactional_ids) >
                    0)
                        former_warn_of_unrecorded(cluster, &gained, formers);
        }
}

/* --- what Kafka has */

static bool is_accepted(const KafkaCluster *cluster, const char *ns) {
        return mr_streq(ns, cluster->resource->ns) ||
               policy_serves(cluster->resource, &user_kind, ns);
}

MrListed former_listed(const Former *former, size_t i, const char *user) {
        return team_listed(former->listing, user_entities[i].kind,
                           user_entity_name(i, user, former->cluster->arena));
}

bool former_sees(const Former *former, size_t i) {
        return former->listing && !former->cluster->acls->lags &&
               former->listing->is_complete(former->listing->source, user_entities[i].kind);
}

bool former_spares(const KafkaCluster *cluster, const char *user) {
        return user_is_reserved(user) || strlen(user) > MR_KEY_MAX ||
               policy_list_has(policy_of(cluster->resource, NULL, cluster->arena).ignored_users,
                               user);
}

/* Whoever takes the password takes its clients, and those need the ACLs and the quotas. But new
 * ACLs must not serve a former team's password. */
static bool is_taken_over(const Former *former, size_t i, const char *user) {
        for (size_t k = OF_PASSWORD; k <= i; k++) {
                const char *ns = former_listed(former, k, user).ns;
                if (ns && is_accepted(former->cluster, ns))
                        return true;
        }
        return false;
}

/* Kafka keeps ACLs while they are off, but does not show them. */
static bool may_hide(const Former *former, size_t i) {
        return i == OF_ACLS && !former->cluster->acls->can_store;
}

/* `was_recorded` decides while Kafka does not tell. */
static bool is_left(const Former *former, size_t i, const char *user, bool was_recorded) {
        const KafkaCluster *cluster = former->cluster;
        const MrListed one = former_listed(former, i, user);

        if (former_spares(cluster, user) || is_taken_over(former, i, user) ||
            (i == OF_ACLS && leftovers_have(cluster, user_entity_name(i, user, cluster->arena))))
                return false;
        if (former_sees(former, i) && !one.is_unknown)
                return one.json;
        return was_recorded || may_hide(former, i);
}

/* Returns false if the record is full. */
static bool add_user(const Former *former, size_t i, const char *user, bool was_recorded) {
        const MrTree *users = mr_tree_get(former->record, user_entities[i].key);

        if (mr_tree_get(users, user) || !is_left(former, i, user, was_recorded))
                return true;
        if (mr_tree_size(users) >= USERS_MAX && !was_recorded)
                return false;
        add_name(former->record, user_entities[i].key, user);
        return true;
}

static bool is_super_user(const Former *former, const MrTree *options, const char *user) {
        const MrPairs brokers = mr_pairs_of(former->cluster->arena, options);

        return team_is_super_user(former->cluster->resource, &brokers, user);
}

/* A prefix is searched only once, because its next team has users of its own. Returns whether the
 * search has ended. */
static bool search(const Former *former, size_t i, const MrTree *prefixes, const MrTree *options) {
        Team team = {.ns = former->ns};
        bool has_room = true;

        if (!former_sees(former, i) || !former_sees(former, OF_PASSWORD))
                return false;
        for (size_t k = 0; k < mr_tree_size(prefixes); k++)
                mr_strings_add(former->cluster->arena, &team.prefixes, mr_tree_key(prefixes, k));
        _cleanup_(mr_tree_freep) MrTree *users = team_users(&team, former->listing);
        for (size_t k = 0; has_room && k < mr_tree_size(users); k++)
                has_room = is_super_user(former, options, mr_tree_key(users, k)) ||
                           add_user(former, i, mr_tree_key(users, k), false);
        return has_room;
}

/* --- the record */

/* The record of a team that has just lost its entry. `foreign` is a set of users, or NULL. */
static MrTree *begin_record(const Former *former, const MrTree *entry, const MrTree *foreign,
                            const MrTree *options) {
        MrTree *record = mr_parts_own(former->cluster->parts, mr_tree_new_map());
        const MrTree *users = mr_tree_get(entry, USERS);

        mr_tree_set(record, PREFIXES, mr_tree_copy(mr_tree_get(entry, PREFIXES)));
        for (size_t i = 0; i < _OF_MAX; i++) {
                const char *key = user_entities[i].key;
                if (mr_tree_get(entry, PREFIXES))
                        add_name(record, UNSEARCHED, key);
                for (size_t k = 0; k < mr_tree_size(foreign); k++)
                        add_name(record, key, mr_tree_key(foreign, k));
                for (size_t k = 0; k < mr_tree_size(users); k++) {
                        const char *user = team_bare_name(mr_tree_key(users, k));
                        if (is_super_user(former, options, user))
                                continue;
                        add_name(record, key, user);
                        add_name(record, key, mr_arena_strf(former->cluster->arena, "CN=%s", user));
                }
        }
        return record;
}

static void continue_record(const Former *former, const MrTree *old, const MrTree *options) {
        const MrTree *prefixes = mr_tree_get(old, PREFIXES);

        for (size_t i = 0; i < _OF_MAX; i++) {
                const char *key = user_entities[i].key;
                const MrTree *users = mr_tree_get(old, key);
                for (size_t k = 0; k < mr_tree_size(users); k++)
                        (void) add_user(former, i, mr_tree_key(users, k), true);
                if (!prefixes || !mr_tree_get(mr_tree_get(old, UNSEARCHED), key) ||
                    search(former, i, prefixes, options))
                        continue;
                add_name(former->record, UNSEARCHED, key);
                mr_tree_set(former->record, PREFIXES, mr_tree_copy(prefixes));
        }
}

/* A copy of a status names users that the original manages, so it adds none of those. */
static void add_recorded_by_users(Former former, const MrTree *unaccepted, MrTree *all) {
        MrListed one;

        for (size_t i = 0; former.listing && !former.cluster->acls->lags && i < _OF_MAX; i++) {
                const MrEntityName lead = {user_entities[i].kind, user_entities[i].prefix};
                for (size_t at = 0;
                     former.listing->next(former.listing->source, lead, &at, &one);) {
                        if (!one.ns || !mr_tree_get(unaccepted, one.ns))
                                continue;
                        former.ns = one.ns;
                        former.record = mr_tree_need_map(all, one.ns);
                        (void) add_user(&former, i, one.name + strlen(lead.name), false);
                }
        }
}

/* An approval outlasts the removals that it allows, and covers no further user. */
static void set_identity(const Former *former, const MrTree *old) {
        const char *identity = mr_tree_get_string(old, FORMER_IDENTITY);
        bool has_users = false, has_grown = !identity;
        char digest[MR_DIGEST_MAX];

        for (size_t i = 0; i < _OF_MAX; i++) {
                const MrTree *users = mr_tree_get(former->record, user_entities[i].key);
                has_users = has_users || users;
                for (size_t k = 0; k < mr_tree_size(users); k++)
                        has_grown =
                                has_grown || !mr_tree_get(mr_tree_get(old, user_entities[i].key),
                                                          mr_tree_key(users, k));
        }
        if (!has_users)
                return;
        mr_tree_set_string(former->record, FORMER_IDENTITY, identity);
        mr_tree_digest(former->record, digest);
        digest[IDENTITY_LENGTH] = '\0';
        if (has_grown)
                mr_tree_set_string(former->record, FORMER_IDENTITY, digest);
}

/* Returns the last records, with those of the teams that this spec removes. */
static MrTree *last_records(Former former, const MrTree *status, const MrTree *options) {
        const MrTree *in_force = mr_tree_get(status, EFFECT_RECORD),
                     *teams = mr_tree_get(in_force, TEAMS_RECORD),
                     *old = mr_tree_get(in_force, FORMER_RECORD);
        MrTree *all = mr_parts_own(former.cluster->parts, mr_tree_new_map());

        for (size_t i = 0; i < mr_tree_size(old); i++)
                if (!is_accepted(former.cluster, mr_tree_key(old, i)))
                        mr_tree_set(all, mr_tree_key(old, i), mr_tree_copy(mr_tree_at(old, i)));
        for (size_t i = 0; i < mr_tree_size(teams); i++) {
                const MrTree *entry = mr_tree_at(teams, i);
                former.ns = mr_tree_key(teams, i);
                if (is_accepted(former.cluster, former.ns))
                        continue;
                const MrTree *foreign =
                        mr_tree_get(mr_tree_get(mr_tree_get(status, MR_TEAMS_KEY), former.ns),
                                    TEAM_FOREIGN_USERS);
                mr_tree_set(all, former.ns,
                            mr_tree_copy(begin_record(&former, entry, foreign, options)));
                if (!former_sees(&former, OF_ACLS))
                        former_warn_of_names(&former, mr_tree_get(entry, PREFIXES),
                                             mr_tree_get(entry, NAMES));
        }
        return all;
}

/* Unreadable rules do not tell who has left. */
static void keep_records(const MrTree *old, MrTree *in_force) {
        static const char *const keys[] = {TEAMS_RECORD, FORMER_RECORD};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                if (mr_tree_get(old, keys[i]))
                        mr_tree_set(in_force, keys[i], mr_tree_copy(mr_tree_get(old, keys[i])));
}

static void follow_all(Former former, const MrTree *last, MrTree *all, MrDesired *out) {
        _cleanup_(mr_tree_freep) MrTree *planned = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                former.ns = mr_arena_strdup(former.cluster->arena, mr_tree_key(all, i));
                former.record = mr_tree_at(all, i);
                if (mr_tree_size(former.record) == 0) {
                        mr_tree_remove_at(all, i--);
                        continue;
                }
                set_identity(&former, mr_tree_get(last, former.ns));
                former_warn_of_acls(&former);
                former_revoke(&former, planned, out);
        }
}

bool former_teams_desire(const KafkaCluster *cluster, MrTree *options, MrDesired *out) {
        const MrTree *status = mr_resource_status(cluster->resource),
                     *unaccepted = mr_facts_stored(cluster->facts, MR_UNACCEPTED_FACT);
        MrTree *in_force = mr_tree_need_map(out->status, EFFECT_RECORD);
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        Former former = {cluster, mr_facts_listing(cluster->facts)};

        if (cluster->spec->teams && cluster->spec->teams->fault) {
                keep_records(mr_tree_get(status, EFFECT_RECORD), in_force);
                return true;
        }
        record_teams(cluster->spec->teams, in_force);
        const MrTree *last = last_records(former, status, options);
        for (size_t i = 0; i < mr_tree_size(last); i++) {
                former.ns = mr_tree_key(last, i);
                former.record = mr_tree_need_map(all, former.ns);
                continue_record(&former, mr_tree_at(last, i), options);
        }
        if (mr_tree_size(unaccepted) > 0)
                add_recorded_by_users(former, unaccepted, all);
        follow_all(former, last, all, out);
        check_new_names(cluster, status, all);
        const bool follows = mr_tree_size(all) + mr_tree_size(unaccepted) > 0;
        if (follows && cluster->acls->lags) {
                /* That bounds the lag. */
                mr_parts_notes(cluster->parts)->follows = true;
                out->recheck_sec = 1;
        }
        if (mr_tree_size(all) == 0)
                return follows;
        for (size_t i = 0; !cluster->spec->teams && i < _OF_MAX; i++)
                add_name(options, MR_SHARED_KINDS, user_entities[i].kind);
        mr_tree_set(in_force, FORMER_RECORD, TAKE(all));
        return true;
}
