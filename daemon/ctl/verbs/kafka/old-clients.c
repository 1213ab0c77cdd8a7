/* millctl kafka old-clients: has the daemon turn on the log of deprecated requests, and reads it.
 * request-log.h says how it knows that it has seen that log. */

#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/follower.h"
#include "ctl/relay.h"
#include "ctl/verbs/host/hosts.h"
#include "ctl/verbs/kafka/kafka.h"
#include "ctl/verbs/kafka/request-log.h"
#include "internal/kafka-rules.h"
#include "internal/names.h"
#include "io/command-name.h"
#include "sdk/quantity.h"

/* The deadline is near, because a killed command no longer notices a flood. */
#define HOLD_SEC 90
#define RENEW_SEC 30
#define PATIENCE_SEC 45
#define READ_SEC 10

typedef struct Broker {
        const char *name;
        const MrTree *node;
        int32_t id;
        RequestLog log;
        MrTree *page;          /* the next request for its journal */
        int64_t sent, awaited; /* markers */
        int64_t read_sec;
        bool has_failed;
} Broker;

typedef struct Watch {
        Admin *admin;
        const char *cluster;
        char *run;
        MrTree *clients;
        Broker *brokers;
        size_t n;
        int64_t renew_sec;
        bool is_flooded;
} Watch;

static void watch_done(Watch *watch) {
        for (size_t i = 0; i < watch->n; i++) {
                request_log_rewind(&watch->brokers[i].log);
                mr_tree_free(watch->brokers[i].page);
        }
        free(watch->brokers);
        free(watch->run);
        mr_tree_free(watch->clients);
}

static int64_t now_sec(void) {
        return (int64_t) (now_usec() / 1000000);
}

static void give_up(Watch *watch, Broker *broker, const char *why) {
        if (!broker->has_failed)
                admin_problem(watch->admin, broker->name, why);
        broker->has_failed = true;
}

/* `deadline` NULL removes it. */
static int set_deadline(Watch *watch, const char *deadline, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch =
                patch_annotate(NULL, MR_REQUEST_WATCH_ANNOTATION, deadline);
        _cleanup_reply_ ApiReply reply = {};
        Ctl *ctl = watch->admin->ctl;
        const MrKind *kind;

        int r = ctl_kind(ctl, "kafkas", &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, api_namespace(ctl), watch->cluster);
        watch->renew_sec = now_sec() + RENEW_SEC;
        return api_call(ctl, "PATCH", target, "application/merge-patch+json", patch, &reply, err);
}

/* It names no partition, so the broker has no work with it. */
static void send_marker(Watch *watch, Broker *broker) {
        _cleanup_free_ char *topic =
                mr_strf(REQUEST_LOG_MARKER "%s-%" PRId64, watch->run, ++broker->sent);
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        KafkaRequest request = {KAFKA_DESCRIBE_LOG_DIRS, broker->id, mr_tree_new_map(),
                                .uses_version_0 = true};

        mr_tree_need_list(tree_add_named(request.take_body, "topics", "topic", topic),
                          "partitions");
        if (admin_call(watch->admin, request, &response, &err) < 0)
                give_up(watch, broker, err.message);
}

static void add_line(const char *line, void *log) {
        request_log_add(log, line);
}

static int read_journal(Ctl *ctl, Broker *broker, MrError *err) {
        int r = host_read_journal(ctl, broker->page, add_line, &broker->log, err);

        /* An empty journal gives no cursor, and the next read must not skip to its end. */
        mr_tree_remove(broker->page, "lines");
        broker->log.is_full |= r > 0;
        return r;
}

/* A pod's log has no cursor, so each read overlaps the last. */
static int read_pod(Ctl *ctl, Broker *broker, MrError *err) {
        request_log_rewind(&broker->log);
        return relay_read_log(ctl, "LOGS", mr_pod_name(broker->name).text,
                              now_sec() - broker->read_sec + READ_SEC, add_line, &broker->log, err);
}

static void read_log(Watch *watch, Broker *broker) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Ctl *ctl = watch->admin->ctl;
        int64_t began = now_sec();

        if ((ctl->relay.mark ? read_pod : read_journal)(ctl, broker, &err) < 0) {
                _cleanup_free_ char *why = mr_strf("cannot read its log: %s", err.message);
                give_up(watch, broker, why);
        }
        broker->read_sec = began;
        watch->is_flooded |= broker->log.is_full;
}

/* With `awaits`, it ends as soon as each log has its awaited marker. */
static int follow(Watch *watch, int64_t sec, bool awaits, MrError *err) {
        for (int64_t end = now_sec() + sec; now_sec() <= end && !watch->is_flooded; sleep(1)) {
                bool goes_on = false;
                for (Broker *broker = watch->brokers; broker < watch->brokers + watch->n;
                     broker++) {
                        if (broker->has_failed)
                                continue;
                        int r = now_sec() < watch->renew_sec
                                        ? 0
                                        : set_deadline(watch,
                                                       NUMBER_KEY(now_realtime_sec() + HOLD_SEC),
                                                       err);
                        if (r < 0)
                                return r;
                        send_marker(watch, broker);
                        if (broker->log.last < broker->awaited ||
                            now_sec() - broker->read_sec >= READ_SEC)
                                read_log(watch, broker);
                        goes_on |= !awaits || broker->log.last < broker->awaited;
                }
                if (!goes_on)
                        break;
        }
        return 0;
}

/* Reads each log up to the present. */
static int catch_up(Watch *watch, MrError *err) {
        for (size_t i = 0; i < watch->n; i++)
                watch->brokers[i].awaited = watch->brokers[i].sent + 1;
        int r = follow(watch, PATIENCE_SEC, true, err);
        for (size_t i = 0; r >= 0 && !watch->is_flooded && i < watch->n; i++)
                if (watch->brokers[i].log.last < watch->brokers[i].awaited)
                        give_up(watch, &watch->brokers[i],
                                "its log does not show this command's test requests; check that "
                                "spec.kafka.logging lets kafka.request.logger write plain text to "
                                "the console, that 'millctl plan' shows no pause or other work, "
                                "and that your clock agrees with the daemon's");
        return r;
}

static bool is_broker(const MrTree *node) {
        return mr_tree_has_string(mr_tree_get(node, "duties"), "data");
}

/* The first read comes before any change, so a user who may not read logs changes nothing. */
static void add_broker(Watch *watch, const MrTree *node) {
        const char *name = mr_tree_get_string(node, "name") ?: "", *dash = strrchr(name, '-');
        Broker *broker = &watch->brokers[watch->n++];

        *broker = (Broker){
                .name = name,
                .node = node,
                .id = (int32_t) strtol(dash ? dash + 1 : name, NULL, 10),
                .log = {watch->run, watch->clients},
                .page = mr_tree_new_map(),
                .read_sec = now_sec(),
        };
        mr_tree_set_string(broker->page, "node", name);
        tree_carry(broker->page, "host", node, "host");
        mr_tree_set_int(broker->page, "lines", 0);
        read_log(watch, broker);
}

/* Kafka may have more brokers: new ones, and those of another daemon. */
static int check_others(Watch *watch, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL;

        int r = admin_call(watch->admin, (KafkaRequest){KAFKA_DESCRIBE_CLUSTER, KAFKA_ANY},
                           &cluster, err);
        MR_TREE_EACH_IN (entry, cluster, "brokers") {
                int64_t id = mr_tree_get_int(entry, "broker_id", -1);
                _cleanup_free_ char *name = mr_strf("broker %" PRId64, id);
                size_t i = 0;
                while (i < watch->n && watch->brokers[i].id != id)
                        i++;
                if (i == watch->n)
                        admin_problem(watch->admin, name,
                                      "it was not watched, because the spec did not have it");
        }
        return r;
}

/* A broker starts with the level of the spec, and a marker may have waited for it. */
static int check_gaps(Watch *watch, MrError *err) {
        Ctl *ctl = watch->admin->ctl;
        _cleanup_free_ char *target =
                api_own_target(api_namespace(ctl), "kafkas", watch->cluster, "describe");
        _cleanup_(mr_tree_freep) MrTree *described = NULL;

        int r = api_get(ctl, target, &described, err);
        for (Broker *broker = watch->brokers; r >= 0 && broker < watch->brokers + watch->n;
             broker++) {
                const MrTree *node =
                        mr_tree_element(mr_tree_get(described, "nodes"), "name", broker->name);
                if (!mr_tree_equal(mr_tree_get(node, "since"), mr_tree_get(broker->node, "since")))
                        give_up(watch, broker, "it has restarted; repeat the command");
                if (broker->log.has_gap)
                        give_up(watch, broker,
                                "its log has a gap, as after a rotation, a rate limit or a change "
                                "of the level; repeat the command");
        }
        return r;
}

static int watch_logs(Watch *watch, int64_t sec, MrError *err) {
        FILE *errors = watch->admin->ctl->errors;

        fputs("Waiting for the brokers to log old requests.\n", errors);
        int r = catch_up(watch, err);
        if (r < 0 || mr_tree_size(watch->admin->problems) == watch->n)
                return r;
        fprintf(errors,
                "Watching for %" PRId64 " seconds. This misses clients that are idle meanwhile.\n",
                sec);
        r = follow(watch, sec, false, err);
        if (r >= 0)
                r = catch_up(watch, err);
        if (r >= 0)
                r = check_gaps(watch, err);
        return r < 0 ? r : check_others(watch, err);
}

static void report(Watch *watch) {
        Admin *admin = watch->admin;

        MR_TREE_EACH (client, watch->clients)
                mr_tree_append(admin->rows, mr_tree_copy(client));
        if (watch->is_flooded)
                admin_problem(admin, NULL, "stopped early, because a broker logs too much");
        if (mr_tree_size(admin->problems) > 0)
                admin_problem(admin, NULL, "the result is incomplete, and may lack old clients");
        if (mr_tree_size(admin->rows) > 0)
                admin_problem(admin, NULL,
                              "Kafka 4 would drop these clients; upgrade them, and repeat the "
                              "command");
        if (mr_tree_size(admin->problems) == 0)
                fputs("No old client was active.\n", admin->ctl->errors);
}

static int check_use(const Admin *admin, int64_t *ret_sec, MrError *err) {
        const char *version = mr_tree_find_string(admin->described, "status.kafkaVersion");

        if (mr_parse_duration(admin_option(admin, "for") ?: "5m", MR_DAY_SEC, ret_sec) < 0 ||
            *ret_sec < 1 || *ret_sec > MR_DAY_SEC)
                return mr_fail(err, MR_INVALID, NULL, "--for takes a time from 1s to 24h");
        if (!admin->described)
                return mr_fail(err, MR_INVALID, NULL,
                               "old-clients needs the daemon; use --cluster instead of "
                               "--bootstrap-server");
        if (command_is_in_pod() && !admin->ctl->relay.mark)
                return mr_fail(err, MR_INVALID, NULL,
                               "the daemon's pod cannot read logs; run this with kubectl millrace");
        if (!version || !mr_matches(version, MR_REQUEST_WATCH_RELEASES))
                return mr_fail(err, MR_INVALID, NULL,
                               "the cluster's release is %s, and only Kafka 3.9.1 or a later 3.9 "
                               "logs old clients; run this on such a release, before Kafka 4",
                               version ?: "not known yet");
        return 0;
}

int admin_old_clients(Admin *admin, MrError *err) {
        _cleanup_(watch_done) Watch watch = {
                .admin = admin,
                .cluster = mr_tree_get_string(admin->described, "name"),
                .run = mr_strf("%" PRIx64, now_usec()),
                .clients = mr_tree_new_map(),
                .brokers = mr_new(Broker, tree_count(admin->described, "nodes") + 1),
        };
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        int64_t sec = 0;

        int r = check_use(admin, &sec, err);
        if (r < 0)
                return r;
        MR_TREE_EACH_IN (node, admin->described, "nodes")
                if (is_broker(node))
                        add_broker(&watch, node);
        if (watch.n == 0)
                return mr_fail(err, MR_TRANSIENT, NULL, "the cluster has no broker yet");
        if (watch_logs(&watch, sec, &why) < 0)
                admin_problem(admin, why.path, why.message);
        if (watch.renew_sec > 0 && set_deadline(&watch, NULL, NULL) < 0)
                fprintf(admin->ctl->errors,
                        "warning: the brokers may log old requests for %d more seconds\n",
                        HOLD_SEC);
        report(&watch);
        return 0;
}
