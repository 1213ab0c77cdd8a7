#pragma once

/* The file `millctl backup` writes: two lines that say what it is and how its key is had, and then,
 * sealed, a tar archive. The second line is JSON:
 *
 *      millrace-backup 1
 *      {"created":SECONDS,"host":NAME,"salt":BASE64}           the key is made from a passphrase,
 * or
 *      {"created":SECONDS,"host":NAME,"credential":BASE64}     systemd-creds(1) of the host knows
 * it
 *
 * A numbered backup also has "mark"; see rotation.h.
 *
 * Format 1 derives the key with scrypt. Format 2 uses PBKDF2, and is written only in FIPS mode.
 */

#include "io/backup-files.h"
#include "sdk/tree.h"

/* Packs and unpacks the plain, unencrypted archive. */
int backup_pack(const Backup *backup, MrBuf *out, MrError *err) _must_check_;
int backup_unpack(const MrBuf *packed, Backup *ret, MrError *err) _must_check_;

/* Without a passphrase (NULL) the key of the host is used. */
int backup_write(const Backup *backup, const char *passphrase, MrBuf *out,
                 MrError *err) _must_check_;
/* Whether a passphrase is needed. `ret_host` gets where it was made and may be NULL. */
int backup_needs_passphrase(const MrBuf *file, bool *ret, char **ret_host,
                            MrError *err) _must_check_;
int backup_read(const MrBuf *file, const char *passphrase, Backup *ret, MrError *err) _must_check_;

bool backup_has_header(const MrBuf *file);
bool backup_has_mark(const MrBuf *file, const char *mark);
/* Fails unless `path` is free, an empty file, or an earlier `what`, which `is_own` recognizes. */
int backup_check_target(const char *path, const char *what, bool (*is_own)(const MrBuf *file),
                        MrError *err) _must_check_;

/* The resources that these files define, as the keys of a map. The caller frees it. */
MrTree *backup_resource_keys(const Backup *files);
/* Whether `file` defines resources, and all of them are among `keys`. */
bool backup_file_is_covered(const BackupFile *file, const MrTree *keys);
