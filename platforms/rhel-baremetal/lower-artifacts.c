/* A node's set of artifacts (sdk/artifacts.h) becomes one object for each machine. */

#include <string.h>

#include "artifacts.h"
#include "lower.h"
#include "names.h"
#include "str.h"

static const MrFile *set_of(const Lowering *lowering, const char *node) {
        for (size_t i = 0; i < mr_parts_size(lowering->parts); i++) {
                const MrPart *part = mr_parts_at(lowering->parts, i);
                if (part->kind == MR_PART_FILE && mr_streq(part->file.node, node) &&
                    mr_streq(part->file.name, MR_ARTIFACTS_FILE))
                        return &part->file;
        }
        return NULL;
}

static void drop_login(MrTree *artifact) {
        const char *url = mr_tree_get_string(artifact, "url"),
                   *host = url ? strstr(url, "://") : NULL;

        if (!host)
                return;
        host += strlen("://");
        const char *at = memrchr(host, '@', strcspn(host, "/?#"));
        _cleanup_free_ char *plain = mr_strf("%.*s%s", (int) (host - url), url, at ? at + 1 : host);
        mr_tree_set_string(artifact, "url", plain);
}

/* The id leaves logins out. So it reveals no password, and a new password restarts nothing. */
const char *lower_artifacts_id(const Lowering *lowering, const char *node) {
        const MrFile *file = set_of(lowering, node);
        _cleanup_(mr_tree_freep) MrTree *set = file ? mr_json_parse(file->content) : NULL;
        char digest[MR_DIGEST_MAX];

        if (!set)
                return NULL;
        const MrTree *list = mr_tree_get(set, "artifacts");
        for (size_t i = 0; i < mr_tree_size(list); i++)
                drop_login(mr_tree_at(list, i));
        mr_tree_digest(set, digest);
        return mr_arena_strndup(lowering->arena, digest, MR_ARTIFACTS_ID_LENGTH);
}

static bool is_too_old(const Lowering *lowering, const char *node) {
        return lower_host_fact(lowering, node, "distributions") &&
               !lower_host_fact(lowering, node, "artifacts");
}

const char *lower_artifacts_pending(const Lowering *lowering, const char *node, const char *id) {
        const MrTree *sets = lower_host_fact(lowering, node, "artifacts");
        const char *machine = lower_home(lowering, node).machine,
                   *state = mr_tree_get_string(mr_tree_get(sets, id), "state"),
                   *message = mr_tree_get_string(mr_tree_get(sets, id), "message");

        if (is_too_old(lowering, node))
                return mr_arena_strf(lowering->arena,
                                     "a newer millrace-hostd on %s, because this one cannot fetch "
                                     "artifacts; upgrade millrace there",
                                     machine ? machine : "this host");
        if (!sets || mr_streq(state, "ready"))
                return NULL;
        return mr_arena_strf(lowering->arena, "the set of artifacts %s, which %s%s%s",
                             name_on_machine(lowering->arena, id, machine),
                             mr_streq(state, "failed") ? "failed" : "is not fetched yet",
                             mr_is_empty(message) ? "" : ": ", message ? message : "");
}

int lower_artifacts(Lowering *lowering, const MrFile *file, MrError *err) {
        Home home = lower_home(lowering, file->node);
        const char *id = lower_artifacts_id(lowering, file->node), *text;

        if (!id)
                return mr_fail(err, MR_BUG, NULL, "the artifacts of %s are not JSON", file->node);
        int r = lower_text(lowering, file->node, file->content, &text, NULL, NULL, err);
        if (r < 0 || home.waits || is_too_old(lowering, file->node))
                return r < 0 ? r : 0;
        MrManifest manifest = artifacts_manifest(id);
        manifest.name = name_on_machine(lowering->arena, id, home.machine);
        manifest.machine = home.machine;
        manifest.is_secret = true;
        manifest.payload = text;
        mr_manifests_add(lowering->out, manifest);
        return 0;
}
