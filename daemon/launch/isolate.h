#pragma once

/* Keeps a node on a host from reaching into other processes of its user. */

#include <linux/landlock.h>
#include <stdbool.h>
#include <sys/syscall.h>
#include <unistd.h>

/* An empty file in the run directory of a node that is isolated, for `millctl check`. */
#define ISOLATION_MARK "isolated"

void isolation_enter(const char *run_directory);

/* Its first version does not count, because it forbids all renames across directories. */
static inline bool isolation_has_landlock(void) {
        return syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION) >= 2;
}
