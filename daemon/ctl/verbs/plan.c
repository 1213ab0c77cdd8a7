/* millctl plan: what the daemon would do next; what it would do if some files were applied; or, on
 * paper, what that would be on a platform where nothing is. */

#include <errno.h>
#include <string.h>

#include "config/config.h"
#include "ctl/ctl-api.h"
#include "ctl/fresh.h"
#include "ctl/names.h"
#include "ctl/previews.h"
#include "ctl/verbs/before/before.h"
#include "environment.h"
#include "reconcile/offline.h"
#include "reconcile/report/summary.h"
#include "reconcile/report/worst.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define CONFIRM_MSEC 5000

static int read_format(const char *name, OfflineFormat *ret) {
        static const char *const names[_OFFLINE_FORMAT_MAX] = {[OFFLINE_TEXT] = "text",
                                                               [OFFLINE_JSON] = "json",
                                                               [OFFLINE_MANIFESTS] = "manifests",
                                                               [OFFLINE_MARKDOWN] = "markdown"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                if (mr_streq(name && !mr_streq(name, "wide") ? name : "text", names[i])) {
                        *ret = (OfflineFormat) i;
                        return 0;
                }
        return -EINVAL;
}

/* Reads this machine's platform settings if they are for the requested platform. */
static int read_settings(const MrPlugin *platform, MrTree *host, MrError *err) {
        _cleanup_(config_freep) Config *config = NULL;

        if (!platform->platform->settings)
                return 0;
        int r = config_read(CONFIG_PATH, &config, err);
        if (r < 0)
                return r;
        bool is_for_it = mr_streq(config->site.platform, platform->name);
        return platform->platform->settings(
                platform->platform, is_for_it ? config->site.platform_config : NULL, host, err);
}

static int plan_documents(Ctl *ctl, const Registry *registry, const Documents *documents,
                          OfflineFormat format, MrError *err) {
        const MrPlugin *platform = NULL;
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list(), *host = mr_tree_new_map();
        _cleanup_buf_ MrBuf out = {};

        int r = plugins_need_platform(&ctl->plugins, ctl->options.platform, &platform, err);
        if (r < 0)
                return r;
        OfflineArgs args = {.registry = registry,
                            .platform = platform,
                            .documents = documents->items,
                            .n_documents = documents->n,
                            .format = format,
                            .is_summary = !mr_streq(ctl->options.output, "wide"),
                            .host = host};
        /* The status of an exported cluster describes nodes and data that a new one lacks. */
        for (size_t i = 0; i < documents->n; i++)
                if (!documents->items[i]->resource.kind->about_kind)
                        document_set_status(documents->items[i], NULL);
        r = read_settings(platform, host, err);
        if (r >= 0 && ctl->options.before)
                return plan_before(ctl, args, err);
        if (args.format == OFFLINE_MANIFESTS)
                mr_tree_set_bool(host, MR_ENVIRONMENT_KEY(is_printed), true);
        if (r >= 0)
                r = offline_plan(&args, &out, warnings, err);
        ctl_print_warnings(ctl, warnings);
        if (r >= 0)
                ctl_print(ctl, &out);
        return r;
}

static int plan_on_paper(Ctl *ctl, OfflineFormat format) {
        _cleanup_documents_ Documents documents = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        int r = ctl->options.before ? ctl_registry(ctl, &registry, &err)
                                    : ctl_documents(ctl, &registry, &documents, &err);
        if (r >= 0)
                r = plan_documents(ctl, registry, &documents, format, &err);
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

/* Leaves out what stands above the steps already. */
static void print_rest(Ctl *ctl, const char *label, const MrTree *list, const MrTree *answer) {
        MR_TREE_EACH (one, list) {
                const char *message = mr_tree_string(one) ?: mr_tree_get_string(one, "message");
                if (message && !worst_has(answer, message))
                        fprintf(ctl->out, "%-8s %s\n", label, message);
        }
}

static void print_steps(Ctl *ctl, const MrTree *answer) {
        const MrTree *steps = mr_tree_get(answer, "steps"),
                     *warnings = mr_tree_get(answer, "warnings"),
                     *losses = mr_tree_get(answer, "losses"), *waits = mr_tree_get(answer, "waits"),
                     *admits = mr_tree_get(answer, "admits");
        const char *error = mr_tree_get_string(answer, "error"),
                   *procedure = mr_tree_get_string(answer, "procedure");
        _cleanup_buf_ MrBuf worst = {}, text = {};

        worst_print(answer, &worst);
        ctl_print(ctl, &worst);
        if (mr_streq(ctl->options.output, "wide"))
                summary_print_wide(steps, &text);
        else
                summary_print(steps, "", &text);
        ctl_print(ctl, &text);
        for (size_t i = 0; i < mr_tree_size(admits); i++)
                fprintf(ctl->out, "admits   %s: %s\n", mr_tree_key(admits, i),
                        mr_tree_string(mr_tree_at(admits, i)));
        print_rest(ctl, "warning", warnings, answer);
        print_rest(ctl, "waits", waits, answer);
        if (error)
                fprintf(ctl->out, "error    %s\n", error);
        else if (procedure)
                fprintf(ctl->out, "More steps follow as the procedure '%s' runs.\n", procedure);
        else if (mr_tree_size(steps) == 0)
                fputs(mr_tree_size(warnings) + mr_tree_size(losses) + mr_tree_size(waits) > 0
                              ? "Nothing to do now.\n"
                              : "Nothing to do.\n",
                      ctl->out);
}

static void print_json(Ctl *ctl, const MrTree *json) {
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(json, MR_JSON_PRETTY, &text);
        ctl_print(ctl, &text);
}

static void print_plan(Ctl *ctl, const MrTree *plan, const char *suffix) {
        const char *resource = mr_tree_get_string(plan, "resource"),
                   *unready = mr_tree_get_string(plan, "unready");

        fprintf(ctl->out, "# %s%s\n", resource, suffix);
        print_steps(ctl, plan);
        if (!unready || mr_tree_size(mr_tree_get(plan, "steps")) > 0)
                return;
        /* A script may show only the errors. */
        _cleanup_free_ char *kind = mr_strndup(resource, strcspn(resource, "/"));
        (void) fflush(ctl->out);
        fprintf(ctl->errors, "warning: %s is not ready; see 'millctl describe %s %s'\n", unready,
                registry_find(ctl->registry, kind)->plural, strrchr(resource, '/') + 1);
}

static void print_worst_first(Ctl *ctl, const MrTree *plans, const char *suffix) {
        for (size_t rank = 0; rank <= worst_rank(NULL); rank++)
                for (size_t i = 0; i < mr_tree_size(plans); i++)
                        if (worst_rank(mr_tree_at(plans, i)) == rank)
                                print_plan(ctl, mr_tree_at(plans, i), suffix);
}

static void print_preview(Ctl *ctl, const MrTree *items) {
        print_worst_first(ctl, items, ", if that were applied");
        if (mr_tree_size(items) == 0)
                fputs("Nothing to do: no cluster is affected.\n", ctl->out);
}

/* Fails if a plan has the member `key`. The plan shows the error itself. */
static int fail_if_any(Ctl *ctl, const MrTree *plans, const char *key) {
        (void) fflush(ctl->out);
        for (size_t i = 0; i < mr_tree_size(plans); i++)
                if (mr_tree_get(mr_tree_at(plans, i), key))
                        return ctl_fail_text(ctl, "%s cannot be planned; see the error in its plan",
                                             mr_tree_get_string(mr_tree_at(plans, i), "resource"));
        return CTL_OK;
}

static int preview(Ctl *ctl, OfflineFormat format) {
        _cleanup_(mr_tree_freep) MrTree *items = NULL;
        _cleanup_documents_ Documents documents = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        int r = ctl_documents(ctl, &registry, &documents, &err);
        if (r >= 0)
                ctl_warn_of_documents(ctl, &documents);
        if (r >= 0)
                r = previews_of(ctl, &documents, &items, &err);
        if (r == -ECONNREFUSED) {
                (void) ctl_fail(ctl, &err);
                return ctl_fail_text(ctl, "to plan without a daemon, add --platform NAME, such as "
                                          "hosts or kubernetes");
        }
        if (r < 0)
                return ctl_fail(ctl, &err);

        if (format == OFFLINE_JSON)
                print_json(ctl, items);
        else
                print_preview(ctl, items);
        return fail_if_any(ctl, items, "error");
}

/* A node may have failed since the observations behind an empty plan. */
static int plan_read(Ctl *ctl, const MrKind *kind, const char *ns, const char *name, MrTree **ret,
                     MrError *err) {
        _cleanup_free_ char *target = api_own_target(ns, kind->plural, name, "plan");
        _cleanup_(fresh_done) Fresh fresh = {.kind = kind, .name = name, .route = "fresh"};

        int r = api_get(ctl, target, ret, err);
        if (r < 0 || !mr_tree_get(*ret, "outdated"))
                return r;
        *ret = mr_tree_free(*ret);
        r = fresh_ask(ctl, &fresh, CONFIRM_MSEC, err);
        if (r >= 0)
                r = api_get(ctl, target, ret, err);
        if (r >= 0 && mr_tree_get(fresh.answer, "pending"))
                mr_tree_append(mr_tree_need_list(*ret, "waits"),
                               mr_tree_copy(mr_tree_get(fresh.answer, "pending")));
        return r;
}

static int plan_one(Ctl *ctl, const MrKind *kind, const char *ns, const char *name, MrTree *plans,
                    MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;

        int r = plan_read(ctl, kind, ns, name, &answer, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *key = mr_strf("%s/%s/%s", kind->name, ns, name);
        mr_tree_set_string(answer, "resource", key);
        mr_tree_append(plans, TAKE(answer));
        return 0;
}

static int plan_kind(Ctl *ctl, const MrKind *kind, MrTree *plans, MrError *err) {
        _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        if (!mr_kind_is_planned(kind))
                return 0;
        int r = api_list_permitted(ctl, target, &list, err);
        const MrTree *items = mr_tree_get(list, "items");
        for (size_t i = 0; r >= 0 && i < mr_tree_size(items); i++)
                r = plan_one(
                        ctl, kind, api_namespace(ctl),
                        mr_tree_get_string(mr_tree_get(mr_tree_at(items, i), "metadata"), "name"),
                        plans, err);
        return r;
}

static int plan_online(Ctl *ctl, OfflineFormat format) {
        _cleanup_(mr_tree_freep) MrTree *plans = mr_tree_new_list();
        _cleanup_names_ Names names = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, &err);
        if (ctl->options.n_arguments == 0) {
                for (size_t i = 0; r >= 0 && registry_kinds(registry)[i]; i++)
                        r = plan_kind(ctl, registry_kinds(registry)[i], plans, &err);
        } else {
                if (r >= 0)
                        r = names_read(ctl, 0, &names, &err);
                for (size_t i = 0; r >= 0 && i < names.n; i++)
                        r = plan_one(ctl, names.items[i].kind, api_namespace(ctl),
                                     names.items[i].name, plans, &err);
        }
        if (format != OFFLINE_JSON)
                print_worst_first(ctl, plans, "");
        else if (r >= 0)
                print_json(ctl, plans);
        /* The daemon retries after other errors. */
        return r < 0 ? ctl_fail(ctl, &err) : fail_if_any(ctl, plans, "invalid");
}

int verb_plan(Ctl *ctl) {
        bool is_on_paper = ctl->options.platform, is_preview = ctl->options.n_files > 0;
        OfflineFormat format;

        if (read_format(ctl->options.output, &format) < 0)
                return ctl_misused(
                        ctl, "there is no format %s; use text, wide, json, manifests or markdown",
                        ctl->options.output);
        if (is_on_paper && ctl->options.n_files == 0)
                return ctl_misused(
                        ctl, "an offline plan needs files: millctl plan --platform NAME -f FILE");
        if (ctl->options.accept && ctl->options.n_arguments > 0)
                return ctl_misused(ctl,
                                   "%s has no option before it; repeat --accept for each code, and "
                                   "--before or -f for each file",
                                   ctl->options.arguments[0]);
        if (ctl->options.before && ctl->options.n_arguments > 0)
                return ctl_misused(ctl,
                                   "%s is on neither side; name folders, or give each old file its "
                                   "own --before and each new file its own -f",
                                   ctl->options.arguments[0]);
        if (is_preview && ctl->options.n_arguments > 0)
                return ctl_misused(ctl, "%s is not planned; put -f before each file",
                                   ctl->options.arguments[0]);
        if (ctl->options.before ? !is_on_paper
                                : ctl->options.fail_on_loss || ctl->options.accept ||
                                          format == OFFLINE_MARKDOWN)
                return ctl_misused(
                        ctl,
                        "%s is missing; to compare files, write: millctl plan --platform NAME "
                        "--before OLD -f NEW",
                        ctl->options.before ? "--platform" : "--before");
        if (ctl->options.before && format == OFFLINE_MANIFESTS)
                return ctl_misused(ctl,
                                   "--before shows no manifests; use text, wide, json or markdown");
        if (ctl->options.before && ctl->relay.command)
                return ctl_misused(ctl, "the daemon's pod cannot read the files of --before; run "
                                        "the image where they are, as review.md shows");
        if (is_on_paper)
                return plan_on_paper(ctl, format);
        if (format == OFFLINE_MANIFESTS)
                return ctl_misused(ctl, "only an offline plan shows manifests: millctl plan "
                                        "--platform NAME -f FILE -o manifests");
        return is_preview ? preview(ctl, format) : plan_online(ctl, format);
}
