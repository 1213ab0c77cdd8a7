/* millctl describe: a resource as a tree, from the cluster down to what each node waits for. */

#include <ctype.h>
#include <errno.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/file-errors.h"
#include "ctl/names.h"
#include "ctl/nodes.h"
#include "ctl/procedures.h"
#include "ctl/table.h"
#include "ctl/teams.h"
#include "ctl/verbs/approvals.h"
#include "ctl/verbs/host/hosts.h"
#include "ctl/verdicts.h"
#include "model/conditions.h"
#include "reconcile/report/summary.h"
#include "sdk/alloc.h"
#include "sdk/quantity.h"
#include "sdk/str.h"
#include "sdk/verdict.h"

#define EVENTS_SHOWN 20U

/* The lines and corners of a tree. */
typedef struct Branch {
        const char *item, *last_item, *line, *last_line;
} Branch;

static const Branch *branch(const Ctl *ctl) {
        static const Branch drawn = {"├─ ", "└─ ", "│  ", "   "},
                            plain = {"|- ", "`- ", "|  ", "   "};

        return ctl->is_utf8 ? &drawn : &plain;
}

static char *since_text(int64_t since) {
        if (since <= 0)
                return mr_strdup("");
        _cleanup_free_ char *age = age_text(now_realtime_sec() - since);
        return mr_strf(" for %s", age);
}

static void print_unit(Ctl *ctl, const char *indent, const MrTree *node) {
        const char *unit = mr_tree_get_string(node, "unit");
        int64_t pid = mr_tree_get_int(node, "pid", 0),
                restarts = mr_tree_get_int(node, "restarts", 0);

        if (!unit)
                return;
        if (mr_starts_with(unit, "pod "))
                fprintf(ctl->out, "%s pod          %s", indent, unit + strlen("pod "));
        else
                fprintf(ctl->out, "%s unit         %s", indent, unit);
        if (pid > 0)
                fprintf(ctl->out, ", pid %lld", (long long) pid);
        if (restarts > 0)
                fprintf(ctl->out, ", %lld automatic restart%s", (long long) restarts,
                        restarts == 1 ? "" : "s");
        fputc('\n', ctl->out);
}

static void print_address(Ctl *ctl, const char *indent, const MrTree *node) {
        const char *address = mr_tree_get_string(node, "address");
        const MrTree *ports = mr_tree_get(node, "ports");

        if (!address && mr_tree_size(ports) == 0)
                return;
        fprintf(ctl->out, "%s address      %s", indent, address ? address : "(unknown)");
        for (size_t i = 0; i < mr_tree_size(ports); i++)
                fprintf(ctl->out, "%s %s %lld", i > 0 ? "," : ":", mr_tree_key(ports, i),
                        (long long) mr_tree_int(mr_tree_at(ports, i), 0));
        fputc('\n', ctl->out);
}

static void print_storage(Ctl *ctl, const char *indent, const MrTree *node) {
        const MrTree *storage = mr_tree_get(node, "storage");

        MR_TREE_EACH (entry, storage) {
                int64_t size = mr_tree_get_int(entry, "size", 0);
                const char *text = MR_FORMAT_SIZE((uint64_t) size, MR_SIZE_QUANTITY);
                fprintf(ctl->out, "%s storage      %s%s%s%s\n", indent,
                        mr_tree_get_string(entry, "claim"), size > 0 ? ", " : "",
                        size > 0 ? text : "",
                        mr_tree_get_bool(entry, "ephemeral", false) ? ", ephemeral" : "");
        }
}

static void print_certificate(Ctl *ctl, const char *indent, const MrTree *node) {
        int64_t until = mr_tree_get_int(mr_tree_get(node, "certificate"), "notAfter", 0);
        time_t time = (time_t) until;
        char day[16];
        struct tm tm;

        if (until <= 0 || !gmtime_r(&time, &tm))
                return;
        (void) strftime(day, sizeof(day), "%Y-%m-%d", &tm);
        long long days = (long long) ((until - now_realtime_sec()) / 86400);
        fprintf(ctl->out, "%s certificate  until %s, %lld day%s left\n", indent, day, days,
                days == 1 ? "" : "s");
}

static void print_node(Ctl *ctl, const char *base, const MrTree *node, const MrTree *steps,
                       bool is_last) {
        const Branch *lines = branch(ctl);
        const char *waits = node_waits(node, steps), *message = mr_tree_get_string(node, "message");
        bool is_ready = mr_tree_get_bool(node, "ready", false);
        _cleanup_free_ char *since = since_text(mr_tree_get_int(node, "since", 0));
        _cleanup_free_ char *indent =
                mr_strf("%s%s  ", base, is_last ? lines->last_line : lines->line);

        fprintf(ctl->out, "%s%s%s  %s%s%s\n", base, is_last ? lines->last_item : lines->item,
                mr_tree_get_string(node, "name"), mr_tree_get_string(node, "state"), since,
                is_ready ? ", ready" : "");
        if (waits)
                fprintf(ctl->out, "%s reason       %s\n", indent, waits);
        if (mr_tree_get(node, "behind"))
                fprintf(ctl->out, "%s behind       %lld messages\n", indent,
                        (long long) mr_tree_get_int(node, "behind", 0));
        if (message && !is_ready)
                fprintf(ctl->out, "%s says         %s\n", indent, message);
        if (mr_tree_get_string(node, "held"))
                fprintf(ctl->out, "%s held         %s\n", indent, mr_tree_get_string(node, "held"));
        if (mr_tree_get_string(node, "host"))
                fprintf(ctl->out, "%s host         %s\n", indent, mr_tree_get_string(node, "host"));
        if (mr_tree_get_string(node, "runBy"))
                fprintf(ctl->out, "%s run by       %s\n", indent,
                        mr_tree_get_string(node, "runBy"));
        print_unit(ctl, indent, node);
        print_address(ctl, indent, node);
        print_storage(ctl, indent, node);
        print_certificate(ctl, indent, node);
}

static const char *group_of(const MrTree *node) {
        const char *group = mr_tree_get_string(node, "group");
        return group ? group : "nodes";
}

/* Nodes of one group stand together in the list. */
static void print_nodes(Ctl *ctl, const MrTree *nodes, const MrTree *steps) {
        for (size_t i = 0, end; i < mr_tree_size(nodes); i = end) {
                const char *group = group_of(mr_tree_at(nodes, i));
                size_t n_ready = 0;

                for (end = i;
                     end < mr_tree_size(nodes) && mr_streq(group_of(mr_tree_at(nodes, end)), group);
                     end++)
                        n_ready += mr_tree_get_bool(mr_tree_at(nodes, end), "ready", false);
                bool is_last = end == mr_tree_size(nodes);
                fprintf(ctl->out, "%s%s  %zu of %zu ready\n",
                        is_last ? branch(ctl)->last_item : branch(ctl)->item, group, n_ready,
                        end - i);
                for (size_t k = i; k < end; k++)
                        print_node(ctl, is_last ? branch(ctl)->last_line : branch(ctl)->line,
                                   mr_tree_at(nodes, k), steps, k + 1 == end);
        }
}

/* A new list with the nodes of the spec, and then the others that still exist. */
static MrTree *nodes_of(const MrTree *answer) {
        static const char *const keys[] = {"nodes", "unspecified"};
        MrTree *all = mr_tree_new_list();

        for (size_t k = 0; k < MR_ELEMENTS(keys); k++)
                for (size_t i = 0; i < mr_tree_size(mr_tree_get(answer, keys[k])); i++)
                        mr_tree_append(all,
                                       mr_tree_copy(mr_tree_at(mr_tree_get(answer, keys[k]), i)));
        return all;
}

static const MrTree *condition(const MrTree *status, const char *type) {
        return mr_tree_element(mr_tree_get(status, "conditions"), "type", type);
}

/* "ready", and how far a change is. */
static void print_state(Ctl *ctl, const MrTree *status) {
        const MrTree *reconciling = condition(status, CONDITION_RECONCILING);
        const char *ready = mr_tree_get_string(condition(status, CONDITION_READY), "status"),
                   *activity = mr_tree_get_string(reconciling, "reason");

        fputs(!ready                    ? "not checked yet"
              : mr_streq(ready, "True") ? "ready"
                                        : "not ready",
              ctl->out);
        if (activity && mr_streq(mr_tree_get_string(reconciling, "status"), "True"))
                fprintf(ctl->out, ", %c%s: %s", tolower((unsigned char) *activity), activity + 1,
                        mr_tree_get_string(reconciling, "message"));
        fputc('\n', ctl->out);
}

static bool has_message(const MrTree *list, const char *text) {
        MR_TREE_EACH (entry, list)
                if (mr_matches(mr_tree_get_string(entry, "type") ?: "Warning",
                               "Warning|Ready|Reconcil.*") &&
                    strstr(mr_tree_get_string(entry, "message") ?: "", text))
                        return true;
        return false;
}

/* It leaves out details that a condition or a procedure shows. */
static void print_verdict(Ctl *ctl, const MrKind *kind, const MrTree *answer) {
        const MrTree *status = mr_tree_get(answer, "status");
        _cleanup_(mr_tree_freep) MrTree *known = mr_tree_new_map();
        const char *state = verdicts_state(ctl, kind, status, known),
                   *message = mr_tree_find_string(status, "verdict.message"),
                   *details = mr_tree_find_string(status, "verdict.details");

        if (state)
                fprintf(ctl->out, "%s verdict     %s%s%s\n", branch(ctl)->line, state,
                        message ? ": " : "", message ?: "");
        if (details && !has_message(mr_tree_get(status, "conditions"), details) &&
            !has_message(mr_tree_get(answer, "procedures"), details))
                fprintf(ctl->out, "%s             %s\n", branch(ctl)->line, details);
}

static void print_head(Ctl *ctl, const MrKind *kind, const MrTree *answer) {
        const MrTree *ready = condition(mr_tree_get(answer, "status"), "Ready"),
                     *paused = condition(mr_tree_get(answer, "status"), "ReconciliationPaused");
        const char *value = mr_tree_get_string(ready, "status"),
                   *message = mr_tree_get_string(ready, "message");
        const char *error = mr_tree_get_string(answer, "error"),
                   *source = mr_tree_get_string(answer, "source");

        fprintf(ctl->out, "%s %s%s%s  ", mr_tree_get_string(answer, "kind"),
                kind->is_global ? "" : mr_tree_get_string(answer, "namespace"),
                kind->is_global ? "" : "/", mr_tree_get_string(answer, "name"));
        print_state(ctl, mr_tree_get(answer, "status"));
        print_verdict(ctl, kind, answer);
        if (message && !mr_streq(value, "True"))
                fprintf(ctl->out, "%s reason      %s\n", branch(ctl)->line, message);
        if (mr_streq(mr_tree_get_string(paused, "status"), "True"))
                fprintf(ctl->out, "%s paused      %s\n", branch(ctl)->line,
                        mr_tree_get_string(paused, "message"));
        if (error && !mr_streq(error, message))
                fprintf(ctl->out, "%s error       %s\n", branch(ctl)->line, error);
        if (source)
                fprintf(ctl->out, "%s source      %s\n", branch(ctl)->line,
                        mr_starts_with(source, "file:") ? source + strlen("file:")
                        : mr_streq(source, "platform")  ? "the Kubernetes API"
                                                        : "the local API");
        if (mr_tree_get_string(answer, "fileError"))
                fprintf(ctl->out, "%s file error  %s. Its previous content stays in effect.\n",
                        branch(ctl)->line, mr_tree_get_string(answer, "fileError"));
        if (mr_tree_get_string(answer, "platform"))
                fprintf(ctl->out, "%s platform    %s\n", branch(ctl)->line,
                        mr_tree_get_string(answer, "platform"));
        if (mr_tree_get_string(answer, "survival"))
                fprintf(ctl->out, "%s hosts       %s\n", branch(ctl)->line,
                        mr_tree_get_string(answer, "survival"));
}

/* On several hosts, the warning NoStandby says it. */
static void print_backup_risk(Ctl *ctl, const MrTree *answer) {
        const char *risk = mr_tree_get_string(answer, "backupRisk");

        if (risk && !has_message(mr_tree_find(answer, "status.conditions", false), risk))
                fprintf(ctl->out, "%s backup      %s; see 'millctl help backup'\n",
                        branch(ctl)->line, risk);
}

static void print_hints(Ctl *ctl, const MrTree *hints) {
        if (mr_tree_size(hints) > 0)
                fputs("\nBetter placement; 'millctl move NODE HOST' moves a node\n", ctl->out);
        for (size_t i = 0; i < mr_tree_size(hints); i++)
                fprintf(ctl->out, "  %s\n", mr_tree_string(mr_tree_at(hints, i)));
}

/* Says where the verdict does not cover a listener. */
static void print_unchecked(Ctl *ctl, const MrTree *check) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *never = mr_tree_new_map();
        const MrTree *brokers = mr_tree_get(check, "brokers");
        const bool only_names = mr_tree_get_bool(check, "onlyNames", false);
        const char *indent = mr_arena_strf(arena, "%s%15s", branch(ctl)->line, "");

        for (size_t i = 0; i < mr_tree_size(brokers); i++) {
                const char *answered = mr_tree_get_string(mr_tree_at(brokers, i), "answered");
                if (only_names ? !answered : !mr_streq(answered, "port"))
                        mr_tree_set(never,
                                    mr_tree_get_string(mr_tree_at(brokers, i), "address") ?: "",
                                    NULL);
        }
        if (mr_tree_get_string(check, "skipped"))
                fprintf(ctl->out, "%snot checked, because %s\n", indent,
                        mr_tree_get_string(check, "skipped"));
        if (only_names)
                fprintf(ctl->out, "%sonly its names are checked\n", indent);
        if (mr_tree_size(never) > 0)
                fprintf(ctl->out, "%snever answered the daemon: %s\n", indent,
                        mr_names_text(arena, never));
}

/* Listeners of a Kafka cluster, by their bootstrap addresses. */
static void print_listeners(Ctl *ctl, const MrTree *status) {
        const MrTree *listeners = mr_tree_get(status, "listeners");

        MR_TREE_EACH (listener, listeners) {
                const char *name = mr_tree_get_string(listener, "name"),
                           *servers = mr_tree_get_string(listener, "bootstrapServers");
                if (!name || !servers)
                        continue;
                fprintf(ctl->out, "%s listener    %s: %s\n", branch(ctl)->line, name, servers);
                print_unchecked(ctl, mr_tree_get(mr_tree_get(status, "listenerChecks"), name));
        }
}

static void print_admitted(Ctl *ctl, const MrTree *admits) {
        for (size_t i = 0; i < mr_tree_size(admits); i++)
                fprintf(ctl->out, "%s admits      %s: %s\n", branch(ctl)->line,
                        mr_tree_key(admits, i), mr_tree_string(mr_tree_at(admits, i)));
}

static void print_warnings(Ctl *ctl, const MrTree *status) {
        const MrTree *conditions = mr_tree_get(status, "conditions");
        bool is_first = true;

        MR_TREE_EACH (entry, conditions) {
                if (!mr_streq(mr_tree_get_string(entry, "type"), "Warning"))
                        continue;
                if (is_first)
                        fputs("\nWarnings\n", ctl->out);
                is_first = false;
                fprintf(ctl->out, "  %s: %s\n", mr_tree_get_string(entry, "reason"),
                        mr_tree_get_string(entry, "message"));
        }
        if (!is_first)
                fputs("  'millctl explain REASON' says what to do.\n", ctl->out);
}

static void print_kept(Ctl *ctl, const MrTree *kept) {
        if (mr_tree_size(kept) == 0)
                return;
        fputs("\nKept storage; 'millctl delete-data NODE' deletes it\n", ctl->out);
        nodes_print_kept(ctl, kept, "  ");
}

static void print_steps(Ctl *ctl, const MrTree *steps) {
        _cleanup_buf_ MrBuf text = {};

        if (mr_tree_size(steps) > 0)
                fputs("\nNext steps\n", ctl->out);
        summary_print(steps, "  ", &text);
        ctl_print(ctl, &text);
}

static void print_events(Ctl *ctl, const MrTree *events) {
        _cleanup_table_ Table table = {};
        size_t n = mr_tree_size(events);

        if (n == 0)
                return;
        table_init(&table, 5);
        for (size_t i = 0; i < 5; i++)
                table_add(&table,
                          ((const char *const[]){"  AGE", "TYPE", "REASON", "NODE", "MESSAGE"})[i]);
        for (size_t i = n > EVENTS_SHOWN ? n - EVENTS_SHOWN : 0; i < n; i++) {
                const MrTree *event = mr_tree_at(events, i);
                const char *node = mr_tree_get_string(event, "node"),
                           *message = mr_tree_get_string(event, "message");
                int64_t count = mr_tree_get_int(event, "count", 1);
                _cleanup_free_ char *age =
                        age_text(now_realtime_sec() - mr_tree_get_int(event, "time", 0));
                _cleanup_free_ char *first =
                        count > 1 ? mr_strf("  %s (x%lld)", age, (long long) count)
                                  : mr_strf("  %s", age);
                table_add(&table, first);
                table_add(&table, mr_tree_get_string(event, "type")
                                          ? mr_tree_get_string(event, "type")
                                          : "");
                table_add(&table, mr_tree_get_string(event, "reason")
                                          ? mr_tree_get_string(event, "reason")
                                          : "");
                table_add(&table, node ? node : "");
                table_add(&table, message ? message : "");
        }
        fputs("\nEvents\n", ctl->out);
        table_print(&table, ctl->out);
}

static void print_all(Ctl *ctl, const MrKind *kind, const MrTree *answer) {
        const MrTree *status = mr_tree_get(answer, "status");

        print_head(ctl, kind, answer);
        print_backup_risk(ctl, answer);
        print_listeners(ctl, status);
        print_admitted(ctl, mr_tree_get(answer, "admits"));
        _cleanup_free_ char *indent = mr_strf("%s ", branch(ctl)->line);
        procedures_print(ctl, answer, indent);
        _cleanup_(mr_tree_freep) MrTree *nodes = nodes_of(answer);
        print_nodes(ctl, nodes, mr_tree_get(answer, "steps"));
        teams_print(status, ctl->out);
        print_kept(ctl, mr_tree_get(answer, "kept"));
        print_hints(ctl, mr_tree_get(answer, "hints"));
        print_warnings(ctl, status);
        if (mr_tree_size(mr_tree_get(status, "approvals")) > 0)
                fputs("\nApprovals\n", ctl->out);
        approvals_print(ctl, status, "  ");
        print_steps(ctl, mr_tree_get(answer, "steps"));
        print_events(ctl, mr_tree_get(answer, "events"));
}

/* Adds the error of the resource's own file to `answer`, which may be NULL, and warns of the
 * others. */
static void add_file_error(Ctl *ctl, MrTree *answer) {
        _cleanup_(mr_tree_freep) MrTree *errors = file_errors_fetch(ctl);
        const char *source = mr_tree_get_string(answer, "source"),
                   *path = source && mr_starts_with(source, "file:") ? source + strlen("file:")
                                                                     : NULL;

        if (path)
                mr_tree_set_string(
                        answer, "fileError",
                        mr_tree_get_string(mr_tree_element(errors, "path", path), "message"));
        file_errors_warn(ctl, errors, path);
}

static int describe_one(Ctl *ctl, const Name *name) {
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), name->kind->plural, name->name, "describe");
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};

        int r = api_get(ctl, target, &answer, &err);
        add_file_error(ctl, answer);
        if (r < 0)
                return ctl_fail(ctl, &err);
        if (mr_streq(ctl->options.output, "json"))
                mr_json_write(answer, MR_JSON_PRETTY, &text);
        else if (mr_streq(ctl->options.output, "yaml"))
                mr_yaml_write(answer, &text);
        else
                print_all(ctl, name->kind, answer);
        ctl_print(ctl, &text);
        return CTL_OK;
}

static int describe_node(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        char **words = ctl->options.arguments;
        const size_t n = ctl->options.n_arguments;

        if (n < 2 || n > 3 || ctl->options.output)
                return ctl_misused(ctl, "give one name, without -o: millctl describe node NAME "
                                        "[FILE]");
        if (!mr_is_object_name(words[1]))
                return ctl_misused(ctl, "\"%s\" cannot be the name of a node", words[1]);
        return node_files_print(ctl, words[1], n > 2 && *words[2] ? words[2] : NULL, &err) < 0
                       ? ctl_fail(ctl, &err)
                       : CTL_OK;
}

int verb_describe(Ctl *ctl) {
        _cleanup_names_ Names names = {};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        int code = CTL_OK;

        if (ctl->options.output && !mr_streq(ctl->options.output, "json") &&
            !mr_streq(ctl->options.output, "yaml"))
                return ctl_misused(ctl, "there is no format %s; use json or yaml",
                                   ctl->options.output);
        if (ctl->options.n_arguments == 0)
                return ctl_misused(ctl, "say what to describe: millctl describe kafka my-cluster");
        if (mr_streq(ctl->options.arguments[0], "node"))
                return describe_node(ctl);
        if (names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        for (size_t i = 0; i < names.n; i++) {
                if (i > 0)
                        fputc('\n', ctl->out);
                int one = describe_one(ctl, &names.items[i]);
                code = one == CTL_OK ? code : one;
        }
        return code;
}
