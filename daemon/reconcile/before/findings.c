/* What a report says besides its steps. */

#include <stdarg.h>
#include <string.h>

#include "crypto/certificate-memo.h"
#include "internal/tenants.h"
#include "model/annotation-table.h"
#include "model/annotations.h"
#include "model/facts.h"
#include "private.h"
#include "reconcile/deletion.h"
#include "reconcile/report/removals.h"
#include "reconcile/report/worst.h"
#include "sdk/work.h"
#include "str.h"
#include "verdict.h"

void before_add(MrTree *report, const char *list, const char *reason, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        if (worst_has(report, message) ||
            mr_tree_element(mr_tree_get(report, list), "message", message))
                return;
        MrTree *entry = mr_tree_append(mr_tree_need_list(report, list), mr_tree_new_map());
        mr_tree_set_string(entry, "reason", reason);
        mr_tree_set_string(entry, "message", message);
}

/* --- as in the daemon's preview */

static void add_approvals(const Asked *asked, MrTree *report) {
        for (; asked; asked = asked->next)
                if (!approval_is_optional(asked->reason))
                        before_add(report, "approvals", asked->reason, "%s", asked->loss);
}

static void add_warnings(const Desire *desire, MrTree *report) {
        DesireWarning warning;

        for (size_t i = 0; desire_warning_at(desire, i, &warning); i++)
                if (warning.ends != MR_ENDS_BY_ITSELF &&
                    !mr_tree_element(mr_tree_get(report, "approvals"), "reason", warning.reason))
                        before_add(report, warning.blocks ? "waits" : "warnings", warning.reason,
                                   "%s", warning.message);
}

MrTree *findings_faults(const Pass *pass) {
        _cleanup_(mr_tree_freep) MrTree *report = mr_tree_new_map();

        add_warnings(pass->desire, report);
        return mr_tree_copy(mr_tree_get(report, "warnings"));
}

static void add_phases(const MrUnderWay *one, MrTree *report) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t at = one->stage, next;; at = next) {
                mr_buf_printf(&text, "%s%s", text.size > 0 ? ", " : "", one->work->stages[at].name);
                next = one->work->stages[at].next;
                if (next == MR_STAGE_END || next <= at)
                        break;
        }
        before_add(report, MR_LATER, NULL, "%s (possible phases: %s)", one->work->title, text.data);
}

void findings_of_plan(const Pass *pass) {
        const Desire *desire = pass->desire;
        MrTree *report = pass->assumed.report, *steps = plan_to_tree(pass->plan);

        /* A healthy cluster ends the waits of steps. Approvals have their own list. */
        for (size_t i = 0; i < mr_tree_size(steps); i++) {
                mr_tree_remove(mr_tree_at(steps, i), "waits");
                mr_tree_remove(mr_tree_at(steps, i), "waitsFor");
        }
        mr_tree_set(report, "steps", steps);
        worst_add_losses(desire->parts, report);
        worst_find(&(WorstInput){desire, pass->plan, pass->facts}, report);
        worst_add_outage(desire, pass->plan, report);
        add_approvals(*approvals_of_parts(desire->parts), report);
        add_approvals(plan_asked(pass->plan), report);
        if (pass->document.resource.is_deleted)
                return mr_tree_remove(report, "risks");
        add_warnings(desire, report);
        for (const MrUnderWay *one = mr_work_declared(desire->parts); one; one = one->next)
                if (one->stage != MR_STAGE_END)
                        add_phases(one, report);
        if (desire->procedure.kind && !mr_work_declared(desire->parts))
                before_add(report, MR_LATER, NULL, "the steps of the procedure '%s'",
                           desire->procedure.kind->name);
}

/* --- deletions */

/* The files do not tell whether clients use a topic, or whether it has messages. */
static void add_approval(const Pass *pass, MrTree *report) {
        const Registry *registry = pass->world->args->registry;
        const MrResource *resource = &pass->document.resource;
        const MrTree *counts = before_world_siblings(pass->world, pass->item);

        if (pass->item->next || !deletion_needs_verdict(registry, resource, pass->plan))
                return;
        DeletionFacts facts =
                deletion_facts(registry, resource, pass->facts, pass->desire->parts, pass->plan);
        const size_t in_namespace =
                (size_t) mr_tree_get_int(mr_tree_get(counts, "namespaces"), resource->ns, 0);
        facts.n_with_data = in_namespace;
        facts.count = (DeletionCount){
                facts.has_data ? in_namespace : (size_t) mr_tree_get_int(counts, "deleted", 0),
                (size_t) mr_tree_get_int(counts, "total", 0)};
        const DeletionVerdict verdict = deletion_judge(&facts, plan_arena(pass->plan));
        if (verdict.fate == DELETION_ASKS)
                before_add(report, "approvals", verdict.approval.reason,
                           "the deletion waits, because %s", verdict.why);
}

static void add_removals(const Pass *pass, MrTree *report) {
        const MrTenantOps *ops = before_world_tenant_ops(pass->world, pass->item->any);

        for (size_t i = 0; !ops->deletes_at_once && i < plan_size(pass->plan); i++) {
                const Step *step = plan_at(pass->plan, i);
                if (step->verb != MR_VERB_REMOVE || !step->manifest)
                        continue;
                if (mr_streq(step->manifest->kind, ops->data_entity))
                        before_add(report, "losses", "Messages", LOSS_OF_DATA, step->subject);
                else if (!pass->item->next || step->manifest->carrier == MR_CARRIER_STORE)
                        before_add(report, "losses", "Trust", "%s",
                                   removals_of_access(pass->item->any, pass->desire->parts));
        }
        add_approval(pass, report);
}

static bool restarts(const Plan *plan, const char *node) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_RESTART &&
                    mr_streq(plan_at(plan, i)->node, node))
                        return true;
        return false;
}

/* A volume without a claim ends with its process, and so has no step. */
static void add_volumes(const Pass *pass, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *emptied = mr_tree_new_map(), *kept = mr_tree_new_map();
        MrArena *arena = pass->desire->arena;

        for (size_t i = 0; i < mr_tree_size(pass->item->ephemeral); i++) {
                const char *node = mr_tree_key(pass->item->ephemeral, i);
                if (!pass->item->next || restarts(pass->plan, node) ||
                    !mr_manifests_find_node(pass->desire->wanted, node))
                        mr_tree_set(emptied, node, NULL);
        }
        PART_EACH (part, pass->desire->parts, MR_PART_VOLUME)
                if (!pass->item->next && !part->volume.is_ephemeral && !part->volume.delete_claim)
                        mr_tree_set(kept, part->volume.claim, NULL);
        if (mr_tree_size(emptied) > 0)
                before_add(report, "losses", "Copies",
                           "the ephemeral storage of %s is emptied, and data without another "
                           "replica is lost",
                           mr_names_text(arena, emptied));
        if (mr_tree_size(kept) > 0)
                before_add(report, MR_LATER, NULL, "this storage is retained: %s",
                           mr_names_text(arena, kept));
}

/* --- what the files do not tell */

/* A renewal keeps the subject and the key of a CA, so all that it has signed stays valid. Returns
 * whether the text has only certificates. */
static bool add_identities(const char *pem, MrArena *arena, MrTree *set) {
        const CertificateBriefs all = certificate_memo_briefs(NULL, pem, arena);

        for (size_t i = 0; i < all.n; i++) {
                const CertificateBrief *one = &all.items[i];
                const char *key = mr_arena_strf(arena, "%s %s %d", one->name_digest,
                                                one->key_digest, one->is_authority);
                mr_tree_set_string(mr_tree_need_map(set, key), "identity", one->identity);
        }
        return all.n > 0;
}

/* A key store and its password are made from the certificates. */
static void add_values(const Pass *pass, const char *name, MrTree *list) {
        MrArena *arena = pass->desire->arena;

        if (!mr_facts_resource(pass->facts, "Secret", name) || !facts_is_written(pass->facts, name))
                return;
        const MrStrings keys = mr_facts_secret_keys(pass->facts, name, arena);
        MrTree *set = mr_tree_append(list, mr_tree_new_map());
        for (size_t i = 0; i < keys.n; i++) {
                const char *key = keys.items[i], *value = mr_facts_secret(pass->facts, name, key);
                if (!mr_matches(key, ".*\\.(p12|password)") &&
                    !(mr_ends_with(key, ".crt") && add_identities(value ?: "", arena, set)))
                        mr_tree_set_string(set, key, value);
        }
}

MrTree *findings_trust(const Pass *pass) {
        const Desire *desire = pass->desire;
        MrTree *all = mr_tree_new_map();

        PART_EACH (part, desire->parts, MR_PART_TRUST) {
                const char *name = part->trust.authority;
                const MrIssuer *issuer = mr_parts_issuer(desire->parts, name);
                MrTree *list = mr_tree_need_list(all, name);
                mr_tree_append(list, mr_tree_new_bool(mr_manifests_find(
                                             desire->wanted, "Secret", pass->item->any->ns, name)));
                add_values(pass, name, list);
                add_values(pass, mr_arena_strf(desire->arena, "%s-cert", name), list);
                if (!issuer)
                        continue;
                mr_tree_append(list, mr_tree_new_string(issuer->name));
                mr_tree_append(list, mr_tree_new_string(issuer->secret));
                mr_tree_append(list, mr_tree_new_string(issuer->key));
                add_values(pass, issuer->secret, list);
        }
        return all;
}

static void note_other_ca(const char *path, const MrTree *a, const MrTree *b, void *userdata) {
        *(bool *) userdata |= !mr_ends_with(path, ".identity") ||
                              !certificate_is_same_ca(mr_tree_string(a), mr_tree_string(b));
}

static void add_trust(const Pass *pass, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *now = findings_trust(pass);

        for (size_t i = 0; i < mr_tree_size(now); i++) {
                const MrTree *old = mr_tree_get(pass->item->trust, mr_tree_key(now, i));
                bool differs = false;
                mr_tree_diff(old, mr_tree_at(now, i), note_other_ca, &differs);
                if (old && differs)
                        before_add(report, MR_UNKNOWN, "Trust",
                                   "the CA %s changes; with a new key or subject, all nodes "
                                   "restart and clients need the new CA",
                                   mr_tree_key(now, i));
        }
}

static void add_missing(const Pass *pass, MrTree *report) {
        const MrPairs *lookups = facts_lookups(pass->facts);

        for (size_t i = 0; i < lookups->n; i++) {
                const char *kind = lookups->items[i].value,
                           *name = mr_below(lookups->items[i].key, kind);
                const Item *data = before_world_find(pass->world, kind, pass->item->any->ns, name);
                if (data)
                        mr_tree_set(pass->world->read, data->key, NULL);
                if (data && !data->next)
                        before_add(report, MR_UNKNOWN, NULL, "it uses the %s %s, which is deleted",
                                   kind, name);
        }
        for (size_t i = 0; i < mr_manifests_nodes(pass->desire->wanted); i++) {
                const MrNodeWanted *node = mr_manifests_node_at(pass->desire->wanted, i);
                if (!node->fingerprint)
                        before_add(report, MR_UNKNOWN, NULL, "restarts depend on %s",
                                   node->pending ?: "the platform");
        }
}

static bool names_namespace(const Item *item) {
        return mr_tree_find(item->any->tree, "metadata.namespace", false);
}

/* The cluster may be in other files, if other tenants use it or a tool sets the namespaces. */
static void add_namesake(const Pass *pass, MrTree *report) {
        const Item *item = pass->item, *other = item->home.namesake;

        if (!other)
                return;
        bool is_sure = names_namespace(item) && names_namespace(other) &&
                       mr_tree_size(before_world_siblings(pass->world, item)) == 0;
        before_add(report, is_sure ? MR_UNKNOWN : MR_DEPENDS, NULL,
                   "%s does not accept the namespace %s, which needs a cluster of that name",
                   other->key, item->any->ns);
}

/* A missing label is an error of the plan. */
static void add_label(const Item *item, MrTree *report) {
        const char *label = item->any->kind->about_label,
                   *from = label ? mr_pairs_get(&item->any->labels, label) : NULL,
                   *to = label ? mr_pairs_get(&item->next->resource.labels, label) : NULL;

        if (to && !from)
                before_add(report, "warnings", NULL,
                           "the label %s is new, and that cluster may have other settings for it",
                           label);
        else if (to && !mr_streq(from, to))
                before_add(report, MR_UNKNOWN, NULL,
                           "the label %s names another cluster, and no data moves there", label);
}

/* Its former cluster sees a deletion, but with the new annotations. */
void findings_of_departure(World *world, const Item *item, MrTree *report) {
        if (!item_leaves(item))
                return;
        Document old = *item->old;
        Item gone = *item;
        old.resource.annotations = item->next->resource.annotations;
        gone.old = &old;
        gone.any = &old.resource;
        gone.next = NULL;
        gone.home = item->old_home;
        _cleanup_(paper_pass_done) Pass pass = {world, &gone};
        paper_pass_run(&pass);
        if (pass.plan)
                add_removals(&pass, report);
}

void findings_of_change(const Pass *pass) {
        const Item *item = pass->item;
        MrTree *report = pass->assumed.report;

        if (!item->old)
                return add_namesake(pass, report);
        if (item->any->kind->about_kind)
                add_removals(pass, report);
        else if (!item->next)
                before_add(report, "losses", "Messages", LOSS_OF_CLUSTER);
        add_volumes(pass, report);
        if (!item->next)
                return;
        add_label(item, report);
        add_trust(pass, report);
        add_missing(pass, report);
}

/* A class may be written with or without its package. */
static const char *class_of(const Item *item) {
        const char *name = mr_tree_find_string(item->any->tree, "spec.class");

        return name && strrchr(name, '.') ? strrchr(name, '.') + 1 : name;
}

static void count_difference(const char *path _unused_, const MrTree *a _unused_,
                             const MrTree *b _unused_, void *userdata) {
        (*(size_t *) userdata)++;
}

/* The daemon sees a deletion and a creation, and neither loses anything by itself. */
void findings_of_successor(const World *world, const Item *item, MrTree *report) {
        const char *class = item->any->kind->about_kind && !item->next ? class_of(item) : NULL;
        const Item *nearest = NULL;
        size_t fewest = SIZE_MAX;

        for (const Item *other = world->items; class && other < world->items + world->n; other++) {
                size_t n = 0;
                if (other->old || other->any->kind != item->any->kind ||
                    !mr_streq(class_of(other), class))
                        continue;
                mr_tree_diff(item->any->tree, other->any->tree, count_difference, &n);
                if (n < fewest) {
                        nearest = other;
                        fewest = n;
                }
        }
        if (nearest)
                before_add(report, MR_UNKNOWN, NULL,
                           "%s seems to replace it, and may repeat or skip data without its "
                           "offsets; keep the name, or copy the offsets",
                           nearest->key);
}

/* A tool may have set the namespace that a file now names, or no longer names. */
void findings_of_namespace(const World *world, const Item *item, MrTree *report) {
        for (const Item *other = world->items; !item->next && other < world->items + world->n;
             other++)
                if (!other->old && other->any->kind == item->any->kind &&
                    strcmp(other->any->name, item->any->name) == 0 &&
                    names_namespace(other) != names_namespace(item))
                        return before_add(report, MR_DEPENDS, NULL,
                                          "only one side names its namespace; if both mean the "
                                          "same, add -n %s",
                                          (names_namespace(item) ? item : other)->any->ns);
}

/* Only a cluster with the nodes of a second operand, or an adopted one, has a migration to steer.
 */
static bool may_migrate(const Registry *registry, const Document *cluster) {
        for (size_t i = 0; i < registry_operands(registry); i++)
                if (cluster->sections[i])
                        return true;
        return mr_tree_find(cluster->tree, "spec.inherited", false);
}

/* Whether the plan shows all that this change of an annotation can take away. */
static bool is_harmless(const World *world, const Item *item, const char *key, const char *value) {
        static const char planned[] =
                "strimzi\\.io/"
                "(manual-rolling-update|node-pools|next-node-ids|rebalance.*|restart.*|"
                "force-rebuild|in-place-resizing.*|ca-cert-generation)|millrace\\.io/"
                "(roll-.*|namespaces|safe-drain|"
                "teams|unchecked-listeners|replication-throttle)";
        const Registry *registry = world->args->registry;
        const MrAnnotation *row = registry_annotation(registry, key);

        if (!row)
                return !value || !registry_annotation_meant(registry, key);
        if (!value &&
            (row->use == MR_ANNOTATION_ACTION || !registry_annotation_is_for(row, item->any->kind)))
                return true;
        if (mr_streq(key, ANNOTATION_CONFIRM) || mr_streq(key, "strimzi.io/managed"))
                return mr_streq(value, "false");
        if (mr_streq(key, "strimzi.io/kraft"))
                return !item->old || !may_migrate(registry, item->old);
        return mr_matches(key, planned);
}

/* Most annotations steer the engine or a procedure, and neither runs here. On a new resource, only
 * one that confirms something or renews a Secret can touch what exists. */
void findings_of_annotations(const World *world, const Item *item, MrTree *report) {
        const MrPairs *old = item->old ? &item->old->resource.annotations : &(MrPairs){},
                      *next = item->next ? &item->next->resource.annotations : old;
        const char *ours = item->old ? "(millrace|strimzi)\\.io/.*"
                                     : "millrace.io/confirm-first-sync|" ANNOTATION_RENEW
                                       "|" ANNOTATION_REPLACE;

        for (size_t i = 0; i < old->n + next->n; i++) {
                const char *key = i < old->n ? old->items[i].key : next->items[i - old->n].key;
                if (mr_streq(mr_pairs_get(old, key), mr_pairs_get(next, key)) ||
                    !mr_matches(key, ours) ||
                    is_harmless(world, item, key, mr_pairs_get(next, key)))
                        continue;
                if (mr_streq(key, ANNOTATION_DISCARD) && item_request(item, key))
                        before_add(report, "losses", "Copies",
                                   "the annotation %s: %s discards the data of those nodes", key,
                                   item_request(item, key));
                else
                        before_add(report, MR_UNKNOWN, NULL,
                                   "the annotation %s changes, and may do more than this plan "
                                   "shows",
                                   key);
        }
}
