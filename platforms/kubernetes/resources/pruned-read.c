/* Reads the ConfigMap of pruned.h, and notices its loss. */

#include <stdlib.h>
#include <string.h>

#include "pruned.h"
#include "str.h"

#define DIGEST_LENGTH 16
/* Leaves room for the kind and the uid in a name of 253 characters. */
#define NAME_LENGTH_MAX 160

static void set_waiting(Watched *watched, MrTree *take_resource) {
        Pruned *pruned = watched->pruned;

        watched->of->n_reading -= pruned->waiting != NULL;
        watched->of->n_reading += take_resource != NULL;
        mr_tree_free(pruned->waiting);
        pruned->waiting = take_resource;
}

void pruned_free(Watched *watched) {
        Pruned *pruned = watched->pruned;

        if (!pruned)
                return;
        set_waiting(watched, NULL);
        watch_free(pruned->watch);
        mr_tree_free(pruned->fields);
        mr_tree_free(pruned->data);
        free(pruned->digest);
        free(pruned->text);
        free(pruned->saving);
        free(pruned->error);
        free(pruned->uid);
        free(TAKE(watched->pruned));
}

Pruned *pruned_need(Watched *watched) {
        if (!watched->pruned) {
                watched->pruned = mr_new(Pruned, 1);
                watched->pruned->fields = mr_tree_new_map();
        }
        return watched->pruned;
}

char *pruned_name(const Watched *watched) {
        size_t n = strnlen(watched->name, NAME_LENGTH_MAX);

        while (n > 0 && strchr(".-", watched->name[n - 1]))
                n--;
        return mr_strf("%.*s-status-%s", (int) n, watched->name, watched->uid);
}

char *pruned_digest(const char *text) {
        char hex[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), hex);
        return mr_strndup(hex, DIGEST_LENGTH);
}

/* The digest is the first word of the message. */
char *pruned_named_digest(const MrTree *status) {
        const MrTree *condition =
                mr_tree_element(mr_tree_get(status, "conditions"), "type", PRUNED_CONDITION);
        const char *message = mr_tree_get_string(condition, "message");

        return message && strspn(message, "0123456789abcdef") == DIGEST_LENGTH
                       ? mr_strndup(message, DIGEST_LENGTH)
                       : NULL;
}

/* --- the ConfigMap */

/* The text that the status names, if the ConfigMap has it unchanged. */
static const char *saved_text(const Pruned *pruned) {
        const char *text = pruned->digest ? mr_tree_get_string(pruned->data, pruned->digest) : NULL;
        _cleanup_free_ char *digest = text ? pruned_digest(text) : NULL;

        return text && mr_streq(digest, pruned->digest) ? text : NULL;
}

bool pruned_is_lost(const Watched *watched) {
        /* The garbage collector may be removing it. */
        return watched->pruned && watched->pruned->is_lost && !watched->is_deleting;
}

void pruned_see(Watched *watched, const MrTree *map) {
        const MrTree *metadata = mr_tree_get(map, "metadata");
        const char *uid = mr_tree_get_string(metadata, "uid");
        uint64_t number = cache_version_of(map);
        Pruned *pruned = watched->pruned;
        bool is_ours = mr_streq(
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), PRUNED_OWNER_ANNOTATION),
                watched->uid);

        /* The watch may be slower than the answer to our own write. */
        if (map && pruned->is_seen && number < pruned->number)
                return;
        pruned->is_seen = true;
        pruned->number = number;
        free(pruned->uid);
        pruned->uid = is_ours ? mr_strdup(uid) : NULL;
        mr_tree_free(pruned->data);
        pruned->data = is_ours ? mr_tree_copy(mr_tree_get(map, "data")) : NULL;
}

/* The core answers with the status, which is then saved again. A standby gets fields that are
 * back. */
static void check_loss(Watched *watched) {
        const Pruned *pruned = watched->pruned;

        if (pruned->digest && !pruned->waiting && !watched->is_deleting &&
            (saved_text(pruned) ? !pruned->text : !pruned->is_lost))
                followed_list_again(watched->of);
}

static void on_begins(void *userdata, const char *ns _unused_) {
        ((Watched *) userdata)->pruned->is_seen = false;
}

static void on_put(void *userdata, MrTree *map) {
        pruned_see(userdata, map);
        check_loss(userdata);
}

static void on_remove(void *userdata, const MrTree *map) {
        const Pruned *pruned = ((Watched *) userdata)->pruned;

        if (mr_streq(pruned->uid, mr_tree_get_string(mr_tree_get(map, "metadata"), "uid")))
                on_put(userdata, NULL);
}

static void on_ends(void *userdata, const char *ns _unused_) {
        if (!((Watched *) userdata)->pruned->is_seen)
                on_put(userdata, NULL);
}

/* --- merging */

static void add_fields(Watched *watched, MrTree *resource) {
        Pruned *pruned = watched->pruned;
        MrTree *status = mr_tree_get(resource, "status"),
               *conditions = mr_tree_get(status, "conditions");

        pruned->is_lost = pruned->digest && !saved_text(pruned);
        if (!pruned->text)
                pruned->text = mr_strdup(saved_text(pruned));
        _cleanup_(mr_tree_freep) MrTree *saved = mr_json_parse(pruned->text);
        for (size_t i = 0; mr_tree_type(saved) == MR_TREE_MAP && i < mr_tree_size(saved); i++) {
                mr_tree_set(status, mr_tree_key(saved, i), mr_tree_copy(mr_tree_at(saved, i)));
                if (!watched->sent)
                        mr_tree_set(pruned->fields, mr_tree_key(saved, i), NULL);
        }
        for (size_t i = mr_tree_size(conditions); i-- > 0;)
                if (mr_streq(mr_tree_get_string(mr_tree_at(conditions, i), "type"),
                             PRUNED_CONDITION))
                        mr_tree_remove_at(conditions, i);
}

static void on_changed(void *userdata) {
        Watched *watched = userdata;
        Pruned *pruned = watched->pruned;

        if (!pruned->waiting)
                return;
        if (watch_state(pruned->watch, NULL) > 0) {
                _cleanup_(mr_tree_freep) MrTree *resource = mr_tree_copy(pruned->waiting);
                set_waiting(watched, NULL);
                add_fields(watched, resource);
                watched_consider(watched, resource);
        }
        follow_check_lists(watched->of->follow);
}

/* A new watch begins with a read, which is as new as the status. A tenant's watch ends there. */
static bool begin_watch(Watched *watched) {
        static const WatchSink sink = {on_begins, on_put, on_remove, on_ends};
        _cleanup_free_ char *name = pruned_name(watched);
        WatchArgs args = {
                .event = watched->of->follow->event,
                .client = watched->of->follow->client,
                .sink = &sink,
                .kind = api_kind_of_manifest("ConfigMap"),
                .ns = watched->ns,
                .name = name,
                .is_once = watched->of->kind->about_kind != NULL,
                .changed = on_changed,
                .userdata = watched,
        };

        watched->pruned->watch = watch_free(watched->pruned->watch);
        return watch_new(&args, &watched->pruned->watch, NULL) >= 0;
}

bool pruned_merge(Watched *watched, MrTree *resource) {
        const MrTree *status = mr_tree_get(resource, "status");

        if (!watched->pruned &&
            !mr_tree_element(mr_tree_get(status, "conditions"), "type", PRUNED_CONDITION))
                return true;
        Pruned *pruned = pruned_need(watched);
        _cleanup_free_ char *before = TAKE(pruned->digest);

        pruned->digest = pruned_named_digest(status);
        bool is_new = !mr_streq(before, pruned->digest);
        if (is_new)
                free(TAKE(pruned->text));
        if (pruned->digest && !saved_text(pruned) && (is_new || pruned->waiting)) {
                if (!is_new || begin_watch(watched)) {
                        set_waiting(watched, mr_tree_copy(resource));
                        return false;
                }
        } else if (pruned->digest && !pruned->watch && !watched->of->kind->about_kind)
                (void) begin_watch(watched);
        bool was_waiting = pruned->waiting;
        set_waiting(watched, NULL);
        add_fields(watched, resource);
        /* The list of its kind may have waited for it. */
        if (was_waiting)
                followed_list_again(watched->of);
        return true;
}

int pruned_state(const Followed *kind, MrError *err) {
        for (size_t i = 0; kind->n_reading > 0 && i < kind->n; i++) {
                const Pruned *pruned = kind->items[i]->pruned;
                int r = pruned && pruned->waiting ? watch_state(pruned->watch, err) : 0;
                if (r < 0)
                        return r;
        }
        return kind->n_reading == 0;
}
