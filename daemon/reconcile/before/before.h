#pragma once

/* Plans the change from old files to new ones, without a cluster. Pure.
 *
 * The result is a list with a report for each resource that the change affects. A report is a map
 * with `resource`, `action` (create, update or delete), `steps`, perhaps `error`, and these lists
 * of {reason, message}: those of report/worst.h and internal/assumed.h, `approvals`, `waits` and
 * `warnings`. */

#include "reconcile/offline.h"

typedef struct BeforeInput {
        Document *const *old;
        size_t n_old;
        const MrTree *old_flaws, *flaws; /* as in io/documents.h; may be NULL */
        bool is_filled;                  /* the files show that a tool fills their variables */
        MrTree *read; /* may be NULL; gets the keys of the Secrets and ConfigMaps that a plan reads
                       */
} BeforeInput;

/* `args` has the new files. Warnings about those that differ go to `warnings`, as in
 * offline_plan(). The caller frees the result. */
MrTree *before_plan(const OfflineArgs *args, const BeforeInput *input, MrTree *warnings);
/* Adds an entry to a list of a report, unless that has the message. `reason` may be NULL. */
void before_add(MrTree *report, const char *list, const char *reason, const char *format, ...)
        _printf_(4, 5);

/* Ties the codes of a report to the difference of two trees, which may be NULL. */
void before_note_edit(MrTree *report, const MrTree *old, const MrTree *next);
/* Gives each loss, approval and unknown of a report its `code`, and `accepted` if the set `codes`
 * has that. It removes each code that it uses from the set. */
void before_accept(MrTree *report, MrTree *codes);

/* An accepted finding counts only as that. */
typedef struct BeforeCounts {
        size_t errors, losses, approvals, unknown, accepted, warnings;
} BeforeCounts;

BeforeCounts before_count(const MrTree *reports);
void before_print(const OfflineArgs *args, const MrTree *reports, MrBuf *out);
