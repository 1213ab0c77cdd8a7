/* Tenants that leave their cluster by a changed label, and the certificates that tenants leave
 * behind. See internal/tenant-leaving.h. */

#include "leaving.h"

#include <string.h>

#include "model/annotations.h"
#include "model/approvals.h"
#include "model/facts-stored.h"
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
                mr_tree_find(mr_resource_status(resource), APPROVAL_RECORD_KEY, false);
        mr_tree_set_string(mr_tree_need_map(status, STATUS_MANAGES), MR_HAS_LEFT, "true");
        /* A token that stays in an annotation must not approve the next departure. */
        mr_tree_set_int(mr_tree_need_map(status, APPROVAL_RECORD_KEY), "round",
                        mr_tree_get_int(approvals, "round", 0) + 1);
        tenant->deleted_usec = 0;
        tenant->is_kept = false;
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

/* --- the cluster's record */

static MrTree *read_record(const Tenants *tenants, const Tracked *cluster) {
        _cleanup_free_ char *name = mr_strf(MR_REVOKED_SECRET, cluster->name);
        _cleanup_buf_ MrBuf text = {};

        /* A failed read must not begin an empty record. */
        if (store_secret_get(tenants->args->store, cluster->ns, name, MR_REVOKED_KEY, &text, NULL) <
            0)
                return cluster->system && cluster->system->record
                               ? mr_tree_share(cluster->system->record)
                               : NULL;
        _cleanup_(mr_tree_freep) MrTree *record = mr_json_parse(mr_buf_text(&text));
        return mr_tree_type(record) == MR_TREE_MAP ? TAKE(record) : mr_tree_new_map();
}

MrTree *system_record(System *system) {
        if (!system->record && system->cluster)
                system->record = read_record(system->tenants, system->cluster);
        return system->record;
}

void cluster_add_record(Tenants *tenants, const Tracked *cluster, MrFacts *facts) {
        _cleanup_(mr_tree_freep) MrTree *record = read_record(tenants, cluster);
        System *system = cluster->system;

        if (mr_tree_size(record) > 0)
                facts_store(facts, MR_REVOKED_RECORD, record);
        if (!system || mr_tree_equal(system->record, record))
                return;
        mr_tree_free(system->record);
        system->record = TAKE(record);
        system_wake_unsettled(system);
}

bool cluster_has_saved_record(const Tracked *cluster, const Desire *desire) {
        _cleanup_free_ char *name = mr_strf(MR_REVOKED_SECRET, cluster->name);
        const MrManifest *wanted = mr_manifests_find(desire->wanted, MR_SECRET_COPY, cluster->ns,
                                                     name),
                         *found = mr_manifests_find(desire->found, MR_SECRET_COPY, cluster->ns,
                                                    name);

        return !wanted || (found && mr_tree_equal(mr_tree_get(wanted->body, "digests"),
                                                  mr_tree_get(found->body, "digests")));
}
