#pragma once

/* Counts skipped documents that belong to other programs, by kind and file, so that one warning can
 * report them all. */

#include <stddef.h>

typedef struct PassedOver {
        struct PassedKind *items;
        size_t n, allocated;
} PassedOver;

void passed_over_add(PassedOver *passed, const char *kind, const char *source);
/* Returns a summary such as "1 Namespace, 2 KafkaRebalance" for a file or directory, or for all
 * files if `path` is NULL. Returns NULL if nothing was skipped. The caller frees the result. */
char *passed_over_text(const PassedOver *passed, const char *path);
void passed_over_done(PassedOver *passed);
