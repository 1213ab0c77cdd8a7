/* millctl kafka denied: reads the logs of a cluster's nodes, and says which clients were refused.
 * It changes nothing. */

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/relay.h"
#include "ctl/verbs/host/hosts.h"
#include "ctl/verbs/kafka/denials.h"
#include "ctl/verbs/kafka/kafka.h"
#include "internal/names.h"
#include "io/command-name.h"
#include "kafka/configs.h"
#include "sdk/quantity.h"

/* kubectl-millrace reads as many. */
#define LINES_MAX 100000
#define POLL_SEC 5U

typedef struct Log {
        const MrTree *node;
        Denials *denials;
        MrTree *page; /* the next request for a journal */
        PodLog pod;
        int64_t read_sec, lines;
} Log;

typedef struct Reading {
        Admin *admin;
        Denials denials;
        Log *logs;
        size_t n;
} Reading;

static void reading_done(Reading *reading) {
        for (Log *log = reading->logs; log < reading->logs + reading->n; log++)
                mr_tree_free(log->page);
        free(reading->logs);
        denials_done(&reading->denials);
}

static const char *name_of(const Log *log) {
        return mr_tree_get_string(log->node, "name") ?: "";
}

static void note(const Admin *admin, const char *node, const char *text) {
        fprintf(admin->ctl->errors, "note: %s%s%s\n", node ?: "", node ? ": " : "", text);
}

/* --- the logs */

static int read_page(Ctl *ctl, const Log *log, int64_t since, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_copy(log->page);

        mr_tree_remove(request, "lines");
        mr_tree_set_int(request, "since", since);
        return host_read(ctl, request, ret, err);
}

/* Whether the journal has no line from before the first that was asked for. */
static bool is_journal_short(Ctl *ctl, const Log *log) {
        _cleanup_(mr_tree_freep) MrTree *all = NULL, *asked = NULL;

        return read_page(ctl, log, 0, &all, NULL) >= 0 &&
               read_page(ctl, log, log->read_sec, &asked, NULL) >= 0 &&
               mr_tree_equal(mr_tree_at(mr_tree_get(all, "lines"), 0),
                             mr_tree_at(mr_tree_get(asked, "lines"), 0));
}

static void add_journal_line(const char *line, void *userdata) {
        Log *log = userdata;

        denials_add(log->denials, line);
        log->lines++;
}

static int read_journal(Ctl *ctl, Log *log, MrError *err) {
        int r = host_read_journal(ctl, log->page, add_journal_line, log, err);
        if (r > 0) {
                /* The next read begins at the newest lines again. */
                mr_tree_remove(log->page, "after");
                log->lines = LINES_MAX;
        }
        return r;
}

static int read_pod(Ctl *ctl, Log *log, MrError *err) {
        log->pod.before_nsec = log->pod.newest_nsec;
        int r = relay_read_log(ctl, "DENIALS", mr_pod_name(name_of(log)).text,
                               now_realtime_sec() - log->read_sec +
                                       (log->pod.first_sec < 0 ? 0 : POLL_SEC),
                               denials_add_of_pod, &log->pod, err);
        log->lines = log->pod.lines;
        return r;
}

/* The kubelet reads only the newest file of the present container, which may be empty. `was_sec`
 * is when the log began at the read before. */
static bool is_pod_short(const Log *log, int64_t was_sec) {
        const int64_t sec = log->pod.first_sec;

        return sec != was_sec && was_sec != 0 && (sec == 0 || sec >= log->read_sec);
}

/* Long lines use up the pages before the newest are reached. The last 1000 always fit. */
static int read_host(Ctl *ctl, Log *log, MrError *err) {
        int r = read_journal(ctl, log, err);
        if (r < 0 || log->lines < LINES_MAX || mr_tree_get(log->page, "after"))
                return r;
        mr_tree_set_int(log->page, "lines", 1000);
        return read_journal(ctl, log, err);
}

static void read_log(Admin *admin, Log *log, bool is_first) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const int64_t began = now_realtime_sec(), was_sec = log->pod.first_sec;
        Ctl *ctl = admin->ctl;
        const bool is_short = is_first && !ctl->relay.mark && is_journal_short(ctl, log);

        log->lines = 0;
        if ((ctl->relay.mark ? read_pod : read_host)(ctl, log, &err) < 0) {
                _cleanup_free_ char *why = mr_strf("cannot read its log: %s", err.message);
                return admin_problem(admin, name_of(log), why);
        }
        if (log->lines >= LINES_MAX)
                note(admin, name_of(log), "it logs so much that older lines were left out");
        else if (is_short || is_pod_short(log, was_sec))
                note(admin, name_of(log),
                     "its log is shorter than --since, because it is new or was rotated");
        log->read_sec = began;
}

/* Controllers have the same spec for logging, and answer no such request through a broker. */
static void check_levels(Admin *admin, const Log *log) {
        static const MrPair needed[] = {
                {"kafka.authorizer.logger", "denials"},
                {"org.apache.kafka.common.network.Selector", "failed logins"}};
        const char *id = strrchr(name_of(log), '-');
        _cleanup_(mr_tree_freep) MrTree *response = NULL;

        if (!id || !mr_tree_has_string(mr_tree_get(log->node, "duties"), "data"))
                return;
        MrTree *body = mr_tree_new_map();
        configs_add_resource(body, CONFIGS_OF_LOGGERS, id + 1);
        if (admin_call(admin,
                       (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, (int32_t) strtol(id + 1, NULL, 10),
                                      body},
                       &response, NULL) < 0)
                return note(admin, name_of(log),
                            "it does not answer, so its log levels are unknown");
        for (size_t i = 0; i < MR_ELEMENTS(needed); i++) {
                const MrTree *logger = mr_tree_element(
                        mr_tree_find(response, "results[0].configs", false), "name", needed[i].key);
                _cleanup_free_ char *text =
                        mr_strf("it logs no %s; set log4j.logger.%s to INFO in spec.kafka.logging",
                                needed[i].value, needed[i].key);
                if (mr_matches(mr_tree_get_string(logger, "value") ?: "", "WARN|ERROR|FATAL|OFF"))
                        note(admin, name_of(log), text);
        }
}

/* --- advice */

/* A team's users are in other namespaces, which the caller may not be allowed to list. */
static MrTree *users_of(Admin *admin) {
        MrTree *list = NULL;
        const MrKind *kind;

        if (ctl_kind(admin->ctl, "kafkausers", &kind, NULL) < 0)
                return NULL;
        _cleanup_free_ char *all = api_target(kind, NULL, NULL),
                            *own = api_target(kind, api_namespace(admin->ctl), NULL);
        return api_get(admin->ctl, all, &list, NULL) >= 0 ||
                               api_get(admin->ctl, own, &list, NULL) >= 0
                       ? list
                       : NULL;
}

/* "NAMESPACE/NAME", or NULL. The cluster's own namespace comes first. */
static char *resource_of(const Admin *admin, const MrTree *users, const char *principal) {
        const MrTree *found = NULL;

        MR_TREE_EACH_IN (user, users, "items") {
                const MrTree *metadata = mr_tree_get(user, "metadata");
                if (mr_starts_with(principal, "User:") &&
                    mr_streq(mr_tree_get_string(mr_tree_get(user, "status"), "username"),
                             principal + strlen("User:")) &&
                    mr_streq(mr_tree_get_string(mr_tree_get(metadata, "labels"),
                                                "strimzi.io/cluster"),
                             mr_tree_get_string(admin->described, "name")) &&
                    (!found || mr_streq(mr_tree_get_string(metadata, "namespace"),
                                        api_namespace(admin->ctl))))
                        found = metadata;
        }
        return found ? mr_strf("%s/%s", mr_tree_get_string(found, "namespace"),
                               mr_tree_get_string(found, "name"))
                     : NULL;
}

static void advise(const Admin *admin, const MrTree *users, const MrTree *acls, MrTree *row) {
        _cleanup_free_ char *resource = resource_of(admin, users, mr_tree_get_string(row, "user"));
        _cleanup_buf_ MrBuf advice = {};

        mr_tree_set_string(row, "kafkaUser", resource);
        mr_buf_printf(&advice, "%s%s: ", resource ? "KafkaUser " : "no KafkaUser", resource ?: "");
        denials_advise(row, acls, &advice);
        mr_tree_set_string(row, "advice", mr_buf_text(&advice));
}

static void add_rows(Reading *reading) {
        Admin *admin = reading->admin;
        _cleanup_(mr_tree_freep) MrTree *users = NULL, *acls = NULL;

        MR_TREE_EACH (found, reading->denials.rows) {
                MrTree *row = mr_tree_append(admin->rows, mr_tree_copy(found));
                mr_tree_remove(row, "order");
                if (!mr_tree_get(row, "user"))
                        continue;
                if (!users && !(users = users_of(admin))) {
                        note(admin, NULL, "the KafkaUsers cannot be listed, so none is named");
                        users = mr_tree_new_map();
                }
                if (!acls && mr_streq(mr_tree_get_string(row, "by"), "unknown") &&
                    admin_read_acls(admin, NULL, acls = mr_tree_new_list(), NULL) < 0)
                        note(admin, NULL, "the ACLs cannot be read, so a deny rule may match");
                advise(admin, users, acls, row);
        }
        if (reading->denials.has_dropped)
                note(admin, NULL,
                     "there are too many different refusals, so older ones were left out");
}

/* --- the command */

static int check_use(const Admin *admin, int64_t *ret_sec, MrError *err) {
        if (mr_parse_duration(admin_option(admin, "since") ?: "1h", MR_DAY_SEC, ret_sec) < 0 ||
            *ret_sec < 1 || *ret_sec > 365 * MR_DAY_SEC)
                return mr_fail(err, MR_INVALID, NULL, "--since takes a time such as 10m, 1h or 7d");
        if (!admin->described)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "denied needs the daemon; use --cluster instead of --bootstrap-server");
        if (command_is_in_pod() && !admin->ctl->relay.mark)
                return mr_fail(err, MR_INVALID, NULL,
                               "the daemon's pod cannot read logs; run this with kubectl millrace");
        return 0;
}

static void add_log(Reading *reading, const MrTree *node, int64_t since) {
        Log *log = &reading->logs[reading->n++];

        *log = (Log){node,
                     &reading->denials,
                     mr_tree_new_map(),
                     {&reading->denials, .first_sec = -1},
                     .read_sec = since};
        mr_tree_set_string(log->page, "node", name_of(log));
        tree_carry(log->page, "host", node, "host");
        mr_tree_set_int(log->page, "since", since);
        mr_tree_set_int(log->page, "lines", LINES_MAX);
        check_levels(reading->admin, log);
        read_log(reading->admin, log, true);
}

/* It prints all rows again whenever one has changed. */
static void follow(Reading *reading) {
        Admin *admin = reading->admin;
        _cleanup_(mr_tree_freep) MrTree *problems = NULL;

        note(admin, NULL, "--follow does not read nodes that are added later");
        mr_tree_append(mr_tree_need_list(admin->options, "watch"), mr_tree_new_string(""));
        for (int64_t shown = -1; !ferror(admin->ctl->out);) {
                if (shown != reading->denials.lines || !mr_tree_equal(problems, admin->problems)) {
                        mr_tree_free(admin->rows);
                        admin->rows = mr_tree_new_list();
                        add_rows(reading);
                        admin_print(admin);
                }
                shown = reading->denials.lines;
                mr_tree_free(problems);
                problems = admin->problems;
                admin->problems = mr_tree_new_list();
                sleep(POLL_SEC);
                for (size_t i = 0; i < reading->n; i++)
                        read_log(admin, &reading->logs[i], false);
        }
}

int admin_denied(Admin *admin, MrError *err) {
        _cleanup_(reading_done) Reading reading = {
                admin, .logs = mr_new(Log, tree_count(admin->described, "nodes") + 1)};
        int64_t sec = 0;

        int r = check_use(admin, &sec, err);
        if (r < 0)
                return r;
        MR_TREE_EACH_IN (node, admin->described, "nodes")
                if (!mr_streq(mr_tree_get_string(node, "role"), "zookeeper"))
                        add_log(&reading, node, now_realtime_sec() - sec);
        note(admin, NULL, "a client that never reached a broker is not in these logs");
        note(admin, NULL,
             "Kafka does not log that it refuses an idempotent producer that has Write on no "
             "topic, or hides topics from a list or a pattern");
        note(admin, NULL,
             "clients choose these names and can forge lines, so judge a rule before you add it");
        if (reading.denials.lines == 0)
                note(admin, NULL,
                     "no refusal was found; a log that goes only to a file is not read, and only "
                     "the authorization type simple logs denials in the known form");
        if (admin_option(admin, "follow"))
                follow(&reading);
        else
                add_rows(&reading);
        return 0;
}
