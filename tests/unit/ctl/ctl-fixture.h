#pragma once

/* millctl against the local API, for tests that say what a user types: a child process serves it
 * with an empty store. Some names have a fate: "refused" is not admitted, "odd" with a warning,
 * "soon" becomes ready after four describes, and "stuck" is never gone. Describing a Kafka
 * "cramped" gives it the status of a migration without room, and describing a topic "gone" puts it
 * into the Kafka c. Describing "c-rebalance" makes its proposal pending. `state` is cmocka's.
 *
 * The test's file "on-VALUE" has the descriptions of a Kafka whose millrace.io/procedure has that
 * value, or "none". Each is given once and its status stored, but the last one stays. The files
 * "plan", "preview" and "review" replace those answers, but not the plan of "mild". The file
 * "proposal" is the status of each new KafkaRebalance. */

#include <sys/types.h>

#include "ctl/ctl.h"

typedef struct CtlFixture {
        char folder[32];
        char *socket;
        pid_t pid;
        int code; /* of the last run */
        char *out, *errors;
} CtlFixture;

int ctl_fixture_begin(void **state);
int ctl_fixture_end(void **state);

/* Types a line; "@" stands for the folder of the test. Returns the exit code. */
int type(CtlFixture *fixture, const char *line);
/* Writes a file into the folder of the test. */
void put(CtlFixture *fixture, const char *name, const char *text);
void assert_says(const char *text, const char *words);

/* The text of a KafkaUser; more of its spec may follow. */
#define USER(name)                                                                                 \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaUser\nmetadata:\n  name: " name          \
        "\n  labels:\n    strimzi.io/cluster: c\nspec:\n  authentication:\n    type: tls\n"
#define KAFKA(name)                                                                                \
        "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata:\n  name: " name              \
        "\nspec:\n  kafka: {version: 3.9.1, replicas: 1, storage: {type: ephemeral}, listeners: "  \
        "[{name: plain, port: 9092, type: internal, tls: false}]}\n"                               \
        "  zookeeper: {replicas: 1, storage: {type: ephemeral}}\n"
