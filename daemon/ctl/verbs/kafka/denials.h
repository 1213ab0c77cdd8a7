#pragma once

/* Finds denied requests and failed logins in the lines of Kafka's log. Clients choose the names in
 * those lines, so no text of a row has a control character or a byte outside ASCII. */

#include "sdk/tree.h"

#define DENIALS_MAX 1000U

typedef struct Denials {
        /* By a key of their own. Each has "refused", "addresses", "count", "order" and perhaps
         * "last". A denied request also has "user", "operation", "type", "name" and "by", and
         * "rule" if an ACL would help. A failed login has "advice" and perhaps "listener". */
        MrTree *rows;
        int64_t lines;    /* that have changed a row */
        bool has_dropped; /* the oldest rows, beyond DENIALS_MAX */
        char *closed;     /* the last line, if it says that a connection was closed */
} Denials;

void denials_done(Denials *denials);
void denials_add(Denials *denials, const char *line);
/* Appends the rule of a denied request, or why it has none. `acls` are rows of "acls list". They
 * are needed if the row's "by" is "unknown", because its lines do not name the rule that decided.
 */
void denials_advise(MrTree *row, const MrTree *acls, MrBuf *advice);

/* A pod's log has no cursor, so each read overlaps the one before. */
typedef struct PodLog {
        Denials *denials;
        int64_t newest_nsec, before_nsec; /* lines up to `before_nsec` are left out */
        int64_t first_sec;                /* when the log begins; 0 if it is empty */
        int64_t lines;
} PodLog;

/* Takes " TIME TEXT", or " FIRST-TIME COUNT" after the last. `userdata` is a PodLog. */
void denials_add_of_pod(const char *line, void *userdata);
