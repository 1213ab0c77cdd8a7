/* Checks Java, the memory left for the page cache, and the distributions. */

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "ctl/verbs/check/check.h"
#include "host/common/config.h"
#include "launch/runtime.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

/* Required by Kafka 4 and by the launcher. */
#define JAVA_NEEDED 17
#define GIBIBYTE (1024ULL * 1024 * 1024)

/* "MemTotal:       24689192 kB" */
static uint64_t memory_total(const Check *check) {
        _cleanup_free_ char *text = check_read(check, "/proc/meminfo");
        const char *at = text ? strstr(text, "MemTotal:") : NULL;

        return at ? strtoull(at + strlen("MemTotal:"), NULL, 10) * 1024 : 0;
}

/* "-Xmx1536m" → bytes; 0 for any other option. */
static uint64_t heap_of_option(const char *option) {
        static const char units[] = "kmgt";
        char *end;

        if (!mr_starts_with(option, "-Xmx"))
                return 0;
        uint64_t size = strtoull(option + strlen("-Xmx"), &end, 10);
        const char *unit = *end ? strchr(units, tolower((unsigned char) *end)) : NULL;
        return unit ? size << (10 * (unit - units + 1)) : size;
}

static uint64_t heap_of_node(const Check *check, const char *node) {
        _cleanup_free_ char *path = mr_strf(CHECK_NODES "/%s/manifest.json", node),
                            *text = check_read(check, path);
        _cleanup_(mr_tree_freep) MrTree *manifest = NULL;
        uint64_t size = 0;

        if (!text || mr_json_read(text, strlen(text), NULL, &manifest, NULL) < 0)
                return 0;
        const MrTree *options = mr_tree_find(manifest, "properties.jvm_options", false);
        for (size_t i = 0; i < mr_tree_size(options); i++) {
                uint64_t heap = heap_of_option(mr_tree_string(mr_tree_at(options, i)));
                size = heap > 0 ? heap : size;
        }
        return size;
}

/* Only root can read the launch files of the nodes. */
static uint64_t heaps_of_nodes(Check *check) {
        _cleanup_free_ char *path = mr_strf("%s" CHECK_NODES, check->root);
        DIR *dir = opendir(path);
        uint64_t sum = 0;
        bool is_complete = true;

        for (struct dirent *entry; dir && (entry = readdir(dir));) {
                if (entry->d_name[0] == '.')
                        continue;
                uint64_t heap = heap_of_node(check, entry->d_name);
                sum += heap;
                is_complete = is_complete && heap > 0;
        }
        if (dir)
                closedir(dir);
        if (!is_complete)
                check_add(check, CHECK_WARN, "check them as root: sudo millctl check",
                          "the heaps of some nodes cannot be read");
        return sum;
}

void check_memory(Check *check) {
        uint64_t total = memory_total(check);
        double size = (double) total / (double) GIBIBYTE;

        if (total == 0)
                return check_add(check, CHECK_WARN, "see whether /proc is mounted",
                                 "the size of memory cannot be read");
        check_add(check,
                  total < GIBIBYTE       ? CHECK_FAIL
                  : total < 4 * GIBIBYTE ? CHECK_WARN
                                         : CHECK_OK,
                  "brokers need memory for their heap and at least as much for the page cache",
                  "%.1f GiB of memory", size);
        uint64_t heap = check->heap > 0 ? check->heap : heaps_of_nodes(check);
        if (heap > 0)
                check_add(check, heap * 2 > total ? CHECK_WARN : CHECK_OK,
                          "leave at least half of the memory to the page cache: smaller heaps, or "
                          "more memory",
                          "heaps take %.1f of %.1f GiB", (double) heap / (double) GIBIBYTE, size);
}

#define JAVA_DEFAULT "/usr/bin/java"

/* /usr/bin/java → /usr/lib/jvm/x/bin/java → /usr/lib/jvm/x. */
static char *java_home(const char *path) {
        char *real = realpath(path, NULL);

        for (int k = 0; real && k < 2 && strrchr(real, '/'); k++)
                *strrchr(real, '/') = '\0';
        return real;
}

/* Names an installed runtime that is not newer than `newest`. The caller frees the text. */
static char *java_advice(const Check *check, int newest) {
        _cleanup_free_ char *directory = mr_strf("%s" RUNTIME_DIRECTORY, check->root);
        _cleanup_free_ char *java = runtime_find(directory, JAVA_NEEDED);

        if (java && runtime_version(java) <= newest)
                return mr_strf("set 'java: %s' in " CHECK_HOSTD_CONFIG, java + strlen(check->root));
        return mr_strdup(
                "install a Java 17 runtime: apt install default-jre-headless, or dnf install "
                "java-17-openjdk-headless; or set 'java' in " CHECK_HOSTD_CONFIG);
}

/* Java 23 broke an API that Kafka's SASL code used until 3.9.0. Kafka 4.2 is the first that fully
 * supports Java 25. */
static int newest_java(const char *release) {
        if (strverscmp(release, "3.7") < 0)
                return 17;
        return strverscmp(release, "3.9.1") < 0 ? 21 : strverscmp(release, "4.2") < 0 ? 23 : 25;
}

static void check_releases(Check *check, int java) {
        const MrTree *distributions = mr_tree_get(check->config, "distributions");

        MR_TREE_EACH (entry, distributions) {
                const char *release = mr_tree_get_string(entry, "version");
                if (!release || !mr_streq(mr_tree_get_string(entry, "software"), "kafka") ||
                    java <= newest_java(release))
                        continue;
                _cleanup_free_ char *advice = java_advice(check, newest_java(release));
                check_add(check, CHECK_WARN, advice, "Kafka %s is made for Java %d to %d", release,
                          JAVA_NEEDED, newest_java(release));
        }
}

void check_java(Check *check) {
        /* The program nodes are started with. */
        const char *chosen = mr_tree_get_string(check->config, "java"),
                   *program = chosen ? chosen : JAVA_DEFAULT;
        _cleanup_free_ char *path = mr_strf("%s%s", check->root, program);
        _cleanup_free_ char *home = java_home(path), *advice = java_advice(check, INT_MAX);
        int version = runtime_version(path);

        if (!home)
                return check_add(check, CHECK_FAIL, advice, "there is no %s", program);
        if (version < 0)
                return check_add(check, CHECK_WARN, "run java -version; 17 or newer is needed",
                                 "the version of the java in %s is unknown", home);
        check_add(check, version < JAVA_NEEDED ? CHECK_FAIL : CHECK_OK, advice, "Java %d in %s%s",
                  version, home, version < JAVA_NEEDED ? " is too old" : "");
        check_releases(check, version);
}

static void check_distribution(Check *check, const MrTree *distribution) {
        const char *directory = mr_tree_get_string(distribution, "directory"),
                   *version = mr_tree_get_string(distribution, "version");
        const char *software = mr_tree_get_string(distribution, "software");
        _cleanup_free_ char *unpacked = NULL;
        struct stat st;

        if (!directory && software && version)
                directory = unpacked = host_distribution_directory(
                        &(HostDistribution){.software = software, .version = version});
        if (!directory || !software)
                return;
        _cleanup_free_ char *libs = mr_strf("%s%s/libs", check->root, directory);
        /* An archive may be fetched later, when a node needs it. */
        if (unpacked && stat(libs, &st) < 0)
                return;
        if (stat(libs, &st) < 0 || !S_ISDIR(st.st_mode))
                return check_add(check, CHECK_FAIL,
                                 "unpack a distribution there, or name another directory "
                                 "in " CHECK_HOSTD_CONFIG,
                                 "%s holds no libs/", directory);
        check_add(check, st.st_mode & S_IXOTH ? CHECK_OK : CHECK_FAIL,
                  "nodes do not run as root, so they need read access: chmod -R o+rX DIRECTORY",
                  "%s %s is in %s%s", software, version ? version : "", directory,
                  st.st_mode & S_IXOTH ? "" : ", which is not world-readable");
}

void check_software(Check *check) {
        const MrTree *distributions = mr_tree_get(check->config, "distributions");

        for (size_t i = 0; i < mr_tree_size(distributions); i++)
                check_distribution(check, mr_tree_at(distributions, i));
        if (mr_tree_size(distributions) == 0)
                check_add(check, CHECK_WARN, "install one: millctl install kafka VERSION",
                          "no distribution of Kafka is named");
}
