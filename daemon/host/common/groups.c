#include "groups.h"

#include <grp.h>
#include <string.h>
#include <sys/stat.h>

#include "claims.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define LIKE_ROOT                                                                                  \
        "root|wheel|sudo|admin|staff|shadow|disk|kmem|docker(root)?|podman|containerd|lxd|"        \
        "incus-admin|libvirt|(snap_)?microk8s|millrace(-.*)?"

static const char *name_of(gid_t gid, MrArena *arena) {
        const struct group *group = getgrgid(gid);

        return group ? mr_arena_strdup(arena, group->gr_name) : mr_arena_strf(arena, "%u", gid);
}

/* A container engine runs anything as root for the group of its socket, whatever that is named. */
static bool is_like_root(gid_t gid, MrArena *arena) {
        static const char *const sockets[] = {"/run/docker.sock", "/run/podman/podman.sock",
                                              "/run/containerd/containerd.sock",
                                              "/run/crio/crio.sock"};
        struct stat st;

        for (size_t i = 0; i < MR_ELEMENTS(sockets); i++)
                if (stat(sockets[i], &st) == 0 && st.st_gid == gid)
                        return true;
        return gid == 0 || mr_matches(name_of(gid, arena), LIKE_ROOT);
}

static bool must_go(const HostOrigin *origin, gid_t gid, MrArena *arena) {
        return (!origin || (origin->is_consented &&
                            !mr_strings_has(&origin->kept_groups, name_of(gid, arena)))) &&
               is_like_root(gid, arena);
}

/* What the user database lists, beginning with `primary`. */
static size_t listed_groups(const char *user, gid_t primary, MrArena *arena, gid_t **ret) {
        int n = 0;

        (void) getgrouplist(user, primary, &(gid_t){0}, &n);
        *ret = mr_arena_new_array(arena, gid_t, (size_t) n + 1);
        return getgrouplist(user, primary, *ret, &n) < 0 ? 0 : (size_t) n;
}

static void add(HostGroups *groups, const HostOrigin *origin, gid_t gid, MrArena *arena) {
        const char *number = mr_arena_strf(arena, "%u", gid);

        if (must_go(origin, gid, arena))
                groups->is_exact = true;
        else if (!mr_strings_has(&groups->others, number))
                mr_strings_add(arena, &groups->others, number);
}

/* An adopted user may be a person's, who gets further groups at any time. */
HostGroups host_groups_of(const HostClass *class, const HostOrigin *origin, MrArena *arena) {
        HostGroups groups = {.primary = class->group, .is_exact = origin && origin->is_consented};
        gid_t primary = origin ? (gid_t) origin->gid : 0, *listed;

        mr_strings_add(arena, &groups.others, class->group);
        if (!origin && host_class_ids(class, &(uid_t){0}, &primary, NULL) < 0)
                return groups;
        if (origin && !must_go(origin, primary, arena))
                groups.primary = mr_arena_strf(arena, "%u", primary);
        for (size_t i = 0; origin && i < origin->groups.n; i++)
                add(&groups, origin, (gid_t) origin->groups.items[i], arena);
        /* An origin of 0.3 keeps its drop-in as it is. */
        if (origin && !origin->is_consented)
                return groups;
        size_t n = listed_groups(origin ? origin->user : class->user, primary, arena, &listed);
        for (size_t i = 0; i < n; i++)
                add(&groups, origin, listed[i], arena);
        return groups;
}

const char *host_groups_like_root(const HostOrigin *origin, MrArena *arena) {
        gid_t *listed;
        size_t n_listed = listed_groups(origin->user, (gid_t) origin->gid, arena, &listed);
        MrStrings names = {};
        const char *text = NULL;

        for (size_t i = 0; i < n_listed + origin->groups.n; i++) {
                gid_t gid = i < n_listed ? listed[i] : (gid_t) origin->groups.items[i - n_listed];
                const char *name = name_of(gid, arena);
                if (!is_like_root(gid, arena) || mr_strings_has(&names, name))
                        continue;
                mr_strings_add(arena, &names, name);
                text = text ? mr_arena_strf(arena, "%s,%s", text, name) : name;
        }
        return text;
}
