#pragma once

/* Moves between the volumes of one broker. A purpose sets the `target` of replicas, and
 * batch_begin() takes them. Such a batch has no other moves. */

#include "batch.h"

/* The same object for as long as the layout lasts. It has no disks unless the broker has JBOD
 * storage and has answered. */
BrokerDisks *disks_of(const Mover *mover, int64_t broker);

/* Whether the current batch is of this kind. */
bool batch_is_of_disks(const Mover *mover);
/* Records some of the planned moves. Returns why one was left out, or NULL. */
const char *disk_batch_record(const Mover *mover);
/* False if a move is unfinished, and it is not wanted or its target can no longer take it. */
bool disk_batch_keeps(const Mover *mover, bool is_wanted);
/* Adds the steps that start or cancel moves. Returns the number of moves to wait for. */
size_t disk_batch_follow(const Mover *mover, bool cancels);
/* Notes the brokers whose copies are about to be cancelled; see health/faults.h. */
void disk_batch_note_cancel(const Mover *mover, MrTree *status);
/* Names a broker whose copies seem to hang, or returns NULL. Use it only for messages. */
const char *disk_batch_stall(const Mover *mover);
/* Returns the bytes copied, and takes those of unfinished moves from `bytes_left`. */
int64_t disk_batch_count(const Mover *mover);
