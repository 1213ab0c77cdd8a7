#pragma once

/* With ACLs, only the users who may write to the topics that fill a volume need to be slowed. */

#include "fills.h"
#include "remedies.h"

/* Asks for the view that the other function needs. */
void writers_ask(const KafkaCluster *cluster, MrDesired *out);
/* Adds to the set `users` those who may write to the fastest topics of the volume, until the other
 * topics grow by no more than `bearable` bytes a second. False: it may be anyone. */
bool writers_add(const KafkaCluster *cluster, const Fill *fill, int64_t bearable, MrTree *users);
