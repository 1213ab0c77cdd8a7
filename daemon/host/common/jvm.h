#pragma once

/* Reads a running JVM from /proc. Its user chooses the command line and the environment, so they
 * are untrusted and may hold secrets. `root` is as in files.h. */

#include <sys/types.h>

#include "sdk/alloc.h"
#include "sdk/field.h"

typedef struct HostJvm {
        pid_t pid;
        int64_t since;    /* its start, in seconds since the epoch */
        const char *unit; /* the system service that contains it, or NULL */
        uid_t uid;
        gid_t gid;
        const gid_t *groups; /* supplementary */
        size_t n_groups;
        const char *java;    /* the executable, with links resolved */
        const char *command; /* argv[0]. A link there outlasts an update of Java */
        const char *cwd;
        MrStrings class_path;   /* absolute. An entry may end with a star, or contain ".." */
        MrStrings options;      /* without the class path */
        const char *main_class; /* NULL with -jar, -m or an @file */
        MrStrings arguments;
        MrStrings environment; /* NAME=VALUE */
} HostJvm;

typedef struct HostJvmSign {
        pid_t pid; /* 0: no JVM runs */
        int64_t since;
} HostJvmSign;

/* Looks for a JVM in a unit. It reads only what every user can. */
HostJvmSign host_jvm_find(const char *root, const char *unit);

/* The rest needs CAP_SYS_PTRACE. */

/* False if the process has ended or is no JVM. The arena owns the result; wipe it. */
bool host_jvm_read(const char *root, pid_t pid, MrArena *arena, HostJvm *ret);
/* All JVMs of the host. Returns their number. */
size_t host_jvms_list(const char *root, MrArena *arena, HostJvm **ret);
/* Makes a path absolute, as the process would. */
const char *host_jvm_path(const HostJvm *jvm, MrArena *arena, const char *path);
