#include "connect/answers.h"

#include <string.h>

#include "internal/utf8.h"
#include "sdk/str.h"
#include "sdk/tenant.h"

/* These end in a status, whose size an API server limits. */
#define WORD_MAX 512U
#define MESSAGE_MAX 1000U
#define TRACE_MAX 2000U
#define ITEMS_MAX 1000U
/* Further failed tasks usually have the same cause. */
#define TRACES_MAX 10U

static MrTree *parse(const char *text, size_t size, MrTreeType type) {
        MrTree *tree = NULL;

        if (mr_json_read(text, size, NULL, &tree, NULL) < 0)
                return NULL;
        return mr_tree_type(tree) == type ? tree : mr_tree_free(tree);
}

bool connect_answer_is_ok(const ConnectAnswer *answer) {
        return !answer->error && answer->status / 100 == 2;
}

MrTree *connect_answer_map(const ConnectAnswer *answer) {
        return connect_answer_is_ok(answer) ? parse(answer->text, answer->size, MR_TREE_MAP) : NULL;
}

/* --- failures */

static bool says(const ConnectAnswer *answer, unsigned status, const char *words) {
        return !answer->error && answer->status == status &&
               memmem(answer->text, answer->size, words, strlen(words));
}

bool connect_answer_is_name_taken(const ConnectAnswer *answer) {
        return says(answer, 409, " already exists");
}

/* Connect uses 409 for several things, and answers some reads with 500 during a rebalance. */
bool connect_answer_is_rebalance(const ConnectAnswer *answer) {
        return (says(answer, 409, "") && !connect_answer_is_name_taken(answer)) ||
               says(answer, 500, "rebalance is expected");
}

bool connect_answer_is_missing(const ConnectAnswer *answer) {
        return says(answer, 404, "\"error_code\"");
}

bool connect_answer_is_starting(const ConnectAnswer *answer) {
        return says(answer, 404, "") && !connect_answer_is_missing(answer);
}

static char *to_one_line(char *text) {
        text[mr_utf8_fit(text, MESSAGE_MAX)] = '\0';
        for (char *c = text; *c; c++)
                *c = (unsigned char) *c < ' ' ? ' ' : *c;
        return text;
}

char *connect_answer_why(const ConnectAnswer *answer, const MrTree *hidden) {
        if (answer->error)
                return mr_strdup(answer->error);
        if (connect_answer_is_starting(answer))
                return mr_strdup("the worker is still starting");
        _cleanup_(mr_tree_freep) MrTree *body = parse(answer->text, answer->size, MR_TREE_MAP);
        const char *message = mr_tree_get_string(body, "message");
        if (!message)
                return mr_strf("Connect gave an unexpected answer with the HTTP status %u",
                               answer->status);
        char *text = mr_entity_hide(message, hidden),
             *advice = strstr(text, "\nYou can also find the above list");
        if (advice)
                *advice = '\0';
        return to_one_line(text);
}

char *connect_answer_invalid_options(const ConnectAnswer *answer, const MrTree *hidden) {
        _cleanup_(mr_tree_freep) MrTree *body = connect_answer_map(answer);
        const MrTree *options = mr_tree_get(body, "configs");
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        for (size_t i = 0; i < mr_tree_size(options) && text.size < MESSAGE_MAX; i++) {
                const MrTree *option = mr_tree_get(mr_tree_at(options, i), "value");
                /* Further errors of an option follow from its first. */
                const char *name = mr_tree_get_string(option, "name"),
                           *error = mr_tree_string(mr_tree_at(mr_tree_get(option, "errors"), 0));
                if (name && error)
                        mr_buf_printf(&text, "%s option %s: %s",
                                      text.size > 0 ? ";" : "Connect refuses the", name, error);
        }
        return text.size > 0 ? to_one_line(mr_entity_hide(text.data, hidden)) : NULL;
}

/* --- connectors */

static void keep_word(MrTree *to, const MrTree *from, const char *key) {
        const char *text = mr_tree_get_string(from, key);

        if (text)
                mr_tree_set(to, key, mr_tree_new_string_n(text, mr_utf8_fit(text, WORD_MAX)));
}

static size_t append_line(MrBuf *out, const char *line) {
        size_t n = strcspn(line, "\n");

        if (out->size + n < TRACE_MAX)
                mr_buf_append(out, line, n + (line[n] == '\n'));
        return n + (line[n] == '\n');
}

/* The causes at the end of a Java trace say the most, so only the first frame of each stays. A line
 * is never cut, because a part of a secret value could not be masked. */
static void keep_trace(MrTree *to, const char *trace) {
        _cleanup_buf_ MrBuf kept = {};
        bool was_frame = false;

        while (*trace) {
                bool is_frame = *trace == '\t';
                if (is_frame && was_frame)
                        trace += strcspn(trace, "\n") + (strchr(trace, '\n') != NULL);
                else
                        trace += append_line(&kept, trace);
                was_frame = is_frame;
        }
        mr_tree_set_string(to, "trace", mr_buf_text(&kept));
}

static MrTree *instance_of(const MrTree *from, unsigned *n_traces) {
        MrTree *instance = mr_tree_new_map();
        const char *trace = mr_tree_get_string(from, "trace");

        mr_tree_set_string(instance, "state", "UNASSIGNED");
        keep_word(instance, from, "state");
        keep_word(instance, from, "worker_id");
        keep_word(instance, from, "version");
        if (trace && (*n_traces)++ < TRACES_MAX)
                keep_trace(instance, trace);
        return instance;
}

static MrTree *status_of(const MrTree *from) {
        const MrTree *tasks = mr_tree_get(from, "tasks");
        MrTree *status = mr_tree_new_map();
        unsigned n_traces = 0;

        keep_word(status, from, "name");
        keep_word(status, from, "type");
        mr_tree_set(status, "connector", instance_of(mr_tree_get(from, "connector"), &n_traces));
        MrTree *kept = mr_tree_need_list(status, "tasks");
        for (size_t i = 0; i < mr_tree_size(tasks) && i < ITEMS_MAX; i++)
                mr_tree_set_int(mr_tree_append(kept, instance_of(mr_tree_at(tasks, i), &n_traces)),
                                "id", mr_tree_get_int(mr_tree_at(tasks, i), "id", (int64_t) i));
        return status;
}

static bool add_connector(MrTree *all, const char *member, size_t size) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_buf_putc(&text, '{');
        mr_buf_append(&text, member, size);
        mr_buf_putc(&text, '}');
        _cleanup_(mr_tree_freep) MrTree *one = parse(text.data, text.size, MR_TREE_MAP);
        if (mr_tree_size(one) == 0)
                return one && mr_tree_size(all) == 0;
        const MrTree *config = mr_tree_find(mr_tree_at(one, 0), "info.config", false),
                     *status = mr_tree_get(mr_tree_at(one, 0), "status");
        /* Connect has no configuration of a connector that was just deleted. */
        if (mr_tree_type(config) != MR_TREE_MAP)
                return mr_tree_type(mr_tree_at(one, 0)) == MR_TREE_MAP;
        MrTree *body = mr_tree_set(all, mr_tree_key(one, 0), mr_tree_new_map()),
               *kept = mr_tree_need_map(body, "config");
        for (size_t i = 0; i < mr_tree_size(config); i++)
                mr_tree_set(kept, mr_tree_key(config, i),
                            mr_tree_new_string(mr_tree_string(mr_tree_at(config, i))));
        if (mr_tree_type(status) == MR_TREE_MAP)
                mr_tree_set(body, "status", status_of(status));
        return true;
}

/* The place of the comma or brace that ends the member of an object at `at`, or `size`. */
static size_t member_end(const char *text, size_t size, size_t at) {
        bool is_in_string = false;

        for (size_t depth = 0; at < size; at++) {
                char c = text[at];
                if (is_in_string) {
                        at += c == '\\';
                        is_in_string = c != '"';
                        continue;
                }
                if (depth == 0 && (c == ',' || c == '}'))
                        return at;
                is_in_string = c == '"';
                depth += c == '{' || c == '[';
                depth -= depth > 0 && (c == '}' || c == ']');
        }
        return size;
}

/* Each connector is parsed by itself, so the limits of a document do not limit their number. */
MrTree *connect_answer_connectors(const ConnectAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *all = mr_tree_new_map();

        if (!connect_answer_is_ok(answer) || answer->size == 0 || answer->text[0] != '{')
                return NULL;
        for (size_t at = 1;;) {
                size_t end = member_end(answer->text, answer->size, at);
                if (end == answer->size || !add_connector(all, answer->text + at, end - at))
                        return NULL;
                if (answer->text[end] == '}')
                        return TAKE(all);
                at = end + 1;
        }
}

/* --- lists */

MrTree *connect_answer_plugins(const ConnectAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *list =
                connect_answer_is_ok(answer) ? parse(answer->text, answer->size, MR_TREE_LIST)
                                             : NULL;
        MrTree *plugins = list ? mr_tree_new_list() : NULL;

        for (size_t i = 0; i < mr_tree_size(list) && i < ITEMS_MAX; i++) {
                MrTree *plugin = mr_tree_append(plugins, mr_tree_new_map());
                keep_word(plugin, mr_tree_at(list, i), "class");
                keep_word(plugin, mr_tree_at(list, i), "type");
                keep_word(plugin, mr_tree_at(list, i), "version");
        }
        return plugins;
}

MrTree *connect_answer_topics(const ConnectAnswer *answer) {
        _cleanup_(mr_tree_freep) MrTree *map = connect_answer_map(answer),
                                        *names = mr_tree_new_map();
        const MrTree *list = mr_tree_get(mr_tree_at(map, 0), "topics");

        if (mr_tree_type(list) != MR_TREE_LIST)
                return NULL;
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *name = mr_tree_string(mr_tree_at(list, i));
                if (name && strlen(name) <= WORD_MAX)
                        mr_tree_set(names, name, NULL);
        }
        MrTree *topics = mr_tree_new_list();
        for (size_t i = 0; i < mr_tree_size(names) && i < ITEMS_MAX; i++)
                mr_tree_append(topics, mr_tree_new_string(mr_tree_key(names, i)));
        return topics;
}
