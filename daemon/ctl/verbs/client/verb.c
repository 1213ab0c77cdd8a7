#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "ctl/private-folder.h"
#include "ctl/verbs/client/client.h"
#include "internal/process.h"
#include "io/command-name.h"
#include "sdk/binding.h"
#include "sdk/str.h"

#define WATCH_SEC 30

typedef struct Request {
        const MrKind *kind;
        const char *name, *folder;
        char *listener; /* A watch keeps its first one, because a new one opens only with a roll. */
        bool is_repeat;
} Request;

static void print_notes(Ctl *ctl, const Client *client) {
        for (size_t i = 0; i < client->notes.n; i++)
                fprintf(ctl->errors, "note: %s\n", client->notes.items[i]);
}

/* The kubectl plugin writes the files; see relay.h. */
static int relay_files(Ctl *ctl, Client *client) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (client_format_files(client, ctl->options.path, &err) < 0)
                return ctl_fail(ctl, &err);
        for (size_t i = 0; i < client->files.n; i++) {
                const MrPair *file = &client->files.items[i];
                _cleanup_(mr_buf_wipe) MrBuf encoded = {};
                mr_base64(file->value, strlen(file->value), &encoded);
                fprintf(ctl->out, "%s %s\n", file->key, mr_buf_text(&encoded));
        }
        fprintf(ctl->out, ". %s\n", client->listener ?: "");
        print_notes(ctl, client);
        return CTL_OK;
}

/* Root's private files would lock the directory's owner out, and the reverse cannot work. */
static int check_owner(const char *folder, const char *owner, MrError *err) {
        struct stat st;

        if (stat(folder, &st) < 0 || (!owner && geteuid() != 0) || st.st_uid == geteuid())
                return 0;
        return mr_fail(err, MR_DENIED, NULL,
                       "%s belongs to the account with the id %u; name that one with --owner, or "
                       "name a new directory with --dir",
                       folder, (unsigned) st.st_uid);
}

static int store_files(Ctl *ctl, const Request *request, Client *client) {
        const Options *options = &ctl->options;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (private_folder_open(request->folder, options->owner, &err) < 0 ||
            check_owner(request->folder, options->owner, &err) < 0)
                return ctl_fail(ctl, &err);
        _cleanup_free_ char *path = realpath(request->folder, NULL);
        if (!path)
                return ctl_fail_text(ctl, "cannot open %s: %s", request->folder, strerror(errno));
        if (client_format_files(client, options->path ?: path, &err) < 0 ||
            client_write_files(ctl, client, request->folder, !request->is_repeat, &err) < 0)
                return ctl_fail(ctl, &err);
        if (!request->is_repeat)
                print_notes(ctl, client);
        return CTL_OK;
}

/* The owner has no access to the daemon, so only a child takes that identity. */
static int store_as_owner(Ctl *ctl, const Request *request, Client *client) {
        (void) fflush(NULL);
        pid_t pid = fork();
        if (pid == 0) {
                int code = store_files(ctl, request, client);
                _exit(fflush(NULL) == 0 ? code : CTL_FAILED);
        }
        if (pid < 0)
                return ctl_fail_text(ctl, "cannot start a process: %s", strerror(errno));
        const int code = mr_process_wait(pid);
        return code < 0 ? CTL_FAILED : code;
}

static int run_once(Ctl *ctl, Request *request) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Client client = {arena, request->listener};

        if (client_read_values(ctl, request->kind, request->name, &client, &err) < 0)
                return ctl_fail(ctl, &err);
        if (!request->listener)
                request->listener = mr_strdup(client.listener);
        if (ctl->relay.command)
                return relay_files(ctl, &client);
        return (ctl->options.owner ? store_as_owner : store_files)(ctl, request, &client);
}

static int read_request(Ctl *ctl, Request *ret) {
        const Options *options = &ctl->options;
        const char *word = options->n_arguments == 1 ? options->arguments[0] : "",
                   *slash = strchr(word, '/');
        _cleanup_free_ char *kind =
                slash ? mr_strndup(word, (size_t) (slash - word)) : mr_strdup("KafkaUser");

        *ret = (Request){ctl_find_kind(ctl, kind), slash ? slash + 1 : word};
        ret->folder = options->dir ?: ret->name;
        if (!ret->kind || !mr_matches(ret->kind->name, "Kafka(User|Access)?") ||
            !mr_is_object_name(ret->name))
                return ctl_misused(ctl, "name one KafkaUser: millctl client-config shop");
        if (options->listener && mr_kind_is_binding(ret->kind))
                return ctl_misused(ctl, "a KafkaAccess names its listener in spec.kafka.listener");
        if (options->path && !mr_matches(options->path, "[^\\n]+"))
                return ctl_misused(ctl, "--path takes a directory, such as /etc/shop");
        if (ctl->relay.command && (options->owner || options->watch || !options->path))
                return ctl_misused(ctl, options->owner
                                                ? "leave out --owner; the files belong to you"
                                                : "this needs the kubectl-millrace of the "
                                                  "daemon's version");
        if (!ctl->relay.command && command_is_in_pod())
                return ctl_misused(ctl, "the files would stay in the daemon's pod; run "
                                        "'" COMMAND_PLUGIN " client-config' on your machine");
        ret->listener = mr_strdup(options->listener);
        return CTL_OK;
}

int verb_client_config(Ctl *ctl) {
        Request request;

        int code = read_request(ctl, &request);
        if (code == CTL_OK)
                code = run_once(ctl, &request);
        /* A later failure leaves the files as they are, and may end by itself. */
        while (code == CTL_OK && ctl->options.watch && fflush(ctl->out) == 0) {
                request.is_repeat = true;
                (void) sleep(WATCH_SEC);
                (void) run_once(ctl, &request);
        }
        free(request.listener);
        return code;
}
