#include "before.h"

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "internal/assumed.h"
#include "io/kustomization.h"
#include "private.h"
#include "sdk/str.h"

/* The old files or the new ones. */
typedef struct Side {
        Ctl *ctl;
        const char *option;
        MrTree *report;          /* about files that are not read */
        const Documents *former; /* the old files, if these are the new ones */
} Side;

static const char *next_value(const Ctl *ctl, const char *option, size_t *cursor) {
        const CommandLine *line = &ctl->options.line;

        while (*cursor < line->n_options) {
                const GivenOption *given = &line->options[(*cursor)++];
                if (mr_streq(given->option->name, option))
                        return given->value;
        }
        return NULL;
}

static bool is_empty(const Documents *documents) {
        return documents->n + mr_tree_size(documents->flaws) == 0;
}

static bool has_resources(const Documents *documents) {
        for (size_t i = 0; i < documents->n; i++)
                if (!documents->items[i]->resource.kind->is_data)
                        return true;
        return mr_tree_size(documents->flaws) > 0;
}

static bool is_folder(const char *path) {
        struct stat st;

        return stat(path, &st) == 0 && S_ISDIR(st.st_mode);
}

/* Other tools apply subfolders too, and a loss may be in those. */
static void add_unread(const Side *side, const Documents *documents) {
        const char *path;

        for (size_t i = 0; (path = folders_next_unread(&documents->folders, &i));)
                if (!is_empty(documents) || folders_may_hold_ours(path))
                        before_add(side->report, MR_UNKNOWN, NULL, "files in %s are not read; %s",
                                   path,
                                   documents->is_recursive ? "name that folder too" : "add -R");
}

static int advise(int r, MrError *err) {
        MrError advice = MR_ERROR_INIT;

        if (!err->source)
                (void) mr_fail(&advice, MR_INVALID, NULL,
                               "nothing was compared; if a side is meant to have no resources, "
                               "name /dev/null or an empty folder");
        mr_error_add(err, &advice);
        return r;
}

static size_t count_others(const Documents *documents) {
        size_t n = documents->passed_over.n + mr_tree_size(documents->unparsed);

        for (size_t i = 0; i < mr_tree_size(documents->flaws); i++)
                n += mr_tree_size(mr_tree_at(documents->flaws, i));
        return n;
}

/* A folder may be without resources. An empty file or stream is refused, because the program that
 * should have written it may have failed. In a folder, it may also be a placeholder. */
static int read_paths(const Side *side, const Registry *registry, const MrTree *copies,
                      Documents *ret, MrError *err) {
        const char *path;

        *ret = (Documents){.is_recursive = side->ctl->options.recursive,
                           .flaws = mr_tree_new_map(),
                           .copies = copies,
                           .former = side->former};
        for (size_t i = 0; (path = next_value(side->ctl, side->option, &i));) {
                if (mr_streq(path, "/dev/null"))
                        continue;
                size_t n = ret->n, n_others = count_others(ret), n_blank = ret->n_blank;
                int r = documents_read_path(registry, path, side->ctl->options.ns, ret, err);
                if (r >= 0 && count_others(ret) == n_others && !is_folder(path))
                        r = documents_require(ret, n, path, err);
                else if (count_others(ret) == n_others && ret->n == n && ret->n_blank > n_blank)
                        before_add(side->report, MR_UNKNOWN, NULL,
                                   "there is nothing in %s but empty files; check the program that "
                                   "wrote them",
                                   path);
                if (r < 0)
                        return advise(r, err);
                if (kustomization_is(path))
                        before_add(side->report, MR_UNKNOWN, NULL,
                                   "%s is not applied; compare the output of 'kustomize build'",
                                   path);
        }
        return 0;
}

static bool reads_stdin(const Side *side) {
        const char *path;

        for (size_t i = 0; (path = next_value(side->ctl, side->option, &i));)
                if (mr_streq(path, "-"))
                        return true;
        return false;
}

/* Only the whole side tells which files are copies, so it is then read again. */
static int read_side(const Side *side, const Registry *registry, Documents *ret, MrError *err) {
        int r = read_paths(side, registry, NULL, ret, err);
        _cleanup_(mr_tree_freep) MrTree *copies =
                r >= 0 && ret->others && mr_tree_size(ret->flaws) > 0 && !reads_stdin(side)
                        ? copies_find(registry, ret)
                        : NULL;

        if (mr_tree_size(copies) > 0) {
                documents_done(ret);
                r = read_paths(side, registry, copies, ret, err);
                ret->copies = NULL;
        }
        if (r >= 0)
                add_unread(side, ret);
        return r;
}

static int judge(const Ctl *ctl, const MrTree *reports, MrError *err) {
        const BeforeCounts n = before_count(reports);

        if (n.errors > 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the change cannot be planned; correct each error");
        if (!ctl->options.fail_on_loss || n.losses + n.approvals + n.unknown == 0)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "the change may lose something (loss: %zu, approval: %zu, unknown: %zu); "
                       "read those lines, and --accept what you intend",
                       n.losses, n.approvals, n.unknown);
}

static void print_reports(Ctl *ctl, const OfflineArgs *args, MrTree *reports, MrTree *take_files) {
        _cleanup_(mr_tree_freep) MrTree *codes = mr_tree_new_map(), *files = take_files;
        _cleanup_buf_ MrBuf out = {};
        const char *code;

        for (size_t i = 0; (code = next_value(ctl, "accept", &i));)
                mr_tree_set_bool(codes, code, true);
        for (size_t i = 0; i < mr_tree_size(reports); i++)
                before_accept(mr_tree_at(reports, i), codes);
        mr_tree_set_string(files, "resource", "files");
        before_accept(files, codes);
        if (mr_tree_size(files) > 1)
                mr_tree_append(reports, TAKE(files));
        for (size_t i = 0; i < mr_tree_size(codes); i++)
                fprintf(ctl->errors,
                        "millctl: warning: no finding has the code %s; it may have changed, "
                        "and each code needs its own --accept\n",
                        mr_tree_key(codes, i));
        before_print(args, reports, &out);
        ctl_print(ctl, &out);
        (void) fflush(ctl->out);
}

/* A pipeline posts the output, and an empty comment would look like a harmless change. */
static void print_failure(Ctl *ctl, const OfflineArgs *args, const MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *reports = mr_tree_new_list(), *files = mr_tree_new_map();
        _cleanup_free_ char *text = mr_error_text(err);

        mr_tree_set_string(files, "error", text);
        print_reports(ctl, args, reports, TAKE(files));
}

static void warn_of_same_folder(Ctl *ctl, const Documents *old, const Documents *next) {
        for (size_t i = 0; i < mr_tree_size(next->folders.read); i++)
                if (mr_tree_get(old->folders.read, mr_tree_key(next->folders.read, i)))
                        return (void) fprintf(
                                ctl->errors,
                                "millctl: warning: %s is on both sides, so no edit in it is seen\n",
                                mr_tree_get_string(mr_tree_at(next->folders.read, i), "path"));
}

/* The code of a repair covers only the resources that it brings to light. */
static void note_repair(const Documents *old, const Documents *next, const char *digest,
                        MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *edit = mr_tree_new_map();

        mr_tree_set_string(edit, "old", digest);
        for (size_t i = 0; i < next->n; i++)
                if (!next->items[i]->resource.kind->is_data &&
                    !documents_find(old, &next->items[i]->resource))
                        mr_tree_append(mr_tree_need_list(edit, "new"),
                                       mr_tree_share(next->items[i]->tree));
        before_note_edit(report, NULL, edit);
}

/* A pull request cannot correct the old files, so their syntax errors have a code. */
static void add_unparsed(const Documents *old, const Documents *next, MrTree *report) {
        MR_TREE_EACH (entry, old->unparsed) {
                const char *digest = mr_tree_key(old->unparsed, entry_at);
                if (!mr_tree_get(next->unparsed, digest))
                        note_repair(old, next, digest, report);
                before_add(report, MR_UNKNOWN, NULL, "%s, so check by hand what it has: %s",
                           mr_tree_get(next->unparsed, digest)
                                   ? "an unchanged file cannot be parsed"
                                   : "an old file cannot be parsed",
                           mr_tree_get_string(entry, "error"));
        }
}

/* Whether the Git repository of a folder has resources of ours anywhere. */
static bool has_ours_elsewhere(const Documents *documents) {
        _cleanup_free_ char *root = mr_strdup(mr_tree_key(documents->folders.read, 0) ?: "");

        for (char *slash; (slash = strrchr(root, '/')); *slash = '\0') {
                _cleanup_free_ char *git = mr_strf("%s/.git", root);
                if (access(git, F_OK) == 0)
                        return folders_have_ours(root);
        }
        return false;
}

/* A commit before the first resource looks like a review of the wrong folder. */
static void doubt_paths(const Documents *old, const Documents *next, MrTree *report) {
        if (has_resources(old) || has_resources(next) || old->unparsed)
                return;
        const bool is_blank = old->n + next->n == 0 && !old->others && !next->others;
        before_add(report, is_blank || has_ours_elsewhere(next) ? MR_UNKNOWN : "warnings", NULL,
                   "neither side has a resource that millrace manages, so nothing was compared; "
                   "check the paths, and the program that wrote the files");
}

int plan_before(Ctl *ctl, OfflineArgs args, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *files = mr_tree_new_map(), *warnings = mr_tree_new_list(),
                                        *read = mr_tree_new_map();
        _cleanup_documents_ Documents old = {}, next = {};

        int r = read_side(&(Side){ctl, "before", files}, args.registry, &old, err);
        if (r >= 0)
                r = read_side(&(Side){ctl, "filename", files, &old}, args.registry, &next, err);
        if (r < 0 && args.format != OFFLINE_TEXT)
                print_failure(ctl, &args, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *others = passed_over_text(&next.passed_over, NULL);
        if (others)
                fprintf(ctl->errors, "millctl: warning: skipped: %s\n", others);
        warn_of_same_folder(ctl, &old, &next);
        _cleanup_(mr_tree_freep) MrTree *reports =
                stand_ins_plan(args, &old, &next, files, read, warnings);
        add_unparsed(&old, &next, files);
        doubt_paths(&old, &next, files);
        steering_compare(args.registry, &old, &next, read, files);
        ctl_print_warnings(ctl, warnings);
        print_reports(ctl, &args, reports, TAKE(files));
        return judge(ctl, reports, err);
}
