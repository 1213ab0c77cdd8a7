#include "ids.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "listener.h"
#include "plugins/kafka/spec/listener-lists.h"

/* Their values are names of listeners. */
#define NAMING_OPTIONS "early.start.listeners|remote.log.metadata.manager.listener.name"

/* "PLAIN-9092" → "plain" */
static const char *name_of(MrArena *arena, const char *id) {
        char *name = mr_arena_strndup(arena, id, strcspn(id, "-"));

        for (char *c = name; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return name;
}

MrList listeners_running(const KafkaCluster *cluster, const InForce *one) {
        MrArena *arena = cluster->arena;
        MrStrings items = inherited_split(arena,
                                          in_force_get(one, "listener.security.protocol.map")),
                  inherited = cluster->spec->inherited ? inherited_names(arena, &cluster->inherited)
                                                       : (MrStrings){};
        RunningListener *all = mr_arena_new_array(arena, RunningListener, items.n + 1);
        size_t n = 0;

        for (size_t i = 0; one->is_broker && i < items.n; i++) {
                const char *colon = strchr(items.items[i], ':');
                if (!colon)
                        continue;
                const char *id = mr_arena_strndup(arena, items.items[i],
                                                  (size_t) (colon - items.items[i])),
                           *origin = in_force_listener_origin(one->settings, id),
                           *dash = strrchr(origin, '-');
                int64_t port;
                if (dash && mr_parse_int(dash + 1, &port) >= 0 && !mr_strings_has(&inherited, id) &&
                    !mr_streq(id, LISTENER_REPLICATION) && !mr_streq(id, LISTENER_CONTROL))
                        all[n++] = (RunningListener){id, colon + 1, name_of(arena, origin), port};
        }
        return (MrList){.items = all, .n = n};
}

static const char *new_id(const KafkaCluster *cluster, Listener listener) {
        listener.kept = NULL;
        return listener_id(cluster->arena, &listener);
}

/* Clients know a port, so that counts before the name. */
typedef enum Likeness { SAME_NAME_AND_PORT, SAME_PORT, SAME_ID, SAME_NAME, N_LIKENESSES } Likeness;

static bool is_like(const KafkaCluster *cluster, const RunningListener *running,
                    const Listener *listener, Likeness likeness) {
        bool has_name = mr_streq(running->name, listener->name),
             has_port = running->port == listener->port;

        if (likeness == SAME_ID)
                return mr_streq(running->id, new_id(cluster, *listener));
        if (likeness == SAME_NAME_AND_PORT)
                return has_name && has_port;
        /* With another protocol, the listener has other clients. */
        return (likeness == SAME_PORT ? has_port : has_name) &&
               mr_streq(running->protocol, listener_protocol(listener));
}

/* Returns the name of such a running listener, and adds it to `taken`. NULL if none is left. */
static const char *take_id(const KafkaCluster *cluster, const Listener *listener, Likeness likeness,
                           MrStrings *taken) {
        IN_FORCE_EACH (one, cluster->facts, cluster->resource) {
                MrList list = listeners_running(cluster, &one);
                const RunningListener *running = list.items;
                for (size_t i = 0; i < list.n; i++)
                        if (is_like(cluster, &running[i], listener, likeness) &&
                            !mr_strings_has(taken, running[i].id)) {
                                mr_strings_add(cluster->arena, taken, running[i].id);
                                return running[i].id;
                        }
        }
        return NULL;
}

/* Returns whether the listener has a name that differs from NAME-PORT. A new listener needs one if
 * another listener has kept that name. */
static bool settle(const KafkaCluster *cluster, Listener *listener, const MrStrings *taken) {
        const char *id = new_id(cluster, *listener);

        if (mr_streq(listener->kept, id))
                listener->kept = NULL;
        else if (!listener->kept)
                for (int n = 2; mr_strings_has(taken, listener->kept ?: id); n++)
                        listener->kept = mr_arena_strf(cluster->arena, "%s-%d", id, n);
        return listener->kept;
}

/* Returns `names` itself if no listener in it has a kept name, because another text would restart
 * the nodes. `kept` maps NAME-PORT to that name. */
static const char *with_kept_ids(MrArena *arena, const MrPairs *kept, const char *names) {
        MrStrings items = inherited_split(arena, names);
        const char *list = NULL;
        bool has_id = false;

        for (size_t i = 0; i < items.n; i++) {
                const char *id = NULL;
                for (size_t k = 0; k < kept->n; k++)
                        if (strcasecmp(items.items[i], kept->items[k].key) == 0)
                                id = kept->items[k].value;
                list = list_append(arena, list, id ?: items.items[i]);
                has_id = has_id || id;
        }
        return has_id ? list : names;
}

/* NULL if the key does not call such a listener NAME-PORT. */
static const char *with_kept_prefix(MrArena *arena, const MrPairs *kept, const char *key) {
        for (size_t i = 0; i < kept->n; i++) {
                const char *prefix = listener_key(arena, kept->items[i].key, "");
                if (mr_starts_with(key, prefix))
                        return listener_key(arena, kept->items[i].value, key + strlen(prefix));
        }
        return NULL;
}

/* Options may call a listener NAME-PORT, which Kafka would ignore in a key and refuse in a value.
 * Such a key wins over the same key with the kept name. */
static MrPairs translated(MrArena *arena, const MrPairs *kept, MrPairs config) {
        MrPairs result = {};

        for (size_t i = 0; i < config.n; i++) {
                const char *key = config.items[i].key, *value = config.items[i].value,
                           *other = with_kept_prefix(arena, kept, key);
                if (mr_matches(key, NAMING_OPTIONS))
                        value = with_kept_ids(arena, kept, value);
                if (other || !mr_pairs_get(&result, key))
                        mr_pairs_set(arena, &result, other ?: key, value);
        }
        return result;
}

void listeners_keep_ids(KafkaCluster *cluster) {
        const MrList *list = &cluster->spec->kafka->listeners;
        Listener *listeners = mr_arena_new_array(cluster->arena, Listener, list->n + 1);
        MrStrings taken = {};
        MrPairs kept = {};

        for (size_t i = 0; i < list->n; i++)
                listeners[i] = ((const Listener *) list->items)[i];
        for (Likeness likeness = 0; likeness < N_LIKENESSES; likeness++)
                for (size_t i = 0; i < list->n; i++)
                        if (!listeners[i].kept && !listeners[i].inherited)
                                listeners[i].kept =
                                        take_id(cluster, &listeners[i], likeness, &taken);
        for (size_t i = 0; i < list->n; i++)
                if (settle(cluster, &listeners[i], &taken))
                        mr_pairs_set(cluster->arena, &kept, new_id(cluster, listeners[i]),
                                     listeners[i].kept);
        if (kept.n == 0)
                return;
        KafkaServer *server = kafka_edit_server(cluster);
        server->listeners.items = listeners;
        server->config = translated(cluster->arena, &kept, server->config);
}

void listeners_record_ids(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *settings) {
        const MrList *list = &cluster->spec->kafka->listeners;
        const Listener *listeners = list->items;

        for (size_t i = 0; node->is_broker && i < list->n; i++)
                if (listeners[i].kept)
                        mr_pairs_set(cluster->arena, settings,
                                     mr_arena_strf(cluster->arena, IN_FORCE_KEPT "%s",
                                                   new_id(cluster, listeners[i])),
                                     listeners[i].kept);
}
