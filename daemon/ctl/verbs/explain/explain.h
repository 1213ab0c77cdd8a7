#pragma once

#include "ctl/ctl.h"
#include "ctl/reasons.h"

/* errors.c: appends the cause and remedy of each client's error in the text. Returns whether it
 * found any. */
bool client_errors_write(const char *text, MrBuf *out);
/* The phrases of an entry, as a list that the caller frees. */
MrTree *client_error_phrases(const Reason *entry);

/* search.c: appends all that has each of the words. It needs the registry. */
void search_write(const Ctl *ctl, const char *words, MrBuf *out);
