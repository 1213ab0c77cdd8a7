/* How to look at the workers of a Connect cluster, and what the view says about them. */

#include "connect.h"

void connect_look(const Workers *workers, MrDesired *ret) {
        MrProbe *probe = mr_arena_new_array(workers->arena, MrProbe, 1);

        *probe = (MrProbe){
                .name = CONNECT_PROBE, .protocol = CONNECT_PROBE, .endpoint = REST_ENDPOINT};
        for (int64_t i = 0; i < workers->spec->replicas; i++)
                mr_strings_add(workers->arena, &probe->nodes, workers_node(workers, i));
        ret->probes = (MrProbes){.items = probe, .n = probe->nodes.n > 0};
}
