/* OpenAPI documents and CustomResourceDefinitions, from the field tables. */

#include <string.h>

#include "api/discovery/discovery.h"
#include "api/objects/objects.h"
#include "sdk/str.h"

static const MrKind definition_kind = {
        .name = "CustomResourceDefinition", .is_data = true, .is_global = true};

static MrTree *definition_new(const Api *api, const MrKind *kind) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrKind whole =
                api->ops->whole_kind ? api->ops->whole_kind(api->userdata, kind, arena) : *kind;
        MrTree *definition = mr_crd_new(&whole);
        MrTree *status = mr_tree_set(definition, "status",
                                     mr_json_parse("{\"conditions\":[{\"type\":\"Established\","
                                                   "\"status\":\"True\"}],\"storedVersions\":[]}"));

        mr_tree_set(status, "acceptedNames",
                    mr_tree_copy(mr_tree_find(definition, "spec.names", false)));
        return definition;
}

void api_handle_definitions(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_list();

        if (!call_is(call, "GET"))
                return call_fail(
                        call, 405,
                        "the definitions are built into millrace; leave them out of your files");
        call->kind = &definition_kind;
        for (const MrKind *const *kind = call->api->kinds; *kind; kind++) {
                _cleanup_free_ char *name = mr_strf("%s.%s", (*kind)->plural, (*kind)->group);
                if ((*kind)->is_data)
                        continue;
                if (mr_streq(name, call->name))
                        return call_answer_object(call, 200, definition_new(call->api, *kind));
                if (!call->name)
                        mr_tree_append(all, definition_new(call->api, *kind));
        }
        if (call->name)
                return call_refuse_unknown(call);
        call_answer_list(call, TAKE(all), store_version(call->api->store));
}

MrTree *api_identity_new(const MrKind *kind, const char *version) {
        MrTree *identity = mr_tree_new_map();

        mr_tree_set_string(identity, "group", kind->group);
        mr_tree_set_string(identity, "version", version);
        mr_tree_set_string(identity, "kind", kind->name);
        return identity;
}

static void add_schema(const Api *api, const MrKind *kind, const char *version, MrTree *document) {
        _cleanup_(mr_tree_freep) MrTree *definition = definition_new(api, kind);
        const MrTree *root =
                mr_tree_find(definition, "spec.versions[0].schema.openAPIV3Schema", false);
        /* The rows of a data kind describe the document itself. */
        MrTree *schema =
                mr_tree_copy(kind->is_data ? mr_tree_find(root, "properties.spec", false) : root);

        mr_tree_set_string(schema, "description", kind->doc);
        mr_tree_append(mr_tree_need_list(schema, API_GVK), api_identity_new(kind, version));
        mr_tree_set(mr_tree_need_map(mr_tree_need_map(document, "components"), "schemas"),
                    kind->name, schema);
}

/* kubectl reads from this operation which kind a path has, and that the server validates fields. */
static void add_path(const MrKind *kind, const char *version, const char *prefix,
                     MrTree *document) {
        _cleanup_free_ char *path =
                mr_strf("/%s%s/%s/{name}", prefix, kind->is_global ? "" : "/namespaces/{namespace}",
                        kind->plural);
        MrTree *patch = mr_json_parse("{\"parameters\":[{\"name\":\"dryRun\",\"in\":\"query\"},"
                                      "{\"name\":\"fieldValidation\",\"in\":\"query\"}],"
                                      "\"requestBody\":{\"content\":{\"" APPLY_PATCH
                                      "\":{},\"" JSON_PATCH "\":{},"
                                      "\"application/merge-patch+json\":{}}},"
                                      "\"responses\":{\"200\":{\"description\":\"OK\"}}}");

        mr_tree_set(patch, API_GVK, api_identity_new(kind, version));
        mr_tree_set(mr_tree_need_map(mr_tree_need_map(document, "paths"), path), "patch", patch);
}

/* Adds the kind to the index, or to the document of the group and version at `wanted`. */
static void add_kind(const Api *api, const MrKind *kind, const char *wanted, MrTree *document) {
        for (const char *const *version = kind->versions; *version; version++) {
                _cleanup_free_ char *prefix =
                        mr_strf("%s%s/%s", *kind->group ? "apis/" : "api", kind->group, *version);
                _cleanup_free_ char *url = mr_strf("/openapi/v3/%s", prefix);
                if (!wanted) {
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(document, "paths"), prefix),
                                "serverRelativeURL", url);
                } else if (mr_streq(url, wanted)) {
                        add_path(kind, *version, prefix, document);
                        add_schema(api, kind, *version, document);
                }
        }
}

void api_handle_openapi(Call *call) {
        _cleanup_(mr_tree_freep) MrTree *document = mr_tree_new_map();
        const char *wanted = call->n_segments > 2 ? call->request->path : NULL;

        for (const MrKind *const *kind = call->api->kinds; *kind; kind++)
                add_kind(call->api, *kind, wanted, document);
        add_kind(call->api, &api_namespace_kind, wanted, document);
        if (mr_tree_size(document) == 0)
                return call_refuse_unknown(call);
        if (wanted) {
                mr_tree_set_string(document, "openapi", "3.0.0");
                mr_tree_set_string(mr_tree_need_map(document, "info"), "title", "millrace");
                mr_tree_set_string(mr_tree_need_map(document, "info"), "version",
                                   call->api->version);
        }
        http_response_json(call->response, 200, document);
}
