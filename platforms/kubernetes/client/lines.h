#pragma once

/* Parses the response to a watch: one JSON document per line, arriving in chunks. */

#include "answer.h"

typedef struct Lines {
        MrBuf rest; /* the incomplete last line */
} Lines;

/* A negative result stops parsing. The event is borrowed. */
typedef int (*LineFound)(void *userdata, MrTree *event, MrError *err);

void lines_done(Lines *lines);
/* Calls `found` for each line that is complete now; empty ones are left out. */
int lines_push(Lines *lines, const void *data, size_t size, LineFound found, void *userdata,
               MrError *err) _must_check_;
