#include "node-files.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>

#include "host/common/files.h"
#include "sdk/java-properties.h"
#include "sdk/str.h"

#define FILE_MAX ((off_t) 512 * 1024)
#define FILES_MAX 256U
#define JARS_MAX 2048U

typedef struct Reader {
        const HostJvm *jvm;
        int top;
        MrArena *arena;
        MrTree *files, *directories, *jars;
} Reader;

const char *host_jvm_program(const HostJvm *jvm) {
        const char *name = jvm->main_class ?: "";

        if (mr_streq(name, "kafka.Kafka") || mr_ends_with(name, ".SupportedKafka"))
                return "kafka";
        if (mr_ends_with(name, ".QuorumPeerMain") || mr_ends_with(name, ".ZooKeeperServerMain"))
                return "zookeeper";
        return NULL;
}

static int open_path(const Reader *reader, const char *path, unsigned flags) {
        struct open_how how = {.flags = flags | O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NONBLOCK,
                               .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS};
        const char *absolute = host_jvm_path(reader->jvm, reader->arena, path);
        long fd;

        /* Any rename on the host fails the lookup of "..". */
        do
                fd = syscall(SYS_openat2, reader->top, absolute, &how, sizeof(how));
        while (fd < 0 && errno == EAGAIN);
        return (int) fd;
}

/* It reads only the size in the inode, so it gets nothing from /proc. */
static int read_content(const Reader *reader, const char *path, MrBuf *out, MrTree *entry) {
        _cleanup_fd_ int fd = open_path(reader, path, 0);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode))
                return S_ISDIR(st.st_mode) ? -EISDIR : -EINVAL;
        if (st.st_size > FILE_MAX)
                return -EFBIG;
        char *data = mr_arena_alloc(reader->arena, (size_t) st.st_size + 1);
        ssize_t n = read(fd, data, (size_t) st.st_size);
        if (n < 0)
                return -errno;
        mr_buf_append(out, data, (size_t) n);
        mr_tree_set_bool(entry, "is_newer", st.st_mtime > reader->jvm->since + 1);
        return 0;
}

/* `ret_properties` may be NULL. */
static void add_file(const Reader *reader, const char *path, MrPairs *ret_properties) {
        _cleanup_buf_ MrBuf content = {}, encoded = {};

        if (mr_tree_get(reader->files, path) || mr_tree_size(reader->files) >= FILES_MAX)
                return;
        MrTree *entry = mr_tree_need_map(reader->files, path);
        int r = read_content(reader, path, &content, entry);
        if (r < 0) {
                mr_tree_set_string(entry, "error", strerror(-r));
                return;
        }
        mr_base64(mr_buf_text(&content), content.size, &encoded);
        mr_tree_set_string(entry, "content", mr_buf_text(&encoded));
        if (ret_properties)
                *ret_properties = mr_properties_read_latin1(reader->arena, mr_buf_text(&content));
}

static void add_directory(const Reader *reader, const char *path, const char *marker) {
        _cleanup_fd_ int fd = open_path(reader, path, O_DIRECTORY);
        struct statvfs space;

        if (fd >= 0 && fstatvfs(fd, &space) == 0)
                mr_tree_set_int(reader->directories, path,
                                (int64_t) (space.f_blocks * space.f_frsize));
        add_file(reader, mr_arena_strf(reader->arena, "%s/%s", path, marker), NULL);
}

/* ${PROVIDER:PATH:KEY} names a key in a file, or a file in a directory. */
static void add_provided(const Reader *reader, const char *value) {
        for (const char *at = value; (at = strstr(at, "${")); at += strcspn(at, "}")) {
                _cleanup_free_ char *reference = mr_strndup(at, strcspn(at, "}"));
                char *path = strchr(reference, ':'), *key = path ? strchr(path + 1, ':') : NULL;
                if (!key)
                        continue;
                *key = '\0';
                add_file(reader, path + 1, NULL);
                *key = '/';
                add_file(reader, path + 1, NULL);
        }
}

static void follow_option(const Reader *reader, const char *key, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *paths = mr_properties_split(value, ',');
        const char *path;

        add_provided(reader, value);
        for (size_t i = 0; (path = mr_tree_string(mr_tree_at(paths, i))); i++)
                if (mr_matches(key, "log\\.dirs?|metadata\\.log\\.dir"))
                        add_directory(reader, path, "meta.properties");
                else if (mr_matches(key, "data(Log)?Dir"))
                        add_directory(reader, path, "myid");
                else if (mr_ends_with(key, "store.location"))
                        add_file(reader, path, NULL);
                else if (mr_streq(key, "-Djava.security.auth.login.config"))
                        add_file(reader, path + (path[0] == '='), NULL);
}

/* Words of the form KEY=VALUE: system properties, and what follows --override. */
static void follow_words(const Reader *reader, MrStrings words) {
        for (size_t i = 0; i < words.n; i++) {
                const char *word = words.items[i];
                if (mr_starts_with(word, "--override="))
                        word += strlen("--override=");
                size_t n = strcspn(word, "=");
                if (word[n])
                        follow_option(reader, mr_arena_strndup(reader->arena, word, n),
                                      word + n + 1);
        }
}

static void add_jar(const Reader *reader, const char *name) {
        if (mr_ends_with(name, ".jar") && mr_tree_size(reader->jars) < JARS_MAX)
                mr_tree_append(reader->jars, mr_tree_new_string(name));
}

static void add_jars(const Reader *reader, const char *entry) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};

        if (!mr_ends_with(entry, "/*"))
                return add_jar(reader, basename(entry));
        dir.path = mr_strndup(entry, strlen(entry) - 1);
        dir.fd = open_path(reader, dir.path, O_DIRECTORY);
        if (dir.fd >= 0 && host_dir_list(&dir, false, &names, NULL) >= 0)
                for (size_t i = 0; i < names.n; i++)
                        add_jar(reader, names.items[i]);
}

void host_jvm_files(const HostJvm *jvm, int top, MrArena *arena, MrTree *into) {
        MrPairs options = {};
        Reader reader = {.jvm = jvm, .top = top, .arena = arena};

        reader.files = mr_tree_need_map(into, "files");
        reader.directories = mr_tree_need_map(into, "directories");
        reader.jars = mr_tree_need_list(into, "jars");
        if (jvm->arguments.n > 0)
                add_file(&reader, jvm->arguments.items[0], &options);
        for (size_t i = 0; i < options.n; i++)
                follow_option(&reader, options.items[i].key, options.items[i].value);
        follow_words(&reader, jvm->options);
        follow_words(&reader, jvm->arguments);
        for (size_t i = 0; i < jvm->class_path.n; i++)
                add_jars(&reader, jvm->class_path.items[i]);
}
