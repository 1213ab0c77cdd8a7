#pragma once

/* Slows repeated steps: repairs of an object that another client keeps changing, steps that keep
 * undoing each other, and starts that fail or have no effect. It owns the recent history of each
 * subject.
 *
 * It only delays a step, by four minutes at most. */

#include "engine/events/events.h"

/* A step has succeeded. */
void limiter_note(Tracked *tracked, const Step *step);
/* Holds the steps that come too soon, and arranges the pass in which they may run. */
void limiter_guard(Emitter *emitter, Tracked *tracked, Plan *plan);
void limiter_forget(Tracked *tracked);
