/* Tells a host whether to block its shutdown. */

#include "private.h"
#include "rhel-baremetal/transport/brain.h"
#include "rhel-baremetal/transport/link-private.h"
#include "str.h"

void fleet_inhibit(Fleet *fleet, const char *machine, const char *why, bool needs_daemon) {
        const Member *member = fleet_member(fleet, machine);
        Link *link = member ? member->link : NULL;
        _cleanup_free_ char *wish = mr_strf("%d %s", needs_daemon, why ? why : "");
        _cleanup_(mr_tree_freep) MrTree *brain = NULL;
        _cleanup_buf_ MrBuf identity = {};

        if (!link || !link->is_up || member->offline || mr_streq(link->inhibited, wish) ||
            brain_read(link->brain_directory, &brain, NULL) < 0)
                return;
        brain = brain ? brain : mr_tree_new_null();
        mr_json_write(brain, 0, &identity);
        if (sd_bus_call_method_async(link->bus, NULL, HOSTD_NAME, HOSTD_PATH, HOSTD_NAME, "Inhibit",
                                     NULL, NULL, "ssb", identity.data, why ? why : "",
                                     (int) needs_daemon) < 0)
                return;
        free(link->inhibited);
        link->inhibited = TAKE(wish);
}
