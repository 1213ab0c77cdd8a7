/* The Kafka operand, and which function serves which of its kinds. */

#include "plugin.h"
#include "plugins/common/peers.h"
#include "plugins/kafka/annotation-rows.h"

#include "access.h"
#include "plugins/kafka/access/kafka-access.h"
#include "plugins/kafka/config/mirrors.h"
#include "plugins/kafka/config/option-check.h"
#include "plugins/kafka/desire/desire.h"
#include "plugins/kafka/listeners/signatures.h"
#include "plugins/kafka/migration/migration.h"
#include "plugins/kafka/policy/team.h"
#include "plugins/kafka/quorum/dynamic.h"
#include "plugins/kafka/rebalance/demotion.h"
#include "plugins/kafka/rebalance/request.h"
#include "plugins/kafka/rebalance/scale-down.h"
#include "plugins/kafka/relocation/relocation.h"
#include "plugins/kafka/remedies/remedies.h"
#include "plugins/kafka/team/usage.h"
#include "plugins/kafka/topic/topic.h"
#include "plugins/kafka/user/user.h"
#include "sdk/java.h"
#include "written.h"

static const MrKind *const kinds[] = {&kafka_kind,     &pool_kind,         &topic_kind, &user_kind,
                                      &rebalance_kind, &kafka_access_kind, NULL};

static int desire(const MrResource *resource, const void *spec, const MrFacts *facts,
                  MrDesired *ret, MrError *err) {
        if (resource->kind == &kafka_kind)
                return kafka_desire(resource, spec, facts, ret, err);
        if (resource->kind == &kafka_access_kind)
                return kafka_access_desire(resource, facts, ret, err);
        /* Its cluster reports for it. */
        if (resource->kind == &rebalance_kind)
                return 0;
        /* The parts of a pool belong to its cluster. */
        if (resource->kind == &pool_kind)
                return pool_status(resource, spec, facts, ret->status, err);
        if (resource->kind == &user_kind)
                return user_desire(resource, facts, ret, err);
        int r = topic_desire(resource, facts, ret, err);
        if (r >= 0)
                mirrors_state_topic(resource, facts, ret->parts);
        return r;
}

static int admit(const MrResource *resource, const void *spec, MrError *err) {
        int r = written_check(mr_tree_get(resource->tree, "spec"), err);

        if (r >= 0)
                r = java_admit(resource, err);
        if (r >= 0)
                r = access_check_fields(resource, err);
        if (r >= 0)
                r = peers_admit(resource, err);
        if (r >= 0)
                r = policy_admit(resource, err);
        if (r >= 0)
                r = migration_admit(resource, err);
        if (r >= 0)
                r = scale_down_admit(resource, err);
        if (r >= 0)
                r = demotion_admit(resource, err);
        if (r >= 0)
                r = dynamic_admit(resource, err);
        if (r >= 0)
                r = relocation_admit(resource, err);
        if (r >= 0)
                r = remedies_admit(resource, err);
        if (r < 0 || resource->kind == &pool_kind || resource->kind == &kafka_access_kind)
                return r;
        if (resource->kind == &kafka_kind)
                return kafka_admit(resource, spec, err);
        if (resource->kind == &rebalance_kind)
                return request_admit(resource, err);
        return (resource->kind == &topic_kind ? topic_admit : user_admit)(resource, err);
}

static void owns(const MrResource *resource, MrArena *arena, MrOwned *ret) {
        if (resource->kind == &topic_kind)
                topic_owns(resource, ret);
        else if (resource->kind == &user_kind)
                user_owns(resource, arena, ret);
}

static MrStrayFate stray(const MrStray *entity, MrTree *resource) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        KafkaPolicy policy = policy_of(entity->cluster, entity->standalone, arena);

        return mr_streq(entity->kind, TOPIC_ENTITY) ? topic_stray(entity, &policy, resource)
                                                    : user_stray(entity, &policy);
}

static const MrTenantOps tenant_ops = {
        .owns = owns,
        .serves = policy_serves,
        .stray = stray,
        .lists = policy_lists,
        .protocol = "kafka",
        .data_entity = TOPIC_ENTITY,
        .standalone_kind = "Kafka",
};

static const Team *team_of_tenant(const MrResource *kafka, const MrResource *tenant) {
        if (!kafka || mr_streq(kafka->ns, tenant->ns))
                return NULL;
        return policy_serves(kafka, tenant->kind, tenant->ns) ? team_of(kafka, tenant->ns)
                                                              : &team_removed;
}

static void limit(const MrResource *kafka, const MrResource *tenant, MrArena *arena,
                  MrOwnership *ownership) {
        const Team *team = team_of_tenant(kafka, tenant);

        if (team && tenant->kind == &topic_kind)
                topic_limit(team, tenant, ownership);
        else if (team && tenant->kind == &user_kind)
                user_limit(kafka, team, tenant, arena, ownership);
        ownership->is_of_team = team;
}

static bool is_team(const MrResource *kafka, const char *ns) {
        return team_of(kafka, ns);
}

/* Unreadable rules do not tell, and must not end the protection of a team's own topics. */
static bool is_foreign(const MrResource *kafka, const char *ns, const char *topic) {
        const Team *team = team_of(kafka, ns);

        return team && !team->frozen && !team_has(team, &team->topics, topic);
}

static void could_own(const MrResource *kafka, const MrResource *tenant, MrTree *names) {
        team_could_own(team_of_tenant(kafka, tenant), tenant, names);
}

static bool has_teams(const MrResource *resource) {
        return resource->kind == &kafka_kind && teams_of(resource);
}

/* A user with nothing but a certificate has no other record. */
static bool was_served(const MrResource *tenant) {
        const MrTree *status = mr_resource_status(tenant);

        if (tenant->kind == &topic_kind)
                return mr_tree_get(status, "topicId") || mr_tree_get(status, "sync");
        return mr_tree_size(mr_tree_get(status, "manages")) > 0 ||
               mr_streq(mr_tree_find_string(status, "conditions[Ready].status"), "True");
}

static int admit_change(const MrResource *resource, const MrResource *stored, MrError *err) {
        if (resource->kind != &kafka_kind)
                return 0;
        return signatures_admit(resource, stored, err) ?: teams_admit(resource, stored, err);
}

static const MrSharingOps sharing_ops = {
        .decode = teams_decode,
        .limit = limit,
        .survey = teams_survey,
        .is_team = is_team,
        .is_foreign = is_foreign,
        .could_own = could_own,
        .has_teams = has_teams,
        .was_served = was_served,
        .admit_change = admit_change,
};

static const char *const skipped_kinds[] = {"StrimziPodSet", NULL};
static const MrPair terms[] = {{"kafka", ""}, {"zookeeper", "ZooKeeper"}, {}};

static const MrOperandOps kafka_ops = {
        .struct_size = sizeof(MrOperandOps),
        .kinds = kinds,
        .desire = desire,
        .admit = admit,
        .tenants = &tenant_ops,
        .skipped_kinds = skipped_kinds,
        .product = "Kafka",
        .terms = terms,
        .annotations = kafka_annotations,
        .sharing = &sharing_ops,
};

_public_
const MrPlugin mr_plugin = {
        MR_PLUGIN_HEADER,
        .name = "kafka",
        .doc = "Kafka clusters, their pools of nodes, topics and users.",
        .operand = &kafka_ops,
};
