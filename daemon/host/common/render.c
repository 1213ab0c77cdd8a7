#include "render.h"

#include <inttypes.h>
#include <string.h>

#include "groups.h"
#include "origin.h"
#include "sdk/node-notes.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define FIRST "millrace-first.target"
#define MANIFEST 1 /* version of manifest.json */

char *host_unit_name(const char *class_name, const char *instance) {
        return mr_strf("%s@%s.service", class_name, instance);
}

void host_unit_quote(const char *text, MrBuf *out) {
        mr_buf_putc(out, '"');
        for (const char *p = text; *p; p++) {
                if (*p == '%')
                        mr_buf_puts(out, "%%");
                else if (*p == '"' || *p == '\\')
                        mr_buf_printf(out, "\\%c", *p);
                else if ((unsigned char) *p < 0x20 || *p == 0x7f)
                        mr_buf_printf(out, "\\x%02x", (unsigned char) *p);
                else
                        mr_buf_putc(out, *p);
        }
        mr_buf_putc(out, '"');
}

static void line_with_path(MrBuf *out, const char *key, const char *path, const char *suffix) {
        mr_buf_printf(out, "%s=", key);
        host_unit_quote(path, out);
        mr_buf_printf(out, "%s\n", suffix);
}

/* systemd does not unquote the values of conditions. */
static void line_bare(MrBuf *out, const char *key, const char *path) {
        mr_buf_printf(out, "%s=", key);
        for (const char *p = path; *p; p++)
                mr_buf_puts(out, (char[]){*p, *p == '%' ? '%' : '\0', '\0'});
        mr_buf_putc(out, '\n');
}

/* The base directories are hidden, so a node sees no claim but its own. */
static void render_paths(const HostProperties *p, const HostConfig *config, MrBuf *out) {
        const HostStorageClass *classes = config->storage_classes.items;
        const HostVolume *volumes = p->volumes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++)
                line_with_path(out, "TemporaryFileSystem", classes[i].path, ":ro");
        for (size_t i = 0; i < p->volumes.n; i++)
                line_with_path(out, volumes[i].directory ? "ReadWritePaths" : "BindPaths",
                               volumes[i].data, "");
}

/* Path → file of the node. Settings may hold any text, so only valid mounts count. */
static MrPairs mounts_of(const HostProperties *p, MrArena *arena) {
        MrPairs mounts = {};

        for (size_t i = 0;
             mr_tree_type(p->settings) == MR_TREE_MAP && i < mr_tree_size(p->settings); i++) {
                const char *key = mr_tree_key(p->settings, i),
                           *file = mr_tree_string(mr_tree_at(p->settings, i));
                if (mr_starts_with(key, MR_NODE_MOUNT) && host_file_name_is_valid(file) &&
                    mr_mount_directory(arena, key + strlen(MR_NODE_MOUNT)))
                        mr_pairs_set(arena, &mounts, key + strlen(MR_NODE_MOUNT), file);
        }
        return mounts;
}

/* The launcher makes the links in these, so root follows no path below a directory of /mnt. */
static void render_mounts(const HostProperties *p, MrBuf *out) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs mounts = mounts_of(p, arena), directories = {};

        for (size_t i = 0; i < mounts.n; i++)
                mr_pairs_set(arena, &directories, mr_mount_directory(arena, mounts.items[i].key),
                             "");
        for (size_t i = 0; i < directories.n; i++)
                line_with_path(out, "TemporaryFileSystem", directories.items[i].key, ":mode=1777");
}

static bool has_volume_in(const HostProperties *p, const char *data) {
        const HostVolume *volumes = p->volumes.items;

        for (size_t i = 0; *data && i < p->volumes.n; i++)
                if (mr_below(volumes[i].data, data))
                        return true;
        return false;
}

static void render_words(const MrStrings *words, const char *separator, MrBuf *out) {
        for (size_t i = 0; i < words->n; i++)
                mr_buf_printf(out, "%s%s", i > 0 ? separator : "", words->items[i]);
}

/* systemd adds each group that the user database lists, and no setting prevents that. So where one
 * must go, setpriv changes the user instead. It leaves no capability. */
static void render_user(const HostClass *class, const HostOrigin *origin, MrBuf *out) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        HostGroups groups = host_groups_of(class, origin, arena);
        const char *user = origin ? origin->user : class->user;

        if (origin) {
                mr_buf_printf(out, "User=%s\nGroup=%s\nSupplementaryGroups=", user, groups.primary);
                render_words(&groups.others, " ", out);
                mr_buf_putc(out, '\n');
        }
        if (!groups.is_exact)
                return;
        mr_buf_printf(out,
                      "ExecStart=\nExecStart=!/usr/bin/setpriv --reuid=%s --regid=%s --groups=",
                      user, groups.primary);
        render_words(&groups.others, ",", out);
        mr_buf_puts(out,
                    " --inh-caps=-all --bounding-set=-all "
                    "/usr/libexec/millrace/millrace-launch " HOST_NODES_DIRECTORY "/%i /run/%p/%i\n"
                    "CapabilityBoundingSet=CAP_SETUID CAP_SETGID CAP_SETPCAP\n"
                    "SystemCallFilter=@setuid capset\n");
}

/* No path of the caller is bound, so the node reaches only what it could reach before. That user
 * may have other processes, whose IPC objects must stay. */
static void render_origin(const HostProperties *p, MrBuf *out) {
        const HostOrigin *origin = p->origin;

        mr_buf_puts(out, "RemoveIPC=no\n");
        if (origin->cwd)
                mr_buf_printf(out, "WorkingDirectory=-%s\n", origin->cwd);
        if (origin->former)
                mr_buf_printf(out, "BindReadOnlyPaths=-" HOST_NODES_DIRECTORY "/%s\n",
                              origin->former);
        for (size_t i = 0; i < origin->former_claims.n; i++)
                if (has_volume_in(p, origin->former_claims.items[i].value))
                        line_with_path(out, "BindPaths", origin->former_claims.items[i].value, "");
        if (origin->reads_home)
                mr_buf_puts(out, "ProtectHome=read-only\n");
}

/* The weight is in hundredths of a core, so the default weight 100 equals one core. */
static int64_t cpu_weight(int64_t request) {
        int64_t weight = request / 10;

        return weight < 1 ? 1 : weight > 10000 ? 10000 : weight;
}

/* Writes unset limits too, so that a value set at run time cannot persist. */
static void render_limits(const HostProperties *p, MrBuf *out) {
        if (p->memory_limit > 0)
                mr_buf_printf(out, "MemoryMax=%" PRId64 "\n", p->memory_limit);
        else
                mr_buf_puts(out, "MemoryMax=infinity\n");
        /* Without swap, a heap above MemoryHigh= cannot shrink, and the kernel stalls the node. */
        mr_buf_puts(out, "MemoryHigh=infinity\n");
        /* Drop-ins of older releases lack this line. They are rewritten, and the slices with them.
         */
        if (p->memory_request > 0)
                mr_buf_puts(out, "# The parent slices have the sum of these requests.\n");
        mr_buf_printf(out, "MemoryMin=%" PRId64 "\n", p->memory_request);

        if (p->cpu_limit > 0)
                mr_buf_printf(out, "CPUQuota=%" PRId64 ".%" PRId64 "%%\n", p->cpu_limit / 10,
                              p->cpu_limit % 10);
        else
                mr_buf_puts(out, "CPUQuota=\n");
        if (p->cpu_request > 0)
                mr_buf_printf(out, "CPUWeight=%" PRId64 "\n", cpu_weight(p->cpu_request));
        else
                mr_buf_puts(out, "CPUWeight=\n");
        if (p->stop_timeout_sec > 0)
                mr_buf_printf(out, "TimeoutStopSec=%" PRId64 "\n", p->stop_timeout_sec);
}

/* These take effect when systemd reloads, without restarting the node. */
static void render_networks(const HostProperties *p, MrBuf *out) {
        if (p->networks.n == 0)
                return;
        mr_buf_puts(out, "IPAddressDeny=any\nIPAddressAllow=localhost\n");
        for (size_t i = 0; i < p->networks.n; i++)
                mr_buf_printf(out, "IPAddressAllow=%s\n", p->networks.items[i]);
}

/* Nodes that start first stop last, because others need them for a clean shutdown. The target
 * delays no start: see millrace-reach@.service. */
static void render_order(const HostProperties *p, MrBuf *out) {
        if (p->order == 0)
                mr_buf_puts(out, "Before=" FIRST "\nUpholds=" FIRST "\n");
        else
                mr_buf_puts(out, "After=" FIRST "\n");
}

void host_render_dropin(const char *class_name, const char *instance, const HostProperties *p,
                        const HostConfig *config, MrBuf *out) {
        const HostClass *class = host_config_class(config, class_name);
        const HostVolume *volumes = p->volumes.items;

        mr_buf_printf(
                out,
                "# Written by millrace-hostd, and written again when it is edited. Change the "
                "cluster's resource, or\n"
                "# add a drop-in of your own with 'systemctl edit %s@%s.service'.\n\n[Unit]\n",
                class_name, instance);
        for (size_t i = 0; i < p->volumes.n; i++)
                line_with_path(out, "RequiresMountsFor", volumes[i].data, "");
        for (size_t i = 0; i < p->volumes.n; i++)
                if (volumes[i].is_mounted) {
                        _cleanup_free_ char *where =
                                mr_strf("%s/%s", volumes[i].base, volumes[i].claim);
                        line_bare(out, "AssertPathIsMountPoint", where);
                }
        render_order(p, out);
        mr_buf_puts(out, "\n[Service]\n");
        if (class)
                render_user(class, p->origin, out);
        if (p->origin)
                render_origin(p, out);
        render_paths(p, config, out);
        render_mounts(p, out);
        render_limits(p, out);
        render_networks(p, out);
}

static void launch_line(MrBuf *out, const char *key, const char *value) {
        if (value)
                mr_buf_printf(out, "%s %s\n", key, value);
}

static void launch_lines(MrBuf *out, const char *key, const MrStrings *values) {
        for (size_t i = 0; i < values->n; i++)
                launch_line(out, key, values->items[i]);
}

static void render_distribution(const HostProperties *p, const HostConfig *config, MrBuf *out) {
        _cleanup_free_ char *directory = host_distribution_directory(p->distribution);
        _cleanup_free_ char *libs = mr_strf("%s/libs", directory);
        _cleanup_free_ char *classes = host_distribution_classes(p->distribution);

        launch_line(out, "java", config->java);
        launch_line(out, "libs", libs);
        launch_line(out, "extras", p->distribution->extras);
        launch_line(out, "archive", classes);
}

static void render_links(const HostProperties *p, MrBuf *out) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrPairs mounts = mounts_of(p, arena);

        for (size_t i = 0; i < mounts.n; i++)
                mr_buf_printf(out, "link %s %s\n", mounts.items[i].key, mounts.items[i].value);
}

void host_render_launch(const HostProperties *p, const HostConfig *config, MrBuf *out) {
        launch_line(out, "fingerprint", p->fingerprint);
        if (p->keeps_jars == 1 && p->origin) {
                launch_line(out, "java", p->origin->java);
                launch_line(out, "class-path", p->origin->class_path);
        } else if (p->distribution)
                render_distribution(p, config, out);
        render_links(p, out);
        launch_lines(out, "directory", &p->directories);
        for (size_t i = 0; i < p->contents.n; i++)
                mr_buf_printf(out, "content %s %s\n", p->contents.items[i].key,
                              p->contents.items[i].value);
        launch_line(out, "prepared", p->prepared_path);
        if (p->expect_prepared == 1)
                launch_line(out, "expect-prepared", "yes");
        for (size_t i = 0; i < p->markers.n; i++) {
                const HostMarker *marker = (const HostMarker *) p->markers.items + i;
                if (p->prepare_class && !mr_streq(marker->full, p->prepared_path))
                        launch_line(out, "prepared-too", marker->full);
                for (size_t k = 0; k < marker->lines.n; k++)
                        mr_buf_printf(out, "expect-line %s %s\n", marker->full,
                                      marker->lines.items[k]);
        }
        launch_line(out, "prepare-class", p->prepare_class);
        launch_lines(out, "prepare-argument", &p->prepare_arguments);
        launch_lines(out, "option", &p->jvm_options);
        launch_line(out, "class", p->main_class);
        launch_lines(out, "argument", &p->arguments);
        for (size_t i = 0; i < p->ready_ports.n; i++)
                mr_buf_printf(out, "ready %" PRId64 "\n", p->ready_ports.items[i]);
}

void host_render_manifest(const char *class_name, const char *instance, const MrTree *properties,
                          MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *manifest = mr_tree_new_map();

        mr_tree_set_int(manifest, "version", MANIFEST);
        mr_tree_set_string(manifest, "class", class_name);
        mr_tree_set_string(manifest, "instance", instance);
        mr_tree_set(manifest, "properties", mr_tree_copy(properties));
        mr_json_write(manifest, MR_JSON_PRETTY, out);
}
