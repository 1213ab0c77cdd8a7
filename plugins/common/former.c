#include "former.h"

#include <string.h>

#include "environment.h"
#include "restart.h"
#include "str.h"

/* NULL for a node with an address of its own, such as a pod. Settings never have that one. */
static const char *address_of_machine(const MrFacts *facts, const MrNodeFact *fact) {
        const MrMachine *host = &mr_environment(facts)->host;
        bool is_shared = fact->host || mr_streq(fact->address, host->address) ||
                         mr_streq(fact->address, host->fqdn);

        return is_shared ? fact->address : NULL;
}

static const char *without_brackets(MrArena *arena, const char *address) {
        return address[0] == '[' ? mr_arena_strndup(arena, address + 1, strcspn(address + 1, "]"))
                                 : address;
}

const char *former_address(MrArena *arena, const MrFacts *facts, const char *node,
                           const char *setting, unsigned n_ports) {
        const MrNodeFact *fact = mr_facts_node(facts, node);
        const char *now = setting && fact && fact->state == MR_NODE_RUNNING
                                  ? address_of_machine(facts, fact)
                                  : NULL;

        if (!now)
                return NULL;
        size_t n = strcspn(setting, ",");
        while (n > 0 && n_ports > 0)
                n_ports -= setting[--n] == ':';
        const char *former = mr_arena_strndup(arena, setting, n),
                   *bare = without_brackets(arena, former);
        if (mr_streq(bare, without_brackets(arena, now)))
                return NULL;
        return mr_matches(bare, "[-0-9A-Za-z_.:]+") ? former : NULL;
}

void former_add_to_probe(MrArena *arena, const char *node, const char *former, MrProbe *probe) {
        if (former)
                mr_pairs_set(arena, &probe->former, node, without_brackets(arena, former));
}

void former_add_unready(MrParts *parts, MrNodeHealth *health, const char *former,
                        const char *unready) {
        const MrWait wait = {MR_GATE_READY, health->node, .message = unready};

        if (former)
                mr_waitf(parts, wait, "still runs with its former address %s", former);
        if (former && !unready)
                health->reason = MR_HEALTH_READDRESSED;
        mr_wait(parts, wait);
}
