#pragma once

/* The issuers of hostd.yaml, and the requests that may use them. */

#include "config.h"

#define HOST_ISSUERS "issuers"
/* Stands in a principal for the common name of the request. */
#define HOST_ISSUER_CN "$CN"

typedef struct HostIssuer {
        const char *name;
        MrStrings command;
        const char *profile, *principal; /* may be NULL */
        const char *common_name;         /* "host" or NULL */
        MrStrings namespaces, names;     /* none: all */
        int64_t timeout_sec;
} HostIssuer;

extern const MrField host_issuer_fields[];
int host_issuer_rule(const void *object, MrError *err) _must_check_;
int host_issuers_check_unique(const HostConfig *config, MrError *err) _must_check_;

/* Adds what the daemon must know to make a request. `facts` has the names of the host. */
void host_issuers_observe(const HostConfig *config, MrTree *facts);
/* A copy of the problems without those of issuers. They hide no object, and only requests fail. */
MrTree *host_problems_of_nodes(const HostConfig *config);

#define HOST_SIGN_REQUEST_MAX ((size_t) 64 * 1024)

typedef struct HostSignRequest {
        const char *name, *ns, *csr;
        const char *cookie; /* may be NULL */
        int64_t duration_sec;
        const HostIssuer *issuer; /* borrowed from the configuration */
} HostSignRequest;

/* Reads the JSON of a call of Sign. Fails unless its namespace may use its issuer. */
int host_sign_request_read(const HostConfig *config, const char *text, MrArena *arena,
                           HostSignRequest *ret, MrError *err) _must_check_;
