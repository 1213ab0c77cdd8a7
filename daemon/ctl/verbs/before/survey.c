/* The two sides of a review, and their paths. */

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "private.h"

char *path_folder(const char *path) {
        return mr_strndup(path, (size_t) ((strrchr(path, '/') ?: path) - path));
}

char *tree_json(const MrTree *tree) {
        MrBuf text = {};

        mr_json_write(tree, 0, &text);
        return mr_buf_take(&text);
}

bool set_add(MrTree *set, char *take_key) {
        _cleanup_free_ char *key = take_key;

        return !mr_tree_get(set, key) && mr_tree_set(set, key, NULL);
}

static const char *below(const char *path, const char *folder) {
        return mr_streq(path, folder) || mr_below(path, folder) ? path + strlen(folder) : NULL;
}

const char *survey_path(const Survey *survey, const char *real) {
        return mr_tree_size(survey->documents->folders.read) > 0 ? below(real, survey->top) : NULL;
}

const char *survey_resolve(const Survey *survey, const char *folder, const char *name) {
        if (!folder || !*name || strchr(name, '\n'))
                return NULL;
        _cleanup_free_ char *start = mr_strf("%s%s", survey->top, folder),
                            *real = folders_resolve(start, name);
        const char *path = survey_path(survey, real);

        return path && mr_tree_get(survey->files, path)
                       ? mr_tree_key(survey->files, mr_tree_place(survey->files, path))
                       : NULL;
}

const MrTree *survey_kustomization(const Survey *survey, const char *folder) {
        _cleanup_free_ char *real = mr_strf("%s%s", survey->top, folder);

        return mr_tree_get(mr_tree_get(survey->documents->folders.read, real), "kustomization");
}

MrTree *survey_read(const Survey *survey, const char *path) {
        _cleanup_free_ char *real = mr_strf("%s%s", survey->top, path);
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;
        _cleanup_buf_ MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        if (read_file_text(real, MR_DOCUMENT_MAX, &text, NULL) < 0)
                return mr_tree_copy(mr_tree_get(survey->files, path));
        if (folders_is_document(path) &&
            mr_yaml_read(mr_buf_text(&text), text.size, NULL, &documents, NULL, NULL) >= 0)
                return TAKE(documents);
        mr_digest(mr_buf_text(&text), text.size, digest);
        return mr_tree_new_string(digest);
}

/* In a glob of Argo CD, * may also match a slash, and "**" with its slash may match nothing. */
static void add_matches(const Survey *survey, const char *glob, MrTree *found) {
        _cleanup_buf_ MrBuf pattern = {};

        if (!strpbrk(glob, "*?[")) {
                if (mr_tree_get(survey->files, glob))
                        mr_tree_set(found, glob, NULL);
                return;
        }
        for (; *glob; glob += mr_starts_with(glob, "**/") ? 3 : 1)
                mr_buf_putc(&pattern, *glob);
        for (size_t i = 0; i < mr_tree_size(survey->files); i++)
                if (fnmatch(pattern.data, mr_tree_key(survey->files, i), 0) == 0)
                        mr_tree_set(found, mr_tree_key(survey->files, i), NULL);
}

/* Returns whether the glob may mean a folder above the top. */
static bool locate_from(const Survey *survey, const char *top, const char *file, const char *glob,
                        MrTree *found) {
        _cleanup_free_ char *root = mr_strf("%s%s", top, file ?: "/");
        bool is_above = false;

        for (char *slash; (slash = strrchr(root, '/'));) {
                *slash = '\0';
                _cleanup_free_ char *whole = mr_strf("%s/%s", root, glob);
                if (below(whole, top))
                        add_matches(survey, whole + strlen(top), found);
                else
                        is_above |= fnmatch(whole, top, FNM_LEADING_DIR) == 0;
        }
        return is_above;
}

/* The command does not say where the repository begins, so each folder above the file may be its
 * root. One side may be a copy under another name, so the names of both tops count for each. A copy
 * of a subfolder lacks the start of the glob. */
void survey_locate(const Survey *survey, const char *file, const char *glob, MrTree *found) {
        if (mr_tree_size(survey->files) == 0)
                return;
        const bool is_above = locate_from(survey, survey->top, file, glob, found),
                   is_above_other = locate_from(survey, survey->other_top, file, glob, found);

        if (!*glob || (mr_tree_size(found) == 0 && (is_above || is_above_other)))
                mr_tree_set(found, "", NULL);
        _cleanup_free_ char *start = mr_strndup(glob, strcspn(glob, "/"));
        if (survey_resolve(survey, "", start))
                return;
        while (mr_tree_size(found) == 0 && (glob = strchr(glob, '/')))
                add_matches(survey, glob++, found);
}

/* How many folders above its first one a side has its common folder. */
static size_t count_levels(const MrTree *read) {
        _cleanup_free_ char *top = mr_strdup(mr_tree_key(read, 0) ?: "");
        size_t n = 0;

        for (size_t i = 1; i < mr_tree_size(read); i++)
                for (; *top && !below(mr_tree_key(read, i), top); n++)
                        *strrchr(top, '/') = '\0';
        return n;
}

static Survey survey_of(const Registry *registry, const Documents *documents, size_t levels) {
        char *top = mr_strdup(mr_tree_key(documents->folders.read, 0) ?: "");

        for (; *top && levels > 0; levels--)
                *strrchr(top, '/') = '\0';
        return (Survey){.registry = registry,
                        .documents = documents,
                        .top = top,
                        .files = mr_tree_new_map(),
                        .objects = mr_tree_new_map(),
                        .listers = mr_tree_new_map(),
                        .named = mr_tree_new_map(),
                        .targets = mr_tree_new_map(),
                        .covers = mr_tree_new_map(),
                        .steps = mr_tree_new_map()};
}

static void fill(Survey *survey, const Survey *other) {
        survey->other_top = other->top;
        files_list(survey);
        objects_list(survey, other->documents);
        routes_index(survey);
}

/* A side that names only one folder takes its top as far above that as the other side does. */
void survey_make(const Registry *registry, const Documents *old, const Documents *next,
                 Sides *ret) {
        const size_t from = count_levels(old->folders.read), to = count_levels(next->folders.read);

        *ret = (Sides){.old = survey_of(registry, old, from ?: to),
                       .next = survey_of(registry, next, to ?: from),
                       .subjects = mr_tree_new_map(),
                       .names = mr_tree_new_map(),
                       .clusters = mr_tree_new_map(),
                       .compared = mr_tree_new_map(),
                       .lines = mr_tree_new_map()};
        fill(&ret->old, &ret->next);
        fill(&ret->next, &ret->old);
}

static void survey_done(Survey *survey) {
        free(survey->top);
        mr_tree_free(survey->files);
        mr_tree_free(survey->objects);
        mr_tree_free(survey->listers);
        mr_tree_free(survey->named);
        mr_tree_free(survey->targets);
        mr_tree_free(survey->covers);
        mr_tree_free(survey->steps);
}

void sides_done(Sides *sides) {
        survey_done(&sides->old);
        survey_done(&sides->next);
        mr_tree_free(sides->subjects);
        mr_tree_free(sides->names);
        mr_tree_free(sides->clusters);
        mr_tree_free(sides->compared);
        mr_tree_free(sides->lines);
        mr_buf_done(&sides->old_text);
        mr_buf_done(&sides->next_text);
        mr_buf_done(&sides->selectors);
}
