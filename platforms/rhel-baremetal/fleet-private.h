#pragma once

/* Declarations shared by fleet*.c. */

#include "fleet.h"
#include "link.h"
#include "machines.h"

/* One machine and the link to it. */
typedef struct Member {
        Fleet *fleet;
        char *name;
        MrTree *document; /* its Host; may be NULL */
        bool is_local;
        Link *link;     /* NULL if its Host is refused; `offline` says why */
        MrTree *answer; /* these four as in Machine */
        char *offline;
        int64_t offline_since, clock_sec;
        bool is_asked;   /* a call is under way */
        bool is_awaited; /* the current observation waits for that call */
        uint64_t asked_usec, latency_usec, retry_usec;
        unsigned failures;
} Member;

struct Fleet {
        sd_event *event;
        MrTree *config;
        MrChanged changed;
        void *userdata;
        Member **members;
        size_t n;
        /* The pending observation. */
        sd_event_source *deadline, *retry;
        MrObserved observed;
        void *observed_userdata;
        /* The running batch. */
        const MrAction *actions;
        size_t n_actions, n_done, n_sent;
        MrApplied applied;
        void *applied_userdata;
};

/* NULL `name`: the daemon's own machine. Returns NULL if there is no such member. */
Member *fleet_member(const Fleet *fleet, const char *name);
/* Whether there is no Host. */
bool fleet_is_single(const Fleet *fleet);
/* Returns whether the reason is new. */
bool member_set_offline(Member *member, const char *why);
