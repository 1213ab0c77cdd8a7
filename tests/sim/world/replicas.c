/* The view is made by the daemon's own code, from responses as Kafka gives them. */

#include "replicas.h"

#include <string.h>

#include "kafka/trees.h"
#include "kafka/view/layout.h"
#include "kafka/view/stranded.h"
#include "kafka/view/view.h"

#define FOLLOWER_RATE "follower.replication.throttled.rate"

static SimNode *broker_of(const Sim *sim, const MrTree *id) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->id == mr_tree_int(id, -1) &&
                    mr_streq(sim->nodes[i]->role, "kafka"))
                        return sim->nodes[i];
        return NULL;
}

static bool is_well(const Sim *sim, const MrTree *id) {
        return broker_of(sim, id) && broker_of(sim, id)->unwell_since == 0;
}

static bool has(const MrTree *partition, const char *list, int64_t id) {
        return tree_has_number(mr_tree_get(partition, list), id);
}

static MrTree *options_of(Sim *sim, const char *topic) {
        return mr_tree_need_map(sim_entity(sim, "Topic", topic), "config");
}

static int64_t minimum_of(Sim *sim, const char *topic) {
        return atoi(mr_tree_get_string(options_of(sim, topic), "min.insync.replicas") ?: "2");
}

static int64_t rate_of(const Sim *sim, int64_t id) {
        const MrTree *rates = mr_tree_get(mr_tree_get(sim->replicas, "rates"), NUMBER_KEY(id));

        return atoll(mr_tree_get_string(rates, FOLLOWER_RATE) ?: "0");
}

size_t sim_count_moving(const Sim *sim) {
        size_t n = 0;

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n += mr_tree_get(partition, "to") != NULL;
        return n;
}

/* --- copying, and its rules */

static bool is_listed(Sim *sim, const MrTree *partition, int64_t id) {
        _cleanup_free_ char *list = mr_strf(
                                    ",%s,",
                                    mr_tree_get_string(
                                            options_of(sim, mr_tree_get_string(partition, "topic")),
                                            "follower.replication.throttled.replicas")
                                            ?: ""),
                            *pair = mr_strf(",%" PRId64 ":%" PRId64 ",",
                                            mr_tree_get_int(partition, "index", 0), id);

        return strstr(list, pair);
}

/* The receiver limits the bulk of a copy. It cannot limit a single fetch. */
static bool is_throttled(Sim *sim, const MrTree *partition, int64_t id) {
        int64_t copied = mr_tree_get_int(partition, "copied", 0),
                left = mr_tree_get_int(partition, "bytes", 0) - copied;

        return rate_of(sim, id) > 0 &&
               (is_listed(sim, partition, id) || left < copied || left <= 1 << 20);
}

static void check_move(Sim *sim, const MrTree *partition) {
        const char *topic = mr_tree_get_string(partition, "topic");

        if (tree_count(partition, "to") != tree_count(partition, "on") &&
            !mr_tree_get(sim->replicas, "resizes"))
                sim_violated(sim, "a move changes the replication factor of %s", topic);
        if ((int64_t) tree_count(partition, "on") < minimum_of(sim, topic))
                sim_violated(sim, "%s refuses writes while it moves", topic);
        MR_TREE_EACH_IN (item, partition, "to") {
                int64_t id = mr_tree_int(item, -1);
                if (!has(partition, "on", id) && !is_throttled(sim, partition, id))
                        sim_violated(sim, "%s moves without a throttle", topic);
        }
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->by_us && mr_streq(sim->nodes[i]->role, "kafka"))
                        sim_violated(sim, "%s moves while %s restarts", topic,
                                     sim->nodes[i]->instance);
}

/* Keeps the topic's entity in line with its partitions. */
static void show_factor(Sim *sim, const char *topic) {
        MrTree *entity = sim_entity(sim, "Topic", topic);
        size_t fewest = SIZE_MAX, target = 0;

        if (!mr_tree_get(sim->replicas, "resizes"))
                return;
        mr_tree_remove(entity, "moving");
        mr_tree_remove(entity, "factors");
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                size_t n = tree_count(partition, "on");
                if (!mr_streq(mr_tree_get_string(partition, "topic"), topic))
                        continue;
                MR_TREE_EACH_IN (id, partition, "to")
                        n += !has(partition, "on", mr_tree_int(id, -1));
                fewest = n < fewest ? n : fewest;
                target = target ?: tree_count(partition, "to");
                tree_increase(mr_tree_need_map(entity, "factors"), NUMBER_KEY((int64_t) n), 1);
                if (mr_tree_get(partition, "to"))
                        tree_increase(entity, "moving", 1);
        }
        mr_tree_set_int(entity, "replicas", (int64_t) (target ?: fewest));
        if (tree_count(entity, "factors") < 2)
                mr_tree_remove(entity, "factors");
}

static int64_t preferred_of(const MrTree *partition) {
        return mr_tree_int(mr_tree_at(mr_tree_get(partition, "on"), 0), -1);
}

/* A leader that keeps its replica leads until an election. */
static void end_move(MrTree *partition) {
        int64_t leader = mr_tree_get_int(partition, "leader", preferred_of(partition));

        tree_carry(partition, "on", partition, "to");
        mr_tree_remove(partition, "to");
        mr_tree_set_int(partition, "leader",
                        has(partition, "on", leader) ? leader : preferred_of(partition));
}

static void fail_over(const Sim *sim, MrTree *partition) {
        _cleanup_(mr_tree_freep) MrTree *leader =
                mr_tree_new_int(mr_tree_get_int(partition, "leader", preferred_of(partition)));

        if (!mr_tree_get(sim->replicas, "keeps_leaders") || is_well(sim, leader))
                return;
        MR_TREE_EACH_IN (id, partition, "on")
                if (is_well(sim, id))
                        return (void) mr_tree_set(partition, "leader", mr_tree_copy(id));
}

static void elect(Sim *sim, const char *topic, int index) {
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (mr_streq(mr_tree_get_string(partition, "topic"), topic) &&
                    mr_tree_get_int(partition, "index", -1) == index)
                        mr_tree_remove(partition, "leader");
}

static void elect_in_topics(Sim *sim, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *topics = mr_json_parse(json);

        if (mr_tree_get(sim->replicas, "refuses_elections"))
                return;
        MR_TREE_EACH (indexes, topics)
                MR_TREE_EACH (index, indexes)
                        elect(sim, mr_tree_key(topics, indexes_at), (int) mr_tree_int(index, -1));
}

static void copy(Sim *sim, MrTree *partition) {
        int64_t rate = mr_tree_get_int(partition, "bytes", 0); /* if no replica is new */

        check_move(sim, partition);
        MR_TREE_EACH_IN (id, partition, "to") {
                if (!is_well(sim, id))
                        return;
                if (!has(partition, "on", mr_tree_int(id, -1)))
                        rate = rate_of(sim, mr_tree_int(id, -1));
        }
        tree_increase(partition, "copied", rate);
        if (mr_tree_get_int(partition, "copied", 0) < mr_tree_get_int(partition, "bytes", 0))
                return;
        end_move(partition);
        MR_TREE_EACH_IN (id, partition, "on")
                tree_increase(sim->replicas, "stalled",
                              is_listed(sim, partition, mr_tree_int(id, -1)));
        show_factor(sim, mr_tree_get_string(partition, "topic"));
}

/* The host refuses to remove a broker that is not drained. */
static void note_drained(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++) {
                SimNode *node = sim->nodes[i];
                node->is_drained = mr_streq(node->role, "kafka");
                MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                        node->is_drained &=
                                !has(partition, "on", node->id) && !has(partition, "to", node->id);
        }
}

static void tick(Sim *sim, void *data _unused_) {
        if (sim->is_ending)
                return;
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (mr_tree_get(partition, "to") && !mr_tree_get(partition, "foreign"))
                        copy(sim, partition);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                fail_over(sim, partition);
        sim_volumes_tick(sim);
        note_drained(sim);
        sim_at(sim, SIM_SEC, tick, NULL);
}

void sim_add_topic(Sim *sim, SimTopic topic) {
        MrTree *entity = sim_put_entity(sim, "Topic", topic.name, mr_tree_new_map());
        int ids[SIM_NODES_MAX], n = 0;

        mr_tree_set_int(entity, "partitions", topic.n_partitions);
        mr_tree_set_int(entity, "replicas", topic.factor);
        if (!sim->replicas) {
                sim->replicas = mr_tree_new_map();
                sim_at(sim, SIM_SEC, tick, NULL);
        }
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "broker"))
                        ids[n++] = sim->nodes[i]->id;
        for (int i = 0; n > 0 && i < topic.n_partitions; i++) {
                MrTree *partition =
                        tree_add_named(sim->replicas, "partitions", "topic", topic.name);
                mr_tree_set_int(partition, "index", i);
                mr_tree_set_int(partition, "bytes", topic.bytes);
                for (int k = 0; k < topic.factor; k++)
                        mr_tree_append(mr_tree_need_list(partition, "on"),
                                       mr_tree_new_int(ids[(i + k) % n]));
        }
        note_drained(sim);
}

static bool is_kraft(const Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim_node_has_role(sim, sim->nodes[i], "controller"))
                        return true;
        return false;
}

/* Kafka lists the target first during a move, and KRaft sorts the rest by id. A cancel only drops
 * the new replicas from that list. */
static void cancel_move(const Sim *sim, MrTree *partition) {
        MrTree *left = mr_tree_new_list();

        MR_TREE_EACH_IN (id, partition, "to")
                if (has(partition, "on", mr_tree_int(id, -1)))
                        mr_tree_append(left, mr_tree_copy(id));
        for (size_t i = 0; mr_tree_size(left) < tree_count(partition, "on"); i++) {
                int64_t id = is_kraft(sim)
                                     ? (int64_t) i
                                     : mr_tree_int(mr_tree_at(mr_tree_get(partition, "on"), i), -1);
                if (has(partition, "on", id) && !has(partition, "to", id))
                        mr_tree_append(left, mr_tree_new_int(id));
        }
        mr_tree_set(partition, "on", left);
        mr_tree_remove(partition, "to");
}

static bool only_reorders(const MrTree *partition) {
        MR_TREE_EACH_IN (id, partition, "to")
                if (!has(partition, "on", mr_tree_int(id, -1)))
                        return false;
        return tree_count(partition, "to") == tree_count(partition, "on");
}

static void reassign(Sim *sim, const char *topic, int index, const char *target) {
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                if (!mr_streq(mr_tree_get_string(partition, "topic"), topic) ||
                    mr_tree_get_int(partition, "index", -1) != index)
                        continue;
                mr_tree_remove(partition, "copied");
                if (!target)
                        return cancel_move(sim, partition);
                mr_tree_set(partition, "to", mr_json_parse(target));
                if (only_reorders(partition))
                        return end_move(partition);
                tree_increase(sim->replicas, "started", 1);
                check_move(sim, partition);
        }
}

bool sim_replicas_alter(Sim *sim, const char *scope, const char *key, const char *value) {
        MrTree *options = NULL;

        if (mr_below(scope, "reassignment"))
                reassign(sim, mr_below(scope, "reassignment"), atoi(key), value);
        else if (mr_below(scope, "leader"))
                elect(sim, mr_below(scope, "leader"), atoi(key));
        else if (mr_below(scope, "leaders"))
                elect_in_topics(sim, value);
        else if (mr_below(scope, "directory"))
                sim_volumes_alter(sim, atoi(mr_below(scope, "directory")), key, value);
        else if (mr_starts_with(key, "replica.alter.log.dirs."))
                options = mr_tree_need_map(mr_tree_need_map(sim->replicas, "disk_rates"),
                                           mr_below(scope, "broker"));
        else if (mr_below(scope, "topic"))
                options = options_of(sim, mr_below(scope, "topic"));
        else if (mr_ends_with(key, ".throttled.rate"))
                options = mr_tree_need_map(mr_tree_need_map(sim->replicas, "rates"),
                                           mr_below(scope, "broker"));
        else
                return false;
        mr_tree_remove(options, key);
        mr_tree_set_string(options, key, value);
        if (mr_below(scope, "reassignment"))
                show_factor(sim, mr_below(scope, "reassignment"));
        note_drained(sim);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        bool is_lowered = mr_streq(key, "min.insync.replicas") && mr_below(scope, "topic") &&
                          mr_tree_get(mr_tree_find(status, "procedure.data.lowered", false),
                                      mr_below(scope, "topic"));
        if (!mr_starts_with(scope, "leader") && !is_lowered &&
            !mr_tree_find(status, "procedure.data.batch", false))
                sim_violated(sim, "%s/%s is written without a record", scope, key);
        return true;
}

/* --- the view */

static MrTree *need_topic(MrTree *response, const MrTree *partition) {
        const char *name = mr_tree_get_string(partition, "topic");

        return mr_tree_element(mr_tree_get(response, "topics"), "name", name)
                       ?: tree_add_named(response, "topics", "name", name);
}

static MrTree *add_entry(MrTree *response, const MrTree *partition) {
        MrTree *entry = tree_add(need_topic(response, partition), "partitions");

        tree_carry(entry, "partition_index", partition, "index");
        return entry;
}

static void append(MrTree *map, const char *list, const MrTree *id) {
        mr_tree_append(mr_tree_need_list(map, list), mr_tree_copy(id));
}

static void describe(const Sim *sim, const MrTree *partition, MrTree *metadata, MrTree *moves) {
        MrTree *entry = add_entry(metadata, partition),
               *move = mr_tree_get(partition, "to") ? add_entry(moves, partition) : NULL;

        MR_TREE_EACH_IN (id, partition, "to") {
                append(entry, "replica_nodes", id);
                if (!has(partition, "on", mr_tree_int(id, -1)))
                        append(move, "adding_replicas", id);
        }
        MR_TREE_EACH_IN (id, partition, "on") {
                if (is_well(sim, id) &&
                    !sim_replica_is_offline(sim, partition, (int) mr_tree_int(id, -1)))
                        append(entry, "isr_nodes", id);
                if (has(partition, "to", mr_tree_int(id, -1)))
                        continue;
                append(entry, "replica_nodes", id);
                if (move)
                        append(move, "removing_replicas", id);
        }
        if (move)
                tree_carry(move, "replicas", entry, "replica_nodes");
        mr_tree_set_int(entry, "leader_id",
                        mr_tree_int(mr_tree_at(mr_tree_get(entry, "isr_nodes"), 0), -1));
        if (has(entry, "isr_nodes", mr_tree_get_int(partition, "leader", -1)))
                tree_carry(entry, "leader_id", partition, "leader");
}

static void see_disk(const Sim *sim, const char *id, MrTree *view) {
        _cleanup_(mr_tree_freep) MrTree *response = mr_tree_new_map();
        MrTree *dir = tree_add(response, "results");

        mr_tree_set_bool(dir, "is_cordoned", has(sim->replicas, "cordoned", atoi(id)));
        mr_tree_set_int(dir, "total_bytes", INT64_C(1) << 40);
        mr_tree_set_int(dir, "usable_bytes",
                        mr_tree_get_int(sim->replicas, "usable", INT64_C(1) << 40));
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (has(partition, "on", atoi(id)) || has(partition, "to", atoi(id)))
                        tree_carry(add_entry(dir, partition), "partition_size", partition,
                                   has(partition, "on", atoi(id)) ? "bytes" : "copied");
        kafka_view_sizes(response, id, view);
}

static void describe_fixed(const Sim *sim, MrTree *metadata) {
        MrTree *entry =
                tree_add(tree_add_named(metadata, "topics", "name", "orders"), "partitions");

        for (size_t i = 0; i < sim->n_nodes; i++)
                if (!sim->nodes[i]->is_drained && sim_node_has_role(sim, sim->nodes[i], "broker"))
                        mr_tree_append(mr_tree_need_list(entry, "replica_nodes"),
                                       mr_tree_new_int(sim->nodes[i]->id));
}

void sim_see_replicas(Sim *sim, const MrProbe *probe, MrTree *view) {
        bool is_asked = mr_strings_has(&probe->also, "replicas");

        /* The fixed partitions never change their leaders. */
        if (!sim->replicas && mr_strings_has(&probe->also, "leaders"))
                mr_tree_set(view, "leaders", kafka_view_leaders(NULL));
        if (!sim->replicas && !is_asked)
                return;
        _cleanup_(mr_tree_freep) MrTree *metadata = mr_tree_new_map(), *moves = mr_tree_new_map(),
                                        *packed = mr_tree_new_map(), *minimums = mr_tree_new_map();
        if (!sim->replicas)
                describe_fixed(sim, metadata);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                describe(sim, partition, metadata, moves);
        MR_TREE_EACH_IN (rack, sim->replicas, "racks")
                mr_tree_set_int(tree_add_named(metadata, "brokers", "rack", mr_tree_string(rack)),
                                "node_id",
                                atoi(mr_tree_key(mr_tree_get(sim->replicas, "racks"), rack_at)));
        MR_TREE_EACH_IN (topic, metadata, "topics") {
                const char *name = mr_tree_get_string(topic, "name");
                mr_tree_append(mr_tree_need_list(packed, "topics"),
                               kafka_layout_filter.reduce(topic));
                mr_tree_set_int(minimums, name, minimum_of(sim, name));
                tree_carry(mr_tree_need_map(view, "topic_options"), name,
                           sim_entity(sim, "Topic", name), "config");
        }
        kafka_view_reassignments(moves, "", moves);
        if (mr_strings_has(&probe->also, "stranded"))
                mr_tree_set(view, "stranded", kafka_view_stranded(packed));
        if (mr_strings_has(&probe->also, "leaders"))
                mr_tree_set(view, "leaders", kafka_view_leaders(packed));
        if (mr_strings_has(&probe->also, "writes"))
                mr_tree_set(view, "writes",
                            mr_tree_copy(mr_tree_need_map(sim->replicas ?: moves, "writes")));
        if (is_asked) {
                kafka_view_replicas(packed, minimums, view);
                tree_carry(view, "reassignments", moves, "reassignments");
                MR_TREE_EACH_IN (broker, view, "brokers") {
                        const char *id = mr_tree_key(mr_tree_get(view, "brokers"), broker_at);
                        tree_carry(broker, "rack", mr_tree_get(sim->replicas, "racks"), id);
                        see_disk(sim, id, view);
                }
        }
        sim_volumes_see(sim, view);
        tree_carry(view, "rates", sim->replicas, "rates");
        if (sim->replicas)
                mr_tree_set(view, "partitions",
                            kafka_view_partitions(metadata, minimums,
                                                  mr_tree_get(moves, "reassignments")));
}
