/* Previews the plan for proposed resources. It writes nothing and starts no step. */

#include <errno.h>

#include "base/clock.h"
#include "engine/entities/leaving.h"
#include "engine/entities/notes.h"
#include "internal/effects.h"
#include "internal/peers.h"
#include "internal/tenant-notes.h"
#include "model/facts-stored.h"
#include "private.h"
#include "reconcile/ignored.h"
#include "reconcile/readiness.h"
#include "reconcile/report/removals.h"
#include "reconcile/report/worst.h"
#include "sdk/loss.h"
#include "sdk/relocation.h"
#include "sdk/stored.h"

/* A view may be a minute old. Meanwhile a broker to be removed may have gained partitions, or lost
 * its last one. */
#define FRESH_USEC (10 * UINT64_C(1000000))

static void add_warning(MrTree *list, const char *reason, const char *message) {
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());

        mr_tree_set_string(entry, "reason", reason);
        mr_tree_set_string(entry, "message", message);
}

static bool has_warning(const MrTree *warnings, const MrTree *warning) {
        for (size_t i = 0; i < mr_tree_size(warnings); i++)
                if (mr_tree_equal(mr_tree_at(warnings, i), warning))
                        return true;
        return false;
}

/* Adds the fields that this platform ignores. The client reports platform-independent problems
 * itself. */
static void add_ignored(Engine *engine, const Document *document, MrTree *list) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list();

        ignored_warnings(document, engine->args.platform->platform, warnings);
        MR_TREE_EACH (warning, warnings) {
                const char *path = mr_tree_get_string(warning, "path");
                _cleanup_free_ char *message = mr_strf("%s%s%s", path ? path : "", path ? " " : "",
                                                       mr_tree_get_string(warning, "message"));
                if (has_warning(document->warnings, warning))
                        continue;
                add_warning(list, mr_tree_get_string(warning, "reason"), message);
                mr_tree_set_bool(mr_tree_at(list, mr_tree_size(list) - 1), "ofField", true);
        }
}

/* The warnings that the status would have. Many explain why a change will not happen. */
static MrTree *warnings_of(Engine *engine, const Document *document, const Desire *desire) {
        MrTree *list = mr_tree_new_list();
        DesireWarning warning;

        add_ignored(engine, document, list);
        for (size_t i = 0; desire_warning_at(desire, i, &warning); i++)
                add_warning(list, warning.reason, warning.message);
        return list;
}

static Tracked *find_known(const Engine *engine, const MrResource *resource) {
        return cache_get(engine->cache, resource->kind->name, resource->ns, resource->name);
}

/* Whether the change takes a stored member, such as a pool, away from its owner. */
static bool leaves_owner(const Engine *engine, const MrResource *changed, const MrResource *owner) {
        const Tracked *known = changed->kind->about_kind ? NULL : find_known(engine, changed);

        return known && known->document && resource_is_member(&known->document->resource, owner) &&
               (changed->is_deleted || !resource_is_member(changed, owner));
}

static void state_members(const Engine *engine, const Tracked *trial, MrParts *parts) {
        for (size_t i = 0; i < trial->instead->n; i++) {
                const MrResource *member = &trial->instead->items[i]->resource;
                if (!leaves_owner(engine, member, &trial->document->resource))
                        continue;
                const char *label = member->kind->owner_label,
                           *other = mr_pairs_get(&member->labels, label);
                if (!member->is_deleted)
                        mr_parts_loss(
                                parts, MR_LOSS_COPIES,
                                "it loses the %s %s and its nodes, because the label %s is %s",
                                member->kind->name, member->name, label, other ? other : "missing");
                else if (mr_tree_find_int(member->tree, "spec.replicas", 1) > 0)
                        mr_parts_loss(parts, MR_LOSS_COPIES, "it loses the %s %s and its nodes",
                                      member->kind->name, member->name);
        }
}

/* Whether any node runs and could answer. A failed view is not retried; the plan reports it as
 * unknown. */
static bool is_worth_a_look(const Desire *desire, const MrFacts *facts) {
        for (size_t i = 0; i < desire->probes.n; i++)
                if (mr_tree_get(mr_facts_view(facts, desire->probes.items[i].name), "error"))
                        return false;
        return desire->probes.n > 0 && desire_has_running_node(desire, facts);
}

static void add_questions(Desire *desire, const MrProbes *questions) {
        MrProbes all = {.items = mr_arena_new_array(desire->arena, MrProbe,
                                                    desire->probes.n + questions->n)};

        for (; all.n < desire->probes.n; all.n++) {
                const MrProbe *own = &desire->probes.items[all.n];
                all.items[all.n] = *own;
                all.items[all.n].also = (probes_find(questions, own->name) ?: own)->also;
        }
        for (size_t i = 0; i < questions->n; i++)
                if (!probes_find(&desire->probes, questions->items[i].name))
                        all.items[all.n++] = questions->items[i];
        desire->probes = all;
}

/* Probes with the current spec, because the proposed one may name addresses where nothing listens
 * yet. `questions` are probes of the proposed spec that ask for more, or NULL. Returns false while
 * the result is pending. */
static bool look_again(Engine *engine, Tracked *known, const MrProbes *questions) {
        bool has_views = known && known->document && monitor_views(known);
        uint64_t since = has_views ? views_since(monitor_views(known)) : 0;
        _cleanup_(desire_freep) Desire *desire = NULL;

        if (!has_views || (!questions && since > 0 && now_usec() - since < FRESH_USEC))
                return true;
        _cleanup_(facts_freep) MrFacts *facts = planner_facts(&engine->planner, known, NULL);
        if (!facts ||
            desire_make(engine->args.registry, engine->args.platform->platform, known->document,
                        facts, observer_last(engine->observer)->found, &desire, NULL) < 0 ||
            !is_worth_a_look(desire, facts))
                return true;
        if (questions)
                add_questions(desire, questions);
        views_look(monitor_views(known), &desire->probes, desire->wanted, facts, false);
        return !views_are_looking(monitor_views(known));
}

/* `proposed` is {CLUSTER'S KEY: {TENANT'S KEY: note}}, with null for a tenant without a note. */
static void keep_note(const MrResource *tenant, const Desire *desire, MrTree *proposed) {
        const char *cluster = mr_tree_get_string(desire->status, MR_TENANT_CLUSTER);

        if (!tenant->kind->about_kind || !cluster)
                return;
        _cleanup_free_ char *key = mr_strf("%s/%s", tenant->kind->about_kind, cluster);
        mr_tree_set(mr_tree_need_map(proposed, key), desire->owner, note_of(tenant, desire->parts));
}

static void add_notes(const MrTree *proposed, MrFacts *facts) {
        const MrTree *present = mr_facts_stored(facts, MR_NOTES_FACT);

        if (!proposed)
                return;
        _cleanup_(mr_tree_freep) MrTree *all =
                mr_tree_merge_patch(present ? mr_tree_copy(present) : mr_tree_new_map(), proposed);
        facts_store(facts, MR_NOTES_FACT, all);
}

/* Says who may connect, if a step changes that. */
static void add_admitted(const Desire *desire, MrTree *preview) {
        const MrTree *steps = mr_tree_get(preview, "steps");

        for (size_t i = 0; i < mr_tree_size(steps); i++)
                if (mr_ends_with(mr_tree_get_string(mr_tree_at(steps, i), "subject") ?: "",
                                 "/" MR_PEERS_FILE))
                        mr_tree_set(preview, "admits",
                                    mr_pairs_tree(mr_manifests_admitted(desire->wanted)));
}

/* `trial` is a temporary stand-in for the tracked resource. Returns 1, or 0 while newly referenced
 * data is loading. */
static int plan_trial(Engine *engine, Tracked *trial, MrTree *notes, MrTree *preview,
                      MrError *err) {
        _cleanup_(facts_freep) MrFacts *facts = planner_facts(&engine->planner, trial, err);
        _cleanup_(desire_freep) Desire *desire = NULL;
        _cleanup_(plan_freep) Plan *plan = NULL;

        if (facts)
                add_notes(mr_tree_get(notes, mr_tree_get_string(preview, "resource")), facts);
        int r = facts ? planner_plan(&engine->planner, trial, facts, &desire, &plan, err) : -EAGAIN;
        if (r >= 0 && !plan)
                return 0;
        planner_unfollow(&engine->planner, trial);
        if (r < 0)
                return r;
        keep_note(&trial->document->resource, desire, notes);
        Tracked *known = find_known(engine, &trial->document->resource);
        _cleanup_(mr_tree_freep) MrTree *note = note_of(&trial->document->resource, desire->parts);
        /* A client that previews in batches sends such tenants again with their cluster. */
        if (trial->document->resource.kind->about_kind &&
            !mr_streq(mr_tree_string(note), mr_tree_string(tenant_last_note(known))))
                mr_tree_set_bool(preview, "concernsCluster", true);
        if (desire->procedure.lacks_view && !look_again(engine, known, &desire->probes))
                return 0;
        mr_tree_set(preview, "steps", plan_to_tree(plan));
        add_admitted(desire, preview);
        mr_tree_set(preview, "warnings", warnings_of(engine, trial->document, desire));
        _cleanup_(mr_tree_freep) MrTree *approvals = planner_asked(desire, plan);
        status_add_approvals(approvals, preview);
        if (mr_effects(desire->parts).keeps_nodes_down)
                mr_tree_append(mr_tree_need_list(preview, "waits"),
                               mr_tree_new_string(mr_effects(desire->parts).outage));
        const char *progress = mr_parts_notes(desire->parts)->progress;
        if (progress && !mr_tree_element(mr_tree_get(preview, "steps"), "waits", progress))
                mr_tree_append(mr_tree_need_list(preview, "waits"), mr_tree_new_string(progress));
        if (mr_tree_get(desire->status, MR_RELOCATION_KEY))
                mr_tree_set(preview, MR_RELOCATION_KEY,
                            mr_tree_copy(mr_tree_get(desire->status, MR_RELOCATION_KEY)));
        worst_add_losses(desire->parts, preview);
        worst_find(
                &(WorstInput){desire, plan, facts, known && review_is_open(engine->review, known)},
                preview);
        removals_find(engine->args.registry, &trial->document->resource, facts, desire->parts, plan,
                      preview);
        worst_add_outage(desire, plan, preview);
        /* A procedure has steps only once its record is saved. */
        if (desire->procedure.kind && !desire->procedure.is_blocked)
                mr_tree_set_string(preview, "procedure", desire->procedure.kind->name);
        return 1;
}

/* A planning error is part of the answer. */
static int preview_one(Engine *engine, Document *document, const Documents *instead, MrTree *notes,
                       MrTree *preview, MrError *err) {
        const MrResource *resource = &document->resource;
        _cleanup_free_ char *key = mr_resource_key(resource->kind->name, resource->ns,
                                                   resource->name),
                            *trial_key = mr_strf("preview of %s", key);
        const Tracked *known = find_known(engine, resource);
        _cleanup_error_ MrError why = {};
        Tracked trial = {.cache = engine->cache,
                         .key = trial_key,
                         .document = document,
                         .instead = instead,
                         .certificates = known ? known->certificates : NULL,
                         .probing = known ? known->probing : NULL};

        mr_tree_set_string(preview, "resource", key);
        mr_tree_set(preview, "steps", mr_tree_new_list());
        mr_tree_set(preview, "warnings", mr_tree_new_list());
        mr_tree_set(preview, "losses", mr_tree_new_list());
        /* Without its members a resource may have no plan, so this comes first. */
        _cleanup_(mr_parts_freep) MrParts *own = mr_parts_new();
        if (!resource->kind->about_kind)
                state_members(engine, &trial, own);
        if (!resource->kind->about_kind && resource->is_deleted)
                mr_parts_loss(own, MR_LOSS_MESSAGES, LOSS_OF_CLUSTER);
        worst_add_losses(own, preview);
        int r = plan_trial(engine, &trial, notes, preview, &why);
        mr_tree_free(trial.secrets);
        mr_tree_free(trial.followed);
        if (r == 0)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the data that %s refers to is still being read; try again", key);
        mr_tree_set_string(preview, "error", r < 0 ? why.message : NULL);
        return 0;
}

/* Whether the resource uses this data. Generated Secrets count, because their annotations can
 * request actions. */
static bool uses(const Tracked *tracked, const MrResource *data) {
        return tracked_follows(tracked, data) ||
               (mr_streq(data->kind->name, "Secret") &&
                mr_streq(data->ns, tracked->document->resource.ns) &&
                mr_tree_get(tracked->secrets, data->name));
}

/* Whether a change of any of them concerns a resource that is planned. */
static bool concerns(const Engine *engine, const Documents *instead, const Tracked *tracked) {
        const MrResource *resource = &tracked->document->resource;

        for (size_t i = 0; i < instead->n; i++) {
                const MrResource *changed = &instead->items[i]->resource;
                if (changed->kind->is_data ? uses(tracked, changed)
                                           : resource_is_member(changed, resource) ||
                                                     leaves_owner(engine, changed, resource))
                        return true;
        }
        return false;
}

/* Lists the proposed resources and those they affect. */
static size_t list_concerned(const Engine *engine, const Documents *instead, Document **ret) {
        size_t n = 0;

        for (size_t i = 0; i < instead->n; i++)
                if (mr_kind_is_planned(instead->items[i]->resource.kind))
                        ret[n++] = instead->items[i];
        TRACKED_EACH (tracked, cache_resources(engine->cache)) {
                if (tracked->document && mr_kind_is_planned(tracked->document->resource.kind) &&
                    !documents_find(instead, &tracked->document->resource) &&
                    concerns(engine, instead, tracked))
                        ret[n++] = tracked->document;
        }
        return n;
}

static int preview_all(Engine *engine, const Documents *instead, MrTree *answer, MrError *err) {
        _cleanup_free_ Document **concerned =
                mr_new(Document *, instead->n + cache_resources(engine->cache)->n);
        size_t n = list_concerned(engine, instead, concerned);
        _cleanup_(mr_tree_freep) MrTree *notes = mr_tree_new_map();
        bool are_seen = true;
        int r = 0;

        /* Probe in parallel, so that the first view is still fresh when the last arrives. */
        for (size_t i = 0; i < n; i++)
                are_seen &= concerned[i]->resource.kind->about_kind
                                    ? tenant_look_again(engine->tenants, &concerned[i]->resource)
                                    : look_again(engine,
                                                 find_known(engine, &concerned[i]->resource), NULL);
        if (!are_seen)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the running cluster is still being read; try again");
        for (size_t i = 0; i < n; i++)
                mr_tree_append(answer, mr_tree_new_map());
        /* Tenants come first, because a cluster reads their notes. */
        for (size_t i = 0; r >= 0 && i < 2 * n; i++)
                if ((i < n) == !!concerned[i % n]->resource.kind->about_kind)
                        r = preview_one(engine, concerned[i % n], instead, notes,
                                        mr_tree_at(answer, i % n), err);
        return r;
}

/* Pools last as long as a deleted cluster, and its tenants stay in its storage. So the preview of
 * the cluster covers them. */
static bool goes_with_cluster(const MrResource *resource, const MrTree *resources) {
        const MrKind *kind = resource->kind;

        if (!resource->is_deleted || !(kind->about_kind || kind->owner_label))
                return false;
        _cleanup_free_ char *cluster =
                kind->about_kind
                        ? mr_strdup(mr_tree_find_string(mr_resource_status(resource),
                                                        MR_TENANT_CLUSTER))
                        : mr_strf("%s/%s", resource->ns,
                                  mr_pairs_get(&resource->labels, kind->owner_label) ?: "");
        for (size_t i = 0; cluster && i < mr_tree_size(resources); i++) {
                const MrTree *other = mr_tree_at(resources, i),
                             *metadata = mr_tree_get(other, "metadata");
                if (mr_streq(mr_tree_get_string(other, "kind"),
                             kind->about_kind ?: kind->owner_kind) &&
                    mr_tree_get(metadata, "deletionTimestamp") &&
                    mr_streq(mr_below(cluster, mr_tree_get_string(metadata, "namespace") ?: ""),
                             mr_tree_get_string(metadata, "name")))
                        return true;
        }
        return false;
}

int engine_preview(Engine *engine, const MrTree *resources, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_list();
        _cleanup_documents_ Documents instead = {};
        int r = 0;

        if (observer_trouble(engine->observer))
                return mr_fail(err, MR_TRANSIENT, NULL, "%s", observer_trouble(engine->observer));
        for (size_t i = 0; r >= 0 && i < mr_tree_size(resources); i++) {
                Document *document = NULL;
                r = document_read(engine->args.registry, mr_tree_copy(mr_tree_at(resources, i)),
                                  NULL, &document, err);
                if (r < 0)
                        break;
                if (!document->resource.kind->about_kind)
                        cache_give_status(engine->cache, document);
                tenant_keep_in_former(engine->tenants, document);
                if (goes_with_cluster(&document->resource, resources))
                        document_free(document);
                else
                        documents_add(&instead, document);
        }
        if (r >= 0)
                r = preview_all(engine, &instead, answer, err);
        if (r >= 0)
                *ret = TAKE(answer);
        return r;
}
