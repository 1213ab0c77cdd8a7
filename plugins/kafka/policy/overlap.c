/* Each name has at most one team. Kafka refuses the topic a_b beside a.b, so one team could block
 * another's names unless '.' and '_' count as the same. */

#include "team.h"

#include <stdlib.h>
#include <string.h>

typedef struct Name {
        const char *folded, *written, *rule;
        const Team *team;
} Name;

typedef struct Names {
        Name *items;
        size_t n, allocated;
} Names;

static bool is_prefix(const Name *name) {
        return mr_streq(name->rule, "prefixes");
}

static void add(Names *names, const Team *team, const char *rule, const MrStrings *list,
                MrArena *arena) {
        for (size_t i = 0; i < list->n; i++) {
                char *folded = mr_arena_strdup(arena, list->items[i]);
                for (char *c = folded; (c = strchr(c, '_'));)
                        *c = '.';
                MR_GROW(names->items, names->n, names->allocated);
                names->items[names->n++] = (Name){folded, list->items[i], rule, team};
        }
}

/* A prefix comes right before all that it covers. */
static int compare(const void *first, const void *second) {
        const Name *a = first, *b = second;

        return strcmp(a->folded, b->folded)
                       ?: is_prefix(b) - is_prefix(a)
                       ?: strcmp(a->rule, b->rule) ?: strcmp(a->team->ns, b->team->ns);
}

static bool covers(const Name *a, const Name *b) {
        return is_prefix(a) ? mr_starts_with(b->folded, a->folded)
                            : mr_streq(a->folded, b->folded) && mr_streq(a->rule, b->rule);
}

/* A topic that two of a team's names cover would count twice. */
static void drop_repeats(Team *team, MrArena *arena) {
        MrStrings *lists[] = {&team->prefixes, &team->topics};

        for (size_t k = 0; k < MR_ELEMENTS(lists); k++) {
                const MrStrings written = *lists[k];
                if (written.n > 0)
                        qsort(written.items, written.n, sizeof(char *), mr_compare_strings);
                *lists[k] = (MrStrings){};
                for (size_t i = 0; i < written.n; i++)
                        if (!team_has(team, lists[k], written.items[i]))
                                mr_strings_add(arena, lists[k], written.items[i]);
        }
}

int teams_separate(Teams *teams, MrArena *arena, MrError *err) {
        Names names = {};
        int r = 0;

        for (size_t i = 0; i < teams->n; i++) {
                Team *team = &teams->items[i];
                drop_repeats(team, arena);
                for (size_t k = 0; k < team->users.n; k++)
                        team->users.items[k] = team_bare_name(team->users.items[k]);
                add(&names, team, "prefixes", &team->prefixes, arena);
                add(&names, team, "topics", &team->topics, arena);
                add(&names, team, "users", &team->users, arena);
                add(&names, team, "groups", &team->groups, arena);
                add(&names, team, "transactionalIds", &team->transactional_ids, arena);
        }
        if (names.n > 0)
                qsort(names.items, names.n, sizeof(Name), compare);
        for (size_t i = 1, first = 0; i < names.n; i++) {
                const Name *a = &names.items[first], *b = &names.items[i];
                MrError one = {};
                if (!covers(a, b))
                        first = i;
                else if (a->team != b->team)
                        r = mr_fail(&one, MR_INVALID,
                                    mr_arena_strf(arena, "%s.%s", b->team->ns, b->rule),
                                    "\"%.80s\" overlaps \"%.80s\" of the team %s; give it to one "
                                    "team, and share topics with reads",
                                    b->written, a->written, a->team->ns);
                mr_error_add(err, &one);
        }
        free(names.items);
        return r;
}
