/* Decides which services may be adopted. The caller gains the user of the service, and can stop it.
 * So root must consent, and the only JVM of the service must be a node without obstacles. */

#include <stdlib.h>
#include <string.h>

#include "adopt.h"
#include "host/common/consent.h"
#include "host/hostd/inspect/inspect.h"
#include "sdk/java-properties.h"
#include "sdk/part.h"
#include "sdk/str.h"

/* *ret is NULL unless the service runs one JVM, and that is a node. */
static int process_read(const char *root, const char *service, MrTree **ret, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = host_inspect_ask(root, &text, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *answer = mr_json_parse(text.data);
        const MrTree *process = mr_tree_element(mr_tree_get(answer, "processes"), "unit", service);
        *ret = mr_tree_get_int(process, "jvms", 0) == 1 ? mr_tree_copy(process) : NULL;
        return 0;
}

static int consent_check(const char *root, MrArena *arena, HostOrigin *origin, MrError *err) {
        origin->is_consented =
                host_consent_read(root, origin->service, arena, &origin->kept_groups);
        if (host_service_is_managed(root, origin->service, arena))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "a millraced manages %s; only if that one is lost, run "
                               "'millctl host leave' as root on this node's host",
                               origin->service);
        if (!origin->is_consented)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the host's root has not consented to the adoption of %s; run "
                               "'millctl adopt consent %s' there as root",
                               origin->service, origin->service);
        return 0;
}

/* Two nodes on one service would be two processes on one directory. */
static int others_check(const char *root, const HostStep *step, MrArena *arena, MrError *err) {
        MrList list;

        int r = host_origins_read(root, arena, &list, err);
        for (size_t i = 0; r >= 0 && i < list.n; i++) {
                const HostOrigin *other = (const HostOrigin *) list.items + i;
                if (mr_streq(other->service, step->service) && !other->is_finished)
                        r = mr_fail(err, MR_TRANSIENT, NULL,
                                    "%s is being adopted as %s already; undo that adoption first",
                                    step->service, other->instance);
        }
        return r;
}

static int process_check(const MrTree *process, const HostStep *step, MrError *err) {
        const MrTree *obstacles = mr_tree_get(process, "obstacles");
        _cleanup_buf_ MrBuf text = {};

        if (!mr_streq(mr_tree_get_string(process, "program"), step->class_name))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "%s does not run %s as its only JVM; start it, or correct the "
                               "service in the spec",
                               step->service, step->class_name);
        for (size_t i = 0; i < mr_tree_size(obstacles); i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? ". Also, " : "",
                              mr_tree_string(mr_tree_at(obstacles, i)));
        return text.size > 0 ? mr_fail(err, MR_TRANSIENT, NULL, "%s: %s", step->service, text.data)
                             : 0;
}

static bool is_in_home(const char *path) {
        _cleanup_free_ char *bare = mr_strndup(path, strcspn(path, "*")),
                            *real = realpath(bare, NULL);

        return mr_below(path, "/home") || (real && mr_below(real, "/home"));
}

static bool reads_home(const HostOrigin *origin, const char *cwd, const MrStrings *files) {
        _cleanup_(mr_tree_freep) MrTree *jars = mr_properties_split(origin->class_path, ':');
        bool reads = is_in_home(origin->java) || is_in_home(cwd);

        for (size_t i = 0; i < mr_tree_size(jars); i++)
                reads = reads || is_in_home(mr_tree_string(mr_tree_at(jars, i)));
        for (size_t i = 0; i < origin->directories.n; i++)
                reads = reads || is_in_home(origin->directories.items[i].value);
        for (size_t i = 0; i < files->n; i++)
                reads = reads || is_in_home(files->items[i] ?: "");
        return reads;
}

static void origin_fill(const MrTree *process, const HostStep *step, MrArena *arena,
                        HostOrigin *origin) {
        const HostMarker *volumes = step->volumes.items;
        const MrTree *list = mr_tree_get(process, "groups");
        const char *cwd = mr_arena_strdup(arena, mr_tree_get_string(process, "cwd") ?: "/");
        int64_t *groups = mr_arena_new_array(arena, int64_t, mr_tree_size(list) + 1);

        for (size_t i = 0; i < step->volumes.n; i++)
                mr_pairs_set(arena, &origin->directories, volumes[i].claim, volumes[i].directory);
        for (size_t i = 0; i < mr_tree_size(list); i++)
                groups[i] = mr_tree_int(mr_tree_at(list, i), 0);
        origin->user = mr_arena_strdup(arena, mr_tree_get_string(process, "user"));
        origin->gid = mr_tree_get_int(process, "gid", 0);
        origin->groups = (MrInts){.items = groups, .n = mr_tree_size(list)};
        origin->java = mr_arena_strdup(arena, mr_tree_get_string(process, "java"));
        origin->class_path = mr_arena_strdup(arena, mr_tree_get_string(process, "class_path"));
        origin->cwd = host_directory_is_plain(cwd) ? cwd : NULL;
        origin->reads_home = reads_home(origin, cwd, &step->files);
}

int host_origin_admit(const char *root, const HostStep *step, MrArena *arena, HostOrigin *ret,
                      MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *process = NULL;
        int r;

        *ret = (HostOrigin){.instance = step->instance,
                            .class_name = step->class_name,
                            .service = step->service,
                            .owner = step->owner,
                            .cluster_id = step->cluster_id,
                            .version = step->version};
        if ((r = consent_check(root, arena, ret, err)) < 0 ||
            (r = others_check(root, step, arena, err)) < 0 ||
            (r = process_read(root, step->service, &process, err)) < 0 ||
            (r = process_check(process, step, err)) < 0)
                return r;
        origin_fill(process, step, arena, ret);
        return host_directories_check(root, process, step, arena, err);
}

int host_origin_check_unchanged(const char *root, const HostOrigin *origin, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *process = NULL;

        int r = process_read(root, origin->service, &process, err);
        if (r < 0 || (!process && host_jvm_find(root, origin->service).pid == 0))
                return r;
        if (mr_streq(mr_tree_get_string(process, "user"), origin->user) &&
            mr_streq(mr_tree_get_string(process, "class_path"), origin->class_path))
                return 0;
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "the user or the jars of %s have changed since the adoption began; undo "
                       "the adoption, and inspect the cluster again",
                       origin->service);
}
