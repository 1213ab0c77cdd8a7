#pragma once

/* Hands what a watch has read to its sink, or else to the cache. */

#include "watch.h"

static inline void sink_list_begins(const WatchArgs *args) {
        if (args->sink)
                args->sink->begins(args->userdata, args->ns);
        else
                cache_list_begins(args->cache, args->kind, args->ns);
}

static inline void sink_list_ends(const WatchArgs *args) {
        if (args->sink)
                args->sink->ends(args->userdata, args->ns);
        else
                cache_list_ends(args->cache, args->kind, args->ns);
}

static inline void sink_put(const WatchArgs *args, MrTree *object) {
        if (args->sink)
                args->sink->put(args->userdata, object);
        else
                cache_put(args->cache, args->kind, object);
}

static inline void sink_drop(const WatchArgs *args, const MrTree *object) {
        if (args->sink)
                args->sink->remove(args->userdata, object);
        else
                cache_remove(args->cache, args->kind, object);
}
