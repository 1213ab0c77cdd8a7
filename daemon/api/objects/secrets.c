/* Serves Secrets in the format of Kubernetes. Generated Secrets are read-only; a user's Secrets are
 * ordinary resources. */

#include <errno.h>

#include "api/objects/objects.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/credentials.h"

static void answer_one(Call *call, const MrTree *objects) {
        _cleanup_free_ char *key = mr_strf("%s/%s", call->ns, call->name);
        const MrTree *object = mr_tree_get(objects, key);
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (object)
                return call_answer_object(call, 200, mr_tree_copy(object));
        (void) mr_fail(&err, MR_INVALID, NULL, "there is no secret %s in namespace %s", call->name,
                       call->ns);
        call_fail_error(call, -ENOENT, &err);
}

static void handle_read(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *objects = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!call->name && http_request_flag(call->request, "watch"))
                return api_start_watch(call);
        if (call->name && !call->ns)
                return call_fail(call, 404,
                                 "say in which namespace: /api/v1/namespaces/NAMESPACE/secrets/%s",
                                 call->name);
        int r = api_read_secrets(call->api, call->ns, call->name, &objects, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        if (call->name)
                answer_one(call, objects);
        else
                call_answer_list(call, TAKE(objects), store_version(call->api->store));
}

static int found_one(void *userdata, const char *ns _unused_, const char *name _unused_,
                     const char *key _unused_, const void *data _unused_, size_t size _unused_) {
        *(bool *) userdata = true;
        return 0;
}

/* Generated Secrets are read-only, except those of a CA: users may bring their own. */
static bool is_made_here(Call *call, const char *name) {
        bool is_found = false;

        if (!name || !call->ns || api_is_authority(name) || mr_ends_with(name, "-ca-cert"))
                return false;
        (void) store_secret_each(call->api->store, call->ns, name, found_one, &is_found, NULL);
        return is_found;
}

static bool is_written(Call *call) {
        _cleanup_resource_ StoreResource written = {};

        return store_get(call->api->store, "Secret", call->ns, call->name, &written, NULL) >= 0;
}

static bool has_values(const MrTree *secret) {
        return mr_tree_size(mr_tree_get(secret, "data")) +
                       mr_tree_size(mr_tree_get(secret, "stringData")) >
               0;
}

/* A user's Secret may share the name of a generated one if it has no values, so that its
 * annotations can request an action. Otherwise sends 409 and returns a negative errno. */
static int check_made_here(Call *call, const MrTree *body) {
        bool is_removal = call_is(call, "DELETE");
        const char *name =
                call->name ? call->name : mr_tree_get_string(mr_tree_get(body, "metadata"), "name");

        if (!is_made_here(call, name) || (is_removal ? is_written(call) : !has_values(body)))
                return 0;
        call_fail(call, 409, "millrace makes the secret %s itself; %s", name,
                  is_removal ? "it goes with its resource" : "give yours another name");
        return -EEXIST;
}

/* The engine then makes new credentials. */
static void delete_credentials(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *objects = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *key = mr_strf("%s/%s", call->ns, call->name);

        int r = api_read_secrets(call->api, call->ns, call->name, &objects, &err);
        if (r >= 0 && (call_read_options(call) < 0 ||
                       call_read_deletion(call, mr_tree_get(objects, key)) < 0))
                return;
        if (r >= 0 && !call->options.is_dry_run)
                r = store_secret_remove(call->api->store, call->ns, call->name, &err);
        if (r < 0)
                return call_fail_error(call, r, &err);
        answer_one(call, objects);
}

/* A patch of a generated Secret creates the user's Secret that carries its annotations. */
static void handle_patch(Call *call) {
        _cleanup_resource_ StoreResource stored = {};
        bool is_new = false;

        if (!is_written(call))
                (void) store_secret_each(call->api->store, call->ns, call->name, found_one, &is_new,
                                         NULL);
        if (is_new)
                stored.tree = api_object_new("v1", "Secret");
        if (call_read_options(call) < 0 || (!is_new && call_get_stored(call, &stored) < 0) ||
            call_patch_secret(call, &stored.tree) < 0 || call_check_object(call, stored.tree) < 0 ||
            check_made_here(call, stored.tree) < 0)
                return;
        store_rehearse(call->api->store, call->options.is_dry_run);
        (is_new ? call_create : call_update)(call, stored.tree);
        store_rehearse(call->api->store, false);
}

void api_handle_secrets(Call *call) {
        static const MrKind generated_only = {.name = "Secret", .is_data = true};
        _cleanup_(mr_tree_freep) MrTree *body = NULL;

        if (!call->kind)
                call->kind = &generated_only;
        if (call_is(call, "GET"))
                return handle_read(call);
        if (call->kind == &generated_only)
                return call_fail(call, 405,
                                 "secrets are read-only here; millrace makes them from resources");
        if (call_is(call, "DELETE") && call->ns && call->name && !is_written(call) &&
            store_secret_is_of_user(call->api->store, call->ns, call->name))
                return delete_credentials(call);
        if (call_is(call, "PATCH") && call->ns &&
            !mr_streq(call->request->content_type, APPLY_PATCH))
                return handle_patch(call);
        if ((call_is(call, "DELETE") || call_body(call, &body) >= 0) &&
            check_made_here(call, body) >= 0)
                api_handle_resource(call);
}
