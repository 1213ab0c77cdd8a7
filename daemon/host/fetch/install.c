#include "install.h"

#include <dirent.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "host/common/cache.h"
#include "host/common/distribution.h"
#include "sdk/str.h"

#define ACCOUNT "millrace-fetch"
#define SUM_FILE_MAX 4096U
#define POLL_USEC 200000U

DEFINE_CLEANUP(DIR *, closedir);

typedef struct Install {
        const InstallRequest *request;
        HostDistribution entry;
        Fetch fetch;
        char *from;     /* a URL or an absolute path */
        char *sha512;   /* NULL: a local archive without one */
        char *download; /* temporary */
        char *copy;     /* in the cache; the fetcher's unit may not see the archive's own place */
        bool is_local;  /* `from` is an archive on this host */
} Install;

static void install_done(Install *install) {
        if (install->download)
                (void) unlink(install->download);
        fetch_done(&install->fetch);
        free(install->from);
        free(install->sha512);
        free(install->download);
        free(install->copy);
}

static bool succeeds(pid_t child) {
        int status;

        return child > 0 && waitpid(child, &status, 0) == child && status == 0;
}

static int entry_check(const HostDistribution *entry, MrError *err) {
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        _cleanup_buf_ MrBuf text = {};

        int r = install_add_entry("", entry, &text, err);
        if (r >= 0)
                r = host_config_parse(text.data, text.size, "the new entry", &config, err);
        if (r < 0 || mr_tree_size(config->problems) == 0)
                return r;
        return mr_fail(err, MR_INVALID, NULL, "%s",
                       mr_tree_get_string(mr_tree_at(config->problems, 0), "message"));
}

/* The file keeps its mode, its group and any link to it. */
static int entry_write(const HostDistribution *entry, bool is_trial, MrError *err) {
        _cleanup_free_ char *real = realpath(HOST_CONFIG_PATH, NULL);
        const char *path = real ? real : HOST_CONFIG_PATH;
        _cleanup_buf_ MrBuf before = {}, after = {};
        struct stat st = {.st_mode = 0644};

        int r = entry_check(entry, err);
        if (r >= 0 && (stat(path, &st) == 0 || errno != ENOENT))
                r = read_file_capped(path, MR_DOCUMENT_MAX, &before, err);
        if (r >= 0)
                r = install_add_entry(mr_buf_text(&before), entry, &after, err);
        if (r < 0 || is_trial)
                return r;
        r = write_file_atomic(path, after.data, after.size, st.st_mode & 0777, err);
        if (r >= 0 && chown(path, st.st_uid, st.st_gid) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot restore the group of %s", path);
        return r;
}

/* Sets the entry's directory or archive. */
static int locate(Install *install, MrError *err) {
        const char *from = install->request->from;
        struct stat st;

        install->copy = host_cached_archive(install->entry.software, install->entry.version);
        if (mr_matches(from, "[A-Za-z]+://[^/]*@.*"))
                return mr_fail(err, MR_INVALID, NULL,
                               "every user could read the login in this URL; download the archive "
                               "yourself, and name the file");
        if (strstr(from, "://")) {
                install->entry.archive = install->from = mr_strdup(from);
                return 0;
        }
        install->from = realpath(from, NULL);
        if (!install->from || stat(install->from, &st) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot open %s", from);
        if (!S_ISDIR(st.st_mode)) {
                install->entry.archive = install->copy;
                install->is_local = true;
                return 0;
        }
        if (install->request->sha512)
                return mr_fail(err, MR_INVALID, NULL, "a directory has no sum; omit --sha512");
        if (mr_matches(install->from, "^/(home|root|tmp|var/tmp)(/.*)?$"))
                return mr_fail(err, MR_INVALID, NULL, "nodes cannot see %s; move it to /opt", from);
        install->entry.directory = install->from;
        return 0;
}

static int download(const Install *install, const char *from, MrError *err) {
        _cleanup_free_ char *shown = fetch_shown(from);

        (void) unlink(install->download);
        printf("%s: reading %s\n", install->fetch.id, shown);
        return fetch_named_source(&install->fetch, from, install->sha512, install->download, err);
}

static int find_sum(Install *install, MrError *err) {
        _cleanup_free_ char *beside = mr_strf("%s.sha512", install->from);
        _cleanup_buf_ MrBuf text = {};

        if (install->request->sha512) {
                install->sha512 = mr_strdup(install->request->sha512);
                return 0;
        }
        if (install->is_local && access(beside, F_OK) < 0) {
                printf("%s: warning: the archive is not checked, as there is no %s or --sha512\n",
                       install->fetch.id, beside);
                return 0;
        }
        if (!install->is_local && !mr_starts_with(beside, "https://"))
                return mr_fail(err, MR_INVALID, NULL, "a download without https needs --sha512");
        int r = download(install, beside, err);
        if (r < 0)
                return r;
        if (read_file_capped(install->download, SUM_FILE_MAX, &text, NULL) >= 0)
                install->sha512 = install_read_sum(mr_buf_text(&text));
        if (!install->sha512)
                return mr_fail(err, MR_INVALID, NULL, "%s holds no SHA-512; use --sha512", beside);
        return 0;
}

static int download_archive(const Install *install, MrError *err) {
        const char *mirror = install->request->mirror;

        (void) unlink(install->download);
        if (!install->is_local && fetch_cached_source(&install->fetch, install->download))
                return 0;
        if (mirror && download(install, mirror, NULL) >= 0)
                return 0;
        return download(install, install->from, err);
}

static int get_archive(Install *install, bool is_new, MrError *err) {
        install->download = mr_strf(HOST_CACHE_DIRECTORY "/.%s.download", install->fetch.id);
        int r = install->sha512 ? 0 : find_sum(install, err);
        install->entry.sha512 = install->sha512;
        if (r >= 0 && is_new)
                r = entry_write(&install->entry, true, err);
        if (r >= 0)
                r = download_archive(install, err);
        if (r < 0)
                return r;
        if (install->sha512)
                printf("%s: the SHA-512 is right\n", install->fetch.id);
        if (chmod(install->download, 0644) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot share %s", install->download);
        return 0;
}

/* Root unpacks nothing. The child also proves that a directory can be read without privileges. */
static int unpack(const Install *install, MrError *err) {
        const struct passwd *account = getpwnam(ACCOUNT);

        if (!account)
                return mr_fail(err, MR_INVALID, NULL,
                               "the user " ACCOUNT " is missing; run systemd-sysusers");
        pid_t child = fork();
        if (child != 0)
                return succeeds(child) ? 0
                                       : mr_fail(err, MR_INVALID, NULL, "%s was not installed",
                                                 install->fetch.id);
        int r = chdir("/") < 0 || setgroups(0, NULL) < 0 || setgid(account->pw_gid) < 0 ||
                                setuid(account->pw_uid) < 0
                        ? mr_fail_errno(err, errno, NULL, "cannot become " ACCOUNT)
                        : fetch_place(&install->fetch, install->download, err);
        if (r < 0)
                fprintf(stderr, "%s\n", err->message);
        _exit(r < 0);
}

static int keep_copy(const Install *install, MrError *err) {
        if (install->download && rename(install->download, install->copy) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot write %s", install->copy);
        return 0;
}

static int add(Install *install, const HostConfig *config, MrError *err) {
        fetch_init(&install->fetch, config, &install->entry, HOST_DIST_DIRECTORY);
        free(TAKE(install->fetch.state));

        int r = install->entry.archive ? get_archive(install, true, err) : 0;
        if (r >= 0)
                r = unpack(install, err);
        if (r >= 0)
                r = keep_copy(install, err);
        return r < 0 ? r : entry_write(&install->entry, false, err);
}

/* A file may stand in for any archive with a sum, because it is checked against that. */
static bool can_supply(const Install *install, const HostDistribution *listed) {
        return listed->archive && (mr_streq(listed->archive, install->entry.archive) ||
                                   (install->is_local && listed->sha512));
}

/* Nodes may run from a listed distribution, so it is never replaced. */
static int check_listed(const Install *install, const HostDistribution *listed, MrError *err) {
        const InstallRequest *request = install->request;
        bool is_same_place =
                request->mirror || can_supply(install, listed) ||
                (listed->directory && mr_streq(listed->directory, install->entry.directory));

        if (request->sha512 ? listed->sha512 && strcasecmp(request->sha512, listed->sha512) == 0
                            : is_same_place)
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       HOST_CONFIG_PATH " lists %s %s from another source; change it there",
                       listed->software, listed->version);
}

/* Fills the cache for a listed release. The fetcher's unit does not have the caller's proxy. */
static int supply(Install *install, const HostConfig *config, const HostDistribution *listed,
                  MrError *err) {
        if (!can_supply(install, listed))
                return 0;
        fetch_init(&install->fetch, config, listed, HOST_DIST_DIRECTORY);
        free(TAKE(install->fetch.state));
        install->sha512 = mr_strdup(listed->sha512);
        int r = get_archive(install, false, err);
        if (r >= 0 && !listed->sha512)
                r = unpack(install, err);
        if (r >= 0)
                r = keep_copy(install, err);
        if (r >= 0 || install->is_local)
                return r;
        /* The release may be unpacked already, or the unit may have a proxy of its own. */
        printf("%s: warning: %s\n", install->fetch.id, err->message);
        mr_error_done(err);
        return 0;
}

static pid_t start_unit(const char *unit, const char *option) {
        pid_t child = fork();

        if (child == 0) {
                execlp("systemctl", "systemctl", "start", option, unit, NULL);
                _exit(EXIT_FAILURE);
        }
        return child;
}

static bool is_ready(const HostDistribution *entry) {
        _cleanup_(mr_tree_freep) MrTree *seen = host_distribution_observe("", entry, false);

        return mr_streq(mr_tree_get_string(seen, "state"), "ready");
}

/* A release that was only listed is unpacked by the unit. systemctl tells when that has failed, and
 * the unit goes on without it. */
static bool await_unpacked(const HostDistribution *entry, const char *id, const char *unit) {
        if (is_ready(entry))
                return true;
        printf("%s: waiting for %s to unpack it\n", id, unit);
        pid_t child = start_unit(unit, "--quiet");
        while (child > 0 && waitpid(child, NULL, WNOHANG) == 0) {
                if (is_ready(entry))
                        (void) kill(child, SIGKILL);
                (void) usleep(POLL_USEC);
        }
        return is_ready(entry);
}

/* The unit runs Java on the new jars, which must happen in its sandbox. */
static int finish(const HostDistribution *entry, MrError *err) {
        _cleanup_free_ char *unit = host_distribution_unit(entry),
                            *id = host_distribution_id(entry),
                            *directory = host_distribution_directory(entry);

        if (access("/run/systemd/system", F_OK) == 0) {
                if (!succeeds(start_unit(unit, "--no-block")) || !await_unpacked(entry, id, unit))
                        return mr_fail(err, MR_TRANSIENT, NULL,
                                       "%s is listed but not ready; see journalctl -u %s", id,
                                       unit);
                printf("%s: %s prepares faster starts in the background\n", id, unit);
        }
        printf("%s: installed in %s\n", id, directory);
        return 0;
}

int install_run(const InstallRequest *request, MrError *err) {
        _cleanup_(closedirp) DIR *lock = NULL;
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        _cleanup_(install_done) Install install = {request, {request->software, request->version}};

        (void) mkdir(HOST_CACHE_DIRECTORY, 0755);
        lock = opendir(HOST_CACHE_DIRECTORY);
        if (!lock)
                return mr_fail_errno(err, errno, NULL, "cannot open " HOST_CACHE_DIRECTORY);
        if (flock(dirfd(lock), LOCK_EX | LOCK_NB) < 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "another installation runs; wait for it");
        /* Both names become parts of paths. */
        int r = entry_check(&(HostDistribution){request->software, request->version, "/"}, err);
        if (r >= 0)
                r = host_config_read(HOST_CONFIG_PATH, &config, err);
        if (r >= 0)
                r = locate(&install, err);
        if (r >= 0)
                r = host_config_check_list(config, "distributions", err);
        if (r < 0)
                return r;

        const HostDistribution *listed =
                host_config_distribution(config, request->software, request->version);
        r = listed ? check_listed(&install, listed, err) : add(&install, config, err);
        if (r >= 0 && listed)
                r = supply(&install, config, listed, err);
        if (r < 0)
                return r;
        printf("%s-%s: %s " HOST_CONFIG_PATH "\n", request->software, request->version,
               listed ? "already listed in" : "added to");
        return finish(listed ? listed : &install.entry, err);
}
