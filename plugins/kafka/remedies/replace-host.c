/* A spare takes the place of a dead host, as by 'millctl host replace'. The engine holds the step
 * until the other clusters on that host plan it too. */

#include "internal/observed.h"
#include "internal/spares.h"
#include "plugins/common/nodes/ensemble.h"
#include "plugins/kafka/health/empty.h"
#include "plugins/kafka/health/sessions.h"
#include "remedies.h"

/* A node of Kafka, or a member of ZooKeeper. */
typedef struct Resident {
        KafkaNode node;
        bool is_of_zookeeper;
        const char *host;
        bool is_ready;
} Resident;

typedef struct Survey {
        const KafkaCluster *cluster;
        const MrTree *machines;
        MR_LIST_OF(Resident) residents;
        const char *down; /* an offline host with residents; NULL: there is none */
} Survey;

static MrMachine machine_of(const Survey *survey, const char *name) {
        return mr_machine_read(name ? mr_tree_get(survey->machines, name) : NULL);
}

static void add_resident(Survey *survey, Resident resident) {
        const MrNodeFact *fact = mr_facts_node(survey->cluster->facts, resident.node.name);

        resident.host = fact ? fact->host : NULL;
        resident.is_ready &= look_node_runs(survey->cluster, &resident.node);
        if (!survey->down && machine_of(survey, resident.host).offline)
                survey->down = resident.host;
        survey->residents.items[survey->residents.n++] = resident;
}

static Survey survey_of(const KafkaCluster *cluster) {
        const int64_t n_members =
                cluster->is_kraft ? 0 : ensemble_members(cluster->resource, cluster->facts);
        Survey survey = {cluster, mr_environment(cluster->facts)->machines};
        KafkaNode node;

        survey.residents.items = mr_arena_new_array(cluster->arena, Resident,
                                                    cluster->n_nodes + cluster->n_leftovers +
                                                            (size_t) n_members + 1);
        for (size_t i = 0; survey.machines && kafka_member_at(cluster, i, &node); i++)
                add_resident(&survey,
                             (Resident){node, .is_ready = i >= cluster->n_nodes ||
                                                          kafka_is_ready(cluster, node.name)});
        for (int64_t i = 0; survey.machines && i < n_members; i++) {
                node = (KafkaNode){mr_arena_strf(cluster->arena, "%s-zookeeper-%s",
                                                 cluster->resource->name, ID_KEY(i)),
                                   .is_controller = true};
                add_resident(&survey, (Resident){node, .is_of_zookeeper = true, .is_ready = true});
        }
        return survey;
}

/* --- whether the host is dead */

/* ZooKeeper does not say which of its members follow, so a broker must speak for their host. */
static const char *why_not_gone(const Survey *survey) {
        bool is_confirmed = false;

        MR_EACH (one, survey->residents) {
                if (!mr_streq(one->host, survey->down) || one->is_of_zookeeper)
                        continue;
                if (!sessions_is_gone(survey->cluster, &one->node))
                        return mr_arena_strf(survey->cluster->arena,
                                             "Kafka does not confirm that %s is gone",
                                             one->node.name);
                is_confirmed = true;
        }
        return is_confirmed ? NULL : "it has no broker whose end would confirm its own";
}

static const char *why_not_dead(const Survey *survey) {
        MrArena *arena = survey->cluster->arena;

        if (mr_tree_get(mr_tree_get(survey->machines, survey->down), MR_REFUSED_KEY))
                return "that host answers, so it is not dead";
        for (size_t i = 0; i < mr_tree_size(survey->machines); i++) {
                const char *name = mr_tree_key(survey->machines, i);
                const MrMachine other = machine_of(survey, name);
                if (other.offline && !other.replaced_by && !mr_streq(name, survey->down))
                        return mr_arena_strf(arena, "host %s is offline too", name);
        }
        return why_not_gone(survey);
}

/* The gates of 'millctl host replace' without --lose-data. A second failure is left to a person. */
static const char *why_unsafe(const Survey *survey) {
        const KafkaCluster *cluster = survey->cluster;

        MR_EACH (one, survey->residents) {
                const char *loss = mr_streq(one->host, survey->down) && one->node.is_broker
                                           ? kafka_loss_without(cluster, &one->node)
                                           : NULL;
                if (loss)
                        return mr_arena_strf(cluster->arena, "without %s, %s", one->node.name,
                                             loss);
                if (one->host && !mr_streq(one->host, survey->down) && !one->is_ready)
                        return mr_arena_strf(cluster->arena, "%s is not ready either",
                                             one->node.name);
        }
        if (mr_number_or(cluster->view->partitions.offline, 0) > 0)
                return "some partitions have no leader";
        return cluster->is_adopting ? "the adoption ends first"
                                    : kafka_forbidden(cluster, MR_CHANGE_VOTERS);
}

/* --- which spare */

typedef enum Fit {
        FIT_NONE,
        FIT_UNLABELLED, /* it takes the zone of the dead host */
        FIT_FREE_ZONE,
        FIT_SAME_ZONE,
} Fit;

/* Whether a node of the dead host would meet another broker, or another voter, in that zone. */
static bool is_zone_taken(const Survey *survey, const char *label, const char *zone) {
        MR_EACH (other, survey->residents) {
                if (!mr_streq(mr_tree_get_string(machine_of(survey, other->host).labels, label),
                              zone))
                        continue;
                MR_EACH (one, survey->residents)
                        if (mr_streq(one->host, survey->down) &&
                            ((one->node.is_broker && other->node.is_broker) ||
                             (one->node.is_controller && other->node.is_controller)))
                                return true;
        }
        return false;
}

static Fit fit_by(const Survey *survey, const MrMachine *spare, const char *label) {
        const char *zone = mr_tree_get_string(spare->labels, label);

        if (mr_streq(zone, mr_tree_get_string(machine_of(survey, survey->down).labels, label)) ||
            (!zone && !mr_tree_get(machine_of(survey, survey->down).labels, label)))
                return FIT_SAME_ZONE;
        if (!zone)
                return FIT_UNLABELLED;
        return is_zone_taken(survey, label, zone) ? FIT_NONE : FIT_FREE_ZONE;
}

static Fit fit_of(const Survey *survey, const MrMachine *spare) {
        const Rack *rack = survey->cluster->spec->kafka->rack;

        if (spare->offline || spare->is_deleted || spare->is_drained || spare->is_in_maintenance ||
            spare->replaced_by || mr_tree_size(spare->problems) + mr_tree_size(spare->nodes) > 0)
                return FIT_NONE;
        const Fit by_zone = fit_by(survey, spare, MR_ZONE_LABEL),
                  by_rack = rack && rack->topology_key ? fit_by(survey, spare, rack->topology_key)
                                                       : by_zone;
        return by_rack < by_zone ? by_rack : by_zone;
}

typedef struct Spare {
        bool is_any;
        const char *name; /* of the best; NULL: none fits */
        int64_t after_sec;
} Spare;

static Spare choose_spare(const Survey *survey) {
        Fit best = FIT_NONE;
        Spare chosen = {};

        for (size_t i = 0; i < mr_tree_size(survey->machines); i++) {
                const MrMachine machine = mr_machine_read(mr_tree_at(survey->machines, i));
                const int64_t after_sec = mr_spare_after(survey->machines, i);
                const char *name = mr_tree_key(survey->machines, i);
                const Fit fit = after_sec > 0 && !mr_facts_outdated(survey->cluster->facts, name)
                                        ? fit_of(survey, &machine)
                                        : FIT_NONE;
                chosen.is_any |= after_sec > 0;
                if (fit > best ||
                    (fit == best && fit != FIT_NONE && after_sec < chosen.after_sec)) {
                        best = fit;
                        chosen = (Spare){true, name, after_sec};
                }
        }
        return chosen;
}

/* --- the row */

/* The last try goes on until the nodes are ready again. */
static bool is_under_way(const RemedyRun *run, const Survey *survey) {
        const char *spare = mr_tree_get_string(run->request, "spare");

        if (!mr_streq(machine_of(survey, spare).replaces ?: "",
                      mr_tree_get_string(run->request, "host")))
                return false;
        MR_EACH (one, survey->residents)
                if (!one->is_ready && (!one->host || mr_streq(one->host, spare)))
                        return true;
        return false;
}

static const char *find_obstacle(const RemedyRun *run, const Survey *survey, Spare spare) {
        MrArena *arena = survey->cluster->arena;
        const char *alive = why_not_dead(survey);
        const bool has_lasted = remedy_has_lasted(
                run, mr_arena_strf(arena, "dead %s", survey->down), !alive, spare.after_sec);

        if (alive)
                return alive;
        if (!spare.name)
                return "no spare is ready, has no nodes, and keeps the zones apart; add one, or "
                       "run "
                       "'millctl host replace'";
        if (has_lasted)
                return why_unsafe(survey);
        return mr_arena_strf(arena,
                             "%s replaces it when it has been dead for its spec.spareAfter; to "
                             "prevent that, run 'millctl host maintain %s'",
                             spare.name, survey->down);
}

static RemedyFinding find(RemedyRun *run) {
        MrArena *arena = run->cluster->arena;
        const Survey survey = survey_of(run->cluster);
        const MrMachine down = machine_of(&survey, survey.down);
        const Spare spare = survey.down ? choose_spare(&survey) : (Spare){};

        if (!spare.is_any || down.is_in_maintenance || down.is_drained)
                return (RemedyFinding){is_under_way(run, &survey) ? REMEDY_WORKS : REMEDY_GONE};
        RemedyFinding found = {REMEDY_NEEDED,
                               mr_arena_strf(arena, "host %s is offline", survey.down),
                               .obstacle = find_obstacle(run, &survey, spare)};
        if (found.obstacle)
                return found;
        MrTree *request = mr_tree_need_map(run->watch, "request");
        mr_tree_set_string(request, "host", survey.down);
        mr_tree_set_string(request, "spare", spare.name);
        found.request = request;
        found.action = mr_arena_strf(arena, "the spare %s replaces the dead host %s", spare.name,
                                     survey.down);
        return found;
}

/* The host may have returned since the request was saved, so this pass must have found it too. */
static void act(RemedyRun *run) {
        MrParts *parts = run->cluster->parts;
        MrTree *before = mr_parts_own(parts, mr_tree_new_map()),
               *after = mr_parts_own(parts, mr_tree_new_map());

        if (!mr_tree_equal(run->saved, mr_tree_get(run->watch, "request")))
                return;
        mr_tree_set_string(after, MR_REPLACES_KEY, mr_tree_get_string(run->saved, "host"));
        mr_parts_add(
                parts,
                (MrPart){.kind = MR_PART_ENTITY,
                         .entity = {MR_REPLACEMENT_KIND, mr_tree_get_string(run->saved, "spare"),
                                    before, after, .reason = run->action, .is_resource = true}});
}

const Remedy replace_host_remedy = {
        "replace-host", "ReplacingHost", .rest_sec = 300, .tries = 3, .find = find, .act = act,
};
