#include "ctl-fixture.h"

#include <errno.h>
#include <ftw.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "../store/one-secret.h"
#include "api/api.h"
#include "base/file.h"
#include "ctl/ctl-api.h"
#include "sdk/alloc.h"
#include "sdk/annotation.h"
#include "sdk/str.h"

#define ARGUMENTS_MAX 16

/* What the child serves. */
typedef struct Server {
        Store *store;
        const Registry *registry;
        CtlFixture *fixture;
        int n_describes, n_readings;
        sd_event *event;
        MrAnswered done; /* of the last request for a log */
        void *done_userdata;
} Server;

static int admit(void *userdata, const MrTree *resource, MrTree *warnings, MrError *err) {
        Server *server = userdata;
        _cleanup_(document_freep) Document *document = NULL;

        int r = document_read(server->registry, mr_tree_copy(resource), NULL, &document, err);
        if (r < 0)
                return r;
        for (size_t i = 0; i < mr_tree_size(document->warnings); i++)
                mr_tree_append(warnings, mr_tree_copy(mr_tree_at(document->warnings, i)));
        if (mr_streq(document->resource.name, "refused"))
                return mr_fail(err, MR_INVALID, "spec.authentication.type",
                               "the server dislikes it; choose another");
        if (mr_streq(document->resource.name, "odd")) {
                MrTree *warning = mr_tree_append(warnings, mr_tree_new_map());
                mr_tree_set_string(warning, "message", "the server finds it odd");
        }
        return 0;
}

static const char described[] =
        "{kind: Kafka, namespace: default, name: c, source: 'file:/etc/c.yaml', platform: "
        "rhel-baremetal,\n"
        " status: {conditions: [{type: Ready, status: 'False', message: 'c-kafka-0: recovering'},\n"
        "   {type: ReconciliationPaused, status: 'True', message: nothing is done for now},\n"
        "   {type: Warning, status: 'True', reason: OneHost, message: no high availability}],\n"
        "   verdict: {state: Offline, message: 1 partition of Gone has no leader},\n"
        "   listeners: [{name: tls, bootstrapServers: 'h:9093'}]},\n"
        " nodes: [{name: c-zookeeper-0, group: c-zookeeper, state: running, ready: true, unit: "
        "zookeeper@c-zookeeper-0.service,\n"
        "          pid: 12, address: h, ports: {tcp-clients: 2181}, storage: [{claim: "
        "data-c-zookeeper-0, size: 107374182400}],\n"
        "          certificate: {notAfter: 4102444800}},\n"
        "         {name: c-kafka-0, group: c-kafka, state: starting, ready: false, waits: "
        "recovering logs, behind: 42, restarts: 2,\n"
        "          unit: kafka@c-kafka-0.service, message: 7 of 9 logs}],\n"
        " kept: [{node: c-kafka-2, claim: data-c-kafka-2, size: 1073741824, cluster: "
        "Kafka/default/c}],\n"
        " steps: [{verb: restart, subject: c-kafka-0, reason: 'heap 1g -> 2g', waits: c-kafka-1 is "
        "not in sync}],\n"
        " events: [{time: 1, type: Normal, reason: Started, node: c-kafka-0, message: started, "
        "count: 3}]}";

/* Returns -ENOENT if the test has no such file. */
static int describe_from_file(const Server *server, const char *name, MrTree **ret) {
        _cleanup_resource_ StoreResource stored = {};
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf text = {};

        if (!server->store || store_get(server->store, "Kafka", "default", name, &stored, NULL) < 0)
                return -ENOENT;
        const char *asked = mr_tree_get_string(
                mr_tree_find(stored.tree, "metadata.annotations", false), MR_PROCEDURE_ANNOTATION);
        _cleanup_free_ char *file = mr_strf("on-%s", asked ?: "none"),
                            *path = mr_strf("%s/%s", server->fixture->folder, file);
        if (read_file_capped(path, MR_DOCUMENT_MAX, &text, NULL) < 0)
                return -ENOENT;
        if (mr_yaml_read(text.data, text.size, NULL, &list, NULL, NULL) < 0)
                return -EINVAL;
        const char *rest = strstr(mr_buf_text(&text), "\n---\n");
        if (rest)
                put(server->fixture, file, rest + strlen("\n---\n"));
        *ret = mr_tree_copy(mr_tree_at(list, 0));
        const MrTree *status = mr_tree_get(*ret, "status"),
                     *topics = mr_tree_get(*ret, "topicStatuses");
        for (size_t i = 0; i < mr_tree_size(topics); i++)
                if (store_update_status(server->store, "KafkaTopic", "default",
                                        mr_tree_key(topics, i), mr_tree_at(topics, i), 0, NULL) < 0)
                        return -EINVAL;
        return status ? store_update_status(server->store, "Kafka", "default", name, status, 0,
                                            NULL)
                      : 0;
}

static int describe(Engine *engine, const char *kind _unused_, const char *ns _unused_,
                    const char *name, MrTree **ret, MrError *err _unused_) {
        Server *server = (void *) engine;
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = describe_from_file(server, name, ret);
        if (r != -ENOENT)
                return r;
        if (mr_yaml_read(described, strlen(described), NULL, &list, NULL, NULL) < 0)
                return -EINVAL;
        *ret = mr_tree_copy(mr_tree_at(list, 0));
        if (mr_streq(name, "gone")) {
                _cleanup_(mr_tree_freep) MrTree *status =
                        mr_json_parse("{\"cluster\": \"default/c\", \"topicName\": \"Gone\", "
                                      "\"topicId\": \"x\"}");
                return store_update_status(server->store, "KafkaTopic", "default", name, status, 0,
                                           NULL);
        }
        if (mr_streq(name, "c-rebalance")) {
                _cleanup_(mr_tree_freep) MrTree *status =
                        mr_json_parse("{\"state\": \"PendingProposal\"}");
                return store_update_status(server->store, "KafkaRebalance", "default", name, status,
                                           0, NULL);
        }
        if (mr_streq(name, "cramped")) {
                _cleanup_(mr_tree_freep) MrTree *status = mr_json_parse(
                        "{\"kafkaMetadataState\": \"KRaftMigration\", \"kafkaNodePools\": "
                        "[{\"name\": \"controller\"}, {\"name\": \"kafka\"}], \"conditions\": "
                        "[{\"reason\": \"NoHostFits\", \"message\": \"h1 lacks 5 GiB\"}]}");
                return store_update_status(server->store, "Kafka", "default", name, status, 0,
                                           NULL);
        }
        /* A resource called soon becomes ready while it is looked at, and is changed once more. */
        if (mr_streq(name, "soon") && ++server->n_describes % 2 == 0) {
                static const char changing[] =
                        "{observedGeneration: 1, conditions: [{type: Ready, status: 'True'}, "
                        "{type: Reconciling, status: 'True', message: 1 of 3 nodes done}]}",
                                  ready[] = "{observedGeneration: 1, conditions: "
                                            "[{type: Ready, status: 'True'}]}";
                const char *text = server->n_describes == 2 ? changing : ready;
                _cleanup_(mr_tree_freep) MrTree *documents = NULL;
                if (mr_yaml_read(text, strlen(text), NULL, &documents, NULL, NULL) < 0 ||
                    store_update_status(server->store, "KafkaUser", "default", "soon",
                                        mr_tree_at(documents, 0), 0, NULL) < 0)
                        return -EINVAL;
        }
        return 0;
}

static int verdicts(Engine *engine _unused_, const char *kind _unused_, const char *ns _unused_,
                    const char *name _unused_, MrTree **ret, MrError *err _unused_) {
        *ret = mr_json_parse("{\"entities\": {\"Gone\": \"Offline\"}, \"others\": \"Healthy\"}");
        return 0;
}

static int answer_from_file(const Server *server, const char *name, MrTree **ret, MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/%s", server->fixture->folder, name);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf text = {};

        int r = read_file_capped(path, MR_DOCUMENT_MAX, &text, err);
        if (r >= 0)
                r = mr_yaml_read(text.data, text.size, NULL, &list, NULL, err);
        if (r >= 0)
                *ret = mr_tree_copy(mr_tree_at(list, 0));
        return r;
}

static int review(Engine *engine, const MrTree *accepted _unused_, MrTree **ret, MrError *err) {
        return answer_from_file((void *) engine, "review", ret, err);
}

static int plan(Engine *engine, const char *kind _unused_, const char *ns _unused_,
                const char *name, MrTree **ret, MrError *err) {
        if (!mr_streq(name, "mild") && answer_from_file((void *) engine, "plan", ret, NULL) >= 0)
                return 0;
        return describe((Engine *) &(Server){}, NULL, NULL, NULL, ret, err);
}

static int preview(Engine *engine, const MrTree *resources _unused_, MrTree **ret, MrError *err) {
        MrTree *cluster = NULL;

        if (answer_from_file((void *) engine, "preview", ret, NULL) >= 0)
                return 0;
        int r = describe((Engine *) &(Server){}, NULL, NULL, NULL, &cluster, err);
        if (r < 0)
                return r;
        mr_tree_set_string(cluster, "resource", "Kafka/default/c");
        MrTree *warning = mr_tree_append(mr_tree_need_list(cluster, "warnings"), mr_tree_new_map());
        mr_tree_set_string(warning, "reason", "ScaleDownPreventionCheck");
        mr_tree_set_string(warning, "message", "c-kafka-2 stays: it hosts 12 partitions");
        *ret = mr_tree_new_list();
        mr_tree_append(*ret, cluster);
        return 0;
}

static int restart(Engine *engine _unused_, const char *ns _unused_, const char *cluster,
                   const char *node, const char *reason, MrError *err) {
        if (mr_streq(node, "nobody") || (cluster && !mr_streq(cluster, "Kafka/c")) ||
            mr_is_empty(reason)) {
                (void) mr_fail(err, MR_INVALID, NULL,
                               "there is no node nobody in namespace default");
                return -ENOENT;
        }
        return 0;
}

/* A deletion is ended at once, but for that of a resource called stuck. */
static void end_deletion(void *userdata, const StoreEvent *event) {
        Server *server = userdata;

        if (event->change == STORE_MODIFIED && event->json &&
            strstr(event->json, "deletionTimestamp") && !mr_streq(event->name, "stuck"))
                (void) store_remove(server->store, event->kind, event->ns, event->name, NULL);
}

static void propose(void *userdata, const StoreEvent *event) {
        _cleanup_(mr_tree_freep) MrTree *status = NULL;
        Server *server = userdata;

        if (event->change == STORE_ADDED && mr_streq(event->kind, "KafkaRebalance") &&
            answer_from_file(server, "proposal", &status, NULL) >= 0)
                (void) store_update_status(server->store, event->kind, event->ns, event->name,
                                           status, 0, NULL);
}

/* Only the namespace default has kept storage. */
static int leftovers(Engine *engine, const char *ns, MrTree **ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *cluster = NULL;
        int r = mr_streq(ns, "default")
                        ? describe((Engine *) &(Server){}, NULL, NULL, NULL, &cluster, err)
                        : 0;

        (void) engine;
        *ret = cluster ? mr_tree_copy(mr_tree_get(cluster, "kept")) : mr_tree_new_list();
        return r;
}

/* The second question gets a fresh answer. */
static int fresh(Engine *engine, const char *kind, const char *ns, const char *name, uint64_t since,
                 MrTree **ret, MrError *err) {
        _cleanup_resource_ StoreResource stored = {};
        const Server *server = (void *) engine;

        int r = store_get(server->store, kind, ns, name, &stored, err);
        if (r < 0)
                return r;
        *ret = mr_json_parse(since ? "{\"since\": 1}" : "{\"since\": 1, \"pending\": \"not yet\"}");
        mr_tree_set(*ret, "status", mr_tree_copy(mr_tree_get(stored.tree, "status")));
        return 0;
}

/* Its verdict before the new observation is a yes. */
static int ok_to_stop(Engine *engine _unused_, const char *kind _unused_, const char *ns _unused_,
                      const char *name, uint64_t since, MrTree **ret, MrError *err _unused_) {
        *ret = mr_json_parse(since ? "{\"since\": 1}" : "{\"since\": 1, \"pending\": \"not yet\"}");
        /* A host called waits or breaks gets a reason of that kind. */
        if (since)
                mr_tree_append(mr_tree_need_list(*ret, name), mr_tree_new_string("a reason"));
        return 0;
}

/* The first answer has no rates yet. No broker of a cluster called down runs. */
static int traffic(Engine *engine, const char *kind _unused_, const char *ns _unused_,
                   const char *name, MrTree **ret, MrError *err _unused_) {
        static const char report[] =
                "{\"time\": 2, \"total\": {\"topics\": 3}, \"brokers\": [{\"id\": 0, \"leaders\": "
                "4, "
                "\"bytesPerSecond\": 1536.5, \"messagesPerSecond\": 0.5, \"secondsUntilFull\": "
                "300}],"
                "\"topics\": [{\"name\": \"orders\", \"messagesPerSecond\": 120.2}], \"groups\": "
                "[{\"name\": \"a\\u001b[2J\", \"lag\": 70, \"lagPerSecond\": -2.5}]}";
        Server *server = (void *) engine;

        *ret = mr_json_parse(mr_streq(name, "down")      ? "{\"problem\": \"no broker runs\"}"
                             : server->n_readings++ == 0 ? "{\"pending\": \"not yet\"}"
                                                         : report);
        return 0;
}

/* The token becomes the phase of an adoption. */
static int approve(Engine *engine, const char *kind, const char *ns, const char *name,
                   const char *token, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *status =
                mr_json_parse("{\"procedure\": {\"kind\": \"Adoption\"}}");
        const Server *server = (void *) engine;

        mr_tree_set_string(mr_tree_get(status, "procedure"), "phase", token);
        return store_update_status(server->store, kind, ns, name, status, 0, err);
}

/* The host answers with the test's file "inspected". */
static int inspect(void *userdata, const char *host _unused_, MrAnswered done, void *done_userdata,
                   MrError *err) {
        _cleanup_free_ char *path = mr_strf("%s/inspected", ((Server *) userdata)->fixture->folder);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        _cleanup_buf_ MrBuf text = {};

        int r = read_file_capped(path, MR_DOCUMENT_MAX, &text, err);
        if (r >= 0)
                r = mr_yaml_read(text.data, text.size, NULL, &list, NULL, err);
        if (r >= 0)
                done(done_userdata, 0, NULL, mr_tree_at(list, 0));
        return r;
}

/* Each node has logged the test's file "log". */
static int logs_answer(sd_event_source *source _unused_, void *userdata) {
        const Server *server = userdata;
        _cleanup_free_ char *path = mr_strf("%s/log", server->fixture->folder);
        _cleanup_(mr_tree_freep) MrTree *page = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {}, encoded = {};

        int r = read_file_capped(path, MR_DOCUMENT_MAX, &text, &err);
        mr_base64(mr_buf_text(&text), text.size, &encoded);
        mr_tree_append(mr_tree_need_list(page, "lines"), mr_tree_new_string(encoded.data));
        server->done(server->done_userdata, r, &err, page);
        return 0;
}

/* As with a real host, the answer comes later. */
static int logs(void *userdata, const MrTree *request _unused_, MrAnswered done,
                void *done_userdata, MrError *err _unused_) {
        Server *server = userdata;

        server->done = done;
        server->done_userdata = done_userdata;
        return sd_event_add_defer(server->event, NULL, logs_answer, server);
}

static void serve(CtlFixture *fixture, int ready_fd) {
        static const ApiOps ops = {.admit = admit,
                                   .plan = plan,
                                   .review = review,
                                   .approve = approve,
                                   .inspect = inspect,
                                   .logs = logs,
                                   .traffic = traffic,
                                   .preview = preview,
                                   .fresh = fresh,
                                   .ok_to_stop = ok_to_stop,
                                   .describe = describe,
                                   .verdicts = verdicts,
                                   .leftovers = leftovers,
                                   .restart = restart};
        static const StoreSecretValue values[] = {{"user.key", "KEY", 3}, {"user.crt", "CERT", 4}};
        Ctl kinds = {.errors = stderr};
        Server server = {.fixture = fixture};
        sd_event *event = NULL;
        HttpServer *http = NULL;
        Api *api = NULL;

        (void) prctl(PR_SET_PDEATHSIG, SIGKILL);
        int fd = http_listen_unix(fixture->socket, NULL, NULL);
        if (fd < 0 || ctl_registry(&kinds, &server.registry, NULL) < 0 ||
            store_open(":memory:", &server.store, NULL) < 0 || sd_event_new(&event) < 0 ||
            api_new(server.store, registry_kinds(server.registry), MILLRACE_VERSION, &ops,
                    (Engine *) &server, &server, &api, NULL) < 0 ||
            http_server_new(event, fd, api_handle, api, &http, NULL) < 0 ||
            store_secret_put(server.store, "default", "my-user", values, 2, NULL, NULL) < 0)
                _exit(1);
        (void) store_subscribe(server.store, end_deletion, &server);
        (void) store_subscribe(server.store, propose, &server);
        server.event = event;
        close(ready_fd);
        (void) sd_event_loop(event);
        _exit(0);
}

int ctl_fixture_begin(void **state) {
        CtlFixture *fixture = mr_new(CtlFixture, 1);
        int pair[2];
        char byte;

        (void) snprintf(fixture->folder, sizeof(fixture->folder), "/tmp/ctl-test-XXXXXX");
        *state = fixture;
        if (!mkdtemp(fixture->folder) || pipe(pair) < 0)
                return -1;
        fixture->socket = mr_strf("%s/api.sock", fixture->folder);
        fixture->pid = fork();
        if (fixture->pid == 0) {
                close(pair[0]);
                serve(fixture, pair[1]);
        }
        close(pair[1]);
        (void) !read(pair[0], &byte, 1);
        close(pair[0]);
        return access(fixture->socket, F_OK);
}

static int remove_entry(const char *path, const struct stat *st _unused_, int flag _unused_,
                        struct FTW *ftw _unused_) {
        return remove(path);
}

int ctl_fixture_end(void **state) {
        CtlFixture *fixture = *state;

        (void) kill(fixture->pid, SIGKILL);
        (void) waitpid(fixture->pid, NULL, 0);
        int r = nftw(fixture->folder, remove_entry, 16, FTW_DEPTH | FTW_PHYS);
        free(fixture->socket);
        free(fixture->out);
        free(fixture->errors);
        free(fixture);
        return r;
}

int type(CtlFixture *fixture, const char *line) {
        char *argv[ARGUMENTS_MAX] = {}, *words[ARGUMENTS_MAX] = {};
        size_t out_size, errors_size;
        int argc = 0;

        free(fixture->out);
        free(fixture->errors);
        Ctl ctl = {.out = open_memstream(&fixture->out, &out_size),
                   .errors = open_memstream(&fixture->errors, &errors_size),
                   .socket = fixture->socket,
                   .is_utf8 = false};
        _cleanup_free_ char *memory = mr_strdup(line);
        argv[argc++] = words[0] = mr_strdup("millctl");
        for (char *word = strtok(memory, " "); word; word = strtok(NULL, " "), argc++)
                argv[argc] = words[argc] =
                        *word == '@' ? mr_strf("%s%s", fixture->folder, word + 1) : mr_strdup(word);
        fixture->code = ctl_main(&ctl, argc, argv);
        ctl_done(&ctl);
        fclose(ctl.out);
        fclose(ctl.errors);
        for (int i = 0; i < argc; i++)
                free(words[i]);
        return fixture->code;
}

void put(CtlFixture *fixture, const char *name, const char *text) {
        _cleanup_free_ char *path = mr_strf("%s/%s", fixture->folder, name);
        FILE *file = fopen(path, "w");

        assert_non_null(file);
        fputs(text, file);
        fclose(file);
}

void assert_says(const char *text, const char *words) {
        if (!strstr(text, words))
                fail_msg("\"%s\" is not in: %s", words, text);
}
