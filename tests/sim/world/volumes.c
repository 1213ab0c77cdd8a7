/* The log directories of brokers with JBOD storage. A partition has
 *
 *      dirs: {ID: {path, future, copied}}
 *
 * Like Kafka, a broker puts a new replica into the directory that it was told beforehand, or else
 * into the one with the fewest, however full. A failed directory is offline until a restart. */

#include "replicas.h"

#include <string.h>

#include "kafka/trees.h"
#include "kafka/view/view.h"
#include "kafka/wire/errors.h"

#define DISK_RATE "replica.alter.log.dirs.io.max.bytes.per.second"

/* A map with its paths as keys. NULL unless it is a running broker with JBOD storage. */
static MrTree *dirs_of(const Sim *sim, const SimNode *node) {
        const char *list = mr_tree_get_string(mr_tree_get(node->running, "settings"), "log.dirs");

        if (!list || !sim_node_answers(node) || !sim_node_has_role(sim, node, "broker") ||
            !strstr(list, "/data-") ||
            strspn(strstr(list, "/data-") + strlen("/data-"), "0123456789") == 0)
                return NULL;
        MrTree *dirs = mr_tree_new_map();
        for (; *list; list += strspn(list, ",")) {
                _cleanup_free_ char *path = mr_strndup(list, strcspn(list, ","));
                mr_tree_set_int(dirs, path, 0);
                list += strlen(path);
        }
        return dirs;
}

static MrTree *replica_of(const MrTree *partition, int broker) {
        return mr_tree_get(mr_tree_get(partition, "dirs"), NUMBER_KEY(broker));
}

static int64_t size_on(const MrTree *partition, int broker) {
        bool is_whole = tree_has_number(mr_tree_get(partition, "on"), broker);

        return mr_tree_get_int(partition, is_whole ? "bytes" : "copied", 0);
}

static size_t count(const Sim *sim, int broker, const char *key, const char *words) {
        size_t n = 0;

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                n += strstr(mr_tree_get_string(replica_of(partition, broker), key) ?: "", words) !=
                     NULL;
        return n;
}

size_t sim_count_on_volume(const Sim *sim, int broker, int volume) {
        _cleanup_free_ char *words = mr_strf("/data-%d-", volume);

        return count(sim, broker, "path", words);
}

size_t sim_count_copies(const Sim *sim, int broker) {
        return count(sim, broker, "future", "/");
}

/* --- full and failed directories: {"/data-VOLUME-": n} for each broker */

static MrTree *volume_map(Sim *sim, const char *name, int broker) {
        return mr_tree_need_map(mr_tree_need_map(sim->replicas, name), NUMBER_KEY(broker));
}

static const MrTree *of_path(const Sim *sim, const char *name, int broker, const char *path) {
        const MrTree *map = mr_tree_get(mr_tree_get(sim->replicas, name), NUMBER_KEY(broker));

        for (size_t i = 0; path && i < mr_tree_size(map); i++)
                if (strstr(path, mr_tree_key(map, i)))
                        return mr_tree_at(map, i);
        return NULL;
}

static int64_t used_in(const Sim *sim, int broker, const char *words) {
        int64_t bytes = 0;

        MR_TREE_EACH_IN (partition, sim->replicas, "partitions")
                if (strstr(mr_tree_get_string(replica_of(partition, broker), "path") ?: "", words))
                        bytes += size_on(partition, broker);
        return bytes;
}

void sim_limit_volume(Sim *sim, int broker, int volume, int64_t free_bytes) {
        _cleanup_free_ char *words = mr_strf("/data-%d-", volume);

        mr_tree_set_int(volume_map(sim, "sizes", broker), words,
                        used_in(sim, broker, words) + free_bytes);
}

static int64_t usable_in(const Sim *sim, int broker, const char *path) {
        const MrTree *size = of_path(sim, "sizes", broker, path);

        return size ? mr_tree_int(size, 0) - used_in(sim, broker, path)
                    : mr_tree_get_int(sim->replicas, "usable", INT64_C(1) << 40);
}

void sim_fail_volume(Sim *sim, const char *node, int volume) {
        _cleanup_free_ char *words = mr_strf("/data-%d-", volume);

        mr_tree_set_int(volume_map(sim, "failed", sim_node(sim, node)->id), words,
                        sim_node(sim, node)->pid);
}

static bool is_offline(const Sim *sim, int broker, const char *path) {
        const MrTree *pid = of_path(sim, "failed", broker, path);

        for (size_t i = 0; pid && i < sim->n_nodes; i++)
                if (sim->nodes[i]->pid == mr_tree_int(pid, -1) && sim->nodes[i]->id == broker)
                        return true;
        return false;
}

bool sim_replica_is_offline(const Sim *sim, const MrTree *partition, int broker) {
        return is_offline(sim, broker, mr_tree_get_string(replica_of(partition, broker), "path"));
}

/* --- replicas */

static void place(const Sim *sim, int broker, const MrTree *dirs, MrTree *partition) {
        const char *best = mr_tree_key(dirs, 0),
                   *told = mr_tree_get_string(mr_tree_get(partition, "told"), NUMBER_KEY(broker));

        if (!tree_has_number(mr_tree_get(partition, "on"), broker) &&
            !tree_has_number(mr_tree_get(partition, "to"), broker)) {
                mr_tree_remove(mr_tree_get(partition, "dirs"), NUMBER_KEY(broker));
                return;
        }
        if (replica_of(partition, broker))
                return;
        for (size_t i = 1; i < mr_tree_size(dirs); i++)
                if (count(sim, broker, "path", mr_tree_key(dirs, i)) <
                    count(sim, broker, "path", best))
                        best = mr_tree_key(dirs, i);
        mr_tree_set_string(
                mr_tree_need_map(mr_tree_need_map(partition, "dirs"), NUMBER_KEY(broker)), "path",
                told && mr_tree_get(dirs, told) ? told : best);
        mr_tree_remove(mr_tree_get(partition, "told"), NUMBER_KEY(broker));
}

static void copy(Sim *sim, const SimNode *node, MrTree *replica, int64_t bytes) {
        const char *rate = mr_tree_get_string(
                mr_tree_get(mr_tree_get(sim->replicas, "disk_rates"), NUMBER_KEY(node->id)),
                DISK_RATE);

        if (!rate)
                return sim_violated(sim, "%s copies between disks without a throttle",
                                    node->instance);
        for (size_t i = 0; i < sim->n_nodes; i++)
                if (sim->nodes[i]->by_us && mr_streq(sim->nodes[i]->role, "kafka"))
                        sim_violated(sim, "%s restarts during a copy", sim->nodes[i]->instance);
        tree_increase(replica, "copied", atoll(rate));
        if (mr_tree_get_int(replica, "copied", 0) < bytes)
                return;
        /* That process never switches to a complete copy. */
        if (mr_tree_get_int(sim->replicas, "stalled_pid", -1) == node->pid) {
                mr_tree_set_int(replica, "copied", bytes);
                return;
        }
        tree_carry(replica, "path", replica, "future");
        mr_tree_remove(replica, "future");
}

void sim_volumes_tick(Sim *sim) {
        for (size_t i = 0; i < sim->n_nodes; i++) {
                const SimNode *node = sim->nodes[i];
                _cleanup_(mr_tree_freep) MrTree *dirs = dirs_of(sim, node);
                if (!dirs)
                        continue;
                MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                        place(sim, node->id, dirs, partition);
                        MrTree *replica = replica_of(partition, node->id);
                        if (replica && !mr_tree_get(dirs, mr_tree_get_string(replica, "path")))
                                sim_violated(sim, "%s runs without %s, which has a replica",
                                             node->instance, mr_tree_get_string(replica, "path"));
                        if (mr_tree_get(replica, "future"))
                                copy(sim, node, replica, mr_tree_get_int(partition, "bytes", 0));
                }
                for (size_t k = 0; k < mr_tree_size(dirs); k++)
                        if (usable_in(sim, node->id, mr_tree_key(dirs, k)) < 0)
                                sim_violated(sim, "a move has filled %s", mr_tree_key(dirs, k));
        }
}

void sim_volumes_alter(Sim *sim, int broker, const char *name, const char *path) {
        /* ReplicaManager.alterReplicaLogDirs(): the folder of a copy is NAME.UUID-future. */
        if (strlen(name) + strlen(".") + 32 + strlen("-future") > 255)
                return sim_violated(sim, "Kafka refuses a directory for the long name %s", name);
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                _cleanup_free_ char *own =
                        mr_strf("%s-%" PRId64, mr_tree_get_string(partition, "topic"),
                                mr_tree_get_int(partition, "index", 0));
                MrTree *replica = replica_of(partition, broker);
                if (!replica && mr_streq(own, name) &&
                    !mr_tree_get(sim->replicas, "forgets_directories"))
                        mr_tree_set_string(mr_tree_need_map(partition, "told"), NUMBER_KEY(broker),
                                           path);
                if (!replica || !mr_streq(own, name) ||
                    mr_streq(path, mr_tree_get_string(replica, "future")))
                        continue;
                mr_tree_remove(replica, "future");
                mr_tree_set_int(replica, "copied", 0);
                if (mr_streq(path, mr_tree_get_string(replica, "path")))
                        return;
                mr_tree_set_string(replica, "future", path);
                tree_increase(sim->replicas, "started", 1);
        }
}

static void describe(const Sim *sim, int broker, const char *path, MrTree *response) {
        MrTree *dir = tree_add_named(response, "results", "log_dir", path);

        if (is_offline(sim, broker, path)) {
                mr_tree_set_int(dir, "error_code", KAFKA_STORAGE_ERROR);
                return;
        }
        mr_tree_set_int(dir, "total_bytes", INT64_C(1) << 40);
        mr_tree_set_int(dir, "usable_bytes", usable_in(sim, broker, path));
        MR_TREE_EACH_IN (partition, sim->replicas, "partitions") {
                const MrTree *replica = replica_of(partition, broker);
                bool is_future = mr_streq(mr_tree_get_string(replica, "future"), path);
                if (!is_future && !mr_streq(mr_tree_get_string(replica, "path"), path))
                        continue;
                MrTree *entry = tree_add(tree_add_named(dir, "topics", "name",
                                                        mr_tree_get_string(partition, "topic")),
                                         "partitions");
                tree_carry(entry, "partition_index", partition, "index");
                mr_tree_set_int(entry, "partition_size",
                                is_future ? mr_tree_get_int(replica, "copied", 0)
                                          : size_on(partition, broker));
                mr_tree_set_bool(entry, "is_future_key", is_future);
        }
}

void sim_volumes_see(const Sim *sim, MrTree *view) {
        tree_carry(view, "disk_rates", sim->replicas, "disk_rates");
        for (size_t i = 0; sim->replicas && i < sim->n_nodes; i++) {
                _cleanup_(mr_tree_freep) MrTree *dirs = dirs_of(sim, sim->nodes[i]),
                                                *response = mr_tree_new_map();
                int id = sim->nodes[i]->id;
                if (!dirs)
                        continue;
                for (size_t k = 0; k < mr_tree_size(dirs); k++)
                        describe(sim, id, mr_tree_key(dirs, k), response);
                mr_tree_set(mr_tree_need_map(view, "log_dirs"), NUMBER_KEY(id),
                            kafka_view_log_dirs(response));
                kafka_view_space(response, NUMBER_KEY(id), view);
                if (!mr_tree_get(view, "disks"))
                        continue;
                mr_tree_remove(mr_tree_get(view, "disks"), NUMBER_KEY(id));
                kafka_view_sizes(response, NUMBER_KEY(id), view);
        }
}
