#pragma once

#include "sdk/adoption.h"
#include "sdk/procedure.h"

/* Its phases are those of MrAdoptionPhase. */
extern const MrProcedureKind adoption_kind;
