#include "entity.h"

#include <string.h>

#include "interim.h"
#include "str.h"

/* The values of a scope in the view. NULL: they were not read. */
static const MrTree *values_of(const ClusterView *view, const KafkaSetting *setting) {
        const char *id = strchr(setting->scope, '/') + 1;
        /* Only an override can be unset, and a broker's own value hides the cluster-wide one. */
        bool is_override = view->configs.items && (!setting->value || !*id);
        const struct {
                const char *prefix;
                SeenTrees values;
        } scopes[] = {
                {"broker/", is_override ? view->overrides : view->configs},
                {"logger/", view->loggers},
                {"quota/", view->quotas},
                {"feature/", view->features},
                {"voter/", view->votes},
                {"registration/", view->registrations},
        };

        for (size_t i = 0; i < MR_ELEMENTS(scopes); i++)
                if (mr_starts_with(setting->scope, scopes[i].prefix))
                        return view_tree(scopes[i].values, id);
        return NULL;
}

static const MrTree *body_of(const KafkaSetting *setting, const char *value, MrParts *parts) {
        MrTree *body = mr_parts_own(parts, mr_tree_new_map());

        mr_tree_set_string(body, "scope", setting->scope);
        mr_tree_set_string(body, "key", setting->key);
        mr_tree_set_string(body, "value", value);
        if (setting->repairs)
                mr_tree_set_bool(body, MR_ENTITY_REPAIRS, true);
        if (setting->is_optional)
                mr_tree_set_bool(body, MR_ENTITY_OPTIONAL, true);
        return body;
}

MrEntity kafka_setting_entity(KafkaSetting setting, const char *seen, MrParts *parts) {
        return (MrEntity){
                .kind = "Setting",
                .name = mr_arena_strf(mr_parts_arena(parts), "%s/%s", setting.scope, setting.key),
                .found = body_of(&setting, seen, parts),
                .wanted = body_of(&setting, setting.value, parts),
                .probe = KAFKA_PROBE,
                .reloads = setting.reloads,
        };
}

/* See VIEW_ACCEPTED in daemon/reconcile/entities.h. */
bool kafka_setting_is_accepted(const MrFacts *facts, const char *scope, const char *key) {
        _cleanup_free_ char *name = mr_strf("%s/%s", scope, key);

        return mr_tree_get(
                mr_tree_find(mr_facts_view(facts, KAFKA_PROBE), "accepted.Setting", false), name);
}

static const MrTree *refusals_of(const MrFacts *facts) {
        return mr_tree_find(mr_facts_view(facts, KAFKA_PROBE), "refused.Setting", false);
}

bool kafka_has_refused_setting(const MrFacts *facts) {
        return refusals_of(facts);
}

const char *kafka_setting_refusal(const MrFacts *facts, KafkaSetting setting) {
        _cleanup_free_ char *name = mr_strf("%s/%s", setting.scope, setting.key);
        const MrTree *refusal = mr_tree_get(refusals_of(facts), name);

        return mr_streq(mr_tree_get_string(mr_tree_get(refusal, "body"), "value"), setting.value)
                       ? mr_tree_get_string(refusal, "error")
                       : NULL;
}

void kafka_add_setting(const ClusterView *view, KafkaSetting setting, MrParts *parts) {
        const MrTree *values = values_of(view, &setting);
        const char *seen = mr_tree_get_string(values, setting.key);
        bool can_be_set = values && (setting.may_be_unlisted || mr_tree_get(values, setting.key));
        MrEntity entity = kafka_setting_entity(setting, seen, parts);

        entity.is_unknown = setting.value ? !can_be_set : !seen;
        mr_parts_add(parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}
