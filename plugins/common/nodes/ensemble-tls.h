#pragma once

/* How far an adopted ensemble is on its way to TLS, or back. Members of neighbouring stages can
 * talk to each other, so each stage is one roll. The nodes' settings are the only record. */

#include "facts.h"

#define ZOOKEEPER_CLIENTS "tcp-clients"
#define ZOOKEEPER_PLAIN "tcp-plain-clients"
#define ZOOKEEPER_CLIENT_TLS "zookeeper.ssl.client.enable"

typedef enum EnsembleStage {
        ENSEMBLE_PLAIN,
        ENSEMBLE_ACCEPTS_TLS, /* from members, and from clients on a second port */
        ENSEMBLE_SENDS_TLS,   /* the brokers change ports in this stage */
        ENSEMBLE_ONLY_TLS,    /* like every ensemble that millrace has made */
} EnsembleStage;

typedef struct EnsembleTls {
        EnsembleStage stage;          /* that the members should have now */
        bool for_probes, for_brokers; /* they use the TLS port */
        bool is_changing;
} EnsembleTls;

EnsembleTls ensemble_tls(const MrResource *resource, const MrFacts *facts, MrArena *arena);
