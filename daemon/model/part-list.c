#include "part-list.h"

#include <string.h>

#include "str.h"

static const char *node_of(const MrPart *part) {
        const char *const nodes[_MR_PART_KIND_MAX] = {
                [MR_PART_VOLUME] = part->volume.node,     [MR_PART_FILE] = part->file.node,
                [MR_PART_ENDPOINT] = part->endpoint.node, [MR_PART_WORKLOAD] = part->workload.node,
                [MR_PART_SERVICE] = part->service.node,
        };
        return nodes[part->kind] ?: "";
}

/* Returns NULL if the node has no parts. `ret_at` is then where it belongs. */
static PartChain *chains_of(const PartList *list, const char *node, size_t *ret_at) {
        const size_t at = *ret_at = mr_sorted_place(list->nodes, list->n_nodes, sizeof(PartsOfNode),
                                                    offsetof(PartsOfNode, node), node);

        return at < list->n_nodes && mr_streq(list->nodes[at].node, node) ? list->nodes[at].kinds
                                                                          : NULL;
}

static PartChain *need_chains(PartList *list, const char *node) {
        size_t at;
        PartChain *kinds = chains_of(list, node, &at);

        if (kinds)
                return kinds;
        MR_GROW(list->nodes, list->n_nodes, list->allocated_nodes);
        memmove(list->nodes + at + 1, list->nodes + at,
                (list->n_nodes++ - at) * sizeof(PartsOfNode));
        list->nodes[at] =
                (PartsOfNode){node, mr_arena_new_array(list->arena, PartChain, _MR_PART_KIND_MAX)};
        return list->nodes[at].kinds;
}

static void link_part(PartList *list, size_t i, MrPart *part) {
        PartChain *all = &list->kinds[part->kind],
                  *own = &need_chains(list, node_of(part))[part->kind];

        list->items[i] = (PartLink){part, part->kind, node_of(part)};
        *(all->last ? &list->items[all->last - 1].next_of_kind : &all->first) = i + 1;
        *(own->last ? &list->items[own->last - 1].next_of_node : &own->first) = i + 1;
        all->last = own->last = i + 1;
}

MrPart *part_list_edit(PartList *list, size_t i) {
        list->edited_from = i < list->edited_from ? i : list->edited_from;
        list->edited_to = i < list->edited_to ? list->edited_to : i + 1;
        list->last_edited = i;
        return list->items[i].part;
}

void part_list_add(PartList *list, MrPart *part) {
        MR_GROW(list->items, list->n, list->allocated);
        link_part(list, list->n++, part);
        (void) part_list_edit(list, list->n - 1);
}

/* Chains all parts anew if one has another kind or node by now. */
static void follow_edits(PartList *list) {
        bool has_moved = false;

        if (list->n == 0)
                return;
        for (const PartLink *link = list->items + list->edited_from;
             link < list->items + list->edited_to; link++)
                has_moved |= link->kind != link->part->kind ||
                             !mr_streq(link->node, node_of(link->part));
        list->edited_from = list->last_edited;
        list->edited_to = list->last_edited + 1;
        if (!has_moved)
                return;
        memset(list->kinds, 0, sizeof(list->kinds));
        list->n_nodes = 0;
        for (size_t i = 0; i < list->n; i++)
                link_part(list, i, list->items[i].part);
}

void part_list_done(PartList *list) {
        free(list->items);
        free(list->nodes);
}

static const MrPart *go_to(const PartList *list, size_t position, size_t *cursor) {
        *cursor = position ?: *cursor;
        return position ? list->items[position - 1].part : NULL;
}

/* A caller may start at any position, such as the size before it added parts. */
const MrPart *part_list_next(PartList *list, MrPartKind kind, size_t *cursor) {
        if (*cursor == 0) {
                follow_edits(list);
                return go_to(list, list->kinds[kind].first, cursor);
        }
        if (*cursor <= list->n && list->items[*cursor - 1].part->kind == kind)
                return go_to(list, list->items[*cursor - 1].next_of_kind, cursor);
        while (*cursor < list->n)
                if (list->items[(*cursor)++].part->kind == kind)
                        return list->items[*cursor - 1].part;
        return NULL;
}

const MrPart *part_list_next_of(PartList *list, MrPartKind kind, const char *node, size_t *cursor) {
        if (*cursor > 0)
                return go_to(list, list->items[*cursor - 1].next_of_node, cursor);
        follow_edits(list);
        const PartChain *kinds = chains_of(list, node ?: "", &(size_t){0});
        return kinds ? go_to(list, kinds[kind].first, cursor) : NULL;
}
