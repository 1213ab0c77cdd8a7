#include "version-choice.h"

#include <ctype.h>
#include <string.h>

#include "claim-fact.h"
#include "environment.h"
#include "foreign-names.h"
#include "node-version.h"
#include "owner.h"
#include "plugins/common/java/variables.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/nodes/storage.h"
#include "strays.h"

/* The default of KRaft up to millrace 0.3. */
#define FORMER_DEFAULT "4.3.1"

typedef struct Choice {
        MrArena *arena;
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

static void add_release(const Choice *choice, MrPairs *releases, const char *name) {
        if (name && kafka_version(name, false))
                mr_pairs_set(choice->arena, releases, name, "");
}

/* Its keys are the releases that a node runs or would start with. */
static MrPairs releases_in_use(const Choice *choice) {
        const MrTree *status = mr_resource_status(choice->resource);
        const MrNodeFact *node;
        MrPairs used = {};

        for (size_t i = 0; (node = mr_facts_next_node_of(choice->facts, choice->resource, &i));) {
                add_release(choice, &used, node->version);
                add_release(choice, &used, mr_node_applied_version(choice->facts, node->node));
        }
        /* Before Kafka has told its id, the status only repeats what an earlier pass wanted. */
        if (used.n == 0 && mr_tree_get(status, "clusterId"))
                add_release(choice, &used, mr_tree_get_string(status, "kafkaVersion"));
        return used;
}

/* The claims of a deleted cluster wait for a new one of its name. */
static bool has_data(const Choice *choice) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *owner = mr_owner_short(cluster_key(arena, choice->resource));
        MrPairs claims = storage_cluster_claims(arena, choice->facts, choice->resource->name);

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
               (version == choice->former ||
                kafka_version_compare(version->name, best_offered(choice, true)->name) >= 0);
}

/* Nodes differ during an upgrade. The oldest release wins, so removing a version that was set by
 * mistake takes the upgrade back. But an upgrade to the former default, which an earlier millrace
 * began, goes on. */
static const KafkaVersion *release_to_keep(const Choice *choice, const MrPairs *used) {
        const KafkaVersion *oldest = NULL;

        if (mr_pairs_get(used, choice->former->name) && may_stay(choice, choice->former))
                return choice->former;
        for (size_t i = 0; i < used->n; i++) {
                const KafkaVersion *one = kafka_version_named(choice->arena, used->items[i].key);
                if (may_stay(choice, one) &&
                    (!oldest || kafka_version_compare(one->name, oldest->name) < 0))
                        oldest = one;
        }
        return oldest;
}

const KafkaVersion *kafka_version_wanted(MrArena *arena, const char *name, bool with_zookeeper,
                                         const MrResource *resource, const MrFacts *facts) {
        if (name)
                return kafka_version_named(arena, name);
        const KafkaVersion *usual = kafka_version(NULL, with_zookeeper);
        Choice choice = {arena, resource,
                         facts, with_zookeeper,
                         usual, with_zookeeper ? usual : kafka_version(FORMER_DEFAULT, false)};
        MrPairs used = releases_in_use(&choice);
        return release_to_keep(&choice, &used)
                       ?: best_offered(&choice, used.n > 0 || has_data(&choice));
}

/* --- an upgrade that waits */

const char *kafka_release_of(const MrFacts *facts, const MrNodeFact *node) {
        return node ? node->version ?: mr_node_applied_version(facts, node->node) : NULL;
}

bool kafka_release_image(MrArena *arena, const MrResource *resource, const MrFacts *facts,
                         const char *release, const char **image) {
        const MrTree *listed = mr_tree_get(mr_environment(facts)->images, CLUSTER_SOFTWARE);
        const char *adopted = mr_pairs_get(&resource->annotations, MR_ADOPTED_IMAGES_ANNOTATION);
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node_of(facts, resource, &i));) {
                const char *former = mr_node_applied_image(facts, node->node);
                if (mr_streq(node->role, "zookeeper") ||
                    !mr_streq(mr_node_applied_version(facts, node->node), release))
                        continue;
                /* To name the image that the platform chooses by itself could restart the pods. */
                bool is_implied = !former ||
                                  mr_streq(former, mr_tree_get_string(listed, release)) ||
                                  (!*image && adopted && strstr(adopted, former));
                *image = is_implied ? NULL : mr_arena_strdup(arena, former);
                return true;
        }
        return !*image || !java_is_in_container(facts);
}

/* --- unknown releases */

static const char *text_at(const Choice *choice, const char *path) {
        return mr_tree_find_string(choice->resource->tree, path);
}

/* "kafka:1.2.0-kafka-4.3.3" names 4.3.3, and "kafka:4.3.30" does not. */
static bool is_in_tag(const char *image, const char *name) {
        const char *tag = image ? strchr(strrchr(image, '/') ?: image, ':') : NULL;

        for (const char *at = tag; at && (at = strstr(at, name)); at++)
                if (!isdigit((unsigned char) at[-1]) && at[-1] != '.' &&
                    !isdigit((unsigned char) at[strlen(name)]))
                        return true;
        return false;
}

/* Whether a pod would go from a named image to the default one, which may not exist. */
static bool loses_image(const Choice *choice, const char *image) {
        const MrNodeFact *node;

        if (image || mr_pairs_get(&choice->resource->annotations, MR_ADOPTED_IMAGES_ANNOTATION))
                return false;
        for (size_t i = 0; (node = mr_facts_next_node_of(choice->facts, choice->resource, &i));)
                if (mr_node_applied_image(choice->facts, node->node))
                        return true;
        return false;
}

static bool exists(const Choice *choice, const KafkaVersion *version, const char *image) {
        MrPairs used = releases_in_use(choice);

        if (is_listed(choice, version) ||
            (mr_pairs_get(&used, version->name) && !loses_image(choice, image)))
                return true;
        /* Adopted nodes keep their former jars. */
        return java_is_in_container(choice->facts)
                       ? is_in_tag(image, version->name)
                       : mr_streq(text_at(choice, "spec.inherited.version"), version->name);
}

static int fail_missing(VersionUse use, const MrFacts *facts, MrError *err) {
        const char *name = use.version->name;

        if (java_is_in_container(facts))
                return mr_fail(
                        err, MR_INVALID, use.field,
                        "Kafka %s is not known and has no image; correct the version, map an image "
                        "to it in STRIMZI_KAFKA_IMAGES, or set %s to one with %s in its tag",
                        name, use.image_field, name);
        return mr_fail(err, MR_INVALID, use.field,
                       "Kafka %s is not known and not installed; correct the version, or run "
                       "'millctl install kafka %s%s --all-hosts'",
                       name, name, mr_install_options(name));
}

int kafka_version_check(VersionUse use, const MrFacts *facts, MrParts *parts, MrError *err) {
        const Choice choice = {mr_parts_arena(parts), use.resource, facts};
        const KafkaVersion *known = kafka_version(use.version->name, false);

        if (mr_streq(known->name, use.version->name) || use.resource->is_deleted)
                return 0;
        if (!exists(&choice, use.version, text_at(&choice, use.image_field))) {
                /* An offline plan cannot see what hosts have. */
                if (java_is_in_container(facts) || mr_environment(facts)->host.distributions)
                        return fail_missing(use, facts, err);
                java_warn(parts, "UnknownRelease",
                          "%s: Kafka %s is not known, so it is refused unless it is installed",
                          use.field, use.version->name);
        }
        if (use.version->is_ahead)
                java_warn(parts, "UnknownRelease",
                          "%s: Kafka %s is newer than this millrace, which runs it like %s; "
                          "upgrade millrace when you can",
                          use.field, use.version->name, known->name);
        return 0;
}
