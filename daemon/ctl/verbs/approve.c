/* millctl approve and withdraw. */

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/names.h"
#include "ctl/verbs/approvals.h"
#include "ctl/verbs/deletions.h"
#include "ctl/verbs/list.h"
#include "model/approvals.h"
#include "sdk/str.h"

static int post(Ctl *ctl, const char *plural, const MrTree *body, ApiReply *ret, MrError *err) {
        _cleanup_free_ char *target = api_own_target(api_namespace(ctl), plural, NULL, NULL);

        return api_call(ctl, "POST", target, "application/json", body, ret, err);
}

static MrTree *body_for(const Name *name, const char *token) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "kind", name->kind->name);
        mr_tree_set_string(body, "name", name->name);
        mr_tree_set_string(body, "token", token);
        return body;
}

/* Reads "KIND NAME" or "KIND/NAME". The arguments after that are tokens. */
static int read_resource(Ctl *ctl, Name *ret, MrStrings *ret_tokens, MrArena *arena, MrError *err) {
        Options *options = &ctl->options;
        size_t all = options->n_arguments,
               n = all < 2 || strchr(options->arguments[0], '/') ? 1 : 2;
        _cleanup_names_ Names names = {};

        options->n_arguments = n;
        int r = names_read(ctl, 0, &names, err);
        options->n_arguments = all;
        if (r < 0)
                return r;
        *ret = names.items[0];
        for (size_t i = n; i < all; i++)
                mr_strings_add(arena, ret_tokens, options->arguments[i]);
        return 0;
}

/* --- approve */

/* Returns how many resources it has printed. A NULL `name` means all of the kind. Without -n,
 * those are of all namespaces, because the owner of a cluster cannot guess which team waits. */
static int list_kind(Ctl *ctl, const MrKind *kind, const char *name, MrError *err) {
        _cleanup_free_ char *target =
                api_target(kind, name ? api_namespace(ctl) : ctl->options.ns, name);
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        int n = 0;

        int r = (name ? api_get : api_list_permitted)(ctl, target, &answer, err);
        const MrTree *items = mr_tree_get(answer, "items");
        for (size_t i = 0; r >= 0 && i < (name ? 1 : mr_tree_size(items)); i++) {
                const MrTree *item = name ? answer : mr_tree_at(items, i),
                             *status = mr_tree_get(item, "status");
                if (mr_tree_size(mr_tree_get(status, MR_APPROVALS_KEY)) == 0)
                        continue;
                fprintf(ctl->out, "# %s/%s/%s\n", kind->name,
                        mr_tree_get_string(mr_tree_get(item, "metadata"), "namespace")
                                ?: api_namespace(ctl),
                        mr_tree_get_string(mr_tree_get(item, "metadata"), "name"));
                approvals_print(ctl, status, "");
                n++;
        }
        return r < 0 ? r : n;
}

static int list_all(Ctl *ctl, MrError *err) {
        const Registry *registry;
        int n = 0;

        int r = ctl_registry(ctl, &registry, err);
        for (size_t i = 0; r >= 0 && registry_kinds(registry)[i]; i++) {
                const MrKind *kind = registry_kinds(registry)[i];
                r = mr_kind_is_planned(kind) ? list_kind(ctl, kind, NULL, err) : 0;
                n += r > 0;
        }
        if (r >= 0 && n > 0)
                r = deletions_print_commands(ctl, err);
        return r < 0 ? r : n;
}

/* A NULL `name` means all resources. */
static int list(Ctl *ctl, const Name *name) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = name ? list_kind(ctl, name->kind, name->name, &err) : list_all(ctl, &err);
        if (r == 0 && !name && ctl->options.ns)
                fprintf(ctl->out, "Nothing waits for an approval in the namespace %s.\n",
                        ctl->options.ns);
        else if (r == 0)
                fputs("Nothing waits for an approval.\n", ctl->out);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

int list_approvals(Ctl *ctl) {
        return list(ctl, NULL);
}

static int approve_one(Ctl *ctl, const Name *name, const char *token, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = body_for(name, token);
        _cleanup_free_ char *title = kind_title(name->kind, name->name);
        _cleanup_reply_ ApiReply reply = {};

        int r = post(ctl, "approvals", body, &reply, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: %s approved\n", title, token);
        return r;
}

int verb_approve(Ctl *ctl) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrStrings tokens = {};
        Name name = {};

        if (ctl->options.n_arguments > 0 && mr_streq(ctl->options.arguments[0], "deletions"))
                return deletions_answer(ctl, approve_one);
        int r = ctl->options.n_arguments > 0 ? read_resource(ctl, &name, &tokens, arena, &err) : 0;
        for (size_t i = 0; r >= 0 && i < tokens.n; i++)
                r = approve_one(ctl, &name, tokens.items[i], &err);
        if (r >= 0 && tokens.n == 0)
                return list(ctl, name.kind ? &name : NULL);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

/* --- withdraw */

static int withdraw(Ctl *ctl, MrTree *take_body, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = take_body;
        _cleanup_reply_ ApiReply reply = {};

        int r = post(ctl, "withdrawals", body, &reply, err);
        const MrTree *items = r < 0 ? NULL : mr_tree_get(reply.body, "items");
        MR_TREE_EACH (item, items) {
                if (mr_tree_get_string(item, "token"))
                        fprintf(ctl->out, "the approval %s is withdrawn\n",
                                mr_tree_get_string(item, "token"));
                else
                        fprintf(ctl->out, "the request to %s %s is withdrawn\n",
                                mr_tree_get_string(item, "action") ?: "?",
                                mr_tree_get_string(item, "node") ?: "?");
        }
        return r;
}

static int withdraw_of_resource(Ctl *ctl, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrStrings tokens = {};
        Name name = {};

        int r = read_resource(ctl, &name, &tokens, arena, err);
        if (r >= 0 && tokens.n == 0)
                return withdraw(ctl, body_for(&name, NULL), err);
        for (size_t i = 0; r >= 0 && i < tokens.n; i++)
                r = withdraw(ctl, body_for(&name, tokens.items[i]), err);
        return r;
}

int verb_withdraw(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Options *options = &ctl->options;

        if (options->n_arguments == 0)
                return ctl_misused(ctl, "name a node, or a resource: millctl withdraw kafka "
                                        "my-cluster");
        if (options->n_arguments > 1 || strchr(options->arguments[0], '/'))
                return withdraw_of_resource(ctl, &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "node", options->arguments[0]);
        return withdraw(ctl, body, &err) < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}
