#pragma once

/* What observe.c and answer.c share. */

#include "causes.h"
#include "known.h"
#include "look.h"
#include "observe.h"

typedef struct Observation Observation;

/* One instance whose files have been read and whose unit is being queried. */
typedef struct Instance {
        Observation *observation; /* weak */
        char *name;
        char *unit; /* NULL: its class is unknown, so nothing runs */
        HostNode node;
        HostUnitState state;
        size_t n_waiting; /* pending replies about its unit */
} Instance;

struct Observation {
        HostObserver *observer; /* weak */
        Observation *next;
        const HostConfig *config; /* borrowed */
        Instance **instances;
        size_t n, allocated;
        MrTree *fetching; /* list of the units of fetchers that run */
        sd_bus_slot **slots;
        size_t n_slots, slots_allocated;
        size_t n_waiting;
        HostObserved done;
        void *userdata;
};

struct HostObserver {
        sd_bus *bus;
        const char *root;
        HostDigests *digests;
        HostDisks *disks;       /* borrowed */
        const HostWatch *watch; /* borrowed */
        MrTree *look;           /* the last one; see look.h */
        MrTree *removals;       /* see host_observer_take_removals() */
        HostKnown *known;
        HostCauses *causes;
        HostGrowth *growth;   /* borrowed */
        Observation *running; /* owned */
};

/* answer.c: joins the instances with the observer's last look. The caller frees the answer. */
MrTree *host_answer_make(Observation *o);
