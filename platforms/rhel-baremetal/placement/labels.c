/* Label selectors as Kubernetes evaluates them. A malformed requirement matches nothing. */

#include "board.h"
#include "str.h"

static bool compares(const MrTree *values, const char *value, bool is_greater) {
        const char *text = mr_tree_string(mr_tree_at(values, 0));
        int64_t has, bound;

        if (!value || !text || mr_parse_int(value, &has) < 0 || mr_parse_int(text, &bound) < 0)
                return false;
        return is_greater ? has > bound : has < bound;
}

bool requirement_holds(const MrTree *requirement, const char *value) {
        const char *verb = mr_tree_get_string(requirement, "operator");
        const MrTree *values = mr_tree_get(requirement, "values");

        if (mr_streq(verb, "In"))
                return value && mr_tree_has_string(values, value);
        if (mr_streq(verb, "NotIn"))
                return !value || !mr_tree_has_string(values, value);
        if (mr_streq(verb, "Exists"))
                return value;
        if (mr_streq(verb, "DoesNotExist"))
                return !value;
        if (mr_streq(verb, "Gt") || mr_streq(verb, "Lt"))
                return compares(values, value, mr_streq(verb, "Gt"));
        return false;
}

/* An absent selector matches nothing, and an empty one matches everything. */
static bool selector_holds(const MrTree *selector, const MrPairs *labels) {
        if (mr_tree_type(selector) != MR_TREE_MAP)
                return false;

        const MrTree *equal = mr_tree_get(selector, "matchLabels");
        for (size_t i = 0; i < mr_tree_size(equal); i++) {
                const char *key = mr_tree_key(equal, i),
                           *value = key ? mr_pairs_get(labels, key) : NULL;
                if (!value || !mr_streq(value, mr_tree_string(mr_tree_at(equal, i))))
                        return false;
        }
        const MrTree *expressions = mr_tree_get(selector, "matchExpressions");
        MR_TREE_EACH (requirement, expressions) {
                const char *key = mr_tree_get_string(requirement, "key");
                if (!key || !requirement_holds(requirement, mr_pairs_get(labels, key)))
                        return false;
        }
        return true;
}

/* A namespace of a host has one label, its name. */
static bool covers_namespace(const MrTree *source, const char *own, const char *ns) {
        const MrTree *names = mr_tree_get(source, "namespaces"),
                     *selector = mr_tree_get(source, "namespaceSelector");
        MrPair label = {NAMESPACE_LABEL, ns};

        if (mr_tree_size(names) == 0 && mr_tree_type(selector) != MR_TREE_MAP)
                return mr_streq(own, ns);
        return mr_tree_has_string(names, ns) || selector_holds(selector, &(MrPairs){&label, 1});
}

/* A key that the owner lacks is ignored. */
static bool keys_agree(const MrTree *keys, const PlaceNode *owner, const PlaceNode *node,
                       bool is_equal) {
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const char *key = mr_tree_string(mr_tree_at(keys, i)),
                           *own = key ? mr_pairs_get(&owner->labels, key) : NULL;
                if (own && mr_streq(own, mr_pairs_get(&node->labels, key)) != is_equal)
                        return false;
        }
        return true;
}

static bool source_selects(const MrTree *source, const PlaceNode *owner, const PlaceNode *node) {
        return selector_holds(mr_tree_get(source, "labelSelector"), &node->labels) &&
               covers_namespace(source, owner->ns, node->ns) &&
               keys_agree(mr_tree_get(source, "matchLabelKeys"), owner, node, true) &&
               keys_agree(mr_tree_get(source, "mismatchLabelKeys"), owner, node, false);
}

bool term_selects(const Term *term, const PlaceNode *node) {
        if (!term->siblings)
                return source_selects(term->source, term->owner, node);
        for (size_t i = 0; i < mr_tree_size(term->siblings); i++)
                if (!source_selects(mr_tree_at(term->siblings, i), term->owner, node))
                        return false;
        return true;
}

int64_t preference_weight(const MrTree *preference) {
        int64_t weight = mr_tree_get_int(preference, "weight", 0);

        return weight >= 1 && weight <= WEIGHT_MAX ? weight : 0;
}
