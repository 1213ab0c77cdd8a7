#pragma once

/* `millctl host`. Its commands prepare machines and edit Host resources. The daemon does the rest.
 */

#include "ctl/ctl.h"
#include "ctl/verbs/host/login.h"

typedef struct HostCommand {
        const char *name;
        size_t min, max; /* number of arguments */
        /* A positive result is an exit code, whose cause is printed already. */
        int (*run)(Ctl *ctl, char **words, size_t n, MrError *err);
} HostCommand;

extern const HostCommand host_commands[]; /* NULL name at the end */

/* resources.c */

/* All Host resources, as a map by name. */
int hosts_list(Ctl *ctl, MrTree **ret, MrError *err) _must_check_;
/* Borrows one from that map. The error lists the names that exist. */
int hosts_find(const MrTree *hosts, const char *name, const MrTree **ret,
               MrError *err) _must_check_;
/* The string at a path such as "spec.address", or NULL. */
const char *host_text(const MrTree *host, const char *path);
/* The reason of its condition Ready, or NULL before the daemon has looked. */
const char *host_state(const MrTree *host);
/* Whether the daemon is connected to it. A drained host answers, but is not ready. */
bool host_answers(const MrTree *host);
/* A new resource for the machine with these facts. */
MrTree *host_document(const char *name, const char *address, int64_t port, const MrTree *facts);
/* `body` is a resource for POST, a merge patch for PATCH, and NULL for DELETE. */
int host_send(Ctl *ctl, const char *method, const char *name, const MrTree *body, bool is_dry_run,
              MrError *err) _must_check_;
/* Waits until the daemon reaches the host, and sees the version and build of the facts `installed`
 * there, unless those are NULL. Then prints its state. */
int host_wait(Ctl *ctl, const char *name, const MrTree *installed, MrError *err) _must_check_;

/* package.c */

/* The package that other hosts get. It is made when the first one needs it. */
typedef struct HostPackage {
        const char *given; /* by --package; NULL: this host's own */
        char *made;        /* a temporary file */
} HostPackage;

void host_package_done(HostPackage *package);
/* Fails if the package cannot be had, or does not fit the machine with these facts. */
int host_package_prepare(HostPackage *package, const Login *login, const MrTree *facts,
                         MrError *err) _must_check_;
int host_package_install(const HostPackage *package, Login *login, MrError *err) _must_check_;
/* Whether the machine has no millrace that can be enrolled, or one that is not current. */
bool host_package_is_due(const MrTree *facts);
/* Whether the "version" and "build" of a host's facts or status are this host's, or newer. */
bool host_package_is_current(const MrTree *installed);

/* distributions.c */

/* The arguments of millrace-fetch, with "" for what is not given. */
typedef struct HostRelease {
        const char *software, *version, *from, *sha512, *mirror;
} HostRelease;

/* Gives the host this one's distributions, unless its hostd.yaml has some. It also gets the cached
 * archive of each entry that both have. */
int host_distributions_copy(Ctl *ctl, const char *name, Login *login, MrError *err) _must_check_;
/* Sends what this host has cached for the release, and sets `ret_sum`, which the caller frees.
 * Does neither if one of the two hosts lists another source. Returns 1 if that host must install
 * from its cache instead of `from`. */
int host_download_send(Ctl *ctl, Login *login, const HostRelease *release, char **ret_sum,
                       MrError *err) _must_check_;

/* add.c */

/* `logins` are "[NAME=][USER@]HOST[:PORT]". `replaces` may be NULL. With it, the one login may also
 * be the name of a spare Host. A dry run only checks them. */
int hosts_add(Ctl *ctl, char **logins, size_t n, const char *replaces, MrError *err) _must_check_;

/* spare.c */

/* Lets the Host `name` replace the Host `lost`, if it is ready and has no nodes. */
int spare_assign(Ctl *ctl, const MrTree *hosts, const char *name, const char *lost,
                 MrError *err) _must_check_;

/* clones.c */

/* A machine that is about to be added. */
typedef struct Newcomer {
        Login login;
        char *name;
        bool is_named; /* by the user */
        char *address;
        int64_t port;
        MrTree *facts;
        bool is_standby; /* it becomes one */
        bool is_known;   /* it has a Host already */
        bool is_ours;    /* see host_is_ours() */
} Newcomer;

/* Whether the machine has another id than when it got the daemon's key. */
bool host_is_copy(const MrTree *facts);
/* Whether the daemon with this key and term has managed this very machine. An old backup may lack
 * its Host. */
bool host_is_ours(const MrTree *facts, const char *key, int64_t term);

/* Decides which Host the machine is, and refuses a clone or a name that is taken. `hosts` also has
 * the earlier machines of the same command. */
int newcomer_identify(Newcomer *one, const MrTree *hosts, const char *replaces,
                      MrError *err) _must_check_;
/* Refuses a machine with nodes. They belong to another daemon, or to the original of a clone. */
int host_nodes_check(const MrTree *facts, const char *host, MrError *err) _must_check_;
/* Refuses a machine that a brain with another key than `key` manages. */
int host_brain_check(const MrTree *facts, const char *key, const char *host,
                     MrError *err) _must_check_;
/* Refuses a machine where millrace-remote has a shell such as nologin. */
int host_shell_check(const MrTree *facts, const char *host, MrError *err) _must_check_;

/* logs.c */

/* Whether the Host is this machine. */
bool host_is_local(const MrTree *host);
/* The host of --host, or else of the node. `ret` is NULL for this machine, and the caller frees it.
 */
int host_of_node(Ctl *ctl, const char *node, char **ret, MrError *err) _must_check_;
int host_logs_print(Ctl *ctl, const char *host, const char *node, MrError *err) _must_check_;
/* Asks the daemon for a page of a log or for a file; see `logs` in sdk/platform.h. */
int host_read(Ctl *ctl, const MrTree *request, MrTree **ret, MrError *err) _must_check_;
/* Prints the base64 text of such an answer. */
void host_text_print(Ctl *ctl, const char *encoded);
/* Passes on the lines of a node's journal, and moves the request behind them. Returns 1 if it has
 * stopped before the end, because the node logs too much. */
int host_read_journal(Ctl *ctl, MrTree *request, void (*add)(const char *line, void *userdata),
                      void *userdata, MrError *err) _must_check_;

/* stop.c: a positive result is an exit code, as for a HostCommand. */

/* As hosts_list(), but fails if there is no Host. */
int hosts_list_several(Ctl *ctl, MrTree **ret, MrError *err) _must_check_;
/* `host ok-to-stop`. The keys of the clusters that run nodes there are added to the map `clusters`,
 * which may be NULL. */
int host_ask_to_stop(Ctl *ctl, const char *name, MrTree *clusters, MrError *err) _must_check_;
/* `host maintain`, or `host undrain`. */
int host_set_maintenance(Ctl *ctl, const char *name, bool is_on, MrError *err) _must_check_;

/* upgrade.c */

/* Logs in as the user, and checks that the machine is this Host. For `otherwise`, see Login. */
int host_log_in(const Ctl *ctl, const MrTree *host, const char *otherwise, Login *ret,
                MrTree **ret_facts, MrError *err) _must_check_;

/* standby.c */

/* Makes a host a standby over an open login, and waits for its first copy. */
int standby_make(Ctl *ctl, const MrTree *host, Login *login, MrError *err) _must_check_;
/* Stores the key of its copy on the standby. */
int standby_key_send(Login *login, const char *key, MrError *err) _must_check_;

/* node-files.c */

/* Prints a file of the node, or lists its files if `file` is NULL. */
int node_files_print(Ctl *ctl, const char *node, const char *file, MrError *err) _must_check_;

/* The commands with a file of their own. `words` are their arguments. */
int host_drain(Ctl *ctl, char **words, size_t n, MrError *err);
int host_maintain(Ctl *ctl, char **words, size_t n, MrError *err);
int host_undrain(Ctl *ctl, char **words, size_t n, MrError *err);
int host_ok_to_stop(Ctl *ctl, char **words, size_t n, MrError *err);
int host_patch(Ctl *ctl, char **words, size_t n, MrError *err);
int host_remove(Ctl *ctl, char **words, size_t n, MrError *err);
int host_leave(Ctl *ctl, char **words, size_t n, MrError *err);
int host_replace(Ctl *ctl, char **words, size_t n, MrError *err);
int host_upgrade(Ctl *ctl, char **words, size_t n, MrError *err);
int host_standby(Ctl *ctl, char **words, size_t n, MrError *err);
int host_unstandby(Ctl *ctl, char **words, size_t n, MrError *err);
int host_promote(Ctl *ctl, char **words, size_t n, MrError *err);
int host_standby_invite(Ctl *ctl, char **words, size_t n, MrError *err);
int host_standby_join(Ctl *ctl, char **words, size_t n, MrError *err);
int host_standby_leave(Ctl *ctl, char **words, size_t n, MrError *err);
