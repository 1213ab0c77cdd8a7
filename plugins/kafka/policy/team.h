#pragma once

/* The rules for teams: namespaces that use a cluster within its owner's limits.
 *
 * Rules refuse only growth. What Kafka has already stays, so that a wrong edit of the rules harms
 * no client. Excess rights go only with an approval on the Kafka. A team writes its specs and
 * annotations, so only Kafka and the status show what it has. */

#include "internal/sharing.h"
#include "policy.h"

#define TEAMS_ANNOTATION "millrace.io/teams"
#define TEAMS_PATH "metadata.annotations[\"" TEAMS_ANNOTATION "\"]"
#define TEAM_OPEN_OPTION "allow.everyone.if.no.acl.found"
#define TEAM_SUPER_USERS "super.users"
/* In a survey and in the options: {NAMESPACE: {USER: true}}. Each entry of status.teams has its
 * own. */
#define TEAM_FOREIGN_USERS "foreignUsers"
#define TEAM_QUOTAS 4
#define TEAM_FOREVER INT64_MAX

/* In the order of quota_names. NaN: no limit. */
typedef struct TeamQuotas {
        double ceilings[TEAM_QUOTAS];
} TeamQuotas;

/* An option of topics that the owner allows. A bound of NaN is that of all teams, and two of them
 * allow any value. */
typedef struct TeamOption {
        const char *key;
        double min, max;
} TeamOption;

struct Team {
        const char *ns;
        MrStrings prefixes, topics, users, groups, transactional_ids, reads, streams;
        /* MR_INT_UNSET: no limit */
        int64_t max_partitions, max_users, min_replicas, max_replicas;
        const char *max_retention;
        int64_t max_retention_ms;
        TeamQuotas *quotas;
        const MrTree *written_options; /* only while it is decoded */
        TeamOption *options;           /* sorted by key */
        size_t n_options;
        int sets_group_options; /* 1: yes */
        const char *text;       /* its entry as YAML, under the key "rules" */
        /* Why it may change nothing, or NULL. Such a team has no names. */
        const char *frozen;
};

typedef struct Teams {
        Team *items; /* sorted by namespace */
        size_t n;
        const char *fault; /* why they are unreadable, or NULL */
} Teams;

/* --- rules.c */

void teams_decode(const MrResource *resource, void *spec, MrArena *arena, MrTree *warnings);
/* NULL: the Kafka, which may be NULL, has no rules. */
const Teams *teams_of(const MrResource *kafka);
/* NULL: no rule limits the namespace. */
const Team *team_of(const MrResource *kafka, const char *ns);
bool teams_accept(const MrResource *kafka, const char *ns);
/* Whether a topic is, or may be, a team's. */
bool teams_have_topic(const MrResource *kafka, const char *name);
/* Refuses rules that `stored`, which may be NULL, does not have, if the brokers use no ACLs. */
int teams_admit(const MrResource *kafka, const MrResource *stored, MrError *err) _must_check_;
/* Stands for a namespace that its cluster no longer accepts. */
extern const Team team_removed;

/* --- overlap.c: refuses names that two teams have, and drops those that one team repeats. */

int teams_separate(Teams *teams, MrArena *arena, MrError *err);

/* --- limits.c */

/* The field of a quota, and its key in Kafka. */
extern const MrPair quota_names[TEAM_QUOTAS];

/* Whether the name has one of the team's prefixes, or is in `list`, which may be NULL. */
bool team_has(const Team *team, const MrStrings *list, const char *name);
/* NAME and CN=NAME count as one name. */
const char *team_bare_name(const char *user);
bool team_has_user(const Team *team, const char *name);
/* "the team shop has only the prefixes [shop.] and the topics [orders]" */
const char *team_names_text(const Team *team, const char *rule, const MrStrings *list,
                            MrArena *arena);
/* The brokers' options that the rules depend on. `listing` may be NULL. */
MrPairs team_brokers(const MrResource *kafka, const MrListing *listing, MrArena *arena);
bool team_is_super_user(const MrResource *kafka, const MrPairs *brokers, const char *name);
/* Its older names for the type of resource in an ACL. NULL: no team has names of that type. */
const MrStrings *team_list_for(const Team *team, const char *resource);
/* Why the rules forbid one entry of an ACL, or NULL. `is_open`: it is a new one, and the brokers
 * have TEAM_OPEN_OPTION. The first entry for a resource then closes it for all other users. */
const char *team_acl_fault(const Team *team, bool is_open, const MrTree *entry, MrArena *arena);
bool team_has_quotas(const Team *team); /* takes NULL */
/* NaN: none. */
double team_ceiling(const Team *team, size_t quota);
/* Whether the body of a quota, which may be NULL, allows more than the i-th ceiling. */
bool team_quota_exceeds(const Team *team, size_t i, const MrTree *body);
/* The Kafka's default for each user, if it bounds the team in place of a ceiling. Otherwise NaN. */
double team_default_quota(const MrResource *kafka, const Team *team, size_t i);
/* The ceiling or that default, if the body allows more. Otherwise NaN. */
double team_exceeded_quota(const MrResource *kafka, const Team *team, size_t i, const MrTree *body);
/* For a topic's own options, which may be NULL. An unknown value is TEAM_FOREVER. A topic that is
 * only compacted has -1. */
int64_t team_retention_ms(const MrPairs *brokers, const char *policy, const char *retention,
                          MrArena *arena);
void team_refuse(MrDesired *out, const char *why);
/* A refused resource gets another pass when the team's usage changes, or after two minutes. */
void team_ask_again(MrDesired *out);
/* Refuses, and asks again. */
void team_refuse_for_now(MrDesired *out, const char *why);
/* Whether the pass must wait until all entities of the kind are known. It then says so. */
bool team_awaits_listing(const MrFacts *facts, const char *kind, MrDesired *out);

/* --- survey.c. Each `listing` may be NULL. */

typedef struct TeamCursor {
        size_t name, entity;
} TeamCursor;

MrListed team_listed(const MrListing *listing, const char *kind, const char *name);
/* Whether an ACL allows the principal anything. */
bool team_listing_allows(const MrListing *listing, const char *principal);
/* Iterates over the topics with the team's names that exist or are planned. */
bool team_next_topic(const Team *team, const MrListing *listing, TeamCursor *cursor, MrListed *ret);
/* A new set of the users with the team's names that have access or are planned. */
MrTree *team_users(const Team *team, const MrListing *listing);
MrTree *teams_survey(const MrResource *kafka, const MrListing *listing);

/* --- summary.c: what each team reads about itself. */

const char *team_entry_text(const MrTree *entry, MrArena *arena);
/* `status` is the cluster's new one. */
void teams_summarize(const MrResource *kafka, const MrTree *status, MrParts *parts);
