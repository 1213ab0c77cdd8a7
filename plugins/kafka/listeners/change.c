#include "change.h"

#include <inttypes.h>
#include <string.h>

#include "listener.h"
#include "plugins/common/secret-settings.h"
#include "plugins/kafka/options/authorizer.h"
#include "sdk/annotation.h"
#include "sdk/loss.h"
#include "sdk/stored.h"

#define LISTENERS "listeners"
#define LOGIN "authentication.type"
#define PEERS "networkPolicyPeers"
#define BROKERS "configuration.brokers"

typedef struct Fields {
        const KafkaCluster *cluster;
        MrPairs before, now;
} Fields;

/* A digest is too short to confirm the guess of a password. */
static const char *text_of(MrArena *arena, const EffectRow *row, const MrTree *value) {
        _cleanup_buf_ MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        if (!row->hides_values && mr_tree_string(value))
                return mr_tree_string(value);
        if (mr_streq(row->effect.usual, EFFECT_ANY) && mr_tree_type(value) == MR_TREE_LIST) {
                for (size_t i = 0; i < mr_tree_size(value); i++)
                        mr_buf_printf(&text, "%s%s", i > 0 ? "," : "",
                                      text_of(arena, row, mr_tree_at(value, i)));
                return text.size > 0 ? mr_arena_strdup(arena, mr_buf_text(&text)) : EFFECT_ANY;
        }
        for (size_t i = 0; !row->hides_values && i < mr_tree_size(value); i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? "," : "",
                              mr_tree_string(mr_tree_at(value, i)) ?: "");
        if (text.size == 0)
                mr_json_write(value, 0, &text);
        if (!row->hides_values)
                return mr_arena_strdup(arena, mr_buf_text(&text));
        mr_digest(mr_buf_text(&text), text.size, digest);
        return mr_arena_strf(arena, "#%.4s", digest);
}

static bool broker_exists(const KafkaCluster *cluster, int64_t id) {
        const KafkaNode *node = kafka_node_of_id(cluster, id);

        return node && mr_facts_node(cluster->facts, node->name);
}

/* A new broker has no clients, so its fields count as unchanged. */
static void collect(Fields *fields, const char *prefix, const MrTree *map, bool is_new) {
        MrArena *arena = fields->cluster->arena;

        for (size_t i = 0; mr_tree_type(map) == MR_TREE_MAP && i < mr_tree_size(map); i++) {
                const char *path = mr_arena_strf(arena, "%s%s", prefix, mr_tree_key(map, i));
                const EffectRow *row = effect_row(listener_effects, path);
                const MrTree *value = mr_tree_at(map, i);
                for (size_t k = 0; mr_streq(path, BROKERS) && k < mr_tree_size(value); k++) {
                        int64_t id = mr_tree_get_int(mr_tree_at(value, k), "broker", 0);
                        collect(fields, mr_arena_strf(arena, BROKERS ".%" PRId64 ".", id),
                                mr_tree_at(value, k), !broker_exists(fields->cluster, id));
                }
                if (!row)
                        collect(fields, mr_arena_strf(arena, "%s.", path), value, is_new);
                if (!row || row->effect.kind == EFFECT_NONE || mr_tree_type(value) == MR_TREE_NULL)
                        continue;
                const char *text =
                        mr_parts_literal(fields->cluster->parts, text_of(arena, row, value));
                mr_pairs_set(arena, &fields->now, path, text);
                if (is_new)
                        mr_pairs_set(arena, &fields->before, path, text);
        }
}

/* Whether the nodes have yet to get the listeners of the spec, or to gain or lose an authorizer. */
static bool is_pending(const KafkaCluster *cluster) {
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const MrPart *part = mr_parts_find_workload(cluster->parts, cluster->nodes[i].name);
                const MrTree *told = kafka_node_settings(cluster, cluster->nodes[i].name);
                if (part && cluster->nodes[i].is_broker && mr_tree_size(told) > 0 &&
                    lacks_authorizer(told) !=
                            mr_is_empty(mr_pairs_get(&part->workload.settings, AUTHORIZER_OPTION)))
                        return true;
                for (size_t k = 0; told && part && k < part->workload.settings.n; k++) {
                        MrPair pair = part->workload.settings.items[k];
                        if (mr_starts_with(pair.key, "listener.") && !strstr(pair.value, "@{") &&
                            !mr_streq(setting_recorded(cluster->arena, pair.key, pair.value),
                                      setting_recorded(cluster->arena, pair.key,
                                                       mr_tree_get_string(told, pair.key))))
                                return true;
                }
                for (size_t k = 0; part && k < mr_tree_size(told); k++)
                        if (mr_ends_with(mr_tree_key(told, k), ".ssl.client.auth") &&
                            !mr_pairs_get(&part->workload.settings, mr_tree_key(told, k)))
                                return true;
        }
        return mr_effects(cluster->parts).keeps_nodes_down ||
               mr_streq(mr_pairs_get(&cluster->resource->annotations, MR_PAUSE_ANNOTATION), "true");
}

/* The core expands references in a status. */
static MrPairs recorded(const KafkaCluster *cluster, const MrTree *listener) {
        MrPairs pairs = mr_pairs_of(cluster->arena, listener);

        for (size_t i = 0; i < pairs.n; i++)
                pairs.items[i].value = mr_parts_literal(cluster->parts, pairs.items[i].value ?: "");
        return pairs;
}

/* Whether the recorded listener admits all clients of the new one. Those with a password or a
 * certificate are the same on each listener. */
static bool admits(const MrTree *other, const MrPairs *fields, const char *login) {
        const char *own = mr_tree_get_string(other, LOGIN),
                   *peers = mr_tree_get_string(other, PEERS) ?: EFFECT_ANY;

        return (!own || (mr_streq(own, login) && mr_matches(own, "tls|scram-sha-512"))) &&
               effect_of(&effect_row(listener_openings, PEERS)->effect, peers,
                         mr_pairs_get(fields, PEERS)) == EFFECT_NONE;
}

static void state_new(const Fields *fields, const Listener *listener, const MrTree *others) {
        const char *type = mr_pairs_get(&fields->now, "type"),
                   *login = listener_is_anonymous(listener) ? NULL
                                                            : mr_pairs_get(&fields->now, LOGIN);
        bool is_outside =
                effect_of(&effect_row(listener_openings, "type")->effect, NULL, type) > EFFECT_NONE;

        for (size_t i = 0; !is_outside && i < mr_tree_size(others); i++)
                if (admits(mr_tree_at(others, i), &fields->now, login))
                        return;
        mr_parts_caution(
                fields->cluster->parts,
                mr_arena_strf(fields->cluster->arena,
                              "listener %s is new, of type %s: more clients may get in%s, %s%s",
                              listener->name, type, is_outside ? " from outside" : "",
                              login ? "if they log in with " : "without authentication",
                              login ?: ""));
}

static void state_edit(const Fields *fields, const Listener *listener) {
        const KafkaCluster *cluster = fields->cluster;
        const char *where = mr_arena_strf(cluster->arena, "in listener %s, ", listener->name),
                   *login = mr_pairs_get(&fields->before, LOGIN);

        /* A custom authentication may ask for nothing. */
        if (listener_is_anonymous(listener) && !mr_streq(login, "custom"))
                effect_state(cluster->parts, &effect_row(listener_openings, LOGIN)->effect,
                             mr_arena_strf(cluster->arena, "%s" LOGIN, where), login, NULL);
        effects_compare(cluster->parts, listener_openings, where, &fields->before, &fields->now);
        effects_compare(cluster->parts, listener_effects, where, &fields->before, &fields->now);
}

const MrTree *listener_record(const KafkaCluster *cluster, const Listener *listener) {
        const MrTree *status = mr_resource_status(cluster->resource);

        return mr_tree_get(mr_tree_get(mr_tree_get(status, EFFECT_RECORD), LISTENERS),
                           listener->name);
}

static Fields fields_of(const KafkaCluster *cluster, const Listener *listener,
                        const MrTree *written) {
        Fields fields = {cluster, recorded(cluster, listener_record(cluster, listener))};

        collect(&fields, "", written, false);
        /* Its first peer then lets clients in, and locks none out. */
        if (listener->peers.n == 0 && listener_is_guarded(cluster, listener))
                mr_pairs_set(cluster->arena, &fields.now, PEERS, "");
        if (listener_type_has(mr_pairs_get(&fields.now, "type"), LISTENER_BALANCED))
                collect(&fields, "template.",
                        mr_tree_find(cluster->resource->tree, "spec.kafka.template", false), false);
        return fields;
}

static bool has_other_reach(const MrPairs *fields, const MrPairs *others) {
        for (size_t i = 0; i < fields->n; i++) {
                MrPair field = fields->items[i];
                if ((mr_starts_with(field.key, "configuration.") ||
                     mr_starts_with(field.key, "template.")) &&
                    effect_row(listener_openings, field.key) &&
                    !mr_streq(field.value, mr_pairs_get(others, field.key)))
                        return true;
        }
        return false;
}

bool listener_changes_reach(const KafkaCluster *cluster, const Listener *listener) {
        const MrTree *list = mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false);
        Fields fields = fields_of(cluster, listener, mr_tree_element(list, "name", listener->name));

        return has_other_reach(&fields.before, &fields.now) ||
               has_other_reach(&fields.now, &fields.before);
}

void listeners_state_changes(const KafkaCluster *cluster, MrDesired *out) {
        const MrTree *status = mr_resource_status(cluster->resource),
                     *old = mr_tree_get(mr_tree_get(status, EFFECT_RECORD), LISTENERS),
                     *list = mr_tree_find(cluster->resource->tree, "spec.kafka.listeners", false);
        const MrList *listeners = &cluster->spec->kafka->listeners;

        if (!status)
                return;
        MrTree *record = mr_tree_need_map(mr_tree_need_map(out->status, EFFECT_RECORD), LISTENERS);
        bool keeps_record = old && is_pending(cluster);
        for (size_t i = 0; i < listeners->n; i++) {
                const Listener *listener = (const Listener *) listeners->items + i;
                const char *name = mr_tree_get_string(mr_tree_at(list, i), "name");
                if (!name)
                        continue;
                Fields fields = fields_of(cluster, listener, mr_tree_at(list, i));
                if (mr_tree_get(old, name))
                        state_edit(&fields, listener);
                else if (old && !cluster->resource->is_deleted)
                        state_new(&fields, listener, old);
                if (!keeps_record)
                        mr_tree_set(record, name, mr_pairs_tree(&fields.now));
        }
        for (size_t i = 0; i < mr_tree_size(old) && mr_tree_key(old, i); i++) {
                const char *name = mr_tree_key(old, i);
                MrPairs fields = recorded(cluster, mr_tree_at(old, i));
                if (!mr_tree_element(list, "name", name))
                        mr_parts_caution(out->parts,
                                         mr_arena_strf(cluster->arena,
                                                       "listener %s is removed: its clients may be "
                                                       "locked out",
                                                       name));
                if (keeps_record)
                        mr_tree_set(record, name, mr_pairs_tree(&fields));
        }
}
