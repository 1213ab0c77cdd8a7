/* Tracks the applied fields of an object in metadata.managedFields, with one entry for each
 * manager, as Kubernetes does. A manager's next apply removes its fields that it omits, unless
 * another manager has them too. It keeps fields set by a patch or a millctl verb. The last writer
 * of a value takes the field, so there are no conflicts. Maps are tracked by key; a list counts as
 * one value. Pure. */

#include <string.h>

#include "model/annotations.h"
#include "model/cluster-stop.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/resources.h"

#define MANAGED "managedFields"
#define FIELDS "fieldsV1"
#define PREFIX "f:"
#define ITSELF "."
/* The object must stay within the parser's limits. Field sets beyond REMEMBERED_MAX bytes are not
 * stored. Their manager is assumed to have all fields that no other manager has. */
#define MANAGERS_MAX 32U
#define DEPTH_MAX 16U
#define REMEMBERED_MAX (64U * 1024)

/* A map below DEPTH_MAX counts as one value. */
static bool is_open(const MrTree *value, unsigned depth) {
        return mr_tree_type(value) == MR_TREE_MAP && depth < DEPTH_MAX;
}

static const char *name_of(const MrTree *fields, size_t i) {
        const char *key = mr_tree_key(fields, i);

        return mr_starts_with(key, PREFIX) ? key + strlen(PREFIX) : "";
}

static MrTree *fields_of(const MrTree *map, unsigned depth) {
        MrTree *fields = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const MrTree *value = mr_tree_at(map, i);
                _cleanup_free_ char *key = mr_strf(PREFIX "%s", mr_tree_key(map, i));
                mr_tree_set(fields, key,
                            is_open(value, depth) ? fields_of(value, depth + 1)
                                                  : mr_tree_new_map());
        }
        return fields;
}

/* Omits the object's identity and server-side metadata. */
static MrTree *fields_of_object(const MrTree *object) {
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const ObjectKey key = {.name = mr_tree_get_string(metadata, "name"),
                               .ns = mr_tree_get_string(metadata, "namespace")};
        _cleanup_(mr_tree_freep) MrTree *written = object_accept(object, &key);

        mr_tree_remove(written, "apiVersion");
        mr_tree_remove(written, "kind");
        mr_tree_remove(mr_tree_get(written, "metadata"), "name");
        mr_tree_remove(mr_tree_get(written, "metadata"), "namespace");
        return fields_of(written, 0);
}

/* An untracked object was never applied, or comes from an older millraced whose apply replaced
 * everything. All its fields count as applied, except a pause and a stop. Removing a pause by
 * mistake could restart nodes. Keeping one is harmless: `millctl get` shows it and `millctl resume`
 * removes it. */
static MrTree *fields_assumed(const MrTree *stored) {
        MrTree *fields = fields_of_object(stored),
               *metadata = mr_tree_get(fields, PREFIX "metadata");

        mr_tree_remove(mr_tree_get(metadata, PREFIX "annotations"), PREFIX ANNOTATION_PAUSE);
        mr_tree_remove(mr_tree_get(metadata, PREFIX "annotations"), PREFIX STOP_ANNOTATION_KEY);
        return fields;
}

/* Copies from an API server have no managedFields. Treat their labels and annotations as not
 * applied: they often come from `kubectl annotate`, and kubectl apply would keep those. */
static MrTree *fields_elsewhere(const MrTree *stored) {
        MrTree *fields = fields_of_object(stored);

        mr_tree_remove(fields, PREFIX "metadata");
        return fields;
}

/* Leaves in `fields` what `taken` lacks. */
static void subtract(MrTree *fields, const MrTree *taken) {
        for (size_t i = 0; i < mr_tree_size(taken); i++) {
                MrTree *own = mr_tree_get(fields, mr_tree_key(taken, i));
                if (!own)
                        continue;
                subtract(own, mr_tree_at(taken, i));
                if (mr_tree_size(own) == 0)
                        mr_tree_remove(fields, mr_tree_key(taken, i));
        }
}

/* A stored set also names each map itself, as Kubernetes does for maps without a schema. Otherwise
 * Argo CD's server-side diff takes the map for a webhook's, and ignores all changes in it. */
static MrTree *mark_maps(MrTree *fields, bool is_marked) {
        for (size_t i = 0; i < mr_tree_size(fields); i++) {
                MrTree *inner = mark_maps(mr_tree_at(fields, i), is_marked);
                if (!is_marked)
                        mr_tree_remove(inner, ITSELF);
                else if (mr_tree_size(inner) > 0)
                        mr_tree_need_map(inner, ITSELF);
        }
        return fields;
}

static const MrTree *entries_of(const MrTree *object) {
        return mr_tree_get(mr_tree_get(object, "metadata"), MANAGED);
}

/* Returns a map manager → fields. `stored` is NULL for a new object. */
static MrTree *managers_of(const MrTree *stored) {
        const MrTree *entries = entries_of(stored);
        MrTree *managers = mr_tree_new_map();

        if (stored && mr_tree_size(entries) == 0)
                mr_tree_set(managers, STORE_DEFAULT_MANAGER, fields_assumed(stored));
        for (size_t i = 0; i < mr_tree_size(entries); i++) {
                const MrTree *entry = mr_tree_at(entries, i), *known = mr_tree_get(entry, FIELDS);
                const char *name = mr_tree_get_string(entry, "manager");
                MrTree *fields = mr_tree_set(managers, name ? name : STORE_DEFAULT_MANAGER,
                                             known ? mark_maps(mr_tree_copy(known), false)
                                                   : fields_assumed(stored));
                for (size_t k = 0; !known && k < mr_tree_size(entries); k++)
                        subtract(fields, mr_tree_get(mr_tree_at(entries, k), FIELDS));
        }
        return managers;
}

/* Removes the applied fields that `wanted` omits and `others` lacks. An omitted map is removed once
 * it is empty. */
static void forget(MrTree *map, const MrTree *applied, const MrTree *others, const MrTree *wanted,
                   unsigned depth) {
        /* From the end, so that a removal moves no keys that go too. */
        for (size_t i = mr_tree_size(applied); i-- > 0;) {
                const char *key = name_of(applied, i);
                MrTree *value = mr_tree_get(map, key);
                const MrTree *next = mr_tree_get(wanted, key),
                             *shared = mr_tree_get(others, mr_tree_key(applied, i));

                if (is_open(value, depth) && (!next || is_open(next, depth)))
                        forget(value, mr_tree_at(applied, i), shared, next, depth + 1);
                if (value && !next && !shared &&
                    (!is_open(value, depth) || mr_tree_size(value) == 0))
                        mr_tree_remove(map, key);
        }
}

static void lay_over(MrTree *map, const MrTree *wanted, unsigned depth) {
        for (size_t i = 0; i < mr_tree_size(wanted); i++) {
                const char *key = mr_tree_key(wanted, i);
                const MrTree *value = mr_tree_at(wanted, i);
                MrTree *old = mr_tree_get(map, key);

                if (is_open(old, depth) && is_open(value, depth))
                        lay_over(old, value, depth + 1);
                else
                        mr_tree_set(map, key, mr_tree_copy(value));
        }
}

MrTree *object_apply(const MrTree *stored, bool is_elsewhere, const char *manager,
                     const MrTree *object) {
        _cleanup_(mr_tree_freep) MrTree *managers = managers_of(is_elsewhere ? NULL : stored),
                                        *others = mr_tree_new_map();
        MrTree *merged = mr_tree_copy(stored);

        if (is_elsewhere)
                mr_tree_set(managers, manager, fields_elsewhere(stored));
        for (size_t i = 0; i < mr_tree_size(managers); i++)
                if (!mr_streq(mr_tree_key(managers, i), manager))
                        lay_over(others, mr_tree_at(managers, i), 0);
        forget(merged, mr_tree_get(managers, manager), others, object, 0);
        lay_over(merged, object, 0);
        return merged;
}

static size_t size_of(const MrTree *fields) {
        size_t size = 0;

        for (size_t i = 0; i < mr_tree_size(fields); i++)
                size += strlen(mr_tree_key(fields, i)) + strlen("\"\":{},") +
                        size_of(mr_tree_at(fields, i));
        return size;
}

/* Every applied object has metadata. */
static bool has_fields(const MrTree *fields) {
        const MrTree *metadata = mr_tree_get(fields, PREFIX "metadata");

        return mr_tree_size(fields) > (metadata && mr_tree_size(metadata) == 0);
}

/* One entry always stays, because an object without any counts as untracked. */
static void remember(MrTree *object, const MrTree *managers) {
        MrTree *entries =
                mr_tree_set(mr_tree_need_map(object, "metadata"), MANAGED, mr_tree_new_list());
        size_t room = REMEMBERED_MAX, n = mr_tree_size(managers);

        for (size_t i = 0; i < n; i++) {
                const MrTree *fields = mr_tree_at(managers, i);
                size_t size = size_of(fields);
                if (!has_fields(fields) && (i + 1 < n || mr_tree_size(entries) > 0))
                        continue;
                MrTree *entry = mr_tree_append(entries, mr_tree_new_map());
                mr_tree_set_string(entry, "manager", mr_tree_key(managers, i));
                mr_tree_set_string(entry, "operation", "Apply");
                mr_tree_set_string(entry, "apiVersion", mr_tree_get_string(object, "apiVersion"));
                mr_tree_set_string(entry, "fieldsType", "FieldsV1");
                if (size > room)
                        continue;
                room -= size;
                mr_tree_set(entry, FIELDS, mark_maps(mr_tree_copy(fields), true));
        }
}

/* Stops tracking the fields whose value changed, and the maps that held only such fields. */
static void keep_equal(MrTree *fields, const MrTree *before, const MrTree *after, unsigned depth) {
        for (size_t i = mr_tree_size(fields); i-- > 0;) {
                const MrTree *old = mr_tree_get(before, name_of(fields, i)),
                             *new = mr_tree_get(after, name_of(fields, i));
                MrTree *inner = mr_tree_at(fields, i);
                bool is_map = is_open(old, depth) && is_open(new, depth),
                     had_fields = mr_tree_size(inner) > 0;

                if (is_map)
                        keep_equal(inner, old, new, depth + 1);
                if (is_map ? had_fields && mr_tree_size(inner) == 0
                           : !old || !new || !mr_tree_equal(old, new))
                        mr_tree_remove_at(fields, i);
        }
}

static MrTree *managers_after(const MrTree *before, const MrTree *after) {
        MrTree *managers = managers_of(before);

        for (size_t i = 0; i < mr_tree_size(managers); i++)
                keep_equal(mr_tree_at(managers, i), before, after, 0);
        return managers;
}

int object_note_applied(MrTree *object, const MrTree *before, const char *manager,
                        const MrTree *applied, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *managers = managers_after(before, object);

        const MrTree *fields = mr_tree_set(managers, manager, fields_of_object(applied));
        /* When kubectl changes to --server-side, it takes over the fields that it applies again.
         * Otherwise it could never remove them. */
        if (mr_streq(manager, "kubectl"))
                subtract(mr_tree_get(managers, "kubectl-client-side-apply"), fields);
        remember(object, managers);
        if (mr_tree_size(entries_of(object)) <= MANAGERS_MAX)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata." MANAGED,
                       "the resource has %u field managers already; use one of their names",
                       MANAGERS_MAX);
}

void object_note_changed(MrTree *object, const MrTree *before) {
        _cleanup_(mr_tree_freep) MrTree *managers = managers_after(before, object);

        remember(object, managers);
}
