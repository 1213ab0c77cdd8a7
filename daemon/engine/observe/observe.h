#pragma once

/* The observer owns the open platform and its last complete observation.
 *
 * Observations are numbered from 1, and at most one runs at a time. One that fails leaves the last
 * one in place. Only the replica that leads gets an observation, so nothing acts while
 * observer_seen() is 0. */

#include "claim-fact.h"
#include "engine/args.h"
#include "environment.h"
#include "io/clocks.h"
#include "node-fact.h"

typedef struct Observer Observer;

/* An observation has ended. If it failed, observer_error() says why. */
typedef void (*Observed)(void *userdata, bool is_first);

Observer *observer_new(const EngineArgs *args, Observed observed);
/* Opens the platform. `observed` gets the userdata of these callbacks. */
int observer_open(Observer *observer, MrPlatformArgs callbacks, MrError *err) _must_check_;
/* No callback of the platform follows. */
void observer_close(Observer *observer);
void observer_free(Observer *observer);
/* The delay after so many failures in a row. */
uint64_t backoff_usec(unsigned failures);
/* The platform reported a change: the leader may be another, and a retry is worth it. */
void observer_changed(Observer *observer);
void observer_begin(Observer *observer);
/* The next observation reuses no earlier answer of a machine. */
void observer_refresh(Observer *observer);
/* Asks for an observation that no resource waits for. The wish lasts until one has succeeded. */
void observer_want(Observer *observer);
bool observer_is_wanted(const Observer *observer);
void observer_retry_now(Observer *observer);
/* The earliest retry of a failed observation; 0: any time. */
uint64_t observer_retry_usec(const Observer *observer);
bool observer_is_busy(const Observer *observer);
/* The numbers of the last observation that began, and of the last complete one. */
uint64_t observer_begun(const Observer *observer);
uint64_t observer_seen(const Observer *observer);
/* When the last complete observation began. */
uint64_t observer_since_usec(const Observer *observer);
/* Whether the platform has the latest status of the resource, or stores none. An action that relies
 * on a status waits for this, because the next daemon may know only what the platform has. */
bool observer_has_status(const Observer *observer, const MrResource *resource);
/* Whether that status also survives a power cut of this host. */
bool observer_has_saved(const Observer *observer, const MrResource *resource);
/* The same for one record of the status. `*saved` keeps the last value that was saved, so that the
 * writes of other fields delay no step. The caller frees it. */
bool observer_has_saved_record(const Observer *observer, const MrResource *resource,
                               const char *key, MrTree **saved);
MrPlatform *observer_platform(const Observer *observer);
const MrObservation *observer_last(const Observer *observer);
/* Never NULL. It is decoded once for each observation. */
const MrEnvironment *observer_environment(const Observer *observer);
/* The platform's clocks. The pointer stays valid as long as the observer. */
const Clocks *observer_clocks(const Observer *observer);
MrMachine observer_machine(const Observer *observer, const char *name);
/* Map: name → facts of the machine. NULL on a platform without Hosts. */
MrTree *observer_machines(const Observer *observer);
/* The last observation of a node. `key` is "NS/NODE". */
MrObservedNode observer_node_by_key(const Observer *observer, const char *key);
MrObservedNode observer_node(const Observer *observer, const char *ns, const char *node);
/* Decodes nothing, so a pass may ask it about all clusters. */
bool observer_has_node(const Observer *observer, const char *ns, const char *node);
/* The last observation of a claim. */
MrClaimFact observer_claim(const Observer *observer, const char *ns, const char *claim);
/* Iterates over the claims with data of this resource. Start with *cursor 0. */
bool observer_next_claim(const Observer *observer, const char *owner, size_t *cursor,
                         MrClaimFact *ret);
/* Why the last observation failed, or NULL. */
const char *observer_error(const Observer *observer);
/* Whether it failed with -EOWNERDEAD: another daemon manages the platform. */
bool observer_is_deposed(const Observer *observer);
/* Why no current observation exists, or NULL. */
const char *observer_trouble(const Observer *observer);
/* The leader that this replica stands by for, or NULL. */
const char *observer_waits_for(const Observer *observer);
/* Whether the namespace's state is still to be recovered from the platform. */
bool observer_is_recovering(const Observer *observer, const char *ns);
/* Ends recovery in the observed namespaces. From then on the store is authoritative there. */
void observer_end_recovery(Observer *observer);
