/* Puts the answer to Observe together. */

#include "abandoned.h"
#include "changes.h"
#include "host/common/artifacts.h"
#include "host/common/private-ports.h"
#include "host/hostd/adopt/adopt.h"
#include "host/hostd/brain.h"
#include "host/hostd/serial.h"
#include "private.h"
#include "sdk/str.h"
#include "silence.h"
#include "storage.h"

static void set_unit(const HostObserver *observer, MrTree *tree, const Instance *instance) {
        const HostUnitState *state = &instance->state;
        const HostNode *node = &instance->node;
        const char *cause = instance->unit ? host_causes_get(observer->causes, instance->name,
                                                             instance->unit, state)
                                           : NULL;
        _cleanup_free_ char *message = host_unit_state_message(state, instance->unit, cause);
        const char *name = host_unit_state_name(state, node->is_masked, node->properties != NULL);

        mr_tree_set_string(tree, "class", node->class_name);
        mr_tree_set_string(tree, "state", name);
        mr_tree_set_int(tree, "since", (int64_t) (state->since_usec / 1000000));
        mr_tree_set_int(tree, "started_usec", (int64_t) state->started_usec);
        mr_tree_set_string(tree, "message", node->message ? node->message : message);
        mr_tree_set_int(tree, "restarts", state->restarts);
        mr_tree_set_int(tree, "pid", state->pid);
        if (instance->unit)
                mr_tree_set_int(tree, "killed",
                                host_causes_killed(observer->causes, instance->unit, state));
}

static void set_instance(const HostObserver *observer, MrTree *instances, Instance *instance) {
        const MrTree *faults = mr_tree_get(mr_tree_get(observer->look, "faults"), instance->name);
        MrTree *tree = mr_tree_need_map(instances, instance->name);
        HostNode *node = &instance->node;
        MrTree *running = NULL;

        set_unit(observer, tree, instance);
        if (faults)
                mr_tree_set(tree, "start_faults", mr_tree_copy(faults));
        /* systemd neither reads nor enables a masked unit. */
        bool is_unread = instance->state.is_outdated && !node->is_masked &&
                         !host_known_is_all_outdated(observer->known);
        mr_tree_set_bool(tree, "enabled", node->is_enabled || node->is_masked);
        mr_tree_set_string(tree, "dropin",
                           node->dropin == HOST_DROPIN_INTACT && is_unread
                                   ? "unread"
                                   : host_dropin_name(node->dropin));
        mr_tree_set(tree, "files", node->files ? TAKE(node->files) : mr_tree_new_map());
        mr_tree_set(tree, "unit", TAKE(node->properties));
        /* The runtime copy is stale once the process has exited. */
        if (instance->state.pid > 0)
                running = host_node_running(observer->root, observer->digests, node->class_name,
                                            instance->name);
        mr_tree_set(tree, "running", running);
        host_abandoned_hide_process(observer->root, instance->unit, &instance->state, instances,
                                    instance->name);
}

/* Includes masked units that still run, because they must not be changed either. */
static MrTree *masked_list(const Observation *o) {
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < o->n; i++)
                if (o->instances[i]->node.is_masked)
                        mr_tree_append(list, mr_tree_new_string(o->instances[i]->name));
        return list;
}

MrTree *host_answer_make(Observation *o) {
        const char *root = o->observer->root;
        const MrTree *look = o->observer->look;
        MrTree *answer = mr_tree_new_map();
        MrTree *host = mr_tree_set(answer, "host", mr_tree_copy(mr_tree_get(look, "host"))),
               *claims = mr_tree_set(answer, "claims", mr_tree_copy(mr_tree_get(look, "claims")));
        mr_tree_set_int(answer, "version", HOST_PROTOCOL);
        mr_tree_set_int(answer, "accepts", HOST_PROTOCOL);
        host_brain_observe(root, answer);
        for (size_t i = 0; i < o->n; i++)
                host_storage_remember(root, o->instances[i]->name, o->instances[i]->node.markers,
                                      claims, mr_tree_size(mr_tree_get(host, "problems")) == 0);
        MrTree *instances = mr_tree_need_map(answer, "instances");
        for (size_t i = 0; i < o->n; i++)
                set_instance(o->observer, instances, o->instances[i]);
        host_silence_report(o->observer->disks, answer);
        mr_tree_free(o->observer->removals);
        o->observer->removals = host_abandoned_hide_claims(root, o->observer->disks, answer);
        host_serial_observe(root, mr_tree_get(answer, "brain"), host);
        host_changes_observe(root, o->config, instances, mr_tree_get(look, "javas"), host);
        mr_tree_set(host, "artifacts", host_artifacts_observe(root, o->fetching));
        mr_tree_set(host, "private_ports", host_private_ports_observe(root));
        mr_tree_set(host, "masked", masked_list(o));
        host_growth_follow(o->observer->growth, mr_tree_get(look, "samples"));
        mr_tree_set(host, "filling", host_growth_tree(o->observer->growth));
        host_origins_observe(o->observer->bus, root, mr_tree_get(look, "javas"), answer);
        return answer;
}
