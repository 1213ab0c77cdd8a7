#include "changes.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "base/host-paths.h"
#include "host/common/origin.h"
#include "sdk/str.h"

#define NAME_FILE "name.json"

void host_keep_address(const char *root, const HostConfig *config, bool has_nodes, MrTree *facts) {
        _cleanup_dir_ HostDir state = HOST_DIR_INIT;
        const char *name = config->address ? NULL : mr_tree_get_string(facts, "address");

        if (host_dir_open(root, HOST_STATE_DIRECTORY, true, &state, NULL) < 0)
                return;
        _cleanup_(mr_tree_freep) MrTree *kept = host_json_read(&state, NAME_FILE),
                                        *now = mr_tree_new_map();
        const char *former = mr_tree_get_string(kept, "name");
        if (mr_streq(former, name))
                return;
        if (has_nodes && name && !mr_is_empty(former)) {
                mr_tree_set_string(facts, "address", former);
                mr_tree_set_string(facts, "former_name", former);
                return;
        }
        mr_tree_set_string(now, "name", name);
        if (host_json_write(&state, NAME_FILE, now, NULL) >= 0)
                (void) !host_dir_sync(&state, NULL);
}

/* A package keeps the modification time of its files, and a relabeling sets their change time. */
static bool is_newer(const char *java, uint64_t started_usec) {
        struct statx st;

        if (!java || started_usec == 0 ||
            statx(AT_FDCWD, java, 0, STATX_BTIME | STATX_CTIME, &st) < 0)
                return false;
        struct statx_timestamp made = st.stx_mask & STATX_BTIME ? st.stx_btime : st.stx_ctime;
        return made.tv_sec > 0 &&
               (uint64_t) made.tv_sec * 1000000 + made.tv_nsec / 1000 > started_usec;
}

/* An adopted node may have a Java of its own. */
static const char *java_of(const char *root, const HostConfig *config, const char *name,
                           const MrTree *instance, MrArena *arena) {
        HostOrigin *origin = NULL;

        if (mr_tree_get_bool(mr_tree_get(instance, "running"), "keeps_jars", false) &&
            host_origin_read(root, name, arena, &origin, NULL) < 0)
                return NULL;
        return origin ? origin->java : config->java;
}

void host_changes_observe(const char *root, const HostConfig *config, const MrTree *instances,
                          MrTree *facts) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrTree *replaced = mr_tree_need_list(facts, "replaced_java");

        host_keep_address(root, config, mr_tree_size(instances) > 0, facts);
        for (size_t i = 0; i < mr_tree_size(instances); i++) {
                const char *name = mr_tree_key(instances, i);
                const MrTree *instance = mr_tree_at(instances, i);
                if (mr_tree_get_int(instance, "pid", 0) > 0 &&
                    is_newer(java_of(root, config, name, instance, arena),
                             (uint64_t) mr_tree_get_int(instance, "started_usec", 0)))
                        mr_tree_append(replaced, mr_tree_new_string(name));
        }
}
