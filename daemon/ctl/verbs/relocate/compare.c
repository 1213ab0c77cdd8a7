/* Compares the topics, users and KafkaAccess resources of both sides. The target applies its own as
 * soon as the copy begins. */

#include "ctl/verbs/relocate/relocate.h"
#include "sdk/inline-secrets.h"

#define TENANTS "KafkaAccess|KafkaTopic|KafkaUser"

typedef struct Comparison {
        const char *title;
        MrBuf *lines;
} Comparison;

static const char *value_text(const MrTree *value, MrBuf *out) {
        if (mr_tree_type(value) == MR_TREE_NULL)
                return "absent";
        if (!mr_tree_text(value, out))
                mr_json_write(value, 0, out);
        return mr_buf_text(out);
}

static void add_difference(const char *path, const MrTree *a, const MrTree *b, void *userdata) {
        const Comparison *c = userdata;
        _cleanup_buf_ MrBuf first = {}, second = {};
        const char *from = value_text(a, &first), *to = value_text(b, &second);

        if (mr_streq(from, to))
                return;
        if (mr_starts_with(path, "spec.config") && mr_is_secret_name(path))
                mr_buf_printf(c->lines, "- the %s: %s differs; make them equal\n", c->title, path);
        else
                mr_buf_printf(
                        c->lines,
                        "- the %s: %s is %s at the source, and %s at the target; make them equal\n",
                        c->title, path, from, to);
}

/* What reaches Kafka and the clients, except for the ACLs. The caller frees it. */
static MrTree *essence_of(const MrTree *resource) {
        static const char *const annotations[] = {"millrace.io/username", "strimzi.io/managed",
                                                  "strimzi.io/pause-reconciliation"};
        static const char *const maps[] = {"config", "kafka", "user", "authorization"};
        MrTree *essence = mr_tree_new_map();

        tree_carry(essence, "spec", resource, "spec");
        MrTree *spec = mr_tree_need_map(essence, "spec");
        for (size_t i = 0; i < MR_ELEMENTS(maps); i++) {
                mr_tree_remove(mr_tree_need_map(spec, maps[i]), "namespace");
                mr_tree_remove(mr_tree_get(spec, maps[i]), "acls");
        }
        mr_tree_remove(spec, "template");
        for (size_t i = 0; i < MR_ELEMENTS(annotations); i++)
                tree_carry(mr_tree_need_map(essence, "annotations"), annotations[i],
                           mr_tree_find(resource, "metadata.annotations", false), annotations[i]);
        return essence;
}

static void add_acl(MrTree *all, const MrTree *rule, const MrTree *operation) {
        const MrTree *on = mr_tree_get(rule, "resource");
        _cleanup_free_ char *text =
                mr_strf("%s %s on %s %s%s from %s", mr_tree_get_string(rule, "type") ?: "allow",
                        mr_tree_string(operation) ?: "", text_at(on, "type"),
                        mr_streq(text_at(on, "patternType"), "prefix") ? "prefix " : "",
                        text_at(on, "name"), mr_tree_get_string(rule, "host") ?: "*");

        if (operation)
                mr_tree_set(all, text, NULL);
}

/* As keys, so that neither their order nor their grouping counts. The caller frees it. */
static MrTree *acls_of(const MrTree *user) {
        MrTree *all = mr_tree_new_map();

        MR_TREE_EACH (rule, mr_tree_find(user, "spec.authorization.acls", false)) {
                add_acl(all, rule, mr_tree_get(rule, "operation"));
                MR_TREE_EACH_IN (operation, rule, "operations")
                        add_acl(all, rule, operation);
        }
        return all;
}

static void compare_acls(Comparison c, const MrTree *user, const MrTree *other, const char *side) {
        _cleanup_(mr_tree_freep) MrTree *acls = acls_of(user), *others = acls_of(other);

        for (size_t i = 0; i < mr_tree_size(acls); i++)
                if (!mr_tree_get(others, mr_tree_key(acls, i)))
                        mr_buf_printf(c.lines,
                                      "- the %s: only the %s has the ACL '%s'; make them equal\n",
                                      c.title, side, mr_tree_key(acls, i));
}

static void compare_passwords(Comparison c, const MrTree *from, const MrTree *to) {
        const bool is_own = mr_tree_get_bool(to, "isOwn", false);

        if ((!is_own && !mr_tree_get_bool(from, "isOwn", false)) || !mr_tree_get(from, "digest") ||
            mr_streq(text_at(from, "digest"), text_at(to, "digest")))
                return;
        mr_buf_printf(
                c.lines,
                "- the %s: the target %s in the Secret %s; copy the source's Secret there%s\n",
                c.title, mr_tree_get(to, "digest") ? "has another password" : "lacks the password",
                text_at(to ?: from, "secret"), is_own ? "" : " before you apply the user");
}

static void compare_tenant(Comparison c, const MrTree *from, const MrTree *to) {
        if (!to)
                return mr_buf_printf(c.lines, "- the target lacks the %s; apply it there\n",
                                     c.title);
        _cleanup_(mr_tree_freep) MrTree *a = essence_of(from), *b = essence_of(to);
        mr_tree_diff(a, b, add_difference, &c);
        compare_acls(c, from, to, "source");
        compare_acls(c, to, from, "target");
        compare_passwords(c, mr_tree_get(from, "password"), mr_tree_get(to, "password"));
}

/* Another prefix would give users new credentials, and pruning would delete some. */
static void compare_policies(const Relocate *r, MrBuf *lines) {
        static const char *const paths[] = {"spec.entityOperator.userOperator.secretPrefix",
                                            "metadata.annotations[\"millrace.io/stray-users\"]",
                                            "metadata.annotations[\"millrace.io/ignored-users\"]"};

        for (size_t i = 0; i < MR_ELEMENTS(paths); i++)
                add_difference(paths[i],
                               mr_tree_find(mr_tree_get(r->source.state, "kafka"), paths[i], false),
                               mr_tree_find(mr_tree_get(r->target.state, "kafka"), paths[i], false),
                               &(Comparison){"Kafka", lines});
}

void relocate_compare(Relocate *r, MrBuf *lines) {
        const MrTree *source = r->source.resources, *target = r->target.resources;

        compare_policies(r, lines);
        MR_TREE_EACH (item, source) {
                const char *title = mr_tree_key(source, item_at), *kind = text_at(item, "kind");
                const MrTree *other = mr_tree_get(target, title);
                if (mr_streq(kind, "KafkaAccess"))
                        fprintf(r->ctl->errors,
                                "warning: the source's %s stays behind. It keeps the source's "
                                "address, and loses its Secret with the source; before the finish, "
                                "give its application the Secret of a KafkaAccess for the target\n",
                                title);
                if (mr_matches(kind, TENANTS) && (other || daemon_is_home_of(&r->source, item)))
                        compare_tenant((Comparison){title, lines}, item, other);
                else if (mr_streq(kind, "KafkaTopic"))
                        fprintf(r->ctl->errors,
                                "warning: the source's %s stays behind, and its topic moves; apply "
                                "it at the target\n",
                                title);
        }
        MR_TREE_EACH (item, target)
                if (mr_matches(text_at(item, "kind"), "KafkaTopic|KafkaUser") &&
                    !mr_tree_get(source, mr_tree_key(target, item_at)))
                        mr_buf_printf(lines,
                                      "- only the target has the %s; delete it there, and apply it "
                                      "after the start if you want it\n",
                                      mr_tree_key(target, item_at));
}
