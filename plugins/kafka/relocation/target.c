/* The phases of the target. */

#include "pass.h"
#include "plugins/kafka/health/starts.h"
#include "relocation.h"
#include "sdk/stored.h"
#include "tags.h"

#define KEY_DAYS 3650

static void add_key(const Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        MrCertificate key = {
                .name = relocation_secret(cluster, MR_JOIN_KEY_SECRET),
                .key_prefix = "ca",
                .common_name = "join",
                .validity_days = KEY_DAYS,
                .renewal_days = 1,
                .key_type = "EC",
                .tags = cluster_own_tags(cluster->arena, cluster->resource,
                                         "certificate-authority"),
        };

        mr_parts_add(p->out->parts, (MrPart){.kind = MR_PART_CERTIFICATE, .certificate = key});
}

static bool has_key(const KafkaCluster *cluster, const char *suffix) {
        return mr_facts_secret_keys(cluster->facts, relocation_secret(cluster, suffix),
                                    cluster->arena)
                       .n > 0;
}

static void add_secret(const Pass *p, MrPartKind kind, const char *suffix) {
        const KafkaCluster *cluster = p->cluster;
        MrSecretPart secret = {
                .name = relocation_secret(cluster, suffix),
                .tags = cluster_own_tags(cluster->arena, cluster->resource, "strimzi"),
        };

        if (!has_key(cluster, suffix))
                return;
        if (kind == MR_PART_SECRET)
                mr_pairs_set(
                        cluster->arena, &secret.values, MR_DESCRIPTION_KEY,
                        mr_parts_literal(p->out->parts, mr_facts_secret(cluster->facts, secret.name,
                                                                        MR_DESCRIPTION_KEY)));
        mr_parts_add(p->out->parts, (MrPart){.kind = kind, .secret = secret});
}

/* The key opens the hand-over until the tenants have their secrets. It goes first, so that the
 * hand-over is never read again. */
static void keep_secrets(const Pass *p) {
        const bool has_pair = has_key(p->cluster, MR_JOIN_KEY_SECRET) ||
                              has_key(p->cluster, MR_JOIN_KEY_SECRET "-cert");

        if (p->r->phase == RELOCATION_WAITING || (!p->r->has_tenants && has_pair)) {
                add_key(p);
                /* The core reads it, and a platform watches only what is looked up. */
                (void) has_key(p->cluster, MR_HAND_OVER_SECRET);
        } else if (!relocation_is_frozen(p->cluster) || !p->r->has_nodes) {
                add_secret(p, MR_PART_RETIRED_SECRET, MR_JOIN_KEY_SECRET);
                add_secret(p, MR_PART_RETIRED_SECRET, MR_JOIN_KEY_SECRET "-cert");
        }
        add_secret(p,
                   p->r->phase == RELOCATION_JOINED && !has_pair ? MR_PART_RETIRED_SECRET
                                                                 : MR_PART_SECRET,
                   MR_JOIN_SECRET);
}

static void hold_nodes(Pass *p, const char *why) {
        pass_block(p, why);
        p->core->frozen = why;
        p->core->adds_no_node = true;
}

static void await_hand_over(Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        const char *name = relocation_secret(cluster, MR_HAND_OVER_SECRET);
        Side own = side_describe(cluster, relocation_problems(cluster, p->out));

        pass_set_side(p, MR_DESCRIPTION_KEY, &own);
        p->core->only_secrets = relocation_secret(cluster, MR_JOIN_KEY_SECRET);
        hold_nodes(p,
                   p->r->refused
                           ?: mr_arena_strf(cluster->arena,
                                            "it needs the Secret %s from 'millctl relocate start'",
                                            name));
}

static void join(Pass *p) {
        const KafkaCluster *cluster = p->cluster;
        MrStrings blockers = {};

        /* Its spec may have changed since the source has checked it. */
        if (!p->r->has_nodes) {
                Side own = side_describe(cluster, relocation_problems(cluster, p->out));
                relocation_compare(&p->r->peer, &own, cluster->arena, &blockers);
        }
        pass_list_blockers(p, blockers);
        if (blockers.n > 0)
                hold_nodes(p, "the spec no longer fits the source");
        else if (!p->r->has_nodes && !relocation_has_mark(cluster, MARK_OPEN))
                hold_nodes(p,
                           p->r->is_seen
                                   ? "Kafka has no record of this hand-over"
                                   : mr_arena_strf(cluster->arena, "the source cannot be read: %s",
                                                   cluster->view->error ?: "it has no quorum"));
        else if (mr_work_request_waits(&join_work, cluster->resource))
                pass_block(p, mr_work_request_waits(&join_work, cluster->resource));
        else
                p->waits = "the copy begins once the source's daemon reaches all brokers here";
}

static void copy(Pass *p) {
        const char *trouble = relocation_trouble(p->cluster);

        p->waits = trouble ? mr_arena_strf(
                                     p->cluster->arena,
                                     "%s; check the link between the sides, and that all nodes run",
                                     trouble)
                           : progress_text(p);
}

static void keep_running(const Pass *p, const char *why) {
        KafkaNode node;

        for (size_t i = 0; kafka_member_at(p->cluster, i, &node); i++)
                if (starts_is_working(p->cluster, &p->out->health, i))
                        mr_wait(p->out->parts,
                                (MrWait){MR_GATE_STOP, node.name, RELOCATION_REASON, why});
}

/* The moves cancel their batch first, and remove its throttles. */
static void undo(Pass *p) {
        keep_running(p, "Kafka must record the undo first");
        if (!mr_facts_stored(p->cluster->facts, MR_PROCEDURE_KEY) && !p->out->procedure.kind)
                pass_set_mark(p, MARK_RETURNED, true);
}

void target_advance(Pass *p) {
        const Relocation *r = p->r;

        keep_secrets(p);
        if (relocation_is_lent(p->cluster) ||
            (r->phase == RELOCATION_WAITING && relocation_has_lent_claims(p->cluster)))
                p->core->mark = MR_MARK_LENT;
        switch (r->phase) {
        case RELOCATION_WAITING:
                return await_hand_over(p);
        case RELOCATION_JOINING:
                return join(p);
        case RELOCATION_COPYING:
                return copy(p);
        case RELOCATION_AWAITING_FINISH:
                return pass_block(p,
                                  "point the clients' bootstrap name here, and then confirm that "
                                  "with 'millctl procedure finish'");
        case RELOCATION_CHANGING_VOTERS:
                p->waits = pass_await_stop(p, false);
                /* A node that stops during an election cannot hand over its partitions. */
                return keep_running(p, "the voters change first");
        case RELOCATION_CLEANING:
                p->waits = pass_await_stop(p, true);
                if (!relocation_is_own(p->cluster, view_leader(p->cluster->quorum)))
                        keep_running(p, "the new voters elect a leader first");
                return r->foreign.n == 0 ? pass_remove_marks(p) : (void) 0;
        case RELOCATION_UNDOING:
                return undo(p);
        case RELOCATION_RETURNED:
                if (!r->has_nodes)
                        return r->is_deleted ? (void) 0
                                             : pass_block(p, "delete this Kafka and its claims");
                (void) pass_read_replicas(p);
                p->waits = progress_text(p);
                return;
        default:
                return;
        }
}
