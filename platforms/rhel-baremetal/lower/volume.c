/* Lowers volumes to claims. A disk of another node is left alone. A disk that lost its data is
 * reinitialized only when that is safe. */

#include <string.h>

#include <inttypes.h>

#include "claim.h"
#include "fact-keys.h"
#include "internal/assumed.h"
#include "internal/remedies.h"
#include "lower.h"
#include "owner.h"
#include "quantity.h"
#include "relocation.h"
#include "rhel-baremetal/names.h"
#include "sdk/defaults-mark.h"
#include "space.h"
#include "str.h"

/* Explains why the claim does not belong to this node, or returns NULL. */
static const char *foreign(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        if (!found.identity.cluster_id)
                return mr_arena_strf(lowering->arena,
                                     "the data of %s has no identity; move it away", volume->claim);
        if (!mr_streq(found.identity.cluster, mr_owner_short(volume->cluster)) ||
            !mr_streq(found.identity.cluster_id, volume->cluster_id))
                return mr_arena_strf(lowering->arena,
                                     "%s holds data of cluster %s with id %s; mount the disk that "
                                     "belongs here, or move that one away",
                                     volume->claim, found.identity.cluster,
                                     found.identity.cluster_id);
        if (!mr_streq(found.identity.role, volume->role) ||
            mr_number_or(found.identity.node_id, -1) != volume->node_id)
                return mr_arena_strf(lowering->arena,
                                     "%s holds data of %s %" PRId64 ", not of %s %" PRId64
                                     "; mount the disk that belongs here",
                                     volume->claim, found.identity.role,
                                     mr_number_or(found.identity.node_id, -1), volume->role,
                                     volume->node_id);
        return NULL;
}

const char *lower_volume_problem(Lowering *lowering, const MrVolume *volume) {
        MrClaimFact found = mr_claim_fact(lowering->facts, volume->claim);
        const char *problem = found.is_seen ? foreign(lowering, volume, found)
                                                      ?: lower_origin_problem(lowering, volume)
                                            : NULL;

        return problem || lower_home(lowering, volume->node).replaces_lost
                       ? problem
                       : mr_claim_problem(lowering->facts, lowering->ns, volume, lowering->arena);
}

/* The creation parameters. They go into the payload, so they are not compared. */
static void add_making(Lowering *lowering, const MrVolume *volume, const char *class, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *making = mr_tree_new_map();

        mr_tree_set_string(making, "class", class);
        mr_tree_set_string(making, "storage_class", storage_class_of(volume));
        mr_tree_set_bool(making, "ephemeral", volume->is_ephemeral);
        mr_tree_set_int(making, "size", (int64_t) volume->size);
        mr_tree_set_bool(making, "delete", volume->delete_claim);
        mr_tree_set_string(making, "marker", volume->marker);
        mr_tree_set_string(making, MR_HANDED_OVER_KEY, mr_parts_relocation(lowering->parts)->mark);
        if (mr_parts_have_defaults_mark(lowering->parts))
                mr_tree_set_bool(making, MR_SAFE_DEFAULTS_KEY, true);
        /* The millrace-hostd of 0.9 refuses this key. */
        if (mr_parts_defaults(lowering->parts) > MR_DEFAULTS_0_9 &&
            !mr_starts_with(lower_host(lowering, volume->node)->package ?: "", "0.9."))
                mr_tree_set_int(making, MR_DEFAULTS_GENERATION_KEY,
                                mr_parts_defaults(lowering->parts));
        if (mr_claim_is_lost(lowering->facts, lowering->ns, volume))
                mr_tree_set_bool(making, "anew", true);
        mr_tree_set_string(making, "directory", lower_adopted_directory(lowering, volume));
        if (lower_origin_record(lowering, volume->node))
                mr_tree_set_string(making, "instance",
                                   instance_name(lowering->arena, lowering->ns, volume->node));
        mr_json_write(making, 0, out);
}

/* A host never rewrites an identity, so a claim keeps the variant of the quorum that it was made
 * for. The variant follows a dash. It also keeps its directory id when its node stops voting. */
static MrTree *identity_of(const MrVolume *volume, MrClaimFact found) {
        const char *quorum = found.identity.quorum;
        MrVolume kept = *volume;

        if (quorum && kept.quorum && strncmp(quorum, kept.quorum, strcspn(quorum, "-") + 1) == 0)
                kept.quorum = quorum;
        kept.directory_id = kept.directory_id ?: found.identity.directory_id;
        return mr_volume_identity(&kept);
}

static MrTree *body_of(const Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set(body, MR_IDENTITY_KEY, identity_of(volume, found));
        mr_tree_set_int(body, "size", (int64_t) volume->size);
        mr_tree_set_bool(body, "delete", volume->delete_claim);
        mr_tree_set_string(body, "marker", volume->marker);
        mr_tree_set_string(body, MR_HANDED_OVER_KEY, mr_parts_relocation(lowering->parts)->mark);
        return body;
}

/* The step belongs to no node, because it must not wait for that node's turn. */
static void shrink_reserve(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        const int64_t keep = mr_tree_get_int(mr_remedy_request(lowering->facts, MR_RESERVE_REMEDY),
                                             volume->claim, INT64_MAX);

        if (mr_number_or(found.reserve, 0) <= keep || mr_space_fill(found.space) < MR_FILL_TIGHT)
                return;
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "claim", volume->claim);
        mr_tree_set_string(body, "storage_class", found.storage_class);
        mr_tree_set_int(body, "keep", keep);
        mr_manifests_add(
                lowering->out,
                (MrManifest){.kind = MR_RESERVE_KIND,
                             .ns = lowering->ns,
                             .name = mr_arena_strf(lowering->arena, "%s/half-freed", volume->claim),
                             .machine = lower_home(lowering, volume->node).machine,
                             .rank = RANK_VOLUME,
                             .body = body});
}

void lower_volume(Lowering *lowering, const MrVolume *volume) {
        const MrPart *owner = mr_parts_find_workload(lowering->parts, volume->node);
        MrClaimFact found = mr_claim_fact(lowering->facts, volume->claim);
        _cleanup_buf_ MrBuf payload = {};

        mr_claim_record(lowering->out, lowering->ns, volume, found);
        if (mr_assumed(lowering->facts))
                mr_assume_claim(lowering->facts, volume,
                                (MrClaimFact){.directory = lower_claim_directory(lowering, volume),
                                              .storage_class = storage_class_of(volume),
                                              .may_shrink = true});
        shrink_reserve(lowering, volume, found);
        add_making(lowering, volume, owner ? owner->workload.role : volume->role, &payload);
        lower_add(lowering, (MrManifest){
                                    .kind = "Volume",
                                    .needs_disk = true,
                                    .name = volume->claim,
                                    .node = volume->node,
                                    .rank = RANK_VOLUME,
                                    .keep = !volume->delete_claim && !volume->is_ephemeral,
                                    .pending = lower_volume_problem(lowering, volume),
                                    .body = body_of(lowering, volume, found),
                                    .payload = mr_buf_text(&payload),
                            });
}

/* --- disks that are too small */

/* A node that dies of a full disk says so only in its own log. */
static bool is_nearly_full(uint64_t size, uint64_t free) {
        return size > 0 && free < size / 50;
}

/* The message has no numbers, because each change would rewrite the status. */
static void warn_of_full(Lowering *lowering, const MrVolume *volume, const char *whose) {
        const char *reserve =
                mr_claim_fact(lowering->facts, volume->claim).reserve.is_known
                        ? mr_arena_strf(lowering->arena,
                                        "; 'millctl free-reserve %s' makes room for a start",
                                        volume->node)
                        : "";

        mr_manifests_warn(lowering->out, "DiskFull",
                          "the disk of %s is nearly full, and a node exits when it cannot write: "
                          "free space there, or enlarge it%s",
                          whose, reserve);
}

static void warn_of_claim(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        uint64_t capacity = (uint64_t) mr_number_or(found.capacity, 0),
                 used = (uint64_t) mr_number_or(found.used, 0);

        if (is_nearly_full(capacity, capacity > used ? capacity - used : 0) ||
            ((capacity > 0 || lower_adopted_directory(lowering, volume)) &&
             mr_space_fill(found.space) >= MR_FILL_NEARLY_FULL))
                warn_of_full(lowering, volume, volume->claim);
        /* Allow 5% for file system overhead. */
        if (capacity == 0 || capacity + capacity / 20 >= volume->size)
                return;
        mr_manifests_warn(
                lowering->out, "DiskTooSmall",
                "%s asks for %s, but its disk has %s; use a larger disk, or lower storage.size",
                volume->claim, MR_FORMAT_SIZE(volume->size, MR_SIZE_PROSE),
                MR_FORMAT_SIZE(capacity, MR_SIZE_PROSE));
}

/* Placement finds this itself where there are several hosts. An offline plan knows no host. */
static void warn_of_unknown_class(Lowering *lowering, const MrVolume *volume) {
        const MrTree *classes = lower_host(lowering, volume->node)->storage_classes;
        const char *class = storage_class_of(volume);

        if (lower_home(lowering, volume->node).waits ||
            (classes ? mr_tree_get(classes, class) != NULL
                     : !volume->storage_class || mr_streq(class, DEFAULT_STORAGE_CLASS)))
                return;
        mr_manifests_note(lowering->out, classes != NULL, "UnknownStorageClass",
                          "%s the storage class %s; add it to hostd.yaml, or remove class from "
                          "the storage",
                          classes ? "the host lacks" : "each host needs",
                          lower_class_text(lowering, volume));
}

/* All claims of a class of directories share one disk. */
static void warn_of_class(Lowering *lowering, const MrVolume *volume, uint64_t asked) {
        MrSpace storage = mr_space_read(
                mr_tree_get(lower_host(lowering, volume->node)->storage, storage_class_of(volume)));
        const char *class = lower_class_text(lowering, volume);
        uint64_t size = (uint64_t) mr_number_or(storage.size, 0);

        warn_of_unknown_class(lowering, volume);
        if (is_nearly_full(size, (uint64_t) mr_number_or(storage.free, (int64_t) size)))
                warn_of_full(lowering, volume,
                             mr_arena_strf(lowering->arena, "storage class %s", class));
        if (size > 0 && size < asked)
                mr_manifests_warn(lowering->out, "DiskTooSmall",
                                  "volumes ask for %s, but the disk of storage class %s has "
                                  "%s; use a larger disk, or lower storage.size",
                                  MR_FORMAT_SIZE(asked, MR_SIZE_PROSE), class,
                                  MR_FORMAT_SIZE(size, MR_SIZE_PROSE));
}

/* sizeLimit is reported, not enforced. Evicting the node, as Kubernetes does, would lose its
 * data. */
static void warn_of_limit(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        uint64_t used = (uint64_t) mr_number_or(found.used, 0);

        if (!volume->is_ephemeral || volume->size == 0)
                return;
        if (found.has_too_many_files)
                mr_manifests_warn(lowering->out, "SizeLimitUnknown",
                                  "%s has too many files to measure, so there is no warning when "
                                  "it exceeds its sizeLimit of %s; monitor its size yourself",
                                  volume->claim, MR_FORMAT_SIZE(volume->size, MR_SIZE_PROSE));
        if (used > volume->size)
                mr_manifests_warn(lowering->out, "SizeLimitExceeded",
                                  "%s holds %s, more than its sizeLimit of %s; hosts do not "
                                  "enforce the limit: lower the retention, or raise the limit",
                                  volume->claim, MR_FORMAT_SIZE(used, MR_SIZE_PROSE),
                                  MR_FORMAT_SIZE(volume->size, MR_SIZE_PROSE));
}

const char *lower_class_text(const Lowering *lowering, const MrVolume *volume) {
        return name_on_machine(lowering->arena, storage_class_of(volume),
                               lower_home(lowering, volume->node).machine);
}

bool lower_is_first_of_class(const Lowering *lowering, size_t first, uint64_t *ret_asked) {
        const MrVolume *volume = &mr_parts_at(lowering->parts, first)->volume;
        const char *machine = lower_home(lowering, volume->node).machine;

        *ret_asked = 0;
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (part->kind != MR_PART_VOLUME ||
                    !mr_streq(storage_class_of(&part->volume), storage_class_of(volume)) ||
                    !mr_streq(lower_home(lowering, part->volume.node).machine, machine))
                        continue;
                if (i < first)
                        return false;
                if (!lower_adopted_directory(lowering, &part->volume))
                        *ret_asked += part->volume.size;
        }
        return true;
}

void lower_warn_of_sizes(Lowering *lowering) {
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (part->kind != MR_PART_VOLUME)
                        continue;
                MrClaimFact found = mr_claim_fact(lowering->facts, part->volume.claim);
                warn_of_claim(lowering, &part->volume, found);
                warn_of_limit(lowering, &part->volume, found);
                uint64_t asked;
                if (lower_is_first_of_class(lowering, i, &asked))
                        warn_of_class(lowering, &part->volume, asked);
        }
}
