/* Tenants are counted by kind and cluster. Only a few that are not ready get a series. */

#include "engine/monitor/progress.h"
#include "private.h"

#define NAMED_MAX 10U

typedef struct Group {
        const Tracked *first, *first_to_expire;
        const char *cluster, *labels;
        int64_t n;
        StatusCounts sum;
} Group;

/* Those of one kind in one namespace. */
typedef struct Groups {
        Group *items;
        size_t n, allocated;
} Groups;

static void flush(Groups *groups, Samples *samples) {
        for (size_t i = 0; i < groups->n; i++) {
                const Group *group = &groups->items[i];
                const MrField *fields = group->first->kind->status;
                samples_put(samples, FAMILY_RESOURCES, group->labels, group->n);
                samples_put(samples, FAMILY_UNREADY, group->labels, group->sum.unready);
                samples_put(samples, FAMILY_WARNED, group->labels, group->sum.warnings);
                if (group->first_to_expire)
                        samples_put(samples, FAMILY_USER_EXPIRY,
                                    samples_label(samples, group->labels, "name",
                                                  group->first_to_expire->name),
                                    group->first_to_expire->metrics->expiry);
                if (!fields || !mr_field_find(fields, "connectorStatus"))
                        continue;
                samples_put(samples, FAMILY_CONNECTORS, group->labels,
                            group->sum.failed_connectors);
                samples_put(samples, FAMILY_TASKS, group->labels, group->sum.failed_tasks);
        }
        groups->n = 0;
}

static Group *find(const Groups *groups, const char *cluster) {
        for (size_t i = 0; i < groups->n; i++)
                if (mr_streq(groups->items[i].cluster, cluster))
                        return &groups->items[i];
        return NULL;
}

/* A label can name any cluster. Beyond the first few, clusters that do not exist share a group. */
static Group *group_of(const Meter *meter, Groups *groups, Samples *samples,
                       const Tracked *tracked) {
        const char *cluster = tracked->cluster ? tracked->cluster : "";
        Group *group = find(groups, cluster);

        if (!group && groups->n >= NAMED_MAX &&
            !cache_get(meter->cache, tracked->kind->about_kind, tracked->ns, cluster)) {
                cluster = "";
                group = find(groups, cluster);
        }
        if (group)
                return group;
        MR_GROW(groups->items, groups->n, groups->allocated);
        groups->items[groups->n] = (Group){.first = tracked,
                                           .cluster = cluster,
                                           .labels = samples_group(samples, tracked, cluster)};
        return &groups->items[groups->n++];
}

void meter_note_transfer(const Tracked *cluster, bool tenants_wait) {
        cluster->metrics->tenants_wait = tenants_wait;
}

static const Tracked *cluster_of(const Meter *meter, const Tracked *tenant) {
        return cache_get(meter->cache, tenant->kind->about_kind,
                         tenant->metrics->cluster_ns ?: tenant->ns, tenant->cluster ?: "");
}

/* An adoption of large brokers takes hours, and needs no attention while it goes on. */
static bool awaits_transfer(const Meter *meter, const Tracked *tracked) {
        const Tracked *cluster = cluster_of(meter, tracked);

        return cluster && cluster->metrics->tenants_wait && !progress_is_stalled(cluster);
}

void meter_export_tenants(const Meter *meter, Samples *samples) {
        const Tracked *last = NULL;
        Groups groups = {};

        TRACKED_EACH (tracked, cache_tenants(meter->cache)) {
                const StatusCounts *counts = &tracked->metrics->counts;
                if (last && (last->kind != tracked->kind || !mr_streq(last->ns, tracked->ns)))
                        flush(&groups, samples);
                last = tracked;
                Group *group = group_of(meter, &groups, samples, tracked);
                group->n++;
                if (meter_is_muted(cluster_of(meter, tracked)))
                        continue;
                group->sum.warnings += counts->warnings;
                group->sum.failed_connectors += counts->failed_connectors;
                group->sum.failed_tasks += counts->failed_tasks;
                const bool is_unready = counts->unready && !awaits_transfer(meter, tracked);
                group->sum.unready += is_unready;
                if (tracked->metrics->expiry > 0 &&
                    (!group->first_to_expire ||
                     tracked->metrics->expiry < group->first_to_expire->metrics->expiry))
                        group->first_to_expire = tracked;
                if (is_unready && group->sum.unready <= NAMED_MAX)
                        samples_put(samples, FAMILY_STATE,
                                    samples_label(samples, group->labels, "name", tracked->name),
                                    0);
        }
        flush(&groups, samples);
        free(groups.items);
}
