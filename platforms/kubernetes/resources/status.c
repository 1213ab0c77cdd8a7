/* Writes the status and the finalizer of custom resources. Each resource has at most one request in
 * flight and is rate limited. Changes made meanwhile go with the next request. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "approval.h"
#include "follow.h"
#include "internal/tenants.h"
#include "kubernetes/client/pace.h"
#include "pruned.h"
#include "records.h"
#include "str.h"

#define TIMEOUT_SEC 30
/* By default, an API server ends each request within this time. */
#define SERVER_TIMEOUT_USEC (60 * SEC)
#define INTERVAL_USEC (SEC / 2)
/* The write interval while another controller keeps overwriting the status. */
#define OVERWRITTEN_USEC (60 * SEC)
#define BACKOFF_MAX_SEC 60
/* How long the progress of new clusters may be delayed in favor of their objects. */
#define YIELD_USEC (30 * SEC)
/* Meanwhile the progress of all clusters together has this rate, after a first burst. */
#define PROGRESS_EACH_USEC (SEC / 4)
#define PROGRESS_BURST 8
/* Most tenants become ready within this time, and then need only one write. */
#define UNREADY_USEC SEC
/* While many tenants are being created, other writes leave the server to their final statuses. Each
 * write that is delayed already adds this much. So the server gets about one "Creating" a second.
 */
#define CREATING_EACH_USEC SEC

static uint64_t digest_of(const MrBuf *json) {
        char hex[MR_DIGEST_MAX];

        mr_digest(mr_buf_text(json), json->size, hex);
        hex[2 * sizeof(uint64_t)] = '\0';
        return strtoull(hex, NULL, 16);
}

uint64_t status_digest(const MrTree *status) {
        _cleanup_buf_ MrBuf json = {};

        mr_json_write(status, 0, &json);
        return digest_of(&json);
}

static uint64_t moment(const Watched *watched) {
        return pace_now(watched->of->follow->event, CLOCK_MONOTONIC);
}

static bool is_tenant(const Watched *watched) {
        return watched->of->kind->about_kind;
}

static const char *finalizer_of(const Watched *watched) {
        return watched->of->kind->finalizer ? watched->of->kind->finalizer : FINALIZER;
}

bool watched_has_our_finalizer(const Watched *watched) {
        return watched_has_finalizer(watched, finalizer_of(watched));
}

/* The server may normalize a status. Its form of what we sent counts as equal. */
static bool wants_status(const Watched *watched) {
        if (watched_is_gone(watched))
                return false;
        if (watched->adoption.is_active)
                return watched->wanted && watched->wanted_digest != watched->status;
        if (!watched->wanted || (watched->wanted_digest == watched->status && !watched->pruned))
                return false;
        return watched->wanted_digest != watched->sent || watched->became != watched->status ||
               pruned_is_lost(watched);
}

/* A record that outlasts its resource would tell the next daemon to delete the entities. */
static bool wants_release(const Watched *watched) {
        return (watched->is_foreign ? watched->is_disowned : watched->is_released) &&
               watched_has_our_finalizer(watched) && !watched->record;
}

static bool wants_hold(const Watched *watched) {
        return watched->needs_finalizer && !watched->is_foreign && !watched->is_deleting &&
               !watched_has_our_finalizer(watched) && !watched_is_gone(watched) &&
               (watched->has_status || !watched_is_recorded(watched));
}

static bool wants_any(const Watched *watched) {
        return wants_status(watched) || wants_release(watched) || wants_hold(watched);
}

/* Without a record, a creation waits for the finalizer, and a ready tenant must have it. Any other
 * status goes first, because a finalizer without a status looks like a restored backup. After
 * failures the two take turns, because only one of them may be denied. */
static bool holds_next(const Watched *watched) {
        bool is_first = watched->is_creating || watched->is_ready || watched->sent;

        return wants_hold(watched) &&
               (!wants_status(watched) || (is_first && watched->failures % 2 == 0));
}

static WriteRank rank_of(const Watched *watched) {
        if (!is_tenant(watched))
                return WRITE_AT_ONCE;
        return holds_next(watched) && !watched_is_recorded(watched) ? WRITE_FINALIZER
                                                                    : WRITE_STATUS;
}

/* The core sends the status again with each change of the resource, so it need not be kept. */
void watched_check(Watched *watched) {
        record_check(watched);
        if (watched->request)
                return;
        if (!wants_status(watched))
                free(TAKE(watched->wanted));
        if (wants_any(watched))
                writes_add(watched, rank_of(watched));
        else
                writes_remove(watched);
}

static uint64_t n_delayed(const Watched *watched) {
        return watched->of->follow->writes.delayed.n;
}

static void write_within(Watched *watched, uint64_t usec) {
        if (watched->not_before_usec > moment(watched) + usec)
                watched->not_before_usec = moment(watched) + usec;
}

static void delay_unready(Watched *watched) {
        watched->not_before_usec =
                moment(watched) + UNREADY_USEC +
                (watched->is_creating ? n_delayed(watched) * CREATING_EACH_USEC : 0);
}

static void pace_tenant(Watched *watched, const MrTree *status) {
        const MrTree *ready = mr_tree_find(status, "conditions[Ready]", false);

        watched->is_creating = mr_streq(mr_tree_get_string(ready, "reason"), "Creating");
        watched->is_ready = mr_streq(mr_tree_get_string(ready, "status"), "True");
        watched->has_record = mr_tree_get(status, STATUS_MANAGES);
        if (watched->failures)
                return;
        if (watched->is_ready)
                watched->not_before_usec = 0;
        else if (!wants_status(watched))
                delay_unready(watched);
        else if (!watched->is_creating)
                write_within(watched, UNREADY_USEC);
}

/* The status of a pool that is not ready only repeats that of its cluster. */
static bool is_progress(const Watched *watched, const MrTree *status) {
        const MrTree *ready = mr_tree_find(status, "conditions[Ready]", false);

        return watched->of->kind->owner_kind && !watched->of->kind->is_task
                       ? mr_streq(mr_tree_get_string(ready, "status"), "False")
                       : mr_streq(mr_tree_get_string(ready, "reason"), "Creating");
}

static void pace_cluster(Watched *watched, const MrTree *status) {
        /* A new status does not wait out the long interval of an overwritten one. */
        write_within(watched, INTERVAL_USEC);
        if (!is_progress(watched, status))
                watched->yields_usec = 0;
        else if (!wants_status(watched))
                watched->yields_usec = moment(watched) + YIELD_USEC;
}

void watched_want_status(Watched *watched, const MrTree *status) {
        _cleanup_buf_ MrBuf json = {};

        if (watched_is_gone(watched))
                record_note_status(watched->record, status);
        if (!watched_takes_status(watched, status)) {
                free(TAKE(watched->wanted));
                watched->wanted_digest = 0;
                return watched_check(watched);
        }
        mr_json_write(status, 0, &json);
        uint64_t digest = digest_of(&json);
        bool is_new = digest != watched->wanted_digest;
        if (is_new && is_tenant(watched))
                pace_tenant(watched, status);
        else if (is_new && !watched->failures)
                pace_cluster(watched, status);
        free(watched->wanted);
        watched->wanted = mr_strdup(mr_buf_text(&json));
        watched->wanted_digest = digest;
        if (watched->adoption.is_active)
                watched->adoption.wanted = status_adoption_phase(status);
        watched_check(watched);
}

/* A tenant does not wait for a status that cannot be written, unless that records its rights. */
bool watched_await_status(Watched *watched) {
        watched->yields_usec = 0;
        if (!is_tenant(watched))
                return !watched->request && !wants_status(watched);
        watched->is_awaited = wants_status(watched) &&
                              (watched->failures ? watched->has_record
                                                 : !(watched->pruned && watched->pruned->failures));
        if (watched->is_awaited && !watched->failures) {
                watched->not_before_usec = 0;
                watched_check(watched);
        }
        return !watched->is_awaited;
}

void watched_hold(Watched *watched) {
        watched->needs_finalizer = true;
        watched->is_released = false;
        watched_check(watched);
}

void watched_release(Watched *watched) {
        watched->needs_finalizer = false;
        watched->is_released = watched_has_our_finalizer(watched);
        if (watched->record)
                watched->record->is_released = true;
        /* A status "Creating" may be minutes away. */
        if (watched->is_released && !watched->failures)
                write_within(watched, UNREADY_USEC);
        watched_check(watched);
}

/* --- requests */

void patch_add(MrTree *patch, const char *operation, const char *path, MrTree *take_value) {
        MrTree *entry = mr_tree_append(patch, mr_tree_new_map());

        mr_tree_set_string(entry, "op", operation);
        mr_tree_set_string(entry, "path", path);
        mr_tree_set(entry, "value", take_value);
}

/* A write in the stored version saves the server its conversions. That counts only for tenants,
 * which are many. A retry takes the watched version, because the CRD may have been replaced. */
static char *write_path(const Watched *watched) {
        ApiKind api = watched->of->api;

        if (is_tenant(watched) && !watched->failures)
                api.group = mr_tree_get_string(watched->of->follow->stored, api.kind) ?: api.group;
        return api_path(&api, watched->ns, watched->name);
}

static Request *send_patch(const Watched *watched, const char *subresource, const MrTree *patch,
                           ClientDone done, void *userdata) {
        _cleanup_free_ char *path = write_path(watched);
        const char *type = mr_tree_type(patch) == MR_TREE_LIST ? PATCH_TYPE : MERGE_TYPE;
        _cleanup_free_ char *url = mr_strf("%s%s?fieldManager=millrace", path, subresource);

        return client_request(watched->of->follow->client, &(RequestArgs){
                                                                   .method = "PATCH",
                                                                   .path = url,
                                                                   .type = type,
                                                                   .content = patch,
                                                                   .timeout_sec = TIMEOUT_SEC,
                                                                   .done = done,
                                                                   .userdata = userdata,
                                                           });
}

/* The uid test protects a new resource of the same name. */
static MrTree *patch_of(const Watched *watched) {
        MrTree *patch = mr_tree_new_list();

        patch_add(patch, "test", "/metadata/uid", mr_tree_new_string(watched->uid));
        return patch;
}

/* Tests the finalizers so that concurrent edits survive. A resourceVersion test would conflict with
 * our own first status write. */
static MrTree *finalizers_patch(const Watched *watched, MrTree *take_finalizers) {
        MrTree *patch = patch_of(watched);

        patch_add(patch, "test", "/metadata/finalizers",
                  watched->finalizers ? mr_tree_copy(watched->finalizers) : mr_tree_new_null());
        patch_add(patch, "add", "/metadata/finalizers", take_finalizers);
        return patch;
}

Request *watched_add_finalizer(Watched *watched, ClientDone done, void *userdata) {
        MrTree *finalizers =
                watched->finalizers ? mr_tree_copy(watched->finalizers) : mr_tree_new_list();

        mr_tree_append(finalizers, mr_tree_new_string(finalizer_of(watched)));
        _cleanup_(mr_tree_freep) MrTree *patch = finalizers_patch(watched, finalizers);
        watched->race_usec = moment(watched) + SERVER_TIMEOUT_USEC;
        return send_patch(watched, "", patch, done, userdata);
}

static MrTree *without_ours(const Watched *watched) {
        const MrTree *finalizers = watched->finalizers;
        MrTree *rest = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(finalizers); i++)
                if (!mr_streq(mr_tree_string(mr_tree_at(finalizers, i)), finalizer_of(watched)))
                        mr_tree_append(rest, mr_tree_copy(mr_tree_at(finalizers, i)));
        return rest;
}

/* The API server reads the finalizers first, and deletes the resource later. It ignores one that
 * arrives in between. The core must not see that one, or it takes the deletion for a loss. */
void watched_take_deleted(Watched *watched, const MrTree *resource) {
        if (watched->is_deleting || moment(watched) >= watched->race_usec)
                return;
        _cleanup_(mr_tree_freep) MrTree *last = mr_tree_copy(resource);
        mr_tree_set(mr_tree_get(last, "metadata"), "finalizers", without_ours(watched));
        follow_take(watched, last);
}

static void report_failure(const Watched *watched, int r, const MrError *err) {
        _cleanup_error_ MrError own = {};

        (void) mr_fail(&own, mr_error_kind(err, r), NULL, "%s/%s cannot be written to: %s",
                       watched->ns, watched->name, err->message ? err->message : strerror(-r));
        followed_report(watched->of, r, &own);
}

/* Conflicts and 404 are not reported: the watch delivers the new state for the retry. */
static void note_failure(Watched *watched, int r, const MrError *err) {
        watched->not_before_usec =
                moment(watched) + pace_backoff(watched->failures++, BACKOFF_MAX_SEC);
        if (r != -ENOENT && mr_error_kind(err, r) != MR_CONFLICT && watched->failures > 1)
                report_failure(watched, r, err);
}

static void note_success(Watched *watched, const MrTree *answer) {
        bool was_failed = watched->failures > 1;

        watched->failures = 0;
        /* A new status that waits already keeps its own time. */
        if (!is_tenant(watched) || watched->wanted_digest == watched->sent)
                watched->not_before_usec = moment(watched) + record_delay(watched, INTERVAL_USEC);
        if (was_failed)
                followed_report(watched->of, 0, NULL);
        follow_take(watched, answer);
}

/* Takes the answer to any write. Returns whether it succeeded. */
static bool end_write(Watched *watched, int r, const MrError *err, MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;

        watched->request = NULL;
        writes_remove(watched);
        /* The resource exists, so it was the version that the server did not find. */
        if (r >= 0 && watched->failures && watched->was_not_found)
                mr_tree_remove(watched->of->follow->stored, watched->of->api.kind);
        watched->was_not_found = r == -ENOENT;
        if (r >= 0)
                note_success(watched, answer);
        else
                note_failure(watched, r, err);
        return r >= 0;
}

static void go_on(Watched *watched) {
        const Follow *follow = watched->of->follow;

        watched_check(watched);
        if (watched->is_awaited && watched_await_status(watched))
                follow->concerns(follow->concerned, watched->ns, watched->name);
}

static void on_status(void *userdata, int r, const MrError *err, unsigned status _unused_,
                      MrTree *take_answer) {
        Watched *watched = userdata;
        const MrTree *stored = mr_tree_get(take_answer, "status");
        bool is_whole = r >= 0 && pruned_learn(watched, stored);

        watched->sending = mr_tree_free(watched->sending);
        if (r >= 0)
                watched->became = is_whole ? status_digest(stored) : 0;
        if (end_write(watched, r, err, take_answer) && watched->sent == watched->wanted_digest) {
                unsigned failures = watched->pruned ? watched->pruned->failures : 0;
                if (!is_whole)
                        watched->not_before_usec =
                                failures ? moment(watched) + pace_backoff(failures, BACKOFF_MAX_SEC)
                                         : 0;
                else if (watched->became != watched->status)
                        watched->not_before_usec = moment(watched) + OVERWRITTEN_USEC;
        }
        go_on(watched);
}

static void on_released(void *userdata, int r, const MrError *err, unsigned status _unused_,
                        MrTree *take_answer) {
        Watched *watched = userdata;

        if (r >= 0)
                watched->is_released = false;
        (void) end_write(watched, r, err, take_answer);
        go_on(watched);
}

/* The core can now create the entities. Any status but "Creating" follows at once. */
static void on_held(void *userdata, int r, const MrError *err, unsigned status _unused_,
                    MrTree *take_answer) {
        Watched *watched = userdata;
        const Follow *follow = watched->of->follow;

        if (!end_write(watched, r, err, take_answer))
                return go_on(watched);
        if (watched->is_creating && !watched->is_awaited)
                delay_unready(watched);
        else
                watched->not_before_usec = 0;
        go_on(watched);
        if (is_tenant(watched))
                follow->concerns(follow->concerned, watched->ns, watched->name);
}

static void begin_release(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *patch = finalizers_patch(watched, without_ours(watched));

        /* A deletion that we have not seen yet needs the finalizer. */
        if (!watched->is_deleting)
                patch_add(patch, "test", "/metadata/deletionTimestamp", mr_tree_new_null());
        watched->request = send_patch(watched, "", patch, on_released, watched);
}

/* After a restore of etcd, a write may come before the next list. It must not replace the restored
 * status, which alone shows that the spec is old. */
void watched_send_status(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *patch = patch_of(watched);

        if (watched->generation > 0)
                patch_add(patch, "test", "/metadata/generation",
                          mr_tree_new_int(watched->generation));
        patch_add(patch, "add", "/status", mr_tree_copy(watched->sending));
        watched->request = send_patch(watched, "/status", patch, on_status, watched);
}

static void on_adoption_saved(void *userdata, int r, const MrError *err, unsigned status _unused_,
                              MrTree *take_answer) {
        (void) end_write(userdata, r, err, take_answer);
        go_on(userdata);
}

static void save_adoption(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *patch = watched_adoption_patch(watched);

        watched->request = send_patch(watched, "", patch, on_adoption_saved, watched);
}

static void begin_status(Watched *watched) {
        if (watched->adoption.is_active)
                return save_adoption(watched);
        /* A cancelled write leaves its status behind. */
        mr_tree_free(watched->sending);
        watched->sending = mr_json_parse(watched->wanted);
        if (!watched->sending)
                return;
        watched->sent = watched->wanted_digest;
        /* The answer to the last write says nothing about this one. */
        watched->became = 0;
        pruned_save(watched);
}

/* Whether its progress has to wait. Otherwise it is counted as written. */
static bool yields(const Watched *watched) {
        Follow *follow = watched->of->follow;
        uint64_t now = moment(watched), *until = &follow->writes.progress_usec;

        if (now >= watched->yields_usec || !wants_status(watched))
                return false;
        if (client_is_busy(follow->client) || *until >= now + PROGRESS_BURST * PROGRESS_EACH_USEC)
                return true;
        *until = (*until > now ? *until : now) + PROGRESS_EACH_USEC;
        return false;
}

bool watched_begin_write(Watched *watched) {
        if (wants_release(watched))
                begin_release(watched);
        else if (holds_next(watched))
                watched->request = watched_add_finalizer(watched, on_held, watched);
        else if (yields(watched)) {
                watched->not_before_usec = moment(watched) + INTERVAL_USEC;
                watched_check(watched);
        } else if (wants_status(watched))
                begin_status(watched);
        return watched->request;
}
