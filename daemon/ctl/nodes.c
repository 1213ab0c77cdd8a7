/* The nodes of all resources, as the daemon describes them. */

#include "ctl/nodes.h"

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/table.h"
#include "sdk/alloc.h"
#include "sdk/quantity.h"
#include "sdk/str.h"

static int nodes_of(Ctl *ctl, const MrKind *kind, const char *name, NodeSeen seen, void *userdata,
                    MrError *err) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), kind->plural, name, "describe");
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        int r = api_get(ctl, target, &answer, err);
        if (r < 0)
                return r;
        const MrTree *nodes = mr_tree_get(answer, "nodes");
        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                seen(answer, mr_tree_at(nodes, i), userdata);
        return 0;
}

int nodes_each(Ctl *ctl, NodeSeen seen, void *userdata, MrError *err) {
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, err);
        for (size_t i = 0; r >= 0 && registry_kinds(registry)[i]; i++) {
                const MrKind *kind = registry_kinds(registry)[i];
                _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), NULL);
                _cleanup_(mr_tree_freep) MrTree *list = NULL;
                if (!mr_kind_is_planned(kind))
                        continue;
                r = api_get(ctl, target, &list, err);
                const MrTree *items = mr_tree_get(list, "items");
                for (size_t k = 0; r >= 0 && k < mr_tree_size(items); k++) {
                        const MrTree *metadata = mr_tree_get(mr_tree_at(items, k), "metadata");
                        r = nodes_of(ctl, kind, mr_tree_get_string(metadata, "name"), seen,
                                     userdata, err);
                }
        }
        return r;
}

typedef struct Search {
        const char *node;
        MrTree **found;
} Search;

static void compare(const MrTree *described, const MrTree *node, void *userdata) {
        const Search *search = userdata;

        if (!*search->found && mr_streq(mr_tree_get_string(node, "name"), search->node))
                *search->found = mr_tree_copy(described);
}

int nodes_find_cluster(Ctl *ctl, const char *node, MrTree **ret, MrError *err) {
        *ret = NULL;
        return nodes_each(ctl, compare, &(Search){node, ret}, err);
}

const char *node_waits(const MrTree *node, const MrTree *steps) {
        const char *waits = mr_tree_get_string(node, "waits"),
                   *name = mr_tree_get_string(node, "name");
        const MrTree *step = name ? mr_tree_element(steps, "subject", name) : NULL;

        if (mr_streq(mr_tree_get_string(step, "verb"), "start") && mr_tree_get(step, "waits"))
                return mr_tree_get_string(step, "waits");
        if (waits && mr_starts_with(waits, "is ") &&
            mr_streq(waits + strlen("is "), mr_tree_get_string(node, "state")))
                return NULL;
        return waits;
}

static void add_row(Table *table, const char *indent, const char *const cells[4]) {
        _cleanup_free_ char *first = mr_strf("%s%s", indent, cells[0]);

        for (size_t i = 0; i < 4; i++)
                table_add(table, i == 0 ? first : cells[i]);
}

void nodes_print_kept(Ctl *ctl, const MrTree *kept, const char *indent) {
        _cleanup_table_ Table table = {};

        table_init(&table, 4);
        add_row(&table, indent, (const char *const[]){"NODE", "CLAIM", "SIZE", "CLUSTER"});
        MR_TREE_EACH (entry, kept) {
                const char *size = MR_FORMAT_SIZE((uint64_t) mr_tree_get_int(entry, "size", 0),
                                                  MR_SIZE_QUANTITY);
                add_row(&table, indent,
                        (const char *const[]){mr_tree_get_string(entry, "node"),
                                              mr_tree_get_string(entry, "claim"), size,
                                              mr_tree_get_string(entry, "cluster")});
        }
        table_print(&table, ctl->out);
}
