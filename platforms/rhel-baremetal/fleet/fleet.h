#pragma once

/* The links to all hosts. Without any Host there is one, to the daemon's own machine, and its
 * failure fails the observation. With Hosts, a machine that fails is offline and delays no other.
 * The observation then fails only while another daemon manages the hosts. */

#include "platform.h"

typedef struct Fleet Fleet;

Fleet *fleet_new(const MrPlatformArgs *args);
Fleet *fleet_free(Fleet *fleet);
/* These are the platform's slots of the same names. */
void fleet_set_machines(Fleet *fleet, const MrTree *documents);
void fleet_refresh(Fleet *fleet);
int fleet_observe(Fleet *fleet, MrObserved done, void *userdata, MrError *err) _must_check_;
int fleet_apply(Fleet *fleet, const MrAction *actions, size_t n, MrApplied done, void *userdata,
                MrError *err) _must_check_;
void fleet_inhibit(Fleet *fleet, const char *machine, const char *why, bool needs_daemon);
int fleet_logs(Fleet *fleet, const MrTree *request, MrAnswered done, void *userdata,
               MrError *err) _must_check_;
int fleet_inspect(Fleet *fleet, const char *host, MrAnswered done, void *userdata,
                  MrError *err) _must_check_;
/* Calls Sign on the daemon's own machine, as link_logs() calls Logs. */
int fleet_sign(Fleet *fleet, const MrTree *request, MrAnswered done, void *userdata,
               MrError *err) _must_check_;
int fleet_store_copy(Fleet *fleet, const char *host, const MrTree *part, MrAnswered done,
                     void *userdata, MrError *err) _must_check_;
