/* What a user's ACLs are while the nodes do not run the cluster's spec yet. A set maps each entry
 * in words to the entry.
 *
 * A lenient node has allow.everyone.if.no.acl.found. There, the first ACL of a resource closes it
 * for all other users, and removing the last one opens it. */

#include "user.h"

#include <string.h>

#include "desired.h"
#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "plugins/kafka/options/authorizer.h"

/* Bounds the cost of a pass. Beyond it, a resource counts as open. */
#define PARSED_MAX 200U

static bool has(const MrTree *entry, const char *key, const char *value) {
        return mr_streq(mr_tree_get_string(entry, key), value);
}

static bool denies(const MrTree *entry) {
        return has(entry, "type", "deny");
}

static char *pattern_key(const MrTree *entry, bool is_prefix, const char *name) {
        return mr_strf("%s %s %s", mr_tree_get_string(entry, "resource") ?: "",
                       is_prefix ? "prefix" : "literal", name);
}

/* The set of the resources that these entries name. The caller frees it. */
static MrTree *patterns_of(const MrTree *entries) {
        MrTree *patterns = mr_tree_new_map();

        MR_TREE_EACH (entry, entries) {
                _cleanup_free_ char *key = pattern_key(entry, has(entry, "pattern", "prefix"),
                                                       mr_tree_get_string(entry, "name") ?: "");
                mr_tree_set_bool(patterns, key, true);
        }
        return patterns;
}

/* Whether one of the patterns applies to every resource that the entry applies to. */
static bool any_covers(const MrTree *patterns, const MrTree *entry) {
        const char *name = mr_tree_get_string(entry, "name") ?: "";
        _cleanup_free_ char *all = pattern_key(entry, false, "*"),
                            *same = pattern_key(entry, false, name),
                            *prefix = pattern_key(entry, true, name);

        if (mr_tree_get(patterns, all) ||
            (mr_tree_get(patterns, same) && !has(entry, "pattern", "prefix")))
                return true;
        char *begin = prefix + strlen(prefix) - strlen(name);
        for (size_t n = strlen(name) + 1; n-- > 0;) {
                begin[n] = '\0';
                if (mr_tree_get(patterns, prefix))
                        return true;
        }
        return false;
}

/* Whether `set` has an entry of this type that `other` lacks. */
static bool has_more(const MrTree *set, const MrTree *other, bool of_denials) {
        for (size_t i = 0; i < mr_tree_size(set); i++)
                if (denies(mr_tree_at(set, i)) == of_denials &&
                    !mr_tree_get(other, mr_tree_key(set, i)))
                        return true;
        return false;
}

/* A ready user without ACLs in Kafka would later look as if it had lost them; see drift.c. */
static void lack(const User *user, const char *why) {
        if (!mr_assumed(user->facts))
                mr_wait(user->out->parts, RESOURCE_LACKS(why));
}

/* --- the spec gives the user more than a node does */

/* A user that gets all rights keeps its ACLs until every node gives those. A new denial waits. */
static void keep_all(const User *user, const MrTree *found, MrTree *wanted) {
        for (size_t i = mr_tree_size(wanted); i-- > 0;)
                if (denies(mr_tree_at(wanted, i)))
                        mr_tree_remove_at(wanted, i);
        for (size_t i = 0; i < mr_tree_size(found); i++)
                acl_set_add(wanted, mr_tree_copy(mr_tree_at(found, i)));
        if (mr_tree_size(wanted) == 0)
                lack(user, "its denials wait until all nodes have restarted");
}

/* A lenient spec may give a removed right again, unless another rule of the user keeps the resource
 * closed. The other users' rules prove nothing, because they may go in the same commit. */
static void keep_rights(const User *user, const MrTree *found, MrTree *wanted) {
        if ((has_more(found, wanted, false) || has_more(wanted, found, true)) &&
            user_gets_all_rights(user) && user_await_node(user))
                return keep_all(user, found, wanted);
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_map(), *patterns = patterns_of(wanted);

        for (size_t i = 0; i < mr_tree_size(found); i++)
                if (denies(mr_tree_at(found, i)) || !(mr_tree_get(wanted, mr_tree_key(found, i)) ||
                                                      any_covers(patterns, mr_tree_at(found, i))))
                        acl_set_add(kept, mr_tree_copy(mr_tree_at(found, i)));
        if (has_more(kept, NULL, false) && user_await_opening(user))
                for (size_t i = 0; i < mr_tree_size(kept); i++)
                        acl_set_add(wanted, mr_tree_copy(mr_tree_at(kept, i)));
}

/* --- a new super user relies on lenient nodes */

static bool is_closed_in_kafka(const User *user, const MrTree *own, const MrTree *entry) {
        const MrListing *listing = mr_facts_listing(user->facts);
        const char *name = mr_tree_get_string(entry, "name");
        size_t n_parsed = 0;
        MrListed one;

        if (any_covers(own, entry))
                return true;
        for (size_t cursor = 0;
             listing && n_parsed < PARSED_MAX &&
             listing->next(listing->source, (MrEntityName){ACL_ENTITY, ""}, &cursor, &one);) {
                if (!one.json || !(strstr(one.json, name) || strstr(one.json, "\"prefix\"") ||
                                   strstr(one.json, "\"name\":\"*\"")))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body = mr_json_parse(one.json),
                                                *patterns = patterns_of(mr_tree_get(body, "rules"));
                if (any_covers(patterns, entry))
                        return true;
                n_parsed++;
        }
        return false;
}

/* The first ACL of a resource waits until the nodes know the new super users. They stay lenient
 * meanwhile, so this user has its access too. A new right never overtakes a new denial. */
static void defer_first_acls(const User *user, const MrTree *found, MrTree *wanted) {
        _cleanup_(mr_tree_freep) MrTree *deferred = mr_tree_new_map(), *own = patterns_of(found);

        for (size_t i = 0; i < mr_tree_size(wanted); i++)
                if (!is_closed_in_kafka(user, own, mr_tree_at(wanted, i)))
                        acl_set_add(deferred, mr_tree_copy(mr_tree_at(wanted, i)));
        if (mr_tree_size(deferred) == 0)
                return;
        const bool has_denial = has_more(deferred, NULL, true);
        for (size_t i = mr_tree_size(wanted); i-- > 0;) {
                const char *words = mr_tree_key(wanted, i);
                if (has_denial && !denies(mr_tree_at(wanted, i)) && !mr_tree_get(found, words))
                        acl_set_add(deferred, mr_tree_copy(mr_tree_at(wanted, i)));
                if (mr_tree_get(deferred, words))
                        mr_tree_remove_at(wanted, i);
        }
        _cleanup_(mr_tree_freep) MrTree *patterns = patterns_of(deferred);
        for (size_t i = 0; i < mr_tree_size(found); i++)
                if (any_covers(patterns, mr_tree_at(found, i)))
                        acl_set_add(wanted, mr_tree_copy(mr_tree_at(found, i)));
        user_await_roll(user, mr_arena_strf(user->arena,
                                            "some new ACLs of %s wait until all nodes have "
                                            "restarted with the new super users, because they "
                                            "would lock those out",
                                            user->name));
        lack(user, "some of its ACLs wait until all nodes have restarted");
}

/* --- a lenient node must not open a resource yet */

static MrTree *placeholder_for(const MrTree *entry) {
        MrTree *placeholder = mr_tree_copy(entry);

        mr_tree_set_string(placeholder, "type", "deny");
        mr_tree_set_string(placeholder, "operation", "All");
        mr_tree_set_string(placeholder, "host", PLACEHOLDER_HOST);
        return placeholder;
}

/* Returns whether it has added any. */
static bool add_placeholders(const MrTree *found, MrTree *wanted) {
        _cleanup_(mr_tree_freep) MrTree *asked = mr_tree_copy(wanted),
                                        *patterns = patterns_of(wanted);

        for (size_t i = 0; i < mr_tree_size(found); i++)
                if (!mr_tree_get(asked, mr_tree_key(found, i) ?: "") &&
                    !any_covers(patterns, mr_tree_at(found, i)))
                        acl_set_add(wanted, placeholder_for(mr_tree_at(found, i)));
        return mr_tree_size(wanted) > mr_tree_size(asked);
}

static Leniency leniency(const User *user) {
        return user->policy.has_acls ? leniency_of(user->facts, user->policy.kafka) : (Leniency){};
}

/* The right goes at once, so a plan of files shows a plain removal. */
static bool needs_placeholders(const User *user) {
        return !mr_assumed(user->facts) && (leniency(user).ends || user_why_closed(user));
}

const MrTree *user_close_acls(const User *user, const MrTree *body) {
        if (!needs_placeholders(user))
                return body;
        if (has_only_placeholders(body))
                return NULL;
        _cleanup_(mr_tree_freep) MrTree *set = mr_tree_new_map();
        MrTree *copy = mr_parts_own(user->out->parts, mr_tree_copy(body)),
               *rules = mr_tree_need_list(mr_tree_need_map(copy, MR_REMAINDER), "rules");

        (void) add_placeholders(mr_tree_get(body, "rules"), set);
        for (size_t i = 0; i < mr_tree_size(set); i++)
                mr_tree_append(rules, mr_tree_copy(mr_tree_at(set, i)));
        return copy;
}

void user_order_acls(const User *user, const MrTree *found, MrTree *wanted) {
        if (has_more(wanted, found, false))
                user_precede_cluster(user);
        keep_rights(user, found, wanted);
        if ((has_more(wanted, found, false) || has_more(wanted, found, true)) &&
            leniency(user).is_everywhere &&
            leniency_lacks_super_user(user->facts, user->policy.kafka, user->arena))
                defer_first_acls(user, found, wanted);
        if ((has_more(found, wanted, false) || has_more(found, wanted, true)) &&
            needs_placeholders(user) && add_placeholders(found, wanted))
                user_await_roll(
                        user,
                        mr_arena_strf(user->arena,
                                      "%s has lost its former rights, but keeps "
                                      "denials for the host " PLACEHOLDER_HOST " until %s",
                                      user->name,
                                      leniency(user).ends
                                              ? "all nodes have restarted without " EVERYONE_OPTION
                                              : user_why_closed(user)));
}
