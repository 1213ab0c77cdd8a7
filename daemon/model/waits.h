#pragma once

#include "part.h"

/* The waits and grants of one pass. */
typedef struct Waits {
        MrTree *places; /* subject → its index in `subjects`; NULL: there is none */
        struct WaitSubject *subjects;
        size_t n, allocated;
} Waits;

Waits *waits_of_parts(const MrParts *parts);
/* Adds the warning that shows a wait of MR_GATE_SPEC. The parts borrow the wait. */
void parts_show_wait(MrParts *parts, const MrWait *wait);
