#include "version-choice.h"

#include "claim-fact.h"
#include "environment.h"
#include "node-version.h"
#include "owner.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/storage.h"
#include "strays.h"

/* The default of KRaft up to millrace 0.3. */
#define FORMER_DEFAULT "4.3.1"

typedef struct Choice {
        const MrResource *resource;
        const MrFacts *facts;
        bool with_zookeeper;
        const KafkaVersion *usual, *former; /* the defaults */
} Choice;

/* --- what the platform offers */

static bool is_suitable(const Choice *choice, const KafkaVersion *version) {
        return !choice->with_zookeeper || version->protocol;
}

static bool is_installed(const MrTree *distributions, const KafkaVersion *version) {
        return mr_distribution_find(distributions, CLUSTER_SOFTWARE, version->name).is_seen;
}

static bool is_listed(const Choice *choice, const KafkaVersion *version) {
        const MrEnvironment *environment = mr_environment(choice->facts);
        const MrTree *machines = environment->machines;

        /* Only the machines list a distribution that is still to be fetched. */
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (is_installed(
                            mr_tree_get(mr_tree_at(machines, i), MR_MACHINE_KEY(distributions)),
                            version))
                        return true;
        return is_installed(environment->host.distributions, version) ||
               mr_tree_get(mr_tree_get(environment->images, CLUSTER_SOFTWARE), version->name);
}

static const KafkaVersion *newest_listed(const Choice *choice) {
        const KafkaVersion *newest = NULL, *version;

        for (size_t i = 0; (version = kafka_version_at(i)); i++)
                if (is_suitable(choice, version) && !kafka_version_is_old(version) &&
                    is_listed(choice, version))
                        newest = version;
        return newest;
}

/* A platform that lists no suitable release limits nothing. */
static bool is_offered(const Choice *choice, const KafkaVersion *version) {
        return is_listed(choice, version) || !newest_listed(choice);
}

/* Data of an unknown release goes to a default if it can, because an upgrade cannot be undone. */
static const KafkaVersion *best_offered(const Choice *choice, bool has_past) {
        if (is_offered(choice, choice->usual))
                return choice->usual;
        return has_past && is_offered(choice, choice->former) ? choice->former
                                                              : newest_listed(choice);
}

/* --- what exists */

static const KafkaVersion *version_named(const char *name) {
        return name ? kafka_version(name, false) : NULL;
}

/* One bit for each release that a node runs or would start with. */
static uint64_t releases_in_use(const Choice *choice) {
        const MrTree *status = mr_tree_get(choice->resource->tree, "status");
        const MrNodeFact *node;
        uint64_t used = 0;

        for (size_t i = 0; (node = mr_facts_next_node_of(choice->facts, choice->resource, &i));)
                used |= kafka_version_bit(version_named(node->version)) |
                        kafka_version_bit(
                                version_named(mr_node_applied_version(choice->facts, node->node)));
        /* Before Kafka has told its id, the status only repeats what an earlier pass wanted. */
        if (used == 0 && mr_tree_get(status, "clusterId"))
                used = kafka_version_bit(version_named(mr_tree_get_string(status, "kafkaVersion")));
        return used;
}

/* The claims of a deleted cluster wait for a new one of its name. */
static bool has_data(const Choice *choice) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *owner = mr_owner_short(cluster_key(arena, choice->resource));
        MrPairs claims = storage_claims(arena, choice->facts,
                                        mr_arena_strf(arena, "%s-", choice->resource->name));

        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(choice->facts, claims.items[i].key);
                if (mr_streq(claim.identity.cluster ?: owner, owner) && mr_claim_has_data(claim))
                        return true;
        }
        return false;
}

/* --- the choice */

static bool may_stay(const Choice *choice, const KafkaVersion *version) {
        const MrEnvironment *environment = mr_environment(choice->facts);

        if (!is_suitable(choice, version))
                return false;
        if (!environment->has_services && !environment->images)
                return true;
        return is_offered(choice, version) &&
               (version == choice->former || version >= best_offered(choice, true));
}

/* Nodes differ during an upgrade. The oldest release wins, so removing a version that was set by
 * mistake takes the upgrade back. But an upgrade to the former default, which an earlier millrace
 * began, goes on. */
static const KafkaVersion *release_to_keep(const Choice *choice, uint64_t used) {
        const KafkaVersion *version;

        if ((used & kafka_version_bit(choice->former)) && may_stay(choice, choice->former))
                return choice->former;
        for (size_t i = 0; (version = kafka_version_at(i)); i++)
                if ((used & kafka_version_bit(version)) && may_stay(choice, version))
                        return version;
        return NULL;
}

const KafkaVersion *kafka_version_wanted(const char *name, bool with_zookeeper,
                                         const MrResource *resource, const MrFacts *facts) {
        const KafkaVersion *version = kafka_version(name, with_zookeeper);

        if (name)
                return version;
        Choice choice = {resource, facts, with_zookeeper, version,
                         with_zookeeper ? version : kafka_version(FORMER_DEFAULT, false)};
        uint64_t used = releases_in_use(&choice);
        return release_to_keep(&choice, used)
                       ?: best_offered(&choice, used != 0 || has_data(&choice));
}
