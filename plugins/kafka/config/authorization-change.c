/* Who gains or loses rights when the authorizer or its options change. */

#include "authorization.h"

#include <string.h>

#include "plugins/common/effect.h"
#include "plugins/kafka/options/authorizer.h"

#define CLASS "authorizer.class.name"
#define EVERYONE "allow.everyone.if.no.acl.found"
#define ON_ERROR "opa.authorizer.allow.on.error"
#define OTHER_RIGHTS "clients may gain rights, or be locked out"

static const struct {
        const char *key;
        Effect effect;
} switches[] = {
        {EVERYONE,
         {EFFECT_CLIENTS, WHEN_GAINS, "every client may use each topic and group without an ACL",
          "false", "true"}},
        {EVERYONE,
         {EFFECT_CLIENTS, WHEN_LOSES,
          "clients are locked out of each topic and group without an ACL", "false", "true"}},
        {ON_ERROR,
         {EFFECT_CLIENTS, WHEN_GAINS, "every client has all rights while the agent fails", "false",
          "true"}},
        {ON_ERROR,
         {EFFECT_CLIENTS, WHEN_LOSES, "clients are locked out while the agent fails", "false",
          "true"}},
};

/* These choose who decides. Their values are not shown, because a URL may have a password. */
static const char *const sources[] = {
        "opa.authorizer.url",
        "strimzi.authorization.client.id",
        "strimzi.authorization.delegate.to.kafka.acl",
        "strimzi.authorization.token.endpoint.uri",
};

bool authorization_has_option(const char *key) {
        return mr_streq(key, EVERYONE) || mr_streq(key, ON_ERROR);
}

/* Names those of `list` that `others` lacks, except millrace's own. */
static void state_super_users(const KafkaCluster *cluster, const char *list, const char *others,
                              const char *what) {
        MrArena *arena = cluster->arena;
        const char *known = mr_arena_strf(arena, ";%s;", others ?: "");

        for (char *rest = mr_arena_strdup(arena, list ?: ""); rest;) {
                const char *name = strsep(&rest, ";");
                if (*name && !mr_ends_with(name, ",O=" CLUSTER_ORGANIZATION) &&
                    !strstr(known, mr_arena_strf(arena, ";%s;", name)))
                        effect_line(cluster->parts, EFFECT_CLIENTS,
                                    mr_arena_strf(arena, "%s %s", name, what));
        }
}

static void state_options(const KafkaCluster *cluster, const MrTree *old, const MrPairs *wanted) {
        /* The temporary ones have the warning AuthorizationBegins. */
        const char *from = mr_parts_literal(cluster->parts,
                                            super_users_of(cluster->arena, old).lasting),
                   *to = super_users_split(cluster->arena, mr_pairs_get(wanted, SUPER_USERS_OPTION),
                                           mr_pairs_get(wanted, TEMPORARY_OPTION))
                                 .lasting;

        if (!mr_streq(from, to)) {
                state_super_users(
                        cluster, to, from,
                        "becomes a super user, and may read, write and delete all topics");
                state_super_users(cluster, from, to,
                                  "is no longer a super user, and may be locked out");
        }
        for (size_t i = 0; i < MR_ELEMENTS(switches); i++)
                effect_state(cluster->parts, &switches[i].effect, switches[i].key,
                             mr_tree_get_string(old, switches[i].key),
                             mr_streq(switches[i].key, EVERYONE) &&
                                             mr_pairs_get(wanted, TEMPORARY_EVERYONE_OPTION)
                                     ? NULL
                                     : mr_pairs_get(wanted, switches[i].key));
        for (size_t i = 0; i < MR_ELEMENTS(sources); i++)
                if (!mr_streq(mr_tree_get_string(old, sources[i]),
                              mr_pairs_get(wanted, sources[i])))
                        effect_line(cluster->parts, EFFECT_CLIENTS,
                                    mr_arena_strf(cluster->arena, "%s changes: " OTHER_RIGHTS,
                                                  sources[i]));
}

void authorization_state_changes(const KafkaCluster *cluster, const MrTree *old,
                                 const MrPairs *wanted) {
        static const Effect other_class = {EFFECT_CLIENTS, .what = OTHER_RIGHTS};
        const Authorization *asked = cluster->spec->kafka->authorization;
        const char *from = mr_tree_get_string(old, CLASS), *to = mr_pairs_get(wanted, CLASS);
        /* The first ACLs have the warning AuthorizationBegins, and a migration keeps them. */
        bool is_covered =
                from ? cluster->migration.is_active : asked && asked->type == AUTHORIZATION_SIMPLE;

        if (from && !to)
                effect_line(cluster->parts, EFFECT_CLIENTS,
                            "without spec.kafka.authorization, every client that can connect "
                            "may read, write and delete all topics");
        else if (!is_covered)
                effect_state(cluster->parts, &other_class, "the authorizer", from, to);
        if (from && to)
                state_options(cluster, old, wanted);
}
