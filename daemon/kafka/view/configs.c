/* Broker options in a view. Pure. */

#include "internal/kafka-rules.h"
#include "kafka/view/hanging.h"
#include "kafka/view/view.h"
#include "sdk/str.h"

#define SOURCE_DYNAMIC_BROKER 2
#define SOURCE_DYNAMIC_DEFAULT 3
#define SOURCE_FILE 4
#define SOURCE_DEFAULT 5

/* Kafka calls every option of a single listener read-only, also those that can be altered. */
static bool is_fixed(const char *name, const MrTree *entry) {
        return mr_tree_get_bool(entry, "read_only", true) &&
               !mr_starts_with(name, "listener.name.");
}

/* A broker has about two hundred read-only options, and only these are needed. */
static bool is_kept_although_fixed(const char *name) {
        return mr_streq(name, TIERED_STORAGE_OPTION) || mr_streq(name, KAFKA_TRANSACTION_TIMEOUT) ||
               mr_streq(name, KAFKA_TRANSACTION_CLEANUP);
}

static const char *part_of_rate(const char *name) {
        if (mr_streq(name, "replica.alter.log.dirs.io.max.bytes.per.second"))
                return "disk_rates";
        return mr_ends_with(name, ".replication.throttled.rate") ? "rates" : NULL;
}

/* Keeps the values of the file that an override or another name of the option hides. A broker falls
 * back to them. */
static void add_hidden(const MrTree *entry, const char *broker, MrTree *view) {
        const MrTree *synonyms = mr_tree_get(entry, "synonyms");

        for (size_t i = 0; i < mr_tree_size(synonyms); i++) {
                const MrTree *synonym = mr_tree_at(synonyms, i);
                const char *name = mr_tree_get_string(synonym, "name");
                if (name && mr_tree_get_int(synonym, "source", 0) == SOURCE_FILE &&
                    (i > 0 || !mr_streq(name, mr_tree_get_string(entry, "name"))))
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(view, "hidden"), broker), name,
                                mr_tree_get_string(synonym, "value"));
        }
}

/* The option's value in one source, under its own name. NULL if that source has none. */
static const char *value_from(const MrTree *entry, int64_t source) {
        const MrTree *synonyms = mr_tree_get(entry, "synonyms");

        MR_TREE_EACH (synonym, synonyms)
                if (mr_tree_get_int(synonym, "source", 0) == source &&
                    mr_streq(mr_tree_get_string(synonym, "name"),
                             mr_tree_get_string(entry, "name")))
                        return mr_tree_get_string(synonym, "value");
        return NULL;
}

static void put(MrTree *view, const char *part, const char *broker, const MrTree *entry,
                const char *value) {
        if (value)
                mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(view, part), broker),
                                   mr_tree_get_string(entry, "name"), value);
}

/* A broker that cannot apply one override at its start ignores them all. The entry then has the
 * value in force, and only a synonym has the stored one. */
static void add_sources(const MrTree *entry, const char *broker, MrTree *view) {
        const char *value = mr_tree_get_string(entry, "value"),
                   *file = value_from(entry, SOURCE_FILE),
                   *usual = value_from(entry, SOURCE_DEFAULT);
        int64_t source = mr_tree_get_int(entry, "config_source", 0);

        if (source == SOURCE_DYNAMIC_BROKER)
                put(view, "overrides", broker, entry, value_from(entry, source) ?: value);
        if (source == SOURCE_DYNAMIC_BROKER || source == SOURCE_DYNAMIC_DEFAULT)
                put(view, "beneath", broker, entry, file ?: usual);
        if (source == SOURCE_FILE)
                put(view, "read", broker, entry, value);
        if (file && !mr_streq(file, usual))
                put(view, "usual", broker, entry, usual);
}

void kafka_view_configs(const MrTree *configs, const char *broker, MrTree *view) {
        MrTree *kept = mr_tree_need_map(mr_tree_need_map(view, "configs"), broker);

        mr_tree_need_map(mr_tree_need_map(view, "overrides"), broker);
        MR_TREE_EACH (entry, configs) {
                const char *name = mr_tree_get_string(entry, "name"),
                           *value = mr_tree_get_string(entry, "value");
                /* Kafka calls these read-only, too. */
                const char *rates = name ? part_of_rate(name) : NULL;
                if (rates && mr_tree_get_int(entry, "config_source", 0) == SOURCE_DYNAMIC_BROKER)
                        mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(view, rates), broker),
                                           name, value);
                if (is_kept_although_fixed(name))
                        mr_tree_set_string(
                                mr_tree_need_map(mr_tree_need_map(view, "fixed"), broker), name,
                                value);
                if (!name || is_fixed(name, entry) || mr_tree_get_bool(entry, "is_sensitive", true))
                        continue;
                if (mr_starts_with(name, "log."))
                        add_hidden(entry, broker, view);
                /* Without a value it falls back to another key, and can still be set. */
                mr_tree_set(kept, name, mr_tree_new_string(value));
                add_sources(entry, broker, view);
        }
}

/* A broker's own value hides the cluster-wide default, so defaults need their own request. */
void kafka_view_defaults(const MrTree *configs, const char *broker, MrTree *view) {
        MrTree *defaults = mr_tree_need_map(mr_tree_need_map(view, "overrides"), broker);

        MR_TREE_EACH (entry, configs) {
                const char *name = mr_tree_get_string(entry, "name"),
                           *value = mr_tree_get_string(entry, "value");
                /* Kafka hides the value of an option that it does not know. */
                if (name && mr_starts_with(name, "millrace."))
                        value = "true";
                if (name && value &&
                    mr_tree_get_int(entry, "config_source", 0) == SOURCE_DYNAMIC_DEFAULT)
                        mr_tree_set_string(defaults, name, value);
        }
}

void kafka_view_loggers(const MrTree *configs, const char *broker, MrTree *view) {
        MrTree *loggers = mr_tree_need_map(view, "loggers");

        MR_TREE_EACH (entry, configs) {
                const char *name = mr_tree_get_string(entry, "name");
                if (name)
                        mr_tree_set_string(mr_tree_need_map(loggers, broker), name,
                                           mr_tree_get_string(entry, "value"));
        }
}
