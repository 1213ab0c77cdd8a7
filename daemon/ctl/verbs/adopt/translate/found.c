/* Reads the processes in the hosts' answers. */

#include "private.h"

MrTree *survey_own(Survey *survey, MrTree *take_tree) {
        return take_tree ? mr_tree_append(survey->owned, take_tree) : NULL;
}

const MrTree *survey_split(Survey *survey, const char *text, char separator) {
        return survey_own(survey, mr_properties_split(text, separator));
}

int64_t survey_number(const char *text) {
        int64_t number;

        return text && mr_parse_int(text, &number) >= 0 && number >= 0 && number <= INT32_MAX
                       ? number
                       : -1;
}

const char *found_option(const Found *node, const char *key) {
        const char *value = mr_tree_get_string(node->options, key);

        return mr_is_empty(value) ? NULL : value;
}

const char *found_property(const Found *node, const char *name) {
        _cleanup_free_ char *prefix = mr_strf("-D%s=", name);
        const char *value = NULL;

        MR_TREE_EACH_IN (word, node->process, "options")
                if (mr_starts_with(mr_tree_string(word) ?: "", prefix))
                        value = mr_tree_string(word) + strlen(prefix);
        return value;
}

const char *found_path(Survey *survey, const Found *node, const char *path) {
        _cleanup_(mr_tree_freep) MrTree *kept = mr_tree_new_list();
        const char *cwd = path[0] == '/' ? NULL : mr_tree_get_string(node->process, "cwd");
        const MrTree *names =
                survey_split(survey, mr_arena_strf(survey->arena, "%s/%s", cwd ?: "", path), '/');

        MR_TREE_EACH (name, names)
                if (!mr_matches(mr_tree_string(name), "\\.\\.?"))
                        mr_tree_append(kept, mr_tree_copy(name));
                else if (mr_streq(mr_tree_string(name), "..") && mr_tree_size(kept) > 0)
                        mr_tree_remove_at(kept, mr_tree_size(kept) - 1);
        return mr_arena_strf(survey->arena, "/%s", survey_join(survey, kept, "/"));
}

const char *found_reads(Survey *survey, Found *node, const char *path) {
        path = found_path(survey, node, path);
        mr_tree_set_bool(node->files, path, true);
        return path;
}

const char *found_encoded(const Found *node, const char *path) {
        return mr_tree_get_string(mr_tree_get(mr_tree_get(node->process, "files"), path ?: ""),
                                  "content");
}

const char *found_text(Survey *survey, const Found *node, const char *path) {
        const char *encoded = found_encoded(node, path);
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (!encoded || mr_unbase64(encoded, strlen(encoded), &text) < 0)
                return NULL;
        return mr_arena_strdup(survey->arena, mr_buf_text(&text));
}

static const char *trimmed(Survey *survey, const char *text) {
        return mr_tree_string(mr_tree_at(survey_split(survey, text, '\0'), 0)) ?: "";
}

MrTree *found_properties(Survey *survey, const Found *node, const char *path) {
        const char *text = found_text(survey, node, path);
        MrPairs raw = mr_properties_read_latin1(survey->arena, text ?: "");
        MrTree *map = text ? survey_own(survey, mr_tree_new_map()) : NULL;

        for (size_t i = 0; i < raw.n; i++)
                mr_tree_set_string(map, raw.items[i].key, trimmed(survey, raw.items[i].value));
        return map;
}

bool founds_agree(Founds list, const char *key, const char *value, bool only_brokers) {
        FOUND_EACH (node, list)
                if ((node->is_broker || !only_brokers) &&
                    !mr_streq(mr_tree_get_string(node->options, key), value))
                        return false;
        return true;
}

MrTree *found_entry(Survey *survey, const Found *node, const char *role, MrTree *list) {
        MrTree *entry = mr_tree_append(list, mr_tree_new_map());
        _cleanup_free_ char *line =
                mr_strf("%s%s%s: %s, user %s%s%s", role, node->id < 0 ? "" : " ",
                        node->id < 0 ? "" : NUMBER_KEY(node->id), node->title,
                        mr_tree_get_string(node->process, "user") ?: "unknown",
                        node->version ? ", Kafka " : "", node->version ?: "");

        if (node->id >= 0)
                mr_tree_set_int(entry, "id", node->id);
        tree_carry(entry, "host", node->host, "name");
        mr_tree_set_string(entry, "service",
                           mr_tree_get_string(node->process, "unit") ?: "missing.service");
        mr_tree_append(survey->out.nodes, mr_tree_new_string(line));
        return entry;
}

static void read_overrides(Survey *survey, Found *node) {
        MR_TREE_EACH_IN (argument, node->process, "arguments") {
                const char *word = mr_tree_string(argument) ?: "";
                if (mr_starts_with(word, "--override="))
                        word += strlen("--override=");
                size_t n = strcspn(word, "=");
                if (argument_at > 0 && word[n])
                        mr_tree_set_string(node->options, mr_arena_strndup(survey->arena, word, n),
                                           trimmed(survey, word + n + 1));
        }
}

/* kafka_2.13-3.6.0.redhat-00005.jar is 3.6.0. Confluent's suffixes stay, for checks.c. */
static const char *read_version(Survey *survey, const Found *node) {
        MR_TREE_EACH_IN (jar, node->process, "jars") {
                const char *name = mr_tree_string(jar) ?: "";
                if (!mr_matches(name, "kafka_2\\.[0-9]+-[0-9]+\\.[0-9]+\\.[0-9]+([.-].*)?\\.jar"))
                        continue;
                const char *start = strchr(name, '-') + 1,
                           *end = strchr(strchr(start, '.') + 1, '.') + 1;
                end += mr_matches(end, "[0-9]+-(ce|ccs)\\.jar") ? strcspn(end, ".")
                                                                : strspn(end, "0123456789");
                return mr_arena_strndup(survey->arena, start, (size_t) (end - start));
        }
        return NULL;
}

static void read_kafka(Survey *survey, Found *node) {
        if (node->options)
                read_overrides(survey, node);
        const MrTree *roles = survey_split(survey, found_option(node, "process.roles"), ',');

        node->version = read_version(survey, node);
        node->is_kraft = mr_tree_size(roles) > 0;
        node->is_controller = mr_tree_has_string(roles, "controller");
        node->is_broker = !node->is_kraft || mr_tree_has_string(roles, "broker");
        node->log_dirs = survey_split(survey, found_option(node, "log.dirs") ?: found_option(node, "log.dir") ?: "/tmp/kafka-logs", ',');
        node->id = survey_number(found_option(node, "node.id") ?: found_option(node, "broker.id"));
        MR_TREE_EACH (dir, node->log_dirs) {
                const MrTree *meta = found_properties(
                        survey, node,
                        mr_arena_strf(survey->arena, "%s/meta.properties", mr_tree_string(dir)));
                node->cluster_id = node->cluster_id ?: mr_tree_get_string(meta, "cluster.id");
                if (node->id < 0)
                        node->id = survey_number(mr_tree_get_string(meta, "node.id")
                                                         ?: mr_tree_get_string(meta, "broker.id"));
        }
}

static void insert(Founds *list, const Found *node) {
        MR_GROW(list->items, list->n, list->allocated);
        size_t i = list->n++;

        for (; i > 0 && list->items[i - 1].id > node->id; i--)
                list->items[i] = list->items[i - 1];
        list->items[i] = *node;
}

/* A unit of millrace counts only if its control host is lost. */
static bool accept_orphan(Survey *survey, const Found *node, const char *unit) {
        const MrTree *managed = survey->args->managed;
        const char *name = (strchr(unit, '_') ?: strchr(unit, '@')) + 1;

        if (!managed || !node->cluster_id || mr_tree_get(managed, node->cluster_id))
                return false;
        if (mr_starts_with(name, mr_arena_strf(survey->arena, "%s-", survey->args->name)))
                survey_block(survey, NULL,
                             "the old units use the name %s; choose another with --name",
                             survey->args->name);
        survey_note(survey, NULL,
                    "another millraced made this cluster, and its CA keys are lost. The old "
                    "certificates are not renewed, so replace them after 'finish'; see \"A lost "
                    "control host\" in the manual");
        return true;
}

static void read_process(Survey *survey, const MrTree *host, const MrTree *process) {
        const char *path = mr_tree_string(mr_tree_at(mr_tree_get(process, "arguments"), 0)),
                   *unit = mr_tree_get_string(process, "unit");
        Found node = {host, process, .files = survey_own(survey, mr_tree_new_map())};

        bool is_of_millrace = unit && path && mr_matches(unit, "(kafka|zookeeper)@.*") &&
                              mr_matches(path, "/(etc/millrace/nodes|run/kafka|run/zookeeper)/.*");
        node.title = mr_arena_strf(survey->arena, "%s%s on %s", unit ? "" : "process ",
                                   unit ?: NUMBER_KEY(mr_tree_get_int(process, "pid", 0)),
                                   mr_tree_get_string(host, "name") ?: "this host");
        node.options = found_properties(survey, &node, path);
        if (mr_streq(mr_tree_get_string(process, "program"), "kafka")) {
                read_kafka(survey, &node);
                if (!is_of_millrace || accept_orphan(survey, &node, unit))
                        insert(&survey->nodes, &node);
                return;
        }
        if (is_of_millrace)
                return;
        path = mr_arena_strf(survey->arena, "%s/myid", found_option(&node, "dataDir") ?: "");
        node.id = survey_number(trimmed(survey, found_text(survey, &node, path)));
        insert(&survey->members, &node);
}

void survey_find(Survey *survey) {
        MR_TREE_EACH (host, survey->args->hosts) {
                if (mr_tree_get_string(host, "error"))
                        survey_block(survey, mr_tree_get_string(host, "name"), "%s",
                                     mr_tree_get_string(host, "error"));
                MR_TREE_EACH_IN (process, host, "processes")
                        read_process(survey, host, process);
        }
}
