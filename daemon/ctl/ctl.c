/* Shared by all verbs: the start of a verb, kinds, and error output. */

#include "ctl/ctl.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <string.h>

#include "ctl/hints.h"
#include "ctl/names.h"
#include "ctl/printable.h"
#include "ctl/relay.h"
#include "ctl/remote.h"
#include "io/command-name.h"
#include "reconcile/ignored.h"
#include "reconcile/offline.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define NAMED_MAX 10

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

const MrKind *ctl_find_kind(Ctl *ctl, const char *name) {
        const char *dot = strchr(name, '.');
        const Registry *registry;

        if (ctl_registry(ctl, &registry, NULL) < 0)
                return NULL;
        /* kubectl also takes "kafka.kafka.strimzi.io". */
        _cleanup_free_ char *first = mr_strndup(name, strcspn(name, "."));
        const MrKind *kind = registry_find(registry, first);
        return kind && (!dot || mr_streq(dot + 1, kind->group)) ? kind : NULL;
}

int ctl_kind(Ctl *ctl, const char *name, const MrKind **ret, MrError *err) {
        const Registry *registry;
        _cleanup_buf_ MrBuf known = {};

        int r = ctl_registry(ctl, &registry, err);
        if (r < 0)
                return r;
        *ret = ctl_find_kind(ctl, name);
        if (*ret)
                return 0;
        free(ctl->unknown_kind);
        ctl->unknown_kind = mr_strdup(name);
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
        if (ctl->unknown_kind)
                hint_print_kind(ctl, ctl->unknown_kind);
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
        _cleanup_buf_ MrBuf typed = {};

        mr_buf_puts(&typed, ctl->verb ?: "");
        for (size_t i = 0; i < ctl->options.n_arguments; i++)
                mr_buf_printf(&typed, "%s%s", typed.size > 0 ? " " : "", ctl->options.arguments[i]);
        fprintf(ctl->errors, "millctl: %s\n", text);
        hint_print(ctl, mr_buf_text(&typed));
        fprintf(ctl->errors, "See millctl help%s%s.\n", ctl->verb ? " " : "", ctl->verb ?: "");
        return CTL_USAGE;
}

bool ctl_is_confirmed(const Ctl *ctl) {
        return ctl->options.yes && !ctl->options.dry_run;
}

int ctl_end_preview(Ctl *ctl) {
        (void) fflush(ctl->out);
        if (!ctl->options.dry_run)
                return ctl_fail_text(ctl, "nothing was changed; add --yes to do it");
        fputs("Nothing was changed.\n", ctl->errors);
        return CTL_OK;
}

void ctl_print(Ctl *ctl, const MrBuf *text) {
        fputs(mr_buf_text(text), ctl->out);
}

/* Without a line, only the name tells which resource of a file is meant. */
static void print_warning(Ctl *ctl, const MrTree *warning, const MrTree *names) {
        const char *path = mr_tree_get_string(warning, "path"),
                   *file = mr_tree_get_string(warning, "source");
        int64_t line = mr_tree_get_int(warning, "line", 0);
        size_t n = mr_tree_size(names);

        if (file)
                fprintf(ctl->errors, "%s:", file);
        if (line > 0)
                fprintf(ctl->errors, "%lld:%lld:", (long long) line,
                        (long long) mr_tree_get_int(warning, "column", 1));
        fprintf(ctl->errors, "%swarning: %s%s%s", file || line > 0 ? " " : "", path ?: "",
                path ? ": " : "", mr_tree_get_string(warning, "message"));
        if (n > 1 || (n == 1 && line == 0)) {
                fprintf(ctl->errors, " (%s", mr_tree_get_string(warning, "kind"));
                for (size_t i = 0; i < n && i < NAMED_MAX; i++)
                        fprintf(ctl->errors, "%s %s", i > 0 ? "," : "", mr_tree_key(names, i));
                if (n > NAMED_MAX)
                        fprintf(ctl->errors, " and %zu more", n - NAMED_MAX);
                fputc(')', ctl->errors);
        }
        fputc('\n', ctl->errors);
}

static char *key_of(const MrTree *warning) {
        return mr_strf("%s %s %s", mr_tree_get_string(warning, "kind") ?: "",
                       mr_tree_get_string(warning, "path") ?: "",
                       mr_tree_get_string(warning, "message") ?: "");
}

void ctl_print_warnings(Ctl *ctl, const MrTree *warnings) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();

        MR_TREE_EACH (warning, warnings) {
                _cleanup_free_ char *key = key_of(warning);
                /* An open warning depends on the platform, so the daemon reports it. */
                if (!ignored_is_open(warning))
                        mr_tree_set_bool(mr_tree_need_map(names, key),
                                         mr_tree_get_string(warning, "name") ?: "", true);
        }
        for (size_t i = 0; i < mr_tree_size(warnings); i++) {
                _cleanup_free_ char *key = key_of(mr_tree_at(warnings, i));
                if (mr_tree_get(names, key))
                        print_warning(ctl, mr_tree_at(warnings, i), mr_tree_get(names, key));
                mr_tree_remove(names, key);
        }
}

void ctl_add_warning(const Document *document, const char *message, MrTree *warnings) {
        MrTree *warning = mr_tree_append(warnings, mr_tree_new_map());

        mr_tree_set_string(warning, "message", message);
        offline_mark_warning(document, warning);
}

void ctl_warn_of_documents(Ctl *ctl, const Documents *documents) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list();

        for (size_t i = 0; i < documents->n; i++) {
                const Document *document = documents->items[i];
                _cleanup_free_ char *misplaced =
                        offline_find_misplaced(documents->items, documents->n, &document->resource);
                for (size_t k = 0; k < mr_tree_size(document->warnings); k++)
                        offline_mark_warning(
                                document,
                                mr_tree_append(warnings,
                                               mr_tree_copy(mr_tree_at(document->warnings, k))));
                if (misplaced)
                        ctl_add_warning(document, misplaced, warnings);
        }
        ctl_print_warnings(ctl, warnings);
}

void ctl_done(Ctl *ctl) {
        if (ctl->remote)
                ctl_remote_done(ctl->remote);
        free(ctl->remote);
        free(ctl->unknown_kind);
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
        const char *socket = NULL;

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
                        ctl->socket = socket = given->value;
        }
        if (ctl->kubeconfig && socket)
                return mr_fail(err, MR_INVALID, NULL,
                               "--kubeconfig uses the current context of its file; leave out "
                               "--socket and --context");
        return argc - (int) line.n_arguments;
}

/* These would mix the files, keys and packages of this machine with the state of another. */
static bool needs_control_host(const Verb *verb, const Options *options) {
        static const char *const local[] = {"backup",         "check",   "install", "kubeconfig",
                                            "recover-quorum", "restore", "review"};
        static const char *const remote[] = {"drain", "maintain", "ok-to-stop", "remove",
                                             "undrain"};

        if (verb->run == verb_host && options->n_arguments > 0)
                return !mr_is_among(options->arguments[0], remote, MR_ELEMENTS(remote));
        return mr_is_among(verb->name, local, MR_ELEMENTS(local));
}

/* Messages, resources and the screen of top must arrive unchanged. */
static bool prints_data(const Ctl *ctl, const Verb *verb) {
        return mr_matches(verb->name, "adopt|bundle|client-config|crd|kafka|migrate|secret|top|"
                                      "relocate|.*-step") ||
               !mr_matches(ctl->options.output ?: "text", "text|wide");
}

static int run_here(Ctl *ctl, const Verb *verb) {
        FILE *out = ctl->out;

        if (ctl->relay.command && verb->where >= WHERE_HOSTS)
                return ctl_fail_text(ctl, "the kubectl plugin has no %s, which works only on hosts",
                                     verb->name);
        if (ctl->relay.command && !mr_matches(verb->name, VERBS_OF_PLUGIN))
                return ctl_fail_text(ctl,
                                     "the kubectl plugin has no %s; run 'millctl %s' on a Linux "
                                     "machine with the package",
                                     verb->name, verb->name);
        if (!prints_data(ctl, verb))
                ctl->out = relay_stream(ctl, out);
        int code = verb->run(ctl);
        if (ctl->out != out)
                (void) fclose(ctl->out);
        ctl->out = out;
        return code;
}

static int run_verb(Ctl *ctl, const Verb *verb) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!ctl->kubeconfig)
                return run_here(ctl, verb);
        if (needs_control_host(verb, &ctl->options))
                return ctl_misused(
                        ctl,
                        "this command does not work with --kubeconfig; run it on the control host");
        ctl->remote = mr_new(CtlRemote, 1);
        return ctl_remote_read(ctl->kubeconfig, ctl->remote, &err) < 0 ? ctl_fail(ctl, &err)
                                                                       : verb->run(ctl);
}

static int run_arguments(Ctl *ctl, int argc, char *argv[]) {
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
        if (!verb) {
                ctl->options = (Options){.arguments = argv + first,
                                         .n_arguments = (size_t) (argc - first)};
                return ctl_misused(ctl, "there is no verb %s", argv[first]);
        }
        ctl->verb = verb->run == verb_help ? NULL : verb->name;
        if (verb->has_own_options)
                ctl->options = (Options){.arguments = argv + first + 1,
                                         .n_arguments = (size_t) (argc - first - 1)};
        else if (options_read(verb->options, argc - first, argv + first, &ctl->options, &err) < 0)
                return ctl_misused(ctl, "%s", err.message);
        if (!ctl->options.help)
                return names_shorten(ctl, verb->name, &err) < 0
                               ? ctl_misused(ctl, "%s", err.message)
                               : run_verb(ctl, verb);
        verb_print_help(ctl, verb, ctl->options.arguments, ctl->options.n_arguments);
        return CTL_OK;
}

int ctl_main(Ctl *ctl, int argc, char *argv[]) {
        FILE *errors = ctl->errors;

        ctl->raw = ctl->out;
        ctl->out = printable_stream(ctl->raw, true);
        ctl->errors = printable_stream(errors, false);
        const int code = run_arguments(ctl, argc, argv);
        (void) fclose(ctl->out);
        (void) fclose(ctl->errors);
        ctl->out = ctl->raw;
        ctl->errors = errors;
        return code;
}
