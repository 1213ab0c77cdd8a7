#include "authorizer.h"

#include <string.h>

#include "plugins/kafka/spec/inherited.h"
#include "sdk/properties.h"
#include "sdk/spelling.h"
#include "str.h"

const char *const acl_states[_ACLS_MAX] = {"absent",   "waiting", "deferred", "stored",
                                           "clearing", "cleared", "refused",  "leaving"};

/* An adopted node keeps its authorizer, even without spec.kafka.authorization. */
static bool inherits_authorizer(const Inherited *inherited) {
        if (!inherited)
                return false;
        INHERITED_EACH (entry, inherited)
                if (!mr_is_empty(mr_pairs_get(&entry->options.config, AUTHORIZER_OPTION)))
                        return true;
        return !mr_is_empty(mr_pairs_get(&inherited->options.config, AUTHORIZER_OPTION));
}

const char *super_user_name(MrArena *arena, const char *written) {
        _cleanup_buf_ MrBuf doubled = {};

        if (!strchr(written, '\\'))
                return written;
        for (const char *at = written; *at; at++) {
                mr_buf_putc(&doubled, *at);
                if (*at != '\\' || (at[1] == 'u' && strspn(at + 2, "0123456789abcdefABCDEF") >= 4))
                        continue;
                mr_buf_putc(&doubled, '\\');
                at += at[1] == '\\';
        }
        return properties_value(arena, doubled.data);
}

Rights rights_in_spec(const MrResource *kafka, const char *principal, MrArena *arena) {
        const KafkaSpec *spec = kafka->spec;
        const Authorization *authorization = spec->kafka->authorization;
        const char *name = strchr(principal, ':');

        if (!authorization && !inherits_authorizer(spec->inherited))
                return RIGHTS_ALL;
        for (size_t i = 0; authorization && name && i < authorization->super_users.n; i++) {
                const char *item = authorization->super_users.items[i];
                if (mr_streq(super_user_name(arena, item), name + 1))
                        return RIGHTS_ALL;
        }
        return mr_is_word(mr_pairs_get(&spec->kafka->config, EVERYONE_OPTION), "true")
                       ? RIGHTS_UNLESS_ACL
                       : RIGHTS_OF_ACLS;
}

/* Kafka trims each entry. */
static bool lists(const char *list, const char *principal) {
        for (const char *at = list; at && (at = strstr(at, principal)); at++) {
                const char *start = at, *end = at + strlen(principal);
                while (start > list && strchr(SUPER_USERS_BLANKS, start[-1]))
                        start--;
                if ((start == list || start[-1] == ';') &&
                    strchr(";", end[strspn(end, SUPER_USERS_BLANKS)]))
                        return true;
        }
        return false;
}

bool lacks_authorizer(const MrTree *settings) {
        return mr_is_empty(mr_tree_get_string(settings, AUTHORIZER_OPTION));
}

Rights rights_on_node(const InForce *one, const char *principal) {
        if (lacks_authorizer(one->settings) ||
            lists(in_force_get(one, SUPER_USERS_OPTION), principal))
                return RIGHTS_ALL;
        return mr_is_word(in_force_get(one, EVERYONE_OPTION), "true") ? RIGHTS_UNLESS_ACL
                                                                      : RIGHTS_OF_ACLS;
}

static bool is_lenient(const InForce *one) {
        return !lacks_authorizer(one->settings) &&
               mr_is_word(in_force_get(one, EVERYONE_OPTION), "true");
}

Leniency leniency_of(const MrFacts *facts, const MrResource *kafka) {
        bool any = false, has_strict = false, is_temporary = false;

        IN_FORCE_EACH (one, facts, kafka) {
                any |= is_lenient(&one);
                has_strict |= !is_lenient(&one) && !lacks_authorizer(one.settings);
                is_temporary |= !!in_force_get(&one, TEMPORARY_EVERYONE_OPTION);
        }
        return (Leniency){any && !has_strict,
                          any && rights_in_spec(kafka, "", NULL) == RIGHTS_OF_ACLS, is_temporary};
}

bool leniency_lacks_super_user(const MrFacts *facts, const MrResource *kafka, MrArena *arena) {
        const Authorization *authorization =
                ((const KafkaSpec *) kafka->spec)->kafka->authorization;

        for (size_t i = 0; authorization && i < authorization->super_users.n; i++) {
                const char *principal =
                        mr_arena_strf(arena, "User:%s",
                                      super_user_name(arena, authorization->super_users.items[i]));
                IN_FORCE_EACH (one, facts, kafka)
                        if (rights_on_node(&one, principal) == RIGHTS_UNLESS_ACL)
                                return true;
        }
        return false;
}

static bool loses_anonymous(const MrFacts *facts, const MrResource *kafka, MrArena *arena) {
        const KafkaSpec *spec = kafka->spec;

        LISTENER_EACH (listener, spec->kafka)
                if (listener_is_anonymous(listener))
                        return false;
        /* An adopted node has listeners that the spec does not show. */
        IN_FORCE_EACH (one, facts, spec->inherited ? NULL : kafka)
                if (in_force_admits_anonymous(arena, &one))
                        return true;
        return false;
}

/* First ACLs wait for new super users, and one of them may be about to close that resource. */
const char *leniency_awaits(const MrFacts *facts, const MrResource *kafka, MrArena *arena) {
        if (!leniency_of(facts, kafka).is_everywhere)
                return NULL;
        if (leniency_lacks_super_user(facts, kafka, arena))
                return "with the new super users";
        return loses_anonymous(facts, kafka, arena) ? "without anonymous listeners" : NULL;
}

bool has_only_placeholders(const MrTree *body) {
        const MrTree *rules = mr_tree_get(body, "rules");

        for (size_t i = 0; i < mr_tree_size(rules); i++)
                if (!mr_streq(mr_tree_get_string(mr_tree_at(rules, i), "host"), PLACEHOLDER_HOST))
                        return false;
        return true;
}

SuperUsers super_users_split(MrArena *arena, const char *list, const char *count) {
        int64_t n = 0;

        if (!list || !count || mr_parse_int(count, &n) < 0 || n <= 0)
                return (SuperUsers){list};
        for (size_t at = strlen(list); at-- > 0;)
                if (list[at] == ';' && --n == 0)
                        return (SuperUsers){mr_arena_strndup(arena, list, at), list + at + 1};
        return (SuperUsers){.temporary = list};
}

SuperUsers super_users_of(MrArena *arena, const MrTree *settings) {
        return super_users_split(arena, mr_tree_get_string(settings, SUPER_USERS_OPTION),
                                 mr_tree_get_string(settings, TEMPORARY_OPTION));
}

MrTree *super_users_set(const char *list) {
        _cleanup_free_ char *copy = mr_strdup(list);
        MrTree *set = mr_tree_new_map();

        for (char *rest = copy, *one; (one = strsep(&rest, ";"));)
                if (*one)
                        mr_tree_set(set, one, NULL);
        return set;
}

char *user_acl_words(const MrTree *entry) {
        const char *host = mr_tree_get_string(entry, "host");
        bool is_prefix = mr_streq(mr_tree_get_string(entry, "pattern"), "prefix"),
             is_anywhere = mr_streq(host, "*");

        return mr_strf("%s %s on %s %s\"%s\"%s%s", mr_tree_get_string(entry, "type"),
                       mr_tree_get_string(entry, "operation"),
                       mr_tree_get_string(entry, "resource"), is_prefix ? "prefix " : "",
                       mr_tree_get_string(entry, "name"), is_anywhere ? "" : " from ",
                       is_anywhere ? "" : host);
}

void acl_set_add(MrTree *set, MrTree *take_entry) {
        _cleanup_free_ char *words = user_acl_words(take_entry);

        mr_tree_set(set, words, take_entry);
}
