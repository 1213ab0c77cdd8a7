#pragma once

/* The host of an endpoint that clients cannot reach now. Certificates have it, so that they are not
 * issued again when it works. Nothing else shows or uses it. */

#include "manifest.h"

#define MR_RESERVED_PORT (-1)
/* A host that is reserved for an endpoint's name with this suffix goes into certificates beside the
 * endpoint's own. So both work while the host changes. */
#define MR_SECOND_HOST "/second"
/* In place of an endpoint: the address that a node gets with its move. Its certificate is prepared.
 */
#define MR_NEXT_ADDRESS "/next"

/* A NULL `host` says that the endpoint may have one that cannot be read. Certificates then wait. */
static inline void mr_manifests_reserve_host(MrManifests *manifests, const char *node,
                                             const char *endpoint, const char *host) {
        mr_manifests_add_address(manifests, (MrAddress){.node = node,
                                                        .endpoint = endpoint,
                                                        .host = host,
                                                        .port = MR_RESERVED_PORT});
}
