#pragma once

/* Keeps the fields of a status that the API server prunes, as it does with another operator's CRDs.
 *
 * They are saved as JSON in a ConfigMap that belongs to the resource, under their digest. The
 * status is written afterwards, with a condition that names this digest. That write commits both:
 * a reader takes only the text that the condition names, and the ConfigMap keeps the previous text,
 * too. So an outdated, edited or foreign ConfigMap adds nothing to a status, and neither does ours
 * after another operator has written that status. The ConfigMap's name has the resource's uid.
 *
 * Which fields are pruned is learned from each answer to a status write. Tenants are many, so one
 * has a ConfigMap only if it needs an approval, or has had one. A binding always has one, because
 * its status records what it may copy. */

#include "follow.h"

struct Pruned {
        MrTree *fields;  /* map: name of a field that the server prunes → null */
        char *digest;    /* that the server's status names; NULL: none */
        char *text;      /* of `digest`; NULL: it is unknown or lost */
        char *saving;    /* the text for the status that is being sent; NULL: none */
        char *error;     /* why the last text was not saved */
        MrTree *waiting; /* the resource, while the ConfigMap is read */
        /* The ConfigMap as last seen. */
        Watch *watch;
        char *uid; /* NULL: there is none of ours */
        MrTree *data;
        uint64_t number; /* resourceVersion */
        bool is_seen;    /* in the current list */
        bool is_lost;    /* it lacked `digest` when the core last got the resource */
        unsigned failures;
};

#define PRUNED_CONDITION "StatusSaved"
#define PRUNED_OWNER_ANNOTATION "millrace.io/status-of"

/* pruned-read.c */

void pruned_free(Watched *watched);
Pruned *pruned_need(Watched *watched);
/* The name of the ConfigMap. The caller frees it. */
char *pruned_name(const Watched *watched);
/* The key of a text in the ConfigMap. The caller frees it. */
char *pruned_digest(const char *text);
/* The digest that the condition of this status names, or NULL. The caller frees it. */
char *pruned_named_digest(const MrTree *status);
void pruned_see(Watched *watched, const MrTree *map);
/* Adds the saved fields to the status of `resource`. Returns false if they must be read first;
 * watched_consider() then gets the resource later. */
bool pruned_merge(Watched *watched, MrTree *resource);
/* Returns 1 if no resource of this kind waits for its fields, 0 if one does, or a negative errno.
 */
int pruned_state(const Followed *kind, MrError *err);

/* pruned-write.c */

/* Saves the fields of `watched->sending`, then calls watched_send_status(). */
void pruned_save(Watched *watched);
/* Compares the server's status with `watched->sending`. Returns whether nothing of it is lost. */
bool pruned_learn(Watched *watched, const MrTree *stored);
/* Whether the ConfigMap must be written again, although the status has not changed. */
bool pruned_is_lost(const Watched *watched);
