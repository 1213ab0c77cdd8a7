#include "ctl/verbs/host/login.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/file.h"
#include "internal/process.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define SCRIPT "/usr/libexec/millrace/millrace-enrol"
#define USER_PATTERN "([A-Za-z0-9_][A-Za-z0-9_.-]{0,63}@)?"
#define HOST_PATTERN "([A-Za-z0-9][A-Za-z0-9_.-]{0,252}|\\[[0-9A-Fa-f:.]{2,45}])"
#define OUTPUT_MAX (8U * 1024 * 1024)
#define WORDS_MAX 16U
#define SSH_FAILED 255

static bool is_own_name(const char *name) {
        struct utsname own;

        return geteuid() == 0 && uname(&own) == 0 && strcasecmp(own.nodename, name) == 0;
}

int login_parse(const char *text, Login *ret, MrError *err) {
        _cleanup_buf_ MrBuf quoted = {};

        mr_text_quote(text, &quoted);
        if (!mr_matches(text, "^" USER_PATTERN HOST_PATTERN "(:[1-9][0-9]{0,4})?$"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is not a login; write for example root@h2, root@10.0.0.2:2222 "
                               "or root@[fd00::2]",
                               quoted.data);
        const char *at = strchr(text, '@'), *host = at ? at + 1 : text;
        bool has_brackets = *host == '[';
        size_t n = strcspn(host + has_brackets, has_brackets ? "]" : ":");
        const char *port = strchr(host + has_brackets + n, ':');

        *ret = (Login){
                .user = at ? mr_strndup(text, (size_t) (at - text)) : mr_strdup("root"),
                .host = mr_strndup(host + has_brackets, n),
                .port = port ? mr_strdup(port + 1) : NULL,
        };
        ret->is_here = is_own_name(ret->host);
        return 0;
}

/* Returns the exit code. Unlike filter_run(), the child keeps stderr and reads input of any size.
 */
static int child_run(const Login *login, const char *const *words, int input, MrBuf *out,
                     MrError *err) {
        char *argv[WORDS_MAX + 1] = {};

        for (size_t i = 0; i < WORDS_MAX && words[i]; i++)
                memcpy(&argv[i], &words[i], sizeof(char *));
        (void) fflush(NULL);
        int r = mr_process_run(
                (Process){argv, .input = input >= 0 ? input : PROCESS_DISCARD,
                          .output = login->output > 0 ? login->output : PROCESS_CAPTURE},
                out);
        r = r == -ECANCELED ? SSH_FAILED : r;
        return r < 0 ? mr_fail_errno(err, -r, NULL, "cannot run %s", words[0]) : r;
}

/* `option` and `command` may be NULL. */
static int ssh_run(const Login *login, const char *option, const char *command, int input,
                   MrBuf *out, MrError *err) {
        _cleanup_free_ char *control = login->control ? mr_strf("%s/ssh", login->control) : NULL;
        const char *words[WORDS_MAX + 1] = {
                "ssh", "-T",        "-oControlMaster=auto",    "-oControlPersist=120",
                "-l",  login->user, "-oServerAliveInterval=5", "-oConnectTimeout=10",
        };
        const char *const rest[] = {"-S",
                                    control ? control : "none",
                                    login->port ? "-p" : NULL,
                                    login->port,
                                    option,
                                    "--",
                                    login->host,
                                    command};

        for (size_t i = 0, n = 8; i < MR_ELEMENTS(rest); i++)
                if (rest[i])
                        words[n++] = rest[i];
        return child_run(login, words, input, out, err);
}

void login_done(Login *login) {
        if (login->control) {
                _cleanup_free_ char *socket = mr_strf("%s/ssh", login->control);
                if (access(socket, F_OK) == 0)
                        (void) ssh_run(login, "-qOexit", NULL, -1, NULL, NULL);
                (void) unlink(socket);
                (void) rmdir(login->control);
        }
        free(login->control);
        free(login->user);
        free(login->host);
        free(login->port);
        *login = (Login){};
}

/* Another host wrote the lines, so only printable ASCII counts. */
MrTree *login_pairs_read(MrBuf *text, char separator) {
        MrTree *pairs = mr_tree_new_map();

        for (char *rest = text->data; rest;) {
                char *line = strsep(&rest, "\n"), *value = strchr(line, separator);
                if (!value || !mr_matches(line, "^[ -~]*$"))
                        continue;
                *value++ = '\0';
                mr_tree_set_string(pairs, line, value);
        }
        return pairs;
}

int login_resolve(Login *login, char **ret_address, int64_t *ret_port, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        int r = ssh_run(login, "-G", NULL, -1, &text, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *settings = login_pairs_read(&text, ' ');
        const char *port = mr_tree_get_string(settings, "port");
        *ret_address = mr_strdup(mr_tree_get_string(settings, "hostname"));
        if (!*ret_address || !port || mr_parse_int(port, ret_port) < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "'ssh -G %s' gives no address; correct your ssh settings",
                               login->host);
        return 0;
}

/* ssh hands one string to a shell. */
static void word_quote(const char *word, MrBuf *out) {
        mr_buf_puts(out, " '");
        for (; *word; word++)
                if (*word == '\'')
                        mr_buf_puts(out, "'\\''");
                else
                        mr_buf_putc(out, *word);
        mr_buf_putc(out, '\'');
}

static bool uses_sudo(const Login *login) {
        return !login->is_here && !mr_streq(login->user, "root");
}

static int login_fail(const Login *login, const char *remedy, MrError *err) {
        return mr_fail(err, MR_TRANSIENT, NULL, "cannot run commands as root through %s@%s; %s%s%s",
                       login->user, login->host, remedy, login->otherwise ? ", or " : "",
                       login->otherwise ? login->otherwise : "");
}

int login_run(Login *login, const char *const *words, int input, MrBuf *out, MrError *err) {
        _cleanup_buf_ MrBuf command = {};
        char control[] = "/tmp/millctl-XXXXXX";

        if (login->is_here)
                return child_run(login, words, input, out, err);
        if (!login->control)
                login->control = mr_strdup(mkdtemp(control));
        if (uses_sudo(login))
                mr_buf_puts(&command, "sudo -n --");
        for (; *words; words++)
                word_quote(*words, &command);
        int r = ssh_run(login, login->is_quiet ? "-q" : NULL, mr_buf_text(&command), input, out,
                        err);
        return r == SSH_FAILED ? login_fail(login, "make that login work with ssh", err) : r;
}

static int script_run(Login *login, const char *command, const char *key, int input, MrBuf *out,
                      MrError *err) {
        _cleanup_buf_ MrBuf script = {};

        int r = read_file_capped(SCRIPT, OUTPUT_MAX, &script, err);
        if (r < 0)
                return r;
        const char *words[] = {"sh", "-c", mr_buf_text(&script), "enrol", command, key, NULL};
        return login_run(login, words, input, out, err);
}

static int step_fail(const Login *login, const char *command, MrError *err) {
        return mr_fail(err, MR_INVALID, NULL,
                       "the step '%s' failed on %s for the reason above; correct it and "
                       "run this command again",
                       command, login->host);
}

int login_enrol(Login *login, const char *command, const char *key, int input, MrBuf *out,
                MrError *err) {
        int r = script_run(login, command, key, input, out, err);

        return r > 0 ? step_fail(login, command, err) : r;
}

int login_facts(Login *login, MrTree **ret, MrError *err) {
        static const char *const needed[] = {"machine_id", "boot_id", "host_key", "name", "system"};
        _cleanup_buf_ MrBuf text = {};

        int r = script_run(login, "facts", NULL, -1, &text, err);
        if (r > 0 && text.size == 0 && uses_sudo(login))
                return login_fail(login, "let that user run sudo without a password", err);
        if (r != 0)
                return r < 0 ? r : step_fail(login, "facts", err);
        _cleanup_(mr_tree_freep) MrTree *facts = login_pairs_read(&text, '=');
        for (size_t i = 0; i < MR_ELEMENTS(needed); i++)
                if (mr_is_empty(mr_tree_get_string(facts, needed[i])))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%s reports no %s; it must be a booted machine with systemd",
                                       login->host, needed[i]);
        mr_tree_free(*ret);
        *ret = TAKE(facts);
        return 0;
}
