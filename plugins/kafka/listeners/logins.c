#include "logins.h"

#include <inttypes.h>

#include "change.h"
#include "ids.h"
#include "internal/closed.h"
#include "listener.h"
#include "plugins/common/secret-settings.h"
#include "plugins/kafka/options/authorizer.h"
#include "sdk/spelling.h"

/* `wanted` has the settings that the same broker gets. */
static bool has_login(const KafkaCluster *cluster, const InForce *one,
                      const RunningListener *running, const Listener *listener,
                      const MrPairs *wanted) {
        static const char *const options[] = {"ssl.client.auth", "sasl.enabled.mechanisms"};
        MrArena *arena = cluster->arena;

        for (size_t i = 0; i < MR_ELEMENTS(options); i++) {
                const char *old = in_force_get(one, listener_key(arena, running->id, options[i])),
                           *key = listener_key(arena, listener_id(arena, listener), options[i]);
                if (!mr_streq(setting_recorded(arena, key, old ?: ""),
                              setting_recorded(arena, key, mr_pairs_get(wanted, key) ?: "")))
                        return false;
        }
        return true;
}

/* Whether the first settings of a broker may allow a request that the second deny. */
static bool allows_more(const MrTree *one, const MrTree *other) {
        if (lacks_authorizer(one) || lacks_authorizer(other))
                return !lacks_authorizer(other);
        _cleanup_(mr_tree_freep)
                MrTree *own = super_users_set(mr_tree_get_string(one, SUPER_USERS_OPTION) ?: ""),
                       *others =
                               super_users_set(mr_tree_get_string(other, SUPER_USERS_OPTION) ?: "");

        for (size_t i = 0; i < mr_tree_size(own); i++)
                if (!mr_tree_get(others, mr_tree_key(own, i)))
                        return true;
        return !mr_streq(mr_tree_get_string(one, AUTHORIZER_OPTION),
                         mr_tree_get_string(other, AUTHORIZER_OPTION)) ||
               (mr_is_word(mr_tree_get_string(one, EVERYONE_OPTION), "true") &&
                !mr_is_word(mr_tree_get_string(other, EVERYONE_OPTION), "true"));
}

/* What the brokers of a listener have yet to get. */
typedef struct Lag {
        bool login, name;
        bool narrows, widens; /* the rights of its clients */
        bool loses_authorizer;
} Lag;

/* The part of the settings that allows_more() reads. */
static MrTree *authorization_in(const MrPairs *settings) {
        static const char *const keys[] = {AUTHORIZER_OPTION, SUPER_USERS_OPTION, EVERYONE_OPTION};
        MrTree *map = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                mr_tree_set_string(map, keys[i], mr_pairs_get(settings, keys[i]));
        return map;
}

/* A policy knows a listener by its port, and a Service by its name. NULL asks for any node. */
static Lag lag_of(const KafkaCluster *cluster, const Listener *listener, const KafkaNode *node,
                  bool by_port) {
        Lag lag = {};

        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                const MrPart *part = mr_parts_find_workload(cluster->parts, one.node->node);
                if (!part || (node && !mr_streq(node->name, one.node->node)))
                        continue;
                const MrPairs *wanted = &part->workload.settings;
                _cleanup_(mr_tree_freep) MrTree *next = authorization_in(wanted);
                MrList list = listeners_running(cluster, &one);
                const RunningListener *running = list.items;
                for (size_t i = 0; i < list.n; i++) {
                        if (by_port ? running[i].port != listener->port
                                    : !mr_streq(running[i].name, listener->name))
                                continue;
                        lag.login |= !has_login(cluster, &one, &running[i], listener, wanted);
                        lag.name |= !mr_streq(running[i].name, listener->name);
                        lag.narrows |= allows_more(one.settings, next);
                        lag.widens |= allows_more(next, one.settings);
                        lag.loses_authorizer |=
                                lacks_authorizer(next) && !lacks_authorizer(one.settings);
                }
        }
        return lag;
}

/* The peers of the spec with more rights gain nothing on any broker, and they include each client
 * that both specs serve. If each spec has a right of its own, the old peers stay, so a super user
 * that is being removed reaches no broker from a new place. */
const char *logins_strict_port(const KafkaCluster *cluster, const Listener *listener,
                               bool by_port) {
        Lag lag = lag_of(cluster, listener, NULL, by_port);
        const char *side = lag.login     ? ""
                           : lag.narrows ? MR_STRICT_OLD
                           : lag.widens  ? MR_STRICT_NEW
                                         : NULL;

        return side ? mr_arena_strf(cluster->arena, "%" PRId64 "%s", listener->port, side) : NULL;
}

/* A new Service may take over the node port or the host of the old one before the first restart. */
const char *logins_service_ports(const KafkaCluster *cluster, const Listener *listener) {
        const char *strict = listener_is(listener, LISTENER_EXPOSED)
                                     ? logins_strict_port(cluster, listener, false)
                                     : NULL;
        const Lag lag = lag_of(cluster, listener, NULL, true);

        if (!lag.name || lag.login || lag.narrows || !listener_is(listener, LISTENER_OUTSIDE))
                return strict;
        return mr_arena_strf(cluster->arena, "%s%s%" PRId64 MR_STRICT_NUMBER, strict ?: "",
                             strict ? "," : "", listener->port);
}

bool logins_close_service(const KafkaCluster *cluster, const Listener *listener,
                          const KafkaNode *node) {
        const MrTree *before = listener_record(cluster, listener);
        const char *type = mr_tree_get_string(before, "type") ?: "";
        bool is_outside = listener_is(listener, LISTENER_OUTSIDE),
             was_outside = listener_type_has(type, LISTENER_OUTSIDE),
             moves = !mr_streq(type, listener_types[listener->type].name);

        if (!before || !(is_outside || (was_outside && !node)))
                return false;
        Lag lag = lag_of(cluster, listener, node, false);
        if (lag.login)
                /* With the recorded authentication, brokers run an edit that was taken back, and
                 * its type is not known. */
                return moves || listener_changes_reach(cluster, listener) ||
                       (node &&
                        mr_streq(mr_tree_get_string(before, "authentication.type") ?: "none",
                                 listener_login(listener)));
        if (moves)
                return (lag.narrows && is_outside) ||
                       (lag.loses_authorizer && was_outside && !node);
        /* A Service keeps its old reach by itself, but a route in front of it does not. */
        return lag.narrows && !listener_type_has(type, LISTENER_EXPOSED) &&
               listener_changes_reach(cluster, listener);
}
