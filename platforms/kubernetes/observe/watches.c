/* What several watches say together. */

#include "alloc.h"
#include "str.h"
#include "watch.h"

static bool is_any_seen(Watch *const *watches, size_t n, const MrTree *denied) {
        for (size_t i = 0; i < n; i++)
                if (watch_scope(watches[i]).ns && !mr_tree_get(denied, watch_scope(watches[i]).ns))
                        return true;
        return false;
}

int watches_state(Watch *const *watches, size_t n, MrTree *unseen, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *denied = mr_tree_new_map();
        int all = 1;

        for (size_t i = 0; i < n; i++) {
                _cleanup_error_ MrError own = {};
                const char *ns = watch_scope(watches[i]).ns;
                int r = watch_state(watches[i], &own);
                if (r < 0 && watch_scope(watches[i]).kind->is_optional)
                        continue;
                if (r < 0 && (!ns || mr_error_kind(&own, r) != MR_DENIED)) {
                        mr_error_move(err, &own);
                        return r;
                }
                if (r >= 0)
                        all = all && r;
                else if (!mr_tree_get(denied, ns))
                        mr_tree_set_string(denied, ns, own.message);
        }
        if (mr_tree_size(denied) > 0 && !is_any_seen(watches, n, denied))
                return mr_fail(err, MR_DENIED, NULL, "%s", mr_tree_string(mr_tree_at(denied, 0)));
        for (size_t i = 0; unseen && i < mr_tree_size(denied); i++)
                if (!mr_tree_get(unseen, mr_tree_key(denied, i)))
                        mr_tree_set_string(unseen, mr_tree_key(denied, i),
                                           mr_tree_string(mr_tree_at(denied, i)));
        return all;
}

/* The kinds of one API group depend on each other: a BuildConfig says which Build is wanted. */
MrTree *watches_unreadable(Watch *const *watches, size_t n) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < n; i++) {
                _cleanup_error_ MrError why = {};
                WatchScope scope = watch_scope(watches[i]);
                if (!scope.kind->is_optional || watch_state(watches[i], &why) >= 0)
                        continue;
                _cleanup_free_ char *text =
                        why.kind == MR_DENIED
                                ? mr_strf("%s; let the daemon's account list and watch %s",
                                          why.message, scope.kind->plural)
                                : mr_strdup(why.message);
                for (size_t k = 0; k < api_kinds_size(); k++)
                        if (mr_streq(api_kinds[k].group, scope.kind->group))
                                mr_tree_set_string(mr_tree_need_map(all, api_kinds[k].manifest),
                                                   scope.ns ? scope.ns : "", text);
        }
        return all;
}

void watches_doubt(Watch *const *watches, size_t n, const ApiKind *kind) {
        for (size_t i = 0; i < n; i++)
                if (watch_scope(watches[i]).kind == kind)
                        watch_doubt(watches[i]);
}

const ApiKind *watches_served_kind(Watch *const *watches, size_t n, const ApiKind *kind) {
        for (size_t i = 0; i < n; i++)
                if (watch_scope(watches[i]).kind == kind && watch_scope(watches[i]).served)
                        return watch_scope(watches[i]).served;
        return kind;
}

bool watches_are_without(Watch *const *watches, size_t n, const char *manifest) {
        for (size_t i = 0; i < n; i++) {
                WatchScope scope = watch_scope(watches[i]);
                if (!scope.served && mr_streq(scope.kind->manifest, manifest))
                        return true;
        }
        return false;
}
