/* Finds out whose data a volume holds. That only reads. */

#include "identify.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define ID_LENGTH 22
#define ID_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
#define QUORUM_STATE "__cluster_metadata-0/quorum-state"
#define ALIASES_MARK ".aliases"
#define STATE_VERSION "\"data_version\":"

/* The rest of the text after the line start `key`, or NULL. */
static const char *value_of(const char *text, const char *key) {
        for (const char *line = text; line; line = strchr(line, '\n')) {
                line += *line == '\n';
                if (strncmp(line, key, strlen(key)) == 0)
                        return line + strlen(key);
        }
        return NULL;
}

static const char *id_of(const char *text, const char *key) {
        const char *id = value_of(text, key);

        return id && strspn(id, ID_CHARACTERS) == ID_LENGTH && strcspn(id, "\r\n") == ID_LENGTH
                       ? id
                       : NULL;
}

/* Kafka writes version 1 of quorum-state once it knows that the quorum is dynamic (KIP-853). */
char *identity_describe(const char *properties, const char *quorum_state) {
        const char *cluster = id_of(properties, "cluster.id="),
                   *directory = id_of(properties, "directory.id=");

        if (value_of(properties, "broker.id="))
                return text_format("{\"prepared\":true,\"quorum\":\"zookeeper\"}");
        if (!cluster)
                return NULL;
        if (!quorum_state)
                return text_format("{\"prepared\":true,\"cluster_id\":\"%.22s\"}", cluster);
        bool is_dynamic = strstr(quorum_state, STATE_VERSION "1");
        if (!is_dynamic && !strstr(quorum_state, STATE_VERSION "0"))
                return NULL;
        return text_format("{\"prepared\":true,\"cluster_id\":\"%.22s\",\"quorum\":\"kraft-%s\","
                           "\"directory_id\":\"%.22s\"}",
                           cluster, is_dynamic ? "dynamic" : "static", directory ? directory : "");
}

static int fail_to_read(const char *path, Failure *failure) {
        return failure_set(failure, LAUNCH_NO_STORAGE,
                           "cannot read %s: %s; check the disk and its permissions", path,
                           strerror(errno));
}

static int check_empty(const char *volume, const char *marker, Failure *failure) {
        DIR *directory = opendir(volume);
        int r = 0;

        if (!directory)
                return fail_to_read(volume, failure);
        for (const struct dirent *entry; r == 0 && (entry = readdir(directory));)
                if (entry->d_name[0] != '.' && strcmp(entry->d_name, "lost+found") != 0)
                        r = failure_set(failure, LAUNCH_BAD_STORAGE,
                                        "the volume has %s but no %s; bind the claim to the volume "
                                        "of this node, or to an empty one",
                                        entry->d_name, marker);
        closedir(directory);
        return r;
}

/* Returns the report with the owner of the file. */
static char *with_owner(const char *report, const char *path) {
        struct stat st;

        if (stat(path, &st) < 0)
                return text_format("%s", report);
        return text_format("{\"user\":%u,\"group\":%u,%s", st.st_uid, st.st_gid, report + 1);
}

/* The file is empty, so it needs no room and does not count as data. */
void volumes_mark_aliases(const Launch *launch) {
        for (size_t i = 0; i < launch->directories.n; i++) {
                _cleanup_(text_free) char *path =
                        text_format("%s/" ALIASES_MARK, launch->directories.items[i]);
                _cleanup_(fd_close) int fd =
                        open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);
                if (fd < 0 && errno != EEXIST)
                        fprintf(stderr, "cannot write %s: %s\n", path, strerror(errno));
        }
}

static char *with_aliases(char *take_report, const char *directory) {
        _cleanup_(text_free) char *path = text_format("%s/" ALIASES_MARK, directory),
                                  *report = take_report;

        return access(path, F_OK) < 0 ? TAKE(report)
                                      : text_format("{\"aliases\":\"created\",%s", report + 1);
}

int volume_identify(const char *volume, const char *marker, char **ret, Failure *failure) {
        _cleanup_(text_free) char *path = text_format("%s/%s", volume, marker);
        const char *name = strrchr(path, '/');
        _cleanup_(text_free) char *directory = text_format("%.*s", (int) (name - path), path);
        _cleanup_(text_free) char *state_path = text_format("%s/" QUORUM_STATE, directory);
        _cleanup_(text_free) char *properties = NULL, *state = NULL;
        size_t size;

        if (!file_read(path, &properties, &size)) {
                int r = errno == ENOENT ? check_empty(volume, marker, failure)
                                        : fail_to_read(path, failure);
                *ret = r < 0 ? NULL : text_format("{\"prepared\":false}");
                return r;
        }
        if (!file_read(state_path, &state, &size) && errno != ENOENT)
                return fail_to_read(state_path, failure);
        _cleanup_(text_free) char *report = strcmp(name, "/meta.properties") == 0
                                                    ? identity_describe(properties, state)
                                                    : text_format("{\"prepared\":true}");
        *ret = report ? with_aliases(with_owner(report, path), directory) : NULL;
        return *ret ? 0
                    : failure_set(failure, LAUNCH_BAD_STORAGE,
                                  "%s or the " QUORUM_STATE " beside it is damaged; restore the "
                                  "volume, or bind the claim to an empty one",
                                  marker);
}
