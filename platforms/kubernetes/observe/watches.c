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
static void add_unreadable(MrTree *all, const ApiKind *kind, const char *ns, const MrError *why) {
        _cleanup_free_ char *text =
                why->kind == MR_DENIED ? mr_strf("%s; let the daemon's account list and watch %s",
                                                 why->message, kind->plural)
                                       : mr_strdup(why->message);

        for (size_t i = 0; i < api_kinds_size(); i++)
                if (mr_streq(api_kinds[i].group, kind->group))
                        mr_tree_set_string(mr_tree_need_map(all, api_kinds[i].manifest), ns ?: "",
                                           text);
}

/* An absent kind is normal, so it holds steps only in the namespaces where it had objects. */
static void add_hidden(MrTree *all, const Watch *watch) {
        const CacheRange hidden = watch_hidden(watch);
        const bool is_forbidden = watch_is_forbidden(watch);
        _cleanup_error_ MrError why = {};

        if (hidden.n == 0)
                return;
        (void) mr_fail(&why, is_forbidden ? MR_DENIED : MR_TRANSIENT, NULL,
                       "%s cannot be watched: the API server answers %d",
                       hidden.items[0]->kind->plural, is_forbidden ? 403 : 404);
        for (size_t i = 0; i < hidden.n; i++)
                if (i == 0 || !mr_streq(hidden.items[i]->ns, hidden.items[i - 1]->ns))
                        add_unreadable(all, hidden.items[i]->kind, hidden.items[i]->ns, &why);
}

MrTree *watches_unreadable(Watch *const *watches, size_t n) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < n; i++) {
                _cleanup_error_ MrError why = {};
                WatchScope scope = watch_scope(watches[i]);
                add_hidden(all, watches[i]);
                if (scope.kind->is_optional && watch_state(watches[i], &why) < 0)
                        add_unreadable(all, scope.kind, scope.ns, &why);
        }
        return all;
}

MrTree *watches_absent(Watch *const *watches, size_t n) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < n; i++) {
                WatchScope scope = watch_scope(watches[i]);
                if (!scope.served)
                        mr_tree_set_bool(mr_tree_need_map(all, scope.kind->manifest),
                                         scope.ns ?: "", true);
        }
        return all;
}

void watches_retry_forbidden(Watch *const *watches, size_t n) {
        for (size_t i = 0; i < n; i++)
                if (watch_is_forbidden(watches[i]))
                        watch_note_written(watches[i], watch_scope(watches[i]).kind);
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
                if (!scope.served && !watch_is_forbidden(watches[i]) &&
                    mr_streq(scope.kind->manifest, manifest))
                        return true;
        }
        return false;
}
