#pragma once

/* The parser of all command lines of millctl. Tables of options drive it, and the help. */

#include <stdbool.h>
#include <stdio.h>

#include "sdk/error.h"

typedef struct Option {
        const char *name;  /* "filename" */
        const char *value; /* "FILE"; NULL: a flag */
        const char *doc;
        char letter;   /* 0: none */
        size_t offset; /* of its member, if the table's owner stores options in a struct */
} Option;

typedef struct Syntax {
        const char *command;   /* for errors */
        const Option *table;   /* ends with an empty row */
        const char *names;     /* the rows that it takes, separated by spaces; NULL: all */
        bool stops_at_command; /* everything from the first argument on is an argument */
} Syntax;

typedef struct GivenOption {
        const Option *option;
        const char *value; /* "" for a flag */
        size_t place;      /* the number of arguments before it */
} GivenOption;

/* Both arrays are in the order of the line, and borrow its words. */
typedef struct CommandLine {
        GivenOption *options;
        size_t n_options;
        char **arguments;
        size_t n_arguments;
        const Option *unfinished; /* the last word, if it is an option that lacks its value */
} CommandLine;

/* After a failure, `ret` has the words before the wrong one. It must be freed in both cases. */
int command_line_parse(const Syntax *syntax, char **words, size_t n, CommandLine *ret,
                       MrError *err) _must_check_;
void command_line_done(CommandLine *line);

/* Whether a command with these `names` takes the option. All take --help. All with --dry-run take
 * --yes, but only those that need it list it. A name in parentheses is taken, but not listed. */
bool option_is_taken(const char *names, const char *name);
/* Whether its help and completion show the option. */
bool option_is_listed(const char *names, const char *name);
void options_print_help(const Option *table, const char *names, FILE *out);
