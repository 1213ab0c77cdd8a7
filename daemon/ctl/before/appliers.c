/* The edits of an applier whose path may hold our resources. */

#include <string.h>

#include "internal/assumed.h"
#include "io/appliers.h"
#include "private.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

#define CHECK "check by hand what it would apply"
/* With these, the cluster gets other resources than the files show. */
#define REWRITING "components|helm|namePrefix|nameSuffix|patches|plugin"

static char *key_of(const MrTree *entry) {
        const MrTree *tree = mr_tree_get(entry, "tree"), *metadata = mr_tree_get(tree, "metadata");

        return mr_strf("%s/%.253s/%.253s", mr_tree_get_string(tree, "kind"),
                       mr_tree_get_string(metadata, "namespace") ?: "default",
                       mr_tree_get_string(metadata, "name") ?: "?");
}

static void add_repeated(const MrTree *list, MrTree *repeated) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                _cleanup_free_ char *key = key_of(mr_tree_at(list, i));
                mr_tree_set(mr_tree_get(seen, key) ? repeated : seen, key, NULL);
        }
}

/* Each cluster may have an applier of the same name. Their files then tell them apart. */
MrTree *appliers_of(const Documents *documents, const Documents *other) {
        _cleanup_(mr_tree_freep) MrTree *repeated = mr_tree_new_map();
        const size_t n = folders_common_length(&documents->folders);
        MrTree *all = mr_tree_new_map();

        add_repeated(documents->appliers, repeated);
        add_repeated(other->appliers, repeated);
        for (size_t i = 0; i < mr_tree_size(documents->appliers); i++) {
                const MrTree *entry = mr_tree_at(documents->appliers, i);
                _cleanup_free_ char *key = key_of(entry),
                                    *file = folders_resolve(".",
                                                            mr_tree_get_string(entry, "source"));
                const bool is_named = n > 0 && n < strlen(file) && file[n] == '/';
                _cleanup_free_ char *whole = mr_tree_get(repeated, key) && is_named
                                                     ? mr_strf("%s in %s", key, file + n + 1)
                                             : mr_tree_get(all, key) ? mr_strf("%s (%zu)", key, i)
                                                                     : mr_strdup(key);
                if (applier_is(mr_tree_get(entry, "tree")))
                        mr_tree_set(all, whole, mr_tree_copy(entry));
        }
        return all;
}

/* Another repository, branch or filter has other files. */
static void add_source(const Survey *survey, const MrTree *source, MrTree *fields) {
        const MrTree *all = survey->documents->appliers;

        for (size_t i = 0; source && i < mr_tree_size(all); i++) {
                const MrTree *tree = mr_tree_get(mr_tree_at(all, i), "tree");
                if (!mr_tree_equal(mr_tree_get(tree, "kind"), mr_tree_get(source, "kind")) ||
                    !mr_tree_equal(mr_tree_find(tree, "metadata.name", false),
                                   mr_tree_get(source, "name")))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *own = applier_source_fields(tree);
                for (size_t k = 0; k < mr_tree_size(own); k++)
                        mr_tree_append(mr_tree_need_list(fields, mr_tree_key(own, k)),
                                       mr_tree_copy(mr_tree_at(own, k)));
        }
}

/* What the kustomizations below a path do to its resources. */
static void add_overlays(const Survey *survey, const char *root, MrTree *set) {
        const MrTree *seen = mr_tree_get(survey_folder(survey, root), "seen");

        for (size_t i = 0; i < mr_tree_size(seen); i++) {
                const MrTree *folder = survey_folder(survey, mr_tree_key(seen, i));
                _cleanup_(mr_tree_freep) MrTree *fields =
                        survey_fields(folder, mr_tree_get_bool(folder, "is_overlay", false));
                char digest[MR_DIGEST_MAX];
                mr_tree_digest(fields, digest);
                if (mr_tree_size(fields) > 0 && (mr_tree_size(mr_tree_get(folder, "builds")) > 0 ||
                                                 mr_tree_get(folder, "is_used")))
                        mr_tree_set(set, digest, NULL);
        }
}

/* {fields, paths, overlays} */
static MrTree *describe(const Survey *survey, const MrTree *applier) {
        const MrTree *places = mr_tree_get(applier, "places");
        MrTree *all = mr_tree_new_map(), *fields = mr_tree_need_map(all, "fields");

        for (size_t i = 0; i < mr_tree_size(places); i++) {
                const MrTree *place = mr_tree_at(places, i), *target = mr_tree_get(place, "target"),
                             *folders = mr_tree_get(place, "folders");
                const char *path = mr_tree_get_string(target, "path");
                mr_tree_set(mr_tree_need_map(all, "paths"), path, NULL);
                if (mr_tree_get_bool(place, "unread", false))
                        mr_tree_set(mr_tree_need_map(all, "overlays"), path, NULL);
                for (size_t k = 0; k < mr_tree_size(folders); k++)
                        add_overlays(survey, mr_tree_key(folders, k),
                                     mr_tree_need_map(all, "overlays"));
                for (size_t k = 0; k < mr_tree_size(target); k++)
                        if (!mr_streq(mr_tree_key(target, k), "path"))
                                survey_add_field(survey, mr_tree_key(folders, 0),
                                                 mr_tree_key(target, k), mr_tree_at(target, k),
                                                 fields);
                add_source(survey, mr_tree_get(target, "sourceRef"), fields);
        }
        return all;
}

static bool have_same(const MrTree *a, const MrTree *b, const char *key) {
        return mr_tree_size(mr_tree_get(a, key)) + mr_tree_size(mr_tree_get(b, key)) == 0 ||
               mr_tree_equal(mr_tree_get(a, key), mr_tree_get(b, key));
}

/* A path may follow its folder. It changes nothing if it has the same overlays as before. */
static void compare_fields(const Sides *sides, const char *key) {
        _cleanup_(mr_tree_freep)
                MrTree *a = describe(&sides->old, mr_tree_get(sides->old.appliers, key)),
                       *b = describe(&sides->next, mr_tree_get(sides->next.appliers, key));
        const MrTree *old = mr_tree_get(a, "fields"), *next = mr_tree_get(b, "fields");

        for (size_t i = 0, n = mr_tree_size(old); i < n + mr_tree_size(next); i++) {
                const char *name = i < n ? mr_tree_key(old, i) : mr_tree_key(next, i - n);
                if (!have_same(old, next, name))
                        before_add(sides->report, MR_UNKNOWN, NULL,
                                   "the field %s of %s changes, but is not applied; " CHECK, name,
                                   key);
                else if (mr_matches(name, REWRITING))
                        before_add(sides->report, "warnings", NULL,
                                   "the field %s of %s is not applied", name, key);
        }
        if (!have_same(a, b, "paths") && !have_same(a, b, "overlays"))
                before_add(sides->report, MR_UNKNOWN, NULL, "the path of %s changes; " CHECK, key);
        before_note_edit(sides->report, a, b);
}

static void compare_hazards(const Sides *sides, const char *key, const MrTree *old,
                            const MrTree *next) {
        _cleanup_(mr_tree_freep) MrTree *from = applier_hazards(mr_tree_get(old, "tree")),
                                        *to = applier_hazards(mr_tree_get(next, "tree"));

        for (size_t i = 0; i < mr_tree_size(to); i++)
                if (!mr_tree_get(from, mr_tree_key(to, i)))
                        before_add(sides->report, MR_UNKNOWN, NULL,
                                   "%s gets %s, which may delete or replace resources", key,
                                   mr_tree_key(to, i));
}

static bool lacks(const MrTree *other, const MrTree *applier, const char *set, const char *key) {
        return mr_tree_get(mr_tree_get(applier, set), key) &&
               !mr_tree_get(mr_tree_get(other, set), key);
}

/* What `applier` holds and `other` does not, although that one's side has it. A resource that comes
 * or goes with its file has its own lines. NULL: nothing. */
static const char *held_only_by(const Sides *sides, const MrTree *applier, const MrTree *other,
                                const Survey *its_side, MrArena *arena) {
        const MrTree *builds = mr_tree_get(applier, "builds");
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(builds); i++) {
                const char *key = mr_tree_key(builds, i);
                if (survey_has(its_side, key) &&
                    (lacks(other, applier, "builds", key) || lacks(other, applier, "reads", key)) &&
                    !mr_tree_get(sides->dropped, key))
                        mr_tree_set(keys, key, NULL);
        }
        if (mr_tree_size(keys) > 0) {
                before_note_edit(sides->report, keys, NULL);
                return mr_names_text(arena, keys);
        }
        return mr_tree_get(applier, "unread") && !other ? "the files in its path (not read)" : NULL;
}

static void compare(const Sides *sides, const char *key) {
        const MrTree *old = mr_tree_get(sides->old.appliers, key),
                     *next = mr_tree_get(sides->next.appliers, key);
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const char *lost = held_only_by(sides, old, next, &sides->next, arena),
                   *taken = old || !mr_tree_get(next, "is_here")
                                    ? NULL
                                    : held_only_by(sides, next, NULL, &sides->old, arena);

        if (lost)
                before_add(sides->report, MR_UNKNOWN, NULL,
                           "%s no longer applies %s, which may be deleted", key, lost);
        if (taken) {
                before_add(sides->report, MR_UNKNOWN, NULL, "%s begins to apply %s; " CHECK, key,
                           taken);
                before_note_edit(sides->report, NULL, mr_tree_find(next, "tree.spec", false));
        }
        if (old && next) {
                compare_fields(sides, key);
                compare_hazards(sides, key, old, next);
        }
}

void appliers_compare(const Sides *sides) {
        const MrTree *old = sides->old.appliers, *next = sides->next.appliers;

        for (size_t i = 0; i < mr_tree_size(old); i++)
                compare(sides, mr_tree_key(old, i));
        for (size_t i = 0; i < mr_tree_size(next); i++)
                if (!mr_tree_get(old, mr_tree_key(next, i)))
                        compare(sides, mr_tree_key(next, i));
}
