/* A Host without nodes takes the place of a lost one. Only its resource changes. */

#include "ctl/verbs/host/hosts.h"
#include "internal/spares.h"
#include "model/host-states.h"

static int spare_check(const MrTree *hosts, const char *name, const char *lost, MrError *err) {
        const MrTree *spare = mr_tree_get(hosts, name);
        const char *earlier = host_text(spare, "spec.replaces");

        if (mr_streq(name, lost))
                return mr_fail(err, MR_INVALID, NULL,
                               "that machine is %s itself; connect it again with 'millctl host "
                               "add', or name another",
                               lost);
        /* Two copies of a partition, or two votes, would share one host. */
        if (mr_tree_size(mr_tree_find(spare, "status.nodes", false)) > 0)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s has nodes; name a host without nodes, or a new machine as USER@HOST",
                        name);
        if (earlier && mr_tree_get(hosts, earlier))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s replaces %s already; name another host, or run 'millctl host "
                               "remove %s'",
                               name, earlier, earlier);
        if (mr_tree_find_bool(spare, "spec.drain", false) ||
            mr_tree_find_bool(spare, "spec.maintenance", false))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s may run no nodes; first run 'millctl host undrain %s'", name,
                               name);
        if (!host_state_is_ready(host_state(spare)))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is not ready; 'millctl get host %s -o yaml' says why", name,
                               name);
        return 0;
}

int spare_assign(Ctl *ctl, const MrTree *hosts, const char *name, const char *lost, MrError *err) {
        const MrTree *spare = mr_tree_get(hosts, name), *old = mr_tree_get(hosts, lost);
        const char *zone = ctl->options.zones ?: host_text(spare, "status.zone"),
                   *old_zone = host_text(old, "status.zone");
        _cleanup_(mr_tree_freep) MrTree *patch = mr_replacement_patch(spare, old, zone);

        int r = spare_check(hosts, name, lost, err);
        if (r >= 0)
                r = host_send(ctl, "PATCH", name, patch, ctl->options.dry_run, err);
        if (r >= 0 && zone && old_zone && !mr_streq(zone, old_zone))
                fprintf(ctl->errors,
                        "warning: the nodes go from zone %s to zone %s, which may have other "
                        "copies of their data\n",
                        old_zone, zone);
        if (r >= 0 && !ctl->options.dry_run)
                fprintf(ctl->out, "%s: replaces %s\n", name, lost);
        return r;
}
