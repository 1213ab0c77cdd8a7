/* API discovery, which kubectl requests first. It is derived from the registered kinds. */

#include "api/discovery/discovery.h"

#include <ctype.h>
#include <string.h>

#include "api/objects/objects.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* The release of Kubernetes whose clients the tests use. Tools choose their requests by it. */
#define MINOR "34"

static void add_strings(MrTree *list, const char *const *strings) {
        for (size_t i = 0; strings && strings[i]; i++)
                mr_tree_append(list, mr_tree_new_string(strings[i]));
}

static MrTree *add_resource(MrTree *list, const char *name, const char *kind, const char *verbs) {
        _cleanup_free_ char *words = mr_strdup(verbs),
                            *singular = mr_strdup(strchr(name, '/') ? "" : kind);
        MrTree *resource = mr_tree_append(mr_tree_need_list(list, "resources"), mr_tree_new_map());

        mr_tree_set_string(resource, "name", name);
        mr_tree_set_string(resource, "kind", kind);
        for (char *c = singular; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        mr_tree_set_string(resource, "singularName", singular);
        mr_tree_set_bool(resource, "namespaced", true);
        MrTree *all = mr_tree_need_list(resource, "verbs");
        for (char *rest = words; !mr_is_empty(rest);)
                mr_tree_append(all, mr_tree_new_string(strsep(&rest, " ")));
        return resource;
}

static MrTree *add_subresource(MrTree *list, const MrKind *kind, const char *sub,
                               const char *type) {
        _cleanup_free_ char *name = mr_strf("%s/%s", kind->plural, sub);
        MrTree *resource = add_resource(list, name, type, "get patch update");

        mr_tree_set_bool(resource, "namespaced", !kind->is_global);
        return resource;
}

static void add_kind(MrTree *list, const MrKind *kind) {
        static const char *const categories[] = {"strimzi", NULL};
        MrTree *resource = add_resource(list, kind->plural, kind->name,
                                        "create delete get list patch update watch");

        mr_tree_set_bool(resource, "namespaced", !kind->is_global);
        if (kind->short_names && kind->short_names[0])
                add_strings(mr_tree_need_list(resource, "shortNames"), kind->short_names);
        if (kind->is_data)
                return;
        /* Not "all": on Kubernetes, `kubectl delete all --all` spares these kinds too. */
        if (!kind->is_global)
                add_strings(mr_tree_need_list(resource, "categories"), categories);
        add_subresource(list, kind, "status", kind->name);
        if (!kind->scale.wanted)
                return;
        MrTree *scale = add_subresource(list, kind, "scale", "Scale");
        mr_tree_set_string(scale, "group", "autoscaling");
        mr_tree_set_string(scale, "version", "v1");
}

static void add_builtins(const Api *api, MrTree *list, const char *group) {
        const Builtin *row;
        for (size_t i = 0; (row = api_builtin(api, i)); i++) {
                if (!mr_streq(row->group, group))
                        continue;
                MrTree *resource = add_resource(list, row->plural, row->name, row->verbs);
                mr_tree_set_bool(resource, "namespaced", !row->is_global);
                add_strings(mr_tree_need_list(resource, "shortNames"),
                            (const char *const[]){row->short_name, NULL});
        }
}

static void answer_core_resources(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *list = api_object_new("v1", "APIResourceList");

        mr_tree_set_string(list, "groupVersion", "v1");
        for (size_t i = 0; call->api->kinds[i]; i++)
                if (!*call->api->kinds[i]->group)
                        add_kind(list, call->api->kinds[i]);
        if (!api_kind(call->api, "", "secrets"))
                add_resource(list, "secrets", "Secret", "get list watch");
        add_builtins(call->api, list, "");
        http_response_json(call->response, 200, list);
}

static void answer_core(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *tree = api_object_new("v1", "APIVersions");

        mr_tree_remove(tree, "apiVersion");
        mr_tree_need_list(tree, "serverAddressByClientCIDRs");
        mr_tree_append(mr_tree_need_list(tree, "versions"), mr_tree_new_string("v1"));
        http_response_json(call->response, 200, tree);
}

static void add_version(MrTree *group, const char *name, const char *version) {
        MrTree *versions = mr_tree_need_list(group, "versions");
        _cleanup_free_ char *text = mr_strf("%s/%s", name, version);

        if (mr_tree_element(versions, "version", version))
                return;
        MrTree *entry = mr_tree_append(versions, mr_tree_new_map());
        mr_tree_set_string(entry, "groupVersion", text);
        mr_tree_set_string(entry, "version", version);
        if (!mr_tree_get(group, "preferredVersion"))
                mr_tree_set(group, "preferredVersion", mr_tree_copy(entry));
}

/* NULL when no kind belongs to the group. */
static MrTree *group_new(const Api *api, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *group = api_object_new("v1", "APIGroup");

        mr_tree_set_string(group, "name", name);
        mr_tree_need_list(group, "versions");
        if (mr_streq(name, "millrace.io"))
                add_version(group, name, "v1");
        for (size_t i = 0; api->kinds[i]; i++)
                for (size_t j = 0;
                     mr_streq(api->kinds[i]->group, name) && api->kinds[i]->versions[j]; j++)
                        add_version(group, name, api->kinds[i]->versions[j]);
        const Builtin *row;
        for (size_t i = 0; (row = api_builtin(api, i)); i++)
                if (mr_streq(row->group, name))
                        add_version(group, name, "v1");
        return mr_tree_size(mr_tree_get(group, "versions")) > 0 ? TAKE(group) : NULL;
}

static void add_group(const Api *api, MrTree *groups, const char *name) {
        if (*name && !mr_tree_element(groups, "name", name))
                mr_tree_append(groups, group_new(api, name));
}

static void answer_groups(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *list = api_object_new("v1", "APIGroupList");
        MrTree *groups = mr_tree_need_list(list, "groups");

        for (size_t i = 0; call->api->kinds[i]; i++)
                add_group(call->api, groups, call->api->kinds[i]->group);
        add_group(call->api, groups, "millrace.io");
        const Builtin *row;
        for (size_t i = 0; (row = api_builtin(call->api, i)); i++)
                add_group(call->api, groups, row->group);
        http_response_json(call->response, 200, list);
}

static void answer_group(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *group = group_new(call->api, call->group);

        if (!group)
                return call_fail(call, 404, "there is no API group %s", call->group);
        http_response_json(call->response, 200, group);
}

static void answer_resources(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *list = api_object_new("v1", "APIResourceList");
        _cleanup_free_ char *name = mr_strf("%s/%s", call->group, call->api_version);

        mr_tree_set_string(list, "groupVersion", name);
        for (size_t i = 0; call->api->kinds[i]; i++)
                if (mr_streq(call->api->kinds[i]->group, call->group) &&
                    api_kind_serves(call->api->kinds[i], call->api_version))
                        add_kind(list, call->api->kinds[i]);
        if (mr_streq(name, "millrace.io/v1"))
                add_resource(list, "holds", "Hold", "delete list update");
        if (mr_streq(call->api_version, "v1"))
                add_builtins(call->api, list, call->group);
        if (mr_tree_size(mr_tree_get(list, "resources")) == 0)
                return call_fail(call, 404, "there is nothing in %s", name);
        http_response_json(call->response, 200, list);
}

static void answer_version(Call *call) {
        static const char *const required[] = {"buildDate",    "compiler",  "gitCommit",
                                               "gitTreeState", "goVersion", "platform"};
        _cleanup_(mr_tree_freep) MrTree *tree = mr_tree_new_map();
        _cleanup_free_ char *text = mr_strf("v1." MINOR ".0+millrace-%s", call->api->version);

        mr_tree_set_string(tree, "major", "1");
        mr_tree_set_string(tree, "minor", MINOR);
        for (size_t i = 0; i < MR_ELEMENTS(required); i++)
                mr_tree_set_string(tree, required[i], "");
        mr_tree_set_string(tree, "gitVersion", text);
        mr_tree_set_string(tree, "millrace", call->api->version);
        http_response_json(call->response, 200, tree);
}

void api_handle_discovery(Call *call) {
        if (mr_streq(call->segments[0], "version"))
                return answer_version(call);
        if (mr_streq(call->segments[0], "api"))
                return call->n_segments == 1 ? answer_core(call) : answer_core_resources(call);
        if (call->n_segments == 1)
                return answer_groups(call);
        if (call->n_segments == 2)
                return answer_group(call);
        answer_resources(call);
}
