#include "consent.h"

#include <string.h>

#include "node.h"
#include "sdk/java-properties.h"
#include "sdk/part.h"
#include "sdk/str.h"

#define CONSENT_MAX 4096U

static int consents_open(const char *root, HostDir *ret, MrError *err) {
        return host_dir_open(root, HOST_CONSENTS_DIRECTORY, false, ret, err);
}

bool host_consent_read(const char *root, const char *service, MrArena *arena,
                       MrStrings *ret_groups) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_buf_ MrBuf text = {};

        if (consents_open(root, &dir, NULL) < 0 || dir.fd < 0 ||
            host_file_read(&dir, service, CONSENT_MAX, &text, NULL) <= 0)
                return false;
        if (!ret_groups)
                return true;
        _cleanup_(mr_tree_freep) MrTree *names = mr_properties_split(mr_buf_text(&text), ',');
        *ret_groups = (MrStrings){};
        for (size_t i = 0; i < mr_tree_size(names); i++)
                mr_strings_add(arena, ret_groups,
                               mr_arena_strdup(arena, mr_tree_string(mr_tree_at(names, i))));
        return true;
}

void host_consents_list(const char *root, MrTree *map) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        _cleanup_names_ HostNames names = {};

        if (consents_open(root, &dir, NULL) >= 0 && dir.fd >= 0 &&
            host_dir_list(&dir, false, &names, NULL) >= 0)
                for (size_t i = 0; i < names.n; i++)
                        mr_tree_set_bool(map, names.items[i], true);
}

int host_consent_write(const char *root, const char *service, const char *groups, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        int r = host_dir_open(root, HOST_CONSENTS_DIRECTORY, true, &dir, err);
        if (r >= 0)
                r = host_file_write(&dir, service, groups, strlen(groups), getegid(), 0600, err);
        return r < 0 ? r : host_dir_sync(&dir, err);
}

int host_consent_remove(const char *root, const char *service, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;

        int r = consents_open(root, &dir, err);
        if (r >= 0 && dir.fd >= 0)
                r = host_file_remove(&dir, service, err);
        if (r <= 0)
                return r;
        r = host_dir_sync(&dir, err);
        return r < 0 ? r : 1;
}

const char *host_service_instance(const char *root, const char *service, MrArena *arena) {
        const char *at = strchr(service, '@'),
                   *dropin =
                           mr_arena_strf(arena, "%s" HOST_UNITS_DIRECTORY "/%s.d/" HOST_DROPIN_NAME,
                                         root, service);

        if (!at || access(dropin, F_OK) < 0)
                return NULL;
        const char *instance = mr_arena_strndup(arena, at + 1, strlen(at) - strlen("@.service"));
        return host_name_is_valid(instance) ? instance : NULL;
}

bool host_service_is_managed(const char *root, const char *service, MrArena *arena) {
        const char *instance = host_service_instance(root, service, arena);

        return instance &&
               access(mr_arena_strf(arena, "%s" HOST_NODES_DIRECTORY "/%s/" HOST_LEFT_NAME, root,
                                    instance),
                      F_OK) < 0;
}
