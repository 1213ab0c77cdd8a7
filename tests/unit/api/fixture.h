#pragma once

/* The local API on a store in memory, and requests made by hand; `state` is cmocka's. */

#include "api/api.h"

typedef struct ApiFixture {
        Store *store;
        Api *api;
        HttpResponse response;
        MrTree *answer; /* the body of the last response */
        int restarts, renewals, losing_renewals, discards;
        bool is_sick;
} ApiFixture;

/* They take the fixture, refuse "spec.bad", warn of "spec.odd" and "spec.typo", and know no node
 * "nobody". */
extern const ApiOps api_fixture_ops;

int api_fixture_begin(void **state);
int api_fixture_end(void **state);
#define API_TEST(function)                                                                         \
        cmocka_unit_test_setup_teardown(function, api_fixture_begin, api_fixture_end)

/* Return the status; `body` may be NULL. */
unsigned ask_as(ApiFixture *fixture, bool is_local, const char *method, const char *target,
                const char *type, const char *body);
unsigned ask(ApiFixture *fixture, const char *method, const char *target, const char *body);
/* The text at a path of the last answer; "(none)": there is none. */
const char *answer(ApiFixture *fixture, const char *path);

#define KAFKAS "/apis/kafka.strimzi.io/v1beta2/namespaces/default/kafkas"
#define KAFKA                                                                                      \
        "{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: a, labels: {x: "     \
        "w}}, spec: {size: 1}}"
