/* After thousands of new topics, a broker's copy of the metadata can lag for longer than a change
 * waits. The client then remembers what each entity was before: {KIND: {NAME: [deadline, body]}}. A
 * describe reports an entity that still looks like that as unreadable, never as missing or undone.
 */

#include "base/clock.h"
#include "kafka/entities/private.h"

/* After this time the old state is believed: another client may really have restored it. */
#define LAG_MAX_USEC (300 * INT64_C(1000000))
#define FRESH_USEC (5 * INT64_C(1000000))

static MrTree *unseen_of(const KafkaEntities *operation) {
        return mr_tree_need_map(kafka_client_unseen(operation->job.client), operation->kind->name);
}

MrTree *entities_behind(void) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "error", "the broker has not caught up with a recent change yet");
        mr_tree_set_bool(body, MR_ENTITY_BEHIND, true);
        return body;
}

void entities_set_behind(KafkaEntities *operation, const char *name) {
        mr_tree_set(operation->found, name, entities_behind());
}

void entities_note_unseen(KafkaEntities *operation, bool is_unseen) {
        MrTree *unseen = unseen_of(operation);

        for (size_t i = 0; i < operation->n_changes; i++) {
                const EntityChange *change = &operation->changes[i];
                if (!mr_streq(change->kind, operation->kind->name) || change->error.message ||
                    operation->kind->is_visible(change, change->found))
                        continue;
                mr_tree_remove(unseen, change->name);
                if (!is_unseen)
                        continue;
                MrTree *entry = mr_tree_need_list(unseen, change->name);
                mr_tree_append(entry, mr_tree_new_int((int64_t) now_usec() + LAG_MAX_USEC));
                mr_tree_append(entry, mr_tree_copy(change->found));
        }
}

size_t entities_count_fresh(const KafkaEntities *operation) {
        const MrTree *unseen = unseen_of(operation);
        int64_t since = (int64_t) now_usec() + LAG_MAX_USEC - FRESH_USEC;
        size_t n = 0;

        MR_TREE_EACH (entry, unseen)
                n += mr_tree_int(mr_tree_at(entry, 0), 0) > since;
        return n;
}

void entities_hide_stale(KafkaEntities *operation) {
        MrTree *unseen = unseen_of(operation);
        int64_t now = (int64_t) now_usec();

        for (size_t i = mr_tree_size(unseen); i-- > 0;) {
                const char *name = mr_tree_key(unseen, i);
                const MrTree *entry = mr_tree_at(unseen, i),
                             *seen = mr_tree_get(operation->found, name);
                bool is_expired = now > mr_tree_int(mr_tree_at(entry, 0), 0);
                if (!is_expired &&
                    (!entities_is_asked(operation, name) || mr_tree_get(seen, "error")))
                        continue;
                bool is_confirmed = !seen && operation->names && operation->kind->confirms_absence;
                if (!is_expired && !is_confirmed && mr_tree_equal(seen, mr_tree_at(entry, 1)))
                        entities_set_behind(operation, name);
                else
                        mr_tree_remove_at(unseen, i);
        }
}
