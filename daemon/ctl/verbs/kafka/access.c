/* millctl kafka acls list, for a topic, a group or another resource: all that decides who may use
 * it. The matching is that of Kafka's authorizers. */

#include "ctl/verbs/kafka/kafka.h"
#include "internal/sharing.h"

#define EVERYONE "User:*"

static bool covers(const MrTree *rule, const MrTree *resource) {
        const char *own = mr_tree_get_string(rule, "name"),
                   *name = mr_tree_get_string(resource, "name");

        if (!mr_tree_equal(mr_tree_get(rule, "resource"), mr_tree_get(resource, "resource")))
                return false;
        return mr_streq(mr_tree_get_string(rule, "pattern"), "prefix")
                       ? mr_starts_with(name, own)
                       : mr_streq(own, name) || mr_streq(own, "*");
}

/* A right that no ACL gives. `why` stands in the place of the pattern. */
static void add_privilege(Admin *admin, const char *principal, const char *why,
                          const MrTree *resource) {
        MrTree *row = admin_row(admin, "principal", principal);

        mr_tree_set_string(row, "type", "allow");
        mr_tree_set_string(row, "operation", "All");
        mr_tree_set_string(row, "resource", mr_tree_get_string(resource, "resource") ?: "*");
        mr_tree_set_string(row, "pattern", why);
        mr_tree_set_string(row, "name", mr_tree_get_string(resource, "name") ?: "*");
        mr_tree_set_string(row, "host", "*");
}

static bool is_covered(const MrTree *rules, const MrTree *resource) {
        MR_TREE_EACH (rule, rules)
                if (covers(rule, resource))
                        return true;
        return false;
}

static bool covers_any(const MrTree *rule, const MrTree *resources) {
        MR_TREE_EACH (resource, resources)
                if (covers(rule, resource))
                        return true;
        return false;
}

/* `rules` are those of all principals, because any of them closes its resource. */
static void add_privileges(Admin *admin, const MrTree *rules, const MrTree *resources) {
        const MrTree *privileged = mr_tree_get(admin->described, MR_PRIVILEGED_KEY),
                     *super_users = mr_tree_get(privileged, "superUsers");

        if (admin->is_disabled || mr_tree_get(privileged, "lacksAuthorizer"))
                add_privilege(admin, EVERYONE, "no-authorizer", NULL);
        MR_TREE_EACH (resource, resources)
                if (mr_tree_get(privileged, "allowsEveryone") && !is_covered(rules, resource))
                        add_privilege(admin, EVERYONE, "no-acl", resource);
        for (size_t i = 0; i < mr_tree_size(super_users); i++)
                if (admin_names(admin, mr_tree_key(super_users, i)))
                        add_privilege(admin, mr_tree_key(super_users, i), "super-user", NULL);
        if (!privileged && !admin->is_disabled && !admin->is_repeated)
                fprintf(admin->ctl->errors,
                        "warning: super users are not shown, because %s; look for super.users and "
                        "allow.everyone.if.no.acl.found in the brokers' files\n",
                        admin->described ? "the daemon does not know the brokers' options"
                                         : "Kafka does not tell them to a client");
}

int admin_acls_show(Admin *admin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *resources = admin_named_resources(admin),
                                        *rules = mr_tree_new_list();

        if (mr_tree_size(resources) == 0)
                return admin_acls_list(admin, err);
        int r = admin_read_acls(admin, NULL, rules, err);
        if (r < 0)
                return r;
        MR_TREE_EACH (rule, rules) {
                const char *principal = mr_tree_get_string(rule, "principal");
                if (covers_any(rule, resources) &&
                    (admin_names(admin, principal) || mr_streq(principal, EVERYONE)))
                        mr_tree_append(admin->rows, mr_tree_share(rule));
        }
        add_privileges(admin, rules, resources);
        return 0;
}
