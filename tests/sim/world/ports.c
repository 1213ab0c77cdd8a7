#include "ports.h"

#include "messages/objects.h"

/* The port that JMX or an agent opens for this option, or 0. */
static int port_of_option(const MrTree *option) {
        const char *text = mr_tree_string(option);

        return strstr(text, ".jar=") || strstr(text, "jmxremote.port=")
                       ? atoi(strchr(text, '=') + 1)
                       : 0;
}

const char *sim_ports_refusal(const Sim *sim, const MrTree *object) {
        const MrTree *taken = sim->kafka ? sim->kafka->taken_ports : NULL;
        const char *why = NULL;

        if (!taken)
                return NULL;
        MR_TREE_EACH_IN (port, object, "ready_ports")
                why = why ?: mr_tree_get_string(taken, NUMBER_KEY(mr_tree_int(port, 0)));
        MR_TREE_EACH_IN (option, object, "jvm_options")
                why = why ?: mr_tree_get_string(taken, NUMBER_KEY(port_of_option(option)));
        MR_TREE_EACH (port, mr_tree_find(object, "spec.ports", false))
                why = why
                              ?: mr_tree_get_string(
                                         taken, NUMBER_KEY(mr_tree_get_int(port, "nodePort", 0)));
        return why;
}

void sim_ports_take(Sim *sim, int64_t port) {
        _cleanup_free_ char *why = mr_strf("port %" PRId64 " is taken", port);
        SimKafka *kafka = sim->kafka;
        const MrTree *services = kafka->kubernetes ? objects_of(kafka, "Service") : NULL;

        kafka->taken_ports = kafka->taken_ports ?: mr_tree_new_map();
        mr_tree_set_string(kafka->taken_ports, NUMBER_KEY(port), why);
        model_fault(kafka, "%s", why);
        for (size_t i = mr_tree_size(services); i-- > 0;)
                if (sim_ports_refusal(sim, mr_tree_at(services, i)))
                        object_delete(kafka, "Service", mr_tree_key(services, i));
}

void sim_ports_free(Sim *sim) {
        sim->kafka->taken_ports = mr_tree_free(sim->kafka->taken_ports);
        model_changed(sim->kafka, "all ports are free");
}

void sim_ports_observe(const Sim *sim, const struct SimMachine *machine, MrTree *host) {
        if (!sim->kafka)
                return;
        MrTree *listening = mr_tree_need_map(host, "listening");

        for (size_t i = 0; i < mr_tree_size(sim->kafka->taken_ports); i++)
                mr_tree_set_bool(listening, mr_tree_key(sim->kafka->taken_ports, i), true);
        for (size_t i = 0; i < sim->n_nodes; i++) {
                if (sim->nodes[i]->machine != machine || sim->nodes[i]->state != SIM_RUNNING)
                        continue;
                MR_TREE_EACH_IN (port, sim->nodes[i]->running, "ready_ports")
                        mr_tree_set_bool(listening, NUMBER_KEY(mr_tree_int(port, 0)), true);
                MR_TREE_EACH_IN (option, sim->nodes[i]->running, "jvm_options")
                        if (port_of_option(option) > 0)
                                mr_tree_set_bool(listening, NUMBER_KEY(port_of_option(option)),
                                                 true);
        }
}
