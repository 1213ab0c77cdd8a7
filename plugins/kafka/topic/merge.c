/* The three-way merge of a topic, field by field. The base is the last value on which the resource
 * and Kafka agreed. The side that differs from the base has changed.
 *
 * The record of a merge is stored before its changes are applied, and it names them. So after a
 * crash the next merge does not mistake the daemon's own change for a user's. */

#include "topic.h"

#include <float.h>
#include <stdlib.h>
#include <string.h>

#include "plugins/kafka/options/options.h"

bool topic_is_count(const char *field) {
        return mr_streq(field, TOPIC_PARTITIONS) || mr_streq(field, TOPIC_REPLICAS);
}

static void add_field(MrPairs *fields, const char *field, const MrTree *value, MrArena *arena) {
        _cleanup_buf_ MrBuf text = {};

        if (mr_tree_type(value) == MR_TREE_NULL || topic_is_throttle(field))
                return;
        mr_tree_text(value, &text);
        for (size_t i = 0; i < mr_tree_size(value); i++) {
                mr_buf_puts(&text, i > 0 ? "," : "");
                mr_tree_text(mr_tree_at(value, i), &text);
        }
        mr_pairs_set(arena, fields, field, mr_arena_strdup(arena, mr_buf_text(&text)));
}

MrPairs topic_fields(const MrTree *topic, MrArena *arena) {
        const MrTree *config = mr_tree_get(topic, "config");
        MrPairs fields = {};

        for (size_t i = 0; i < mr_tree_size(config); i++)
                add_field(&fields, mr_tree_key(config, i), mr_tree_at(config, i), arena);
        add_field(&fields, TOPIC_PARTITIONS, mr_tree_get(topic, TOPIC_PARTITIONS), arena);
        add_field(&fields, TOPIC_REPLICAS, mr_tree_get(topic, TOPIC_REPLICAS), arena);
        return fields;
}

void topic_set_field(MrTree *topic, const char *field, const char *value) {
        if (topic_is_count(field))
                mr_tree_set_int(topic, field, number_or(value, 0));
        else if (value)
                mr_tree_set_string(mr_tree_need_map(topic, "config"), field, value);
        else
                mr_tree_remove(mr_tree_get(topic, "config"), field);
}

static MrTree *list_of(const char *text) {
        MrTree *list = mr_tree_new_list();

        for (const char *at = text; *at; at += *at == ',') {
                mr_tree_append(list, mr_tree_new_string_n(at, strcspn(at, ",")));
                at += strcspn(at, ",");
        }
        return list;
}

/* A number or a boolean, if that has the same spelling. Many tools round longer numbers. */
static MrTree *scalar_of(const char *text) {
        _cleanup_(mr_tree_freep) MrTree *value =
                strlen(text) <= DBL_DIG ? mr_json_parse(text) : NULL;
        _cleanup_buf_ MrBuf spelling = {};

        return mr_tree_text(value, &spelling) && mr_streq(mr_buf_text(&spelling), text)
                       ? TAKE(value)
                       : mr_tree_new_string(text);
}

/* To a server-side apply, 1000 and "1000" are a conflict. */
void topic_take_field(MrTree *spec, const char *field, const char *value) {
        MrTreeType type = mr_tree_type(mr_tree_get(mr_tree_get(spec, "config"), field));

        if (!value || topic_is_count(field) || type == MR_TREE_STRING)
                topic_set_field(spec, field, value);
        else
                mr_tree_set(mr_tree_need_map(spec, "config"), field,
                            type == MR_TREE_LIST ? list_of(value) : scalar_of(value));
}

static bool is_same_number(const char *a, const char *b) {
        char *end_a, *end_b;
        int64_t x, y;

        if (mr_parse_int(a, &x) == 0 && mr_parse_int(b, &y) == 0)
                return x == y;
        return *a && *b && strtod(a, &end_a) == strtod(b, &end_b) && !*end_a && !*end_b;
}

/* Kafka returns values in its own spelling: "0.50" as "0.5", "a, b" as "a,b", "TRUE" as "true". */
static bool is_same(const char *a, const char *b) {
        if (!a || !b)
                return a == b;
        if (is_same_number(a, b))
                return true;
        if (strcasecmp(a, "true") == 0 || strcasecmp(a, "false") == 0)
                return strcasecmp(a, b) == 0;
        for (;; a++, b++) {
                a += strspn(a, " \t\n");
                b += strspn(b, " \t\n");
                if (*a != *b || !*a)
                        return *a == *b;
        }
}

/* A change of the last merge that has arrived counts as agreed. */
static const char *base_of(const MrTree *last, const char *field, const char *spec,
                           const char *kafka) {
        const char *target = mr_tree_get_string(mr_tree_get(last, "target"), field);

        if ((mr_tree_has_string(mr_tree_get(last, "sending"), field) && is_same(kafka, target)) ||
            (mr_tree_has_string(mr_tree_get(last, "taking"), field) && is_same(spec, target)))
                return target;
        return mr_tree_get_string(mr_tree_get(last, "agreed"), field);
}

static void set(MrArena *arena, MrPairs *fields, const char *field, const char *value) {
        if (value)
                mr_pairs_set(arena, fields, field, value);
}

/* A value that the resource took from Kafka is not its author's, for as long as Kafka has it. An
 * old file that is applied again would otherwise undo it unasked. */
static bool note_taken(TopicMerge *merge, const MrTree *last, const char *field, bool is_taken,
                       MrArena *arena) {
        const char *kafka = mr_pairs_get(&merge->kafka, field) ?: "";

        is_taken |= is_same(mr_tree_get_string(mr_tree_get(last, "taken"), field), kafka);
        if (is_taken && !topic_is_count(field))
                mr_pairs_set(arena, &merge->taken, field, kafka);
        return is_taken && !topic_is_count(field);
}

/* The resource wins a conflict, except that Kafka cannot remove partitions. */
static void merge_field(TopicMerge *merge, const MrTree *last, const char *field, MrArena *arena) {
        const char *spec = mr_pairs_get(&merge->spec, field),
                   *kafka = mr_pairs_get(&merge->kafka, field);

        if (is_same(spec, kafka) || (!spec && topic_is_count(field))) {
                set(arena, &merge->agreed, field, kafka);
                (void) note_taken(merge, last, field, merge->is_imported, arena);
                return;
        }
        const char *base = merge->is_resizing && mr_streq(field, TOPIC_REPLICAS)
                                   ? kafka
                                   : base_of(last, field, spec, kafka);
        bool has_drifted = !is_same(kafka, base), kafka_changed = merge->is_two_way && has_drifted;
        bool spec_changed = !is_same(spec, base);
        bool shrinks =
                mr_streq(field, TOPIC_PARTITIONS) && number_or(spec, 0) < number_or(kafka, 0);

        if (kafka_changed && spec_changed)
                mr_strings_add(arena, &merge->conflicts, field);
        if (kafka_changed && (!spec_changed || shrinks)) {
                mr_strings_add(arena, &merge->taking, field);
                set(arena, &merge->target, field, kafka);
        } else if (shrinks) {
                merge->shrinks = true;
        } else {
                mr_strings_add(arena, &merge->sending, field);
                set(arena, &merge->target, field, spec);
                base = merge->is_under_review ? kafka : base;
        }
        const bool was_taken =
                note_taken(merge, last, field, mr_strings_has(&merge->taking, field), arena);
        if ((has_drifted || was_taken) && !merge->is_under_review)
                mr_strings_add(arena, &merge->drifted, field);
        set(arena, &merge->agreed, field, base);
}

void topic_merge(TopicMerge *merge, const MrTree *last, MrArena *arena) {
        for (size_t i = 0; i < merge->spec.n; i++)
                merge_field(merge, last, merge->spec.items[i].key, arena);
        for (size_t i = 0; i < merge->kafka.n; i++)
                if (!mr_pairs_get(&merge->spec, merge->kafka.items[i].key))
                        merge_field(merge, last, merge->kafka.items[i].key, arena);
        const MrTree *taken = mr_tree_get(last, "taken");
        for (size_t i = 0; i < mr_tree_size(taken); i++)
                (void) note_taken(merge, last, mr_tree_key(taken, i), false, arena);
}

static void record_fields(MrTree *record, const char *key, const MrStrings *fields) {
        for (size_t i = 0; i < fields->n; i++)
                mr_tree_append(mr_tree_need_list(record, key),
                               mr_tree_new_string(fields->items[i]));
}

void topic_merge_record(const TopicMerge *merge, MrTree *record) {
        mr_tree_set(record, "agreed", mr_pairs_tree(&merge->agreed));
        if (merge->target.n > 0)
                mr_tree_set(record, "target", mr_pairs_tree(&merge->target));
        if (merge->taken.n > 0)
                mr_tree_set(record, "taken", mr_pairs_tree(&merge->taken));
        record_fields(record, "sending", &merge->sending);
        record_fields(record, "taking", &merge->taking);
}

const char *topic_value_after(const TopicMerge *merge, const char *field) {
        return mr_pairs_get(mr_strings_has(&merge->sending, field) ? &merge->target : &merge->kafka,
                            field);
}

const char *topic_shown(const MrPairs *fields, const char *field) {
        return mr_pairs_get(fields, field) ?: "not set";
}

const char *topic_words(const MrStrings *fields, const MrPairs *from, const MrPairs *to,
                        MrArena *arena) {
        _cleanup_buf_ MrBuf words = {};

        for (size_t i = 0; i < fields->n; i++) {
                const char *field = fields->items[i];
                mr_buf_printf(&words, "%s%s: %s → %s", i > 0 ? ", " : "", field,
                              topic_shown(from, field), topic_shown(to, field));
        }
        return mr_arena_strdup(arena, mr_buf_text(&words));
}
