/* A flaw that a plan names is an error if the daemon refuses the edit, or if the resource cannot
 * become ready. Any other flaw stays a warning. */

#include <string.h>

#include "internal/sharing.h"
#include "model/unfilled.h"
#include "private.h"
#include "str.h"

#define FATAL_WARNINGS "InvalidOption|NameCollision|TooManyReplicas"
/* The data or the user may end the other waits of a cluster. */
#define REFUSED_CHANGES                                                                            \
        "ControllerScaling|MetadataVersion|RoleChange|StorageChange|TlsChange|UpgradeWaits|"       \
        "Unusable(Authority|Key)"

static bool has_reason(const MrTree *entry, const char *pattern) {
        return mr_matches(mr_tree_get_string(entry, "reason") ?: "", pattern);
}

void before_fail(MrTree *report, const char *message) {
        const char *earlier = mr_tree_get_string(report, "error");
        _cleanup_free_ char *text = mr_strf("%s%s%s", earlier ?: "", earlier ? "\n" : "", message);

        if (!earlier || !strstr(earlier, message))
                mr_tree_set_string(report, "error", text);
}

/* A message begins with the path of its field. */
static bool is_about_placeholder(const Item *item, const char *message) {
        _cleanup_free_ char *path = mr_strndup(message, strcspn(message, ": "));

        return item->next && document_has_placeholder(mr_tree_find(item->next->tree, path, false));
}

/* An edit of its cluster may reword the flaw of a tenant, but has not made it. */
static bool is_inherited(const Item *item, const char *list, const MrTree *entry) {
        const char *reason = mr_tree_get_string(entry, "reason");

        return item_is_bystander(item) && reason &&
               mr_tree_element(mr_tree_get(item->baseline, list), "reason", reason);
}

void refusals_of_warnings(const Item *item, MrTree *list, MrTree *report) {
        for (size_t i = 0; i < mr_tree_size(list);) {
                const MrTree *entry = mr_tree_at(list, i++);
                const char *message = mr_tree_get_string(entry, "message");
                if (!has_reason(entry, FATAL_WARNINGS) || is_inherited(item, "warnings", entry))
                        continue;
                if (!is_about_placeholder(item, message))
                        before_fail(report, message);
                else if (item->old)
                        before_add(report, MR_UNKNOWN, NULL,
                                   "%.*s has a placeholder, so check this edit by hand",
                                   (int) strcspn(message, ": "), message);
                else
                        continue;
                mr_tree_remove_at(list, --i);
        }
}

/* A deletion is never an error, or nothing could accept it. */
static bool is_refusal(const Pass *pass, const MrTree *wait) {
        const Item *item = pass->item;

        if (!item->next || (item->home.cluster && !item->home.cluster->next))
                return false;
        if (!item->any->kind->about_kind)
                return has_reason(wait, REFUSED_CHANGES);
        /* The edit has not made this flaw, and may be unable to end it. */
        if (mr_tree_element(mr_tree_get(item->baseline, "waits"), "message",
                            mr_tree_get_string(wait, "message")))
                return false;
        /* A resource may be older than a rule of its team, and then keeps what it has. */
        if (has_reason(wait, MR_REASON_TEAM_RULE))
                return item_is_edited(item) &&
                       !mr_tree_element(mr_tree_get(item->baseline, "waits"), "reason",
                                        MR_REASON_TEAM_RULE);
        return !pass->lacks_entity && !has_reason(wait, "Unconfirmed.*|Updating");
}

/* After an edit that does not take effect, the files no longer tell what runs, so the next review
 * would miss a loss. Where work ends a wait, the plugin remarks on that work instead. */
void refusals_of_waits(const Pass *pass) {
        const Item *item = pass->item;
        MrTree *report = pass->assumed.report, *list = mr_tree_get(report, "waits");

        for (size_t i = 0; i < mr_tree_size(list);) {
                const MrTree *entry = mr_tree_at(list, i++);
                const char *reason = mr_tree_get_string(entry, "reason"),
                           *message = mr_tree_get_string(entry, "message");
                if (has_reason(entry, MR_REASON_BEYOND_RULE) || is_inherited(item, "waits", entry))
                        continue;
                if (is_refusal(pass, entry))
                        before_fail(report, message);
                else
                        before_add(report, MR_UNKNOWN, reason, "%s", message);
                mr_tree_remove_at(list, --i);
        }
}
