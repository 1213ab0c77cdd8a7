#pragma once

/* One connection to one millrace-hostd: over this machine's system bus, or over ssh.
 *
 * A link connects on demand and never calls back before the call returns. It does not retry. A
 * callback may free the link. */

#include <errno.h>

#include "platform.h"

typedef struct Link Link;

typedef struct LinkTarget {
        const char *name, *address, *host_key, *machine_id;
        int64_t port; /* 0 or less: 22 */
} LinkTarget;

/* This process, as it asks for hosts. All links borrow the same one. */
typedef struct Contender {
        char token[33], name[201];
        int64_t started;
        bool yields;      /* it frees each host that it asks */
        bool is_restored; /* it claims no host, and only asks who holds it */
        MrWarned warned;  /* called when another daemon asks for a host; may be NULL */
        void *userdata;
        uint64_t warn_usec; /* not before this */
} Contender;

/* Follows the name of a restored process, so that the holder does not take it for a clone. */
#define RESTORED_SUFFIX " (restored from a backup)"
#define LINK_NOT_HELD (-EUSERS)
#define CLONE_ADVICE                                                                               \
        "either machine may be the clone, so find it by its new address, and shut that one down"

/* hostd signalled a change, or the link came up or went down. A failed attempt to connect is not a
 * change. */
typedef void (*LinkChanged)(void *userdata);
/* `take_observed` is hostd's parsed answer, or NULL after a failure. `r` is -EOWNERDEAD if a daemon
 * with a newer term manages the host. It is LINK_NOT_HELD if this process yields or is restored, or
 * another holds the host. `take_observed` is then the answer to Hold, if there is one. */
typedef void (*LinkObserved)(void *userdata, int r, const MrError *err, MrTree *take_observed);

/* `target` NULL: this machine's system bus, or the "bus" of `config`. `config` is the platform's
 * section and may be NULL. Copies what it needs, except `self`. */
Link *link_new(sd_event *event, const MrTree *config, Contender *self, const LinkTarget *target,
               LinkChanged changed, void *userdata);
/* Never blocks and calls no callback. */
Link *link_free(Link *link);

/* One observation and one batch may be under way at a time. */
int link_observe(Link *link, LinkObserved done, void *userdata, MrError *err) _must_check_;
/* Over ssh this fails until an observation on the same connection has shown the machine id. */
int link_apply(Link *link, const MrAction *actions, size_t n, MrApplied done, void *userdata,
               MrError *err) _must_check_;
/* Queues a batch on the host, and ignores its result. It does not count as under way. */
void link_send_ahead(Link *link, const MrAction *actions, size_t n);
/* Asks the bus of the machine for a sign of life, so a busy hostd does not delay it. `done` is
 * called only if one arrives. A new ping cancels the last one. */
void link_ping(Link *link, LinkChanged done, void *userdata);
/* Calls hostd's Logs, or Show for a request with "file", under the same condition. Unlike other
 * callbacks, `done` is called when the link is freed too, so it must not use the link. */
int link_logs(Link *link, const MrTree *request, MrAnswered done, void *userdata,
              MrError *err) _must_check_;
/* Calls hostd's Inspect in the same way. */
int link_inspect(Link *link, MrAnswered done, void *userdata, MrError *err) _must_check_;
/* Calls hostd's Sign in the same way. */
int link_sign(Link *link, const MrTree *request, MrAnswered done, void *userdata,
              MrError *err) _must_check_;
/* Calls hostd's StoreCopy in the same way, or Advance for a part with only a serial. */
int link_store_copy(Link *link, const MrTree *part, MrAnswered done, void *userdata,
                    MrError *err) _must_check_;
