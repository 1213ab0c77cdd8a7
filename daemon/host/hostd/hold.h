#pragma once

/* The method Hold, the signal Contested, and the check that only the holder changes the host. The
 * rule is in holder.h. */

#include "hostd.h"

typedef struct HostHold HostHold;

/* Adds them to the bus object. Borrows `args`. Free `ret` after a failure too. */
int host_hold_new(const HostdArgs *args, HostHold **ret) _must_check_;
HostHold *host_hold_free(HostHold *hold);
