#include "mirrored.h"

#include <string.h>

#include "in-force.h"
#include "nodes/pools.h"
#include "sdk/strays.h"
#include "str.h"
#include "user-pattern.h"

#define ITEMS_MAX 100U

/* Returns the next element of a list with commas, which the caller frees, or NULL at the end. */
static char *next_item(const char **list) {
        const char *start = *list + strspn(*list, ", \t\n");
        size_t n = strcspn(start, ", \t\n");

        *list = start + n;
        return n > 0 ? mr_strndup(start, n) : NULL;
}

static bool matches(const char *patterns, const char *name, bool in_doubt) {
        for (size_t i = 0; i < ITEMS_MAX; i++) {
                _cleanup_free_ char *pattern = next_item(&patterns);
                if (!pattern)
                        return false;
                const int r = mr_pattern_match(pattern, name, NULL);
                if (r < 0 ? in_doubt : r > 0)
                        return true;
        }
        return in_doubt;
}

/* A spec may have a boolean where Connect has its text. */
static bool is_off(const MrTree *value) {
        return mr_tree_string(value) ? !!strcasestr(mr_tree_string(value), "false")
                                     : !mr_tree_bool(value, true);
}

static const char *exclusion(const Mirrored *one, const char *key, const char *former) {
        return mr_tree_get_string(one->config, key)
                       ?: one->is_before_4 ? mr_tree_get_string(one->config, former)
                                           : NULL;
}

static bool has_topic(const Mirrored *one, const char *topic, bool in_doubt) {
        const char *topics = one->topics ?: mr_tree_get_string(one->config, "topics"),
                   *excluded =
                           one->excluded ?: exclusion(one, "topics.exclude", "topics.blacklist");

        return matches(topics ?: ".*", topic, in_doubt) &&
               !matches(excluded ?: ".*[.]replica,__.*", topic, !in_doubt);
}

bool mirrored_has_topic(const Mirrored *one, const char *topic) {
        return has_topic(one, topic, true);
}

bool mirrored_surely_has_topic(const Mirrored *one, const char *topic) {
        return !mr_tree_get(one->config, "topic.filter.class") && has_topic(one, topic, false);
}

bool mirrored_excludes_option(const Mirrored *one, const char *key) {
        return matches(exclusion(one, "config.properties.exclude", "config.properties.blacklist")
                               ?: "",
                       key, false);
}

bool mirrored_has_option(const Mirrored *one, const char *key) {
        const MrTree *sync = mr_tree_get(one->config, MIRRORED_SYNC);

        return !(sync ? is_off(sync) : one->is_unsynced) && !mirrored_excludes_option(one, key);
}

char *mirrored_prefix(const Mirrored *one) {
        const char *policy = mr_tree_get_string(one->config, "replication.policy.class");

        if (policy && !strstr(policy, ".DefaultReplicationPolicy"))
                return strstr(policy, ".IdentityReplicationPolicy") ? mr_strdup("") : NULL;
        return mr_strf("%s%s", one->alias,
                       mr_tree_get_string(one->config, "replication.policy.separator") ?: ".");
}

bool mirrored_has_defaults(const Mirrored *one) {
        return mr_streq(mr_tree_get_string(one->config, "use.defaults.from"), "source");
}

/* --- the clusters */

/* "[POD.]NAME-kafka-SERVICE[.NAMESPACE[.svc[.cluster.local]]]:PORT". Another domain may belong to
 * another Kubernetes cluster. */
static bool is_service_of(const MrResource *kafka, const char *ns, const char *server) {
        _cleanup_free_ char *pattern = NULL;

        if (!strstr(server, kafka->name) || !mr_is_object_name(kafka->name) ||
            !mr_is_object_name(kafka->ns))
                return false;
        pattern = mr_strf(
                "([A-Za-z_]+://)?(%s-kafka-([a-z0-9]+-)?bootstrap|([^.]+[.])?%s-kafka-brokers)"
                "([.]%s([.]svc([.]cluster[.]local)?)?[.]?)%s:[0-9]+",
                kafka->name, kafka->name, kafka->ns, mr_streq(kafka->ns, ns) ? "?" : "");
        return mr_matches(server, pattern);
}

static bool lists(const char *addresses, const char *server) {
        for (addresses = addresses ?: "";;) {
                _cleanup_free_ char *one = next_item(&addresses);
                if (!one || mr_streq(strstr(one, "://") ? strstr(one, "://") + 3 : one, server))
                        return one;
        }
}

static bool is_address_of(const MrFacts *facts, const MrResource *kafka, const char *server) {
        const MrTree *listeners = mr_tree_find(kafka->tree, "status.listeners", false);

        for (size_t i = 0; i < mr_tree_size(listeners); i++)
                if (lists(mr_tree_get_string(mr_tree_at(listeners, i), "bootstrapServers"), server))
                        return true;
        IN_FORCE_EACH (one, facts, kafka)
                if (lists(in_force_get(&one, "advertised.listeners"), server))
                        return true;
        return false;
}

const MrResource *mirrored_kafka(const MrFacts *facts, const char *ns, const char *servers) {
        const MrResource *kafka;

        for (size_t i = 0; servers && i < ITEMS_MAX; i++) {
                _cleanup_free_ char *server = next_item(&servers);
                if (!server)
                        break;
                for (size_t cursor = 0; (kafka = mr_facts_next_resource(facts, "Kafka", &cursor));)
                        if (is_service_of(kafka, ns, server) || is_address_of(facts, kafka, server))
                                return kafka;
        }
        return NULL;
}

/* Unlike pool_brokers(), this also looks into other namespaces. */
int64_t mirrored_brokers(const MrFacts *facts, const MrResource *kafka) {
        const MrResource *pool;
        int64_t n = 0;

        if (!kafka)
                return 0;
        for (size_t cursor = 0; (pool = mr_facts_next_resource(facts, POOL_KIND, &cursor));)
                if (mr_streq(pool->ns, kafka->ns) && !pool->is_deleted &&
                    mr_streq(mr_pairs_get(&pool->labels, CLUSTER_LABEL), kafka->name) &&
                    mr_tree_has_string(mr_tree_find(pool->tree, "spec.roles", false), "broker"))
                        n += mr_tree_find_int(pool->tree, "spec.replicas", 0);
        return n ?: mr_tree_find_int(kafka->tree, "spec.kafka.replicas", 0);
}

/* --- the mirrors. Their kinds belong to another plugin, so this reads their documents. */

/* A resource that is only in a file has no connector yet, so it gets a new one. */
static bool is_unsynced(const MrResource *mirror, const char *connector) {
        const MrTree *status = mr_resource_status(mirror);

        if (!status)
                return !mr_tree_find(mirror->tree, "metadata.creationTimestamp", false);
        return mr_tree_get_bool(mr_tree_get(mr_tree_get(status, "sync"), connector),
                                MIRRORED_UNSYNCED, false);
}

static void set_clusters(const MrFacts *facts, Mirrored *one, const MrTree *source,
                         const MrTree *target) {
        one->source =
                mirrored_kafka(facts, one->mirror->ns,
                               mr_tree_get_string(one->config, "source.cluster.bootstrap.servers")
                                       ?: mr_tree_get_string(source, "bootstrapServers"));
        one->target =
                mirrored_kafka(facts, one->mirror->ns,
                               mr_tree_get_string(one->config, "target.cluster.bootstrap.servers")
                                       ?: mr_tree_get_string(target, "bootstrapServers"));
        one->alias = mr_tree_get_string(one->config, "source.cluster.alias")
                             ?: mr_tree_get_string(source, "alias") ?: "source";
}

static const MrTree *cluster_called(const MrTree *spec, const char *alias) {
        return alias ? mr_tree_element(mr_tree_get(spec, "clusters"), "alias", alias) : NULL;
}

static bool read_mirror(const MrFacts *facts, Mirrored *one, const MrTree *spec,
                        const MrTree *mirror) {
        if (!mr_tree_get(mirror, "sourceConnector"))
                return false;
        one->config = mr_tree_find(mirror, "sourceConnector.config", false);
        one->topics = mr_tree_get_string(mirror, "topicsPattern");
        one->excluded = mr_tree_get_string(mirror, "topicsExcludePattern")
                                ?: mr_tree_get_string(mirror, "topicsBlacklistPattern");
        one->is_before_4 = mr_starts_with(mr_tree_get_string(spec, "version") ?: "", "3.");
        const MrTree *source = mr_tree_get(mirror, "source")
                                       ?: cluster_called(spec, mr_tree_get_string(mirror,
                                                                                  "sourceCluster")),
                     *target = mr_tree_get(spec, "target")
                                       ?: cluster_called(
                                                  spec, mr_tree_get_string(spec, "connectCluster"));
        _cleanup_free_ char *name =
                mr_strf("%s->%s.MirrorSourceConnector", mr_tree_get_string(source, "alias") ?: "",
                        mr_tree_get_string(target, "alias") ?: "");
        one->is_unsynced = is_unsynced(one->mirror, name);
        set_clusters(facts, one, source, target);
        return true;
}

static bool read_connector(const MrFacts *facts, Mirrored *one, const MrTree *spec) {
        if (!mr_matches(mr_tree_get_string(spec, "class") ?: "",
                        "(.*[.])?MirrorSource(Connector)?"))
                return false;
        one->config = mr_tree_get(spec, "config");
        one->topics = one->excluded = NULL;
        one->is_before_4 = false;
        one->is_unsynced = is_unsynced(one->mirror, one->mirror->name);
        set_clusters(facts, one, NULL, NULL);
        return true;
}

/* A paused mirror counts, because it copies the options when it runs again. */
bool mirrored_next(const MrFacts *facts, Mirrored *one) {
        static const char *const kinds[] = {"KafkaMirrorMaker2", "KafkaConnector"};

        while (one->kind < MR_ELEMENTS(kinds)) {
                const MrTree *spec = one->mirror ? mr_tree_get(one->mirror->tree, "spec") : NULL,
                             *mirror = mr_tree_at(mr_tree_get(spec, "mirrors"), one->element);
                if (!spec || (one->kind == 0 ? !mirror : one->element > 0)) {
                        one->mirror = mr_facts_next_resource(facts, kinds[one->kind], &one->cursor);
                        one->element = 0;
                        if (!one->mirror)
                                *one = (Mirrored){.takes_any = one->takes_any,
                                                  .kind = one->kind + 1};
                        continue;
                }
                one->element++;
                if ((mirror ? read_mirror(facts, one, spec, mirror)
                            : read_connector(facts, one, spec)) &&
                    (one->takes_any || (one->source && one->target)) && !one->mirror->is_deleted)
                        return true;
        }
        return false;
}
