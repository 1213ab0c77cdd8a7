/* What counts as asking for a loss: a shorter retention, a deleted topic, `deleteClaim` of a
 * deleted cluster, and unclean elections. Storage that was always ephemeral is in disk_new(). All
 * of it is read from the user's documents, and none from what the daemon made of them. */

#include "private.h"
#include "sim/world/machines.h"

static const MrTree *document(const SimKafka *kafka, const char *kind, const char *name) {
        _cleanup_free_ char *key = mr_strf("%s/%s", kind, name);

        return mr_tree_get(kafka->documents, key);
}

static bool is_deleted(const MrTree *resource) {
        return mr_tree_find_string(resource, "metadata.deletionTimestamp");
}

static bool is_about(const MrTree *resource, const SimKafkaTopic *topic) {
        return mr_streq(mr_tree_get_string(resource, "kind"), "KafkaTopic") &&
               mr_streq(mr_tree_find_string(resource, "spec.topicName")
                                ?: mr_tree_find_string(resource, "metadata.name"),
                        topic->name);
}

/* YAML has numbers and booleans where Kafka has only text. */
MrTree *wishes_as_text(const MrTree *config) {
        MrTree *texts = mr_tree_new_map();

        MR_TREE_EACH (value, config) {
                _cleanup_buf_ MrBuf text = {};
                if (mr_tree_text(value, &text))
                        mr_tree_set_string(texts, mr_tree_key(config, value_at),
                                           mr_buf_text(&text));
        }
        return texts;
}

static SimOptions wished_options(const SimKafka *kafka, const SimKafkaTopic *topic) {
        SimOptions options = {
                .file = mr_tree_get(document(kafka, "Kafka", topic->cluster->owner), "options")};

        MR_TREE_EACH (resource, kafka->documents)
                if (is_about(resource, topic) && !is_deleted(resource))
                        options.topic = mr_tree_get(resource, "options");
        return options;
}

bool wishes_allow_unclean(const SimKafka *kafka, const SimKafkaTopic *topic) {
        return topic->stays_unclean || options_allow_unclean(wished_options(kafka, topic));
}

bool wishes_delete(const SimKafka *kafka, const SimCluster *cluster) {
        return is_deleted(document(kafka, "Kafka", cluster->owner));
}

static bool asks_to_stop(const SimKafka *kafka) {
        return mr_streq(mr_tree_find_string(document(kafka, "Kafka", "c"),
                                            "metadata.annotations[\"millrace.io/stop\"]"),
                        "default/c");
}

bool wishes_stop(const SimKafka *kafka, const SimCluster *cluster) {
        return mr_streq(cluster->owner, "c") &&
               (asks_to_stop(kafka) || kafka->sim->now < kafka->stops_until_usec);
}

bool wishes_batches(const SimKafka *kafka, const SimCluster *cluster) {
        const MrTree *annotations = mr_tree_find(document(kafka, "Kafka", cluster->owner),
                                                 "metadata.annotations", false);

        for (size_t i = 0; i < mr_tree_size(annotations); i++)
                if (mr_starts_with(mr_tree_key(annotations, i), "millrace.io/roll-batch"))
                        return true;
        return false;
}

bool wishes_no_user(const SimKafka *kafka, const char *name) {
        return is_deleted(document(kafka, "KafkaUser", name));
}

bool wishes_hold(const SimKafka *kafka, const char *node) {
        _cleanup_(mr_tree_freep) MrTree *holds = NULL;

        return store_holds(kafka->sim->store, "default", &holds, NULL) >= 0 &&
               mr_tree_element(holds, "node", node);
}

/* A node is called CLUSTER-POOL-ID. */
static const MrTree *pool_of(const SimKafka *kafka, const char *node) {
        const size_t n_owner = strcspn(node, "-");
        _cleanup_free_ char *owner = mr_strndup(node, n_owner),
                            *pool = mr_strdup(node + n_owner + 1);

        *strrchr(pool, '-') = '\0';
        return mr_tree_get(document(kafka, "KafkaNodePool", pool), "spec")
                       ?: mr_tree_get(mr_tree_get(document(kafka, "Kafka", owner), "spec"), pool);
}

bool wishes_rest(const SimKafka *kafka, const SimProcess *process) {
        const SimMachine *machine = sim_home_of(kafka->sim, process->name);
        int64_t n_usable = 0;

        if (!machine || !machine->is_drained)
                return false;
        MR_TREE_EACH (entry, mr_tree_find(document(kafka, "Kafka", process->owner),
                                          "spec.inherited.nodes", false))
                if (mr_tree_get_int(entry, "id", -1) == process->id &&
                    mr_streq(mr_tree_get_string(entry, "host"), machine->name))
                        return true;
        for (size_t i = 0; i < kafka->sim->n_machines; i++)
                n_usable += !kafka->sim->machines[i]->is_drained;
        return mr_tree_get_int(pool_of(kafka, process->name), "replicas", 0) > n_usable;
}

bool wishes_resize_zookeeper(const SimKafka *kafka, const SimCluster *cluster) {
        const MrTree *n = mr_tree_find(document(kafka, "Kafka", cluster->owner),
                                       "spec.zookeeper.replicas", false);

        RUNNING_EACH (process, kafka)
                if (process->uses_zookeeper && process->is_voter &&
                    (int64_t) mr_tree_size(process->listed) != mr_tree_int(n, 0))
                        return true;
        return false;
}

char *sim_wishes_unmet(const Sim *sim) {
        const SimKafka *kafka = sim->kafka;
        const SimCluster *cluster = kafka->clusters.items[0];

        MR_TREE_EACH (resource, kafka->documents)
                if (mr_streq(mr_tree_find_string(resource, "kind"), "KafkaTopic") &&
                    !is_deleted(resource) &&
                    !topic_find(cluster, mr_tree_find_string(resource, "metadata.name")))
                        return mr_strf("topic %s is not created",
                                       mr_tree_find_string(resource, "metadata.name"));
        SIM_EACH (broker, cluster->brokers)
                SIM_EACH (topic, cluster->topics)
                        if (broker_process(cluster, broker->id) && !topic->is_deleted &&
                            options_retention_ms(options_of(broker->process, topic)) !=
                                    options_retention_ms(wished_options(kafka, topic)))
                                return mr_strf("%s does not get the new retention of topic %s",
                                               broker->process->name, topic->name);
        return NULL;
}

bool wishes_skip_check(const SimKafka *kafka) {
        MR_TREE_EACH (resource, kafka->documents)
                if (mr_streq(mr_tree_find_string(resource, "metadata.annotations[\"strimzi.io/"
                                                           "skip-broker-scaledown-check\"]"),
                             "true"))
                        return true;
        return false;
}

static void note_claim(SimDisk *disk, const MrTree *volume, const char *prefix) {
        _cleanup_free_ char *name = mr_strf("%s-%s", prefix, disk->node);

        if (mr_streq(name, disk->name) &&
            mr_streq(mr_tree_get_string(volume, "type"), "persistent-claim"))
                disk->is_deletable = mr_tree_get_bool(volume, "deleteClaim", false);
}

static void review_disk(const SimKafka *kafka, SimDisk *disk) {
        const MrTree *storage = mr_tree_get(pool_of(kafka, disk->node), "storage");

        note_claim(disk, storage, "data");
        MR_TREE_EACH_IN (volume, storage, "volumes") {
                _cleanup_free_ char *prefix =
                        mr_strf("data-%" PRId64, mr_tree_get_int(volume, "id", -1));
                note_claim(disk, volume, prefix);
        }
}

static void review_all(SimKafka *kafka) {
        SIM_EACH (disk, kafka->disks)
                if (disk->node)
                        review_disk(kafka, disk);
        SIM_EACH (cluster, kafka->clusters)
                SIM_EACH (topic, cluster->topics) {
                        const int64_t ms = options_retention_ms(wished_options(kafka, topic));
                        topic->wished_ms = ms < topic->wished_ms ? ms : topic->wished_ms;
                }
}

/* New disks and topics appear only with a change. */
/* Nothing can change a topic's option while the quorum is down. */
static void review_elections(SimKafka *kafka) {
        SIM_EACH (cluster, kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        topic->stays_unclean =
                                !cluster->leader && wishes_allow_unclean(kafka, topic);
}

void wishes_review(SimKafka *kafka) {
        review_elections(kafka);
        if (kafka->sim->now - kafka->changed_usec <= SIM_SEC)
                review_all(kafka);
}

static void note_deletion(SimKafka *kafka, const StoreEvent *event, const MrTree *resource) {
        _cleanup_free_ char *prefix = mr_strf("%s-", event->name);
        const bool is_cluster = mr_streq(event->kind, "Kafka");

        SIM_EACH (cluster, kafka->clusters)
                SIM_EACH (topic, cluster->topics)
                        topic->is_given_up |= is_about(resource, topic);
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        if (is_cluster && messages_count(&partition->owed) > 0)
                                partition->undeletable = partition->owed;
        SIM_EACH (disk, kafka->disks)
                disk->is_given_up |= is_cluster && disk->is_deletable &&
                                     mr_starts_with(disk->node ?: "", prefix);
        ledger_forgive(kafka);
        if (kafka->kubernetes)
                kubernetes_collect(kafka, mr_tree_find_string(resource, "metadata.uid"));
}

void wishes_follow(void *userdata, const StoreEvent *event) {
        SimKafka *kafka = userdata;

        if (mr_streq(event->kind, "Kafka"))
                kafka->status = mr_tree_free(kafka->status);
        if (!event->json || event->is_status_only || event->change == STORE_DELETED ||
            kafka->sim->is_ending || (kafka->has_old_documents && !kafka->is_user_writing))
                return;
        /* A pod whose stop has begun ends a moment later, even if the user starts the cluster. */
        if (asks_to_stop(kafka))
                kafka->stops_until_usec = kafka->sim->now + 5 * SIM_SEC;
        _cleanup_free_ char *key = mr_strf("%s/%s", event->kind, event->name);
        MrTree *resource = mr_tree_set(kafka->documents, key, mr_json_parse(event->json));

        mr_tree_set(resource, "options",
                    wishes_as_text(mr_tree_find(resource, "spec.kafka.config", false)
                                           ?: mr_tree_find(resource, "spec.config", false)));
        review_all(kafka);
        if (is_deleted(resource))
                note_deletion(kafka, event, resource);
}
