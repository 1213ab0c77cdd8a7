/* millctl top: the traffic of a cluster. The daemon reads it only while somebody asks. */

#include <inttypes.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "ctl/ctl-api.h"
#include "ctl/table.h"
#include "ctl/verdicts.h"
#include "internal/utf8.h"
#include "sdk/procedure.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

#define PATIENCE_SEC 120
#define CLEAR_SCREEN "\033[H\033[2J"

typedef const char *(*Cell)(MrArena *arena, const MrTree *value);

typedef struct Column {
        const char *title, *key;
        Cell cell;
} Column;

/* Clients choose the names of groups, so no control character may reach the terminal. */
static const char *as_text(MrArena *arena, const MrTree *value) {
        _cleanup_buf_ MrBuf buf = {};

        (void) mr_tree_text(value, &buf);
        return mr_utf8_make_printable(mr_arena_strdup(arena, mr_buf_text(&buf)));
}

static const char *as_size(MrArena *arena, const MrTree *value) {
        return mr_size_text(arena, (int64_t) mr_tree_real(value, 0));
}

static const char *as_rate(MrArena *arena, const MrTree *value) {
        double rate = mr_tree_real(value, 0);

        return mr_arena_strf(arena, "%.*f", rate > 0 && rate < 10, rate);
}

static const char *as_trend(MrArena *arena, const MrTree *value) {
        double rate = mr_tree_real(value, 0), size = rate < 0 ? -rate : rate;

        return size < 0.05 ? "steady" : mr_arena_strf(arena, "%+.*f/s", size < 10, rate);
}

static const char *as_duration(MrArena *arena, const MrTree *value) {
        _cleanup_free_ char *text = age_text(mr_tree_int(value, 0));

        return mr_arena_strdup(arena, text);
}

static const char *as_milliseconds(MrArena *arena, const MrTree *value) {
        return mr_arena_strf(arena, "%" PRId64 "ms", mr_tree_int(value, 0));
}

/* clang-format off */
static const struct {
        const char *name;
        Column columns[10];
} sections[] = {
        {"brokers", {{"BROKER", "id", as_text}, {"LEADERS", "leaders", as_text},
                     {"WRITTEN/S", "bytesPerSecond", as_size},
                     {"MESSAGES/S", "messagesPerSecond", as_rate}, {"DATA", "size", as_size},
                     {"DISK", "capacity", as_size}, {"FREE", "available", as_size},
                     {"FULL IN", "secondsUntilFull", as_duration},
                     {"RESPONSE", "responseMilliseconds", as_milliseconds}}},
        {"topics", {{"TOPIC", "name", as_text}, {"PARTITIONS", "partitions", as_text},
                    {"WRITTEN/S", "bytesPerSecond", as_size},
                    {"MESSAGES/S", "messagesPerSecond", as_rate}, {"SIZE", "size", as_size}}},
        {"groups", {{"GROUP", "name", as_text}, {"STATE", "state", as_text},
                    {"MEMBERS", "members", as_text}, {"LAG", "lag", as_text},
                    {"TREND", "lagPerSecond", as_trend}}},
};
/* clang-format on */

typedef struct Top {
        const char *section; /* NULL: all */
        const MrKind *kind;
        const char *cluster;
        bool is_live; /* it redraws a terminal */
} Top;

static void print_section(Ctl *ctl, const MrTree *report, size_t section, size_t most) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Column *columns = sections[section].columns;
        const char *name = sections[section].name;
        const MrTree *rows = mr_tree_get(report, name);
        size_t n = mr_tree_size(rows) < most ? mr_tree_size(rows) : most, n_columns = 0;
        int64_t all =
                mr_tree_get_int(mr_tree_get(report, "total"), name, (int64_t) mr_tree_size(rows));
        _cleanup_table_ Table table = {};

        while (columns[n_columns].title)
                n_columns++;
        table_init(&table, n_columns);
        for (size_t k = 0; k < n_columns; k++)
                table_add(&table, columns[k].title);
        for (size_t i = 0; i < n; i++)
                for (size_t k = 0; k < n_columns; k++) {
                        const MrTree *value = mr_tree_get(mr_tree_at(rows, i), columns[k].key);
                        table_add(&table, value ? columns[k].cell(arena, value) : "-");
                }
        table_print(&table, ctl->out);
        if (all > (int64_t) n)
                fprintf(ctl->out, "and %" PRId64 " more\n", all - (int64_t) n);
}

/* Shares the lines of a terminal among the tables. Each also needs a title and two more lines. */
static size_t rows_that_fit(Ctl *ctl, const Top *top, const MrTree *report) {
        struct winsize size = {};

        if (!top->is_live || ioctl(fileno(ctl->raw), TIOCGWINSZ, &size) < 0 || size.ws_row == 0)
                return top->section ? SIZE_MAX : 10;
        int64_t lines = size.ws_row - 5;
        if (!top->section)
                lines = (lines - 5 - (int64_t) mr_tree_size(mr_tree_get(report, "brokers"))) / 2;
        return lines > 3 ? (size_t) lines : 3;
}

/* Kafka does not list a broker that is down, so the tables alone would look healthy. */
static void print_verdict(Ctl *ctl, const Top *top) {
        _cleanup_free_ char *target = api_target(top->kind, api_namespace(ctl), top->cluster);
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (api_get(ctl, target, &cluster, &err) < 0)
                return;
        const MrTree *verdict = mr_tree_get(mr_tree_get(cluster, "status"), MR_VERDICT_KEY);
        const char *state = mr_tree_get_string(verdict, "state");
        _cleanup_free_ char *text = verdicts_text(verdict);
        if (state && !mr_streq(state, "Healthy"))
                fprintf(ctl->errors, "%s: %s\n", state, text);
}

static void print_report(Ctl *ctl, const Top *top, const MrTree *report) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *problem = mr_tree_get(report, "problem");
        _cleanup_buf_ MrBuf json = {};

        if (ctl->options.output) {
                mr_json_write(report, MR_JSON_PRETTY, &json);
                return ctl_print(ctl, &json);
        }
        if (top->is_live)
                fputs(CLEAR_SCREEN, ctl->raw);
        for (size_t i = 0; mr_tree_get(report, "brokers") && i < MR_ELEMENTS(sections); i++) {
                if (top->section && !mr_streq(top->section, sections[i].name))
                        continue;
                if (!top->section && i > 0)
                        fputc('\n', ctl->out);
                print_section(ctl, report, i, i == 0 ? SIZE_MAX : rows_that_fit(ctl, top, report));
        }
        (void) fflush(ctl->out);
        print_verdict(ctl, top);
        if (problem)
                fprintf(ctl->errors, "millctl: the reading is incomplete: %s\n",
                        as_text(arena, problem));
        else if (mr_tree_get(report, "pending"))
                fprintf(ctl->errors, "waiting: %s\n", mr_tree_get_string(report, "pending"));
}

/* Without a name, the namespace must have exactly one cluster. The caller frees the name. */
static int find_cluster(Ctl *ctl, const MrKind *kind, char **ret, MrError *err) {
        _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = api_get(ctl, target, &list, err);
        if (r < 0)
                return r;
        size_t n = mr_tree_size(mr_tree_get(list, "items"));
        if (n != 1)
                return mr_fail(err, MR_INVALID, NULL,
                               "the namespace %s has %zu Kafka clusters; name one, or another "
                               "namespace with -n",
                               api_namespace(ctl), n);
        *ret = mr_strdup(mr_tree_find_string(list, "items[0].metadata.name"));
        return 0;
}

static int follow(Ctl *ctl, const Top *top, const char *target) {
        bool repeats = top->is_live || ctl->options.watch;
        int64_t shown = -1;

        for (int waited = 0; repeats || waited < PATIENCE_SEC; waited++, sleep(1)) {
                _cleanup_(mr_tree_freep) MrTree *report = NULL;
                _cleanup_error_ MrError err = MR_ERROR_INIT;

                if (api_get(ctl, target, &report, &err) < 0)
                        return ctl_fail(ctl, &err);
                if ((mr_tree_get(report, "pending") && !top->is_live) ||
                    mr_tree_get_int(report, "time", 0) == shown)
                        continue;
                if (shown >= 0 && !top->is_live)
                        fputc('\n', ctl->out);
                shown = mr_tree_get_int(report, "time", 0);
                print_report(ctl, top, report);
                if (!repeats)
                        return mr_tree_get(report, "brokers") ? CTL_OK : CTL_FAILED;
        }
        (void) ctl_fail_text(ctl, "the daemon has no two readings of %s yet; see its status",
                             top->cluster);
        return CTL_TIMEOUT;
}

int verb_top(Ctl *ctl) {
        const Options *options = &ctl->options;
        Top top = {.is_live = !options->output && isatty(fileno(ctl->raw))};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *only = NULL;

        for (size_t i = 0; options->n_arguments > 0 && i < MR_ELEMENTS(sections); i++)
                if (mr_streq(options->arguments[0], sections[i].name))
                        top.section = sections[i].name;
        size_t first = top.section != NULL;
        if (options->n_arguments > first + 1)
                return ctl_misused(ctl, "name brokers, topics or groups, and then one cluster");
        if (options->output && !mr_streq(options->output, "json"))
                return ctl_misused(ctl, "the only format is json");
        if (ctl_kind(ctl, "kafka", &top.kind, &err) < 0 ||
            (options->n_arguments == first && find_cluster(ctl, top.kind, &only, &err) < 0))
                return ctl_fail(ctl, &err);
        top.cluster = only ? only : options->arguments[first];
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), top.kind->plural, top.cluster, "traffic");
        return follow(ctl, &top, target);
}
