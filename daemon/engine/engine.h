#pragma once

/* The I/O around the pure code. The engine observes, computes the desire and the plan, applies
 * steps and reports. README.md describes its modules. Other code includes only this header. */

#include "args.h"

typedef struct Engine Engine;

int engine_new(const EngineArgs *args, Engine **ret, MrError *err) _must_check_;
Engine *engine_free(Engine *engine);
DEFINE_CLEANUP(Engine *, engine_free);
/* Begins a round as soon as the loop is free. */
void engine_kick(Engine *engine);
/* The platform that the engine opened. */
MrPlatform *engine_platform(const Engine *engine);
/* Its clocks; see io/clocks.h. They last as long as the engine. */
const struct Clocks *engine_clocks(const Engine *engine);
/* New settings after a reload of the configuration. */
void engine_configure(Engine *engine, int64_t grace_sec, int64_t resync_sec, int64_t day_sec);

/* Answers for the local API; see api/api.h. */
int engine_plan(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                MrError *err);
/* Previews the effect of writing these resources, as store_preview() returns them. The result is a
 * list of maps {resource: "Kafka/default/my-cluster", steps, error}, one per affected planned
 * resource. Retry after a transient error. */
int engine_preview(Engine *engine, const MrTree *resources, MrTree **ret, MrError *err);
/* The next pass over it as data, without secrets; see reconcile/report/record.h. */
int engine_record(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                  MrError *err) _must_check_;
/* The Secret with which another daemon joins the cluster; see sdk/relocation.h. */
int engine_hand_over(Engine *engine, const char *kind, const char *ns, const char *name,
                     MrTree **ret, MrError *err) _must_check_;
/* The verdicts of a cluster's entities: {entities: {NAME: STATE}, others: STATE}. */
int engine_verdicts(Engine *engine, const char *kind, const char *ns, const char *name,
                    MrTree **ret, MrError *err);
int engine_describe(Engine *engine, const char *kind, const char *ns, const char *name,
                    MrTree **ret, MrError *err);
/* The report of kafka/view/traffic.h. Asking keeps the readings going. */
int engine_traffic(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                   MrError *err) _must_check_;
/* Both return a map with `since`, and with `pending` until all that it says was observed at that
 * time or later. A `since` of 0 means now. The first adds `status`, and for a Host `stops`: node →
 * what its stop waits for. The second adds a Host's `waits` and `breaks`; see machine_stops(). */
int engine_fresh(Engine *engine, const char *kind, const char *ns, const char *name, uint64_t since,
                 MrTree **ret, MrError *err);
int engine_ok_to_stop(Engine *engine, const char *kind, const char *ns, const char *name,
                      uint64_t since, MrTree **ret, MrError *err);
int engine_events(Engine *engine, const char *kind, const char *ns, const char *name, MrTree **ret,
                  MrError *err);
MrTree *engine_events_after(Engine *engine, int64_t version);
int engine_restart(Engine *engine, const char *ns, const char *cluster, const char *node,
                   const char *reason, MrError *err);
/* Lets a node that lost its data start with empty storage. Fails if no data is lost. */
int engine_renew(Engine *engine, const char *ns, const char *node, const char *reason,
                 bool may_lose_data, MrError *err);
/* Discards a node's data and starts it empty, as soon as the cluster loses nothing by that. */
int engine_discard(Engine *engine, const char *ns, const char *node, const char *reason,
                   MrError *err);
/* Moves a node to another Host, under the same condition. Its present Host cancels the request. */
int engine_move(Engine *engine, const char *ns, const char *node, const char *host, MrError *err);
/* The storage that is kept of removed nodes, which engine_discard() removes: a list of maps {node,
 * claim, cluster, size}. `cluster` is the key of a resource, and may be gone. Fails while the list
 * would be incomplete. */
int engine_list_kept(Engine *engine, const char *ns, MrTree **ret, MrError *err) _must_check_;
/* Whether engine_discard() would delete the node's storage at once, because the node is gone. */
bool engine_is_removed(Engine *engine, const char *ns, const char *node);
/* What hostd.yaml lists on each host: maps {host, software, version, state}. Without Host resources
 * they have no `host`. */
int engine_list_distributions(Engine *engine, MrTree **ret, MrError *err) _must_check_;
/* The data that is set aside: the maps of MrEnvironment.aside, each with its `node`. */
int engine_list_aside(Engine *engine, const char *ns, MrTree **ret, MrError *err) _must_check_;
/* Brings back what `name` stands for: an id, a deleted cluster, a node or a claim. After a
 * successful call `done` is called once, with {items}. */
int engine_undelete(Engine *engine, const char *ns, const char *name, MrAnswered done,
                    void *userdata, MrError *err) _must_check_;
/* Frees the reserves of the node's disks that are nearly full. Answers like engine_undelete(). */
int engine_free_reserve(Engine *engine, const char *ns, const char *node, MrAnswered done,
                        void *userdata, MrError *err) _must_check_;
/* Accepts the restored state of the resources whose keys are in the list `accepted`, which may be
 * NULL. Returns what still waits: {created, unknown, unmanaged, items: [{resource, steps,
 * unknown}]}. `unknown` says why a comparison is incomplete. */
int engine_review(Engine *engine, const MrTree *accepted, MrTree **ret, MrError *err) _must_check_;
/* Approves the loss that the resource's status lists with this token. */
int engine_approve(Engine *engine, const char *kind, const char *ns, const char *name,
                   const char *token, MrError *err);
/* `what` is {node} for the requests of a node, {kind, name, token} for one approval, or {kind,
 * name} for all requests and unused approvals of a resource. Returns a list of maps, each {action,
 * node} or {token}. Fails if there is nothing to withdraw. */
int engine_withdraw(Engine *engine, const char *ns, const MrTree *what, MrTree **ret, MrError *err);
/* Begins, renews or ends an apply of several resources. Meanwhile the namespace gets no pass, or
 * only its tenants get none. Returns false if the namespace has too many applies. */
bool engine_set_applying(Engine *engine, const char *ns, const char *id, bool is_of_tenants,
                         bool is_open);
/* A backup was made, or the standbys have changed. */
void engine_backups_changed(Engine *engine);
int engine_health(Engine *engine, bool ready, MrError *err);
void engine_metrics(Engine *engine, MrBuf *out);
/* Traffic and lag. Asking keeps the readings going. */
void engine_traffic_metrics(Engine *engine, MrBuf *out);
/* The list for Prometheus' HTTP service discovery, or NULL before the first round has ended. */
MrTree *engine_targets(Engine *engine);
