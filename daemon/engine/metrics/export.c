/* The samples of all resources but tenants. */

#include "base/clock.h"
#include "engine/monitor/progress.h"
#include "internal/sharing.h"
#include "model/conditions.h"
#include "model/host-states.h"
#include "private.h"
#include "sdk/verdict.h"
#include "store/recovery.h"

/* A resource that cannot be planned is not probed. Its last view must not pass for the present. */
#define VIEW_MAX_AGE_USEC (300 * SEC)

static void count(MrTree *counts, const char *labels) {
        mr_tree_set_int(counts, labels, mr_tree_get_int(counts, labels, 0) + 1);
}

static void put_counts(Samples *samples, Family family, const MrTree *counts) {
        for (size_t i = 0; i < mr_tree_size(counts); i++)
                samples_put(samples, family, mr_tree_key(counts, i),
                            mr_tree_int(mr_tree_at(counts, i), 0));
}

static const char *reason_of(const MrTree *status) {
        return mr_tree_find_string(status, "conditions[Ready].reason");
}

static void put_verdict(Samples *samples, const char *labels, const MrTree *verdict) {
        const MrTree *affected = mr_tree_get(verdict, "affected");
        const char *state = mr_tree_get_string(verdict, "state");

        if (!state)
                return;
        labels = samples_label(samples, labels, "verdict", state);
        samples_put(samples, FAMILY_VERDICT, labels, 1);
        for (size_t i = 0; i < mr_tree_size(affected); i++)
                samples_put(samples, FAMILY_AFFECTED,
                            samples_label(samples, labels, "affected",
                                          mr_tree_string(mr_tree_at(affected, i))),
                            1);
}

static void put_amounts(Samples *samples, Family family, const char *labels, const MrTree *map) {
        for (size_t i = 0; i < mr_tree_size(map); i++)
                samples_put(samples, family,
                            samples_label(samples, labels, "resource", mr_tree_key(map, i)),
                            mr_tree_int(mr_tree_at(map, i), -1));
}

static void put_teams(Samples *samples, const char *labels, const MrTree *teams) {
        for (size_t i = 0; i < mr_tree_size(teams); i++) {
                const char *own = samples_label(samples, labels, "team", mr_tree_key(teams, i));
                put_amounts(samples, FAMILY_TEAM_USAGE, own,
                            mr_tree_get(mr_tree_at(teams, i), "usage"));
                put_amounts(samples, FAMILY_TEAM_LIMIT, own,
                            mr_tree_get(mr_tree_at(teams, i), "limits"));
        }
}

static void put_status(Samples *samples, const char *labels, const MrTree *status) {
        const MrTree *conditions = mr_tree_get(status, "conditions"),
                     *procedure = mr_tree_get(status, MR_PROCEDURE_KEY);
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_map();
        StatusCounts counts = meter_counts_of(status);

        samples_put(samples, FAMILY_STATE,
                    samples_label(samples, labels, "reason",
                                  counts.unready ? reason_of(status) : "none"),
                    !counts.unready);
        MR_TREE_EACH (condition, conditions) {
                if (mr_streq(mr_tree_get_string(condition, "type"), "Warning"))
                        count(warnings, samples_label(samples, labels, "reason",
                                                      mr_tree_get_string(condition, "reason")));
                if (mr_streq(mr_tree_get_string(condition, "type"), CONDITION_DRAINABLE))
                        samples_put(samples, FAMILY_DRAINABLE, labels,
                                    mr_streq(mr_tree_get_string(condition, "status"), "True"));
        }
        put_counts(samples, FAMILY_WARNINGS, warnings);
        put_verdict(samples, labels, mr_tree_get(status, MR_VERDICT_KEY));
        put_teams(samples, labels, mr_tree_get(status, MR_TEAMS_KEY));
        if (mr_tree_get(status, "connectors")) {
                samples_put(samples, FAMILY_CONNECTORS, labels, counts.failed_connectors);
                samples_put(samples, FAMILY_TASKS, labels, counts.failed_tasks);
        }
        if (!procedure)
                return;
        labels = samples_label(samples, labels, "procedure", mr_tree_get_string(procedure, "kind"));
        labels = samples_label(samples, labels, "phase", mr_tree_get_string(procedure, "phase"));
        samples_put(samples, FAMILY_PROCEDURE, labels, 1);
}

static void put_host(Samples *samples, const char *name, const MrTree *status) {
        const char *labels = samples_label(samples, "", "host", name),
                   *standby = mr_tree_get_string(status, "standby");

        if (standby && !mr_streq(standby, STANDBY_CONTROL))
                samples_put(samples, FAMILY_STANDBY, labels, mr_streq(standby, STANDBY_CURRENT));
        labels = samples_label(samples, labels, "zone", mr_tree_get_string(status, "zone"));
        if (reason_of(status))
                samples_put(samples, FAMILY_HOST,
                            samples_label(samples, labels, "state", reason_of(status)), 1);
}

static void put_claim(Samples *samples, const char *labels, const MrTree *notes,
                      const MrTree *volume) {
        const char *claim = mr_tree_get_string(volume, "claim");

        if (!claim)
                return;
        const MrTree *usage = mr_tree_get(mr_tree_get(notes, "claims"), claim);
        labels = samples_label(samples, labels, "claim", claim);
        samples_put(samples, FAMILY_REQUESTED, labels, mr_tree_get_int(volume, "size", -1));
        samples_put(samples, FAMILY_USED, labels, mr_tree_get_int(usage, "used", -1));
        samples_put(samples, FAMILY_CAPACITY, labels, mr_tree_get_int(usage, "capacity", -1));
        samples_put(samples, FAMILY_AVAILABLE, labels, mr_tree_get_int(usage, "available", -1));
}

static const MrTree *partitions_of(const Tracked *tracked) {
        if (now_usec() - views_since(monitor_views(tracked)) > VIEW_MAX_AGE_USEC)
                return NULL;
        return mr_tree_get(tracked->metrics->pass, "partitions");
}

static void put_node(Samples *samples, const char *labels, const Tracked *tracked,
                     const MrTree *node) {
        const char *name = mr_tree_get_string(node, "name");
        const MrTree *storage = mr_tree_get(node, "storage"),
                     *ports =
                             mr_tree_get(mr_tree_get(tracked->metrics->pass, "certificates"), name);

        labels = samples_label(samples, labels, "node", name);
        labels = samples_label(samples, labels, "host", mr_tree_get_string(node, "host"));
        samples_put(samples, FAMILY_NODE_READY, labels, mr_tree_get_bool(node, "ready", false));
        samples_put(samples, FAMILY_NODE_PROGRESSING, labels,
                    progress_node_is_healthy(tracked, name));
        samples_put(samples, FAMILY_NODE_RESTARTS, labels, mr_tree_get_int(node, "restarts", -1));
        for (size_t i = 0; i < mr_tree_size(storage); i++)
                put_claim(samples, labels, tracked->metrics->pass, mr_tree_at(storage, i));
        for (size_t i = 0; i < mr_tree_size(ports); i++)
                samples_put(samples, FAMILY_EXPIRY,
                            samples_label(samples, labels, "port", mr_tree_key(ports, i)),
                            mr_tree_int(mr_tree_at(ports, i), -1));
}

static void put_filling(Samples *samples, const char *labels, const MrTree *note) {
        const MrTree *own = mr_tree_get(note, "labels");

        for (size_t i = 0; i < mr_tree_size(own); i++)
                labels = samples_label(samples, labels, mr_tree_key(own, i),
                                       mr_tree_string(mr_tree_at(own, i)));
        samples_put(samples, FAMILY_SLOWED, labels, mr_tree_get_int(note, "seconds", -1));
}

static void put_response_times(Samples *samples, const char *labels, const Tracked *tracked) {
        _cleanup_(mr_tree_freep) MrTree *times = monitor_response_times(tracked);

        MR_TREE_EACH (msec, times) {
                const char *id = mr_tree_key(times, msec_at),
                           *own = samples_label(samples, labels, "node_id", id);
                samples_put(samples, FAMILY_RESPONSE, own, mr_tree_int(msec, -1));
                samples_put(samples, FAMILY_SLOW, own, monitor_is_slow(tracked, id));
        }
}

static void put_cluster(Samples *samples, const char *labels, const Tracked *tracked) {
        const MrTree *nodes = mr_tree_get(tracked->snapshot, "nodes"),
                     *partitions = partitions_of(tracked);
        const size_t n_ready = node_states_ready(tracked_nodes(tracked));

        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                put_node(samples, labels, tracked, mr_tree_at(nodes, i));
        samples_put(samples, FAMILY_NODES, labels, (int64_t) mr_tree_size(nodes));
        samples_put(samples, FAMILY_NODES_READY, labels, (int64_t) n_ready);
        samples_put(samples, FAMILY_PROGRESSING, labels, progress_is_healthy(tracked));
        samples_put(samples, FAMILY_ROLL_STALLED, labels, progress_is_roll_stalled(tracked));
        samples_put(samples, FAMILY_STEPS, labels, (int64_t) mr_tree_size(tracked->steps));
        samples_put(samples, FAMILY_PARTITIONS, labels, mr_tree_get_int(partitions, "total", -1));
        samples_put(samples, FAMILY_UNDER_REPLICATED, labels,
                    mr_tree_get_int(partitions, "under_replicated", -1));
        samples_put(samples, FAMILY_UNDER_MINIMUM, labels,
                    mr_tree_get_int(partitions, "below_minimum", -1));
        samples_put(samples, FAMILY_OFFLINE, labels, mr_tree_get_int(partitions, "offline", -1));
}

/* `cluster` and `type` are as in Strimzi. */
static void put_authority(Samples *samples, const char *labels, const Tracked *tracked,
                          const char *name) {
        const char *type = mr_ends_with(name, "-cluster-ca")   ? "cluster-ca"
                           : mr_ends_with(name, "-clients-ca") ? "client-ca"
                                                               : name;
        _cleanup_buf_ MrBuf pem = {};

        if (!cache_secret(tracked->cache, tracked->ns,
                          mr_arena_strf(samples->arena, "%s-cert", name), "ca.crt", &pem))
                return;
        CertificateBriefs chain =
                certificate_memo_briefs(tracked->certificates, mr_buf_text(&pem), samples->arena);
        labels = samples_label(samples, labels, "cluster", tracked->name);
        if (chain.n > 0)
                samples_put(samples, FAMILY_CA_EXPIRY, samples_label(samples, labels, "type", type),
                            chain.items[0].not_after * 1000);
}

static void put_issuer(Samples *samples, const char *labels, const MrTree *note) {
        static const char *const keys[] = {"issuer", "state", "message"};

        for (size_t i = 0; note && i < MR_ELEMENTS(keys); i++)
                labels = samples_label(samples, labels, keys[i], mr_tree_get_string(note, keys[i]));
        samples_put(samples, FAMILY_ISSUER, labels, mr_tree_get_int(note, "expires", -1));
}

/* Leaves out each series that an alert on a fault would read, so that users' own rules are quiet
 * too. The rest excuses the nodes in the daemon's totals, and their failed scrapes. */
static void put_muted(Samples *samples, const char *labels, const Tracked *tracked,
                      const MrTree *status) {
        samples_put(samples, FAMILY_MUTED, labels, 1);
        if (progress_is_planned_outage(tracked))
                put_verdict(samples, labels, mr_tree_get(status, MR_VERDICT_KEY));
        MR_EACH (node, *tracked_nodes(tracked))
                samples_put(samples, FAMILY_NODE_PROGRESSING,
                            samples_label(samples, labels, "node", node->name), !node->is_ready);
}

static void put_resource(const Meter *meter, Samples *samples, const Tracked *tracked,
                         MrTree *counts) {
        const MrTree *authorities = mr_tree_get(tracked->metrics->pass, "authorities");
        _cleanup_resource_ StoreResource stored = {};

        if (store_get_key(meter->args->store, tracked->key, &stored, NULL) < 0)
                return;
        const MrTree *status = mr_tree_get(stored.tree, "status");
        if (tracked->kind->is_machine)
                return put_host(samples, tracked->name, status);
        const char *labels = samples_group(samples, tracked, tracked->cluster);
        count(counts, labels);
        labels = samples_label(samples, labels, "name", tracked->name);
        if (meter_is_muted(tracked->kind->owner_kind
                                   ? cache_get(meter->cache, tracked->kind->owner_kind, tracked->ns,
                                               tracked->cluster ?: "")
                                   : tracked))
                return put_muted(samples, labels, tracked, status);
        if (status)
                put_status(samples, labels, status);
        if (tracked->metrics->pass)
                put_cluster(samples, labels, tracked);
        put_response_times(samples, labels, tracked);
        put_filling(samples, labels, mr_tree_get(tracked->metrics->pass, "filling"));
        put_issuer(samples, labels, mr_tree_get(tracked->metrics->pass, "issuer"));
        for (size_t i = 0; i < mr_tree_size(authorities); i++)
                put_authority(samples, labels, tracked, mr_tree_key(authorities, i));
}

static void put_daemon(const Meter *meter, Samples *samples) {
        int64_t backup = 0;

        for (size_t i = 0; i < mr_tree_size(meter->passes); i++) {
                const char *labels =
                        samples_label(samples, "", "kind", mr_tree_key(meter->passes, i));
                int64_t successful = mr_tree_get_int(mr_tree_at(meter->passes, i), "successful", 0),
                        failed = mr_tree_get_int(mr_tree_at(meter->passes, i), "failed", 0);
                samples_put(samples, FAMILY_PASSES, labels, successful + failed);
                samples_put(samples, FAMILY_SUCCESSFUL, labels, successful);
                samples_put(samples, FAMILY_FAILED, labels, failed);
        }
        /* A platform that stores the resources needs no backup of the daemon. */
        if (!meter->args->platform->platform->follow &&
            store_remembered_time(meter->args->store, STORE_LAST_BACKUP, &backup, NULL) >= 0)
                samples_put(samples, FAMILY_BACKUP, "", backup);
}

void meter_export(const Meter *meter, MrBuf *out) {
        if (observer_seen(meter->observer) == 0)
                return;
        _cleanup_(mr_tree_freep) MrTree *counts = mr_tree_new_map();
        Samples samples = {.arena = mr_arena_new()};

        TRACKED_EACH (tracked, cache_resources(meter->cache))
                if (tracked->kind && !tracked->kind->is_data)
                        put_resource(meter, &samples, tracked, counts);
        put_counts(&samples, FAMILY_RESOURCES, counts);
        meter_export_tenants(meter, &samples);
        put_daemon(meter, &samples);
        samples_finish(&samples, out);
}
