/* Reads resources, and writes the Secrets of an adopted cluster. */

#include <errno.h>

#include "adopt.h"

#define CREATOR_LABEL "app.kubernetes.io/created-by"
#define CREATOR "millctl-adopt"

int adopt_get(Ctl *ctl, const char *kind, const char *name, MrTree **ret, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        const MrKind *found;

        int r = ctl_kind(ctl, kind, &found, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(found, api_namespace(ctl), name);
        r = api_get(ctl, target, ret, &why);
        if (r >= 0 || (r == -ENOENT && why.kind != MR_TRANSIENT))
                return 0;
        mr_error_move(err, &why);
        return r;
}

int adopt_other_pools(Ctl *ctl, const char *cluster, MrTree *pools, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = adopt_get(ctl, "KafkaNodePool", NULL, &list, err);
        MR_TREE_EACH_IN (pool, list, "items")
                if (!mr_streq(adopt_text(pool, ADOPT_CLUSTER_LABEL), cluster))
                        mr_tree_set_string(pools, adopt_text(pool, "metadata.name"),
                                           adopt_text(pool, ADOPT_CLUSTER_LABEL) ?: "");
        return r;
}

int adopt_secret_is_users(Ctl *ctl, const char *cluster, const char *suffix, MrError *err) {
        _cleanup_free_ char *name = mr_strf("%s-%s", cluster, suffix);
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        int r = adopt_get(ctl, "secrets", name, &secret, err);
        return r < 0 ? r
                     : secret && !mr_streq(adopt_text(secret,
                                                      "metadata.labels[\"" CREATOR_LABEL "\"]"),
                                           CREATOR);
}

int adopt_secret_write(Ctl *ctl, const char *cluster, const char *suffix, const MrTree *values,
                       MrError *err) {
        _cleanup_free_ char *target =
                mr_strf("/api/v1/namespaces/%s/secrets/%s-%s", api_namespace(ctl), cluster, suffix);
        _cleanup_(mr_tree_freep) MrTree *secret = mr_tree_new_map();
        _cleanup_reply_ ApiReply reply = {};

        if (mr_tree_size(values) == 0)
                return 0;
        int r = adopt_secret_is_users(ctl, cluster, suffix, err);
        const char *result = r > 0                  ? "is yours, and stays as it is"
                             : ctl->options.dry_run ? "would be copied from the hosts"
                                                    : "copied from the hosts";
        mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(secret, "metadata"), "labels"),
                           CREATOR_LABEL, CREATOR);
        mr_tree_set(secret, "stringData", mr_tree_copy(values));
        if (r == 0 && !ctl->options.dry_run)
                r = api_call(ctl, "PATCH", target, "application/apply-patch+yaml", secret, &reply,
                             err);
        if (r >= 0)
                fprintf(ctl->out, "secret/%s-%s %s\n", cluster, suffix, result);
        return r < 0 ? r : 0;
}
