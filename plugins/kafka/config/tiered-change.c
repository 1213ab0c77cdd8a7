#include "tiered-change.h"

#include <string.h>

#include "inline-secrets.h"
#include "internal/assumed.h"
#include "internal/kafka-rules.h"
#include "plugins/common/effect.h"
#include "plugins/common/secret-settings.h"
#include "plugins/kafka/cluster/templates.h"
#include "plugins/kafka/quorum/ids.h"
#include "plugins/kafka/spec/listener-lists.h"
#include "properties.h"
#include "sdk/adoption.h"
#include "sdk/loss.h"
#include "sdk/stored.h"
#include "sdk/strays.h"
#include "sdk/verdict.h"
#include "tiered.h"

#define PROVIDERS "config.providers"
#define PARTITIONS "rlmm.config.remote.log.metadata.topic.num.partitions"
#define USED "remoteTopics"

#define LOST "the brokers may not find remote segments that were written with the old value"
#define DOUBT "remote segments are readable only if the plugin still finds them"
#define MANAGER "remote.log.@(storage|metadata).manager."

/* The keys of a plugin are its own, so their last word must tell whether they name a place. */
static const EffectRow rows[] = {
        {MANAGER "@(class.name|impl.prefix)", {EFFECT_HIDES, .what = LOST}},
        {MANAGER "class.path", {EFFECT_CLIENTS, .what = DOUBT}},
        {MANAGER "listener.name|*.remote.log.metadata.topic.replication.factor", {EFFECT_NONE}},
        {"*.remote.log.metadata.topic.num.partitions",
         {EFFECT_HIDES, .what = "a broker starts only if __remote_log_metadata has that many",
          .usual = "50"}},
        {"*cache*|*credential*|*keystore*|*truststore*|*keytab*|*secret*|*password*|*token*|"
         "*[._-]cert*|*[._-]tmp*|*[._-]temp*",
         {EFFECT_CLIENTS, .what = DOUBT},
         .hides_values = true},
        {"*@(bucket|container|account|backend|prefix|path|dir|directory|folder|root)"
         "?([._-])?(name|class)",
         {EFFECT_HIDES, .what = LOST}},
        {"*", {EFFECT_CLIENTS, .what = DOUBT}, .hides_values = true},
        {},
};

/* --- options */

static bool is_true(const char *value) {
        return value && strcasecmp(value, "true") == 0;
}

static bool is_tiered_key(const MrTree *told, const char *key) {
        static const MrPair managers[] = {{"remote.log.storage.manager.", "rsm.config."},
                                          {"remote.log.metadata.manager.", "rlmm.config."}};

        for (size_t i = 0; i < MR_ELEMENTS(managers); i++) {
                _cleanup_free_ char *option = mr_strf("%simpl.prefix", managers[i].key);
                const char *prefix = mr_tree_get_string(told, option);
                if (mr_starts_with(key, managers[i].key) ||
                    mr_starts_with(key, mr_is_empty(prefix) ? managers[i].value : prefix))
                        return true;
        }
        return false;
}

/* A platform has resolved the paths of files, so those cannot be compared. */
static void pick_options(const KafkaCluster *cluster, const MrTree *told, const MrPairs *wanted,
                         MrPairs *from, MrPairs *to) {
        for (size_t i = 0; i < mr_tree_size(told) + wanted->n; i++) {
                const char *key =
                        i < wanted->n ? wanted->items[i].key : mr_tree_key(told, i - wanted->n);
                const char *old = mr_tree_get_string(told, key), *new = mr_pairs_get(wanted, key);
                if (!is_tiered_key(told, key) || (old && new &&strstr(new, "@{file:")))
                        continue;
                old = setting_recorded(cluster->arena, key, old);
                new = setting_recorded(cluster->arena, key, new);
                if (old)
                        mr_pairs_set(cluster->arena, from, key,
                                     mr_parts_literal(cluster->parts, old));
                if (new)
                        mr_pairs_set(cluster->arena, to, key, new);
        }
}

/* See effects_compare(). */
static Hiding compare(const KafkaCluster *cluster, const MrTree *told, const MrPairs *wanted,
                      MrParts *parts) {
        MrPairs from = {}, to = {};

        if (!is_true(mr_pairs_get(wanted, TIERED_STORAGE_OPTION)))
                return (Hiding){"tiered storage is turned off: the brokers no longer find the "
                                "remote segments",
                                TIERED_STORAGE_OPTION};
        pick_options(cluster, told, wanted, &from, &to);
        return effects_compare(parts, rows, "", &from, &to);
}

/* A node without roles may also be a member of ZooKeeper. */
static bool is_broker(const MrNodeFact *node) {
        const char *roles = mr_tree_get_string(mr_node_told(node), "process.roles");

        return roles ? !!strstr(roles, "broker") : !!mr_tree_get(mr_node_told(node), "broker.id");
}

static const MrNodeFact *next_broker(const KafkaCluster *cluster, size_t *cursor) {
        const MrNodeFact *node;

        while ((node = mr_facts_next_node_of(cluster->facts, cluster->resource, cursor)))
                if (is_broker(node))
                        break;
        return node;
}

/* A roll passes such a node by, so its settings may be of any age. */
static bool is_left_behind(const MrNodeFact *node) {
        return node->state == MR_NODE_HELD || node->state == MR_NODE_UNKNOWN;
}

/* A broker with tiered storage, or NULL. A foreign one comes last, because its options name another
 * supervisor's files. */
static const MrNodeFact *present_broker(const KafkaCluster *cluster) {
        const MrNodeFact *node, *best = NULL;

        for (size_t i = 0; (node = next_broker(cluster, &i));)
                if (tiered_is_on(node) &&
                    (!best || mr_node_is_foreign(cluster->facts, best->node) ||
                     (is_left_behind(best) && !mr_node_is_foreign(cluster->facts, node->node))))
                        best = node;
        return best;
}

/* Without a view, as in a stopped cluster, the last one counts. */
static bool may_be_used(const KafkaCluster *cluster) {
        const MrTree *status = mr_resource_status(cluster->resource);

        if (mr_assumed(cluster->facts))
                return true;
        if (cluster->view->partitions.are_known && !kafka_may_lack_topics(cluster))
                return mr_tree_size(cluster->view->remote_topics) > 0;
        return mr_tree_get_bool(mr_tree_get(status, EFFECT_RECORD), USED, present_broker(cluster));
}

/* A roll that has begun goes on, or goes back, without another approval. */
static bool has_begun(const KafkaCluster *cluster, const MrPairs *wanted, MrParts *scratch) {
        const MrNodeFact *node;

        for (size_t i = 0; (node = next_broker(cluster, &i));)
                if (!is_left_behind(node) &&
                    (tiered_is_on(node)
                             ? !compare(cluster, mr_node_told(node), wanted, scratch).text
                             : !is_true(mr_pairs_get(wanted, TIERED_STORAGE_OPTION))))
                        return true;
        return false;
}

/* The kept options may use a provider that has left the spec. */
static void keep_providers(MrArena *arena, const char *old, MrPairs *options) {
        MrStrings known = inherited_split(arena, old),
                  asked = inherited_split(arena, mr_pairs_get(options, PROVIDERS));

        for (size_t i = 0; i < asked.n; i++)
                if (!mr_strings_has(&known, asked.items[i]))
                        old = list_append(arena, old, asked.items[i]);
        mr_pairs_set(arena, options, PROVIDERS, mr_arena_strdup(arena, old));
}

void tiered_keep_options(const KafkaCluster *cluster, const KafkaNode *node, MrPairs *options,
                         MrParts *parts) {
        /* The settings of a controller lack the options of brokers. */
        const MrTree *told = cluster->kept_tiers;
        MrPairs kept = {};

        if (!told)
                return;
        for (size_t i = 0; i < options->n; i++)
                if (!is_tiered_key(told, options->items[i].key))
                        mr_pairs_set(cluster->arena, &kept, options->items[i].key,
                                     options->items[i].value);
        for (size_t i = 0; i < mr_tree_size(told); i++) {
                const char *key = mr_tree_key(told, i), *value = mr_tree_get_string(told, key),
                           *asked = mr_pairs_get(options, key);
                bool is_own_provider = !asked && mr_starts_with(key, PROVIDERS) &&
                                       !mr_starts_with(key, PROVIDERS ".strimzi");
                if (!value || !(mr_streq(key, TIERED_STORAGE_OPTION) || is_tiered_key(told, key) ||
                                is_own_provider))
                        continue;
                key = mr_arena_strdup(cluster->arena, key);
                value = mr_arena_strdup(cluster->arena, value);
                mr_pairs_set(cluster->arena, &kept, mr_parts_literal(parts, key),
                             asked && (setting_is_masked(value) || strstr(asked, "@{file:"))
                                     ? asked
                                     : mr_parts_literal(parts, value));
        }
        if (mr_tree_get_string(told, PROVIDERS))
                keep_providers(cluster->arena,
                               mr_parts_literal(parts, mr_tree_get_string(told, PROVIDERS)), &kept);
        tiered_renew_client(cluster, node, &kept);
        *options = kept;
}

/* --- templates */

/* A pod keeps its other variables while a change waits. `note` may be NULL. */
static void hide_secret_variables(MrArena *arena, MrTree *note) {
        const MrTree *variables = mr_tree_get(note, "env");
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        MR_TREE_EACH (one, variables) {
                const char *name = mr_tree_get_string(one, "name"),
                           *value = mr_tree_get_string(one, "value");
                if (!name || !setting_is_masked(setting_recorded(arena, name, value)))
                        continue;
                mr_buf_printf(&text, "%s=%s\n", name, value);
                mr_tree_remove(one, "value");
        }
        if (text.size > 0)
                mr_tree_set_string(note, "secrets", setting_mask(arena, mr_buf_text(&text)));
}

/* Every user of a host can read the note. The digest is too short to confirm a guess. */
static void hide_variables(MrTree *note) {
        const MrTree *variables = mr_tree_get(note, "env");
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        mr_json_write(variables, 0, &text);
        mr_digest(mr_buf_text(&text), text.size, digest);
        mr_tree_set(note, "envDigest", mr_tree_new_string_n(digest, 4));
        for (size_t i = 0; i < mr_tree_size(variables); i++)
                mr_tree_remove(mr_tree_at(variables, i), "value");
}

void tiered_note_templates(const KafkaCluster *cluster, const KafkaNode *node,
                           MrWorkload *workload) {
        if (!is_true(mr_pairs_get(&workload->settings, TIERED_STORAGE_OPTION)))
                return;
        _cleanup_(mr_tree_freep) MrTree *note =
                cluster->kept_tiers ? tiered_note_of(tiered_kept_settings(cluster, node))
                                    : mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; !cluster->kept_tiers && tiered_needs[i].field; i++) {
                const MrTree *value = mr_tree_get(
                        mr_streq(tiered_needs[i].template, "pod")
                                ? workload->pod
                                : kafka_template(cluster, node, tiered_needs[i].template),
                        tiered_needs[i].field);
                if (value)
                        mr_tree_set(note, tiered_needs[i].field, mr_tree_copy(value));
        }
        if (!cluster->kept_tiers && mr_tree_get(note, "env") &&
            !java_is_in_container(cluster->facts))
                hide_variables(note);
        _cleanup_(mr_tree_freep) MrTree *old = tiered_note_of(tiered_kept_settings(cluster, node));
        hide_secret_variables(cluster->arena, note);
        hide_secret_variables(cluster->arena, old);
        if (old && node->is_broker && !mr_tree_equal(old, note) && may_be_used(cluster))
                mr_parts_caution(cluster->parts,
                                 "the brokers get other variables, volumes or credentials: " DOUBT);
        if (mr_tree_size(note) == 0)
                return;
        mr_json_write(note, 0, &text);
        mr_pairs_set(cluster->arena, &workload->notes, TIERED_NOTE,
                     mr_arena_strdup(cluster->arena, mr_buf_text(&text)));
}

/* An option or a variable that the brokers need, and whose secret value only the spec had. */
static const char *find_forgotten(const KafkaCluster *cluster, const KafkaNode *broker,
                                  const MrPairs *wanted) {
        const MrTree *told = cluster->kept_tiers,
                     *env = mr_tree_get(kafka_template(cluster, broker, "kafkaContainer"), "env");

        for (size_t i = 0; i < mr_tree_size(told); i++) {
                const char *key = mr_tree_key(told, i), *value = mr_tree_get_string(told, key);
                const char *asked = mr_pairs_get(wanted, key);
                if (!value ||
                    !(is_tiered_key(told, key) || (!asked && mr_starts_with(key, PROVIDERS))))
                        continue;
                if (setting_is_masked(value) &&
                    !mr_streq(setting_recorded(cluster->arena, key, value),
                              setting_recorded(cluster->arena, key, asked)))
                        return key;
                for (size_t k = 0; k < mr_tree_size(env); k++) {
                        const char *name = mr_tree_get_string(mr_tree_at(env, k), "name");
                        if (name && mr_tree_size(mr_tree_at(env, k)) == 1 &&
                            (strstr(value, mr_arena_strf(cluster->arena, ":%s}", name)) ||
                             (java_is_in_container(cluster->facts) && mr_is_secret_name(name))))
                                return name;
                }
        }
        return NULL;
}

/* --- the decision */

void tiered_record(const KafkaCluster *cluster, MrTree *status) {
        if (cluster->spec->kafka->tiered || present_broker(cluster))
                mr_tree_set_bool(mr_tree_need_map(status, EFFECT_RECORD), USED,
                                 may_be_used(cluster));
}

int tiered_settle(KafkaCluster *cluster, MrError *err) {
        const MrNodeFact *present = present_broker(cluster);
        const MrTree *told = present ? mr_node_told(present) : NULL,
                     *topics = cluster->view->remote_topics;
        const KafkaNode *broker = NULL;

        for (size_t i = 0; !broker && i < cluster->n_nodes; i++)
                broker = cluster->nodes[i].is_broker ? &cluster->nodes[i] : NULL;
        /* The settings went with the nodes of the deleted Kafka. */
        bool is_unknown = !cluster->is_adopting && !next_broker(cluster, &(size_t){0}) &&
                          ids_has_retained_data(cluster);
        if (!(told || is_unknown) || !broker || cluster->resource->is_deleted)
                return 0;
        _cleanup_(mr_parts_freep) MrParts *scratch = mr_parts_new();
        MrPairs wanted = kafka_properties(cluster, broker, scratch).restart;
        if (is_unknown) {
                if (is_true(mr_pairs_get(&wanted, TIERED_STORAGE_OPTION)))
                        mr_parts_caution(cluster->parts,
                                         "the brokers start on retained storage, whose earlier "
                                         "options for tiered storage are unknown: " DOUBT);
                return 0;
        }
        /* The topic with the metadata exists even if no topic is remote. */
        if (!may_be_used(cluster) &&
            (!is_true(mr_pairs_get(&wanted, TIERED_STORAGE_OPTION)) ||
             mr_streq(mr_tree_get_string(told, PARTITIONS), mr_pairs_get(&wanted, PARTITIONS))))
                return 0;
        const bool is_ours = !mr_node_is_foreign(cluster->facts, present->node);
        /* Another supervisor's key stores always differ, which is no reason for a caution. */
        Hiding change = compare(cluster, told, &wanted, is_ours ? cluster->parts : scratch);
        if (!change.text || has_begun(cluster, &wanted, scratch))
                return 0;
        const char *waits =
                effect_wait(cluster->parts, cluster->facts, "tieredStorage", change,
                            mr_tree_size(topics) > 0
                                    ? mr_arena_strf(cluster->arena, "remote storage is on for %s",
                                                    mr_names_text(cluster->arena, topics))
                                    : NULL);
        if (waits)
                mr_adoption_refuse(cluster->parts, "%s", waits);
        cluster->kept_tiers = waits && is_ours ? told : NULL;
        const char *forgotten =
                cluster->kept_tiers ? find_forgotten(cluster, broker, &wanted) : NULL;
        return forgotten ? mr_fail(err, MR_TRANSIENT, "spec.kafka",
                                   "put %s back, because the brokers need it while this waits: %s",
                                   forgotten, waits)
                         : 0;
}
