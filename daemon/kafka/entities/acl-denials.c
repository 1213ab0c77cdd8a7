/* With allow.everyone.if.no.acl.found, any ACL closes its resource to all users. A denial that is
 * alone there would lock out the users whose grants come or go in another request. It also guards
 * nothing, because the resource is open without it. So such a denial comes last and goes first. */

#include "kafka/entities/private.h"

/* Bounds the cost. Further denials keep the usual order, which never opens a resource. */
#define DENIALS_MAX 100U

static bool has(const MrTree *rule, const char *key, const char *value) {
        return mr_streq(mr_tree_get_string(rule, key), value);
}

static bool reaches(const MrTree *rule, const MrTree *other) {
        const char *own = mr_tree_get_string(rule, "name") ?: "",
                   *name = mr_tree_get_string(other, "name") ?: "";

        return has(rule, "pattern", "prefix") ? mr_starts_with(name, own)
                                              : mr_streq(own, "*") || mr_streq(own, name);
}

/* `all` is {PRINCIPAL: {rules}}. */
static bool is_alone(const MrTree *denial, const MrTree *all) {
        MR_TREE_EACH (body, all)
                MR_TREE_EACH_IN (rule, body, "rules")
                        if (has(rule, "resource", mr_tree_get_string(denial, "resource")) &&
                            (reaches(rule, denial) || reaches(denial, rule)))
                                return false;
        return true;
}

static void note_alone(EntityChange *change, const MrTree *body, const MrTree *all, size_t *n) {
        MR_TREE_EACH_IN (rule, body, "rules")
                if (has(rule, "type", "deny") && (*n)++ < DENIALS_MAX && is_alone(rule, all)) {
                        change->prepared = change->prepared ?: mr_tree_new_list();
                        mr_tree_append(change->prepared, mr_tree_share(rule));
                }
}

bool acl_has_denial_together(const EntityChange *change) {
        return change->is_together &&
               (mr_tree_element(mr_tree_get(change->found, "rules"), "type", "deny") ||
                mr_tree_element(mr_tree_get(change->wanted, "rules"), "type", "deny"));
}

void acl_find_lone_denials(KafkaEntities *operation, const MrTree *before) {
        _cleanup_(mr_tree_freep) MrTree *after = mr_tree_copy(before);
        size_t n = 0;

        for (size_t i = 0; i < operation->n_current; i++) {
                const EntityChange *change = operation->current[i];
                mr_tree_set(after, change->name,
                            change->wanted ? mr_tree_copy(change->wanted) : NULL);
        }
        for (size_t i = 0; i < operation->n_current; i++) {
                EntityChange *change = operation->current[i];
                if (!change->is_together)
                        continue;
                note_alone(change, change->wanted, before, &n);
                note_alone(change, change->found, after, &n);
        }
}

bool acl_is_lone_denial(const EntityChange *change, const MrTree *rule) {
        MR_TREE_EACH (denial, change->prepared)
                if (mr_tree_equal(denial, rule))
                        return true;
        return false;
}
