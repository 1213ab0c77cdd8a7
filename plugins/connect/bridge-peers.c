#include "bridge-peers.h"

#include <string.h>

#include "internal/network.h"
#include "internal/peers.h"
#include "plugins/common/safe-defaults.h"
#include "sdk/java-properties.h"

#define PATH "metadata.annotations[\"" BRIDGE_PEERS_ANNOTATION "\"]"

static const char *written(const MrResource *resource) {
        return mr_pairs_get(&resource->annotations, BRIDGE_PEERS_ANNOTATION);
}

int bridge_peers_admit(const MrResource *resource, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = mr_properties_split(written(resource), ',');

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *text = mr_tree_string(mr_tree_at(list, i));
                if (!mr_network_is_cidr(text))
                        return mr_fail(err, MR_INVALID, PATH,
                                       "\"%.64s\" is not a network; write networks in CIDR "
                                       "notation, as in 10.0.0.0/8,192.0.2.7/32",
                                       text);
        }
        return 0;
}

/* A stored entry that is no network admits nobody. */
static MrStrings peers_of(const Workers *workers) {
        const MrTree *list =
                mr_parts_own(workers->parts, mr_properties_split(written(workers->resource), ','));
        MrStrings peers = {};

        mr_strings_add(workers->arena, &peers, MR_PEER_MACHINES);
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (mr_network_is_cidr(mr_tree_string(mr_tree_at(list, i))))
                        mr_strings_add(workers->arena, &peers, mr_tree_string(mr_tree_at(list, i)));
        return peers;
}

void bridge_peers_guard(const Workers *workers) {
        if (java_is_in_container(workers->facts))
                return;
        if (written(workers->resource) || safe_defaults_apply(workers->resource, workers->facts))
                workers_guard_api(workers, peers_of(workers));
        else
                safe_defaults_advise(workers->parts,
                                     "any address may use the bridge, until an annotation names "
                                     "the networks of its clients",
                                     PATH ": 127.0.0.1/32");
}
