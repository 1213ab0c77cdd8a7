#pragma once

/* Keeps the generated secrets in the store in step with their copies on the platform. Its state is
 * in the store.
 *
 * A new store takes all copies: a pod has no persistent store, and another replica may have led
 * before. Later a copy that another client creates replaces the stored secret, as in a restore. An
 * edit of a copy is reverted. A CA stays as long as storage of its cluster may exist. */

#include "crypto/secret.h"
#include "engine/queue/queue.h"

/* Marks a password that was made by a version in which force-renew replaces passwords. */
#define RENEWABLE_NOTE "millrace.io/renewable"

/* The modules that it calls. */
typedef struct SecretSync {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
} SecretSync;

/* A secret on its way into the store. */
typedef struct StoredSecret {
        StoreSecretPut put;
        StoreSecretValue *values;
        MrBuf *bytes;
} StoredSecret;

void stored_secret_fill(const Secret *secret, const MrPairs *labels, StoredSecret *ret);
void stored_secret_done(StoredSecret *stored);
/* Puts one secret into the store; `labels` and `notes` may be NULL. */
int secret_sync_put(SecretSync *secrets, const char *ns, const Secret *secret,
                    const MrPairs *labels, const MrPairs *notes, MrError *err);
/* The same for a map of values, labels, notes, owner and signs; see MrKept. */
int secret_sync_store(SecretSync *secrets, const char *ns, const char *name, const MrTree *kept,
                      MrError *err) _must_check_;
/* Called with the first observation, before recovery ends. */
void secret_sync_begin(SecretSync *secrets);
/* Recovers a secret from the platform; see MrKept. */
void secret_sync_take(SecretSync *secrets, const char *ns, const char *name, const MrTree *secret);
/* Before a tenant is planned: removes the secret whose copy was deleted, unless a garbage collector
 * did that during a deletion that may still be declined. The two events can come in any order. */
int secret_sync_follow_tenant(SecretSync *secrets, Tracked *tracked, MrError *err) _must_check_;
/* Removes the CAs of a deleted cluster if none of its storage is left. `owner` is its key. */
void secret_sync_drop_authorities(SecretSync *secrets, const char *ns, const char *owner);
/* Removes the request for the certificate in this secret, if there is one. */
int secret_sync_drop_request(SecretSync *secrets, const char *ns, const char *name,
                             MrError *err) _must_check_;
