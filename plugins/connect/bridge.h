#pragma once

/* KafkaBridge: Strimzi's HTTP bridge to a Kafka cluster. */

#include "client.h"

#define BRIDGE_MANAGEMENT_PORT 8081

typedef struct BridgeCors {
        MrStrings origins, methods;
} BridgeCors;

typedef struct BridgeTls {
        KeyPairSecret *key_pair;
        MrPairs config;
} BridgeTls;

typedef struct BridgeHttp {
        int64_t port;
        BridgeTls *tls;
        BridgeCors *cors;
} BridgeHttp;

/* The admin client, the consumers or the producer. */
typedef struct BridgeClient {
        int is_enabled;
        int64_t timeout_sec;
        MrPairs config;
} BridgeClient;

typedef struct BridgeSpec {
        WorkersSpec workers;
        Client client; /* its config holds options of the bridge itself */
        BridgeHttp *http;
        BridgeClient *admin, *consumer, *producer;
        int has_metrics;
} BridgeSpec;

extern const MrKind bridge_kind;
int bridge_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err);
