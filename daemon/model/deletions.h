#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Whether so many deletions at once need an approval: at least five, and more than a tenth. */
static inline bool deletions_are_many(size_t n, size_t total) {
        return n >= 5 && n * 10 > total;
}
