#include "left.h"

#include "claim-fact.h"
#include "internal/authorities.h"
#include "internal/tenant-leaving.h"
#include "model/facts.h"
#include "model/manifests.h"
#include "reconcile/diff.h"
#include "reconcile/identity.h"
#include "str.h"

static bool has_claims(const MrFacts *facts, const MrManifests *observed, const char *owner) {
        const MrManifest *found;

        for (size_t i = 0; (found = manifests_next_of(observed, owner, &i));)
                if (identity_is_carried(found) && mr_claim_fact(facts, found->name).is_seen)
                        return true;
        return false;
}

int left_check(const MrFacts *facts, const MrManifests *observed, const Desire *desire,
               MrError *err) {
        const MrManifest *wanted;

        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++)
                if (mr_streq(wanted->kind, MR_SECRET_COPY) &&
                    facts_annotation(facts, wanted->name, MR_LEFT_NOTE) &&
                    !has_claims(facts, observed, desire->owner))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "the Secret %s belongs to a deleted cluster whose claims "
                                       "are gone; wait until the garbage collector deletes it, or "
                                       "delete it yourself",
                                       wanted->name);
        return 0;
}

bool left_keeps(const Desire *desire, const MrManifest *secret) {
        const MrManifest *copy =
                mr_manifests_find(desire->wanted, MR_SECRET_COPY, secret->ns, secret->name);

        return copy && copy->keep;
}

bool left_is_record(const MrParts *parts, const MrManifest *manifest) {
        if (!parts || !manifest || !mr_ends_with(manifest->name, MR_REVOKED_SUFFIX))
                return false;
        PART_EACH (part, parts, MR_PART_SECRET)
                if (mr_streq(part->secret.name, manifest->name))
                        return mr_is_revoked_record(&part->secret);
        return false;
}

static bool is_owned_by(const MrManifest *copy, const char *uid) {
        return mr_tree_element(mr_tree_find(copy->body, "metadata.ownerReferences", false), "uid",
                               uid);
}

/* Usually the garbage collector has done this already. But it does not know a resource from a file.
 * And it has deleted a copy that named no claim yet, such as that of a cluster that was paused. */
void left_add_steps(const MrResource *resource, const Desire *desire, Plan *plan) {
        const MrManifest *wanted;

        if (!resource->is_deleted || desire_defers_deletion(desire))
                return;
        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                if (!mr_streq(wanted->kind, MR_SECRET_COPY) || !wanted->keep || wanted->pending)
                        continue;
                const char *claim =
                        mr_tree_find_string(wanted->body, "metadata.ownerReferences[0].uid");
                const MrManifest *found =
                        mr_manifests_find(desire->found, wanted->kind, wanted->ns, wanted->name);
                if (!claim || is_owned_by(wanted, resource->uid) ||
                    (found && is_owned_by(found, claim) && !is_owned_by(found, resource->uid)))
                        continue;
                plan_add(plan, (Step){.verb = found ? MR_VERB_UPDATE : MR_VERB_CREATE,
                                      .manifest = wanted,
                                      .ns = wanted->ns,
                                      .subject = diff_subject(plan_arena(plan), wanted),
                                      .reason = "it stays as long as the cluster's claims"});
        }
}
