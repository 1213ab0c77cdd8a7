#pragma once

/* The numbered backups of `millctl backup --keep` in one directory. Their order is that of the
 * numbers, so a wrong clock deletes no newer one.
 *
 * The header of each has a mark, "MACHINE/NAME". Only a file that has the mark of this machine and
 * of its present name is ever deleted. So copies, renamed files and the backups of another host in
 * a shared directory stay. */

#include <stdio.h>

#include "sdk/error.h"

typedef struct Rotation {
        const char *folder;
        const char *machine; /* the id of this machine */
        size_t keep;         /* at least 1 */
} Rotation;

/* The path and the mark of the next backup. The caller frees both. */
int rotation_next(const Rotation *rotation, char **ret_path, char **ret_mark,
                  MrError *err) _must_check_;
/* Deletes all but the newest, and prints their paths. */
int rotation_prune(const Rotation *rotation, FILE *out, MrError *err) _must_check_;
