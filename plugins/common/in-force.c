#include "in-force.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#include "sdk/strays.h"
#include "str.h"

static bool take(InForce *one, const MrTree *settings) {
        const char *roles = mr_tree_get_string(settings, "process.roles");

        one->settings = settings;
        one->is_broker = !roles || strstr(roles, "broker");
        return mr_tree_size(settings) > 0;
}

bool in_force_next(const MrFacts *facts, const MrResource *kafka, InForce *one) {
        const MrNodeFact *node = one->node;

        if (node && one->settings != node->applied && take(one, node->applied))
                return true;
        while (kafka && (node = one->node = mr_facts_next_node_of(facts, kafka, &one->cursor)))
                if (mr_streq(node->role, "kafka") &&
                    (take(one, node->settings) || take(one, node->applied)))
                        return true;
        return false;
}

const char *listener_key(MrArena *arena, const char *id, const char *key) {
        char *lower = mr_arena_strdup(arena, id);

        for (char *c = lower; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return mr_arena_strf(arena, "listener.name.%s.%s", lower, key);
}

const char *in_force_listener_origin(const MrTree *settings, const char *id) {
        for (size_t i = mr_tree_place(settings, IN_FORCE_KEPT);
             i < mr_tree_size(settings) && mr_starts_with(mr_tree_key(settings, i), IN_FORCE_KEPT);
             i++)
                if (mr_streq(mr_tree_string(mr_tree_at(settings, i)), id))
                        return mr_tree_key(settings, i) + strlen(IN_FORCE_KEPT);
        return id;
}

const char *in_force_listener_id(MrArena *arena, const MrTree *settings, int64_t port) {
        const char *end = mr_arena_strf(arena, "-%" PRId64, port),
                   *list = mr_tree_get_string(settings, "advertised.listeners");

        for (; list; list = strchr(list, ',')) {
                list += *list == ',';
                const char *id = mr_arena_strndup(arena, list, strcspn(list, ":,"));
                if (mr_ends_with(in_force_listener_origin(settings, id), end))
                        return id;
        }
        return NULL;
}

static const char *listener_option(MrArena *arena, const InForce *broker, const char *id,
                                   const char *option) {
        const char *value = in_force_get(broker, listener_key(arena, id, option));

        return value && !strstr(value, "${") ? value : NULL;
}

static bool wants_certificate(MrArena *arena, const InForce *broker, const char *id) {
        return mr_streq(listener_option(arena, broker, id, "ssl.client.auth"), "required");
}

bool in_force_admits_anonymous(MrArena *arena, const InForce *one) {
        char *rest = mr_arena_strdup(arena, in_force_get(one, "listener.security.protocol.map"));

        for (char *protocol; one->is_broker && (protocol = strsep(&rest, ","));) {
                const char *id = strsep(&protocol, ":");
                if (mr_streq(protocol, "PLAINTEXT") ||
                    (mr_streq(protocol, "SSL") && !wants_certificate(arena, one, id)))
                        return true;
        }
        return false;
}

/* `moved` is the listener's name on the brokers that have its port, or NULL. */
static bool accepts(MrArena *arena, const InForce *broker, const InForceClient *client,
                    const char *moved) {
        const char *map = mr_arena_strf(arena, ",%s,",
                                        in_force_get(broker, "listener.security.protocol.map")
                                                ?: ""),
                   *id = in_force_listener_id(arena, broker->settings, client->port) ?: moved;

        if (!id || !strstr(map, mr_arena_strf(arena, ",%s:%s,", id, client->protocol)))
                return false;
        const char *mechanisms = listener_option(arena, broker, id, "sasl.enabled.mechanisms");
        if (mechanisms && client->mechanism && !strcasestr(mechanisms, client->mechanism))
                return false;
        return client->has_certificate || !wants_certificate(arena, broker, id);
}

/* A broker that is down serves neither listener. It must not keep a client on an old listener that
 * the other brokers have closed. */
const char *in_force_listener_waits(MrArena *arena, const MrFacts *facts, const MrResource *kafka,
                                    InForceClient client) {
        const char *running = NULL, *down = NULL, *moved = NULL;
        bool is_anywhere = false;

        IN_FORCE_EACH (one, facts, client.follows_port ? kafka : NULL)
                if (!client.needs_port ||
                    (one.settings == one.node->settings && one.node->state == MR_NODE_RUNNING))
                        moved = moved ?: in_force_listener_id(arena, one.settings, client.port);
        IN_FORCE_EACH (one, facts, kafka) {
                if (!one.is_broker)
                        continue;
                if (accepts(arena, &one, &client, moved))
                        is_anywhere = true;
                else if (one.node->state == MR_NODE_RUNNING || one.node->state == MR_NODE_STARTING)
                        running = running ?: one.node->node;
                else
                        down = down ?: one.node->node;
        }
        if (!running && (!down || is_anywhere))
                return NULL;
        return mr_arena_strf(arena,
                             "%s of the Kafka %s first restarts with the listener on port %" PRId64,
                             running ?: down, kafka->name, client.port);
}
