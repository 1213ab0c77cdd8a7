/* Offline plans. They assume that nothing exists or runs. */

#include "offline.h"

#include <string.h>

#include "desire.h"
#include "ignored.h"
#include "internal/peers.h"
#include "internal/sharing.h"
#include "model/admit-change.h"
#include "model/facts-bound.h"
#include "model/facts.h"
#include "paper-time.h"
#include "plan.h"
#include "quantity.h"
#include "readiness.h"
#include "reconcile/report/inline.h"
#include "reconcile/report/mask.h"
#include "reconcile/report/summary.h"
#include "str.h"
#include "strays.h"
#include "verdict.h"

void offline_mark_warning(const Document *document, MrTree *warning) {
        mr_tree_set_string(warning, "source", document->source);
        mr_tree_set_string(warning, "kind", document->resource.kind->name);
        mr_tree_set_string(warning, "name", document->resource.name);
}

void offline_add_warnings(const OfflineArgs *args, const Document *document, MrTree *warnings) {
        size_t n = mr_tree_size(warnings);

        if (!warnings)
                return;
        ignored_warnings(document, args->platform->platform, warnings);
        for (; n < mr_tree_size(warnings); n++)
                offline_mark_warning(document, mr_tree_at(warnings, n));
}

/* A message that begins with the path of a field gets the position of that field. */
static void add_note(const Document *document, const char *reason, const char *message,
                     MrTree *warnings) {
        _cleanup_free_ char *path = mr_strndup(message, strcspn(message, ": "));
        const MrTree *place =
                mr_starts_with(path, "spec") ? mr_tree_find(document->tree, path, true) : NULL;
        MrTree *entry = mr_tree_append(warnings, mr_tree_new_map());

        offline_mark_warning(document, entry);
        mr_tree_set_string(entry, "reason", reason);
        mr_tree_set_string(entry, "message", message);
        if (!place)
                return;
        mr_tree_set_int(entry, "line", mr_tree_line(place));
        mr_tree_set_int(entry, "column", mr_tree_column(place));
}

static void add_notes(const Document *document, const Desire *desire, MrTree *warnings) {
        DesireWarning warning;

        for (size_t i = 0; warnings && desire_warning_at(desire, i, &warning); i++)
                add_note(document, warning.reason, warning.message, warnings);
}

typedef struct Careless {
        const char *resource;
        Masks *masks;
} Careless;

static void add_mask(const char *name, const char *lead, const char *value, void *userdata) {
        const Careless *careless = userdata;
        _cleanup_free_ char *path = mr_strf("%s/%s", careless->resource, name);

        masks_add_named(careless->masks, path, name, lead, value);
}

/* Masks inline passwords, which may appear in any resource's objects. Values of Secrets are never
 * in a printed manifest. */
static Masks *masks_of_documents(const OfflineArgs *args) {
        Masks *masks = masks_new();

        for (size_t i = 0; i < args->n_documents; i++)
                inline_find(args->documents[i]->tree, add_mask,
                            &(Careless){args->documents[i]->resource.name, masks});
        return masks;
}

/* State shared by all resources of one run. */
typedef struct Paper {
        const OfflineArgs *args;
        Masks *masks;
        MrTree *json, *warnings;
        MrBuf *out;
        MrTree *managers; /* entity → the name of the first tenant that manages it */
        MrTree *made;     /* namespace → the subjects of the steps so far */
} Paper;

static void print_result(const Desire *desire, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *roles = mr_tree_new_map(), *listeners = mr_tree_new_map();
        MrArena *arena = desire->arena;
        size_t n_volumes = 0, n_ephemeral = 0;
        uint64_t size = 0;

        PART_EACH (part, desire->parts, MR_PART_WORKLOAD) {
                const MrWorkload *one = &part->workload;
                const char *role = mr_streq(one->role, one->software)
                                           ? mr_arena_strf(arena, "%s %s", one->role, one->version)
                                           : one->role;
                mr_tree_set_int(roles, role, mr_tree_get_int(roles, role, 0) + 1);
        }
        PART_EACH (part, desire->parts, MR_PART_VOLUME) {
                n_ephemeral += part->volume.is_ephemeral;
                n_volumes += !part->volume.is_ephemeral;
                size += part->volume.is_ephemeral ? 0 : part->volume.size;
        }
        PART_EACH (part, desire->parts, MR_PART_ENDPOINT)
                if (part->endpoint.listener)
                        mr_tree_set(listeners, part->endpoint.listener, NULL);
        for (size_t i = 0; i < mr_tree_size(roles); i++)
                mr_buf_printf(out, "nodes    %lld of %s\n",
                              (long long) mr_tree_int(mr_tree_at(roles, i), 0),
                              mr_tree_key(roles, i));
        if (n_volumes > 0)
                mr_buf_printf(out, "storage  %s in %zu persistent volume%s\n",
                              MR_FORMAT_SIZE(size, MR_SIZE_PROSE), n_volumes,
                              n_volumes == 1 ? "" : "s");
        if (n_ephemeral > 0)
                mr_buf_printf(out, "storage  %zu ephemeral volume%s\n", n_ephemeral,
                              n_ephemeral == 1 ? "" : "s");
        if (mr_tree_size(listeners) > 0)
                mr_buf_printf(out, "clients  connect to the listener%s %s\n",
                              mr_tree_size(listeners) == 1 ? "" : "s",
                              mr_names_text(arena, listeners));
        const MrPairs *admitted = mr_manifests_admitted(desire->wanted);
        for (size_t i = 0; i < admitted->n; i++)
                mr_buf_printf(out, "admits   %s: %s\n", admitted->items[i].key,
                              admitted->items[i].value);
}

/* A wait for a secret that millrace makes asks nothing of the user. The certificate of a CA is in
 * a second secret, which has no step. */
static void drop_own_waits(const Paper *paper, const Desire *desire, const char *ns,
                           MrTree *steps) {
        MrTree *made = mr_tree_need_map(paper->made, ns);

        PART_EACH (part, desire->parts, MR_PART_CERTIFICATE)
                if (!part->certificate.authority)
                        mr_tree_set(made,
                                    mr_arena_strf(desire->arena, "secret %s-cert",
                                                  part->certificate.name),
                                    NULL);
        for (size_t i = 0; i < mr_tree_size(steps); i++) {
                MrTree *waits = mr_tree_get(mr_tree_at(steps, i), "waitsFor");
                mr_tree_set(made, mr_tree_get_string(mr_tree_at(steps, i), "subject"), NULL);
                for (size_t k = mr_tree_size(waits); k-- > 0;)
                        if (mr_tree_get(made,
                                        mr_tree_get_string(mr_tree_at(waits, k), "subject") ?: ""))
                                mr_tree_remove_at(waits, k);
        }
}

static void print_plan(const Paper *paper, const Document *document, const Desire *desire,
                       const Plan *plan) {
        _cleanup_free_ char *key = mr_resource_key(document->resource.kind->name,
                                                   document->resource.ns, document->resource.name);

        if (paper->args->format == OFFLINE_MANIFESTS) {
                manifests_print(desire->wanted, paper->masks, paper->out);
                return;
        }
        if (paper->args->format == OFFLINE_JSON) {
                MrTree *entry = mr_tree_append(paper->json, mr_tree_new_map());
                mr_tree_set_string(entry, "resource", key);
                mr_tree_set(entry, "steps", plan_to_tree(plan));
                return;
        }
        mr_buf_printf(paper->out, "# %s\n", key);
        if (paper->args->is_summary && plan_size(plan) > 0) {
                _cleanup_(mr_tree_freep) MrTree *steps = plan_to_tree(plan);
                print_result(desire, paper->out);
                drop_own_waits(paper, desire, document->resource.ns, steps);
                summary_print(steps, "", paper->out);
        } else
                plan_print_text(plan, paper->out);
}

/* Warns and returns true if an earlier tenant manages one of this tenant's entities. */
static bool is_managed_already(const Paper *paper, const Document *document) {
        const MrResource *resource = &document->resource;
        const MrTenantOps *ops =
                resource->kind->about_kind
                        ? registry_operand_of(paper->args->registry, resource->kind)->tenants
                        : NULL;
        const char *cluster =
                ops ? mr_pairs_get(&resource->labels, resource->kind->about_label) : NULL;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrOwned owned = {};

        if (cluster)
                ops->owns(resource, arena, &owned);
        for (size_t i = 0; i < owned.n && !owned.is_passive; i++) {
                const MrEntityName *entity = &owned.items[i];
                const char *key = mr_arena_strf(arena, "%s/%s/%s/%s", resource->ns, cluster,
                                                entity->kind, entity->name),
                           *first = mr_tree_get_string(paper->managers, key);
                if (!first || mr_streq(first, resource->name)) {
                        mr_tree_set_string(paper->managers, key, resource->name);
                        continue;
                }
                if (paper->warnings)
                        add_note(document, MR_REASON_CONFLICT,
                                 mr_arena_strf(arena,
                                               "spec: the %s %s already manages the %s %s, so %s "
                                               "will not be ready; remove one of the two",
                                               resource->kind->name, first, entity->kind,
                                               entity->name, resource->name),
                                 paper->warnings);
                return true;
        }
        return false;
}

static const MrResource *find_resource(Document *const *all, size_t n, const char *kind,
                                       MrBoundName name) {
        for (size_t i = 0; i < n; i++) {
                const MrResource *one = &all[i]->resource;
                if (mr_streq(one->name, name.name) && mr_streq(one->ns, name.ns) &&
                    mr_streq(one->kind->name, kind))
                        return one;
        }
        return NULL;
}

/* Whether a field such as secretName or configMapKeyRef names this Secret or ConfigMap. */
static bool refers_to(const MrTree *tree, const MrResource *data) {
        for (size_t i = 0; i < mr_tree_size(tree); i++) {
                const MrTree *value = mr_tree_at(tree, i);
                if ((strcasestr(mr_tree_key(tree, i) ?: "", data->kind->name) &&
                     mr_streq(mr_tree_string(value) ?: mr_tree_get_string(value, "name"),
                              data->name)) ||
                    refers_to(value, data))
                        return true;
        }
        return false;
}

char *offline_find_misplaced(Document *const *all, size_t n, const MrResource *cluster) {
        if (cluster->kind->about_kind || !mr_kind_is_planned(cluster->kind))
                return NULL;
        for (size_t i = 0; i < n; i++) {
                const MrResource *other = &all[i]->resource;
                if (mr_streq(other->ns, cluster->ns) || !other->kind->is_data ||
                    !refers_to(mr_tree_get(cluster->tree, "spec"), other) ||
                    find_resource(all, n, other->kind->name,
                                  (MrBoundName){cluster->ns, other->name}))
                        continue;
                return mr_strf("the %s %s is in the namespace %s, but the %s %s is in %s; give "
                               "both the same namespace, or add -n %s if one names none",
                               other->kind->name, other->name, other->ns, cluster->kind->name,
                               cluster->name, cluster->ns,
                               mr_streq(other->ns, "default") ? cluster->ns : other->ns);
        }
        return NULL;
}

/* It replaces the error of a reference to that resource, whose advice would be to add it. */
static void report_misplaced(const Paper *paper, const Document *document, MrError *err) {
        _cleanup_free_ char *text = offline_find_misplaced(
                paper->args->documents, paper->args->n_documents, &document->resource);

        if (!text)
                return;
        const MrTree *place = err->path ? mr_tree_find(document->tree, err->path, false) : NULL;
        _cleanup_free_ char *named =
                mr_strf("the ConfigMap %s ", mr_tree_get_string(place, "name") ?: "");
        if (mr_starts_with(text, named)) {
                free(err->message);
                err->message = TAKE(text);
        } else if (paper->warnings)
                add_note(document, "OtherNamespace", text, paper->warnings);
}

/* Answers a binding's new lookups from the files. Returns whether it found any. */
static bool fill_bound(const OfflineArgs *args, const MrFacts *facts) {
        bool any = false;

        for (Bound *bound = facts_bound(facts); bound; bound = bound->next) {
                if (bound->is_filled)
                        continue;
                bound->is_filled = true;
                bound->fact.resource =
                        find_resource(args->documents, args->n_documents, bound->kind, bound->name);
                bound->fact.is_known = bound->fact.resource;
                any |= bound->fact.is_known;
        }
        return any;
}

static int make_desire(const OfflineArgs *args, MrFacts *facts, const Document *document,
                       Desire **ret, MrError *err) {
        for (;;) {
                int r = desire_make(args->registry, args->platform->platform, document, facts, NULL,
                                    ret, err);
                if (r < 0 || !mr_kind_is_binding(document->resource.kind) ||
                    !fill_bound(args, facts))
                        return r;
                *ret = desire_free(*ret);
        }
}

/* A team's cluster is in another namespace. */
static void add_shared_cluster(const OfflineArgs *args, const MrResource *tenant, MrFacts *facts) {
        const MrOperandOps *ops = registry_operand_of(args->registry, tenant->kind);
        const char *kind = tenant->kind->about_kind,
                   *name = kind ? mr_pairs_get(&tenant->labels, tenant->kind->about_label) : NULL;
        const MrResource *cluster;

        if (!name || mr_facts_resource(facts, kind, name))
                return;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        for (size_t at = 0; (cluster = mr_facts_next_resource(facts, kind, &at));)
                if (mr_streq(cluster->name, name) &&
                    tenant_ownership(ops, cluster, tenant, arena).is_of_team &&
                    ops->tenants->serves(cluster, tenant->kind, tenant->ns))
                        return facts_add_resource(facts, cluster);
}

static int plan_one(const Paper *paper, MrFacts *facts, const Document *document, MrError *err) {
        const OfflineArgs *args = paper->args;
        _cleanup_(desire_freep) Desire *desire = NULL;
        _cleanup_(plan_freep) Plan *plan = NULL;

        offline_add_warnings(args, document, paper->warnings);
        if (!mr_kind_is_planned(document->resource.kind))
                return 0;
        add_shared_cluster(args, &document->resource, facts);
        int r = document_admit_change(args->registry, document, NULL, err);
        if (r < 0)
                return r;
        r = make_desire(args, facts, document, &desire, err);
        if (r < 0) {
                const MrTree *place = err && err->path
                                              ? mr_tree_find(document->tree, err->path, true)
                                              : document->tree;
                return mr_error_at(err, r, document->source, mr_tree_line(place),
                                   mr_tree_column(place));
        }
        PlanInput input = desire_input(desire, facts);
        input.platform = args->platform->platform;
        r = plan_make(&input, &plan, err);
        if (r < 0)
                return r;
        add_notes(document, desire, paper->warnings);
        if (!is_managed_already(paper, document))
                print_plan(paper, document, desire, plan);
        return 0;
}

/* A resource sees those of its namespace and the global ones, and other clusters as strangers. */
static MrFacts *paper_facts(const OfflineArgs *args, const char *ns) {
        MrFacts *facts = facts_new(MR_PAPER_TIME, args->platform->name);

        if (mr_tree_size(args->host) > 0)
                facts_set_host(facts, args->host);
        for (size_t i = 0; i < args->n_documents; i++)
                if (mr_streq(args->documents[i]->resource.ns, ns) ||
                    args->documents[i]->resource.kind->is_global)
                        facts_add_resource(facts, &args->documents[i]->resource);
                else if (!args->documents[i]->resource.kind->about_kind &&
                         !args->documents[i]->resource.kind->is_data)
                        facts_add_stranger(facts, &args->documents[i]->resource);
        return facts;
}

int offline_plan(const OfflineArgs *args, MrBuf *out, MrTree *warnings, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *json = mr_tree_new_list(), *managers = mr_tree_new_map(),
                                        *made = mr_tree_new_map();
        _cleanup_(masks_freep) Masks *masks =
                args->format == OFFLINE_MANIFESTS ? masks_of_documents(args) : NULL;
        _cleanup_(facts_freep) MrFacts *facts = NULL;
        const Paper paper = {args, masks, json, warnings, out, managers, made};
        const char *ns = NULL;
        int r = 0;

        for (size_t i = 0; i < args->n_documents; i++) {
                const Document *document = args->documents[i];
                MrError one = MR_ERROR_INIT;
                if (!facts || !mr_streq(ns, document->resource.ns)) {
                        facts_free(facts);
                        ns = document->resource.ns;
                        facts = paper_facts(args, ns);
                }
                int r_one = plan_one(&paper, facts, document, &one);
                report_misplaced(&paper, document, &one);
                mr_error_add(err, &one);
                r = r < 0 ? r : r_one;
        }
        if (args->format == OFFLINE_JSON)
                mr_json_write(json, MR_JSON_PRETTY, out);
        return r;
}
