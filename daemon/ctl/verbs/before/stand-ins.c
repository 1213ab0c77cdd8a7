/* A template tool fills a placeholder after the review. So the review plans with a stand-in for it.
 * It then plans again with other stand-ins, to see whether the value decides a loss. */

#include <string.h>

#include "internal/assumed.h"
#include "io/placeholders.h"
#include "private.h"
#include "sdk/str.h"

/* If there are more placeholders than this, some change together. */
#define GROUPS_MAX 16

typedef struct Review {
        OfflineArgs args;
        const Documents *old, *next;
        MrTree *choices; /* as from placeholders_choose() */
        MrTree *files;
        MrTree *read;   /* as in BeforeInput */
        bool is_filled; /* as in BeforeInput */
} Review;

/* A file that is not read may also set postBuild, but then the old files show it. */
static bool has_post_build(const Documents *documents) {
        _cleanup_buf_ MrBuf text = {};

        MR_TREE_EACH (entry, documents->others)
                if (applier_is(mr_tree_get(entry, "tree")))
                        mr_json_write(entry, 0, &text);
        mr_json_write(documents->folders.read, 0, &text);
        return strstr(text.data, "postBuild");
}

/* The name of a Secret takes almost any text, so it chooses last. Without a sign of a tool that
 * fills it, a first placeholder is an error. */
static void choose(const Review *review) {
        for (int of_data = 0; of_data <= 1; of_data++) {
                placeholders_choose(review->args.registry, review->old, of_data, review->choices);
                if (mr_tree_size(review->choices) > 0 || review->is_filled)
                        placeholders_choose(review->args.registry, review->next, of_data,
                                            review->choices);
        }
}

typedef struct Walk {
        const Review *review;
        const char *key;
        MrBuf path;
} Walk;

/* A text that comes or goes is compared like any other. A number may have any effect. */
static bool differs(const Walk *walk, const MrTree *old, const MrTree *next) {
        _cleanup_(mr_tree_freep) MrTree *from = placeholders_in(old, walk->review->choices),
                                        *to = placeholders_in(next, walk->review->choices);
        const MrTree *any = old ? from : to;
        bool is_text = true;

        for (size_t i = 0; i < mr_tree_size(any); i++)
                is_text &= mr_tree_size(mr_tree_at(any, i)) == 1;
        return !mr_tree_equal(from, to) && ((old && next) || !is_text);
}

static void align(Walk *walk, MrTree *old, const MrTree *next);

/* `parent` may be NULL. */
static void align_part(Walk *walk, MrTree *parent, const char *key, MrTree *old,
                       const MrTree *next) {
        if (!differs(walk, old, next))
                return align(walk, old, next);
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_new_map();
        mr_tree_set(values, "old", mr_tree_copy(old));
        mr_tree_set(values, "new", mr_tree_copy(next));
        before_note_edit(walk->review->files, NULL, values);
        before_add(walk->review->files, MR_UNKNOWN, NULL,
                   "%s of %s changes, and a placeholder hides its value; check that by hand",
                   walk->path.data, walk->key);
        if (mr_tree_type(parent) == MR_TREE_MAP && next)
                mr_tree_set(parent, key, mr_tree_copy(next));
        else if (mr_tree_type(parent) == MR_TREE_MAP)
                mr_tree_remove(parent, key);
}

/* Where the placeholders differ, stand-ins would invent a change. So `old` gets the new value. */
static void align(Walk *walk, MrTree *old, const MrTree *next) {
        const size_t size = walk->path.size;

        for (size_t i = 0; i < mr_tree_size(next); i++) {
                const MrTree *part = mr_tree_at(next, i);
                const char *key = mr_tree_key(next, i), *name = mr_tree_get_string(part, "name");
                MrTree *former = key    ? mr_tree_get(old, key)
                                 : name ? mr_tree_element(old, "name", name)
                                        : mr_tree_at(old, i);
                walk->path.size = size;
                key ? mr_tree_path_key(&walk->path, key) : mr_tree_path_index(&walk->path, i);
                if (key || former)
                        align_part(walk, key ? old : NULL, key, former, part);
        }
        for (size_t i = mr_tree_type(old) == MR_TREE_MAP ? mr_tree_size(old) : 0; i-- > 0;) {
                _cleanup_free_ char *key = mr_strdup(mr_tree_key(old, i));
                walk->path.size = size;
                mr_tree_path_key(&walk->path, key);
                if (!mr_tree_get(next, key))
                        align_part(walk, old, key, mr_tree_at(old, i), NULL);
        }
}

static void align_all(const Review *review, MrTree *old, const MrTree *next) {
        for (size_t i = 0; i < mr_tree_size(old); i++) {
                Walk walk = {review, mr_tree_key(old, i)};
                MrTree *from = mr_tree_at(mr_tree_at(old, i), 0);
                const MrTree *to = mr_tree_at(mr_tree_get(next, walk.key), 0);
                if (to && !mr_tree_get(from, "is_data") && mr_tree_size(mr_tree_at(old, i)) == 1)
                        align(&walk, mr_tree_get(from, "tree"), mr_tree_get(to, "tree"));
                mr_buf_done(&walk.path);
        }
}

/* The placeholders of one group get their n-th stand-in. NULL if none of them has so many. */
static MrTree *values_of(const MrTree *choices, size_t group, size_t n) {
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_new_map();
        bool is_new = false;

        for (size_t i = 0; i < mr_tree_size(choices); i++) {
                const MrTree *list = mr_tree_at(choices, i),
                             *other = i % GROUPS_MAX == group ? mr_tree_at(list, n) : NULL;
                mr_tree_set(values, mr_tree_key(choices, i),
                            mr_tree_copy(other ?: mr_tree_at(list, 0)));
                is_new |= !!other;
        }
        return is_new ? TAKE(values) : NULL;
}

static MrTree *plan_of(const Review *review, const Documents *old, const Documents *next,
                       MrTree *warnings) {
        OfflineArgs args = review->args;

        args.documents = next->items;
        args.n_documents = next->n;
        return before_plan(&args,
                           &(BeforeInput){old->items, old->n, old->flaws, next->flaws,
                                          review->is_filled, review->read},
                           warnings);
}

static MrTree *plan_with(const Review *review, MrTree *const written[2], const MrTree *values,
                         MrTree *warnings) {
        _cleanup_documents_ Documents old = placeholders_fill(review->args.registry, written[0],
                                                              values),
                                      next = placeholders_fill(review->args.registry, written[1],
                                                               values);

        return plan_of(review, &old, &next, warnings);
}

static size_t count_losses(const MrTree *report) {
        return mr_tree_size(mr_tree_get(report, "losses")) +
               mr_tree_size(mr_tree_get(report, "approvals"));
}

/* An error that another value ends is the stand-in's, and not the edit's. */
static void compare_plans(const Review *review, const char *placeholder, MrTree *reports,
                          const MrTree *others) {
        for (size_t i = 0, n = mr_tree_size(reports); i < n + mr_tree_size(others); i++) {
                const char *key = mr_tree_get_string(
                        i < n ? mr_tree_at(reports, i) : mr_tree_at(others, i - n), "resource");
                MrTree *report = mr_tree_element(reports, "resource", key);
                const MrTree *other = mr_tree_element(others, "resource", key);
                const char *error = mr_tree_get_string(report, "error");
                if (error && !mr_tree_get(other, "error")) {
                        before_add(report, MR_DEPENDS, NULL, "with some values of %s: %s",
                                   placeholder, error);
                        mr_tree_remove(report, "error");
                }
                if (!mr_tree_get(other, "error") && count_losses(report) != count_losses(other))
                        before_add(report ?: review->files, MR_UNKNOWN, NULL,
                                   "the value of %s decides whether %s loses something",
                                   placeholder, key);
        }
}

static void vary(const Review *review, MrTree *const written[2], MrTree *reports) {
        for (size_t group = 0; group < GROUPS_MAX; group++)
                for (size_t n = 1;; n++) {
                        _cleanup_(mr_tree_freep) MrTree *values =
                                values_of(review->choices, group, n);
                        if (!values)
                                break;
                        _cleanup_(mr_tree_freep) MrTree *others =
                                plan_with(review, written, values, NULL);
                        compare_plans(review,
                                      mr_tree_size(review->choices) > GROUPS_MAX
                                              ? "a placeholder"
                                              : mr_tree_key(review->choices, group),
                                      reports, others);
                }
}

MrTree *stand_ins_plan(OfflineArgs args, const Documents *old, const Documents *next, MrTree *files,
                       MrTree *read, MrTree *warnings) {
        _cleanup_(mr_tree_freep) MrTree *choices = mr_tree_new_map();
        const Review review = {args, old, next, choices, files, read, has_post_build(next)};

        choose(&review);
        if (mr_tree_size(choices) == 0)
                return plan_of(&review, old, next, warnings);
        _cleanup_(mr_tree_freep) MrTree *from = placeholders_written(old),
                                        *to = placeholders_written(next),
                                        *values = values_of(choices, 0, 0);
        align_all(&review, from, to);
        MrTree *const written[] = {from, to},
                      *reports = plan_with(&review, written, values, warnings);
        vary(&review, written, reports);
        _cleanup_buf_ MrBuf used = {};
        MR_TREE_EACH (entries, to)
                if (!mr_tree_get(mr_tree_at(entries, 0), "is_data"))
                        mr_json_write(entries, 0, &used);
        for (size_t i = 0; mr_tree_size(reports) > 0 && i < mr_tree_size(values); i++) {
                const char *value = mr_tree_string(mr_tree_at(values, i));
                if (strstr(mr_buf_text(&used), mr_tree_key(values, i)))
                        before_add(files, MR_DEPENDS, NULL, "%s stands in for %s",
                                   *value ? value : "the default", mr_tree_key(values, i));
        }
        return reports;
}
