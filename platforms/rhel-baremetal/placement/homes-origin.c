/* The options of an adopted node may name addresses of its host, which its operand states. With
 * them it must not run on another host: it would lead, and send its clients to the old one. */

#include <strings.h>

#include "adoption.h"
#include "fact-list.h"
#include "homes-private.h"
#include "retained.h"
#include "str.h"

static bool has_address(const Housing *housing, const char *name, const char *address) {
        const MrMachine *machine = homes_machine(housing, name);

        return strcasecmp(name, address) == 0 || strcasecmp(machine->address ?: "", address) == 0 ||
               strcasecmp(machine->fqdn ?: "", address) == 0 ||
               mr_tree_has_string(machine->addresses, address);
}

/* Iterates over the stated addresses of an adopted node. Start with *cursor 0. */
static const char *next_address(const Housing *housing, const char *node, size_t *cursor) {
        const MrAddress *address;

        while (mr_parts_origin(housing->parts, node) &&
               (address = mr_parts_address_at(housing->parts, (*cursor)++)))
                if (address->host && mr_streq(address->node, node))
                        return address->host;
        return NULL;
}

/* An address that no Host is known to have may be any name that the user has given it. */
static const char *foreign_address(const Housing *housing, const char *node, const char *to) {
        const char *address;

        for (size_t cursor = 0; (address = next_address(housing, node, &cursor));)
                for (size_t i = 0; i < mr_tree_size(housing->machines); i++)
                        if (has_address(housing, mr_tree_key(housing->machines, i), address) &&
                            !has_address(housing, to, address))
                                return mr_arena_strf(
                                        housing->arena,
                                        "%s is an address of %s; give %s the addresses of %s in "
                                        "spec.inherited",
                                        address, mr_tree_key(housing->machines, i), node, to);
        return NULL;
}

/* millrace does not copy them. "" if there are none. */
static const char *files_advice(const Housing *housing, const MrOrigin *origin, const char *to) {
        const char *list = NULL;

        MR_EACH (file, origin->files)
                list = list ? mr_arena_strf(housing->arena, "%s, %s", list, *file) : *file;
        return list ? mr_arena_strf(housing->arena,
                                    "copy %s to %s, for the user of a new node to read. Then, ",
                                    list, to)
                    : "";
}

const char *homes_origin_forbids(const Housing *housing, const Home *home, const char *to) {
        const char *node = home->workload->node,
                   *address = next_address(housing, node, &(size_t){0});
        const MrOrigin *origin = mr_parts_origin(housing->parts, node);

        if (!address && (!origin || origin->files.n == 0))
                return NULL;
        if (mr_streq(homes_origin(housing->parts, housing->facts, node), to))
                return foreign_address(housing, node, to);
        return mr_arena_strf(housing->arena,
                             "its inherited options name %s; %sin its entry in spec.inherited, set "
                             "host: %s%s",
                             address ?: "files of its host", files_advice(housing, origin, to), to,
                             address ? ", and give it the addresses of that host" : "");
}

/* Where it was adopted, it may use the address of a proxy on another host. An entry without a host
 * means the daemon's, which changes when a standby takes over. */
const char *homes_origin_waits(const Housing *housing, const Home *home) {
        const char *node = home->workload->node;
        const MrOrigin *origin = mr_parts_origin(housing->parts, node);

        if (!home->machine || !next_address(housing, node, &(size_t){0}))
                return NULL;
        if (home->replaces_lost)
                return homes_origin_forbids(housing, home, home->machine);
        if (!origin->host || mr_streq(origin->host, home->machine))
                return NULL;
        return mr_arena_strf(housing->arena,
                             "its inherited options are for %s; run 'millctl move %s %s -n %s', or "
                             "correct its entry in spec.inherited for %s",
                             origin->host, node, origin->host, housing->ns, home->machine);
}
