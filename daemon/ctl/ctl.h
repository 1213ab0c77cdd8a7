#pragma once

/* millctl: one context, one table of verbs, one file per verb. A verb prints to ctl->out, explains
 * failures on ctl->errors and returns the exit code of the program. */

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "ctl/options.h"
#include "io/documents.h"
#include "io/plugins.h"
#include "model/registry.h"

#define CTL_SOCKET "/run/millrace/api.sock"

enum {
        CTL_OK = 0,
        CTL_FAILED = 1,
        CTL_USAGE = 2,
        CTL_TIMEOUT = 3,
};

/* See relay.h. It is empty unless the kubectl plugin has started this program. */
typedef struct Relay {
        const char *command, *ns, *mark;
        int answers;
} Relay;

typedef struct Ctl {
        FILE *out, *errors; /* during ctl_main(), they escape control characters */
        FILE *raw;          /* the output itself, for archives and messages */
        const char *socket;
        const char *kubeconfig;   /* NULL: use the socket */
        struct CtlRemote *remote; /* what that file says */
        bool is_utf8;             /* the terminal shows lines and corners */
        Registry *registry;       /* NULL until ctl_registry() */
        Plugins plugins;
        const char *verb; /* whose help a wrong use names; may be NULL */
        Options options;  /* of the verb */
        Relay relay;
        bool has_checked_daemon; /* its release is not too old */
        char *unknown_kind;      /* what ctl_kind() has refused; ctl_fail() gives a hint for it */
} Ctl;

void ctl_done(Ctl *ctl);
/* Parses the command line and runs the verb. */
int ctl_main(Ctl *ctl, int argc, char *argv[]);

/* The kinds, from the operand plugins; loaded once. */
int ctl_registry(Ctl *ctl, const Registry **ret, MrError *err) _must_check_;
/* By name, plural or short name ("kafka", "Kafka", "k"); secrets count as a kind here. */
int ctl_kind(Ctl *ctl, const char *name, const MrKind **ret, MrError *err) _must_check_;
/* The same for a word that may be something else. NULL: it is not a kind. */
const MrKind *ctl_find_kind(Ctl *ctl, const char *name);
bool kind_is_secret(const MrKind *kind);
/* "kafka.kafka.strimzi.io/my-cluster", as kubectl names a resource. The caller frees it. */
char *kind_title(const MrKind *kind, const char *name);

/* Reads the documents of all -f files. Each file must have at least one. Documents for other
 * programs are reported in one warning. */
int ctl_documents(Ctl *ctl, const Registry **ret_registry, Documents *ret,
                  MrError *err) _must_check_;

/* Prints "millctl: …" and returns CTL_FAILED. */
int ctl_fail(Ctl *ctl, const MrError *err);
int ctl_fail_text(Ctl *ctl, const char *format, ...) _printf_(2, 3);
/* A hint how the verb is used; CTL_USAGE. */
int ctl_misused(Ctl *ctl, const char *format, ...) _printf_(2, 3);
/* "file:line:column: warning: path: message" for each; see offline_mark_warning(). A warning of
 * several resources stands once, with their names. */
void ctl_print_warnings(Ctl *ctl, const MrTree *warnings);
void ctl_add_warning(const Document *document, const char *message, MrTree *warnings);
/* Prints the warnings that hold on every platform. */
void ctl_warn_of_documents(Ctl *ctl, const Documents *documents);
void ctl_print(Ctl *ctl, const MrBuf *text);

/* Whether a command that needs --yes may act. If not, it prints a preview instead. */
bool ctl_is_confirmed(const Ctl *ctl);
/* Ends each preview, and returns the exit code: a failure, unless --dry-run asked for it. */
int ctl_end_preview(Ctl *ctl);

/* Where a command works. Those for hosts only come last. */
typedef enum Where {
        WHERE_ALL, /* for a subcommand: as its verb */
        WHERE_OFFLINE,
        WHERE_PACKAGE, /* on all platforms, but not through the kubectl plugin */
        WHERE_HOSTS,
        WHERE_CONTROL_HOST,
        WHERE_THAT_HOST,
} Where;

typedef struct Verb {
        const char *name;
        const char *options;   /* names from ctl_options, separated by spaces */
        const char *arguments; /* for the usage line */
        const char *doc;       /* one line */
        const char *more;      /* further lines of its help; may be NULL */
        int (*run)(Ctl *ctl);
        bool has_own_options; /* it gets its command line unparsed, as arguments */
        Where where;
        const char
                *examples; /* lines without "millctl "; NULL only if the help leaves the verb out */
        const struct Verb *subcommands; /* NULL name at the end; may be NULL */
} Verb;

extern const Verb adopt_subcommands[], create_subcommands[], host_subcommands[],
        procedure_subcommands[], relocate_subcommands[], secret_subcommands[];

typedef struct VerbGroup {
        const char *title;
        const Verb *verbs; /* NULL name at the end */
} VerbGroup;

extern const VerbGroup verb_groups[]; /* NULL title at the end */
/* Also finds the verbs that the help leaves out. */
const Verb *verb_find(const char *name);
const Verb *verb_find_among(const Verb *verbs, const char *name);
/* If `words` begin with a subcommand, it prints only the help of that. */
void verb_print_help(Ctl *ctl, const Verb *verb, char **words, size_t n);
/* The part of a help between the description and the options. */
void help_print_use(Ctl *ctl, Where where, const char *examples);

/* verbs/apply.c: prints each result, and returns the exit code. */
int apply_documents(Ctl *ctl, const Documents *documents);

int verb_adopt(Ctl *ctl);
int verb_apply(Ctl *ctl);
int verb_approve(Ctl *ctl);
int verb_withdraw(Ctl *ctl);
int verb_decline(Ctl *ctl);
int verb_backup(Ctl *ctl);
int verb_restore(Ctl *ctl);
int verb_review(Ctl *ctl);
int verb_bundle(Ctl *ctl);
int verb_check(Ctl *ctl);
int verb_client_config(Ctl *ctl);
int verb_completion(Ctl *ctl);
int verb_delete(Ctl *ctl);
int verb_describe(Ctl *ctl);
int verb_crd(Ctl *ctl);
int verb_create(Ctl *ctl);
int verb_edit(Ctl *ctl);
int verb_scale(Ctl *ctl);
int verb_explain(Ctl *ctl);
int verb_get(Ctl *ctl);
int verb_help(Ctl *ctl);
int verb_hold(Ctl *ctl);
int verb_host(Ctl *ctl);
int verb_init(Ctl *ctl);
int verb_install(Ctl *ctl);
int verb_kafka(Ctl *ctl);
int verb_kubeconfig(Ctl *ctl);
int verb_logs(Ctl *ctl);
int verb_plan(Ctl *ctl);
int verb_procedure(Ctl *ctl);
int verb_release(Ctl *ctl);
int verb_annotate(Ctl *ctl);
int verb_pause(Ctl *ctl);
int verb_resume(Ctl *ctl);
int verb_rebalance(Ctl *ctl);
int verb_list(Ctl *ctl);
int verb_recover_quorum(Ctl *ctl);
int verb_recovery_step(Ctl *ctl);
int verb_relocate(Ctl *ctl);
int verb_relocation_step(Ctl *ctl);
int verb_start_empty(Ctl *ctl);
int verb_delete_data(Ctl *ctl);
int verb_undelete(Ctl *ctl);
int verb_free_reserve(Ctl *ctl);
int verb_migrate(Ctl *ctl);
int verb_move(Ctl *ctl);
int verb_restart(Ctl *ctl);
int verb_stop(Ctl *ctl);
int verb_start(Ctl *ctl);
int verb_secret(Ctl *ctl);
int verb_top(Ctl *ctl);
int verb_version(Ctl *ctl);
int verb_wait(Ctl *ctl);
