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
static bool is_in_force(const Mover *mover, const char *topic, OptionRecord option) {
        const char *seen = mr_tree_get_string(
                mr_tree_get(mover->cluster->view->topic_options, topic), MINIMUM_OPTION);

        return seen && mr_streq(seen, option.value) && !mr_streq(seen, option.before);
}

void lowered_keep(const Mover *mover) {
        MR_EACH (topic, mover->record->batch.topics) {
                OptionRecord option = MR_GET(topic->options, MINIMUM_OPTION);
                if (is_in_force(mover, topic->key, option))
                        *MR_NEED(mover->cluster->arena, mover->record->lowered, topic->key) =
                                (OptionRecord){topic->key, option.value, option.before};
        }
}

bool lowered_remain(const Mover *mover) {
        return mover->record->lowered.n > 0;
}

bool lowered_restore(const Mover *mover) {
        _cleanup_(mr_tree_freep) MrTree *offline = lowered_offline(&mover->layout);
        bool is_done = true;

        for (size_t i = mover->record->lowered.n; i-- > 0;) {
                OptionRecord option = mover->record->lowered.items[i];
                const char *topic = option.key, *value = option.value;
                if (!is_in_force(mover, topic, option)) {
                        MR_DROP(mover->record->lowered, topic);
                } else if (mr_tree_get(offline, topic)) {
                        mr_waitf(mover->parts, (MrWait){MR_GATE_SPEC, .reason = "EligibleLeaders"},
                                 MINIMUM_OPTION " of %s stays at %s, as a move left it, until "
                                                "%s-%" PRId64 " has a leader",
                                 topic, value, topic, mr_tree_get_int(offline, topic, -1));
                } else {
                        batch_write(mover, mr_arena_strf(mover->cluster->arena, "topic/%s", topic),
                                    MINIMUM_OPTION, value, option.before);
                        is_done = false;
                }
        }
        return is_done;
}
