/* Lists the software that the hosts offer, so that a client can propose a cluster that fits. */

#include "base/clock.h"
#include "private.h"

#define FRESH_USEC (10 * UINT64_C(1000000))

static void add_host(const MrTree *all, const char *name, MrTree *list) {
        for (size_t i = 0; i < mr_tree_size(all); i++) {
                MrDistribution one = mr_distribution_read(mr_tree_at(all, i));
                MrTree *item = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(item, "host", name);
                mr_tree_set_string(item, "software", one.software);
                mr_tree_set_string(item, "version", one.version);
                mr_tree_set_string(item, "state", one.state);
        }
}

int engine_list_distributions(Engine *engine, MrTree **ret, MrError *err) {
        const MrTree *machines = observer_machines(engine->observer);

        if (observer_seen(engine->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the hosts have not been observed yet; try again");
        /* Without a cluster, nothing else would notice a release that was installed since. */
        if (!observer_is_busy(engine->observer) &&
            now_usec() - observer_since_usec(engine->observer) >= FRESH_USEC) {
                observer_refresh(engine->observer);
                observer_want(engine->observer);
                workqueue_wake(engine->queue);
        }
        *ret = mr_tree_new_list();
        if (!machines)
                add_host(observer_environment(engine->observer)->host.distributions, NULL, *ret);
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                add_host(mr_machine_read(mr_tree_at(machines, i)).distributions,
                         mr_tree_key(machines, i), *ret);
        return 0;
}
