/* The claims of a node.
 *
 * Most fields of a claim are immutable. A claim that was ever bound holds data and keeps them. A
 * claim that was never bound is recreated (apply/act-claim.c), because its class, size or selector
 * may be what prevents binding. */

#include "aside.h"
#include "claim.h"
#include "internal/assumed.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "kubernetes/observe/reader.h"
#include "relocation.h"
#include "sdk/defaults-mark.h"
#include "tracking.h"

/* How long a claim may stay unbound before a warning. */
#define DISK_SEC 30
#define GIB (UINT64_C(1) << 30)

/* Judged from the cache. apply/act-claim.c checks again before it deletes. */
static bool never_had_a_disk(MrClaimFact found) {
        return found.size.is_known && mr_number_or(found.capacity, 0) == 0 && !found.held_data.yes;
}

/* Records the owner of the data on the claim, which outlives all other objects. */
static void set_identity(const Lowering *lowering, MrTree *body, const MrVolume *volume,
                         MrClaimFact found) {
        _cleanup_(mr_tree_freep) MrTree *identity = mr_volume_identity(volume);
        MrTree *metadata = mr_tree_get(body, "metadata");
        _cleanup_buf_ MrBuf text = {};

        mr_tree_set_string(identity, "node", volume->node);
        mr_tree_set_string(identity, "aliases", lowering->aliases);
        mr_tree_set_string(identity, MR_HANDED_OVER_KEY,
                           mr_parts_relocation(lowering->parts)->mark);
        if (mr_parts_have_defaults_mark(lowering->parts))
                mr_tree_set_bool(identity, MR_SAFE_DEFAULTS_KEY, true);
        if (mr_parts_defaults(lowering->parts) > MR_DEFAULTS_0_9)
                mr_tree_set_int(identity, MR_DEFAULTS_GENERATION_KEY,
                                mr_parts_defaults(lowering->parts));
        reader_copy_owner(identity, found.identity);
        mr_json_write(identity, 0, &text);
        mr_tree_set_string(mr_tree_need_map(metadata, "annotations"), MR_IDENTITY_ANNOTATION,
                           mr_buf_text(&text));
}

/* Seconds until the NoDisk warning; 0 if the claim is not waiting; -1 if the warning is due. */
static int64_t warning_delay(const Lowering *lowering, const MrVolume *volume) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, volume->node);
        MrClaimFact claim = mr_claim_fact(lowering->facts, volume->claim);
        bool waits = never_had_a_disk(claim) && fact &&
                     (fact->state == MR_NODE_STARTING || fact->state == MR_NODE_FAILED);
        /* Without a pod there is no start time yet. */
        int64_t since = waits && fact->since ? fact->since : mr_facts_now(lowering->facts);
        /* A recreated claim is younger than its pod. */
        int64_t created = mr_number_or(claim.unbound_since, since);
        int64_t left =
                (created > since ? created : since) + DISK_SEC - mr_facts_now(lowering->facts);

        return !waits ? 0 : left > 0 ? left : -1;
}

int64_t lower_disk_warning_delay(const Lowering *lowering, const char *node) {
        int64_t first = 0;

        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                int64_t left = warning_delay(lowering, &part->volume);
                if (left > 0 && (first == 0 || left < first))
                        first = left;
        }
        return first;
}

/* The pod's condition names neither the unbound claim nor its class. */
static void warn_of_no_disk(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        const char *class = found.assigned_class, *source = found.source;

        if (warning_delay(lowering, volume) >= 0)
                return;
        if (source)
                mr_manifests_warn(
                        lowering->out, "NoDisk",
                        "%s waits for the volume or snapshot %s; see 'kubectl describe pvc %s'. A "
                        "volume that is Released binds only after its claimRef is removed",
                        volume->claim, source, volume->claim);
        else if (class)
                mr_manifests_warn(
                        lowering->out, "NoDisk",
                        "%s gets no disk of storage class %s; check 'kubectl get storageclass' and "
                        "'kubectl describe pvc %s'. If you correct the storage in the spec, the "
                        "claim is recreated",
                        volume->claim, class, volume->claim);
        else
                mr_manifests_warn(lowering->out, "NoDisk",
                                  "%s gets no disk: it names no storage class, and the cluster has "
                                  "no default one; name one of 'kubectl get storageclass' in the "
                                  "storage of the spec",
                                  volume->claim);
}

/* See KubeEnvironment.growths. */
static const char *growth_words(const Lowering *lowering, const MrVolume *volume, const char *key) {
        const char *claim = mr_arena_strf(lowering->arena, "%s/%s", lowering->ns, volume->claim);

        return mr_tree_get_string(mr_tree_get(lowering->kube.growths, claim), key);
}

/* Returns NULL if no smaller request is left to try. */
static const char *advise_size(const Lowering *lowering, MrClaimFact found) {
        const uint64_t least = ((uint64_t) found.capacity.value / GIB + 1) * GIB;

        if (lowering->kube.lowers_claims.no || found.is_growth_refused ||
            least >= (uint64_t) found.size.value)
                return NULL;
        return mr_arena_strf(lowering->arena,
                             "Kubernetes takes a smaller size that is above the disk's, such as %s",
                             bytes_text(lowering->arena, least));
}

static const char *why_too_small(const Lowering *lowering, const MrVolume *volume,
                                 MrClaimFact found) {
        const char *refused = growth_words(lowering, volume, "refused"),
                   *failed = growth_words(lowering, volume, "failed"),
                   *unfinished = growth_words(lowering, volume, "unfinished");

        if (refused && volume->size > (uint64_t) found.size.value)
                return mr_arena_strf(lowering->arena,
                                     "%s; lower the size, or allow it in the storage class "
                                     "(allowVolumeExpansion), quota or policy that refuses it",
                                     refused);
        if (unfinished)
                return mr_arena_strf(
                        lowering->arena,
                        "its file system does not grow: %s; a restart of the node tries "
                        "again, but its pod may not start while that error lasts",
                        unfinished);
        if (failed)
                return mr_arena_strf(lowering->arena, "its provider answers: %s; %s", failed,
                                     advise_size(lowering, found) ?: "see 'kubectl describe pvc'");
        return "the expansion is pending; see 'kubectl describe pvc'";
}

/* The capacity is known once the claim is bound. */
static void warn_of_size(Lowering *lowering, const MrVolume *volume, MrClaimFact found,
                         uint64_t size) {
        uint64_t capacity = (uint64_t) mr_number_or(found.capacity, 0);

        if (capacity == 0 || capacity >= size)
                return;
        if (mr_assumed(lowering->facts))
                return mr_remark(lowering->facts, MR_DEPENDS,
                                 "a PVC grows only if its storage class allows that, and some "
                                 "drivers need a restart");
        if (found.is_growth_refused && size < (uint64_t) found.size.value)
                size = (uint64_t) found.size.value;
        mr_manifests_warn(lowering->out, "DiskTooSmall", "%s asks for %s, but its disk has %s; %s",
                          volume->claim, bytes_text(lowering->arena, size),
                          bytes_text(lowering->arena, capacity),
                          why_too_small(lowering, volume, found));
}

static void block_lowering(Lowering *lowering, const MrVolume *volume, MrClaimFact found,
                           const char *why) {
        mr_manifests_block(lowering->out, "StorageChange", "%s keeps its request of %s: %s; %s",
                           volume->claim, bytes_text(lowering->arena, (uint64_t) found.size.value),
                           why,
                           advise_size(lowering, found)
                                   ?: "put that size back, or move the data to nodes with new "
                                      "claims");
}

/* A claim that lost its disk cannot be resized, and a request can be lowered only to a size above
 * the capacity. Otherwise keep it, so that other changes proceed. A size that the server has
 * refused stays wanted, because apply/act-size.c tries it again. */
static uint64_t size_for_now(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        uint64_t asked = (uint64_t) mr_number_or(found.size, 0),
                 capacity = (uint64_t) mr_number_or(found.capacity, 0);
        const char *refused = growth_words(lowering, volume, "refused");

        if (capacity == 0)
                return asked > 0 && !never_had_a_disk(found) ? asked : volume->size;
        if (volume->size >= asked)
                return volume->size;
        if (volume->size > capacity) {
                if (refused)
                        block_lowering(lowering, volume, found, refused);
                return volume->size;
        }
        block_lowering(lowering, volume, found,
                       mr_arena_strf(lowering->arena,
                                     "a claim cannot shrink to or below its disk's %s",
                                     bytes_text(lowering->arena, capacity)));
        return asked;
}

/* The class is immutable. Keep it, or the server would reject the whole update. A claim that named
 * no class has the default one. */
static const char *class_for_now(Lowering *lowering, const MrVolume *volume, MrClaimFact found) {
        const char *given = found.assigned_class, *wanted = volume->storage_class;

        if (!given || mr_streq(given, wanted) || never_had_a_disk(found))
                return wanted;
        if (wanted)
                mr_manifests_block(
                        lowering->out, "StorageChange",
                        "%s stays in class %s: moving it to %s would leave its data behind",
                        volume->claim, given, wanted);
        return found.storage_class;
}

/* The attributes class can change only on a bound claim, and cannot be unset. */
static const char *attributes_for_now(const MrVolume *volume, MrClaimFact found) {
        const char *asked = found.attributes_class,
                   *wanted = mr_tree_get_string(volume->storage, "volumeAttributesClass");
        bool has_disk = mr_number_or(found.capacity, 0) > 0;

        return found.size.is_known && !never_had_a_disk(found) && (!has_disk || !wanted) ? asked
                                                                                         : wanted;
}

static const MrTree *selector_for_now(Lowering *lowering, const MrVolume *volume,
                                      MrClaimFact found) {
        const MrTree *wanted = mr_tree_get(volume->storage, "selector"), *has = found.selector;

        if (!found.size.is_known || never_had_a_disk(found) || mr_tree_equal(has, wanted) ||
            mr_tree_size(has) + mr_tree_size(wanted) == 0)
                return wanted;
        mr_manifests_block(lowering->out, "StorageChange",
                           "%s keeps its disk: the selector of a bound claim cannot change",
                           volume->claim);
        return has;
}

static const char *way_to_give_up(const Lowering *lowering, const char *node) {
        const char *no_return = lower_no_return(lowering, node);

        return no_return ? mr_arena_strf(lowering->arena, "keep its pod for now, because %s",
                                         no_return)
                         : mr_arena_strf(lowering->arena, "to give it up, delete the pod %s",
                                         mr_pod_name(node).text);
}

const char *lower_terminating(const Lowering *lowering, const char *node) {
        const MrTree *all = lowering->kube.terminating;

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                const MrTree *entry = mr_tree_at(all, i);
                const char *claim = mr_below(mr_tree_key(all, i), lowering->ns);
                if (claim && mr_streq(mr_tree_get_string(entry, "node"), node))
                        return mr_arena_strf(
                                lowering->arena,
                                "claim %s is being deleted and goes when its pod ends, so %s is "
                                "not restarted; to save the data, set "
                                "persistentVolumeReclaimPolicy of the volume %s to Retain now, and "
                                "see 'A claim is being deleted' in kubernetes.md; %s",
                                claim, node, mr_tree_get_string(entry, "volume"),
                                way_to_give_up(lowering, node));
        }
        return NULL;
}

/* A set would make the node count as one that exists, so all its objects wait with the claim. */
const char *lower_held_back(const Lowering *lowering, const char *node) {
        if (mr_node_exists(mr_facts_node(lowering->facts, node)))
                return NULL;
        NODE_PART_EACH (part, lowering->parts, MR_PART_VOLUME, node) {
                const char *claim = part->volume.claim;
                const MrWait *wait = mr_waiting(lowering->parts, MR_GATE_CLAIM, claim);
                if (wait && !mr_claim_may_have_data(mr_claim_fact(lowering->facts, claim)))
                        return wait->message;
        }
        return NULL;
}

/* The advice names the set, because a node without its claim may have no pod. */
static const char *loss_of(const Lowering *lowering, const MrVolume *volume) {
        const char *terminating = mr_claim_fact(lowering->facts, volume->claim).is_seen
                                          ? NULL
                                          : lower_terminating(lowering, volume->node);

        if (terminating)
                return terminating;
        return mr_claim_problem_annotated(lowering->facts, lowering->ns, volume, "StatefulSet",
                                          lowering->arena);
}

static void assume_claim(Lowering *lowering, const MrVolume *volume) {
        if (!mr_assumed(lowering->facts))
                return;
        mr_assume_claim(lowering->facts, volume,
                        (MrClaimFact){
                                .directory = lower_volume_path(lowering, volume),
                                .may_be_bypassed = true,
                                .storage_class = volume->storage_class,
                                .assigned_class = volume->storage_class ?: "(the default)",
                                .attributes_class = mr_tree_get_string(volume->storage,
                                                                       "volumeAttributesClass"),
                                .selector = mr_tree_get(volume->storage, "selector"),
                                .capacity = mr_number((int64_t) volume->size),
                        });
}

void lower_volume(Lowering *lowering, const MrVolume *volume) {
        MrClaimFact found = mr_claim_fact(lowering->facts, volume->claim);

        if (volume->is_ephemeral)
                return;
        mr_claim_record(lowering->out, lowering->ns, volume, found);
        assume_claim(lowering, volume);
        const uint64_t size = size_for_now(lowering, volume, found);
        warn_of_size(lowering, volume, found, size);
        warn_of_no_disk(lowering, volume, found);
        MrTree *body =
                object_new(lowering, "v1", "PersistentVolumeClaim", volume->claim, &volume->tags);
        MrTree *spec = mr_tree_need_map(body, "spec");
        MrTree *requests = mr_tree_need_map(mr_tree_need_map(spec, "resources"), "requests");
        const MrTree *selector = selector_for_now(lowering, volume, found);
        const char *waits =
                reader_awaited(lowering, volume->node) ?: lower_held_back(lowering, volume->node);

        set_identity(lowering, body, volume, found);
        tracking_protect(body, &volume->tags);
        mr_tree_append(mr_tree_need_list(spec, "accessModes"), mr_tree_new_string("ReadWriteOnce"));
        mr_tree_set_string(requests, "storage", bytes_text(lowering->arena, size));
        mr_tree_set_string(spec, "storageClassName", class_for_now(lowering, volume, found));
        mr_tree_set_string(spec, "volumeAttributesClassName", attributes_for_now(volume, found));
        if (mr_tree_size(selector) > 0)
                mr_tree_set(mr_tree_need_map(spec, "selector"), "matchLabels",
                            mr_tree_copy(selector));
        mr_manifests_add(lowering->out,
                         (MrManifest){.kind = "PersistentVolumeClaim",
                                      .ns = lowering->ns,
                                      .name = volume->claim,
                                      .node = volume->node,
                                      .rank = RANK_CLAIM,
                                      .keep = !volume->delete_claim || reader_of(lowering, volume),
                                      .pending = waits ? waits : loss_of(lowering, volume),
                                      .body = body});
}
