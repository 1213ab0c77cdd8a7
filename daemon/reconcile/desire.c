/* Operands, platform and core together make one resource's desired state. */

#include "desire.h"

#include <string.h>

#include "claim-fact.h"
#include "entities.h"
#include "fact-list.h"
#include "inputs.h"
#include "internal/observed.h"
#include "internal/peers.h"
#include "internal/tenant-notes.h"
#include "model/facts-unready.h"
#include "model/logins.h"
#include "model/manifests.h"
#include "name-checks.h"
#include "owner.h"
#include "reconcile/order/cluster-stop.h"
#include "reconcile/order/drain.h"
#include "reconcile/secrets/existing.h"
#include "reconcile/secrets/secrets.h"
#include "reconcile/secrets/withhold.h"
#include "reconcile/status/carry.h"
#include "reconcile/transfer/adoption/adoption.h"
#include "reconcile/transfer/relocation.h"
#include "reconcile/transfer/transfer.h"
#include "reconcile/work.h"
#include "references.h"
#include "renewal.h"
#include "retained.h"
#include "sdk/relocation.h"
#include "str.h"

Desire *desire_free(Desire *desire) {
        if (!desire)
                return NULL;
        desire->parts = mr_parts_free(desire->parts);
        desire->wanted = mr_manifests_free(desire->wanted);
        desire->found = mr_manifests_free(desire->found);
        desire->status = mr_tree_free(desire->status);
        plan_free(desire->plan);
        desire_free(desire->dropped);
        mr_arena_free(desire->arena);
        free(desire);
        return NULL;
}

static void join_health(Desire *desire, const MrHealth *health) {
        MR_EACH (one, *health)
                *mr_health_add(desire->parts, &desire->health, one->node) = *one;
        desire->health.roll = health->roll ?: desire->health.roll;
}

static void join_strings(MrArena *arena, MrStrings *to, const MrStrings *from) {
        for (size_t i = 0; i < from->n; i++)
                if (!mr_strings_has(to, from->items[i]))
                        mr_strings_add(arena, to, from->items[i]);
}

static MrProbe *find_probe(MrProbes *probes, const MrProbe *like) {
        for (size_t i = 0; i < probes->n; i++)
                if (mr_streq(probes->items[i].name, like->name) &&
                    mr_streq(probes->items[i].protocol, like->protocol))
                        return &probes->items[i];
        return NULL;
}

/* Operands that look at the same thing share one look. */
static void join_probes(Desire *desire, const MrProbes *probes) {
        MrProbes all = {
                .items = mr_arena_new_array(desire->arena, MrProbe, desire->probes.n + probes->n),
                .n = desire->probes.n};

        if (all.n > 0)
                memcpy(all.items, desire->probes.items, all.n * sizeof(MrProbe));
        for (size_t i = 0; i < probes->n; i++) {
                const MrProbe *probe = &probes->items[i];
                MrProbe *same = find_probe(&all, probe);
                if (!same) {
                        all.items[all.n++] = *probe;
                        continue;
                }
                join_strings(desire->arena, &same->nodes, &probe->nodes);
                join_strings(desire->arena, &same->endpoints, &probe->endpoints);
        }
        desire->probes = all;
}

static int ask_operand(const DesireInput *input, const MrOperandOps *ops, const void *spec,
                       Desire *desire, MrError *err) {
        MrDesired desired = {.parts = desire->parts, .status = desire->status};
        size_t cursor = mr_parts_size(desire->parts);

        int r = ops->desire(&input->document->resource, spec, input->facts, &desired, err);
        if (r < 0)
                return r;
        for (const MrPart *part; ops->has_no_health_check &&
                                 (part = mr_parts_next(desire->parts, MR_PART_WORKLOAD, &cursor));)
                mr_grant(desire->parts, MR_GATE_STOP, part->workload.node);
        join_health(desire, &desired.health);
        join_probes(desire, &desired.probes);
        if (spec == input->document->resource.spec) {
                desire->sweep_ms = desired.sweep_ms;
                desire->recheck_sec = desired.recheck_sec;
                desire->condition = desired.condition;
                desire->answered = desired.answered;
                desire->request = desired.request;
                desire->tasks = desired.tasks;
                desire->computation = desired.computation;
                desire->procedure = desired.procedure;
        }
        return 0;
}

static int ask_operands(const DesireInput *input, Desire *desire, MrError *err) {
        for (size_t i = 0; i < registry_operands(input->registry); i++) {
                const void *spec = document_spec_for(input->registry, input->document, i);
                int r = spec ? ask_operand(input, registry_operand_at(input->registry, i), spec,
                                           desire, err)
                             : 0;
                if (r < 0)
                        return r;
        }
        return 0;
}

/* A platform's copy of a secret goes with the secret. NULL: this is no such copy. */
static const MrManifest *secret_of_copy(const Desire *desire, const MrManifest *observed) {
        return observed->is_secret
                       ? mr_manifests_find(desire->found, "Secret", observed->ns, observed->name)
                       : NULL;
}

/* Most objects are as they are wanted, and packing a body takes far less time than unpacking it. */
static MrTree *body_of(const Desire *desire, const MrManifest *observed) {
        if (mr_tree_type(observed->body) == MR_TREE_MAP)
                return mr_tree_share(observed->body);
        const MrManifest *wanted =
                mr_manifests_find(desire->wanted, observed->kind, observed->ns, observed->name);
        _cleanup_(mr_tree_freep) MrTree *packed =
                wanted ? mr_body_pack(mr_tree_share(wanted->body)) : NULL;
        return mr_body_unpack(wanted && mr_tree_equal(packed, observed->body) ? wanted->body
                                                                              : observed->body);
}

static void add_found(Desire *desire, const MrManifest *observed) {
        const MrManifest *secret = secret_of_copy(desire, observed);
        MrManifest copy = *observed;
        copy.is_retired = secret && secret->is_retired;
        copy.body = body_of(desire, observed);
        mr_manifests_add(desire->found, copy);
}

/* A platform may give an ephemeral volume no claim. A claim of that name is then from the time when
 * the volume was persistent, and a change of the type must not delete it. */
static bool is_claim_of_volume(const Desire *desire, const MrFacts *facts,
                               const MrManifest *observed) {
        MrClaimFact claim = mr_claim_fact(facts, observed->name);

        if (!claim.is_seen || claim.is_blank)
                return false;
        PART_EACH (part, desire->parts, MR_PART_VOLUME)
                if (mr_streq(part->volume.claim, observed->name))
                        return true;
        return false;
}

static void add_unwanted(Desire *desire, const MrFacts *facts, const MrManifest *observed) {
        if (observed && !existing_is_foreign(desire, facts, observed) &&
            !mr_manifests_find(desire->wanted, observed->kind, observed->ns, observed->name) &&
            !is_claim_of_volume(desire, facts, observed))
                add_found(desire, observed);
}

/* Only what is wanted, was made for this owner, or copies one of its secrets takes part in the
 * diff. */
static void select_found(Desire *desire, const MrFacts *facts, const MrManifests *observed) {
        const MrManifest *one;

        /* A copy is sorted in after all secrets, so they keep their places. */
        for (size_t i = 0; (one = mr_manifests_at(desire->found, i)); i++)
                if (mr_streq(one->kind, "Secret"))
                        add_unwanted(
                                desire, facts,
                                mr_manifests_find(observed, MR_SECRET_COPY, one->ns, one->name));
        for (size_t i = 0; (one = mr_manifests_at(desire->wanted, i)); i++) {
                const MrManifest *found =
                        mr_manifests_find(observed, one->kind, one->ns, one->name);
                if (found && !existing_is_foreign(desire, facts, found))
                        add_found(desire, found);
        }
        for (size_t i = 0; (one = manifests_next_of(observed, desire->owner, &i));)
                add_unwanted(desire, facts, one);
}

/* A restart is not urgent if the node would present the same refused certificate. */
static void settle_health(const Loading *loading, MrHealth *health) {
        for (size_t i = 0; i < health->n; i++)
                health->items[i].has_expired = health->items[i].has_expired &&
                                               loaded_outlives(loading, health->items[i].node);
}

/* Of a node that runs, the operand's objection says more than the platform's. */
static void add_unready(const MrFacts *facts, Desire *desire) {
        MR_EACH (health, desire->health) {
                const char *why = facts_node_unready(facts, health->node);
                if (!why)
                        continue;
                const bool runs = mr_facts_node(facts, health->node)->state == MR_NODE_RUNNING;
                if (!health->reason && !mr_waiting(desire->parts, MR_GATE_READY, health->node))
                        health->reason = HEALTH_WORKS_UNREADY;
                mr_wait(desire->parts,
                        (MrWait){MR_GATE_READY, health->node, .message = why,
                                 .ends = runs ? MR_ENDS_WITH_CAUSE : MR_ENDS_BY_USER});
        }
}

/* The next stop may be months away, so the warning also ends by itself. */
#define KILL_WARNING_SEC 86400

static void warn_of_kills(const MrFacts *facts, Desire *desire) {
        for (size_t i = 0; i < mr_manifests_nodes(desire->wanted); i++) {
                const char *node = mr_manifests_node_at(desire->wanted, i)->node;
                int64_t killed = mr_observed_node(facts, node)->killed.value;
                if (killed > 0 && mr_facts_now(facts) - KILL_WARNING_SEC < killed)
                        mr_manifests_warn(
                                desire->wanted, "StopTimedOut",
                                "%s was killed, because it did not stop in time; if it needs "
                                "longer, raise template.pod.terminationGracePeriodSeconds",
                                node);
        }
}

int desire_fill(const DesireInput *input, Desire *desire, MrError *err) {
        const MrPlatformOps *platform = input->platform;
        const Document *document = input->document;
        const MrFacts *facts = input->facts;
        const char *ns = document->resource.ns;
        Loading loading = {
                .ns = ns,
                .parts = desire->parts,
                .facts = facts,
                .wanted = desire->wanted,
                .observed = input->observed,
                .is_deleted = document->resource.is_deleted,
                .arena = mr_manifests_arena(desire->wanted),
        };

        stop_recall(&document->resource, desire->parts);
        int r = ask_operands(input, desire, err);
        if (r >= 0) {
                withhold_ca_keys(desire->parts, facts);
                renewal_note_nodes(&loading);
                drain_judge(desire->parts, facts, &desire->health);
                r = platform->lower(platform, ns, desire->parts, facts, desire->wanted, err);
        }
        for (size_t i = 0; mr_parts_address_at(desire->parts, i); i++)
                mr_manifests_add_address(desire->wanted, *mr_parts_address_at(desire->parts, i));
        manifests_add_stops(desire->wanted, &mr_parts_notes(desire->parts)->stops);
        warn_of_kills(facts, desire);
        if (mr_manifests_admitted(desire->wanted)->n > 0 && document->resource.kind->status &&
            mr_field_find(document->resource.kind->status, "admits"))
                mr_tree_set(desire->status, "admits",
                            mr_pairs_tree(mr_manifests_admitted(desire->wanted)));
        manifests_add_logins(desire->wanted, desire->parts);
        loading.is_unprobed =
                desire->probes.n > 0 && !mr_facts_view(facts, desire->probes.items[0].name);
        if (r >= 0)
                r = secrets_lower(&loading, desire->wanted, desire->found, err);
        if (r >= 0 && platform->lower_secrets)
                r = platform->lower_secrets(platform, ns, desire->parts, facts, desire->wanted,
                                            err);
        /* The status of a tenant holds text of users, and no references. */
        if (r >= 0 && !document->resource.kind->about_kind)
                r = reference_tree(desire->status, desire->wanted, err);
        if (r < 0)
                return r;
        desire_record_procedure(desire);
        inputs_await(&loading, desire->wanted);
        entities_lower(&loading, desire->wanted, desire->found);
        settle_health(&loading, &desire->health);
        work_limit_pause(&loading);
        name_checks_run(desire->parts, desire->wanted, facts);
        desire->lacks_handshake = loaded_is_any_unknown(&loading);
        add_unready(facts, desire);
        desire->owner = mr_owner_key(desire->arena, &document->resource);
        return 0;
}

int desire_find(const DesireInput *input, bool checks, Desire *desire, MrError *err) {
        const MrResource *resource = &input->document->resource;
        int r = 0;

        if (resource->is_deleted)
                existing_spare(input->facts, input->observed, desire);
        else if (checks)
                r = existing_check(resource, input->facts, input->observed, desire, err);
        if (r < 0)
                return r;
        select_found(desire, input->facts, input->observed);
        return 0;
}

Desire *desire_new(void) {
        Desire *desire = mr_new(Desire, 1);

        desire->arena = mr_arena_new();
        desire->parts = mr_parts_new();
        desire->wanted = mr_manifests_new();
        desire->found = mr_manifests_new();
        desire->status = mr_tree_new_map();
        return desire;
}

Desire *desire_new_unchanged(const MrResource *resource) {
        Desire *desire = desire_new();

        desire->owner = mr_owner_key(desire->arena, resource);
        const MrTree *stored = mr_resource_status(resource);
        for (size_t i = 0; i < mr_tree_size(stored); i++)
                mr_tree_set(desire->status, mr_tree_key(stored, i),
                            mr_tree_copy(mr_tree_at(stored, i)));
        return desire;
}

bool desire_warning_at(const Desire *desire, size_t i, DesireWarning *ret) {
        const size_t n = mr_parts_warnings(desire->parts);

        if (i >= n + mr_manifests_warnings(desire->wanted))
                return false;
        const MrWait *wait =
                i < n ? mr_parts_warning_at(desire->parts, i, &ret->reason, &ret->message) : NULL;
        ret->blocks = wait || (i >= n && mr_manifests_warning_at(desire->wanted, i - n,
                                                                 &ret->reason, &ret->message));
        ret->ends = wait ? wait->ends : MR_ENDS_WITH_CAUSE;
        return true;
}

void desire_record_procedure(Desire *desire) {
        MrTree *record = mr_procedure_record(&desire->procedure);

        mr_tree_remove(desire->status, MR_PROCEDURE_KEY);
        if (record)
                mr_tree_set(desire->status, MR_PROCEDURE_KEY, record);
}

int desire_make(const Registry *registry, const MrPlatformOps *platform, const Document *document,
                const MrFacts *facts, const MrManifests *observed, Desire **ret, MrError *err) {
        int r = transfer_desire((DesireInput){registry, platform, document, facts, observed}, ret,
                                err);

        if (r < 0)
                return r;
        status_carry_records(&document->resource, (*ret)->status);
        work_answer(&document->resource, *ret);
        stop_decide(&document->resource, facts, *ret);
        outage_note_rest(facts, *ret);
        return r;
}

int desire_plan(Desire *desire, const PlanInput *input, Plan **ret, MrError *err) {
        if (desire->adoption)
                return adoption_plan(input, desire, ret, err);
        if (!desire->plan) {
                int r = plan_make(input, ret, err);
                if (r < 0)
                        return r;
                drain_await_views(&desire->probes, input, *ret);
                relocation_hold(input, *ret);
                return r;
        }
        *ret = TAKE(desire->plan);
        if (input->paused)
                plan_hold(*ret,
                          plan_wait(*ret, (Wait){WAIT_HOLD, "Paused", .message = input->paused}));
        return 0;
}

bool desire_defers_deletion(const Desire *desire) {
        return desire->adoption || mr_parts_relocation(desire->parts)->is_deleted;
}

const MrProbe *desire_probe(const Desire *desire, const char *protocol) {
        for (size_t i = 0; i < desire->probes.n; i++)
                if (mr_streq(desire->probes.items[i].protocol, protocol))
                        return &desire->probes.items[i];
        return NULL;
}
