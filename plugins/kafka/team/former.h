#pragma once

/* What a team's arrival and its removal ask of the owner of the cluster.
 *
 * A former team is a namespace that the cluster no longer accepts, and whose users Kafka still has.
 * An old copy of the Kafka or a misspelled entry looks the same, so only an approval revokes. */

#include "plugins/kafka/cluster/cluster.h"
#include "plugins/kafka/policy/team.h"
#include "plugins/kafka/user/user.h"

#define NOT_SEPARATED "TeamsNotSeparated"

/* The record of a former team has a set of users under the key of each of user_entities. */
#define FORMER_RECORD "formerTeams" /* in EFFECT_RECORD, by namespace */
#define FORMER_IDENTITY "identity"  /* of its approval; it changes only when a set grows */

typedef struct Former {
        const KafkaCluster *cluster;
        const MrListing *listing; /* may be NULL */
        const char *ns;
        MrTree *record; /* in the new status */
} Former;

/* --- former.c */

/* Records the teams and the former teams. `options` are those of MrShared. Returns whether the next
 * passes depend on Kafka's users. */
bool former_teams_desire(const KafkaCluster *cluster, MrTree *options, MrDesired *out);
/* `i` is an index of user_entities. */
MrListed former_listed(const Former *former, size_t i, const char *user);
/* Whether the listing shows what Kafka has of that kind, and who manages it. */
bool former_sees(const Former *former, size_t i);
/* Whether the user is never a former team's. */
bool former_spares(const KafkaCluster *cluster, const char *user);

/* --- revoke.c */

/* Asks for the approval, and then removes the entities. `planned` is a set that all calls share. */
void former_revoke(const Former *former, MrTree *planned, MrDesired *out);

/* --- heirs.c: warns of teams whose names a former team can still use. */

void former_warn_of_acls(const Former *former);
/* For a plan that cannot read the ACLs. The two sets have what the former team's entry gave it. */
void former_warn_of_names(const Former *former, const MrTree *prefixes, const MrTree *names);
/* Release 0.7 recorded no former team. `gained` has only the names that are new to a team, and
 * `formers` is the new FORMER_RECORD. */
void former_warn_of_unrecorded(const KafkaCluster *cluster, const Team *gained,
                               const MrTree *formers);

/* --- passwords.c: lists an approval for each user that would replace an existing password. */

void teams_offer_passwords(const KafkaCluster *cluster);
