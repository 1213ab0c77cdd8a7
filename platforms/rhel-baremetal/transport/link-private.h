#pragma once

/* Shared by link.c, which makes the calls, and link-bus.c, which keeps the connection. */

#include "link-reply.h"
#include "link.h"
#include "ssh.h"

struct Link {
        unsigned n_refs; /* the owner's, and one for each running handler */
        sd_event *event;
        MrArena *arena;           /* has the texts below */
        const LinkTarget *target; /* NULL: the local bus */
        const char *bus_address;  /* NULL: the system bus */
        const char *brain_directory;
        Contender *self;
        LinkChanged changed;
        void *userdata;
        /* The connection. */
        sd_bus *bus; /* NULL while there is none */
        Ssh *ssh;
        bool has_answered; /* with an observation or an error */
        bool is_up;        /* the right machine has answered on it */
        bool is_held;      /* this hostd has admitted it, or cannot tell processes apart */
        bool has_yielded;  /* in its last Hold */
        char *inhibited;   /* the last Inhibit that this hostd got on it; NULL: none */
        /* The pending observation. */
        sd_bus_slot *observe_slot;
        LinkObserved observed;
        void *observed_userdata;
        /* The running batch. */
        sd_bus_slot *apply_slot;
        char *job;
        MrApplied applied;
        void *applied_userdata;
        /* The pending ping. */
        sd_bus_slot *ping_slot;
        LinkChanged pinged;
        void *pinged_userdata;
};

/* A handler that calls back more than once holds the link, because a callback may free it. */
Link *link_ref(Link *link);
Link *link_unref(Link *link);
DEFINE_CLEANUP(Link *, link_unref);

int link_connect(Link *link, MrError *err) _must_check_;
/* Connects to the local bus. Over ssh, fails unless the right machine has answered. */
int link_need(Link *link, MrError *err) _must_check_;
void link_disconnect(Link *link);

/* `body` is sent as JSON, and may be NULL. Without `slot` and `handler` no answer is asked for. */
int link_call(Link *link, sd_bus_slot **slot, const char *member, const MrTree *body,
              sd_bus_message_handler_t handler, MrError *err);
/* Calls Hold and returns 1. Returns 0 for a daemon without an identity, which shares no host. */
int link_hold(Link *link, sd_bus_slot **slot, sd_bus_message_handler_t handler, MrError *err);
/* Calls Hold for the `brain` that the host follows, which may be NULL, and takes nothing. */
int link_ask_holder(Link *link, const MrTree *brain, sd_bus_message_handler_t handler,
                    MrError *err);
/* Fails unless the reply admits this process. Free `*ret_other` in any case. */
int link_hold_read(Link *link, sd_bus_message *reply, MrTree **ret_other, MrError *err);
int link_on_contested(sd_bus_message *message, void *userdata, sd_bus_error *error);

void link_tell_changed(Link *link);
void link_finish_apply(Link *link, int r, const MrError *err, MrResults results);
/* Fails all that is under way. The caller holds the link. */
void link_fail_all(Link *link, int r, const MrError *err);
