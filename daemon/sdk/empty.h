#pragma once

/* A node that starts without data that it had can make the others drop theirs. So its operand says
 * that it would, and adds waits of MR_GATE_EMPTY_START. Until they end, the core keeps the node
 * stopped, and changes neither its storage nor its files. */

#include "facts.h"
#include "part.h"

typedef struct MrEmptyStart {
        const char *node;
        bool needs_view; /* it starts only if a view from after the end of its process allows it */
} MrEmptyStart;

/* The strings are borrowed, and must live as long as the parts. */
void mr_parts_start_empty(MrParts *parts, MrEmptyStart start);
/* NULL: the node has all its data, or its operand does not care. `parts` may be NULL. */
const MrEmptyStart *mr_parts_empty_start(const MrParts *parts, const char *node);

/* The `reason` in the health of a stopped node whose data the others turn out to need. If it was
 * stopped to be emptied, it starts again at once. */
#define MR_HEALTH_NEEDED "Needed"

/* A user's request to start a node empty: the value of an MR_RECORD_RENEW. */
typedef struct MrRenewRecord {
        const char *reason;
        bool may_lose_data; /* the user also gives up what the other replicas lack */
} MrRenewRecord;

/* NULL text reads as a zeroed struct. The reason is borrowed from the text. */
MrRenewRecord mr_renew_record_read(const char *text);
const char *mr_renew_record_text(MrArena *arena, MrRenewRecord record);
