#pragma once

/* Collects the documents that a review reads although they are refused; see `flaws` in documents.h.
 */

#include "io/documents.h"

/* `kind` is NULL if it is not known, and `ns` if the command names no namespace. */
void flaws_add(MrTree *flaws, const MrKind *kind, const char *ns, const char *source,
               MrTree *take_tree, const MrError *err);

/* Fills `parsed` and `unparsed`. `r` and `err` are the result of reading the text. Returns `r`, or
 * 0 if the review can go on. */
int flaws_note_text(Documents *documents, const char *source, MrBuf *text, int r,
                    MrError *err) _must_check_;

/* Whole lines of a text. `line` is the number of the first. */
typedef struct Excerpt {
        const char *text, *end;
        unsigned line;
} Excerpt;

/* kubectl reads a repeated key, so that is a flaw of one resource. This reads a text whose only
 * errors are such keys. It returns NULL for any other. */
MrTree *flaws_read_repeats(const char *text, size_t size);
/* The lines of element `i` of a list. They are taken from `rest`, so `i` must rise. */
Excerpt flaws_cut(Excerpt *rest, const MrTree *list, size_t i);
/* Reads one document again, for the positions of its repeated keys. */
void flaws_find_repeats(Excerpt document, const char *source, MrError *ret);
/* Whether those errors are complete, and each is in lines that belong to one item. */
bool flaws_are_in_items(const MrError *repeats, const MrTree *items);
/* Copies the first of those errors that is in the lines of `tree`. The tree lacks the repeated
 * value, so it gets a digest of those lines as `text`, which shows an edit. */
bool flaws_mark_repeat(Excerpt lines, MrTree *tree, const MrError *repeats, MrError *ret);
