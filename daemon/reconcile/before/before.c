/* Plans the old files until nothing is left to do, and takes all that they want to exist. Then it
 * plans the new files against that. */

#include "binding.h"
#include "internal/sharing.h"
#include "model/annotations.h"
#include "private.h"
#include "reconcile/report/specs.h"
#include "str.h"

/* Objects depend on secrets, a status on nodes, and settings on a view. */
#define ROUNDS_MAX 8
#define BUSY "the old files do not tell what runs now, as in a pause, a stop or a procedure"

/* The others matter through their cluster, or need more than files to be planned. */
static bool is_planned(const World *world, const Item *item) {
        const MrKind *kind = item->any->kind;

        if (!mr_kind_is_planned(kind) || mr_kind_is_binding(kind))
                return false;
        return !kind->about_kind || item->old_home.cluster ||
               mr_streq(before_world_tenant_ops(world, item->any)->standalone_kind,
                        kind->about_kind);
}

static void settle(World *world, Item *item) {
        for (size_t round = 1; !item->baseline; round++) {
                _cleanup_(paper_pass_done) Pass pass = {world, item, .is_old = true};
                paper_pass_run(&pass);
                if (round == 1 && pass.plan)
                        item->faults = findings_faults(&pass);
                if (!pass.plan || round == ROUNDS_MAX ||
                    (plan_size(pass.plan) == 0 &&
                     (item->any->kind->about_kind ||
                      mr_tree_equal(item->status, pass.desire->status)))) {
                        if (pass.plan) {
                                findings_of_plan(&pass);
                                item->trust = findings_trust(&pass);
                                item->was_passive = paper_pass_is_passive(&pass);
                        }
                        item->flaw = pass.flaw;
                        item->is_busy =
                                resource_is_paused(item->any) ||
                                mr_tree_find(item->old->tree, "status." MR_PROCEDURE_KEY, false) ||
                                (pass.plan &&
                                 (pass.desire->procedure.kind || plan_size(pass.plan) > 0));
                        item->specs = specs_of(world->args->registry, item->any, pass.facts);
                        item->baseline = mr_tree_share(pass.assumed.report);
                }
                /* The new pass must get the facts of the baseline, or equal files would differ. */
                if (pass.plan && round < ROUNDS_MAX)
                        paper_pass_keep(&pass);
        }
}

/* What the old files have too is no part of the change. A loss is never left out. */
static void drop_known(const Item *item, MrTree *report) {
        static const char *const keys[] = {"risks", "approvals", "warnings", MR_LATER, "waits"};
        const MrTree *baseline = item->baseline;
        /* While a tenant waits, its edit has no steps and shows no loss. */
        const bool keeps_waits = item->any->kind->about_kind && item->next && item_is_edited(item);

        for (size_t k = 0; k < MR_ELEMENTS(keys) - keeps_waits; k++) {
                MrTree *list = mr_tree_get(report, keys[k]);
                for (size_t i = mr_tree_size(list); i-- > 0;)
                        if (mr_tree_element(mr_tree_get(baseline, keys[k]), "message",
                                            mr_tree_get_string(mr_tree_at(list, i), "message")))
                                mr_tree_remove_at(list, i);
        }
}

static const char *tenant_flaw(const Item *item) {
        const MrTree *wait = mr_tree_at(mr_tree_get(item->baseline, "waits"), 0);

        return item->any->kind->about_kind ? mr_tree_get_string(wait, "message") : NULL;
}

/* What an edit does not touch never fails it. */
static MrTree *describe_untouched(const World *world, const Item *item) {
        const MrTree *warnings = mr_tree_get(item->baseline, "warnings");
        const char *why = mr_tree_get_string(item->baseline, "error")
                                  ?: item->is_busy ? BUSY
                                                   : tenant_flaw(item);
        MrTree *report = mr_tree_new_map();

        if (why && !mr_tree_get(world->partial, item->key))
                before_add(report, "warnings", NULL, NOT_COMPARED "%s", why);
        for (size_t i = 0; i < mr_tree_size(warnings); i++) {
                const char *reason = mr_tree_get_string(mr_tree_at(warnings, i), "reason");
                if (item->any->kind->about_kind ? !mr_streq(reason, MR_REASON_BEYOND_RULE)
                                                : mr_matches(reason ?: "", "(Invalid|Risky)Option"))
                        mr_tree_append(mr_tree_need_list(report, "warnings"),
                                       mr_tree_copy(mr_tree_at(warnings, i)));
        }
        for (size_t i = 0; !why && item->any->kind->about_kind && i < mr_tree_size(item->faults);
             i++) {
                const char *fault = mr_tree_get_string(mr_tree_at(item->faults, i), "message");
                if (!mr_tree_element(warnings, "message", fault))
                        before_add(report, "warnings", NULL, "before this edit: %s", fault);
        }
        return report;
}

/* Says where the old files are no sound base for a comparison. */
static void add_doubts(const Pass *pass, MrTree *report) {
        const Item *item = pass->item;
        const char *error = mr_tree_get_string(item->baseline, "error");
        const bool has_nodes = pass->plan && mr_manifests_nodes(pass->desire->wanted) > 0;
        const char *pool = mr_tree_get_string(pass->world->partial, item->key);
        const bool stays = error && mr_streq(item->flaw, pass->flaw);

        if (pool || (stays && (item_is_bystander(item) || !item->next ||
                               mend_may_have_run(item->old->tree, item->flaw))))
                mr_tree_remove(report, "error");
        if (item_is_bystander(item) && !item->was_passive && paper_pass_is_passive(pass))
                before_add(report, MR_UNKNOWN, NULL,
                           "%s no longer accepts its name, so nothing manages this resource",
                           item->home.key);
        if (item_is_bystander(item) || mr_tree_get(report, "error"))
                return;
        if (pool)
                before_add(report, MR_UNKNOWN, NULL, "this plan lacks %s, which has a flaw", pool);
        else if (error)
                before_add(report, MR_UNKNOWN, NULL, "the old files have no plan: %s", error);
        else if (item->is_busy)
                before_add(report, MR_UNKNOWN, NULL, BUSY);
        else if (tenant_flaw(item))
                before_add(report, item->next ? "warnings" : MR_UNKNOWN, NULL,
                           "its old version does not work as written: %s", tenant_flaw(item));
        else if (has_nodes && pass->desire->probes.n > 0 && mr_tree_size(item->views) == 0)
                before_add(report, MR_UNKNOWN, NULL,
                           "its plugin needs the running system to tell what is lost");
}

static bool says_anything(const MrTree *report) {
        for (size_t i = 0; i < mr_tree_size(report); i++)
                if (mr_tree_size(mr_tree_at(report, i)) > 0)
                        return true;
        return mr_tree_get(report, "error");
}

static MrTree *plan_item(World *world, Item *item) {
        _cleanup_(paper_pass_done) Pass pass = {world, item};

        paper_pass_run(&pass);
        /* The nodes get the new secrets only in the next pass. */
        if (pass.plan && paper_pass_keep_secrets(&pass)) {
                paper_pass_done(&pass);
                paper_pass_run(&pass);
        }
        _cleanup_(mr_tree_freep) MrTree *specs =
                specs_of(world->args->registry, &pass.document.resource, pass.facts);
        MrTree *report = pass.assumed.report;
        if (pass.plan) {
                paper_pass_attribute(&pass, specs);
                findings_of_plan(&pass);
                findings_of_change(&pass);
                paper_pass_take(&pass);
        }
        if (!item_is_edited(item) && mr_tree_equal(specs, item->specs) &&
            mr_tree_equal(report, item->baseline))
                return describe_untouched(world, item);
        drop_known(item, report);
        /* What a new cluster waits for may be in other files. */
        if (item->old || item->any->kind->about_kind)
                refusals_of_waits(&pass);
        refusals_of_warnings(item, mr_tree_get(report, "warnings"), report);
        if (item->old || mr_tree_get(world->partial, item->key))
                add_doubts(&pass, report);
        else if (mr_tree_size(mr_tree_get(world->entities, item->key)) > 0 &&
                 !mr_tree_get(world->flawed, item->key))
                before_add(report, MR_UNKNOWN, NULL,
                           "the old files name this cluster, but lack its spec; add that");
        if (says_anything(report))
                before_note_edit(report, item->specs, specs);
        return TAKE(pass.assumed.report);
}

static void add_own_step(const Item *item, MrTree *report) {
        MrTree *step = mr_tree_append(mr_tree_need_list(report, "steps"), mr_tree_new_map());
        _cleanup_free_ char *subject = mr_strf("%s %s", item->any->kind->name, item->any->name);

        mr_tree_set_string(step, "verb", !item->old ? "create" : item->next ? "update" : "remove");
        mr_tree_set_string(step, "subject", subject);
        mr_tree_set_string(step, "reason",
                           !item->old   ? "it is new"
                           : item->next ? "it was edited"
                                        : "the new files lack it");
}

static MrTree *describe_item(const World *world, const Item *item) {
        const MrKind *kind = item->any->kind;
        MrTree *report = mr_tree_new_map();

        if (item->home.why_not && !item->old)
                before_fail(report, item->home.why_not);
        else if (item->home.why_not)
                before_add(report,
                           item->old_home.why_not && !item_is_edited(item) ? "warnings"
                                                                           : MR_UNKNOWN,
                           NULL, "%s", item->home.why_not);
        if (!item_is_edited(item) && item_is_old_request(item))
                before_add(report, "warnings", NULL,
                           "this request is unchanged, and taken to be done");
        if (!item_is_edited(item))
                return report;
        if (!kind->owner_kind || kind->is_task || !item->next)
                add_own_step(item, report);
        if (kind->is_machine && item->old)
                before_add(report, MR_UNKNOWN, NULL, "the files do not tell which nodes run there");
        if (kind->about_kind && !mr_kind_is_binding(kind) && item->old && item->next)
                before_add(report, "warnings", NULL,
                           "a loss cannot be seen without its %s; add that to both sides",
                           kind->about_kind);
        if (kind->is_task && item->next)
                before_add(report, MR_DEPENDS, NULL, "its work depends on the cluster's data");
        if (!kind->owner_kind || kind->is_task)
                return report;
        const Item *cluster = item->old_home.cluster;
        if (mr_tree_get(world->flawed, item->old_home.key))
                before_add(report, MR_UNKNOWN, NULL,
                           "its %s has a flaw, so check this edit by hand", kind->owner_kind);
        else if (!cluster || (item->old && !cluster->old))
                before_add(report, MR_UNKNOWN, NULL,
                           "the old files lack its %s; add that to both sides", kind->owner_kind);
        else if (!item->next && cluster->next &&
                 mr_tree_find_int(item->old->tree, "spec.replicas", 1) > 0)
                before_add(report, "losses", "Copies", "the cluster loses the %s %s and its nodes",
                           kind->name, item->any->name);
        else if (cluster != item->home.cluster)
                before_add(report, "losses", "Copies",
                           "the cluster loses the %s %s and its nodes, because the label %s is %s",
                           kind->name, item->any->name, kind->owner_label,
                           mr_pairs_get(&item->next->resource.labels, kind->owner_label)
                                   ?: "missing");
        return report;
}

/* A corrected resource was planned as a new one. Its steps would mislead, but its faults count. */
static void add_correction(const MrTree *plan, MrTree *report) {
        const MrTree *unknown = mr_tree_get(plan, MR_UNKNOWN);

        mr_tree_set_string(report, "error", mr_tree_get_string(plan, "error"));
        for (size_t i = 0; i < mr_tree_size(unknown); i++)
                mr_tree_append(mr_tree_need_list(report, MR_UNKNOWN),
                               mr_tree_copy(mr_tree_at(unknown, i)));
}

static bool has_other_cluster(const World *world, const Item *tenant) {
        for (size_t i = 0; i < world->n_shared; i++)
                if (mr_streq(world->shared[i]->any->kind->name, tenant->any->kind->about_kind))
                        return !mr_tree_get(world->flawed, tenant->home.key);
        return false;
}

/* A tenant whose cluster the files lack was planned as if that existed. */
static void check_homeless(World *world, Item *item, MrTree *report) {
        const bool has_label = !mr_ends_with(item->home.key, "/");
        _cleanup_free_ char *error = item->old && has_label ? NULL : paper_pass_check(world, item);

        if (error && item_is_edited(item))
                before_fail(report, error);
        else if (error)
                before_add(report, "warnings", NULL, "%s", error);
        else if (!item->old && !item->home.namesake && has_other_cluster(world, item))
                before_add(report, MR_DEPENDS, NULL,
                           "%s is not in the files, and must exist; check the label",
                           item->home.key);
}

/* An option takes any text, so its placeholder gets no stand-in, but a warning about that text. */
static void drop_unfilled(MrTree *warnings) {
        for (size_t i = mr_tree_size(warnings); i-- > 0;)
                if (mr_matches(mr_tree_get_string(mr_tree_at(warnings, i), "message") ?: "",
                               ".*(, is \"\\$\\{[A-Za-z0-9_]+(\\}|:[-=])|a placeholder of a "
                               "template).*"))
                        mr_tree_remove_at(warnings, i);
}

static void compare(World *world, Item *item, bool is_filled, MrTree *reports) {
        _cleanup_(mr_tree_freep) MrTree *report = is_planned(world, item) && !item->home.why_not
                                                          ? plan_item(world, item)
                                                          : describe_item(world, item);

        if (item->next && item->any->kind->about_kind && !item->home.cluster)
                check_homeless(world, item, report);
        if (item->corrected) {
                before_add(report, "warnings", NULL, "its old version could not run: %s",
                           item->corrected);
                refusals_of_warnings(item, item->faults, report);
        }
        if (is_filled)
                drop_unfilled(mr_tree_get(report, "warnings"));
        findings_of_departure(world, item, report);
        findings_of_annotations(world, item, report);
        findings_of_successor(world, item, report);
        findings_of_namespace(world, item, report);
        if (mr_tree_get(world->flawed, item->key))
                return add_correction(report, mr_tree_get(world->flawed, item->key));
        /* A renamed tenant finds all that it wants, and must not look only deleted. */
        if (!says_anything(report) && !item->old && item->any->kind->about_kind)
                add_own_step(item, report);
        if (!says_anything(report) && item->next)
                return;
        before_note_edit(report, item->old ? item->old->tree : NULL,
                         item->next ? item->next->tree : NULL);
        mr_tree_set_string(report, "action",
                           !item->old   ? "create"
                           : item->next ? "update"
                                        : "delete");
        mr_tree_set(reports, item->key, TAKE(report));
}

/* Tenants come first, because the nodes of a cluster may use their secrets. */
static Item *next_item(const World *world, size_t *cursor) {
        while (world->n > 0 && *cursor < 2 * world->n) {
                Item *item = &world->items[*cursor % world->n];
                if (((*cursor)++ < world->n) == !!item->any->kind->about_kind)
                        return item;
        }
        return NULL;
}

MrTree *before_plan(const OfflineArgs *args, const BeforeInput *input, MrTree *warnings) {
        _cleanup_(before_world_done) World world = before_world_make(args, input);
        _cleanup_(mr_tree_freep) MrTree *sorted = mr_tree_new_map();
        MrTree *reports = mr_tree_new_list();
        Item *item;

        for (size_t i = 0; (item = next_item(&world, &i));) {
                if (!item->old || !is_planned(&world, item))
                        continue;
                settle(&world, item);
                if (item_leaves(item))
                        before_world_count_deletion(&world, item);
                if (!mend_cluster(&world, item))
                        continue;
                item->baseline = mr_tree_free(item->baseline);
                item->specs = mr_tree_free(item->specs);
                item->faults = mr_tree_free(item->faults);
                settle(&world, item);
        }
        for (size_t i = 0; (item = next_item(&world, &i));) {
                compare(&world, item, input->is_filled, sorted);
                if (item->next && item_is_edited(item))
                        offline_add_warnings(args, item->next, warnings);
        }
        if (input->is_filled)
                drop_unfilled(warnings);
        for (size_t i = 0; i < mr_tree_size(world.flawed); i++)
                mr_tree_set(sorted, mr_tree_key(world.flawed, i),
                            mr_tree_copy(mr_tree_at(world.flawed, i)));
        for (size_t i = 0; i < mr_tree_size(sorted); i++) {
                mr_tree_set_string(mr_tree_at(sorted, i), "resource", mr_tree_key(sorted, i));
                mr_tree_append(reports, mr_tree_share(mr_tree_at(sorted, i)));
        }
        return reports;
}
