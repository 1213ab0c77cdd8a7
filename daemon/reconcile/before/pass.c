/* One pass of the ordinary planner, with assumed facts in place of observed ones. */

#include <string.h>

#include "claim.h"
#include "internal/sharing.h"
#include "internal/tenant-notes.h"
#include "internal/tenants.h"
#include "model/admit-change.h"
#include "model/annotations.h"
#include "model/facts-stored.h"
#include "model/facts.h"
#include "paper-time.h"
#include "private.h"
#include "reconcile/identity.h"
#include "reconcile/readiness.h"
#include "reconcile/report/causes.h"
#include "reconcile/report/specs.h"
#include "reconcile/report/words.h"
#include "str.h"
#include "strays.h"

/* --- facts */

/* A deleted resource still sees what is deleted with it. */
static const MrResource *visible(const Pass *pass, const Item *other) {
        const Document *document = !other            ? NULL
                                   : pass->is_old    ? other->old
                                   : pass->item->next ? other->next
                                                     : other->next ?: other->old;

        return document ? &document->resource : NULL;
}

static const MrResource *find_secret(const void *finder, const char *name) {
        const Pass *pass = finder;

        return visible(pass, before_world_find(pass->world, "Secret", pass->item->any->ns, name));
}

static const Home *home_of(const Pass *pass) {
        return pass->is_old ? &pass->item->old_home : &pass->item->home;
}

/* A tenant sees its cluster and that one's pools, in place of a namesake beside it. */
static bool is_near(const Pass *pass, const Item *other) {
        const Item *own = home_of(pass)->cluster,
                   *its = (pass->is_old ? other->old_home : other->home).cluster;

        if (pass->item->any->kind->about_kind && own && its && own->any->kind == its->any->kind &&
            mr_streq(own->any->name, its->any->name))
                return own == its && (other == own || !mr_tree_get(pass->world->partial, own->key));
        return mr_streq(other->any->ns, pass->item->any->ns) || other->any->kind->is_global;
}

static void add_resources(Pass *pass) {
        for (size_t i = 0; i < pass->world->n_shared; i++) {
                const MrResource *other = visible(pass, pass->world->shared[i]);
                if (!other)
                        continue;
                if (is_near(pass, pass->world->shared[i]))
                        facts_add_resource(pass->facts, other);
                else if (!other->kind->about_kind && !other->kind->is_data)
                        facts_add_stranger(pass->facts, other);
        }
        facts_set_secret_finder(pass->facts, find_secret, pass);
}

static MrTree *entities_of(const Pass *pass) {
        return mr_tree_need_map(pass->world->entities, home_of(pass)->key);
}

static void add_state_user(const Pass *pass, MrEntityName entity) {
        const MrResource *cluster = visible(pass, home_of(pass)->cluster);
        const MrOperandOps *own =
                registry_operand_of(pass->world->args->registry, pass->item->any->kind);

        for (size_t i = 0; i < pass->world->n_shared; i++) {
                const Item *item = pass->world->shared[i];
                const Document *other = pass->is_old ? item->old : item->next;
                const MrOperandOps *ops =
                        registry_operand_of(pass->world->args->registry, item->any->kind);
                if (other && ops && ops->uses && ops->uses(&other->resource, entity) &&
                    !is_foreign_data(own, cluster, item->any, entity.name))
                        facts_remember(pass->facts, MR_STATE_USER_FACT, item->key);
        }
}

MrOwned paper_pass_owned(const Pass *pass, MrArena *arena) {
        const MrResource *resource = &pass->document.resource;

        return tenant_ownership(registry_operand_of(pass->world->args->registry, resource->kind),
                                visible(pass, home_of(pass)->cluster), resource, arena)
                .owned;
}

bool paper_pass_is_passive(const Pass *pass) {
        return pass->plan && pass->item->any->kind->about_kind &&
               paper_pass_owned(pass, pass->desire->arena).is_passive;
}

/* A cluster that the files only name is like that of a standalone daemon: its spec is unknown. */
static void add_tenant(Pass *pass, MrTree *view) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrResource *resource = &pass->document.resource;
        MrTree *all = entities_of(pass);
        MrOwned owned = {};
        const Item *cluster = home_of(pass)->cluster;

        if (!cluster || (pass->item->old && !cluster->old))
                mr_tree_set_string(mr_tree_need_map(view, "standalone"), "clients_ca", "ca");
        if (!resource->is_deleted ||
            !mr_streq(mr_pairs_get(&resource->annotations, ANNOTATION_CONFIRM), "false"))
                owned = paper_pass_owned(pass, arena);
        const MrTree *defaults =
                cluster ? mr_tree_find(cluster->status, MR_DEFAULTS_PATH, false) : NULL;
        if (cluster && cluster->status)
                mr_tree_set(view, MR_DEFAULTS,
                            defaults ? mr_tree_copy(defaults) : mr_tree_new_map());
        listing_add_facts(pass);
        for (size_t i = 0; i < owned.n; i++) {
                const char *key =
                        mr_arena_strf(arena, "%s/%s", owned.items[i].kind, owned.items[i].name);
                add_state_user(pass, owned.items[i]);
                const char *taker = mr_tree_get_string(
                        pass->world->taken, mr_arena_strf(arena, "%s %s", home_of(pass)->key, key));
                if (taker && !pass->item->old)
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(view, "entities"), key), "owner",
                                taker);
                if (pass->is_old && owned.is_passive && !mr_tree_get(all, key))
                        mr_tree_set_string(mr_tree_need_map(all, key), "unknown",
                                           "the old files name it without managing it, so it may "
                                           "exist with other settings");
                if (!mr_tree_get(all, key) ||
                    (pass->is_old && !mr_tree_get(mr_tree_get(all, key), "found")))
                        continue;
                MrTree *entry = mr_tree_set(mr_tree_need_map(view, "entities"), key,
                                            mr_tree_copy(mr_tree_get(all, key)));
                pass->lacks_entity |= !!mr_tree_get(entry, "unknown");
                const Item *owner =
                        before_world_get(pass->world, mr_tree_get_string(entry, "owner") ?: "");
                /* The files do not tell which of two old resources manages it. */
                if (pass->item->old || !owner || !owner->next)
                        mr_tree_remove(entry, "owner");
        }
}

static void add_nodes(const Pass *pass) {
        const MrTree *nodes = pass->world->nodes;

        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const char *node = mr_below(mr_tree_key(nodes, i), pass->item->any->ns);
                if (node)
                        facts_add_node(pass->facts, node, mr_tree_at(nodes, i));
        }
        facts_set_all_nodes(pass->facts, nodes);
}

static void add_cluster(const Pass *pass) {
        const World *world = pass->world;
        const Item *item = pass->item;
        MrFacts *facts = pass->facts;

        facts_set_claims(facts, item->any->ns, world->claims);
        for (size_t i = 0; i < mr_tree_size(item->views); i++)
                facts_set_view(facts, mr_tree_key(item->views, i), mr_tree_at(item->views, i));
        for (size_t i = 0; i < mr_tree_size(item->records); i++)
                facts_remember(facts, mr_tree_key(item->records, i),
                               mr_tree_string(mr_tree_at(item->records, i)));
        facts_store(facts, MR_NOTES_FACT, mr_tree_get(world->notes, item->key));
}

static void make_facts(Pass *pass) {
        const OfflineArgs *args = pass->world->args;
        const MrResource *resource = &pass->document.resource;
        const MrTenantOps *ops = before_world_tenant_ops(pass->world, resource);
        MrTree *view = mr_tree_new_map();

        pass->facts = facts_new(MR_PAPER_TIME, args->platform->name);
        facts_assume(pass->facts, &pass->assumed);
        if (mr_tree_size(args->host) > 0)
                facts_set_host(pass->facts, args->host);
        add_resources(pass);
        mr_tree_set_string(view, "id", home_of(pass)->key);
        mr_tree_set_bool(view, "read_only", true);
        facts_take_system(pass->facts, view);
        add_nodes(pass);
        if (resource->kind->about_kind)
                return add_tenant(pass, view);
        add_cluster(pass);
        if (ops && ops->is_owner && ops->is_owner(resource))
                mr_tree_set(view, "entities", mr_tree_copy(entities_of(pass)));
}

/* A file may be an export. Its status and finalizers describe objects that are not here. */
static void make_document(Pass *pass) {
        const Item *item = pass->item;
        Document *document = &pass->document;

        *document = *(pass->is_old || !item->next ? item->old : item->next);
        document->resource.tree = document->tree = mr_tree_copy(document->tree);
        document->resource.uid = item->any->uid;
        document->resource.is_deleted = !pass->is_old && !item->next;
        mr_tree_remove(mr_tree_get(document->tree, "metadata"), "finalizers");
        document_set_status(document, item->status);
}

/* --- planning */

typedef struct Wrapped {
        MrPlatformOps ops;
        const Pass *pass;
} Wrapped;

/* Only the platform gets placeholders. Operands and the core would refuse them as damaged keys. */
static int lower(const MrPlatformOps *ops, const char *ns, const MrParts *parts,
                 const MrFacts *facts, MrManifests *ret, MrError *err) {
        const Pass *pass = ((const Wrapped *) ops)->pass;
        const MrPlatformOps *real = pass->world->args->platform->platform;

        mr_assumed(facts)->secrets = mr_tree_need_map(pass->world->secrets, ns);
        int r = real->lower(real, ns, parts, facts, ret, err);
        mr_assumed(facts)->secrets = NULL;
        return r;
}

static Wrapped wrap(const Pass *pass) {
        Wrapped wrapped = {*pass->world->args->platform->platform, pass};

        wrapped.ops.lower = lower;
        return wrapped;
}

static DesireInput input_of(const Wrapped *wrapped) {
        const Pass *pass = wrapped->pass;

        return (DesireInput){pass->world->args->registry, &wrapped->ops, &pass->document,
                             pass->facts};
}

static MrPairs requested_restarts(const Pass *pass) {
        MrPairs restarts = {};

        PART_EACH (part, pass->desire->parts, MR_PART_WORKLOAD) {
                const MrResource *pool = part->workload.tags.owner ?: pass->item->any;
                if (item_request(pass->item, ANNOTATION_ROLL) ||
                    item_request(
                            before_world_find(pass->world, pool->kind->name, pool->ns, pool->name),
                            ANNOTATION_ROLL))
                        mr_pairs_set(pass->desire->arena, &restarts, part->workload.node,
                                     "the annotation " ANNOTATION_ROLL);
        }
        return restarts;
}

static int make_plan(Pass *pass, MrError *err) {
        const OfflineArgs *args = pass->world->args;
        const Wrapped wrapped = wrap(pass);
        DesireInput input = input_of(&wrapped);

        input.observed = pass->item->objects;
        int r = pass->is_old ? 0
                             : document_admit_change(input.registry, input.document,
                                                     pass->item->old ? pass->item->old->tree : NULL,
                                                     err);
        if (r >= 0)
                r = desire_make(input.registry, input.platform, input.document, input.facts, NULL,
                                &pass->desire, err);
        Desire *desire = pass->desire;
        if (r >= 0 && !pass->document.resource.is_deleted)
                r = identity_check(desire->wanted, input.observed, desire->owner, err);
        /* A tenant that is refused as a whole keeps its Secret. */
        if (r >= 0 && (!desire_lack(desire).message || mr_parts_size(desire->parts) > 0))
                r = desire_find(&input, false, desire, err);
        if (r < 0)
                return r;
        const MrWait lack = desire_lack(desire);
        if (lack.message)
                before_add(pass->assumed.report, "waits", lack.reason, "%s", lack.message);
        const MrPairs restarts = pass->is_old ? (MrPairs){} : requested_restarts(pass);
        PlanInput planned = desire_input(desire, pass->facts);
        planned.platform = args->platform->platform;
        planned.restarts = &restarts;
        planned.is_deleted = pass->document.resource.is_deleted;
        planned.assumes_health = true;
        return plan_make(&planned, &pass->plan, err);
}

static char *text_of(const MrError *err) {
        return mr_strf("%s%s%s", err->path ?: "", err->path ? ": " : "", err->message);
}

char *paper_pass_check(World *world, Item *item) {
        const OfflineArgs *args = world->args;
        _cleanup_(paper_pass_done)
                Pass pass = {world, item, .facts = facts_new(MR_PAPER_TIME, args->platform->name)};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (mr_tree_size(args->host) > 0)
                facts_set_host(pass.facts, args->host);
        add_resources(&pass);
        if (desire_make(args->registry, args->platform->platform, item->next, pass.facts, NULL,
                        &pass.desire, &err) < 0)
                return text_of(&err);
        return NULL;
}

void paper_pass_run(Pass *pass) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        pass->assumed = facts_assumed_new();
        make_document(pass);
        make_facts(pass);
        if (make_plan(pass, &err) >= 0)
                return;
        _cleanup_free_ char *text = text_of(&err);
        mr_tree_set_string(pass->assumed.report, "error", text);
        pass->flaw = mr_arena_strdup(pass->world->arena, err.path ?: err.message);
}

void paper_pass_done(Pass *pass) {
        plan_free(pass->plan);
        desire_free(pass->desire);
        facts_free(pass->facts);
        mr_tree_free(pass->document.tree);
        facts_assumed_done(&pass->assumed);
        *pass = (Pass){pass->world, pass->item, pass->is_old};
}

/* --- results */

void paper_pass_attribute(const Pass *pass, const MrTree *specs) {
        const Wrapped wrapped = wrap(pass);
        const DesireInput input = input_of(&wrapped);
        const Item *item = pass->item;

        if (!item->old || !item->next || item->any->kind->about_kind ||
            specs_are_held(pass->desire->parts))
                return;
        const char *change = words_of_spec_change(
                plan_arena(pass->plan), registry_operand_of(input.registry, item->any->kind),
                item->specs, specs);
        for (size_t i = 0; i < plan_size(pass->plan); i++)
                if (plan_at(pass->plan, i)->follows_spec)
                        plan_step(pass->plan, i)->change = change;
        causes_narrow(&input, item->specs, change, pass->plan);
}

bool paper_pass_keep_secrets(const Pass *pass) {
        MrTree *known = mr_tree_need_map(pass->world->secrets, pass->item->any->ns);
        const MrManifest *one;
        bool differs = false;

        for (size_t i = 0; (one = mr_manifests_at(pass->desire->wanted, i)); i++) {
                char digest[MR_DIGEST_MAX];
                if (one->carrier != MR_CARRIER_STORE)
                        continue;
                mr_tree_digest(mr_tree_find(one->body, "certificate.names", false)
                                       ?: mr_tree_get(one->body, "digests"),
                               digest);
                differs |= !mr_streq(digest, mr_tree_get_string(known, one->name));
                mr_tree_set_string(known, one->name, digest);
        }
        return differs;
}

void paper_pass_take(const Pass *pass) {
        const MrManifest *one;

        listing_note(pass);
        if (pass->item->any->kind->about_kind)
                mr_tree_set_string(mr_tree_need_map(pass->world->notes, home_of(pass)->key),
                                   pass->item->key, mr_parts_notes(pass->desire->parts)->note);
        for (size_t i = 0; (one = mr_manifests_at(pass->desire->wanted, i)); i++)
                if (!pass->item->old && one->carrier == MR_CARRIER_SYSTEM)
                        mr_tree_set_string(pass->world->taken,
                                           mr_arena_strf(pass->desire->arena, "%s %s/%s",
                                                         home_of(pass)->key, one->kind, one->name),
                                           pass->item->key);
}

static void keep_manifest(const Pass *pass, MrManifest manifest) {
        const Item *item = pass->item;

        if (manifest.carrier == MR_CARRIER_SYSTEM && !manifest.probe) {
                _cleanup_free_ char *key = mr_strf("%s/%s", manifest.kind, manifest.name);
                MrTree *entry = mr_tree_set(entities_of(pass), key, mr_tree_new_map());
                mr_tree_set(entry, "found", mr_tree_share(manifest.body));
                mr_tree_set_string(entry, "owner", item->any->kind->about_kind ? item->key : NULL);
        } else if (manifest.carrier != MR_CARRIER_SYSTEM) {
                /* A cluster keeps the secrets that it no longer needs. */
                if (manifest.carrier == MR_CARRIER_PLATFORM || item->any->kind->about_kind)
                        manifest.owner = item->key;
                manifest.body = mr_tree_share(manifest.body);
                manifest.pending = NULL;
                mr_manifests_add(item->objects, manifest);
        }
}

static void keep_all(MrTree *to, const char *ns, const MrTree *from) {
        for (size_t i = 0; i < mr_tree_size(from); i++) {
                _cleanup_free_ char *key = mr_strf("%s/%s", ns, mr_tree_key(from, i));
                mr_tree_set(to, key, mr_tree_share(mr_tree_at(from, i)));
        }
}

void paper_pass_keep(Pass *pass) {
        const MrManifests *wanted = pass->desire->wanted;
        const MrPairs *records = mr_manifests_remembered(wanted);
        Item *item = pass->item;

        (void) paper_pass_keep_secrets(pass);
        listing_note(pass);
        mr_manifests_free(item->objects);
        item->objects = mr_manifests_new();
        for (size_t i = 0; i < mr_manifests_size(wanted); i++)
                keep_manifest(pass, *mr_manifests_at(wanted, i));
        item->records = item->records ?: mr_tree_new_map();
        for (size_t i = 0; i < records->n; i++)
                mr_tree_set_string(item->records, records->items[i].key, records->items[i].value);
        item->ephemeral = item->ephemeral ?: mr_tree_new_map();
        PART_EACH (part, pass->desire->parts, MR_PART_VOLUME)
                if (part->volume.is_ephemeral &&
                    !mr_tree_get(pass->assumed.claims, part->volume.claim))
                        mr_tree_set(item->ephemeral, part->volume.node, NULL);
        keep_all(pass->world->nodes, item->any->ns, pass->assumed.nodes);
        keep_all(pass->world->claims, item->any->ns, pass->assumed.claims);
        mr_tree_free(item->status);
        item->status = mr_tree_share(pass->desire->status);
        /* Its tenants read it. */
        if (item->old && !item->any->kind->about_kind)
                document_set_status(item->old, item->status);
        if (item->next && !item->any->kind->about_kind)
                document_set_status(item->next, item->status);
        mr_tree_free(item->views);
        item->views = mr_tree_share(pass->assumed.views);
}
