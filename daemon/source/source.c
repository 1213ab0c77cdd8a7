/* Files of resources.d. */

#include "source.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "admit.h"
#include "base/clock.h"
#include "base/log.h"
#include "grace.h"
#include "index.h"
#include "io/directory-watch.h"
#include "io/documents.h"
#include "log.h"
#include "protect.h"
#include "refusal.h"
#include "sdk/str.h"
#include "sdk/timer.h"
#include "takeover.h"

struct Source {
        DirectoryWatch *watch;
        const Registry *registry;
        Store *store;
        char *directory;
        MrTree *errors;  /* map path → message: each is logged once */
        MrTree *notes;   /* the same for notices */
        MrTree *changed; /* map path → null: files that may have lost resources */
        MrTree *waiting; /* the same, if those are in a grace time or may be in a refused file */
        MrTree *blocked; /* map path → keys: valid files that the store has refused */
        MrTree *missed;  /* map path → owners; for files that were refused ever since the start */
        MrTree *written; /* map path → what a refused file has; see ProtectedFile */
        bool is_scanned;
        SourceIndex *index;
        SourceGrace grace;
        int64_t takeover_usec; /* see source_takeover_since() */
        StoreSubscription *subscription;
        sd_event_source *again;  /* rereads refused files that may now be valid */
        sd_event_source *drop;   /* when all files of a burst were read */
        sd_event_source *retry;  /* retries after an error that the file did not cause */
        sd_event_source *expiry; /* the next end of a grace time */
};

#define RETRY_USEC (5 * UINT64_C(1000000))

Source *source_free(Source *source) {
        if (!source)
                return NULL;
        store_unsubscribe(source->subscription);
        sd_event_source_disable_unref(source->again);
        sd_event_source_disable_unref(source->drop);
        sd_event_source_disable_unref(source->retry);
        sd_event_source_disable_unref(source->expiry);
        directory_watch_free(source->watch);
        mr_tree_free(source->errors);
        mr_tree_free(source->notes);
        mr_tree_free(source->changed);
        mr_tree_free(source->waiting);
        mr_tree_free(source->blocked);
        mr_tree_free(source->missed);
        mr_tree_free(source->written);
        source_index_free(source->index);
        free(source->directory);
        free(source);
        return NULL;
}

size_t source_errors(const Source *source) {
        return mr_tree_size(source->errors);
}

MrTree *source_list_errors(const Source *source) {
        MrTree *list = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(source->errors); i++) {
                MrTree *item = mr_tree_append(list, mr_tree_new_map());
                mr_tree_set_string(item, "path", mr_tree_key(source->errors, i));
                mr_tree_set(item, "message", mr_tree_copy(mr_tree_at(source->errors, i)));
        }
        return list;
}

bool source_lacks_member(const Source *source, const char *owner) {
        for (size_t i = 0; i < mr_tree_size(source->missed); i++)
                if (mr_tree_get(mr_tree_at(source->missed, i), owner))
                        return true;
        return false;
}

bool source_may_have(const Source *source, const char *kind, const char *ns, const char *name) {
        for (size_t i = 0; i < mr_tree_size(source->written); i++) {
                const MrTree *written = mr_tree_at(source->written, i);
                if (mr_tree_get(written, mr_tree_key(source->written, i)) ||
                    refusals_have(written, kind, ns, name))
                        return true;
        }
        return false;
}

void source_add_refused(const Source *source, MrTree *refused) {
        for (size_t i = 0; i < mr_tree_size(source->written); i++) {
                const MrTree *written = mr_tree_at(source->written, i);
                for (size_t k = 0; k < mr_tree_size(written); k++)
                        mr_tree_set(refused, mr_tree_key(written, k),
                                    mr_tree_share(mr_tree_at(written, k)));
        }
}

void source_set_grace(Source *source, int64_t grace_sec) {
        source->grace.grace_sec = grace_sec;
}

void source_set_clocks(Source *source, const Clocks *clocks) {
        source->grace.clocks = clocks;
}

static void report_error(Source *source, const char *path, int r, const MrError *err) {
        _cleanup_free_ char *cause = mr_error_text(err);
        _cleanup_free_ char *advice =
                r == -EACCES ? mr_strf("; let group millrace read it: chgrp millrace %s; chmod g+r "
                                       "%s",
                                       path, path)
                             : mr_strdup("");
        _cleanup_free_ char *text = strstr(cause, path) ? mr_strf("%s%s", cause, advice)
                                                        : mr_strf("%s: %s%s", path, cause, advice);

        if (mr_error_kind(err, r) == MR_TRANSIENT)
                (void) sd_event_source_set_time_relative(source->retry, RETRY_USEC);
        if (mr_error_kind(err, r) == MR_TRANSIENT)
                (void) sd_event_source_set_enabled(source->retry, SD_EVENT_ONESHOT);

        if (mr_streq(mr_tree_get_string(source->errors, path), text))
                return;
        mr_tree_set_string(source->errors, path, text);
        source_log_errors(path, err, advice);
}

/* Logs that the file is empty or holds foreign kinds. */
static void report_notes(Source *source, const char *path, const Documents *documents) {
        _cleanup_free_ char *others = passed_over_text(&documents->passed_over, NULL);
        const char *said = mr_tree_get_string(source->notes, path);
        _cleanup_free_ char *text = others              ? mr_strf("skipped: %s", others)
                                    : documents->n == 0 ? mr_strdup("there is nothing in it")
                                                        : NULL;

        if (!text) {
                mr_tree_remove(source->notes, path);
                return;
        }
        if (!mr_streq(said, text))
                log_warning(NULL, NULL, "%s: %s.", path, text);
        mr_tree_set_string(source->notes, path, text);
}

/* A file holds related resources, so it is applied atomically. */
static int put_all(Source *source, const char *path, const Documents *documents, MrError *err) {
        _cleanup_free_ StoreFilePut *puts = mr_new(StoreFilePut, documents->n);

        for (size_t i = 0; i < documents->n; i++) {
                const MrResource *resource = &documents->items[i]->resource;
                int r = source_takeover_check(source->store, source->index, source->takeover_usec,
                                              path, resource, err);
                if (r >= 0)
                        r = source_admit_change(source->registry, source->store,
                                                documents->items[i], false, err);
                if (r < 0)
                        return r;
                puts[i].object = resource->tree;
                puts[i].cancels_deletion = source_grace_cancels_deletion(resource->kind);
        }
        int r = store_put_file(source->store, path, puts, documents->n, err);
        if (r < 0)
                return r;
        source_index_add(source->index, path, documents);
        source_log_accepted(path, documents, puts);
        return r;
}

static void queue_drop(Source *source, const char *path) {
        mr_tree_set(source->changed, path, NULL);
        (void) sd_event_source_set_enabled(source->drop, SD_EVENT_ONESHOT);
}

/* A grace time has ended. Or a refused file has changed, so it may now show whether it holds the
 * resources that wait. */
static void resume_waiting(Source *source) {
        for (size_t i = 0; i < mr_tree_size(source->waiting); i++)
                queue_drop(source, mr_tree_key(source->waiting, i));
        mr_tree_free(source->waiting);
        source->waiting = mr_tree_new_map();
}

static void clear_error(Source *source, const char *path) {
        if (mr_tree_get(source->errors, path))
                resume_waiting(source);
        mr_tree_remove(source->blocked, path);
        mr_tree_remove(source->missed, path);
        mr_tree_remove(source->written, path);
        mr_tree_remove(source->errors, path);
}

static int accept_refused(Source *source, const char *path, MrError *err) {
        _cleanup_documents_ Documents documents = {};
        _cleanup_free_ char *copy = mr_strdup(path);

        int r = documents_read_path(source->registry, copy, NULL, &documents, err);
        if (r >= 0)
                r = put_all(source, copy, &documents, err);
        if (r < 0)
                return r;
        clear_error(source, copy);
        queue_drop(source, copy);
        return 1;
}

/* A resource that left its file may be in another one, which was refused for as long as both held
 * it. Returns 1 if the resource stays. */
static int hand_over(Source *source, const char *key, const char *from, MrError *err) {
        const char *unread = NULL;

        for (size_t i = 0; i < mr_tree_size(source->errors); i++) {
                const char *path = mr_tree_key(source->errors, i);
                const MrTree *there;
                if (mr_streq(path, from))
                        continue;
                if (source_index_parsed(source->index, path, &there) < 0)
                        unread = path;
                else if (mr_tree_get(there, key))
                        return accept_refused(source, path, err);
        }
        if (!unread)
                return 0;
        log_warning(NULL, NULL,
                    "%s left its file, and may be in %s, which is refused: it stays until that "
                    "file is accepted.",
                    key, unread);
        mr_tree_set(source->waiting, from, NULL);
        return 1;
}

static void resume_after(Source *source, const char *path, int sec) {
        uint64_t at = now_usec() + (uint64_t) sec * 1000000, next;

        mr_tree_set(source->waiting, path, NULL);
        if (sd_event_source_get_enabled(source->expiry, NULL) > 0 &&
            sd_event_source_get_time(source->expiry, &next) >= 0 && next <= at)
                return;
        timer_at(source->expiry, at);
}

static int on_expiry(sd_event_source *event_source _unused_, uint64_t usec _unused_,
                     void *userdata) {
        resume_waiting(userdata);
        return 0;
}

/* Without its plugin, a document is skipped like that of another program. So its file cannot show
 * that a stored resource has left it. */
static bool lacks_plugin(const Source *source, const char *key) {
        _cleanup_free_ char *kind = mr_strndup(key, strcspn(key, "/"));

        return !registry_find(source->registry, kind);
}

static int drop(Source *source, const char *key, const char *path, MrError *err) {
        /* An earlier hand-over takes all resources of the refused file at once. */
        int r = source_index_is_stored(source->index, key, path, err);
        if (r <= 0 || lacks_plugin(source, key))
                return r;
        r = hand_over(source, key, path, err);
        if (r != 0)
                return r;
        r = source_grace_drop(&source->grace, key, path, err);
        if (r > 0)
                resume_after(source, path, r);
        return r;
}

/* Deletes the resources that are neither in the accepted version of the file nor on disk. The disk
 * alone does not count, because the file may be half written. A refused file loses nothing. */
static int drop_missing(Source *source, const char *path, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;
        const MrTree *there;

        if (source_index_has_all(source->index, path) || mr_tree_get(source->blocked, path))
                return 0;
        int parsed = source_index_parsed(source->index, path, &there);
        if (parsed < 0 && parsed != -ENOENT)
                return 0;
        int r = source_index_stored(source->index, path, &stored, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(stored); i++)
                if (!mr_tree_bool(mr_tree_at(stored, i), false) &&
                    !mr_tree_get(there, mr_tree_key(stored, i)))
                        r = drop(source, mr_tree_key(stored, i), path, err);
        /* No change of the file will clear the error of an earlier try. */
        if (r >= 0 && parsed == -ENOENT)
                clear_error(source, path);
        return r;
}

/* An editor can leave an empty file when the disk is full. That must not delete a cluster. */
static int check_emptied(Source *source, const char *path, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;
        char *ns, *name;

        int r = source_index_stored(source->index, path, &stored, err);
        while (mr_tree_size(stored) > 0 && lacks_plugin(source, mr_tree_key(stored, 0)))
                mr_tree_remove_at(stored, 0);
        if (r < 0 || mr_tree_size(stored) == 0)
                return r;
        _cleanup_free_ char *kind = mr_strdup(mr_tree_key(stored, 0));
        if (!mr_resource_key_split(kind, &ns, &name))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "%s holds no resource any more; to take down %s %s/%s remove the file, "
                       "otherwise write it again",
                       path, kind, ns, name);
}

static void protect(Source *source, const char *path) {
        protect_file(&(ProtectedFile){
                source->registry, source->store, source->index, source->takeover_usec, path,
                source->is_scanned ? NULL : mr_tree_need_map(source->missed, path),
                mr_tree_set(source->written, path, mr_tree_new_map())});
}

/* `documents` is NULL if the file could not be read. */
static void refuse(Source *source, const char *path, const Documents *documents, int r,
                   const MrError *err) {
        if (documents && !mr_tree_get(source->blocked, path))
                resume_waiting(source);
        if (documents)
                mr_tree_set(source->blocked, path, source_index_keys(documents));
        else
                mr_tree_remove(source->blocked, path);
        report_error(source, path, r, err);
        protect(source, path);
}

static void on_changed(void *userdata, const char *path, bool is_removed) {
        Source *source = userdata;
        _cleanup_documents_ Documents documents = {};
        _cleanup_error_ MrError err = {};
        int r = is_removed ? 0
                           : documents_read_path(source->registry, path, NULL, &documents, &err);
        bool is_read = r >= 0;

        /* The end of the burst also forgets the other files that were parsed. */
        source_index_forget(source->index, path);
        (void) sd_event_source_set_enabled(source->drop, SD_EVENT_ONESHOT);
        if (r >= 0 && !is_removed && documents.n == 0)
                r = check_emptied(source, path, &err);
        if (r >= 0)
                r = put_all(source, path, &documents, &err);
        if (r < 0) {
                refuse(source, path, is_read ? &documents : NULL, r, &err);
                return;
        }
        clear_error(source, path);
        if (is_removed)
                mr_tree_remove(source->notes, path);
        else
                report_notes(source, path, &documents);
        queue_drop(source, path);
}

/* Deletions wait until all files of a burst are read, because a file may have been renamed. */
static int on_drop(sd_event_source *event_source, void *userdata) {
        Source *source = userdata;
        _cleanup_(mr_tree_freep) MrTree *changed = source->changed;

        (void) event_source;
        source->changed = mr_tree_new_map();
        source->grace.now_sec = clocks_read(source->grace.clocks).late;
        source_index_forget(source->index, NULL);
        /* A resource that has left its file may be in a refused one. */
        for (size_t i = 0; mr_tree_size(changed) > 0 && i < mr_tree_size(source->errors); i++)
                protect(source, mr_tree_key(source->errors, i));
        for (size_t i = 0; i < mr_tree_size(changed); i++) {
                const char *path = mr_tree_key(changed, i);
                _cleanup_error_ MrError err = {};
                int r = drop_missing(source, path, &err);
                if (r < 0)
                        report_error(source, path, r, &err);
        }
        source_index_forget(source->index, NULL);
        return 0;
}

static int on_again(sd_event_source *event_source, void *userdata) {
        Source *source = userdata;
        _cleanup_error_ MrError err = {};

        (void) event_source;
        if (source_scan(source, true, &err) < 0)
                log_warning(NULL, NULL, "Cannot read %s again: %s", source->directory, err.message);
        return 0;
}

static int on_retry(sd_event_source *event_source, uint64_t usec, void *userdata) {
        (void) usec;
        return on_again(event_source, userdata);
}

/* A resource is refused while one of its name is being taken down; when that is over, the files are
 * read again. */
static void on_store_changed(void *userdata, const StoreEvent *event) {
        Source *source = userdata;

        if (event->change != STORE_DELETED || !event->json)
                return;
        _cleanup_free_ char *key = mr_resource_key(event->kind, event->ns, event->name);
        for (size_t i = 0; i < mr_tree_size(source->blocked); i++)
                if (mr_tree_get(mr_tree_at(source->blocked, i), key))
                        (void) sd_event_source_set_enabled(source->again, SD_EVENT_ONESHOT);
}

static int make_sources(Source *source, sd_event *event, MrError *err) {
        int r = defer_add_off(event, &source->again, on_again, source);
        if (r >= 0)
                r = defer_add_off(event, &source->drop, on_drop, source);
        if (r >= 0)
                r = timer_add_off(event, &source->retry, 0, on_retry, source);
        if (r >= 0)
                r = sd_event_add_time(event, &source->expiry, CLOCK_MONOTONIC, UINT64_MAX, 0,
                                      on_expiry, source);
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot set up the event loop") : 0;
}

int source_new(sd_event *event, const char *directory, const Registry *registry, Store *store,
               Source **ret, MrError *err) {
        _cleanup_(source_freep) Source *source = mr_new(Source, 1);

        source->registry = registry;
        source->store = store;
        source->grace = (SourceGrace){.registry = registry, .store = store};
        source->takeover_usec = source_takeover_since(store);
        source->errors = mr_tree_new_map();
        source->notes = mr_tree_new_map();
        source->changed = mr_tree_new_map();
        source->waiting = mr_tree_new_map();
        source->blocked = mr_tree_new_map();
        source->missed = mr_tree_new_map();
        source->written = mr_tree_new_map();
        source->directory = mr_strdup(directory);
        int r = source_index_new(registry, store, &source->index, err);
        if (r >= 0)
                r = make_sources(source, event, err);
        if (r >= 0)
                r = directory_watch_new(event, directory, on_changed, source, &source->watch, err);
        if (r < 0)
                return r;
        source->subscription = store_subscribe(store, on_store_changed, source);
        *ret = TAKE(source);
        return 0;
}

/* Handles files that were deleted while the directory was not watched. */
static int drop_vanished(Source *source, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *gone = mr_tree_new_map();
        _cleanup_free_ char *prefix = mr_strf("%s/", source->directory);
        int r = 0;

        for (size_t i = 0; source_index_path(source->index, i); i++) {
                const char *path = source_index_path(source->index, i);
                if (mr_starts_with(path, prefix) && access(path, F_OK) < 0 && errno == ENOENT)
                        mr_tree_set(gone, path, NULL);
        }
        source->grace.now_sec = clocks_read(source->grace.clocks).late;
        source_index_forget(source->index, NULL);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(gone); i++)
                r = drop_missing(source, mr_tree_key(gone, i), err);
        source_index_forget(source->index, NULL);
        return r;
}

int source_scan(Source *source, bool again, MrError *err) {
        int r = directory_watch_scan(source->watch, again, err);

        source->is_scanned = true;
        return r > 0 ? drop_vanished(source, err) : r;
}
