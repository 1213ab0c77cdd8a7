#include "ctl/procedures.h"

#include <ctype.h>

#include "ctl/ctl-api.h"
#include "kafka/trees.h"
#include "model/kubectl-options.h"
#include "sdk/alloc.h"
#include "sdk/procedure.h"
#include "sdk/str.h"

char *procedures_command(const Ctl *ctl, const char *verb, const char *kind, const char *name) {
        _cleanup_free_ char *word = mr_strdup(kind);
        const char *ns = ctl->options.ns;

        for (char *c = word; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return mr_strf("'millctl procedure %s %s %s%s%s'", verb, word, name, ns ? " -n " : "",
                       ns ?: "");
}

void procedures_print_choice(const Ctl *ctl, const char *kind, const char *name, FILE *out) {
        _cleanup_free_ char *finish = procedures_command(ctl, "finish", kind, name),
                            *undo = procedures_command(ctl, "undo", kind, name);

        fprintf(out,
                "Test your clients.\nThen run %s, which cannot be undone, or go back with %s.\n",
                finish, undo);
}

static void print_words(Ctl *ctl, const char *indent, const char *label, const MrTree *words,
                        const char *marked) {
        if (mr_tree_size(words) == 0)
                return;
        fprintf(ctl->out, "%s  %-10s", indent, label);
        for (size_t i = 0; i < mr_tree_size(words); i++) {
                const char *word = mr_tree_string(mr_tree_at(words, i)) ?: "";
                fprintf(ctl->out, mr_streq(word, marked) ? "%s[%s]" : "%s%s", i > 0 ? ", " : "",
                        word);
        }
        fputc('\n', ctl->out);
}

bool procedures_may_steer(const Ctl *ctl, const MrTree *description) {
        return ctl->relay.mark || !mr_streq(mr_tree_get_string(description, "source"), "platform");
}

static char *steering_command(const Ctl *ctl, const MrTree *description, const char *verb) {
        const char *kind = mr_tree_get_string(description, "kind"),
                   *name = mr_tree_get_string(description, "name");

        if (procedures_may_steer(ctl, description))
                return procedures_command(ctl, verb, kind, name);
        return mr_strf("'" KUBECTL_ANNOTATE " -n %s %s %s " MR_PROCEDURE_ANNOTATION "=%s'",
                       api_namespace(ctl), kind, name, verb);
}

static void print_verbs(Ctl *ctl, const MrTree *description, const MrTree *procedure,
                        const char *indent) {
        const char *no_way_back = mr_tree_get_string(procedure, "noWayBack");
        _cleanup_free_ char *undo = steering_command(ctl, description, "undo"),
                            *finish = steering_command(ctl, description, "finish");

        if (mr_tree_get_bool(procedure, "needsFinish", false) &&
            mr_tree_get_bool(procedure, "isFinishAsked", false))
                fprintf(ctl->out,
                        "%s  finish    it is asked for, so the last step follows by itself\n",
                        indent);
        else if (mr_tree_get_bool(procedure, "awaitsFinish", false))
                fprintf(ctl->out, "%s  finish    %s, which cannot be undone\n", indent, finish);
        else if (mr_tree_get_bool(procedure, "needsFinish", false))
                fprintf(ctl->out, "%s  finish    it will wait for you before its last step\n",
                        indent);
        if (no_way_back)
                fprintf(ctl->out, "%s  no undo   %s\n", indent, no_way_back);
        else if (!mr_tree_get_bool(procedure, "isUndoing", false))
                fprintf(ctl->out, "%s  undo      %s\n", indent, undo);
}

void procedures_print(Ctl *ctl, const MrTree *description, const char *indent) {
        MR_TREE_EACH_IN (procedure, description, "procedures") {
                const char *message = mr_tree_get_string(procedure, "message");
                fprintf(ctl->out, "%sprocedure   %s%s%s\n", indent,
                        mr_tree_get_string(procedure, "title"),
                        mr_tree_get_bool(procedure, "isUndoing", false) ? ", being undone" : "",
                        mr_tree_get_bool(procedure, "isPaused", false) ? ", paused" : "");
                print_words(ctl, indent, "phases", mr_tree_get(procedure, "phases"),
                            mr_tree_get_string(procedure, "phase"));
                if (!mr_is_empty(message))
                        fprintf(ctl->out, "%s  now       %s\n", indent, message);
                print_verbs(ctl, description, procedure, indent);
                print_words(ctl, indent, "holds up", mr_tree_get(procedure, "holdsUp"), NULL);
        }
}
