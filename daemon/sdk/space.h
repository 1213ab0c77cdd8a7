#pragma once

/* How full a file system is. */

#include "fact-table.h"

/* In bytes. */
typedef struct MrSpace {
        MrNumber size, free;
} MrSpace;

/* Reads {size, free}. `map` may be NULL. */
MrSpace mr_space_read(const MrTree *map);

typedef enum MrFill {
        MR_FILL_UNKNOWN,
        MR_FILL_ROOMY,
        MR_FILL_NEARLY_FULL,
        MR_FILL_TIGHT, /* too little for a node that found it full to try again */
        MR_FILL_FULL,  /* a write may have failed */
} MrFill;

/* A file system refuses writes a little before its last byte. */
#define MR_FULL_BYTES_MAX (INT64_C(24) << 20)

static inline MrFill mr_fill(int64_t size, int64_t available) {
        int64_t full = size / 100 < MR_FULL_BYTES_MAX ? size / 100 : MR_FULL_BYTES_MAX;

        if (size <= 0 || available < 0)
                return MR_FILL_UNKNOWN;
        if (available < 2 * full)
                return available < full ? MR_FILL_FULL : MR_FILL_TIGHT;
        return available < size / 50 ? MR_FILL_NEARLY_FULL : MR_FILL_ROOMY;
}

static inline MrFill mr_space_fill(MrSpace space) {
        return mr_fill(mr_number_or(space.size, 0), mr_number_or(space.free, -1));
}

/* The kind of a manifest that is named like a claim. Removing it frees that claim's reserve. */
#define MR_RESERVE_KIND "Reserve"
/* The file that holds a reserve. */
#define MR_RESERVE_FILE ".millrace-reserve"
