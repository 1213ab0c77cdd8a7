/* Disks, and the processes that start on them. */

#include "private.h"

#define DISK_BYTES (INT64_C(1) << 30)

SimDisk *disk_new(SimKafka *kafka, const char *name, bool is_ephemeral) {
        bool was_persistent = false;

        SIM_EACH (earlier, kafka->disks)
                was_persistent |= mr_streq(earlier->name, name) && !earlier->is_ephemeral;

        SimDisk *disk = SIM_APPEND(kafka->disks, SimDisk);
        *disk = (SimDisk){.name = mr_strdup(name),
                          .size = DISK_BYTES,
                          .is_ephemeral = is_ephemeral,
                          .is_given_up = is_ephemeral && !was_persistent};
        return disk;
}

int64_t disk_used(const SimKafka *kafka, const SimDisk *disk) {
        int64_t bytes = disk->foreign_bytes;

        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        SIM_EACH (log, partition->logs)
                                if (log->disk == disk)
                                        bytes += messages_count(&log->messages) * SIM_MESSAGE_BYTES;
        return bytes;
}

void disk_erase(SimKafka *kafka, SimDisk *disk) {
        SIM_EACH (cluster, kafka->clusters)
                PARTITION_EACH (partition, cluster)
                        SIM_EACH (log, partition->logs)
                                if (log->disk == disk)
                                        log->disk = NULL;
        disk->is_formatted = disk->is_of_voter = disk->is_unlinked = false;
        disk->founders = mr_tree_free(disk->founders);
        disk->cluster = NULL;
        disk->clean_epoch = disk->passwords_lost_before = 0;
        disk->cluster_id[0] = '\0';
}

SimProcess *process_find(const SimKafka *kafka, const char *name) {
        RUNNING_EACH (process, kafka)
                if (mr_streq(process->name, name))
                        return process;
        return NULL;
}

bool process_is_in_pod(const SimProcess *process) {
        return process->home && process->home->is_in_pod;
}

/* A pod that advertises a Route still answers at its own name. */
static bool listens_inside(const SimProcess *process, const char *address) {
        _cleanup_free_ char *name = mr_strf("%s-0.", process->name);

        return sim_now->peer && process_is_in_pod(process) && mr_starts_with(address, name) &&
               strstr(mr_tree_get_string(process->file, "listeners"), strrchr(address, ':'));
}

bool process_listens(const SimProcess *process, const char *address) {
        const char *all = mr_tree_get_string(process->file, "advertised.listeners");
        _cleanup_free_ char *list = mr_strf("%s,", all ?: ""), *item = mr_strf("://%s,", address);

        /* Kafka 3.8 advertises no controller. On the only host, the port tells the nodes apart. */
        if (mr_starts_with(process->version, "3.8") && !process_is_in_pod(process))
                return strstr(mr_tree_get_string(process->file, "listeners") ?: "",
                              strrchr(address, ':'));
        return strstr(list, item) || listens_inside(process, address);
}

/* --- the configuration */

static MrTree *read_properties(const char *text) {
        MrTree *file = mr_tree_new_map();

        for (const char *line = text; line && *line; line += *line == '\n') {
                size_t n = strcspn(line, "\n"), n_key = strcspn(line, "=\n");
                _cleanup_free_ char *key = mr_strndup(line, n_key);
                if (*line != '#' && n_key < n)
                        mr_tree_set(file, key,
                                    mr_tree_new_string_n(line + n_key + 1, n - n_key - 1));
                line += n;
        }
        return file;
}

/* "ID@HOST:PORT,…", each with ":DIRECTORY" if `has_directories`. */
static MrTree *read_voters(const char *text, bool has_directories) {
        _cleanup_free_ char *copy = mr_strdup(text);
        MrTree *voters = text ? mr_tree_new_map() : NULL;

        for (char *rest = copy, *item; (item = strsep(&rest, ","));) {
                MrTree *voter = mr_tree_need_map(voters, strsep(&item, "@"));
                char *colon = has_directories && item ? strrchr(item, ':') : NULL;
                if (colon) {
                        *colon = '\0';
                        mr_tree_set_string(voter, "directory", colon + 1);
                }
                mr_tree_set_string(voter, "address", item);
        }
        return voters;
}

/* The name of a server ends with its id, less one. */
static void configure_zookeeper(SimProcess *process) {
        process->id = atoi(strrchr(process->name, '-') + 1) + 1;
        process->is_voter = process->uses_zookeeper = true;
        process->listed = mr_tree_new_map();
        MR_TREE_EACH (value, process->file) {
                const char *key = mr_tree_key(process->file, value_at);
                if (mr_starts_with(key, "server.") &&
                    !mr_ends_with(mr_tree_string(value), ":observer"))
                        mr_tree_need_map(process->listed, key + strlen("server."));
        }
}

static void configure_kafka(SimProcess *process) {
        const char *roles = mr_tree_get_string(process->file, "process.roles"),
                   *id = mr_tree_get_string(process->file, roles ? "node.id" : "broker.id");

        process->id = atoi(id ?: "-1");
        process->uses_zookeeper = !roles;
        process->is_broker = !roles || strstr(roles, "broker");
        process->is_voter = roles && strstr(roles, "controller");
        process->listed =
                read_voters(mr_tree_get_string(process->file, "controller.quorum.voters"), false);
}

/* --- storage */

static SimDisk *disk_at(const SimLaunch *launch, const char *path) {
        for (size_t i = 0; path && i < launch->n_mounts; i++)
                if (mr_streq(path, launch->mounts[i].path) ||
                    mr_below(path, launch->mounts[i].path))
                        return launch->mounts[i].disk;
        return NULL;
}

static void open_dirs(SimProcess *process, const SimLaunch *launch) {
        _cleanup_free_ char *list = mr_strdup(
                mr_tree_get_string(process->file, launch->is_zookeeper ? "dataDir" : "log.dirs"));

        for (char *rest = list, *path; (path = strsep(&rest, ","));)
                if (disk_at(launch, path) && process->n_dirs < SIM_DIRS_MAX)
                        process->dirs[process->n_dirs++] =
                                (SimDir){.path = mr_strdup(path), .disk = disk_at(launch, path)};
        process->home = disk_at(launch, mr_tree_get_string(process->file, "metadata.log.dir"))
                                ?: process->dirs[0].disk;
}

/* Takes "NAME VALUE" and "NAME=VALUE". */
static const char *argument(const MrTree *arguments, const char *name) {
        MR_TREE_EACH (item, arguments) {
                const char *text = mr_tree_string(item);
                if (mr_streq(text, name))
                        return mr_tree_string(mr_tree_at(arguments, item_at + 1));
                if (mr_starts_with(text, name) && text[strlen(name)] == '=')
                        return text + strlen(name) + 1;
        }
        return NULL;
}

/* From Kafka's MetadataVersion. Older ones do not differ here. */
int level_of(const char *release) {
        static const char *const names[] = {"3.8-IV0", "3.9-IV0", "4.0-IV0", "4.0-IV1", "4.0-IV2",
                                            "4.0-IV3", "4.1-IV0", "4.1-IV1", "4.2-IV0", "4.2-IV1",
                                            "4.3-IV0", "4.4-IV0", "4.4-IV1", "4.4-IV2"};
        int level = 19;

        for (size_t i = 0; release && i < MR_ELEMENTS(names); i++)
                if (mr_starts_with(names[i], release))
                        level = 20 + (int) i;
        return level;
}

static void format(SimKafka *kafka, SimProcess *process, SimDisk *disk, const MrTree *arguments) {
        const char *id = argument(arguments, "-t") ?: argument(arguments, "--cluster-id");

        if (disk->is_formatted && (disk->node_id != process->id ||
                                   (id && *disk->cluster_id && !mr_streq(id, disk->cluster_id))))
                process->failure = "its disk belongs to another node";
        /* Only a node with ZooKeeper starts on a disk that the storage tool has not formatted. */
        if (!disk->is_formatted && !id && !process->uses_zookeeper)
                process->failure = "its disk is not formatted";
        if (disk->is_formatted || disk->is_offline || process->failure)
                return;
        model_changed(kafka, "%s formats %s", process->name, disk->name);
        disk->is_formatted = true;
        disk->node_id = process->id;
        disk->level = level_of(argument(arguments, "-r"));
        (void) snprintf(disk->cluster_id, sizeof(disk->cluster_id), "%s", id ?: "");
        model_new_id(kafka, disk->directory);
        if (disk != process->home)
                return;
        disk->founders = read_voters(argument(arguments, "--initial-controllers"), true);

        const char *own = mr_tree_get_string(mr_tree_get(disk->founders, NUMBER_KEY(process->id)),
                                             "directory");
        if (own)
                (void) snprintf(disk->directory, sizeof(disk->directory), "%s", own);
}

/* A directory that has failed stays offline until the next start. */
void process_check_disks(SimKafka *kafka, SimProcess *process) {
        size_t n_online = 0;

        for (size_t i = 0; i < process->n_dirs; i++) {
                SimDir *dir = &process->dirs[i];
                const SimDisk *disk = dir->disk;
                if (!dir->is_offline &&
                    (disk->is_offline || disk->is_gone || !disk->is_formatted)) {
                        dir->is_offline = true;
                        model_changed(kafka, "%s is offline in %s", disk->name, process->name);
                }
                n_online += !dir->is_offline;
                if (dir->is_offline && disk == process->home &&
                    (process->is_voter || !process->uses_zookeeper))
                        process->failure = "the directory of its metadata has failed";
        }
        if (n_online == 0)
                process->failure = "all its directories have failed";
}

/* --- life */

SimProcess *process_start(SimKafka *kafka, const SimLaunch *launch) {
        SimProcess *process = SIM_APPEND(kafka->processes, SimProcess);

        *process = (SimProcess){
                .name = mr_strdup(launch->name),
                .owner = mr_strndup(launch->name, strcspn(launch->name, "-")),
                .version = mr_strdup(launch->version),
                .file = read_properties(launch->properties),
                .loggers = mr_tree_new_map(),
                .started_usec = kafka->sim->now,
        };
        (launch->is_zookeeper ? configure_zookeeper : configure_kafka)(process);
        open_dirs(process, launch);
        for (size_t i = 0; i < process->n_dirs; i++) {
                SimDisk *disk = process->dirs[i].disk;
                free(disk->node);
                disk->node = mr_strdup(process->name);
                format(kafka, process, disk, launch->arguments);
        }
        /* A process that fails at once is no change: it does so again and again. */
        const uint64_t changed = kafka->changed_usec, n_changes = kafka->n_changes;
        process_check_disks(kafka, process);
        kafka->changed_usec = changed;
        kafka->n_changes = n_changes;
        process->is_ready = !process->is_broker && !process->failure;
        if (process->failure)
                return process;
        model_changed(kafka, "%s runs with id %d", process->name, process->id);
        users_load(kafka, process);
        names_check_start(kafka, process);
        load_start(kafka, process);
        return process;
}

static void end(SimKafka *kafka, SimProcess *process, bool is_clean) {
        SimCluster *cluster = process->cluster;
        SimBroker *broker = broker_find(cluster, process->id);

        is_clean = is_clean && !process->is_frozen;
        if (is_clean && broker && broker->process == process) {
                if (cluster->leader)
                        broker_fence(kafka, cluster, broker);
                for (size_t i = 0; i < process->n_dirs; i++)
                        if (!process->dirs[i].is_offline)
                                process->dirs[i].disk->clean_epoch = broker->epoch;
        }
        load_end(kafka, process, is_clean);
        process->has_ended = true;
        process->ended_usec = kafka->sim->now;
        if (cluster && cluster->leader == process)
                cluster->leader = NULL;
        if (process->is_ready || !process->failure)
                model_changed(kafka, "%s ends%s", process->name, is_clean ? "" : " uncleanly");
        if (process->failure)
                sim_note(kafka->sim, "  %s fails: %s", process->name, process->failure);
        for (size_t i = 0; i < process->n_dirs; i++)
                if (process->dirs[i].disk->is_unlinked)
                        sim_kafka_wipe(kafka->sim, process->dirs[i].disk);
}

/* A clean end that is no fault is a step of millrace. */
void process_end(SimKafka *kafka, SimProcess *process, bool is_clean) {
        if (!process)
                return;
        restarts_note(kafka, process);
        if (!is_clean || process->failure || kafka->sim->is_fault || kafka->sim->is_ending)
                return end(kafka, process, is_clean);
        _cleanup_free_ char *step = mr_strf("the stop of %s", process->name);
        const unsigned n_muted = kafka->sim->n_muted;

        service_before(kafka);
        end(kafka, process, true);
        /* A host mutes the rules about its steps, but not the invariants. */
        kafka->sim->n_muted = 0;
        service_after(kafka, process, step);
        kafka->sim->n_muted = n_muted;
}
