/* Rate-limits repairs of an object that another client keeps changing, so that the two do not
 * overload the server. */

#include <string.h>

#include "base/clock.h"
#include "base/log.h"
#include "sdk/str.h"
#include "tenants.h"

/* The sustained interval and the burst for writes of the same content. */
#define INTERVAL_USEC (30 * SEC)
#define BURST 5

static bool is_written(const Step *step) {
        return step->manifest && (step->verb == MR_VERB_CREATE || step->verb == MR_VERB_UPDATE);
}

/* When the rate limit for this exact content is fully refilled; 0 if it was not written recently.
 */
static uint64_t paid_until(const Tracked *tracked, const Step *step) {
        const MrTree *known =
                is_written(step) ? mr_tree_get(tracked->written, step->subject) : NULL;
        char digest[65];

        if (!known)
                return 0;
        mr_tree_digest(step->manifest->body, digest);
        return mr_streq(digest, mr_tree_get_string(known, "digest"))
                       ? (uint64_t) mr_tree_get_int(known, "until", 0)
                       : 0;
}

void engine_note_written(Tracked *tracked, const Step *step) {
        uint64_t now = now_usec(), paid = paid_until(tracked, step);
        char digest[65];

        if (!is_written(step))
                return;
        /* Thousands of tenants write once, and then have no pass that would drop the record. */
        if (tracked->tenant && !tracked->tenant->has_written) {
                tracked->tenant->has_written = true;
                return;
        }
        MrTree *known = mr_tree_new_map();
        mr_tree_digest(step->manifest->body, digest);
        mr_tree_set_string(known, "digest", digest);
        mr_tree_set_int(known, "until", (int64_t) ((paid > now ? paid : now) + INTERVAL_USEC));
        tracked->written = tracked->written ? tracked->written : mr_tree_new_map();
        mr_tree_set(tracked->written, step->subject, known);
}

/* Drops entries whose rate limit has refilled. */
static void forget_old(Tracked *tracked, uint64_t now) {
        for (size_t i = mr_tree_size(tracked->written); i-- > 0;)
                if (mr_tree_get_int(mr_tree_at(tracked->written, i), "until", 0) <= (int64_t) now)
                        mr_tree_remove_at(tracked->written, i);
        if (mr_tree_size(tracked->written) == 0)
                tracked->written = mr_tree_free(tracked->written);
        tracked->is_throttled = tracked->is_throttled && tracked->written;
}

static void warn_once(Tracked *tracked, const Step *step) {
        if (!tracked->is_throttled)
                log_warning(NULL, NULL,
                            "%s: another client keeps changing %s (%s); it is reverted at most "
                            "every %llu s.",
                            tracked->key, step->subject, step->reason,
                            (unsigned long long) (INTERVAL_USEC / SEC));
        tracked->is_throttled = true;
}

void engine_throttle_repairs(Tracked *tracked, Plan *plan) {
        uint64_t now = now_usec(), allowed = now + (BURST - 1) * INTERVAL_USEC;

        forget_old(tracked, now);
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                uint64_t paid = step->waits ? 0 : paid_until(tracked, step);
                if (paid <= allowed)
                        continue;
                warn_once(tracked, step);
                engine_schedule(tracked, paid - allowed);
                plan_hold_step(
                        plan, i,
                        "another client keeps changing it; it is reverted at most every 30 s");
        }
}
