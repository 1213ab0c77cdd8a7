#pragma once

#include "api/access/access.h"
#include "api/access/grants.h"
#include "api/http/tls.h"

/* The TLS listener, and what only it needs. */
struct Remote {
        Grants *grants;
        Redactor *redactor;
        HttpTls *tls;
        char *url;
        uint64_t refusals_minute;
        unsigned n_refusals; /* in that minute */
};

void audit_refusal(Remote *remote, const char *address, const char *reason);
