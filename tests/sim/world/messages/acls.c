/* ACLs, after Kafka's AclApis and StandardAuthorizerData. The metadata keeps them while no node has
 * an authorizer. A node reads the options of its authorizer only at its start. */

#include "kafka/wire/errors.h"
#include "private.h"

enum { ANY = 1 };
enum { OF_TOPIC = 2 };
enum { LITERAL = 3, PREFIXED };
enum { DENY = 2, ALLOW };
enum { ALL = 2, READ, WRITE };

/* An ACL has the fields of a creation. Filters and responses spell some of them differently. */
static const struct {
        const char *key, *filter, *described;
        bool is_of_resource;
} fields[] = {
        {"resource_type", "resource_type_filter", "resource_type", true},
        {"resource_name", "resource_name_filter", "resource_name", true},
        {"resource_pattern_type", "pattern_type_filter", "pattern_type", true},
        {"principal", "principal_filter", "principal"},
        {"host", "host_filter", "host"},
        {"operation", "operation", "operation"},
        {"permission_type", "permission_type", "permission_type"},
};

static bool has_authorizer(const SimProcess *process) {
        return !mr_is_empty(mr_tree_get_string(process->file, "authorizer.class.name"));
}

/* --- requests */

static bool passes(const MrTree *acl, const MrTree *filter) {
        for (size_t i = 0; i < MR_ELEMENTS(fields); i++) {
                const MrTree *wanted = mr_tree_get(filter, fields[i].filter);
                if (mr_tree_type(wanted) != MR_TREE_NULL && mr_tree_int(wanted, 0) != ANY &&
                    !mr_tree_equal(wanted, mr_tree_get(acl, fields[i].key)))
                        return false;
        }
        return true;
}

static void describe(const MrTree *acl, MrTree *resource, MrTree *entry) {
        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                tree_carry(fields[i].is_of_resource ? resource : entry, fields[i].described, acl,
                           fields[i].key);
}

void acls_describe(const SimRequest *r) {
        if (!has_authorizer(r->process))
                return (void) mr_tree_set_int(r->response, "error_code", KAFKA_SECURITY_DISABLED);
        MR_TREE_EACH (acl, r->cluster->acls)
                if (passes(acl, r->body)) {
                        MrTree *resource = tree_add(r->response, "resources");
                        describe(acl, resource, tree_add(resource, "acls"));
                }
}

/* A KRaft broker forwards the request, whether or not it has an authorizer itself. */
static bool accepts(const SimRequest *r, MrTree *result) {
        if (has_authorizer(r->cluster->is_zookeeper ? r->process : r->cluster->leader))
                return true;
        mr_tree_set_int(result, "error_code", KAFKA_SECURITY_DISABLED);
        return false;
}

static void note(const SimRequest *r, const MrTree *acl, const char *verb) {
        const int64_t operation = mr_tree_get_int(acl, "operation", 0);

        model_changed(r->kafka, "%s %s the ACL: %s %s %s%s", mr_tree_get_string(acl, "principal"),
                      verb, mr_tree_get_int(acl, "permission_type", 0) == DENY ? "deny" : "allow",
                      operation == READ    ? "Read"
                      : operation == WRITE ? "Write"
                      : operation == ALL   ? "All"
                                           : NUMBER_KEY(operation),
                      mr_tree_get_string(acl, "resource_name"),
                      mr_tree_get_int(acl, "resource_pattern_type", 0) == PREFIXED ? "…" : "");
}

static bool is_stored(const SimCluster *cluster, const MrTree *wanted) {
        MR_TREE_EACH (acl, cluster->acls)
                if (mr_tree_equal(acl, wanted))
                        return true;
        return false;
}

void acls_create(const SimRequest *r) {
        r->cluster->acls = r->cluster->acls ?: mr_tree_new_list();
        MR_TREE_EACH_IN (acl, r->body, "creations")
                if (accepts(r, tree_add(r->response, "results")) && !is_stored(r->cluster, acl))
                        note(r, mr_tree_append(r->cluster->acls, mr_tree_copy(acl)), "gets");
}

static void delete_matching(const SimRequest *r, const MrTree *filter, MrTree *result) {
        for (size_t i = mr_tree_size(r->cluster->acls); i-- > 0;) {
                const MrTree *acl = mr_tree_at(r->cluster->acls, i);
                if (!passes(acl, filter))
                        continue;
                MrTree *entry = tree_add(result, "matching_acls");
                describe(acl, entry, entry);
                note(r, acl, "loses");
                mr_tree_remove_at(r->cluster->acls, i);
        }
}

void acls_delete(const SimRequest *r) {
        MR_TREE_EACH_IN (filter, r->body, "filters") {
                MrTree *result = tree_add(r->response, "filter_results");
                if (accepts(r, result))
                        delete_matching(r, filter, result);
        }
}

/* --- the authorizer */

static bool is_super_user(const SimProcess *process, const char *principal) {
        _cleanup_free_ char *list = mr_strdup(mr_tree_get_string(process->file, "super.users"));

        for (char *rest = list, *item; (item = strsep(&rest, ";"));)
                if (mr_streq(item, principal))
                        return true;
        return false;
}

static bool is_about(const MrTree *acl, const char *topic) {
        const char *name = mr_tree_get_string(acl, "resource_name");

        if (mr_tree_get_int(acl, "resource_type", 0) != OF_TOPIC)
                return false;
        return mr_tree_get_int(acl, "resource_pattern_type", 0) == PREFIXED
                       ? mr_starts_with(topic, name)
                       : mr_streq(name, topic) || mr_streq(name, "*");
}

/* No application has the address that a rule names. */
static bool applies(const MrTree *acl, const char *principal, bool reads) {
        const char *name = mr_tree_get_string(acl, "principal");
        const int64_t operation = mr_tree_get_int(acl, "operation", 0);

        return (mr_streq(name, principal) || mr_streq(name, "User:*")) &&
               mr_streq(mr_tree_get_string(acl, "host"), "*") &&
               (operation == ALL || operation == (reads ? READ : WRITE));
}

bool acls_allow(const SimProcess *process, const char *principal, const char *topic, bool reads) {
        bool has_acls = false, is_allowed = false;

        if (!has_authorizer(process) || is_super_user(process, principal))
                return true;
        MR_TREE_EACH (acl, process->cluster->acls) {
                if (!is_about(acl, topic))
                        continue;
                has_acls = true;
                if (!applies(acl, principal, reads))
                        continue;
                if (mr_tree_get_int(acl, "permission_type", 0) == DENY)
                        return false;
                is_allowed = true;
        }
        return has_acls ? is_allowed
                        : mr_streq(mr_tree_get_string(process->file,
                                                      "allow.everyone.if.no.acl.found"),
                                   "true");
}
