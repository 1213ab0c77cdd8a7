/* Patches, and the scale subresource. */

#include <errno.h>
#include <string.h>

#include "api/formats/formats.h"
#include "api/objects/objects.h"
#include "sdk/str.h"

/* Without directives and lists in the metadata, a strategic patch of our kinds is a merge patch. */
static bool needs_strategy(const MrTree *patch, bool is_metadata) {
        if (mr_tree_type(patch) != MR_TREE_MAP)
                return is_metadata && mr_tree_size(patch) > 0;
        for (size_t i = 0; i < mr_tree_size(patch); i++) {
                const char *key = mr_tree_key(patch, i);
                if (*key == '$' ||
                    needs_strategy(mr_tree_at(patch, i), is_metadata || mr_streq(key, "metadata")))
                        return true;
        }
        return false;
}

static int patch_json(Call *call, MrTree *object) {
        _cleanup_(mr_tree_freep) MrTree *patch = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const MrBuf *body = &call->request->body;

        int r = mr_json_read(mr_buf_text(body), body->size, NULL, &patch, &err);
        if (r >= 0)
                r = json_patch_apply(object, patch, &err);
        if (r < 0)
                call_fail(call, patch ? 422 : 400, "%s", err.message);
        return r;
}

int call_patch(Call *call, MrTree **object) {
        _cleanup_(mr_tree_freep) MrTree *patch = NULL;
        const char *type = call->request->content_type;
        /* As in Kubernetes, only the built-in kinds take it. */
        bool is_strategic =
                call->kind->is_data && mr_streq(type, "application/strategic-merge-patch+json");

        if (mr_streq(type, JSON_PATCH))
                return patch_json(call, *object);
        if (!is_strategic && !mr_streq(type, MERGE_PATCH)) {
                call_fail(call, 415,
                          "a %s takes no patch of type %s; use application/merge-patch+json "
                          "(kubectl patch --type merge) or " JSON_PATCH,
                          call->kind->name, type ? type : "(none)");
                return -EINVAL;
        }
        if (call_body(call, &patch) < 0)
                return -EINVAL;
        if (is_strategic && needs_strategy(patch, false)) {
                call_fail(call, 400,
                          "a strategic patch cannot have directives or merge lists here; use "
                          "kubectl patch --type merge, or kubectl apply --server-side");
                return -EINVAL;
        }
        *object = mr_tree_merge_patch(*object, patch);
        return 0;
}

static MrTree *scale_of(const MrKind *kind, const MrTree *object) {
        static const char *const copied[] = {"name", "namespace", "uid", "resourceVersion",
                                             "creationTimestamp"};
        MrTree *scale = api_object_new("autoscaling/v1", "Scale");

        for (size_t i = 0; i < MR_ELEMENTS(copied); i++)
                mr_tree_set_string(mr_tree_need_map(scale, "metadata"), copied[i],
                                   api_metadata(object, copied[i]));
        mr_tree_set_int(mr_tree_need_map(scale, "spec"), "replicas",
                        mr_tree_find_int(object, kind->scale.wanted, 0));
        mr_tree_set_int(mr_tree_need_map(scale, "status"), "replicas",
                        mr_tree_find_int(object, kind->scale.found, 0));
        return scale;
}

static void set_at(MrTree *map, const char *path, MrTree *take_value) {
        for (const char *dot; (dot = strchr(path, '.')); path = dot + 1) {
                _cleanup_free_ char *key = mr_strndup(path, (size_t) (dot - path));
                map = mr_tree_need_map(map, key);
        }
        mr_tree_set(map, path, take_value);
}

static int write_scale(Call *call, MrTree *object, StoreResource *ret) {
        _cleanup_(mr_tree_freep) MrTree *scale =
                call_is(call, "PATCH") ? scale_of(call->kind, object) : NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        /* A patch of something else must not turn a default into 0. */
        if (scale && !mr_tree_find(object, call->kind->scale.wanted, false))
                mr_tree_set(mr_tree_get(scale, "spec"), "replicas", NULL);
        if ((scale ? call_patch(call, &scale) : call_body(call, &scale)) < 0 ||
            call_check_same(call, mr_tree_get(scale, "metadata"), object) < 0)
                return -EINVAL;
        const MrTree *spec = mr_tree_get(scale, "spec"), *replicas = mr_tree_get(spec, "replicas");
        /* Go omits a 0. A mistyped field must not pass for that. */
        bool is_zero = call_is(call, "PUT") && mr_tree_type(spec) == MR_TREE_MAP &&
                       mr_tree_size(spec) == 0;
        if (!mr_streq(mr_tree_get_string(scale, "kind"), "Scale") ||
            (!is_zero && mr_tree_type(replicas) != MR_TREE_INT)) {
                call_fail(call, 400,
                          "the request must give a Scale with a number in spec.replicas");
                return -EINVAL;
        }
        set_at(object, call->kind->scale.wanted, mr_tree_new_int(mr_tree_int(replicas, 0)));
        if (call_admit(call, object) < 0)
                return -EINVAL;
        int r = store_update(call->api->store, object, ret, &err);
        if (r < 0)
                call_fail_error(call, r, &err);
        return r;
}

void call_handle_scale(Call *call) {
        _cleanup_resource_ StoreResource stored = {}, written = {};

        if (!call->kind->scale.wanted)
                return call_fail(call, 404,
                                 "a %s cannot be scaled; scale a node pool, or edit the spec",
                                 call->kind->name);
        if (call_get_stored(call, &stored) < 0 ||
            (!call_is(call, "GET") && write_scale(call, stored.tree, &written) < 0))
                return;
        _cleanup_(mr_tree_freep) MrTree *scale =
                scale_of(call->kind, written.tree ? written.tree : stored.tree);
        http_response_json(call->response, 200, scale);
}
