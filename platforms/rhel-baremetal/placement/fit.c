/* The rules that concern only a machine's labels and taints. They are evaluated once a template. */

#include "board.h"
#include "str.h"

static const char *or_empty(const char *text) {
        return text ? text : "";
}

static void explain_requirement(const MrTree *requirement, const char *key, const char *value,
                                MrBuf *why) {
        const char *verb = or_empty(mr_tree_get_string(requirement, "operator"));
        const MrTree *values = mr_tree_get(requirement, "values");
        _cleanup_buf_ MrBuf list = {};

        for (size_t i = 0; i < mr_tree_size(values); i++) {
                mr_buf_puts(&list, i > 0 ? "|" : "");
                (void) mr_tree_text(mr_tree_at(values, i), &list);
        }
        if (mr_streq(verb, "In"))
                obstacle_add(why, "lacks %s=%s", key, mr_buf_text(&list));
        else if (mr_streq(verb, "Exists"))
                obstacle_add(why, "lacks the label %s", key);
        else if (mr_streq(verb, "NotIn") || mr_streq(verb, "DoesNotExist"))
                obstacle_add(why, "has %s=%s", key, or_empty(value));
        else if (mr_streq(verb, "Gt") || mr_streq(verb, "Lt"))
                obstacle_add(why, "lacks %s%c%s", key, verb[0] == 'G' ? '>' : '<',
                             mr_buf_text(&list));
        else
                obstacle_add(why, "cannot match the unknown operator \"%s\"", verb);
}

static bool requirements_hold(const MrTree *list, bool of_fields, const PlaceMachine *machine,
                              MrBuf *why) {
        bool holds = true;

        MR_TREE_EACH (requirement, list) {
                const char *key = or_empty(mr_tree_get_string(requirement, "key")),
                           *value = !of_fields ? mr_tree_get_string(machine->labels, key)
                                    : mr_streq(key, "metadata.name") ? machine->name
                                                                     : NULL;
                if (requirement_holds(requirement, value))
                        continue;
                holds = false;
                if (why)
                        explain_requirement(requirement, key, value, why);
        }
        return holds;
}

static bool node_term_holds(const MrTree *term, const PlaceMachine *machine, MrBuf *why) {
        const MrTree *labels = mr_tree_get(term, "matchExpressions"),
                     *fields = mr_tree_get(term, "matchFields");

        if (mr_tree_size(labels) + mr_tree_size(fields) == 0)
                return obstacle_add(why, "cannot match an empty term of nodeAffinity");
        bool holds = requirements_hold(labels, false, machine, why);
        return requirements_hold(fields, true, machine, why) && holds;
}

/* One term suffices, so a refusal explains them all. */
static bool affinity_holds(const MrTree *required, const PlaceMachine *machine, MrBuf *why) {
        const MrTree *terms = mr_tree_get(required, "nodeSelectorTerms");

        if (mr_tree_type(required) == MR_TREE_NULL)
                return true;
        if (mr_tree_size(terms) == 0)
                return obstacle_add(why, "cannot match a nodeAffinity without nodeSelectorTerms");
        for (size_t i = 0; i < mr_tree_size(terms); i++)
                if (node_term_holds(mr_tree_at(terms, i), machine, NULL))
                        return true;
        for (size_t i = 0; i < mr_tree_size(terms); i++)
                node_term_holds(mr_tree_at(terms, i), machine, why);
        return false;
}

static bool node_selector_holds(const MrTree *selector, const PlaceMachine *machine, MrBuf *why) {
        bool holds = true;

        for (size_t i = 0; i < mr_tree_size(selector); i++) {
                const char *key = or_empty(mr_tree_key(selector, i)),
                           *value = or_empty(mr_tree_string(mr_tree_at(selector, i)));
                if (!mr_streq(value, mr_tree_get_string(machine->labels, key)))
                        holds = obstacle_add(why, "lacks %s=%s", key, value);
        }
        return holds;
}

static const char *text_of(const MrTree *map, const char *key) {
        return or_empty(mr_tree_get_string(map, key));
}

/* An empty effect or key of a toleration matches any. */
static bool tolerates(const MrTree *toleration, const MrTree *taint) {
        const char *effect = text_of(toleration, "effect"), *key = text_of(toleration, "key"),
                   *verb = text_of(toleration, "operator");

        if ((*effect && !mr_streq(effect, text_of(taint, "effect"))) ||
            (*key && !mr_streq(key, text_of(taint, "key"))))
                return false;
        if (mr_streq(verb, "Exists"))
                return true;
        return *key && (!*verb || mr_streq(verb, "Equal")) &&
               mr_streq(text_of(toleration, "value"), text_of(taint, "value"));
}

static bool is_tolerated(const MrTree *tolerations, const MrTree *taint) {
        for (size_t i = 0; i < mr_tree_size(tolerations); i++)
                if (tolerates(mr_tree_at(tolerations, i), taint))
                        return true;
        return false;
}

static void read_taints(const MrTree *pod, const PlaceMachine *machine, Fit *fit, MrBuf *why) {
        fit->is_tolerated = true;
        MR_TREE_EACH (taint, machine->taints) {
                const char *value = text_of(taint, "value");
                if (is_tolerated(mr_tree_get(pod, "tolerations"), taint))
                        continue;
                if (mr_streq(text_of(taint, "effect"), "PreferNoSchedule"))
                        fit->soft_taints++;
                else
                        fit->is_tolerated =
                                obstacle_add(why, "has the taint %s%s%s", text_of(taint, "key"),
                                             *value ? "=" : "", value);
        }
}

static Fit read_fit(MrArena *arena, const PlaceNode *node, const PlaceMachine *machine) {
        const MrTree *affinity = mr_tree_get(mr_tree_get(node->pod, "affinity"), "nodeAffinity"),
                     *preferred = mr_tree_get(affinity, PREFERRED);
        _cleanup_buf_ MrBuf why = {};
        Fit fit = {};

        if (machine->unavailable)
                obstacle_add(&why, "%s", machine->unavailable);
        fit.is_selected =
                node_selector_holds(mr_tree_get(node->pod, "nodeSelector"), machine, &why);
        fit.is_selected &= affinity_holds(mr_tree_get(affinity, REQUIRED), machine, &why);
        if (node->rack_key && !mr_tree_get_string(machine->labels, node->rack_key))
                fit.is_selected = obstacle_add(&why, "lacks the rack label %s", node->rack_key);
        read_taints(node->pod, machine, &fit, &why);
        for (size_t i = 0; i < mr_tree_size(preferred); i++)
                if (node_term_holds(mr_tree_get(mr_tree_at(preferred, i), "preference"), machine,
                                    NULL))
                        fit.weight += preference_weight(mr_tree_at(preferred, i));
        if (why.size > 0)
                fit.obstacle = mr_arena_strdup(arena, why.data);
        return fit;
}

static bool is_alike(const PlaceNode *a, const PlaceNode *b) {
        return mr_streq(a->rack_key, b->rack_key) &&
               (a->pod == b->pod || mr_tree_equal(a->pod, b->pod));
}

const Fit *board_fits(Board *board, const PlaceNode *node) {
        for (const Template *known = board->templates; known; known = known->next)
                if (is_alike(known->node, node))
                        return known->fits;

        Template *template = mr_arena_new_array(board->arena, Template, 1);
        *template = (Template){node, mr_arena_new_array(board->arena, Fit, board->n_machines + 1),
                               board->templates};
        for (size_t i = 0; i < board->n_machines; i++)
                template->fits[i] = read_fit(board->arena, node, board->machines[i]);
        board->templates = template;
        return template->fits;
}
