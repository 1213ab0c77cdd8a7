#pragma once

/* millrace-sign gets one certificate from an issuer's command, by the protocol of certmonger's
 * helpers (its doc/helpers.txt). It trusts neither the request nor the command's output. */

#include <openssl/x509.h>

#include "host/common/issuers.h"

#define SIGN_DIRECTORY "/var/lib/millrace-sign"
#define SIGN_OUTPUT_MAX ((size_t) 64 * 1024)
#define SIGN_SEE_LOG "; see 'journalctl -t millrace-sign' on the daemon's host"

/* Runs the request in `text`, and returns the answer of Sign. A failure is an answer, too. */
MrTree *sign_run(const char *root, const HostConfig *config, const char *text);
/* The answer for a failure of our own. */
MrTree *sign_failure(const MrError *err);

/* csr.c: accepts only a request for an ordinary TLS certificate. Sets the variables that describe
 * it in the map `variables`. The caller frees the key. */
int sign_csr_read(const HostSignRequest *request, MrTree *variables, EVP_PKEY **ret_key,
                  MrError *err) _must_check_;

/* command.c: returns the exit status. Fails if the command is killed, or takes too long or prints
 * too much. */
int sign_command_run(const HostIssuer *issuer, const MrTree *variables, MrBuf *output,
                     MrError *err) _must_check_;

/* outcome.c: the answer for an exit status and its output. `cookie` gets the command's own. */
MrTree *sign_outcome(const HostIssuer *issuer, int status, const MrBuf *output, const EVP_PKEY *key,
                     MrBuf *cookie);

/* certificates.c: appends the certificate of `key` and its issuers as PEM. The output may be PEM,
 * DER or JSON, with certificates or PKCS#7. Returns false if it has no such certificate. */
bool sign_certificates_read(const MrBuf *output, const EVP_PKEY *key, MrBuf *pem);

/* cookie.c: a command trusts its cookie; that of cepces names a server. The daemon keeps cookies,
 * so they carry a MAC over the issuer and the request. */
int sign_cookie_seal(const char *root, const HostSignRequest *request, const char *cookie,
                     MrBuf *sealed, MrError *err) _must_check_;
/* Returns false unless the request has a cookie that was sealed for it. */
bool sign_cookie_open(const char *root, const HostSignRequest *request, MrBuf *cookie);
