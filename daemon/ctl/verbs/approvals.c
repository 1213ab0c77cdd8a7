#include "ctl/verbs/approvals.h"

#include "model/approvals.h"

static const char *field(const MrTree *entry, const char *key) {
        return mr_tree_get_string(entry, key) ?: "?";
}

void approvals_print(Ctl *ctl, const MrTree *status, const char *indent) {
        const MrTree *list = mr_tree_get(status, MR_APPROVALS_KEY);

        MR_TREE_EACH (entry, list) {
                fprintf(ctl->out, "%s%s %s: %s\n", indent, field(entry, "reason"),
                        field(entry, "subject"), field(entry, "loss"));
                if (approval_is_open(entry))
                        fprintf(ctl->out, "%s  %sto approve: %s\n", indent,
                                approval_is_awaited(entry) ? ""
                                                           : "the cluster does not wait for this; ",
                                field(entry, "command"));
                else
                        fprintf(ctl->out, "%s  approved, and not used yet: %s\n", indent,
                                field(entry, "token"));
        }
}

void approvals_report(Ctl *ctl, const char *title, const MrTree *resource, MrTree *shown) {
        const MrTree *list = mr_tree_get(mr_tree_get(resource, "status"), MR_APPROVALS_KEY);

        MR_TREE_EACH (entry, list) {
                if (!approval_is_awaited(entry) || mr_tree_get(shown, field(entry, "token")))
                        continue;
                mr_tree_set_bool(shown, field(entry, "token"), true);
                _cleanup_free_ char *message = approval_message(entry);
                (void) fflush(ctl->out);
                fprintf(ctl->errors, "%s waits for an approval: %s\n", title, message);
                (void) fflush(ctl->errors);
        }
}
