/* Writes resources and checks that the writer owns them. Each function is one commit. */

#include <errno.h>
#include <string.h>

#include "base/clock.h"
#include "internal/tenants.h"
#include "model/approvals.h"
#include "model/file-grace.h"
#include "model/overrides.h"
#include "sdk/alloc.h"
#include "sdk/resource.h"
#include "sdk/str.h"
#include "store/uid.h"

int write_find(Store *store, const MrTree *object, ObjectKey *key, StoreResource *ret,
               MrError *err) {
        int r = object_key(object, key, err);

        if (r < 0)
                return r;
        r = store_get(store, key->kind, key->ns, key->name, ret, NULL);
        if (r == -ENOENT)
                return 0;
        if (r < 0) /* Repeat the call to get the error message. */
                return store_get(store, key->kind, key->ns, key->name, ret, err);
        return 1;
}

/* An in-memory store derives the uid of a file's resource, so that it survives a restart. */
static Write write_new(const Store *store, const MrTree *object, const ObjectKey *key,
                       const char *source) {
        Write write = {.change = STORE_ADDED,
                       .source = source,
                       .is_lazy = mr_starts_with(source, "file:"),
                       .object = object_accept(object, key),
                       .generation = 1};
        MrTree *metadata = mr_tree_get(write.object, "metadata");
        char uid[37], now[TIME_TEXT_MAX];

        if (write.is_lazy && store->is_in_memory)
                uid_of_key(key, uid);
        else
                uid_new(uid);
        time_text(now_realtime_sec(), now);
        mr_tree_set_string(metadata, "uid", uid);
        mr_tree_set_string(metadata, "creationTimestamp", now);
        return write;
}

static int fail_exists(const StoreResource *stored, MrError *err) {
        const MrTree *approval =
                mr_tree_find(stored->tree, "status." MR_APPROVALS_KEY "[0]", false);
        const char *why = mr_tree_find_string(stored->tree, "status.conditions[Ready].message");

        if (stored->is_deleting && approval && approval_is_awaited(approval)) {
                _cleanup_free_ char *message = approval_message(approval);
                return store_fail(err, EEXIST, MR_CONFLICT,
                                  "%s %s/%s is being deleted, and that waits for an approval: %s",
                                  stored->kind, stored->ns, stored->name, message);
        }
        if (stored->is_deleting)
                return store_fail(err, EEXIST, MR_CONFLICT,
                                  "%s %s/%s is being deleted; wait until it is gone and try again, "
                                  "or use 'millctl edit' if its spec holds that up%s%s",
                                  stored->kind, stored->ns, stored->name,
                                  why ? ". Its status: " : "", why ?: "");
        return store_fail(err, EEXIST, MR_CONFLICT, "%s %s/%s exists already", stored->kind,
                          stored->ns, stored->name);
}

int store_create(Store *store, const MrTree *object, StoreResource *ret, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        ObjectKey key;

        int r = write_find(store, object, &key, &stored, err);
        if (r != 0)
                return r < 0 ? r : fail_exists(&stored, err);
        _cleanup_write_ Write write = write_new(store, object, &key, "api");
        return write_commit(store, &write, ret, err);
}

/* The data of an immutable resource cannot change until the resource is deleted. */
static int check_immutable(const MrTree *object, const StoreResource *stored, MrError *err) {
        static const char *const fields[] = {"immutable", "data", "binaryData", "stringData"};

        if (!mr_tree_get_bool(stored->tree, "immutable", false))
                return 0;
        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                if (!mr_tree_equal(mr_tree_get(object, fields[i]),
                                   mr_tree_get(stored->tree, fields[i])))
                        return mr_fail(err, MR_INVALID, fields[i],
                                       "the %s %s is immutable; use another name, or save its "
                                       "values before you delete it and apply it again",
                                       stored->kind, stored->name);
        return 0;
}

/* Who changes a resource. */
typedef struct Writer {
        const char *source;
        bool takes_over;       /* it cancels a grace time and a deletion */
        const char *manager;   /* of an apply */
        const MrTree *applied; /* the request of an apply, otherwise NULL */
} Writer;

static void take_over(MrTree *object) {
        MrTree *metadata = mr_tree_get(object, "metadata");

        mr_tree_remove(metadata, METADATA_DELETE_AFTER);
        mr_tree_remove(metadata, "deletionTimestamp");
        mr_tree_remove(metadata, "managedFields");
}

static void settle_overrides(MrTree *object, const Writer *writer, const StoreResource *stored) {
        if (!mr_starts_with(writer->source, "file:"))
                mr_tree_remove(mr_tree_get(object, "metadata"), METADATA_OVERRIDES);
        else if (writer->takes_over)
                overrides_keep(object, stored->tree);
        else
                overrides_note(object, stored->tree);
}

/* Returns 1 and the write in `ret`, or 0 if nothing changes. */
static int write_change(const MrTree *object, const Writer *writer, const ObjectKey *key,
                        const StoreResource *stored, Write *ret, MrError *err) {
        const char *source = writer->source;
        _cleanup_write_ Write write = {.change = STORE_MODIFIED,
                                       .source = source,
                                       .is_lazy = writer->takes_over &&
                                                  mr_starts_with(source, "file:"),
                                       .generation = stored->generation};

        int r = check_immutable(object, stored, err);
        if (r < 0)
                return r;
        write.object = object_accept(object, key);
        object_inherit(write.object, stored->tree);
        if (writer->takes_over)
                take_over(write.object);
        settle_overrides(write.object, writer, stored);
        if (writer->applied)
                r = object_note_applied(write.object, stored->tree, writer->manager,
                                        writer->applied, err);
        if (r < 0)
                return r;
        if (mr_streq(source, stored->source) && mr_tree_equal(write.object, stored->tree))
                return 0;
        if (!writer->applied && mr_streq(source, "api"))
                object_note_changed(write.object, stored->tree);
        if (!object_content_equal(write.object, stored->tree) ||
            (writer->takes_over && stored->is_deleting))
                write.generation++;
        write_compare_labels(&write, stored->tree);
        *ret = write;
        write = (Write){};
        return 1;
}

static int check_not_from_file(const StoreResource *stored, MrError *err) {
        if (mr_streq(stored->source, STORE_SOURCE_PLATFORM))
                return store_fail(err, EREMOTE, MR_DENIED,
                                  "%s %s/%s is kept by the API server of the cluster and is "
                                  "read-only here; change it there, with kubectl",
                                  stored->kind, stored->ns, stored->name);
        if (!mr_starts_with(stored->source, "file:"))
                return 0;
        if (file_grace_end(stored->tree))
                return store_fail(err, EPERM, MR_DENIED,
                                  "%s %s/%s is no longer in the file %s; put it back, or apply it "
                                  "in full with millctl apply",
                                  stored->kind, stored->ns, stored->name,
                                  stored->source + strlen("file:"));
        return store_fail(err, EPERM, MR_DENIED,
                          "%s %s/%s comes from the file %s and is read-only here; change the file",
                          stored->kind, stored->ns, stored->name, stored->source + strlen("file:"));
}

static int fail_stale(const StoreResource *stored, MrError *err) {
        return store_fail(
                err, ESTALE, MR_CONFLICT,
                "%s %s/%s has changed since it was read; get it again and repeat the change",
                stored->kind, stored->ns, stored->name);
}

static int check_same(const MrTree *object, const StoreResource *stored, MrError *err) {
        const MrTree *metadata = mr_tree_get(object, "metadata");
        const char *version = mr_tree_get_string(metadata, "resourceVersion");
        const char *uid = mr_tree_get_string(metadata, "uid");
        int64_t number;

        if (!mr_is_empty(version) &&
            (mr_parse_int(version, &number) < 0 || number != stored->version))
                return fail_stale(stored, err);
        if (!mr_is_empty(uid) && !mr_streq(uid, stored->uid))
                return fail_stale(stored, err);
        return 0;
}

/* Commits the result of write_change() or write_apply(), which returned `r`. */
static int finish(Store *store, int r, Write *write, StoreResource *stored, StoreResource *ret,
                  MrError *err) {
        if (r > 0) {
                r = write_commit(store, write, ret, err);
                return r < 0 ? r : 1;
        }
        if (r == 0 && ret) {
                *ret = *stored;
                *stored = (StoreResource){};
        }
        return r;
}

static int check_update(const MrTree *object, const ObjectKey *key, const StoreResource *stored,
                        MrError *err) {
        /* A deleted resource has left its source, and may need an annotation to go. */
        if ((stored->is_deleting || file_grace_end(stored->tree)) &&
            object_content_equal(object, stored->tree))
                return 0;
        if (mr_starts_with(stored->source, "file:") && overrides_suffice(object, key, stored->tree))
                return 0;
        return check_not_from_file(stored, err);
}

int store_update(Store *store, const MrTree *object, StoreResource *ret, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_write_ Write write = {};
        ObjectKey key;

        int r = object_key(object, &key, err);
        if (r == 0)
                r = store_get(store, key.kind, key.ns, key.name, &stored, err);
        if (r == 0)
                r = check_update(object, &key, &stored, err);
        if (r == 0)
                r = check_same(object, &stored, err);
        if (r == 0)
                r = write_change(object, &(Writer){.source = stored.source}, &key, &stored, &write,
                                 err);
        return finish(store, r, &write, &stored, ret, err);
}

/* Whether the deletion of a tenant waits, and has removed nothing. */
static bool deletion_is_held(const StoreResource *stored) {
        const MrResource tenant = {.is_deleted = true, .tree = stored->tree};

        return stored->is_deleting && !mr_streq(stored->source, STORE_SOURCE_PLATFORM) &&
               (mr_deletion_waits(&tenant) ||
                mr_streq(mr_tree_find_string(stored->tree, "status.conditions[Ready].reason"),
                         MR_IN_USE));
}

/* Like write_change(), for an apply. An empty `stored` means that the resource is new. */
static int write_apply(const Store *store, const char *manager, const MrTree *object,
                       const ObjectKey *key, const StoreResource *stored, Write *ret,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *merged = NULL;
        const bool returns = file_grace_end(stored->tree) || deletion_is_held(stored);
        Writer writer = {.source = returns ? "api" : stored->source,
                         .takes_over = returns,
                         .manager = manager,
                         .applied = object};

        if (stored->is_deleting && !returns)
                return fail_exists(stored, err);
        if (!stored->tree) {
                *ret = write_new(store, object, key, "api");
                int r = object_note_applied(ret->object, NULL, manager, object, err);
                return r < 0 ? r : 1;
        }
        merged = object_apply(stored->tree, mr_streq(stored->source, STORE_SOURCE_PLATFORM),
                              manager, object);
        return write_change(merged, &writer, key, stored, ret, err);
}

int store_apply(Store *store, const MrTree *object, StoreResource *ret, MrError *err) {
        return store_apply_as(store, STORE_DEFAULT_MANAGER, object, ret, err);
}

int store_apply_as(Store *store, const char *manager, const MrTree *object, StoreResource *ret,
                   MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_write_ Write write = {};
        ObjectKey key;

        int r = write_find(store, object, &key, &stored, err);
        if (r > 0 && !file_grace_end(stored.tree))
                r = check_not_from_file(&stored, err);
        if (r >= 0 && stored.tree)
                r = check_same(object, &stored, err);
        if (r >= 0)
                r = write_apply(store, manager, object, &key, &stored, &write, err);
        return finish(store, r, &write, &stored, ret, err);
}

int store_preview(Store *store, const MrTree *object, MrTree **ret, MrError *err) {
        return store_preview_as(store, STORE_DEFAULT_MANAGER, object, ret, err);
}

int store_preview_as(Store *store, const char *manager, const MrTree *object, MrTree **ret,
                     MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_write_ Write write = {};
        ObjectKey key;

        int r = write_find(store, object, &key, &stored, err);
        if (r >= 0)
                r = write_apply(store, manager, object, &key, &stored, &write, err);
        if (r > 0)
                write_stamp(&write, store_version(store));
        if (r >= 0)
                *ret = r > 0 ? TAKE(write.object) : TAKE(stored.tree);
        return r;
}

/* The write takes the stored tree and borrows the rest. */
static Write write_status(StoreResource *stored, MrTree *take_status) {
        mr_tree_set(stored->tree, "status", take_status);
        return (Write){.change = STORE_MODIFIED,
                       .source = stored->source,
                       .is_status_only = true,
                       .is_lazy = true,
                       .object = TAKE(stored->tree),
                       .generation = stored->generation};
}

int store_update_status(Store *store, const char *kind, const char *ns, const char *name,
                        const MrTree *status, int64_t expected, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};

        int r = store_get(store, kind, ns, name, &stored, err);
        if (r < 0)
                return r;
        if (expected != 0 && expected != stored.version)
                return fail_stale(&stored, err);
        if (mr_tree_equal(status, mr_tree_get(stored.tree, "status")))
                return 0;
        _cleanup_write_ Write write = write_status(&stored, mr_tree_copy(status));
        r = write_commit(store, &write, NULL, err);
        return r < 0 ? r : 1;
}

int store_update_statuses(Store *store, MrTree *take_statuses, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *statuses = take_statuses;
        size_t n = mr_tree_size(statuses), n_writes = 0;
        _cleanup_resources_ StoreResources stored = {mr_new(StoreResource, n), n};
        _cleanup_free_ Write *writes = mr_new(Write, n);
        const char *unreadable = NULL;

        for (size_t i = 0; i < n; i++) {
                MrTree *status = mr_tree_at(statuses, i);
                int r = store_get_key(store, mr_tree_key(statuses, i), &stored.items[i], NULL);
                if (r < 0 && r != -ENOENT)
                        unreadable = mr_tree_key(statuses, i);
                else if (r >= 0 &&
                         !mr_tree_equal(status, mr_tree_get(stored.items[i].tree, "status")))
                        writes[n_writes++] = write_status(&stored.items[i], mr_tree_share(status));
        }
        int r = write_commit_all(store, writes, n_writes, err);
        for (size_t i = 0; i < n_writes; i++)
                write_done(&writes[i]);
        /* Repeat the read to get the error message. */
        _cleanup_resource_ StoreResource again = {};
        return r >= 0 && unreadable ? store_get_key(store, unreadable, &again, err) : r;
}

/* `grace_end` NULL removes that mark. */
static int write_marks(Store *store, StoreResource *stored, bool is_deleting, const char *grace_end,
                       MrError *err) {
        _cleanup_write_ Write write = {.change = STORE_MODIFIED,
                                       .source = stored->source,
                                       .object = TAKE(stored->tree),
                                       .generation = stored->generation + is_deleting};
        MrTree *metadata = mr_tree_get(write.object, "metadata");
        char now[TIME_TEXT_MAX];

        time_text(now_realtime_sec(), now);
        if (is_deleting && !stored->is_deleting)
                mr_tree_set_string(metadata, "deletionTimestamp", now);
        mr_tree_remove(metadata, METADATA_DELETE_AFTER);
        mr_tree_set_string(metadata, METADATA_DELETE_AFTER, grace_end);
        int r = write_commit(store, &write, NULL, err);
        return r < 0 ? r : 1;
}

int write_deletion(Store *store, StoreResource *stored, MrError *err) {
        if (stored->is_deleting && !file_grace_end(stored->tree))
                return 0;
        return write_marks(store, stored, true, NULL, err);
}

int store_begin_grace(Store *store, const char *key, int64_t end_sec, bool is_deleting,
                      MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        char end[TIME_TEXT_MAX];

        time_text(end_sec, end);
        int r = store_get_key(store, key, &stored, err);
        return r < 0 ? r : write_marks(store, &stored, is_deleting, end, err);
}

int store_delete(Store *store, const char *kind, const char *ns, const char *name, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};

        int r = store_get(store, kind, ns, name, &stored, err);
        if (r == 0 && !file_grace_end(stored.tree))
                r = check_not_from_file(&stored, err);
        return r < 0 ? r : write_deletion(store, &stored, err);
}

int store_delete_file_resource(Store *store, const char *kind, const char *ns, const char *name,
                               MrError *err) {
        _cleanup_resource_ StoreResource stored = {};

        int r = store_get(store, kind, ns, name, &stored, err);
        return r < 0 ? r : write_deletion(store, &stored, err);
}

int store_remove(Store *store, const char *kind, const char *ns, const char *name, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_write_ Write write = {.change = STORE_DELETED};

        int r = store_get(store, kind, ns, name, &stored, err);
        if (r < 0)
                return r;
        write.source = stored.source;
        write.generation = stored.generation;
        write.object = TAKE(stored.tree);
        return write_commit(store, &write, NULL, err);
}

static int check_free_for_file(const StoreResource *stored, const StoreFilePut *put, MrError *err) {
        if (mr_streq(stored->source, STORE_SOURCE_PLATFORM))
                return store_fail(err, EEXIST, MR_CONFLICT,
                                  "%s %s/%s is kept by the API server of the cluster already; "
                                  "change it there, and take it out of the file",
                                  stored->kind, stored->ns, stored->name);
        return stored->is_deleting && !put->cancels_deletion ? fail_exists(stored, err) : 0;
}

/* Returns 1 and the write in `ret`, or 0 if nothing changes. */
static int write_of_file(Store *store, const StoreFilePut *put, const char *source, Write *ret,
                         MrError *err) {
        const Writer writer = {.source = source, .takes_over = true};
        const MrTree *object = put->object;
        _cleanup_resource_ StoreResource stored = {};
        ObjectKey key;

        int r = write_find(store, object, &key, &stored, err);
        if (r < 0)
                return r;
        if (r == 0) {
                *ret = write_new(store, object, &key, source);
                return 1;
        }
        r = check_free_for_file(&stored, put, err);
        return r < 0 ? r : write_change(object, &writer, &key, &stored, ret, err);
}

int store_put_file(Store *store, const char *path, StoreFilePut *puts, size_t n, MrError *err) {
        _cleanup_free_ char *source = mr_strf("file:%s", path);
        _cleanup_free_ Write *writes = mr_new(Write, n);
        size_t n_writes = 0;
        int r = 0;

        for (size_t i = 0; i < n && r >= 0; i++) {
                r = write_of_file(store, &puts[i], source, &writes[n_writes], err);
                puts[i].has_changed = r > 0;
                n_writes += r > 0;
                if (r < 0)
                        r = mr_error_at(err, r, path, mr_tree_line(puts[i].object),
                                        mr_tree_column(puts[i].object));
        }
        if (r >= 0)
                r = write_commit_all(store, writes, n_writes, err);
        for (size_t i = 0; i < n_writes; i++)
                write_done(&writes[i]);
        return r;
}
