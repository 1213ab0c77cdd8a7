#include "faults.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "host/common/artifacts.h"
#include "launch/runtime.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define LAUNCHER "/usr/libexec/millrace/millrace-launch"
#define JAVA_MIN 17
/* The nodes of a host share this number of files to look at, for each of their trees. */
#define ENTRIES_OF_ALL 4096U
#define ENTRIES_MIN 32U
#define CLASS_PATH_MAX 8U /* directories */

typedef struct Look {
        const HostUnit *unit;
        const HostUser *user;
        size_t limit;
        MrTree *faults;
} Look;

static const char *rooted(const Look *look, const char *path) {
        return mr_arena_strf(look->user->arena, "%s%s", look->unit->root, path);
}

static const char *property(const Look *look, const char *name) {
        return mr_tree_get_string(look->unit->properties, name);
}

static bool is_missing(const char *path) {
        return access(path, F_OK) < 0 && errno == ENOENT;
}

/* Lets a fault name the claim, version or set that it ends with. `fault` may be NULL. */
static void tie(MrTree *fault, const char *key, const char *value) {
        if (fault)
                mr_tree_set_string(fault, key, value);
}

static MrTree *add_denied(const Look *look, const char *denied, const char *top) {
        if (!denied)
                return NULL;
        const bool is_inside = top && (mr_streq(denied, top) || mr_below(denied, top));
        return host_fault_add(look->faults, "the user %s cannot use %s; run: chmod %s %s",
                              look->user->name, denied, is_inside ? "-R a+rX" : "a+rx",
                              is_inside ? top : denied);
}

/* --- data */

static void add_denied_data(const Look *look, const char *denied, const char *top,
                            const MrTree *volume) {
        const char *user = look->user->name;

        if (denied)
                tie(host_fault_add(look->faults,
                                   "the user %s cannot use %s; run: chown -R %s: %s && chmod -R "
                                   "u+rwX %s",
                                   user, denied, user, top, top),
                    "claim", mr_tree_get_string(volume, "claim"));
}

/* The unit covers the directory of a storage class, but the node passes those above it. */
static void look_above_class(const Look *look, const MrTree *volume, const char *claim) {
        const char *above = dirname(dirname(mr_arena_strdup(look->user->arena, claim)));

        tie(add_denied(look, host_user_denied(look->user, above, X_OK), NULL), "claim",
            mr_tree_get_string(volume, "claim"));
}

/* What else lies in data/ is not the node's. */
static void look_at_claim(const Look *look, const MrTree *volume) {
        const MrTree *directories = mr_tree_get(look->unit->properties, "directories");
        _cleanup_dir_ HostDir claim = host_unit_claim(look->unit, volume);
        const char *denied = NULL;

        for (size_t i = 0; claim.fd >= 0 && !denied && i < mr_tree_size(directories); i++) {
                const char *path = rooted(look, mr_tree_string(mr_tree_at(directories, i)) ?: ""),
                           *name = mr_below(path, claim.path);
                _cleanup_fd_ int fd =
                        name ? host_open_beneath(claim.fd, name, O_RDONLY | O_DIRECTORY) : -1;
                denied = host_user_denied_below(look->user, fd, path, true, look->limit);
        }
        if (denied)
                add_denied_data(look, denied,
                                mr_arena_strf(look->user->arena, "%s/data", claim.path), volume);
        else if (claim.fd >= 0)
                look_above_class(look, volume, claim.path);
}

static bool has_fault_in(const Look *look, const MrTree *volume) {
        const char *claim = mr_tree_get_string(volume, "claim");

        return !claim || mr_tree_element(look->faults, "claim", claim);
}

/* --- software */

/* `top` holds the directory, and is what the advice names. */
static MrTree *look_at_tree(const Look *look, const char *path, const char *top) {
        _cleanup_fd_ int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

        return add_denied(
                look,
                host_user_denied(look->user, path, R_OK | X_OK)
                        ?: host_user_denied_below(look->user, fd, path, false, look->limit),
                top);
}

static MrTree *look_at_needed_tree(const Look *look, const char *path, const char *top) {
        return is_missing(path) ? host_fault_add(look->faults, "%s is missing; put it back", path)
                                : look_at_tree(look, path, top);
}

static void look_at_adopted(const Look *look, const MrTree *volume, const char *directory) {
        const char *path = rooted(look, directory);
        _cleanup_fd_ int fd = host_origin_open(look->unit->root, directory);
        const char *denied = host_user_denied_below(look->user, fd, path, true, look->limit);

        add_denied_data(look, denied, path, volume);
        if (!denied)
                tie(add_denied(look, host_user_denied(look->user, path, X_OK), NULL), "claim",
                    mr_tree_get_string(volume, "claim"));
}

static MrTree *look_at_java(const Look *look, const char *name, int oldest) {
        static const char *const files[] = {"lib/modules", "lib/server/libjvm.so",
                                            "conf/security/java.security"};
        const char *java = rooted(look, name);
        char real[PATH_MAX];

        if (!realpath(java, real))
                return errno == ENOENT
                               ? host_fault_add(look->faults, "%s is missing; install Java", java)
                               : NULL;
        const int version = runtime_version(java);
        if (version >= 0 && version < oldest)
                return host_fault_add(look->faults, "%s is Java %d; install Java %d or newer", java,
                                      version, oldest);
        const char *home = dirname(dirname(real)),
                   *denied = host_user_denied(look->user, java, X_OK);
        for (size_t i = 0; !denied && i < MR_ELEMENTS(files); i++)
                denied = host_user_denied(look->user,
                                          mr_arena_strf(look->user->arena, "%s/%s", home, files[i]),
                                          R_OK);
        /* Without a version it may be a script, whose directory holds other things. */
        return add_denied(look, denied, version < 0 ? NULL : home);
}

/* Most of its entries are jars in the same few directories. */
static MrTree *look_at_class_path(const Look *look, const char *class_path) {
        char *rest = mr_arena_strdup(look->user->arena, class_path ?: ""), *entry;
        MrStrings seen = {};
        MrTree *fault = NULL;

        while (!fault && seen.n < CLASS_PATH_MAX && (entry = strsep(&rest, ":"))) {
                if (!mr_ends_with(entry, ".jar") && !mr_ends_with(entry, "/*"))
                        continue;
                const char *directory = rooted(look, dirname(entry));
                if (mr_strings_has(&seen, directory))
                        continue;
                mr_strings_add(look->user->arena, &seen, directory);
                fault = look_at_tree(look, directory, directory);
        }
        return fault;
}

static void look_at_release(const Look *look) {
        const char *software = property(look, "software"), *version = property(look, "version");
        const HostDistribution *release =
                software && version
                        ? host_config_distribution(look->unit->config, software, version)
                        : NULL;

        (void) look_at_java(look, look->unit->config->java, JAVA_MIN);
        if (!release)
                return;
        _cleanup_free_ char *directory = host_distribution_directory(release);
        const char *top = rooted(look, directory);
        tie(look_at_needed_tree(look, mr_arena_strf(look->user->arena, "%s/libs", top), top),
            "version", version);
        if (release->extras)
                tie(look_at_tree(look, rooted(look, release->extras),
                                 rooted(look, release->extras)),
                    "version", version);
}

static void look_at_software(const Look *look) {
        const HostOrigin *origin = look->user->origin;
        const char *set = property(look, "artifacts");

        (void) add_denied(look, host_user_denied(look->user, rooted(look, LAUNCHER), X_OK), NULL);
        if (origin && mr_tree_get_bool(look->unit->properties, "keeps_jars", false))
                tie(look_at_java(look, origin->java, 0)
                            ?: look_at_class_path(look, origin->class_path),
                    "version", property(look, "version"));
        else
                look_at_release(look);
        if (!set)
                return;
        const char *path = mr_arena_strf(look->user->arena,
                                         "%s" HOST_DIST_DIRECTORY "/" HOST_ARTIFACTS_PREFIX "%s",
                                         look->unit->root, set);
        tie(look_at_needed_tree(look, path, path), "artifacts", set);
}

static void look_at_all(const Look *look) {
        const MrTree *volumes = mr_tree_get(look->unit->properties, "volumes");

        host_permissions_observe(look->unit, look->faults);
        MR_TREE_EACH (volume, volumes) {
                const char *adopted = mr_tree_get_string(volume, "directory");
                if (adopted)
                        look_at_adopted(look, volume, adopted);
                else if (!has_fault_in(look, volume))
                        look_at_claim(look, volume);
        }
        look_at_software(look);
}

MrTree *host_start_faults(HostUnit unit, const char *class_name, int64_t started_sec,
                          size_t limit) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *faults = mr_tree_new_list();
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!unit.properties || !host_config_class(unit.config, class_name))
                return NULL;
        if (host_unit_init(&unit, class_name, arena, &err) < 0) {
                (void) host_fault_add(faults, "%s", err.message);
                return TAKE(faults);
        }
        if (host_unit_running_uid(&unit) == unit.user.uid)
                unit.user.started_sec = started_sec;
        look_at_all(&(Look){&unit, &unit.user, limit, faults});
        return mr_tree_size(faults) > 0 ? TAKE(faults) : NULL;
}

MrTree *host_faults_observe(HostUnit unit, const char *class_name, const HostUnitState *state,
                            size_t n_nodes) {
        return host_start_faults(
                unit, class_name,
                mr_streq(state->active, "active") ? (int64_t) (state->started_usec / 1000000) : 0,
                ENTRIES_MIN + ENTRIES_OF_ALL / n_nodes);
}
