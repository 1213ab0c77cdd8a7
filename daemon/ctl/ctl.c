/* Shared by all verbs: the verb table, kinds, and error output. */

#include "ctl/ctl.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "ctl/remote.h"
#include "reconcile/ignored.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

const Verb ctl_verbs[] = {
        {"apply", "filename namespace", "-f FILE|DIR|-…", "create or update resources from files",
         NULL, verb_apply},
        {"edit", "namespace", "KIND NAME", "change a resource in your editor",
         "The editor is $VISUAL, $EDITOR or vi. An empty or unchanged file cancels the edit.\n",
         verb_edit},
        {"scale", "namespace replicas", "KIND NAME --replicas N",
         "set the number of nodes of a pool or cluster",
         "A broker is removed only after its partitions were moved to other brokers.\n",
         verb_scale},
        {"rebalance", "namespace timeout", "CLUSTER [MODE [ID…] | approve | stop]",
         "propose moves of partitions, and run them",
         "Modes: full (the default), disks, leaders, add-brokers ID…, remove-brokers ID….\n"
         "Nothing moves until you approve the proposal.\n",
         verb_rebalance},
        {"delete", "filename namespace no-wait timeout", "-f FILE|DIR|-… | KIND NAME…",
         "delete resources; storage stays unless the spec says otherwise", NULL, verb_delete},
        {"get", "namespace all-namespaces output watch selector", "KIND[,KIND…] [NAME…]",
         "show resources",
         "Formats: wide, yaml, json, name. KIND is a kind, its plural or short name, or secrets or "
         "all.\n",
         verb_get},
        {"describe", "namespace output", "KIND NAME | node NAME [FILE]",
         "show a resource with its nodes, what they wait for, and recent events",
         "Formats: json, yaml.\n"
         "With node, it lists the files of a node on any host, or prints one with passwords "
         "masked.\n",
         verb_describe},
        {"top", "namespace output watch", "[brokers|topics|groups] [CLUSTER]",
         "show writes, lag and disk use, live",
         "In a terminal it runs until you press Ctrl-C. Otherwise it prints once, or with -w "
         "after\n"
         "each reading. Formats: json.\n",
         verb_top},
        {"plan", "filename namespace platform output",
         "[KIND NAME] | [--platform NAME] -f FILE|DIR…", "show what would be done next, and why",
         "Formats: text, wide (every object), json, and with --platform also manifests.\n"
         "-f shows what applying the files would do. --platform needs no daemon, network or "
         "root.\n",
         verb_plan},
        {"explain", "recursive output", "KIND[.FIELD…]",
         "show what a field means, its bounds and default",
         "'annotations' lists the annotations, and the key of one explains it.\n", verb_explain},
        {"crd", "", "[KIND…]",
         "print CustomResourceDefinitions, for kubectl apply --server-side -f -", NULL, verb_crd},
        {"wait", "namespace for timeout", "KIND/NAME…",
         "wait until resources are ready, and show what they wait for",
         "The exit code is 3 after a timeout.\n", verb_wait},
        {"install", "from sha512", "kafka VERSION",
         "download and check a release, and offer it on this host",
         "It needs root, and adds the release to /etc/millrace/hostd.yaml.\n", verb_install},
        {"check", "heap", "", "check whether this host can run Kafka, and say what to change", NULL,
         verb_check},
        {"host", "wait zones package user standby lose-data timeout", "COMMAND",
         "add, drain, replace, remove and upgrade hosts",
         "add [NAME=]USER@HOST…   install millrace there with your own ssh login, and manage it\n"
         "invite                  print a line to run on a host where you have no such login\n"
         "join KEY-TYPE KEY       that line: authorize the key, and print this host as a resource\n"
         "drain NAME              move or stop its nodes, when quorum and replicas allow\n"
         "maintain NAME           stop its nodes in the same way, but move nothing\n"
         "undrain NAME            end a drain or maintenance: let it run nodes again\n"
         "ok-to-stop NAME         say whether it can shut down now; exits with 0 only if so\n"
         "replace OLD USER@NEW    start the nodes of a lost host on a new one, with empty disks\n"
         "remove NAME             forget a host that has no nodes\n"
         "leave                   on a removed host: revoke the key of its daemon\n"
         "standby [NAME…]         keep a copy of the state there; without a name: check this "
         "one's\n"
         "unstandby NAME          end that, and delete its copy\n"
         "invite --standby NAME   make a standby without a login: print a secret line for it\n"
         "join --standby          on that host: read the line, and wait for the first copy\n"
         "leave --standby         on a former standby: delete its copy\n"
         "takeover [FILE]         on a standby: become the control host\n"
         "upgrade [NAME…]         install this host's package on the others, one by one\n",
         verb_host},
        {"hold", "namespace reason", "NODE", "stop managing a node during maintenance", NULL,
         verb_hold},
        {"release", "namespace", "NODE", "end a hold", NULL, verb_release},
        {"pause", "namespace", "KIND NAME…", "leave resources and their nodes as they are", NULL,
         verb_pause},
        {"resume", "namespace", "KIND NAME…", "end a pause", NULL, verb_resume},
        {"annotate", "namespace", "KIND NAME… KEY=VALUE",
         "set an annotation, or remove it with KEY-", NULL, verb_annotate},
        {"approve", "namespace", "[KIND NAME [TOKEN…]]",
         "list what waits for your approval, or approve it",
         "A token approves exactly the loss that is listed with it, once.\n", verb_approve},
        {"withdraw", "namespace", "NODE | KIND NAME [TOKEN…]",
         "take back requests and unused approvals",
         "With a node, it withdraws its restart, discard, renewal or move. With a resource, it\n"
         "withdraws those of all its nodes, and its approvals. With tokens, it withdraws only "
         "those.\n",
         verb_withdraw},
        {"restart", "namespace reason", "NODE | KIND NAME",
         "restart a node, or all nodes of a cluster one by one", NULL, verb_restart},
        {"renew", "namespace reason lose-data", "NODE",
         "start a node empty after its disk has lost its data",
         "Partitions with no other replica are lost. A node that still has its data is refused.\n"
         "A broker waits until other brokers lead its other partitions. With --lose-data, their\n"
         "best replicas are elected first, and the messages that those lack are lost.\n"
         "If half or more of the controllers are lost, they wait for 'millctl recover'.\n",
         verb_renew},
        {"migrate", "namespace dry-run finalize rollback timeout", "kafka NAME",
         "move a cluster from ZooKeeper to KRaft",
         "It adds a pool of controllers, switches the brokers to KRaft, and prints the resources "
         "to\n"
         "keep. It stops before the last step. Run it again with --finalize or --rollback.\n",
         verb_migrate},
        {"recover", "namespace lose-data user timeout", "CLUSTER",
         "restore a lost majority of controllers from the best survivor",
         "It shows what it would do and what may be lost. With --lose-data, it does that.\n",
         verb_recover},
        {"discard", "namespace reason", "[NODE]", "delete a node's data and start it empty",
         "The node stops when all that it has is in sync on other nodes. Its data goes only if "
         "other\n"
         "brokers then lead all its partitions; otherwise it starts again, and the request waits.\n"
         "For a removed node, it deletes the kept storage at once, or else what is set aside.\n"
         "Without a node, it lists the kept storage of removed nodes.\n",
         verb_discard},
        {"undelete", "namespace", "[CLUSTER | NODE | ID]",
         "bring back data that a host has set aside",
         "Hosts keep the data of a removed claim for 24 hours. It never replaces other data.\n"
         "Without an argument, it lists that data.\n",
         verb_undelete},
        {"free-reserve", "namespace", "NODE",
         "give a node on a full disk the space that is held back",
         "The node can then start and delete old data, so lower the retention of topics first.\n"
         "The reserve returns when the disk has room again.\n",
         verb_free_reserve},
        {"move", "namespace", "NODE HOST", "move a node to another host",
         "It waits until everything the node has is in sync on other nodes. It then deletes the\n"
         "node's data and starts it empty on HOST. Naming its present host cancels a move.\n",
         verb_move},
        {"secret", "namespace output owner", "list | get NAME",
         "show secrets, or write them to files",
         "-o yaml prints all of it, -o DIR writes one file (mode 0600) for each key.\n",
         verb_secret},
        {"kubeconfig", "namespace output role expires revoke", "[NAME --role ROLE]",
         "give kubectl, Ansible or millctl access from another host",
         "It writes NAME.kubeconfig, or the file of -o, or with -o - to standard output.\n"
         "-n A,B limits it to these namespaces; without -n it has all of them.\n"
         "Without arguments, it lists the valid kubeconfigs.\n",
         verb_kubeconfig},
        {"backup", "passphrase-file host-key", "FILE",
         "save resources, CAs and identities to an encrypted file",
         "A restore needs the passphrase, or with --host-key the same host.\n", verb_backup},
        {"restore", "passphrase-file", "FILE", "restore a backup, while the daemon is stopped",
         "Existing files are left unchanged.\n", verb_restore},
        {"review", "namespace timeout", "[accept KIND/NAME… | accept CODE]",
         "show or accept what a restore would change",
         "A restored resource that differs from what runs does nothing until you accept its "
         "plan.\n",
         verb_review},
        {"bundle", "", "FILE", "collect facts, plans, outcomes and versions for a support request",
         "Secret values are masked. FILE is a tar.gz archive with names, addresses and settings.\n"
         "Review it before you share it.\n",
         verb_bundle},
        {"logs", "namespace follow lines since host", "NODE", "show what a node has logged", NULL,
         verb_logs},
        {"kafka", "", "COMMAND",
         "work with topics, messages, consumer groups, ACLs, users and quotas",
         "millctl kafka --help lists the commands and their options.\n", verb_kafka, true},
        {"version", "", "", "show the versions of this program and of the daemon", NULL,
         verb_version},
        {"completion", "namespace", "WHAT",
         "words for shell completion: verbs, options VERB, kinds, names KIND, nodes, platforms, "
         "fields PATH",
         NULL, verb_completion},
        {"help", "", "[VERB]", "show this, or how a verb is used", NULL, verb_help},
        {},
};

const Verb *verb_find(const char *name) {
        for (const Verb *verb = ctl_verbs; verb->name; verb++)
                if (mr_streq(verb->name, name))
                        return verb;
        return NULL;
}

bool kind_is_secret(const MrKind *kind) {
        return mr_streq(kind->name, "Secret") && mr_streq(kind->group, "");
}

static void plugin_refused(void *userdata, const char *path _unused_, const MrError *err) {
        Ctl *ctl = userdata;
        _cleanup_free_ char *text = mr_error_text(err);

        fprintf(ctl->errors, "millctl: %s\n", text);
}

int ctl_registry(Ctl *ctl, const Registry **ret, MrError *err) {
        if (!ctl->registry) {
                unsigned owner = 0;
                _cleanup_free_ char *directory = plugins_directory(&owner);
                _cleanup_(registry_freep) Registry *registry = registry_new();

                int r = plugins_load(directory, owner, plugin_refused, ctl, &ctl->plugins, err);
                if (r >= 0)
                        r = plugins_register(&ctl->plugins, registry, err);
                if (r < 0)
                        return r;
                ctl->registry = TAKE(registry);
        }
        *ret = ctl->registry;
        return 0;
}

int ctl_kind(Ctl *ctl, const char *name, const MrKind **ret, MrError *err) {
        const Registry *registry;
        _cleanup_buf_ MrBuf known = {};

        int r = ctl_registry(ctl, &registry, err);
        if (r < 0)
                return r;
        /* kubectl also takes "kafka.kafka.strimzi.io". */
        _cleanup_free_ char *first = mr_strndup(name, strcspn(name, "."));
        *ret = registry_find(registry, first);
        if (*ret && (!strchr(name, '.') || mr_streq(strchr(name, '.') + 1, (*ret)->group)))
                return 0;
        for (size_t i = 0; registry_kinds(registry)[i]; i++)
                mr_buf_printf(&known, "%s%s", i > 0 ? ", " : "",
                              registry_kinds(registry)[i]->plural);
        return mr_fail(err, MR_INVALID, NULL, "there is no resource kind %s; the kinds are %s",
                       name, mr_buf_text(&known));
}

char *kind_title(const MrKind *kind, const char *name) {
        char *title = *kind->group ? mr_strf("%s.%s/%s", kind->name, kind->group, name)
                                   : mr_strf("%s/%s", kind->name, name);

        for (char *c = title; *c && *c != '.' && *c != '/'; c++)
                *c = (char) tolower((unsigned char) *c);
        return title;
}

int ctl_fail(Ctl *ctl, const MrError *err) {
        /* An error in a file begins with its place, so that editors find it. */
        for (const MrError *one = err; one; one = one->next) {
                _cleanup_free_ char *text = mr_error_text_one(one);
                fprintf(ctl->errors, "%s%s\n", one->source ? "" : "millctl: ", text);
        }
        if (err->n_omitted > 0)
                fprintf(ctl->errors, "millctl: %zu more errors; correct these first\n",
                        err->n_omitted);
        return CTL_FAILED;
}

int ctl_fail_text(Ctl *ctl, const char *format, ...) {
        va_list args;
        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        fprintf(ctl->errors, "millctl: %s\n", text);
        return CTL_FAILED;
}

int ctl_misused(Ctl *ctl, const char *format, ...) {
        va_list args;
        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        fprintf(ctl->errors, "millctl: %s\nSee millctl help.\n", text);
        return CTL_USAGE;
}

void ctl_print(Ctl *ctl, const MrBuf *text) {
        fputs(mr_buf_text(text), ctl->out);
}

void ctl_print_warnings(Ctl *ctl, const char *source, const MrTree *warnings) {
        for (size_t i = 0; i < mr_tree_size(warnings); i++) {
                const MrTree *warning = mr_tree_at(warnings, i);
                const char *path = mr_tree_get_string(warning, "path"),
                           *file = mr_tree_get_string(warning, "source");
                int64_t line = mr_tree_get_int(warning, "line", 0);

                /* This warning depends on the platform, so the daemon reports it. */
                if (ignored_is_open(warning))
                        continue;
                if (file || source)
                        fprintf(ctl->errors, "%s:", file ? file : source);
                if (line > 0)
                        fprintf(ctl->errors, "%lld:%lld:", (long long) line,
                                (long long) mr_tree_get_int(warning, "column", 1));
                fprintf(ctl->errors, "%swarning: %s%s%s\n", file || source || line > 0 ? " " : "",
                        path ? path : "", path ? ": " : "", mr_tree_get_string(warning, "message"));
        }
}

void ctl_done(Ctl *ctl) {
        if (ctl->remote)
                ctl_remote_done(ctl->remote);
        free(ctl->remote);
        registry_free(ctl->registry);
        plugins_done(&ctl->plugins);
        options_done(&ctl->options);
}

/* Options before the verb. `ret_verb` is set by those that are verbs themselves. Returns the index
 * of the verb. */
static int read_globals(Ctl *ctl, int argc, char *argv[], const char **ret_verb, MrError *err) {
        static const Option table[] = {
                {"socket", "PATH"},      {"context", "PATH"},        {"kubeconfig", "FILE"},
                {"help", .letter = 'h'}, {"version", .letter = 'V'}, {},
        };
        const Syntax syntax = {"millctl", table, .stops_at_command = true};
        _cleanup_(command_line_done) CommandLine line = {};
        const char *usual_socket = ctl->socket;

        int r = command_line_parse(&syntax, argv + 1, argc > 0 ? (size_t) argc - 1 : 0, &line, err);
        if (r < 0)
                return r;
        for (size_t i = 0; i < line.n_options; i++) {
                const GivenOption *given = &line.options[i];
                if (!given->option->value)
                        *ret_verb = given->option->name;
                else if (mr_streq(given->option->name, "kubeconfig"))
                        ctl->kubeconfig = given->value;
                else
                        ctl->socket = given->value;
        }
        if (ctl->kubeconfig && ctl->socket != usual_socket)
                return mr_fail(err, MR_INVALID, NULL,
                               "--kubeconfig uses the current context of its file; leave out "
                               "--socket and --context");
        return argc - (int) line.n_arguments;
}

/* These would mix the files, keys and packages of this machine with the state of another. */
static bool needs_control_host(const Verb *verb, const Options *options) {
        static const char *const local[] = {"backup",  "check",   "install", "kubeconfig",
                                            "recover", "restore", "review"};
        static const char *const remote[] = {"drain", "maintain", "ok-to-stop", "remove",
                                             "undrain"};

        if (verb->run == verb_host && options->n_arguments > 0)
                return !mr_is_among(options->arguments[0], remote, MR_ELEMENTS(remote));
        return mr_is_among(verb->name, local, MR_ELEMENTS(local));
}

static int run_verb(Ctl *ctl, const Verb *verb) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!ctl->kubeconfig)
                return verb->run(ctl);
        if (needs_control_host(verb, &ctl->options))
                return ctl_misused(
                        ctl,
                        "this command does not work with --kubeconfig; run it on the control host");
        ctl->remote = mr_new(CtlRemote, 1);
        return ctl_remote_read(ctl->kubeconfig, ctl->remote, &err) < 0 ? ctl_fail(ctl, &err)
                                                                       : verb->run(ctl);
}

int ctl_main(Ctl *ctl, int argc, char *argv[]) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const char *name = NULL;

        int first = read_globals(ctl, argc, argv, &name, &err);
        if (first < 0)
                return ctl_misused(ctl, "%s", err.message);
        if (name)
                return run_verb(ctl, verb_find(name));
        if (first >= argc) {
                (void) verb_help(ctl);
                return CTL_USAGE;
        }
        const Verb *verb = verb_find(argv[first]);
        if (!verb)
                return ctl_misused(ctl, "there is no verb %s", argv[first]);
        if (verb->has_own_options)
                ctl->options = (Options){.arguments = argv + first + 1,
                                         .n_arguments = (size_t) (argc - first - 1)};
        else if (options_read(verb->options, argc - first, argv + first, &ctl->options, &err) < 0)
                return ctl_misused(ctl, "%s", err.message);
        if (!ctl->options.help)
                return run_verb(ctl, verb);
        verb_print_help(ctl, verb);
        return CTL_OK;
}
