#pragma once

/* Host preflight: read-only checks of what Kafka needs. Each check adds findings. None needs root;
 * a check reports what it cannot read. */

#include "sdk/buf.h"
#include "sdk/macros.h"
#include "sdk/tree.h"

#include <stdbool.h>
#include <stdint.h>

typedef enum CheckLevel {
        CHECK_OK,
        CHECK_WARN,
        CHECK_FAIL,
        _CHECK_LEVEL_MAX,
} CheckLevel;

typedef struct Finding {
        CheckLevel level;
        char *what;   /* "vm.swappiness is 60" */
        char *advice; /* "set it to 1: …"; NULL when there is nothing to do */
} Finding;

typedef struct Check {
        const char *root; /* "" or, in tests, a directory with proc, sys, etc … below it */
        const char *data; /* where claims are made, unless hostd.yaml says otherwise */
        const char *user; /* of the daemon; may be NULL */
        MrTree *config;   /* hostd.yaml; NULL when there is none that can be read */
        uint64_t heap;    /* total heap in bytes; 0: that of the existing nodes */
        Finding *findings;
        size_t n_findings, allocated;
} Check;

void check_done(Check *check);
void check_add(Check *check, CheckLevel level, const char *advice, const char *format, ...)
        _printf_(4, 5);
#define CHECK_HOSTD_CONFIG "/etc/millrace/hostd.yaml"
#define CHECK_NODES "/etc/millrace/nodes"

/* A file below the root, without the newline at its end; NULL when it cannot be read. The caller
 * frees it. */
char *check_read(const Check *check, const char *path);
/* The same as a number; -1 when there is none. */
int64_t check_read_int(const Check *check, const char *path);
/* Whether a process of this name runs. */
bool check_is_running(const Check *check, const char *comm);

/* All of them, in the order they are printed. */
void check_run(Check *check);
void check_config(Check *check);   /* reads hostd.yaml for the other checks */
void check_system(Check *check);   /* systemd, cgroups, SELinux, FIPS, fapolicyd */
void check_kernel(Check *check);   /* swappiness, maps, descriptors, huge pages */
void check_policies(Check *check); /* the crypto policy, signatures of packages */
void check_memory(Check *check);
void check_java(Check *check);
void check_software(Check *check); /* the distributions that hostd.yaml names */
void check_storage(Check *check);
void check_folders(Check *check); /* of the daemon */
void check_network(Check *check); /* names, ports, firewall */
void check_clock(Check *check);
void check_namespaces(Check *check); /* user namespaces */
void check_isolation(Check *check);  /* of nodes from each other */
void check_logins(Check *check); /* the shell and key of millrace-remote, root's login and sudo */

/* Whether sshd can run a forced command through this login shell. */
bool check_shell_runs_commands(const char *shell);
#define CHECK_SHELL_REMEDY "run 'usermod -s /bin/sh millrace-remote'"
