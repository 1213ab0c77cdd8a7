#pragma once

/* An absent file is not a wish to destroy. This is the only way from a removed file, or a removed
 * document, to a deletion. See model/file-grace.h. */

#include "io/clocks.h"
#include "model/registry.h"
#include "store/store.h"

typedef struct SourceGrace {
        const Registry *registry; /* borrowed, like the store */
        Store *store;
        const Clocks *clocks; /* borrowed; may be NULL */
        int64_t grace_sec;
        /* One time for a burst of changes, so that a cluster and its pools go together. */
        int64_t now_sec;
} SourceGrace;

/* Begins the grace time of a resource that no file has, or deletes the resource if that time is
 * over. Returns the seconds after which to call again, or 0 if there is no need. */
int source_grace_drop(const SourceGrace *grace, const char *key, const char *path,
                      MrError *err) _must_check_;
/* Whether a file cancels a deletion that has begun. A cluster may have lost a part of its storage
 * by then, so it must go first. */
bool source_grace_cancels_deletion(const MrKind *kind);
