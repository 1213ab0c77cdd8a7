#pragma once

/* Kafka's serious security advisories, and which of them concern a resource. */

#include "part.h"
#include "version.h"

/* The parts of a spec that expose a release's flaws. */
typedef enum Exposure {
        EXPOSES_BROKER = 1U << 0,
        EXPOSES_ACLS = 1U << 1,      /* an authorizer; without one, each client may do anything */
        EXPOSES_VALIDATOR = 1U << 2, /* a listener with Kafka's default validator of tokens */
        EXPOSES_NO_KEYS = 1U << 3,   /* that validator without a source of keys */
        EXPOSES_CONNECT = 1U << 4,   /* Connect's REST API, which MirrorMaker 2 has too */
        EXPOSES_PRODUCER = 1U << 5,
} Exposure;

typedef struct Exposed {
        const KafkaVersion *version;
        const char *field; /* that sets the version */
        unsigned exposures;
        bool with_zookeeper;
} Exposed;

/* The id of the first advisory that these exposures open in the release, or NULL. */
const char *advisories_find(const KafkaVersion *version, unsigned exposures);
/* Whether the release has a fix that takes effect only with this option. */
bool advisories_need_option(const KafkaVersion *version, const char *option);
/* Gives one warning, with all such advisories and the nearest release that has none of them. */
void advisories_warn(const Exposed *exposed, MrParts *parts);
