#pragma once

/* The files that make this daemon the brain of other hosts: its ssh key, its id and its term.
 * millctl writes them and the daemon reads them. */

#include "ctl/verbs/backup/backup.h"
#include "sdk/tree.h"

/* Creates the files that are missing, and gives the public key as "TYPE BASE64". The caller frees
 * it. `ret_term` may be NULL. */
int brain_need(char **ret_key, int64_t *ret_term, MrError *err) _must_check_;

/* Whether this file of a backup is one of them. */
bool brain_has_file(const BackupFile *file);
/* Adds nothing if no host was ever added. */
int brain_back_up(Backup *backup, MrError *err) _must_check_;
/* Restores the key and begins a new term under a new id. `ret_term` is 0 if the backup has no
 * brain. Unless it `is_takeover`, the daemon leaves the hosts to a control host that answers. */
int brain_restore(const Backup *backup, bool is_takeover, int64_t *ret_term,
                  MrError *err) _must_check_;
/* Returns 1 if a restored daemon has not taken the hosts yet, and gives the time of its backup. */
int brain_is_waiting(int64_t *ret_created, MrError *err) _must_check_;
/* Lets that daemon take them at its next start. */
int brain_take_over(MrError *err) _must_check_;

/* The key for the copy on the machine with this id, or a new one if it is not a standby. The caller
 * frees it with secret_text_free(). */
int brain_standby_key(const char *machine, char **ret, MrError *err) _must_check_;
/* Makes the machine a standby. A NULL `key` ends that. */
int brain_set_standby(const char *machine, const char *key, MrError *err) _must_check_;
