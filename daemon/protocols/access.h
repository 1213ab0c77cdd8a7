#pragma once

/* How to reach a running system, as data; see MrProtocolArgs. */

#include "look.h"

/* Has no secret: each credential is a map {secret, key}. The caller frees it. */
MrTree *access_describe(const MrProbe *probe, const MrManifests *wanted);
/* NULL with an error while a secret or every address is missing. */
MrTree *access_of_probe(const MrProbe *probe, const MrManifests *wanted, const MrFacts *facts,
                        MrError *err);
/* `*ret` stays NULL for a system without TLS. */
int access_open_tls(const LookMeans *means, const MrTree *access, TlsClient **ret, MrError *err);
