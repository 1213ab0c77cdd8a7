#pragma once

/* Finds denied requests and failed logins in the lines of Kafka's log. Clients choose the names in
 * those lines, so no text of a row has a control character or a byte outside ASCII. */

#include "sdk/tree.h"

#define DENIALS_MAX 1000U

typedef struct Denials {
        /* By a key of their own. Each has "refused", "addresses", "count" and perhaps "last". A
         * denied request also has "user", "operation", "type" and "name", and "rule" if an ACL
         * would help. A failed login has "advice" and perhaps "listener". */
        MrTree *rows;
        int64_t lines;    /* that have changed a row */
        bool has_dropped; /* the oldest rows, beyond DENIALS_MAX */
        char *closed;     /* the last line, if it says that a connection was closed */
} Denials;

void denials_done(Denials *denials);
void denials_add(Denials *denials, const char *line);
