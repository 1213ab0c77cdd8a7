/* millctl explain: what the tables of fields, annotations and reasons say. */

#include <string.h>
#include <strings.h>

#include "ctl/annotations.h"
#include "ctl/ctl.h"
#include "ctl/reasons.h"
#include "ctl/reference.h"
#include "ctl/verbs/list.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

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

/* `no_kind` says why the name is not that of a kind. */
static int explain_reason(Ctl *ctl, const char *name, const MrError *no_kind) {
        for (const Reason *reason = ctl_reasons; reason->name; reason++)
                if (strcasecmp(reason->name, name) == 0) {
                        fprintf(ctl->out, "%s: %s.\n\n%s", reason->name, reason->meaning,
                                reason->advice);
                        return CTL_OK;
                }
        (void) ctl_fail(ctl, no_kind);
        return ctl_fail_text(ctl, "there is no reason %s either; see 'millctl list reasons'", name);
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

int verb_explain(Ctl *ctl) {
        const char *format = ctl->options.output;
        bool is_man = mr_streq(format, "man");
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf out = {};
        const MrKind *kind;

        if (ctl->options.n_arguments == 0)
                return list_kinds(ctl);
        if (ctl->options.n_arguments != 1)
                return ctl_misused(ctl,
                                   "explain one thing: millctl explain kafka.spec.kafka.listeners");
        if (format && !is_man && !mr_streq(format, "markdown"))
                return ctl_misused(ctl, "there is no format %s; use markdown or man", format);
        const char *argument = ctl->options.arguments[0];
        if (mr_matches(argument, "annotations|[a-z]+\\.io/.*"))
                return explain_annotations(ctl, argument);
        _cleanup_free_ char *name = mr_strndup(argument, strcspn(argument, "."));
        const char *path = argument + strlen(name) + (argument[strlen(name)] == '.');
        if (format && *path)
                return ctl_misused(ctl,
                                   "the reference covers a whole kind: millctl explain %s -o %s",
                                   name, format);
        int r = ctl_kind(ctl, name, &kind, &err);
        if (r < 0 && !*path && !format)
                return explain_reason(ctl, name, &err);
        if (r >= 0 && format)
                reference_write(ctl->registry, &ctl->plugins, kind,
                                is_man ? REFERENCE_MAN : REFERENCE_MARKDOWN, &out);
        else if (r >= 0)
                r = explain(ctl, kind, path, &out, &err);
        if (r < 0)
                return ctl_fail(ctl, &err);
        ctl_print(ctl, &out);
        return CTL_OK;
}
