#pragma once

/* Who calls, what they may do and see, and the log of it. */

#include "api/access/grants.h"
#include "api/access/redactor.h"
#include "api/http/tls.h"
#include "api/private.h"

/* The TLS listener, and what only it needs. */
struct Remote {
        Grants *grants;
        Redactor *redactor;
        HttpTls *tls;
        char *url;
        uint64_t refusals_minute;
        unsigned n_refusals; /* in that minute */
};

void remote_free(Remote *remote);

/* Sets the caller from the connection. */
void call_identify(Call *call);
/* Why the caller may not use the call's route, or NULL. The caller frees it. */
char *call_refusal(const Call *call);
/* For a handler that finds an object's place in the body. A NULL `kind` is an unknown one. */
bool caller_reaches(const Caller *caller, const MrKind *kind, const char *ns);
/* Runs the route's handler. For the role view it masks the answer, or withholds it. */
void call_run(Call *call);

/* Logs a finished call if it is a write. */
void audit_call(const Call *call);
void audit_refusal(Remote *remote, const char *address, const char *reason);

void api_handle_kubeconfigs(Call *call); /* {name, role, namespaces, seconds} */
void api_handle_access_review(Call *call);
void api_handle_subject_review(Call *call);
