#include "free-later.h"

static void destroy(void *tree) {
        mr_tree_free(tree);
}

/* The loop has the only reference to the source. */
static int on_turn(sd_event_source *source, void *tree _unused_) {
        return sd_event_source_set_floating(source, false);
}

MrTree *tree_free_later(sd_event *event, MrTree *take_tree) {
        _cleanup_(sd_event_source_unrefp) sd_event_source *source = NULL;

        /* A loop that has ended takes no source, and runs no pass. */
        if (!take_tree || sd_event_add_defer(event, &source, on_turn, take_tree) < 0)
                return mr_tree_free(take_tree);
        (void) sd_event_source_set_destroy_callback(source, destroy);
        (void) sd_event_source_set_floating(source, true);
        return NULL;
}
