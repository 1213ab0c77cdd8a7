#include "inventory.h"

#include <stdlib.h>

#include "others.h"

static const char *const former_sets[] = {MR_FOREIGN_SET_API "v1beta2", NULL};
/* A survey reports missing rights for these. */
static const ApiKind optional_kinds[] = {
        {MR_FOREIGN_SET_KIND, MR_FOREIGN_SET_KIND, MR_FOREIGN_SET_API "v1", MR_FOREIGN_SET_PLURAL,
         .is_optional = true, .others = former_sets},
        {"Deployment", "Deployment", "/apis/apps/v1", "deployments", .is_optional = true},
};
static const char *const usual_kinds[] = {"Pod", "ConfigMap", "NetworkPolicy"};

/* The objects of one kind. */
typedef struct Stock {
        Inventory *inventory;
        const ApiKind *kind;
        Watch *watch; /* NULL: it could not be started */
        MrTree *objects;
        MrTree *listed; /* set of the names that the current list has shown; NULL after it */
} Stock;

struct Inventory {
        MrPlatform *platform;
        char *key, *ns, *name, *uid;
        Stock stocks[MR_ELEMENTS(optional_kinds) + MR_ELEMENTS(usual_kinds)];
        char *evicted; /* the uid of the pod that `refusals` are about */
        Refusals refusals;
};

const char *foreign_name(const MrTree *object) {
        return mr_tree_get_string(mr_tree_get(object, "metadata"), "name");
}

const char *foreign_tag(const MrTree *object, const char *map, const char *key) {
        return mr_tree_get_string(mr_tree_get(mr_tree_get(object, "metadata"), map), key);
}

bool foreign_is(const MrTree *object) {
        _cleanup_free_ char *owner = mr_foreign_owner(object);

        return owner != NULL;
}

bool foreign_is_narrow(const MrTree *set) {
        return mr_tree_get(mr_tree_find(set, "spec.selector.matchLabels", false),
                           MR_FOREIGN_POD_LABEL);
}

/* --- watches */

static void wake(const Inventory *inventory) {
        const MrPlatform *platform = inventory->platform;

        others_review(platform->follow->others);
        platform->changed(platform->userdata, inventory->ns, inventory->name);
}

static void on_changed(void *userdata) {
        wake(((Stock *) userdata)->inventory);
}

/* A list wins even with a lower version, as after an etcd restore. */
static void put(const Stock *stock, const MrTree *object) {
        const char *name = foreign_name(object);

        if (!name ||
            ((!stock->listed || mr_tree_get(stock->listed, name)) &&
             cache_version_of(object) <= cache_version_of(mr_tree_get(stock->objects, name))))
                return;
        if (stock->listed)
                mr_tree_set(stock->listed, name, NULL);
        mr_tree_remove(
                mr_tree_get(mr_tree_set(stock->objects, name, mr_tree_copy(object)), "metadata"),
                "managedFields");
        wake(stock->inventory);
}

static void on_put(void *userdata, MrTree *object) {
        put(userdata, object);
}

static void on_remove(void *userdata, const MrTree *object) {
        Stock *stock = userdata;
        const char *name = foreign_name(object);

        if (name && cache_version_of(mr_tree_get(stock->objects, name)) <= cache_version_of(object))
                mr_tree_remove(stock->objects, name);
        wake(stock->inventory);
}

static void on_begins(void *userdata, const char *ns _unused_) {
        Stock *stock = userdata;

        mr_tree_free(stock->listed);
        stock->listed = mr_tree_new_map();
}

static void on_ends(void *userdata, const char *ns _unused_) {
        Stock *stock = userdata;

        for (size_t i = mr_tree_size(stock->objects); i-- > 0;)
                if (!mr_tree_get(stock->listed, mr_tree_key(stock->objects, i)))
                        mr_tree_remove_at(stock->objects, i);
        stock->listed = mr_tree_free(stock->listed);
}

Inventory *inventory_new(MrPlatform *platform, const Watched *cluster) {
        static const WatchSink sink = {on_begins, on_put, on_remove, on_ends};
        const char *kind = cluster->of->kind->name;
        _cleanup_free_ char *selector = mr_strf("labelSelector=" MR_FOREIGN_KIND_LABEL
                                                "%%3D%s%%2C" MR_FOREIGN_CLUSTER_LABEL "%%3D%s",
                                                kind, cluster->name);
        Inventory *inventory = mr_new(Inventory, 1);

        *inventory = (Inventory){platform, mr_resource_key(kind, cluster->ns, cluster->name),
                                 mr_strdup(cluster->ns), mr_strdup(cluster->name),
                                 mr_strdup(cluster->uid)};
        for (size_t i = 0, n = MR_ELEMENTS(optional_kinds); i < MR_ELEMENTS(inventory->stocks);
             i++) {
                Stock *stock = &inventory->stocks[i];
                *stock = (Stock){inventory,
                                 i < n ? &optional_kinds[i]
                                       : api_kind_of_manifest(usual_kinds[i - n]),
                                 .objects = mr_tree_new_map()};
                WatchArgs args = {platform->event,       platform->client,     .sink = &sink,
                                  .kind = stock->kind,   .selector = selector, .ns = cluster->ns,
                                  .changed = on_changed, .userdata = stock};
                if (watch_new(&args, &stock->watch, NULL) < 0)
                        stock->watch = NULL;
        }
        return inventory;
}

Inventory *inventory_free(Inventory *inventory) {
        if (!inventory)
                return NULL;
        for (size_t i = 0; i < MR_ELEMENTS(inventory->stocks); i++) {
                watch_free(inventory->stocks[i].watch);
                mr_tree_free(inventory->stocks[i].objects);
                mr_tree_free(inventory->stocks[i].listed);
        }
        free(inventory->key);
        free(inventory->ns);
        free(inventory->name);
        free(inventory->uid);
        free(inventory->evicted);
        free(inventory);
        return NULL;
}

int inventory_state(const Inventory *inventory, MrError *err) {
        int r = 1;

        for (size_t i = 0; r > 0 && i < MR_ELEMENTS(inventory->stocks); i++)
                r = inventory->stocks[i].watch
                            ? watch_state(inventory->stocks[i].watch, err)
                            : mr_fail(err, MR_TRANSIENT, NULL, "cannot set up the event loop");
        return r;
}

char *inventory_advice(const char *plural) {
        return mr_strf("give the daemon the right to list, watch, patch and delete %s, as the Role "
                       "millrace-adoption does",
                       plural);
}

char *inventory_forbidden(const Inventory *inventory) {
        for (size_t i = 0; i < MR_ELEMENTS(optional_kinds); i++)
                if (inventory->stocks[i].watch && watch_is_forbidden(inventory->stocks[i].watch))
                        return inventory_advice(optional_kinds[i].plural);
        return NULL;
}

void inventory_retry(const Inventory *inventory) {
        for (size_t i = 0; inventory && i < MR_ELEMENTS(optional_kinds); i++)
                if (inventory->stocks[i].watch)
                        watch_note_written(inventory->stocks[i].watch, &optional_kinds[i]);
}

/* --- objects */

static const Stock *stock_of(const Inventory *inventory, const char *kind) {
        for (size_t i = 0; i < MR_ELEMENTS(inventory->stocks); i++)
                if (mr_streq(inventory->stocks[i].kind->kind, kind))
                        return &inventory->stocks[i];
        return NULL;
}

const ApiKind *inventory_kind(const Inventory *inventory, const char *kind) {
        const Stock *stock = stock_of(inventory, kind);

        return stock ? watches_served_kind(&stock->watch, stock->watch != NULL, stock->kind) : NULL;
}

const MrTree *inventory_all(const Inventory *inventory, const char *kind) {
        const Stock *stock = stock_of(inventory, kind);

        return stock ? stock->objects : NULL;
}

void inventory_note(Inventory *inventory, const char *kind, const char *name,
                    const MrTree *object) {
        const Stock *stock = stock_of(inventory, kind);

        if (stock && object)
                put(stock, object);
        else if (stock)
                mr_tree_remove(stock->objects, name);
}

const char *inventory_owner(const Inventory *inventory) {
        return inventory->key;
}

/* With the cluster's uid, no object of a user has this name. */
char *inventory_copy_name(const Inventory *inventory, const char *name) {
        return mr_strf("%s-saved-%.8s", name, inventory->uid);
}

const MrTree *inventory_copy(const Inventory *inventory, const char *kind, const char *name) {
        _cleanup_free_ char *copy = inventory_copy_name(inventory, name);

        return mr_tree_get(inventory_all(inventory, kind), copy);
}

/* --- nodes */

ForeignNode inventory_node(const Inventory *inventory, const char *name) {
        const MrTree *sets = inventory_all(inventory, MR_FOREIGN_SET_KIND),
                     *pod = mr_tree_get(inventory_all(inventory, "Pod"), name);
        ForeignNode node = {
                foreign_is(pod) ? pod : NULL,
                .saved = mr_tree_get(inventory_copy(inventory, "ConfigMap", name), "data")};

        for (size_t i = 0; i < mr_tree_size(sets); i++) {
                const MrTree *entries = mr_tree_find(mr_tree_at(sets, i), "spec.pods", false);
                for (size_t k = 0; k < mr_tree_size(entries); k++)
                        if (mr_streq(foreign_name(mr_tree_at(entries, k)), name))
                                return (ForeignNode){node.pod, mr_tree_at(sets, i),
                                                     mr_tree_at(entries, k), k, node.saved};
        }
        return node;
}

Refusals *inventory_refusals(Inventory *inventory, const char *uid) {
        if (!mr_streq(inventory->evicted, uid)) {
                free(inventory->evicted);
                inventory->evicted = mr_strdup(uid);
                inventory->refusals = (Refusals){};
        }
        return &inventory->refusals;
}

static MrTree *saved_nodes(const Inventory *inventory) {
        const MrTree *maps = inventory_all(inventory, "ConfigMap");
        MrTree *names = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(maps); i++) {
                const char *name =
                        foreign_tag(mr_tree_at(maps, i), "annotations", MR_COPY_OF_ANNOTATION);
                if (name && mr_is_object_name(name) && inventory_copy(inventory, "ConfigMap", name))
                        mr_tree_set(names, name, NULL);
        }
        return names;
}

MrTree *inventory_nodes(const Inventory *inventory) {
        const MrTree *sets = inventory_all(inventory, MR_FOREIGN_SET_KIND);
        MrTree *names = saved_nodes(inventory);

        for (size_t i = 0; i < mr_tree_size(sets); i++) {
                const MrTree *entries = mr_tree_find(mr_tree_at(sets, i), "spec.pods", false);
                for (size_t k = 0; k < mr_tree_size(entries); k++)
                        if (mr_is_object_name(foreign_name(mr_tree_at(entries, k)) ?: ""))
                                mr_tree_set(names, foreign_name(mr_tree_at(entries, k)), NULL);
        }
        return names;
}

bool inventory_has_saved_node(const Inventory *inventory) {
        _cleanup_(mr_tree_freep) MrTree *names = saved_nodes(inventory);

        return mr_tree_size(names) > 0;
}

const char *inventory_companion(const Inventory *inventory) {
        const MrTree *pods = inventory_all(inventory, "Pod");

        MR_TREE_EACH (pod, pods)
                if (foreign_is(pod) && !foreign_tag(pod, "labels", MR_FOREIGN_POD_LABEL))
                        return foreign_name(pod);
        return NULL;
}
