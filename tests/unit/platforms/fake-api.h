#pragma once

/* An API server for tests: it listens on loopback, on the loop of the test, and answers over a real
 * socket what a script says. What is in no script is an empty list, a watch on which nothing
 * happens, or nowhere. */

#include <stdbool.h>
#include <systemd/sd-event.h>

#include "alloc.h"

typedef struct FakeApi FakeApi;

/* Answers one request, the first one that contains `request`: "PATCH /api/v1/…". */
typedef struct FakeAnswer {
        const char *request;
        const char
                *status;  /* with further headers, "429 No\r\nRetry-After: 1"; NULL: all is well */
        const char *body; /* NULL: none */
        bool repeats;     /* it answers every such request that has no other answer */
        bool stays;       /* a watch that does not end with that */
} FakeAnswer;

FakeApi *fake_api_new(sd_event *event);
FakeApi *fake_api_free(FakeApi *api);
DEFINE_CLEANUP(FakeApi *, fake_api_free);
/* "http://127.0.0.1:PORT" */
const char *fake_api_url(const FakeApi *api);
/* The texts are borrowed. */
void fake_api_answer(FakeApi *api, FakeAnswer answer);
/* How many requests have contained this so far; "": all. */
size_t fake_api_heard(const FakeApi *api, const char *text);
/* The last request that contained this, with its headers and its body; NULL: there was none. */
const char *fake_api_last(const FakeApi *api, const char *text);
/* Lets the loop run until so many have; fails the test when that takes too long. */
void fake_api_wait(FakeApi *api, const char *text, size_t n);
/* Ends all connections. */
void fake_api_cut(FakeApi *api);
