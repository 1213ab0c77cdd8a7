/* A resource stores the traits of its nodes beside their homes, and the engine shows them to the
 * others as the fact "traits" of a machine. They are JSON: {labels, pod, memory, disks}. */

#include "homes-private.h"
#include "str.h"

static void add_disks(const PlaceNode *node, MrTree *list) {
        for (size_t i = 0; i < node->n_disks; i++) {
                MrTree *disk = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(disk, "class", node->disks[i].storage_class);
                mr_tree_set_int(disk, "size", (int64_t) node->disks[i].size);
        }
}

const char *traits_text(MrArena *arena, const PlaceNode *node) {
        _cleanup_(mr_tree_freep) MrTree *traits = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        const MrTree *affinity = mr_tree_get(node->pod, "affinity");
        MrTree *labels = mr_tree_need_map(traits, "labels");

        for (size_t i = 0; i < node->labels.n; i++)
                mr_tree_set_string(labels, node->labels.items[i].key, node->labels.items[i].value);
        /* No other rule of a node concerns its neighbors. */
        if (affinity)
                mr_tree_set(mr_tree_need_map(traits, "pod"), "affinity", mr_tree_copy(affinity));
        mr_tree_set_int(traits, "memory", (int64_t) node->memory);
        add_disks(node, mr_tree_need_list(traits, "disks"));
        mr_json_write(traits, 0, &text);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

static void read_node(MrArena *arena, const MrTree *traits, PlaceNode *node) {
        const MrTree *list = mr_tree_get(traits, "disks");
        PlaceDisk *disks = mr_arena_new_array(arena, PlaceDisk, mr_tree_size(list));

        node->labels = mr_pairs_of(arena, mr_tree_get(traits, "labels"));
        node->pod = mr_tree_get(traits, "pod");
        node->memory = (uint64_t) mr_tree_get_int(traits, "memory", 0);
        node->disks = disks;
        MR_TREE_EACH (disk, list)
                if (mr_tree_get_string(disk, "class"))
                        disks[node->n_disks++] =
                                (PlaceDisk){.storage_class = mr_tree_get_string(disk, "class"),
                                            .size = (uint64_t) mr_tree_get_int(disk, "size", 0)};
}

void traits_read(const Housing *housing, PlaceInput *board) {
        for (size_t i = housing->homes.n; !board->has_traits && i < board->n_nodes; i++) {
                PlaceNode *node = &board->nodes[i];
                _cleanup_free_ char *key = mr_strf("%s/%s", node->ns, node->name);
                const char *text =
                        mr_tree_get_string(homes_machine(housing, node->machine)->traits, key);
                MrTree *traits = text ? mr_json_parse(text) : NULL;
                if (traits)
                        read_node(housing->arena, mr_tree_append(housing->parsed, traits), node);
        }
        board->has_traits = true;
}
