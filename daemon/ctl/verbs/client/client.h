#pragma once

/* millctl client-config: the values of a KafkaAccess, as the files that clients read. */

#include "ctl/ctl.h"

typedef struct Client {
        MrArena *arena;       /* it holds secrets */
        const char *listener; /* asked for, and later the chosen one; may be NULL */
        const char *title;    /* "the KafkaUser default/shop" */
        MrPairs values;       /* as in the Secret of a KafkaAccess */
        MrPairs files;        /* name → text. An empty text: the client needs no such file */
        MrStrings notes;      /* for the user */
} Client;

/* values.c: fills `values` for a KafkaUser, a KafkaAccess or a Kafka. */
int client_read_values(Ctl *ctl, const MrKind *kind, const char *name, Client *client,
                       MrError *err) _must_check_;

/* formats.c: fills `files`. Clients see them in `path`. */
int client_format_files(Client *client, const char *path, MrError *err) _must_check_;

/* write.c: puts a line before the text, by which a later run knows the file as its own. */
const char *client_mark_text(MrArena *arena, const char *text);
/* Changes nothing unless each file that it would replace is its own. Prints the paths of all files,
 * or only of those that change. */
int client_write_files(Ctl *ctl, const Client *client, const char *folder, bool prints_all,
                       MrError *err) _must_check_;
