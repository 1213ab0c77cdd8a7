/* The handlers of the local API that only read. */

#include <errno.h>

#include "base/clock.h"
#include "crypto/certificate.h"
#include "engine/monitor/progress.h"
#include "engine/secrets/hand-over.h"
#include "private.h"
#include "reconcile/report/record.h"
#include "reconcile/report/summary.h"
#include "reconcile/report/worst.h"
#include "store/disk.h"

#define AWAITING_MAX 10U

static int find(Engine *engine, const char *kind, const char *ns, const char *name, Tracked **ret,
                MrError *err) {
        *ret = cache_get(engine->cache, kind, ns, name);
        if (*ret)
                return 0;
        (void) mr_fail(err, MR_INVALID, NULL, "there is no %s %s/%s", kind, ns, name);
        return -ENOENT;
}

/* A resource that waits for its first pass must not look as if there was nothing to do. */
static const char *why_no_plan(const Engine *engine, const Tracked *tracked) {
        if (observer_trouble(engine->observer))
                return observer_trouble(engine->observer);
        return tracked->error || !tracked_is_unplanned(tracked) ? tracked->error
                                                                : "it was not planned yet";
}

/* NULL if all nodes were ready in the last pass. */
static const char *first_unready(const Tracked *tracked) {
        MR_EACH (node, *tracked_nodes(tracked))
                if (!node->is_ready)
                        return node->name;
        return NULL;
}

int engine_plan(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                MrError *err) {
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        *ret = mr_tree_new_map();
        mr_tree_set(*ret, "steps", tracked_steps(tracked));
        worst_copy(tracked->worst, *ret);
        mr_tree_set_string(*ret, "error", why_no_plan(engine, tracked));
        mr_tree_set_string(*ret, "unready", first_unready(tracked));
        status_add_waits(&engine->reporter, tracked, *ret);
        return 0;
}

static int record(Engine *engine, Tracked *tracked, const char *ns, MrTree **ret, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        UserRequests requested = {};
        int r = 0;

        if (!tracked->document || !mr_kind_is_planned(tracked->document->resource.kind) ||
            observer_seen(engine->observer) == 0)
                r = mr_fail(err, MR_TRANSIENT, NULL, "%s has no pass that could be recorded: %s",
                            tracked->key,
                            observer_seen(engine->observer) == 0
                                    ? "the platform was not observed yet"
                                    : "it is invalid, or is planned with the resource "
                                      "that it belongs to");
        if (r >= 0)
                r = requests_load(engine->requests, ns, arena, &requested, err);
        _cleanup_(facts_freep) MrFacts *facts =
                r < 0 ? NULL : planner_facts(&engine->planner, tracked, err);
        if (!facts)
                return r < 0 ? r : -EAGAIN;
        planner_add_written_secrets(tracked, facts);
        RecordArgs args = {
                .registry = engine->args.registry,
                .platform = engine->args.platform->platform,
                .document = tracked->document,
                .facts = facts,
                .observed = observer_last(engine->observer)->found,
                .holds = &requested.holds,
                .restarts = &requested.restarts,
                .discards = &requested.discards,
                .paused = planner_pause_reason(&engine->planner, tracked),
                .grace_sec = engine->args.grace_sec,
        };
        return record_make(&args, ret, err);
}

int engine_record(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                  MrError *err) {
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        (void) engine_load(engine, tracked, NULL);
        r = record(engine, tracked, ns, ret, err);
        engine_unload(tracked);
        return r;
}

/* Adds the expiry of the node's certificate, if it has one. */
static void add_certificate(Engine *engine, const char *ns, MrTree *node) {
        const char *name = mr_tree_get_string(node, "name");
        _cleanup_free_ char *key = mr_strf("%s.crt", name);
        _cleanup_buf_ MrBuf pem = {};
        _cleanup_certificate_facts_ CertificateFacts facts = {};

        if (!cache_secret(engine->cache, ns, name, key, &pem) ||
            certificate_facts_read(mr_buf_text(&pem), &facts, NULL) < 0)
                return;
        mr_tree_set_int(mr_tree_need_map(node, "certificate"), "notAfter", facts.not_after);
        mr_tree_set_string(mr_tree_need_map(node, "certificate"), "issuer", facts.issuer);
}

/* The first tenants of a cluster that have an open approval. */
static void add_awaiting(const Tracked *cluster, MrTree *answer) {
        const Tracked *tenant;

        for (size_t i = 0, n = 0;
             n++ < AWAITING_MAX &&
             (tenant = system_next_in_need(cluster->system, TENANT_AWAITS_APPROVAL, &i));) {
                MrTree *entry =
                        mr_tree_append(mr_tree_need_list(answer, "awaiting"), mr_tree_new_map());
                mr_tree_set_string(entry, "kind", tenant->kind->name);
                mr_tree_set_string(entry, "namespace", tenant->ns);
                mr_tree_set_string(entry, "name", tenant->name);
        }
}

int engine_describe(Engine *engine, const char *kind, const char *ns, const char *name,
                    MrTree **ret, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r >= 0)
                r = store_get(engine->args.store, kind, ns, name, &stored, err);
        if (r < 0)
                return r;
        *ret = tracked->snapshot ? mr_tree_copy(tracked->snapshot) : mr_tree_new_map();
        MrTree *nodes = mr_tree_need_list(*ret, "nodes");
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                add_certificate(engine, ns, mr_tree_at(nodes, i));
                progress_describe(tracked, mr_tree_at(nodes, i));
                meter_add_usage(tracked, mr_tree_at(nodes, i));
        }
        if (!tracked->tenant)
                mr_tree_set(*ret, "kept", records_kept(&engine->records, ns, tracked->key));
        if (mr_tree_size(nodes) > 0)
                mr_tree_set_string(*ret, "backupRisk", standbys_risk(engine->standbys));
        add_awaiting(tracked, *ret);
        if (procedures_described(tracked))
                mr_tree_set(*ret, "procedures", mr_tree_copy(procedures_described(tracked)));
        if (monitor_contact(tracked))
                mr_tree_set(*ret, "contact", mr_tree_copy(monitor_contact(tracked)));
        mr_tree_set_string(*ret, "kind", kind);
        mr_tree_set_string(*ret, "namespace", ns);
        mr_tree_set_string(*ret, "name", name);
        mr_tree_set_string(*ret, "source", stored.source);
        mr_tree_set_string(*ret, "platform", engine->args.platform->name);
        mr_tree_set_string(*ret, "error",
                           observer_error(engine->observer) ? observer_error(engine->observer)
                                                            : tracked->error);
        mr_tree_set(*ret, "status", mr_tree_copy(mr_tree_get(stored.tree, "status")));
        mr_tree_set(*ret, "steps", tracked_steps(tracked));
        mr_tree_set(*ret, "summary", summary_lines(mr_tree_get(*ret, "steps")));
        mr_tree_set(*ret, "events", emitter_events(engine->emitter, tracked));
        return 0;
}

int engine_hand_over(Engine *engine, const char *kind, const char *ns, const char *name,
                     MrTree **ret, MrError *err) {
        _cleanup_(desire_freep) Desire *desire = NULL;
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        if (tracked->tenant || !tracked->document || observer_seen(engine->observer) == 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "%s has not been handed over", name);
        _cleanup_(facts_freep) MrFacts *facts = planner_facts(&engine->planner, tracked, err);
        r = facts ? desire_make(engine->args.registry, engine->args.platform->platform,
                                tracked->document, facts, observer_last(engine->observer)->found,
                                &desire, err)
                  : -EAGAIN;
        return r < 0 ? r : hand_over_make(&engine->secrets, tracked, desire, ret, err);
}

int engine_verdicts(Engine *engine, const char *kind, const char *ns, const char *name,
                    MrTree **ret, MrError *err) {
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        *ret = status_entity_verdicts(tracked);
        return 0;
}

int engine_events(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                  MrError *err) {
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        *ret = emitter_events(engine->emitter, tracked);
        return 0;
}

MrTree *engine_events_after(Engine *engine, int64_t version) {
        return emitter_events_after(engine->emitter, version);
}

int engine_health(Engine *engine, bool ready, MrError *err) {
        if (!ready)
                return 0;
        /* A standby replica is ready while it observes. Earlier failures do not count. */
        if (observer_waits_for(engine->observer) && observer_is_busy(engine->observer))
                return 0;
        if (observer_error(engine->observer)) {
                int r = mr_fail(err, MR_TRANSIENT, NULL, "%s", observer_error(engine->observer));
                return observer_is_deposed(engine->observer) ? -EOWNERDEAD : r;
        }
        if (!engine->first_round_done)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the first pass over all resources is not done yet");
        return store_check_writable(engine->args.store, err);
}

static void metric(MrBuf *out, const char *name, const char *type, const char *help,
                   uint64_t value) {
        mr_buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n%s %llu\n", name, help, name, type, name,
                      (unsigned long long) value);
}

void engine_metrics(Engine *engine, MrBuf *out) {
        CacheCounts counts = cache_count(engine->cache);

        metric(out, "millrace_rounds_total", "counter", "Rounds of observing and planning.",
               engine->n_rounds);
        metric(out, "millrace_steps_total", "counter", "Steps carried out.",
               emitter_counts(engine->emitter).steps);
        metric(out, "millrace_failures_total", "counter", "Steps and passes that failed.",
               emitter_counts(engine->emitter).failures);
        /* Its figures are old. They would also end the alert that no daemon is scraped. */
        if (observer_is_deposed(engine->observer))
                return;
        metric(out, "millrace_resources", "gauge", "Managed resources.", counts.resources);
        metric(out, "millrace_resources_settled", "gauge",
               "Resources for which nothing is left to do.", counts.settled);
        metric(out, "millrace_nodes", "gauge", "Nodes that should run.", counts.nodes);
        metric(out, "millrace_nodes_ready", "gauge", "Nodes that are ready.", counts.ready_nodes);
        metric(out, "millrace_platform_reachable", "gauge", "1 while the platform can be observed.",
               !observer_error(engine->observer));
        meter_export(engine->meter, out);
        procedures_export(&engine->procedures, out);
}

void engine_traffic_metrics(Engine *engine, MrBuf *out) {
        if (!observer_is_deposed(engine->observer))
                monitor_export(&engine->monitor, out);
}

int engine_traffic(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                   MrError *err) {
        Tracked *tracked;

        int r = find(engine, kind, ns, name, &tracked, err);
        if (r < 0)
                return r;
        *ret = monitor_traffic(tracked);
        if (!*ret)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s %s shows no traffic: its kind has none, or it is not planned "
                               "yet; see its status",
                               kind, name);
        return 0;
}

MrTree *engine_targets(Engine *engine) {
        return engine->first_round_done && !observer_is_deposed(engine->observer)
                       ? meter_targets(engine->meter)
                       : NULL;
}

int engine_fresh(Engine *engine, const char *kind, const char *ns, const char *name, uint64_t since,
                 MrTree **ret, MrError *err) {
        Tracked *tracked = cache_get(engine->cache, kind, ns, name);
        _cleanup_resource_ StoreResource stored = {};

        if (observer_waits_for(engine->observer))
                return mr_fail(err, MR_INVALID, NULL,
                               "this replica observes nothing, because it stands by for %s",
                               observer_waits_for(engine->observer));
        int r = store_get(engine->args.store, kind, ns, name, &stored, err);
        if (r < 0 || !tracked)
                return r < 0 ? r : -ENOENT;
        const MrTree *status = mr_tree_get(stored.tree, "status");
        if (since == 0 && !tracked->tenant)
                since = now_usec();
        *ret = mr_tree_new_map();
        mr_tree_set_string(*ret, "pending",
                           tracked->tenant ? tenant_need_fresh(tracked->tenant, status, &since)
                                           : monitor_need_fresh(&engine->monitor, tracked, since));
        mr_tree_set_int(*ret, "since", (int64_t) since);
        mr_tree_set(*ret, "status", status ? mr_tree_copy(status) : mr_tree_new_map());
        if (tracked->document && tracked->document->resource.kind->is_machine)
                hosts_add_stop_waits(&engine->hosts, name, mr_tree_need_map(*ret, "stops"));
        return 0;
}

int engine_ok_to_stop(Engine *engine, const char *kind, const char *ns, const char *name,
                      uint64_t since, MrTree **ret, MrError *err) {
        return hosts_ok_to_stop(&engine->hosts, kind, ns, name, since, ret, err);
}

int engine_list_kept(Engine *engine, const char *ns, MrTree **ret, MrError *err) {
        return records_list_kept(&engine->records, ns, ret, err);
}
