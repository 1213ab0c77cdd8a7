#include "existing.h"

#include <string.h>

#include "adoption.h"
#include "claim.h"
#include "environment.h"
#include "left.h"
#include "model/facts.h"
#include "model/manifests.h"
#include "reconcile/identity.h"
#include "records.h"
#include "sdk/relocation.h"
#include "secrets.h"
#include "str.h"

/* Velero puts this label on everything that it restores. */
#define RESTORED_LABEL "velero.io/restore-name"

/* Whether the platform has copies of the secrets, which a restore can bring back one by one. */
static bool has_copies(const MrFacts *facts) {
        return mr_environment(facts)->stores_secrets;
}

static const MrCertificate *authority_at(const Desire *desire, size_t i) {
        const MrPart *part = mr_parts_at(desire->parts, i);

        return part->kind == MR_PART_CERTIFICATE && !part->certificate.authority
                       ? &part->certificate
                       : NULL;
}

static const MrManifest *find_same(const MrManifests *manifests, const MrManifest *like) {
        return mr_manifests_find(manifests, like->kind, like->ns, like->name);
}

static MrManifest *edit(MrManifests *manifests, const MrManifest *manifest) {
        MrManifest copy = *manifest;

        copy.body = mr_tree_share(copy.body);
        return mr_manifests_add(manifests, copy);
}

/* --- owners */

static bool is_same_kind(const char *a, const char *b) {
        return strncmp(a, b, strcspn(b, "/") + 1) == 0;
}

/* The namespace is ignored, because a backup may be restored into another one. */
static bool is_same_owner(const char *a, const char *b) {
        return is_same_kind(a, b) && mr_streq(strrchr(a, '/'), strrchr(b, '/'));
}

/* Names can collide: the pool "connect" of the Kafka "c" has a node "c-connect-0", and so has the
 * KafkaConnect "c". An object of an earlier version takes its owner's name from a label that users
 * can override. So an owner of the same kind counts only if it exists. */
bool existing_is_foreign(const Desire *desire, const MrFacts *facts, const MrManifest *observed) {
        const char *owner = observed->owner;

        if (!owner || is_same_owner(owner, desire->owner))
                return false;
        _cleanup_free_ char *kind = mr_strndup(owner, strcspn(owner, "/"));
        return !is_same_kind(owner, desire->owner) ||
               mr_facts_resource(facts, kind, strrchr(owner, '/') + 1);
}

/* Who else owns the stored secret of this manifest, or NULL. */
static const char *other_owner(const Desire *desire, const MrFacts *facts,
                               const MrManifest *secret) {
        if (secret->carrier != MR_CARRIER_STORE)
                return NULL;
        bool is_authority = secret->rank == RANK_AUTHORITY;
        const char *owner = facts_annotation(facts, secret->name, MR_OWNER_NOTE);

        if (!owner && is_authority)
                owner = facts_annotation(facts,
                                         certificate_public_secret(desire->arena, secret->name),
                                         MR_OWNER_NOTE);
        if (owner)
                return is_same_owner(owner, desire->owner) ? NULL : owner;
        /* Earlier versions recorded no owner. */
        return !is_authority && (facts_annotation(facts, secret->name, KEY_GENERATION) ||
                                 facts_annotation(facts, secret->name, CERTIFICATE_GENERATION))
                       ? "the CA of a cluster"
                       : NULL;
}

static int check_owners(const Desire *desire, const MrFacts *facts, const MrManifests *observed,
                        MrError *err) {
        const MrManifest *wanted;

        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                const MrManifest *found = find_same(observed, wanted);
                const char *owner = found && existing_is_foreign(desire, facts, found)
                                            ? found->owner
                                            : other_owner(desire, facts, wanted);
                if (owner)
                        return mr_fail(
                                err, MR_TRANSIENT, "metadata.name",
                                "%s%s is needed, but already belongs to %s; choose another name",
                                wanted->carrier == MR_CARRIER_STORE ? "the Secret " : "",
                                wanted->name, owner);
        }
        return 0;
}

/* --- lost CAs */

/* A claim of an API server does not show whether it has data. It may if it is bound, or if another
 * client has restored it: then millrace owns no field of its spec. */
static bool may_hold_data(const MrFacts *facts, const MrManifest *found) {
        MrClaimFact claim = mr_claim_fact(facts, found->name);

        return claim.held_data.yes ||
               (has_copies(facts) && claim.identity.cluster_id &&
                (claim.capacity.is_known || !mr_tree_get(found->body, "spec")));
}

const char *existing_data(const MrFacts *facts, const MrManifests *wanted,
                          const MrManifests *observed) {
        const MrManifest *one;

        for (size_t i = 0; (one = mr_manifests_at(wanted, i)); i++) {
                const MrManifest *found =
                        identity_is_carried(one) ? find_same(observed, one) : NULL;
                if (found && may_hold_data(facts, found))
                        return found->name;
        }
        return NULL;
}

/* Why the cluster must have run before, or NULL. */
static const char *find_past(const MrResource *resource, const MrFacts *facts,
                             const MrManifests *observed, const Desire *desire) {
        const char *claim = existing_data(facts, desire->wanted, observed);

        if (claim)
                return mr_arena_strf(desire->arena, "%s has data of this cluster", claim);
        return has_copies(facts) && mr_pairs_get(&resource->labels, RESTORED_LABEL)
                       ? "this cluster comes from a backup"
                       : NULL;
}

/* What is wrong with the two Secrets of a CA, or NULL. */
static const char *find_loss(const char *ns, const MrFacts *facts, const Desire *desire,
                             const char *name) {
        const char *public = certificate_public_secret(desire->arena, name);
        const MrManifest *found = mr_manifests_find(desire->found, "Secret", ns, name);

        /* The key of an issuer's CA was never here. */
        if (mr_parts_issuer(desire->parts, name) || mr_facts_secret(facts, name, DECLARED_KEY))
                return NULL;
        /* A store that knows the signer is not lost, and replaces a damaged CA in stages. */
        if (!has_copies(facts) && mr_record_get(facts, MR_RECORD_SIGNS, ns, name))
                return NULL;
        if (!mr_facts_secret(facts, name, "ca.key"))
                return mr_arena_strf(desire->arena, "the Secret %s is missing", name);
        if (!mr_facts_secret(facts, public, "ca.crt"))
                return mr_arena_strf(desire->arena, "the Secret %s is missing", public);
        if (found && mr_streq(mr_tree_get_string(found->body, "reissue"), CERTIFICATE_MISMATCH))
                return mr_arena_strf(desire->arena, "the Secrets %s and %s do not match", name,
                                     public);
        return NULL;
}

/* Whether the cluster has claims, but none of its nodes is wanted. */
static bool has_only_claims(const Desire *desire, const MrManifests *observed) {
        const MrManifest *found;

        for (size_t i = 0; mr_manifests_nodes(desire->wanted) == 0 &&
                           (found = manifests_next_of(observed, desire->owner, &i));)
                if (identity_is_carried(found))
                        return true;
        return false;
}

/* The platform must still find out whether a claim has data, or the user whether to reuse it. So
 * only the secrets wait. */
static void await_claims(const MrFacts *facts, const MrManifests *observed, Desire *desire) {
        const char *pending = has_only_claims(desire, observed) ? "a node that needs it" : NULL;
        const MrManifest *wanted;

        PART_EACH (part, desire->parts, MR_PART_VOLUME)
                if (mr_claim_fact(facts, part->volume.claim).is_unread)
                        pending = mr_arena_strf(desire->arena, "the content of %s",
                                                part->volume.claim);
        for (size_t i = 0; pending && (wanted = mr_manifests_at(desire->wanted, i)); i++)
                if (wanted->carrier == MR_CARRIER_STORE)
                        edit(desire->wanted, wanted)->pending = pending;
}

static bool has_all_secrets(const Desire *desire) {
        const MrManifest *wanted;
        bool has_any = false;

        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                if (wanted->carrier != MR_CARRIER_STORE)
                        continue;
                if (!find_same(desire->found, wanted))
                        return false;
                has_any = true;
        }
        return has_any;
}

static int check_authorities(const MrResource *resource, const MrFacts *facts,
                             const MrManifests *observed, Desire *desire, MrError *err) {
        const char *loss = NULL;

        for (size_t i = 0; !loss && i < mr_parts_size(desire->parts); i++)
                if (authority_at(desire, i))
                        loss = find_loss(resource->ns, facts, desire,
                                         authority_at(desire, i)->name);
        if (mr_streq(mr_pairs_get(&resource->annotations, MR_NEW_SECRETS), "true")) {
                /* The consent must not get into the next backup. */
                if (!loss && has_all_secrets(desire))
                        mr_strings_add(desire->arena, &desire->answered, MR_NEW_SECRETS);
                return 0;
        }
        /* An adopted cluster has data, but has had a CA only where secrets have copies. */
        /* The target of a relocation makes no CA. */
        if (!loss || resource_is_paused(resource) ||
            mr_parts_relocation(desire->parts)->only_secrets ||
            (mr_adoption_phase(facts) == MR_ADOPTION_MOVING && !has_copies(facts)))
                return 0;
        const char *past = find_past(resource, facts, observed, desire);
        if (!past) {
                await_claims(facts, observed, desire);
                return 0;
        }
        const char *waits = mr_approval_wait(
                desire->parts, facts,
                (MrApproval){"NewSecrets", resource->name,
                             .loss = mr_arena_strf(
                                     desire->arena,
                                     "%s, but %s; unless you restore %s from a backup, it gets a "
                                     "new CA, which clients do not know",
                                     past, loss,
                                     has_copies(facts) ? "the Secrets" : "the daemon's state")});
        return waits ? mr_fail(err, MR_TRANSIENT, NULL,
                               "%s, or annotate the %s with " MR_NEW_SECRETS "=true", waits,
                               resource->kind->name)
                     : 0;
}

int existing_check(const MrResource *resource, const MrFacts *facts, const MrManifests *observed,
                   Desire *desire, MrError *err) {
        int r = check_owners(desire, facts, observed, err);

        if (r >= 0)
                r = left_check(facts, observed, desire, err);
        if (r >= 0)
                r = identity_check(desire->wanted, observed, desire->owner, err);
        /* The two sides of a relocation are one cluster. */
        if (!mr_parts_relocation(desire->parts)->shared)
                identity_warn_of_twin(desire->parts, facts, desire->wanted);
        return r < 0 ? r : check_authorities(resource, facts, observed, desire, err);
}

/* --- deletions */

static bool keeps_storage(const Desire *desire, const MrFacts *facts, const char *ns,
                          const MrManifests *observed) {
        const MrManifest *found;

        for (size_t i = 0; (found = manifests_next_of(observed, desire->owner, &i));) {
                const MrManifest *wanted = find_same(desire->wanted, found);
                _cleanup_free_ char *note = mr_strf(KEPT_CLAIM_KEY, desire->owner, found->name);
                if (identity_is_carried(found) &&
                    ((wanted ? wanted : found)->keep || mr_facts_remembered(facts, note)))
                        return true;
        }
        /* Storage on an offline host or an unmounted disk is not observed. */
        PART_EACH (part, desire->parts, MR_PART_VOLUME)
                if (!part->volume.delete_claim && !part->volume.is_ephemeral &&
                    mr_claim_is_known(facts, ns, &part->volume))
                        return true;
        return false;
}

/* Where secrets have copies, the platform's garbage collector decides instead; see left.h. */
static void keep_authority(Desire *desire, const MrManifest *authority) {
        mr_manifests_remember(
                desire->wanted,
                mr_arena_strf(desire->arena, KEPT_AUTHORITY_KEY, desire->owner, authority->name),
                authority->keep ? "always" : KEPT_WITH_DATA);
        edit(desire->wanted, authority)->keep = true;
}

void existing_spare(const MrFacts *facts, const MrManifests *observed, Desire *desire) {
        const MrManifest *wanted;

        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                const MrManifest *secret = mr_streq(wanted->kind, MR_SECRET_COPY)
                                                   ? mr_manifests_find(desire->wanted, "Secret",
                                                                       wanted->ns, wanted->name)
                                                   : wanted;
                if ((secret && other_owner(desire, facts, secret)) ||
                    (wanted->rank == RANK_AUTHORITY && left_keeps(desire, wanted)) ||
                    (wanted == secret && left_is_record(desire->parts, wanted)))
                        edit(desire->wanted, wanted)->keep = true;
                else if (wanted->rank == RANK_AUTHORITY && !has_copies(facts) &&
                         !mr_streq(mr_parts_relocation(desire->parts)->mark, MR_MARK_LENT) &&
                         (wanted->keep || keeps_storage(desire, facts, wanted->ns, observed)))
                        keep_authority(desire, wanted);
        }
}
