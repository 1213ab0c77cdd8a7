/* The Dockerfile of a build. Its first stage downloads, and the second only copies. So the base
 * image needs no tools and keeps its user, and the image's history shows no URL.
 *
 * All commands have the JSON form, in which neither the builder nor a shell expands anything. What
 * a user wrote is an argument of a fixed script. */

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>

#include "build.h"

/* It needs sh, curl, sha512sum, find, sed, tar, gzip, jar and mvn. */
#define FETCH_IMAGE "docker.io/library/maven:3.9-eclipse-temurin-21"
#define MAVEN_GOAL "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"

/* The option $4 says whether $5 is the source, or a file with it. The source is a URL, or the
 * settings of Maven. For Maven, $6 and $7 are the scope and the coordinates. curl reads only the
 * lower-case http_proxy, and Maven reads no variable for proxies. */
static const char *const script[] = {
        "name=$1.artifacts[$2] target=/artifacts/$1/$2 type=$3 sum=$6 file=$7 insecure=$8",
        ("fail() { printf '\\n" FAILURE_PREFIX "%s: %s\\n' \"$name\" \"$*\" >&2; exit 1; }"),
        "export http_proxy=\"${http_proxy:-$HTTP_PROXY}\"",
        "xml() { printf %s \"$1\" | sed 's/&/%26/g; s/</%3C/g; s/%\\(..\\)/\\&#x\\1;/g'; }",
        "proxy() {",
        "  url=${2#*://} && url=${url%/} && at=${url##*@} && login=${url%@*}",
        "  [ -n \"$at\" ] || return 0",
        "  case ${at##*]} in *:*) ;; *) at=$at:80 ;; esac",
        "  echo \"<proxy><id>$1</id><protocol>$1</protocol>\"",
        "  echo \"<host>${at%:*}</host><port>${at##*:}</port>\"",
        "  [ \"$login\" = \"$url\" ] || printf '<username>%s</username><password>%s</password>' \\",
        "    \"$(xml \"${login%%:*}\")\" \"$(xml \"${login#*:}\")\"",
        "  printf '<nonProxyHosts>%s</nonProxyHosts></proxy>' \"$(xml \"${no_proxy:-$NO_PROXY}\" |",
        "    sed -E 's/ //g; s/[.]?([^,]+)/\\1|*.\\1/g; s/,/|/g')\"",
        "}",
        "download() {",
        "  why=$(curl -gfsSL --proto =http,https,ftp ${insecure:+-k} -o download \"$@\" 2>&1) ||",
        "    fail \"the download: $why\"",
        "  is=$(sha512sum <download | cut -c 1-128)",
        "  [ \"${sum:-$is}\" = \"$is\" ] || fail \"the checksum is wrong: its SHA-512 is $is\"",
        "}",
        "maven() {",
        "  if [ \"$1\" = --config ]; then settings=$(cat \"$2\"); else settings=$2; fi",
        ("  printf '%s<proxies>%s</proxies></settings>' \"${settings%</settings>}\" >settings.xml "
         "\\"),
        "    \"$(proxy http \"$http_proxy\"; proxy https \"${https_proxy:-$HTTPS_PROXY}\")\"",
        "  printf '<project><modelVersion>4.0.0</modelVersion><groupId>millrace</groupId>",
        "    <artifactId>artifacts</artifactId><version>1</version><dependencies><dependency>",
        "    <groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version>",
        "    </dependency></dependencies></project>' $(echo \"$4\" | tr : ' ') >pom.xml",
        "  mvn -B -q -s settings.xml \"-DoutputDirectory=$target\" \"-DincludeScope=$3\" \\",
        "    ${insecure:+-Daether.connector.https.securityMode=insecure} \\",
        "    ${insecure:+-Dmaven.wagon.http.ssl.insecure=true} \\",
        "    ${insecure:+-Dmaven.wagon.http.ssl.allowall=true} \\",
        ("    " MAVEN_GOAL " >log 2>&1 ||"),
        "    { cat log; fail \"Maven failed: $(grep -m 1 -o 'ERROR.*' log | cut -c 8-400)\"; }",
        "}",
        "mkdir -p \"$target\" /work && cd /work || exit",
        "case $type in",
        "file) download \"$4\" \"$5\" && mv download \"$target/$file\" ;;",
        "tar) download \"$4\" \"$5\" && tar -xf download --no-same-owner -C \"$target\" ;;",
        "zip) download \"$4\" \"$5\" && (cd \"$target\" && jar -xf /work/download) ;;",
        "maven) maven \"$4\" \"$5\" \"$6\" \"$7\" ;;",
        "esac && [ -n \"$(ls -A \"$target\")\" ] || fail 'it cannot be unpacked; check its type'",
        "[ -z \"$(find \"$target\" ! -type f ! -type d)\" ] || fail 'it has links or devices'",
        "chmod -R u=rwX,go=rX,a-s \"$target\"",
};

const char *image_qualified(MrArena *arena, const char *image) {
        size_t n = strcspn(image, "/");

        if (image[n] && (strcspn(image, ".:") < n || mr_starts_with(image, "localhost/")))
                return image;
        return mr_arena_strf(arena, "docker.io/%s%s", image[n] ? "" : "library/", image);
}

const char *image_repository(MrArena *arena, const char *image) {
        const char *slash = strrchr(image, '/'), *last = slash ? slash : image;

        return mr_arena_strndup(arena, image, (size_t) (last - image) + strcspn(last, ":@"));
}

static void put_word(const char *before, const char *word, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *text = mr_tree_new_string(word ? word : "");

        mr_buf_puts(out, before);
        mr_json_write(text, 0, out);
}

static void put_script(MrBuf *out) {
        mr_buf_puts(out,
                    "RUN [\"/bin/sh\", \"-c\", \"printf '%s\\\\n' \\\"$@\\\" >/fetch\", \"sh\"");
        for (size_t i = 0; i < MR_ELEMENTS(script); i++)
                put_word(", \\\n  ", script[i], out);
        mr_buf_puts(out, "]\n");
}

/* --- Maven's settings */

static void put_element(const char *name, const char *text, size_t n, bool is_encoded, MrBuf *out) {
        int size = (int) n;
        char *decoded = is_encoded && n > 0 ? curl_easy_unescape(NULL, text, size, &size) : NULL;

        mr_buf_printf(out, "<%s>", name);
        for (int i = 0; i < size; i++) {
                unsigned char c = (unsigned char) (decoded ?: text)[i];
                /* Maven would replace ${…} in a URL. */
                if (!is_encoded && c == '{')
                        mr_buf_puts(out, "%7B");
                else if (c < ' ' || strchr("<>&", c))
                        mr_buf_printf(out, "&#%d;", c);
                else
                        mr_buf_putc(out, (char) c);
        }
        mr_buf_printf(out, "</%s>", name);
        curl_free(decoded);
}

static void put_server(const char *login, MrBuf *out) {
        size_t n = strcspn(login, ":");
        const char *password = login + n + (login[n] == ':');

        mr_buf_puts(out, "<servers><server><id>artifacts</id>");
        put_element("username", login, n, true, out);
        put_element("password", password, strlen(password), true, out);
        mr_buf_puts(out, "</server></servers>");
}

/* The login is a separate element, because Maven prints a repository's URL in its errors. */
static void put_settings(const char *url, const char *login, bool is_mirror, MrBuf *out) {
        mr_buf_puts(out, "<settings>");
        if (login)
                put_server(login, out);
        if (url) {
                mr_buf_puts(out, is_mirror ? "<mirrors><mirror><mirrorOf>*</mirrorOf>"
                                           : "<activeProfiles><activeProfile>p</activeProfile>"
                                             "</activeProfiles><profiles><profile><id>p</id>"
                                             "<repositories><repository>");
                mr_buf_puts(out, "<id>artifacts</id>");
                put_element("url", url, strcspn(url, "?#"), false, out);
                mr_buf_puts(out, is_mirror ? "</mirror></mirrors>"
                                           : "</repository></repositories></profile></profiles>");
        }
        /* Maven blocks an http:// repository, unless a mirror names it. */
        if (url && !is_mirror && mr_starts_with(url, "http://")) {
                mr_buf_puts(out,
                            "<mirrors><mirror><mirrorOf>artifacts</mirrorOf><id>artifacts</id>");
                put_element("url", url, strcspn(url, "?#"), false, out);
                mr_buf_puts(out, "</mirror></mirrors>");
        }
        mr_buf_puts(out, "</settings>");
}

/* --- one artifact */

static bool is_of_maven(const MrTree *artifact) {
        return mr_streq(mr_tree_get_string(artifact, "type"), "maven");
}

/* A login, or a query that may hold a token, goes into a file of `logins`. */
static void put_source(MrArena *arena, const MrTree *artifact, const char *key, MrTree *logins,
                       MrBuf *out) {
        const char *url = mr_tree_get_string(artifact, "url"), *login,
                   *plain = mr_url_without_login(arena, url, &login);
        bool is_secret = login || (!is_of_maven(artifact) && strchr(url, '?'));
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (is_of_maven(artifact))
                put_settings(plain, login, mr_tree_get_bool(artifact, "mirror", false), &text);
        else if (is_secret)
                put_word("url = ", url, &text); /* curl reads the escapes of JSON */
        else
                mr_buf_puts(&text, url);
        if (is_secret)
                mr_tree_set_string(logins, key, mr_buf_text(&text));
        put_word(", ", is_secret ? "--config" : "--url", out);
        put_word(", ", is_secret ? mr_arena_strf(arena, LOGINS_DIRECTORY "/%s", key) : text.data,
                 out);
}

static const char *sum_of(MrArena *arena, const MrTree *artifact) {
        const char *given = mr_tree_get_string(artifact, "sha512");
        char *sum = mr_arena_strdup(arena, given ? given : "");

        for (char *c = sum; *c; c++)
                *c = *c >= 'A' && *c <= 'F' ? (char) (*c - 'A' + 'a') : *c;
        return sum;
}

/* `place` is its index among the artifacts of its directory. */
static void put_artifact(MrArena *arena, const MrTree *artifact, int64_t place, MrTree *logins,
                         MrBuf *out) {
        const char *directory = mr_tree_get_string(artifact, "directory"),
                   *scope = mr_tree_get_string(artifact, "scope"),
                   *number = mr_arena_strf(arena, "%lld", (long long) place);
        bool is_maven = is_of_maven(artifact);

        put_word("RUN [\"/bin/sh\", \"/fetch\", ", directory, out);
        put_word(", ", number, out);
        put_word(", ", mr_tree_get_string(artifact, "type"), out);
        put_source(arena, artifact, mr_arena_strf(arena, "%s.%s", directory, number), logins, out);
        put_word(", ", !is_maven ? sum_of(arena, artifact) : scope ? scope : "runtime", out);
        put_word(", ", mr_tree_get_string(artifact, is_maven ? "coordinates" : "name"), out);
        if (mr_tree_get_bool(artifact, "insecure", false))
                put_word(", ", "insecure", out);
        mr_buf_puts(out, "]\n");
}

const char *lower_dockerfile(const BuildJob *job, MrTree *logins) {
        MrArena *arena = job->lowering->arena;
        const MrTree *list = mr_tree_get(job->artifacts->set, "artifacts");
        const char *image = job->lowering->kube.fetch_image;
        _cleanup_(mr_tree_freep) MrTree *places = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        mr_buf_printf(&text, "# Generated by millrace, revision %s\nFROM %s AS fetch\nUSER 0:0\n",
                      job->revision, image_qualified(arena, image ? image : FETCH_IMAGE));
        put_script(&text);
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *directory = mr_tree_get_string(mr_tree_at(list, i), "directory");
                int64_t place = mr_tree_get_int(places, directory, 0);
                put_artifact(arena, mr_tree_at(list, i), place, logins, &text);
                mr_tree_set_int(places, directory, place + 1);
        }
        mr_buf_printf(&text, "\nFROM %s\nCOPY --from=fetch /artifacts/ %s/\n", job->base,
                      job->asked->directory);
        return mr_arena_strdup(arena, mr_buf_text(&text));
}
