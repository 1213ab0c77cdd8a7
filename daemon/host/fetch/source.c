/* Copies or downloads the archive and computes its SHA-512 on the way. */

#include <curl/curl.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <openssl/evp.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "fetch.h"
#include "host/common/cache.h"
#include "sdk/fd.h"
#include "sdk/str.h"

#define BLOCK_SIZE 65536U
#define MEBIBYTE (1024 * 1024)
#define PROGRESS_SEC 5
#define PROXY_ADVICE "check the proxy in %s (percent-encode its user and password) and no_proxy"

DEFINE_CLEANUP(EVP_MD_CTX *, EVP_MD_CTX_free);
DEFINE_CLEANUP(CURL *, curl_easy_cleanup);
DEFINE_CLEANUP(CURLU *, curl_url_cleanup);

/* Where the bytes come from. */
typedef struct Source {
        const char *location;    /* a path or a URL */
        const char *sha512;      /* may be NULL */
        const char *shown;       /* its name in messages */
        const char *field;       /* where a user corrects the location */
        const char *sum_from;    /* where a user corrects the sum */
        const char *unreachable; /* more advice if the server does not answer; may be NULL */
        bool is_artifact;        /* from a resource, so it must not be a file of this host */
        bool is_insecure;
} Source;

/* Where the bytes go. */
typedef struct Sink {
        const Fetch *fetch;
        const Source *source;
        EVP_MD_CTX *digest;
        int fd;
        int64_t size, expected; /* expected: 0 while unknown */
        int64_t told;           /* time of the last progress report, in seconds */
        MrError *err;
} Sink;

static int64_t now_sec(void) {
        struct timespec now;

        (void) clock_gettime(CLOCK_MONOTONIC, &now);
        return now.tv_sec;
}

static void progress_tell(Sink *sink) {
        int64_t now = now_sec();

        if (now - sink->told < PROGRESS_SEC)
                return;
        sink->told = now;
        if (sink->expected > 0)
                fetch_tell(sink->fetch, "fetching", "%" PRId64 " of %" PRId64 " MiB",
                           sink->size / MEBIBYTE, sink->expected / MEBIBYTE);
        else
                fetch_tell(sink->fetch, "fetching", "%" PRId64 " MiB", sink->size / MEBIBYTE);
}

static int sink_write(Sink *sink, const char *data, size_t size) {
        sink->size += (int64_t) size;
        if (sink->size > FETCH_SIZE_MAX)
                return mr_fail(sink->err, MR_INVALID, NULL,
                               "%s is larger than 1 GiB; name a smaller file", sink->source->shown);
        if (EVP_DigestUpdate(sink->digest, data, size) != 1)
                return mr_fail(sink->err, MR_BUG, NULL, "cannot compute SHA-512");

        while (size > 0) {
                ssize_t n = write(sink->fd, data, size);

                if (n < 0 && errno == EINTR)
                        continue;
                if (n < 0)
                        return mr_fail_errno(sink->err, errno, NULL,
                                             "cannot keep the archive; make room in %s, it is "
                                             "needed twice: packed and unpacked",
                                             sink->fetch->base);
                data += n;
                size -= (size_t) n;
        }
        progress_tell(sink);
        return 0;
}

static int file_copy(Sink *sink, const char *path) {
        _cleanup_(fd_close) int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK);
        _cleanup_free_ char *block = mr_malloc(BLOCK_SIZE);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0)
                return mr_fail_errno(sink->err, errno, NULL,
                                     "cannot open the archive %s; put it there, world-readable, or "
                                     "check 'archive' in " HOST_CONFIG_PATH,
                                     path);
        if (!S_ISREG(st.st_mode))
                return mr_fail(sink->err, MR_INVALID, NULL,
                               "%s is not a regular file; name a tarball", path);
        sink->expected = st.st_size;

        for (;;) {
                ssize_t n = read(fd, block, BLOCK_SIZE);

                if (n < 0 && errno == EINTR)
                        continue;
                if (n < 0)
                        return mr_fail_errno(sink->err, errno, NULL, "cannot read the archive %s",
                                             path);
                if (n == 0)
                        return 0;
                int r = sink_write(sink, block, (size_t) n);
                if (r < 0)
                        return r;
        }
}

char *fetch_shown(const char *location) {
        _cleanup_(curl_url_cleanupp) CURLU *url = curl_url();
        char *text = NULL;

        if (location[0] == '/')
                return mr_strdup(location);
        if (url && curl_url_set(url, CURLUPART_URL, location, 0) == CURLUE_OK) {
                (void) curl_url_set(url, CURLUPART_USER, NULL, 0);
                (void) curl_url_set(url, CURLUPART_PASSWORD, NULL, 0);
                (void) curl_url_set(url, CURLUPART_QUERY, NULL, 0);
                (void) curl_url_get(url, CURLUPART_URL, &text, 0);
        }
        /* In a broken URL, the password could be anywhere. */
        char *shown = mr_strdup(text ?: "the archive's URL");
        curl_free(text);
        return shown;
}

static size_t block_take(char *data, size_t one, size_t n, void *userdata) {
        Sink *sink = userdata;

        return sink_write(sink, data, one * n) < 0 ? 0 : one * n;
}

static int size_take(void *userdata, curl_off_t total, curl_off_t now _unused_,
                     curl_off_t upload _unused_, curl_off_t uploaded _unused_) {
        Sink *sink = userdata;

        sink->expected = total;
        return 0;
}

/* An encrypted transfer stays encrypted when it is redirected. RHEL 9's libcurl knows only the
 * older options. */
static void url_restrict(CURL *curl, const Source *source) {
        bool is_plain = mr_starts_with(source->location, "http:");
#if LIBCURL_VERSION_NUM >= 0x075500
        curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR,
                         source->is_artifact ? "https,http,ftp" : "https,http,file");
        curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS_STR, is_plain ? "http,https" : "https");
#else
        curl_easy_setopt(curl, CURLOPT_PROTOCOLS,
                         CURLPROTO_HTTPS | CURLPROTO_HTTP |
                                 (source->is_artifact ? CURLPROTO_FTP : CURLPROTO_FILE));
        curl_easy_setopt(curl, CURLOPT_REDIR_PROTOCOLS,
                         is_plain ? CURLPROTO_HTTPS | CURLPROTO_HTTP : CURLPROTO_HTTPS);
#endif
}

static void url_prepare(CURL *curl, Sink *sink) {
        url_restrict(curl, sink->source);
        curl_easy_setopt(curl, CURLOPT_URL, sink->source->location);
        if (sink->source->is_insecure) {
                curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
                curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
        }
        curl_easy_setopt(curl, CURLOPT_FOLLOWLOCATION, 1L);
        curl_easy_setopt(curl, CURLOPT_MAXREDIRS, 5L);
        curl_easy_setopt(curl, CURLOPT_FAILONERROR, 1L);
        curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT, 30L);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_LIMIT, 1024L);
        curl_easy_setopt(curl, CURLOPT_LOW_SPEED_TIME, 60L);
        curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
        curl_easy_setopt(curl, CURLOPT_USERAGENT, "millrace");
        curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, block_take);
        curl_easy_setopt(curl, CURLOPT_WRITEDATA, sink);
        curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
        curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, size_take);
        curl_easy_setopt(curl, CURLOPT_XFERINFODATA, sink);
}

/* The variable that gives libcurl a proxy for the URL, or NULL. Its value may hold a password. */
static const char *proxy_variable(const char *url) {
        static const char *const names[][2] = {{"https:", "https_proxy"},
                                               {"https:", "HTTPS_PROXY"},
                                               {"http:", "http_proxy"},
                                               {"http", "all_proxy"},
                                               {"http", "ALL_PROXY"}};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++)
                if (mr_starts_with(url, names[i][0]) && *(getenv(names[i][1]) ?: ""))
                        return names[i][1];
        return NULL;
}

static int url_outcome(CURL *curl, CURLcode code, Sink *sink) {
        const Source *source = sink->source;
        const char *proxy = proxy_variable(source->location);
        long status = 0, tunnel = 0;

        if (code == CURLE_OK)
                return 0;
        if (sink->err && sink->err->message)
                return -EIO;
        curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
        curl_easy_getinfo(curl, CURLINFO_HTTP_CONNECTCODE, &tunnel);
        if (tunnel >= 300 || status == 407)
                return mr_fail(sink->err, MR_TRANSIENT, NULL,
                               "%s: the proxy refused with HTTP %ld; " PROXY_ADVICE, source->shown,
                               tunnel >= 300 ? tunnel : status, proxy ?: "https_proxy");
        if (code == CURLE_HTTP_RETURNED_ERROR)
                return mr_fail(
                        sink->err, status >= 500 || source->is_artifact ? MR_TRANSIENT : MR_INVALID,
                        NULL, "%s: HTTP %ld; check %s", source->shown, status, source->field);
        if (proxy)
                return mr_fail(sink->err, MR_TRANSIENT, NULL, "%s: %s; " PROXY_ADVICE ", then %s",
                               source->shown, curl_easy_strerror(code), proxy, source->field);
        return mr_fail(sink->err, MR_TRANSIENT, NULL,
                       "%s: %s; check %s and the connection to its server%s", source->shown,
                       curl_easy_strerror(code), source->field, source->unreachable ?: "");
}

static int url_download(Sink *sink) {
        _cleanup_(curl_easy_cleanupp) CURL *curl = curl_easy_init();

        if (!curl)
                return mr_fail(sink->err, MR_BUG, NULL, "cannot use libcurl");
        url_prepare(curl, sink);
        return url_outcome(curl, curl_easy_perform(curl), sink);
}

static int sum_check(Sink *sink, const char *expected) {
        unsigned char sum[EVP_MAX_MD_SIZE];
        char hex[2 * EVP_MAX_MD_SIZE + 1] = "";
        unsigned n = 0;

        if (EVP_DigestFinal_ex(sink->digest, sum, &n) != 1)
                return mr_fail(sink->err, MR_BUG, NULL, "cannot compute SHA-512");
        for (unsigned i = 0; i < n; i++)
                snprintf(hex + 2 * i, 3, "%02x", sum[i]);
        if (!expected || strcasecmp(hex, expected) == 0)
                return 0;
        return mr_fail(sink->err, MR_INVALID, NULL,
                       "%s is not what was expected: its SHA-512 is %s, and %s says %s; it was not "
                       "used. Download the archive again, or correct the sum",
                       sink->source->shown, hex, sink->source->sum_from, expected);
}

static int sink_fill(Sink *sink) {
        const Source *source = sink->source;
        int r = source->location[0] == '/' ? file_copy(sink, source->location) : url_download(sink);

        if (r < 0)
                return r;
        if (sink->size == 0)
                return mr_fail(sink->err, MR_INVALID, NULL,
                               "the archive is empty; download it again");
        return sum_check(sink, source->sha512);
}

static int source_copy(const Fetch *fetch, const Source *source, const char *path, MrError *err) {
        _cleanup_(fd_close) int fd =
                open(path, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
        _cleanup_(EVP_MD_CTX_freep) EVP_MD_CTX *digest = EVP_MD_CTX_new();
        _cleanup_error_ MrError own = {};
        Sink sink = {.fetch = fetch,
                     .source = source,
                     .digest = digest,
                     .fd = fd,
                     .told = now_sec(),
                     .err = &own};

        if (fd < 0)
                return mr_fail_errno(err, errno, NULL, "cannot write %s", path);
        if (!digest || EVP_DigestInit_ex(digest, EVP_sha512(), NULL) != 1)
                return mr_fail(err, MR_BUG, NULL, "cannot compute SHA-512");

        int r = sink_fill(&sink);
        if (r < 0 && err)
                mr_error_move(err, &own);
        return r;
}

int fetch_source(const Fetch *fetch, const char *path, MrError *err) {
        _cleanup_free_ char *shown = fetch_shown(fetch->distribution->archive);
        Source source = {
                .location = fetch->distribution->archive,
                .sha512 = fetch->distribution->sha512,
                .shown = shown,
                .field = "'archive' in " HOST_CONFIG_PATH,
                .sum_from = HOST_CONFIG_PATH,
                .unreachable = ", or run 'millctl install' with --all-hosts on the control host",
        };

        return source_copy(fetch, &source, path, err);
}

int fetch_named_source(const Fetch *fetch, const char *location, const char *sha512,
                       const char *path, MrError *err) {
        _cleanup_free_ char *shown = fetch_shown(location);
        Source source = {
                .location = location,
                .sha512 = sha512,
                .shown = shown,
                .field = "the version or --from",
                .sum_from = "the checksum",
                .unreachable = "; behind a proxy, set https_proxy and use 'sudo -EH'",
        };

        return source_copy(fetch, &source, path, err);
}

bool fetch_cached_source(const Fetch *fetch, const char *path) {
        const HostDistribution *entry = fetch->distribution;
        _cleanup_free_ char *copy = host_cached_archive(entry->software, entry->version);

        if (entry->sha512 && fetch_named_source(fetch, copy, entry->sha512, path, NULL) >= 0)
                return true;
        (void) unlink(path);
        return false;
}

/* A token can be in any part of the URL, so no part is shown. */
int fetch_artifact_source(const Fetch *fetch, const HostArtifact *artifact, const char *path,
                          MrError *err) {
        Source source = {
                .location = artifact->url,
                .sha512 = artifact->sha512,
                .shown = "the download",
                .field = "its url",
                .sum_from = "the resource",
                .is_artifact = true,
                .is_insecure = artifact->is_insecure,
        };

        return source_copy(fetch, &source, path, err);
}
