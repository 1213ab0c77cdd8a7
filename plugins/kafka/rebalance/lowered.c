#include "lowered.h"

#include <inttypes.h>

#include "plugins/kafka/config/minimum.h"

MrTree *lowered_offline(const Layout *layout) {
        MrTree *topics = mr_tree_new_map();

        for (size_t i = layout->n; i-- > 0;)
                if (!layout->states[i].has_leader && layout->states[i].in_sync.n == 0)
                        mr_tree_set_int(topics, layout->partitions[i].topic,
                                        layout->partitions[i].index);
        return topics;
}

/* A value from another client stays. */
static bool is_in_force(const Mover *mover, const char *topic, const MrTree *option) {
        const char *seen = mr_tree_get_string(
                mr_tree_get(mover->cluster->view->topic_options, topic), MINIMUM_OPTION);

        return seen && mr_streq(seen, mr_tree_get_string(option, "value")) &&
               !mr_streq(seen, mr_tree_get_string(option, "before"));
}

void lowered_keep(const Mover *mover) {
        MrTree *data = mover->procedure->data;
        const MrTree *topics = mr_tree_find(data, "batch.topics", false);

        for (size_t i = 0; i < mr_tree_size(topics); i++) {
                const MrTree *option = mr_tree_get(mr_tree_at(topics, i), MINIMUM_OPTION);
                if (is_in_force(mover, mr_tree_key(topics, i), option))
                        mr_tree_set(mr_tree_need_map(data, "lowered"), mr_tree_key(topics, i),
                                    mr_tree_copy(option));
        }
}

bool lowered_remain(const Mover *mover) {
        return mr_tree_size(mr_tree_get(mover->procedure->data, "lowered")) > 0;
}

bool lowered_restore(const Mover *mover) {
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);
        MrTree *all = mr_tree_get(mover->procedure->data, "lowered");
        bool is_done = true;

        for (size_t i = mr_tree_type(all) == MR_TREE_MAP ? mr_tree_size(all) : 0; i-- > 0;) {
                const char *topic = mr_tree_key(all, i),
                           *value = mr_tree_get_string(mr_tree_at(all, i), "value");
                if (!is_in_force(mover, topic, mr_tree_at(all, i))) {
                        mr_tree_remove_at(all, i);
                } else if (mr_tree_get(offline, topic)) {
                        mr_parts_block(mover->parts, "EligibleLeaders",
                                       MINIMUM_OPTION
                                       " of %s stays at %s, as a move left it, until "
                                       "%s-%" PRId64 " has a leader",
                                       topic, value, topic, mr_tree_get_int(offline, topic, -1));
                } else {
                        batch_write(mover, mr_arena_strf(mover->cluster->arena, "topic/%s", topic),
                                    MINIMUM_OPTION, value,
                                    mr_tree_get_string(mr_tree_at(all, i), "before"));
                        is_done = false;
                }
        }
        return is_done;
}
