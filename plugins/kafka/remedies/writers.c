#include "writers.h"

#include <string.h>

#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/options/authorizer.h"

/* The record must fit into a status. */
#define USERS_MAX 1000U

static bool has_only_acls(const KafkaCluster *cluster) {
        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (one.is_broker && rights_on_node(&one, "User:") != RIGHTS_OF_ACLS)
                        return false;
        return rights_in_spec(cluster->resource, "", NULL) == RIGHTS_OF_ACLS &&
               cluster->spec->kafka->authorization &&
               cluster->spec->kafka->authorization->type == AUTHORIZATION_SIMPLE;
}

void writers_ask(const KafkaCluster *cluster, MrDesired *out) {
        if (has_only_acls(cluster))
                mr_strings_add(cluster->arena, &kafka_probe(out)->also, "writers");
}

/* A quota goes by the name of a user, so a group or a wildcard may be anyone. */
static bool add_principals(const MrTree *principals, MrTree *users) {
        for (size_t i = 0; i < mr_tree_size(principals); i++) {
                const char *principal = mr_tree_key(principals, i);
                if (!mr_starts_with(principal, "User:") || mr_streq(principal, "User:*"))
                        return false;
                mr_tree_set_bool(users, principal + strlen("User:"), true);
        }
        return true;
}

static bool add_topic(const MrTree *writers, const char *topic, MrTree *users) {
        const MrTree *literal = mr_tree_get(writers, "literal"),
                     *prefixed = mr_tree_get(writers, "prefixed");

        MR_TREE_EACH (principals, prefixed)
                if (mr_starts_with(topic, mr_tree_key(prefixed, principals_at)) &&
                    !add_principals(principals, users))
                        return false;
        /* Each consumer and each transaction writes to Kafka's own topics. */
        return !mr_starts_with(topic, "__") && add_principals(mr_tree_get(literal, topic), users) &&
               add_principals(mr_tree_get(literal, "*"), users);
}

bool writers_add(const KafkaCluster *cluster, const Fill *fill, int64_t bearable, MrTree *users) {
        const MrTree *writers = cluster->raw_view->writers;
        int64_t rest = fill->written;

        if (!writers || mr_tree_size(fill->by_topic) == 0 || !has_only_acls(cluster))
                return false;
        _cleanup_(mr_tree_freep) MrTree *topics = mr_tree_copy(fill->by_topic);
        do {
                const size_t fastest = fill_fastest(topics);
                if (!add_topic(writers, mr_tree_key(topics, fastest), users))
                        return false;
                rest -= mr_tree_int(mr_tree_at(topics, fastest), 0);
                mr_tree_remove_at(topics, fastest);
        } while (rest > bearable && mr_tree_size(topics) > 0);
        MR_EACH (name, cluster->spec->kafka->authorization->super_users)
                mr_tree_set_bool(users, super_user_name(cluster->arena, *name), true);
        return mr_tree_size(users) > 0 && mr_tree_size(users) <= USERS_MAX;
}
