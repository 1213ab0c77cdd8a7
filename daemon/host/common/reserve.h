#pragma once

/* A node cannot start on a full disk, so it cannot delete its old data either. The reserve is a
 * file that holds space back for that moment. The claims in a storage class's directory share one,
 * and a claim with a file system of its own has its own. */

#include "batch.h"
#include "files.h"
#include "sdk/space.h"

#define HOST_RESERVE_NAME MR_RESERVE_FILE

typedef struct HostReserveInput {
        int64_t size, free; /* of the file system */
        int64_t data;       /* bytes of its claims */
        int64_t present;    /* bytes of the reserve */
        int64_t most;       /* by hostd.yaml */
} HostReserveInput;

/* The bytes that the reserve should have now. Pure. */
int64_t host_reserve_size(HostReserveInput input);
/* Makes, grows and removes the reserves, and adds `reserve` to the observed claims. */
void host_reserves_tend(const char *root, const HostConfig *config, MrTree *claims);
/* Carries out reserve.free. */
int host_reserve_free(const char *root, const HostStep *step, MrError *err) _must_check_;
