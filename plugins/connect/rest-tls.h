#pragma once

/* Mutual TLS for the REST API. It keeps its port, so services and firewalls do not change.
 *
 * A worker forwards requests to the URL that another advertises, with the key and the trust of its
 * own listener. So a worker serves TLS only when all others have these stores, and it keeps them
 * while any other serves TLS. Each pass derives that from what the workers run with. */

#include "workers/workers.h"

#define REST_TLS_ANNOTATION "millrace.io/rest-mtls"

typedef struct RestTls {
        const Workers *workers;
        bool is_asked;
        /* How many workers run without stores, and how many serve TLS. */
        size_t n_without_stores, n_serving;
} RestTls;

/* Fails if the annotation has a typo, which must neither open the API nor leave it open. */
int rest_tls_check(const MrResource *resource, MrError *err) _must_check_;
RestTls rest_tls_of(const Workers *workers);
/* Adds the CA and the certificates, if the resource has ever asked for them. */
void rest_tls_add_secrets(const RestTls *tls);
/* Sets a worker's listener. Its stores go into `space`, which is the worker's own. */
void rest_tls_configure(const RestTls *tls, const char *node, MrPairs *options, Workspace *space);
/* Whether the worker serves TLS now, or will at its first start. */
bool rest_tls_is_served(const RestTls *tls, const char *node);
/* Once all workers serve TLS, lets any account of their hosts connect. They must be in the parts.
 */
void rest_tls_admit_holders(const RestTls *tls);
/* Gives the probe its certificate, and warns of a worker that is still open. */
void rest_tls_look(const RestTls *tls, MrProbe *probe);
