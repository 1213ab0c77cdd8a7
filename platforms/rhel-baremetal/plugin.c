/* The platform of plain systemd hosts: millrace-hostd does what needs root, this side talks to it
 * over D-Bus. */

#include "plugin.h"
#include "batch.h"
#include "link.h"
#include "lower.h"

struct MrPlatform {
        Link *link;
        MrChanged changed;
        void *userdata;
        /* The pending observation. */
        MrObserved observed;
        void *observed_userdata;
};

static void on_changed(void *userdata) {
        MrPlatform *platform = userdata;

        platform->changed(platform->userdata, NULL, NULL);
}

static void on_observed(void *userdata, int r, const MrError *failure, MrTree *take_observed) {
        MrPlatform *platform = userdata;
        MrObservation observation = {};
        _cleanup_error_ MrError err = {};

        if (r >= 0) {
                r = observation_of_host(take_observed, &observation, &err);
                failure = &err;
        }
        platform->observed(platform->observed_userdata, r, failure, r < 0 ? NULL : &observation);
}

static int rhel_observe(MrPlatform *platform, MrObserved done, void *userdata, MrError *err) {
        int r = link_observe(platform->link, on_observed, platform, err);
        if (r < 0)
                return r;
        platform->observed = done;
        platform->observed_userdata = userdata;
        return 0;
}

static int rhel_apply(MrPlatform *platform, const MrAction *actions, size_t n, MrApplied done,
                      void *userdata, MrError *err) {
        return link_apply(platform->link, actions, n, done, userdata, err);
}

static int rhel_open(const MrPlatformOps *ops _unused_, const MrPlatformArgs *args,
                     MrPlatform **ret, MrError *err _unused_) {
        MrPlatform *platform = mr_new(MrPlatform, 1);

        platform->link = link_new(args->event, args->config, NULL, on_changed, platform);
        platform->changed = args->changed;
        platform->userdata = args->userdata;
        *ret = platform;
        return 0;
}

static void rhel_close(MrPlatform *platform) {
        link_free(platform->link);
        free(platform);
}

static const MrIgnored ignored[] = {
        MR_IGNORED_COMPANION,
        {MR_POD, "hosts run units, and neither pods nor containers"},
        {MR_SERVICE, "clients reach the nodes of a host directly"},
        {MR_METADATA, "what is made on hosts carries no labels or annotations"},
        {MR_BUDGET, "nodes of hosts stop one at a time"},
        {MR_PROBE, "systemd restarts what ended, and a node is ready when the cluster says so"},
        {MR_CHOICE,
         "a storage class of a host is one directory, and there is nothing to choose from"},
        {MR_CLASS, "storage classes of a host are in its hostd.yaml"},
        {},
};

static const MrExcept except[] = {
        {"clusterSecurity", false,
         "links between nodes always have TLS and certificates, so there is nothing to tell"},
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
        .apply = rhel_apply,
};

_public_
const MrPlugin mr_plugin = {
        MR_PLUGIN_HEADER,
        .name = "rhel-baremetal",
        .doc = "Plain systemd hosts: units, files and claims, through millrace-hostd.",
        .platform = &rhel_ops,
};
