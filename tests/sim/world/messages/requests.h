#pragma once

/* The Kubernetes platform's client, without a network. A request waits until it is served. */

#include "sdk/tree.h"

typedef struct Client SimRequests;

/* Returns the status, and the object or a Status with a message. `content` may be NULL. */
typedef unsigned (*SimServe)(const char *method, const char *path, const MrTree *content,
                             MrTree **ret);

SimRequests *sim_requests_new(void);
bool sim_requests_wait(const SimRequests *requests);
/* Answers the oldest request. False: there was none. */
bool sim_requests_serve(SimRequests *requests, SimServe serve);
