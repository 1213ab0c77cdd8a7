#pragma once

/* An application connects to a listener of the Kafka "c", logs in, and writes or reads a topic. In
 * a real cluster every broker leads some partition, so every broker must serve it. */

#include "kafka.h"

typedef struct SimApplication {
        const char *bootstrap; /* "HOST:PORT,…" */
        const char *protocol;  /* "PLAINTEXT", "SSL", "SASL_PLAINTEXT" or "SASL_SSL" */
        /* Its name for SCRAM, or the subject of its certificate, such as "CN=ann". May be NULL. */
        const char *user;
        const char *password; /* for SCRAM */
        const char *topic;
        bool reads;    /* otherwise it writes, with acks=all */
        int64_t bytes; /* of a message that it writes */
} SimApplication;

/* Why a broker refuses a new connection or its request, or NULL. The caller frees the text. */
char *sim_application_refusal(const Sim *sim, const SimApplication *application);
/* A broker that serves it at the listener with this port in the spec, or NULL. The application
 * needs no bootstrap address for that. */
const SimProcess *sim_application_entry(const Sim *sim, const SimApplication *application,
                                        int port);

/* users.c. At its next start, the KRaft node loses all passwords that exist by then. Kafka's
 * ScramDelta does that when it replays the deletion of another user. The start after that has them
 * again, unless `is_in_snapshot`. In that case the node's controller lacks them too. */
void sim_kafka_lose_passwords(Sim *sim, const char *node, bool is_in_snapshot);
