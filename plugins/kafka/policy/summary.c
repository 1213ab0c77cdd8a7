/* A team cannot read the Kafka, so its own namespace gets a summary of its rules and usage. */

#include "team.h"

/* Appends {key: value} as YAML. */
static void add_part(MrBuf *text, const char *key, const MrTree *value) {
        _cleanup_(mr_tree_freep) MrTree *part = mr_tree_new_map();

        mr_tree_set(part, key, mr_tree_copy(value));
        mr_yaml_write(part, text);
}

const char *team_entry_text(const MrTree *entry, MrArena *arena) {
        _cleanup_buf_ MrBuf text = {};

        add_part(&text, "rules", entry);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* They are the ceiling of a team that has none of its own. */
static MrTree *default_quotas(const MrResource *kafka) {
        const MrTree *all = mr_tree_find(kafka->tree, "spec.kafka.quotas", false);
        MrTree *quotas = mr_tree_new_map();

        for (size_t i = 0; mr_streq(mr_tree_get_string(all, "type"), "kafka") && i < TEAM_QUOTAS;
             i++)
                if (mr_tree_get(all, quota_names[i].key))
                        mr_tree_set(quotas, quota_names[i].key,
                                    mr_tree_copy(mr_tree_get(all, quota_names[i].key)));
        return quotas;
}

void teams_summarize(const MrResource *kafka, const MrTree *status, MrParts *parts) {
        _cleanup_(mr_tree_freep) MrTree *quotas = default_quotas(kafka);
        const Teams *teams = teams_of(kafka);
        MrTree *summaries = mr_parts_own(parts, mr_tree_new_map());

        for (size_t i = 0; teams && i < teams->n; i++) {
                const Team *team = &teams->items[i];
                const MrTree *usage = mr_tree_get(
                        mr_tree_get(mr_tree_get(status, MR_TEAMS_KEY), team->ns), "usage");
                _cleanup_buf_ MrBuf text = {};
                mr_buf_puts(&text, team->text);
                if (mr_tree_size(quotas) > 0)
                        add_part(&text, "defaultQuotas", quotas);
                if (mr_tree_size(usage) > 0)
                        add_part(&text, "usage", usage);
                mr_tree_set_string(summaries, team->ns, mr_buf_text(&text));
        }
        mr_parts_shared(parts)->summaries = teams && teams->fault ? NULL : summaries;
}
