#pragma once

/* Encodes actions as a batch for millrace-hostd (daemon/host/README.md), and decodes its reply to
 * Observe. Pure. */

#include "node-fact.h"
#include "platform.h"

/* The newest and oldest supported protocol versions. During a package upgrade, one of the two
 * programs may still be the old version. */
#define PROTOCOL 7
#define PROTOCOL_OLDEST 1
/* The first one in which a removal sets data aside. */
#define PROTOCOL_ASIDE 4
#define PROTOCOL_FINAL_STOP 5
/* The first one in which a node can leave a disk that does not answer. */
#define PROTOCOL_ABANDON 6
#define PROTOCOL_BOOT 6
#define PROTOCOL_SAFE_DEFAULTS 7

/* `protocol` is the negotiated version. */
MrTree *batch_of_actions(const MrAction *actions, size_t n, int64_t protocol);
/* Negotiates the version from a reply to Observe. Returns -EAGAIN if there is no common one. */
int protocol_agree(const MrTree *observed, int64_t *ret, MrError *err) _must_check_;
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
