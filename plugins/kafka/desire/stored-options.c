/* Kafka keeps the dynamic options of topics and brokers, also those that no resource names. A
 * broker does not start while a topic has a value that its release refuses (KAFKA-19080). Kafka 4.0
 * refuses each change of a topic that has a removed option (KAFKA-19851). So an upgrade reads them
 * first, and waits while the table of the new release has no place for one.
 *
 * A KafkaTopic deletes its own removed options if they have no effect; see topic/check.c. */

#include "desire.h"

#include <inttypes.h>

#include "internal/tenant-notes.h"
#include "node-version.h"
#include "plugins/common/version-choice.h"
#include "plugins/kafka/cluster/entity.h"
#include "plugins/kafka/config/inherited.h"
#include "plugins/kafka/config/option-check.h"
#include "plugins/kafka/health/probe.h"
#include "plugins/kafka/options/options.h"
#include "sdk/approval.h"
#include "sdk/stored.h"

#define QUESTION "stored"
#define REASON "UpgradeWaits"
#define NAMED_MAX 20

typedef struct Upgrade {
        const KafkaCluster *cluster;
        const KafkaVersion *from, *to; /* `from` is the oldest of a node; NULL: none is older */
        bool has_begun;                /* a node has the files of the new release */
        bool has_running, has_failed;  /* of its brokers */
} Upgrade;

static Upgrade upgrade_of(const KafkaCluster *cluster) {
        Upgrade u = {cluster, .to = cluster->version};

        if (cluster->stays_on)
                u.to = kafka_version_wanted(cluster->arena, cluster->migration.version,
                                            kafka_uses_zookeeper(cluster), cluster->resource,
                                            cluster->facts);
        for (size_t i = 0; i < cluster->n_nodes; i++) {
                const KafkaNode *node = &cluster->nodes[i];
                const MrNodeFact *fact = mr_facts_node(cluster->facts, node->name);
                const char *name = kafka_release_of(cluster->facts, fact);
                if (!name)
                        continue;
                if (kafka_version_compare(name, (u.from ?: u.to)->name) < 0)
                        u.from = kafka_version_named(cluster->arena, name) ?: u.from;
                u.has_begun |= mr_streq(mr_node_applied_version(cluster->facts, node->name) ?: name,
                                        u.to->name);
                u.has_running |= node->is_broker && fact->state == MR_NODE_RUNNING;
                u.has_failed |= node->is_broker && fact->state == MR_NODE_FAILED;
        }
        if (cluster->resource->is_deleted || cluster->is_adopting)
                u.from = NULL;
        return u;
}

/* Why the new release has no place for a value. `next` is the row there, or NULL. */
static const char *fault_of(const Upgrade *u, const Option *next, const char *value) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (!next)
                return "this option was removed";
        return option_check_value(next, value, &err) < 0
                       ? mr_arena_strdup(u->cluster->arena, err.message)
                       : NULL;
}

/* --- topics */

static const MrTree *stored_topics(const Upgrade *u) {
        return mr_tree_get(mr_facts_view(u->cluster->facts, KAFKA_PROBE), QUESTION);
}

/* Whether the old release has this row, and the new one has another or none. */
static bool ends(const Upgrade *u, const Option *row) {
        return topic_option_find(row->key, u->from) == row &&
               topic_option_find(row->key, u->to) != row;
}

static bool concerns_topics(const Upgrade *u) {
        for (size_t i = 0; u->from && topic_option_at(i); i++)
                if (ends(u, topic_option_at(i)))
                        return true;
        return false;
}

/* Returns one text for all topics that have a fault in this option, or NULL. */
static const char *topics_text(const Upgrade *u, const char *key) {
        const MrResource *kafka = u->cluster->resource;
        const Option *next = topic_option_find(key, u->to);
        const MrTree *topics = stored_topics(u);
        _cleanup_buf_ MrBuf names = {};
        MrArena *arena = u->cluster->arena;
        const char *first = NULL;
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(topics); i++) {
                const char *value = mr_tree_get_string(mr_tree_at(topics, i), key),
                           *fault = value ? fault_of(u, next, value) : NULL;
                first = first ?: fault;
                if (fault && n++ < NAMED_MAX)
                        mr_buf_printf(&names, "%s %s",
                                      n == 1 && *mr_tree_key(topics, i) == '-' ? " --" : "",
                                      mr_tree_key(topics, i));
        }
        if (!first)
                return NULL;
        const char *edit = next && next->min > 0
                                   ? mr_arena_strf(arena, "--set %s=%" PRId64, key, next->min)
                                   : mr_arena_strf(arena, "--unset %s", key);
        return mr_arena_strf(
                arena,
                "%zu topic%s %s, and %s; %s, or without one run 'millctl kafka topics alter -c %s "
                "-n %s %s%s'",
                n, n == 1 ? " stores" : "s store", key, first,
                next ? "edit the KafkaTopic"
                     : "a KafkaTopic deletes its own if that has no effect. Otherwise edit it",
                kafka->name, kafka->ns, edit, mr_buf_text(&names));
}

/* --- brokers. `id` is "" for the cluster-wide values. */

/* settings.c gives a broker Kafka's default when an option of its file leaves the spec. */
static bool is_our_default(const Upgrade *u, const char *id, const MrPair *stored) {
        const Option *old = option_find(stored->key, u->from);

        return *id && old && !option_find(stored->key, u->to) &&
               mr_streq(option_canonical(u->cluster->arena, stored->key, stored->value),
                        old->effect.usual) &&
               !inherited_keeps(u->cluster, stored->key);
}

static const char *broker_text(const Upgrade *u, const char *id, const MrPair *stored) {
        const char *key = stored->key, *name = option_of_listener(key),
                   *asked = mr_pairs_get(&u->cluster->spec->kafka->config, key);
        MrArena *arena = u->cluster->arena;

        if (!option_find(name, u->from) || is_our_default(u, id, stored))
                return NULL;
        const char *fault = fault_of(u, option_find(name, u->to), stored->value);
        const bool is_of_spec =
                asked &&
                mr_streq(option_as_reported(arena, key, asked, stored->value), stored->value);
        if (fault && is_of_spec)
                return mr_arena_strf(arena,
                                     "the brokers store %s, and %s; take it out of "
                                     "spec.kafka.config",
                                     key, fault);
        /* In a review, each value is from the old spec, and the new one replaces it first. */
        if (!fault || mr_assumed(u->cluster->facts))
                return NULL;
        return mr_arena_strf(arena,
                             "%s%s stores %s, and %s; run 'kafka-configs.sh --bootstrap-server "
                             "ADDRESS --alter --entity-type brokers %s%s --delete-config %s'",
                             *id ? "broker " : "the cluster", id, key, fault,
                             *id ? "--entity-name " : "--entity-default", id, key);
}

/* Those of millrace that only repeat what the broker's file means. */
static void delete_defaults(const Upgrade *u) {
        const ClusterView *view = u->cluster->raw_view;
        MrArena *arena = u->cluster->arena;

        MR_EACH (scope, view->overrides) {
                const MrPairs options = mr_pairs_of(arena, scope->tree);
                MR_EACH (pair, options)
                        if (is_our_default(u, scope->key, pair) &&
                            !mr_tree_get(view_tree(view->usual, scope->key), pair->key))
                                kafka_add_setting(view,
                                                  (KafkaSetting){mr_arena_strf(arena, "broker/%s",
                                                                               scope->key),
                                                                 mr_arena_strdup(arena, pair->key)},
                                                  u->cluster->parts);
        }
}

/* --- both */

static void note(const Upgrade *u, MrStrings *texts, const char *text) {
        if (text && texts->n < MR_ERRORS_MAX && !mr_strings_has(texts, text))
                mr_strings_add(u->cluster->arena, texts, text);
}

static MrStrings obstacles(const Upgrade *u) {
        MrStrings texts = {};
        const Option *row;

        for (size_t i = 0; (row = topic_option_at(i)); i++)
                if (ends(u, row))
                        note(u, &texts, topics_text(u, row->key));
        MR_EACH (scope, u->cluster->raw_view->overrides) {
                const MrPairs options = mr_pairs_of(u->cluster->arena, scope->tree);
                MR_EACH (pair, options)
                        note(u, &texts, broker_text(u, scope->key, pair));
        }
        return texts;
}

/* What the upgrade waits for while the topics are not read, or NULL. A cluster that has never
 * answered has no topics. If the old release no longer starts, the user can go on unchecked. */
static const char *unread_text(const Upgrade *u) {
        const KafkaCluster *cluster = u->cluster;

        if (!concerns_topics(u) || stored_topics(u) || mr_assumed(cluster->facts))
                return NULL;
        if (!u->has_running &&
            (u->has_begun || !mr_tree_get(mr_resource_status(cluster->resource), "clusterId")))
                return NULL;
        if (u->has_running || !u->has_failed)
                return "the options that the topics store are read first";
        return mr_approval_wait(cluster->parts, cluster->facts,
                                (MrApproval){"UncheckedUpgrade", "spec.kafka.version", u->to->name,
                                             "no broker runs, so the options of the topics cannot "
                                             "be checked, and the new release may not start"});
}

bool stored_options_hold(const KafkaCluster *cluster) {
        const Upgrade u = upgrade_of(cluster);

        return u.from && (obstacles(&u).n > 0 || (!u.has_begun && unread_text(&u)));
}

static void hold_restarts(const Upgrade *u, const char *text, MrWaitEnd ends) {
        for (size_t i = 0; i < u->cluster->n_nodes; i++) {
                const char *node = u->cluster->nodes[i].name;
                const MrNodeFact *fact = mr_facts_node(u->cluster->facts, node);
                if (fact && !mr_streq(fact->version, u->to->name))
                        mr_wait(u->cluster->parts,
                                (MrWait){MR_GATE_STOP, node, REASON, text, ends});
        }
}

static const char *waiting_text(const Upgrade *u, const char *why) {
        return mr_arena_strf(u->cluster->arena, "the change to Kafka %s waits: %s", u->to->name,
                             why);
}

/* It counts as progress, and holds the restarts, so that a commit takes only one roll. */
static void wait_briefly(const Upgrade *u, const char *why) {
        MrNotes *notes = mr_parts_notes(u->cluster->parts);

        notes->progress = notes->progress ?: waiting_text(u, why);
        hold_restarts(u, waiting_text(u, why), MR_ENDS_BY_ITSELF);
}

static void wait_and_warn(const Upgrade *u, const char *why) {
        mr_wait(u->cluster->parts, (MrWait){MR_GATE_SPEC, NULL, REASON, waiting_text(u, why)});
        if (!u->cluster->stays_on)
                hold_restarts(u, waiting_text(u, why), MR_ENDS_BY_USER);
}

void stored_options_guard(const KafkaCluster *cluster, MrDesired *out) {
        const Upgrade u = upgrade_of(cluster);

        if (!u.from)
                return;
        const MrStrings texts = obstacles(&u);
        const char *unread = unread_text(&u);
        for (size_t i = 0; i < texts.n; i++)
                wait_and_warn(&u, texts.items[i]);
        if (texts.n > 0 && mr_arrival(cluster->facts).seconds > 0)
                wait_briefly(&u, "the rest of the commit may still correct a stored option");
        if (unread && u.has_running)
                wait_briefly(&u, unread);
        else if (unread)
                wait_and_warn(&u, unread);
        if (!cluster->stays_on && !kafka_forbidden(cluster, MR_CHANGE_SETTINGS))
                delete_defaults(&u);
        kafka_probe(out)->is_waited_for |= texts.n > 0;
        out->procedure.lacks_view |= unread && u.has_running && !cluster->raw_view->error;
        if (!concerns_topics(&u))
                return;
        mr_strings_add(cluster->arena, &kafka_probe(out)->also, QUESTION);
        mr_remark(cluster->facts, MR_DEPENDS,
                  "the upgrade waits if a topic without a resource stores an option that Kafka %s "
                  "refuses",
                  u.to->name);
}
