/* millctl annotate, and pause and resume, which set and remove one annotation. */

#include <string.h>

#include "ctl/follower.h"
#include "ctl/names.h"
#include "ctl/procedures.h"
#include "model/annotations.h"
#include "sdk/alloc.h"

/* A pool is reconciled with its cluster, so pausing only the pool would do nothing. */
static int check_kind(const Name *name, MrError *err) {
        if (mr_kind_is_planned(name->kind))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "a pause of the %s %s has no effect; pause the resource it belongs to, for "
                       "example with 'millctl pause kafka my-cluster'",
                       name->kind->name, name->name);
}

/* A user who pauses or resumes a cluster may have meant its procedure. */
static void mention_procedure(Ctl *ctl, const Name *name, const MrTree *resource, bool pauses) {
        const char *asked = mr_tree_get_string(
                mr_tree_find(resource, "metadata.annotations", false), MR_PROCEDURE_ANNOTATION);
        _cleanup_free_ char *command =
                procedures_command(ctl, pauses ? "pause" : "resume", name->kind->name, name->name);

        if (pauses && mr_tree_find(resource, "status.procedure", false))
                fprintf(ctl->errors,
                        "warning: this also stops repairs of %s; %s pauses only its procedure\n",
                        name->name, command);
        else if (!pauses && mr_streq(asked, "pause"))
                fprintf(ctl->errors, "warning: the procedures of %s stay paused until %s\n",
                        name->name, command);
}

static int annotate(Ctl *ctl, const Name *name, const char *key, const char *value, MrError *err) {
        _cleanup_free_ char *target = api_target(name->kind, api_namespace(ctl), name->name);
        _cleanup_(mr_tree_freep) MrTree *patch = patch_annotate(NULL, key, value);
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(ctl, "PATCH", target, "application/merge-patch+json", patch, &reply, err);
        if (r >= 0 && mr_streq(key, ANNOTATION_PAUSE))
                mention_procedure(ctl, name, reply.body, value && !mr_streq(value, "false"));
        return r;
}

static int annotate_all(Ctl *ctl, const char *key, const char *value, const char *what) {
        _cleanup_names_ Names names = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = names_read(ctl, 0, &names, &err);
        for (size_t i = 0; r >= 0 && i < names.n; i++) {
                r = value && mr_streq(key, ANNOTATION_PAUSE) ? check_kind(&names.items[i], &err)
                                                             : 0;
                if (r >= 0)
                        r = annotate(ctl, &names.items[i], key, value, &err);
                if (r < 0)
                        break;
                _cleanup_free_ char *title = kind_title(names.items[i].kind, names.items[i].name);
                fprintf(ctl->out, "%s %s\n", title, what);
        }
        return r < 0 ? ctl_fail(ctl, &err) : CTL_OK;
}

int verb_pause(Ctl *ctl) {
        if (ctl->options.n_arguments == 0)
                return ctl_misused(ctl, "name a resource: millctl pause kafka my-cluster");
        return annotate_all(ctl, ANNOTATION_PAUSE, "true", "paused; millctl resume ends it");
}

int verb_resume(Ctl *ctl) {
        if (ctl->options.n_arguments == 0)
                return ctl_misused(ctl, "name a resource: millctl resume kafka my-cluster");
        return annotate_all(ctl, ANNOTATION_PAUSE, NULL, "resumed");
}

int verb_annotate(Ctl *ctl) {
        Options *options = &ctl->options;
        const char *last =
                options->n_arguments > 1 ? options->arguments[--options->n_arguments] : "";
        const char *sign = strchr(last, '=');
        size_t n = sign ? (size_t) (sign - last) : mr_ends_with(last, "-") ? strlen(last) - 1 : 0;

        if (n == 0)
                return ctl_misused(
                        ctl,
                        "name resources, then KEY=VALUE to set an annotation or KEY- to remove it");
        _cleanup_free_ char *key = mr_strndup(last, n);
        return annotate_all(ctl, key, sign ? sign + 1 : NULL, "annotated");
}
