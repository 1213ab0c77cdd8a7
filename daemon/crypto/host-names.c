#include "crypto/host-names.h"

#include <openssl/x509v3.h>
#include <string.h>

#include "crypto/pem.h"
#include "sdk/str.h"

#define NO_ADDRESS (-2)

/* As in Java and in clients that use OpenSSL, an address needs an IP entry, a wildcard stands for
 * one label, and the common name counts only without DNS entries. */
static bool is_accepted(X509 *certificate, const char *host) {
        int r = X509_check_ip_asc(certificate, host, 0);

        if (r == NO_ADDRESS)
                r = X509_check_host(certificate, host, strlen(host) - mr_ends_with(host, "."), 0,
                                    NULL);
        return r == 1;
}

MrPairs host_names_refused(MrArena *arena, const char *pem, const MrPairs *hosts) {
        _cleanup_(X509_freep) X509 *certificate = NULL;
        MrPairs refused = {};

        if (!pem || hosts->n == 0 || pem_read_certificate(pem, "it", &certificate, NULL) < 0)
                return refused;
        for (size_t i = 0; i < hosts->n; i++)
                if (!is_accepted(certificate, hosts->items[i].value))
                        mr_pairs_set(arena, &refused, hosts->items[i].key, hosts->items[i].value);
        return refused;
}
