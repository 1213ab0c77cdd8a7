#pragma once

/* The files of a backup or of a standby's copy, in memory. */

#include <stdint.h>

#include "sdk/buf.h"
#include "sdk/error.h"

#define BACKUP_MAX (1024U * 1024 * 1024)
#define BACKUP_STATE "state.db"
#define BACKUP_SETTINGS "millraced.yaml"
#define BACKUP_RESOURCES "resources"
#define BACKUP_CONTROL "brain"

typedef struct BackupFile {
        char *name; /* "state.db", "resources/my-cluster.yaml" */
        MrBuf content;
} BackupFile;

typedef struct Backup {
        BackupFile *items;
        size_t n;
        int64_t created; /* seconds since the epoch */
        const char
                *mark; /* borrowed, for the header; see ctl/verbs/backup/rotation.h. May be NULL */
} Backup;

void backup_done(Backup *backup); /* wipes */
/* Adds a file. The caller fills in its content. */
MrBuf *backup_add(Backup *backup, const char *name);
const BackupFile *backup_find(const Backup *backup, const char *name); /* NULL: not there */

/* These skip a file or folder that does not exist. */
int backup_add_file(Backup *backup, const char *name, const char *path, MrError *err) _must_check_;
int backup_add_resources(Backup *backup, const char *folder, MrError *err) _must_check_;
/* Adds the ssh key, the term and the standbys of a control host. */
int backup_add_control(Backup *backup, const char *folder, MrError *err) _must_check_;
/* Adds the second copy that the daemon keeps next to the state file at `path`. */
int backup_add_state(Backup *backup, const char *path, MrError *err) _must_check_;
