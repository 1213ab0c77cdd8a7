/* The codes of --accept. A code is a digest of what its finding shows, so it fits no other. */

#include "private.h"
#include "str.h"

#define EDIT "edit"
#define CODE_LENGTH 16

static const char *const failing[] = {"losses", "approvals", MR_UNKNOWN};

/* A code is posted in public, so the values of a Secret stay out of it. */
static void add_difference(const char *path, const MrTree *a, const MrTree *b, void *userdata) {
        MrTree *edit = mr_tree_need_list(userdata, EDIT);

        mr_tree_append(edit, mr_tree_new_string(path));
        if (mr_starts_with(path, "data") || mr_starts_with(path, "stringData"))
                return;
        mr_tree_append(edit, mr_tree_copy(a));
        mr_tree_append(edit, mr_tree_copy(b));
}

void before_note_edit(MrTree *report, const MrTree *old, const MrTree *next) {
        _cleanup_(mr_tree_freep) MrTree *none = mr_tree_new_map();

        mr_tree_diff(old ?: none, next ?: none, add_difference, report);
}

/* The words of a loss have its figures. Other findings may read the same for different edits. */
static void set_code(const MrTree *report, const char *list, MrTree *finding) {
        _cleanup_(mr_tree_freep) MrTree *covered = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        mr_tree_set_string(covered, "resource", mr_tree_get_string(report, "resource"));
        mr_tree_set_string(covered, "action", mr_tree_get_string(report, "action"));
        mr_tree_set_string(covered, list, mr_tree_get_string(finding, "message"));
        if (!mr_streq(list, "losses") && mr_tree_get(report, EDIT))
                mr_tree_set(covered, EDIT, mr_tree_share(mr_tree_get(report, EDIT)));
        mr_tree_digest(covered, digest);
        mr_tree_set(finding, "code", mr_tree_new_string_n(digest, CODE_LENGTH));
}

void before_accept(MrTree *report, MrTree *codes) {
        for (size_t k = 0; k < MR_ELEMENTS(failing); k++) {
                const MrTree *list = mr_tree_get(report, failing[k]);
                MR_TREE_EACH (finding, list) {
                        set_code(report, failing[k], finding);
                        const char *code = mr_tree_get_string(finding, "code");
                        mr_tree_set_bool(finding, "accepted", mr_tree_get(codes, code));
                        mr_tree_remove(codes, code);
                }
        }
        mr_tree_remove(report, EDIT);
}

static size_t count_open(const MrTree *list, size_t *accepted) {
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(list); i++)
                n += mr_tree_get_bool(mr_tree_at(list, i), "accepted", false);
        *accepted += n;
        return mr_tree_size(list) - n;
}

void before_count_one(const MrTree *report, BeforeCounts *counts) {
        counts->errors += !!mr_tree_get(report, "error");
        counts->losses += count_open(mr_tree_get(report, "losses"), &counts->accepted);
        counts->approvals += count_open(mr_tree_get(report, "approvals"), &counts->accepted);
        counts->unknown += count_open(mr_tree_get(report, MR_UNKNOWN), &counts->accepted);
        counts->warnings += mr_tree_size(mr_tree_get(report, "risks")) +
                            mr_tree_size(mr_tree_get(report, "warnings"));
}

BeforeCounts before_count(const MrTree *reports) {
        BeforeCounts counts = {};

        for (size_t i = 0; i < mr_tree_size(reports); i++)
                before_count_one(mr_tree_at(reports, i), &counts);
        return counts;
}
