/* Keeps what a pass saw. This is not in the snapshot, because a changed snapshot makes probes more
 * frequent, and disk use changes all the time. */

#include <inttypes.h>
#include <string.h>

#include "adoption.h"
#include "claim-fact.h"
#include "crypto/certificate-expiry.h"
#include "engine/monitor/progress.h"
#include "internal/remedies.h"
#include "model/core-work.h"
#include "private.h"
#include "reconcile/references.h"
#include "reconcile/secrets/request.h"

Meter *meter_new(const EngineArgs *args, ResourceCache *cache, Observer *observer) {
        Meter *meter = mr_new(Meter, 1);

        *meter = (Meter){
                .args = args, .cache = cache, .observer = observer, .passes = mr_tree_new_map()};
        return meter;
}

void meter_free(Meter *meter) {
        mr_tree_free(meter->passes);
        free(meter);
}

void meter_track(Tracked *tracked) {
        tracked->metrics = mr_new(MeterNotes, 1);
}

void meter_forget(Tracked *tracked) {
        mr_tree_free(tracked->metrics->pass);
        free(tracked->metrics->cluster_ns);
        free(TAKE(tracked->metrics));
}

void meter_count_pass(Meter *meter, const MrKind *kind, bool has_failed) {
        const char *key = has_failed ? "failed" : "successful";

        MrTree *counts = mr_tree_need_map(meter->passes, kind->name);
        mr_tree_set_int(counts, key, mr_tree_get_int(counts, key, 0) + 1);
}

static bool is_failed(const MrTree *item) {
        return mr_streq(mr_tree_get_string(item, "state"), "FAILED");
}

static void count_connector(StatusCounts *counts, const MrTree *status) {
        const MrTree *tasks = mr_tree_get(status, "tasks");

        counts->failed_connectors += is_failed(mr_tree_get(status, "connector"));
        for (size_t i = 0; i < mr_tree_size(tasks); i++)
                counts->failed_tasks += is_failed(mr_tree_at(tasks, i));
}

StatusCounts meter_counts_of(const MrTree *status) {
        const MrTree *conditions = mr_tree_get(status, "conditions"),
                     *ready = mr_tree_element(conditions, "type", "Ready"),
                     *connectors = mr_tree_get(status, "connectors");
        StatusCounts counts = {.unready = !mr_streq(mr_tree_get_string(ready, "status"), "True"),
                               .warnings = mr_tree_element(conditions, "type", "Warning") != NULL};

        count_connector(&counts, mr_tree_get(status, "connectorStatus"));
        for (size_t i = 0; i < mr_tree_size(connectors); i++)
                count_connector(&counts, mr_tree_at(connectors, i));
        return counts;
}

void meter_note_status(const Tracked *tracked, const MrTree *status) {
        const char *secret = mr_tree_get_string(status, "secret");
        _cleanup_buf_ MrBuf pem = {};

        if (!tracked->tenant || !tracked->metrics)
                return;
        tracked->metrics->counts = meter_counts_of(status);
        const char *cluster = mr_tree_get_string(status, MR_TENANT_CLUSTER);
        free(TAKE(tracked->metrics->cluster_ns));
        if (cluster && !mr_below(cluster, tracked->ns))
                tracked->metrics->cluster_ns = mr_strndup(cluster, strcspn(cluster, "/"));
        /* A paused or failing user is not renewed, so the date must not come from a plan. */
        tracked->metrics->expiry =
                secret && cache_secret(tracked->cache, tracked->ns, secret, "user.crt", &pem)
                        ? certificate_expiry(mr_buf_text(&pem))
                        : 0;
}

/* The file system of a claim. The running system's answer is newer than the
 * platform's, and an API server has none. */
static MrSpace space_of(const MrVolume *volume, MrClaimFact claim, const Desire *desire,
                        const MrFacts *facts) {
        _cleanup_free_ char *id = mr_strf("%" PRId64, volume->node_id);
        const char *directory = claim.directory;

        for (size_t i = 0; directory && i < desire->probes.n; i++) {
                const MrProbe *probe = &desire->probes.items[i];
                const MrTree *paths =
                        mr_tree_get(mr_tree_get(mr_facts_view(facts, probe->name), "space"), id);
                for (size_t k = 0; k < mr_tree_size(paths); k++)
                        if (mr_below(mr_tree_key(paths, k), directory) &&
                            mr_strings_has(&probe->nodes, volume->node))
                                return mr_space_read(mr_tree_at(paths, k));
        }
        return claim.space;
}

static MrTree *usage_of(const MrVolume *volume, const Desire *desire, const MrFacts *facts) {
        MrClaimFact claim = mr_claim_fact(facts, volume->claim);
        MrSpace space = space_of(volume, claim, desire, facts);
        int64_t used = mr_number_or(claim.used, -1), size = mr_number_or(space.size, 0),
                available = mr_number_or(space.free, -1);
        MrTree *usage = mr_tree_new_map();

        if (size > 0 && available >= 0) {
                mr_tree_set_int(usage, "capacity", size);
                mr_tree_set_int(usage, "available", available);
                /* A claim with a capacity has the file system to itself. */
                if (used < 0 && claim.capacity.is_known)
                        used = size - available;
        }
        if (used >= 0)
                mr_tree_set_int(usage, "used", used);
        return usage;
}

/* Only ports that reload their certificate are probed. For others, the file must tell. */
static void note_certificate(MrTree *ports, const MrFile *file, const Desire *desire,
                             const MrFacts *facts) {
        const MrProbe *probe = desire_probe(desire, "tls");
        const MrTree *shown =
                probe ? mr_tree_get(mr_facts_view(facts, probe->name), file->node) : NULL;
        const char *content;

        if (reference_text(file->content, desire->wanted, facts, desire->arena, &content, NULL) !=
            0)
                return;
        CertificateBriefs chain =
                certificate_memo_briefs(facts_certificate_memo(facts), content, desire->arena);
        for (size_t i = 0; chain.n > 0 && i < file->shown_at.n; i++) {
                const char *port = file->shown_at.items[i];
                mr_tree_set_int(ports, port,
                                mr_tree_get_int(mr_tree_get(shown, port), "not_after",
                                                chain.items[0].not_after));
        }
}

/* An adopted node has certificates that are in none of our files. */
static void note_inherited(MrTree *notes, const Desire *desire, const MrFacts *facts) {
        const MrTree *view = mr_facts_view(facts, "tls");

        for (size_t i = 0; i < mr_tree_size(view); i++) {
                const char *node = mr_tree_key(view, i);
                const MrTree *ports = mr_tree_at(view, i);
                for (size_t k = 0; mr_parts_origin(desire->parts, node) && k < mr_tree_size(ports);
                     k++)
                        if (mr_tree_get(mr_tree_at(ports, k), "not_after"))
                                mr_tree_set_int(
                                        mr_tree_need_map(mr_tree_need_map(notes, "certificates"),
                                                         node),
                                        mr_tree_key(ports, k),
                                        mr_tree_get_int(mr_tree_at(ports, k), "not_after", 0));
        }
}

static void note_partitions(MrTree *notes, const MrTree *view) {
        static const char *const keys[] = {"total", "under_replicated", "below_minimum", "offline"};
        const MrTree *partitions = mr_tree_get(view, "partitions");

        for (size_t i = 0; partitions && i < MR_ELEMENTS(keys); i++)
                mr_tree_set_int(mr_tree_need_map(notes, "partitions"), keys[i],
                                mr_tree_get_int(partitions, keys[i], 0));
}

static void note_issuer(MrTree *notes, const Desire *desire) {
        RequestTrouble trouble = request_trouble(desire->wanted);

        if (trouble.n == 0)
                return;
        MrTree *note = mr_tree_need_map(notes, "issuer");
        mr_tree_set_string(note, "issuer", trouble.issuer);
        mr_tree_set_string(note, "state", trouble.state);
        mr_tree_set_string(note, "message", trouble.message);
        mr_tree_set_int(note, "expires", trouble.expires);
}

void meter_note_pass(const Tracked *tracked, const Desire *desire, const MrFacts *facts) {
        MrTree *notes = mr_tree_new_map();

        PART_EACH (part, desire->parts, MR_PART_TRUST)
                mr_tree_set(mr_tree_need_map(notes, "authorities"), part->trust.authority, NULL);
        PART_EACH (part, desire->parts, MR_PART_CERTIFICATE)
                if (!part->certificate.authority)
                        mr_tree_set(mr_tree_need_map(notes, "authorities"), part->certificate.name,
                                    NULL);
        PART_EACH (part, desire->parts, MR_PART_VOLUME)
                if (part->volume.claim)
                        mr_tree_set(mr_tree_need_map(notes, "claims"), part->volume.claim,
                                    usage_of(&part->volume, desire, facts));
        for (size_t i = 0; i < desire->probes.n; i++)
                note_partitions(notes, mr_facts_view(facts, desire->probes.items[i].name));
        PART_EACH (part, desire->parts, MR_PART_FILE)
                if (part->file.shows == MR_SHOWS_CERTIFICATE)
                        note_certificate(mr_tree_need_map(mr_tree_need_map(notes, "certificates"),
                                                          part->file.node),
                                         &part->file, desire, facts);
        const MrStrings *needs = &work_of_parts(desire->parts)->needs;
        for (size_t i = 0; i < needs->n; i++)
                mr_tree_set(mr_tree_need_map(notes, "needs"), needs->items[i], NULL);
        MrTree *filling = mr_tree_get(mr_parts_watch(desire->parts), MR_WATCH_FILLING_KEY);
        if (filling)
                mr_tree_set(notes, "filling", mr_tree_share(filling));
        note_inherited(notes, desire, facts);
        note_issuer(notes, desire);
        mr_tree_set(notes, "targets", meter_targets_of(&tracked->document->resource, desire));
        mr_tree_free(tracked->metrics->pass);
        tracked->metrics->pass = notes;
}

bool meter_is_muted(const Tracked *tracked) {
        const MrTree *needs = tracked ? mr_tree_get(tracked->metrics->pass, "needs") : NULL;

        for (size_t i = 0; i < mr_tree_size(needs); i++) {
                const Tracked *other = cache_get_key(tracked->cache, mr_tree_key(needs, i));
                if (other && progress_is_planned_outage(other))
                        return true;
        }
        return tracked && progress_is_planned_outage(tracked);
}

void meter_add_usage(const Tracked *tracked, MrTree *node) {
        const MrTree *storage = mr_tree_get(node, "storage"),
                     *claims = mr_tree_get(tracked->metrics->pass, "claims");

        for (size_t i = 0; i < mr_tree_size(storage); i++) {
                const char *claim = mr_tree_get_string(mr_tree_at(storage, i), "claim");
                const MrTree *usage = claim ? mr_tree_get(claims, claim) : NULL;
                for (size_t k = 0; k < mr_tree_size(usage); k++)
                        mr_tree_set(mr_tree_at(storage, i), mr_tree_key(usage, k),
                                    mr_tree_copy(mr_tree_at(usage, k)));
        }
}
