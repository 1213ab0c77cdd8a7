/* Serves Secrets in the format of Kubernetes. Generated Secrets are read-only; a user's Secrets are
 * ordinary resources. A CA key is never returned, because it can sign certificates for any node or
 * user. */

#include <errno.h>
#include <string.h>

#include "api/objects/objects.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "store/credentials.h"

static bool is_authority(const char *name) {
        return mr_ends_with(name, "-cluster-ca") || mr_ends_with(name, "-clients-ca");
}

static bool is_hidden(const char *name, const char *key) {
        return mr_streq(key, "ca.key") || (is_authority(name) && mr_ends_with(key, ".key"));
}

static int add_value(void *userdata, const char *ns _unused_, const char *name, const char *key,
                     const void *data, size_t size) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (is_hidden(name, key))
                return 0;
        mr_base64(data, size, &text);
        mr_tree_set_string(userdata, key, mr_buf_text(&text));
        return 0;
}

/* Converts an entry of store_secret_list() to a Kubernetes Secret. */
static int secret_object(Store *store, const MrTree *entry, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *object = mr_tree_new_map();
        MrTree *metadata = mr_tree_need_map(object, "metadata"),
               *data = mr_tree_need_map(object, "data");
        const char *ns = mr_tree_get_string(entry, "namespace"),
                   *name = mr_tree_get_string(entry, "name");
        _cleanup_free_ char *version =
                mr_strf("%lld", (long long) mr_tree_get_int(entry, "version", 0));

        mr_tree_set_string(object, "apiVersion", "v1");
        mr_tree_set_string(object, "kind", "Secret");
        mr_tree_set_string(object, "type", "Opaque");
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", ns);
        mr_tree_set_string(metadata, "resourceVersion", version);
        mr_tree_set_string(metadata, "creationTimestamp",
                           mr_tree_get_string(entry, "creationTimestamp"));
        if (mr_tree_size(mr_tree_get(entry, "labels")) > 0)
                mr_tree_set(metadata, "labels", mr_tree_copy(mr_tree_get(entry, "labels")));
        if (mr_tree_size(mr_tree_get(entry, "annotations")) > 0)
                mr_tree_set(metadata, "annotations",
                            mr_tree_copy(mr_tree_get(entry, "annotations")));
        int r = store_secret_each(store, ns, name, add_value, data, err);
        if (r < 0)
                return r;
        *ret = TAKE(object);
        return 0;
}

/* In a user's Secret, a base64 value may span several lines. */
static void join_lines(MrTree *data, const char *key) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        const char *value = mr_tree_get_string(data, key);

        for (; value && *value; value++)
                if (*value != '\n' && *value != '\r')
                        mr_buf_putc(&text, *value);
        mr_tree_set_string(data, key, mr_buf_text(&text));
}

void api_hide_values(MrTree *object) {
        const char *name = mr_tree_get_string(mr_tree_get(object, "metadata"), "name");

        if (!mr_streq(mr_tree_get_string(object, "kind"), "Secret") ||
            !mr_streq(mr_tree_get_string(object, "apiVersion"), "v1"))
                return;
        const MrTree *texts = mr_tree_get(object, "stringData");
        MrTree *data = mr_tree_type(mr_tree_get(object, "data")) == MR_TREE_MAP
                               ? mr_tree_get(object, "data")
                               : mr_tree_set(object, "data", mr_tree_new_map());
        for (size_t i = 0; i < mr_tree_size(data); i++)
                join_lines(data, mr_tree_key(data, i));
        for (size_t i = 0; i < mr_tree_size(texts); i++) {
                _cleanup_(mr_buf_wipe) MrBuf text = {};
                const char *value = mr_tree_string(mr_tree_at(texts, i));
                mr_base64(value ? value : "", value ? strlen(value) : 0, &text);
                mr_tree_set_string(data, mr_tree_key(texts, i), mr_buf_text(&text));
        }
        mr_tree_remove(object, "stringData");
        for (size_t i = mr_tree_size(data); i > 0; i--)
                if (is_hidden(name, mr_tree_key(data, i - 1)))
                        mr_tree_remove_at(data, i - 1);
        /* kubectl keeps a copy of the whole Secret there. */
        MrTree *annotations = mr_tree_find(object, "metadata.annotations", false);
        const char *applied = mr_tree_get_string(annotations, LAST_APPLIED);
        if (applied && strstr(applied, is_authority(name) ? ".key\"" : "\"ca.key\""))
                mr_tree_remove(annotations, LAST_APPLIED);
}

/* Returns how many hidden keys there are. With a NULL `to`, it only counts. */
static size_t copy_hidden(const char *name, const MrTree *from, MrTree *to) {
        static const char *const fields[] = {"data", "stringData"};
        size_t n = 0;

        for (size_t f = 0; f < MR_ELEMENTS(fields); f++) {
                const MrTree *values = mr_tree_get(from, fields[f]);
                for (size_t i = 0; mr_tree_type(values) == MR_TREE_MAP && i < mr_tree_size(values);
                     i++) {
                        const char *key = mr_tree_key(values, i);
                        if (!is_hidden(name, key))
                                continue;
                        n++;
                        /* A field of the wrong type stays, so that validation refuses it. */
                        MrTreeType type = mr_tree_type(mr_tree_get(to, fields[f]));
                        if (to && (type == MR_TREE_MAP || type == MR_TREE_NULL))
                                mr_tree_set(mr_tree_need_map(to, fields[f]), key,
                                            mr_tree_copy(mr_tree_at(values, i)));
                }
        }
        return n;
}

void call_keep_hidden(const Call *call, MrTree *object) {
        _cleanup_resource_ StoreResource stored = {};

        if (mr_streq(call->kind->name, "Secret") && copy_hidden(call->name, object, NULL) == 0 &&
            store_get(call->api->store, "Secret", call->ns, call->name, &stored, NULL) >= 0 &&
            !api_metadata(stored.tree, "deletionTimestamp"))
                copy_hidden(call->name, stored.tree, object);
}

static void add_missing(MrTree *map, const MrTree *from) {
        for (size_t i = 0; i < mr_tree_size(from); i++)
                if (!mr_tree_get(map, mr_tree_key(from, i)))
                        mr_tree_set(map, mr_tree_key(from, i), mr_tree_copy(mr_tree_at(from, i)));
}

/* Fills the gaps of a user's Secret from the generated Secret of the same name. The user's Secret
 * may have no values and only carry annotations. */
static void complete_object(MrTree *written, const MrTree *made) {
        MrTree *metadata = mr_tree_get(written, "metadata");
        const MrTree *known = mr_tree_get(made, "metadata");

        add_missing(mr_tree_need_map(written, "data"), mr_tree_get(made, "data"));
        if (mr_tree_get(known, "labels"))
                add_missing(mr_tree_need_map(metadata, "labels"), mr_tree_get(known, "labels"));
        if (mr_tree_get(known, "annotations"))
                add_missing(mr_tree_need_map(metadata, "annotations"),
                            mr_tree_get(known, "annotations"));
        add_missing(written, made);
}

static void add_object(MrTree *objects, MrTree *take_object) {
        const MrTree *metadata = mr_tree_get(take_object, "metadata");
        _cleanup_free_ char *key = mr_strf("%s/%s", mr_tree_get_string(metadata, "namespace"),
                                           mr_tree_get_string(metadata, "name"));
        const MrTree *made = mr_tree_get(objects, key);

        if (made)
                complete_object(take_object, made);
        mr_tree_set(objects, key, take_object);
}

/* A user's Secret overlays a generated one. */
int api_read_secrets(const Api *api, const char *ns, const char *name, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *entries = NULL, *objects = mr_tree_new_map();
        _cleanup_resources_ StoreResources written = {};
        Store *store = api->store;

        int r = store_secret_list(store, ns, &entries, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(entries); i++) {
                MrTree *object = NULL;
                if (name && !mr_streq(name, mr_tree_get_string(mr_tree_at(entries, i), "name")))
                        continue;
                r = secret_object(store, mr_tree_at(entries, i), &object, err);
                if (r >= 0)
                        add_object(objects, object);
        }
        if (r >= 0)
                r = store_list(store, "Secret", ns, &written, err);
        for (size_t i = 0; r >= 0 && i < written.n; i++) {
                if (name && !mr_streq(name, written.items[i].name))
                        continue;
                api_hide_values(written.items[i].tree);
                add_object(objects, TAKE(written.items[i].tree));
        }
        if (r >= 0)
                *ret = TAKE(objects);
        return r;
}

static void answer_one(Call *call, const MrTree *objects) {
        _cleanup_free_ char *key = mr_strf("%s/%s", call->ns, call->name);
        const MrTree *object = mr_tree_get(objects, key);

        if (!object)
                return call_fail(call, 404, "there is no secret %s in namespace %s", call->name,
                                 call->ns);
        call_answer_object(call, 200, mr_tree_copy(object));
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

        if (!name || !call->ns || is_authority(name) || mr_ends_with(name, "-ca-cert"))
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
