#pragma once

/* The Kubernetes platform's own cache, observation and steps on pods. They have a file of their
 * own, because their types have the same names as the engine's. */

#include "requests.h"
#include "sdk/platform.h"

typedef struct SimWatch SimWatch;

SimWatch *sim_watch_new(const MrPlatformOps *ops);
void sim_watch_free(SimWatch *watch);
/* The next observation starts from nothing, as the real one does after some hundred changes. */
void sim_watch_begin_anew(SimWatch *watch);
/* Frees the cache. It is the daemon's memory, but outlasts a simulated daemon. */
void sim_watch_forget(SimWatch *watch);
/* The platform says that Strimzi could run here. So a hand-back stops the nodes; its later steps
 * are not imitated. */
void sim_watch_allow_hand_back(SimWatch *watch);
/* What the daemon finds out about stranded disks, as Object.lost_machine. */
void sim_watch_find_machine(SimWatch *watch, const char *lost_machine);
void sim_watch_use_aliases(SimWatch *watch);
void sim_watch_set_release(SimWatch *watch, const char *minor);
void sim_watch_set_launcher(SimWatch *watch, const char *image);
/* The object that an apply of the manifest sends. */
MrTree *sim_watch_object(const MrManifest *manifest, const MrTree *former);
/* `kind` is that of a manifest. `sent` is the body whose write gave the object, or NULL. */
void sim_watch_put(SimWatch *watch, const char *kind, const MrTree *object, const MrTree *sent);
void sim_watch_drop(SimWatch *watch, const char *kind, const char *name);
/* `last` is as in MrPlatformArgs. */
void sim_watch_observe(SimWatch *watch, MrObservation *last, MrObservation *ret);

/* The daemon may not list the kind in `ns`. It may still write, so no wrong step is refused. */
void sim_watch_lose_right(SimWatch *watch, const char *kind, const char *ns);
void sim_watch_regain_rights(SimWatch *watch);            /* the caller puts the objects again */
int sim_watch_state(const SimWatch *watch, MrError *err); /* negative: it cannot observe */

/* For one life of the daemon. */
void sim_watch_open(SimWatch *watch, const MrPlatformArgs *args, SimServe serve);
void sim_watch_close(SimWatch *watch);
/* Carries out a step with all its requests, and counts it in `n_done` if it is done. */
int sim_watch_act(SimWatch *watch, const MrAction *action, size_t *n_done, MrError *err);
void sim_watch_count_as(SimWatch *watch, const char *node, const char *fingerprint);
/* That call and an observation may leave requests behind. */
bool sim_watch_has_requests(const SimWatch *watch);
void sim_watch_try_pods(SimWatch *watch); /* what the timer of the real platform does */
void sim_watch_serve(SimWatch *watch);
