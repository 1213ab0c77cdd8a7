#pragma once

/* millctl relocate. The verb asks both daemons in steps. A step takes a map and returns one, so
 * that another millctl can run it beside a daemon that is elsewhere. */

#include "ctl/follower.h"
#include "kafka/trees.h"
#include "model/platform-name.h"
#include "sdk/relocation.h"

#define JOIN_ANNOTATION "millrace.io/join"
#define ADDRESSES_ANNOTATION "millrace.io/node-addresses"

/* {fresh} → {kafka, relocation, platform, failure}, or {} without the Kafka */
#define STEP_DESCRIBE "describe"
#define STEP_CHECK "check"         /* {target} → {relocation, warnings} of a trial hand-over */
#define STEP_CONNECT "connect"     /* {addresses, mayRefuse, onlyNames} → {ADDRESS: FAULT} */
#define STEP_HAND_OVER "hand-over" /* → {secret}, or {relocation} until there is one */
#define STEP_LIST "list"           /* {after} → {items, more}: a page of `resources` */
#define STEP_CALL "call"           /* {method, paths, type, body} → {body} of the last request */

typedef struct Daemon {
        const char *name;
        const char *command; /* runs a program beside it; NULL: it is ours */
        const char *ns;
        MrTree *state;  /* its last answer to STEP_DESCRIBE */
        MrTree *answer; /* its last one with a description */
        /* "KIND NAME", or "KIND NS/NAME" in another namespace → what belongs to the Kafka. A user
         * may have `password`: {secret, isOwn, digest}. */
        MrTree *resources;
        const char *kubectl; /* the command that reaches its API server, once that is found */
} Daemon;

typedef struct Relocate {
        Ctl *ctl;
        const char *cluster;
        MrArena *arena;
        Daemon source, target;
        Follower progress;
        MrBuf annotation;
        MrBuf blockers; /* lines */
} Relocate;

/* Empty if there is none. */
static inline const char *text_at(const MrTree *tree, const char *path) {
        return mr_tree_find_string(tree, path) ?: "";
}

static inline const char *phase_of(const Daemon *daemon) {
        return text_at(daemon->state, MR_RELOCATION_KEY ".phase");
}

static inline const char *message_of(const Daemon *daemon) {
        return text_at(daemon->state, MR_RELOCATION_KEY ".message");
}

static inline bool daemon_has_pods(const Daemon *daemon) {
        return platform_has_pods(text_at(daemon->state, "platform"));
}

static inline bool daemon_is_home_of(const Daemon *daemon, const MrTree *resource) {
        return mr_streq(text_at(resource, "metadata.namespace"), daemon->ns);
}

/* step.c. Each request has `step`, `name` and `namespace`. */
int relocate_step(Ctl *ctl, const MrTree *request, MrTree *answer, MrError *err) _must_check_;

/* connect.c. Connects to each "HOST:PORT" among the keys, and sets the faults. */
void relocate_connect(const MrTree *addresses, bool may_refuse, MrTree *faults);
/* The same for host names, which it only resolves. */
void relocate_resolve(const MrTree *names, MrTree *faults);

/* daemons.c. Replaces `*answer`. The request may be NULL. */
int daemon_ask(Relocate *r, const Daemon *daemon, const char *step, MrTree *take_request,
               MrTree **answer, MrError *err) _must_check_;
/* Sets `state`. The second fails if there is no Kafka. */
int daemon_describe(Relocate *r, Daemon *daemon, bool is_fresh, MrError *err) _must_check_;
int daemon_need_kafka(Relocate *r, Daemon *daemon, bool is_fresh, MrError *err) _must_check_;
/* Sets `resources`. */
int daemon_list(Relocate *r, Daemon *daemon, MrError *err) _must_check_;
/* A GET, or a POST of `body`, to its API. `*answer` has no body if the path is not found. */
int daemon_call(Relocate *r, const Daemon *daemon, const char *path, const MrTree *body,
                MrTree **answer, MrError *err) _must_check_;
/* Sets `kubectl` if an API server keeps this resource. The three changes below need that first. */
int daemon_find_kubectl(Relocate *r, Daemon *daemon, const MrTree *resource,
                        MrError *err) _must_check_;
int daemon_patch_kafka(Relocate *r, const Daemon *daemon, MrTree *take_patch,
                       MrError *err) _must_check_;
int daemon_apply_secret(Relocate *r, const Daemon *daemon, const MrTree *secret,
                        MrError *err) _must_check_;
/* It does not wait. */
int daemon_delete(Relocate *r, const Daemon *daemon, const char *kind, MrStrings names,
                  MrError *err) _must_check_;
/* Prints the news, which may be NULL, and sleeps for a moment. -ETIME after --timeout. */
int relocate_wait(Relocate *r, const char *news, MrError *err) _must_check_;

/* check.c. Sets `annotation`. */
int relocate_check(Relocate *r, MrError *err) _must_check_;
void relocate_add_blockers(Relocate *r, const MrTree *answer);
/* compare.c. Adds a line for each difference between the resources of both sides. */
void relocate_compare(Relocate *r, MrBuf *lines);
/* export.c */
int relocate_export(Relocate *r, MrError *err) _must_check_;
/* clean-up.c. Without --yes, both only print what they would do. */
int relocate_clean_up(Relocate *r, MrError *err) _must_check_;
int relocate_delete_data(Relocate *r, MrError *err) _must_check_;
