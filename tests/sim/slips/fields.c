/* Walks the field tables, and makes the wrong values that a user could give each field. */

#include <string.h>

#include "slips.h"

typedef struct Walk {
        const Registry *registry;
        const char *key;
        const MrTree *document;
        MrTree *near, *far;
} Walk;

static MrTree *some_object(const MrField *fields);

/* Tried in turn for a field with a pattern. */
static const char *const texts[] = {"other", "4.4.0", "3.9.2", "3.9",          "3.9-IV0",
                                    "768m",  "2Gi",   "1",     "192.0.2.0/24", "/other"};

/* A pattern that takes any word gives only that. */
static void add_texts(const MrField *field, MrTree *values) {
        for (size_t i = 0; i < MR_ELEMENTS(texts); i++) {
                if (field->pattern && !mr_matches(texts[i], field->pattern))
                        continue;
                mr_tree_append(values, mr_tree_new_string(texts[i]));
                if (i == 0)
                        return;
        }
}

static void add_numbers(const MrField *field, const MrTree *now, MrTree *values) {
        const int64_t n = mr_tree_int(now, field->min), all[] = {n + 1, n - 1, 1, 0};

        for (size_t i = 0; i < (now ? MR_ELEMENTS(all) : 1); i++)
                if (!tree_has_number(values, all[i]))
                        mr_tree_append(values, mr_tree_new_int(all[i]));
}

static void add_json(MrTree *values, const char *json) {
        mr_tree_append(values, mr_json_parse(json));
}

/* The list without one of its elements. */
static void add_shorter(const MrTree *now, MrTree *values) {
        for (size_t i = 0; mr_tree_size(now) > 1 && i < mr_tree_size(now); i++)
                mr_tree_remove_at(mr_tree_append(values, mr_tree_copy(now)), i);
}

static void add_list(MrTree *values, MrTree *take_item) {
        mr_tree_append(mr_tree_append(values, mr_tree_new_list()), take_item);
}

static MrTree *values_of(const MrField *field, const MrTree *now) {
        _cleanup_(mr_tree_freep) MrTree *items = mr_tree_new_list();
        MrTree *values = mr_tree_new_list();

        switch (field->type) {
        case MR_TYPE_BOOL:
                add_json(values, "true");
                add_json(values, "false");
                break;
        case MR_TYPE_INT:
        case MR_TYPE_NUMBER:
                add_numbers(field, now, values);
                break;
        case MR_TYPE_BYTES:
                add_json(values, "\"2Gi\"");
                add_json(values, "\"512Mi\"");
                break;
        case MR_TYPE_MILLI:
                add_json(values, "\"500m\"");
                break;
        case MR_TYPE_STRING:
                add_texts(field, values);
                break;
        case MR_TYPE_ENUM:
                for (const MrEnum *value = field->values; value->name; value++)
                        mr_tree_append(values, mr_tree_new_string(value->name));
                break;
        case MR_TYPE_STRINGS:
                add_texts(field, items);
                add_list(values, mr_tree_copy(mr_tree_at(items, 0)));
                add_shorter(now, values);
                break;
        case MR_TYPE_INTS:
                add_json(values, "[1]");
                break;
        case MR_TYPE_LIST:
                add_list(values, some_object(field->fields));
                add_shorter(now, values);
                break;
        case MR_TYPE_OBJECT:
                mr_tree_append(values, some_object(field->fields));
                break;
        default:
                add_json(values, field->flags & MR_ONLY_LIST ? "[]" : "{\"other\":\"other\"}");
        }
        return values;
}

/* With what it requires. */
static MrTree *some_object(const MrField *fields) {
        MrTree *object = mr_tree_new_map();

        for (const MrField *field = fields; field && field->type != MR_TYPE_NONE; field++) {
                if (!(field->flags & MR_REQUIRED))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *values = values_of(field, NULL);
                mr_tree_set(object, field->name, mr_tree_copy(mr_tree_at(values, 0)));
        }
        return object;
}

static char *edit_of(const char *path, const MrTree *value) {
        MrBuf text = {};

        mr_buf_printf(&text, " %s%s", path, value ? "=" : "");
        if (value)
                mr_json_write(value, 0, &text);
        return mr_buf_take(&text);
}

/* A user who gets an error about a neighbouring field removes that field. */
static bool drop_refused(MrTree *document, const char *path, const MrError *err, MrBuf *edits) {
        const char *other = err->path;

        if (!other || !mr_tree_find(document, other, false) || mr_starts_with(path, other) ||
            mr_ends_with(other, "]") ||
            strncmp(path, other, (size_t) (strrchr(path, '.') - path)) != 0)
                return false;
        slip_put(document, other, NULL);
        mr_buf_printf(edits, " %s", other);
        return true;
}

/* Keeps the step if the daemon admits its document. `before` creates the parents of the field.
 * There are too many such fields to ask for each, so their steps may be refused when played. */
static void add_step(const Walk *walk, const char *before, const char *path, const MrTree *value) {
        _cleanup_free_ char *edit = edit_of(path, value);
        _cleanup_buf_ MrBuf step = {};

        mr_buf_printf(&step, "set %s%s%s", walk->key, before, edit);
        if (*before)
                return (void) mr_tree_append(walk->far, mr_tree_new_string(step.data));
        _cleanup_(mr_tree_freep) MrTree *document = mr_tree_copy(walk->document);
        slip_put(document, path, value ? mr_tree_copy(value) : NULL);
        for (int i = 0; i < 4 && !mr_tree_equal(document, walk->document); i++) {
                _cleanup_error_ MrError err = {};
                if (slip_is_admitted(walk->registry, document, &err))
                        return (void) mr_tree_append(walk->near, mr_tree_new_string(step.data));
                if (!drop_refused(document, path, &err, &step))
                        return;
        }
}

/* `now` is the object at `path`. If the document lacks it, `before` has the edits that add it. */
static void walk_fields(const Walk *walk, const MrField *fields, const char *path,
                        const MrTree *now, const char *before) {
        for (const MrField *field = fields; field && field->type != MR_TYPE_NONE; field++) {
                _cleanup_buf_ MrBuf own = {};
                const MrTree *value = mr_tree_get(now, field->name);
                _cleanup_(mr_tree_freep) MrTree *values = values_of(field, value);
                mr_buf_puts(&own, path);
                mr_tree_path_key(&own, field->name);
                MR_TREE_EACH (other, values)
                        add_step(walk, before, own.data, other);
                if (value && !*before)
                        add_step(walk, before, own.data, NULL);

                _cleanup_free_ char *edit = edit_of(own.data, mr_tree_at(values, 0)),
                                    *edits = mr_strf("%s%s", before, value ? "" : edit);
                value = value ?: mr_tree_at(values, 0);
                if (field->type == MR_TYPE_OBJECT)
                        walk_fields(walk, field->fields, own.data, value, edits);
                for (size_t i = 0; field->type == MR_TYPE_LIST && i < mr_tree_size(value); i++) {
                        _cleanup_free_ char *item = mr_strf("%s[%zu]", own.data, i);
                        walk_fields(walk, field->fields, item, mr_tree_at(value, i), edits);
                }
        }
}

/* A map of options has no table of fields. So these are Kafka's options that decide over messages,
 * as a broker and as a topic spell them. */
static const struct {
        const char *of_broker, *of_topic, *value;
} options[] = {
        {"log.cleanup.policy", "cleanup.policy", "\"compact\""},
        {"log.retention.hours", NULL, "24"},
        {"log.retention.ms", "retention.ms", "86400000"},
        {"log.retention.ms", "retention.ms", "-1"},
        {"min.insync.replicas", "min.insync.replicas", "1"},
        {"min.insync.replicas", "min.insync.replicas", "3"},
        {"unclean.leader.election.enable", "unclean.leader.election.enable", "true"},
};

static void add_text(MrTree *list, char *take_text) {
        mr_tree_append(list, mr_tree_new_string(take_text));
        free(take_text);
}

static void walk_options(const Walk *walk, const char *path, bool is_of_topic) {
        static const struct {
                const char *name;
                int64_t ms;
        } units[] = {{"minutes", 60000}, {"hours", 3600000}};
        const MrTree *config = mr_tree_find(walk->document, path, false);

        for (size_t i = 0; config && i < MR_ELEMENTS(options); i++) {
                const char *key = is_of_topic ? options[i].of_topic : options[i].of_broker;
                if (key)
                        add_text(walk->near, mr_strf("set %s %s[\"%s\"]=%s", walk->key, path, key,
                                                     options[i].value));
        }
        /* An option is removed, or replaced by its equal in another unit. */
        MR_TREE_EACH (value, config) {
                const char *key = mr_tree_key(config, value_at);
                add_text(walk->near, mr_strf("set %s %s[\"%s\"]", walk->key, path, key));
                for (size_t i = 0; !is_of_topic && mr_ends_with(key, ".ms") && i < 2; i++)
                        add_text(walk->near,
                                 mr_strf("set %s %s[\"%s\"] %s[\"%.*s%s\"]=%" PRId64, walk->key,
                                         path, key, path, (int) strlen(key) - 2, key, units[i].name,
                                         mr_tree_int(value, 0) / units[i].ms));
        }
}

void slips_of_fields(const Registry *registry, const MrTree *documents, MrTree *near, MrTree *far) {
        MR_TREE_EACH (document, documents) {
                _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
                const MrKind *kind = registry_find(registry, mr_tree_get_string(document, "kind"));
                const Walk walk = {registry, mr_tree_key(documents, document_at), document, near,
                                   far};
                walk_fields(&walk, registry_whole(registry, kind, arena).spec, "spec",
                            mr_tree_get(document, "spec"), "");
                walk_options(&walk, "spec.kafka.config", false);
                walk_options(&walk, "spec.config", true);
        }
}
