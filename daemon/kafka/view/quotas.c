/* The quotas of one user, those of all producers, and whom ACLs let write. */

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

/* Kafka's codes. */
#define PATTERN_PREFIXED 4
#define OPERATION_ALL 2
#define OPERATION_WRITE 4

MrTree *kafka_view_writers(const MrTree *describe_acls) {
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH_IN (resource, describe_acls, "resources") {
                const bool is_prefix =
                        mr_tree_get_int(resource, "pattern_type", 0) == PATTERN_PREFIXED;
                MR_TREE_EACH_IN (acl, resource, "acls") {
                        const int64_t operation = mr_tree_get_int(acl, "operation", 0);
                        if (operation == OPERATION_ALL || operation == OPERATION_WRITE)
                                mr_tree_set(mr_tree_need_map(
                                                    mr_tree_need_map(all, is_prefix ? "prefixed"
                                                                                    : "literal"),
                                                    mr_tree_get_string(resource, "resource_name")
                                                            ?: ""),
                                            mr_tree_get_string(acl, "principal") ?: "", NULL);
                }
        }
        return all;
}
