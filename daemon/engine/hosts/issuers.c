/* Only the issuers of the control host sign, and they are not part of a standby's copy. So a
 * missing one is reported before a node or a user needs it. */

#include "internal/observed.h"
#include "private.h"
#include "sdk/issuer-profile.h"
#include "sdk/issuer.h"

/* The issuers of a host that does not answer are unknown. */
static bool lacks(const Hosts *hosts, const char *name, const char *ns, const char *issuer) {
        const MrTree *facts = mr_tree_get(observer_machines(hosts->observer), name),
                     *entry = mr_tree_get(facts_read_machine(facts).issuers, issuer),
                     *allowed = mr_tree_get(entry, MR_ISSUER_NAMESPACES);
        MrMachine machine = mr_machine_read(facts);

        return machine.is_seen && !machine.offline && !machine.is_late &&
               (machine.is_local || standby_exists(hosts->standbys, name)) &&
               (!entry || (allowed && !mr_tree_has_string(allowed, ns)));
}

static void warn(const Hosts *hosts, const char *ns, const char *issuer, MrManifests *wanted) {
        const MrTree *machines = observer_machines(hosts->observer);

        for (size_t i = 0; i < mr_tree_size(machines); i++) {
                const char *name = mr_tree_key(machines, i);
                bool is_local = observer_machine(hosts->observer, name).is_local;
                if (lacks(hosts, name, ns, issuer))
                        mr_manifests_warn(
                                wanted, "IssuerMissing",
                                "the %s %s lacks the issuer %s for namespace %s, so %s, and nodes "
                                "or users that need a new one wait; add it to hostd.yaml there, "
                                "and restart millrace-hostd",
                                is_local ? "control host" : "standby", name, issuer, ns,
                                is_local ? "it gets no certificates"
                                         : "it gets no certificates after a promotion");
        }
}

void hosts_check_issuers(Hosts *hosts, Tracked *tracked, const Desire *desire) {
        if (!observer_machines(hosts->observer))
                return;
        _cleanup_(mr_tree_freep) MrTree *before = TRACKED_STATE(tracked->hosts)->issuers;
        MrTree *used = tracked->hosts->issuers = mr_tree_new_map();

        PART_EACH (part, desire->parts, MR_PART_CERTIFICATE) {
                const MrIssuer *issuer = mr_parts_issuer(desire->parts, part->certificate.name);
                if (issuer)
                        mr_tree_set_bool(used, issuer->name, true);
        }
        for (size_t i = 0; i < mr_tree_size(used); i++)
                warn(hosts, tracked->ns, mr_tree_key(used, i), desire->wanted);
        if (before ? mr_tree_equal(before, used) : mr_tree_size(used) == 0)
                return;
        TRACKED_EACH (host, cache_resources(hosts->cache))
                if (host->kind && host->kind->is_machine)
                        workqueue_add(host, 0, "the issuers of a cluster changed");
}

void hosts_report_issuers(const Hosts *hosts, const char *name, MrTree *status) {
        TRACKED_EACH (tracked, cache_resources(hosts->cache))
                for (size_t i = 0; tracked->hosts && i < mr_tree_size(tracked->hosts->issuers);
                     i++) {
                        const char *issuer = mr_tree_key(tracked->hosts->issuers, i);
                        if (!lacks(hosts, name, tracked->ns, issuer))
                                continue;
                        MrTree *missing = mr_tree_need_list(status, "missingIssuers");
                        if (!mr_tree_has_string(missing, issuer))
                                mr_tree_append(missing, mr_tree_new_string(issuer));
                }
}
