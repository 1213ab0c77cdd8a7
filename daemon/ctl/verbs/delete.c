/* millctl delete: asks for the deletions, and waits until the daemon has finished them.
 *
 * The daemon must see them together, or its guard against mass deletion would come too late. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/losses.h"
#include "ctl/names.h"
#include "ctl/verbs/approvals.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/tenant.h"

#define LOOK_AGAIN_USEC 100000
#define QUIET_USEC 3000000

/* Deletions are sent in this order. */
typedef enum Rank {
        RANK_EARLY,   /* tenants without data, whose cluster must still run to remove them */
        RANK_CLUSTER, /* its topics and users then stay in its storage */
        RANK_PART,
        RANK_NEEDED, /* data and hosts, which a cluster may need until it is gone */
} Rank;

typedef struct Target {
        const MrKind *kind;
        const char *ns, *name;
        Rank rank;
        bool is_pending; /* its deletion was accepted, and it is not gone yet */
} Target;

typedef struct Deletion {
        Ctl *ctl;
        Target *targets;
        size_t n;
        uint64_t deadline;
        MrTree *shown; /* see approvals_report() */
        int code;
        uint64_t quiet_until;
        bool has_named_approval;
} Deletion;

static Rank rank_of(const Ctl *ctl, const MrKind *kind) {
        if (kind->is_data || kind->is_machine)
                return RANK_NEEDED;
        if (!kind->about_kind)
                return mr_kind_is_planned(kind) ? RANK_CLUSTER : RANK_PART;
        const MrTenantOps *ops = registry_operand_of(ctl->registry, kind)->tenants;
        return ops && ops->deletes_at_once ? RANK_EARLY : RANK_PART;
}

static void preview_node(Ctl *ctl, const MrTree *node) {
        fprintf(ctl->out, "  %s would be removed\n", mr_tree_get_string(node, "name"));
        MR_TREE_EACH_IN (claim, node, "storage")
                if (mr_tree_get(claim, "deleteClaim"))
                        fprintf(ctl->out, "    %s would %s\n", mr_tree_get_string(claim, "claim"),
                                mr_tree_get_bool(claim, "deleteClaim", false) ||
                                                mr_tree_get_bool(claim, "ephemeral", false)
                                        ? "be deleted"
                                        : "stay");
}

static void preview_nodes(Ctl *ctl, const Target *target) {
        _cleanup_free_ char *path =
                api_own_target(target->ns, target->kind->plural, target->name, "describe");
        _cleanup_(mr_tree_freep) MrTree *described = NULL;

        if (api_get(ctl, path, &described, NULL) < 0)
                return;
        MR_TREE_EACH_IN (node, described, "nodes")
                preview_node(ctl, node);
        MR_TREE_EACH_IN (node, described, "unspecified")
                preview_node(ctl, node);
}

static void say_deleted(Ctl *ctl, Target *target) {
        _cleanup_free_ char *title = kind_title(target->kind, target->name);

        target->is_pending = false;
        fprintf(ctl->out, "%s %s\n", title, ctl->options.dry_run ? "would be deleted" : "deleted");
        if (ctl->options.dry_run && target->rank == RANK_CLUSTER)
                preview_nodes(ctl, target);
        (void) fflush(ctl->out);
}

/* Returns false if a resource that exists was not deleted. */
static bool send_all(Deletion *deletion, Rank rank) {
        Ctl *ctl = deletion->ctl;
        bool are_accepted = true;

        for (Target *one = deletion->targets; one < deletion->targets + deletion->n; one++) {
                if (one->rank != rank)
                        continue;
                _cleanup_free_ char *resource = api_target(one->kind, one->ns, one->name),
                                    *path = mr_strf("%s%s", resource,
                                                    ctl->options.dry_run ? "?dryRun=All" : "");
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                _cleanup_reply_ ApiReply reply = {};
                int r = api_call(ctl, "DELETE", path, NULL, NULL, &reply, &err);
                one->is_pending = r >= 0;
                are_accepted &= r >= 0 || r == -ENOENT;
                if (r < 0)
                        deletion->code = ctl_fail(ctl, &err);
                else if (ctl->options.no_wait || ctl->options.dry_run)
                        say_deleted(ctl, one);
        }
        return are_accepted;
}

/* A short deletion stays quiet. */
static void report_wait(Deletion *deletion, const Target *target, const MrTree *object) {
        const MrTree *status = mr_tree_get(object, "status");
        const char *why =
                mr_tree_string(mr_tree_find(status, "relocation.message", false)
                                       ?: mr_tree_find(status, "conditions[Ready].message", false));
        _cleanup_free_ char *title = kind_title(target->kind, target->name),
                            *line = mr_strf("%s is being deleted%s%s", title, why ? ": " : "",
                                            why ?: "");

        if (now_usec() < deletion->quiet_until || mr_tree_get(deletion->shown, line))
                return;
        deletion->quiet_until = now_usec() + QUIET_USEC;
        mr_tree_set_bool(deletion->shown, line, true);
        fprintf(deletion->ctl->errors, "%s\n", line);
        (void) fflush(deletion->ctl->errors);
}

/* An approval may take days, and the user may need this terminal to give it. */
static void report_approvals(Deletion *deletion, const char *title, const MrTree *object) {
        const size_t n_shown = mr_tree_size(deletion->shown);

        approvals_report(deletion->ctl, title, object, deletion->shown);
        if (deletion->has_named_approval || mr_tree_size(deletion->shown) == n_shown)
                return;
        deletion->has_named_approval = true;
        fputs("This command waits for that decision. Ctrl-C or --no-wait ends the wait, but not "
              "the deletion.\n",
              deletion->ctl->errors);
}

/* Returns the resource while it is still there. The caller frees it. */
static MrTree *look(Deletion *deletion, Target *target) {
        _cleanup_free_ char *path = api_target(target->kind, target->ns, target->name),
                            *title = kind_title(target->kind, target->name);
        _cleanup_(mr_tree_freep) MrTree *object = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = api_get(deletion->ctl, path, &object, &err);
        if (r < 0 && r != -ENOENT) {
                target->is_pending = false;
                deletion->code = ctl_fail(deletion->ctl, &err);
                return NULL;
        }
        /* Deleting a user's Secret may reveal a generated one of the same name. */
        if (!mr_tree_get_string(mr_tree_get(object, "metadata"), "deletionTimestamp")) {
                say_deleted(deletion->ctl, target);
                return NULL;
        }
        /* An older status asks for approvals that the deletion has made pointless. */
        if (mr_tree_equal(mr_tree_find(object, "status.observedGeneration", false),
                          mr_tree_find(object, "metadata.generation", false)))
                report_approvals(deletion, title, object);
        return TAKE(object);
}

/* Waits for a change of the resource, for a second at most. Secrets cannot be watched. */
static void await_change(Ctl *ctl, const Target *target, const MrTree *object) {
        _cleanup_free_ char *all = api_target(target->kind, target->ns, NULL),
                            *one = mr_strf("%s?fieldSelector=metadata.name%%3D%s", all,
                                           target->name);
        const char *version =
                mr_tree_get_string(mr_tree_get(object, "metadata"), "resourceVersion");
        _cleanup_(http_client_freep) HttpClient *client = NULL;
        _cleanup_(mr_tree_freep) MrTree *event = NULL;

        if (api_watch(ctl, one, version, &client, NULL) < 0 ||
            api_watch_next(client, 1000, &event, NULL) < 0)
                (void) usleep(LOOK_AGAIN_USEC);
}

static void time_out(Deletion *deletion) {
        for (Target *one = deletion->targets; one < deletion->targets + deletion->n; one++) {
                if (!one->is_pending)
                        continue;
                _cleanup_free_ char *title = kind_title(one->kind, one->name);
                fprintf(deletion->ctl->errors,
                        "millctl: %s is still being deleted; millctl describe shows what it waits "
                        "for\n",
                        title);
                one->is_pending = false;
                deletion->code = CTL_TIMEOUT;
        }
}

/* Without a limit, this may wait for an administrator. After a change it looks only as far as the
 * first resource that is left. The others may ask for approvals, so it spends a fifth of its time
 * on them. */
static void await_all(Deletion *deletion) {
        for (uint64_t all_usec = 0;;) {
                _cleanup_(mr_tree_freep) MrTree *first = NULL;
                const Target *watched = NULL;
                const uint64_t began = now_usec();
                const bool looks_at_all = began >= all_usec || began >= deletion->deadline;
                for (Target *one = deletion->targets;
                     one < deletion->targets + deletion->n && (looks_at_all || !watched); one++) {
                        _cleanup_(mr_tree_freep) MrTree *object =
                                one->is_pending ? look(deletion, one) : NULL;
                        if (object && !watched) {
                                first = TAKE(object);
                                watched = one;
                        }
                }
                if (looks_at_all)
                        all_usec = began + 5 * (now_usec() - began);
                if (watched)
                        report_wait(deletion, watched, first);
                if (!watched || (looks_at_all && now_usec() >= deletion->deadline))
                        return time_out(deletion);
                await_change(deletion->ctl, watched, first);
        }
}

static void warn_of_losses(Ctl *ctl, const Target *targets, size_t n) {
        _cleanup_(mr_tree_freep) MrTree *clusters = mr_tree_new_list(),
                                        *tenants = mr_tree_new_list();

        for (const Target *one = targets; one < targets + n; one++) {
                if (one->rank == RANK_EARLY || one->rank == RANK_NEEDED || one->kind->is_task)
                        continue;
                MrTree *item = mr_tree_append(one->kind->about_kind ? tenants : clusters,
                                              mr_tree_new_map());
                mr_tree_set_string(item, "kind", one->kind->name);
                mr_tree_set_string(mr_tree_need_map(item, "metadata"), "namespace", one->ns);
                mr_tree_set_string(mr_tree_need_map(item, "metadata"), "name", one->name);
        }
        losses_warn_of_deletions(ctl, clusters, tenants);
}

static int delete_all(Ctl *ctl, Target *targets, size_t n) {
        _cleanup_(mr_tree_freep) MrTree *shown = mr_tree_new_map();
        int64_t limit = ctl->options.timeout_sec;
        bool has_rest = false;

        for (size_t i = 0; i < n; i++) {
                targets[i].rank = rank_of(ctl, targets[i].kind);
                has_rest |= targets[i].rank > RANK_CLUSTER;
        }
        warn_of_losses(ctl, targets, n);
        /* kubectl does the rest of the dry run. */
        if (ctl->relay.command && ctl->options.dry_run)
                return CTL_OK;
        Deletion deletion = {ctl,
                             targets,
                             n,
                             limit >= 0 ? now_usec() + (uint64_t) limit * 1000000 : UINT64_MAX,
                             shown,
                             CTL_OK,
                             now_usec() + QUIET_USEC};
        (void) send_all(&deletion, RANK_EARLY);
        await_all(&deletion);
        /* A cluster that stays would lose its topics and brokers. */
        if (!send_all(&deletion, RANK_CLUSTER) && has_rest)
                return ctl_fail_text(ctl, "a cluster was not deleted, so the remaining resources "
                                          "stay; delete them by name if you want that");
        (void) send_all(&deletion, RANK_PART);
        await_all(&deletion);
        (void) send_all(&deletion, RANK_NEEDED);
        await_all(&deletion);
        return deletion.code == CTL_OK && ctl->options.dry_run ? ctl_end_preview(ctl)
                                                               : deletion.code;
}

/* Within a rank, the order is the reverse of the creation. */
static int delete_files(Ctl *ctl) {
        _cleanup_documents_ Documents documents = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        if (ctl_documents(ctl, &registry, &documents, &err) < 0)
                return ctl_fail(ctl, &err);
        _cleanup_free_ Target *targets = mr_new(Target, documents.n);
        for (size_t i = 0; i < documents.n; i++) {
                const MrResource *resource = &documents.items[documents.n - 1 - i]->resource;
                targets[i] = (Target){resource->kind, resource->ns, resource->name};
        }
        return delete_all(ctl, targets, documents.n);
}

int verb_delete(Ctl *ctl) {
        _cleanup_names_ Names names = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (ctl->options.n_files > 0)
                return ctl->options.n_arguments > 0
                               ? ctl_misused(ctl, "name either files or resources")
                               : delete_files(ctl);
        if (ctl->options.n_arguments == 0)
                return ctl_misused(ctl, "say what to delete: millctl delete kafka my-cluster");
        if (names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        _cleanup_free_ Target *targets = mr_new(Target, names.n);
        for (size_t i = 0; i < names.n; i++)
                targets[i] = (Target){names.items[i].kind, api_namespace(ctl), names.items[i].name};
        return delete_all(ctl, targets, names.n);
}
