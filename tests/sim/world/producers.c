#include "producers.h"

#include "kafka/trees.h"
#include "kafka/view/view.h"

#define RATE "producer_byte_rate"

MrTree *sim_producers(Sim *sim) {
        const char *usual = mr_tree_get_string(mr_tree_get(sim->quotas, ""), RATE);
        const MrTree *users = mr_tree_get(sim->entities, "Quota"),
                     *clients = mr_tree_get(sim->entities, "ClientQuota");
        MrTree *all = clients ? mr_tree_copy(clients) : mr_tree_new_map();

        if (usual)
                mr_tree_set_int(all, "{\"user\":null}", (int64_t) strtod(usual, NULL));
        MR_TREE_EACH (user, users) {
                _cleanup_free_ char *key =
                        mr_strf("{\"user\":\"%s\"}", mr_tree_key(users, user_at));
                if (mr_tree_get(user, RATE))
                        mr_tree_set_int(all, key, mr_tree_get_int(user, RATE, 0));
        }
        return all;
}

void sim_producers_see_bytes(MrTree *view, int broker, int64_t bytes) {
        _cleanup_(mr_tree_freep) MrTree *response = mr_tree_new_map();
        MrTree *dir = tree_add_named(response, "results", "log_dir", "/data"),
               *partition = tree_add(tree_add_named(dir, "topics", "name", "logs"), "partitions");

        mr_tree_set_int(partition, "partition_index", 0);
        mr_tree_set_int(partition, "partition_size", bytes);
        kafka_view_topic_bytes(response, NUMBER_KEY(broker), view);
}

static void alter_user(Sim *sim, const char *user, const char *value) {
        MrTree *users = mr_tree_need_map(sim->entities, "Quota"),
               *quotas = mr_tree_need_map(users, user);

        if (value)
                mr_tree_set(quotas, RATE, mr_tree_new_real(strtod(value, NULL)));
        else
                mr_tree_remove(quotas, RATE);
        if (mr_tree_size(quotas) == 0)
                mr_tree_remove(users, user);
}

void sim_producers_alter(Sim *sim, const char *key, const char *value) {
        _cleanup_(mr_tree_freep) MrTree *entity = mr_json_parse(key);
        const char *user = mr_tree_get_string(entity, "user");

        if (mr_tree_get(entity, "client-id") && value)
                mr_tree_set_int(mr_tree_need_map(sim->entities, "ClientQuota"), key,
                                (int64_t) strtod(value, NULL));
        else if (mr_tree_get(entity, "client-id"))
                mr_tree_remove(mr_tree_need_map(sim->entities, "ClientQuota"), key);
        else if (user)
                alter_user(sim, user, value);
        else
                mr_tree_set(mr_tree_get(sim->quotas, ""), RATE, mr_tree_new_string(value));
}
