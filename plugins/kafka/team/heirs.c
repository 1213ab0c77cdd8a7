/* A team that gets a former team's names is not separated from it while the old ACLs stay. */

#include "former.h"

#include <string.h>

#include "sdk/loss.h"
#include "sdk/verdict.h"

#define ADVICE "approve their removal, which 'millctl list approvals' shows"

static bool any_begins_with(const MrStrings *names, const char *prefix) {
        for (size_t i = 0; i < names->n; i++)
                if (mr_starts_with(names->items[i], prefix))
                        return true;
        return false;
}

/* Whether a name or a prefix covers one of the team's prefixes, or of its names in `list`. */
static bool reaches(const Team *team, const MrStrings *list, const char *name, bool is_prefix) {
        return team_has(team, list, name) ||
               (is_prefix &&
                (any_begins_with(&team->prefixes, name) || any_begins_with(list, name)));
}

static bool rule_reaches(const Team *team, const MrTree *rule) {
        const char *name = mr_tree_get_string(rule, "name") ?: "";
        const MrStrings *list = team_list_for(team, mr_tree_get_string(rule, "resource"));
        const bool is_prefix = mr_streq(mr_tree_get_string(rule, "pattern"), "prefix"),
                   is_wildcard = !is_prefix && mr_streq(name, "*");

        return list && mr_streq(mr_tree_get_string(rule, "type"), "allow") &&
               reaches(team, list, is_wildcard ? "" : name, is_prefix || is_wildcard);
}

static bool acls_reach(const Team *team, const MrTree *body) {
        const MrTree *rules = mr_tree_get(body, "rules");

        for (size_t i = 0; i < mr_tree_size(rules); i++)
                if (rule_reaches(team, mr_tree_at(rules, i)))
                        return true;
        return false;
}

void former_warn_of_acls(const Former *former) {
        const MrTree *users = mr_tree_get(former->record, user_entities[OF_ACLS].key);
        const Teams *teams = former->cluster->spec->teams;
        _cleanup_(mr_tree_freep) MrTree *heirs = mr_tree_new_map(), *holders = mr_tree_new_map();
        MrArena *arena = former->cluster->arena;

        for (size_t i = 0; teams && teams->n > 0 && i < mr_tree_size(users); i++) {
                _cleanup_(mr_tree_freep) MrTree *body =
                        mr_json_parse(former_listed(former, OF_ACLS, mr_tree_key(users, i)).json);
                for (const Team *team = teams->items; team < teams->items + teams->n; team++)
                        if (acls_reach(team, body)) {
                                mr_tree_set(heirs, team->ns, NULL);
                                mr_tree_set(holders, mr_tree_key(users, i), NULL);
                        }
        }
        if (mr_tree_size(heirs) > 0)
                mr_parts_warn(former->cluster->parts, NOT_SEPARATED,
                              "users of the former team %s still have ACLs on names of %s: "
                              "%s; " ADVICE,
                              former->ns, mr_names_text(arena, heirs),
                              mr_names_text(arena, holders));
}

static bool any_reaches(const Team *team, const MrTree *set, bool are_prefixes) {
        const MrStrings *lists[] = {&team->topics, &team->groups, &team->transactional_ids};

        for (size_t i = 0; i < mr_tree_size(set); i++)
                for (size_t k = 0; k < MR_ELEMENTS(lists); k++)
                        if (reaches(team, lists[k], mr_tree_key(set, i), are_prefixes))
                                return true;
        return false;
}

void former_warn_of_names(const Former *former, const MrTree *prefixes, const MrTree *names) {
        const Teams *teams = former->cluster->spec->teams;

        for (size_t i = 0; teams && i < teams->n; i++)
                if (any_reaches(&teams->items[i], prefixes, true) ||
                    any_reaches(&teams->items[i], names, false))
                        mr_parts_caution(
                                former->cluster->parts,
                                mr_arena_strf(former->cluster->arena,
                                              "the team %s gets names on which users of the former "
                                              "team %s may still have ACLs; " ADVICE,
                                              teams->items[i].ns, former->ns));
}

static bool is_recorded(const MrTree *formers, const char *user) {
        for (size_t i = 0; i < mr_tree_size(formers); i++)
                if (mr_tree_get(mr_tree_get(mr_tree_at(formers, i), user_entities[OF_ACLS].key),
                                user))
                        return true;
        return false;
}

void former_warn_of_unrecorded(const KafkaCluster *cluster, const Team *gained,
                               const MrTree *formers) {
        const MrListing *listing = mr_facts_listing(cluster->facts);
        const MrEntityName lead = {ACL_ENTITY, PRINCIPAL_PREFIX};
        _cleanup_(mr_tree_freep) MrTree *holders = mr_tree_new_map();
        MrListed one;

        for (size_t at = 0; listing && listing->next(listing->source, lead, &at, &one);) {
                const char *user = one.name + strlen(lead.name);
                if (one.ns || former_spares(cluster, user) || is_recorded(formers, user))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body = mr_json_parse(one.json);
                if (acls_reach(gained, body))
                        mr_tree_set(holders, user, NULL);
        }
        if (mr_tree_size(holders) > 0)
                mr_parts_caution(cluster->parts,
                                 mr_arena_strf(cluster->arena,
                                               "the team %s gets names on which users without a "
                                               "KafkaUser have ACLs: %s; if a "
                                               "former team has left them, run 'millctl kafka acls "
                                               "remove' and 'millctl kafka users delete'",
                                               gained->ns, mr_names_text(cluster->arena, holders)));
}
