/* Words for the completion of a shell, from the tables and, where it answers, from the daemon.
 * Failures print nothing: the user is in the middle of a line. */

#include <string.h>

#include "ctl/ctl-api.h"
#include "ctl/nodes.h"
#include "ctl/reasons.h"
#include "ctl/verbs/list.h"
#include "model/platform-name.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static void print_verbs(Ctl *ctl) {
        for (const VerbGroup *group = verb_groups; group->title; group++)
                for (const Verb *verb = group->verbs; verb->name; verb++)
                        fprintf(ctl->out, "%s\n", verb->name);
}

/* The words that may follow `first` in the name of a subcommand, or without it the first words. */
static void print_subcommands(Ctl *ctl, const Verb *verb, const char *first) {
        _cleanup_free_ char *before = mr_strf("%s%s", first, *first ? " " : "");

        for (const Verb *row = verb ? verb->subcommands : NULL; row && row->name; row++)
                if (mr_starts_with(row->name, before) && !strstr(row->name, " --")) {
                        const char *word = row->name + strlen(before);
                        fprintf(ctl->out, "%.*s\n", (int) strcspn(word, " "), word);
                }
}

static void print_options(Ctl *ctl, const Verb *verb) {
        for (const Option *option = ctl_options; verb && option->name; option++)
                if (option_is_listed(verb->options, option->name))
                        fprintf(ctl->out, "--%s\n", option->name);
}

static void print_kinds(Ctl *ctl) {
        const Registry *registry;

        if (ctl_registry(ctl, &registry, NULL) < 0)
                return;
        for (size_t i = 0; registry_kinds(registry)[i]; i++) {
                const MrKind *kind = registry_kinds(registry)[i];
                _cleanup_free_ char *title = kind_title(kind, "");
                fprintf(ctl->out, "%s\n%.*s\n", kind->plural, (int) strcspn(title, "./"), title);
        }
}

static void print_names(Ctl *ctl, const char *kind_name) {
        const MrKind *kind;
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        if (ctl_kind(ctl, kind_name, &kind, NULL) < 0)
                return;
        _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), NULL);
        if (api_get(ctl, target, &list, NULL) < 0)
                return;
        const MrTree *items = mr_tree_get(list, "items");
        for (size_t i = 0; i < mr_tree_size(items); i++)
                fprintf(ctl->out, "%s\n",
                        mr_tree_get_string(mr_tree_get(mr_tree_at(items, i), "metadata"), "name"));
}

static void print_node(const MrTree *described _unused_, const MrTree *node, void *userdata) {
        const Ctl *ctl = userdata;

        fprintf(ctl->out, "%s\n", mr_tree_get_string(node, "name"));
}

static void print_platforms(Ctl *ctl) {
        const Registry *registry;

        if (ctl_registry(ctl, &registry, NULL) < 0)
                return;
        if (plugins_find_platform(&ctl->plugins, HOSTS_ALIAS))
                fputs(HOSTS_ALIAS "\n", ctl->out);
        for (size_t i = 0; i < ctl->plugins.n; i++)
                if (ctl->plugins.items[i]->platform)
                        fprintf(ctl->out, "%s\n", ctl->plugins.items[i]->name);
}

/* "kafka.spec.kafka" → "kafka.spec.kafka.replicas" … */
static void print_fields(Ctl *ctl, const char *path) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_free_ char *name = mr_strndup(path, strcspn(path, "."));
        const char *below = path + strlen(name);
        const MrField *fields = NULL;
        const MrKind *kind;

        if (ctl_kind(ctl, name, &kind, NULL) < 0)
                return;
        MrKind whole = registry_whole(ctl->registry, kind, arena);
        if (!*below)
                fprintf(ctl->out, "%s.spec\n", path);
        else if (mr_streq(below, ".spec"))
                fields = whole.spec;
        else if (mr_starts_with(below, ".spec.") &&
                 mr_field_find(whole.spec, below + strlen(".spec.")))
                fields = mr_field_find(whole.spec, below + strlen(".spec."))->fields;
        for (; fields && fields->type != MR_TYPE_NONE; fields++)
                fprintf(ctl->out, "%s.%s\n", path, fields->name);
}

int verb_completion(Ctl *ctl) {
        const Options *options = &ctl->options;
        const char *what = options->n_arguments > 0 ? options->arguments[0] : "";
        const char *of = options->n_arguments > 1 ? options->arguments[1] : "";

        if (mr_streq(what, "verbs"))
                print_verbs(ctl);
        else if (mr_streq(what, "lists"))
                for (const Listing *listing = listings; listing->name; listing++)
                        fprintf(ctl->out, "%s\n", listing->name);
        else if (mr_streq(what, "reasons"))
                for (const Reason *reason = ctl_reasons; reason->name; reason++)
                        fprintf(ctl->out, "%s\n", reason->name);
        else if (mr_streq(what, "host"))
                print_subcommands(ctl, verb_find(what), "");
        else if (mr_streq(what, "commands"))
                print_subcommands(ctl, verb_find(of),
                                  options->n_arguments > 2 ? options->arguments[2] : "");
        else if (mr_streq(what, "options"))
                print_options(ctl, verb_find(of));
        else if (mr_streq(what, "kinds"))
                print_kinds(ctl);
        else if (mr_streq(what, "names"))
                print_names(ctl, of);
        else if (mr_streq(what, "nodes"))
                nodes_each(ctl, print_node, ctl, NULL);
        else if (mr_streq(what, "platforms"))
                print_platforms(ctl);
        else if (mr_streq(what, "fields"))
                print_fields(ctl, of);
        else
                return ctl_misused(ctl, "use verbs, options VERB, kinds, names KIND, nodes, "
                                        "platforms or fields PATH");
        return CTL_OK;
}
