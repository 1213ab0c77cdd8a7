/* What JmxCollector of Prometheus' agent checks when it loads its rules. */

#include <ctype.h>
#include <string.h>

#include "metrics.h"
#include "str.h"
#include "syntax.h"

typedef struct Key {
        const char *names;
        MrTreeType type;
        const char *words;
        bool may_be_null;
} Key;

/* The agent casts each value, and ignores other keys. */
static const Key top_keys[] = {
        {"startDelaySeconds", MR_TREE_INT, "a number"},
        {"lowercaseOutputName|lowercaseOutputLabelNames|ssl", MR_TREE_BOOL,
         "true or false, without quotes"},
        {"rules", MR_TREE_LIST, "a list"},
        {},
};
static const Key rule_keys[] = {
        {"name|help|type", MR_TREE_STRING, "a text", true},
        {"attrNameSnakeCase|cache", MR_TREE_BOOL, "true or false, without quotes"},
        {"labels", MR_TREE_MAP, "a map, indented below it"},
        {},
};

static const char *wrong_type(MrArena *arena, const MrTree *map, const Key *keys) {
        for (size_t i = 0; i < mr_tree_size(map); i++) {
                const char *name = mr_tree_key(map, i);
                const MrTreeType type = mr_tree_type(mr_tree_at(map, i));
                for (const Key *key = keys; key->names; key++)
                        if (type != key->type && !(key->may_be_null && type == MR_TREE_NULL) &&
                            mr_matches(name, key->names))
                                return mr_arena_strf(arena, "%s must be %s", name, key->words);
        }
        return NULL;
}

/* The highest $N in the texts of the tree, by its first digit. */
static unsigned last_group(const MrTree *tree) {
        const char *text = mr_tree_string(tree) ?: "";
        unsigned last = 0;

        for (const char *at = text; (at = strchr(at, '$')); at++)
                if (isdigit((unsigned char) at[1]) && (at == text || at[-1] != '\\') &&
                    at[1] > (char) ('0' + last))
                        last = (unsigned) (at[1] - '0');
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const unsigned below = last_group(mr_tree_at(tree, i));
                last = below > last ? below : last;
        }
        return last;
}

/* The agent puts a pattern into a group of its own. */
static const char *rule_fault(MrArena *arena, const MrTree *rule, unsigned *ret_groups) {
        const MrTree *labels = mr_tree_get(rule, "labels");
        const char *name = mr_tree_get_string(rule, "name"),
                   *pattern = mr_tree_get_string(rule, "pattern"),
                   *problem = pattern ? syntax_check_regex(mr_arena_strf(arena, "(?:%s)", pattern),
                                                           ret_groups)
                                      : NULL;

        if (mr_tree_type(rule) != MR_TREE_MAP)
                return "it must be a map with a pattern";
        if (problem)
                return mr_arena_strf(arena, "pattern is not a regular expression: %s", problem);
        if ((problem = wrong_type(arena, rule, rule_keys)))
                return problem;
        for (size_t i = 0; i < mr_tree_size(labels); i++)
                if (mr_tree_type(mr_tree_at(labels, i)) != MR_TREE_NULL &&
                    !mr_tree_string(mr_tree_at(labels, i)))
                        return mr_arena_strf(arena, "labels.%.100s must be a text; quote it",
                                             mr_tree_key(labels, i));
        if (!name && (labels || mr_tree_get_string(rule, "help")))
                return "labels and help need a name; add one";
        return name && !mr_tree_get(rule, "pattern") ? "name needs a pattern; add one" : NULL;
}

/* The agent reads the list with the former name only if the other is missing. */
static const char *wrong_name(MrArena *arena, const MrTree *map, const char *key,
                              const char *former) {
        key = mr_tree_get(map, key) ? key : former;
        const MrTree *list = mr_tree_get(map, key);

        if (list && mr_tree_type(list) != MR_TREE_LIST)
                return mr_arena_strf(arena, "%s must be a list", key);
        for (size_t i = 0; i < mr_tree_size(list); i++)
                if (!mr_matches(mr_tree_string(mr_tree_at(list, i)) ?: "-", "|[^:]*:(\\*|.+=.*)"))
                        return mr_arena_strf(arena, "%s[%zu] must be a name such as kafka.server:*",
                                             key, i);
        return NULL;
}

const char *metrics_rules_fault(MrArena *arena, const MrTree *documents, const char **ret_scrape) {
        const MrTree *rules = mr_tree_at(documents, 0), *list = mr_tree_get(rules, "rules");
        const char *fault = wrong_type(arena, rules, top_keys);

        *ret_scrape = NULL;
        if (mr_tree_size(documents) > 1)
                return "the agent reads only one document; remove the line ---";
        if (mr_tree_get(rules, "hostPort") || !mr_is_empty(mr_tree_get_string(rules, "jmxUrl")))
                return "an agent reads its own JVM; remove hostPort and jmxUrl";
        fault = fault ?: wrong_name(arena, rules, "includeObjectNames", "whitelistObjectNames");
        fault = fault ?: wrong_name(arena, rules, "excludeObjectNames", "blacklistObjectNames");
        for (size_t i = 0; !fault && i < mr_tree_size(list); i++) {
                const MrTree *rule = mr_tree_at(list, i);
                unsigned groups = 0;
                if ((fault = rule_fault(arena, rule, &groups)))
                        return mr_arena_strf(arena, "rules[%zu]: %s", i, fault);
                if (!*ret_scrape && last_group(rule) > groups)
                        *ret_scrape = mr_arena_strf(
                                arena,
                                "rules[%zu] uses $%u, and its pattern has %u groups; correct it", i,
                                last_group(rule), groups);
        }
        return fault;
}
