#include "scale-up.h"

#include <inttypes.h>

#include "internal/dates.h"
#include "limits.h"
#include "proposal.h"
#include "scale-down.h"
#include "sdk/stored.h"

#define ADD "add-brokers"
#define REMOVE "remove-brokers"

typedef struct ScaleUp {
        const MrTree *old; /* the stored status of the Kafka */
        Replicas added;
} ScaleUp;

static const MrTree *modes_of(const KafkaCluster *cluster) {
        return mr_tree_find(cluster->resource->tree, "spec.cruiseControl.autoRebalance", false);
}

bool auto_has_mode(const KafkaCluster *cluster, const char *mode) {
        return mr_tree_element(modes_of(cluster), "mode", mode);
}

static const char *template_name(const KafkaCluster *cluster, const char *mode) {
        return mr_tree_find_string(mr_tree_element(modes_of(cluster), "mode", mode),
                                   "template.name");
}

const RebalanceSpec *auto_template(const KafkaCluster *cluster, const char *mode) {
        const char *name = template_name(cluster, mode);
        const MrResource *found =
                name ? mr_facts_resource(cluster->facts, REBALANCE_KIND, name) : NULL;

        return found && request_has(found, TEMPLATE_ANNOTATION) ? found->spec : NULL;
}

const char *auto_template_lack(const KafkaCluster *cluster, const char *mode) {
        const char *name = template_name(cluster, mode);

        if (!name || auto_template(cluster, mode))
                return NULL;
        return mr_arena_strf(cluster->arena,
                             "the template of %s is missing; create the KafkaRebalance %s with the "
                             "annotation " TEMPLATE_ANNOTATION "=true",
                             mode, name);
}

/* --- which brokers are new */

/* A node keeps its id when it moves into a pool. Without the list, as after an upgrade, no node is
 * new. */
static bool is_new(const ScaleUp *s, const KafkaCluster *cluster, int64_t id) {
        const MrTree *specified = mr_tree_get(s->old, MR_SPECIFIED_KEY);

        return mr_tree_size(specified) > 0 && !scale_down_find_specified(cluster, specified, id);
}

static bool was_added(const ScaleUp *s, int64_t id) {
        const MrTree *mode = mr_tree_element(mr_tree_find(s->old, AUTO_STATUS_KEY ".modes", false),
                                             "mode", ADD),
                     *ids = mr_tree_get(mode, "brokers");

        for (size_t i = 0; i < mr_tree_size(ids); i++)
                if (mr_tree_int(mr_tree_at(ids, i), -1) == id)
                        return true;
        return false;
}

static bool wants(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        ScaleUp *s = job->own = mr_arena_new_array(cluster->arena, ScaleUp, 1);

        if (!modes_of(cluster))
                return false;
        s->old = mr_resource_status(cluster->resource);
        if (!auto_has_mode(cluster, ADD) || job->mover->procedure->request == MR_WORK_UNDO)
                return false;
        s->added.ids = mr_arena_new_array(cluster->arena, int32_t, cluster->n_nodes + 1);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                int64_t id = cluster->nodes[i].id;
                if (moves_is_target(cluster, id) && (was_added(s, id) || is_new(s, cluster, id)))
                        s->added.ids[s->added.n++] = (int32_t) id;
        }
        if (job->has_batch)
                proposal_limit(job, auto_template(cluster, ADD));
        return s->added.n > 0;
}

/* --- moving */

const char *auto_plan_key(const Job *job, const char *mode) {
        const RebalanceSpec *template = auto_template(job->cluster, mode);

        return mr_arena_strf(job->cluster->arena, "%s %" PRId64 " %s", mode,
                             job->notes ? mr_number_or(job->notes->planned, 0) : 0,
                             template && template->excluded_topics
                                     ? template->excluded_topics
                                     : limits_excluded_topics(job->cluster) ?: "");
}

static const char *plan(Job *job) {
        const KafkaCluster *cluster = job->cluster;
        const RebalanceSpec *template = auto_template(cluster, ADD);
        RebalanceSpec spec = template ? *template : (RebalanceSpec){};
        ScaleUp *s = job->own;

        if (!template && template_name(cluster, ADD))
                return "its template is missing";
        if (!job->notes->planned.is_known) {
                job->notes->planned = mr_number(mr_facts_now(cluster->facts));
                return NULL;
        }
        spec.mode = MODE_ADD_BROKERS;
        spec.brokers =
                (MrInts){mr_arena_new_array(cluster->arena, int64_t, s->added.n), s->added.n};
        for (size_t i = 0; i < s->added.n; i++)
                spec.brokers.items[i] = s->added.ids[i];
        const MrTree *made = proposal_make(job, auto_plan_key(job, ADD), &spec);
        if (!made)
                return NULL;
        Replay replay = proposal_replay(job, mr_tree_get(made, "proposal"), false);
        proposal_limit(job, template);
        if (replay.stale || (replay.is_done && mr_tree_find(made, "proposal.partial", false)))
                job->notes->planned = (MrNumber){};
        else if (replay.is_done)
                s->added.n = 0;
        return NULL;
}

static bool keeps(const Job *job, Move move) {
        return job->is_wanted && proposal_keeps(job, move);
}

static int64_t bytes_left(const Job *job) {
        return proposal_bytes_left(
                job,
                mr_tree_get(mr_computed(job->cluster->facts, auto_plan_key(job, ADD)), "proposal"));
}

/* --- the status */

MrTree *auto_report_mode(const Job *job, const char *mode) {
        MrTree *entry = mr_tree_append(
                mr_tree_need_list(mr_tree_need_map(job->out->status, AUTO_STATUS_KEY), "modes"),
                mr_tree_new_map());

        mr_tree_set_string(entry, "mode", mode);
        return entry;
}

void auto_report(const Job *job, const char *mode, Replicas brokers) {
        const char *lack = auto_template_lack(job->cluster, mode);

        if (brokers.n == 0 || !auto_has_mode(job->cluster, mode))
                return;
        MrTree *ids = mr_tree_need_list(auto_report_mode(job, mode), "brokers");
        for (size_t i = 0; i < brokers.n; i++)
                mr_tree_append(ids, mr_tree_new_int(brokers.ids[i]));
        if (lack)
                mr_waitf(job->out->parts, (MrWait){MR_GATE_SPEC, .reason = "RebalanceTemplate"},
                         "%s", lack);
}

static void report(const Job *job) {
        auto_report(job, ADD, ((const ScaleUp *) job->own)->added);
}

void auto_report_state(const KafkaCluster *cluster, MrDesired *out) {
        if (!modes_of(cluster))
                return;
        MrTree *status = mr_tree_need_map(out->status, AUTO_STATUS_KEY);
        const MrTree *modes = mr_tree_get(status, "modes"),
                     *old = mr_tree_get(mr_resource_status(cluster->resource), AUTO_STATUS_KEY);
        const char *state = mr_tree_element(modes, "mode", REMOVE) ? "RebalanceOnScaleDown"
                            : mr_tree_element(modes, "mode", ADD)  ? "RebalanceOnScaleUp"
                            : modes                                ? "RebalanceOnImbalance"
                                                                   : "Idle";
        mr_tree_set_string(status, "state", state);
        mr_tree_set_string(status, "lastTransitionTime",
                           mr_streq(mr_tree_get_string(old, "state"), state)
                                   ? mr_tree_get_string(old, "lastTransitionTime")
                                   : mr_time_text(cluster->arena, mr_facts_now(cluster->facts),
                                                  MR_TIME_RFC3339));
}

const Purpose scale_up_purpose = {"scale-up", wants, plan, keeps, bytes_left, report};
