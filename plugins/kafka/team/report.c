/* What the owner of a cluster sees of its teams: their usage, and what does not separate them. */

#include "plugins/kafka/policy/team.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "former.h"
#include "internal/assumed.h"
#include "paper-time.h"
#include "plugins/common/advisories.h"
#include "plugins/kafka/adoption/inherited.h"
#include "plugins/kafka/certificates/issuers.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/policy/options.h"
#include "plugins/kafka/topic/topic.h"
#include "plugins/kafka/user/user.h"
#include "sdk/loss.h"
#include "sdk/spelling.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"
#include "usage.h"

#define QUOTA_CALLBACK "client.quota.callback.class"
#define SIZED_KEY "teamsSizedAt"
/* Sizes come from every partition of every broker, and each change rewrites the status. */
#define SIZE_EVERY_SEC 600

/* A tenant sees neither the inherited options nor the subjects that an issuer chose. */
static MrTree *options_of(const KafkaCluster *cluster) {
        const MrPairs all[] = {cluster->spec->inherited ? inherited_broker_options(cluster)
                                                        : (MrPairs){},
                               cluster->spec->kafka->config};
        const MrStrings issued = issuers_principals(cluster);
        const char *super_users = mr_pairs_get(&all[0], TEAM_SUPER_USERS) ?: "";
        MrTree *options = mr_parts_own(cluster->parts, mr_tree_new_map());

        for (size_t k = 0; k < MR_ELEMENTS(all); k++)
                for (size_t i = 0; i < all[k].n; i++)
                        if (team_needs_default(all[k].items[i].key))
                                mr_tree_set_string(options, all[k].items[i].key,
                                                   all[k].items[i].value);
        for (size_t i = 0; i < issued.n; i++)
                super_users = mr_arena_strf(cluster->arena, "%s;" PRINCIPAL_PREFIX "%s",
                                            super_users, issued.items[i]);
        mr_tree_set_string(options, TEAM_SUPER_USERS, super_users);
        return options;
}

/* --- usage */

static int64_t bytes_below(const MrTree *sizes, const char *name, bool is_prefix) {
        int64_t sum = 0;

        for (size_t i = mr_tree_place(sizes, name);
             i < mr_tree_size(sizes) &&
             (is_prefix ? mr_starts_with : mr_streq)(mr_tree_key(sizes, i), name);
             i++) {
                const char *at = mr_tree_string(mr_tree_at(sizes, i)) ?: "";
                /* " INDEX BYTES …" */
                for (size_t n = 0; (at = strchr(at, ' ')); n++, at++)
                        sum += n % 2 ? strtoll(at, NULL, 10) : 0;
        }
        return sum;
}

static int64_t bytes_of(const ClusterView *view, const Team *team) {
        int64_t sum = 0;

        MR_EACH (broker, view->disks) {
                for (size_t i = 0; i < team->prefixes.n; i++)
                        sum += bytes_below(broker->sum.sizes, team->prefixes.items[i], true);
                for (size_t i = 0; i < team->topics.n; i++)
                        sum += bytes_below(broker->sum.sizes, team->topics.items[i], false);
        }
        return sum;
}

/* Asks for sizes when they are due. Returns whether the view has them. */
static bool measures(const KafkaCluster *cluster, const MrTree *old, MrDesired *out) {
        const int64_t now = mr_facts_now(cluster->facts), last = mr_tree_get_int(old, SIZED_KEY, 0);
        const bool is_due = last > now || last <= now - SIZE_EVERY_SEC,
                   has_sizes = is_due && cluster->view->disks.n > 0;

        if (is_due && !has_sizes && out->probes.n > 0)
                mr_strings_add(cluster->arena, &kafka_probe(out)->also, "replicas");
        mr_tree_set_int(out->status, SIZED_KEY, has_sizes ? now : last);
        return has_sizes;
}

/* Returns the excess in words, or NULL. */
static const char *set_limit(MrArena *arena, MrTree *entry, const char *key, const char *rule,
                             int64_t limit) {
        const int64_t used = mr_tree_get_int(mr_tree_get(entry, "usage"), key, 0);

        if (limit == MR_INT_UNSET)
                return NULL;
        mr_tree_set_int(mr_tree_need_map(entry, "limits"), key, limit);
        return used > limit ? mr_arena_strf(arena, "has %" PRId64 " %s, and %s is %" PRId64, used,
                                            key, rule, limit)
                            : NULL;
}

/* Returns one excess in words, or NULL. */
static const char *set_limits(MrArena *arena, const Team *team, const MrTree *survey,
                              MrTree *entry) {
        const MrTree *retained = mr_tree_get(mr_tree_get(survey, "retained"), team->ns);
        const char *partitions = set_limit(arena, entry, "partitions", "maxPartitions",
                                           team->max_partitions),
                   *users = set_limit(arena, entry, "users", "maxUsers", team->max_users);

        if (team->max_retention)
                mr_tree_set_int(mr_tree_need_map(entry, "limits"), "retentionSeconds",
                                team->max_retention_ms / 1000);
        if (partitions || users || !retained || !team->max_retention)
                return partitions ?: users;
        return mr_arena_strf(arena, "keeps %s for longer than maxRetention, which is %s",
                             mr_names_text(arena, retained), team->max_retention);
}

/* The last usage stands until the first survey, so that a start does not rewrite the status. */
static void report_usage(const KafkaCluster *cluster, const MrTree *old, const MrTree *survey,
                         MrDesired *out) {
        const Teams *teams = cluster->spec->teams;
        const bool has_sizes = measures(cluster, old, out);
        MrTree *all = mr_tree_need_map(out->status, MR_TEAMS_KEY);

        for (size_t i = 0, n_warned = 0; i < teams->n; i++) {
                const Team *team = &teams->items[i];
                const MrTree *last = mr_tree_get(
                                     mr_tree_get(mr_tree_get(old, MR_TEAMS_KEY), team->ns),
                                     "usage"),
                             *known = mr_tree_get(mr_tree_get(survey, "usage"), team->ns) ?: last;
                MrTree *entry = mr_tree_need_map(all, team->ns),
                       *usage = mr_tree_set(entry, "usage",
                                            known ? mr_tree_copy(known) : mr_tree_new_map());
                if (has_sizes || mr_tree_get(last, "bytes"))
                        mr_tree_set_int(usage, "bytes",
                                        has_sizes ? bytes_of(cluster->view, team)
                                                  : mr_tree_get_int(last, "bytes", 0));
                const char *excess = set_limits(cluster->arena, team, survey, entry);
                if (excess && n_warned++ < TEAM_WARNED_MAX)
                        mr_parts_warn(cluster->parts, MR_REASON_BEYOND_RULE,
                                      "the team %s %s; that stays, so raise the limit or ask the "
                                      "team to use less",
                                      team->ns, excess);
        }
}

/* --- separation */

static bool takes_anonymous(const KafkaServer *server) {
        for (size_t i = 0; i < server->listeners.n; i++)
                if (!((const Listener *) server->listeners.items)[i].authentication)
                        return true;
        return false;
}

/* A callback replaces Kafka's own quotas. */
static bool ignores_quotas(const KafkaCluster *cluster) {
        const KafkaServer *server = cluster->spec->kafka;

        for (size_t i = 0; i < cluster->spec->teams->n; i++)
                if (cluster->spec->teams->items[i].quotas)
                        return server->quotas
                                       ? server->quotas->type == QUOTAS_STRIMZI
                                       : mr_pairs_get(&server->config, QUOTA_CALLBACK) != NULL;
        return false;
}

static void warn_of_settings(const KafkaCluster *cluster, const MrTree *options,
                             const MrTree *survey) {
        const MrPairs brokers = mr_pairs_of(cluster->arena, options);
        const char *advisory = advisories_find(cluster->version, EXPOSES_ACLS);
        MrParts *parts = cluster->parts;

        if (!policy_of(cluster->resource, NULL, cluster->arena).has_acls)
                return mr_parts_warn(parts, NOT_SEPARATED,
                                     "spec.kafka.authorization: the brokers use no ACLs, so the "
                                     "teams' rules do not bind clients; set its type to simple");
        if (mr_is_word(mr_pairs_get(&brokers, TEAM_OPEN_OPTION), "true"))
                mr_parts_warn(parts, NOT_SEPARATED,
                              "with " TEAM_OPEN_OPTION ", each team can use all that has no ACL; "
                              "give clients their ACLs, then set it to false");
        if (mr_tree_get(survey, PRINCIPAL_PREFIX "*"))
                mr_parts_warn(parts, NOT_SEPARATED,
                              "each team has the rights of the ACLs for User:*; replace those with "
                              "ACLs for single users");
        if (takes_anonymous(cluster->spec->kafka) &&
            (mr_tree_get(survey, PRINCIPAL_PREFIX "ANONYMOUS") ||
             team_is_super_user(cluster->resource, &brokers, "ANONYMOUS")))
                mr_parts_warn(parts, NOT_SEPARATED,
                              "each team has the rights of ANONYMOUS; give all listeners an "
                              "authentication");
        if (ignores_quotas(cluster))
                mr_parts_warn(parts, NOT_SEPARATED,
                              "a plugin for quotas replaces those of the teams; set "
                              "spec.kafka.quotas.type to kafka, or remove " QUOTA_CALLBACK);
        if (advisory)
                mr_parts_warn(parts, NOT_SEPARATED,
                              "with %s, a team can read a super user's key; upgrade Kafka %s",
                              advisory, cluster->version->name);
}

/* The broker writes dead letters itself, and checks no ACL of the topic that a group names. */
static void warn_of_dead_letters(const KafkaCluster *cluster) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        const Teams *teams = cluster->spec->teams;

        for (size_t i = 0; i < teams->n; i++)
                if (teams->items[i].sets_group_options == 1)
                        mr_tree_set(names, teams->items[i].ns, NULL);
        if (mr_tree_size(names) > 0 && kafka_version_is_at_least(cluster->version, 4, 4))
                mr_parts_warn(cluster->parts, NOT_SEPARATED,
                              "from Kafka 4.4, a group's options can name anyone's topic for dead "
                              "letters, and these teams may set them: %s; remove their "
                              "groupOptions, and set options with 'millctl kafka groups alter'",
                              mr_names_text(cluster->arena, names));
}

static void warn_of_others(const KafkaCluster *cluster) {
        _cleanup_(mr_tree_freep) MrTree *open = policy_accepted(cluster->resource);

        for (size_t i = mr_tree_size(open); i-- > 0;)
                if (mr_streq(mr_tree_key(open, i), cluster->resource->ns) ||
                    team_of(cluster->resource, mr_tree_key(open, i)))
                        mr_tree_remove_at(open, i);
        if (mr_tree_size(open) > 0)
                mr_parts_warn(cluster->parts, NOT_SEPARATED,
                              "these namespaces are accepted without limits: %s; give each an "
                              "entry in " TEAMS_ANNOTATION
                              ", or remove it from millrace.io/namespaces or watchedNamespace",
                              mr_names_text(cluster->arena, open));
}

/* The status remembers these users, because a team can delete their resources and keep the access.
 * The next survey gets them with the options. */
static void report_foreign_users(const KafkaCluster *cluster, const MrTree *former,
                                 const MrTree *survey, MrTree *options, MrDesired *out) {
        const MrTree *teams = survey ? mr_tree_get(survey, TEAM_FOREIGN_USERS) : former;
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(teams); i++) {
                const char *ns = mr_tree_key(teams, i);
                const MrTree *users =
                        survey ? mr_tree_at(teams, i)
                               : mr_tree_get(mr_tree_at(teams, i), TEAM_FOREIGN_USERS);
                if (!users || !team_of(cluster->resource, ns))
                        continue;
                mr_tree_set(mr_tree_need_map(mr_tree_need_map(out->status, MR_TEAMS_KEY), ns),
                            TEAM_FOREIGN_USERS, mr_tree_copy(users));
                mr_tree_set(mr_tree_need_map(options, TEAM_FOREIGN_USERS), ns, mr_tree_copy(users));
                for (size_t k = 0; k < mr_tree_size(users); k++)
                        mr_tree_set(names,
                                    mr_arena_strf(cluster->arena, "%s in %s", mr_tree_key(users, k),
                                                  ns),
                                    NULL);
        }
        if (mr_tree_size(names) > 0)
                mr_parts_warn(cluster->parts, NOT_SEPARATED,
                              "teams still have users that are not theirs: %s; delete those "
                              "users, or add the names to the teams' users",
                              mr_names_text(cluster->arena, names));
}

static void remark_on_removals(const KafkaCluster *cluster, const MrTree *former) {
        for (size_t i = 0; i < mr_tree_size(former); i++) {
                const char *ns = mr_tree_key(former, i);
                if (team_of(cluster->resource, ns))
                        continue;
                if (policy_serves(cluster->resource, &topic_kind, ns) ||
                    policy_serves(cluster->resource, &user_kind, ns))
                        mr_remark(cluster->facts, MR_UNKNOWN,
                                  "the namespace %s loses its entry in " TEAMS_ANNOTATION
                                  " and stays accepted, so it has no limits any more",
                                  ns);
                else
                        mr_parts_caution(
                                cluster->parts,
                                mr_arena_strf(cluster->arena,
                                              "the team %s loses its entry in " TEAMS_ANNOTATION
                                              ", so its topics and users are no longer changed or "
                                              "renewed; its users keep their access until you "
                                              "approve its removal",
                                              ns));
        }
}

/* An old copy of the Kafka or a misspelled namespace is noticed only when certificates expire. */
static void warn_of_unaccepted(const KafkaCluster *cluster) {
        const MrTree *counts = mr_facts_stored(cluster->facts, MR_UNACCEPTED_FACT);

        if (mr_tree_size(counts) > 0)
                mr_parts_warn(cluster->parts, "NotAccepted",
                              "these namespaces have topics or users of this cluster, but are not "
                              "accepted, so nothing is changed or renewed: %s; add them "
                              "to " TEAMS_ANNOTATION
                              ", or without any limits to millrace.io/namespaces. Deleting those "
                              "resources leaves Kafka unchanged",
                              mr_names_text(cluster->arena, counts));
}

int teams_desire(const KafkaCluster *cluster, MrDesired *out, MrError *err) {
        const MrTree *old = mr_resource_status(cluster->resource),
                     *survey = mr_facts_stored(cluster->facts, MR_SURVEY_FACT);
        const Teams *teams = cluster->spec->teams;

        remark_on_removals(cluster, mr_tree_get(old, MR_TEAMS_KEY));
        warn_of_unaccepted(cluster);
        MrTree *options = options_of(cluster);
        if (former_teams_desire(cluster, options, out) || teams)
                mr_parts_shared(out->parts)->options = options;
        if (!teams) {
                teams_summarize(cluster->resource, out->status, out->parts);
                return 0;
        }
        /* A check of files fails. The daemon only warns, so that the cluster's work goes on. */
        if (teams->fault && mr_facts_now(cluster->facts) == MR_PAPER_TIME)
                return mr_fail(err, MR_INVALID, TEAMS_PATH, "%s", teams->fault);
        teams_offer_passwords(cluster);
        report_usage(cluster, old, survey, out);
        teams_summarize(cluster->resource, out->status, out->parts);
        warn_of_settings(cluster, options, survey);
        warn_of_dead_letters(cluster);
        warn_of_others(cluster);
        teams_report_options(cluster, options, out);
        report_foreign_users(cluster, mr_tree_get(old, MR_TEAMS_KEY),
                             mr_tree_get(survey, "usage") && !teams->fault ? survey : NULL, options,
                             out);
        return 0;
}
