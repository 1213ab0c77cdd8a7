#pragma once

/* What operands say of a resource as a whole. */

#include "operand.h"

/* The two usual waits of a resource as a whole. */
#define RESOURCE_LACKS(text) ((MrWait){MR_GATE_RESOURCE, .message = (text)})
#define RESOURCE_NEEDS_USER(reason)                                                                \
        ((MrWait){MR_GATE_RESOURCE, NULL, (reason), NULL, MR_ENDS_BY_USER})

/* The waits of the resource so far, or NULL. */
static inline const MrWait *desired_lack(const MrDesired *desired) {
        return mr_waiting(desired->parts, MR_GATE_RESOURCE, NULL);
}

/* Copies the fields of the last status. */
void desired_keep_status(MrDesired *desired, const MrResource *resource);
