#include "refusal.h"

#include <string.h>

#include "admit.h"
#include "base/clock.h"
#include "internal/frozen-text.h"
#include "internal/unreadable.h"
#include "io/command-name.h"
#include "model/failed.h"
#include "model/protections.h"
#include "reconcile/expiry.h"
#include "reconcile/status/judgement.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

/* When this message was first reported, or NULL. */
static const char *earlier_time(const MrTree *before, const MrTree *status, const char *message) {
        const MrTree *ready = mr_tree_element(mr_tree_get(status, "conditions"), "type", "Ready");

        if (mr_streq(mr_tree_get_string(before, "message"), message))
                return mr_tree_get_string(before, "since");
        return mr_streq(mr_tree_get_string(ready, "reason"), REFUSAL_REASON) &&
                               mr_streq(mr_tree_get_string(ready, "message"), message)
                       ? mr_tree_get_string(ready, "lastTransitionTime")
                       : NULL;
}

static bool is_recorded(const MrTree *resource, const MrPair *protection) {
        const MrTree *ready = mr_tree_find(resource, "status.conditions[Ready]", false);
        _cleanup_free_ char *text = mr_strf(FROZEN_PROTECTION, protection->key, protection->value);

        return strstr(mr_tree_get_string(ready, "message") ?: "", text);
}

void refusal_recall_protections(MrTree *resource) {
        for (const MrPair *row = protecting_annotations; row->key; row++)
                if (is_recorded(resource, row))
                        protection_set(resource, row);
}

static char *message_of(const MrTree *resource, const MrTree *stored, const MrError *err) {
        _cleanup_free_ char *cause = err->message ? mr_error_text(err) : mr_strdup("is not valid");
        _cleanup_buf_ MrBuf text = {};

        mr_buf_puts(&text, cause);
        for (const MrPair *row = protecting_annotations; row->key; row++)
                if (!protection_is_set(resource, row) &&
                    (stored ? protection_is_set(stored, row) : is_recorded(resource, row)))
                        mr_buf_printf(&text, FROZEN_PROTECTION, row->key, row->value);
        return command_for_cluster(mr_buf_text(&text));
}

MrTree *refusal_new(const MrTree *resource, const MrTree *stored, const MrError *err,
                    const MrTree *before, int64_t now_sec) {
        MrTree *refusal = mr_tree_new_map();
        _cleanup_free_ char *message = message_of(resource, stored, err);
        const char *since = earlier_time(before, mr_tree_get(resource, "status"), message);
        char now[TIME_TEXT_MAX];

        time_text(now_sec, now);
        mr_tree_set_string(refusal, "message", message);
        mr_tree_set_string(refusal, "since", since ? since : now);
        mr_tree_set_bool(refusal, "is_new", !since || mr_tree_get_bool(before, "is_new", false));
        mr_tree_set_int(refusal, "generation",
                        mr_tree_get_int(mr_tree_get(resource, "metadata"), "generation", 0));
        mr_tree_set(refusal, "written", mr_tree_copy(resource));
        return refusal;
}

static MrTree *condition_of(const MrTree *refusal, const char *type, const char *value,
                            const char *reason) {
        MrTree *condition = mr_tree_new_map();

        mr_tree_set_string(condition, "type", type);
        mr_tree_set_string(condition, "status", value);
        mr_tree_set_string(condition, "reason", reason);
        mr_tree_set_string(condition, "message", mr_tree_get_string(refusal, "message"));
        mr_tree_set_string(condition, "lastTransitionTime", mr_tree_get_string(refusal, "since"));
        return condition;
}

MrTree *refusal_status(const MrTree *refusal, const MrTree *status, bool is_shown) {
        static const char *const replaced[] = {"Ready", CONDITION_NOT_READY, CONDITION_STALLED};

        /* A new daemon stores no spec that it cannot decode. The platform's status has records
         * that must stay, such as the phase of a stop. Only its verdict would grow stale. */
        const bool is_stored = status;
        status = status ?: mr_tree_find(refusal, "written.status", false);
        MrTree *result = mr_tree_size(status) > 0 ? mr_tree_copy(status) : mr_tree_new_map();
        if (!is_stored)
                mr_tree_remove(result, MR_VERDICT_KEY);
        const MrTree *before = mr_tree_get(status, "conditions");
        MrTree *conditions = mr_tree_new_list();

        mr_tree_append(conditions, condition_of(refusal, "Ready", "False", REFUSAL_REASON));
        if (is_shown) {
                mr_tree_append(conditions,
                               condition_of(refusal, CONDITION_NOT_READY, "True", REASON_INVALID));
                mr_tree_append(conditions,
                               condition_of(refusal, CONDITION_STALLED, "True", REASON_INVALID));
        }
        for (size_t i = 0; i < mr_tree_size(before); i++)
                if (!mr_is_among(mr_tree_get_string(mr_tree_at(before, i), "type"), replaced,
                                 MR_ELEMENTS(replaced)))
                        mr_tree_append(conditions, mr_tree_copy(mr_tree_at(before, i)));
        mr_tree_set(result, "conditions", conditions);
        mr_tree_set_int(result, "observedGeneration", mr_tree_get_int(refusal, "generation", 0));
        return result;
}

void refusal_warn_of_expiry(const MrTree *refusal, const char *warning, MrTree *status) {
        if (!warning)
                return;
        MrTree *conditions = mr_tree_get(status, "conditions"),
               *own = mr_tree_element(conditions, "reason", REASON_RENEWAL)
                              ?: mr_tree_append(conditions, condition_of(refusal, CONDITION_WARNING,
                                                                         "True", REASON_RENEWAL));
        mr_tree_set_string(own, "message", warning);
}

/* It is not shown as Stalled, because its last valid spec still serves its members and tasks. */
MrTree *refusal_as_written(const MrTree *refusal, const MrTree *stored) {
        MrTree *written = mr_tree_copy(mr_tree_get(refusal, "written"));

        mr_tree_set(written, "status",
                    refusal_status(refusal, mr_tree_get(stored, "status"), false));
        /* A watch of the daemon's API goes on from this version. */
        mr_tree_set_string(mr_tree_get(written, "metadata"), "resourceVersion",
                           mr_tree_get_string(mr_tree_get(stored, "metadata"), "resourceVersion"));
        return written;
}

/* Whether the status says that the spec is in force. Rules for new writes do not hold for it: a
 * cluster that runs would no longer be managed. A store in memory does not know it after a start.
 */
static bool is_in_force(const MrTree *resource) {
        const MrTree *status = mr_tree_get(resource, "status"),
                     *ready = mr_tree_element(mr_tree_get(status, "conditions"), "type", "Ready");

        return ready && !mr_streq(mr_tree_get_string(ready, "reason"), REFUSAL_REASON) &&
               mr_tree_get_int(status, "observedGeneration", -1) ==
                       mr_tree_get_int(mr_tree_get(resource, "metadata"), "generation", 0);
}

/* A deletion does not make a spec valid. */
int refusal_check(const Registry *registry, Store *store, const MrTree *resource, MrError *err) {
        const char *unreadable = mr_tree_find_string(resource, "metadata." MR_UNREADABLE);
        _cleanup_(document_freep) Document *document = NULL;

        if (unreadable)
                return mr_fail(err, MR_INVALID, NULL, "%s", unreadable);
        MrTree *copy = mr_tree_copy(resource);
        mr_tree_remove(mr_tree_get(copy, "metadata"), "deletionTimestamp");
        int r = document_read(registry, copy, NULL, &document, err);
        if (r >= 0 && !is_in_force(resource))
                r = document_admit(registry, document, err);
        /* A new annotation has no new generation, so only the store shows that it is new. */
        return r < 0 ? r
                     : source_admit_change(registry, store, document, is_in_force(resource), err);
}

/* A refusal alone leaves two fields in the status. */
bool refusal_has_run(const MrTree *resource) {
        return mr_tree_size(mr_tree_get(resource, "status")) > 2;
}

bool refusals_have(const MrTree *map, const char *kind, const char *ns, const char *name) {
        _cleanup_free_ char *key = mr_resource_key(kind, ns, name ?: "");
        const size_t at = mr_tree_place(map, key);

        return at < mr_tree_size(map) &&
               (name ? mr_streq : mr_starts_with)(mr_tree_key(map, at), key);
}
