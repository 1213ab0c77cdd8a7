#pragma once

/* Asks the daemon for long work on one resource, and follows it. */

#include "ctl/ctl-api.h"

typedef struct Follower {
        Ctl *ctl;
        const MrKind *kind;
        char *name, *target;
        FILE *out;    /* for the progress */
        MrTree *tree; /* the resource as last read or changed, or NULL */
        char *shown;
        uint64_t deadline, obstructed_since;
} Follower;

/* Judges `tree`. Returns 1 to end, and 0 or a transient error to go on. */
typedef int (*FollowerJudge)(Follower *follower, void *userdata, MrError *err);

/* --timeout counts from here. */
Follower follower_make(Ctl *ctl, const MrKind *kind, const char *name, FILE *out);
void follower_done(Follower *follower);

int follower_read(Follower *follower, MrError *err) _must_check_;
/* A merge patch. In a dry run it changes only `tree`. */
int follower_patch(Follower *follower, MrTree *take_patch, MrError *err) _must_check_;
/* Adds to a patch, or to a new one for NULL, and returns it. A NULL value removes the key. */
MrTree *patch_annotate(MrTree *patch, const char *key, const char *value);

/* These read `tree`, and may return NULL. */
const char *follower_text(const Follower *follower, const char *path);
const char *follower_annotation(const Follower *follower, const char *key);
/* The message of the first condition whose reason matches the pattern. */
const char *condition_message(const MrTree *resource, const char *reasons);

/* Polls until the judge ends it. The daemon may restart meanwhile. -ETIME after --timeout. */
int follower_run(Follower *follower, FollowerJudge judge, void *userdata,
                 MrError *err) _must_check_;
/* Prints the news, unless they are NULL or were the last. The subject may be NULL. */
void follower_report(Follower *follower, const char *subject, const char *news);
/* Takes what only the user can end, or NULL. Fails at once. */
int follower_stop_at(const char *obstacle, MrError *err) _must_check_;
/* The same once that has lasted, or at once if the resource is paused. */
int follower_check_obstacle(Follower *follower, const char *obstacle, MrError *err) _must_check_;
/* Prints the error, and returns the exit code for `r`. */
int follower_fail(Ctl *ctl, int r, const MrError *err);
