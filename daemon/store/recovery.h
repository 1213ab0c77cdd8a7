#pragma once

/* What the store records about backups and restores. Times are seconds since the epoch. */

#include "store/store.h"

/* When the last backup was made that another host can open. */
#define STORE_LAST_BACKUP "backup/last"
/* When the backup was made that this state comes from, until a daemon has started on it. It is 0
 * for a state that went back in another way. */
#define STORE_RESTORED "backup/restored"
/* The serial of the state, and what the machines know of it. */
#define STORE_SERIAL "serial"

/* Records that the state comes from a backup. It drops the requests for nodes, such as a discard,
 * because they have probably been carried out since. */
int store_mark_restored(Store *store, int64_t created, MrError *err) _must_check_;
int store_remember_time(Store *store, const char *key, int64_t time, MrError *err) _must_check_;
/* Returns 1 and sets `ret`, or returns 0 if the key has no time. */
int store_remembered_time(Store *store, const char *key, int64_t *ret, MrError *err) _must_check_;
/* A number that differs after each write. */
int store_changes(const Store *store);
/* A number that differs after each change except a status, and after store_sync(), which saves the
 * statuses that a later daemon must know. */
uint64_t store_edits(const Store *store);
/* As store_backup(), but also after a change of a status. A restore needs the statuses to tell what
 * has changed since. */
int store_backup_all(Store *store, MrError *err) _must_check_;
