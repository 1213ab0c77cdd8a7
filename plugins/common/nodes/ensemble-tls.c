#include "ensemble-tls.h"

#include "ensemble.h"
#include "inherited-ensemble.h"
#include "internal/effects.h"
#include "members.h"
#include "sdk/owner.h"
#include "str.h"

/* What the nodes run with, and what they would start with. */
typedef struct Survey {
        EnsembleStage lowest, highest;
        bool has_quorum;
        bool is_unsteady; /* a member does not serve, or a node cannot be seen */
        bool has_plain_broker, has_tls_broker;
} Survey;

static EnsembleStage stage_of(const MrTree *settings) {
        if (!mr_tree_get(settings, "secureClientPort"))
                return ENSEMBLE_PLAIN;
        if (!mr_streq(mr_tree_get_string(settings, "sslQuorum"), "true"))
                return ENSEMBLE_ACCEPTS_TLS;
        return mr_tree_get(settings, "clientPort") ? ENSEMBLE_SENDS_TLS : ENSEMBLE_ONLY_TLS;
}

static void count(Survey *survey, const MrTree *settings) {
        if (mr_tree_get(settings, "zookeeper.connect")) {
                bool has_tls = mr_streq(mr_tree_get_string(settings, ZOOKEEPER_CLIENT_TLS), "true");
                survey->has_tls_broker |= has_tls;
                survey->has_plain_broker |= !has_tls;
        } else if (mr_tree_get(settings, "dataDir")) {
                EnsembleStage stage = stage_of(settings);
                survey->lowest = stage < survey->lowest ? stage : survey->lowest;
                survey->highest = stage > survey->highest ? stage : survey->highest;
                survey->has_quorum |= ensemble_listed(settings) > 1;
        }
}

static Survey take_survey(const MrResource *resource, const MrFacts *facts, MrArena *arena) {
        EnsembleView view = members_read(mr_facts_view(facts, MEMBERS_PROBE), arena);
        const char *owner = mr_owner_key(arena, resource);
        Survey survey = {.lowest = ENSEMBLE_ONLY_TLS, .highest = ENSEMBLE_PLAIN};
        const MrNodeFact *fact;

        for (size_t i = 0; (fact = mr_facts_next_node(facts, resource->name, &i));) {
                if (!mr_streq(fact->owner ?: owner, owner))
                        continue;
                count(&survey, fact->settings);
                count(&survey, fact->applied);
                survey.is_unsteady |= fact->state == MR_NODE_UNKNOWN;
                if (ensemble_ordinal(resource, fact) >= 0 && fact->state != MR_NODE_ABSENT)
                        survey.is_unsteady |=
                                fact->state != MR_NODE_RUNNING || !fact->settings ||
                                !member_serves(MR_GET(view.members, fact->node).state);
        }
        return survey;
}

/* A single member has no peers to prepare, so it skips a stage. */
static EnsembleStage stage_after(const Survey *survey, EnsembleStage goal) {
        bool rises = goal == ENSEMBLE_ONLY_TLS;
        EnsembleStage stage = rises ? survey->highest : survey->lowest;

        if (stage == goal || survey->lowest != survey->highest || survey->is_unsteady ||
            (stage == ENSEMBLE_SENDS_TLS &&
             (rises ? survey->has_plain_broker : survey->has_tls_broker)))
                return stage;
        do
                stage = rises ? stage + 1 : stage - 1;
        while (stage == ENSEMBLE_ACCEPTS_TLS && !survey->has_quorum);
        return stage;
}

EnsembleTls ensemble_tls(const MrResource *resource, const MrFacts *facts, MrArena *arena) {
        if (inherited_ensemble_is_external(resource))
                return (EnsembleTls){};
        if (inherited_ensemble_size(resource) == 0)
                return (EnsembleTls){ENSEMBLE_ONLY_TLS, .for_probes = true, .for_brokers = true};
        if (mr_has_effect(facts, NULL, MR_EFFECT_FOREIGN_NODES))
                return (EnsembleTls){};
        bool is_asked = mr_streq(
                mr_tree_find_string(resource->tree, "spec.inherited.internalTraffic"), "mtls");
        EnsembleStage goal = is_asked ? ENSEMBLE_ONLY_TLS : ENSEMBLE_PLAIN;
        Survey survey = take_survey(resource, facts, arena);

        /* No member shows its settings. If any exists, the brokers stay where they are. */
        if (survey.lowest > survey.highest)
                survey.lowest = survey.highest = !survey.is_unsteady     ? goal
                                                 : survey.has_tls_broker ? ENSEMBLE_ONLY_TLS
                                                                         : ENSEMBLE_PLAIN;
        EnsembleStage stage = stage_after(&survey, goal);
        bool is_needed = stage == ENSEMBLE_ONLY_TLS ||
                         (stage > ENSEMBLE_PLAIN && survey.highest == ENSEMBLE_ONLY_TLS);
        /* Probes go first, so that a blocked port stops the change before a broker depends on it.
         */
        return (EnsembleTls){
                .stage = stage,
                .for_probes = is_needed || (is_asked && survey.lowest >= ENSEMBLE_ACCEPTS_TLS),
                .for_brokers = is_needed || (is_asked && survey.lowest >= ENSEMBLE_SENDS_TLS),
                .is_changing = survey.lowest != goal || survey.highest != goal,
        };
}
