/* What a refused topic or user could own once it is corrected. Its spec is not decoded, so every
 * name in it counts. */

#include "plugins/kafka/policy/team.h"

#include "plugins/kafka/topic/topic.h"
#include "plugins/kafka/user/user.h"
#include "usage.h"

typedef struct Refused {
        const MrResource *tenant;
        const Team *team; /* NULL: it may have any name */
        MrArena *arena;
        MrTree *names;
} Refused;

/* A name without quotes may have become a number. */
static const char *text_at(const Refused *refused, const char *path) {
        _cleanup_buf_ MrBuf text = {};

        return mr_tree_text(mr_tree_find(refused->tenant->tree, path, false), &text)
                       ? mr_arena_strdup(refused->arena, mr_buf_text(&text))
                       : NULL;
}

static void add(const Refused *refused, const char *kind, const char *prefix, const char *name) {
        if (name)
                mr_tree_set(refused->names,
                            mr_arena_strf(refused->arena, "%s/%s%s", kind, prefix, name), NULL);
}

static void add_user(const Refused *refused, const char *name) {
        add(refused, ACL_ENTITY, PRINCIPAL_PREFIX, name);
        add(refused, PASSWORD_ENTITY, "", name);
        add(refused, QUOTA_ENTITY, "", name);
}

static void add_users(const Refused *refused) {
        const char *own = refused->tenant->name,
                   *asked[] = {own, mr_arena_strf(refused->arena, "CN=%s", own),
                               text_at(refused, "metadata.annotations[\"millrace.io/username\"]")};

        for (size_t i = 0; i < MR_ELEMENTS(asked); i++)
                if (asked[i] && (!refused->team || team_has_user(refused->team, asked[i])))
                        add_user(refused, asked[i]);
        add_user(refused, text_at(refused, "status.username"));
        add(refused, ACL_ENTITY, "", text_at(refused, "status.manages.acls"));
        add(refused, PASSWORD_ENTITY, "", text_at(refused, "status.manages.scram"));
        add(refused, QUOTA_ENTITY, "", text_at(refused, "status.manages.quotas"));
}

static void add_topics(const Refused *refused) {
        const char *asked[] = {refused->tenant->name, text_at(refused, "spec.topicName")};
        const Team *team = refused->team;

        for (size_t i = 0; i < MR_ELEMENTS(asked); i++)
                if (asked[i] && (!team || team_has(team, &team->topics, asked[i])))
                        add(refused, TOPIC_ENTITY, "", asked[i]);
        add(refused, TOPIC_ENTITY, "", text_at(refused, "status.topicName"));
}

/* Unreadable rules do not tell a team's names. */
void team_could_own(const Team *team, const MrResource *tenant, MrTree *names) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Refused refused = {
                tenant, team && team->frozen && team != &team_removed ? NULL : team, arena, names};

        if (tenant->kind == &topic_kind)
                add_topics(&refused);
        else if (tenant->kind == &user_kind)
                add_users(&refused);
}
