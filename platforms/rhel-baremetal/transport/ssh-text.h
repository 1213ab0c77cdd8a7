#pragma once

/* What goes into ssh and what comes out of it, as text. Pure. */

#include "link.h"

#define SSH_PROGRAM "/usr/bin/ssh"
/* The name of the host in its file of known hosts. */
#define SSH_ALIAS "pinned"

typedef struct SshFiles {
        const char *key, *config, *known_hosts;
} SshFiles;

/* Refuses a target whose text ssh could read as an option, or as a second known host. */
int ssh_target_check(const LinkTarget *target, MrError *err) _must_check_;
/* The command line for a target that passed that check. It ends with NULL and is in the arena. */
char **ssh_arguments(MrArena *arena, const LinkTarget *target, const SshFiles *files);
/* Fails with an error that explains `said`, the stderr of an ssh that has ended. `has_answered`
 * says whether the host ever answered a call through it. */
int ssh_explain(const char *said, bool has_answered, const LinkTarget *target, MrError *err);
