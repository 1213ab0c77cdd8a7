/* A new client knows the bootstrap addresses of the status, and then those that brokers advertise.
 * A name that the simulated network lacks is the user's own, and leads to whoever advertises it. */

#include <ctype.h>

#include "objects.h"
#include "rights.h"
#include "sim/world/machines.h"

#define DOMAIN ".default.svc"

/* --- names */

static bool is_host_of(Sim *sim, const char *host, const SimProcess *process) {
        const SimNode *node = sim_node(sim, process->name);
        _cleanup_free_ char *name = mr_strndup(host, strcspn(host, "."));

        if (mr_streq(host, "localhost"))
                return sim->n_machines <= 1;
        return name[0] != 'h' || !isdigit((unsigned char) name[1]) ||
               mr_streq(name, node && node->machine ? node->machine->name : "h1");
}

static bool is_endpoint(const MrTree *service, const MrTree *pod) {
        const MrTree *spec = mr_tree_get(service, "spec"),
                     *selector = mr_tree_get(spec, "selector"),
                     *labels = mr_tree_find(pod, "metadata.labels", false);

        MR_TREE_EACH (value, selector)
                if (!mr_tree_equal(value, mr_tree_get(labels, mr_tree_key(selector, value_at))))
                        return false;
        return selector && (mr_tree_get_bool(spec, "publishNotReadyAddresses", false) ||
                            mr_streq(mr_tree_string(mr_tree_find(
                                             pod, "status.conditions[Ready].status", false)),
                                     "True"));
}

/* The host of a Route, SERVICE.default.svc, or POD.SERVICE.default.svc, or an alias */
static bool is_name_of_pod(const SimKafka *kafka, const char *host, const SimProcess *process) {
        const MrTree *pod = pod_of(kafka, process->name);

        if (mr_ends_with(host, ROUTER_DOMAIN))
                return is_endpoint(mr_tree_get(objects_of(kafka, "Service"),
                                               routers_service(kafka, host) ?: ""),
                                   pod);
        if (!strstr(host, DOMAIN))
                return true;
        _cleanup_free_ char *names = mr_strndup(host, (size_t) (strstr(host, DOMAIN) - host));
        char *service = names;
        const char *own = strchr(names, '.') ? strsep(&service, ".") : NULL;

        if (own && aliases_resolve(kafka, own, service))
                return is_endpoint(aliases_resolve(kafka, own, service), pod);
        return (!own || mr_streq(own, object_name(pod))) &&
               is_endpoint(mr_tree_get(objects_of(kafka, "Service"), service), pod);
}

bool address_leads_to(const SimKafka *kafka, const char *address, const SimProcess *process) {
        _cleanup_free_ char *host = mr_strndup(address, strcspn(address, ":"));

        return kafka->kubernetes ? is_name_of_pod(kafka, host, process)
                                 : is_host_of(kafka->sim, host, process);
}

/* --- connections */

static bool is_found(const SimKafka *kafka, const SimProcess *process) {
        _cleanup_free_ char *list =
                mr_strdup(mr_tree_get_string(process->file, "advertised.listeners"));

        for (char *rest = list, *item; (item = strsep(&rest, ","));)
                if (!address_leads_to(kafka, strstr(item, "://") + strlen("://"), process))
                        return false;
        return true;
}

static bool can_bootstrap(const SimKafka *kafka, const SimCluster *cluster, const char *servers) {
        _cleanup_free_ char *list = mr_strdup(servers);

        for (char *rest = list, *address; (address = strsep(&rest, ","));)
                SIM_EACH (broker, cluster->brokers)
                        if (broker_process(cluster, broker->id) &&
                            address_leads_to(kafka, address, broker->process) &&
                            (kafka->kubernetes || process_listens(broker->process, address)))
                                return true;
        return false;
}

/* A user who is warned of an own certificate has clients that verify no names. */
static const char *obstacle_of(const SimKafka *kafka, const SimPartition *partition,
                               const MrTree *status) {
        const SimAssignment *a = &partition->assignment;
        const SimProcess *leader = broker_process(partition->topic->cluster, a->leader);

        if (!leader || !log_of_leader(partition))
                return "has no leader";
        if (!is_found(kafka, leader))
                return "has a leader whose advertised address leads elsewhere";
        if (leader->fails_clients ||
            (leader->has_bad_listener && !mr_tree_element(mr_tree_get(status, "conditions"),
                                                          "reason", "ListenerCertificateNames")))
                return "has a leader whose certificate lacks its advertised name";
        return partition_count_copies(partition) < a->isr.n ||
                               partition_service(partition) < SIM_SERVES_WRITES
                       ? "takes no writes"
                       : NULL;
}

static const SimCluster *cluster_of_clients(const SimKafka *kafka) {
        const SimCluster *cluster = kafka->clusters.items[kafka->clusters.n - 1];

        SIM_EACH (other, kafka->clusters)
                if (mr_streq(other->owner, "c") &&
                    (other->leader || !mr_streq(cluster->owner, "c")))
                        cluster = other;
        return cluster;
}

MrTree *sim_clients_served(const Sim *sim, const MrTree *status) {
        const SimKafka *kafka = sim->kafka;
        const SimCluster *cluster = cluster_of_clients(kafka);
        bool is_reached = tree_count(status, "listeners") == 0;
        MrTree *served = mr_tree_new_list();

        /* While a listener waits for a new address, its clients keep the former one. */
        MR_TREE_EACH_IN (listener, status, "listeners") {
                const char *servers = mr_tree_get_string(listener, "bootstrapServers");
                is_reached |= mr_is_empty(servers) || can_bootstrap(kafka, cluster, servers);
        }
        PARTITION_EACH (partition, cluster) {
                _cleanup_free_ char *name =
                        mr_strf("%s-%d", partition->topic->name, partition->index);
                if (is_reached && !obstacle_of(kafka, partition, status))
                        mr_tree_append(served, mr_tree_new_string(name));
        }
        return served;
}

char *sim_clients_obstacle(const Sim *sim, const MrTree *status) {
        const SimKafka *kafka = sim->kafka;
        const SimCluster *cluster = cluster_of_clients(kafka);

        MR_TREE_EACH_IN (listener, status, "listeners")
                if (!can_bootstrap(kafka, cluster,
                                   mr_tree_get_string(listener, "bootstrapServers")))
                        return mr_strf("no broker is at the bootstrap address of %s",
                                       mr_tree_get_string(listener, "name"));
        PARTITION_EACH (partition, cluster) {
                const char *why = obstacle_of(kafka, partition, status);
                if (why)
                        return mr_strf("%s-%d %s", partition->topic->name, partition->index, why);
        }
        return NULL;
}

/* A listener for outside clients has a bootstrap Service of its own. */
static bool is_behind_bootstrap(const SimKafka *kafka, const SimProcess *process) {
        const MrTree *services = objects_of(kafka, "Service"),
                     *service = mr_tree_get(services, "c-kafka-plain-bootstrap")
                                        ?: mr_tree_get(services, "c-kafka-bootstrap");
        const char *own = strstr(mr_tree_get_string(process->file, "listeners"), "PLAIN-");
        /* A listener keeps the number in its name when its port changes. */
        const int number = atoi(strchr(strstr(own, "://") + strlen("://"), ':') + 1);

        MR_TREE_EACH (port, mr_tree_find(service, "spec.ports", false))
                if (mr_tree_get_int(port, "port", 0) == number)
                        return is_endpoint(service, pod_of(kafka, process->name));
        return false;
}

char *clients_outage(Sim *sim) {
        const SimKafka *kafka = sim->kafka;

        SIM_EACH (former, kafka->processes) {
                const SimProcess *process = process_find(kafka, former->name);
                if (!process)
                        return mr_strf("%s does not run", former->name);
                if (kafka->kubernetes && process->is_broker && !is_behind_bootstrap(kafka, process))
                        return mr_strf("%s is no ready endpoint for new clients", process->name);
        }
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        mr_tree_remove(status, "listeners");
        return sim_clients_obstacle(sim, status);
}
