/* What a relocation writes, holds and reports on either side. */

#include <inttypes.h>

#include "desired.h"
#include "internal/guards.h"
#include "pass.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/listeners/outer.h"
#include "plugins/kafka/quorum/quorum.h"
#include "relocation.h"
#include "sdk/approval.h"
#include "sdk/restart.h"
#include "sdk/retained.h"
#include "sdk/verdict.h"

#define HANDED_OVER "the cluster is handed over, and only its target may change it"
#define RETURNED "the cluster has gone back to its source, and only that may change it"

int relocation_admit(const MrResource *resource, MrError *err) {
        const char *join = mr_pairs_get(&resource->annotations, JOIN_ANNOTATION);

        if (join && !mr_streq(join, "true"))
                return mr_fail(err, MR_INVALID, "metadata.annotations",
                               JOIN_ANNOTATION " has an unknown value; use \"true\", or remove it");
        return outer_admit(resource, err);
}

void pass_block(Pass *p, const char *why) {
        p->waits = why;
        p->is_blocked = true;
}

void pass_set_mark(const Pass *p, const char *mark, bool is_set) {
        if (p->r->is_seen)
                kafka_add_setting(p->cluster->view,
                                  (KafkaSetting){"broker/", relocation_mark_key(p->cluster, mark),
                                                 is_set ? "true" : NULL, .may_be_unlisted = true,
                                                 .repairs = true},
                                  p->out->parts);
}

void pass_remove_marks(const Pass *p) {
        pass_set_mark(p, MARK_OPEN, false);
        pass_set_mark(p, MARK_REACHED, false);
}

bool pass_read_replicas(const Pass *p) {
        mr_strings_add(p->cluster->arena, &kafka_probe(p->out)->also, "replicas");
        if (p->cluster->view->replicas)
                return true;
        p->out->procedure.lacks_view |= p->r->is_seen;
        kafka_probe(p->out)->is_waited_for = true;
        return false;
}

void pass_set_side(const Pass *p, const char *key, const Side *side) {
        _cleanup_(mr_tree_freep) MrTree *tree = mr_fact_write(side_fields, side, mr_tree_new_map());

        /* The core resolves references in place. */
        mr_tree_set(p->status, key, mr_tree_copy(tree));
}

void pass_list_blockers(Pass *p, MrStrings blockers) {
        for (size_t i = 0; i < blockers.n; i++) {
                mr_tree_append(
                        mr_tree_need_list(p->status, "blockers"),
                        mr_tree_new_string(mr_parts_literal(p->out->parts, blockers.items[i])));
                mr_waitf(p->out->parts, (MrWait){MR_GATE_SPEC, .reason = RELOCATION_REASON},
                         "the relocation cannot begin: %s", blockers.items[i]);
        }
}

const char *pass_await_stop(const Pass *p, bool with_voters) {
        MR_EACH (id, p->r->foreign)
                if (view_lists_broker(p->cluster->view, id->value) &&
                    (with_voters || !kafka_may_vote(p->cluster, id->value)))
                        return mr_arena_strf(p->cluster->arena,
                                             "the other daemon stops broker %" PRId64
                                             "; if that daemon is lost, stop the broker yourself",
                                             id->value);
        return NULL;
}

/* --- what holds in several phases */

static void freeze(const Pass *p) {
        const char *why = relocation_is_target(p->cluster) ? RETURNED : HANDED_OVER;
        KafkaNode node;

        p->core->tenants_wait = p->core->frozen ?: why;
        p->core->drops_tenants = true;
        if (!p->r->has_nodes)
                return;
        p->core->frozen = why;
        /* The files of the last nodes would describe a cluster of only those. */
        p->core->updates_no_node =
                p->r->phase > RELOCATION_HANDED_OVER && p->r->phase != RELOCATION_WAITING;
        for (size_t i = 0; kafka_member_at(p->cluster, i, &node); i++) {
                MrNodeHealth *health = &p->out->health.items[i];
                if (relocation_releases(p->cluster, node.id))
                        continue;
                mr_wait(p->out->parts, (MrWait){MR_GATE_STOP, node.name, RELOCATION_REASON, why});
                mr_wait(p->out->parts,
                        (MrWait){MR_GATE_INTERRUPT, node.name, RELOCATION_REASON, why});
                mr_wait(p->out->parts,
                        (MrWait){MR_GATE_DISCARD, node.name, RELOCATION_REASON, why});
                /* A node that was stopped for its removal then waits for the next view. */
                if (!p->r->is_seen)
                        health->reason = MR_HEALTH_UNCHECKED;
        }
}

/* A deletion waits until Kafka no longer needs the nodes of this side. */
static bool keeps_nodes(Pass *p) {
        const KafkaCluster *cluster = p->cluster;

        if (!p->r->has_nodes || !relocation_work(cluster) || p->r->phase == RELOCATION_RETURNING)
                return false;
        /* After the finish they stop by themselves, and an approval would be gone before its use.
         */
        if (p->r->phase == RELOCATION_LEAVING && !p->is_overdue)
                return true;
        return !p->r->is_deleted ||
               mr_approval_wait(cluster->parts, cluster->facts,
                                (MrApproval){"StopNodes", cluster->resource->name, p->r->id,
                                             "the deletion waits for the relocation; it would stop "
                                             "nodes that may still have partitions or votes"});
}

static bool is_handing_over(const Pass *p) {
        return p->core->mark && !relocation_is_target(p->cluster);
}

/* A garbage collector must not remove them with the resource either. */
static void keep_objects(const Pass *p, bool keeps) {
        for (size_t i = 0; i < mr_parts_size(p->out->parts); i++) {
                MrPart *part = mr_parts_edit(p->out->parts, i);
                MrTags *tags = mr_part_tags(part);
                if (part->kind == MR_PART_VOLUME && is_handing_over(p))
                        part->volume.delete_claim = false;
                if (part->kind == MR_PART_GUARD && p->core->frozen &&
                    part->guard.max_unavailable > 0)
                        part->guard.max_unavailable = GUARD_SHUT;
                if (part->kind == MR_PART_SERVICE)
                        part->service.route_tags.stays |= keeps;
                if (tags)
                        tags->stays |=
                                keeps || (part->kind == MR_PART_VOLUME && is_handing_over(p));
        }
}

static void report(const Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        const MrStage *stage = relocation_stage(p->r->phase);
        const char *message =
                p->waits ? mr_arena_strf(cluster->arena, "%s: %s", stage->activity, p->waits)
                         : stage->activity;

        mr_tree_set_string(p->status, "id", p->r->id);
        mr_tree_set_string(p->status, OUTER_KEY, outer_name(cluster));
        mr_tree_set_string(p->status, "phase", stage->name);
        mr_tree_set_string(p->status, "message", mr_parts_literal(p->out->parts, message));
        if (p->r->has_tenants && p->r->phase >= RELOCATION_WAITING)
                mr_tree_set_bool(p->status, MR_HAS_TENANTS_KEY, true);
        if (is_handing_over(p) && p->r->peer.id)
                pass_set_side(p, "peer", &p->r->peer);
        if (relocation_work(cluster)) {
                kafka_declare(cluster, relocation_work(cluster), p->r->phase)->activity = message;
                mr_parts_finding(p->out->parts, (MrFinding){MR_VERDICT_CHANGING, message});
        }
        if (p->is_blocked && !p->r->has_nodes && !p->r->is_deleted)
                mr_wait(p->out->parts, (MrWait){MR_GATE_RESOURCE, NULL, RELOCATION_REASON, message,
                                                MR_ENDS_BY_USER});
        else if (p->is_blocked)
                mr_wait(p->out->parts, (MrWait){MR_GATE_SPEC, NULL, RELOCATION_REASON, message});
        else if (p->core->frozen)
                mr_parts_warn(p->out->parts, RELOCATION_REASON, "%s", p->core->frozen);
}

void relocation_desire(const KafkaCluster *cluster, MrDesired *out) {
        Pass p = {cluster, cluster->relocation, out, mr_parts_relocation(out->parts)};

        if (p.r->phase == RELOCATION_NONE)
                return;
        p.status = mr_tree_need_map(out->status, MR_RELOCATION_KEY);
        progress_record(&p);
        (p.r->phase < RELOCATION_WAITING ? source_advance : target_advance)(&p);
        progress_judge(&p);
        if (relocation_is_frozen(cluster))
                freeze(&p);
        else if (p.r->phase == RELOCATION_JOINING || p.r->phase == RELOCATION_UNDOING ||
                 (relocation_is_target(cluster) && !p.r->is_seen))
                p.core->tenants_wait = "it is left alone until Kafka shows that this side "
                                       "manages the cluster";
        if (relocation_work(cluster)) {
                p.core->shared = relocation_work(cluster)->reason;
                /* Only Kafka shows what the other side has done. */
                kafka_probe(out)->is_waited_for = true;
        }

        const bool keeps = keeps_nodes(&p);
        if (keeps)
                mr_tree_set_bool(p.status, MR_KEEPS_NODES_KEY, true);
        else if (cluster->resource->is_deleted)
                p.core->frozen = NULL;
        /* The deletion begins in the next pass. Without nodes, nothing else would cause one. */
        if (!keeps && p.core->is_deleted)
                out->recheck_sec = 1;
        keep_objects(&p, keeps);
        report(&p);
}
