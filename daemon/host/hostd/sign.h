#pragma once

/* The method Sign. hostd has no network, so it passes each request to a millrace-sign@.service of
 * its own, and that unit's answer to the caller. The socket bounds their number, and the unit its
 * time. */

#include "host/common/config.h"
#include "hostd.h"

typedef struct HostSignings {
        const HostdArgs *args;
        void (*ended)(void *userdata);
        void *userdata;
        struct HostSigning *first; /* NULL: none is under way */
} HostSignings;

/* Replies to `call` later, unless it fails. */
int host_signing_start(HostSignings *all, const HostConfig *config, sd_bus_message *call,
                       const char *text, MrError *err) _must_check_;
/* Drops those that are under way, without a reply. */
void host_signings_done(HostSignings *all);
