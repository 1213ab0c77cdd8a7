/* Previews many documents in several requests. A tenant sees no other tenant, so it needs only the
 * documents that are no tenants beside it. A cluster also needs the tenants that concern it, and a
 * binding those that it names. */

#include "previews.h"

#include "ctl-api.h"
#include "kafka/trees.h"
#include "sdk/binding.h"
#include "sdk/str.h"

#define CONCERNS_CLUSTER "concernsCluster"

static char *key_of(const Document *document) {
        const MrResource *resource = &document->resource;

        return mr_resource_key(resource->kind->name, resource->ns, resource->name);
}

static size_t count_shared(const Documents *documents) {
        size_t n = 0;

        for (size_t i = 0; i < documents->n; i++)
                n += !documents->items[i]->resource.kind->about_kind;
        return n;
}

static void add_strings(const MrTree *tree, MrTree *set) {
        if (mr_tree_string(tree))
                mr_tree_set(set, mr_tree_string(tree), NULL);
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                add_strings(mr_tree_at(tree, i), set);
}

/* The set of the names of all bindings, and of all that their specs could name. */
static MrTree *names_of_bindings(const Documents *documents) {
        MrTree *names = mr_tree_new_map();

        for (size_t i = 0; i < documents->n; i++) {
                const MrResource *resource = &documents->items[i]->resource;
                if (!mr_kind_is_binding(resource->kind))
                        continue;
                mr_tree_set(names, resource->name, NULL);
                add_strings(mr_tree_get(resource->tree, "spec"), names);
        }
        return names;
}

/* Whether the last request has the document. `plans` maps keys to the plans of tenants. */
static bool is_in_last(const Document *document, const MrTree *plans, const MrTree *bound,
                       bool has_shared) {
        _cleanup_free_ char *key = key_of(document);
        const MrTree *plan = mr_tree_get(plans, key);

        return !document->resource.kind->about_kind || !plan ||
               mr_tree_get(bound, document->resource.name) ||
               (has_shared && mr_tree_get(plan, CONCERNS_CLUSTER));
}

/* Sends the tenants from `from` up to `to`, or without such a range the last request. */
static int request(Ctl *ctl, const Documents *documents, size_t from, size_t to,
                   const MrTree *plans, ApiReply *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map(),
                                        *bound = names_of_bindings(documents);
        const bool has_shared = count_shared(documents) > 0;

        for (size_t i = 0; i < documents->n; i++) {
                const Document *document = documents->items[i];
                if (from == to ? is_in_last(document, plans, bound, has_shared)
                               : !document->resource.kind->about_kind || (i >= from && i < to))
                        mr_tree_append(mr_tree_need_list(body, "items"),
                                       mr_tree_copy(document->tree));
        }
        return api_preview(ctl, body, ret, err);
}

static void keep_plans(const ApiReply *reply, MrTree *plans) {
        MR_TREE_EACH_IN (plan, reply->body, "items")
                mr_tree_set(plans, mr_tree_get_string(plan, "resource") ?: "", mr_tree_copy(plan));
}

/* Leaves the last tenants to the last request. Each request repeats the other documents, so a batch
 * is at least as large as they are. */
static int preview_batches(Ctl *ctl, const Documents *documents, MrTree *plans, MrError *err) {
        const size_t size = PREVIEW_BATCH + count_shared(documents);
        int r = 0;

        for (size_t from = 0; r >= 0 && from + size < documents->n; from += size) {
                _cleanup_reply_ ApiReply reply = {};
                r = request(ctl, documents, from, from + size, plans, &reply, err);
                if (r >= 0)
                        keep_plans(&reply, plans);
        }
        return r;
}

static void take_plan(MrTree *plans, const char *key, MrTree *list) {
        MrTree *plan = mr_tree_get(plans, key);

        if (!mr_tree_get(plan, "resource"))
                return;
        mr_tree_remove(mr_tree_append(list, mr_tree_copy(plan)), CONCERNS_CLUSTER);
        mr_tree_set(plans, key, mr_tree_new_map());
}

int previews_of(Ctl *ctl, const Documents *documents, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *plans = mr_tree_new_map();
        _cleanup_reply_ ApiReply last = {};

        int r = preview_batches(ctl, documents, plans, err);
        if (r >= 0)
                r = request(ctl, documents, 0, 0, plans, &last, err);
        if (r < 0)
                return r;
        keep_plans(&last, plans);
        *ret = mr_tree_new_list();
        for (size_t i = 0; i < documents->n; i++) {
                _cleanup_free_ char *key = key_of(documents->items[i]);
                take_plan(plans, key, *ret);
        }
        MR_TREE_EACH_IN (plan, last.body, "items")
                take_plan(plans, mr_tree_get_string(plan, "resource") ?: "", *ret);
        return 0;
}
