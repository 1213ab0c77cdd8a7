#pragma once

/* A cluster of three brokers, all of them at one socket, and a client of it, for tests; `state` is
 * cmocka's. */

#include "fake-broker.h"
#include "kafka/client/client.h"

typedef struct KafkaWorld {
        sd_event *event;
        FakeBroker *broker;
        KafkaClient *client;
        int minimum_error, topic_error, quorum_error, quota_error, alter_error;
        const char *refuses; /* only changes with this text in them fail; NULL: all do */
        const char *message; /* the reason; NULL: "no" */
        bool is_empty, is_silent;
        const char *reassignments; /* the answer as YAML; NULL: there are none */
        MrTree *view;
        MrTree *last; /* the last request of a kind that changes something */
        bool is_done;
        char *error;
} KafkaWorld;

int kafka_fixture_begin(void **state);
int kafka_fixture_end(void **state);
/* Runs the loop until a callback of the test sets is_done. */
void run(KafkaWorld *world);
/* Leaves what it sees in world->view. */
void look_with(KafkaWorld *world, unsigned questions);

/* The tree of a JSON text. */
MrTree *json(const char *text);
/* Fails the test unless the tree, as JSON, is this text. */
void expect_text(const MrTree *tree, const char *wanted);
/* The same two for YAML, which needs fewer quotes. */
MrTree *flow(const char *text);
void expect_flow(const MrTree *tree, const char *wanted);
