#include "ctl/remote.h"

#include <string.h>

#include "base/file.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

void ctl_remote_done(CtlRemote *remote) {
        free(remote->http.url);
        mr_buf_done(&remote->http.authority);
        mr_buf_done(&remote->http.certificate);
        mr_buf_wipe(&remote->http.key);
        free(remote->ns);
        *remote = (CtlRemote){};
}

static const MrTree *find_named(const MrTree *config, const char *section, const char *name) {
        _cleanup_free_ char *plural = mr_strf("%ss", section);

        return name ? mr_tree_get(mr_tree_element(mr_tree_get(config, plural), "name", name),
                                  section)
                    : NULL;
}

static int fail_lacks(const char *what, MrError *err) {
        return mr_fail(err, MR_INVALID, NULL,
                       "the current context has no valid %s; use a file that 'millctl kubeconfig' "
                       "wrote, or 'kubectl millrace' for a daemon on Kubernetes",
                       what);
}

static int read_data(const MrTree *map, const char *key, MrBuf *out, MrError *err) {
        const char *text = mr_tree_get_string(map, key);

        return mr_is_empty(text) || mr_unbase64(text, strlen(text), out) < 0 ? fail_lacks(key, err)
                                                                             : 0;
}

int ctl_remote_parse(const char *text, size_t size, CtlRemote *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *documents = NULL;

        int r = mr_yaml_read(text, size, NULL, &documents, NULL, err);
        if (r < 0)
                return r;
        const MrTree *config = mr_tree_at(documents, 0);
        const MrTree *context =
                find_named(config, "context", mr_tree_get_string(config, "current-context"));
        const MrTree *cluster =
                find_named(config, "cluster", mr_tree_get_string(context, "cluster"));
        const MrTree *user = find_named(config, "user", mr_tree_get_string(context, "user"));
        const char *url = mr_tree_get_string(cluster, "server"),
                   *ns = mr_tree_get_string(context, "namespace");

        if (!url || !mr_starts_with(url, "https://"))
                return fail_lacks("server with https", err);
        ret->http.url = mr_strdup(url);
        ret->ns = mr_is_empty(ns) ? NULL : mr_strdup(ns);
        r = read_data(cluster, "certificate-authority-data", &ret->http.authority, err);
        if (r >= 0)
                r = read_data(user, "client-certificate-data", &ret->http.certificate, err);
        return r < 0 ? r : read_data(user, "client-key-data", &ret->http.key, err);
}

int ctl_remote_read(const char *path, CtlRemote *ret, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        int r = read_file_text(path, MR_DOCUMENT_MAX, &text, err);
        if (r < 0)
                return r;
        r = ctl_remote_parse(mr_buf_text(&text), text.size, ret, err);
        return r < 0 ? mr_error_at(err, r, path, 0, 0) : 0;
}
