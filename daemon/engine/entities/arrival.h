#pragma once

/* Makes MR_ARRIVAL_FACT of internal/tenant-notes.h. All of it is only in memory. */

#include "entities.h"

void arrival_add_facts(Tenants *tenants, Tracked *tracked, MrFacts *facts);
/* After each pass over a tenant. */
void arrival_note_pass(Tracked *tracked, const Desire *desire);
