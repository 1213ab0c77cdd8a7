#include "api/access/redactor.h"

#include <string.h>

#include "api/call/call.h"
#include "model/secret-text.h"
#include "model/view-mask.h"
#include "reconcile/report/mask-learn.h"
#include "sdk/inline-secrets.h"
#include "sdk/list.h"
#include "sdk/str.h"
#include "tree/json-read.h"

#define QUOTED_MAX 3U

/* The values of one namespace. With a common list, its users could test guesses about others. */
typedef struct Known {
        ListEntry entry;
        char *ns;
        Masks *masks;
} Known;

struct Redactor {
        Store *store;
        const MrKind *const *kinds;
        StoreSubscription *subscription;
        List known;
};

static Masks *masks_of(const Redactor *redactor, const char *ns) {
        LIST_EACH (Known, known, &redactor->known)
                if (mr_streq(known->ns, ns))
                        return known->masks;
        return NULL;
}

static Masks *need_masks(Redactor *redactor, const char *ns) {
        Masks *masks = masks_of(redactor, ns);

        if (masks)
                return masks;
        Known *known = mr_new(Known, 1);
        *known = (Known){.ns = mr_strdup(ns), .masks = masks_new()};
        list_append(&redactor->known, &known->entry);
        return known->masks;
}

/* Generated keys are found by their PEM marker. */
static int learn_generated(void *userdata, const char *ns, const char *name _unused_,
                           const char *key, const void *data, size_t size) {
        if (mr_ends_with(key, "password"))
                masks_learn_text(need_masks(userdata, ns), VIEW_MASK_REASON, data, size);
        return 0;
}

static void learn_object(Masks *masks, MrTree *object) {
        if (mr_streq(mr_tree_get_string(object, "kind"), "Secret"))
                api_hide_values(object);
        masks_learn_object(masks, VIEW_MASK_REASON, object);
}

static void on_change(void *userdata, const StoreEvent *event) {
        Redactor *redactor = userdata;

        if (event->is_status_only || event->change == STORE_DELETED)
                return;
        _cleanup_(mr_tree_freep) MrTree *object = read_stored_json(event->json);
        if (object)
                learn_object(need_masks(redactor, event->ns), object);
        else if (mr_streq(event->kind, "Secret"))
                (void) store_secret_each(redactor->store, event->ns, event->name, learn_generated,
                                         redactor, NULL);
}

int redactor_new(Store *store, const MrKind *const *kinds, Redactor **ret, MrError *err) {
        _cleanup_(redactor_freep) Redactor *redactor = mr_new(Redactor, 1);
        _cleanup_resources_ StoreResources names = {};

        *redactor = (Redactor){.store = store, .kinds = kinds};
        int r = store_list_names(store, NULL, &names, err);
        if (r >= 0)
                r = store_secret_each(store, NULL, NULL, learn_generated, redactor, err);
        if (r < 0)
                return r;
        for (size_t i = 0; i < names.n; i++) {
                _cleanup_resource_ StoreResource stored = {};
                const StoreResource *item = &names.items[i];
                if (store_get(store, item->kind, item->ns, item->name, &stored, NULL) >= 0)
                        learn_object(need_masks(redactor, item->ns), stored.tree);
        }
        redactor->subscription = store_subscribe(store, on_change, redactor);
        *ret = TAKE(redactor);
        return 0;
}

Redactor *redactor_free(Redactor *redactor) {
        if (!redactor)
                return NULL;
        store_unsubscribe(redactor->subscription);
        LIST_EACH (Known, known, &redactor->known) {
                masks_free(known->masks);
                free(known->ns);
                free(known);
        }
        free(redactor);
        return NULL;
}

/* --- masking */

/* Where a value stands. The elements of a list have the place of their list. */
typedef struct Place {
        const Redactor *redactor;
        const char *ns, *parent, *name;
        const MrField *fields; /* of its members, if it is part of a spec */
        bool is_secret;
        unsigned n_quoted; /* how many JSON texts enclose it */
} Place;

static void note(const char *name _unused_, const char *lead _unused_, const char *value _unused_,
                 void *is_found) {
        *(bool *) is_found = true;
}

static bool has_secret_name(const Place *place, const MrTree *value) {
        bool is_found = false;

        /* A user's status names its Secret. */
        if (!mr_is_secret_name(place->name) ||
            (mr_streq(place->parent, "status") && mr_streq(place->name, "secret")))
                return false;
        _cleanup_(mr_tree_freep) MrTree *context = mr_tree_new_map();
        mr_tree_set(mr_tree_need_map(context, place->parent), place->name, mr_tree_copy(value));
        mr_find_secrets(context, note, &is_found);
        return is_found;
}

static MrTree *copy(Place place, const MrTree *tree);

/* Tools keep whole objects in annotations. */
static bool has_secret_json(Place place, const char *text) {
        _cleanup_(mr_tree_freep) MrTree *object =
                *text == '{' || *text == '[' ? mr_json_parse(text) : NULL;

        if (!object || ++place.n_quoted > QUOTED_MAX)
                return object != NULL;
        _cleanup_(mr_tree_freep) MrTree *masked = copy(place, object);
        return !mr_tree_equal(object, masked);
}

/* The syntax of a text is unknown, and so is the end of a secret in it. All the rest is masked. */
static MrTree *copy_text(const Place *place, const MrTree *tree) {
        const char *text = mr_tree_string(tree);
        size_t start = strstr(text, "PRIVATE KEY-----") || has_secret_json(*place, text)
                               ? 0
                               : secret_text_find(text, NULL, NULL);
        _cleanup_free_ char *cut =
                start == SIZE_MAX ? NULL : mr_strf("%.*s" VIEW_MASK, (int) start, text);
        _cleanup_(mr_tree_freep) MrTree *result = mr_tree_new_string(cut ? cut : text);
        /* Only in prose: a Secret may also hold the name of a user, a host or a resource. */
        const Masks *masks = strchr(text, ' ') || mr_streq(place->name, "message") ||
                                             mr_streq(place->name, "details")
                                     ? masks_of(place->redactor, place->ns)
                                     : NULL;

        return masks ? masks_copy(masks, result) : TAKE(result);
}

static Place place_of_member(Place place, const MrTree *map, const char *key) {
        const MrField *field = place.fields ? mr_field_find(place.fields, key) : NULL;
        const MrKind *kind = mr_streq(key, "spec") ? api_kind_named(place.redactor->kinds,
                                                                    mr_tree_get_string(map, "kind"))
                                                   : NULL;
        const char *name =
                mr_streq(key, "value")
                        ? mr_tree_get_string(map, mr_tree_get(map, "name") ? "name" : "key")
                        : NULL;

        place.parent = place.name;
        place.name = name ? name : key;
        /* Each element of a list would read a long name again. */
        if (strlen(place.name) > MR_KEY_MAX) {
                place.is_secret |= mr_is_secret_name(place.name);
                place.name = key;
        }
        place.fields = kind ? kind->spec : field ? field->fields : NULL;
        /* A stack trace of a connector may quote anything. */
        place.is_secret |= (field && field->flags & MR_SECRET) || mr_streq(key, "trace");
        return place;
}

static MrTree *copy_map(Place place, const MrTree *map) {
        static const char *const omitted[] = {LAST_APPLIED, "binaryData", "managedFields"};
        MrTree *result = mr_tree_new_map();

        if (!place.ns)
                place.ns = api_metadata(map, "namespace");
        if (!place.ns)
                place.ns = mr_tree_get_string(map, "namespace");
        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const char *key = mr_tree_key(map, i);
                if (!mr_is_among(key, omitted, MR_ELEMENTS(omitted)))
                        mr_tree_set(result, key,
                                    copy(place_of_member(place, map, key), mr_tree_at(map, i)));
        }
        return result;
}

static MrTree *copy(Place place, const MrTree *tree) {
        if (mr_tree_type(tree) == MR_TREE_MAP)
                return copy_map(place, tree);
        if (mr_tree_type(tree) == MR_TREE_LIST) {
                MrTree *list = mr_tree_new_list();
                for (size_t i = 0; i < mr_tree_size(tree); i++)
                        mr_tree_append(list, copy(place, mr_tree_at(tree, i)));
                return list;
        }
        if (place.is_secret || has_secret_name(&place, tree))
                return mr_tree_new_string(VIEW_MASK);
        return mr_tree_string(tree) ? copy_text(&place, tree) : mr_tree_copy(tree);
}

MrTree *redactor_copy(const Redactor *redactor, const char *ns, const MrTree *tree) {
        return copy((Place){.redactor = redactor, .ns = ns, .parent = "", .name = ""}, tree);
}
