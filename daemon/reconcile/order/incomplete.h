#pragma once

/* A node's files are incomplete while something is pending: a Secret, an address, software. The
 * node may start again at any time, so it keeps the files that it has, and the ways to it. */

#include "order.h"

/* The wait for an input that the node needs to start, or NULL; see reconcile/inputs.h. */
const Wait *incomplete_input(const Order *order, const MrNodeWanted *wanted);
/* Why the node keeps what it has although no restart is planned, or NULL. */
const Wait *incomplete_waits(const Order *order, const MrNodeWanted *wanted);
/* The same for one change. */
const Wait *incomplete_change_waits(const Order *order, const Change *change);
/* Corrects a readiness check that an earlier release has changed too early. */
void incomplete_mend_files(Order *order);
/* Whether this object of a node fits only together with the other objects of its next start. */
bool incomplete_needs_rest(const MrManifest *object);
