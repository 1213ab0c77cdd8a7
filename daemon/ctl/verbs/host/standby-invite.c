/* millctl host invite, join and leave with --standby, for a host where the user has no login as
 * root. The user carries the line MACHINE-ID:KEY. It is a secret, so it is never an argument. */

#include <errno.h>
#include <string.h>
#include <systemd/sd-id128.h>
#include <unistd.h>

#include "base/host-paths.h"
#include "crypto/secret.h"
#include "ctl/verbs/backup/restore.h"
#include "ctl/verbs/host/brain-files.h"
#include "ctl/verbs/host/hosts.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define LINE_PATTERN "^[0-9a-f]{32}:[A-Za-z0-9+/]{43}=$"
#define WAIT_SEC 90
#define LOOKS_PER_SEC 5

static int invitation_print(Ctl *ctl, const MrTree *host, const char *name, MrError *err) {
        const char *machine = host_text(host, "spec.machineId");
        _cleanup_(secret_text_freep) char *key = NULL;

        int r = brain_standby_key(machine, &key, err);
        if (r >= 0)
                r = brain_set_standby(machine, key, err);
        if (r >= 0)
                r = backup_notify(ctl, false, err);
        if (r < 0)
                return r;
        fprintf(ctl->errors,
                "Run 'millctl host join --standby' on %s as root, and paste this line when it "
                "asks. Keep the line secret: it opens that host's copy of all keys.\n",
                name);
        fprintf(ctl->out, "%s:%s\n", machine, key);
        return 0;
}

int host_standby_invite(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const MrTree *host = NULL;

        int r = hosts_list(ctl, &hosts, err);
        if (r >= 0)
                r = hosts_find(hosts, words[0], &host, err);
        if (r >= 0 && host_is_local(host))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "%s is this host and needs no invitation; run 'millctl host standby %s'",
                        words[0], words[0]);
        return r < 0 ? r : invitation_print(ctl, host, words[0], err);
}

/* The first word of a line from standard input. A terminal does not show it. */
static char *invitation_read(void) {
        char piped[256];
        char *line = isatty(STDIN_FILENO) ? getpass("The line of 'millctl host invite --standby': ")
                                          : fgets(piped, sizeof(piped), stdin);

        if (!line)
                return mr_strdup("");
        const char *start = line + strspn(line, " \t");
        char *word = mr_strndup(start, strcspn(start, " \t\r\n"));
        explicit_bzero(line, strlen(line));
        return word;
}

static int invitation_check(const char *line, MrError *err) {
        sd_id128_t own;

        if (!mr_matches(line, LINE_PATTERN))
                return mr_fail(err, MR_INVALID, NULL,
                               "this is not an invitation; give the whole line of 'millctl host "
                               "invite --standby NAME' on standard input");
        if (sd_id128_get_machine(&own) < 0 || !mr_starts_with(line, SD_ID128_TO_STRING(own)))
                return mr_fail(err, MR_INVALID, NULL,
                               "this invitation is for another host; run 'millctl host invite "
                               "--standby NAME' with the name of this one");
        return 0;
}

static int copy_await(Ctl *ctl, MrError *err) {
        int64_t limit = ctl->options.timeout_sec < 0 ? WAIT_SEC : ctl->options.timeout_sec;

        fputs("The key is stored. Waiting for a copy from the control host.\n", ctl->out);
        (void) fflush(ctl->out);
        for (int64_t i = 0; access(HOST_STATE_DIRECTORY "/" HOST_STANDBY_COPY, F_OK) < 0; i++) {
                if (i / LOOKS_PER_SEC >= limit) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL,
                                       "no copy has arrived; on the control host, "
                                       "see status.standbyError of this Host, or invite it again");
                        return -ETIMEDOUT;
                }
                usleep(1000000 / LOOKS_PER_SEC);
        }
        return 0;
}

int host_standby_join(Ctl *ctl, char **words, size_t n, MrError *err) {
        _cleanup_(login_done) Login here = {.is_here = true, .host = mr_strdup("this host")};
        _cleanup_(secret_text_freep) char *line = invitation_read();

        int r = invitation_check(line, err);
        if (r >= 0)
                r = standby_key_send(&here, strchr(line, ':') + 1, err);
        if (r >= 0)
                r = copy_await(ctl, err);
        /* Without a name, it shows that the copy opens. */
        return r < 0 ? r : host_standby(ctl, words, n, err);
}

int host_standby_leave(Ctl *ctl, char **words _unused_, size_t n _unused_, MrError *err) {
        _cleanup_(login_done) Login here = {.is_here = true, .host = mr_strdup("this host")};

        int r = login_enrol(&here, "unstandby", NULL, -1, NULL, err);
        if (r >= 0)
                fputs("The copy on this host and its key are deleted.\n", ctl->out);
        return r;
}
