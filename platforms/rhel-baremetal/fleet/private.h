#pragma once

/* Declarations shared by fleet*.c. */

#include "fleet.h"
#include "machines.h"
#include "rhel-baremetal/transport/link.h"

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
        uint64_t answered_usec;
        char *outranked;  /* its refusal, if it last followed a newer term; may be NULL */
        MrTree *other;    /* the answer to Hold, if that ended its last call; may be empty */
        bool is_reached;  /* its hostd answered that call */
        bool is_refused;  /* its last failure does not end by itself, as with a wrong key */
        bool is_asked;    /* a call is under way */
        bool is_awaited;  /* the current observation waits for that call */
        bool is_applying; /* a batch is under way, even one that the fleet has given up */
        bool is_late;     /* the last observation ended without its answer */
        bool is_changed;  /* it got a batch after its last answer */
        bool is_stale;    /* it may have changed since it was last asked */
        bool is_cached;   /* the current observation reuses its last answer */
        uint64_t asked_usec, latency_usec, retry_usec;
        unsigned failures;
} Member;

#define SEC UINT64_C(1000000)

struct Fleet {
        sd_event *event;
        MrTree *config;
        MrChanged changed;
        void *userdata;
        Member **members;
        size_t n;
        /* See contest.c. */
        Contender self;
        char *rival;         /* the name of a living process that a host admits; NULL: none */
        uint64_t quiet_usec; /* this process yields until then */
        uint64_t started_usec;
        char *predecessor;    /* see restored.c; NULL: none was seen to live */
        bool has_observed;    /* the first observation has ended */
        bool has_seen_others; /* another machine has answered since the start */
        /* The pending observation. */
        sd_event_source *deadline, *retry;
        MrObserved observed;
        void *observed_userdata;
        /* After a late answer, one observation waits for all. Otherwise members could take turns at
         * being late, and a resource on all of them would never be planned. */
        bool needs_patience, is_patient;
        size_t polled; /* the first member that the next observation polls */
                       /* The running batch. */
        const MrAction *actions;
        size_t n_actions, n_done, n_sent;
        MrApplied applied;
        void *applied_userdata;
        Member *target;         /* has its present part; NULL: none */
        sd_event_source *watch; /* pings the target */
        uint64_t silent_usec;   /* since the ping that is not answered yet; 0: there is none */
};

/* NULL `name`: the daemon's own machine. Returns NULL if there is no such member. */
Member *fleet_member(const Fleet *fleet, const char *name);
/* Whether there is no Host. */
bool fleet_is_single(const Fleet *fleet);
/* Returns whether the reason is new. */
bool member_set_offline(Member *member, const char *why);
/* How long a member may take to answer. */
uint64_t member_patience_usec(const Member *member);
/* Replaces the timer in `source`. */
int fleet_set_timer(Fleet *fleet, sd_event_source **source, uint64_t usec,
                    sd_event_time_handler_t handler);
uint64_t fleet_now_usec(void);
/* Sets the timer for the next member that can be asked again, or has been late for too long. */
void fleet_schedule_retry(Fleet *fleet);

void contest_begin(Fleet *fleet, const MrPlatformArgs *args);
/* Call it with the result of each link_observe(). */
void contest_note(Member *member, int r, const MrTree *answer);
/* Whether the first observation should wait, because it is not known yet who may act. */
bool contest_is_open(const Fleet *fleet);
/* Fails if this process must not act, with -EOWNERDEAD if another is known to. */
int contest_check(const Fleet *fleet, MrError *err) _must_check_;
/* Sets the message, and returns -EOWNERDEAD. */
#define contest_fail_deposed(err, ...)                                                             \
        ((void) mr_fail(err, MR_TRANSIENT, NULL, __VA_ARGS__), -EOWNERDEAD)

/* The hosts must be free for so long. A restart of the rival or of hostd then changes nothing, and
 * the rival's retry reaches a host that has returned. */
#define QUIET_USEC (10 * SEC)

void restored_begin(Fleet *fleet);
/* As contest_note(), while `is_restored`. `living` names a holder that has answered, or is NULL. */
void restored_note(Member *member, const char *living);
bool restored_may_end(const Fleet *fleet);
/* The next observation claims the hosts, and waits for them. */
void restored_end(Fleet *fleet);
/* Says why a process that `is_restored` does not act. */
int restored_fail(const Fleet *fleet, MrError *err) _must_check_;
