/* millctl approve deletions, and millctl decline deletions. Their token is a digest of the tokens
 * of a namespace's waiting deletions, so it covers only the list that the user has seen. */

#include "ctl/verbs/deletions.h"

#include "ctl/ctl-api.h"
#include "ctl/follower.h"
#include "internal/tenants.h"
#include "model/annotations.h"

/* Adds {NAMESPACE: {TOKEN: {kind, name}}}. A NULL `ns` means all. */
static int add_kind(Ctl *ctl, const MrKind *kind, const char *ns, MrTree *all, MrError *err) {
        _cleanup_free_ char *target = api_target(kind, ns, NULL);
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        int r = api_list_permitted(ctl, target, &answer, err);
        MR_TREE_EACH_IN (item, answer, "items") {
                const MrResource tenant = {.is_deleted = true, .tree = item};
                const char *token = mr_tree_get_string(mr_deletion_approval(&tenant), "token");
                if (!token || !mr_deletion_waits(&tenant))
                        continue;
                MrTree *entry = mr_tree_need_map(
                        mr_tree_need_map(all, mr_tree_find_string(item, "metadata.namespace")
                                                      ?: api_namespace(ctl)),
                        token);
                mr_tree_set_string(entry, "kind", kind->name);
                mr_tree_set_string(entry, "name", mr_tree_find_string(item, "metadata.name"));
        }
        return r;
}

static int read_waiting(Ctl *ctl, const char *ns, MrTree *all, MrError *err) {
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, err);
        for (size_t i = 0; r >= 0 && registry_kinds(registry)[i]; i++)
                if (registry_kinds(registry)[i]->about_kind)
                        r = add_kind(ctl, registry_kinds(registry)[i], ns, all, err);
        return r;
}

static const char *token_of(const MrTree *waiting, char digest[MR_DIGEST_MAX]) {
        mr_tree_digest(waiting, digest);
        digest[0] = 'd';
        digest[10] = '\0';
        return digest;
}

int deletions_print_commands(Ctl *ctl, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        int r = read_waiting(ctl, ctl->options.ns, all, err);
        MR_TREE_EACH (waiting, all) {
                const char *ns = mr_tree_key(all, waiting_at), *token = token_of(waiting, digest);
                if (mr_tree_size(waiting) > 1)
                        fprintf(ctl->out,
                                "# The %zu deletions of the namespace %s\n"
                                "  to approve all: millctl approve -n %s deletions %s\n"
                                "  to delete only the resources: millctl decline -n %s deletions "
                                "%s\n",
                                mr_tree_size(waiting), ns, ns, token, ns, token);
        }
        return r;
}

int deletions_answer(Ctl *ctl, DeletionAnswer answer) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Options *options = &ctl->options;
        char digest[MR_DIGEST_MAX];

        if (options->n_arguments != 2 || !mr_streq(options->arguments[0], "deletions"))
                return ctl_misused(
                        ctl, "write 'deletions TOKEN', as 'millctl list approvals' prints it");
        int r = read_waiting(ctl, api_namespace(ctl), all, &err);
        const MrTree *waiting = mr_tree_get(all, api_namespace(ctl));
        if (r >= 0 && (!waiting || !mr_streq(token_of(waiting, digest), options->arguments[1])))
                r = mr_fail(&err, MR_INVALID, NULL,
                            "the token is not that of the deletions that wait now in the namespace "
                            "%s, so nothing was changed; see 'millctl list approvals'",
                            api_namespace(ctl));
        for (size_t i = 0; r >= 0 && i < mr_tree_size(waiting); i++) {
                const MrTree *entry = mr_tree_at(waiting, i);
                const Name name = {
                        .kind = registry_find(ctl->registry, mr_tree_get_string(entry, "kind")),
                        .name = mr_tree_get_string(entry, "name")};
                r = answer(ctl, &name, mr_tree_key(waiting, i), &err);
        }
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

static int decline(Ctl *ctl, const Name *name, const char *token _unused_, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = patch_annotate(NULL, ANNOTATION_CONFIRM, "false");
        _cleanup_free_ char *target = api_target(name->kind, api_namespace(ctl), name->name),
                            *title = kind_title(name->kind, name->name);
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(ctl, "PATCH", target, "application/merge-patch+json", patch, &reply, err);
        if (r >= 0)
                fprintf(ctl->out, "%s: only the resource is deleted\n", title);
        return r;
}

int verb_decline(Ctl *ctl) {
        return deletions_answer(ctl, decline);
}
