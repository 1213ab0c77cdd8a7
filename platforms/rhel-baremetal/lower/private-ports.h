#pragma once

/* The object that keeps the other accounts of the control host from the private ports of a
 * resource's nodes. Pure. */

#include <string.h>

#include "lower.h"
#include "rhel-baremetal/names.h"
#include "str.h"

#define PRIVATE_PORTS_KIND "PrivatePorts"
#define PRIVATE_PORTS_FACT "private_ports"

/* What a wanted and a found one have in common. The caller owns the body. */
static inline MrManifest private_ports_manifest(const char *ns, const char *name,
                                                const char *content) {
        MrTree *body = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        mr_digest(content, strlen(content), digest);
        mr_tree_set_string(body, "digest", digest);
        return (MrManifest){.kind = PRIVATE_PORTS_KIND,
                            .ns = ns,
                            .name = name,
                            .rank = RANK_DISTRIBUTION,
                            .body = body,
                            .payload = content};
}

/* Adds those that the facts of a host report. */
static inline void private_ports_add_found(MrArena *arena, const MrTree *host, MrManifests *found) {
        const MrTree *files = mr_tree_get(host, PRIVATE_PORTS_FACT);

        for (size_t i = 0; mr_tree_type(files) == MR_TREE_MAP && i < mr_tree_size(files); i++) {
                const char *ns, *name;
                instance_split(arena, mr_tree_key(files, i), &ns, &name);
                MrManifest manifest = private_ports_manifest(
                        ns, name, mr_tree_get_string(mr_tree_at(files, i), "content") ?: "");
                manifest.owner = mr_tree_get_string(mr_tree_at(files, i), "owner");
                mr_manifests_add(found, manifest);
        }
}
