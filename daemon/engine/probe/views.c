/* Views: one look at a time, all probes of a resource side by side. */

#include "views.h"

#include <assert.h>
#include <string.h>

#include "base/clock.h"
#include "io/free-later.h"
#include "protocols/table.h"
#include "reconcile/entities.h"
#include "sdk/str.h"

/* An accepted write takes a moment to propagate. It is not repeated during this time. */
#define ACCEPTED_USEC (5 * UINT64_C(1000000))

typedef struct View {
        char *probe;
        MrTree *tree;               /* NULL: never seen */
        uint64_t usec;              /* when the look at it began */
        Look *look;                 /* under way */
        Views *views;               /* weak */
        const MrProtocol *protocol; /* NULL: unknown */
        MrTree *accepted, *refused;
        uint64_t accepted_usec;
} View;

struct Views {
        LookMeans means;
        void (*changed)(void *userdata);
        void *userdata;
        View *items[8]; /* pointers: looks refer to them */
        size_t n;
        size_t n_looking;
        uint64_t since, looking_since, duration;
};

Views *views_new(const LookMeans *means, void (*changed)(void *userdata), void *userdata) {
        Views *views = mr_new(Views, 1);

        views->means = *means;
        views->means.clients = clients_new();
        views->changed = changed;
        views->userdata = userdata;
        return views;
}

static void drop_tree(View *view) {
        view->tree = tree_free_later(view->views->means.event, view->tree);
}

static void view_free(View *view) {
        look_free(view->look);
        drop_tree(view);
        mr_tree_free(view->accepted);
        mr_tree_free(view->refused);
        free(view->probe);
        free(view);
}

Views *views_free(Views *views) {
        if (!views)
                return NULL;
        for (size_t i = 0; i < views->n; i++)
                view_free(views->items[i]);
        clients_free(views->means.clients);
        free(views);
        return NULL;
}

const LookMeans *views_means(const Views *views) {
        return &views->means;
}

bool views_are_looking(const Views *views) {
        return views->n_looking > 0;
}

uint64_t views_since(const Views *views) {
        return views->since;
}

uint64_t views_duration(const Views *views) {
        return views->duration;
}

bool views_are_empty(const Views *views) {
        return views->n == 0;
}

bool views_are_outdated(const Views *views) {
        return views->n > 0 && views->since == 0;
}

static View *find_view(const Views *views, const char *probe) {
        for (size_t i = 0; i < views->n; i++)
                if (mr_streq(views->items[i]->probe, probe))
                        return views->items[i];
        return NULL;
}

bool views_lack_any(const Views *views, const MrProbes *probes) {
        for (size_t i = 0; views->since > 0 && i < probes->n; i++)
                if (!find_view(views, probes->items[i].name))
                        return true;
        return false;
}

void views_clear(Views *views) {
        for (size_t i = 0; i < views->n; i++)
                view_free(views->items[i]);
        clients_keep_only(views->means.clients, &(MrProbes){});
        views->n = 0;
        views->n_looking = 0;
        views->since = 0;
}

void views_add_facts(const Views *views, MrFacts *facts) {
        for (size_t i = 0; i < views->n; i++)
                if (views->items[i]->tree)
                        facts_set_view(facts, views->items[i]->probe, views->items[i]->tree);
}

static View *view_for(Views *views, const char *probe) {
        View *view = find_view(views, probe);

        if (view || views->n == MR_ELEMENTS(views->items))
                return view;
        view = views->items[views->n++] = mr_new(View, 1);
        view->probe = mr_strdup(probe);
        view->views = views;
        return view;
}

static void seen(void *userdata, MrTree *take_tree) {
        View *view = userdata;
        Views *views = view->views;

        assert(views->n_looking > 0);
        view->look = look_free(view->look);
        mr_tree_free(view->tree);
        view->tree = take_tree;
        view->usec = views->looking_since;
        if (view->accepted && views->looking_since < view->accepted_usec + ACCEPTED_USEC)
                mr_tree_set(view->tree, VIEW_ACCEPTED, mr_tree_copy(view->accepted));
        if (mr_tree_size(view->refused) > 0)
                mr_tree_set(view->tree, VIEW_REFUSED, mr_tree_copy(view->refused));
        if (--views->n_looking > 0)
                return;
        views->since = views->looking_since;
        views->duration = now_usec() - views->since;
        views->changed(views->userdata);
}

/* Drops the views of probes that are no longer wanted. */
static void forget_others(Views *views, const MrProbes *probes) {
        size_t n = 0;

        for (size_t i = 0; i < views->n; i++) {
                View *view = views->items[i];
                if (probes_find(probes, view->probe))
                        views->items[n++] = view;
                else
                        view_free(view);
        }
        views->n = n;
        clients_keep_only(views->means.clients, probes);
}

static bool is_known_still(const View *view) {
        return view->tree && view->protocol &&
               view->views->looking_since - view->usec < view->protocol->rest_usec;
}

void views_look(Views *views, const MrProbes *probes, const MrManifests *wanted,
                const MrFacts *facts, bool is_at_rest) {
        if (views->n_looking > 0)
                return;
        views->looking_since = now_usec();
        forget_others(views, probes);
        for (size_t i = 0; i < probes->n; i++) {
                const MrProbe *probe = &probes->items[i];
                View *view = view_for(views, probe->name);
                _cleanup_error_ MrError err = {};
                if (!view || (is_at_rest && is_known_still(view)))
                        continue;
                view->protocol = protocol_find(views->means.registry, probe->protocol);
                if (look_new(&views->means, probe, wanted, facts, seen, view, &view->look, &err) >=
                    0) {
                        views->n_looking++;
                        continue;
                }
                drop_tree(view);
                view->tree = mr_tree_new_map();
                mr_tree_set_string(view->tree, "error", err.message);
        }
        if (views->n_looking == 0)
                views->since = views->looking_since;
}

/* A plan from stale values would show the write again. */
static void drop_written(View *view) {
        for (const char *const *key = view->protocol->written_keys; key && *key; key++)
                mr_tree_remove(view->tree, *key);
        if (view->protocol->rest_usec > 0)
                drop_tree(view);
}

void views_note_write(Views *views, const char *probe, MrTree *take_accepted) {
        _cleanup_(mr_tree_freep) MrTree *accepted = take_accepted;
        View *view = find_view(views, probe);

        views->since = 0;
        for (size_t i = 0; i < views->n; i++)
                if (views->items[i]->protocol)
                        drop_written(views->items[i]);
        if (!view)
                return;
        mr_tree_free(view->accepted);
        view->accepted = TAKE(accepted);
        view->accepted_usec = now_usec();
}

void views_note_refused(Views *views, const char *probe, MrTree *take_refused) {
        _cleanup_(mr_tree_freep) MrTree *refused = take_refused;
        View *view = find_view(views, probe);

        if (!view)
                return;
        mr_tree_free(view->refused);
        view->refused = TAKE(refused);
}
