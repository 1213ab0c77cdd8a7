#include "ctl/hints.h"

#include <string.h>

#include "ctl/verbs/kafka/kafka.h"
#include "ctl/verbs/list.h"
#include "io/command-name.h"
#include "sdk/spelling.h"

#define ABBREVIATION_MIN 3U

/* The first row that matches is used. */
const Habit habits[] = {
        {"stat|sta[tu]+s|show|cat|info|events",
         "'millctl get kafka' shows the state of each cluster, and 'millctl describe kafka NAME' "
         "the details."},
        {"ls|ps|list-units|is-active|is-failed", "Did you mean 'millctl get kafka'?"},
        {"diff", "Did you mean 'millctl plan -f FILE'?"},
        {"validate|lint|verify",
         "'millctl plan --platform hosts -f FILE' checks files without a daemon, and 'millctl plan "
         "-f FILE' against the running clusters.",
         "'millctl plan -f FILE' checks files, and shows what applying them would do."},
        {"patch|set|label|replace|update",
         "Did you mean 'millctl edit kafka NAME', or 'millctl apply -f FILE'?"},
        {"rm|remove", "Did you mean 'millctl delete kafkatopic NAME'? It takes any kind."},
        {"journal|journalctl|tail", "Did you mean 'millctl logs NODE'?"},
        {"rollout restart|try-restart", "Did you mean 'millctl restart kafka NAME'?"},
        {"rollout pause", "Did you mean 'millctl procedure pause kafka NAME'?"},
        {"rollout resume", "Did you mean 'millctl procedure resume kafka NAME'?"},
        {"rollout undo|rollback|procedure (abort|cancel|rollback)",
         "'millctl apply -f FILE' goes back to an earlier spec, and 'millctl procedure undo kafka "
         "NAME' undoes a migration or the like."},
        {"rollout",
         "'millctl wait kafka/NAME' follows a change, and 'millctl restart kafka NAME' starts a "
         "rolling restart."},
        {"reload|daemon-reload",
         "Applied resources need no reload. 'millctl plan' shows what is still to do."},
        {"enable|disable",
         "'millctl stop kafka NAME' stops a cluster, also over reboots, until 'millctl start kafka "
         "NAME'."},
        {"mask|unmask",
         "'millctl hold NODE' makes millrace leave a node alone, until 'millctl release NODE'."},
        {"upgrade",
         "To upgrade Kafka, run 'millctl install VERSION --all-hosts', and set spec.kafka.version. "
         "'millctl host upgrade' upgrades millrace on the other hosts.",
         "To upgrade Kafka, set spec.kafka.version with 'millctl edit kafka NAME'."},
        {"(host )?cordon|drain",
         "'millctl host drain NAME' moves the nodes of a host away, and 'millctl host maintain "
         "NAME' stops them for a reboot.",
         "For a machine, use 'kubectl cordon' or 'kubectl drain'."},
        {"(host )?uncordon", "Did you mean 'millctl host undrain NAME'?",
         "For a machine, use 'kubectl uncordon'."},
        {"host (list|ls|status)|hosts", "Did you mean 'millctl get hosts'?",
         "For machines, use 'kubectl get nodes'."},
        {},
};

/* Adds each word of a command below the word before it. */
static void add_command(MrTree *level, const char *command) {
        _cleanup_free_ char *words = mr_strdup(command);

        for (char *rest = words; !mr_is_empty(rest) && *rest != '-';)
                level = mr_tree_need_map(level, strsep(&rest, " "));
}

static MrTree *commands_new(bool is_plugin) {
        MrTree *all = mr_tree_new_map();

        for (const VerbGroup *group = verb_groups; group->title; group++)
                for (const Verb *verb = group->verbs; verb->name; verb++) {
                        if (is_plugin && !mr_matches(verb->name, VERBS_OF_PLUGIN))
                                continue;
                        MrTree *below = mr_tree_need_map(all, verb->name);
                        for (const Verb *row = verb->subcommands; row && row->name; row++)
                                add_command(below, row->name);
                }
        for (const AdminCommand *command = admin_commands; command->noun; command++)
                add_command(mr_tree_need_map(mr_tree_get(all, "kafka"), command->noun),
                            command->action);
        for (const Listing *listing = listings; listing->name; listing++)
                add_command(mr_tree_get(all, "list"), listing->name);
        return all;
}

/* Swapped letters are two errors, which mr_nearer_option() does not allow in a short word. */
static const char *nearest(const MrTree *level, const char *word) {
        const char *best = NULL, *other = NULL;
        size_t n = strlen(word);

        for (size_t i = 0; i < mr_tree_size(level); i++) {
                const char *name = mr_tree_key(level, i);
                if (strlen(name) == n && strspn(name, word) == n && strspn(word, name) == n)
                        return name;
                if (!other && n >= ABBREVIATION_MIN && mr_starts_with(name, word))
                        other = name;
                best = mr_nearer_option(word, best, name);
        }
        return other ?: best;
}

/* Appends the command, and returns whether it differs from what was typed. */
static bool correct(const MrTree *level, char *words, MrBuf *out) {
        bool differs = false;

        while (words) {
                const char *word = strsep(&words, " "),
                           *meant = mr_tree_get(level, word) ? word : nearest(level, word);
                if (!meant)
                        break;
                mr_buf_printf(out, " %s", meant);
                differs |= !mr_streq(meant, word);
                level = mr_tree_get(level, meant);
        }
        return differs;
}

void hint_print(Ctl *ctl, const char *typed) {
        const bool is_plugin = ctl->relay.command || command_is_in_pod();
        _cleanup_(mr_tree_freep) MrTree *all = commands_new(is_plugin);
        _cleanup_free_ char *words = mr_strdup(typed),
                            *first = mr_strndup(typed, strcspn(typed, " "));
        _cleanup_buf_ MrBuf meant = {};

        for (const Habit *habit = habits; habit->pattern; habit++) {
                _cleanup_free_ char *pattern = mr_strf("(%s)( .*)?", habit->pattern);
                if (mr_matches(typed, pattern))
                        return (void) fprintf(ctl->errors, "%s\n",
                                              is_plugin && habit->in_pods ? habit->in_pods
                                                                          : habit->hint);
        }
        /* A subcommand without its verb, such as "topics". */
        for (size_t i = 0; !verb_find(first) && i < mr_tree_size(all); i++)
                if (mr_tree_get(mr_tree_at(all, i), first))
                        return (void) fprintf(ctl->errors, "Did you mean 'millctl %s %s'?\n",
                                              mr_tree_key(all, i), first);
        /* A verb that the help leaves out is no error, although it is not among the commands. */
        if ((mr_tree_get(all, first) || !verb_find(first)) && correct(all, words, &meant))
                fprintf(ctl->errors, "Did you mean 'millctl%s'?\n", mr_buf_text(&meant));
}

/* "topics" and "pools" lack the beginning of their kind's name. */
static const char *meant_kind(Ctl *ctl, const char *word) {
        static const char *const beginnings[] = {"kafka", "kafkanode"};
        const char *best = NULL;

        for (size_t i = 0; i < MR_ELEMENTS(beginnings); i++) {
                _cleanup_free_ char *whole = mr_strf("%s%s", beginnings[i], word);
                const MrKind *kind = ctl_find_kind(ctl, whole);
                if (kind)
                        return kind->plural;
        }
        for (const MrKind *const *kind = registry_kinds(ctl->registry); *kind; kind++)
                best = mr_nearer_option(word, best, (*kind)->plural);
        return mr_matches(word, "clusters?") ? "kafkas" : best;
}

static const char *meant_noun(const char *word) {
        _cleanup_free_ char *plural = mr_strf("%ss", word);

        for (const AdminCommand *command = admin_commands; command->noun; command++)
                if (mr_streq(command->action, "list") &&
                    (mr_streq(word, command->noun) || mr_streq(plural, command->noun)))
                        return command->noun;
        return NULL;
}

/* These hints are no whole commands, because a pasted one would lack -n or --dry-run. */
void hint_print_kind(Ctl *ctl, const char *word) {
        const Verb *verb = ctl->verb ? verb_find(ctl->verb) : NULL;

        if (!verb || !strstr(verb->arguments, "KIND"))
                return;
        const char *kind = meant_kind(ctl, word),
                   *noun = verb->run == verb_scale ? NULL : meant_noun(word),
                   *name = verb->run == verb_review ? "review accept" : verb->name;
        if (kind)
                fprintf(ctl->errors, "Did you mean '%s %s'?\n", name, kind);
        if (noun)
                fprintf(ctl->errors, "'millctl kafka %s' shows what Kafka itself has.\n", noun);
        else if (mr_matches(word, "nodes?|pods?"))
                fputs("'millctl describe kafka NAME' shows the nodes of a cluster.\n", ctl->errors);
        else if (!kind && strstr(verb->arguments, "NAME") && mr_is_object_name(word))
                fprintf(ctl->errors, "Put the kind before the name, as in '%s %s %s'.\n", name,
                        verb->run == verb_scale ? "kafkanodepool" : "kafka", word);
}
