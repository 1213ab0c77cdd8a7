/* The daemon's state goes back in time. The table at the end lists the steps. */

#include <string.h>

#include "sim/world/messages/private.h"
#include "slips.h"
#include "store/private.h"

struct SlipState {
        Store *store;
        MrTree *objects; /* of Kubernetes; NULL on hosts */
};

void slip_copy_store(const Store *from, Store *to) {
        sqlite3_backup *backup = sqlite3_backup_init(to->db, "main", from->db, "main");

        if (sqlite3_backup_step(backup, -1) != SQLITE_DONE ||
            sqlite3_backup_finish(backup) != SQLITE_OK)
                abort();
}

SlipState *slip_state_free(SlipState *state) {
        if (state) {
                store_free(state->store);
                mr_tree_free(state->objects);
        }
        free(state);
        return NULL;
}

void slip_state_take(const Sim *sim, SlipState **state) {
        slip_state_free(*state);
        *state = mr_new(SlipState, 1);
        if (store_open(STORE_IN_MEMORY, &(*state)->store, NULL) < 0)
                abort();
        slip_copy_store(sim->store, (*state)->store);
        (*state)->objects = sim->kafka->kubernetes ? sim_kubernetes_snapshot(sim) : NULL;
}

/* Nothing tells the daemon. The user's wishes stay as they are. */
void slip_state_put_back(Sim *sim, const SlipState *state) {
        SimKafka *kafka = sim->kafka;

        model_fault(kafka, "the state goes back");
        slip_copy_store(state->store, sim->store);
        if (state->objects)
                sim_kubernetes_restore(sim, state->objects);
        kafka->has_old_documents = true;
        kafka->status = mr_tree_free(kafka->status);
}

static void snapshot(Slip *slip, const char *first _unused_, char *rest _unused_) {
        slip_state_take(slip->sim, &slip->snapshot);
}

static void go_back(Slip *slip, const char *first _unused_, char *rest _unused_) {
        if (!slip->snapshot)
                return sim_violated(slip->sim, "the slip goes back, and has no snapshot");
        sim_stop(slip->sim);
        slip_state_put_back(slip->sim, slip->snapshot);
        sim_start(slip->sim);
}

static void forget(Slip *slip, const char *resource, char *field) {
        _cleanup_free_ char *kind = mr_strndup(resource, strcspn(resource, "/"));
        const char *name = resource + strlen(kind) + 1;
        Sim *sim = slip->sim;

        sim_stop(sim);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, kind, name);
        if (!field)
                status = mr_tree_free(status) ?: mr_tree_new_map();
        else
                mr_tree_remove(status, field);
        if (status && store_update_status(sim->store, kind, "default", name, status, 0, NULL) < 0)
                abort();
        sim->kafka->status = mr_tree_free(sim->kafka->status);
        sim_start(sim);
}

static void refuse_limits(Sim *sim, const MrTree *options) {
        MR_TREE_EACH (value, options) {
                const char *key = mr_tree_key(options, value_at);
                if (*(mr_tree_string(value) ?: "") &&
                    (strstr(key, "throttled") || strstr(key, "cordoned") ||
                     (mr_streq(key, "min.insync.replicas") &&
                      mr_streq(mr_tree_string(value), "1"))))
                        sim_violated(sim, "Progress: %s stays at %s", key, mr_tree_string(value));
        }
}

static void expect_no_limits(Slip *slip, const char *first _unused_, char *rest _unused_) {
        const SimKafka *kafka = slip->sim->kafka;
        const SimCluster *cluster = kafka->clusters.items[kafka->clusters.n - 1];

        MR_TREE_EACH (options, cluster->configs)
                refuse_limits(slip->sim, options);
        refuse_limits(slip->sim, sim_kafka_partition(slip->sim, "orders", 0)->topic->config);
        if (mr_tree_size(cluster->quotas) > 0)
                sim_violated(slip->sim, "Progress: a default quota stays");
}

static void add_user(Slip *slip, const char *name, char *rest _unused_) {
        _cleanup_free_ char *json = mr_strf(
                "{\"apiVersion\": \"kafka.strimzi.io/v1\", \"kind\": \"KafkaUser\", \"metadata\": "
                "{\"name\": \"%s\", \"labels\": {\"strimzi.io/cluster\": \"c\"}}, \"spec\": "
                "{\"authentication\": {\"type\": \"scram-sha-512\"}}}",
                name);
        _cleanup_(mr_tree_freep) MrTree *document = mr_json_parse(json);

        slip_apply(slip, document);
}

static void new_password(Slip *slip, const char *name, char *rest _unused_) {
        sim_lose_secret(slip->sim, name);
        sim_kick(slip->sim);
}

static void expect_passwords(Slip *slip, const char *name, char *counts) {
        const SimKafka *kafka = slip->sim->kafka;
        const MrTree *user = mr_tree_get(kafka->clusters.items[kafka->clusters.n - 1]->users, name);
        _cleanup_free_ char *has =
                mr_strf("%d %zu", !!mr_tree_get(user, "credential"), tree_count(user, "former"));

        if (!mr_streq(has, counts))
                sim_violated(slip->sim, "Progress: the present and former passwords of %s are %s",
                             name, has);
}

const SlipStep slip_past[] = {
        {"snapshot", snapshot},
        {"go-back", go_back}, /* to the last snapshot, or else to the past of clusters.c */
        {"forget", forget},   /* KIND/NAME [FIELD]: its status loses that field, or all */
        {"expect-no-limits", expect_no_limits}, /* no throttle, cordon, quota or lowered minimum */
        {"add-user", add_user},                 /* NAME */
        {"new-password", new_password},         /* NAME: its Secret is deleted */
        {"expect-passwords", expect_passwords}, /* NAME PRESENT FORMER: how many it has */
        {},
};
