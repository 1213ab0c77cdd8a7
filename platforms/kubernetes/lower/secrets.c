/* Turns the core's secrets into Secret objects.
 *
 * An offline plan completes the core's manifests so that they can be applied. In a live cluster,
 * each secret gets a copy that is compared by digests. A daemon without state recovers from these
 * copies; see observe/keep.h. */

#include <string.h>

#include "adoption.h"
#include "binding.h"
#include "claim-fact.h"
#include "internal/authorities.h"
#include "internal/tenant-leaving.h"
#include "kubernetes/observe/keep.h"
#include "owner.h"

bool lower_is_live(const Lowering *lowering) {
        return mr_environment(lowering->facts)->stores_secrets;
}

/* Whether the user wrote this Secret. One without values only carries request annotations. */
static bool is_written(const Lowering *lowering, const char *name) {
        const MrResource *secret = mr_facts_resource(lowering->facts, "Secret", name);

        return secret && mr_tree_size(mr_tree_get(secret->tree, "data")) +
                                         mr_tree_size(mr_tree_get(secret->tree, "stringData")) >
                                 0;
}

/* The Service Binding specification derives the type of a binding's Secret from its key "type". */
static const char *type_of(const Lowering *lowering, const char *name) {
        PART_EACH (part, lowering->parts, MR_PART_SECRET) {
                const MrResource *owner = part->secret.tags.owner;
                const char *type = mr_pairs_get(&part->secret.values, "type");
                if (type && owner && mr_kind_is_binding(owner->kind) &&
                    mr_streq(part->secret.name, name))
                        return mr_arena_strf(lowering->arena, "servicebinding.io/%s", type);
        }
        return "Opaque";
}

/* Returns false if the resource has no claim. */
static bool add_claim_owners(const Lowering *lowering, const MrTags *tags, MrTree *owners) {
        const char *cluster = mr_owner_short(mr_owner_of_tags(lowering->arena, tags)), *name;
        size_t n = mr_tree_size(owners);

        for (size_t i = 0; (name = mr_claim_next_name(lowering->facts, &i));) {
                MrClaimFact claim = mr_claim_fact(lowering->facts, name);
                if (!claim.uid || !mr_streq(claim.identity.cluster, cluster))
                        continue;
                MrTree *owner = mr_tree_append(owners, mr_tree_new_map());
                mr_tree_set_string(owner, "apiVersion", "v1");
                mr_tree_set_string(owner, "kind", "PersistentVolumeClaim");
                mr_tree_set_string(owner, "name", name);
                mr_tree_set_string(owner, "uid", claim.uid);
        }
        return mr_tree_size(owners) > n;
}

/* The garbage collector deletes an object with its last owner. So the claims own a CA too, and it
 * stays as long as any of them. Those with deleteClaim count, because that may change during a
 * pause. See reconcile/secrets/left.h. */
static void share_with_claims(const Lowering *lowering, const MrTags *tags, MrManifest *copy) {
        MrTree *owners = mr_tree_get(mr_tree_get(copy->body, "metadata"), "ownerReferences");

        if (!owners || mr_streq(mr_pairs_get(&tags->annotations, MR_KEPT_WITH_CLAIMS), "false") ||
            !add_claim_owners(lowering, tags, owners) || !tags->owner->is_deleted)
                return;
        mr_tree_remove_at(owners, 0);
        copy->keep = true;
}

/* Adds a copy of the core's secret, and returns it. NULL: none is added. */
static MrManifest *copy_secret(const Lowering *lowering, const char *name, const MrTags *tags) {
        MrStrings keys = mr_facts_secret_keys(lowering->facts, name, lowering->arena);
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_new_map();
        _cleanup_(mr_buf_wipe) MrBuf payload = {};

        /* Never overwrite a Secret that the user wrote. */
        if (mr_manifests_find(lowering->out, SECRET_OBJECT, lowering->ns, name) ||
            is_written(lowering, name))
                return NULL;
        MrTree *body = object_new(lowering, "v1", "Secret", name, tags);
        mr_tree_set_string(body, "type", type_of(lowering, name));
        mr_tree_set_string(mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations"),
                           KEPT_ANNOTATION,
                           lower_keep_note(lowering->facts, lowering->ns, name, lowering->arena));
        for (size_t i = 0; i < keys.n; i++) {
                const char *text = mr_facts_secret(lowering->facts, name, keys.items[i]);
                char digest[MR_DIGEST_MAX];
                mr_digest(text, strlen(text), digest);
                mr_tree_set_string(mr_tree_need_map(body, "digests"), keys.items[i], digest);
                mr_tree_set_string(values, keys.items[i], text);
        }
        mr_json_write(values, 0, &payload);
        return mr_manifests_add(
                lowering->out,
                (MrManifest){
                        .kind = SECRET_OBJECT,
                        .ns = lowering->ns,
                        .name = name,
                        .rank = RANK_SHARED,
                        .is_secret = true,
                        .keep = tags->stays,
                        .pending = keys.n > 0 ? NULL
                                              : mr_arena_strf(lowering->arena, "secret %s", name),
                        .payload = mr_buf_text(&payload),
                        .body = body,
                });
}

/* Completes the core's manifest as an object. A user's Secret is left alone. */
static void fill_secret(const Lowering *lowering, const char *name, const MrTags *tags) {
        const MrManifest *manifest = mr_manifests_find(lowering->out, "Secret", lowering->ns, name);

        if (lower_is_live(lowering)) {
                (void) copy_secret(lowering, name, tags);
                return;
        }
        /* Several parts may share one secret. */
        if (!manifest || mr_tree_get(manifest->body, "metadata"))
                return;
        mr_tree_remove(manifest->body, "labels"); /* they move to metadata */
        object_fill(lowering, manifest->body, "v1", "Secret", name, tags);
        mr_tree_set_string(manifest->body, "type", type_of(lowering, name));
}

static void copy_authority(const Lowering *lowering, const char *name, const MrTags *tags) {
        MrManifest *copy = copy_secret(lowering, name, tags);

        if (copy)
                share_with_claims(lowering, tags, copy);
}

/* A CA has two Secrets: the private key and the public certificate. */
static void fill_authority(const Lowering *lowering, const MrCertificate *certificate) {
        const char *name = mr_arena_strf(lowering->arena, "%s-cert", certificate->name);
        MrTags of_key = certificate->tags;

        /* The user's template applies only to the certificate Secret. */
        of_key.template = NULL;
        if (lower_is_live(lowering)) {
                copy_authority(lowering, certificate->name, &of_key);
                copy_authority(lowering, name, &certificate->tags);
                return;
        }
        fill_secret(lowering, certificate->name, &of_key);
        if (!mr_manifests_find(lowering->out, "Secret", lowering->ns, certificate->name))
                return;
        MrTree *body = object_new(lowering, "v1", "Secret", name, &certificate->tags);
        mr_tree_set_string(body, "type", "Opaque");
        mr_manifests_add(lowering->out, (MrManifest){.kind = "Secret",
                                                     .ns = lowering->ns,
                                                     .name = name,
                                                     .rank = RANK_SHARED,
                                                     .body = body});
}

int kubernetes_lower_secrets(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                             const MrFacts *facts, MrManifests *ret, MrError *err _unused_) {
        Lowering lowering = lowering_of(ops->flavor, ns, parts, facts, ret);

        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                const MrPart *part = mr_parts_at(parts, i);
                if (part->kind == MR_PART_SECRET && mr_is_revoked_record(&part->secret))
                        copy_authority(&lowering, part->secret.name, &part->secret.tags);
                else if (part->kind == MR_PART_SECRET)
                        fill_secret(&lowering, part->secret.name, &part->secret.tags);
                else if (part->kind == MR_PART_TRUST)
                        fill_secret(&lowering, part->trust.name, &part->trust.tags);
                else if (part->kind == MR_PART_CERTIFICATE && part->certificate.authority)
                        fill_secret(&lowering, part->certificate.name, &part->certificate.tags);
                else if (part->kind == MR_PART_CERTIFICATE)
                        fill_authority(&lowering, &part->certificate);
        }
        adoption_hold_objects(&lowering);
        return 0;
}
