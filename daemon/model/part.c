/* Functions of a single part. parts.c has the collection. */

#include "part.h"

#include "node-notes.h"

const char *mr_part_kind_name(MrPartKind kind) {
        static const char *const names[_MR_PART_KIND_MAX] = {
                [MR_PART_CERTIFICATE] = "certificate",
                [MR_PART_SECRET] = "secret",
                [MR_PART_TRUST] = "trust",
                [MR_PART_VOLUME] = "volume",
                [MR_PART_FILE] = "file",
                [MR_PART_ENDPOINT] = "endpoint",
                [MR_PART_WORKLOAD] = "workload",
                [MR_PART_GUARD] = "guard",
                [MR_PART_SERVICE] = "service",
                [MR_PART_FIREWALL] = "firewall",
                [MR_PART_ACCOUNT] = "account",
                [MR_PART_ENTITY] = "entity",
                [MR_PART_RETIRED_SECRET] = "retired secret",
                [MR_PART_ARTIFACTS] = "artifacts",
        };
        return names[kind];
}

MrTags *mr_part_tags(MrPart *part) {
        MrTags *const tags[_MR_PART_KIND_MAX] = {
                [MR_PART_CERTIFICATE] = &part->certificate.tags,
                [MR_PART_SECRET] = &part->secret.tags,
                [MR_PART_TRUST] = &part->trust.tags,
                [MR_PART_VOLUME] = &part->volume.tags,
                [MR_PART_WORKLOAD] = &part->workload.tags,
                [MR_PART_GUARD] = &part->guard.tags,
                [MR_PART_SERVICE] = &part->service.tags,
                [MR_PART_FIREWALL] = &part->firewall.tags,
                [MR_PART_ACCOUNT] = &part->account.tags,
        };
        return tags[part->kind];
}

void mr_workload_note(MrArena *arena, MrWorkload *workload, const char *key, const char *value) {
        MrPairs notes = {};

        for (size_t i = 0; i < workload->notes.n; i++)
                mr_pairs_set(arena, &notes, workload->notes.items[i].key,
                             workload->notes.items[i].value);
        mr_pairs_set(arena, &notes, key, value);
        workload->notes = notes;
}

MrStrings mr_workload_compared_options(MrArena *arena, const MrWorkload *workload) {
        MrStrings options = {};

        for (size_t i = 0; i < workload->compared_options.n; i++)
                mr_strings_add(arena, &options, workload->compared_options.items[i]);
        for (size_t i = workload->n_replaced; i < workload->jvm_options.n; i++)
                mr_strings_add(arena, &options, workload->jvm_options.items[i]);
        return options;
}
