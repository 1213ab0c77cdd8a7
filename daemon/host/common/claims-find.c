/* Searches the storage classes for a claim. A disk that does not answer must not hold up the claims
 * on other disks. */

#include "claims.h"
#include "sdk/str.h"

static bool is_searched(const HostStep *step, const HostStorageClass *class) {
        return !step->base || mr_streq(step->base, class->path);
}

static bool is_silent(const char *root, const HostStorageClass *class, const char *claim) {
        _cleanup_free_ char *path = mr_strf("%s/%s", class->path, claim);

        return host_path_is_avoided(root, path);
}

/* Returns 1 with both directories if the class has the claim. */
static int open_in(const char *root, const HostStorageClass *class, const char *name,
                   HostDir *ret_base, HostDir *ret_claim, MrError *err) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        int r = host_dir_open(root, class->path, false, &base, err);
        if (r >= 0 && base.fd >= 0)
                r = host_dir_open_beneath(&base, name, &claim, err);
        if (r < 0 || claim.fd < 0)
                return r;
        *ret_base = base;
        *ret_claim = claim;
        base = claim = HOST_DIR_INIT;
        return 1;
}

int host_claim_find(const char *root, const HostConfig *config, const HostStep *step,
                    HostDir *ret_base, HostDir *ret_claim, MrError *err) {
        const HostStorageClass *classes = config->storage_classes.items;
        int r = 0;

        for (size_t i = 0; r == 0 && i < config->storage_classes.n; i++)
                if (is_searched(step, &classes[i]) && !is_silent(root, &classes[i], step->claim))
                        r = open_in(root, &classes[i], step->claim, ret_base, ret_claim, err);
        return r;
}

char *host_claim_silent_place(const char *root, const HostConfig *config, const HostStep *step) {
        const HostStorageClass *classes = config->storage_classes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++)
                if (is_searched(step, &classes[i]) && is_silent(root, &classes[i], step->claim))
                        return mr_strf("%s%s/%s", root, classes[i].path, step->claim);
        return NULL;
}

static bool exists(const char *root, const HostConfig *config, const HostStep *step) {
        _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

        return host_claim_find(root, config, step, &base, &claim, NULL) > 0;
}

int host_claim_check_unique(const char *root, const HostConfig *config, const HostStep *step,
                            MrError *err) {
        const HostStorageClass *classes = config->storage_classes.items;

        for (size_t i = 0; i < config->storage_classes.n; i++) {
                _cleanup_dir_ HostDir base = HOST_DIR_INIT, claim = HOST_DIR_INIT;

                if (mr_streq(classes[i].path, step->base) ||
                    (is_silent(root, &classes[i], step->claim) && exists(root, config, step)))
                        continue;
                int r = open_in(root, &classes[i], step->claim, &base, &claim, err);
                if (r < 0)
                        return r;
                if (r > 0)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "claim %s exists at %s, in storage class %s; data is not "
                                       "moved between classes",
                                       step->claim, claim.path, classes[i].name);
        }
        return 0;
}
