/* The quotas of one user, and those of all producers. */

#include "kafka/trees.h"
#include "kafka/view/view.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void keep(MrTree *kept, const MrTree *values) {
        for (size_t i = 0; i < mr_tree_size(values); i++) {
                const MrTree *entry = mr_tree_at(values, i), *value = mr_tree_get(entry, "value");
                const char *key = mr_tree_get_string(entry, "key");
                _cleanup_buf_ MrBuf text = {};
                if (!key || !value)
                        continue;
                mr_json_write(value, 0, &text);
                mr_tree_set_string(kept, key, mr_buf_text(&text));
        }
}

MrTree *kafka_view_quotas(const MrTree *describe_client_quotas) {
        static const char *const keys[] = {"producer_byte_rate", "consumer_byte_rate",
                                           "request_percentage", "controller_mutation_rate"};
        const MrTree *entries = mr_tree_get(describe_client_quotas, "entries");
        MrTree *kept = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                mr_tree_set(kept, keys[i], mr_tree_new_null());
        for (size_t i = 0; i < mr_tree_size(entries); i++)
                keep(kept, mr_tree_get(mr_tree_at(entries, i), "values"));
        return kept;
}

MrTree *kafka_view_producers(const MrTree *describe_client_quotas) {
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH_IN (entry, describe_client_quotas, "entries") {
                const MrTree *rate = mr_tree_get(
                        mr_tree_element(mr_tree_get(entry, "values"), "key", "producer_byte_rate"),
                        "value");
                _cleanup_(mr_tree_freep) MrTree *entity = mr_tree_new_map();
                _cleanup_buf_ MrBuf key = {};
                MR_TREE_EACH_IN (part, entry, "entity")
                        mr_tree_set(entity, mr_tree_get_string(part, "entity_type") ?: "",
                                    mr_tree_new_string(mr_tree_get_string(part, "entity_name")));
                mr_json_write(entity, 0, &key);
                if (!rate)
                        continue;
                /* A status keeps a whole number exactly. */
                const int64_t whole = mr_tree_int(rate, -1);
                mr_tree_set(all, mr_buf_text(&key),
                            whole < 0 ? mr_tree_copy(rate) : mr_tree_new_int(whole));
        }
        return all;
}
