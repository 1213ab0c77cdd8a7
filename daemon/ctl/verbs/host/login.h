#pragma once

/* Runs commands as root on a host, through the user's own ssh login and settings. ssh and the
 * commands write to the user's terminal. One connection serves all commands, so ssh asks for a
 * password once. */

#include <stdbool.h>

#include "sdk/tree.h"

typedef struct Login {
        char *user;
        char *host;    /* as the user wrote it, without brackets */
        char *port;    /* NULL: that of the user's ssh settings */
        bool is_here;  /* this very host, which needs no ssh */
        bool is_quiet; /* ssh prints no errors, because the host may be down */
        char *control; /* directory of the shared connection; NULL before the first command */
        int output;    /* a descriptor that gets the output of commands, of any size; 0: none */
        const char *otherwise; /* borrowed advice for a user who has no such login; may be NULL */
} Login;

/* Reads "[USER@]HOST[:PORT]". The default user is root, and any other needs sudo. */
int login_parse(const char *text, Login *ret, MrError *err) _must_check_;
/* Closes the connection. */
void login_done(Login *login);

/* The address and port that the user's ssh settings make of it. The caller frees the address. */
int login_resolve(Login *login, char **ret_address, int64_t *ret_port, MrError *err) _must_check_;
/* `words` end with NULL and reach the program unchanged. `input` is a descriptor, or negative for
 * none. Returns the exit code, or fails if ssh does. */
int login_run(Login *login, const char *const *words, int input, MrBuf *out,
              MrError *err) _must_check_;
/* Runs a command of the script millrace-enrol, which the host need not have. Fails unless it
 * succeeds. `key` and `out` may be NULL. */
int login_enrol(Login *login, const char *command, const char *key, int input, MrBuf *out,
                MrError *err) _must_check_;
/* Replaces `ret` with the facts that this script prints, as a map of strings. */
int login_facts(Login *login, MrTree **ret, MrError *err) _must_check_;
/* Reads lines "KEY VALUE" or "KEY=VALUE" into a new map, and destroys the text. */
MrTree *login_pairs_read(MrBuf *text, char separator);
