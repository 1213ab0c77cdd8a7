#include "purger.h"

#include <sys/wait.h>
#include <unistd.h>

#include "base/log.h"
#include "host/common/aside.h"
#include "host/common/claims.h"

#define TICK_USEC UINT64_C(1000000)

struct HostPurger {
        const HostdArgs *args;
        HostPurgerCalls calls;
        sd_event_source *timer, *child;
        HostSpace *spaces; /* of each storage class */
        size_t n_spaces;
        bool is_needed;
        bool must_sweep; /* an earlier process may have died during a deletion */
};

void host_purger_wake(HostPurger *purger) {
        int enabled = SD_EVENT_OFF;

        (void) sd_event_source_get_enabled(purger->timer, &enabled);
        purger->is_needed = true;
        if (purger->child || enabled != SD_EVENT_OFF)
                return;
        (void) sd_event_source_set_time_relative(purger->timer, TICK_USEC);
        (void) sd_event_source_set_enabled(purger->timer, SD_EVENT_ONESHOT);
}

void host_purger_sweep(HostPurger *purger) {
        purger->must_sweep = true;
}

bool host_purger_is_needed(const HostPurger *purger) {
        return purger->is_needed;
}

static int child_ended(sd_event_source *source _unused_, const siginfo_t *info _unused_,
                       void *userdata) {
        HostPurger *purger = userdata;

        purger->child = sd_event_source_disable_unref(purger->child);
        host_purger_wake(purger);
        return 0;
}

static void sweep_all(const char *root, const HostConfig *config) {
        const HostStorageClass *classes = config->storage_classes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                _cleanup_dir_ HostDir base = HOST_DIR_INIT;

                if (host_dir_open(root, classes[i].path, false, &base, NULL) >= 0 && base.fd >= 0 &&
                    host_claims_sweep(&base, &err) < 0)
                        log_error(NULL, NULL, "%s", err.message);
        }
}

/* Deleting is slow, so a child process does it. Nothing more is purged until it ends. */
static void sweep_start(HostPurger *purger, const HostConfig *config) {
        pid_t pid = fork();

        if (pid == 0) {
                sweep_all(purger->args->root, config);
                _exit(0);
        }
        purger->must_sweep = pid < 0;
        if (pid > 0)
                (void) sd_event_add_child(purger->args->event, &purger->child, pid, WEXITED,
                                          child_ended, purger);
}

static HostTending tend_all(HostPurger *purger, const HostConfig *config) {
        const HostStorageClass *classes = config->storage_classes.items;
        HostClock clock = host_clock_read();
        HostTending all = {};

        if (purger->n_spaces != config->storage_classes.n) {
                free(purger->spaces);
                purger->n_spaces = config->storage_classes.n;
                purger->spaces = mr_new(HostSpace, purger->n_spaces + 1);
        }
        for (size_t i = 0; i < purger->n_spaces; i++) {
                HostTending one = host_aside_tend(purger->args->root, config, &classes[i],
                                                  &purger->spaces[i], &clock);
                all.n_left += one.n_left;
                all.n_purged += one.n_purged;
        }
        return all;
}

static int on_tick(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        HostPurger *purger = userdata;
        const HostConfig *config = purger->calls.config(purger->calls.userdata);
        HostTending all = tend_all(purger, config);

        if (all.n_purged > 0 || purger->must_sweep)
                sweep_start(purger, config);
        purger->is_needed = false;
        if (all.n_left > 0 || purger->child)
                host_purger_wake(purger);
        else
                purger->n_spaces = 0; /* old samples would look like a sudden drop */
        if (all.n_purged > 0 || !purger->is_needed)
                purger->calls.changed(purger->calls.userdata, all.n_purged > 0);
        return 0;
}

int host_purger_new(const HostdArgs *args, HostPurgerCalls calls, HostPurger **ret) {
        _cleanup_(host_purger_freep) HostPurger *purger = mr_new(HostPurger, 1);

        *purger = (HostPurger){.args = args, .calls = calls, .is_needed = true, .must_sweep = true};
        int r = sd_event_add_time(args->event, &purger->timer, CLOCK_MONOTONIC, 0, 0, on_tick,
                                  purger);
        if (r >= 0)
                *ret = TAKE(purger);
        return r;
}

HostPurger *host_purger_free(HostPurger *purger) {
        if (!purger)
                return NULL;
        sd_event_source_disable_unref(purger->timer);
        sd_event_source_disable_unref(purger->child);
        free(purger->spaces);
        free(purger);
        return NULL;
}
