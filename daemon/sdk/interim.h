#pragma once

/* A key in the wanted body of an entity. Its value is the body to use instead, while any node of
 * the resource does not run with its current files. Such a node may start with older ones. */
#define MR_ENTITY_INTERIM "interim"
/* Another such key: the body names new files of the nodes, so the change waits for each running
 * node to restart with them. */
#define MR_ENTITY_NEEDS_FILES "needsFiles"
/* Another such key: the change only repairs what a fault has broken, so an adoption does not hold
 * it. */
#define MR_ENTITY_REPAIRS "repairs"
/* Another such key, for an entity of a probe: it is no failure if the system calls the change
 * invalid. Until a later write succeeds, the view has refused: {KIND: {NAME: {body, error}}}. The
 * operand must then drop the change or this key. */
#define MR_ENTITY_OPTIONAL "optional"
/* Another such key: the change is a remedy's, which may go back and forth. With the value true it
 * takes the remedy back, and neither a pause nor a review holds it. */
#define MR_ENTITY_ENDS_REMEDY "endsRemedy"
