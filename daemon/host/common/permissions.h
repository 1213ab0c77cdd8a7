#pragma once

/* The owners and modes that hostd repairs where they prevent a start: those of a node's directory,
 * of the files in it, and of data/ of its claims. Only root can make an entry in the directories
 * that hold these, so no link of a node's user leads a repair elsewhere. */

#include "access.h"

typedef struct HostUnit {
        const char *root;
        const HostConfig *config;
        const char *instance;
        const MrTree *properties; /* of its manifest */
        HostUser user;
} HostUnit;

int host_unit_init(HostUnit *unit, const char *class_name, MrArena *arena,
                   MrError *err) _must_check_;
/* The user that systemd last started the unit with, or 0 if it is stopped. */
uid_t host_unit_running_uid(const HostUnit *unit);
/* Opens the claim of one of its volumes. The descriptor is -1 if it is missing or adopted. */
HostDir host_unit_claim(const HostUnit *unit, const MrTree *volume);

/* Appends an entry of `start_faults` to the list, and returns it; see ../README.md. */
MrTree *host_fault_add(MrTree *faults, const char *format, ...) _printf_(2, 3);
/* Adds those of these files. */
void host_permissions_observe(const HostUnit *unit, MrTree *faults);
/* Carries out permissions.repair. */
int host_permissions_repair(const char *root, const HostConfig *config, const HostStep *step,
                            MrError *err) _must_check_;
