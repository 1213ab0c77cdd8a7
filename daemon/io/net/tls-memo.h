#pragma once

/* A cache of TLS clients. Without it, a caller that polls brokers every minute would parse the same
 * certificates and key each time, which takes longer than the rest of the poll. */

#include "io/net/tls.h"

typedef struct TlsMemo TlsMemo;

/* Its clients go by these clocks, which are borrowed and may be NULL. */
TlsMemo *tls_memo_new(const struct Clocks *clocks);
TlsMemo *tls_memo_free(TlsMemo *memo); /* takes and returns NULL */
DEFINE_CLEANUP(TlsMemo *, tls_memo_free);

/* Like tls_client_new(). The caller owns the reference in *ret. `memo` may be NULL. */
int tls_memo_client(TlsMemo *memo, const TlsClientArgs *args, TlsClient **ret,
                    MrError *err) _must_check_;
