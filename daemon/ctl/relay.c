#include "ctl/relay.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <string.h>
#include <unistd.h>

#include "io/command-name.h"
#include "model/annotations.h"
#include "model/protections.h"
#include "model/refused.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define COPY_TRIES 50
#define COPY_PAUSE_USEC 100000
#define LOG_LINE_MAX (1U << 20)

/* Kubernetes sends no signal when kubectl ends, so each interrupted watch would stay in the pod. */
static void *pass_answers(void *userdata) {
        int fd = *(int *) userdata;

        free(userdata);
        for (char data[PIPE_BUF];;) {
                ssize_t n = read(STDIN_FILENO, data, sizeof(data));
                if (n <= 0 || write(fd, data, (size_t) n) != n)
                        _exit(CTL_FAILED);
        }
        return NULL;
}

int relay_open(Ctl *ctl, char *words[], MrError *err) {
        pthread_t thread;
        int ends[2];

        ctl->relay = (Relay){words[0], words[1], mr_streq(words[2], "-") ? NULL : words[2]};
        if (!ctl->relay.mark)
                return 0;
        if (pipe2(ends, O_CLOEXEC) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot create a pipe");
        ctl->relay.answers = ends[0];
        int *fd = mr_new(int, 1);
        *fd = ends[1];
        int r = pthread_create(&thread, NULL, pass_answers, fd);
        if (r == 0)
                return 0;
        free(fd);
        return mr_fail_errno(err, r, NULL, "cannot start a thread");
}

/* --- advice */

typedef struct Stream {
        const char *command; /* NULL for a plain kubectl exec */
        FILE *file;
        MrBuf line;
} Stream;

static int stream_flush(Stream *stream) {
        _cleanup_free_ char *line = command_rename(
                mr_buf_text(&stream->line), COMMAND_MILLCTL, stream->command ?: COMMAND_PLUGIN,
                stream->command ? VERBS_OF_PLUGIN : VERBS_WITH_KUBECTL);

        mr_buf_done(&stream->line);
        return fputs(line, stream->file) < 0 ? EOF : fflush(stream->file);
}

static ssize_t stream_write(void *userdata, const char *data, size_t size) {
        Stream *stream = userdata;

        mr_buf_append(&stream->line, data, size);
        return size > 0 && data[size - 1] == '\n' && stream_flush(stream) < 0 ? 0 : (ssize_t) size;
}

static int stream_close(void *userdata) {
        _cleanup_free_ Stream *stream = userdata;

        return stream_flush(stream);
}

FILE *relay_stream(const Ctl *ctl, FILE *file) {
        if (!ctl->relay.command && !command_is_in_pod())
                return file;
        Stream *stream = mr_new(Stream, 1);
        *stream = (Stream){ctl->relay.command, file};
        FILE *result = fopencookie(
                stream, "w", (cookie_io_functions_t){.write = stream_write, .close = stream_close});
        if (!result)
                abort();
        setlinebuf(result);
        return result;
}

/* --- changes */

bool relay_takes(const Ctl *ctl, const char *method, const char *target) {
        return ctl->relay.mark && mr_matches(method, "POST|PATCH") &&
               mr_matches(target, "/apis/kafka[.]strimzi[.]io/[^/]+/namespaces/[^/]+/[^?]+");
}

/* `path` ends with PLURAL/NAME. The request goes past ctl->errors, which would rewrite it. */
static bool ask(const Ctl *ctl, const char *method, const char *path, const MrTree *body) {
        const char *name = strrchr(path, '/');
        _cleanup_free_ char *list = mr_strndup(path, (size_t) (name - path));
        _cleanup_buf_ MrBuf json = {};
        char answer = 0;

        mr_json_write(body, 0, &json);
        fprintf(stderr, "%s %s %s %s %s\n", ctl->relay.mark, method, strrchr(list, '/') + 1,
                name + 1, mr_buf_text(&json));
        return read(ctl->relay.answers, &answer, 1) == 1 && answer == 'y';
}

static bool has_patch(const MrTree *value, const MrTree *patch) {
        if (mr_tree_type(patch) == MR_TREE_NULL)
                return !value;
        if (mr_tree_type(patch) != MR_TREE_MAP)
                return mr_tree_equal(value, patch);
        for (size_t i = 0; i < mr_tree_size(patch); i++)
                if (!has_patch(mr_tree_get(value, mr_tree_key(patch, i)), mr_tree_at(patch, i)))
                        return false;
        return true;
}

static int check_in_force(const MrTree *result, const MrTree *change, MrError *err) {
        const char *refusal = refusal_message(result);

        if (!refusal)
                return 0;
        for (const MrPair *row = protecting_annotations; row->key; row++)
                if (protection_is_set(change, row))
                        return 0;
        (void) mr_fail(err, MR_INVALID, NULL,
                       "the spec of %s is refused: %s\nThe change is stored, and takes effect "
                       "once that is corrected.",
                       mr_tree_find_string(result, "metadata.name"), refusal);
        return -EINPROGRESS;
}

int relay_call(Ctl *ctl, const char *method, const char *target, const MrTree *body, ApiReply *ret,
               MrError *err) {
        const char *name = mr_tree_find_string(body, "metadata.name");
        _cleanup_free_ char *path =
                mr_streq(method, "POST") ? mr_strf("%s/%s", target, name) : mr_strdup(target);
        _cleanup_(mr_tree_freep) MrTree *change = mr_tree_copy(body);

        /* Only the script knows which versions the API server has. */
        mr_tree_remove(change, "apiVersion");
        if (!ask(ctl, method, path, change))
                return mr_fail(err, MR_DENIED, NULL, "kubectl could not change %s; see its error",
                               strrchr(path, '/') + 1);
        /* The copy may never show the change, because the daemon removes a handled annotation. */
        for (int tries = 1;; tries++, (void) usleep(COPY_PAUSE_USEC)) {
                api_reply_done(ret);
                int r = api_get(ctl, path, &ret->body, tries == COPY_TRIES ? err : NULL);
                /* The change has ended a deletion. */
                if (r == -ENOENT && tries < COPY_TRIES &&
                    mr_tree_get(mr_tree_find(change, "metadata.annotations", false),
                                ANNOTATION_CONFIRM))
                        return 0;
                if (tries == COPY_TRIES || (r >= 0 && has_patch(ret->body, change)))
                        return r < 0 ? r : check_in_force(ret->body, change, err);
        }
}

/* --- logs */

int relay_read_log(const Ctl *ctl, const char *what, const char *pod, int64_t sec,
                   void (*add)(const char *line, void *userdata), void *userdata, MrError *err) {
        _cleanup_buf_ MrBuf line = {};
        char data[PIPE_BUF], answer = 0;

        fprintf(stderr, "%s %s - %s %lld\n", ctl->relay.mark, what, pod, (long long) sec);
        for (ssize_t n; !answer && (n = read(ctl->relay.answers, data, sizeof(data))) > 0;)
                for (const char *c = data; c < data + n; c++)
                        if (*c == '\n') {
                                add(mr_buf_text(&line), userdata);
                                mr_buf_clear(&line);
                        } else if (line.size == 0 && *c != ' ')
                                answer = *c;
                        else if (line.size < LOG_LINE_MAX)
                                mr_buf_putc(&line, *c);
        if (answer == 'y')
                return 0;
        return mr_fail(err, MR_DENIED, NULL,
                       "'kubectl logs %s' failed; the pod must have started, and you need the "
                       "right to get pods/log and the kubectl-millrace of the daemon's version",
                       pod);
}

/* --- files */

static int read_field(MrBuf *out, MrError *err) {
        for (int c; (c = getchar()) != '\0'; mr_buf_putc(out, (char) c))
                if (c == EOF || out->size > MR_DOCUMENT_MAX)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "a file of -f is incomplete, or larger than %u bytes",
                                       MR_DOCUMENT_MAX);
        return 0;
}

int relay_read_file(MrBuf *name, MrBuf *text, MrError *err) {
        if (read_field(name, err) < 0 || (name->size > 0 && read_field(text, err) < 0))
                return -EINVAL;
        return name->size > 0;
}

int relay_read_files(const Ctl *ctl, Documents *ret, MrError *err) {
        for (int result = 0;;) {
                _cleanup_(mr_buf_wipe) MrBuf name = {}, text = {};
                MrError one = MR_ERROR_INIT;

                int r = relay_read_file(&name, &text, err);
                if (r <= 0)
                        return r < 0 ? r : result;
                r = documents_read_text(ctl->registry, mr_buf_text(&text), text.size, name.data,
                                        ctl->options.ns, ret, &one);
                mr_error_add(err, &one);
                result = result < 0 ? result : r;
        }
}
