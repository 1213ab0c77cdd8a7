#include <assert.h>
#include <string.h>

#include "engine/monitor/monitor.h"
#include "internal/peers.h"
#include "model/annotations.h"
#include "model/file-grace.h"
#include "reconcile/readiness.h"
#include "reconcile/report/worst.h"
#include "review.h"
#include "store/recovery.h"

/* Remembered keys. The two prefixes are followed by the key of a resource. */
#define PREFIX "review/"
#define CREATED_KEY PREFIX "created"
#define PLAN_PREFIX PREFIX "plan/"
#define PRUNING_PREFIX PREFIX "pruning/"
/* The mark of a tenant whose removal a user has accepted. */
#define MAY_GO "may go"

#define REASON "RestoreDiffers"
#define STEPS_NAMED 3

struct Review {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        Serial *serial;
        int64_t created; /* of the backup; 0: the state went back without a restore */
        bool is_due;     /* the state is restored, and no resource is marked yet */
        /* Remembered key → "", MAY_GO, or for a plan that was made: {differs, unknown, procedure,
         * deleted, identity}. */
        MrTree *marks;
        MrTree *unsaved; /* remembered key → its new value, or null */
};

Review *review_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                   Serial *serial) {
        Review *review = mr_new(Review, 1);

        *review = (Review){.args = args,
                           .cache = cache,
                           .observer = observer,
                           .serial = serial,
                           .unsaved = mr_tree_new_map()};
        return review;
}

int review_load(Review *review, MrError *err) {
        Store *store = review->args->store;

        int r = store_remembered_time(store, STORE_RESTORED, &review->created, err);
        review->is_due = r > 0;
        if (r == 0)
                r = store_remembered_time(store, CREATED_KEY, &review->created, err);
        if (r >= 0)
                r = store_remembered(store, PREFIX, &review->marks, err);
        if (r >= 0)
                mr_tree_remove(review->marks, CREATED_KEY);
        return r;
}

void review_free(Review *review) {
        mr_tree_free(review->marks);
        mr_tree_free(review->unsaved);
        free(review);
}

/* --- marks */

static MrTree *mark_of(const Review *review, const char *prefix, const char *resource) {
        if (mr_tree_size(review->marks) == 0)
                return NULL;
        _cleanup_free_ char *key = mr_strf("%s%s", prefix, resource);
        return mr_tree_get(review->marks, key);
}

/* NULL removes it. */
static void set_mark(Review *review, const char *prefix, const char *resource, const char *value) {
        _cleanup_free_ char *key = mr_strf("%s%s", prefix, resource);

        mr_tree_set(review->unsaved, key, mr_tree_new_string(value));
        if (value)
                mr_tree_set_string(review->marks, key, value);
        else
                mr_tree_remove(review->marks, key);
}

/* What is lost in a crash or on a full disk is only reviewed once more. */
bool review_save(Review *review) {
        MrPairs pairs = {};

        if (mr_tree_size(review->unsaved) == 0)
                return true;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        for (size_t i = 0; i < mr_tree_size(review->unsaved); i++)
                mr_pairs_set(arena, &pairs, mr_tree_key(review->unsaved, i),
                             mr_tree_string(mr_tree_at(review->unsaved, i)));
        if (store_remember_all(review->args->store, &pairs, NULL) < 0)
                return false;
        mr_tree_free(review->unsaved);
        review->unsaved = mr_tree_new_map();
        return true;
}

bool review_begin(Review *review) {
        if (serial_compare(review->serial) && !review->is_due) {
                review->is_due = true;
                review->created = 0;
                /* If that fails, the old requests stay. They are held like all other steps. */
                (void) !store_mark_restored(review->args->store, 0, NULL);
        }
        if (!review->is_due)
                return false;
        review->is_due = false;
        TRACKED_EACH (tracked, cache_resources(review->cache)) {
                if (tracked->document && !mr_kind_is_planned(tracked->document->resource.kind))
                        continue;
                set_mark(review, PLAN_PREFIX, tracked->key, "");
                set_mark(review, PRUNING_PREFIX, tracked->key, "");
        }
        TRACKED_EACH (tracked, cache_tenants(review->cache))
                set_mark(review, PLAN_PREFIX, tracked->key, "");
        _cleanup_free_ char *created = mr_strf("%lld", (long long) review->created);
        mr_tree_set_string(review->unsaved, CREATED_KEY, created);
        mr_tree_set(review->unsaved, STORE_RESTORED, NULL);
        review_save(review);
        return true;
}

/* The resource whose plan the mark at this index holds, or NULL. */
static const Tracked *marked_at(const Review *review, size_t i) {
        const char *key = mr_tree_key(review->marks, i);
        const Tracked *tracked = mr_starts_with(key, PLAN_PREFIX)
                                         ? cache_get_key(review->cache, key + strlen(PLAN_PREFIX))
                                         : NULL;

        return tracked && review_is_open(review, tracked) ? tracked : NULL;
}

bool review_is_of_old_state(const Review *review) {
        for (size_t i = 0; review->created == 0 && i < mr_tree_size(review->marks); i++)
                if (marked_at(review, i))
                        return true;
        return false;
}

/* A tenant has no document between its passes. */
static bool is_deleted_tenant(const Review *review, const Tracked *tracked) {
        _cleanup_resource_ StoreResource stored = {};

        if (!tracked_is_tenant(tracked))
                return false;
        if (tracked->document)
                return tracked->document->resource.is_deleted;
        return store_get_key(review->args->store, tracked->key, &stored, NULL) >= 0 &&
               stored.is_deleting;
}

bool review_is_open(const Review *review, const Tracked *tracked) {
        const MrTree *mark = mark_of(review, PLAN_PREFIX, tracked->key);

        return mark &&
               !(mr_streq(mr_tree_string(mark), MAY_GO) && is_deleted_tenant(review, tracked));
}

bool review_may_act(const Review *review, const Tracked *tracked) {
        return !tracked ||
               !(resource_is_paused(&tracked->document->resource) ||
                 cache_refusal(review->cache, tracked) || review_is_open(review, tracked));
}

bool review_holds_pruning(Review *review, const Tracked *cluster) {
        return mark_of(review, PRUNING_PREFIX, cluster->key);
}

void review_allow_pruning(Review *review, const Tracked *cluster) {
        if (review_holds_pruning(review, cluster))
                set_mark(review, PRUNING_PREFIX, cluster->key, NULL);
}

/* --- the comparison */

/* A state from before the replacement of a host does not know why the nodes have this file. */
static bool removes_empty_fence(const Step *step) {
        char digest[MR_DIGEST_MAX];

        if (step->verb != MR_VERB_REMOVE || !step->manifest ||
            !mr_ends_with(step->manifest->name, "/" MR_FENCE_FILE))
                return false;
        mr_digest(MR_FENCE_HEAD, strlen(MR_FENCE_HEAD), digest);
        return mr_streq(mr_tree_get_string(step->manifest->body, "digest"), digest);
}

/* A step on the resource itself follows what runs, so it needs no review unless it waits. A step
 * without an object only names a wait. */
static bool changes_anything(const Plan *plan) {
        for (size_t i = 0; i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step_ends_remedy(step) || removes_empty_fence(step))
                        continue;
                if (step->manifest ? step->manifest->carrier != MR_CARRIER_RESOURCE || step->waits
                                   : !!step->node)
                        return true;
        }
        return false;
}

/* Nodes whose names differ only in their number have the same spec. */
static bool has_ready_sibling(const Desire *desire, const MrFacts *facts, const char *node) {
        const char *dash = strrchr(node, '-');

        for (size_t i = 0; dash && i < mr_manifests_nodes(desire->wanted); i++) {
                const char *other = mr_manifests_node_at(desire->wanted, i)->node;
                size_t n = (size_t) (dash + 1 - node);
                if (strncmp(other, node, n) == 0 && !strchr(other + n, '-') &&
                    desire_node_is_ready(desire, facts, other))
                        return true;
        }
        return false;
}

/* A resource whose file is missing is deleted after a grace time. */
static bool is_leaving(const Tracked *tracked) {
        return tracked->document->resource.is_deleted || file_grace_end(tracked->document->tree);
}

/* Whether a user has deleted the resource by a command. A missing file is no decision. */
static bool is_deleted_by_user(const Review *review, const Tracked *tracked) {
        _cleanup_resource_ StoreResource stored = {};

        return tracked->document->resource.is_deleted && !file_grace_end(tracked->document->tree) &&
               (tracked->instead ||
                (store_get_key(review->args->store, tracked->key, &stored, NULL) >= 0 &&
                 !mr_starts_with(stored.source, "file:")));
}

/* Why the plan may lack steps, or NULL. A lost host must not keep its cluster under review, so a
 * ready node stands for its siblings. */
static const char *why_unknown(const Tracked *tracked, const Desire *desire, const MrFacts *facts,
                               Plan *plan) {
        const char *lack = desire_lack(desire).message;

        /* The file may come back with another plan, also that of a deleted topic or user. */
        if (file_grace_end(tracked->document->tree))
                return "its file is missing";
        if (tracked->document->resource.is_deleted)
                return changes_anything(plan) || plan_size(plan) == 0 ? NULL
                                                                      : plan_at(plan, 0)->waits;
        if (lack)
                return lack;
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                if (!desire_node_is_ready(desire, facts, node) &&
                    !has_ready_sibling(desire, facts, node))
                        return mr_arena_strf(plan_arena(plan), "%s is not ready", node);
        }
        if (facts_entities_have(facts, "unknown") ||
            mr_tree_get(mr_facts_view(facts, MR_SYSTEM_VIEW), "unknown") ||
            (monitor_views(tracked) && desire->probes.n > 0 &&
             (views_since(monitor_views(tracked)) == 0 ||
              views_lack_any(monitor_views(tracked), &desire->probes))))
                return "the cluster has not been read yet";
        return NULL;
}

static MrTree *note_comparison(Review *review, const Tracked *tracked, const Desire *desire,
                               bool differs, const char *unknown) {
        _cleanup_free_ char *key = mr_strf(PLAN_PREFIX "%s", tracked->key);
        MrTree *mark = mr_tree_set(review->marks, key, mr_tree_new_map());

        mr_tree_set_bool(mark, "differs", differs);
        mr_tree_set_string(mark, "unknown", unknown);
        if (desire->procedure.kind)
                mr_tree_set_string(mark, "procedure", desire->procedure.kind->name);
        mr_tree_set_bool(mark, "deleted", is_leaving(tracked));
        return mark;
}

static const char *subject_of(const Review *review) {
        return review->created == 0 ? "an old state of the daemon" : "a restored state";
}

/* What the restored state would change, in words. */
static const char *loss_of(const Review *review, const Desire *desire, const MrFacts *facts,
                           Plan *plan, const char *unknown) {
        _cleanup_(mr_tree_freep) MrTree *worst = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        worst_find(&(WorstInput){desire, plan, facts, .is_restored = true}, worst);
        for (size_t i = 0; worst_message(worst, i); i++)
                mr_buf_printf(&text, "%s; ", worst_message(worst, i));
        mr_buf_printf(&text, "%s needs your review, because it would replace what runs",
                      subject_of(review));
        for (size_t i = 0; i < plan_size(plan) && i < STEPS_NAMED; i++)
                mr_buf_printf(&text, "%s %s %s (%s)", i > 0 ? "," : ":",
                              mr_verb_name(plan_at(plan, i)->verb), plan_at(plan, i)->subject,
                              step_cause(plan_at(plan, i)));
        if (plan_size(plan) > STEPS_NAMED)
                mr_buf_printf(&text, " and %zu more", plan_size(plan) - STEPS_NAMED);
        if (desire->procedure.kind)
                mr_buf_printf(&text, "; the procedure %s would go on",
                              desire->procedure.kind->name);
        mr_buf_printf(&text, "%s; see 'millctl review'",
                      unknown ? "; it is not fully compared" : "");
        return mr_arena_strdup(plan_arena(plan), mr_buf_text(&text));
}

/* The backup or the serial, and the specs. The steps would not do: they change whenever a node
 * fails. */
static const char *identity_of(const Review *review, const Tracked *tracked, MrArena *arena) {
        const MrResource *resource = &tracked->document->resource;
        const int64_t origin = review->created ?: serial_since(review->serial);
        const char *text = mr_arena_strf(arena, "%lld %lld %d", (long long) origin,
                                         (long long) resource->generation, is_leaving(tracked));
        const Tracked *member;

        for (size_t i = 0;
             !tracked->tenant && (member = cache_next_member(review->cache, resource, &i));)
                text = mr_arena_strf(arena, "%s %s %lld", text, member->key,
                                     (long long) member->document->resource.generation);
        return text;
}

/* A file that returns cancels the deletion of a tenant. The user has seen only the removal, so the
 * spec is under review again then. */
static void end_review(Review *review, const Tracked *tracked) {
        log_notice(NULL, NULL, "The restored state of %s is accepted.", tracked->key);
        set_mark(review, PLAN_PREFIX, tracked->key,
                 is_deleted_tenant(review, tracked) ? MAY_GO : NULL);
}

static void hold_steps(Plan *plan, const Wait *waits) {
        for (size_t i = 0; i < plan_size(plan); i++)
                if (!step_ends_remedy(plan_at(plan, i)))
                        plan_hold_step(plan, i, waits);
        plan_set_recheck(plan, 0);
}

void review_guard(Review *review, Tracked *tracked, const Desire *desire, const MrFacts *facts,
                  Plan *plan) {
        const MrTree *mark = mark_of(review, PLAN_PREFIX, tracked->key);

        /* Before review_begin(), a restored resource has no mark that would hold its plan. */
        assert(!review->is_due);
        if (!mark)
                return;
        /* A procedure has passes without a step. */
        bool differs = changes_anything(plan) || desire->procedure.kind || desire->request;
        const char *unknown = why_unknown(tracked, desire, facts, plan);
        /* An update of the spec is compared in the next pass. */
        bool matches =
                !differs && !unknown && !plan_has_ready(plan, STEP_BIT(MR_VERB_UPDATE), STEP_ANY);
        /* A deletion that comes after the first plan is a new command of the user. */
        if (matches ||
            (!mr_tree_get_bool(mark, "deleted", true) && is_deleted_by_user(review, tracked))) {
                if (!tracked->instead)
                        set_mark(review, PLAN_PREFIX, tracked->key, NULL);
                return;
        }
        if (!review_is_open(review, tracked))
                return;
        if (!tracked->instead && mr_streq(mr_tree_string(mark), MAY_GO))
                set_mark(review, PLAN_PREFIX, tracked->key, "");
        const char *identity = identity_of(review, tracked, plan_arena(plan));
        const Wait *waits =
                differs ? plan_approval_wait(
                                  plan, facts,
                                  (MrApproval){REASON, tracked->document->resource.name, identity,
                                               loss_of(review, desire, facts, plan, unknown)})
                        : NULL;
        if (differs && !waits) {
                if (!tracked->instead)
                        end_review(review, tracked);
                return;
        }
        if (waits)
                hold_steps(plan, waits);
        MrTree *progress = mr_tree_find(desire->status, MR_PROCEDURE_KEY ".progress", false);
        if (differs && mr_tree_get(progress, "message"))
                mr_tree_set_string(progress, "message",
                                   mr_arena_strf(plan_arena(plan),
                                                 "%s needs your review; see 'millctl review'",
                                                 subject_of(review)));
        if (tracked->instead)
                return;
        mr_tree_set_string(note_comparison(review, tracked, desire, differs, unknown), "identity",
                           identity);
        if (differs)
                mr_parts_warn(desire->parts, REASON,
                              "%s differs from what runs, so nothing is changed or repaired; see "
                              "'millctl review'",
                              review->created == 0
                                      ? "the daemon's state has gone back in time, and it"
                                      : "the restored state");
}

/* --- the local API */

/* The step then shows only the other approvals that it needs, which the review does not give. */
static void keep_other_approvals(MrTree *step) {
        const MrTree *waits = mr_tree_get(step, "waitsFor");
        _cleanup_buf_ MrBuf text = {};

        MR_TREE_EACH (wait, waits)
                if (mr_tree_get(wait, "token") &&
                    !mr_streq(mr_tree_get_string(wait, "reason"), REASON))
                        mr_buf_printf(&text, "%s%s", text.size > 0 ? "; " : "",
                                      mr_tree_get_string(wait, "message"));
        mr_tree_remove(step, "waits");
        mr_tree_remove(step, "waitsFor");
        mr_tree_set_string(step, "waits", text.data);
}

static void add_item(const Tracked *tracked, const MrTree *mark, MrTree *items) {
        MrTree *item = mr_tree_append(items, mr_tree_new_map());
        const char *unknown = tracked->error ? tracked->error : mr_tree_get_string(mark, "unknown");
        bool differs = mr_tree_get_bool(mark, "differs", false);

        mr_tree_set_string(item, "resource", tracked->key);
        mr_tree_set_string(item, "unknown", unknown || differs ? unknown : "it is being compared");
        mr_tree_set_string(item, "identity", mr_tree_get_string(mark, "identity"));
        mr_tree_set_string(item, "procedure", mr_tree_get_string(mark, "procedure"));
        worst_copy(differs ? tracked->worst : NULL, item);
        MrTree *steps = differs ? mr_tree_set(item, "steps", tracked_steps(tracked)) : NULL;
        for (size_t i = 0; i < mr_tree_size(steps); i++)
                keep_other_approvals(mr_tree_at(steps, i));
}

/* The owners of nodes that the state does not know, as the keys of a map. */
static MrTree *unknown_owners(const Review *review) {
        const MrTree *nodes = observer_last(review->observer)->nodes;
        MrTree *owners = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const char *owner = mr_node_read(mr_tree_at(nodes, i)).fact.owner;
                if (owner && !cache_get_key(review->cache, owner))
                        mr_tree_set(owners, owner, NULL);
        }
        return owners;
}

static int accept_all(Review *review, const MrTree *keys, MrError *err) {
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                const char *key = mr_tree_string(mr_tree_at(keys, i));
                const Tracked *tracked = key ? cache_get_key(review->cache, key) : NULL;
                if (!tracked || !review_is_open(review, tracked))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%.320s does not wait for a review; see 'millctl review'",
                                       key ? key : "that");
        }
        for (size_t i = 0; i < mr_tree_size(keys); i++) {
                Tracked *tracked =
                        cache_get_key(review->cache, mr_tree_string(mr_tree_at(keys, i)));
                end_review(review, tracked);
                workqueue_add(tracked, tracked->tenant ? WORK_READ : WORK_OBSERVE,
                              "its restored state was accepted");
        }
        review_save(review);
        return 0;
}

int review_accept(Review *review, const MrTree *accepted, MrTree **ret, MrError *err) {
        int r = accept_all(review, accepted, err);
        if (r < 0)
                return r;
        *ret = mr_tree_new_map();
        mr_tree_set_int(*ret, "created", review->created);
        if (review_is_of_old_state(review))
                mr_tree_set_bool(*ret, "wentBack", true);
        mr_tree_set(*ret, "unmanaged", unknown_owners(review));
        if (observer_seen(review->observer) == 0)
                mr_tree_set_string(*ret, "unknown",
                                   observer_error(review->observer)
                                           ? observer_error(review->observer)
                                           : "the hosts have not been observed yet");
        MrTree *items = mr_tree_need_list(*ret, "items");
        for (size_t i = 0; i < mr_tree_size(review->marks); i++) {
                const Tracked *tracked = marked_at(review, i);
                if (tracked)
                        add_item(tracked, mr_tree_at(review->marks, i), items);
        }
        return 0;
}
