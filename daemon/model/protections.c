#include "protections.h"

#include <stdlib.h>
#include <string.h>

#include "annotation-table.h"
#include "annotations.h"
#include "internal/resources.h"
#include "overrides.h"
#include "sdk/spelling.h"

#define DELETE_CLAIM "deleteClaim"
#define CLAIM_PREFIX "data-"
#define DIGITS "0123456789"
#define NO_ID (-1)

const MrPair protecting_annotations[] = {
        {ANNOTATION_PAUSE, "true"},
        {MR_PROCEDURE_ANNOTATION, "pause"},
        {"strimzi.io/managed", "false"},
        {ANNOTATION_CONFIRM, "false"},
        {},
};

/* Wrong quotes around the value may be why the resource is refused. Strimzi ignores the case. */
static bool says(const MrTree *value, const char *word) {
        _cleanup_buf_ MrBuf text = {};

        return value && mr_tree_text(value, &text) && mr_is_word(mr_buf_text(&text), word);
}

static MrTree *metadata_of(const MrTree *resource, const char *field) {
        return mr_tree_get(mr_tree_get(resource, "metadata"), field);
}

/* --- annotations */

bool protection_is_set(const MrTree *resource, const MrPair *annotation) {
        return says(mr_tree_get(metadata_of(resource, "annotations"), annotation->key),
                    annotation->value);
}

static void set_tag(MrTree *resource, const char *field, const MrPair *tag) {
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(resource, "metadata"), field), tag->key,
                           tag->value);
}

void protection_set(MrTree *resource, const MrPair *annotation) {
        set_tag(resource, "annotations", annotation);
}

static bool add_annotations(MrTree *resource, const MrTree *from) {
        bool any = false;

        for (const MrPair *row = protecting_annotations; row->key; row++) {
                /* A value of a file that a command has overridden is not new. */
                if (!protection_is_set(from, row) || protection_is_set(resource, row) ||
                    says(override_of(resource, row->key), row->value))
                        continue;
                protection_set(resource, row);
                any = true;
        }
        return any;
}

static bool is_protected_by(const MrTree *resource, const char *key) {
        for (const MrPair *row = protecting_annotations; row->key; row++)
                if (mr_streq(row->key, key))
                        return protection_is_set(resource, row);
        return false;
}

/* A switch that is misspelled, or among the labels, makes the deletion of a tenant wait. */
static bool add_missed(const Registry *registry, const MrKind *kind, const char *field,
                       MrTree *resource, const MrTree *from) {
        const MrTree *tags = metadata_of(from, field);
        bool any = false;

        for (size_t i = 0; mr_tree_type(tags) == MR_TREE_MAP && i < mr_tree_size(tags); i++) {
                MrPair tag = {mr_tree_key(tags, i), mr_tree_string(mr_tree_at(tags, i))};
                MrResource alone = {.kind = kind};
                *(mr_streq(field, "labels") ? &alone.labels : &alone.annotations) =
                        (MrPairs){.items = &tag, .n = 1};
                if (!tag.value ||
                    says(mr_tree_get(metadata_of(resource, field), tag.key), tag.value) ||
                    is_protected_by(resource, tag.key) || !registry_missed_switch(registry, &alone))
                        continue;
                set_tag(resource, field, &tag);
                any = true;
        }
        return any;
}

/* --- storage */

/* Keeping is the default. If the volume cannot be found, a `false` for any other one counts. */
static bool keeps(const MrTree *storage, int64_t id) {
        const MrTree *volumes = mr_tree_get(storage, "volumes");
        bool any = says(mr_tree_get(storage, DELETE_CLAIM), "false");

        if (id == NO_ID && mr_tree_type(storage) == MR_TREE_MAP &&
            (!volumes || says(mr_tree_get(storage, "type"), "persistent-claim")))
                return !says(mr_tree_get(storage, DELETE_CLAIM), "true");
        MR_TREE_EACH (volume, volumes) {
                if (mr_tree_get_int(volume, "id", NO_ID) == id)
                        return !says(mr_tree_get(volume, DELETE_CLAIM), "true");
                any |= says(mr_tree_get(volume, DELETE_CLAIM), "false");
        }
        return any;
}

static bool add_to_volume(MrTree *volume, int64_t id, const MrTree *from) {
        if (!says(mr_tree_get(volume, DELETE_CLAIM), "true") || !keeps(from, id))
                return false;
        mr_tree_set_bool(volume, DELETE_CLAIM, false);
        return true;
}

static bool add_to_group(MrTree *group, const MrTree *from) {
        MrTree *storage = mr_tree_get(group, "storage"), *volumes = mr_tree_get(storage, "volumes");
        bool any = add_to_volume(storage, NO_ID, mr_tree_get(from, "storage"));

        for (size_t i = 0; i < mr_tree_size(volumes); i++)
                any |= add_to_volume(mr_tree_at(volumes, i),
                                     mr_tree_get_int(mr_tree_at(volumes, i), "id", NO_ID),
                                     mr_tree_get(from, "storage"));
        return any;
}

static void list_group(MrTree *storages, const char *cluster, const char *name,
                       const MrTree *group) {
        if (!cluster || !name || !mr_tree_get(group, "storage"))
                return;
        _cleanup_free_ char *key = mr_strf("%s-%s", cluster, name);
        mr_tree_set(storages, key, mr_tree_copy(mr_tree_get(group, "storage")));
}

MrTree *mr_storages_of(const MrKind *kind, const MrTree *resource) {
        const MrTree *spec = mr_tree_get(resource, "spec");
        const char *name = mr_tree_string(metadata_of(resource, "name"));
        MrTree *storages = mr_tree_new_map();

        if (kind->owner_label)
                list_group(storages,
                           mr_tree_get_string(metadata_of(resource, "labels"), kind->owner_label),
                           name, spec);
        else if (mr_tree_type(spec) == MR_TREE_MAP)
                for (size_t i = 0; i < mr_tree_size(spec); i++)
                        list_group(storages, name, mr_tree_key(spec, i), mr_tree_at(spec, i));
        return storages;
}

bool mr_storages_keep(const MrTree *storages, const char *claim) {
        if (!mr_starts_with(claim, CLAIM_PREFIX))
                return false;
        const char *rest = claim + strlen(CLAIM_PREFIX), *number = strrchr(rest, '-') ?: rest;
        _cleanup_free_ char *group = mr_strndup(rest, (size_t) (number - rest));
        size_t n = strspn(group, DIGITS);

        if (mr_tree_get(storages, group) || n == 0 || group[n] != '-')
                return keeps(mr_tree_get(storages, group), NO_ID);
        return keeps(mr_tree_get(storages, group + n + 1), strtoll(group, NULL, 10));
}

/* --- all of them */

bool protections_add(const Registry *registry, MrTree *resource, const MrTree *from) {
        const MrKind *kind = registry_find(registry, mr_tree_get_string(resource, "kind"));
        MrTree *spec = mr_tree_get(resource, "spec"), *other = mr_tree_get(from, "spec");

        if (!kind || kind->is_data)
                return false;
        bool any = add_annotations(resource, from);
        if (kind->about_kind) {
                any |= add_missed(registry, kind, "annotations", resource, from);
                any |= add_missed(registry, kind, "labels", resource, from);
                return any;
        }
        any |= add_to_group(spec, other);
        for (size_t i = 0; mr_tree_type(spec) == MR_TREE_MAP && i < mr_tree_size(spec); i++)
                any |= add_to_group(mr_tree_at(spec, i), mr_tree_get(other, mr_tree_key(spec, i)));
        return any;
}

bool protections_are_only_change(const Registry *registry, const MrTree *before,
                                 const MrTree *after) {
        static const char *const paths[] = {"spec", "metadata.annotations", "metadata.labels"};
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(before);
        bool is_only = protections_add(registry, copy, after);

        for (size_t i = 0; is_only && i < MR_ELEMENTS(paths); i++)
                is_only = mr_tree_equal(mr_tree_find(copy, paths[i], false),
                                        mr_tree_find(after, paths[i], false));
        return is_only;
}
