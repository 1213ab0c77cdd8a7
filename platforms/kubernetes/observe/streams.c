/* The ImageStreams of OpenShift as facts; see lower/streams.c. */

#include "kubernetes/lower/build.h"
#include "observe.h"
#include "state.h"

/* With the reference policy Local, nodes pull an imported image through the cluster's registry. */
static const char *image_of(MrArena *arena, const MrTree *stream, const MrTree *history) {
        const MrTree *latest = mr_tree_at(mr_tree_get(history, "items"), 0),
                     *asked = mr_tree_element(mr_tree_find(stream, "spec.tags", false), "name",
                                              mr_tree_get_string(history, "tag"));
        const char *digest = mr_tree_get_string(latest, "image"),
                   *source = mr_tree_get_string(latest, "dockerImageReference"),
                   *own = mr_tree_get_string(mr_tree_get(stream, "status"),
                                             "dockerImageRepository");

        if (mr_streq(mr_tree_get_string(mr_tree_get(asked, "referencePolicy"), "type"), "Local") &&
            !mr_is_empty(own))
                source = own;
        if (mr_is_empty(digest) || mr_is_empty(source))
                return NULL;
        return mr_arena_strf(arena, "%s@%s", image_repository(arena, source), digest);
}

void state_of_stream(MrTree *state, const MrTree *stream) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *status = mr_tree_get(stream, "status"), *tags = mr_tree_get(status, "tags");

        copy_field(state, "local", mr_tree_find(stream, "spec.lookupPolicy", false), "local");
        copy_field(state, "repository", status, "dockerImageRepository");
        for (size_t i = 0; i < mr_tree_size(tags); i++) {
                const char *tag = mr_tree_get_string(mr_tree_at(tags, i), "tag");
                if (tag)
                        mr_tree_set_string(mr_tree_need_map(state, "tags"), tag,
                                           image_of(arena, stream, mr_tree_at(tags, i)));
        }
}

void observe_stream(Seen *seen, const char *ns, const char *name, const Object *object) {
        MrTree *streams = mr_tree_get(seen->out->host, KUBE_KEY(streams));

        if (object)
                mr_tree_set(streams, seen_key(seen, ns, name), mr_tree_share(object->state));
        else
                mr_tree_remove(streams, seen_key(seen, ns, name));
}
