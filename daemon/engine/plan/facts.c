/* Gathers one resource's facts: the last observation, the resources of its namespace, the secrets
 * it looks up, and its views. */

#include <string.h>

#include "base/clock.h"
#include "engine/cache/proposed.h"
#include "engine/entities/arrival.h"
#include "internal/certificates.h"
#include "internal/clocks.h"
#include "internal/effects.h"
#include "model/facts-bound.h"
#include "model/facts-stored.h"
#include "private.h"
#include "reconcile/order/stops.h"
#include "reconcile/transfer/take-over/take-over.h"
#include "sdk/adoption.h"
#include "sdk/claim.h"
#include "sdk/restart.h"
#include "sdk/stored.h"
#include "sdk/strays.h"

static int add_value(void *userdata, const char *ns, const char *name, const char *key,
                     const void *data, size_t size) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        (void) ns;
        secret_value_text(key, data, size, &text);
        facts_add_secret(userdata, name, key, mr_buf_text(&text));
        return 0;
}

/* Every plan needs facts, so failing here prevents plans for unobserved state. */
static int add_observation(Planner *planner, const char *ns, MrFacts *facts, MrError *err) {
        _cleanup_free_ char *prefix = mr_strf("%s/", ns);
        const MrTree *nodes = observer_last(planner->observer)->nodes;
        const char *why = mr_tree_get_string(observer_last(planner->observer)->unseen, ns);

        if (why)
                return mr_fail(err, MR_DENIED, NULL, "namespace %s cannot be observed: %s", ns,
                               why);
        for (size_t i = mr_tree_place(nodes, prefix);
             i < mr_tree_size(nodes) && mr_starts_with(mr_tree_key(nodes, i), prefix); i++)
                facts_add_node(facts, mr_tree_key(nodes, i) + strlen(prefix), mr_tree_at(nodes, i));
        facts_set_all_nodes(facts, nodes);
        facts_set_claims(facts, ns, observer_last(planner->observer)->claims);
        return 0;
}

static int add_records(Planner *planner, RecordQuery query, MrFacts *facts, MrError *err) {
        _cleanup_records_ StoreRecords all = {};

        int r = store_records(planner->args->store, query, &all, err);
        RECORD_EACH (one, all)
                facts_remember(facts, one->key, one->value);
        return r;
}

/* The names of a resource's nodes and authorities begin with its own, and the record of a claim
 * begins with its node. A tenant has no claims, and uses the authority of another resource. */
static int add_own_records(Planner *planner, const MrResource *resource, MrFacts *facts,
                           MrError *err) {
        const char *own = resource->kind->about_kind ? "" : resource->name;

        int r = add_records(planner, (RecordQuery){MR_RECORD_SIGNS, resource->ns, .name = own},
                            facts, err);
        if (r < 0 || resource->kind->about_kind)
                return r;
        r = add_records(planner, (RecordQuery){MR_RECORD_FILLED, resource->ns, .name = own}, facts,
                        err);
        return r < 0 ? r
                     : add_records(planner,
                                   (RecordQuery){MR_RECORD_CLAIM, resource->ns, .value = own},
                                   facts, err);
}

static int add_stops(Planner *planner, const char *ns, MrFacts *facts, MrError *err) {
        _cleanup_free_ char *prefix = stops_key(ns, "");
        _cleanup_(mr_tree_freep) MrTree *all = NULL;

        int r = store_remembered(planner->args->store, prefix, &all, err);
        for (size_t i = 0; i < mr_tree_size(all); i++)
                facts_remember(facts, mr_tree_key(all, i), mr_tree_string(mr_tree_at(all, i)));
        return r;
}

static int add_remembered(Planner *planner, const char *ns, MrFacts *facts, MrError *err) {
        static const MrRecordType types[] = {MR_RECORD_RENEW, MR_RECORD_DISCARD, MR_RECORD_MOVE,
                                             MR_RECORD_HOME,  MR_RECORD_TRAITS,  MR_RECORD_PORT};

        int r = hosts_add_taken(planner->hosts, err);
        facts_set_host(facts, observer_last(planner->observer)->host);
        for (size_t i = 0; r >= 0 && i < MR_ELEMENTS(types); i++)
                /* A discard waits for the end of an adoption; see
                 * reconcile/transfer/adoption/freeze.c. */
                if (types[i] != MR_RECORD_DISCARD ||
                    !mr_has_effect(facts, NULL, MR_EFFECT_FOREIGN_NODES))
                        r = add_records(planner, (RecordQuery){types[i], ns}, facts, err);
        return r < 0 ? r : add_stops(planner, ns, facts, err);
}

/* Adds a generated secret and its annotations. */
static int add_secret(Planner *planner, const Tracked *tracked, const char *name, MrFacts *facts,
                      MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *annotations = NULL;
        const char *ns = tracked->document->resource.ns;

        if (strchr(name, MR_LENT_MARK))
                return planner_lend(planner, tracked, name, facts, err);
        int r = store_secret_each(planner->args->store, ns, name, add_value, facts, err);
        if (r >= 0)
                r = store_secret_annotations(planner->args->store, ns, name, &annotations, err);
        const MrTree *notes = mr_tree_get(annotations, name);
        for (size_t i = 0; i < mr_tree_size(notes); i++)
                facts_annotate(facts, name, mr_tree_key(notes, i),
                               mr_tree_string(mr_tree_at(notes, i)));
        return r < 0 ? r : 0;
}

static int add_secrets(Planner *planner, const Tracked *tracked, MrFacts *facts, MrError *err) {
        int r = 0;

        for (size_t i = 0; r >= 0 && i < mr_tree_size(tracked->secrets); i++)
                r = add_secret(planner, tracked, mr_tree_key(tracked->secrets, i), facts, err);
        return r;
}

/* Returns 1 if the secret was added to the facts. */
static int need_secret(Planner *planner, Tracked *tracked, const char *name, MrFacts *facts,
                       MrError *err) {
        if (!name || mr_tree_get(tracked->secrets, name))
                return 0;
        int r = add_secret(planner, tracked, name, facts, err);
        if (r < 0 || !facts_is_made(facts, name))
                return r;
        tracked->secrets = tracked->secrets ? tracked->secrets : mr_tree_new_map();
        mr_tree_set(tracked->secrets, name, NULL);
        return 1;
}

/* No platform sees these nodes. They count as running, so that probes decide their health. */
static bool add_unseen_nodes(const Desire *desire, MrFacts *facts) {
        bool any = false;

        PART_EACH (part, desire->parts, MR_PART_WORKLOAD) {
                const MrOrigin *origin = mr_parts_origin(desire->parts, part->workload.node);
                if (!origin || !origin->address || mr_facts_node(facts, origin->node))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *node =
                        mr_node_write(&(MrObservedNode){.fact = {.state = MR_NODE_RUNNING,
                                                                 .address = origin->address,
                                                                 .where = origin->address,
                                                                 .owner = desire->owner,
                                                                 .role = part->workload.role,
                                                                 .version = origin->version},
                                                        .foreign.state = MR_FOREIGN_UNSEEN});
                facts_store(facts, origin->node, node);
                facts_add_node(facts, origin->node, mr_facts_stored(facts, origin->node));
                any = true;
        }
        return any;
}

int planner_complete_facts(Planner *planner, Tracked *tracked, const Desire *desire, MrFacts *facts,
                           MrError *err) {
        const MrPairs *lookups = facts_lookups(facts);
        bool any = desire && add_unseen_nodes(desire, facts);

        int r = planner_fill_bound(planner, tracked, facts, err);
        any = any || r > 0;
        for (size_t i = 0; r >= 0 && i < lookups->n; i++) {
                if (!mr_streq(lookups->items[i].value, "Secret"))
                        continue;
                r = need_secret(planner, tracked, lookups->items[i].key + strlen("Secret/"), facts,
                                err);
                any = any || r > 0;
        }
        for (size_t i = 0; r >= 0 && desire && i < desire->probes.n; i++) {
                r = need_secret(planner, tracked, desire->probes.items[i].secret, facts, err);
                if (r >= 0)
                        r = need_secret(planner, tracked, desire->probes.items[i].authority, facts,
                                        err);
        }
        if (r >= 0)
                r = planner_fill_users(planner, tracked, desire, facts, err);
        return r < 0 ? r : any || r > 0;
}

static bool is_visible(const Tracked *whose, const MrResource *resource) {
        return (mr_streq(resource->ns, whose->document->resource.ns) ||
                resource->kind->is_global) &&
               (!resource->is_deleted || cache_lasts_with_owner(whose->cache, resource));
}

/* NULL if the pass must not see it, or a preview replaces it. */
static const MrResource *resource_for(const Tracked *whose, const Tracked *other) {
        const MrResource *resource = other && other->document ? &other->document->resource : NULL;

        if (!resource || documents_find(whose->instead, resource) || !is_visible(whose, resource) ||
            planner_hides(whose, resource))
                return NULL;
        return resource;
}

static const MrResource *find_secret(const void *finder, const char *name) {
        const Tracked *whose = finder;
        const char *ns = whose->document->resource.ns;
        const Document *proposed = documents_find(
                whose->instead,
                &(MrResource){.kind = &(MrKind){.name = "Secret"}, .ns = ns, .name = name});

        if (proposed)
                return is_visible(whose, &proposed->resource) ? &proposed->resource : NULL;
        return resource_for(whose, cache_get(whose->cache, "Secret", ns, name));
}

/* Workers may share their topics with those of another namespace, or mirror its clusters. */
static void add_stranger(const Tracked *whose, const MrResource *other, MrFacts *facts) {
        if (mr_kind_is_planned(other->kind) && !other->kind->about_kind && !other->is_deleted &&
            !mr_streq(other->ns, whose->document->resource.ns))
                facts_add_stranger(facts, other);
}

static void add_range(const Tracked *whose, size_t from, size_t to, MrFacts *facts) {
        for (size_t i = from; i < to; i++) {
                const Tracked *other = cache_resources(whose->cache)->items[i];
                const MrResource *resource = resource_for(whose, other),
                                 *far = other->document ? &other->document->resource : NULL;
                if (resource)
                        facts_add_resource(facts, resource);
                else if (far && !documents_find(whose->instead, far))
                        add_stranger(whose, far, facts);
        }
}

void planner_add_written_secrets(const Tracked *whose, MrFacts *facts) {
        const TrackedList *all = cache_resources(whose->cache);

        add_range(whose, tracked_list_place(all, SECRETS_BEGIN),
                  tracked_list_place(all, SECRETS_END), facts);
}

static void add_resources(const Tracked *whose, MrFacts *facts) {
        const TrackedList *all = cache_resources(whose->cache);
        const MrResource *proposed;

        add_range(whose, 0, tracked_list_place(all, SECRETS_BEGIN), facts);
        add_range(whose, tracked_list_place(all, SECRETS_END), all->n, facts);
        facts_set_secret_finder(facts, find_secret, whose);
        for (size_t i = 0; (proposed = proposed_next_shared(whose->instead, &i));) {
                if (is_visible(whose, proposed))
                        facts_add_resource(facts, proposed);
                else
                        add_stranger(whose, proposed, facts);
        }
}

static MrFacts *facts_with_time(const Planner *planner) {
        const Clocks *clocks = observer_clocks(planner->observer);
        const ClockReading now = clocks_read(clocks);
        _cleanup_free_ char *warning = clocks_warning(now, observer_environment(planner->observer));
        MrFacts *facts = facts_new(now.early, planner->args->platform->name);

        if (warning) {
                _cleanup_free_ char *spread = mr_strf("%lld", (long long) (now.late - now.early));
                facts_remember(facts, MR_CLOCK_WARNING_FACT, warning);
                facts_remember(facts, MR_CLOCK_SPREAD_FACT, spread);
        }
        if (clocks->jump_sec > MR_CLOCK_TOLERANCE_SEC) {
                _cleanup_free_ char *jump = mr_strf("%lld", (long long) clocks->jump_sec);
                facts_remember(facts, MR_CLOCK_JUMP_FACT, jump);
        }
        return facts;
}

MrFacts *planner_facts(Planner *planner, Tracked *tracked, MrError *err) {
        _cleanup_(facts_freep) MrFacts *facts = facts_with_time(planner);
        const char *ns = tracked->document->resource.ns;

        facts_set_day(facts, planner->args->day_sec);
        add_resources(tracked, facts);
        /* This adds a cluster of another namespace, whose procedure the tenant must see. */
        if (tracked->document->resource.kind->about_kind)
                tenant_add_facts(planner->tenants, &tracked->document->resource, facts);
        int r = observer_seen(planner->observer) > 0 ? add_observation(planner, ns, facts, err) : 0;
        if (r >= 0)
                r = add_own_records(planner, &tracked->document->resource, facts, err);
        procedures_add_facts(planner->procedures, &tracked->document->resource, facts);
        /* A tenant has no nodes, so it needs no ports. */
        if (tracked->document->resource.kind->about_kind) {
                facts_set_host(facts, observer_last(planner->observer)->host);
        } else if (r >= 0 && observer_seen(planner->observer) > 0) {
                r = add_remembered(planner, ns, facts, err);
        }
        if (r >= 0)
                r = add_secrets(planner, tracked, facts, err);
        if (r < 0)
                return NULL;
        /* Its claims cannot be read yet. Without them the operands check all of its spec. */
        if (take_over_is_foreign(&tracked->document->resource, facts))
                facts_set_claims(facts, ns, NULL);
        const char *behind = tracked->tenant ? NULL : planner_binding_behind(planner, tracked->key);
        if (behind)
                facts_remember(facts, BINDING_BEHIND_FACT, behind);
        const char *authority = mr_tree_get_string(planner->args->standalone, "clients_ca");
        if (authority)
                facts_remember(facts, MR_STANDALONE_CA_FACT, authority);
        planner_add_approvals(planner, tracked, facts);
        planner_add_users(tracked, facts);
        planner_add_proven(tracked, facts);
        arrival_add_facts(planner->tenants, tracked, facts);
        system_add_facts(planner->tenants, &tracked->document->resource, facts);
        if (monitor_views(tracked))
                views_add_facts(monitor_views(tracked), facts);
        if (monitor_views(tracked) && monitor_is_behind(tracked))
                facts_remember(facts, MR_OLD_VIEWS_FACT, "true");
        monitor_add_views(tracked, facts);
        facts_set_certificate_memo(facts, tracked->certificates);
        return TAKE(facts);
}
