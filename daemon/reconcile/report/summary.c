/* Groups the steps of a plan into lines:
 *
 * - Steps with the same verb and cause share a line. The cause is the user's change if that is
 *   known, and the step's own reason otherwise.
 * - Objects that are written for a start or restart are part of that line.
 * - Removals always get their own line. */

#include "summary.h"

#include <string.h>

#include "alloc.h"
#include "reconcile/wait.h"
#include "str.h"

#define NODES_MAX 6
#define OBJECTS_MAX 2
#define WAITS_MAX 3

typedef struct Line {
        const MrTree *first;              /* the first step that it names */
        size_t n;                         /* how many steps it names */
        MrTree *subjects, *nodes, *waits; /* lists of distinct strings, in plan order */
        MrTree *approvals;                /* like waits, but each names a loss */
        MrTree *kinds;                    /* map: kind of object → count */
        bool has_shared;                  /* an object belongs to no single node */
} Line;

typedef struct Summary {
        const MrTree *steps;
        MrTree *starts;   /* map: node or change → index of its first start or restart */
        MrTree *subjects; /* set: the subjects of all steps */
        MrTree *keys;     /* map: verb and cause → index of the line */
        Line *lines;
        size_t n, allocated;
} Summary;

static const char *field(const MrTree *step, const char *key) {
        const char *text = mr_tree_get_string(step, key);

        return text ? text : "";
}

static bool has_verb(const MrTree *step, const char *verb) {
        return mr_streq(field(step, "verb"), verb);
}

static bool is_start(const MrTree *step) {
        return has_verb(step, "start") || has_verb(step, "restart");
}

static bool is_write(const MrTree *step) {
        return has_verb(step, "create") || has_verb(step, "update");
}

static bool is_live_change(const MrTree *step) {
        return is_write(step) && *field(step, "change");
}

static const char *verb_of(const MrTree *step) {
        return is_live_change(step) ? "update" : field(step, "verb");
}

static const char *cause_of(const MrTree *step) {
        return field(step, *field(step, "change") ? "change" : "reason");
}

static void add_once(MrTree *list, const char *text) {
        for (size_t i = mr_tree_size(list); i-- > 0;)
                if (mr_streq(mr_tree_string(mr_tree_at(list, i)), text))
                        return;
        if (*text)
                mr_tree_append(list, mr_tree_new_string(text));
}

/* --- grouping */

static void index_step(Summary *summary, size_t i) {
        const MrTree *step = mr_tree_at(summary->steps, i);
        const char *keys[] = {field(step, "node"), field(step, "change")};

        mr_tree_set_bool(summary->subjects, field(step, "subject"), true);
        for (size_t k = 0; is_start(step) && k < MR_ELEMENTS(keys); k++)
                if (*keys[k] && !mr_tree_get(summary->starts, keys[k]))
                        mr_tree_set_int(summary->starts, keys[k], (int64_t) i);
}

/* Returns the start or restart that a write is part of, or else the step itself. */
static const MrTree *leader_of(const Summary *summary, const MrTree *step) {
        const char *change = field(step, "change");
        int64_t at = mr_tree_get_int(summary->starts, *change ? change : field(step, "node"), -1);

        return is_write(step) && at >= 0 ? mr_tree_at(summary->steps, (size_t) at) : step;
}

static char *key_of(const MrTree *step) {
        return mr_strf("%s %s", verb_of(step), cause_of(step));
}

static Line *line_of(Summary *summary, const MrTree *step) {
        _cleanup_free_ char *key = key_of(step);
        size_t at = (size_t) mr_tree_get_int(summary->keys, key, (int64_t) summary->n);

        if (at < summary->n)
                return &summary->lines[at];
        mr_tree_set_int(summary->keys, key, (int64_t) summary->n);
        MR_GROW(summary->lines, summary->n, summary->allocated);
        summary->lines[summary->n] = (Line){.first = step,
                                            .subjects = mr_tree_new_list(),
                                            .nodes = mr_tree_new_list(),
                                            .waits = mr_tree_new_list(),
                                            .approvals = mr_tree_new_list(),
                                            .kinds = mr_tree_new_map()};
        return &summary->lines[summary->n++];
}

/* A wait for another step of the same plan only repeats the order of the lines. */
static bool is_order_only(const Summary *summary, const MrTree *wait) {
        return mr_streq(field(wait, "reason"), WAIT_TURN) ||
               (mr_streq(field(wait, "kind"), "dependency") &&
                mr_tree_get(summary->subjects, field(wait, "subject")));
}

/* A step in a review has only the text. */
static void add_waits(const Summary *summary, const MrTree *step, Line *line) {
        const MrTree *waits = mr_tree_get(step, "waitsFor");

        if (!waits)
                add_once(line->waits, field(step, "waits"));
        for (size_t i = 0; i < mr_tree_size(waits); i++)
                if (!is_order_only(summary, mr_tree_at(waits, i)))
                        add_once(mr_streq(field(mr_tree_at(waits, i), "kind"), "approval")
                                         ? line->approvals
                                         : line->waits,
                                 field(mr_tree_at(waits, i), "message"));
}

static void add_step(Summary *summary, const MrTree *step) {
        const MrTree *leader = leader_of(summary, step);
        const char *subject = field(step, "subject");
        Line *line = line_of(summary, leader);

        add_waits(summary, step, line);
        if (leader != step)
                return;
        _cleanup_free_ char *kind = mr_strndup(subject, strcspn(subject, " "));
        mr_tree_set_int(line->kinds, kind, mr_tree_get_int(line->kinds, kind, 0) + 1);
        if (line->n++ < OBJECTS_MAX)
                add_once(line->subjects, subject);
        add_once(line->nodes, field(step, "node"));
        line->has_shared |= !*field(step, "node");
}

/* "1 route" reads as a total, so it must include the routes that are part of a start. */
static void complete_count(const Summary *summary, const MrTree *step) {
        const char *subject = field(step, "subject");
        _cleanup_free_ char *key = key_of(step), *kind = mr_strndup(subject, strcspn(subject, " "));
        size_t at = (size_t) mr_tree_get_int(summary->keys, key, (int64_t) summary->n);

        if (at >= summary->n || !summary->lines[at].has_shared || leader_of(summary, step) == step)
                return;
        MrTree *kinds = summary->lines[at].kinds;
        if (mr_tree_get(kinds, kind))
                mr_tree_set_int(kinds, kind, mr_tree_get_int(kinds, kind, 0) + 1);
}

/* --- printing */

static void print_names(const MrTree *names, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(names) && i < NODES_MAX; i++)
                mr_buf_printf(out, "%s%s", i > 0 ? ", " : "", mr_tree_string(mr_tree_at(names, i)));
        if (mr_tree_size(names) > NODES_MAX)
                mr_buf_printf(out, " and %zu more", mr_tree_size(names) - NODES_MAX);
}

/* "4 files, 1 unit of k-a-2" */
static void print_counts(const Line *line, MrBuf *out) {
        for (size_t i = 0; i < mr_tree_size(line->kinds); i++) {
                const char *kind = mr_tree_key(line->kinds, i);
                long long n = mr_tree_int(mr_tree_at(line->kinds, i), 0);
                bool drops_y = n > 1 && (mr_ends_with(kind, "cy") || mr_ends_with(kind, "py"));
                const char *plural = drops_y ? "ies" : mr_ends_with(kind, "s") ? "es" : "s";
                mr_buf_printf(out, "%s%lld %.*s%s", i > 0 ? ", " : "", n,
                              (int) strlen(kind) - drops_y, kind, n > 1 ? plural : "");
        }
        if (!line->has_shared) {
                mr_buf_puts(out, " of ");
                print_names(line->nodes, out);
        }
}

static const char *in_plural(const char *reason) {
        static const char *const forms[][2] = {
                {"it does not exist yet", "they do not exist yet"},
                {"it does not run yet", "they do not run yet"},
                {"it is no longer wanted", "they are no longer wanted"},
                {"it is missing", "they are missing"},
                {"it was removed", "they were removed"},
                {"its content differs from the spec", "their content differs from the spec"},
        };

        for (size_t i = 0; i < MR_ELEMENTS(forms); i++)
                if (mr_streq(reason, forms[i][0]))
                        return forms[i][1];
        return reason;
}

static void print_text(const Line *line, MrBuf *out) {
        const MrTree *step = line->first;
        bool is_of_nodes = is_start(step) || has_verb(step, "stop") || is_live_change(step);
        const char *outcome = is_start(step) ? "" : field(step, "outcome");

        if (is_of_nodes && mr_tree_size(line->nodes) > 0)
                print_names(line->nodes, out);
        else if (line->n <= OBJECTS_MAX)
                print_names(line->subjects, out);
        else
                print_counts(line, out);
        mr_buf_printf(out, ": %s", line->n > 1 ? in_plural(cause_of(step)) : cause_of(step));
        if (*outcome)
                mr_buf_printf(out, " (%s)", outcome);
}

static void print_line(const MrTree *line, const char *indent, MrBuf *out) {
        const MrTree *waits = mr_tree_get(line, "waits");
        size_t n_waits = mr_tree_size(waits),
               most = WAITS_MAX + (size_t) mr_tree_get_int(line, "approvals", 0);

        mr_buf_printf(out, "%s%-8s %s\n", indent, field(line, "verb"), field(line, "text"));
        for (size_t i = 0; i < n_waits && i < most; i++)
                mr_buf_printf(out, "%s         waits: %s\n", indent,
                              mr_tree_string(mr_tree_at(waits, i)));
        if (n_waits > most)
                mr_buf_printf(out, "%s         and %zu more; see millctl plan -o wide\n", indent,
                              n_waits - most);
}

MrTree *summary_lines(const MrTree *steps) {
        _cleanup_(mr_tree_freep) MrTree *starts = mr_tree_new_map(), *subjects = mr_tree_new_map(),
                                        *keys = mr_tree_new_map();
        Summary summary = {.steps = steps, .starts = starts, .subjects = subjects, .keys = keys};
        MrTree *lines = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(steps); i++)
                index_step(&summary, i);
        for (size_t i = 0; i < mr_tree_size(steps); i++)
                add_step(&summary, mr_tree_at(steps, i));
        for (size_t i = 0; i < mr_tree_size(steps); i++)
                complete_count(&summary, mr_tree_at(steps, i));
        for (size_t i = 0; i < summary.n; i++) {
                Line *line = &summary.lines[i];
                MrTree *entry = mr_tree_append(lines, mr_tree_new_map());
                _cleanup_buf_ MrBuf text = {};
                print_text(line, &text);
                mr_tree_set_string(entry, "verb", verb_of(line->first));
                mr_tree_set_string(entry, "text", mr_buf_text(&text));
                mr_tree_set_int(entry, "approvals", (int64_t) mr_tree_size(line->approvals));
                MrTree *waits = mr_tree_set(entry, "waits", line->approvals);
                for (size_t k = 0; k < mr_tree_size(line->waits); k++)
                        mr_tree_append(waits, mr_tree_copy(mr_tree_at(line->waits, k)));
                mr_tree_free(line->waits);
                mr_tree_free(line->subjects);
                mr_tree_free(line->nodes);
                mr_tree_free(line->kinds);
        }
        free(summary.lines);
        return lines;
}

void summary_print_wide(const MrTree *steps, MrBuf *out) {
        MR_TREE_EACH (step, steps) {
                const char *verb = mr_tree_get_string(step, "verb"),
                           *waits = mr_tree_get_string(step, "waits"),
                           *outcome = mr_streq(verb, "restart")
                                              ? NULL
                                              : mr_tree_get_string(step, "outcome");
                mr_buf_printf(out, "%-8s %s: %s%s%s%s\n", verb, mr_tree_get_string(step, "subject"),
                              mr_tree_get_string(step, "reason"), outcome ? " (" : "",
                              outcome ? outcome : "", outcome ? ")" : "");
                if (waits)
                        mr_buf_printf(out, "         waits: %s\n", waits);
        }
}

void summary_print(const MrTree *steps, const char *indent, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *lines = summary_lines(steps);

        for (size_t i = 0; i < mr_tree_size(lines); i++)
                print_line(mr_tree_at(lines, i), indent, out);
}
