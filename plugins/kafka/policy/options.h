#pragma once

/* Which options a team's topics may have: what options/topic-table.c gives all teams, and what the
 * team's entry says.
 *
 * A value that a topic has already stays, also when that topic is created again. The status of a
 * KafkaTopic goes with its resource, so the status of the Kafka records such values too. */

#include "plugins/kafka/cluster/cluster.h"
#include "team.h"

#define TEAM_FACTOR_OPTION "default.replication.factor"
#define TEAM_PARTITIONS_OPTION "num.partitions"
/* A Kafka has each warning for so many teams. */
#define TEAM_WARNED_MAX 10U

typedef struct TeamOptions {
        const Team *team;
        MrPairs brokers; /* see team_brokers() */
        MrArena *arena;
} TeamOptions;

/* Whether the rules depend on this option of the brokers. */
bool team_needs_default(const char *key);
/* `kept`, which may be NULL, is a value that the topic has or had. */
bool team_allows_option(const TeamOptions *options, MrPair option, const char *kept);
/* "the team shop may set it only to 9 or less" */
const char *team_option_limit(const TeamOptions *options, const char *key);
/* "topicOptions: {flush.ms: {min: 5, max: 5}}" */
const char *team_option_rule(const TeamOptions *options, MrPair option);
/* What the Kafka has recorded for a topic, or NULL. `listing` may be NULL. */
const char *team_kept_option(const Team *team, const MrListing *listing, const char *topic,
                             const char *key);

/* Adds the values beyond the rules to a survey. */
void team_survey_options(const TeamOptions *options, const MrListing *listing, MrTree *survey);
/* Warns of them, and records them in the status and in `shared`, the options of MrShared. */
void teams_report_options(const KafkaCluster *cluster, MrTree *shared, MrDesired *out);
