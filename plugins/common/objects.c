#include "objects.h"

#include "str.h"
#include "tags.h"

void objects_tag_volume(MrArena *arena, MrVolume *volume, MrTags tags, const MrTree *storage) {
        volume->tags = tags;
        volume->tags.stays |= !volume->delete_claim;
        tags_annotate(arena, &volume->tags, "strimzi.io/delete-claim",
                      volume->delete_claim ? "true" : "false");
        volume->storage = storage;
}

void objects_tag_guard(MrGuard *guard, MrPairs selector, MrTags tags) {
        guard->selector = selector;
        guard->tags = tags;
        guard->max_unavailable =
                mr_tree_get_int(tags.template, "maxUnavailable", guard->max_unavailable);
}

void objects_read_section(MrWorkload *workload, const MrTree *section) {
        workload->resources = mr_tree_get(section, "resources");
        workload->readiness = mr_tree_get(section, "readinessProbe");
        workload->liveness = mr_tree_get(section, "livenessProbe");
}

size_t objects_open_ports(const MrParts *parts, const char *node, MrAccess *ret) {
        size_t n = 0;

        PART_EACH (part, parts, MR_PART_ENDPOINT)
                if (part->endpoint.is_aside && !part->endpoint.loopback_only &&
                    mr_streq(part->endpoint.node, node))
                        ret[n++] = (MrAccess){.port = part->endpoint.port};
        return n;
}

MrPeer objects_operator_peer(MrArena *arena) {
        MrPeer peer = {.is_anywhere = true};

        mr_pairs_set(arena, &peer.labels, "strimzi.io/kind", "cluster-operator");
        return peer;
}
