/* The options that decide over messages, with their synonyms, after ServerTopicConfigSynonyms. */

#include "private.h"

enum { OF_TOPIC = 1, OF_BROKER, OF_CLUSTER, OF_FILE, OF_DEFAULT };

typedef struct Option {
        const char *of_topic, *of_broker, *fallback;
        int64_t unit; /* not 0: only the file can set it, and in this unit */
} Option;

/* Synonyms follow each other by falling precedence. */
static const Option table[] = {
        {"cleanup.policy", "log.cleanup.policy", "delete"},
        {"max.message.bytes", "message.max.bytes", "1048588"},
        {MINIMUM, MINIMUM, "1"},
        {"retention.bytes", "log.retention.bytes", "-1"},
        {"retention.ms", "log.retention.ms"},
        {"retention.ms", "log.retention.minutes", NULL, 60000},
        {"retention.ms", "log.retention.hours", "168", 3600000},
        {UNCLEAN, UNCLEAN, "false"},
};

SimOptions options_of(const SimProcess *process, const SimKafkaTopic *topic) {
        const MrTree *configs = process->cluster->configs;

        return (SimOptions){topic ? topic->config : NULL,
                            mr_tree_get(configs, NUMBER_KEY(process->id)), mr_tree_get(configs, ""),
                            process->file};
}

static const Option *row_of(const char *of_broker) {
        for (size_t i = 0; i < MR_ELEMENTS(table); i++)
                if (mr_streq(table[i].of_broker, of_broker))
                        return &table[i];
        return NULL;
}

/* One place where a value is set. */
typedef struct Value {
        const char *key, *text;
        int source;
        int64_t unit;
} Value;

typedef struct Values {
        Value items[16];
        size_t n;
} Values;

static void add_value(Values *values, Value value) {
        if (value.text)
                values->items[values->n++] = value;
}

static void add_of_broker(Values *values, SimOptions options, const char *key) {
        const MrTree *layers[] = {options.broker, options.cluster, options.file};
        const Option *row = row_of(key);
        const int64_t unit = row ? row->unit : 0;

        for (int i = 0; i < (int) MR_ELEMENTS(layers); i++)
                add_value(values,
                          (Value){key, mr_tree_get_string(layers[i], key), OF_BROKER + i, unit});
        add_value(values, (Value){key, row ? row->fallback : NULL, OF_DEFAULT, unit});
}

static Values values_of_topic(SimOptions options, const char *key) {
        Values values = {};

        add_value(&values, (Value){key, mr_tree_get_string(options.topic, key), OF_TOPIC});
        for (size_t i = 0; i < MR_ELEMENTS(table); i++)
                if (mr_streq(table[i].of_topic, key))
                        add_of_broker(&values, options, table[i].of_broker);
        return values;
}

static Value in_force(SimOptions options, const char *key) {
        return values_of_topic(options, key).items[0];
}

static int64_t number_of(Value value) {
        const int64_t number = atoll(value.text ?: "0");

        return number < 0 ? -1 : number * (value.unit ?: 1);
}

int64_t options_retention_ms(SimOptions options) {
        const int64_t ms = number_of(in_force(options, "retention.ms"));

        return ms < 0 || !strstr(in_force(options, "cleanup.policy").text, "delete") ? FOREVER : ms;
}

int64_t options_message_bytes(SimOptions options) {
        return number_of(in_force(options, "max.message.bytes"));
}

size_t options_minimum(SimOptions options) {
        return (size_t) number_of(in_force(options, MINIMUM));
}

bool options_allow_unclean(SimOptions options) {
        return mr_streq(in_force(options, UNCLEAN).text, "true");
}

/* --- DescribeConfigs */

static void add_synonyms(const Values *values, MrTree *entry) {
        for (size_t i = 0; i < values->n; i++) {
                MrTree *synonym = tree_add_named(entry, "synonyms", "name", values->items[i].key);
                mr_tree_set_string(synonym, "value", values->items[i].text);
                mr_tree_set_int(synonym, "source", values->items[i].source);
        }
}

/* An option outside the table counts as dynamic once it has been altered. */
static void describe(SimOptions options, const char *key, bool with_synonyms, MrTree *result) {
        MrTree *entry = tree_add_named(result, "configs", "name", key);
        const Option *row = row_of(key);
        Values values = {};

        if (options.topic)
                values = values_of_topic(options, key);
        else
                add_of_broker(&values, options, key);

        const Value first = values.items[0];
        mr_tree_set_string(entry, "value",
                           options.topic && first.unit ? NUMBER_KEY(number_of(first)) : first.text);
        mr_tree_set_int(entry, "config_source", first.source ?: OF_DEFAULT);
        mr_tree_set_bool(entry, "read_only",
                         !options.topic && (row ? row->unit != 0 : first.source == OF_FILE));
        if (with_synonyms)
                add_synonyms(&values, entry);
}

void options_describe(SimOptions options, const MrTree *resource, bool with_synonyms,
                      MrTree *result) {
        const MrTree *wanted = mr_tree_get(resource, "configuration_keys"),
                     *of_brokers[] = {options.broker, options.cluster, options.file};
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(options.topic); i++)
                mr_tree_set(keys, mr_tree_key(options.topic, i), NULL);
        for (size_t k = 0; !options.topic && k < MR_ELEMENTS(of_brokers); k++)
                for (size_t i = 0; i < mr_tree_size(of_brokers[k]); i++)
                        mr_tree_set(keys, mr_tree_key(of_brokers[k], i), NULL);
        /* The defaults of the cluster list only what is set. */
        for (size_t i = 0; options.file && i < MR_ELEMENTS(table); i++)
                mr_tree_set(keys, options.topic ? table[i].of_topic : table[i].of_broker, NULL);
        for (size_t i = 0; i < mr_tree_size(keys); i++)
                if (mr_tree_size(wanted) == 0 || mr_tree_has_string(wanted, mr_tree_key(keys, i)))
                        describe(options, mr_tree_key(keys, i), with_synonyms, result);
}
