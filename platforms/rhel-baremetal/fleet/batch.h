#pragma once

/* Encodes actions as a batch for millrace-hostd (daemon/host/README.md), and decodes its reply to
 * Observe. Pure. */

#include "node-fact.h"
#include "platform.h"

/* The version of hostd's protocol. An older host is observed, but gets no batch. */
#define PROTOCOL 7

MrTree *batch_of_actions(const MrAction *actions, size_t n);
/* Whether a reply to Observe is from an older hostd. `observed` may be NULL. */
bool protocol_is_older(const MrTree *observed);
/* Fails for a reply of a newer hostd, and of an older one on the daemon's own machine. */
int protocol_check(const MrTree *observed, bool is_local, MrError *err) _must_check_;
/* Fails if the reply lacks a section. */
int answer_check(const MrTree *observed, MrError *err) _must_check_;
/* Converts all of a reply but its nodes. */
int answer_objects(const MrTree *observed, MrObservation *ret, MrError *err) _must_check_;
/* Converts one node of a reply, and returns its "NS/NODE". NULL beyond the last. */
const char *answer_node(MrArena *arena, const MrTree *observed, size_t i, MrObservedNode *ret);
/* Adds what MrObservedNode has no member for to the map of that node, and returns the map. */
MrTree *answer_node_extras(const MrTree *observed, size_t i, MrTree *node);
/* Both, for a single host. `observed` is consumed. */
int observation_of_host(MrTree *take_observed, MrObservation *ret, MrError *err) _must_check_;
