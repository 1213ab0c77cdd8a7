#pragma once

/* An operand may need a restart that changes nothing in the node's files. It follows the rules of
 * every restart. The operand asks in each pass, until it sees another process. */

#include "fact-keys.h"
#include "facts.h"
#include "part.h"

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_restart(MrParts *parts, const char *node, const char *reason);
/* NULL: none is asked for. `parts` may be NULL. */
const char *mr_parts_restart_reason(const MrParts *parts, const char *node);

/* Two values of `reason` in the health of a node that serves in part, and does not become ready by
 * itself. Data may move before a restart that waits, because that can be the cure. */
#define MR_HEALTH_DAMAGED "Damaged"   /* its last start may be the cause, so a roll stops */
#define MR_HEALTH_IMPAIRED "Impaired" /* it is not, so other nodes do not wait for it */
/* It would be ready, but still runs with the former address of its machine. */
#define MR_HEALTH_READDRESSED "Readdressed"
/* Other nodes do not catch up with it, so it may be the cause. Its data outlasts a stop. */
#define MR_HEALTH_UNFOLLOWED "Unfollowed"

/* Three values for a node that is only slow. Its restart is no repair. */
#define MR_HEALTH_CATCHING_UP "CatchingUp" /* since its start, so a roll waits for it */
#define MR_HEALTH_RESUMING "Resuming"      /* it takes its work back; only repairs do not wait */
#define MR_HEALTH_LAGGING "Lagging"        /* it fell behind later; others do not wait for it */

/* mr_facts_remembered() has this key while the views are older than the last step, or than the pass
 * that first saw a new process. */
#define MR_OLD_VIEWS_FACT "old-views"

/* The core stops a whole cluster on request, if the status of its kind has the field stopPhase.
 * This is 0 while it stops, 1 while it is stopped, and otherwise MR_STAGE_END of work.h. */
size_t mr_stop_stage(const MrResource *resource);
/* The resource raises no alerts while the one with this key is stopped. The key is borrowed. */
void mr_parts_rely_on(MrParts *parts, const char *key);
/* A platform with MR_FINAL_STOP gets those stops with a manifest of this kind. They should begin
 * together, and last over a reboot. */
#define MR_LASTING_STOP "lasting_stop"
/* Or of this kind, for a node with MR_SILENT_DISK_KEY that moves or is drained. The platform kills
 * the process, and then reports the node as stopped although the kernel may keep that process. */
#define MR_KILLING_STOP "killing_stop"
