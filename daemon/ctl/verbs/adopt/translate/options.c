/* Sorts each option of a node into spec.kafka.config, spec.inherited or a Secret. */

#include "model/secret-text.h"
#include "private.h"

/* Other fields of the spec have them. */
#define ELSEWHERE                                                                                  \
        "(node|broker)\\.id|process\\.roles|log\\.dirs?|metadata\\.log\\.dir|zookeeper\\.connect"
#define OF_ONE_NODE "(advertised\\.)?listeners|broker\\.rack"
/* It may match more than spec.kafka.config refuses, because spec.inherited takes any option. */
#define RESERVED                                                                                   \
        ".*listener.*|(advertised|broker|sasl|ssl|security|password|zookeeper|authorizer|"         \
        "controller|principal|cruise|prometheus|cordoned)\\..*|(host\\.name|port|log\\.dir|"       \
        "super\\.user|config\\.providers|client\\.quota\\.callback).*"

bool survey_is_secret(const char *key, const char *value) {
        return *value &&
               (mr_is_secret_name(key) || strstr(key, "superDigest") ||
                strstr(value, "PRIVATE KEY") || secret_text_find(value, NULL, NULL) != SIZE_MAX);
}

/* The spec gets the value that is in force. */
static void merge_dynamic(Survey *survey, Found *node) {
        const MrTree *dynamic =
                mr_tree_get(mr_tree_get(survey->args->live, "options"), NUMBER_KEY(node->id));

        MR_TREE_EACH (item, dynamic) {
                const char *key = mr_tree_key(dynamic, item_at), *value = mr_tree_string(item);
                if (!value || mr_streq(value, found_option(node, key)) ||
                    mr_matches(key, ".*\\.throttled\\.rate|replica\\.alter\\..*"))
                        continue;
                if (mr_ends_with(key, "store.location"))
                        (void) found_reads(survey, node, value);
                if (mr_matches(key, OF_ONE_NODE))
                        survey_block(survey, node->title,
                                     "%s was changed at run time; write that value into the "
                                     "configuration file",
                                     key);
                else if (mr_matches(key, RESERVED))
                        survey_note(
                                survey, NULL,
                                "%s was set at run time; it stays in Kafka, and overrides the spec",
                                key);
                else {
                        mr_tree_set_string(node->options, key, value);
                        survey_note(survey, NULL,
                                    "%s was set at run time; the spec has that value, so change it "
                                    "there",
                                    key);
                }
        }
}

static void find_provided(Survey *survey, Found *node, const char *key, const char *value) {
        for (const char *at = value; (at = strstr(at, "${")); at += strcspn(at, "}")) {
                const MrTree *parts = survey_split(
                        survey, mr_arena_strndup(survey->arena, at + 2, strcspn(at + 2, "}")), ':');
                const char *path = mr_tree_string(mr_tree_at(parts, 1)) ?: "",
                           *provider =
                                   found_option(node,
                                                mr_arena_strf(
                                                        survey->arena, "config.providers.%s.class",
                                                        mr_tree_string(mr_tree_at(parts, 0)) ?: ""))
                                           ?: "";
                if (mr_ends_with(provider, "EnvVarConfigProvider"))
                        survey_block(survey, node->title,
                                     "%s comes from the environment, which is not kept; write its "
                                     "value into the file, or use FileConfigProvider",
                                     key);
                else if (mr_matches(provider, ".*(File|Directory)ConfigProvider"))
                        (void) found_reads(survey, node, path);
        }
}

static void prepare(Survey *survey, Found *node) {
        merge_dynamic(survey, node);
        _cleanup_(mr_tree_freep) MrTree *options = mr_tree_copy(node->options);

        MR_TREE_EACH (item, options) {
                const char *key = mr_tree_key(options, item_at), *value = mr_tree_string(item);
                if (!mr_matches(key, "listeners|[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)+")) {
                        /* It may be the rest of a password, after a missing backslash. */
                        survey_note(survey, node->title,
                                    "lines of the configuration that are not options of Kafka are "
                                    "dropped");
                        mr_tree_remove(node->options, key);
                } else if (mr_streq(key, "controller.quorum.auto.join.enable")) {
                        survey_note(survey, NULL,
                                    "%s is dropped, because millrace adds and removes the voters",
                                    key);
                        mr_tree_remove(node->options, key);
                } else if (strstr(value, "${"))
                        find_provided(survey, node, key, value);
                else if (*value && mr_ends_with(key, "store.location"))
                        mr_tree_set_string(node->options, key, found_reads(survey, node, value));
        }
}

static void add_once(MrTree *map, const char *key, const char *text) {
        if (!mr_tree_has_string(mr_tree_get(map, key), text))
                mr_tree_append(mr_tree_need_list(map, key), mr_tree_new_string(text));
}

static void add_secret(Survey *survey, const Found *node, const char *key, const char *value,
                       bool is_shared) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_properties_escape(&text, value, false);
        mr_tree_set_string(
                survey->out.secrets,
                is_shared ? key : mr_arena_strf(survey->arena, "%" PRId64 ".%s", node->id, key),
                mr_buf_text(&text));
}

/* Only for the reader: both forms give the same text. */
static MrTree *scalar_of(const char *value) {
        if (mr_matches(value, "0|[1-9][0-9]{0,8}"))
                return mr_tree_new_int(survey_number(value));
        return mr_matches(value, "true|false") ? mr_tree_new_bool(value[0] == 't')
                                               : mr_tree_new_string(value);
}

static void add_option(Survey *survey, const Found *node, const char *key, MrTree *entry) {
        const char *value = mr_tree_get_string(node->options, key);
        bool is_shared =
                !mr_matches(key, OF_ONE_NODE) && founds_agree(survey->nodes, key, value, false);
        MrTree *place = is_shared ? survey->inherited : entry;

        if (survey_is_secret(key, value)) {
                add_once(place, "secretConfig", key);
                return add_secret(survey, node, key, value, is_shared);
        }
        if (!mr_matches(key, RESERVED) && !strstr(value, "${") &&
            founds_agree(survey->nodes, key, value, true))
                place = mr_tree_get(survey->spec, "kafka");
        mr_tree_set(mr_tree_need_map(place, "config"), key, scalar_of(value));
}

static bool is_read_by_all(const Survey *survey, const char *path) {
        FOUND_EACH (node, survey->nodes)
                if (!mr_tree_get(node->files, path))
                        return false;
        return true;
}

static void add_node(Survey *survey, const Found *node) {
        const char *role = !node->is_controller ? "broker"
                           : node->is_broker    ? "broker and controller"
                                                : "controller",
                   *metadata = found_option(node, "metadata.log.dir");
        MrTree *entry =
                found_entry(survey, node, role, mr_tree_need_list(survey->inherited, "nodes"));

        MR_TREE_EACH (dir, node->log_dirs)
                add_once(entry, "logDirs", found_path(survey, node, mr_tree_string(dir)));
        if (metadata && node->is_kraft)
                mr_tree_set_string(entry, "metadataLogDir", found_path(survey, node, metadata));
        for (size_t i = 0; i < mr_tree_size(node->options); i++)
                if (!mr_matches(mr_tree_key(node->options, i), ELSEWHERE))
                        add_option(survey, node, mr_tree_key(node->options, i), entry);
        for (size_t i = 0; i < mr_tree_size(node->files); i++) {
                const char *path = mr_tree_key(node->files, i);
                add_once(is_read_by_all(survey, path) ? survey->inherited : entry, "files", path);
        }
}

static void note_additions(Survey *survey, const Found *node) {
        const MrTree *config = mr_tree_find(survey->spec, "kafka.config", false);
        _cleanup_(mr_tree_freep) MrTree *added = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(config); i++)
                if (!mr_tree_get(node->options, mr_tree_key(config, i)))
                        mr_tree_set_bool(added, mr_tree_key(config, i), true);
        if (mr_tree_size(added) > 0)
                survey_note(survey, node->title, "controllers also get the brokers' options %s",
                            survey_join(survey, added, ", "));
}

void survey_add_nodes(Survey *survey) {
        FOUND_EACH (node, survey->nodes)
                prepare(survey, node);
        FOUND_EACH (node, survey->nodes)
                add_node(survey, node);
        FOUND_EACH (node, survey->nodes)
                note_additions(survey, node);
}
