#pragma once

/* Finds the clients of deprecated requests in one broker's log.
 *
 * An empty log proves nothing. So the caller sends deprecated requests itself, the markers, and
 * numbers them from 1. The log is complete from one marker to another if it has all between them.
 */

#include "sdk/tree.h"

/* A marker names a topic: this text, the id of the run, "-" and its number. */
#define REQUEST_LOG_MARKER "millrace-marker-"

typedef struct RequestLog {
        const char *run; /* borrowed */
        /* Borrowed. Its values are {client, user, address, listener, requests}. A field that the
         * log lacks is absent. */
        MrTree *clients;
        int64_t last;  /* the highest marker so far */
        int64_t at;    /* the latest marker since the last rewind */
        size_t bytes;  /* of the clients' requests */
        bool has_gap;  /* a marker is missing, or a rewind did not reach the last one */
        bool is_full;  /* it has too many requests or clients to go on */
        MrBuf request; /* the journal splits long lines */
} RequestLog;

void request_log_add(RequestLog *log, const char *line);
/* The next lines begin at an earlier place. It also frees the log's memory. */
void request_log_rewind(RequestLog *log);
