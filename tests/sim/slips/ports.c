/* Steps in which another program or Service holds a port. The table at the end lists them. */

#include <string.h>

#include "sim/world/ports.h"
#include "slips.h"

#define FIRST_PORT 32000
#define BOOTSTRAP_PORT 31000
#define WATCH_SEC 40

static void add_listener(Slip *slip, const char *first _unused_, char *rest _unused_) {
        _cleanup_free_ char *step = mr_strf(
                "set Kafka/c spec.kafka.listeners[1].name=\"outer\" "
                "spec.kafka.listeners[1].port=9094 spec.kafka.listeners[1].type=\"nodeport\" "
                "spec.kafka.listeners[1].tls=false spec.kafka.listeners[1].configuration="
                "{\"advertisedHostTemplate\":\"b{nodeId}.example.org\","
                "\"bootstrap\":{\"nodePort\":%d},\"brokers\":[{\"broker\":0,\"nodePort\":%d},"
                "{\"broker\":1,\"nodePort\":%d},{\"broker\":2,\"nodePort\":%d}]}",
                BOOTSTRAP_PORT, FIRST_PORT, FIRST_PORT + 1, FIRST_PORT + 2);

        slip_step(slip, step);
}

static void create(Slip *slip, const char *first _unused_, char *rest _unused_) {
        MR_TREE_EACH (document, slip->original)
                if (!mr_streq(mr_tree_get_string(document, "kind"), "Kafka"))
                        slip_apply(slip, document);
        add_listener(slip, NULL, NULL);
}

static void take(Slip *slip, const char *node, char *rest _unused_) {
        sim_ports_take(slip->sim,
                       node ? FIRST_PORT + atoi(strrchr(node, '-') + 1) : BOOTSTRAP_PORT);
}

static void take_number(Slip *slip, const char *port, char *rest _unused_) {
        sim_ports_take(slip->sim, atoi(port));
}

static bool names_port(const MrTree *status) {
        MR_TREE_EACH_IN (condition, status, "conditions")
                if (strstr(mr_tree_get_string(condition, "message") ?: "", " is taken"))
                        return true;
        return false;
}

static void check_status(void *userdata, const StoreEvent *event) {
        _cleanup_(mr_tree_freep) MrTree *resource = mr_json_parse(event->json);

        if (mr_streq(mr_tree_get_string(resource, "kind"), "Kafka") &&
            !names_port(mr_tree_get(resource, "status")))
                sim_violated(userdata, "Truth: a port is still taken, but the status says: %s",
                             mr_tree_string(mr_tree_find(resource,
                                                         "status.conditions[Ready].message", false))
                                     ?: "ready");
}

static bool await_status(Sim *sim, bool (*holds)(const MrTree *status), int seconds) {
        for (int i = 0; i < seconds && !sim->violation; i++) {
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
                if (holds(status))
                        return true;
                sim_run(sim, SIM_SEC);
        }
        return false;
}

static void expect_named(Slip *slip, const char *first _unused_, char *rest _unused_) {
        Sim *sim = slip->sim;

        if (!await_status(sim, names_port, slip_patience_sec(sim)))
                return sim_violated(sim, "Truth: the status does not say that a port is taken");
        StoreSubscription *subscription = store_subscribe(sim->store, check_status, sim);
        sim_run(sim, WATCH_SEC * SIM_SEC);
        store_unsubscribe(subscription);
}

static void check_founders(Sim *sim) {
        SIM_EACH (one, sim->kafka->disks)
                SIM_EACH (other, sim->kafka->disks)
                        if (one->founders && other->founders &&
                            mr_streq(one->cluster_id, other->cluster_id) &&
                            !mr_tree_equal(one->founders, other->founders))
                                sim_violated(sim, "%s and %s have different lists of founders",
                                             one->name, other->name);
}

static void free_ports(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_ports_free(slip->sim);
        if (!await_status(slip->sim, slip_is_ready, slip_patience_sec(slip->sim)))
                sim_violated(slip->sim,
                             "Progress: the ports are free, but the cluster is not ready");
        check_founders(slip->sim);
}

static void expect_leaders(Slip *slip, const char *topic, char *number) {
        const SimKafka *kafka = slip->sim->kafka;
        const SimPartition *partition;
        SimIds leaders = {};

        for (int i = 0; (partition = sim_kafka_partition(slip->sim, topic, i)); i++)
                if (partition->topic->cluster == kafka->clusters.items[kafka->clusters.n - 1])
                        sim_ids_add(&leaders, partition->assignment.replicas.items[0]);
        if (leaders.n != (size_t) atoi(number))
                sim_violated(slip->sim, "%zu brokers lead %s, not %s", leaders.n, topic, number);
}

const SlipStep slip_ports[] = {
        {"node-ports", add_listener},  /* a listener with a fixed port for each broker */
        {"create-with-ports", create}, /* a deleted cluster, with that listener */
        {"take-port", take}, /* [NODE]: its port on that listener, or else the bootstrap port */
        {"take-port-number", take_number},   /* PORT */
        {"expect-port-named", expect_named}, /* in each status, from the first one that names it */
        {"free-ports", free_ports},          /* the cluster must then get ready by itself */
        {"expect-leaders", expect_leaders}, /* TOPIC N: so many brokers are its preferred leaders */
        {},
};
