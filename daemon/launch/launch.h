#pragma once

/* The launcher is the main process of a node's unit. It reads NODEDIR/launch, prepares storage,
 * forks a watcher and executes java. The watcher notifies the service manager once the node's ports
 * are bound, and then ends the node if it hangs. The launcher is static and does not use
 * libmillrace, because it also runs in third-party container images. */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/types.h>
#include <unistd.h>

#include "internal/frozen-text.h"
#include "port-table.h"
#include "sdk/fd.h"
#include "sdk/macros.h"

#define LAUNCH_FILE_MAX (1024U * 1024)

/* Exit codes; systemctl shows the names that <sysexits.h> and the LSB give them. */
enum {
        LAUNCH_NOT_READY = 1,     /* FAILURE: only from probes */
        LAUNCH_USAGE = 2,         /* INVALIDARGUMENT */
        LAUNCH_NO_SOFTWARE = 5,   /* NOTINSTALLED: java or the distribution is missing */
        LAUNCH_BAD_FILE = 6,      /* NOTCONFIGURED: the launch description is wrong */
        LAUNCH_BAD_STORAGE = 65,  /* DATAERR: the disk of a known node is empty */
        LAUNCH_PORT_TAKEN = 69,   /* UNAVAILABLE */
        LAUNCH_NOT_PREPARED = 70, /* SOFTWARE: the prepare command failed */
        LAUNCH_NO_STORAGE = 73,   /* CANTCREAT: a directory or file cannot be made */
};

/* Why the launcher gives up: "what is wrong; what to do", and the exit code that goes with it. */
typedef struct Failure {
        int code;
        char *text; /* owned */
} Failure;

void failure_done(Failure *failure);
/* Sets the failure and returns -1, so that a caller can write return failure_set(…). */
int failure_set(Failure *failure, int code, const char *format, ...) _printf_(3, 4);

/* A list of borrowed strings that always ends with NULL once it holds something. */
typedef struct Words {
        const char **items;
        size_t n;
        size_t allocated;
} Words;

void words_add(Words *words, const char *word);
void words_done(Words *words);

static inline void text_free(char **text) {
        free(*text);
}

_Noreturn void out_of_memory(void);
/* Like asprintf, but out of memory ends the program. */
char *text_format(const char *format, ...) _printf_(1, 2);

typedef struct Launch {
        char *text; /* the file; every string below points into it */
        const char *fingerprint;
        const char *java;
        Words other_java;     /* fallback paths, which vary by image */
        const char *runtimes; /* the directory in which an error looks for a better java, or NULL */
        const char *libs;
        const char *class_path; /* of an adopted node, instead of `libs` */
        const char *extras;     /* directory with more jars, or NULL */
        const char *archive;
        const char *prepared;
        const char *prepare_class;
        const char *main_class;
        const char *expect_prepared; /* "yes", or NULL */
        Words prepared_too;          /* `prepared` files of further disks, possibly added later */
        Words expected_lines;        /* pairs of path and line */
        Words known;                 /* markers that must exist, from NODEDIR/.known */
        char *known_text;            /* owned */
        Words directories;
        Words links;    /* pairs of path and a file of the node */
        Words contents; /* pairs of path and text */
        Words prepare_arguments;
        Words fills;      /* names of files of the node directory, copied with variables replaced */
        Words variables;  /* names of those variables */
        Words needed;     /* "NAME TEXT": a required variable, and why it is needed */
        Words jars;       /* names of jars, without versions, that may be missing */
        Words jars_below; /* their subdirectories are searched too */
        Words supplied;   /* directories of jars from the launcher's image */
        const char *place; /* a file of NAME=VALUE variables, or NULL */
        Words environment; /* names of variables that are passed on */
        Words assignments; /* "NAME=VALUE" of further ones */
        Words options;
        Words arguments;
        Words ready; /* port numbers as text, checked */
        Words made;  /* generated strings, owned */
} Launch;

/* file.c: the description. */
int launch_read(const char *node_directory, Launch *ret, Failure *failure) _must_check_;
/* `take_text` is NUL-terminated, has `size` bytes and belongs to *ret afterwards, also on failure.
 */
int launch_parse(char *take_text, size_t size, const char *path, Launch *ret,
                 Failure *failure) _must_check_;
void launch_done(Launch *launch);
/* Reads a whole file of at most LAUNCH_FILE_MAX bytes. Returns 0 and sets errno on failure, else 1.
 */
int file_read(const char *path, char **ret, size_t *ret_size) _must_check_;

/* Sets the failure for a file of the node that file_read() could not read, and returns -1. */
int failure_of_read(Failure *failure, const char *path);

/* Replaces a file with one of mode 0600, because only the launcher and java read it. Returns NULL
 * and sets errno on failure. */
FILE *file_create(const char *path);

/* storage.c: creates directories and files, and checks existing data. */
int manifest_copy(const char *node_directory, const char *run_directory,
                  Failure *failure) _must_check_;
int storage_check(const Launch *launch, Failure *failure) _must_check_;
int storage_make(const Launch *launch, Failure *failure) _must_check_;
bool storage_is_prepared(const Launch *launch);
/* Names the first directory on a full volume, or returns NULL. The daemon parses the text; see
 * platforms/kubernetes/observe/state-down.c. The caller frees it. */
char *storage_describe_full(const Launch *launch);

/* reserve.c: space that is held back on the volumes of a pod. */
void reserves_tend(const Launch *launch);
/* The size that a reserve should have. `keep` is what the daemon asks for, or -1. Pure. */
int64_t reserve_size(int64_t size, int64_t available, int64_t present, int64_t keep);
/* What is held back on the volume of one of the node's directories. */
int64_t reserve_bytes(const char *directory);

/* fill.c: copies files to the run directory and expands "@{variable:NAME}". */
int files_fill(const char *node_directory, const char *run_directory, const Launch *launch,
               Failure *failure) _must_check_;

/* workspace.c: the working directory, links, stores and variables of NODEDIR/workspace. */
typedef struct Workspace {
        Words links;     /* pairs of file and path */
        Words stores;    /* the same */
        Words variables; /* pairs of file and name */
} Workspace;

/* Splits `text`, which is NUL-terminated and has `size` bytes. *ret points into it. */
int workspace_parse(char *text, size_t size, Workspace *ret, Failure *failure) _must_check_;
void workspace_done(Workspace *workspace);
int workspace_enter(const char *node_directory, const char *run_directory, Launch *launch,
                    Failure *failure) _must_check_;

/* jars.c: optional jars. */
/* Returns the jar's path, or NULL. The caller frees it. */
char *jar_find(const Launch *launch, const char *name);
/* Replaces "@{jar:NAME}" in options with the path. Drops an option whose jar is missing. */
void options_find_jars(Launch *launch);
/* Removes "@{with:NAME}" from a text, and the rest of the line if the jar is missing. */
void text_leave_out(const Launch *launch, char *text);

/* image.c: only in a container. */
/* The paths of the entries whose names match a shell pattern. Free them with owned_done(). */
Words paths_matching(const char *directory, const char *pattern);
/* In the init container: copies the jars in STORE/NAME to the run directory. Commas separate the
 * names. */
int image_supply(const char *store, const char *names, const char *run_directory,
                 Failure *failure) _must_check_;
/* The same for an agent, which stays off the class path. */
int image_supply_agent(const char *store, const char *name, const char *run_directory,
                       Failure *failure) _must_check_;
/* Adds those jars unless the image has NAME, and the JVM options that the image's variables set. */
void image_adapt(const char *run_directory, Launch *launch);
/* Removes the native libraries that earlier processes have left in a temporary directory. */
void image_remove_libraries(const char *directory);

/* java.c: the runtime and its command lines. */
bool launch_is_in_image(const Launch *launch);
/* Frees a list and its strings. */
void owned_done(Words *owned);
/* Chooses the java of an image, which may be elsewhere than where the description says. */
void java_find(Launch *launch);
int java_check(const Launch *launch, Failure *failure) _must_check_;
void java_command(const Launch *launch, Words *ret, Words *ret_owned);
void java_prepare_command(const Launch *launch, Words *ret, Words *ret_owned);
int java_prepare(const Launch *launch, Failure *failure) _must_check_;
/* Returns only on failure. */
int java_become(const Launch *launch, Failure *failure) _must_check_;

/* temporary.c: sees to it that Java has a directory to unpack native libraries into. */
void options_check_temporary(Launch *launch);

/* passwords.c */
void options_hide_passwords(const char *node_directory, Launch *launch);

/* ports.c: port checks. */
int ports_check_free(const Launch *launch, Failure *failure) _must_check_;
/* The first port of `ready` that the process `pid` has not bound yet, NULL when all are bound. */
const char *ports_waiting(const Launch *launch, pid_t pid);

/* loading.c: what a process does that has not bound `port` yet. The caller frees the text. */
char *loading_text(const Launch *launch, pid_t pid, const char *port);

/* liveness.c: the liveness probe. */
#define LIVENESS_HUNG FROZEN_PROBE_HUNG ": it is frozen or accepts no connections"

typedef struct Liveness {
        int delay_sec, timeout_sec, period_sec, threshold;
        uint16_t port; /* only in a container; 0: none */
} Liveness;

/* Reads KEY=NUMBER items, named as in livenessProbe. A missing or invalid one has its default. */
Liveness liveness_parse(const char *text);
/* The same for NODEDIR/liveness, which is optional. */
Liveness liveness_read(const char *node_directory);
/* One probe: whether the process stays frozen, or sleeps while connections wait, for the whole
 * timeout. `port` is 0 for a node without one. A healthy node passes at once. */
bool liveness_is_hung(pid_t pid, uint16_t port, int timeout_sec);

/* notify.c: messages to the service manager. They are skipped without $NOTIFY_SOCKET. */
void notify_send(const char *format, ...) _printf_(1, 2);
/* Forks the watcher, which follows this process across its exec. */
void watcher_start(const char *node_directory, const Launch *launch);

/* retry.c: backoff for crash loops. */
/* Counts an exit, using the result that the service manager puts in the environment. */
void retry_count(const char *run_directory);
/* Waits out the backoff and returns true. Returns false if the node's files changed: the unit must
 * then restart to get the new mounts. */
bool retry_wait(const char *node_directory, const char *run_directory);
/* The pause after this many consecutive short runs. */
int retry_pause_sec(unsigned ends);

/* self.c: the launcher in a container. */
/* Copies this program to `path`, so that an image with only java can run it. */
int self_copy(const char *path, Failure *failure) _must_check_;
int file_copy(const char *from, const char *path, Failure *failure) _must_check_;
/* The readiness check: whether process 1 has bound all `ready` ports, and still has the metadata
 * log that an earlier check saw. */
int self_check_ready(const char *node_directory, const char *run_directory, pid_t pid,
                     Failure *failure) _must_check_;
/* The description may change for the next pod, so the check goes by the ports that are noted. */
void self_note_ports(const char *run_directory, const Launch *launch);
void self_forget_metadata_log(const char *run_directory);
/* The liveness check of process 1. `settings` are for liveness_parse(). */
int self_check_alive(const char *settings, pid_t pid, Failure *failure) _must_check_;
/* Where the containers of a pod share their processes, the node is not process 1. So the launcher
 * leaves its process id for the probes. */
void self_note_process(const char *run_directory);
pid_t self_main_process(const char *run_directory);
