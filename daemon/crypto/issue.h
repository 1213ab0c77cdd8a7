#pragma once

/* Issues a certificate and its related values in three steps. issue_new() copies the input on the
 * event loop. issue_work() generates keys and signs in a worker thread. The caller then reads the
 * result on the loop.
 *
 *      Issue *issue = issue_new(&question);
 *      worker_run(worker, (WorkerTask) {.work = issue_work, .done = issued, …});
 *      static void issued(void *data, void *userdata) { r = issue_result(data, &err); … }
 *
 * A CA yields two secrets: NAME with ca.key, and NAME-cert with ca.crt, ca.p12 and ca.password. A
 * stored ca.key is kept unless a new one is requested. Renewing a CA therefore changes only its
 * certificate, and the certificates it signed stay valid. When the key is replaced, the former
 * certificate stays trusted as ca-YYYY-MM-DDTHH-MM-SSZ.crt. The former key is kept too, so that it
 * can sign until all peers trust the new one.
 *
 * A leaf certificate yields one secret: PREFIX.key, PREFIX.crt (the certificate, then its CA),
 * PREFIX.pem (the key, then the same chain) and, if wanted, PREFIX.p12 with PREFIX.password, and
 * ca.crt. Its key is new unless `is_kept` is set. It is of the kind of the CA's key, with at most
 * 3072 bits. Stored passwords are kept, because clients have them in their configuration.
 *
 * With an issuer, the same three kinds of work have no CA key: a CA is copied, a request yields a
 * secret with a key and a CSR, and a leaf is assembled from that key and the answer. */

#include "crypto/certificate-check.h"
#include "crypto/key.h"
#include "crypto/secret.h"

#define ISSUE_SECRETS_MAX 2U /* a CA has a public secret and one for its key */

typedef struct Issue Issue;

/* Everything is copied. */
Issue *issue_new(const CertificateQuestion *question);
Issue *issue_free(Issue *issue); /* wipes; takes NULL, returns NULL */
DEFINE_CLEANUP(Issue *, issue_free);

/* issue_work() runs once, in any thread. issue_drop() frees the Issue. Both take a void pointer to
 * fit a WorkerTask. */
void issue_work(void *issue);
void issue_drop(void *issue);

/* Call after issue_work(). Returns 0, or a negative errno with the reason in `err`. MR_TRANSIENT
 * means that the CA does not exist yet. */
int issue_result(const Issue *issue, MrError *err) _must_check_;
size_t issue_secrets(const Issue *issue); /* 0 unless it succeeded */
/* Returns the i-th secret, borrowed. Store it as a whole. A CA's key comes before its
 * certificate. */
const Secret *issue_secret_at(const Issue *issue, size_t i);
