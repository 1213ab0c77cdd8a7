/* Enlarges a volume that runs low, up to the size that its pool allows. The request maps a claim to
 * its next size. Afterwards the claim itself has that size, and storage_keep_sizes() accepts it. */

#include <string.h>
#include <sys/param.h>

#include "environment.h"
#include "fills.h"
#include "remedies.h"

#define GIB (INT64_C(1) << 30)
#define MIB (INT64_C(1) << 20)
#define SOON_SEC 600
/* A provider may take this long. After that, a user must look. */
#define GROWTH_SEC 1800

/* 0 without the annotation. */
static int64_t limit_of(const KafkaCluster *cluster, const KafkaNode *node) {
        return node->pool ? storage_size_limit(
                                    mr_facts_resource(cluster->facts, "KafkaNodePool", node->pool))
                          : 0;
}

static bool may_grow(const KafkaCluster *cluster, const Fill *fill) {
        return mr_environment(cluster->facts)->has_services && limit_of(cluster, fill->node) > 0 &&
               fill->fact.capacity.is_known && !fill->fact.ephemeral.yes;
}

/* NULL if the class allows it, or if the daemon may not read the class. */
static const char *refusal_of(const KafkaCluster *cluster, const Fill *fill) {
        const char *name = fill->fact.assigned_class;
        const MrResource *class =
                name ? mr_facts_resource(cluster->facts, "StorageClass", name) : NULL;

        return class && ((const MrStorageClass *) class->spec)->allows_expansion <= 0
                       ? mr_arena_strf(cluster->arena,
                                       "the storage class %s lacks allowVolumeExpansion", name)
                       : NULL;
}

/* A file system that is much larger than its claim is shared, and would not grow with it. */
static bool runs_low(const Fill *fill) {
        if (!fill->is_seen)
                return fill_is_lost(fill);
        return fill->size / 2 < fill->fact.capacity.value &&
               (fill->free < fill->size / 5 || (fill->free < fill->size / 2 && !fill->is_steady &&
                                                fill_left_sec(fill, FILL_MINUTE) < SOON_SEC));
}

/* Some providers allow one change in six hours, so the step is a half. */
static int64_t next_size(const KafkaCluster *cluster, const Fill *fill) {
        const int64_t size = fill->fact.capacity.value, unit = size < GIB ? MIB : GIB;

        return MIN((size + size / 2 + unit - 1) / unit * unit, limit_of(cluster, fill->node));
}

/* The capacity of a claim changes before Kafka has seen its larger file system. */
static bool is_growing(const RemedyRun *run, const Fill *fill) {
        const int64_t capacity = fill->fact.capacity.value;

        return MAX(mr_tree_get_int(run->request, fill->claim, 0), fill->fact.size.value) >
                       capacity ||
               (mr_tree_get(run->request, fill->claim) &&
                (!fill->is_seen || fill->size < capacity / 4 * 3));
}

static RemedyFinding find(RemedyRun *run) {
        const KafkaCluster *cluster = run->cluster;
        const Fills fills = fills_of(cluster);
        MrTree *request = mr_parts_own(cluster->parts, run->request ? mr_tree_copy(run->request)
                                                                    : mr_tree_new_map());
        RemedyFinding found = {REMEDY_GONE, .request = request};
        const char *sizes = NULL;

        MR_EACH (fill, fills) {
                if (!may_grow(cluster, fill))
                        continue;
                if (!fill->is_seen && found.need == REMEDY_GONE)
                        found.need = REMEDY_UNKNOWN;
                if (!runs_low(fill) || refusal_of(cluster, fill))
                        continue;
                const int64_t size = next_size(cluster, fill),
                              waited = remedy_lasted_sec(run, fill->claim, is_growing(run, fill));
                found.fault = mr_arena_strf(cluster->arena, "the volume %s is low", fill->claim);
                found.need = MAX(found.need, REMEDY_WORKS);
                if (waited >= GROWTH_SEC)
                        found.is_last = run->request;
                else if (waited < 0 && size <= fill->fact.capacity.value)
                        found.obstacle = "it has the size of " MAX_SIZE_ANNOTATION "; raise that";
                else if (waited < 0) {
                        mr_tree_set_int(request, fill->claim, size);
                        sizes = mr_arena_strf(cluster->arena, "%s%s%s to %s", sizes ?: "",
                                              sizes ? ", " : "", fill->claim,
                                              mr_size_text(cluster->arena, size));
                }
        }
        if (sizes)
                return (RemedyFinding){
                        REMEDY_NEEDED, found.fault, request,
                        mr_arena_strf(cluster->arena, "millrace enlarges %s", sizes)};
        found.request = NULL;
        found.need = found.obstacle || found.is_last ? REMEDY_NEEDED : found.need;
        return found;
}

static MrVolume *volume_of(MrParts *parts, const char *claim) {
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                MrPart *part = mr_parts_edit(parts, i);
                if (part->kind == MR_PART_VOLUME && mr_streq(part->volume.claim, claim))
                        return &part->volume;
        }
        return NULL;
}

static void raise_size(const KafkaCluster *cluster, const Fill *fill, int64_t size) {
        MrVolume *volume = size > 0 ? volume_of(cluster->parts, fill->claim) : NULL;

        if (volume && !volume->is_ephemeral)
                volume->size =
                        MAX(volume->size, (uint64_t) MIN(size, limit_of(cluster, fill->node)));
}

static void act(RemedyRun *run) {
        const Fills fills = fills_of(run->cluster);

        MR_EACH (fill, fills)
                raise_size(run->cluster, fill, mr_tree_get_int(run->saved, fill->claim, 0));
}

const Remedy grow_remedy = {
        .name = "grow-volumes",
        .reason = "VolumeEnlarged",
        .lasts_sec = 15,
        .rest_sec = 30,
        .gone_sec = 120,
        .tries = 20,
        .find = find,
        .act = act,
};

/* A new broker gets a share of the data, so it needs the size that the others have grown to. */
static int64_t size_in_pool(const Fills *fills, const Fill *new) {
        const size_t n = strlen(new->claim) - strlen(new->node->name);
        int64_t size = 0;

        MR_EACH (fill, *fills)
                if (mr_streq(fill->node->pool, new->node->pool) && fill->fact.capacity.is_known &&
                    strncmp(fill->claim, new->claim, n) == 0)
                        size = MAX(size, fill->fact.size.value);
        return size;
}

void grow_prepare(const KafkaCluster *cluster) {
        const Fills fills = fills_of(cluster);
        const bool has_claims = mr_environment(cluster->facts)->has_services;
        const char *warned = NULL;

        MR_EACH (fill, fills) {
                if (limit_of(cluster, fill->node) == 0)
                        continue;
                const bool is_first = !mr_streq(warned, fill->node->pool);
                const char *refusal = has_claims ? refusal_of(cluster, fill)
                                                 : "a host does not enlarge its disks";
                if (has_claims && !fill->fact.capacity.is_known)
                        raise_size(cluster, fill, size_in_pool(&fills, fill));
                if (!refusal || !is_first)
                        continue;
                warned = fill->node->pool;
                if (has_claims)
                        mr_parts_warn(cluster->parts, "CannotGrow",
                                      MAX_SIZE_ANNOTATION " of the pool %s has no effect: %s",
                                      warned, refusal);
                else
                        mr_parts_warn(cluster->parts, "Ignored",
                                      MAX_SIZE_ANNOTATION " of the pool %s is ignored here: %s",
                                      warned, refusal);
        }
}
