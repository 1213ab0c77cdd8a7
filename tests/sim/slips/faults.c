/* What happens to a cluster without its user. The table at the end lists the steps. */

#include "sim/world/messages/mounts.h"
#include "sim/world/messages/objects.h"
#include "sim/world/messages/origins.h"
#include "sim/world/messages/rights.h"
#include "slips.h"

static void down(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_take_down(slip->sim, node, true);
}

static void kill_node(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_take_down(slip->sim, node, false);
}

static void crash(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_take_down(slip->sim, node, false);
        sim_kafka_calm(slip->sim, SLIP_CALM_SEC, SLIP_PATIENCE_SEC);
        sim_kafka_heal(slip->sim, node);
}

static void wipe(Slip *slip, const char *node, char *rest _unused_) {
        SimDisk *disk;

        sim_kafka_take_down(slip->sim, node, false);
        for (size_t i = 0; (disk = sim_kafka_disk(slip->sim, node, i)); i++)
                sim_kafka_wipe(slip->sim, disk);
        sim_kafka_heal(slip->sim, node);
}

static void unmount(Slip *slip, const char *node, char *rest _unused_) {
        sim_mounts_remove(slip->sim, node);
}

static void expect_majority(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        for (int i = 0; i < slip_patience_sec(sim) && !sim_mounts_cluster_serves(sim); i++)
                sim_run(sim, SIM_SEC);
        if (!sim_mounts_cluster_serves(sim))
                sim_violated(sim, "Progress: two intact nodes of three do not serve");
}

/* The last one, because the first has the metadata. */
static SimDisk *last_disk(Sim *sim, const char *node) {
        return sim_kafka_disk(sim, node, 1) ?: sim_kafka_disk(sim, node, 0);
}

static void offline(Slip *slip, const char *node, char *rest _unused_) {
        SimDisk *disk = last_disk(slip->sim, node);

        if (disk)
                disk->is_offline = true;
}

static void fill(Slip *slip, const char *node, char *rest _unused_) {
        SimDisk *disk = last_disk(slip->sim, node);

        if (disk)
                disk->foreign_bytes = disk->size;
        slip->sim->kafka->n_changes++;
}

static void terminate(Slip *slip, const char *node, char *rest _unused_) {
        const SimDisk *disk = last_disk(slip->sim, node);

        if (disk)
                sim_kubernetes_delete_claim(slip->sim, disk->name);
}

static void prune(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_kubernetes_prune(slip->sim);
}

static void restart_daemon(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_crash(slip->sim);
}

static void stop_daemon(Slip *slip, const char *seconds, char *rest _unused_) {
        sim_stop(slip->sim);
        sim_run(slip->sim, (uint64_t) atoi(seconds) * SIM_SEC);
        sim_start(slip->sim);
}

static void heal(Slip *slip, const char *node, char *rest _unused_) {
        if (node)
                return sim_kafka_heal(slip->sim, node);
        SIM_EACH (process, slip->sim->kafka->processes)
                sim_kafka_heal(slip->sim, process->name);
}

static void make_stale(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_make_stale(slip->sim, node);
}

static void expire(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_expire(slip->sim, node);
}

static void freeze(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_freeze(slip->sim, node);
}

static void lose_files(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_lose_files(slip->sim, node);
}

static void make_stuck(Slip *slip, const char *node, char *rest _unused_) {
        sim_kafka_make_stuck(slip->sim, node);
}

static void misname(Slip *slip, const char *node, char *other) {
        sim_kafka_misname(slip->sim, node, other);
}

static void close_files(Slip *slip, const char *node, char *rest _unused_) {
        sim_hosts_lock_out(slip->sim, node, "its files", true);
}

static void take_claim(Slip *slip, const char *node, char *rest _unused_) {
        sim_hosts_lock_out(slip->sim, node, "the top folder of its claim", true);
}

static void take_data(Slip *slip, const char *node, char *rest _unused_) {
        sim_hosts_lock_out(slip->sim, node, "its logs", false);
}

/* The new daemon has another launcher, and generates the same otherwise. */
static void upgrade(Slip *slip, const char *image, char *rest _unused_) {
        Sim *sim = slip->sim;

        sim_stop(sim);
        if (store_remember(sim->store, "version", "0.0.1+earlier", NULL) < 0)
                abort();
        if (sim->kafka->kubernetes)
                sim_kubernetes_set_launcher(sim, image ?: "example.com/millrace:99.0.0");
        sim_start(sim);
}

static void lose_right(Slip *slip, const char *kind, char *ns) {
        sim_kubernetes_lose_right(slip->sim, kind, ns ?: "default");
}

static void regain_rights(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_kubernetes_regain_rights(slip->sim);
}

static void set_release(Slip *slip, const char *minor, char *rest _unused_) {
        sim_kubernetes_set_release(slip->sim, minor);
}

/* --- neighbours */

static void mirror(Slip *slip, const char *node, char *rest _unused_) {
        const uint64_t fault_usec = slip->sim->kafka->fault_usec;

        sim_kubernetes_add_neighbour(slip->sim, "mirror", node);
        slip->sim->kafka->fault_usec = fault_usec; /* it harms nothing by itself */
}

static void full_quota(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "full-quota", node);
}

static void sidecar(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "sidecar", node);
}

static void gate(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "gate", node);
}

static void quota(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "quota", node);
}

static void webhook(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "webhook", node);
}

static void throttle(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "throttle", node);
}

static void router(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_add_neighbour(slip->sim, "router", node);
}

/* It harms no replica that is in sync, so it excuses no outage as a fault would. */
static void noise(Slip *slip, const char *node, char *rest _unused_) {
        const uint64_t fault_usec = slip->sim->kafka->fault_usec;

        sim_kubernetes_add_neighbour(slip->sim, "noise", node);
        slip->sim->kafka->fault_usec = fault_usec;
}

/* It harms no process, so it excuses no outage as a fault would. */
static void restart_kubelet(Slip *slip, const char *node, char *seconds) {
        kubernetes_restart_kubelet(slip->sim->kafka, mr_streq(node, "all") ? NULL : node,
                                   atoi(seconds ?: "5"));
}

static void evict(Slip *slip, const char *node, char *rest _unused_) {
        sim_kubernetes_drain(slip->sim, node);
}

static void expect_evicted(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        for (int i = 0; i < slip_patience_sec(sim) && sim_kubernetes_held_drain(sim); i++)
                sim_run(sim, SIM_SEC);
        if (sim_kubernetes_held_drain(sim))
                sim_violated(sim, "Progress: the drain of %s does not end",
                             sim_kubernetes_held_drain(sim));
}

static void vanish(Slip *slip, const char *node, char *rest _unused_) {
        sim_origin_vanish(slip->sim, node);
}

static void elect(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_kafka_prefer_leaders(slip->sim);
}

/* The producer writes to it at once. */
static void create_topic(Slip *slip, const char *name, char *factor) {
        SimKafka *kafka = slip->sim->kafka;
        SimCluster *cluster = kafka->clusters.items[kafka->clusters.n - 1];

        if (cluster->leader && !sim_kafka_partition(slip->sim, name, 0))
                (void) sim_topic_create(kafka, cluster, name, 1, atoi(factor ?: "1"));
}

const SlipStep slip_faults[] = {
        {"down", down},       /* NODE: it stops, and cannot start */
        {"kill", kill_node},  /* NODE: the same without a clean shutdown */
        {"crash", crash},     /* NODE: it is killed, and returns when its session is over */
        {"heal", heal},       /* NODE, or without one all nodes */
        {"wipe", wipe},       /* NODE: it is killed, and its disks lose their data */
        {"unmount", unmount}, /* NODE: on hosts, it stops and lacks its disks until healed */
        {"expect-majority", expect_majority}, /* the cluster serves although a node is down */
        {"offline", offline},                 /* NODE: a disk fails, and keeps its data */
        {"fill", fill},                       /* NODE: a disk is full */
        {"lose-files", lose_files},           /* NODE: its disks lose their data while it runs */
        {"freeze", freeze},                   /* NODE: it runs, and answers nobody */
        {"stuck", make_stuck},                /* NODE: no follower can fetch from its process */
        {"misname", misname},      /* NODE OTHER: its process presents the other's certificate */
        {"stale", make_stale},     /* NODE: its metadata stays as it is */
        {"expire", expire},        /* NODE: the same, and it loses its session */
        {"chmod", close_files},    /* NODE: on hosts, its user cannot read its files */
        {"chown", take_claim},     /* NODE: the top folder of its claim belongs to root */
        {"chown-data", take_data}, /* NODE: so does all below it, until the node is healed */
        {"terminate", terminate},  /* NODE: another client of Kubernetes deletes a claim */
        {"prune", prune},          /* Argo CD prunes */
        {"daemon", restart_daemon},
        {"upgrade", upgrade},        /* [IMAGE]: of millrace. No machine can pull …/missing:… */
        {"kubernetes", set_release}, /* MINOR: it begins with 34 */
        {"no-daemon", stop_daemon},  /* SECONDS */
        {"evict", evict},            /* NODE: kubectl drain begins on its machine */
        {"expect-evicted", expect_evicted}, /* all drains end */
        {"elect", elect},                   /* Kafka elects the preferred leaders */
        {"vanish", vanish},                 /* NODE: the unit that it was adopted from is removed */
        {"create-topic", create_topic}, /* NAME REPLICAS: by a client, first on the highest id */
        {"kubelet", restart_kubelet},   /* NODE or all [SECONDS until its probes pass again] */
        {"sidecar", sidecar}, /* [NODE], as the rest: see sim_kubernetes_add_neighbour() */
        {"gate", gate},
        {"quota", quota},
        {"full-quota", full_quota},
        {"mirror", mirror},
        {"webhook", webhook},
        {"throttle", throttle},
        {"router", router},
        {"lose-right", lose_right}, /* KIND [NAMESPACE]: the daemon may not list it there */
        {"regain-rights", regain_rights},
        {"noise", noise},
        {},
};
