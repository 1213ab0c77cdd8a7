/* millctl kafka quotas. An entity has one or two parts, each "TYPE=NAME" or "default-TYPE". No name
 * stands for the default, because KRaft takes "<default>" as an ordinary name. */

#include <math.h>
#include <string.h>

#include "ctl/verbs/kafka/kafka.h"

#define DEFAULT "default-"

static const char *const types[] = {"user", "client-id", "ip"};

static int add_part(MrTree *entity, const char *word, MrError *err) {
        const char *equals = strchr(word, '=');
        _cleanup_free_ char *type = NULL;

        if (equals && equals[1])
                type = mr_strndup(word, (size_t) (equals - word));
        else if (mr_starts_with(word, DEFAULT))
                type = mr_strdup(word + strlen(DEFAULT));
        if (type && mr_tree_element(entity, "entity_type", type))
                return mr_fail(err, MR_INVALID, word, "an entity has only one %s", type);
        for (size_t i = 0; i < MR_ELEMENTS(types); i++)
                if (mr_streq(type, types[i])) {
                        MrTree *part = mr_tree_append(entity, mr_tree_new_map());
                        mr_tree_set_string(part, "entity_type", type);
                        mr_tree_set(part, "entity_name",
                                    mr_tree_new_string(equals ? equals + 1 : NULL));
                        return 0;
                }
        return mr_fail(err, MR_INVALID, word,
                       "write user=NAME, client-id=NAME, ip=ADDRESS, default-user, "
                       "default-client-id or default-ip");
}

static int read_entity(const Admin *admin, MrTree *entity, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && admin_word(admin, i); i++)
                r = add_part(entity, admin_word(admin, i), err);
        return r;
}

static char *entity_text(const MrTree *entity) {
        MrBuf text = {};

        for (size_t i = 0; i < MR_ELEMENTS(types); i++) {
                const MrTree *part = mr_tree_element(entity, "entity_type", types[i]);
                const char *name = mr_tree_get_string(part, "entity_name"),
                           *gap = text.size > 0 ? " " : "";
                if (name)
                        mr_buf_printf(&text, "%s%s=%s", gap, types[i], name);
                else if (part)
                        mr_buf_printf(&text, "%s" DEFAULT "%s", gap, types[i]);
        }
        return mr_buf_take(&text);
}

static bool has_parts(const MrTree *entity, const MrTree *parts) {
        MR_TREE_EACH (part, parts)
                if (!mr_tree_equal(part, mr_tree_element(entity, "entity_type",
                                                         mr_tree_get_string(part, "entity_type"))))
                        return false;
        return true;
}

int admin_quotas_list(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *parts = mr_tree_new_list(), *sorted = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *response = NULL;

        int r = read_entity(admin, parts, err);
        if (r >= 0)
                r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CLIENT_QUOTAS, KAFKA_ANY},
                               &response, err);
        MR_TREE_EACH_IN (entry, response, "entries") {
                _cleanup_free_ char *name = entity_text(mr_tree_get(entry, "entity"));
                if (has_parts(mr_tree_get(entry, "entity"), parts))
                        MR_TREE_EACH_IN (value, entry, "values")
                                tree_carry(mr_tree_need_map(sorted, name),
                                           mr_tree_get_string(value, "key"), value, "value");
        }
        MR_TREE_EACH (quotas, sorted)
                mr_tree_set(admin_row(admin, "entity", mr_tree_key(sorted, quotas_at)), "quotas",
                            mr_tree_share(quotas));
        return r;
}

static int add_operation(MrTree *entry, const char *key, const char *text, MrError *err) {
        MrTree *operation = tree_add_named(entry, "ops", "key", key);
        char *end = NULL;
        uint64_t bytes;

        mr_tree_set_bool(operation, "remove", !text);
        if (!text)
                return 0;
        double value = strtod(text, &end);
        if (*end)
                value = mr_parse_bytes(text, &bytes) == 0 ? (double) bytes : 0;
        if (!isfinite(value) || value <= 0)
                return mr_fail(err, MR_INVALID, key,
                               "must be a number above 0, such as 50 or 10Mi");
        mr_tree_set(operation, "value", mr_tree_new_real(value));
        return 0;
}

static int check_altered(const MrTree *response, KafkaFailure *failure) {
        return kafka_failure_check(mr_tree_at(mr_tree_get(response, "entries"), 0), failure);
}

int admin_quotas_alter(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map(), *patch = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        MrTree *entry = tree_add(body, "entries"), *entity = mr_tree_need_list(entry, "entity");

        int r = read_entity(admin, entity, err);
        if (r >= 0)
                r = admin_settings(admin, patch, err);
        if (r >= 0 && mr_tree_size(patch) == 0)
                r = mr_fail(err, MR_INVALID, NULL,
                            "nothing to change; use --set producer_byte_rate=10Mi or --unset KEY");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(patch); i++)
                r = add_operation(entry, mr_tree_key(patch, i),
                                  mr_tree_string(mr_tree_at(patch, i)), err);
        if (r < 0)
                return r;
        _cleanup_free_ char *name = entity_text(entity);
        admin_report(admin);
        r = admin_call(admin,
                       (KafkaRequest){KAFKA_ALTER_CLIENT_QUOTAS, KAFKA_CONTROLLER, TAKE(body),
                                      .check = check_altered},
                       &response, err);
        if (r >= 0)
                mr_tree_set_string(admin_row(admin, "entity", name), "result", "altered");
        return r;
}
