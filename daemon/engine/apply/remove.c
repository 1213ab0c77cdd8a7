/* Removes secrets, and keeps together what a deleted cluster needs to come back. */

#include "claim-fact.h"
#include "engine/secrets/aside.h"
#include "internal/tenant-leaving.h"
#include "private.h"

/* Returns false unless the batch is part of a deletion. */
static bool deletion_id(const Batch *batch, char ret[ASIDE_ID_MAX]) {
        const Tracked *tracked = cache_get_key(batch->applier->cache, batch->key);

        if (!tracked || tracked->tenant || !tracked->document ||
            !tracked->document->resource.is_deleted)
                return false;
        aside_id(&tracked->document->resource, ret);
        return true;
}

/* The claims of a deleted cluster are set aside under one id, so that they come back together. */
int batch_join_group(Batch *batch, MrAction *action, MrError *err) {
        const MrManifest *claim = action->manifest;
        char id[ASIDE_ID_MAX];

        if (action->verb != MR_VERB_REMOVE || !deletion_id(batch, id) ||
            !mr_claim_fact(batch->facts, claim->name).sets_aside)
                return 0;
        MrTree *body = mr_body_unpack(claim->body);
        mr_tree_set_string(body, MR_REMOVAL_GROUP, id);
        action->manifest = plan_manifest(batch->plan, claim, body);
        return aside_keep_claim(batch->applier->secrets, id, batch->key, claim, err);
}

static bool is_authority(const MrManifest *secret) {
        return mr_tree_get(secret->body, "certificate") &&
               !mr_tree_find(secret->body, "certificate.authority", false);
}

static int set_authority_aside(Batch *batch, const MrManifest *secret, MrError *err) {
        SecretSync *secrets = batch->applier->secrets;
        char id[ASIDE_ID_MAX];

        return is_authority(secret) && deletion_id(batch, id) &&
                               aside_is_expected(secrets, id, batch->key)
                       ? aside_keep_authority(secrets, id, batch->key, secret->ns, secret->name,
                                              err)
                       : 0;
}

/* Secrets exist only in the store, so they are removed directly. */
int batch_forget_secrets(Batch *batch, MrError *err) {
        for (size_t i = 0; i < batch->n; i++) {
                const MrManifest *manifest = batch->steps[i]->manifest;
                _cleanup_free_ char *public_name = mr_strf("%s-cert", manifest->name),
                                    *revoked = mr_strf("%s" MR_REVOKED_SUFFIX, manifest->name);
                int r = set_authority_aside(batch, manifest, err);
                if (r >= 0)
                        r = store_secret_remove(batch->applier->args->store, manifest->ns,
                                                manifest->name, err);
                if (r >= 0)
                        r = secret_sync_drop_request(batch->applier->secrets, manifest->ns,
                                                     manifest->name, err);
                if (r >= 0)
                        r = store_record_set(batch->applier->args->store, MR_RECORD_SIGNS,
                                             manifest->ns, manifest->name, NULL, err);
                if (r >= 0 && is_authority(manifest))
                        r = store_secret_remove(batch->applier->args->store, manifest->ns,
                                                public_name, err);
                if (r >= 0 && is_authority(manifest))
                        r = store_secret_remove(batch->applier->args->store, manifest->ns, revoked,
                                                err);
                if (r < 0)
                        return r;
        }
        return 0;
}
