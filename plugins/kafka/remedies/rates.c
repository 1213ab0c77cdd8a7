/* Kafka takes the most specific entry for a client, so each entry that exists is lowered itself. An
 * entry that is added for all other clients must not hide one of those, or a client could get more
 * than before. See quotaMetricTags() in Kafka's ClientQuotaManager. */

#include "rates.h"

#include <inttypes.h>
#include <sys/param.h>

#include "interim.h"
#include "plugins/kafka/certificates/issuers.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/config/slowed.h"

#define EACH_USER "{\"user\":null}"
#define EACH_CLIENT "{\"client-id\":null}"
#define EACH_USER_AND_CLIENT "{\"client-id\":null,\"user\":null}"
/* The record must fit into a status. Further entries keep their values. */
#define ENTRIES_MAX 5000U

static bool is_ours(const MrTree *value) {
        return slowed_is_marked(mr_tree_real(value, 0));
}

static bool has_own_value(const MrTree *seen, const MrTree *own, const char *key) {
        return mr_tree_get(seen, key) &&
               (!is_ours(mr_tree_get(seen, key)) || slowed_number(mr_tree_get(own, key), 0) > 0);
}

bool rates_are_lowered(const KafkaCluster *cluster) {
        const MrTree *seen = cluster->raw_view->producers;

        for (size_t i = 0; i < mr_tree_size(seen); i++)
                if (mr_tree_int(mr_tree_at(seen, i), 0) == SLOW_EXEMPT)
                        return true;
        return false;
}

/* Tiered storage writes its metadata as the brokers' principal, and must go on to free the disk. */
static MrStrings exempt_keys(const KafkaCluster *cluster) {
        MrStrings users = issuers_principals(cluster);

        if (users.n == 0) {
                users = issuers_own_principals(cluster);
                mr_strings_add(cluster->arena, &users,
                               mr_arena_strf(cluster->arena, "CN=%s,O=" CLUSTER_ORGANIZATION,
                                             kafka_group(cluster)));
        }
        for (size_t i = 0; i < users.n; i++)
                users.items[i] = slowed_user_key(cluster->arena, users.items[i]);
        return users;
}

/* A rate for each user and client id slows only the clients that write much. It does not cover an
 * empty client id, which the default user's rate does. */
static void add_defaults(const KafkaCluster *cluster, const MrTree *own, MrStrings *keys) {
        const MrTree *seen = cluster->raw_view->producers;

        for (size_t i = 0; i < mr_tree_size(seen); i++) {
                _cleanup_(mr_tree_freep) MrTree *entity = mr_json_parse(mr_tree_key(seen, i));
                if (!mr_tree_get(entity, "user") && has_own_value(seen, own, mr_tree_key(seen, i)))
                        return mr_strings_add(cluster->arena, keys, EACH_CLIENT);
        }
        if (has_own_value(seen, own, EACH_USER))
                return;
        mr_strings_add(cluster->arena, keys, EACH_USER);
        mr_strings_add(cluster->arena, keys, EACH_USER_AND_CLIENT);
}

/* An entry for a user would hide one for a client id, which may be lower. */
bool rates_may_single_out(const RemedyRun *run) {
        const MrTree *seen = run->cluster->raw_view->producers;

        for (size_t i = 0; i < mr_tree_size(seen); i++) {
                _cleanup_(mr_tree_freep) MrTree *entity = mr_json_parse(mr_tree_key(seen, i));
                if (mr_tree_get(entity, "client-id") && !mr_tree_get_string(entity, "user"))
                        return false;
        }
        return seen;
}

/* A user that the default user's rate holds back more needs no entry. */
static void add_users(const KafkaCluster *cluster, const MrTree *users, int64_t rate,
                      MrStrings *keys) {
        if (mr_tree_real(mr_tree_get(cluster->raw_view->producers, EACH_USER), INFINITY) <=
            (double) rate)
                return;
        for (size_t i = 0; i < mr_tree_size(users); i++)
                mr_strings_add(cluster->arena, keys,
                               slowed_user_key(cluster->arena, mr_tree_key(users, i)));
}

static bool is_slowed(const MrTree *users, const char *key) {
        _cleanup_(mr_tree_freep) MrTree *entity = users ? mr_json_parse(key) : NULL;

        return !users || mr_tree_get(users, mr_tree_get_string(entity, "user") ?: "");
}

static const char *text_of(MrArena *arena, double value) {
        return value > 0 ? mr_arena_strf(arena, "%.0f", value) : NULL;
}

/* Whatever is not marked is a user's latest wish, and so is an entry that has gone. */
static void note_own(const KafkaCluster *cluster, const MrStrings *exempt, const MrTree *users,
                     int64_t rate, MrTree *own) {
        const MrTree *seen = cluster->raw_view->producers;
        MrStrings added = {};

        for (size_t i = mr_tree_size(own); i-- > 0;)
                if (!is_ours(mr_tree_get(seen, mr_tree_key(own, i))))
                        mr_tree_remove_at(own, i);
        for (size_t i = 0; i < exempt->n; i++)
                mr_strings_add(cluster->arena, &added, exempt->items[i]);
        if (users)
                add_users(cluster, users, rate, &added);
        else
                add_defaults(cluster, own, &added);
        for (size_t i = 0; i < added.n; i++)
                if (!has_own_value(seen, own, added.items[i]))
                        mr_tree_set(own, added.items[i], mr_tree_new_null());
        for (size_t i = 0; i < mr_tree_size(seen) && mr_tree_size(own) < ENTRIES_MAX; i++) {
                const MrTree *value = mr_tree_at(seen, i);
                const char *key = mr_tree_key(seen, i);
                if (!is_ours(value) && mr_tree_real(value, 0) > (double) rate &&
                    !mr_strings_has(exempt, key) && is_slowed(users, key))
                        mr_tree_set(own, key,
                                    mr_tree_int(value, -1) < 0
                                            ? mr_tree_new_string(text_of(cluster->arena,
                                                                         mr_tree_real(value, 0)))
                                            : mr_tree_copy(value));
        }
}

/* A value of 0 removes the entry. Returns whether it has that value already. */
static bool set(const KafkaCluster *cluster, const char *key, double value, bool undoes) {
        const char *now = text_of(cluster->arena,
                                  mr_tree_real(mr_tree_get(cluster->raw_view->producers, key), 0));
        const KafkaSetting setting = {"producers/", key, text_of(cluster->arena, value)};

        if (mr_streq(now, setting.value))
                return true;
        MrEntity entity = kafka_setting_entity(setting, now, cluster->parts);
        MrTree *wanted = mr_parts_own(cluster->parts, mr_tree_copy(entity.wanted));
        mr_tree_set_bool(wanted, MR_ENTITY_ENDS_REMEDY, undoes);
        entity.wanted = wanted;
        entity.name = mr_arena_strf(cluster->arena, SLOW_QUOTA "/%s", key);
        entity.reason = mr_arena_strf(
                cluster->arena, "%s → %s, because %s", now ?: "none", setting.value ?: "none",
                undoes ? "producers are no longer slowed" : "producers are slowed for a disk");
        mr_parts_add(cluster->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
        return false;
}

/* An added entry of a user must not give it more than the default user's rate, when the rate rises
 * again. It keeps the mark. */
static double ceiling_of(const RemedyRun *run) {
        const double usual =
                mr_tree_real(mr_tree_get(run->cluster->raw_view->producers, EACH_USER), 0);
        int exponent;

        (void) frexp(usual - SLOW_MARK, &exponent);
        return mr_tree_get(run->saved, "users") && usual > 2 * SLOW_RATE_MIN && exponent <= 50
                       ? (double) ((INT64_C(1) << (exponent - 1)) + SLOW_MARK)
                       : INFINITY;
}

bool rates_lower(RemedyRun *run, int64_t rate) {
        const KafkaCluster *cluster = run->cluster;
        const MrStrings exempt = exempt_keys(cluster);
        MrTree *own = mr_tree_need_map(run->request, "own");
        bool is_done = true;

        if (!cluster->raw_view->producers)
                return false;
        const double ceiling = ceiling_of(run);
        note_own(cluster, &exempt, mr_tree_get(run->saved, "users"), rate + SLOW_MARK, own);
        for (size_t i = 0; i < mr_tree_size(own); i++) {
                const char *key = mr_tree_key(own, i);
                const MrTree *saved = mr_tree_get(mr_tree_get(run->saved, "own"), key);
                const double value =
                        mr_strings_has(&exempt, key)
                                ? (double) SLOW_EXEMPT
                                : MIN(slowed_number(saved, ceiling), (double) (rate + SLOW_MARK));
                is_done &= saved && mr_tree_equal(saved, mr_tree_at(own, i)) &&
                           set(cluster, key, value, false);
        }
        return is_done;
}

/* Without a record the former value is unknown. A KafkaUser or the spec then sets it again. */
bool rates_restore(RemedyRun *run) {
        const MrTree *seen = run->cluster->raw_view->producers,
                     *own = mr_tree_get(run->request, "own");
        bool is_done = seen;

        for (size_t i = 0; i < mr_tree_size(seen); i++) {
                const MrTree *former = mr_tree_get(own, mr_tree_key(seen, i));
                if (is_ours(mr_tree_at(seen, i)) && (former || rates_are_lowered(run->cluster)))
                        is_done &= set(run->cluster, mr_tree_key(seen, i), slowed_number(former, 0),
                                       true);
        }
        return is_done;
}
