#pragma once

/* The core's own kinds of long work, and what the core needs to run and show any kind. */

#include "cluster-stop.h"
#include "internal/effects.h"
#include "sdk/adoption.h"
#include "sdk/work.h"

/* A forgotten pause must not let a certificate expire. It ends this long after a renewal,
 * and this long before the end of a replaced CA. */
#define WORK_PAUSE_DAYS 7

enum { TAKE_OVER_PREPARING, TAKE_OVER_CLAIMING };
enum { HAND_BACK_STOPPING, HAND_BACK_RETURNING };
enum {
        CA_KEY_TRUSTING,
        CA_KEY_AWAITING_CLIENTS,
        CA_KEY_REISSUING,
        CA_KEY_DROPPING,
        CA_KEY_PREPARING
};

/* The phases of an adoption are those of MrAdoptionPhase. */
extern const MrWork adoption_work, take_over_work, hand_back_work, ca_key_work;

typedef struct WorkList {
        MrArena *arena;
        MrUnderWay *first;
        bool must_roll; /* a certificate would expire, so no pause holds a restart */
        ClusterStop stop;
        MrStrings needs; /* see mr_parts_rely_on() */
} WorkList;

WorkList *work_of_parts(const MrParts *parts);
const MrWork *work_of_kind(const MrProcedureKind *kind);
bool work_needs_finish(const MrWork *work);
