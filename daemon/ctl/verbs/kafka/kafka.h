#pragma once

/* `millctl kafka`. A command talks to the brokers and adds rows, which are printed as a table, JSON
 * or YAML. */

#include "ctl/ctl.h"
#include "kafka/trees.h"
#include "kafka/view/survey.h"
#include "kafka/wire/errors.h"

typedef struct Admin Admin;

typedef struct AdminCommand {
        const char *noun, *action; /* action "": the command is one word */
        const char *arguments; /* for the usage; "[…]" is optional, and "…" allows several */
        const char *doc;
        int (*run)(Admin *admin, MrError *err);
        const char *columns; /* keys of the rows; those after "|" only with -o wide. NULL: it prints
                                by itself */
        const char *options; /* beside the common ones */
        const char *example; /* the words after the command */
} AdminCommand;

enum { ADMIN_CERTIFICATE, ADMIN_KEY, ADMIN_TRUST, _ADMIN_PEM_MAX };

struct Admin {
        Ctl *ctl;
        const AdminCommand *command;
        MrTree *options;          /* {NAME: [value, …]} */
        MrTree *words;            /* what is no option; once the command is known, its arguments */
        const Option *unfinished; /* see CommandLine */
        sd_event *event;
        KafkaClient *client;
        int64_t code;                              /* of the last admin_call(); see KafkaFailure */
        MrBuf pem[_ADMIN_PEM_MAX], user, password; /* of the client; empty if unused */
        MrTree *contact;   /* how the daemon reaches the cluster; NULL with --bootstrap-server */
        MrTree *described; /* the daemon's description of the cluster; NULL likewise */
        MrTree *rows;
        MrTree *problems; /* failures that did not stop the command */
        bool is_disabled; /* Kafka has turned off the kind that was last described */
        bool is_repeated; /* --watch runs the command again */
};

void admin_done(Admin *admin);

/* commands.c; both tables end with an empty row */
extern const AdminCommand admin_commands[];
extern const Option admin_options[];

/* options.c */
int admin_parse(Admin *admin, char **words, size_t n, MrError *err) _must_check_;
/* Takes the command from the front of the words. */
int admin_choose(Admin *admin, MrError *err) _must_check_;
/* Whether the first word is a whole command. */
bool admin_is_one_word(const Admin *admin);
int admin_check(const Admin *admin, MrError *err) _must_check_;
/* The names of the options of a command, or with NULL the common ones. The caller frees them. */
char *admin_option_names(const AdminCommand *command);
/* `command` NULL: whether all commands take it. */
bool admin_takes(const AdminCommand *command, const char *option);
/* The last value; "" for a flag; NULL if it was not given. */
const char *admin_option(const Admin *admin, const char *name);
const char *admin_word(const Admin *admin, size_t i);
/* Whether the name is among the arguments, or there are none. */
bool admin_names(const Admin *admin, const char *name);
/* Applies --set KEY=VALUE and --unset KEY as a merge patch: {KEY: "value" or null}. */
int admin_settings(const Admin *admin, MrTree *patch, MrError *err) _must_check_;

/* connect.c */
int admin_connect(Admin *admin, MrError *err) _must_check_;
int admin_clusters(Admin *admin, MrTree *names, MrError *err) _must_check_;
/* The first line of a file, or of standard input for "-". */
int admin_read_password(const char *path, MrBuf *out, MrError *err) _must_check_;

/* calls.c: the admin client, blocking */
int admin_call(Admin *admin, KafkaRequest request, MrTree **ret, MrError *err) _must_check_;
/* {NAME: body} for the arguments, or for all without arguments. */
int admin_describe(Admin *admin, const char *kind, MrTree **ret, MrError *err) _must_check_;
/* The same for a list of names, which may be NULL. */
int admin_describe_named(Admin *admin, const char *kind, const MrTree *names, MrTree **ret,
                         MrError *err) _must_check_;
/* Makes the wanted body from the one that was found. NULL stands for no entity on both sides. */
typedef int (*AdminEdit)(Admin *admin, const MrTree *found, MrTree **ret, MrError *err);
/* Changes the entity of each argument. Sends nothing if an edit fails. */
int admin_change(Admin *admin, const char *kind, AdminEdit edit, const char *result,
                 MrError *err) _must_check_;
typedef bool (*AdminWants)(const Admin *admin, const char *name);
int admin_survey(Admin *admin, AdminWants group, AdminWants topic, int64_t time_ms, MrTree **ret,
                 MrError *err) _must_check_;
int admin_survey_transactions(Admin *admin, AdminWants topic, MrTree **ret,
                              MrError *err) _must_check_;

/* users.c: appends the ACLs of a list of principals to `rows`, or with NULL all ACLs. */
int admin_read_acls(Admin *admin, const MrTree *principals, MrTree *rows,
                    MrError *err) _must_check_;
/* A new list of {resource, name}, for --topic, --group, --transactional-id and --on-cluster. */
MrTree *admin_named_resources(const Admin *admin);

/* losses.c: prints what changes of topics lose, and nothing for others. Each is {name, found,
 * wanted}. */
void admin_warn_of_losses(Admin *admin, const MrTree *changes);

/* report.c: has the daemon log the command. Call it once before the first write to Kafka. It does
 * nothing in a dry run or with --bootstrap-server, and a failure is only a warning. */
void admin_report(const Admin *admin);

/* print.c */
MrTree *admin_row(Admin *admin, const char *key, const char *value);
/* `result` is a word such as "deleted". A preview puts "would be" before it. */
void admin_set_result(const Admin *admin, MrTree *row, const char *result);
/* Leaves out a negative number, which means unknown. */
void admin_set_known(MrTree *row, const char *key, int64_t number);
void admin_problem(Admin *admin, const char *name, const char *why);
/* Notes the error code of a result as a problem. False if it has none. */
bool admin_refused(Admin *admin, const char *name, const MrTree *result);
/* Notes each argument that is no key of `found`. */
void admin_note_missing(Admin *admin, const MrTree *found);
void admin_print(const Admin *admin);
void admin_print_help(const Admin *admin);

/* complete.c: prints the candidates for the last word. */
void admin_complete(Admin *admin, char **words, size_t n);

int admin_topics_list(Admin *admin, MrError *err);
int admin_topics_describe(Admin *admin, MrError *err);
int admin_topics_config(Admin *admin, MrError *err);
int admin_topics_create(Admin *admin, MrError *err);
int admin_topics_alter(Admin *admin, MrError *err);
int admin_topics_delete(Admin *admin, MrError *err);
int admin_topics_elect(Admin *admin, MrError *err);
int admin_groups_list(Admin *admin, MrError *err);
int admin_groups_describe(Admin *admin, MrError *err);
int admin_groups_config(Admin *admin, MrError *err);
int admin_groups_alter(Admin *admin, MrError *err);
int admin_groups_reset(Admin *admin, MrError *err);
int admin_groups_delete(Admin *admin, MrError *err);
int admin_transactions_list(Admin *admin, MrError *err);
int admin_transactions_abort(Admin *admin, MrError *err);
int admin_acls_list(Admin *admin, MrError *err);
int admin_acls_show(Admin *admin, MrError *err);
int admin_acls_add(Admin *admin, MrError *err);
int admin_acls_remove(Admin *admin, MrError *err);
int admin_users_list(Admin *admin, MrError *err);
int admin_users_set(Admin *admin, MrError *err);
int admin_users_delete(Admin *admin, MrError *err);
int admin_quotas_list(Admin *admin, MrError *err);
int admin_quotas_alter(Admin *admin, MrError *err);
int admin_produce(Admin *admin, MrError *err);
int admin_consume(Admin *admin, MrError *err);
int admin_brokers(Admin *admin, MrError *err);
int admin_quorum(Admin *admin, MrError *err);
int admin_log_dirs(Admin *admin, MrError *err);
int admin_denied(Admin *admin, MrError *err);
int admin_old_clients(Admin *admin, MrError *err);
