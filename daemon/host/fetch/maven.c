/* Has Maven copy an artifact with its runtime dependencies.
 *
 * The repository is a user's choice, and this account owns the jars of all nodes. So Maven must run
 * no code from there: the project is ours, and Maven's own plugin is fetched in a first run that
 * does not know the repository. */

#include <curl/curl.h>
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "fetch.h"
#include "internal/process.h"
#include "sdk/str.h"

#define GOAL "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"
#define PROJECT                                                                                    \
        "<project><modelVersion>4.0.0</modelVersion><groupId>millrace</groupId>"                   \
        "<artifactId>artifacts</artifactId><version>1</version>"

DEFINE_CLEANUP(CURLU *, curl_url_cleanup);

static void element_add(MrBuf *out, const char *name, const char *text, size_t n) {
        mr_buf_printf(out, "<%s>", name);
        for (size_t i = 0; i < n; i++)
                if (strchr("<>&", text[i]))
                        mr_buf_printf(out, "&#%d;", text[i]);
                else
                        mr_buf_putc(out, text[i]);
        mr_buf_printf(out, "</%s>", name);
}

static void url_part_add(MrBuf *out, const char *name, CURLU *url, CURLUPart part, unsigned flags) {
        char *text = NULL;

        if (curl_url_get(url, part, &text, flags) == CURLUE_OK)
                element_add(out, name, text, strlen(text));
        curl_free(text);
}

static void mirror_set(CURLU *url, const char *of, MrBuf *settings) {
        mr_buf_printf(settings, "<mirrors><mirror><id>artifacts</id><mirrorOf>%s</mirrorOf>", of);
        url_part_add(settings, "url", url, CURLUPART_URL, 0);
        mr_buf_puts(settings, "</mirror></mirrors>");
}

/* A mirror stands for all repositories but Central, which is turned off for dependencies instead.
 * So Maven's own plugin never comes from the mirror. */
static void mirror_add(CURLU *url, MrBuf *project, MrBuf *settings) {
        mr_buf_puts(project, "<repository><id>central</id><url>file:///nonexistent</url><releases>"
                             "<enabled>false</enabled></releases><snapshots><enabled>false"
                             "</enabled></snapshots></repository>");
        mirror_set(url, "*,!central", settings);
}

/* The login goes into the settings, because Maven prints a repository's URL in its errors. */
static int repository_add(const HostArtifact *artifact, MrBuf *project, MrBuf *settings,
                          MrError *err) {
        _cleanup_(curl_url_cleanupp) CURLU *url = curl_url();

        if (!url || curl_url_set(url, CURLUPART_URL, artifact->url, 0) != CURLUE_OK)
                return mr_fail(err, MR_INVALID, NULL,
                               "the repository is not a valid URL; percent-encode special "
                               "characters of its password");
        mr_buf_puts(settings, "<servers><server><id>artifacts</id>");
        url_part_add(settings, "username", url, CURLUPART_USER, CURLU_URLDECODE);
        url_part_add(settings, "password", url, CURLUPART_PASSWORD, CURLU_URLDECODE);
        mr_buf_puts(settings, "</server></servers>");
        (void) curl_url_set(url, CURLUPART_USER, NULL, 0);
        (void) curl_url_set(url, CURLUPART_PASSWORD, NULL, 0);
        (void) curl_url_set(url, CURLUPART_QUERY, NULL, 0);
        mr_buf_puts(project, "<repositories><repository><id>artifacts</id>");
        url_part_add(project, "url", url, CURLUPART_URL, 0);
        mr_buf_puts(project, "</repository>");
        if (artifact->is_mirror)
                mirror_add(url, project, settings);
        /* Maven blocks an http:// repository, unless a mirror names it. */
        else if (mr_starts_with(artifact->url, "http://"))
                mirror_set(url, "artifacts", settings);
        mr_buf_puts(project, "</repositories>");
        return 0;
}

static void dependency_add(const char *coordinates, MrBuf *project) {
        static const char *const names[] = {"groupId", "artifactId", "version"};

        mr_buf_puts(project, "<dependencies><dependency>");
        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                size_t n = strcspn(coordinates, ":");
                element_add(project, names[i], coordinates, n);
                coordinates += n + (coordinates[n] == ':');
        }
        mr_buf_puts(project, "</dependency></dependencies>");
}

static int file_put(const char *scratch, const char *name, const char *text, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/%s", scratch, name);

        return write_file_atomic(path, text, strlen(text), 0600, err);
}

static int files_write(const HostArtifact *artifact, const char *scratch, MrError *err) {
        _cleanup_buf_ MrBuf project = {}, settings = {};

        mr_buf_puts(&project, PROJECT);
        mr_buf_puts(&settings, "<settings>");
        int r = artifact->url ? repository_add(artifact, &project, &settings, err) : 0;
        dependency_add(artifact->coordinates, &project);
        mr_buf_puts(&project, "</project>");
        mr_buf_puts(&settings, "</settings>");
        if (r >= 0)
                r = file_put(scratch, "empty.xml", PROJECT "</project>", err);
        if (r >= 0)
                r = file_put(scratch, "pom.xml", project.data, err);
        return r < 0 ? r : file_put(scratch, "settings.xml", settings.data, err);
}

static int maven_failed(const char *line, MrError *err) {
        const char *error = strstr(line, "[ERROR] ");
        char shown[500];
        size_t n = 0;

        for (line = error ? error + strlen("[ERROR] ") : line;
             n < sizeof(shown) && line[n] >= ' ' && line[n] <= '~'; n++)
                shown[n] = line[n];
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "Maven failed: %.*s; check the coordinates and the repository", (int) n,
                       shown);
}

static int maven_run(const char *scratch, char *project, const char *target,
                     const HostArtifact *how, MrError *err) {
        _cleanup_free_ char *output = mr_strf("-DoutputDirectory=%s", target);
        _cleanup_free_ char *local = mr_strf("-Dmaven.repo.local=%s/repository", scratch);
        _cleanup_free_ char *scope =
                mr_strf("-DincludeScope=%s", how->scope ? how->scope : "runtime");
        /* A NULL ends the list before the options of Maven's two HTTP clients. */
        char *const arguments[] = {
                "mvn",
                "-B",
                "-q",
                "-Dstyle.color=never",
                "-s",
                "settings.xml",
                "-f",
                project,
                local,
                output,
                scope,
                GOAL,
                how->is_insecure ? "-Daether.connector.https.securityMode=insecure" : NULL,
                "-Dmaven.wagon.http.ssl.insecure=true",
                "-Dmaven.wagon.http.ssl.allowall=true",
                NULL};
        _cleanup_buf_ MrBuf printed = {};

        const int r =
                mr_process_run((Process){arguments, .directory = scratch, .output = PROCESS_CAPTURE,
                                         .errors = PROCESS_CAPTURE},
                               &printed);
        if (r < 0 && r != -ECANCELED)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "cannot run mvn: %s; install Maven on this host, or use an artifact "
                               "of the type tgz",
                               strerror(-r));
        return r == 0 ? 0 : maven_failed(mr_buf_text(&printed), err);
}

int fetch_maven(const HostArtifact *artifact, const char *scratch, const char *target,
                MrError *err) {
        if (mkdir(scratch, 0700) < 0)
                return mr_fail_errno(err, errno, NULL, "cannot make %s", scratch);
        int r = files_write(artifact, scratch, err);
        if (r >= 0)
                r = maven_run(scratch, "empty.xml", target, &(HostArtifact){}, err);
        return r < 0 ? r : maven_run(scratch, "pom.xml", target, artifact, err);
}
