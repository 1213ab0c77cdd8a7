/* What controllers record in ZooKeeper during a migration. */

#include "migration.h"

#include "plugins/common/nodes/inherited-ensemble.h"
#include "plugins/common/nodes/members.h"
#include "plugins/kafka/cluster/look.h"
#include "plugins/kafka/options/options.h"

#define PROBE "znodes"
/* Records. An idle quorum writes two a second, and the two views are not of the same instant. */
#define LAG_MAX 50

typedef struct Znode {
        const char *key, *data;
        const MrTree *entity;
} Znode;

typedef struct Znodes {
        const char *error;
        MR_LIST_OF(Znode) all;                     /* by path */
        const char *controller, *epoch, *progress; /* the paths, with the chroot */
} Znodes;

static const MrFactField znode_fields[] = {
        MR_FACT("data", Znode, data),
        MR_FACT("", Znode, entity),
        {},
};

static const MrFactField znodes_fields[] = {
        MR_FACT("error", Znodes, error),
        MR_FACT_INDEX("znodes", Znodes, all, znode_fields),
        {},
};

static Znodes znodes_seen(const KafkaCluster *cluster) {
        const char *chroot = inherited_chroot(cluster->resource);
        Znodes znodes;

        mr_fact_read_all(znodes_fields, mr_facts_view(cluster->facts, PROBE), cluster->arena,
                         &znodes);
        znodes.controller = mr_arena_strf(cluster->arena, "%s/controller", chroot);
        znodes.epoch = mr_arena_strf(cluster->arena, "%s/controller_epoch", chroot);
        znodes.progress = mr_arena_strf(cluster->arena, "%s/migration", chroot);
        return znodes;
}

/* Asks the leader, because a follower may lag. */
static const char *read_znodes(const KafkaCluster *cluster, MrDesired *out, Znodes *ret) {
        MrArena *arena = cluster->arena;
        EnsembleView ensemble = members_read(mr_facts_view(cluster->facts, MEMBERS_PROBE), arena);
        const char *leader = NULL;

        *ret = znodes_seen(cluster);
        migration_probe_external(cluster, out);
        MR_EACH (member, ensemble.members)
                if (member_leads(member->state))
                        leader = member->key;
        if (!leader)
                return "ZooKeeper has no leader";
        MrProbe *probe = migration_probe_zookeeper(cluster, PROBE, out);
        mr_strings_add(arena, &probe->nodes, mr_arena_strdup(arena, leader));
        mr_strings_add(arena, &probe->also, ret->controller);
        mr_strings_add(arena, &probe->also, ret->epoch);
        mr_strings_add(arena, &probe->also, ret->progress);
        if (ret->error)
                return mr_arena_strf(arena, "ZooKeeper cannot be read: %s", ret->error);
        return ret->all.items ? NULL : "ZooKeeper is being read";
}

/* A field of a znode's JSON, or with NULL the whole. -1: it is missing. */
static int64_t number_in(Znodes znodes, const char *path, const char *field) {
        const char *text = MR_GET(znodes.all, path).data;
        _cleanup_(mr_tree_freep) MrTree *json = mr_json_parse(text);

        return field ? mr_tree_get_int(json, field, -1) : number_or(text, -1);
}

bool znodes_have_copy(const KafkaCluster *cluster) {
        Znodes znodes = znodes_seen(cluster);

        return !znodes.all.items || number_in(znodes, znodes.progress, "kraft_metadata_offset") > 0;
}

/* Controllers that cannot form a quorum will never report, so the user must decide. */
static const char *await_report(const KafkaCluster *cluster, MrDesired *out) {
        const char *why = "the controllers do not report where their log ends";
        size_t n = 0, n_running = 0;

        if (cluster->migration.phase != MIGRATION_REVERTING_BROKERS)
                return why;
        if (migration_lost_controllers(cluster))
                return NULL;
        for (size_t i = 0; i < cluster->n_nodes + cluster->n_leftovers; i++) {
                KafkaNode node =
                        i < cluster->n_nodes
                                ? cluster->nodes[i]
                                : kafka_leftover_node(&cluster->leftovers[i - cluster->n_nodes]);
                n += node.is_controller;
                n_running += node.is_controller && look_node_runs(cluster, &node);
        }
        return 2 * n_running > n ? why : migration_ask_to_go_back(cluster, why, out);
}

const char *znodes_await_copy(const KafkaCluster *cluster, MrDesired *out) {
        Znodes znodes;
        const char *waits = read_znodes(cluster, out, &znodes);
        int64_t offset = number_in(znodes, znodes.progress, "kraft_metadata_offset"),
                end = mr_number_or(cluster->quorum->high_watermark, -1);

        if (waits)
                return waits;
        if (!znodes_have_copy(cluster) && cluster->migration.phase == MIGRATION_REVERTING_BROKERS)
                return NULL;
        if (!znodes_have_copy(cluster))
                return migration_await_registrations(cluster, out)
                               ?: "the active controller is copying the metadata; if this lasts, "
                                  "read its log";
        if (end < 0)
                return await_report(cluster, out);
        return end - offset > LAG_MAX ? "ZooKeeper lacks the latest metadata; if this lasts, "
                                        "restart the active controller"
                                      : NULL;
}

const char *znodes_await_election(const KafkaCluster *cluster) {
        Znodes znodes = znodes_seen(cluster);

        return MR_FIND(znodes.all, znodes.controller)
                       ? NULL
                       : "the brokers have not elected a controller yet";
}

/* NULL deletes it. Either fails if the znode has changed since the view. */
static const char *write_znode(Znodes znodes, const char *path, const char *data, MrParts *parts) {
        MrTree *wanted = data ? mr_parts_own(parts, mr_tree_new_map()) : NULL;
        MrEntity entity = {
                .kind = "Znode",
                .name = path,
                .found = mr_parts_own(parts, mr_tree_copy(MR_GET(znodes.all, path).entity)),
                .wanted = wanted,
                .reason = "the controllers of a migration are gone",
                .probe = PROBE,
                .is_of_procedure = true,
        };

        if (wanted)
                mr_tree_set_string(wanted, "data", data);
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
        return "ZooKeeper is being handed back to the brokers";
}

const char *znodes_reset(const KafkaCluster *cluster, MrDesired *out) {
        Znodes znodes;
        const char *waits = read_znodes(cluster, out, &znodes);
        int64_t claimed = number_in(znodes, znodes.controller, "kraftControllerEpoch"),
                written = number_in(znodes, znodes.progress, "kraft_controller_epoch"),
                last = claimed > written ? claimed : written;

        if (waits)
                return waits;
        /* Brokers ignore a controller with a lower epoch than they have seen (KAFKA-20488). */
        if (claimed >= 0 && last < INT32_MAX && number_in(znodes, znodes.epoch, NULL) <= last)
                return write_znode(znodes, znodes.epoch, kafka_id_text(cluster, last + 1),
                                   out->parts);
        if (claimed >= 0)
                return write_znode(znodes, znodes.controller, NULL, out->parts);
        /* The next migration would skip the copy, and overwrite ZooKeeper with an empty log. */
        return MR_FIND(znodes.all, znodes.progress)
                       ? write_znode(znodes, znodes.progress, NULL, out->parts)
                       : NULL;
}
