#pragma once

#include <stdbool.h>
#include <stdint.h>

/* What systemd says of one unit. */
typedef struct HostUnitState {
        bool is_loaded;
        bool is_queued;            /* its start job waits for other units */
        int32_t is_outdated;       /* the unit's files changed since systemd read them */
        char *load, *active, *sub; /* owned */
        char *status;              /* StatusText; owned; may be NULL */
        char *result;              /* "success", "exit-code" …; owned; may be NULL */
        int32_t exit_code;         /* si_code of the main process that ended */
        int32_t exit_status;
        uint64_t since_usec;
        uint64_t started_usec; /* of its main process; a reload does not change it */
        uint32_t pid;
        uint32_t restarts;
        uint64_t as_of; /* known.h */
} HostUnitState;

void host_unit_state_done(HostUnitState *state);
/* One of the names in README.md. */
const char *host_unit_state_name(const HostUnitState *state, bool is_masked, bool has_manifest);
/* Whether a start job waits for the units that this one is ordered after. */
bool host_unit_is_queued(const char *active, const char *job_type);
/* Whether the unit exited on its own and has not come up since. */
bool host_unit_state_has_failed(const HostUnitState *state);
/* Describes the state for users. `cause` explains the last exit and may be NULL. The caller frees
 * the result. */
char *host_unit_state_message(const HostUnitState *state, const char *unit, const char *cause);
/* Splits "CLASS@INSTANCE.service", or returns false. The caller frees both parts. */
bool host_unit_split(const char *unit, char **ret_class, char **ret_instance);
