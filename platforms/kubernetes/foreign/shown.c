#include "shown.h"

#include "kubernetes/client/pace.h"
#include "others.h"
#include "survey.h"
#include "take-over.h"

/* Between two surveys of a cluster that is down, and of any other. */
#define DOWN_USEC (3 * SEC)
#define SURVEY_USEC (30 * SEC)
/* The end of an adoption waits for silence, which no event reports. */
#define FINISH_USEC (5 * SEC)

typedef struct Shown {
        ListEntry entry;
        MrPlatform *platform;
        const char *kind;
        char *key, *ns, *name, *uid, *request;
        Inventory *inventory; /* NULL: no adoption is inspected or requested */
        bool has_pause, is_quiet, is_outdated, has_companion;
        MrTree *pods;
        MrTree *result; /* of the last survey; NULL: unknown */
        Survey *survey;
        uint64_t survey_usec, repeat_usec, wake_usec; /* when each is due */
        bool is_kept;
} Shown;

static Shown *find(const MrPlatform *platform, const char *key) {
        for (ListEntry *at = platform->shown.first; at; at = at->next)
                if (mr_streq(LIST_ITEM(Shown, entry, at)->key, key))
                        return LIST_ITEM(Shown, entry, at);
        return NULL;
}

static void shown_free(Shown *shown);

static Shown *need(MrPlatform *platform, const Watched *cluster) {
        _cleanup_free_ char *key =
                mr_resource_key(cluster->of->kind->name, cluster->ns, cluster->name);
        Shown *shown = find(platform, key);

        if (shown && mr_streq(shown->uid, cluster->uid))
                return shown;
        if (shown)
                shown_free(shown);
        shown = mr_new(Shown, 1);
        *shown = (Shown){.platform = platform,
                         .kind = cluster->of->kind->name,
                         .uid = mr_strdup(cluster->uid),
                         .key = TAKE(key),
                         .ns = mr_strdup(cluster->ns),
                         .name = mr_strdup(cluster->name)};
        list_append(&platform->shown, &shown->entry);
        return shown;
}

static void shown_free(Shown *shown) {
        list_remove(&shown->entry);
        survey_free(shown->survey);
        mr_tree_free(shown->pods);
        mr_tree_free(shown->result);
        inventory_free(shown->inventory);
        free(shown->uid);
        free(shown->key);
        free(shown->ns);
        free(shown->name);
        free(shown->request);
        free(shown);
}

static uint64_t moment(const Shown *shown) {
        return pace_now(shown->platform->event, CLOCK_MONOTONIC);
}

static void wake_core(const Shown *shown) {
        shown->platform->changed(shown->platform->userdata, shown->ns, shown->name);
}

static void on_surveyed(void *userdata, MrTree *take_result) {
        Shown *shown = userdata;
        _cleanup_(mr_tree_freep) MrTree *before = shown->result;
        bool is_down =
                mr_tree_size(shown->pods) == 0 && mr_streq(shown->request, MR_TAKE_OVER_STOPPED);

        shown->survey = survey_free(shown->survey);
        shown->result = take_result;
        mr_tree_set_bool(shown->result, "unpaused", !shown->has_pause);
        inventory_retry(shown->inventory);
        shown->survey_usec = moment(shown) + (is_down ? DOWN_USEC : SURVEY_USEC);
        if (!mr_tree_equal(before, shown->result))
                wake_core(shown);
}

/* A pod or an operator can create objects until it stops, so a survey from before that is void. */
static void update(Shown *shown, const Watched *cluster, MrTree *take_pods) {
        const char *request = watched_request(cluster);
        bool has_pause = watched_has_pause(cluster), is_quiet = watched_is_quiet(cluster);
        _cleanup_(mr_tree_freep) MrTree *before = shown->pods;
        bool has_companion = shown->inventory && inventory_companion(shown->inventory);
        bool is_void = !mr_streq(shown->request, request) || shown->is_quiet != is_quiet ||
                       shown->has_pause != has_pause || (shown->has_companion && !has_companion) ||
                       (mr_tree_size(before) == 0) != (mr_tree_size(take_pods) == 0);

        shown->pods = take_pods;
        shown->has_pause = has_pause;
        shown->is_quiet = is_quiet;
        shown->has_companion = has_companion;
        if (is_void) {
                free(shown->request);
                shown->request = mr_strdup(request);
                shown->survey = survey_free(shown->survey);
                shown->result = mr_tree_free(shown->result);
                shown->survey_usec = 0;
        }
        if (is_void || !mr_tree_equal(before, shown->pods))
                wake_core(shown);
}

static bool is_asked(const Watched *cluster, const char *requests) {
        return mr_matches(watched_request(cluster) ?: "", requests);
}

/* Beside nodes of ours, the request is left from an adoption that has finished, unless the way back
 * is still saved. */
static void follow_adoption(Shown *shown, Watched *cluster, bool is_shared) {
        bool has_record = watched_adoption_phase(cluster);

        if (!has_record && !is_asked(cluster, MR_TAKE_OVER_START "|" MR_TAKE_OVER_INSPECT))
                shown->inventory = inventory_free(shown->inventory);
        else if (!shown->inventory)
                shown->inventory = inventory_new(shown->platform, cluster);
        bool is_active = has_record || (is_asked(cluster, MR_TAKE_OVER_START) &&
                                        (!is_shared || inventory_has_saved_node(shown->inventory)));
        if (is_active != cluster->adoption.is_active) {
                watched_hide(cluster);
                wake_core(shown);
        }
        cluster->adoption.is_active = is_active;
        if (is_active && is_asked(cluster, MR_TAKE_OVER_FINISH) &&
            moment(shown) >= shown->wake_usec) {
                shown->wake_usec = moment(shown) + FINISH_USEC;
                wake_core(shown);
        }
}

/* Operands would take foreign Secrets for a user's, and foreign nodes or pools for missing ones. */
static bool is_being_read(const Shown *shown, const Watched *cluster) {
        return cluster->adoption.is_active && !cluster->is_shown &&
               (inventory_state(shown->inventory, NULL) == 0 ||
                follow_lacks_member(cluster->of->follow, cluster->ns) ||
                (!shown->result && !watched_adoption_phase(cluster)));
}

/* A resource that is new to the core gets the last observation. It lacks what has changed while the
 * cluster was hidden, because no resource needed a new one. */
static void show(Shown *shown, Watched *cluster) {
        bool was_shown = cluster->is_shown;

        if (!is_being_read(shown, cluster))
                watched_show(cluster);
        if (cluster->is_shown != was_shown || cluster->adoption.is_outdated != shown->is_outdated)
                wake_core(shown);
        shown->is_outdated = cluster->adoption.is_outdated;
}

void shown_keep(MrPlatform *platform, Watched *cluster, MrTree *take_pods, bool leads,
                bool is_shared) {
        Shown *shown = need(platform, cluster);

        shown->is_kept = true;
        follow_adoption(shown, cluster, is_shared);
        /* The core repeats its events for a resource that is new to it. */
        if (moment(shown) >= shown->repeat_usec && !cluster->wanted_digest) {
                watched_hide(cluster);
                shown->repeat_usec = moment(shown) + OTHERS_REPEAT_USEC;
        }
        update(shown, cluster, take_pods);
        show(shown, cluster);
        if (leads && !shown->survey && moment(shown) >= shown->survey_usec &&
            (shown->inventory || is_asked(cluster, MR_TAKE_OVER_STOPPED)))
                shown->survey = survey_new(platform, cluster, shown->inventory, on_surveyed, shown);
}

void shown_sweep(MrPlatform *platform) {
        for (ListEntry *at = platform->shown.first, *next; at; at = next) {
                Shown *shown = LIST_ITEM(Shown, entry, at);
                next = at->next;
                if (shown->is_kept) {
                        shown->is_kept = false;
                        continue;
                }
                wake_core(shown);
                shown_free(shown);
        }
}

void shown_done(MrPlatform *platform) {
        for (ListEntry *at = platform->shown.first, *next; at; at = next) {
                next = at->next;
                shown_free(LIST_ITEM(Shown, entry, at));
        }
}

Watched *shown_cluster(const MrPlatform *platform, const char *key) {
        const Shown *shown = find(platform, key);

        return shown ? follow_find(platform->follow, shown->kind, shown->ns, shown->name) : NULL;
}

Inventory *shown_inventory(const MrPlatform *platform, const char *key) {
        const Shown *shown = find(platform, key);

        return shown ? shown->inventory : NULL;
}

void shown_observe(MrPlatform *platform, MrObservation *observation) {
        MrTree *all =
                mr_tree_set(observation->host, MR_ENVIRONMENT_KEY(foreign), mr_tree_new_map());

        for (ListEntry *at = platform->shown.first; at; at = at->next) {
                const Shown *shown = LIST_ITEM(Shown, entry, at);
                MrTree *entry = mr_tree_need_map(all, shown->key);
                mr_tree_set(entry, "pods", mr_tree_copy(shown->pods));
                if (shown->result)
                        mr_tree_set(entry, "survey", mr_tree_copy(shown->result));
                const Watched *cluster = shown_cluster(platform, shown->key);
                if (cluster && shown->inventory)
                        mr_tree_set(entry, "adoption",
                                    inventory_report(shown->inventory, cluster, &platform->cache,
                                                     observation));
        }
}

bool shown_may_be_taken(const MrPlatform *platform, const char *key) {
        const Shown *shown = find(platform, key);

        return shown && ((shown->result && mr_tree_size(shown->pods) == 0) ||
                         (shown->is_quiet && watched_adoption_phase(shown_cluster(platform, key))));
}

void shown_note_taken(const MrPlatform *platform, const char *key, const char *kind,
                      const char *name) {
        Shown *shown = find(platform, key);

        if (!shown)
                return;
        /* It may have listed the object already. */
        shown->survey = survey_free(shown->survey);
        shown->survey_usec = moment(shown) + DOWN_USEC;
        MrTree *objects = mr_tree_get(shown->result, "objects");
        for (size_t i = 0; i < mr_tree_size(objects); i++)
                if (mr_streq(mr_tree_get_string(mr_tree_at(objects, i), "kind"), kind) &&
                    mr_streq(mr_tree_get_string(mr_tree_at(objects, i), "name"), name)) {
                        mr_tree_remove_at(objects, i);
                        return;
                }
}
