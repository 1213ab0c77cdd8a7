#pragma once

/* A frozen process ends nothing that a platform could report, and a view of all partitions is too
 * costly to repeat often. So every few seconds each broker is asked which brokers it lists, and one
 * of them for the quorum. The result is a tree:
 *
 *      listed: {ID: null}        by all brokers that answered, or else as before
 *      answers: {ID: BOOL}       for each listed broker
 *      out_of_reach: {ID: null}  silent for longer than a session, and still listed
 *      slow: {ID: null}          see response-times.h
 *      quorum_fails: true        a broker answers, but gets no answer from the controllers */

#include "look.h"

#define PING_VIEW "ping"

typedef struct Ping Ping;

/* `means` is borrowed. `changed` is called when a result differs from the one before. */
Ping *ping_new(const LookMeans *means, void (*changed)(void *userdata), void *userdata);
Ping *ping_free(Ping *ping); /* takes and returns NULL */
/* It runs for as long as the cluster has a client of Kafka. Call this when one may be new. */
void ping_wake(Ping *ping);
MrTree *ping_result(const Ping *ping); /* borrowed; NULL: there is none */
/* {ID: milliseconds}, in which each broker has usually answered. The caller frees it. */
MrTree *ping_response_times(const Ping *ping);
/* Adds them to the brokers of exporter_traffic(). */
void ping_add_response_times(const Ping *ping, MrTree *report);
