#pragma once

/* The probe module owns the connections to running systems and the results of probes, the views. It
 * knows no resources.
 *
 * Probing is asynchronous: the engine plans with the current views, requests new ones when needed,
 * and gets a callback. At most one probe of a system runs at a time. */

#include "model/facts.h"
#include "protocols/look.h"
#include "sdk/manifest.h"
#include "sdk/operand.h"

typedef struct Views Views;

/* `changed` is called when a look has ended, whatever it saw. What `means` points to outlives the
 * views. */
Views *views_new(const LookMeans *means, void (*changed)(void *userdata), void *userdata);
Views *views_free(Views *views);
DEFINE_CLEANUP(Views *, views_free);
/* The means with the clients of this system, for all others that talk to it. */
const LookMeans *views_means(const Views *views);

/* Starts probing unless that is under way. Addresses are copied from `wanted`, credentials from
 * `facts`. A probe that lacks either sees nothing. With `is_at_rest`, TLS endpoint results are
 * reused for ten minutes. */
void views_look(Views *views, const MrProbes *probes, const MrManifests *wanted,
                const MrFacts *facts, bool is_at_rest);
bool views_are_looking(const Views *views);
bool views_are_empty(const Views *views);
/* When the look began that the present views come from (monotonic usec); 0: there is none. */
uint64_t views_since(const Views *views);
/* How long the last probes took. */
uint64_t views_duration(const Views *views);
/* Whether something was altered since the last look, so that it has to be read back. */
bool views_are_outdated(const Views *views);
/* Whether a probe was added since the last look began. */
bool views_lack_any(const Views *views, const MrProbes *probes);
/* Drops all views and clients, for when no node runs. */
void views_clear(Views *views);
void views_add_facts(const Views *views, MrFacts *facts);

/* A write through this probe has ended, so the views are outdated. For a few seconds, new views of
 * the probe get `take_accepted` (may be NULL); see VIEW_ACCEPTED. */
void views_note_write(Views *views, const char *probe, MrTree *take_accepted);
/* Replaces VIEW_REFUSED in the next views of the probe. */
void views_note_refused(Views *views, const char *probe, MrTree *take_refused);
