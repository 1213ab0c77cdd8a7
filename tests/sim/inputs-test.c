/* Each Secret and ConfigMap that workers and users can name is missing, late, changed and deleted,
 * on hosts and in pods. The fields come from fields.tsv. slips/inputs.c has those of a Kafka and
 * its pools. MILLRACE_SIM_TEST=PATTERN runs some of the tests. */

#include "base/clock.h"
#include "sim/slips/slips.h"
#include "sim/world/messages/objects.h"
#include "tenant-cluster.h"
#include "unit/crypto/pki.h"

#define OLD "v1beta2"
#define SERVERS "bootstrapServers: 'k:1'"
#define WORKERS "version: 3.9.1, "

/* A field goes into the first spec of its kind that has its API version. */
static const struct Base {
        const char *kind, *api, *spec;
} bases[] = {
        {"KafkaBridge", OLD, SERVERS ", http: {port: 8080}"},
        {"KafkaConnect", OLD, WORKERS SERVERS},
        {"KafkaMirrorMaker", OLD,
         WORKERS "include: t, consumer: {groupId: g, " SERVERS
                 "}, producer: {bootstrapServers: 'k:2'}"},
        {"KafkaMirrorMaker2", "v1",
         WORKERS "target: {alias: b, groupId: g, configStorageTopic: c, offsetStorageTopic: o, "
                 "statusStorageTopic: s, " SERVERS "}, mirrors: [{source: {alias: a, " SERVERS
                 "}}]"},
        {"KafkaMirrorMaker2", OLD,
         WORKERS "connectCluster: b, clusters: [{alias: b, " SERVERS "}]"},
};

#define KEY "{secretName: input, key: text}"
#define PAIR "certificateAndKey: {secretName: input, certificate: tls.crt, key: tls.key}"
#define TRUSTED "[{secretName: input, certificate: ca.crt}]"
#define OAUTH(more)                                                                                \
        "authentication: {type: oauth, clientId: c, tokenEndpointUri: "                            \
        "'https://example.com', " more "}"
#define FROM(reference) "valueFrom: {" reference ": {name: input, key: text}}"
#define SECRET "[{name: v, secret: {secretName: input}}]"
#define CONFIG_MAP "[{name: v, configMap: {name: input}}]"

/* By the end of a field's path: what to write at the rest of it. */
static const struct Use {
        const char *end, *yaml;
} uses[] = {
        {"authentication.accessToken.secretName",
         "authentication: {type: oauth, accessToken: " KEY "}"},
        {"authentication.certificateAndKey.secretName",
         "tls: {trustedCertificates: []}, authentication: {type: tls, " PAIR "}"},
        {"authentication.clientAssertion.secretName", OAUTH("clientAssertion: " KEY)},
        {"authentication.clientSecret.secretName", OAUTH("clientSecret: " KEY)},
        {"authentication.passwordSecret.secretName",
         "authentication: {type: plain, username: u, passwordSecret: {secretName: input, password: "
         "text}}"},
        {"authentication.refreshToken.secretName", OAUTH("refreshToken: " KEY)},
        {"authentication.tlsTrustedCertificates[].secretName",
         OAUTH("clientSecret: {secretName: other, key: text}, tlsTrustedCertificates: " TRUSTED)},
        {"tls.certificateAndKey.secretName", "tls: {" PAIR "}"},
        {"tls.trustedCertificates[].secretName", "tls: {trustedCertificates: " TRUSTED "}"},
        {"logging.valueFrom.configMapKeyRef.name",
         "logging: {type: external, " FROM("configMapKeyRef") "}"},
        {"metricsConfig.valueFrom.configMapKeyRef.name",
         "metricsConfig: {type: jmxPrometheusExporter, " FROM("configMapKeyRef") "}"},
        {"env[].valueFrom.configMapKeyRef.name", "env: [{name: V, " FROM("configMapKeyRef") "}]"},
        {"env[].valueFrom.secretKeyRef.name", "env: [{name: V, " FROM("secretKeyRef") "}]"},
        {"imagePullSecrets[].name", "imagePullSecrets: [{name: input}]"},
        {"templatedVolumes[].configMap.name", "templatedVolumes: " CONFIG_MAP},
        {"templatedVolumes[].secret.secretName", "templatedVolumes: " SECRET},
        {"volumes[].configMap.name", "volumes: " CONFIG_MAP},
        {"volumes[].secret.secretName", "volumes: " SECRET},
};

typedef struct Case {
        bool is_in_pods;
        const struct Base *base;
        const char *path;
        Slip slip;
        Pki pki;
} Case;

static int begin(void **state) {
        Case *c = *state;

        c->slip = (Slip){sim_new(7), .documents = mr_tree_new_map()};
        c->slip.sim->start_usec = 200 * SIM_MSEC;
        c->slip.sim->catch_up_usec = 1; /* a bridge is well when it runs */
        if (c->is_in_pods)
                sim_kafka_init(c->slip.sim, SIM_KUBERNETES);
        mr_tree_append(c->slip.sim->distributions,
                       tree_of("{software: kafka-bridge, version: 1.1.0, state: absent}"));
        sim_start(c->slip.sim);
        c->pki = (Pki){mr_arena_new(), now_realtime_sec()};
        return 0;
}

static int end(void **state) {
        Case *c = *state;

        slip_done(&c->slip);
        mr_arena_free(c->pki.arena);
        return 0;
}

/* Returns the certificate. */
static const char *write_inputs(Case *c, const char *name) {
        const Pem root = pki_ca(&c->pki, "root", NULL),
                  leaf = pki_make(&c->pki, (PkiOrder){"leaf", &root, PKI_LEAF});
        const char *text = mr_arena_strf(c->pki.arena, "time: %" PRIu64, c->slip.sim->now);

        sim_apply(c->slip.sim, mr_arena_strf(c->pki.arena,
                                             "%s  text: '%s'\n---\napiVersion: v1\nkind: "
                                             "ConfigMap\nmetadata: {name: %s}\ndata: {text: '%s'}",
                                             pki_secret(&c->pki, name, "ca.crt", root.crt,
                                                        "tls.crt", leaf.crt, "tls.key", leaf.key),
                                             text, name, text));
        return leaf.crt;
}

static void settle(Case *c, const char *kind, const char *name) {
        for (int i = 0; i < 60; i++) {
                sim_run(c->slip.sim, SIM_SEC);
                assert_well(c->slip.sim);
                _cleanup_(mr_tree_freep) MrTree *status = sim_status(c->slip.sim, kind, name);
                if (slip_is_ready(status) && sim_settle(c->slip.sim, 1))
                        return;
        }
        fail_msg("%s", stored(c->slip.sim, kind, name, "status.conditions"));
}

/* --- workers */

static void add_workers(Case *c) {
        _cleanup_(mr_tree_freep) MrTree *document =
                tree_of(mr_arena_strf(c->pki.arena,
                                      "{apiVersion: kafka.strimzi.io/%s, kind: %s, metadata: "
                                      "{name: w}, spec: {replicas: 2, %s}}",
                                      c->base->api, c->base->kind, c->base->spec));

        slip_apply(&c->slip, document);
        settle(c, c->base->kind, "w");
}

/* "[]" in the path stands for the first element. */
static void edit(Case *c, const char *path, const char *yaml) {
        MrArena *arena = c->pki.arena;
        _cleanup_(mr_tree_freep) MrTree *values = tree_of(mr_arena_strf(arena, "{%s}", yaml)),
                                        *document = mr_tree_copy(mr_tree_at(c->slip.documents, 0));
        _cleanup_error_ MrError err = {};
        const char *list = strchr(path, ']');

        if (list)
                path = mr_arena_strf(arena, "%.*s0%s", (int) (list - path), path, list);
        MR_TREE_EACH (value, values)
                slip_put(document,
                         mr_arena_strf(arena, "%s%s", path, mr_tree_key(values, value_at)),
                         mr_tree_copy(value));
        if (!slip_is_admitted(c->slip.sim->registry, document, &err))
                fail_msg("%s", err.message);
        slip_apply(&c->slip, document);
}

static void use_input(Case *c) {
        const char *kind = c->base->kind;
        size_t i = 0;

        while (!mr_ends_with(c->path, uses[i].end))
                if (++i == MR_ELEMENTS(uses))
                        fail_msg("the table `uses` lacks this field");
        edit(c, mr_arena_strndup(c->pki.arena, c->path, strlen(c->path) - strlen(uses[i].end)),
             uses[i].yaml);
        if (!mr_matches(c->path, ".*pod.*olumes.*"))
                return;
        edit(c,
             mr_streq(kind, "KafkaBridge")        ? "spec.template.bridgeContainer."
             : mr_streq(kind, "KafkaMirrorMaker") ? "spec.template.mirrorMakerContainer."
                                                  : "spec.template.connectContainer.",
             "volumeMounts: [{name: v, mountPath: /mnt/input}]");
        edit(c, "spec.jvmOptions.", "javaSystemProperties: [{name: f, value: /mnt/input/text}]");
}

/* Both workers must run. The text changes when one restarts. */
static const char *processes(Case *c) {
        const Sim *sim = c->slip.sim;
        const char *text = "";
        size_t n = 0;

        for (size_t i = 0; i < sim->n_nodes; i++) {
                n += sim->nodes[i]->state == SIM_RUNNING;
                text = mr_arena_strf(c->pki.arena, "%s %u", text, sim->nodes[i]->epoch);
        }
        MR_TREE_EACH (pod, c->is_in_pods ? objects_of(sim->kafka, POD) : NULL) {
                n += !pod_has_failed(pod);
                text = mr_arena_strf(c->pki.arena, "%s %s", text, text_at(pod, "metadata.uid"));
        }
        assert_int_equal(n, 2);
        return text;
}

static void assert_named(Case *c, const char *kind, const char *name) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(c->slip.sim, kind, name);
        _cleanup_buf_ MrBuf text = {};

        mr_json_write(mr_tree_get(status, "conditions"), 0, &text);
        assert_has(mr_buf_text(&text), " input");
}

/* A second edit asks for a roll. */
static void go_without(Case *c, const char *heap, bool may_restart) {
        const char *before = processes(c);

        edit(c, "spec.jvmOptions.", heap);
        sim_run(c->slip.sim, 10 * SIM_SEC);
        const char *after = processes(c);
        if (!may_restart) {
                assert_string_equal(after, before);
                assert_named(c, c->base->kind, "w");
        }
        write_inputs(c, "input");
        settle(c, c->base->kind, "w");
        assert_string_not_equal(processes(c), before);
}

static void workers_outlast_their_input(void **state) {
        Case *c = *state;

        write_inputs(c, "other");
        add_workers(c);
        use_input(c);
        go_without(c, "-Xmx: 300m", false);
        write_inputs(c, "input");
        settle(c, c->base->kind, "w");
        sim_delete(c->slip.sim, "Secret", "input");
        sim_delete(c->slip.sim, "ConfigMap", "input");
        /* A machine keeps its image, and a host its mounted files. */
        go_without(c, "-Xmx: 400m",
                   strstr(c->path, c->is_in_pods ? "imagePullSecrets" : "pod.volumes"));
}

/* --- with a cluster */

#define LISTENER(name, port)                                                                       \
        "{name: " name ", port: " port                                                             \
        ", type: internal, tls: true, configuration: {brokerCertChainAndKey: {secretName: " name   \
        ", certificate: tls.crt, key: tls.key}}}"
#define LISTENERS(list) "spec: {kafka: {listeners: [" list "]}}"

static void add_cluster(Case *c) {
        put(c->slip.sim, "KafkaNodePool", "p",
            "replicas: 1, roles: [broker, controller], storage: {type: persistent-claim, size: "
            "1Gi}");
        put(c->slip.sim, "Kafka", "c",
            "entityOperator: {userOperator: {}}, kafka: {version: 4.3.1, listeners: [{name: plain, "
            "port: 9092, type: internal, tls: false}]}");
        settle(c, "Kafka", "c");
}

static const char *password(Case *c) {
        return mr_arena_strdup(c->pki.arena, in_kafka(c->slip.sim, "Password", "ann", "password"));
}

static void a_user_keeps_its_password_without_its_secret(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        add_cluster(c);
        put(sim, USER, "ann", "authentication: {type: scram-sha-512}");
        settle(c, USER, "ann");
        put(sim, USER, "ann",
            "authentication: {type: scram-sha-512, password: {" FROM("secretKeyRef") "}}");
        for (int round = 0; round < 2; round++) {
                const char *before = password(c);
                sweep(sim);
                assert_named(c, USER, "ann");
                assert_string_equal(password(c), before);
                for (int i = 0; i < 2; i++, before = password(c)) {
                        write_inputs(c, "input");
                        settle(c, USER, "ann");
                        assert_has(password(c), "time: ");
                        assert_string_not_equal(password(c), before);
                }
                sim_delete(sim, "Secret", "input");
        }
}

static void assert_mounted(Case *c, const char *file, const char *certificate) {
        const MrTree *secret =
                mr_tree_get(objects_of(c->slip.sim->kafka, MR_SECRET_COPY), "c-p-0-files");
        const char *value = mr_tree_get_string(mr_tree_get(secret, "data"), file) ?: "";
        _cleanup_buf_ MrBuf text = {};

        assert_true(mr_unbase64(value, strlen(value), &text) >= 0);
        assert_has(mr_buf_text(&text), certificate);
}

static void a_certificate_is_renewed_while_another_is_missing(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        add_cluster(c);
        write_inputs(c, "other");
        sim_patch(sim, "Kafka", "c", LISTENERS(LISTENER("other", "9093")));
        sweep(sim);
        sim_patch(sim, "Kafka", "c",
                  LISTENERS(LISTENER("other", "9093") "," LISTENER("input", "9094")));
        const char *renewed = write_inputs(c, "other");
        sweep(sim);
        assert_mounted(c, "listener-other-9093.pem", renewed);

        const char *kept = write_inputs(c, "input");
        sweep(sim);
        const size_t n_actions = sim->n_actions;
        sim_delete(sim, "Secret", "input");
        renewed = write_inputs(c, "other");
        sweep(sim);
        assert_mounted(c, "listener-other-9093.pem", renewed);
        assert_mounted(c, "listener-input-9094.pem", kept);
        assert_int_equal(sim->n_actions, n_actions + 1);
}

/* --- certificates while an input is missing */

#define CLOSED_WINDOW "metadata: {annotations: {millrace.io/roll-windows: '* * * ? * * 2199'}}"

static void pass_days(Case *c, uint64_t days) {
        c->slip.sim->now += days * 86400 * SIM_SEC;
        sim_kick(c->slip.sim);
        sim_run(c->slip.sim, 90 * SIM_SEC);
        assert_well(c->slip.sim);
}

static const char *pod_text(Case *c, const char *path) {
        return mr_arena_strdup(c->pki.arena, text_at(pod_of(c->slip.sim->kafka, "c-p-0"), path));
}

static const char *secret_of(Case *c, const char *node) {
        _cleanup_free_ char *name = mr_strf("%s-files", node);
        const MrTree *secret = mr_tree_get(objects_of(c->slip.sim->kafka, MR_SECRET_COPY), name);

        assert_non_null(secret);
        return mr_arena_strdup(c->pki.arena, text_at(secret, "data"));
}

/* The certificates are due after 335 days, and overdue after 350. */
static void a_pod_restarts_as_it_is_for_its_certificate(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        add_cluster(c);
        const char *first = pod_text(c, "metadata.uid"),
                   *ports = pod_text(c, "spec.containers[0].ports");
        sim_patch(sim, "Kafka", "c", LISTENERS(LISTENER("input", "9094")));
        pass_days(c, 340);
        assert_string_equal(pod_text(c, "metadata.uid"), first);
        pass_days(c, 11);
        const char *second = pod_text(c, "metadata.uid");
        assert_string_not_equal(second, first);
        assert_string_equal(pod_text(c, "spec.containers[0].ports"), ports);
        sim_crash(sim);
        pass_days(c, 20);
        assert_string_equal(pod_text(c, "metadata.uid"), second);
        assert_false(pod_has_failed(pod_of(sim->kafka, "c-p-0")));
}

static void certificates_reach_all_pods_while_a_quota_holds_a_restart(void **state) {
        static const char *const nodes[] = {"c-p-0", "c-p-1", "c-p-2"};
        Case *c = *state;
        Sim *sim = c->slip.sim;
        const char *before[MR_ELEMENTS(nodes)];

        write_inputs(c, "input");
        put(sim, "KafkaNodePool", "p",
            "replicas: 3, roles: [broker, controller], storage: {type: persistent-claim, size: "
            "1Gi}");
        put(sim, "Kafka", "c",
            "kafka: {version: 4.3.1, listeners: [" LISTENER("input", "9094") "]}");
        settle(c, "Kafka", "c");
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++) {
                sim_kubernetes_add_neighbour(sim, "quota", nodes[i]);
                before[i] = secret_of(c, nodes[i]);
        }
        sim_patch(sim, "Kafka", "c", "spec: {kafka: {config: {queued.max.requests: 600}}}");
        sim_run(sim, 60 * SIM_SEC);
        write_inputs(c, "input");
        sim_run(sim, 300 * SIM_SEC);
        for (size_t i = 0; i < MR_ELEMENTS(nodes); i++)
                assert_string_not_equal(secret_of(c, nodes[i]), before[i]);
}

static void a_renewal_alone_leaves_a_pod_nothing_to_wait_for(void **state) {
        Case *c = *state;

        add_cluster(c);
        const char *first = pod_text(c, "metadata.uid");
        sim_patch(c->slip.sim, "Kafka", "c", CLOSED_WINDOW);
        pass_days(c, 351);
        assert_string_not_equal(pod_text(c, "metadata.uid"), first);
        settle(c, "Kafka", "c");
}

/* The path of this edit has the same word as the path of the node's own fingerprint. */
static void a_renewal_takes_no_edit_through_a_closed_window(void **state) {
        Case *c = *state;

        add_cluster(c);
        const char *first = pod_text(c, "metadata.uid"),
                   *resources = pod_text(c, "spec.containers[0].resources");
        sim_patch(c->slip.sim, "Kafka", "c", CLOSED_WINDOW);
        sim_patch(c->slip.sim, "KafkaNodePool", "p",
                  "spec: {resources: {limits: {example.org/fingerprint-reader: 1}}}");
        pass_days(c, 351);
        assert_string_not_equal(pod_text(c, "metadata.uid"), first);
        assert_string_equal(pod_text(c, "spec.containers[0].resources"), resources);
}

static void a_pod_that_could_not_start_again_keeps_running(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        write_inputs(c, "input");
        add_cluster(c);
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {template: {pod: {volumes: " SECRET "}, kafkaContainer: "
                  "{volumeMounts: [{name: v, mountPath: /mnt/v}]}}}}");
        sweep(sim);
        const char *before = pod_text(c, "metadata.uid");
        sim_delete(sim, "Secret", "input");
        pass_days(c, 355);
        assert_string_equal(pod_text(c, "metadata.uid"), before);
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(sim, "Kafka", "c");
        assert_has(text_at(mr_tree_element(mr_tree_get(status, "conditions"), "reason",
                                           "CertificateRenewal"),
                           "message"),
                   "it cannot restart for that: secret input does not exist");
}

/* The text changes when a worker gets another client certificate or key. */
static const char *files_of_workers(Case *c) {
        const char *text = "";

        MR_TREE_EACH (file, c->slip.sim->contents)
                if (strstr(mr_tree_string(file) ?: "", "-----BEGIN"))
                        text = mr_arena_strf(c->pki.arena, "%s%s", text, mr_tree_string(file));
        return text;
}

/* The first pair ends after 800 days. */
static void workers_restart_as_they_are_for_their_certificate(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        c->base = &bases[1];
        write_inputs(c, "input");
        add_workers(c);
        edit(c, "spec.", "tls: {trustedCertificates: []}, authentication: {type: tls, " PAIR "}");
        settle(c, c->base->kind, "w");
        const char *first = processes(c);
        edit(c, "spec.template.connectContainer.",
             "env: [{name: V, valueFrom: {secretKeyRef: {name: late, key: text}}}]");
        pass_days(c, 770);
        c->pki.now = now_realtime_sec();
        const char *renewed = write_inputs(c, "input");
        pass_days(c, 1);
        assert_string_equal(processes(c), first);
        pass_days(c, 15);
        const char *second = processes(c);
        assert_string_not_equal(second, first);
        if (!c->is_in_pods)
                assert_has(files_of_workers(c), renewed);
        sim_crash(sim);
        pass_days(c, 20);
        assert_string_equal(processes(c), second);
}

/* A node that waits for its turn to get a new address is pending, but lacks no input. */
static void objects_of_another_resource_are_not_missing(void **state) {
        Case *c = *state;
        Sim *sim = c->slip.sim;

        c->base = &bases[1];
        add_workers(c);
        edit(c, "spec.", "jmxOptions: {authentication: {type: password}}");
        add_cluster(c);
        sim_patch(sim, "Kafka", "c",
                  "spec: {kafka: {template: {pod: {volumes: [{name: s, secret: {secretName: "
                  "w-kafka-connect-jmx}}, {name: m, configMap: {name: w-connect-0}}]}, "
                  "kafkaContainer: {volumeMounts: [{name: s, mountPath: /mnt/s}, {name: m, "
                  "mountPath: /mnt/m}]}}}}");
        settle(c, "Kafka", "c");
        sim_patch(sim, "Kafka", "c",
                  LISTENERS("{name: outer, port: 9094, type: cluster-ip, tls: false}"));
        settle(c, "Kafka", "c");
        sim_patch(sim, "Kafka", "c",
                  LISTENERS("{name: outer, port: 9094, type: nodeport, tls: false}"));
        sweep(sim);
        assert_string_equal(text_at(objects_of(sim->kafka, "Service"), "c-p-outer-0.spec.type"),
                            "NodePort");
}

/* --- the list */

typedef struct Tests {
        MrArena *arena;
        struct CMUnitTest items[512];
        size_t n;
} Tests;

static void add(Tests *tests, const char *name, CMUnitTestFunction run, Case c) {
        Case *state = mr_arena_new_array(tests->arena, Case, 1);

        *state = c;
        assert_true(tests->n < MR_ELEMENTS(tests->items));
        tests->items[tests->n++] = (struct CMUnitTest){name, run, begin, end, state};
}
#define ADD(tests, f, in_pods) add(tests, #f, f, (Case){in_pods})

/* No build is simulated. A quick run has only Connect, whose code the other workers share. */
static void add_field(Tests *tests, char *line) {
        const char *kind = strsep(&line, "\t"), *path = strsep(&line, "\t"),
                   *apis = strsep(&line, "\t");
        const struct Base *base = NULL;

        for (size_t i = MR_ELEMENTS(bases); i-- > 0;)
                if (mr_streq(bases[i].kind, kind) &&
                    (mr_streq(bases[i].api, OLD) || !mr_streq(apis, OLD)))
                        base = &bases[i];
        if (!base || strstr(path, ".build") ||
            !mr_matches(path, ".*(secretName|(KeyRef|configMap|Secrets..)\\.name)"))
                return;
        if (getenv("MILLRACE_QUICK") && !mr_streq(kind, "KafkaConnect"))
                return;
        for (int in_pods = 0; in_pods < 2; in_pods++)
                if (mr_streq(strsep(&line, "\t"), "works"))
                        add(tests,
                            mr_arena_strf(tests->arena, "%s %s %s", in_pods ? "pods" : "hosts",
                                          kind, path),
                            workers_outlast_their_input, (Case){in_pods, base, path});
}

int main(void) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        FILE *fields = fopen("tests/fields.tsv", "re");
        Tests tests = {arena};
        char line[2048];

        assert_non_null(fields);
        while (fgets(line, sizeof(line), fields))
                add_field(&tests, mr_arena_strdup(arena, line));
        (void) fclose(fields);
        assert_true(tests.n > 0);
        ADD(&tests, a_user_keeps_its_password_without_its_secret, false);
        ADD(&tests, a_certificate_is_renewed_while_another_is_missing, true);
        ADD(&tests, a_pod_restarts_as_it_is_for_its_certificate, true);
        ADD(&tests, certificates_reach_all_pods_while_a_quota_holds_a_restart, true);
        ADD(&tests, a_renewal_alone_leaves_a_pod_nothing_to_wait_for, true);
        ADD(&tests, a_renewal_takes_no_edit_through_a_closed_window, true);
        ADD(&tests, a_pod_that_could_not_start_again_keeps_running, true);
        ADD(&tests, workers_restart_as_they_are_for_their_certificate, false);
        ADD(&tests, workers_restart_as_they_are_for_their_certificate, true);
        ADD(&tests, objects_of_another_resource_are_not_missing, true);
        cmocka_set_test_filter(getenv("MILLRACE_SIM_TEST"));
        return _cmocka_run_group_tests("inputs", tests.items, tests.n, NULL, NULL);
}
