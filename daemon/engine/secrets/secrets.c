#include <assert.h>
#include <string.h>

#include "aside.h"
#include "base/clock.h"
#include "internal/authorities.h"
#include "internal/tenant-leaving.h"
#include "internal/tenants.h"
#include "model/annotations.h"
#include "reconcile/secrets/existing.h"
#include "reconcile/secrets/request.h"
#include "sdk/owner.h"
#include "sdk/secret-notes.h"
#include "secrets.h"
#include "store/credentials.h"
#include "store/records.h"

/* A restore creates Secrets one by one. Their cluster waits this long for the next one. */
#define RESTORE_USEC (3 * SEC)

/* Binary values are stored as bytes. */
void stored_secret_fill(const Secret *secret, const MrPairs *labels, StoredSecret *ret) {
        size_t n = secret_size(secret);

        ret->values = mr_new(StoreSecretValue, n);
        ret->bytes = mr_new(MrBuf, n);
        for (size_t i = 0; i < n; i++) {
                const char *text = secret_value_at(secret, i);
                if (!secret_key_is_binary(secret_key_at(secret, i)) ||
                    mr_unbase64(text, strlen(text), &ret->bytes[i]) < 0)
                        mr_buf_puts(&ret->bytes[i], text);
                ret->values[i] = (StoreSecretValue){
                        .key = secret_key_at(secret, i),
                        .data = mr_buf_text(&ret->bytes[i]),
                        .size = ret->bytes[i].size,
                };
        }
        ret->put = (StoreSecretPut){
                .name = secret_name(secret), .values = ret->values, .n = n, .labels = labels};
}

void stored_secret_done(StoredSecret *stored) {
        for (size_t i = 0; i < stored->put.n; i++)
                mr_buf_wipe(&stored->bytes[i]);
        free(stored->bytes);
        free(stored->values);
}

int secret_sync_put(SecretSync *secrets, const char *ns, const Secret *secret,
                    const MrPairs *labels, const MrPairs *notes, MrError *err) {
        _cleanup_(stored_secret_done) StoredSecret stored = {};

        stored_secret_fill(secret, labels, &stored);
        if (notes)
                stored.put.notes = *notes;
        return store_secrets_put(secrets->args->store, ns, &stored.put, 1, err);
}

int secret_sync_drop_request(SecretSync *secrets, const char *ns, const char *name, MrError *err) {
        _cleanup_free_ char *request = mr_strf("%s" REQUEST_SUFFIX, name);

        return store_secret_remove(secrets->args->store, ns, request, err);
}

int secret_sync_store(SecretSync *secrets, const char *ns, const char *name, const MrTree *kept,
                      MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs labels = mr_pairs_of(arena, mr_tree_get(kept, "labels")),
                notes = mr_pairs_of(arena, mr_tree_get(kept, "notes"));
        const MrTree *values = mr_tree_get(kept, "values");
        _cleanup_(secret_freep) Secret *secret = secret_new(name);

        for (size_t i = 0; i < mr_tree_size(values); i++)
                secret_set(secret, mr_tree_key(values, i), mr_tree_string(mr_tree_at(values, i)));
        if (mr_tree_get_string(kept, "owner"))
                mr_pairs_set(arena, &notes, MR_OWNER_NOTE, mr_tree_get_string(kept, "owner"));
        int r = secret_sync_put(secrets, ns, secret, &labels, &notes, err);
        if (r < 0)
                return r;
        return store_record_set(secrets->args->store, MR_RECORD_SIGNS, ns, name,
                                mr_tree_get_string(kept, "signs"), err);
}

/* No node uses such a secret, so it does not come back when its copy is deleted. */
static bool goes_with_copy(const SecretSync *secrets, const char *ns, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;

        (void) store_secret_annotations(secrets->args->store, ns, name, &notes, NULL);
        return mr_tree_get(mr_tree_get(notes, name), MR_LEFT_NOTE) ||
               store_secret_is_of_user(secrets->args->store, ns, name);
}

static int remove_secret(SecretSync *secrets, const char *ns, const char *name, MrError *err) {
        int r = store_secret_remove(secrets->args->store, ns, name, err);

        return r < 0 ? r
                     : store_record_set(secrets->args->store, MR_RECORD_SIGNS, ns, name, NULL, err);
}

/* Finds the Secrets that were deleted while the daemon was down. */
static void drop_deleted(SecretSync *secrets) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        (void) store_secret_list(secrets->args->store, NULL, &all, NULL);
        for (size_t i = 0; i < mr_tree_size(all); i++) {
                const char *ns = mr_tree_get_string(mr_tree_at(all, i), "namespace"),
                           *name = mr_tree_get_string(mr_tree_at(all, i), "name");
                if (!mr_tree_get(observer_last(secrets->observer)->unseen, ns) &&
                    !mr_manifests_find(observer_last(secrets->observer)->found, MR_SECRET_COPY, ns,
                                       name) &&
                    goes_with_copy(secrets, ns, name))
                        (void) remove_secret(secrets, ns, name, NULL);
        }
}

static void dismiss_request(Store *store, const MrResource *secret) {
        const char *value = mr_pairs_get(&secret->annotations, ANNOTATION_RENEW);
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;
        _cleanup_(mr_buf_wipe) MrBuf password = {};

        if (!value ||
            store_secret_get(store, secret->ns, secret->name, "password", &password, NULL) <= 0 ||
            store_secret_annotations(store, secret->ns, secret->name, &notes, NULL) < 0 ||
            mr_tree_get(mr_tree_get(notes, secret->name), RENEWABLE_NOTE))
                return;
        _cleanup_free_ char *mark = mr_strf("%s %s", secret->uid, value);
        if (store_secret_annotate(store, secret->ns, secret->name, MR_DONE_NOTE, mark, NULL) > 0)
                log_warning(NULL, NULL,
                            "The annotation " ANNOTATION_RENEW
                            " of the Secret %s/%s may be older than the upgrade, so the password "
                            "stays. Set another value for a new password.",
                            secret->ns, secret->name);
}

/* Version 0.2 ignored force-renew on a password and left the annotation. An upgrade must not act on
 * it. A state file records that this was checked. */
static void dismiss_old_requests(SecretSync *secrets) {
        static const char key[] = "renews-passwords";
        _cleanup_(mr_tree_freep) MrTree *checked = NULL;
        const TrackedList *all = cache_resources(secrets->cache);

        if (store_remembered(secrets->args->store, key, &checked, NULL) >= 0 &&
            mr_tree_size(checked) > 0)
                return;
        for (size_t i = tracked_list_place(all, SECRETS_BEGIN);
             i < tracked_list_place(all, SECRETS_END); i++)
                if (all->items[i]->document)
                        dismiss_request(secrets->args->store, &all->items[i]->document->resource);
        (void) store_remember(secrets->args->store, key, "true", NULL);
}

void secret_sync_begin(SecretSync *secrets) {
        assert(observer_seen(secrets->observer) > 0);
        dismiss_old_requests(secrets);
        if (!store_is_new(secrets->args->store) && secrets->args->platform->platform->lower_secrets)
                drop_deleted(secrets);
}

/* The key may name the namespace that the backup was made in. */
static Tracked *find_owner(const SecretSync *secrets, const char *ns, const char *key) {
        _cleanup_free_ char *kind = mr_strdup(key);
        char *former_ns, *name;

        return kind && mr_resource_key_split(kind, &former_ns, &name)
                       ? cache_get(secrets->cache, kind, ns, name)
                       : NULL;
}

typedef struct Comparison {
        const MrTree *values;
        size_t n_stored, n_equal;
} Comparison;

static int compare_value(void *userdata, const char *ns _unused_, const char *name _unused_,
                         const char *key, const void *data, size_t size) {
        Comparison *comparison = userdata;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        secret_value_text(key, data, size, &text);
        comparison->n_stored++;
        comparison->n_equal +=
                mr_streq(mr_tree_get_string(comparison->values, key), mr_buf_text(&text));
        return 0;
}

static int follow_copy(SecretSync *secrets, const char *ns, const char *name, const MrTree *kept,
                       MrError *err) {
        Comparison comparison = {.values = mr_tree_get(kept, "values")};
        const char *key = mr_tree_get_string(kept, "owner");
        Tracked *owner = find_owner(secrets, ns, key);

        int r = store_secret_each(secrets->args->store, ns, name, compare_value, &comparison, err);
        if (r < 0 || mr_tree_size(comparison.values) == 0)
                return r;
        /* Without its resource, no pass would revert an edit. A tenant asks about a password that
         * it has not made. */
        bool wins = mr_tree_get_bool(kept, "arrived", false) ||
                    (owner && owner->tenant &&
                     mr_tree_has_string(mr_tree_get(kept, "edited"), "password")) ||
                    (key && !owner && observer_seen(secrets->observer) > 0);
        if (comparison.n_stored > 0 && (!wins || comparison.n_equal == comparison.n_stored))
                return key ? store_secret_annotate(secrets->args->store, ns, name, MR_OWNER_NOTE,
                                                   key, err)
                           : 0;
        log_notice(NULL, NULL, "The Secret %s/%s exists already and is used.", ns, name);
        if (owner && owner->tenant)
                workqueue_add(owner, 0, "its Secret was restored");
        else if (owner)
                workqueue_delay(owner, now_usec() + RESTORE_USEC);
        workqueue_add_all(secrets->queue, ns, NULL, WORK_OBSERVE, "a Secret was restored");
        return secret_sync_store(secrets, ns, name, kept, err);
}

static bool is_orphan(const SecretSync *secrets, const char *ns, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;

        (void) store_secret_annotations(secrets->args->store, ns, name, &notes, NULL);
        const char *key = mr_tree_get_string(mr_tree_get(notes, name), MR_OWNER_NOTE);
        return key && !find_owner(secrets, ns, key);
}

static Tracked *tenant_of(const SecretSync *secrets, const char *ns, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *notes = NULL;

        (void) store_secret_annotations(secrets->args->store, ns, name, &notes, NULL);
        Tracked *owner = find_owner(secrets, ns,
                                    mr_tree_get_string(mr_tree_get(notes, name), MR_OWNER_NOTE));
        return owner && owner->tenant ? owner : NULL;
}

int secret_sync_follow_tenant(SecretSync *secrets, Tracked *tracked, MrError *err) {
        const MrResource *resource = &tracked->document->resource;
        bool may_be_declined =
                resource->is_deleted && mr_has_finalizer(resource->kind, resource->tree);

        int r = tracked->deleted_copy && !may_be_declined
                        ? remove_secret(secrets, tracked->ns, tracked->deleted_copy, err)
                        : 0;
        if (r >= 0)
                free(TAKE(tracked->deleted_copy));
        return r;
}

/* A user gets new credentials. The Secrets of a cluster come back, because its nodes use them. */
static int follow_deletion(SecretSync *secrets, const char *ns, const char *name, MrError *err) {
        if (!observer_is_recovering(secrets->observer, ns) && !goes_with_copy(secrets, ns, name) &&
            !is_orphan(secrets, ns, name))
                return 0;
        Tracked *tenant = tenant_of(secrets, ns, name);
        if (!tenant || observer_is_recovering(secrets->observer, ns) ||
            !mr_streq(tenant->deleted_copy ?: name, name))
                return remove_secret(secrets, ns, name, err);
        tenant->deleted_copy = tenant->deleted_copy ?: mr_strdup(name);
        workqueue_add(tenant, WORK_READ, "its Secret was deleted");
        return 0;
}

void secret_sync_take(SecretSync *secrets, const char *ns, const char *name, const MrTree *secret) {
        Tracked *owner = find_owner(secrets, ns, mr_tree_get_string(secret, "owner"));
        _cleanup_error_ MrError err = {};

        if (owner && mr_streq(owner->deleted_copy, name))
                free(TAKE(owner->deleted_copy));
        int r = !secret ? follow_deletion(secrets, ns, name, &err)
                : observer_is_recovering(secrets->observer, ns)
                        ? secret_sync_store(secrets, ns, name, secret, &err)
                        : follow_copy(secrets, ns, name, secret, &err);
        if (r >= 0 && secret)
                r = store_secret_annotate(secrets->args->store, ns, name, MR_LEFT_NOTE,
                                          mr_tree_get_string(secret, MR_LEFT_NOTE), &err);
        if (r < 0)
                log_error(NULL, NULL, "Secret %s/%s of the cluster cannot be taken over: %s", ns,
                          name, err.message);
}

/* --- the CAs of deleted clusters */

static bool may_have_storage(const SecretSync *secrets, const char *owner) {
        const MrTree *machines = observer_machines(secrets->observer);
        MrClaimFact claim;
        size_t cursor = 0;

        if (observer_next_claim(secrets->observer, owner, &cursor, &claim))
                return true;
        for (size_t i = 0; i < mr_tree_size(machines); i++)
                if (mr_machine_read(mr_tree_at(machines, i)).offline)
                        return true;
        return mr_tree_size(observer_environment(secrets->observer)->host.problems) > 0;
}

void secret_sync_drop_authorities(SecretSync *secrets, const char *ns, const char *owner) {
        _cleanup_(mr_tree_freep) MrTree *kept = NULL;
        Store *store = secrets->args->store;

        /* Without an observation, all storage would look deleted. */
        assert(observer_seen(secrets->observer) > 0);
        if (!owner || cache_get_key(secrets->cache, owner) || may_have_storage(secrets, owner))
                return;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *prefix = mr_arena_strf(arena, KEPT_AUTHORITY_KEY, owner, "");
        (void) store_remembered_as(store, prefix, KEPT_WITH_DATA, &kept, NULL);
        for (size_t i = 0; i < mr_tree_size(kept); i++) {
                const char *name = mr_tree_key(kept, i) + strlen(prefix),
                           *id = aside_id_lacking(secrets, owner, ns, name);
                if (id && aside_keep_authority(secrets, id, owner, ns, name, NULL) < 0)
                        continue;
                if (store_secret_remove(store, ns, name, NULL) > 0)
                        log_notice(NULL, NULL,
                                   "The CA %s/%s is removed, because %s has no storage left.", ns,
                                   name, owner);
                (void) store_secret_remove(store, ns, certificate_public_secret(arena, name), NULL);
                (void) store_secret_remove(
                        store, ns, mr_arena_strf(arena, "%s" MR_REVOKED_SUFFIX, name), NULL);
                (void) store_record_set(secrets->args->store, MR_RECORD_SIGNS, ns, name, NULL,
                                        NULL);
                (void) store_remember(store, mr_tree_key(kept, i), NULL, NULL);
        }
}
