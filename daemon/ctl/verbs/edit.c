/* millctl edit: changes a resource in the user's editor. A failed edit is kept in its file. */

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "ctl/ctl-api.h"
#include "ctl/losses.h"
#include "ctl/names.h"
#include "internal/process.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define WRITE_TRIES 5

typedef struct Edit {
        Ctl *ctl;
        const Name *name;
        const char *target, *path;
        const MrTree *before;
} Edit;

/* Leaves out what the daemon writes. The uid stays, to detect a resource that was recreated. */
static MrTree *editable(const MrTree *object) {
        static const char *const keys[] = {"managedFields", "resourceVersion", "generation",
                                           "creationTimestamp"};
        MrTree *copy = mr_tree_copy(object);

        mr_tree_remove(copy, "status");
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                mr_tree_remove(mr_tree_get(copy, "metadata"), keys[i]);
        return copy;
}

static const char *env_or(const char *name, const char *otherwise) {
        const char *value = getenv(name);

        return mr_is_empty(value) ? otherwise : value;
}

/* The variable may hold arguments, so a shell splits it. Ctrl-C belongs to the editor. */
static int run_editor(const char *path, MrError *err) {
        const char *editor = env_or("VISUAL", env_or("EDITOR", "vi"));
        _cleanup_free_ char *command = mr_strf("exec %s \"$1\"", editor);
        _cleanup_free_ char *file = mr_strdup(path);
        char *const arguments[] = {"/bin/sh", "-c", command, "sh", file, NULL};
        pid_t pid;

        int status = mr_process_start((Process){arguments}, &pid);
        void (*handler)(int) = signal(SIGINT, SIG_IGN);
        status = status < 0 ? status : mr_process_wait(pid);
        (void) signal(SIGINT, handler);
        if (status != 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the editor %s failed; VISUAL or EDITOR selects another one",
                               editor);
        return 0;
}

/* A status update also changes the resourceVersion, so compare the content to find a conflict. */
static int replace(const Edit *edit, const MrTree *edited, ApiReply *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *current = NULL;

        int r = api_get(edit->ctl, edit->target, &current, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *now = editable(current), *body = mr_tree_copy(edited);
        if (!mr_tree_equal(now, edit->before))
                return mr_fail(err, MR_INVALID, NULL,
                               "another client changed %s while you edited it; edit it again",
                               edit->name->name);
        mr_tree_set_string(mr_tree_need_map(body, "metadata"), "resourceVersion",
                           mr_tree_get_string(mr_tree_get(current, "metadata"), "resourceVersion"));
        return api_call(edit->ctl, "PUT", edit->target, "application/json", body, ret, err);
}

static int submit(const Edit *edit, const Document *document, MrError *err) {
        int r = -ESTALE;

        for (int i = 0; r == -ESTALE && i < WRITE_TRIES; i++) {
                _cleanup_reply_ ApiReply reply = {};
                mr_error_done(err);
                r = replace(edit, document->tree, &reply, err);
                api_print_warnings(edit->ctl, &reply);
        }
        if (r >= 0 || !err->path)
                return r;
        mr_error_place(err, document->tree);
        return mr_error_at(err, r, edit->path, 0, 0);
}

/* Returns 1 if the resource was written, and 0 if the edit changes no value. */
static int save(const Edit *edit, MrError *err) {
        _cleanup_documents_ Documents documents = {};
        const char *ns = api_namespace(edit->ctl);

        int r = documents_read_path(edit->ctl->registry, edit->path, ns, &documents, err);
        if (r >= 0)
                r = documents_require(&documents, 0, edit->path, err);
        if (r < 0)
                return r;
        const MrResource *resource = documents.n == 1 ? &documents.items[0]->resource : NULL;
        if (!resource || resource->kind != edit->name->kind ||
            !mr_streq(resource->name, edit->name->name) || !mr_streq(resource->ns, ns))
                return mr_fail(err, MR_INVALID, NULL,
                               "the file must hold only the %s %s/%s; use millctl apply for others",
                               edit->name->kind->name, ns, edit->name->name);
        if (mr_tree_equal(documents.items[0]->tree, edit->before))
                return 0;
        losses_warn_of_edit(edit->ctl, documents.items[0]);
        r = submit(edit, documents.items[0], err);
        return r < 0 ? r : 1;
}

/* An empty file cancels the edit, as in kubectl. */
static bool has_edits(const char *path, const MrBuf *original) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = read_file_text(path, MR_DOCUMENT_MAX, &text, NULL);
        if (r < 0)
                return access(path, F_OK) == 0;
        return strspn(mr_buf_text(&text), " \n") < text.size &&
               !mr_streq(mr_buf_text(&text), mr_buf_text(original));
}

static int edit_file(const Edit *edit) {
        _cleanup_free_ char *title = kind_title(edit->name->kind, edit->name->name);
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_yaml_write(edit->before, &text);
        int r = write_file_atomic(edit->path, text.data, text.size, 0600, &err);
        if (r >= 0)
                r = run_editor(edit->path, &err);
        bool is_edited = has_edits(edit->path, &text);
        if (r >= 0 && is_edited)
                r = save(edit, &err);
        if (r < 0 && is_edited) {
                (void) ctl_fail(edit->ctl, &err);
                return ctl_fail_text(edit->ctl, "your edit is kept in %s", edit->path);
        }
        (void) unlink(edit->path);
        if (r < 0)
                return ctl_fail(edit->ctl, &err);
        fprintf(edit->ctl->out, "%s %s\n", title, r > 0 ? "edited" : "unchanged");
        return CTL_OK;
}

/* A private directory also protects the editor's swap and backup files. */
static int edit_one(Ctl *ctl, const Name *name) {
        _cleanup_free_ char *target = api_target(name->kind, api_namespace(ctl), name->name);
        _cleanup_free_ char *folder = mr_strf("%s/millctl-XXXXXX", env_or("TMPDIR", "/tmp"));
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_(mr_tree_freep) MrTree *object = NULL;

        if (api_get(ctl, target, &object, &err) < 0)
                return ctl_fail(ctl, &err);
        if (!mkdtemp(folder))
                return ctl_fail_text(ctl,
                                     "cannot create %s: %s; set TMPDIR to a writable directory",
                                     folder, strerror(errno));
        _cleanup_free_ char *path = mr_strf("%s/%s.yaml", folder, name->kind->name);
        _cleanup_(mr_tree_freep) MrTree *before = editable(object);
        int code = edit_file(&(Edit){ctl, name, target, path, before});
        (void) rmdir(folder);
        return code;
}

int verb_edit(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_names_ Names names = {};

        if (ctl->options.n_arguments > 0 && names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        if (names.n != 1)
                return ctl_misused(ctl, "name one resource: millctl edit kafka my-cluster");
        /* The API hides the keys of authorities, so writing such a Secret back would lose them. */
        if (kind_is_secret(names.items[0].kind))
                return ctl_misused(ctl, "a Secret cannot be edited; use millctl apply -f FILE");
        return edit_one(ctl, &names.items[0]);
}
