/* The quotas of a single user. */

#include "kafka/entities/private.h"

#define MATCH_NAME 0
#define MATCH_ANY 2

/* {USER: body}. The default user has a null name, so it gives an empty map. */
static MrTree *reduce_entry(const MrTree *entry) {
        const MrTree *entity = mr_tree_get(entry, "entity");
        const char *name =
                mr_tree_get_string(mr_tree_element(entity, "entity_type", "user"), "entity_name");
        MrTree *reduced = mr_tree_new_map();

        if (name && mr_tree_size(entity) == 1)
                MR_TREE_EACH_IN (value, entry, "values")
                        tree_carry(mr_tree_need_map(reduced, name),
                                   mr_tree_get_string(value, "key"), value, "value");
        return reduced;
}

static void on_described(KafkaJob *job, const KafkaAnswer *answer) {
        KafkaEntities *operation = job->owner;

        if (entities_kind_failed(job, answer->err))
                return;
        MR_TREE_EACH_IN (entry, answer->response, "entries")
                if (entities_is_asked(operation, mr_tree_key(entry, 0)))
                        mr_tree_set(operation->found, mr_tree_key(entry, 0),
                                    mr_tree_share(mr_tree_at(entry, 0)));
}

static void ask(KafkaJob *job, const char *name) {
        static const CodecFilter filter = {.list = "entries", .reduce = reduce_entry};
        MrTree *body = mr_tree_new_map();
        MrTree *component = tree_add_named(body, "components", "entity_type", "user");

        mr_tree_set_int(component, "match_type", name ? MATCH_NAME : MATCH_ANY);
        mr_tree_set_string(component, "match", name);
        mr_tree_set_bool(body, "strict", true);
        kafka_job_ask(
                job,
                (KafkaRequest){KAFKA_DESCRIBE_CLIENT_QUOTAS, KAFKA_ANY, body, .filter = &filter},
                on_described);
}

static void describe(KafkaJob *job) {
        entities_ask_each(job, ask);
}

static int prepare(EntityChange *change, MrError *err) {
        MR_TREE_EACH (value, change->wanted)
                if (mr_tree_real(value, 0) <= 0)
                        return mr_fail(err, MR_INVALID, mr_tree_key(change->wanted, value_at),
                                       "must be a number above 0; leave it out for no limit");
        if (mr_tree_size(change->wanted) > 0)
                change->now = mr_tree_copy(change->wanted);
        return 0;
}

static size_t add_difference(EntityChange *change, MrTree *request) {
        _cleanup_(mr_tree_freep) MrTree *entry = mr_tree_new_map();

        MR_TREE_EACH (value, change->wanted) {
                const char *key = mr_tree_key(change->wanted, value_at);
                if (!mr_tree_equal(value, mr_tree_get(change->found, key)))
                        mr_tree_set(tree_add_named(entry, "ops", "key", key), "value",
                                    mr_tree_copy(value));
        }
        MR_TREE_EACH (value, change->found) {
                const char *key = mr_tree_key(change->found, value_at);
                if (!mr_tree_get(change->wanted, key))
                        mr_tree_set_bool(tree_add_named(entry, "ops", "key", key), "remove", true);
        }
        size_t n = tree_count(entry, "ops");
        mr_tree_set_string(tree_add_named(entry, "entity", "entity_type", "user"), "entity_name",
                           change->name);
        if (n > 0)
                mr_tree_append(mr_tree_need_list(request, "entries"), TAKE(entry));
        return n;
}

static bool is_visible(const EntityChange *change, const MrTree *seen) {
        return mr_tree_equal(change->now, seen);
}

static const EntityWrite difference = {
        .api = KAFKA_ALTER_CLIENT_QUOTAS,
        .entries = "entries",
        .results = "entries",
        .entry_key = "entity[0].entity_name",
        .result_key = "entity[0].entity_name",
        .add = add_difference,
};

static const KafkaStage reading[] = {{describe}, {}};
static const KafkaStage writing[] = {{entities_write, &difference}, {}};

const EntityKind entity_quota = {
        .name = "Quota",
        .describe = reading,
        .prepare = prepare,
        .create = writing,
        .alter = writing,
        .remove = writing,
        .is_visible = is_visible,
};
