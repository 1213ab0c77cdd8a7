#include "grace.h"

#include <time.h>

#include "base/clock.h"
#include "base/log.h"
#include "base/message-ids.h"
#include "internal/clocks.h"
#include "internal/dates.h"
#include "model/file-grace.h"

/* The wall clock may be set while a timer runs. */
#define RECHECK_MAX_SEC 3600
#define RECHECK_CLOCKS_SEC 2

static int recheck_sec(int64_t left_sec) {
        return left_sec < RECHECK_MAX_SEC ? (int) left_sec : RECHECK_MAX_SEC;
}

/* The deletion of a tenant begins at once: a user's access ends, and another resource can take over
 * its entities. The engine holds the steps that would lose data or keys. Any other resource stays
 * in force, because even stopping a node may lose data. */
static int begin_grace(const SourceGrace *grace, const char *key, const char *path,
                       const MrKind *kind, MrError *err) {
        int64_t end_sec = grace->now_sec + grace->grace_sec;
        char end[TIME_TEXT_MAX];

        int r = store_begin_grace(grace->store, key, end_sec, kind && kind->about_kind, err);
        if (r < 0)
                return r;
        time_text(end_sec, end);
        log_warning(NULL, NULL,
                    "%s is no longer in %s. Any data and keys of it stay until %s; put it back to "
                    "keep them.",
                    key, path, end);
        return recheck_sec(grace->grace_sec);
}

int source_grace_drop(const SourceGrace *grace, const char *key, const char *path, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        int64_t end_sec = 0;

        int r = store_get_key(grace->store, key, &stored, err);
        if (r < 0)
                return r;
        const MrKind *kind = registry_find(grace->registry, stored.kind);
        bool has_begun = mr_time_read(file_grace_end(stored.tree), &end_sec, NULL) == 0;
        if (!has_begun && grace->grace_sec > 0)
                return begin_grace(grace, key, path, kind, err);
        int64_t left_sec = has_begun ? end_sec - grace->now_sec : 0;
        /* A clock has jumped, or the daemon was away. It cannot tell how much time the user had. */
        if (grace->grace_sec > 0 && clocks_agree(grace->clocks) &&
            left_sec < -MR_CLOCK_TOLERANCE_SEC)
                return begin_grace(grace, key, path, kind, err);
        if (left_sec > 0)
                return recheck_sec(left_sec);
        if (has_begun && !clocks_agree(grace->clocks))
                return RECHECK_CLOCKS_SEC;
        log_notice(NULL, MSG_RESOURCE_DELETED, "%s %s/%s is no longer in %s and is %s.",
                   stored.kind, stored.ns, stored.name, path,
                   kind && kind->about_kind
                           ? "deleted from its cluster"
                           : "taken down; its storage stays unless the spec says deleteClaim");
        r = store_delete_file_resource(grace->store, stored.kind, stored.ns, stored.name, err);
        return r < 0 ? r : 0;
}

bool source_grace_cancels_deletion(const MrKind *kind) {
        return kind->about_kind || kind->is_machine;
}
