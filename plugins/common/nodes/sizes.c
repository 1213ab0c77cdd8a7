/* A claim may be larger than its spec: a user or a remedy has enlarged it. That is no drift. Only a
 * spec that has shrunk is refused, so the status remembers the spec's sizes. */

#include "storage.h"

#include "claim-fact.h"
#include "environment.h"
#include "stored.h"
#include "str.h"

int64_t storage_size_limit(const MrResource *pool) {
        const char *text = pool ? mr_pairs_get(&pool->annotations, MAX_SIZE_ANNOTATION) : NULL;
        uint64_t bytes;

        return text && mr_parse_bytes(text, &bytes) >= 0 && bytes <= INT64_MAX ? (int64_t) bytes
                                                                               : 0;
}

/* A number without a unit is most likely meant as GiB. */
int storage_admit_limit(const MrResource *resource, MrError *err) {
        const char *text = mr_pairs_get(&resource->annotations, MAX_SIZE_ANNOTATION);

        if (!text || storage_size_limit(resource) >= INT64_C(1) << 20)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.annotations[\"" MAX_SIZE_ANNOTATION "\"]",
                       "\"%.40s\" is not a size of a volume; write one such as 500Gi or 2Ti", text);
}

static int64_t recorded_size(const MrResource *cluster, const char *claim) {
        return mr_tree_get_int(mr_tree_get(mr_resource_status(cluster), SPECIFIED_SIZES_KEY), claim,
                               -1);
}

/* Without a status, as after a restore, only the pool's limit explains a larger claim. */
bool storage_is_enlarged(const MrResource *cluster, const MrResource *pool, const MrFacts *facts,
                         const char *claim, uint64_t size) {
        const MrClaimFact fact = mr_claim_fact(facts, claim);
        const int64_t recorded = recorded_size(cluster, claim);

        if (!mr_environment(facts)->has_services || fact.is_blank ||
            (uint64_t) mr_number_or(fact.size, 0) <= size)
                return false;
        if (recorded >= 0)
                return size >= (uint64_t) recorded;
        return fact.size.value <= storage_size_limit(pool) ||
               mr_tree_get(mr_resource_status(cluster), "observedGeneration");
}

static void keep_size(const MrResource *cluster, const MrFacts *facts, MrVolume *volume,
                      MrTree *status) {
        const MrClaimFact fact = mr_claim_fact(facts, volume->claim);
        const char *text = mr_tree_get_string(volume->storage, "size");
        const MrResource *pool = volume->tags.owner != cluster ? volume->tags.owner : NULL;
        uint64_t size = volume->size;

        if (!fact.size.is_known || (text && mr_parse_bytes(text, &size) < 0))
                return;
        if (storage_is_enlarged(cluster, pool, facts, volume->claim, size))
                volume->size = (uint64_t) fact.size.value;
        else if (size < (uint64_t) fact.size.value && !fact.is_blank) {
                const int64_t recorded = recorded_size(cluster, volume->claim);
                size = (uint64_t) (recorded >= 0 ? recorded : fact.size.value);
        }
        mr_tree_set_int(mr_tree_need_map(status, SPECIFIED_SIZES_KEY), volume->claim,
                        (int64_t) size);
}

void storage_keep_sizes(const MrResource *cluster, const MrFacts *facts, const char *role,
                        MrDesired *out) {
        for (size_t i = 0; mr_environment(facts)->has_services && i < mr_parts_size(out->parts);
             i++) {
                MrPart *part = mr_parts_edit(out->parts, i);
                if (part->kind == MR_PART_VOLUME && !part->volume.is_ephemeral &&
                    mr_streq(part->volume.role, role))
                        keep_size(cluster, facts, &part->volume, out->status);
        }
}
