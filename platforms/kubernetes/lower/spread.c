/* Spreads pods over machines and racks, and warns if one of those can take a quorum with it. */

#include "defaults-mark.h"
#include "lower.h"

#define CONSTRAINTS "topologySpreadConstraints"

static const MrGuard *guard_of(const Lowering *lowering, const MrWorkload *workload) {
        PART_EACH (part, lowering->parts, MR_PART_GUARD)
                if (mr_streq(part->guard.group, workload->group))
                        return &part->guard;
        return NULL;
}

/* The API server refuses a second constraint for a key. */
static void spread_over(const MrGuard *guard, const char *key, MrTree *constraints) {
        if (mr_tree_element(constraints, "topologyKey", key))
                return;
        MrTree *constraint = mr_tree_append(constraints, mr_tree_new_map());

        mr_tree_set_int(constraint, "maxSkew", 1);
        mr_tree_set_string(constraint, "topologyKey", key);
        mr_tree_set_string(constraint, "whenUnsatisfiable", "ScheduleAnyway");
        object_set_labels(mr_tree_need_map(constraint, "labelSelector"), "matchLabels",
                          &guard->selector);
}

/* The scheduler spreads the pods of one set, but each node has its own set. So add explicit
 * constraints for machines and racks. Zones get none by default: a label that machines lack
 * would disable all spreading. */
void spread_group(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        MrStrings labels = place_labels(lowering, workload);
        const MrGuard *guard = guard_of(lowering, workload);

        if (!guard)
                return;
        MrTree *constraints = mr_tree_need_list(spec, CONSTRAINTS);
        spread_over(guard, MR_HOSTNAME_LABEL, constraints);
        for (size_t i = 0; i < labels.n; i++)
                spread_over(guard, labels.items[i], constraints);
}

/* --- each role by itself */

/* The rack of any node says where the zones of the whole resource are. NULL if none has a rack. */
static const char *rack_key_of(Lowering *lowering) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!part->workload.rack_key)
                        continue;
                const MrStrings labels = place_labels(lowering, &part->workload);
                if (mr_strings_has(&labels, part->workload.rack_key))
                        return part->workload.rack_key;
        }
        return NULL;
}

/* A pod can count only one kind of peer. For a voter with data, the quorum comes first. */
static bool is_peer(const MrWorkload *workload, const MrWorkload *other) {
        if (workload->votes)
                return other->votes;
        return workload->duties.n == 0 || mr_strings_has(&other->duties, workload->duties.items[0]);
}

/* Whether the peers of the node have this label, and the rest of its group exists and lacks it. */
static bool marks_peers(const Lowering *lowering, const MrWorkload *workload, const MrPair *label) {
        bool has_rest = false;

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const MrWorkload *other = &part->workload;
                if (!mr_streq(other->group, workload->group))
                        continue;
                const bool has_it =
                        mr_streq(mr_pairs_get(&other->labels, label->key), label->value);
                if (has_it != is_peer(workload, other))
                        return false;
                has_rest |= !has_it;
        }
        return has_rest;
}

static const MrPair *label_of_peers(const Lowering *lowering, const MrWorkload *workload) {
        for (size_t i = 0; i < workload->labels.n; i++)
                if (marks_peers(lowering, workload, &workload->labels.items[i]))
                        return &workload->labels.items[i];
        return NULL;
}

/* The scheduler adds up the constraints, and a pod on the same machine weighs more than one in the
 * same zone. So the constraint for machines must not count another role either. */
static void count_only(const MrPair *label, MrTree *constraints) {
        for (size_t i = 0; label && i < mr_tree_size(constraints); i++) {
                MrTree *selector = mr_tree_get(mr_tree_at(constraints, i), "labelSelector");
                mr_tree_set_string(mr_tree_need_map(selector, "matchLabels"), label->key,
                                   label->value);
        }
}

void spread_role(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        const MrGuard *guard = guard_of(lowering, workload);
        const char *key = rack_key_of(lowering);
        MrTree *constraints = mr_tree_get(spec, CONSTRAINTS);

        if (!guard || !key || mr_tree_type(mr_tree_get(workload->pod, CONSTRAINTS)) == MR_TREE_LIST)
                return;
        /* A new template would replace a failed pod, so the set of an earlier release waits. */
        if (mr_tree_equal(constraints,
                          mr_tree_get(lower_seen_set(lowering, workload->node), "spread")))
                return;
        spread_over(guard, key, constraints);
        count_only(label_of_peers(lowering, workload), constraints);
}

/* --- zones without a rack */

#define ANTI_AFFINITY "podAntiAffinity"

static void avoid_peers(const MrGuard *guard, const MrPair *label, const char *key, int weight,
                        MrTree *terms) {
        MrTree *weighted = mr_tree_append(terms, mr_tree_new_map()),
               *term = mr_tree_need_map(weighted, "podAffinityTerm"),
               *selector = mr_tree_need_map(term, "labelSelector");

        mr_tree_set_int(weighted, "weight", weight);
        mr_tree_set_string(term, "topologyKey", key);
        object_set_labels(selector, "matchLabels", &guard->selector);
        if (label)
                mr_tree_set_string(mr_tree_need_map(selector, "matchLabels"), label->key,
                                   label->value);
}

/* Unlike a constraint, an anti-affinity tolerates machines without the label. The machine weighs
 * more than the zone, or a zone with one machine would get several pods on it. A machine with
 * another role weighs least. */
void spread_zones(Lowering *lowering, const MrWorkload *workload, MrTree *spec) {
        if (mr_parts_defaults(lowering->parts) < MR_DEFAULTS_0_10 ||
            !(workload->votes || workload->duties.n > 0) ||
            mr_tree_find(workload->pod, "affinity." ANTI_AFFINITY, false) ||
            mr_tree_get(workload->pod, CONSTRAINTS) || rack_key_of(lowering))
                return;
        const MrGuard *guard = guard_of(lowering, workload);
        if (!guard)
                return;
        const MrPair *label = label_of_peers(lowering, workload);
        MrTree *terms = mr_tree_need_list(
                mr_tree_need_map(mr_tree_need_map(spec, "affinity"), ANTI_AFFINITY),
                "preferredDuringSchedulingIgnoredDuringExecution");
        avoid_peers(guard, label, MR_HOSTNAME_LABEL, 100, terms);
        avoid_peers(guard, label, MR_ZONE_LABEL, 50, terms);
        count_only(label, mr_tree_get(spec, CONSTRAINTS));
        if (label)
                avoid_peers(guard, NULL, MR_HOSTNAME_LABEL, 5, terms);
}

/* --- the warning */

static const char *machine_of(const Lowering *lowering, const char *node) {
        return mr_tree_get_string(lower_seen_set(lowering, node), "placed_on");
}

/* Maps machines to their values of a label. The daemon may not read Nodes, so it knows only what
 * the pods on them have been told; see learned.c. */
static MrPairs zones_of(const Lowering *lowering, const char *key) {
        const char *variable = place_label(lowering, key).variable;
        MrPairs zones = {};

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const MrNodeFact *fact = mr_facts_node(lowering->facts, part->workload.node);
                const char *machine = machine_of(lowering, part->workload.node);
                if (!fact || !machine)
                        continue;
                const char *zone =
                        mr_tree_get_string(fact->learned, variable)
                                ?: mr_tree_get_string(mr_tree_get(fact->object, "labels"), key);
                if (!mr_is_empty(zone))
                        mr_pairs_set(lowering->arena, &zones, machine, zone);
        }
        return zones;
}

/* The node's zone, or without `zones` its machine. NULL if that is unknown. */
static const char *domain_of(const Lowering *lowering, const MrPairs *zones, const char *node) {
        const char *machine = machine_of(lowering, node);

        return machine && zones ? mr_pairs_get(zones, machine) : machine;
}

/* A voter that is alone in its place is never to blame, because no move would help. */
static bool warn_of_voter(const Lowering *lowering, const MrPairs *zones, const MrWorkload *voter) {
        const char *domain = domain_of(lowering, zones, voter->node),
                   *what = zones ? "zone" : "machine";
        size_t here = 0, all = 0;
        bool runs = false;

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                const MrWorkload *other = &part->workload;
                if (!other->votes || !mr_streq(other->group, voter->group))
                        continue;
                const MrNodeFact *fact = mr_facts_node(lowering->facts, other->node);
                runs |= fact && fact->state == MR_NODE_RUNNING;
                here += domain && mr_streq(domain, domain_of(lowering, zones, other->node));
                all++;
        }
        if (!runs || here < 2 || 2 * here < all)
                return false;
        mr_manifests_warn(lowering->out, zones ? "SharedZone" : MR_SHARED_HOST,
                          "%s%s has %zu of %zu voters; make room for %s %s another %s, and restart "
                          "it; if its volume is bound to its %s, it can move only with a new "
                          "volume, as 'millctl explain SharedZone' shows",
                          zones ? "the loss of one zone can stop it: zone " : MR_HOST_RISK, domain,
                          here, all, voter->node, zones ? "in" : "on", what, what);
        return true;
}

static bool warn_of_quorum(const Lowering *lowering, const MrPairs *zones) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (part->workload.votes && warn_of_voter(lowering, zones, &part->workload))
                        return true;
        return false;
}

void spread_warn(Lowering *lowering) {
        const char *const keys[] = {MR_ZONE_LABEL, rack_key_of(lowering)};
        bool has_warned = warn_of_quorum(lowering, NULL);

        for (size_t i = 0; !has_warned && i < MR_ELEMENTS(keys) && keys[i]; i++) {
                const MrPairs zones = zones_of(lowering, keys[i]);
                has_warned = warn_of_quorum(lowering, &zones);
        }
}
