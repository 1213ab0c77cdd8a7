/* Pairs the old and the new resources. */

#include <string.h>

#include "annotation.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "private.h"
#include "str.h"

static int by_key(const void *a, const void *b) {
        const Item *x = a, *y = b;

        return strcmp(x->key, y->key) ?: !x->old - !y->old;
}

static Item item_of(Document *old, Document *next) {
        const MrResource *any = &(old ?: next)->resource;

        return (Item){mr_resource_key(any->kind->name, any->ns, any->name), old, next, any,
                      .objects = mr_manifests_new()};
}

const MrTenantOps *before_world_tenant_ops(const World *world, const MrResource *resource) {
        const MrOperandOps *ops = registry_operand_of(world->args->registry, resource->kind);

        return ops ? ops->tenants : NULL;
}

/* Files keep a task after its work is done. A template asks for no work. */
bool item_is_old_request(const Item *item) {
        return item->any->kind->is_task && item->old &&
               !mr_streq(mr_pairs_get(&item->any->annotations, MR_TASK_ANNOTATION "-template"),
                         "true");
}

/* Tenants and Secrets may be thousands. */
static bool is_shared(const World *world, const Item *item) {
        const MrTenantOps *ops = before_world_tenant_ops(world, item->any);

        if (item_is_old_request(item))
                return false;
        if (!item->any->kind->about_kind)
                return !mr_streq(item->any->kind->name, "Secret");
        return ops && ops->concerns_cluster &&
               (ops->concerns_cluster(item->any) ||
                (item->next && ops->concerns_cluster(&item->next->resource)));
}

MrTree *before_world_siblings(const World *world, const Item *tenant) {
        _cleanup_free_ char *key = mr_strf("%s %s", tenant->any->kind->name, tenant->old_home.key);

        return mr_tree_need_map(world->tenants, key);
}

void before_world_count_deletion(const World *world, const Item *tenant) {
        MrTree *counts = before_world_siblings(world, tenant),
               *each = mr_tree_need_map(counts, "namespaces");

        if (mr_pairs_get(&tenant->any->annotations, ANNOTATION_CONFIRM) ||
            mr_streq(mr_pairs_get(&tenant->any->annotations, "strimzi.io/managed"), "false"))
                return;
        mr_tree_set_int(counts, "deleted", mr_tree_get_int(counts, "deleted", 0) + 1);
        mr_tree_set_int(each, tenant->any->ns, mr_tree_get_int(each, tenant->any->ns, 0) + 1);
}

static void index_item(const World *world, Item *item) {
        item_find_homes(world, item);
        if (!item->old || !item->any->kind->about_kind)
                return;
        MrTree *counts = before_world_siblings(world, item);
        mr_tree_set_int(counts, "total", mr_tree_get_int(counts, "total", 0) + 1);
        if (!item->next)
                before_world_count_deletion(world, item);
}

static void drop_flawed(World *world, const BeforeInput *input) {
        size_t n = 0;

        for (Item *item = world->items; item < world->items + world->n; item++) {
                if (mr_tree_get(world->flawed, item->key)) {
                        item->old = NULL;
                        item->any = item->next && !mr_tree_get(input->flaws, item->key)
                                            ? &item->next->resource
                                            : NULL;
                }
                if (item->any)
                        world->items[n++] = *item;
                else {
                        free(item->key);
                        mr_manifests_free(item->objects);
                }
        }
        world->n = n;
}

World before_world_make(const OfflineArgs *args, const BeforeInput *input) {
        const size_t n_old = input->n_old, n = n_old + args->n_documents;
        World world = {.args = args,
                       .read = input->read,
                       .flawed = mr_tree_new_map(),
                       .partial = mr_tree_new_map(),
                       .arena = mr_arena_new(),
                       .taken = mr_tree_new_map(),
                       .notes = mr_tree_new_map(),
                       .listed = mr_tree_new_map(),
                       .items = mr_new(Item, n + 1),
                       .shared = mr_new(const Item *, n + 1),
                       .nodes = mr_tree_new_map(),
                       .claims = mr_tree_new_map(),
                       .entities = mr_tree_new_map(),
                       .secrets = mr_tree_new_map(),
                       .tenants = mr_tree_new_map()};

        for (size_t i = 0; i < n; i++)
                world.items[i] = i < n_old ? item_of(input->old[i], NULL)
                                           : item_of(NULL, args->documents[i - n_old]);
        qsort(world.items, n, sizeof(Item), by_key);
        for (size_t i = 0; i < n; i++) {
                Item item = world.items[i];
                if (i + 1 < n && mr_streq(item.key, world.items[i + 1].key)) {
                        item.next = world.items[++i].next;
                        free(world.items[i].key);
                        mr_manifests_free(world.items[i].objects);
                }
                world.items[world.n++] = item;
        }
        mend_documents(&world, input);
        flaws_judge(&world, input);
        drop_flawed(&world, input);
        for (size_t i = 0; i < world.n; i++)
                if (is_shared(&world, &world.items[i]))
                        world.shared[world.n_shared++] = &world.items[i];
        for (size_t i = 0; i < world.n; i++)
                index_item(&world, &world.items[i]);
        return world;
}

void before_world_done(World *world) {
        for (Item *item = world->items; item < world->items + world->n; item++) {
                free(item->key);
                mr_manifests_free(item->objects);
                document_free(item->mended);
                mr_tree_free(item->status);
                mr_tree_free(item->views);
                mr_tree_free(item->records);
                mr_tree_free(item->baseline);
                mr_tree_free(item->faults);
                mr_tree_free(item->specs);
                mr_tree_free(item->trust);
                mr_tree_free(item->ephemeral);
        }
        mr_arena_free(world->arena);
        mr_tree_free(world->taken);
        mr_tree_free(world->listed);
        mr_tree_free(world->notes);
        mr_tree_free(world->flawed);
        mr_tree_free(world->partial);
        free(world->items);
        free(world->shared);
        mr_tree_free(world->nodes);
        mr_tree_free(world->claims);
        mr_tree_free(world->entities);
        mr_tree_free(world->secrets);
        mr_tree_free(world->tenants);
}

const Item *before_world_get(const World *world, const char *key) {
        size_t at = mr_sorted_place(world->items, world->n, sizeof(Item), offsetof(Item, key), key);

        return at < world->n && mr_streq(world->items[at].key, key) ? &world->items[at] : NULL;
}

const Item *before_world_find(const World *world, const char *kind, const char *ns,
                              const char *name) {
        _cleanup_free_ char *key = mr_resource_key(kind, ns, name);

        return before_world_get(world, key);
}

static void note_difference(const char *path, const MrTree *a _unused_, const MrTree *b _unused_,
                            void *userdata) {
        *(bool *) userdata |= !mr_starts_with(path, "status") && !mr_streq(path, "apiVersion");
}

bool item_is_edited(const Item *item) {
        bool differs = !item->old || !item->next || item->corrected;

        if (!differs)
                mr_tree_diff(item->old->tree, item->next->tree, note_difference, &differs);
        return differs;
}

bool item_leaves(const Item *item) {
        const char *label = item->any->kind->about_label;

        return label && item->old && item->next && mr_tree_get(item->status, STATUS_MANAGES) &&
               (!item->old_home.cluster || item->old_home.cluster->next) &&
               !mr_streq(mr_pairs_get(&item->old->resource.labels, label),
                         mr_pairs_get(&item->next->resource.labels, label));
}

bool item_is_bystander(const Item *item) {
        return item->any->kind->about_kind && !item_is_edited(item);
}

const char *item_request(const Item *item, const char *annotation) {
        if (!item || !item->old || !item->next)
                return NULL;
        const char *value = mr_pairs_get(&item->next->resource.annotations, annotation);
        bool is_done = mr_streq(value, mr_pairs_get(&item->old->resource.annotations, annotation));

        return is_done || mr_is_empty(value) || mr_streq(value, "false") ? NULL : value;
}
