/* A node whose control host is lost runs in a unit of millrace. It is adopted under a new name, and
 * goes on using the keys and claims of its former instance. From then on those belong to the old
 * unit: the daemon does not see them, and no step may change them. */

#include "adopt.h"
#include "host/common/consent.h"
#include "host/common/node.h"
#include "sdk/part.h"

int host_former_read(const char *root, const HostConfig *config, MrArena *arena, HostOrigin *origin,
                     MrError *err) {
        const char *instance = host_service_instance(root, origin->service, arena);
        _cleanup_(mr_tree_freep) MrTree *manifest = NULL;
        _cleanup_dir_ HostDir node = HOST_DIR_INIT;
        HostProperties *properties;

        int r = instance ? host_node_open(root, instance, &node, err) : 0;
        if (r < 0 || node.fd < 0)
                return r;
        if ((r = host_node_manifest_read(&node, &manifest, err)) < 0 ||
            (r = host_properties_decode(mr_tree_get(manifest, "properties"), config, arena,
                                        &properties, err)) < 0)
                return r;
        origin->former = instance;
        for (size_t i = 0; i < properties->volumes.n; i++) {
                const HostVolume *volume = (const HostVolume *) properties->volumes.items + i;
                mr_pairs_set(arena, &origin->former_claims, volume->claim,
                             volume->directory ? "" : volume->data);
        }
        return 0;
}

int host_former_protect(const char *root, const HostStep *step, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrList list;

        int r = host_origins_read(root, arena, &list, err);
        for (size_t i = 0; r >= 0 && i < list.n; i++) {
                const HostOrigin *origin = (const HostOrigin *) list.items + i;
                if ((step->instance && mr_streq(step->instance, origin->former)) ||
                    (step->claim && mr_pairs_get(&origin->former_claims, step->claim)))
                        r = mr_fail(err, MR_INVALID, NULL,
                                    "%s was adopted as %s; give the cluster another name",
                                    origin->former, origin->instance);
        }
        return r;
}

void host_former_hide(const HostOrigin *origin, MrTree *answer) {
        if (origin->former)
                mr_tree_remove(mr_tree_get(answer, "instances"), origin->former);
        for (size_t i = 0; i < origin->former_claims.n; i++)
                mr_tree_remove(mr_tree_get(answer, "claims"), origin->former_claims.items[i].key);
}
