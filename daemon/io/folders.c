#include "folders.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "alloc.h"
#include "base/file.h"
#include "kustomization.h"
#include "str.h"

#define SEARCH_MAX 10000

char *folders_resolve(const char *folder, const char *name) {
        _cleanup_free_ char *path = *name == '/' ? mr_strdup(name) : mr_strf("%s/%s", folder, name);

        return realpath(path, NULL) ?: TAKE(path);
}

bool folders_is_document(const char *name) {
        return mr_ends_with(name, ".yaml") || mr_ends_with(name, ".yml") ||
               mr_ends_with(name, ".json");
}

static void add_paths(const char *folder, MrTree *take_names, MrTree *set) {
        _cleanup_(mr_tree_freep) MrTree *names = take_names;

        for (size_t i = 0; i < mr_tree_size(names); i++) {
                _cleanup_free_ char *real = folders_resolve(folder, mr_tree_key(names, i));
                mr_tree_set_string(set, real, mr_tree_key(names, i));
        }
}

static void need_maps(Folders *folders) {
        if (!folders->read)
                *folders = (Folders){mr_tree_new_map(), mr_tree_new_map(), mr_tree_new_map(),
                                     mr_tree_new_map()};
}

void folders_note_file(Folders *folders, const char *path) {
        _cleanup_free_ char *real = folders_resolve(".", path);

        need_maps(folders);
        mr_tree_set_bool(folders->named, real, true);
}

bool folders_enter(Folders *folders, const char *path) {
        _cleanup_free_ char *real = folders_resolve(".", path);

        need_maps(folders);
        if (mr_tree_get(folders->read, real))
                return false;
        MrTree *folder = mr_tree_need_map(folders->read, real),
               *kustomization = kustomization_read(path);
        mr_tree_set_string(folder, "path", path);
        if (!kustomization)
                return true;
        mr_tree_set(folder, "kustomization", kustomization);
        add_paths(real, kustomization_patches(kustomization), folders->patches);
        add_paths(real, kustomization_inputs(kustomization), mr_tree_need_map(folder, "inputs"));
        return true;
}

/* Links may form cycles, so the search is bounded. At its end it assumes documents. */
static bool holds_unread(const Folders *folders, const char *path, unsigned *budget) {
        _cleanup_free_ char *real = folders_resolve(".", path);

        if (mr_tree_get(folders->read, real) || mr_tree_get(folders->named, real) ||
            mr_tree_get(folders->patches, real))
                return false;
        DIR *dir = opendir(path);
        if (!dir)
                return folders_is_document(path);
        bool has_any = --*budget == 0;
        for (const struct dirent *entry; !has_any && (entry = readdir(dir));) {
                _cleanup_free_ char *below = mr_strf("%s/%s", path, entry->d_name);
                has_any = entry->d_name[0] != '.' && holds_unread(folders, below, budget);
        }
        closedir(dir);
        return has_any;
}

bool folders_text_has_ours(const char *text) {
        return strstr(text, "kafka.strimzi.io/v") || strstr(text, "millrace.io/v1");
}

static bool file_has_ours(const char *path, bool or_appliers) {
        _cleanup_buf_ MrBuf file = {};

        if (read_file_text(path, MR_DOCUMENT_MAX, &file, NULL) < 0)
                return true;
        const char *text = mr_buf_text(&file);
        return folders_text_has_ours(text) ||
               (or_appliers &&
                (strstr(text, "kustomize.toolkit.fluxcd.io/v") || strstr(text, "argoproj.io/v")));
}

/* `seen` ends cycles, and bounds the search. At its end it assumes resources. */
static bool may_hold_ours(const char *path, bool or_appliers, MrTree *seen) {
        _cleanup_free_ char *real = realpath(path, NULL);

        if (!real || mr_tree_get(seen, real))
                return false;
        mr_tree_set(seen, real, NULL);
        DIR *dir = opendir(real);
        if (!dir)
                return errno != ENOTDIR ||
                       (folders_is_document(real) && file_has_ours(real, or_appliers));
        _cleanup_(mr_tree_freep) MrTree *kustomization = kustomization_read(real),
                                        *names = kustomization_inputs(kustomization);
        for (const struct dirent *entry; (entry = readdir(dir));)
                if (entry->d_name[0] != '.')
                        mr_tree_set(names, entry->d_name, NULL);
        closedir(dir);
        for (size_t i = 0; i < mr_tree_size(names); i++) {
                _cleanup_free_ char *below = mr_strf("%s/%s", real, mr_tree_key(names, i));
                if (mr_tree_size(seen) >= SEARCH_MAX || may_hold_ours(below, or_appliers, seen))
                        return true;
        }
        return false;
}

bool folders_may_hold_ours(const char *path) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        return may_hold_ours(path, true, seen);
}

bool folders_have_ours(const char *path) {
        _cleanup_(mr_tree_freep) MrTree *seen = mr_tree_new_map();

        return may_hold_ours(path, false, seen);
}

void folders_skip(Folders *folders, const char *path) {
        _cleanup_free_ char *real = folders_resolve(".", path);

        mr_tree_set_string(folders->skipped, real, path);
}

const char *folders_next_unread(const Folders *folders, size_t *cursor) {
        for (const char *path; (path = mr_tree_string(mr_tree_at(folders->skipped, (*cursor)++)));)
                if (holds_unread(folders, path, &(unsigned){SEARCH_MAX}))
                        return path;
        return NULL;
}

bool folders_have_patch(const Folders *folders, const char *file) {
        _cleanup_free_ char *real = folders_resolve(".", file);

        return mr_tree_get(folders->patches, real);
}

/* The nearest one always counts, so that a resource keeps its key when its file gets listed. */
void folders_kustomize(const Folders *folders, const char *file, bool is_global, MrTree *document) {
        _cleanup_free_ char *path = realpath(file, NULL), *inner = NULL;

        for (char *slash; path && (slash = strrchr(path, '/'));) {
                *slash = '\0';
                const MrTree *folder = mr_tree_get(folders->read, path),
                             *inputs = mr_tree_get(folder, "inputs");
                if (!inputs || (inner && !mr_tree_get(inputs, inner)))
                        continue;
                kustomization_apply(mr_tree_get(folder, "kustomization"), is_global, document);
                free(inner);
                inner = mr_strdup(path);
        }
}

void folders_done(Folders *folders) {
        mr_tree_free(folders->read);
        mr_tree_free(folders->named);
        mr_tree_free(folders->skipped);
        mr_tree_free(folders->patches);
}
