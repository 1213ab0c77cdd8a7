#pragma once

/* Notes of generated secrets, and requests for new ones. */

#include "facts.h"
#include "str.h"

/* The key of the resource that the secret was made for. */
#define MR_OWNER_NOTE "millrace.io/resource"
/* The last completed request: the uid of the annotated Secret, and the annotation's value. */
#define MR_DONE_NOTE "millrace.io/done"
/* The next two are annotations in the tags of a secret part, and are stored with its values.
 * "SECRET/KEY" that a value was copied from: */
#define MR_SOURCE_NOTE "millrace.io/copied-from"
/* Identifies the key of a CA that the secret once held. */
#define MR_COPIED_KEY_NOTE "millrace.io/copied-key"
/* An annotation of a resource. With "true", lost secrets are made again instead of awaited. */
#define MR_NEW_SECRETS "millrace.io/new-secrets"

/* Identifies the request in a Secret's annotation, so that it runs once. NULL if there is none or
 * it is done. */
static inline const char *mr_secret_request(const MrFacts *facts, const char *secret,
                                            const char *annotation, MrArena *arena) {
        const MrResource *written = mr_facts_resource(facts, "Secret", secret);
        const char *value = written ? mr_pairs_get(&written->annotations, annotation) : NULL;

        if (mr_is_empty(value) || mr_streq(value, "false"))
                return NULL;
        const char *mark = mr_arena_strf(arena, "%s %s", written->uid, value);
        MrPairs notes = mr_facts_secret_notes(facts, secret, arena);
        return mr_streq(mr_pairs_get(&notes, MR_DONE_NOTE), mark) ? NULL : mark;
}
