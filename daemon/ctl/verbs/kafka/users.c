/* millctl kafka users and acls */

#include "ctl/verbs/kafka/kafka.h"
#include "internal/kafka-rules.h"

int admin_users_list(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = admin_describe(admin, "Password", &found, err);
        if (r >= 0)
                admin_note_missing(admin, found);
        MR_TREE_EACH (user, found)
                if (mr_tree_get(user, "error"))
                        admin_problem(admin, mr_tree_key(found, user_at),
                                      mr_tree_get_string(user, "error"));
                else
                        tree_carry(admin_row(admin, "name", mr_tree_key(found, user_at)),
                                   "iterations", user, "iterations");
        return r;
}

static int edit_password(Admin *admin, const MrTree *found _unused_, MrTree **ret, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf password = {};

        int r = admin_read_password(admin_option(admin, "new-password-file"), &password, err);
        *ret = mr_tree_new_map();
        mr_tree_set_string(*ret, "password", password.data);
        return r;
}

static int edit_away(Admin *admin _unused_, const MrTree *found, MrTree **ret _unused_,
                     MrError *err) {
        return found ? 0 : mr_fail(err, MR_INVALID, NULL, "not found");
}

int admin_users_set(Admin *admin, MrError *err) {
        return admin_change(admin, "Password", edit_password, "set", err);
}

int admin_users_delete(Admin *admin, MrError *err) {
        return admin_change(admin, "Password", edit_away, "deleted", err);
}

/* Keeps rules in a map, which sorts them and finds equal ones. The caller frees the key. */
static char *rule_key(const MrTree *rule) {
        MrBuf key = {};

        mr_buf_puts(&key, mr_tree_get_string(rule, "resource"));
        mr_json_write(rule, 0, &key);
        return mr_buf_take(&key);
}

static MrTree *rules_by_key(const MrTree *body) {
        MrTree *rules = mr_tree_new_map();

        MR_TREE_EACH_IN (rule, body, "rules") {
                _cleanup_free_ char *key = rule_key(rule);
                mr_tree_set(rules, key, mr_tree_share(rule));
        }
        return rules;
}

int admin_read_acls(Admin *admin, const MrTree *principals, MrTree *rows, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        int r = admin_describe_named(admin, "ACL", principals, &found, err);
        MR_TREE_EACH (body, found) {
                _cleanup_(mr_tree_freep) MrTree *rules = rules_by_key(body);
                MR_TREE_EACH (rule, rules)
                        mr_tree_set_string(mr_tree_append(rows, mr_tree_copy(rule)), "principal",
                                           mr_tree_key(found, body_at));
        }
        return r;
}

int admin_acls_list(Admin *admin, MrError *err) {
        return admin_read_acls(admin, admin->words, admin->rows, err);
}

MrTree *admin_named_resources(const Admin *admin) {
        static const char *const options[][2] = {{"topic", "topic"},
                                                 {"group", "group"},
                                                 {"transactional-id", "transactionalId"},
                                                 {"on-cluster", "cluster"}};
        MrTree *resources = mr_tree_new_list();

        for (size_t i = 0; i < MR_ELEMENTS(options); i++)
                MR_TREE_EACH_IN (name, admin->options, options[i][0]) {
                        MrTree *resource = mr_tree_append(resources, mr_tree_new_map());
                        mr_tree_set_string(resource, "resource", options[i][1]);
                        mr_tree_set_string(resource, "name",
                                           mr_streq(options[i][1], "cluster")
                                                   ? "kafka-cluster"
                                                   : mr_tree_string(name));
                }
        return resources;
}

static void add_rules(const Admin *admin, const MrTree *resource, MrTree *body) {
        const char *host = admin_option(admin, "host");
        bool is_prefix = admin_option(admin, "prefix") &&
                         !mr_streq(mr_tree_get_string(resource, "resource"), "cluster");

        MR_TREE_EACH_IN (operation, admin->options, "operation") {
                MrTree *rule =
                        mr_tree_append(mr_tree_need_list(body, "rules"), mr_tree_copy(resource));
                mr_tree_set_string(rule, "operation", mr_tree_string(operation));
                mr_tree_set_string(rule, "type", admin_option(admin, "deny") ? "deny" : "allow");
                mr_tree_set_string(rule, "pattern", is_prefix ? "prefix" : "literal");
                mr_tree_set_string(rule, "host", host ? host : "*");
        }
}

static int add_named_rules(const Admin *admin, MrTree *body, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *resources = admin_named_resources(admin);
        size_t before = tree_count(body, "rules");

        MR_TREE_EACH (resource, resources)
                add_rules(admin, resource, body);
        if (tree_count(body, "rules") == before)
                return mr_fail(err, MR_INVALID, NULL,
                               "a rule needs --operation and one of --topic, --group, "
                               "--transactional-id or --on-cluster");
        return 0;
}

/* As for a KafkaUser, only a deny rule gets Kafka's spelling of its host. */
static MrTree *rule_respelled(const MrTree *rule) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *address = mr_java_address(arena, mr_tree_get_string(rule, "host"));
        MrTree *copy = mr_tree_copy(rule);

        if (address && mr_streq(mr_tree_get_string(rule, "type"), "deny"))
                mr_tree_set_string(copy, "host", address);
        return copy;
}

static int edit_more(Admin *admin, const MrTree *found, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *named = mr_tree_new_map();

        int r = add_named_rules(admin, named, err);
        *ret = found ? mr_tree_copy(found) : mr_tree_new_map();
        MR_TREE_EACH_IN (rule, named, "rules")
                mr_tree_append(mr_tree_need_list(*ret, "rules"), rule_respelled(rule));
        return r;
}

/* A rule that matches nothing is an error, or a typo would look like a revoked right. */
static int edit_fewer(Admin *admin, const MrTree *found, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *named = mr_tree_new_map(), *rules = rules_by_key(found);

        int r = add_named_rules(admin, named, err);
        MR_TREE_EACH_IN (rule, named, "rules") {
                _cleanup_(mr_tree_freep) MrTree *respelled = rule_respelled(rule);
                _cleanup_free_ char *written = rule_key(rule),
                                    *key = rule_key(mr_tree_get(rules, written) ? rule : respelled);
                if (!mr_tree_get(rules, key))
                        return mr_fail(
                                err, MR_INVALID, NULL,
                                "there is no such rule for %s on %s %s; compare with acls list",
                                mr_tree_get_string(rule, "operation"),
                                mr_tree_get_string(rule, "resource"),
                                mr_tree_get_string(rule, "name"));
                mr_tree_remove(rules, key);
        }
        *ret = mr_tree_new_map();
        MR_TREE_EACH (rule, rules)
                mr_tree_append(mr_tree_need_list(*ret, "rules"), mr_tree_share(rule));
        return r;
}

int admin_acls_add(Admin *admin, MrError *err) {
        return admin_change(admin, "ACL", edit_more, "added", err);
}

int admin_acls_remove(Admin *admin, MrError *err) {
        bool is_all = admin_option(admin, "all");

        for (size_t i = 0; is_all && i < mr_tree_size(admin->options); i++) {
                const char *option = mr_tree_key(admin->options, i);
                if (!mr_streq(option, "all") && !admin_takes(NULL, option))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "--all removes every rule of the principal; leave out --all "
                                       "or --%s",
                                       option);
        }
        return admin_change(admin, "ACL", is_all ? edit_away : edit_fewer, "removed", err);
}
