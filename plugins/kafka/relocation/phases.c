/* Derives the phase of a relocation. Without a view, the phase of the last status holds. */

#include "plugins/kafka/cluster/relocation.h"

#include <string.h>

#include "pass.h"
#include "plugins/kafka/quorum/quorum.h"
#include "relocation.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

const char *relocation_secret(const KafkaCluster *cluster, const char *suffix) {
        return mr_arena_strf(cluster->arena, "%s%s", cluster->resource->name, suffix);
}

const char *relocation_mark_key(const KafkaCluster *cluster, const char *mark) {
        return mr_arena_strf(cluster->arena, MR_RELOCATION_MARK "%s.%s", cluster->relocation->id,
                             mark);
}

bool relocation_has_mark(const KafkaCluster *cluster, const char *mark) {
        return cluster->relocation->is_seen && mr_tree_get(view_tree(cluster->view->overrides, ""),
                                                           relocation_mark_key(cluster, mark));
}

/* --- the claims */

static const char *mark_of_node(const KafkaCluster *cluster, const KafkaNode *node, bool *lacks) {
        const char *found = NULL;

        for (size_t i = 0; i < storage_volumes(node->storage); i++) {
                const char *claim = kafka_claim(cluster, node, i),
                           *mark = mr_claim_handed_over(cluster->facts, claim);
                found = found ?: mark;
                *lacks |= !mark && storage_volume_at(node->storage, i)->type != STORAGE_EPHEMERAL;
        }
        return found;
}

bool relocation_has_marked_claims(const KafkaCluster *cluster) {
        bool lacks = false;

        for (size_t i = 0; i < cluster->n_nodes; i++)
                (void) mark_of_node(cluster, &cluster->nodes[i], &lacks);
        return cluster->n_nodes > 0 && !lacks;
}

/* A claim that no node needs keeps its mark after an undo, so it does not count. */
static const char *mark_of_claims(const KafkaCluster *cluster) {
        const char *found = NULL;
        bool lacks = false;

        for (size_t i = 0; !found && i < cluster->n_nodes; i++)
                found = mark_of_node(cluster, &cluster->nodes[i], &lacks);
        HOLDER_EACH (holder, cluster->holders)
                if (!found && holder->fact && holder->claim)
                        found = mr_claim_handed_over(cluster->facts, holder->claim);
        return found;
}

bool relocation_has_lent_claims(const KafkaCluster *cluster) {
        bool found = false;

        HOLDER_EACH (holder, cluster->holders) {
                if (holder->claim && !mr_claim_is_lent(cluster->facts, holder->claim))
                        return false;
                found |= holder->claim != NULL;
        }
        return found;
}

/* Nodes that started from the claims of an undo would join the source's cluster. But if the source
 * is lost, those claims may have the only copy of its messages. */
static bool must_leave_claims_alone(const KafkaCluster *cluster) {
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact && holder->fact->state == MR_NODE_RUNNING)
                        return false;
        return relocation_has_lent_claims(cluster) &&
               (mr_pairs_get(&cluster->resource->annotations, JOIN_ANNOTATION) ||
                mr_approval_wait(cluster->parts, cluster->facts,
                                 (MrApproval){"StartNodes", cluster->resource->name, MR_MARK_LENT,
                                              "the nodes would start from the disks of a "
                                              "relocation that was not finished; unless the "
                                              "source is lost, they join its cluster"}));
}

/* The annotation may stay in a file, and must not stop a cluster that has data here. But a target
 * with nodes whose status still waits was restored, and needs its hand-over again. */
static bool asks_to_join(const KafkaCluster *cluster) {
        if (cluster->relocation->before == RELOCATION_WAITING && cluster->relocation->has_nodes)
                return true;
        if (must_leave_claims_alone(cluster))
                return true;
        if (!mr_pairs_get(&cluster->resource->annotations, JOIN_ANNOTATION))
                return false;
        /* Before release 0.9, an undo left claims without a mark, and no CA. */
        if (!cluster->relocation->has_nodes &&
            !mr_facts_secret(cluster->facts, relocation_secret(cluster, "-cluster-ca-cert"),
                             "ca.crt"))
                return true;
        HOLDER_EACH (holder, cluster->holders)
                if (holder->fact || !mr_claim_handed_over(cluster->facts, holder->claim))
                        return false;
        return true;
}

/* --- the view */

static void add_foreign(const KafkaCluster *cluster, const char *key) {
        Relocation *r = cluster->relocation;
        int64_t id;

        if (mr_parse_int(key, &id) < 0 || id < 0 || relocation_is_own(cluster, id))
                return;
        MR_EACH (known, r->foreign)
                if (known->value == id)
                        return;
        *MR_APPEND(cluster->arena, r->foreign) = mr_number(id);
}

static bool is_own_key(const KafkaCluster *cluster, const char *key) {
        int64_t id;

        return mr_parse_int(key, &id) == 0 && relocation_is_own(cluster, id);
}

/* A broker without a quorum answers with old metadata, which may lack a mark. */
static void read_view(const KafkaCluster *cluster) {
        const ClusterView *view = cluster->view;
        const MrTree *registered = view_tree(view->registrations, "");
        Relocation *r = cluster->relocation;

        r->is_seen = r->id && view->partitions.are_known && !kafka_may_lack_topics(cluster) &&
                     view_leader(cluster->quorum) >= 0 && view_tree(view->overrides, "") &&
                     mr_streq(view->cluster_id, cluster->id);
        if (!r->is_seen)
                return;
        MR_EACH (broker, view->brokers)
                add_foreign(cluster, broker->key);
        for (size_t i = 0; i < mr_tree_size(registered); i++)
                add_foreign(cluster, mr_tree_key(registered, i));
        MR_EACH (broker, view->partitions.hosted) {
                if (broker->n.value > 0)
                        add_foreign(cluster, broker->key);
                *(is_own_key(cluster, broker->key) ? &r->own_replicas : &r->foreign_replicas) +=
                        broker->n.value;
        }
        MR_EACH (voter, cluster->quorum->voters)
                ++*(is_own_key(cluster, voter->key) ? &r->own_voters : &r->foreign_voters);
}

static bool is_moving(const KafkaCluster *cluster) {
        return mr_procedure_data(cluster->facts, &moves_work.kind);
}

/* Whether Kafka has nothing of the other side left. */
static bool is_clean(const KafkaCluster *cluster) {
        const Relocation *r = cluster->relocation;

        return r->is_seen && r->foreign.n + r->foreign_voters == 0 && !is_moving(cluster) &&
               relocation_is_own(cluster, view_leader(cluster->quorum)) &&
               !relocation_has_mark(cluster, MARK_OPEN) &&
               !relocation_has_mark(cluster, MARK_REACHED);
}

/* --- the source */

/* Its Kafka may have been deleted while its nodes still had the quorum. */
static bool may_revive(const KafkaCluster *cluster) {
        const Relocation *r = cluster->relocation;

        return r->request == MR_WORK_UNDO && !r->is_deleted &&
               !mr_approval_wait(
                       cluster->parts, cluster->facts,
                       (MrApproval){"StartNodes", cluster->resource->name, r->id,
                                    "the nodes would start from disks that were handed over; if "
                                    "the relocation has finished, they join the live cluster and "
                                    "may get new partitions"});
}

static RelocationPhase phase_of_source(const KafkaCluster *cluster) {
        const Relocation *r = cluster->relocation;
        const bool was_under_way =
                r->before == RELOCATION_FREEZING || r->before == RELOCATION_HANDED_OVER;

        if (r->before == RELOCATION_RETURNING || relocation_has_mark(cluster, MARK_RETURNED))
                return is_clean(cluster) ? RELOCATION_NONE : RELOCATION_RETURNING;
        if (!r->has_nodes && !was_under_way)
                return may_revive(cluster) ? RELOCATION_FREEZING : RELOCATION_LEFT;
        if (r->foreign_voters > 0 || r->before == RELOCATION_LEAVING)
                return RELOCATION_LEAVING;
        if (r->is_seen ? relocation_has_mark(cluster, MARK_OPEN)
                       : r->before == RELOCATION_HANDED_OVER)
                return RELOCATION_HANDED_OVER;
        return RELOCATION_FREEZING;
}

static void read_target(const KafkaCluster *cluster, const MrTree *stored) {
        const char *text = mr_pairs_get(&cluster->resource->annotations, MR_HAND_OVER_ANNOTATION);
        Relocation *r = cluster->relocation;
        _cleanup_buf_ MrBuf json = {};

        if (text && mr_unbase64(text, strlen(text), &json) >= 0 &&
            side_read(mr_parts_own(cluster->parts, mr_json_parse(mr_buf_text(&json))),
                      cluster->arena, &r->peer) &&
            r->peer.key) {
                r->peer.id = side_id_of_key(r->peer.key, cluster->arena);
                r->id = r->id ?: r->peer.id;
        }
        if (!r->id)
                r->refused = "the annotation " MR_HAND_OVER_ANNOTATION " describes no target; "
                             "remove it, and use 'millctl relocate start'";
        if (!mr_streq(r->peer.id, r->id))
                (void) side_read(mr_tree_get(stored, "peer"), cluster->arena, &r->peer);
        if (!r->id || !mr_streq(r->peer.id, r->id))
                r->peer = (Side){};
}

/* --- the target */

static bool do_all_vote(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (cluster->nodes[i].is_controller && !cluster->nodes[i].kept_because &&
                    !kafka_may_vote(cluster, cluster->nodes[i].id))
                        return false;
        return true;
}

const char *relocation_trouble(const KafkaCluster *cluster) {
        if (!cluster->view->is_asked)
                return NULL;
        if (!cluster->relocation->is_seen)
                return mr_arena_strf(cluster->arena, "Kafka cannot be read: %s",
                                     cluster->view->error ?: "it has no quorum");
        for (const KafkaNode *node = cluster->nodes; node < cluster->nodes + cluster->n_nodes;
             node++)
                if (node->is_broker && !view_lists_broker(cluster->view, node->id))
                        return mr_arena_strf(cluster->arena, "%s is not in the cluster",
                                             node->name);
        return NULL;
}

/* A deletion is an undo. A finish counts only with a view that shows the replicas. */
static MrWorkRequest request_of_target(const Relocation *r) {
        if (r->is_deleted)
                return MR_WORK_UNDO;
        return r->request == MR_WORK_FINISH && !r->is_seen ? MR_WORK_GO : r->request;
}

/* How far the target has come. mr_work_steer() then applies an undo or a finish. */
static RelocationPhase phase_of_target(const KafkaCluster *cluster) {
        const Relocation *r = cluster->relocation;

        if (r->before == RELOCATION_RETURNED || relocation_has_mark(cluster, MARK_RETURNED))
                return RELOCATION_RETURNED;
        if (r->before == RELOCATION_JOINED)
                return RELOCATION_JOINED;
        /* A finish has no way back, so the target neither asks for it nor takes it during a cut. */
        if (!r->is_seen && r->before == RELOCATION_AWAITING_FINISH && relocation_trouble(cluster))
                return RELOCATION_COPYING;
        if (!r->is_seen)
                return r->before > RELOCATION_JOINING ? r->before : RELOCATION_JOINING;
        if (r->own_voters > 0 && (r->foreign_voters > 0 || !do_all_vote(cluster)))
                return RELOCATION_CHANGING_VOTERS;
        if (r->own_voters > 0)
                return is_clean(cluster) ? RELOCATION_JOINED : RELOCATION_CLEANING;
        /* Until the first vote has moved, a finish can still be undone. */
        if (r->before == RELOCATION_CHANGING_VOTERS && request_of_target(r) != MR_WORK_UNDO)
                return r->before;
        if (!relocation_has_mark(cluster, MARK_REACHED) || !r->has_nodes ||
            (r->before <= RELOCATION_JOINING &&
             mr_work_request_waits(&join_work, cluster->resource)))
                return RELOCATION_JOINING;
        if (r->foreign_replicas > 0 || is_moving(cluster) || relocation_trouble(cluster))
                return RELOCATION_COPYING;
        return RELOCATION_AWAITING_FINISH;
}

static void join(KafkaCluster *cluster, const char *description) {
        Relocation *r = cluster->relocation;

        if (!side_read(mr_parts_own(cluster->parts, mr_json_parse(description)), cluster->arena,
                       &r->peer) ||
            !r->peer.id || !r->peer.cluster_id) {
                r->refused = "the hand-over describes no source; use the same version of millrace "
                             "on both sides";
                r->phase = RELOCATION_WAITING;
                return;
        }
        r->id = r->peer.id;
        r->phase = RELOCATION_JOINING;
        cluster->id = r->peer.cluster_id;
        cluster->is_dynamic = true;
        read_view(cluster);
        r->phase = mr_work_steer(&join_work, phase_of_target(cluster), request_of_target(r));
        r->has_tenants |= r->phase > RELOCATION_JOINING;
        const KafkaVersion *version = kafka_version_named(cluster->arena, r->peer.version);
        if (!r->has_nodes || !version || mr_streq(version->name, cluster->version->name) ||
            r->phase == RELOCATION_JOINED)
                return;
        kafka_wait(cluster, MR_ENDS_WITH_CAUSE, RELOCATION_REASON, "the nodes stay on Kafka %s: %s",
                   version->name, join_work.reason);
        cluster->version = version;
}

/* --- the nodes */

/* Kafka keeps the throttle of a stopped broker for the next one with its id. */
static bool may_have_throttle(const KafkaCluster *cluster, int64_t id) {
        /* A source that has ended its return removes none. */
        if (!relocation_has_mark(cluster, MARK_OPEN))
                return false;
        MR_EACH (broker, cluster->view->rates)
                if (mr_streq(broker->key, ID_KEY(id)) && mr_tree_size(broker->tree) > 0)
                        return true;
        return !cluster->view->replicas;
}

bool relocation_releases(const KafkaCluster *cluster, int64_t id) {
        return (relocation_phase(cluster) == RELOCATION_LEAVING ||
                (relocation_phase(cluster) == RELOCATION_RETURNED &&
                 !may_have_throttle(cluster, id))) &&
               cluster->relocation->is_seen && kafka_hosted(cluster, id) == 0 &&
               !kafka_may_vote(cluster, id);
}

static bool is_wanted(const KafkaCluster *cluster, const KafkaNode *node) {
        const IdHolder *holder = holders_get(cluster->holders, node->name);
        const Relocation *r = cluster->relocation;

        if (relocation_releases(cluster, node->id) || r->phase == RELOCATION_LEFT)
                return false;
        if (holder && holder->fact)
                return true;
        if (r->phase == RELOCATION_LEAVING || r->phase == RELOCATION_RETURNED)
                return holder && r->is_seen;
        if (relocation_is_between(cluster, RELOCATION_FREEZING, RELOCATION_RETURNING) ||
            r->phase == RELOCATION_UNDOING)
                return holder;
        return !relocation_is_target(cluster) || !r->has_nodes ||
               !side_has_node(&r->peer, node->id);
}

static RelocationPhase phase_named(const char *name) {
        for (RelocationPhase phase = RELOCATION_CHECKING; phase < _RELOCATION_MAX; phase++)
                if (mr_streq(relocation_stage(phase)->name, name))
                        return phase;
        return RELOCATION_NONE;
}

static void derive(KafkaCluster *cluster, const MrTree *stored) {
        Relocation *r = cluster->relocation;
        /* Each Secret that is looked up costs a watch. */
        const char *source =
                r->before >= RELOCATION_WAITING ||
                                mr_pairs_get(&cluster->resource->annotations, JOIN_ANNOTATION)
                        ? mr_facts_secret(cluster->facts,
                                          relocation_secret(cluster, MR_JOIN_SECRET),
                                          MR_DESCRIPTION_KEY)
                        : NULL;

        r->id = mark_of_claims(cluster);
        if (!r->id && r->before >= RELOCATION_FREEZING && r->before <= RELOCATION_RETURNING)
                r->id = mr_tree_get_string(stored, "id");
        if (r->id) {
                read_target(cluster, stored);
                read_view(cluster);
                r->phase = phase_of_source(cluster);
        } else if (source) {
                join(cluster, source);
        } else if (asks_to_join(cluster)) {
                r->phase = RELOCATION_WAITING;
        } else if (mr_pairs_get(&cluster->resource->annotations, MR_HAND_OVER_ANNOTATION)) {
                read_target(cluster, NULL);
                read_view(cluster);
                r->phase = RELOCATION_CHECKING;
        }
}

void relocation_settle(KafkaCluster *cluster) {
        const MrTree *stored =
                mr_tree_get(mr_resource_status(cluster->resource), MR_RELOCATION_KEY);
        Relocation *r = cluster->relocation = mr_arena_new_array(cluster->arena, Relocation, 1);

        *r = (Relocation){
                .before = phase_named(mr_tree_get_string(stored, "phase")),
                .request = mr_work_request(&join_work, cluster->resource),
                .is_deleted = relocation_is_deleted(cluster),
                .has_tenants = mr_tree_get_bool(stored, MR_HAS_TENANTS_KEY, false),
        };
        HOLDER_EACH (holder, cluster->holders)
                r->has_nodes |= holder->fact != NULL;
        derive(cluster, stored);
}

void relocation_select_nodes(KafkaCluster *cluster) {
        if (relocation_phase(cluster) == RELOCATION_NONE)
                return;
        KafkaNode *wanted = mr_arena_new_array(cluster->arena, KafkaNode, cluster->n_nodes + 1);
        size_t n = 0;
        for (size_t i = 0; i < cluster->n_nodes; i++)
                if (is_wanted(cluster, &cluster->nodes[i]))
                        wanted[n++] = cluster->nodes[i];
        cluster->nodes = wanted;
        cluster->n_nodes = n;
}
