/* Passes a request for a node's log or files, an inspection, a certificate or a part of a copy to
 * its host. */

#include "private.h"
#include "rhel-baremetal/names.h"

static int fail_absent(const Member *member, const char *host, MrError *err) {
        if (!member)
                return mr_fail(err, MR_INVALID, NULL, "there is no host %s",
                               host ?: "for this machine");
        return mr_fail(err, MR_TRANSIENT, NULL, "host %s is not connected: %s", member->name,
                       member->offline);
}

int fleet_inspect(Fleet *fleet, const char *host, MrAnswered done, void *userdata, MrError *err) {
        const Member *member = fleet_member(fleet, host);

        if (!member || member->offline)
                return fail_absent(member, host, err);
        return link_inspect(member->link, done, userdata, err);
}

int fleet_sign(Fleet *fleet, const MrTree *request, MrAnswered done, void *userdata, MrError *err) {
        return link_sign(fleet_member(fleet, NULL)->link, request, done, userdata, err);
}

int fleet_logs(Fleet *fleet, const MrTree *request, MrAnswered done, void *userdata, MrError *err) {
        static const char *const passed[] = {"lines", "since", "after", "file"};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *call = mr_tree_new_map();
        const char *host = mr_tree_get_string(request, "host");
        const Member *member = fleet_member(fleet, host);

        if (!member || member->offline)
                return fail_absent(member, host, err);
        mr_tree_set_string(call, "instance",
                           instance_name(arena, mr_tree_get_string(request, "namespace"),
                                         mr_tree_get_string(request, "node")));
        for (size_t i = 0; i < MR_ELEMENTS(passed); i++)
                if (mr_tree_get(request, passed[i]))
                        mr_tree_set(call, passed[i], mr_tree_copy(mr_tree_get(request, passed[i])));
        return link_logs(member->link, call, done, userdata, err);
}

int fleet_store_copy(Fleet *fleet, const char *host, const MrTree *part, MrAnswered done,
                     void *userdata, MrError *err) {
        const Member *member = fleet_member(fleet, host);

        if (!member || member->offline)
                return mr_fail(err, MR_TRANSIENT, NULL, "the host is offline");
        int r = contest_check(fleet, err);
        return r < 0 ? r : link_store_copy(member->link, part, done, userdata, err);
}
