/* The files that have no objects. A tool may still read one, as Flux reads .sourceignore. */

#include <dirent.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "internal/assumed.h"
#include "io/kustomization.h"
#include "private.h"

#define PROSE                                                                                      \
        ".*\\.(adoc|docx|drawio|excalidraw|gif|html|jpe?g|markdown|md|mdx|pdf|png|pptx|puml|rst|"  \
        "svg|txt|webp|example|sample|crt|pem)|(AUTHORS|CHANGELOG|CODEOWNERS|COPYING|LICENSE|"      \
        "NOTICE|"                                                                                  \
        "OWNERS|README)[A-Z_]*"
/* The settings of editors, checkers and other tools that apply nothing. */
#define SETTINGS                                                                                   \
        "\\.(DS_Store|dockerignore|editorconfig|gitignore|gitkeep|keep|sops\\.yaml|tool-versions)" \
        "|"                                                                                        \
        "\\.?(gitleaks|kube-linter|markdownlint|mise|mkdocs|pre-commit|prettier|renovate|"         \
        "yamllint).*|"                                                                             \
        "(docker-)?compose.*\\.ya?ml|(Container|Docker)file.*"
#define SCRIPT ".*\\.(bash|bat|ps1|py|sh)|[Jj]ustfile|Makefile|Taskfile\\.ya?ml"
#define DELETES                                                                                    \
        ".*(--prune|--force|\\b(argocd|flux|helm|helmfile|kapp|kubectl|kustomize|millctl|oc) "     \
        "(.* )?(app|bootstrap|delete|deploy|destroy|edit|patch|replace|sync|uninstall|upgrade))"   \
        "([ =].*)?"
#define VALUES ".*values.*\\.ya?ml"

/* Whether a text has a field `path` that may lead to our resources. */
static bool has_path_to_ours(const Survey *survey, const char *text, bool is_applier) {
        _cleanup_(mr_tree_freep) MrTree *found = mr_tree_new_map();

        while ((text = strstr(text, "path"))) {
                text += strlen("path");
                if (text[*text == '"'] != ':')
                        continue;
                text += strspn(text, "\"': ");
                text += mr_starts_with(text, "./") ? 2 : 0;
                _cleanup_free_ char *path = mr_strndup(text, strcspn(text, "\"', \r\n"));
                if (is_applier && strpbrk(path, "{<$"))
                        return true;
                if (*path && !strpbrk(path, "*?["))
                        survey_locate(survey, NULL, path, found);
        }
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                _cleanup_free_ char *real = mr_strf("%s%s", survey->top, mr_tree_key(found, i));
                if (folders_may_hold_ours(real))
                        return true;
        }
        return false;
}

/* The values of a chart may describe Applications without their apiVersion. */
static bool text_has_ours(const Survey *survey, const char *text) {
        const bool is_applier =
                strstr(text, "argoproj.io/v") || strstr(text, ".toolkit.fluxcd.io/v");

        return folders_text_has_ours(text) || (is_applier && objects_is_hint(text)) ||
               ((is_applier || strstr(text, "repoURL")) &&
                has_path_to_ours(survey, text, is_applier));
}

bool files_tree_has_ours(const Survey *survey, const MrTree *tree) {
        _cleanup_free_ char *text = tree_json(tree);

        return text_has_ours(survey, text);
}

static const char *name_of(const char *path) {
        return strrchr(path, '/') + 1;
}

/* Keeps the commands that may delete something, with their further lines, and the variables. A
 * script without such a command becomes empty. */
static void keep_deletions(MrBuf *text) {
        _cleanup_free_ char *script = mr_strdup(mr_buf_text(text));
        bool deletes = false;

        for (char *at = script; (at = strstr(at, "\\\n"));)
                at[0] = at[1] = ' ';
        text->size = 0;
        for (char *rest = script, *line; (line = strsep(&rest, "\n"));) {
                const bool is_deletion =
                        line[strspn(line, " \t")] != '#' && mr_matches(line, DELETES);
                if (is_deletion || strchr(line, '=') || strstr(line, "cd ") || strstr(line, "for "))
                        mr_buf_printf(text, "%s\n", line);
                deletes |= is_deletion;
        }
        text->size *= deletes;
}

static void drop_harmless_lines(MrBuf *text) {
        _cleanup_free_ char *all = mr_strdup(mr_buf_text(text));

        text->size = 0;
        for (char *rest = all, *line; (line = strsep(&rest, "\n"));)
                if (!applier_line_is_harmless(line))
                        mr_buf_printf(text, "%s\n", line);
}

/* A chart may take another one from a folder. */
static bool includes_ours(const char *real, const char *text) {
        _cleanup_free_ char *folder = path_folder(real);

        while (mr_streq(name_of(real), "Chart.yaml") && (text = strstr(text, "file://"))) {
                text += strlen("file://");
                _cleanup_free_ char *name = mr_strndup(text, strcspn(text, "\"' ,}\n")),
                                    *path = folders_resolve(folder, name);
                if (folders_have_ours(path))
                        return true;
        }
        return false;
}

/* Line ends are no edit. A file that is too large to read is known by its size. */
static void describe(const Survey *survey, const char *real, const struct stat *st, MrTree *entry) {
        _cleanup_buf_ MrBuf text = {};
        char digest[MR_DIGEST_MAX], target[PATH_MAX] = "";
        size_t n = 0;

        if (S_ISLNK(st->st_mode) && readlink(real, target, sizeof(target) - 1) > 0) {
                mr_tree_set_bool(entry, "is_link", true);
                mr_buf_puts(&text, target);
        } else if (read_file_text(real, MR_DOCUMENT_MAX, &text, NULL) < 0)
                mr_buf_printf(&text, "%jd", (intmax_t) st->st_size);
        for (size_t i = 0; i < text.size; i++)
                if (text.data[i] != '\r')
                        text.data[n++] = text.data[i];
        text.size = n;
        if (strstr(real, "/templates/") && strstr(mr_buf_text(&text), "argoproj.io/v") &&
            !folders_text_has_ours(mr_buf_text(&text)))
                drop_harmless_lines(&text);
        mr_digest(mr_buf_text(&text), text.size, digest);
        mr_tree_set_string(entry, "digest", digest);
        if ((text_has_ours(survey, mr_buf_text(&text)) ||
             includes_ours(real, mr_buf_text(&text))) &&
            !mr_matches(name_of(real), PROSE))
                mr_tree_set_bool(entry, "has_ours", true);
}

/* The reader skips hidden folders, but Flux and Argo CD do not. */
static void add_folder(Survey *survey, const char *folder, unsigned hidden_depth) {
        DIR *dir = opendir(folder);
        struct stat st;

        mr_tree_set(survey->files, survey_path(survey, folder), NULL);
        for (const struct dirent *entry; dir && (entry = readdir(dir));) {
                _cleanup_free_ char *real = mr_strf("%s/%s", folder, entry->d_name);
                const char *path = survey_path(survey, real);
                if (mr_streq(entry->d_name, ".") || mr_streq(entry->d_name, "..") ||
                    mr_streq(entry->d_name, ".git") || mr_tree_get(survey->files, path) ||
                    lstat(real, &st) < 0)
                        continue;
                if (!S_ISDIR(st.st_mode))
                        describe(survey, real, &st, mr_tree_need_map(survey->files, path));
                else if (survey->documents->is_recursive && hidden_depth < FOLDER_DEPTH_MAX &&
                         (hidden_depth > 0 || entry->d_name[0] == '.'))
                        add_folder(survey, real, hidden_depth + 1);
        }
        if (dir)
                closedir(dir);
}

static void add_source(Survey *survey, const char *source) {
        _cleanup_free_ char *real = folders_resolve(".", source);

        mr_tree_set(survey->files, survey_path(survey, real), mr_tree_new_map());
}

void files_list(Survey *survey) {
        const Documents *documents = survey->documents;

        for (size_t i = 0; i < mr_tree_size(documents->parsed); i++)
                add_source(survey, mr_tree_key(documents->parsed, i));
        for (size_t i = 0; i < mr_tree_size(documents->folders.read); i++)
                mr_tree_set(survey->files,
                            survey_path(survey, mr_tree_key(documents->folders.read, i)), NULL);
        MR_TREE_EACH (entry, documents->unparsed)
                add_source(survey, mr_tree_get_string(entry, "source"));
        for (size_t i = 0; i < mr_tree_size(documents->folders.read); i++)
                add_folder(survey, mr_tree_key(documents->folders.read, i), 0);
}

/* --- comparing */

static void add_near(const char *path, MrTree *near) {
        _cleanup_free_ char *folder = mr_strdup(path);

        for (char *slash; !mr_tree_get(near, folder); *slash = '\0') {
                mr_tree_set_bool(near, folder, false);
                if (!(slash = strrchr(folder, '/')))
                        break;
        }
}

/* A program may read any file below its folder. */
static void add_programs(const MrTree *route, MrTree *near) {
        MR_TREE_EACH_IN (targets, route, "appliers")
                MR_TREE_EACH (target, targets) {
                        const MrTree *folders = mr_tree_get(target, "folders");
                        if (!mr_tree_find(target, "fields.plugin", false) &&
                            !mr_tree_find(target, "fields.directory.jsonnet", false))
                                continue;
                        for (size_t i = 0; i < mr_tree_size(folders); i++)
                                mr_tree_set_bool(near, mr_tree_key(folders, i), true);
                }
}

/* Folder → whether its subfolders count too. A tool looks in the folders on the way to a file. */
static MrTree *find_near(const Sides *sides) {
        MrTree *near = mr_tree_new_map();

        MR_TREE_EACH (subject, sides->subjects)
                MR_TREE_EACH (route, subject) {
                        const MrTree *files = mr_tree_get(route, "files");
                        for (size_t i = 0; i < mr_tree_size(files); i++)
                                add_near(mr_tree_key(files, i), near);
                }
        MR_TREE_EACH (subject, sides->subjects) {
                const char *file = mr_tree_key(mr_tree_find(subject, "old.files", false), 0);
                add_programs(mr_tree_get(subject, "old"), near);
                if (!file || !mr_tree_get(mr_tree_get(sides->old.files, file), "has_ours") ||
                    mr_matches(name_of(file), SCRIPT))
                        continue;
                _cleanup_free_ char *folder = path_folder(file);
                if (*folder)
                        mr_tree_set_bool(near, folder, true);
        }
        return near;
}

static bool is_near(const MrTree *near, const char *path) {
        _cleanup_free_ char *folder = path_folder(path);
        bool found = mr_tree_get(near, folder);

        for (char *slash; !found && (slash = strrchr(folder, '/'));) {
                *slash = '\0';
                found = mr_tree_get_bool(near, folder, false);
        }
        return found;
}

/* Whether a file that a chart renders is a subject, or a chart inside it has one. */
static bool uses_values(const Sides *sides, const char *chart) {
        MR_TREE_EACH (subject, sides->subjects) {
                const char *file = mr_tree_key(mr_tree_find(subject, "old.files", false), 0) ?: "",
                           *rest = mr_below(file, chart);
                if (rest && (mr_starts_with(rest, "charts/") ||
                             mr_tree_get(mr_tree_get(sides->old.files, file), "has_ours")))
                        return true;
        }
        return false;
}

/* A file of values that is in no chart may be for any. */
static bool is_read(const Sides *sides, const MrTree *near, const char *path) {
        _cleanup_free_ char *folder = path_folder(path);
        bool has_templates = false;

        if (!mr_matches(name_of(path), VALUES))
                return is_near(near, path);
        if (survey_resolve(&sides->old, folder, "Chart.yaml"))
                return uses_values(sides, folder);
        MR_TREE_EACH (file, sides->old.files)
                has_templates |= mr_tree_get(file, "has_ours") &&
                                 strstr(mr_tree_key(sides->old.files, file_at), "/templates/");
        return has_templates || is_near(near, path);
}

/* The digest of what could steer a tool, or NULL. A file that a step names is compared with that
 * step, and one with our resources is a subject. The caller frees the result. */
static MrTree *steering_of(const Sides *sides, const Survey *survey, const MrTree *near,
                           const char *path) {
        const MrTree *entry = mr_tree_get(survey->files, path);
        _cleanup_free_ char *folder = path_folder(path), *real = mr_strf("%s%s", survey->top, path);
        _cleanup_buf_ MrBuf text = {};

        if (!mr_tree_get(entry, "digest") || mr_matches(name_of(path), PROSE "|" SETTINGS))
                return NULL;
        if (mr_tree_get(entry, "is_link"))
                return mr_tree_copy(entry);
        if (!is_read(sides, near, path) || mr_tree_get(sides->old.named, path) ||
            mr_tree_get(sides->next.named, path) ||
            (kustomization_is(path) && survey_kustomization(survey, folder)))
                return NULL;
        if (!mr_matches(name_of(path), SCRIPT) ||
            read_file_text(real, MR_DOCUMENT_MAX, &text, NULL) < 0)
                return mr_tree_copy(entry);
        keep_deletions(&text);
        return text.size > 0 ? mr_tree_new_string(mr_buf_text(&text)) : NULL;
}

static void compare_file(Sides *sides, const MrTree *near, const char *path) {
        const MrTree *entry = mr_tree_get(sides->old.files, path);

        if (mr_tree_equal(entry, mr_tree_get(sides->next.files, path)) ||
            mr_tree_get(entry, "has_ours"))
                return;
        _cleanup_(mr_tree_freep) MrTree *old = steering_of(sides, &sides->old, near, path),
                                        *next = steering_of(sides, &sides->next, near, path);
        if (mr_tree_equal(old, next))
                return;
        before_note_edit(sides->report, old, next);
        steering_add(sides, "the edit of ", path + 1, " may steer a tool; " CHECK);
}

void files_compare(Sides *sides) {
        const MrTree *old = sides->old.files, *next = sides->next.files;
        _cleanup_(mr_tree_freep) MrTree *near = find_near(sides);

        if (mr_tree_size(near) == 0 || mr_tree_size(old) == 0 || mr_tree_size(next) == 0)
                return;
        for (size_t i = 0; i < mr_tree_size(old); i++)
                compare_file(sides, near, mr_tree_key(old, i));
        for (size_t i = 0; i < mr_tree_size(next); i++)
                if (!mr_tree_get(old, mr_tree_key(next, i)))
                        compare_file(sides, near, mr_tree_key(next, i));
}
