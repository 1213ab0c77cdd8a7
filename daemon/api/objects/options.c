/* Request options: dryRun, fieldValidation, fieldManager and DeleteOptions. As in Kubernetes, an
 * unknown value is refused before anything changes. */

#include <errno.h>
#include <string.h>

#include "api/objects/objects.h"
#include "sdk/str.h"

#define MANAGER_LENGTH_MAX 128U

static int refuse(Call *call, const char *option, const char *value, const char *supported) {
        call_fail(call, 422, "%s: Unsupported value: \"%.64s\": supported values: %s", option,
                  value ? value : "", supported);
        return -EINVAL;
}

static int check_dry_run(Call *call, const char *value) {
        if (!mr_streq(value, "All"))
                return refuse(call, "dryRun", value, "\"All\"");
        call->options.is_dry_run = true;
        return 0;
}

/* The parameter may be repeated. */
static int read_dry_run(Call *call) {
        const HttpRequest *request = call->request;
        int r = 0;

        for (size_t i = 0; r == 0 && i < request->n_parameters; i++)
                if (mr_streq(request->parameters[i].name, "dryRun"))
                        r = check_dry_run(call, request->parameters[i].value);
        return r;
}

static int read_validation(Call *call) {
        const char *value = http_request_parameter(call->request, "fieldValidation");

        call->options.is_strict = mr_streq(value, "Strict");
        call->options.is_lenient = mr_streq(value, "Ignore");
        if (mr_is_empty(value) || mr_streq(value, "Warn") || call->options.is_strict ||
            call->options.is_lenient)
                return 0;
        return refuse(call, "fieldValidation", value, "\"Ignore\", \"Strict\", \"Warn\"");
}

static int read_manager(Call *call) {
        const char *value = http_request_parameter(call->request, "fieldManager");
        const char *manager = mr_is_empty(value) ? STORE_DEFAULT_MANAGER : value;
        bool is_valid = strlen(manager) <= MANAGER_LENGTH_MAX;

        for (const char *c = manager; *c; c++)
                is_valid = is_valid && *c >= ' ' && *c <= '~';
        call->options.manager = manager;
        if (is_valid)
                return 0;
        call_fail(call, 422,
                  "fieldManager: Invalid value; use at most %u printable ASCII characters",
                  MANAGER_LENGTH_MAX);
        return -EINVAL;
}

/* --- options of a deletion */

/* Orphaning is refused, because it would leave unmanaged nodes behind. */
static int check_propagation(Call *call, const char *policy, bool is_orphaning) {
        if (is_orphaning || mr_streq(policy, "Orphan")) {
                call_fail(call, 422,
                          "propagationPolicy: Orphan is not supported, because the remaining nodes "
                          "would be unmanaged; use Background or Foreground");
                return -EINVAL;
        }
        if (!policy || mr_streq(policy, "Background") || mr_streq(policy, "Foreground"))
                return 0;
        return refuse(call, "propagationPolicy", policy,
                      "\"Background\", \"Foreground\", \"Orphan\"");
}

int call_check_same(Call *call, const MrTree *conditions, const MrTree *stored) {
        static const char *const fields[] = {"uid", "resourceVersion"};
        const MrTree *metadata = mr_tree_get(stored, "metadata");

        for (size_t i = 0; i < MR_ELEMENTS(fields); i++) {
                const MrTree *wanted = mr_tree_get(conditions, fields[i]);
                const char *found = mr_tree_get_string(metadata, fields[i]);
                if (mr_tree_type(wanted) == MR_TREE_NULL || mr_streq(mr_tree_string(wanted), found))
                        continue;
                call_fail(call, 409,
                          "Precondition failed: %s in precondition: %.64s, in object meta: %s",
                          fields[i], mr_tree_string(wanted) ? mr_tree_string(wanted) : "no string",
                          found ? found : "");
                return -ESTALE;
        }
        return 0;
}

/* The body is a DeleteOptions object. */
static int read_body(Call *call, const MrTree *body, const MrTree *stored) {
        const MrTree *dry_run = mr_tree_get(body, "dryRun");
        const char *kind = mr_tree_get_string(body, "kind");
        int r = 0;

        if (kind && !mr_streq(kind, "DeleteOptions")) {
                call_fail(call, 400, "the request must hold DeleteOptions, not %.64s", kind);
                return -EINVAL;
        }
        if (mr_tree_type(dry_run) != MR_TREE_NULL && mr_tree_type(dry_run) != MR_TREE_LIST)
                r = refuse(call, "dryRun", mr_tree_string(dry_run), "[\"All\"]");
        for (size_t i = 0; r == 0 && i < mr_tree_size(dry_run); i++)
                r = check_dry_run(call, mr_tree_string(mr_tree_at(dry_run, i)));
        if (r == 0)
                r = check_propagation(call, mr_tree_get_string(body, "propagationPolicy"),
                                      mr_tree_get_bool(body, "orphanDependents", false));
        return r < 0 ? r : call_check_same(call, mr_tree_get(body, "preconditions"), stored);
}

int call_read_deletion(Call *call, const MrTree *stored) {
        _cleanup_(mr_tree_freep) MrTree *body = NULL;
        int r = check_propagation(call, http_request_parameter(call->request, "propagationPolicy"),
                                  http_request_flag(call->request, "orphanDependents"));

        if (r < 0 || call->request->body.size == 0)
                return r;
        r = call_body(call, &body);
        return r < 0 ? r : read_body(call, body, stored);
}

int call_read_options(Call *call) {
        int r = read_dry_run(call);

        if (r >= 0)
                r = read_manager(call);
        return r < 0 ? r : read_validation(call);
}
