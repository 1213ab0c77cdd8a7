/* millctl install: says where a release comes from, and lets millrace-fetch install it. Other hosts
 * need the user's own login, because the daemon's key must not choose the programs of a host. */

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "ctl/verbs/host/hosts.h"
#include "host/common/cache.h"
#include "model/host-states.h"
#include "sdk/alloc.h"
#include "sdk/fd.h"
#include "sdk/str.h"

#define FETCH "/usr/libexec/millrace/millrace-fetch"
/* The archive has every release but is slow. The mirror has only the current ones. */
#define ARCHIVE "https://archive.apache.org/dist"
#define MIRROR "https://dlcdn.apache.org"
#define RELEASE "/kafka/%s/kafka_2.13-%s.tgz"
#define SUM_FILE_MAX 4096U

/* Like archive_send(), it returns the exit code of millrace-fetch. */
static int fetch_start(Ctl *ctl, Login *login, const HostRelease *release, MrError *err) {
        _cleanup_free_ char *sum = NULL,
                            *cached = host_cached_archive(release->software, release->version);

        int r = login->is_here ? 0 : host_download_send(ctl, login, release, &sum, err);
        const char *words[] = {FETCH,
                               "--install",
                               release->software,
                               release->version,
                               r > 0 ? cached : release->from,
                               sum ?: release->sha512,
                               r > 0 ? "" : release->mirror,
                               NULL};
        login->output = STDOUT_FILENO;
        return r < 0 ? r : login_run(login, words, -1, NULL, err);
}

/* The file with the sum goes along, so that each host checks what it has received. */
static int archive_send(Login *login, const HostRelease *release, MrError *err) {
        static const char script[] =
                "set -e; folder=$(mktemp -d /var/tmp/millctl-XXXXXX)\n"
                "trap 'rm -r \"$folder\"' EXIT\n"
                "cat >\"$folder/archive\"\n"
                "[ -z \"$4\" ] || printf %s \"$4\" >\"$folder/archive.sha512\"\n"
                "\"$0\" --install \"$1\" \"$2\" \"$folder/archive\" \"$3\" ''";
        _cleanup_free_ char *beside = mr_strf("%s.sha512", release->from);
        _cleanup_(fd_close) int fd = open(release->from, O_RDONLY | O_CLOEXEC);
        _cleanup_buf_ MrBuf sum = {};

        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot read %s", release->from);
        int r = access(beside, F_OK) == 0 ? read_file_capped(beside, SUM_FILE_MAX, &sum, err) : 0;
        const char *words[] = {"sh",
                               "-c",
                               script,
                               FETCH,
                               release->software,
                               release->version,
                               release->sha512,
                               mr_buf_text(&sum),
                               NULL};
        login->output = STDOUT_FILENO;
        return r < 0 ? r : login_run(login, words, fd, NULL, err);
}

/* The installation on another host, in a process of its own. */
typedef struct Job {
        const char *name;
        Login login;
        FILE *output; /* keeps the lines of hosts apart; NULL if the login has failed */
        pid_t pid;
} Job;

/* It prints why it fails. */
static bool install_on(Ctl *ctl, Login *login, const HostRelease *release) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        struct stat st;

        int r = !login->is_here && stat(release->from, &st) == 0 && S_ISREG(st.st_mode)
                        ? archive_send(login, release, &err)
                        : fetch_start(ctl, login, release, &err);
        if (r < 0)
                (void) ctl_fail(ctl, &err);
        return r == 0;
}

/* The login comes before the fork, so that ssh asks for one password at a time. */
static int job_begin(Ctl *ctl, const MrTree *host, const HostRelease *release, Job *job,
                     MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *facts = NULL;

        fprintf(ctl->out, "Starting on %s.\n", job->name);
        int r = host_log_in(ctl, host, "run 'millctl install' there", &job->login, &facts, err);
        if (r < 0)
                return r;
        (void) fflush(NULL);
        job->output = tmpfile();
        job->pid = job->output ? fork() : -1;
        if (job->pid < 0)
                return mr_fail_errno(err, errno, NULL, "cannot start a process for %s", job->name);
        if (job->pid > 0)
                return 0;
        const bool is_installed = dup2(fileno(job->output), STDOUT_FILENO) >= 0 &&
                                  dup2(STDOUT_FILENO, STDERR_FILENO) >= 0 &&
                                  install_on(ctl, &job->login, release);
        (void) fflush(NULL);
        _exit(is_installed ? CTL_OK : CTL_FAILED);
}

/* Waits for the job, prints its output and releases it. Returns whether it has succeeded. */
static bool job_end(Ctl *ctl, Job *job) {
        int status = -1;

        if (job->pid > 0) {
                fprintf(ctl->out, "On %s:\n", job->name);
                (void) fflush(ctl->out);
                (void) waitpid(job->pid, &status, 0);
                (void) fseek(job->output, 0, SEEK_SET);
                for (int c; (c = getc(job->output)) != EOF;)
                        fputc(c, status == 0 ? ctl->out : ctl->errors);
        }
        if (job->output)
                (void) fclose(job->output);
        login_done(&job->login);
        return status == 0;
}

/* Installs on all other hosts at once, and lists those that fail. */
static void install_on_others(Ctl *ctl, const MrTree *hosts, const HostRelease *release,
                              MrBuf *failed) {
        _cleanup_free_ Job *jobs = mr_new(Job, mr_tree_size(hosts));
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(hosts); i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                const MrTree *host = mr_tree_at(hosts, i);
                if (host_is_local(host) || mr_streq(host_state(host), HOST_REPLACED))
                        continue;
                jobs[n].name = mr_tree_key(hosts, i);
                if (job_begin(ctl, host, release, &jobs[n++], &err) < 0)
                        (void) ctl_fail(ctl, &err);
        }
        for (size_t i = 0; i < n; i++)
                if (!job_end(ctl, &jobs[i]))
                        mr_buf_printf(failed, "%s%s", failed->size > 0 ? ", " : "", jobs[i].name);
}

/* This host comes first, even without nodes: a bad source ends there, and hosts that are added
 * later get its list. After that, a host that is down does not hold up the others. */
static int install_everywhere(Ctl *ctl, const HostRelease *release) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf failed = {};

        if (hosts_list(ctl, &hosts, &err) < 0)
                return ctl_fail_text(ctl,
                                     "%s\nRun this on the control host, or leave out --all-hosts.",
                                     err.message);
        fprintf(ctl->out, "On this host:\n");
        if (!install_on(ctl, &(Login){.is_here = true}, release))
                return ctl_fail_text(ctl, "it failed on this host, so no other host was changed");
        install_on_others(ctl, hosts, release, &failed);
        if (failed.size > 0)
                return ctl_fail_text(ctl,
                                     "it failed on %s for the reasons above; correct them and run "
                                     "this command again",
                                     failed.data);
        fprintf(ctl->out, "All hosts have %s %s.\n", release->software, release->version);
        return CTL_OK;
}

static int install(Ctl *ctl, const char *software, const char *version) {
        const Options *options = &ctl->options;
        /* Another host does not have this working directory. */
        _cleanup_free_ char *path = options->from ? realpath(options->from, NULL) : NULL,
                            *archive = mr_strf(ARCHIVE RELEASE, version, version),
                            *mirror = mr_strf(MIRROR RELEASE, version, version);
        const char *from = options->from ?: archive;
        const HostRelease release = {software, version, path ?: from, options->sha512 ?: "",
                                     options->from ? "" : mirror};

        if (options->all_hosts)
                return install_everywhere(ctl, &release);
        execl(FETCH, FETCH, "--install", software, version, from, release.sha512, release.mirror,
              NULL);
        return ctl_fail_text(ctl, "cannot run " FETCH ": %s; install the millrace package",
                             strerror(errno));
}

int verb_install(Ctl *ctl) {
        const Options *options = &ctl->options;
        size_t n = options->n_arguments;

        if (n != 2 && (n != 1 || !mr_matches(options->arguments[0], "[0-9].*")))
                return ctl_misused(ctl, "name the software and its version, such as kafka 4.3.2");
        const char *software = n == 2 ? options->arguments[0] : "kafka",
                   *version = options->arguments[n - 1];
        if (!options->from && !mr_streq(software, "kafka"))
                return ctl_misused(ctl, "say with --from where %s comes from", software);
        if (!options->from && mr_matches(version, "[0-9.]+[.-][A-Za-z].*"))
                return ctl_misused(ctl,
                                   "Apache has no release %s; name your vendor's archive or "
                                   "directory with --from",
                                   version);
        if (options->sha512 && !mr_matches(options->sha512, "^[0-9A-Fa-f]{128}$"))
                return ctl_misused(ctl, "--sha512 takes 128 hexadecimal digits");
        if (options->user && !options->all_hosts)
                return ctl_misused(ctl, "--user needs --all-hosts");
        if (geteuid() != 0)
                return ctl_fail_text(ctl, "only root can install software; use sudo");
        return install(ctl, software, version);
}
