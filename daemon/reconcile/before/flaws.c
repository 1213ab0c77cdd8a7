/* Resources that the reader refuses. Another operator or a template may still have made them run,
 * so they are neither absent nor a base for a comparison. */

#include <string.h>

#include "model/unfilled.h"
#include "private.h"
#include "str.h"

#define PATHS_MAX 5

/* All documents of one side that have the same key. */
typedef struct Versions {
        const Document *valid;
        const MrTree *flawed;
} Versions;

static const MrTree *tree_at(Versions side, size_t i) {
        if (side.valid && i == 0)
                return side.valid->tree;
        return mr_tree_get(mr_tree_at(side.flawed, i - !!side.valid), "tree");
}

/* Counts each content, because the order of duplicates changes with the names of their files. */
static MrTree *contents_of(Versions side) {
        MrTree *counts = mr_tree_new_map();

        for (size_t i = 0; tree_at(side, i); i++) {
                char digest[MR_DIGEST_MAX];
                mr_tree_digest(tree_at(side, i), digest);
                mr_tree_set_int(counts, digest, mr_tree_get_int(counts, digest, 0) + 1);
        }
        return counts;
}

/* No API server takes such a name. One with other characters, or __NAME__, may be a placeholder. */
static bool never_existed(Versions side) {
        const MrTree *tree = tree_at(side, 0);
        const char *name = mr_tree_find_string(tree, "metadata.name");

        if (mr_tree_type(tree) < MR_TREE_LIST && !tree_at(side, 1))
                return true;
        return name && !mr_is_object_name(name) && mr_matches(name, "[A-Za-z0-9_. -]+") &&
               !mr_matches(name, ".*__[A-Z_]+__.*");
}

/* The correction of one flaw may reveal the next, which is not the fault of the edit. */
static bool is_inherited(Versions old, const MrTree *tree, const char *path) {
        if (!old.flawed || never_existed(old))
                return false;
        MR_TREE_EACH (one, old.flawed)
                if (mr_tree_element(mr_tree_get(one, "errors"), "path", path) ||
                    (*path && mr_tree_equal(mr_tree_find(mr_tree_get(one, "tree"), path, false),
                                            mr_tree_find(tree, path, false))))
                        return true;
        return false;
}

/* One warning stands for the flaws that the edit has not made. `old` is NULL if it made none. */
static void add_flaws(const Versions *old, const MrTree *flawed, MrTree *report) {
        _cleanup_buf_ MrBuf made = {};

        for (size_t i = 0; i < mr_tree_size(flawed); i++) {
                const MrTree *one = mr_tree_at(flawed, i), *errors = mr_tree_get(one, "errors");
                for (size_t k = 0; k < mr_tree_size(errors); k++) {
                        const char *text = mr_tree_get_string(mr_tree_at(errors, k), "text"),
                                   *path = mr_tree_get_string(mr_tree_at(errors, k), "path");
                        /* A Secret whose values a tool fills is like one that the files only name.
                         */
                        const bool is_filled =
                                mr_tree_get(one, "is_data") && mr_starts_with(path, "data") &&
                                document_has_placeholder(
                                        mr_tree_find(mr_tree_get(one, "tree"), path, false));
                        if (old && !is_filled &&
                            !is_inherited(*old, mr_tree_get(one, "tree"), path))
                                mr_buf_printf(&made, "%s%s", made.size > 0 ? "\n" : "", text);
                        else if (!mr_tree_get(report, "warnings"))
                                before_add(report, "warnings", NULL, NOT_COMPARED "%s", text);
                }
        }
        mr_tree_set_string(report, "error", made.data);
}

typedef struct Paths {
        MrBuf text;
        size_t n;
} Paths;

/* `text` stands for the value of a repeated key; see io/flaws.h. */
static void add_path(const char *path, const MrTree *a _unused_, const MrTree *b _unused_,
                     void *userdata) {
        Paths *paths = userdata;

        if (!mr_streq(path, "text") && paths->n++ <= PATHS_MAX)
                mr_buf_printf(&paths->text, "%s%s", paths->n > 1 ? ", " : ": ",
                              paths->n > PATHS_MAX ? "and more" : path);
}

/* The next of the duplicates of one side that the other side lacks. */
static const MrTree *next_edited(Versions side, MrTree *others, size_t *cursor) {
        for (const MrTree *tree; (tree = tree_at(side, (*cursor)++));) {
                char digest[MR_DIGEST_MAX];
                mr_tree_digest(tree, digest);
                const int64_t n = mr_tree_get_int(others, digest, 0);
                if (n == 0)
                        return tree;
                mr_tree_set_int(others, digest, n - 1);
        }
        return NULL;
}

static void add_edit(Versions old, Versions next, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *from = contents_of(old), *to = contents_of(next);
        Paths paths = {};

        for (size_t i = 0, k = 0;;) {
                const MrTree *a = next_edited(old, to, &i), *b = next_edited(next, from, &k);
                if (!a && !b)
                        break;
                before_note_edit(report, a, b);
                /* The duplicate that stays takes the place of a removed one. */
                if (a && tree_at(next, 0))
                        mr_tree_diff(a, b ?: tree_at(next, 0), add_path, &paths);
        }
        before_add(report, MR_UNKNOWN, NULL,
                   "its old version has a flaw but may be in use, so check this %s by hand%s",
                   tree_at(next, 0) ? "edit" : "deletion", mr_buf_text(&paths.text));
        mr_buf_done(&paths.text);
}

static const MrKind *kind_of(const World *world, const char *key) {
        _cleanup_free_ char *name = mr_strndup(key, strcspn(key, "/"));

        return registry_find(world->args->registry, name);
}

static void put_flawed(const World *world, const MrTree *flaws, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(flaws); i++) {
                const MrKind *kind = kind_of(world, mr_tree_key(flaws, i));
                if (!kind || !kind->is_data)
                        mr_json_write(mr_tree_at(flaws, i), 0, out);
        }
}

/* The resources that can use a Secret or a ConfigMap, as one text. */
static void put_users(const World *world, const BeforeInput *input, MrBuf *out) {
        for (const Item *item = world->items; item < world->items + world->n; item++)
                for (size_t i = 0; i < 2 && !item->any->kind->is_data; i++)
                        if (i == 0 ? item->old : item->next)
                                mr_json_write((i == 0 ? item->old : item->next)->tree, 0, out);
        put_flawed(world, input->old_flaws, out);
        put_flawed(world, input->flaws, out);
}

/* A folder also holds the Secrets and ConfigMaps of other programs. Ours are named by a resource,
 * or are named after one, as a CA is. */
static bool is_foreign_data(const World *world, const char *key, const char *users) {
        const char *name = strrchr(key, '/') + 1;

        if (!kind_of(world, key) || !kind_of(world, key)->is_data || strstr(users, name))
                return false;
        for (const char *dash = name; (dash = strchr(dash, '-')); dash++) {
                _cleanup_free_ char *owner =
                        mr_strf("\"name\":\"%.*s\"", (int) (dash - name), name);
                if (strstr(users, owner))
                        return false;
        }
        return true;
}

/* One file for each environment is a common cause of duplicates, and no mistake. */
static void advise_on_duplicates(Versions side, MrTree *report) {
        const char *first = side.valid ? side.valid->source : NULL,
                   *second = mr_tree_get_string(mr_tree_at(side.flawed, 0), "source");

        if (first && second && !mr_streq(first, second))
                before_add(report, MR_DEPENDS, NULL,
                           "if its files are for different clusters or namespaces, review each "
                           "by itself");
}

/* A cluster cannot be compared without one of its pools. */
static void note_members(const World *world, const char *key, Versions side) {
        _cleanup_free_ char *copy = mr_strdup(key);
        char *ns, *name;
        const MrKind *kind = mr_resource_key_split(copy, &ns, &name)
                                     ? registry_find(world->args->registry, copy)
                                     : NULL;

        for (size_t i = 0; kind && kind->owner_kind && !kind->is_task && tree_at(side, i); i++) {
                const MrTree *labels = mr_tree_find(tree_at(side, i), "metadata.labels", false);
                _cleanup_free_ char *cluster = mr_resource_key(
                        kind->owner_kind, ns, mr_tree_get_string(labels, kind->owner_label) ?: "");
                if (!never_existed(side))
                        mr_tree_set_string(world->partial, cluster, key);
        }
}

static void judge(const World *world, const char *key, Versions old, Versions next,
                  const char *users) {
        _cleanup_(mr_tree_freep) MrTree *from = contents_of(old), *to = contents_of(next);
        MrTree *report = mr_tree_set(world->flawed, key, mr_tree_new_map());

        mr_tree_set_string(report, "action",
                           !tree_at(old, 0)   ? "create"
                           : tree_at(next, 0) ? "update"
                                              : "delete");
        note_members(world, key, old);
        note_members(world, key, next);
        if (mr_tree_equal(from, to))
                return add_flaws(NULL, next.flawed, report);
        /* Nothing runs with this flaw, so an edit that keeps it has nothing to compare. */
        if (!old.valid && mend_could_not_run(old.flawed) && next.flawed &&
            !is_foreign_data(world, key, users))
                return add_flaws(&(Versions){}, next.flawed, report);
        add_flaws(&old, next.flawed, report);
        advise_on_duplicates(next, report);
        if (!old.flawed || never_existed(old))
                return;
        if (next.flawed || !tree_at(old, 1))
                add_flaws(NULL, old.flawed, report);
        if (!is_foreign_data(world, key, users))
                add_edit(old, next, report);
}

void flaws_judge(const World *world, const BeforeInput *input) {
        const size_t n = mr_tree_size(input->old_flaws);
        _cleanup_buf_ MrBuf users = {};

        if (n > 0)
                put_users(world, input, &users);
        for (size_t i = 0; i < n + mr_tree_size(input->flaws); i++) {
                const char *key =
                        i < n ? mr_tree_key(input->old_flaws, i) : mr_tree_key(input->flaws, i - n);
                const Item *item = before_world_get(world, key) ?: &(Item){};
                if (!mr_tree_get(world->flawed, key) && !item->corrected)
                        judge(world, key, (Versions){item->old, mr_tree_get(input->old_flaws, key)},
                              (Versions){item->next, mr_tree_get(input->flaws, key)},
                              mr_buf_text(&users));
        }
}
