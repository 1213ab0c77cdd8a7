#include "filters.h"

#include <string.h>

#include "internal/assumed.h"
#include "internal/tenants.h"
#include "node-version.h"
#include "plugins/common/version-choice.h"
#include "plugins/connect/connector/connector.h"
#include "sdk/loss.h"
#include "strays.h"

#define TRANSFORMS "transforms."

/* These are all the filters that the jars of 3.9.1 read and those of 4.3.1 do not. If both names
 * are set, Kafka 3 reads the new one too. */
static const struct {
        const char *classes, *former, *name;
} renamed[] = {
        {"Mirror(Source|Checkpoint)(Connector)?", "topics.blacklist", "topics.exclude"},
        {"MirrorCheckpoint(Connector)?", "groups.blacklist", "groups.exclude"},
        {"MirrorSource(Connector)?", "config.properties.blacklist", "config.properties.exclude"},
        {"ReplaceField[$.](Key|Value)", "blacklist", "exclude"},
        {"ReplaceField[$.](Key|Value)", "whitelist", "include"},
};

void filters_add(MrArena *arena, const Filtered **list, Filtered connector) {
        Filtered *item = mr_arena_new_array(arena, Filtered, 1);

        connector.next = *list;
        *item = connector;
        *list = item;
}

/* Adds the renamings for a connector or a transform, whose options have this prefix. */
static const char *add_renamings(MrArena *arena, const char *text, const char *class,
                                 const char *prefix, const MrPairs *config) {
        for (size_t i = 0; class && i < MR_ELEMENTS(renamed); i++) {
                const char *former = mr_arena_strf(arena, "%s%s", prefix, renamed[i].former),
                           *name = mr_arena_strf(arena, "%s%s", prefix, renamed[i].name);
                if (mr_pairs_get(config, former) && !mr_pairs_get(config, name) &&
                    mr_matches(class, mr_arena_strf(arena, " *(org\\.apache\\.kafka\\..*\\.)?%s *",
                                                    renamed[i].classes)))
                        text = mr_arena_strf(arena, "%.2000s%s%s to %s", text ?: "",
                                             text ? ", " : "", former, name);
        }
        return text;
}

/* "topics.blacklist to topics.exclude, …" for the options that only Kafka 3 reads, or NULL. */
static const char *renamings(MrArena *arena, const char *class, const MrPairs *config) {
        const char *text = add_renamings(arena, NULL, class, "", config),
                   *list = mr_pairs_get(config, "transforms") ?: "";

        for (size_t n; (n = strcspn(list += strspn(list, ", \t\n"), ", \t\n")) > 0; list += n) {
                const char *prefix = mr_arena_strf(arena, TRANSFORMS "%.*s.", (int) n, list);
                text = add_renamings(arena, text,
                                     mr_pairs_get(config, mr_arena_strf(arena, "%stype", prefix)),
                                     prefix, config);
        }
        return text;
}

/* --- the upgrade */

/* The release of Kafka 3 that the workers have. NULL if there is none, or if one runs Kafka 4
 * already. A worker that fails with Kafka 4 does not count. */
static const KafkaVersion *release_before_4(const Workers *workers) {
        const KafkaVersion *present = NULL;
        const MrNodeFact *node;

        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));) {
                const char *name = kafka_release_of(workers->facts, node);
                const KafkaVersion *one = name ? kafka_version_named(workers->arena, name) : NULL;
                if (one && one->major < 4)
                        present = one;
                else if (one && node->state == MR_NODE_RUNNING)
                        return NULL;
        }
        return present;
}

static const char *obstacle_in_spec(const Workers *workers, const Filtered *connectors) {
        for (const Filtered *one = connectors; one; one = one->next) {
                const char *text = renamings(workers->arena, one->class, &one->config);
                if (text)
                        return mr_arena_strf(
                                workers->arena,
                                "Kafka 4 would ignore a filter of the connector %s; rename %s",
                                one->name, text);
        }
        return NULL;
}

static bool has_new_name(const Filtered *connector) {
        for (size_t i = 0; i < connector->config.n; i++)
                if (mr_ends_with(connector->config.items[i].key, ".exclude") ||
                    mr_ends_with(connector->config.items[i].key, ".include"))
                        return true;
        return false;
}

/* Workers that are down cannot answer, and reads also fail while the first one gets Kafka 4. */
static bool can_be_read(const Workers *workers) {
        const MrNodeFact *node;
        bool is_any_running = false;

        for (size_t i = 0; (node = mr_facts_next_node_of(workers->facts, workers->resource, &i));) {
                if (mr_streq(mr_node_applied_version(workers->facts, node->node), workers->version))
                        return false;
                is_any_running |= node->state == MR_NODE_RUNNING;
        }
        return is_any_running;
}

/* The edit that renames an option may come together with the upgrade, or be refused by Connect. */
static const char *obstacle_in_connect(const Workers *workers, const Filtered *connectors) {
        const MrTree *whole = mr_facts_view(workers->facts, MR_SYSTEM_VIEW),
                     *view = mr_tree_get(whole, MR_OF_TENANTS) ?: whole,
                     *entities = mr_tree_get(view, "entities");
        MrArena *arena = workers->arena;

        for (size_t i = 0; i < mr_tree_size(entities); i++) {
                MrPairs config = mr_pairs_of(
                        arena, mr_tree_find(mr_tree_at(entities, i), "found.config", false));
                const char *text =
                        renamings(arena, mr_pairs_get(&config, "connector.class"), &config);
                if (text)
                        return mr_arena_strf(
                                arena, "the connector %s first has to run with this renaming: %s",
                                mr_below(mr_tree_key(entities, i), CONNECTOR_ENTITY), text);
        }
        for (const Filtered *one = connectors; one && can_be_read(workers); one = one->next) {
                const MrTree *entity = mr_tree_get(
                        entities, mr_arena_strf(arena, CONNECTOR_ENTITY "/%s", one->name));
                const char *unknown = mr_tree_get_string(entity ?: view, "unknown");
                if (unknown && has_new_name(one))
                        return mr_arena_strf(
                                arena,
                                "the filters with which the connector %s runs are not known: %s",
                                one->name, unknown);
        }
        return NULL;
}

static int stay(Workers *workers, const KafkaVersion *present, const char *why, MrError *err) {
        const MrTree *spec = mr_tree_get(workers->resource->tree, "spec");
        bool builds = mr_tree_get(spec, "build");

        why = mr_arena_strf(workers->arena, "the change to Kafka %s waits: %s", workers->version,
                            why);
        workers->kept_image = mr_tree_get_string(spec, "image");
        /* The former base of a built image is not known. */
        if (builds ? workers->kept_image && java_is_in_container(workers->facts)
                   : !kafka_release_image(workers->arena, workers->resource, workers->facts,
                                          present->name, &workers->kept_image))
                return mr_fail(err, MR_INVALID, "spec.version", "%s", why);
        workers->keeps_release = true;
        workers->version = present->name;
        workers->log_library = LOG_RELOAD4J;
        mr_waitf(workers->parts, (MrWait){MR_GATE_SPEC, .reason = "UpgradeWaits"},
                 "the workers stay on Kafka %s, and %s", present->name, why);
        return 0;
}

/* --- what is only said */

static void warn_of_upgrade(const Workers *workers, const Filtered *connectors, bool has_others) {
        if (has_others)
                mr_parts_caution(workers->parts,
                                 "millrace does not see connectors that were made through the REST "
                                 "API; Kafka 4 ignores their options that end in blacklist or "
                                 "whitelist, so rename those to exclude or include first");
        for (const Filtered *one = connectors; one; one = one->next)
                if (connector_is_mirror(one->class) &&
                    !strstr(mr_pairs_get(&one->config, "topics.exclude") ?: "", "internal"))
                        mr_parts_caution(
                                workers->parts,
                                mr_arena_strf(workers->arena,
                                              "with Kafka 4, the connector %s no longer skips all "
                                              "topics that end in .internal or -internal; to leave "
                                              "them out, exclude .*[-.]internal",
                                              one->name));
}

static void warn_of_ignored(const Workers *workers, const Filtered *connectors) {
        for (const Filtered *one = connectors; one; one = one->next) {
                const char *text = renamings(workers->arena, one->class, &one->config);
                if (text)
                        mr_parts_warn(workers->parts, "IgnoredOption",
                                      "Kafka 4 ignores a filter of the connector %s; rename %s",
                                      one->name, text);
        }
}

int filters_guard_upgrade(Workers *workers, const Filtered *connectors, bool has_others,
                          MrError *err) {
        if (workers->resource->is_deleted || kafka_version_compare(workers->version, "4.0.0") < 0)
                return 0;
        const KafkaVersion *present = release_before_4(workers);
        if (!present) {
                warn_of_ignored(workers, connectors);
                return 0;
        }
        const char *why = obstacle_in_spec(workers, connectors)
                                  ?: mr_assumed(workers->facts)
                                     ? NULL
                                     : obstacle_in_connect(workers, connectors);
        warn_of_upgrade(workers, connectors, has_others);
        return why ? stay(workers, present, why, err) : 0;
}
