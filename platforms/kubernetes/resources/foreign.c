/* What the core sees of a foreign resource, and what is written to one. */

#include "follow.h"
#include "procedure.h"
#include "str.h"
#include "take-over.h"

const char *watched_annotation(const Watched *watched, const char *key) {
        return mr_tree_get_string(mr_tree_find(watched->held, "metadata.annotations", false), key);
}

bool watched_takes_status(const Watched *watched, const MrTree *status) {
        const char *kind = mr_tree_get_string(mr_tree_get(status, MR_PROCEDURE_KEY), "kind");

        /* Only the last phases end an adoption. Any other status without its record is a refusal.
         */
        if (watched->is_shown && watched->adoption.is_active)
                return status_adoption_phase(status) ||
                       watched->adoption.saved == MR_ADOPTION_FINISHING ||
                       watched->adoption.saved == MR_ADOPTION_RELEASING;
        return !watched->is_foreign ||
               (watched->is_shown &&
                (mr_streq(kind, MR_TAKE_OVER_PROCEDURE) || mr_streq(kind, MR_HAND_BACK_PROCEDURE)));
}

/* The core would take a deleted resource down. */
static bool may_show(const Watched *watched) {
        const MrKind *kind = watched->of->kind;

        return watched->is_foreign && watched->held && !watched->is_deleting && !kind->about_kind &&
               !kind->is_task;
}

static void report(Watched *watched) {
        const MrFollowing *core = watched->of->follow->core;
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(watched->held);

        mr_tree_set_string(mr_tree_need_map(mr_tree_get(copy, "metadata"), "annotations"),
                           MR_FOREIGN_ANNOTATION,
                           watched->adoption.is_active ? MR_FOREIGN_ADOPTING : "true");
        watched->is_shown = true;
        core->seen(core->userdata, watched->of->kind, copy);
}

void watched_show(Watched *watched) {
        watched_each_part(watched, watched_show);
        if (!watched->is_shown && may_show(watched))
                report(watched);
}

void watched_hide(Watched *watched) {
        if (!watched->is_shown)
                return;
        watched_leave(watched);
        watched_each_part(watched, watched_hide);
}

static bool is_same(const MrTree *a, const MrTree *b, const char *path) {
        return mr_tree_equal(mr_tree_find(a, path, false), mr_tree_find(b, path, false));
}

/* The core takes a status only from a resource that is new to it. */
void watched_show_change(Watched *watched, const MrTree *before) {
        if (!may_show(watched))
                return watched_hide(watched);
        if (!is_same(before, watched->held, "metadata.uid") ||
            (!watched->wanted_digest && !is_same(before, watched->held, "status")))
                watched_leave(watched);
        report(watched);
}

/* Tenants in the other namespaces that the other operator watches for this cluster. */
static void disown_remote_tenants(const Watched *cluster) {
        const Follow *follow = cluster->of->follow;
        const char *kind = cluster->of->kind->name;

        for (size_t i = 0; i < follow->n_kinds; i++) {
                const Followed *of = &follow->kinds[i];
                for (size_t k = 0; mr_streq(of->kind->about_kind, kind) && k < of->n; k++)
                        if (mr_streq(of->items[k]->owner, cluster->name) &&
                            mr_foreign_serves(cluster->held, of->items[k]->ns) &&
                            !follow_find(follow, kind, of->items[k]->ns, cluster->name))
                                watched_disown(of->items[k]);
        }
}

/* A finalizer that both operators use stays. */
void watched_disown(Watched *watched) {
        watched->is_disowned =
                mr_starts_with(watched->of->kind->finalizer ?: FINALIZER, "millrace.io/");
        watched_check(watched);
        watched_each_part(watched, watched_disown);
        disown_remote_tenants(watched);
}
