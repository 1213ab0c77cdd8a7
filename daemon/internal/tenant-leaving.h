#pragma once

/* What ends when a tenant is deleted, or leaves its cluster by a changed label. */

#include "part.h"
#include "str.h"
#include "tenants.h"

/* --- A tenant with STATUS_MANAGES first loses what it has in its former cluster. Until then its
 * passes see it as deleted, and with its former label. */

/* A key of STATUS_MANAGES: it has nothing left in the cluster that its status names. */
#define MR_HAS_LEFT "left"

static inline bool mr_tenant_is_leaving(const MrResource *tenant) {
        const MrTree *metadata = mr_tree_get(tenant->tree, "metadata");
        const char *label = tenant->kind->about_label;

        return tenant->is_deleted && !mr_tree_get(metadata, "deletionTimestamp") &&
               !mr_streq(mr_pairs_get(&tenant->labels, label),
                         mr_tree_get_string(mr_tree_get(metadata, "labels"), label));
}

/* --- A certificate outlasts its tenant. The core carries its name to the cluster, which records
 * it. See `revoked` in MrNotes. */

/* A key of STATUS_MANAGES: the name in that certificate. The entities of such a tenant pass to no
 * other one before its deletion has ended. */
#define MR_CERTIFIED_NAME "certificateName"
/* {NAME: time} of all tenants that now ask for a record. For a cluster it is in mr_facts_stored(),
 * and for a tenant in its view. */
#define MR_REVOKED "revoked"
/* The cluster keeps its record as JSON in a secret, which is kept and removed with the clients CA.
 * The secret's name is that of the CA with this suffix. */
#define MR_REVOKED_SUFFIX "-revoked"
/* Format it with the cluster's name. */
#define MR_REVOKED_SECRET "%s-clients-ca" MR_REVOKED_SUFFIX
#define MR_REVOKED_KEY "users.json"
/* What that secret has now. It is in the same places as MR_REVOKED. */
#define MR_REVOKED_RECORD "revoked-record"
/* In the cluster's notice: those of MR_REVOKED that the secret has. The core leaves it out until
 * the platform's copy has them too. */
#define MR_RECORDED "recorded-certificates"
/* True in the view of a deleted tenant that leaves its entities as they are. */
#define MR_ABANDONS "abandons"

static inline bool mr_is_revoked_record(const MrSecretPart *part) {
        return part->tags.owner && !part->tags.owner->kind->about_kind &&
               mr_ends_with(part->name, "-clients-ca" MR_REVOKED_SUFFIX);
}

typedef struct MrCertificateEnds {
        int64_t first, latest; /* when they expire, in Unix seconds; 0: there is no certificate */
        MrStrings keys;        /* of each, the first digits of the digest of its public key */
} MrCertificateEnds;

/* `pem` may be NULL. */
MrCertificateEnds mr_certificate_ends(MrArena *arena, const char *pem);
