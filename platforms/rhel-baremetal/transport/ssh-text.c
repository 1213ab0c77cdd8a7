#include "ssh-text.h"

#include <inttypes.h>
#include <string.h>

#include "str.h"

#define ADDRESS_PATTERN "^[A-Za-z0-9_:][A-Za-z0-9_.:-]*$"
#define KEY_PATTERN "^(ssh-ed25519|ssh-rsa|ecdsa-sha2-nistp(256|384|521)) [A-Za-z0-9+/]+=*$"
#define HOST_KEY_MAX 4096U
#define ADDRESS_MAX 253U
/* Lines of ssh around a session. The second begins its statistics. */
#define LOGGED_IN "Authenticated to "
#define LOGGED_OUT "Transferred: sent "

static const char *const fixed[] = {
        SSH_PROGRAM,
        "-T",
        "-lmillrace-remote",
        "-oBatchMode=yes",
        "-oLogLevel=VERBOSE", /* for LOGGED_IN */
        "-oEscapeChar=none",
        "-oPreferredAuthentications=publickey",
        "-oIdentitiesOnly=yes",
        "-oIdentityAgent=none",
        /* The key belongs to the host and not to its address. Only the pinned key counts. */
        "-oStrictHostKeyChecking=yes",
        "-oGlobalKnownHostsFile=/dev/null",
        "-oUpdateHostKeys=no",
        "-oCheckHostIP=no",
        /* ssh ends after four intervals of silence, which is 12 s. */
        "-oConnectTimeout=10",
        "-oServerAliveInterval=3",
        "-oServerAliveCountMax=3",
};

static int64_t port_of(const LinkTarget *target) {
        return target->port > 0 ? target->port : 22;
}

static bool is_like(const char *text, size_t max, const char *pattern) {
        return text && strlen(text) <= max && mr_matches(text, pattern);
}

int ssh_target_check(const LinkTarget *target, MrError *err) {
        if (!is_like(target->address, ADDRESS_MAX, ADDRESS_PATTERN))
                return mr_fail(err, MR_INVALID, "spec.address",
                               "host %s needs a DNS name or an IP address here", target->name);
        if (!is_like(target->host_key, HOST_KEY_MAX, KEY_PATTERN))
                return mr_fail(err, MR_INVALID, "spec.hostKey",
                               "host %s needs its public ssh key here; give the first two words "
                               "of a file /etc/ssh/ssh_host_*_key.pub",
                               target->name);
        if (port_of(target) > 65535)
                return mr_fail(err, MR_INVALID, "spec.port", "host %s needs a port up to 65535",
                               target->name);
        return 0;
}

char **ssh_arguments(MrArena *arena, const LinkTarget *target, const SshFiles *files) {
        const char *const own[] = {
                mr_arena_strf(arena, "-F%s", files->config),
                mr_arena_strf(arena, "-i%s", files->key),
                mr_arena_strf(arena, "-p%" PRId64, port_of(target)),
                mr_arena_strf(arena, "-oUserKnownHostsFile=%s", files->known_hosts),
                mr_arena_strf(arena, "-oHostKeyAlias=%s", SSH_ALIAS),
                "--",
                target->address,
                "systemd-stdio-bridge",
        };
        char **all = mr_arena_new_array(arena, char *, MR_ELEMENTS(fixed) + MR_ELEMENTS(own) + 1);

        for (size_t i = 0; i < MR_ELEMENTS(fixed); i++)
                all[i] = mr_arena_strdup(arena, fixed[i]);
        for (size_t i = 0; i < MR_ELEMENTS(own); i++)
                all[MR_ELEMENTS(fixed) + i] = mr_arena_strdup(arena, own[i]);
        return all;
}

/* The other host can write to stderr too, so the line is quoted. Of "ssh: connect to host h port
 * 22: No route to host" only the cause is kept. */
static void last_line_quote(const char *said, MrBuf *out) {
        size_t end = strlen(said);

        while (end > 0 && strchr("\r\n. ", said[end - 1]))
                end--;
        size_t start = end;
        while (start > 0 && said[start - 1] != '\n')
                start--;
        _cleanup_free_ char *line = mr_strndup(said + start, end - start);
        const char *cause = mr_starts_with(line, "ssh: ") ? strrchr(line, ':') + 1 : line;

        mr_text_quote(*line ? cause + strspn(cause, " ") : "connection closed", out);
}

/* What was said during the session, and so without sshd's banner. NULL if there was no session. */
static char *session_text(const char *said) {
        const char *login = strstr(said, LOGGED_IN);

        if (!login)
                return NULL;
        const char *start = strchrnul(login, '\n'), *end = strstr(start, LOGGED_OUT);
        return end ? mr_strndup(start, (size_t) (end - start)) : mr_strdup(start);
}

static int connection_explain(const char *said, const LinkTarget *target, MrError *err) {
        const char *name = target->name, *address = target->address;
        _cleanup_buf_ MrBuf line = {};

        if (strstr(said, "Host key verification failed"))
                return mr_fail(err, MR_DENIED, NULL,
                               "the host key of %s has changed, or another machine answers at %s; "
                               "if you changed the key, run 'millctl host add root@%s'; if the "
                               "host was reinstalled, run 'millctl host replace %s root@%s'",
                               name, address, address, name, address);
        if (strstr(said, "Permission denied ("))
                return mr_fail(err, MR_DENIED, NULL,
                               "host %s refuses the ssh key of this millraced; run 'millctl host "
                               "add root@%s', and check that its sshd admits the user "
                               "millrace-remote",
                               name, address);
        last_line_quote(said, &line);
        if (strstr(said, "Could not resolve hostname"))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the address %s of host %s does not resolve (%s); correct DNS or "
                               "spec.address",
                               address, name, mr_buf_text(&line));
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "host %s is unreachable at %s port %" PRId64 " (%s); check its power, its "
                       "network and its sshd",
                       name, address, port_of(target), mr_buf_text(&line));
}

int ssh_explain(const char *said, bool has_answered, const LinkTarget *target, MrError *err) {
        _cleanup_free_ char *session = session_text(said);

        /* The network, sshd and the bridge all leave a reason on stderr. nologin does not. */
        if (session && !has_answered && !session[strspn(session, "\r\n")])
                return mr_fail(err, MR_DENIED, NULL,
                               "host %s accepts the ssh key but runs no command, as when the shell "
                               "of millrace-remote is nologin; run 'usermod -s /bin/sh "
                               "millrace-remote' there, and see hardening.md in the manual",
                               target->name);
        return connection_explain(session ? session : said, target, err);
}
