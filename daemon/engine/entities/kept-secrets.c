/* A tenant keeps its secrets while its deletion waits, and after that is declined. A platform's
 * garbage collector would delete their copies with the resource, so the copies lose their owner. In
 * a foreground deletion the collector is faster, and the copies are created again. */

#include "internal/tenants.h"
#include "model/annotations.h"
#include "model/facts.h"
#include "private.h"
#include "reconcile/diff.h"
#include "reconcile/readiness.h"
#include "sdk/secret-notes.h"

/* A namespace that is being deleted takes no new copy, and that must not block its deletion. */
#define FAILURES_MAX 2U

static bool may_create(Tenant *tenant) {
        const MrResource *resource = &tenant->tracked->document->resource;

        tenant->gives_up_copy |= workqueue_failures(tenant->tracked) >= FAILURES_MAX;
        return !tenant->gives_up_copy &&
               (mr_deletion_waits(resource) ||
                mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "false"));
}

void tenant_keep_secrets(Tenant *tenant, const Desire *desire, const MrFacts *facts, Plan *plan) {
        const MrManifest *wanted;

        if (!tenant->is_deleted || mr_tenant_is_leaving(&tenant->tracked->document->resource))
                return;
        for (size_t i = 0; (wanted = mr_manifests_at(desire->wanted, i)); i++) {
                if (!mr_streq(wanted->kind, MR_SECRET_COPY) || !wanted->keep || wanted->pending ||
                    !mr_streq(facts_annotation(facts, wanted->name, MR_OWNER_NOTE), desire->owner))
                        continue;
                const MrManifest *found =
                        mr_manifests_find(desire->found, wanted->kind, wanted->ns, wanted->name);
                if (found ? !mr_tree_find(found->body, "metadata.ownerReferences", false)
                          : !may_create(tenant))
                        continue;
                plan_add(plan, (Step){.verb = found ? MR_VERB_UPDATE : MR_VERB_CREATE,
                                      .manifest = wanted,
                                      .ns = wanted->ns,
                                      .subject = diff_subject(plan_arena(plan), wanted),
                                      .reason = "it must outlast its resource if the deletion is "
                                                "declined"});
        }
}
