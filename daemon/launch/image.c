/* What the launcher does only in a container. There, the image, the kubelet and webhooks all set
 * variables for java, and the image may lack a jar that the launcher's own image has. */

#include <dirent.h>
#include <fnmatch.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "launch.h"

#define SUPPLIED "supplied"
#define AGENTS "supplied-agents"

Words paths_matching(const char *directory, const char *pattern) {
        DIR *stream = opendir(directory);
        Words found = {};

        if (!stream)
                return found;
        for (const struct dirent *entry; (entry = readdir(stream));)
                if (fnmatch(pattern, entry->d_name, FNM_PERIOD) == 0)
                        words_add(&found, text_format("%s/%s", directory, entry->d_name));
        (void) closedir(stream);
        return found;
}

static int copy_jars(const char *store, const char *name, const char *parent, Failure *failure) {
        _cleanup_(text_free) char *source = text_format("%s/%s", store, name);
        _cleanup_(owned_done) Words jars = paths_matching(source, "*.jar");
        _cleanup_(text_free) char *directory = text_format("%s/%s", parent, name);

        if (jars.n == 0) {
                fprintf(stderr, "%s has no %s, so the node's own image must have it\n", store,
                        name);
                return 0;
        }
        (void) mkdir(parent, 0755);
        (void) mkdir(directory, 0755);
        for (size_t i = 0; i < jars.n; i++) {
                _cleanup_(text_free) char *path =
                        text_format("%s%s", directory, strrchr(jars.items[i], '/'));
                if (file_copy(jars.items[i], path, failure) < 0)
                        return -1;
        }
        return 0;
}

int image_supply(const char *store, const char *names, const char *run_directory,
                 Failure *failure) {
        _cleanup_(text_free) char *parent = text_format("%s/" SUPPLIED, run_directory);
        _cleanup_(text_free) char *list = text_format("%s", names);

        for (char *rest = list; rest;)
                if (copy_jars(store, strsep(&rest, ","), parent, failure) < 0)
                        return -1;
        return 0;
}

int image_supply_agent(const char *store, const char *name, const char *run_directory,
                       Failure *failure) {
        _cleanup_(text_free) char *parent = text_format("%s/" AGENTS, run_directory);

        return copy_jars(store, name, parent, failure);
}

static char *keep(Launch *launch, char *take_text) {
        words_add(&launch->made, take_text);
        return take_text;
}

/* The image's own copy wins, because two versions of its libraries would conflict. */
static void find_supplied(const char *run_directory, Launch *launch) {
        const char *parent = keep(launch, text_format("%s/" SUPPLIED, run_directory));
        _cleanup_(owned_done) Words found = paths_matching(parent, "*");

        for (size_t i = 0; i < found.n; i++) {
                _cleanup_(text_free) char *own =
                        jar_find(&(Launch){.libs = launch->libs}, strrchr(found.items[i], '/') + 1);
                if (!own)
                        words_add(&launch->supplied,
                                  keep(launch, text_format("%s", found.items[i])));
        }
        words_add(&launch->jars_below, parent);
}

/* The daemon has applied the variables of the spec. java would take a bare word as the main class,
 * except after an option like "--add-opens". */
static void add_options(Launch *launch, const char *name, Words *options) {
        const char *value = getenv(name), *last = "";

        for (size_t i = 0; i < launch->environment.n; i++)
                if (strcmp(launch->environment.items[i], name) == 0)
                        return;
        char *rest = keep(launch, text_format("%s", value ? value : ""));
        for (const char *word; (word = strsep(&rest, " \t\r\n"));)
                if (*word == '-' || (*word && strncmp(last, "--", 2) == 0 && !strchr(last, '='))) {
                        words_add(options, word);
                        last = word;
                }
}

void image_adapt(const char *run_directory, Launch *launch) {
        Words options = {};

        if (!launch_is_in_image(launch))
                return;
        find_supplied(run_directory, launch);
        /* It comes last, so the image's own agent wins. */
        words_add(&launch->jars_below, keep(launch, text_format("%s/" AGENTS, run_directory)));
        /* Of two options, java takes the later one. So the spec wins over the image. */
        add_options(launch, "KAFKA_HEAP_OPTS", &options);
        add_options(launch, "KAFKA_OPTS", &options);
        for (size_t i = 0; i < launch->options.n; i++)
                words_add(&options, launch->options.items[i]);
        words_done(&launch->options);
        launch->options = options;
}

/* Codecs unpack their library under a new name at each start, and remove it only at a clean exit.
 */
void image_remove_libraries(const char *directory) {
        static const char *const patterns[] = {"*.so", "*.so.lck"};

        for (size_t i = 0; i < MR_ELEMENTS(patterns); i++) {
                _cleanup_(owned_done) Words found = paths_matching(directory, patterns[i]);
                for (size_t k = 0; k < found.n; k++)
                        (void) unlink(found.items[k]);
        }
}
