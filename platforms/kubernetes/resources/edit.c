/* Creates, changes and deletes custom resources on behalf of the core. */

#include <errno.h>

#include "follow.h"
#include "internal/team-config.h"
#include "str.h"

#define TIMEOUT_SEC 30

typedef struct Edit {
        ListEntry entry; /* in Follow.edits */
        Follow *follow;
        Followed *kind; /* NULL: a ConfigMap */
        MrVerb verb;
        Request *request;
        MrApplied done;
        void *userdata;
} Edit;

static void remove_config_map(const Edit *after, const MrTree *map);

/* The core must see the new version before it plans again, and the watch may be slower. */
static void on_answer(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;
        _cleanup_free_ Edit *edit = userdata;

        list_remove(&edit->entry);
        if (r >= 0 && !edit->kind && edit->verb == MR_VERB_UPDATE && team_config_is_empty(answer))
                return remove_config_map(edit, answer);
        if (r >= 0 && edit->kind &&
            mr_streq(mr_tree_get_string(answer, "kind"), edit->kind->kind->name) &&
            (edit->verb != MR_VERB_REMOVE || mr_tree_find(answer, "metadata.finalizers", false)))
                watched_sink.put(edit->kind, answer);
        /* The watch of a ConfigMap may not have reported its creation yet. */
        if ((r == -ENOENT && edit->verb == MR_VERB_REMOVE) || (status == 409 && !edit->kind))
                r = 0;
        edit->done(edit->userdata, r, err, mr_results_after(r >= 0));
}

/* An update fails if a user has changed the spec since it was read. */
static MrTree *content_of(const Followed *kind, MrVerb verb, const MrTree *resource) {
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        MrTree *content;

        if (verb == MR_VERB_CREATE) {
                content = mr_tree_copy(resource);
                mr_tree_set_string(content, "apiVersion", mr_below(kind->group, "/apis"));
        } else if (verb == MR_VERB_UPDATE) {
                content = mr_tree_new_list();
                patch_add(content, "test", "/metadata/uid",
                          mr_tree_copy(mr_tree_get(metadata, "uid")));
                patch_add(content, "test", "/metadata/generation",
                          mr_tree_copy(mr_tree_get(metadata, "generation")));
                patch_add(content, "add", "/spec", mr_tree_copy(mr_tree_get(resource, "spec")));
        } else {
                content = mr_tree_new_map();
                mr_tree_set_string(mr_tree_need_map(content, "preconditions"), "uid",
                                   mr_tree_get_string(metadata, "uid"));
        }
        return content;
}

static void send_edit(Follow *follow, Edit like, RequestArgs args) {
        Edit *edit = mr_new(Edit, 1);

        *edit = like;
        edit->follow = follow;
        args.timeout_sec = TIMEOUT_SEC;
        args.done = on_answer;
        args.userdata = edit;
        list_append(&follow->edits, &edit->entry);
        edit->request = client_request(follow->client, &args);
}

/* The precondition keeps a key that another daemon has added meanwhile. */
static void remove_config_map(const Edit *after, const MrTree *map) {
        const MrTree *metadata = mr_tree_get(map, "metadata");
        _cleanup_(mr_tree_freep) MrTree *options = mr_tree_new_map();
        _cleanup_free_ char *path =
                api_path(api_kind_of_manifest("ConfigMap"),
                         mr_tree_get_string(metadata, "namespace"), MR_TEAM_CONFIG);

        mr_tree_set_string(mr_tree_need_map(options, "preconditions"), "resourceVersion",
                           mr_tree_get_string(metadata, "resourceVersion"));
        send_edit(after->follow,
                  (Edit){.verb = MR_VERB_REMOVE, .done = after->done, .userdata = after->userdata},
                  (RequestArgs){.method = "DELETE",
                                .path = path,
                                .type = "application/json",
                                .content = options});
}

/* An update sets the keys that `map` has. The core learns the result from its reference. */
static void edit_config_map(Follow *follow, Edit like, const MrTree *map) {
        const MrTree *metadata = mr_tree_get(map, "metadata");
        bool is_new = like.verb == MR_VERB_CREATE;
        _cleanup_free_ char *path = api_path(api_kind_of_manifest("ConfigMap"),
                                             mr_tree_get_string(metadata, "namespace"),
                                             is_new ? NULL : mr_tree_get_string(metadata, "name"));

        send_edit(follow, like,
                  (RequestArgs){.method = is_new ? "POST" : "PATCH",
                                .path = path,
                                .type = is_new ? NULL : MERGE_TYPE,
                                .content = map});
}

int edit_begin(Follow *follow, MrVerb verb, const MrTree *resource, MrApplied done, void *userdata,
               MrError *err) {
        const MrTree *metadata = mr_tree_get(resource, "metadata");
        Followed *kind =
                follow ? follow_find_kind(follow, mr_tree_get_string(resource, "kind")) : NULL;
        Edit like = {.kind = kind, .verb = verb, .done = done, .userdata = userdata};

        if (follow && mr_streq(mr_tree_get_string(resource, "kind"), "ConfigMap")) {
                edit_config_map(follow, like, resource);
                return 0;
        }
        if (!kind)
                return mr_fail(err, MR_BUG, NULL, "resources of this kind are not watched");
        _cleanup_free_ char *path =
                api_path(&kind->api, mr_tree_get_string(metadata, "namespace"),
                         verb == MR_VERB_CREATE ? NULL : mr_tree_get_string(metadata, "name"));
        _cleanup_(mr_tree_freep) MrTree *content = content_of(kind, verb, resource);
        RequestArgs args = {
                .method = verb == MR_VERB_CREATE   ? "POST"
                          : verb == MR_VERB_UPDATE ? "PATCH"
                                                   : "DELETE",
                .path = path,
                .type = verb == MR_VERB_UPDATE ? PATCH_TYPE : "application/json",
                .content = content,
        };

        send_edit(follow, like, args);
        return 0;
}

void edits_done(Follow *follow) {
        for (ListEntry *entry = follow->edits.first, *next; entry; entry = next) {
                Edit *edit = LIST_ITEM(Edit, entry, entry);
                next = entry->next;
                client_cancel(follow->client, edit->request);
                free(edit);
        }
}
