#pragma once

/* Warnings: problems that a decoder reports without rejecting the document. */

#include "field.h"

typedef struct Decoder {
        MrArena *arena;           /* borrowed */
        MrTree *warnings;         /* borrowed list, may be NULL */
        MrError *all;             /* borrowed, may be NULL: all errors so far */
        MrError err;              /* the current error */
        MrBuf path;               /* of the current value */
        unsigned inherited;       /* flags of the parent fields, already reported */
        const MrField **reported; /* rows already reported, so each gets one warning */
        size_t n_reported, allocated_reported;
        bool is_passed; /* a parent field has MR_PASSED */
        bool is_strict; /* unknown fields are errors */
} Decoder;

/* Appends a warning at the position of `value`, and returns it. The caller bounds the list. */
MrTree *warning_add(MrTree *warnings, const char *path, const MrTree *value, const char *reason,
                    const char *message);
/* Warns that a field in the document has no effect or is deprecated. */
void warn_flags(Decoder *decoder, const MrField *field, const MrTree *map, size_t at);
/* Prefixes decoder->err with the current path and moves it to decoder->all. Returns r. */
int decoder_fail(Decoder *decoder, int r, unsigned line, unsigned column);
/* Returns an unknown key of the map that is probably a misspelling of `field`, or NULL. */
const char *misspelled_key(const MrField *fields, const MrField *field, const MrTree *map,
                           size_t *ret_i);
/* Levenshtein's distance; SIZE_MAX for long names. */
size_t name_distance(const char *a, const char *b);
/* Warns about unknown keys in the map and suggests the closest field. Fails instead if the decoder
 * is strict. */
int warn_unknown(Decoder *decoder, const MrField *fields, const MrTree *map) _must_check_;

/* A key in the warning about an unknown field, if its only advice is to remove the field.
 * misplaced_explain() looks for better advice, and removes the key. */
#define WARNING_UNEXPLAINED "unexplained"
