#include "worst.h"

#include <string.h>

#include "claim-fact.h"
#include "environment.h"
#include "internal/certificates.h"
#include "internal/effects.h"
#include "internal/frozen-text.h"
#include "loss.h"
#include "model/annotations.h"
#include "node-version.h"
#include "quantity.h"
#include "reconcile/desire.h"
#include "reconcile/secrets/authority.h"
#include "reconcile/secrets/secrets.h"
#include "str.h"
#include "verdict.h"

#define LOSSES "losses"
#define RISKS "risks"

/* From the worst to the mildest. Other warnings are no risks. */
static const char *const ranking[] = {
        /* losses */
        "Messages",
        "Downgrade",
        "Trust",
        "Copies",
        "FaultTolerance",
        /* warnings */
        "QuorumLost",
        "AuthorityKey",
        "ClaimTerminating",
        "TakeOverRisk",
        "MirrorLoop",
        "NoWayBack",
        "OldClients",
        "CertificateGracePeriod",
        "AuthorizationBegins",
        MR_CAUTION,
        "RestApiOpen",
        "WideTrust",
        MR_SHARED_HOST,
        "SharedZone",
        MR_CERTIFICATE_NAMES,
        "IssuerMissing",
};

static size_t rank_of(const char *name) {
        size_t rank = 0;

        while (rank < MR_ELEMENTS(ranking) && !mr_streq(ranking[rank], name))
                rank++;
        return rank;
}

static size_t rank_of_entry(const MrTree *entry) {
        return rank_of(mr_tree_get_string(entry, "reason"));
}

static void add(MrTree *report, const char *key, const char *name, const char *message) {
        if (worst_has(report, message))
                return;
        MrTree *list = mr_tree_need_list(report, key),
               *entry = mr_tree_append(list, mr_tree_new_map());
        size_t at = 0, n = mr_tree_size(list) - 1;

        mr_tree_set_string(entry, "reason", name);
        mr_tree_set_string(entry, "message", message);
        while (at < n && rank_of_entry(mr_tree_at(list, at)) <= rank_of(name))
                at++;
        /* The milder entries move behind the new one. */
        for (; at < n; n--) {
                mr_tree_append(list, mr_tree_copy(mr_tree_at(list, at)));
                mr_tree_remove_at(list, at);
        }
}

/* --- finding */

void worst_add_loss(MrTree *report, const char *reason, const char *message) {
        add(report, LOSSES, reason, message);
}

void worst_add_losses(const MrParts *parts, MrTree *report) {
        const MrTree *losses = mr_parts_losses(parts);

        for (size_t i = 0; i < mr_tree_size(losses); i++) {
                const char *reason = mr_tree_get_string(mr_tree_at(losses, i), "reason");
                add(report, mr_streq(reason, MR_CAUTION) ? RISKS : LOSSES, reason,
                    mr_tree_get_string(mr_tree_at(losses, i), "message"));
        }
}

static void find_downgrade(const WorstInput *input, const MrWorkload *workload, MrTree *report) {
        const MrNodeFact *fact = mr_facts_node(input->facts, workload->node);
        const char *now = fact && fact->version
                                  ? fact->version
                                  : mr_node_applied_version(input->facts, workload->node);

        if (now && workload->version && strverscmp(workload->version, now) < 0)
                add(report, LOSSES, "Downgrade",
                    mr_arena_strf(input->desire->arena,
                                  "a downgrade: the nodes go back from version %s to %s", now,
                                  workload->version));
}

static bool gets_new_key(const Loading *loading, const Authority *authority) {
        const MrManifest *secret =
                mr_manifests_find(loading->wanted, "Secret", loading->ns, authority->name);
        CertificateTerms terms = {};

        return authority->waits ||
               (secret &&
                secrets_certificate(secret, loading->arena, &(MrCertificate){}, &terms) > 0 &&
                terms.has_new_key);
}

/* A host reports only the digest of a file. So after a restore, a renewed CA may look like one with
 * another key. */
static const char *trust_loss(const Loading *loading, const MrTrust *trust, bool is_restored) {
        Authority authority = authority_read(loading, trust->authority);
        const char *need = trust->is_public ? "a certificate from" : "to trust",
                   *name = mr_is_empty(authority.common_name) ? "unnamed" : authority.common_name;

        if (is_restored && loaded_is_replaced(loading, trust))
                return mr_arena_strf(loading->arena,
                                     "another CA: the nodes go back to %s of the backup (%s); if "
                                     "its key was replaced since, the old key is trusted again, "
                                     "and clients of the new one cannot connect",
                                     trust->authority, name);
        if (gets_new_key(loading, &authority))
                return mr_arena_strf(loading->arena,
                                     "another CA: %s gets a new key, and clients will need %s it",
                                     trust->authority, need);
        if (loaded_trusts_more(loading, trust))
                return mr_arena_strf(loading->arena,
                                     "the nodes keep the present %s (%s), but stop trusting "
                                     "another CA, whose clients then cannot connect",
                                     trust->authority, name);
        return NULL;
}

static void find_trust(const WorstInput *input, const MrTrust *trust, MrTree *report) {
        const Desire *desire = input->desire;

        if (mr_manifests_nodes(desire->wanted) == 0)
                return;
        const Loading loading = {.ns = mr_manifests_node_at(desire->wanted, 0)->ns,
                                 .parts = desire->parts,
                                 .facts = input->facts,
                                 .wanted = desire->wanted,
                                 .observed = desire->found,
                                 .arena = desire->arena};
        const char *loss = trust_loss(&loading, trust, input->is_restored);
        if (loss)
                add(report, LOSSES, "Trust", loss);
}

static void find_deletion(const WorstInput *input, const Step *step, MrTree *report) {
        MrArena *arena = input->desire->arena;

        if (step->verb != MR_VERB_REMOVE || !step->manifest)
                return;
        MrClaimFact claim = mr_claim_fact(input->facts, step->manifest->name);
        int64_t used = mr_number_or(claim.used, -1);
        if (claim.is_seen)
                add(report, LOSSES, "Copies",
                    mr_arena_strf(arena, "storage %s is deleted%s%s%s", step->manifest->name,
                                  step->waits ? " once its step no longer waits" : "",
                                  used < 0 ? "" : FROZEN_LOSS_FIGURES " it holds ",
                                  used < 0 ? "" : mr_size_text(arena, used)));
}

static void find_risks(const WorstInput *input, MrTree *report) {
        DesireWarning warning;

        /* The user of a single host knows that the nodes share it. */
        for (size_t i = 0; desire_warning_at(input->desire, i, &warning); i++)
                if (mr_streq(warning.reason, MR_SHARED_HOST)
                            ? mr_tree_size(mr_environment(input->facts)->machines) > 1
                            : rank_of(warning.reason) < MR_ELEMENTS(ranking))
                        add(report, RISKS, warning.reason, warning.message);
}

void worst_find(const WorstInput *input, MrTree *report) {
        const Desire *desire = input->desire;

        find_risks(input, report);
        if (plan_size(input->plan) == 0 && !desire->procedure.kind && !desire->request &&
            !mr_effects(desire->parts).keeps_nodes_down)
                return;
        worst_add_losses(desire->parts, report);
        PART_EACH (part, desire->parts, MR_PART_WORKLOAD)
                find_downgrade(input, &part->workload, report);
        PART_EACH (part, desire->parts, MR_PART_TRUST)
                find_trust(input, &part->trust, report);
        for (size_t i = 0; i < plan_size(input->plan); i++)
                find_deletion(input, plan_at(input->plan, i), report);
}

static void add_outage(const Desire *desire, const Plan *plan, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *serving = mr_tree_new_map();

        PART_EACH (part, desire->parts, MR_PART_ENDPOINT)
                if (part->endpoint.listener)
                        mr_tree_set_bool(serving, part->endpoint.node, true);
        for (size_t i = 0; mr_tree_size(serving) == 1 && i < plan_size(plan); i++) {
                const Step *step = plan_at(plan, i);
                if (step->verb == MR_VERB_RESTART && mr_streq(step->node, mr_tree_key(serving, 0)))
                        add(report, "warnings", "Outage",
                            mr_arena_strf(desire->arena,
                                          "clients have an outage while %s restarts, because no "
                                          "other node serves them",
                                          step->node));
        }
}

/* Of the spec in a pod's template, only the limits of its containers change in place. */
static void note_deferred(const char *path, const MrTree *a _unused_, const MrTree *b _unused_,
                          void *userdata) {
        *(bool *) userdata |= mr_starts_with(path, "spec.template.spec.") &&
                              !(strstr(path, ".containers[") && strstr(path, "].resources"));
}

static bool is_deferred(const Desire *desire, const Step *step) {
        const MrManifest *wanted = step->manifest;
        bool differs = false;

        /* An update of a running node outside its restart counts as a repair. */
        if (step->verb != MR_VERB_UPDATE || !wanted || !step->node || !step->is_repair ||
            step->is_memory || wanted->pending)
                return false;
        const MrManifest *found =
                mr_manifests_find(desire->found, wanted->kind, wanted->ns, wanted->name);
        if (found)
                mr_tree_diff(found->body, wanted->body, note_deferred, &differs);
        return differs;
}

static void add_deferred(const Desire *desire, const Plan *plan, MrTree *report) {
        _cleanup_(mr_tree_freep) MrTree *nodes = mr_tree_new_map();

        for (size_t i = 0; i < plan_size(plan); i++)
                if (is_deferred(desire, plan_at(plan, i)))
                        mr_tree_set(nodes, plan_at(plan, i)->node, NULL);
        for (size_t i = 0; i < plan_size(plan); i++)
                if (plan_at(plan, i)->verb == MR_VERB_RESTART)
                        mr_tree_remove(nodes, plan_at(plan, i)->node);
        if (mr_tree_size(nodes) > 0)
                add(report, "warnings", "NextRestart",
                    mr_arena_strf(desire->arena,
                                  "the new pod template waits for the next restart of %s; to apply "
                                  "it now, set the annotation " ANNOTATION_ROLL,
                                  mr_names_text(desire->arena, nodes)));
}

void worst_add_outage(const Desire *desire, const Plan *plan, MrTree *report) {
        add_outage(desire, plan, report);
        add_deferred(desire, plan, report);
}

/* --- reading */

void worst_copy(const MrTree *from, MrTree *to) {
        for (size_t i = 0; i < mr_tree_size(from); i++)
                mr_tree_set(to, mr_tree_key(from, i), mr_tree_copy(mr_tree_at(from, i)));
}

static const MrTree *entry_at(const MrTree *report, size_t i) {
        const MrTree *losses = mr_tree_get(report, LOSSES);

        return mr_tree_at(losses, i)
                       ?: mr_tree_at(mr_tree_get(report, RISKS), i - mr_tree_size(losses));
}

const char *worst_message(const MrTree *report, size_t i) {
        return mr_tree_get_string(entry_at(report, i), "message");
}

bool worst_has(const MrTree *report, const char *message) {
        return mr_tree_element(mr_tree_get(report, LOSSES), "message", message) ||
               mr_tree_element(mr_tree_get(report, RISKS), "message", message);
}

size_t worst_rank(const MrTree *report) {
        return rank_of_entry(entry_at(report, 0));
}

void worst_print(const MrTree *report, MrBuf *out) {
        for (size_t i = 0; worst_message(report, i); i++)
                mr_buf_printf(out, "%-8s %s\n",
                              i < mr_tree_size(mr_tree_get(report, LOSSES)) ? "loss" : "warning",
                              worst_message(report, i));
}
