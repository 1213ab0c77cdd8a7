#pragma once

#include <sys/queue.h>

#include "connect/connectors.h"

#define SEC UINT64_C(1000000)

typedef struct Changing Changing;

struct Connectors {
        ConnectClient *client;
        /* The connectors that were last listed or written: NAME → {topics, due, asked, rounds}. The
         * last three say when its topics are read. */
        MrTree *known;
        char *asking;          /* whose topics are being read; may be NULL */
        uint64_t refresh_usec; /* when the oldest list of topics is read again */
        LIST_HEAD(, Changing) changings;
        /* The describe operation: */
        MrTree *names, *found;
        ConnectDone done;
        void *userdata;
};

/* A connector was written, or seen for the first time. */
void connectors_note(Connectors *connectors, const char *name);
void changing_free(Changing *changing);
