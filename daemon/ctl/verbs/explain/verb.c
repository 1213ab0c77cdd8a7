/* millctl explain: what the tables of fields, options, annotations, reasons and errors say. */

#include <string.h>
#include <strings.h>

#include "ctl/annotations.h"
#include "ctl/ctl.h"
#include "ctl/reasons.h"
#include "ctl/reference.h"
#include "ctl/verbs/explain/explain.h"
#include "ctl/verbs/list.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define INPUT_MAX (16U << 20)

static int explain(Ctl *ctl, const MrKind *kind, const char *path, MrBuf *out, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrKind whole = registry_whole(ctl->registry, kind, arena);

        if (!mr_streq(path, "metadata.annotations"))
                return mr_explain(&whole, path, ctl->options.recursive, out, err);
        annotations_write(ctl->registry, kind, out);
        return 0;
}

/* `what` is "annotations", or a key. */
static int explain_annotations(Ctl *ctl, const char *what) {
        const char *format = ctl->options.output;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf out = {};
        const Registry *registry;

        if (format && (strchr(what, '/') || !mr_streq(format, "markdown")))
                return ctl_misused(
                        ctl,
                        "annotations have one format: millctl explain annotations -o markdown");
        int r = ctl_registry(ctl, &registry, &err);
        if (r >= 0 && strchr(what, '/'))
                r = annotations_write_one(registry, what, &out, &err);
        else if (r >= 0 && format)
                annotations_write_markdown(registry, &out);
        else if (r >= 0)
                annotations_write(registry, NULL, &out);
        if (r < 0)
                return ctl_fail(ctl, &err);
        ctl_print(ctl, &out);
        return CTL_OK;
}

int list_reasons(Ctl *ctl) {
        for (const Reason *reason = ctl_reasons; reason->name; reason++)
                fprintf(ctl->out, "%-24s  %s\n", reason->name, reason->meaning);
        return CTL_OK;
}

static const Reason *find_reason(const char *name) {
        for (const Reason *reason = ctl_reasons; reason->name; reason++)
                if (strcasecmp(reason->name, name) == 0)
                        return reason;
        return NULL;
}

static int list_kinds(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, &err);
        if (r < 0)
                return ctl_fail(ctl, &err);
        for (size_t i = 0; registry_kinds(registry)[i]; i++)
                fprintf(ctl->out, "%s\n", registry_kinds(registry)[i]->name);
        return CTL_OK;
}

static int explain_kind(Ctl *ctl, const char *argument) {
        const char *format = ctl->options.output;
        _cleanup_free_ char *name = mr_strndup(argument, strcspn(argument, "."));
        const char *path = argument + strlen(name) + (argument[strlen(name)] == '.');
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf out = {};
        const MrKind *kind;

        if (format && *path)
                return ctl_misused(ctl,
                                   "the reference covers a whole kind: millctl explain %s -o %s",
                                   name, format);
        int r = ctl_kind(ctl, name, &kind, &err);
        if (r >= 0 && format)
                reference_write(ctl->registry, &ctl->plugins, kind,
                                mr_streq(format, "man") ? REFERENCE_MAN : REFERENCE_MARKDOWN, &out);
        else if (r >= 0)
                r = explain(ctl, kind, path, &out, &err);
        if (r < 0)
                return ctl_fail(ctl, &err);
        ctl_print(ctl, &out);
        return CTL_OK;
}

static bool begins_with_kind(Ctl *ctl, const char *text) {
        _cleanup_free_ char *name = mr_strndup(text, strcspn(text, "."));

        return !strchr(text, ' ') && ctl_find_kind(ctl, name);
}

/* A client's error comes before a field, because Python's exceptions begin with "kafka.". */
static int explain_text(Ctl *ctl, const char *text) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const Reason *reason = find_reason(text);
        _cleanup_buf_ MrBuf out = {};
        const Registry *registry;

        if (reason)
                mr_buf_printf(&out, "%s: %s.\n\n%s", reason->name, reason->meaning, reason->advice);
        /* "Quotas" is a reason, and "quotas" is also a word. "TimeoutException" is both a reason
         * and a client's error. */
        if (!client_errors_write(text, &out) && !(reason && mr_streq(reason->name, text))) {
                if (begins_with_kind(ctl, text))
                        return explain_kind(ctl, text);
                if (ctl_registry(ctl, &registry, &err) < 0)
                        return ctl_fail(ctl, &err);
                search_write(ctl, text, &out);
        }
        ctl_print(ctl, &out);
        if (out.size > 0)
                return CTL_OK;
        /* The text is not repeated, because a client's log may have a password. */
        return ctl_fail_text(ctl,
                             "no field, option, annotation, reason or error of a client matches; "
                             "try fewer words, or see 'millctl list reasons'. For a client, "
                             "'millctl kafka denied' shows what the brokers have refused");
}

/* A terminal may have wrapped a pasted error, so each run of white space becomes one space. */
static void add_words(const char *text, size_t size, MrBuf *out) {
        for (const char *c = text; c < text + size; c++)
                if ((unsigned char) *c > ' ')
                        mr_buf_putc(out, *c);
                else if (out->size > 0 && out->data[out->size - 1] != ' ')
                        mr_buf_putc(out, ' ');
}

static int read_question(Ctl *ctl, MrBuf *out) {
        const Options *options = &ctl->options;
        char data[BUFSIZ];

        if (options->n_arguments == 1 && mr_streq(options->arguments[0], "-"))
                for (size_t n; out->size <= INPUT_MAX && (n = fread(data, 1, BUFSIZ, stdin)) > 0;)
                        add_words(data, n, out);
        else
                for (size_t i = 0; i < options->n_arguments; i++)
                        add_words(options->arguments[i], strlen(options->arguments[i]) + 1, out);
        if (out->size > INPUT_MAX)
                return ctl_fail_text(ctl, "the text is larger than 16 MiB; give only its end");
        if (out->size > 0 && out->data[out->size - 1] == ' ')
                out->data[--out->size] = '\0';
        return out->size > 0 ? CTL_OK : ctl_misused(ctl, "the text to explain is empty");
}

int verb_explain(Ctl *ctl) {
        const char *format = ctl->options.output;
        _cleanup_buf_ MrBuf question = {};

        if (ctl->options.n_arguments == 0)
                return list_kinds(ctl);
        if (format && !mr_matches(format, "markdown|man"))
                return ctl_misused(ctl, "there is no format %s; use markdown or man", format);
        int code = read_question(ctl, &question);
        if (code != CTL_OK)
                return code;
        if (mr_matches(question.data, "annotations|[a-z]+\\.io/[^ ]*"))
                return explain_annotations(ctl, question.data);
        return format ? explain_kind(ctl, question.data) : explain_text(ctl, question.data);
}
