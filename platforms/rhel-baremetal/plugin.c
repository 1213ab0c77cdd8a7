/* The platform of plain systemd hosts: millrace-hostd does what needs root, this side talks to it
 * over D-Bus. */

#include "plugin.h"
#include "rhel-baremetal/fleet/fleet.h"
#include "rhel-baremetal/fleet/signer.h"
#include "rhel-baremetal/lower/lower.h"

struct MrPlatform {
        Fleet *fleet;
        Signer *signer;
};

static int rhel_open(const MrPlatformOps *ops _unused_, const MrPlatformArgs *args,
                     MrPlatform **ret, MrError *err) {
        Fleet *fleet = fleet_new(args);
        Signer *signer;

        int r = signer_new(args->event, fleet, &signer);
        if (r < 0) {
                fleet_free(fleet);
                return mr_fail_errno(err, -r, NULL, "cannot add an event source");
        }
        *ret = mr_new(MrPlatform, 1);
        **ret = (MrPlatform){fleet, signer};
        return 0;
}

static void rhel_close(MrPlatform *platform) {
        fleet_free(platform->fleet);
        signer_free(platform->signer);
        free(platform);
}

static void rhel_set_machines(MrPlatform *platform, const MrTree *documents) {
        fleet_set_machines(platform->fleet, documents);
}

static void rhel_refresh(MrPlatform *platform) {
        fleet_refresh(platform->fleet);
}

static int rhel_observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err) {
        return fleet_observe(platform->fleet, done, userdata, err);
}

static int rhel_apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                      void *userdata, MrError *err) {
        return fleet_apply(platform->fleet, actions, n, done, userdata, err);
}

static int rhel_logs(MrPlatform *platform, const MrTree *request, MrAnswered done, void *userdata,
                     MrError *err) {
        return fleet_logs(platform->fleet, request, done, userdata, err);
}

static int rhel_inspect(MrPlatform *platform, const char *machine, MrAnswered done, void *userdata,
                        MrError *err) {
        return fleet_inspect(platform->fleet, machine, done, userdata, err);
}

static void rhel_inhibit(MrPlatform *platform, const char *machine, const char *why,
                         bool needs_daemon) {
        fleet_inhibit(platform->fleet, machine, why, needs_daemon);
}

static int rhel_store_copy(MrPlatform *platform, const char *machine, const MrTree *part,
                           MrAnswered done, void *userdata, MrError *err) {
        return fleet_store_copy(platform->fleet, machine, part, done, userdata, err);
}

static void rhel_sign(MrPlatform *platform, const MrSignRequest *request, MrSigned done,
                      void *userdata) {
        signer_add(platform->signer, request, done, userdata);
}

static const MrIgnored ignored[] = {
        MR_IGNORED_COMPANION,
        {MR_POD, "hosts run units, and neither pods nor containers"},
        {MR_SERVICE, "clients reach the nodes of a host directly"},
        {MR_METADATA, "objects on hosts have no labels or annotations"},
        {MR_BUDGET, "nodes of hosts stop one at a time"},
        {MR_PROBE,
         "systemd restarts a node that exits, and readiness comes from the cluster itself"},
        {MR_CHOICE,
         "a storage class of a host is one directory, and there is nothing to choose from"},
        {MR_CLASS, "storage classes of a host are in its hostd.yaml"},
        {},
};

static const MrExcept except[] = {
        {"clusterSecurity", false, "connections between nodes always use mutual TLS"},
        {},
};

static const MrPlatformOps rhel_ops = {
        .struct_size = sizeof(MrPlatformOps),
        .ignored = ignored,
        .except = except,
        .lower = rhel_lower,
        .open = rhel_open,
        .close = rhel_close,
        .observe = rhel_observe,
        .refresh = rhel_refresh,
        .apply = rhel_apply,
        .set_machines = rhel_set_machines,
        .inhibit = rhel_inhibit,
        .logs = rhel_logs,
        .inspect = rhel_inspect,
        .store_copy = rhel_store_copy,
        .sign = rhel_sign,
};

_public_
const MrPlugin mr_plugin = {
        MR_PLUGIN_HEADER,
        .name = "rhel-baremetal",
        .doc = "Plain systemd hosts: units, files and claims, through millrace-hostd.",
        .platform = &rhel_ops,
};
