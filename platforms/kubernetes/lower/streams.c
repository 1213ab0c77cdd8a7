/* Images that are tags of ImageStreams. OpenShift's admission resolves such a name each time a set
 * is written, so any write could change the image. We resolve it first, by the same rules. The
 * result is in the fingerprint, so a moved tag is a roll. */

#include <string.h>

#include "build.h"

/* With "*" on a set or its template, all names are looked up in all streams of the project. */
#define RESOLVE_ANNOTATION "alpha.image.policy.openshift.io/resolve-names"

static bool asks_for_all(const MrTags *tags) {
        const MrTree *metadata = mr_tree_get(tags->template, "metadata");

        return mr_streq(
                mr_tree_get_string(mr_tree_get(metadata, "annotations"), RESOLVE_ANNOTATION), "*");
}

static bool resolves_all(const MrWorkload *workload) {
        return asks_for_all(&workload->tags) || asks_for_all(&workload->pod_tags);
}

/* "STREAM" or "STREAM:TAG" if admission would look the image up, or else NULL. */
static const char *tag_of(const Lowering *lowering, const MrWorkload *workload, const char *image) {
        if (!lowering->flavor->has_builds || strchr(image, '@'))
                return NULL;
        if (!resolves_all(workload))
                return strchr(image, '/') ? NULL : image;
        const char *path = strchr(image_qualified(lowering->arena, image), '/') + 1,
                   *slash = strchr(path, '/');
        return slash ? slash + 1 : path;
}

/* NULL if no stream stands for the name. A missing tag resolves to the place where it will be. */
static const char *resolve(const Lowering *lowering, const MrWorkload *workload, const char *name) {
        const char *whole = tag_of(lowering, workload, name);

        if (!whole)
                return NULL;
        int n = (int) strcspn(whole, ":");
        const MrTree *stream =
                mr_tree_get(lowering->kube.streams,
                            mr_arena_strf(lowering->arena, "%s/%.*s", lowering->ns, n, whole));
        if (!mr_tree_get_bool(stream, "local", false) && !resolves_all(workload))
                return NULL;
        const char *tag = whole[n] ? whole + n + 1 : "latest",
                   *image = mr_tree_get_string(mr_tree_get(stream, "tags"), tag),
                   *repository = mr_tree_get_string(stream, "repository");
        return image || mr_is_empty(repository)
                       ? image
                       : mr_arena_strf(lowering->arena, "%s:%s", repository, tag);
}

static bool has_digest(const char *image) {
        return image && strchr(image, '@');
}

/* What the name stood for when the node's set was written, or NULL. */
static const char *resolved_before(const Lowering *lowering, const char *node, const char *name) {
        const char *note = mr_tree_get_string(lower_seen_set(lowering, node), "resolved");

        return note && mr_starts_with(note, name) && note[strlen(name)] == '='
                       ? note + strlen(name) + 1
                       : NULL;
}

const char *stream_awaited(const Lowering *lowering, const MrWorkload *workload) {
        const char *name = container_image(lowering, workload);

        if (!tag_of(lowering, workload, name) || resolve(lowering, workload, name) ||
            resolved_before(lowering, workload->node, name))
                return NULL;
        const char *why = lower_unreadable(lowering, "ImageStream");
        return why ? mr_arena_strf(lowering->arena, "the image %s, because %s", name, why) : NULL;
}

const char *stream_image(Lowering *lowering, const MrWorkload *workload) {
        const char *name = container_image(lowering, workload),
                   *image = resolve(lowering, workload, name),
                   *before = resolved_before(lowering, workload->node, name);

        if (has_digest(image) || !before)
                return image;
        if (lower_unreadable(lowering, "ImageStream"))
                return before;
        lower_warn_once(lowering, "ImageTagMissing",
                        mr_arena_strf(lowering->arena,
                                      "no ImageStream that the daemon can read resolves %s, so "
                                      "existing nodes keep their image; restore the tag, or name "
                                      "another image",
                                      name));
        return before;
}

const char *stream_kept_image(const Lowering *lowering, const MrWorkload *workload,
                              const char *image, const char *by_name) {
        const MrTree *set = lower_seen_set(lowering, workload->node);
        const char *found = mr_tree_get_string(set, "fingerprint"),
                   *before = resolved_before(lowering, workload->node,
                                             container_image(lowering, workload));

        if (!image || !found || strncmp(found, by_name, strcspn(by_name, " ")) != 0)
                return NULL;
        return !before || mr_streq(before, image) ? mr_tree_get_string(set, "image") : NULL;
}

void stream_fill_set(const Lowering *lowering, const MrWorkload *workload, const char *image,
                     const char *kept, MrTree *set) {
        const MrTree *before = mr_tree_find(set, "spec.template.spec.initContainers", false);

        MR_TREE_EACH (container, before) {
                const char *own =
                        resolve(lowering, workload, mr_tree_get_string(container, "image"));
                if (own)
                        mr_tree_set_string(container, "image", own);
        }
        if (image)
                mr_tree_set_string(mr_tree_find(set, "spec.template.spec.containers[0]", false),
                                   "image", kept ? kept : image);
        if (has_digest(image))
                mr_tree_set_string(mr_tree_find(set, "metadata.annotations", false),
                                   RESOLVED_ANNOTATION,
                                   mr_arena_strf(lowering->arena, "%s=%s",
                                                 container_image(lowering, workload), image));
}
