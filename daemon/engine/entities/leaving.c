/* Tenants that leave their cluster by a changed label, and the certificates that tenants leave
 * behind. See internal/tenant-leaving.h. */

#include "leaving.h"

#include <string.h>

#include "model/annotations.h"
#include "model/approvals.h"
#include "private.h"

static const MrTree *record_of(const MrResource *tenant) {
        return mr_tree_find(tenant->tree, "status." STATUS_MANAGES, false);
}

/* A cluster that is refused, or not listed yet, still runs. */
static bool may_be_unread(const Tenants *tenants, const MrResource *tenant, const char *former) {
        const EngineArgs *args = tenants->args;
        _cleanup_free_ char *ns = mr_strndup(former, strcspn(former, "/"));
        const char *kind = tenant->kind->about_kind, *name = mr_below(former, ns);
        const Tracked *cluster = cache_get(tenants->cache, kind, ns, name);

        return cluster ? !cluster->document
                       : args->may_lack && args->may_lack(args->userdata, kind, ns, name);
}

void tenant_keep_in_former(Tenants *tenants, Document *document) {
        MrResource *tenant = &document->resource, before = *tenant;
        const char *former = tenant_last_cluster(tenant), *label = tenant->kind->about_label,
                   *slash = former ? strchr(former, '/') : NULL;

        if (!slash || !record_of(tenant) || mr_tree_get(record_of(tenant), MR_HAS_LEFT) ||
            mr_streq(mr_pairs_get(&tenant->labels, label), slash + 1))
                return;
        before.labels =
                mr_pairs_of(document->arena, mr_tree_find(tenant->tree, "metadata.labels", false));
        mr_pairs_set(document->arena, &before.labels, label, slash + 1);
        const System *system = system_of_tenant(tenants, &before);
        if (system ? !system->cluster || !mr_below(former, system->cluster->ns)
                   : !may_be_unread(tenants, tenant, former))
                return;
        tenant->labels = before.labels;
        tenant->is_deleted = true;
}

int tenant_end_leaving(Tenant *tenant, const Desire *desire, MrTree **ret, MrError *err) {
        const MrResource *resource = &tenant->tracked->document->resource;

        if (!tenant->system &&
            !mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "false"))
                return mr_fail(err, MR_TRANSIENT, "metadata.labels",
                               "it first loses its access in its former cluster %s, which cannot "
                               "be read; correct that resource, or leave the access there with the "
                               "annotation " ANNOTATION_CONFIRM "=false",
                               tenant_last_cluster(resource));
        MrTree *status = *ret = mr_tree_copy(desire->status);
        const MrTree *approvals =
                mr_tree_find(resource->tree, "status." APPROVAL_RECORD_KEY, false);
        mr_tree_set_string(mr_tree_need_map(status, STATUS_MANAGES), MR_HAS_LEFT, "true");
        /* A token that stays in an annotation must not approve the next departure. */
        mr_tree_set_int(mr_tree_need_map(status, APPROVAL_RECORD_KEY), "round",
                        mr_tree_get_int(approvals, "round", 0) + 1);
        tenant->burst_usec = 0;
        tenant->was_held = tenant->is_kept = false;
        workqueue_add(tenant->tracked, WORK_READ, "it has left its former cluster");
        return 0;
}

void tenant_set_revoked(Tenant *tenant, const MrTree *revoked) {
        if (mr_tree_equal(tenant->revoked, revoked))
                return;
        mr_tree_free(tenant->revoked);
        tenant->revoked = revoked ? mr_tree_copy(revoked) : NULL;
        if (tenant->system)
                tenant->system->revoked = mr_tree_free(tenant->system->revoked);
        tenant_tell_cluster(tenant);
}

MrTree *system_revoked(System *system) {
        if (system->revoked)
                return system->revoked;
        system->revoked = mr_tree_new_map();
        TRACKED_EACH (tracked, cache_tenants(system->tenants->cache)) {
                const MrTree *own =
                        tracked->tenant->system == system ? tracked->tenant->revoked : NULL;
                for (size_t i = 0; i < mr_tree_size(own); i++)
                        if (mr_tree_int(mr_tree_at(own, i), 0) >
                            mr_tree_get_int(system->revoked, mr_tree_key(own, i), -1))
                                mr_tree_set(system->revoked, mr_tree_key(own, i),
                                            mr_tree_copy(mr_tree_at(own, i)));
        }
        return system->revoked;
}
