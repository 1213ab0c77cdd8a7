/* The encrypted text is a JSON map from the name of a secret to what secret_sync_store() takes. */

#include "hand-over.h"

#include "crypto/certificate.h"
#include "crypto/envelope.h"
#include "sdk/foreign.h"
#include "sdk/relocation.h"
#include "sdk/secret-notes.h"
#include "store/credentials.h"
#include "store/records.h"

#define DATA_KEY "hand-over"

/* The cluster of the resource that has made the secret, or NULL. */
static const char *cluster_of(const SecretSync *secrets, const MrTree *secret) {
        const char *key = mr_tree_get_string(mr_tree_get(secret, "annotations"), MR_OWNER_NOTE);
        const Tracked *owner = key ? cache_get_key(secrets->cache, key) : NULL;

        return (owner && owner->document
                        ? mr_pairs_get(&owner->document->resource.labels, MR_FOREIGN_CLUSTER_LABEL)
                        : NULL)
                       ?: mr_tree_get_string(mr_tree_get(secret, "labels"),
                                             MR_FOREIGN_CLUSTER_LABEL);
}

/* --- at the source */

static bool is_lasting(const MrParts *parts, const char *name, MrArena *arena) {
        PART_EACH (part, parts, MR_PART_CERTIFICATE)
                if (!part->certificate.authority &&
                    (mr_streq(part->certificate.name, name) ||
                     mr_streq(certificate_public_secret(arena, part->certificate.name), name)))
                        return true;
        PART_EACH (part, parts, MR_PART_TRUST)
                if (mr_streq(part->trust.name, name))
                        return true;
        PART_EACH (part, parts, MR_PART_SECRET)
                if (mr_streq(part->secret.name, name))
                        return true;
        return false;
}

static int add_value(void *userdata, const char *ns _unused_, const char *name _unused_,
                     const char *key, const void *data, size_t size) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        secret_value_text(key, data, size, &text);
        mr_tree_set_string(userdata, key, mr_buf_text(&text));
        return 0;
}

static int add_secret(Store *store, const char *ns, const MrTree *listed, MrTree *all,
                      MrError *err) {
        const char *name = mr_tree_get_string(listed, "name");
        MrTree *entry = mr_tree_need_map(all, name);
        _cleanup_records_ StoreRecords signers = {};
        _cleanup_free_ char *key = mr_record_key(MR_RECORD_SIGNS, ns, name);

        mr_tree_set(entry, "labels", mr_tree_copy(mr_tree_get(listed, "labels")));
        mr_tree_set(entry, "notes", mr_tree_copy(mr_tree_get(listed, "annotations")));
        int r = store_records(store, (RecordQuery){MR_RECORD_SIGNS, ns, .name = name}, &signers,
                              err);
        RECORD_EACH (one, signers)
                if (mr_streq(one->key, key))
                        mr_tree_set_string(entry, "signs", one->value);
        return r < 0 ? r
                     : store_secret_each(store, ns, name, add_value,
                                         mr_tree_need_map(entry, "values"), err);
}

static int gather(SecretSync *secrets, const Tracked *cluster, const Desire *desire, MrTree *all,
                  MrError *err) {
        Store *store = secrets->args->store;
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf description = {};

        int r = store_secret_list(store, cluster->ns, &list, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(list); i++) {
                const MrTree *listed = mr_tree_at(list, i);
                const char *name = mr_tree_get_string(listed, "name");
                /* The passwords of early releases name no owner. */
                if (is_lasting(desire->parts, name, desire->arena) ||
                    (mr_streq(cluster_of(secrets, listed) ?: cluster->name, cluster->name) &&
                     store_secret_is_of_user(store, cluster->ns, name)))
                        r = add_secret(store, cluster->ns, listed, all, err);
        }
        mr_json_write(mr_tree_find(desire->status, MR_RELOCATION_KEY "." MR_DESCRIPTION_KEY, false),
                      0, &description);
        MrTree *source = mr_tree_need_map(
                all, mr_arena_strf(desire->arena, "%s" MR_JOIN_SECRET, cluster->name));
        mr_tree_set_string(mr_tree_need_map(source, "values"), MR_DESCRIPTION_KEY,
                           mr_buf_text(&description));
        return r;
}

int hand_over_make(SecretSync *secrets, const Tracked *cluster, const Desire *desire, MrTree **ret,
                   MrError *err) {
        const char *recipient = mr_parts_relocation(desire->parts)->recipient;
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        _cleanup_(mr_buf_wipe) MrBuf text = {}, envelope = {};

        if (!recipient)
                return mr_fail(err, MR_TRANSIENT, NULL, "%s has not been handed over",
                               cluster->name);
        int r = gather(secrets, cluster, desire, all, err);
        if (r < 0)
                return r;
        mr_json_write(all, 0, &text);
        r = envelope_close(recipient, &text, &envelope, err);
        if (r < 0)
                return r;
        *ret = mr_tree_new_map();
        mr_tree_set_string(*ret, "apiVersion", "v1");
        mr_tree_set_string(*ret, "kind", "Secret");
        mr_tree_set_string(mr_tree_need_map(*ret, "metadata"), "name",
                           mr_arena_strf(desire->arena, "%s" MR_HAND_OVER_SECRET, cluster->name));
        mr_tree_set_string(mr_tree_need_map(*ret, "stringData"), DATA_KEY, mr_buf_text(&envelope));
        return 0;
}

/* --- at the target */

/* A user that was applied early has got new credentials, and those are replaced. */
static int check_owners(SecretSync *secrets, const Tracked *cluster, const MrTree *all,
                        MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = store_secret_list(secrets->args->store, cluster->ns, &list, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(list); i++) {
                const MrTree *listed = mr_tree_at(list, i);
                const char *name = mr_tree_get_string(listed, "name"),
                           *other = cluster_of(secrets, listed);
                if (mr_tree_get(all, name) && other && !mr_streq(other, cluster->name))
                        r = mr_fail(err, MR_INVALID, NULL,
                                    "it has the Secret %s, which belongs to the cluster %s here; "
                                    "use another namespace",
                                    name, other);
        }
        return r;
}

/* The source's description comes last, because the cluster goes on once it has that. */
static int store_all(SecretSync *secrets, const Tracked *cluster, const MrTree *all,
                     const char *last, MrError *err) {
        int r = check_owners(secrets, cluster, all, err);

        if (!mr_tree_get(all, last))
                return mr_fail(err, MR_INVALID, NULL, "it belongs to a cluster of another name");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(all); i++)
                if (mr_is_object_name(mr_tree_key(all, i)) && !mr_streq(mr_tree_key(all, i), last))
                        r = secret_sync_store(secrets, cluster->ns, mr_tree_key(all, i),
                                              mr_tree_at(all, i), err);
        return r < 0 ? r
                     : secret_sync_store(secrets, cluster->ns, last, mr_tree_get(all, last), err);
}

static bool has_tenants(const Tracked *cluster) {
        const MrTree *status = mr_resource_status(&cluster->document->resource);

        return mr_tree_get_bool(mr_tree_get(status, MR_RELOCATION_KEY), MR_HAS_TENANTS_KEY, false);
}

/* Each daemon reads it again, because the platform may not have had all copies when the last one
 * ended. */
int hand_over_receive(SecretSync *secrets, Tracked *cluster, MrError *err) {
        _cleanup_free_ char *name = mr_strf("%s" MR_HAND_OVER_SECRET, cluster->name),
                            *pair = mr_strf("%s" MR_JOIN_KEY_SECRET, cluster->name),
                            *last = mr_strf("%s" MR_JOIN_SECRET, cluster->name);
        _cleanup_(mr_buf_wipe) MrBuf envelope = {}, key = {}, text = {};

        if (cluster->has_hand_over || cluster->document->resource.is_deleted ||
            !cache_get(secrets->cache, "Secret", cluster->ns, name) ||
            cache_secret(secrets->cache, cluster->ns, name, DATA_KEY, &envelope) <= 0 ||
            store_secret_get(secrets->args->store, cluster->ns, pair, "ca.key", &key, NULL) <= 0 ||
            has_tenants(cluster))
                return 0;
        int r = envelope_open(mr_buf_text(&key), mr_buf_text(&envelope), &text, err);
        _cleanup_(mr_tree_freep) MrTree *all = mr_json_parse(mr_buf_text(&text));
        if (r >= 0)
                r = store_all(secrets, cluster, all, last, err);
        if (r < 0) {
                _cleanup_free_ char *why = mr_strdup(err->message);
                mr_error_done(err);
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the Secret %s cannot be used: %s. Delete it, or replace it with "
                               "the output of 'millctl relocate hand-over'",
                               name, why);
        }
        cluster->has_hand_over = true;
        log_notice(NULL, NULL, "%s has the secrets of its source.", cluster->key);
        workqueue_add_all(secrets->queue, cluster->ns, NULL, 0, "a hand-over has brought secrets");
        workqueue_add_tenants(secrets->queue, cluster->name, "a hand-over has brought secrets");
        return 0;
}
