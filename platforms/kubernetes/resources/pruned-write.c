/* Writes and removes the ConfigMap of pruned.h. */

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "approval.h"
#include "binding.h"
#include "pruned.h"
#include "str.h"

#define TIMEOUT_SEC 30
/* The most that a ConfigMap holds, less a margin. */
#define DATA_MAX 1000000U
/* PRUNED_OWNER_ANNOTATION as a JSON pointer. */
#define OWNER_PATH "/metadata/annotations/millrace.io~1status-of"

/* The field of a status that keeps a used token from approving again. */
#define APPROVAL_RECORD "approvalRecord"

static bool is_kept(const Watched *watched) {
        return !watched->of->kind->about_kind || mr_kind_is_binding(watched->of->kind) ||
               mr_tree_get(watched->sending, MR_APPROVALS_KEY) ||
               mr_tree_get(watched->sending, APPROVAL_RECORD);
}

/* --- which fields are pruned */

/* The server may drop a null, and normalize any other value. */
static bool lacks_part(const MrTree *stored, const MrTree *sent) {
        if (!stored)
                return mr_tree_type(sent) != MR_TREE_NULL;
        for (size_t i = 0; i < mr_tree_size(sent); i++)
                if (lacks_part(mr_tree_type(sent) == MR_TREE_MAP
                                       ? mr_tree_get(stored, mr_tree_key(sent, i))
                                       : mr_tree_at(stored, i),
                               mr_tree_at(sent, i)))
                        return true;
        return false;
}

bool pruned_learn(Watched *watched, const MrTree *stored) {
        const MrTree *sent = watched->sending;
        bool is_same = true;

        for (size_t i = 0; is_kept(watched) && i < mr_tree_size(sent); i++) {
                const char *field = mr_tree_key(sent, i);
                bool is_pruned = !mr_streq(field, "conditions") &&
                                 lacks_part(mr_tree_get(stored, field), mr_tree_at(sent, i)),
                     was_pruned = watched->pruned && mr_tree_get(watched->pruned->fields, field);
                if (is_pruned && !was_pruned)
                        mr_tree_set(pruned_need(watched)->fields, field, NULL);
                else if (was_pruned && !is_pruned)
                        mr_tree_remove(watched->pruned->fields, field);
                is_same = is_same && is_pruned == was_pruned;
        }
        Pruned *pruned = watched->pruned;
        if (!pruned)
                return true;
        pruned->is_lost = pruned->is_lost && pruned->error;
        pruned->failures = pruned->error ? pruned->failures + 1 : 0;
        /* The next write removes a ConfigMap that no status names any more. */
        return is_same && !pruned->error && (pruned->saving || !pruned->uid);
}

/* NULL: there is nothing to save. */
static char *text_to_save(const Watched *watched) {
        const MrTree *fields = watched->pruned->fields;
        _cleanup_(mr_tree_freep) MrTree *saved = mr_tree_new_map();
        _cleanup_buf_ MrBuf json = {};

        for (size_t i = 0; is_kept(watched) && i < mr_tree_size(fields); i++) {
                const MrTree *value = mr_tree_get(watched->sending, mr_tree_key(fields, i));
                if (value)
                        mr_tree_set(saved, mr_tree_key(fields, i), mr_tree_copy(value));
        }
        if (mr_tree_size(saved) == 0)
                return NULL;
        mr_json_write(saved, 0, &json);
        return mr_buf_take(&json);
}

/* --- the condition */

/* After a failure it goes on naming the last text that was saved. */
static void add_condition(Watched *watched) {
        const Pruned *pruned = watched->pruned;
        _cleanup_free_ char *digest = pruned->error ? mr_strdup(pruned->digest ?: "none")
                                                    : pruned_digest(pruned->saving),
                            *name = pruned_name(watched);
        _cleanup_free_ char *message = mr_strf(
                "%s in the ConfigMap %s has the fields that the CRD lacks%s%s", digest, name,
                pruned->error ? "; newer ones cannot be saved: " : "", pruned->error ?: "");
        MrTree *condition = mr_tree_append(mr_tree_need_list(watched->sending, "conditions"),
                                           mr_tree_new_map());

        mr_tree_set_string(condition, "type", PRUNED_CONDITION);
        mr_tree_set_string(condition, "status", pruned->error ? "False" : "True");
        mr_tree_set_string(condition, "message", message);
}

static void send_status(Watched *watched) {
        if (watched->pruned->saving)
                add_condition(watched);
        watched_send_status(watched);
}

/* --- requests */

static void send_request(Watched *watched, const char *method, const MrTree *content,
                         ClientDone done) {
        _cleanup_free_ char *name = pruned_name(watched);
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("ConfigMap"), watched->ns,
                                             mr_streq(method, "POST") ? NULL : name);
        RequestArgs args = {
                .method = method,
                .path = path,
                .type = mr_streq(method, "PATCH") ? PATCH_TYPE : NULL,
                .content = content,
                .timeout_sec = TIMEOUT_SEC,
                .done = done,
                .userdata = watched,
        };

        watched->request = client_request(watched->of->follow->client, &args);
}

/* The text that the server's status names stays, in case the next status is never written. */
static MrTree *data_of(const Pruned *pruned) {
        _cleanup_free_ char *digest = pruned_digest(pruned->saving);
        MrTree *data = mr_tree_new_map();

        if (pruned->text && strlen(pruned->text) + strlen(pruned->saving) <= DATA_MAX)
                mr_tree_set_string(data, pruned->digest, pruned->text);
        mr_tree_set_string(data, digest, pruned->saving);
        return data;
}

static void on_saved(void *userdata, int r, const MrError *err, unsigned status,
                     MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        Watched *watched = userdata;

        if (r >= 0)
                pruned_see(watched, answer);
        else if (status == 409)
                watched->pruned->error =
                        mr_strdup("millrace did not make that ConfigMap; rename or delete it");
        else
                watched->pruned->error = mr_strdup(err->message ?: strerror(-r));
        send_status(watched);
}

static void create(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_tree_new_map();
        _cleanup_free_ char *name = pruned_name(watched);
        MrTree *metadata = mr_tree_need_map(map, "metadata");

        mr_tree_set_string(map, "apiVersion", "v1");
        mr_tree_set_string(map, "kind", "ConfigMap");
        mr_tree_set(map, "data", data_of(watched->pruned));
        mr_tree_set_string(metadata, "name", name);
        /* With managed-by, a plan would take it for an obsolete object. */
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), "app.kubernetes.io/created-by",
                           "millrace");
        mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), PRUNED_OWNER_ANNOTATION,
                           watched->uid);
        watched_own(watched, metadata);
        send_request(watched, "POST", map, on_saved);
}

/* A failed test is a 422 without a cause. Creating then shows whether the name is taken. */
static void on_patched(void *userdata, int r, const MrError *err, unsigned status,
                       MrTree *take_answer) {
        if (r == -ENOENT || status == 422) {
                mr_tree_free(take_answer);
                create(userdata);
        } else
                on_saved(userdata, r, err, status, take_answer);
}

static void update(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_list();

        patch_add(patch, "test", OWNER_PATH, mr_tree_new_string(watched->uid));
        patch_add(patch, "add", "/data", data_of(watched->pruned));
        send_request(watched, "PATCH", patch, on_patched);
}

/* After a failure it goes with its owner. */
static void on_removed(void *userdata, int r _unused_, const MrError *err _unused_,
                       unsigned status _unused_, MrTree *take_answer) {
        mr_tree_free(take_answer);
        pruned_free(userdata);
        watched_send_status(userdata);
}

static void remove_map(Watched *watched) {
        _cleanup_(mr_tree_freep) MrTree *options = mr_tree_new_map();

        mr_tree_set_string(mr_tree_need_map(options, "preconditions"), "uid", watched->pruned->uid);
        send_request(watched, "DELETE", options, on_removed);
}

void pruned_save(Watched *watched) {
        Pruned *pruned = watched->pruned;

        if (!pruned)
                return watched_send_status(watched);
        free(TAKE(pruned->error));
        free(pruned->saving);
        pruned->saving = text_to_save(watched);
        _cleanup_free_ char *digest = pruned->saving ? pruned_digest(pruned->saving) : NULL;
        if (digest && !mr_streq(mr_tree_get_string(pruned->data, digest), pruned->saving))
                update(watched);
        else if (!digest && !pruned->digest && pruned->uid)
                remove_map(watched);
        else
                send_status(watched);
}
