/* Any bytes from ZooKeeper give at most one reply for each 20 of them. */

#include <stdlib.h>

#include "protocols/znodes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(mr_tree_freep) MrTree *reads = znodes_parse(data, size, true),
                                        *writes = znodes_parse(data, size, false);

        if (mr_tree_size(reads) > mr_tree_size(writes) || mr_tree_size(writes) > size / 20)
                abort();
        return 0;
}
