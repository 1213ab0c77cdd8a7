/* Secrets and ConfigMaps that the spec names. They are missing, late, changed or deleted. */

#include <string.h>

#include "base/clock.h"
#include "sim/world/issuer.h"
#include "sim/world/messages/objects.h"
#include "slips.h"
#include "unit/crypto/pki.h"

#define OLD_API "apiVersion=\"kafka.strimzi.io/v1beta2\" "
#define NEW_API "apiVersion=\"kafka.strimzi.io/v1\" "
#define LISTENER(field)                                                                            \
        "spec.kafka.listeners[1].name=\"own\" spec.kafka.listeners[1].port=9098 "                  \
        "spec.kafka.listeners[1].type=\"internal\" spec.kafka.listeners[1].tls=true "              \
        "spec.kafka.listeners[1]." field
#define LOGIN(type, more) OLD_API LISTENER("authentication={\"type\":\"" type "\"," more "}")
#define OAUTH(more)                                                                                \
        LOGIN("oauth", "\"validIssuerUri\":\"https://example.com\",\"clientId\":\"k\"," more)
#define KEY "{\"secretName\":\"input\",\"key\":\"text\"}"
#define TRUSTED "\"tlsTrustedCertificates\":[{\"secretName\":\"input\",\"certificate\":\"ca.crt\"}]"
#define FROM(reference, key)                                                                       \
        "\"valueFrom\":{\"" reference "\":{\"name\":\"input\",\"key\":\"" key "\"}}"
#define LOGGING(of) "spec." of ".logging={\"type\":\"external\"," FROM("configMapKeyRef", "log") "}"
#define METRICS(of)                                                                                \
        "spec." of                                                                                 \
        ".metricsConfig={\"type\":\"jmxPrometheusExporter\"," FROM("configMapKeyRef", "text") "}"
#define MOUNT_IN(spec, container, list, source)                                                    \
        spec ".template.pod." list "=[{\"name\":\"v\"," source "}] " spec ".template." container   \
             "Container.volumeMounts=[{\"name\":\"v\",\"mountPath\":\"/mnt/input/\"}]"
#define MOUNT(of, list, source) MOUNT_IN("spec." of, of, list, source)
#define SECRET(name) "\"secret\":{\"secretName\":\"" name "\"}"
#define CONFIG_MAP "\"configMap\":{\"name\":\"input\"}"
#define NODE_MAP "\"configMap\":{\"name\":\"input-{nodeId}\"}"
#define VARIABLE_IN(spec, container, reference)                                                    \
        spec ".template." container "Container.env=[{\"name\":\"V\"," FROM(reference, "text") "}]"
#define VARIABLE(of, container, reference) VARIABLE_IN("spec." of, container, reference)
#define PULL(spec) spec ".template.pod.imagePullSecrets=[{\"name\":\"input\"}]"
#define OWN_CA(which)                                                                              \
        "metadata.annotations[\"millrace.io/ca-grace-period\"]=\"0\" spec." which                  \
        "Ca.generateCertificateAuthority=false"
#define ISSUER(which)                                                                              \
        OWN_CA(which)                                                                              \
        " metadata.annotations[\"millrace.io/dedicated-issuer\"]=\"true\" "                        \
        "metadata.annotations[\"millrace.io/ca-key-type\"]=\"EC\" "                                \
        "spec.kafka.authorization.type=\"simple\" spec." which                                     \
        "Ca.type=\"cert-manager\" spec." which                                                     \
        "Ca.certManager={\"issuerRef\":{\"name\":\"input\"},\"caCertRef\":{\"secretName\":"        \
        "\"input-ca\",\"certificate\":\"ca.crt\"}}"
#define MUTUAL_TLS " " LISTENER("authentication.type=\"tls\"")
#define OPTION(value) "spec.kafka.config.own=\"" value "\""
#define READS_FILE " " OPTION("/mnt/input/text")
#define READS_VARIABLE " " OPTION("${strimzienv:V}")

/* The simulated hosts have no jars for OAuth. A name with "pool-" edits all pools.
 * sim/inputs-test.c has the other kinds. */
static const struct {
        const char *name, *edits;
        enum { ANYWHERE, IN_PODS, WITH_KRAFT, WITH_ZOOKEEPER } where;
        const char *ca; /* the Secret of a CA that it names */
} uses[] = {
        {"certificate", LISTENER("configuration.brokerCertChainAndKey={\"secretName\":\"input\","
                                 "\"certificate\":\"tls.crt\",\"key\":\"tls.key\"}")},
        {"custom", LOGIN("custom", "\"secrets\":[" KEY "]")},
        {"oauth-client",
         OAUTH("\"introspectionEndpointUri\":\"https://example.com\",\"clientSecret\":" KEY),
         IN_PODS},
        {"oauth-trust", OAUTH("\"jwksEndpointUri\":\"https://example.com\"," TRUSTED), IN_PODS},
        {"authorizer-trust",
         OAUTH("\"jwksEndpointUri\":\"https://example.com\"") " spec.kafka.authorization={\"type\":"
                                                              "\"keycloak\",\"clientId\":\"k\","
                                                              "\"tokenEndpointUri\":\"https://"
                                                              "example.com\"," TRUSTED "}",
         IN_PODS},
        {"logging", LOGGING("kafka")},
        {"metrics", METRICS("kafka")},
        {"secret-volume", MOUNT("kafka", "volumes", SECRET("input")) READS_FILE},
        {"map-volume", MOUNT("kafka", "volumes", CONFIG_MAP) READS_FILE},
        {"node-volume", MOUNT("kafka", "templatedVolumes", SECRET("input-{nodeId}")) READS_FILE,
         WITH_KRAFT},
        {"secret-variable", VARIABLE("kafka", "kafka", "secretKeyRef") READS_VARIABLE},
        {"map-variable", VARIABLE("kafka", "kafka", "configMapKeyRef") READS_VARIABLE},
        {"init-variable", VARIABLE("kafka", "init", "secretKeyRef"), IN_PODS},
        {"placeholder", OPTION("${strimzisecrets:input:text}")},
        {"zookeeper-logging", LOGGING("zookeeper"), WITH_ZOOKEEPER},
        {"zookeeper-metrics", METRICS("zookeeper"), WITH_ZOOKEEPER},
        {"zookeeper-volume", MOUNT("zookeeper", "volumes", SECRET("input")), WITH_ZOOKEEPER},
        {"zookeeper-variable", VARIABLE("zookeeper", "zookeeper", "secretKeyRef"), WITH_ZOOKEEPER},
        {"zookeeper-map-volume", MOUNT("zookeeper", "volumes", CONFIG_MAP), WITH_ZOOKEEPER},
        {"zookeeper-map-variable", VARIABLE("zookeeper", "zookeeper", "configMapKeyRef"),
         WITH_ZOOKEEPER},
        {"zookeeper-pull", PULL("spec.zookeeper"), WITH_ZOOKEEPER},
        {"node-map-volume", MOUNT("kafka", "templatedVolumes", NODE_MAP) READS_FILE, WITH_KRAFT},
        {"init-map-variable", VARIABLE("kafka", "init", "configMapKeyRef"), IN_PODS},
        {"pull", PULL("spec.kafka"), IN_PODS},
        {"pool-pull", PULL("spec"), IN_PODS},
        {"pool-secret-volume", MOUNT_IN("spec", "kafka", "volumes", SECRET("input"))},
        {"pool-map-volume", MOUNT_IN("spec", "kafka", "volumes", CONFIG_MAP)},
        {"pool-node-volume",
         NEW_API MOUNT_IN("spec", "kafka", "templatedVolumes", SECRET("input-{nodeId}"))},
        {"pool-node-map-volume", NEW_API MOUNT_IN("spec", "kafka", "templatedVolumes", NODE_MAP)},
        {"pool-secret-variable", VARIABLE_IN("spec", "kafka", "secretKeyRef")},
        {"pool-map-variable", VARIABLE_IN("spec", "kafka", "configMapKeyRef")},
        {"pool-init-variable", VARIABLE_IN("spec", "init", "secretKeyRef"), IN_PODS},
        {"pool-init-map-variable", VARIABLE_IN("spec", "init", "configMapKeyRef"), IN_PODS},
        {"cluster-ca", OWN_CA("cluster"), .ca = "c-cluster-ca"},
        {"clients-ca", OWN_CA("clients") MUTUAL_TLS, .ca = "c-clients-ca"},
        {"cluster-issuer", ISSUER("cluster"), .ca = "input-ca"},
        {"clients-issuer", ISSUER("clients") MUTUAL_TLS, .ca = "input-ca"},
};

/* --- steps */

static void use(Slip *slip, const char *name, char *rest _unused_) {
        _cleanup_(mr_tree_freep) MrTree *before = mr_tree_copy(slip->documents);
        const char *kind = mr_starts_with(name, "pool-") ? "KafkaNodePool" : "Kafka";

        for (size_t i = 0; i < MR_ELEMENTS(uses); i++)
                for (size_t k = 0; mr_streq(uses[i].name, name) && k < mr_tree_size(before); k++) {
                        _cleanup_free_ char *step =
                                mr_strf("set %s %s", mr_tree_key(before, k), uses[i].edits);
                        if (mr_below(mr_tree_key(before, k), kind))
                                slip_step(slip, step);
                }
        if (mr_tree_equal(before, slip->documents))
                sim_violated(slip->sim, "the spec does not take the input \"%s\"", name);
}

static const char *const secrets[] = {"input",   "input-0", "input-1", "input-2",
                                      "input-3", "input-4", "input-5"};

static void write_ca(Sim *sim, const Pki *pki, const char *name) {
        if (mr_streq(name, "input-ca")) {
                sim_issuer_replace_ca(sim, "input");
                return sim_issuer_declare(sim, "input", sim_issuer_ca(sim, "input"));
        }
        const Pem ca = pki_ca(pki, name, NULL);
        sim_apply(sim, pki_secret(pki, name, "ca.key", ca.key));
        sim_apply(sim,
                  pki_secret(pki, mr_arena_strf(pki->arena, "%s-cert", name), "ca.crt", ca.crt));
}

static void write_inputs(Slip *slip, const char *ca, char *rest _unused_) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const Pki pki = {arena, now_realtime_sec()};
        const Pem root = pki_ca(&pki, "root", NULL),
                  leaf = pki_make(&pki,
                                  (PkiOrder){"kafka", &root,
                                             PKI_LEAF
                                             " subjectAltName=DNS:*.example.com,DNS:localhost"});
        const char *text = mr_arena_strf(arena, "time: %" PRIu64, slip->sim->now);

        slip->has_lost_inputs &= !!ca;
        if (ca)
                return write_ca(slip->sim, &pki, ca);
        for (size_t i = 0; i < MR_ELEMENTS(secrets); i++) {
                sim_apply(slip->sim, pki_secret(&pki, secrets[i], "ca.crt", root.crt, "tls.crt",
                                                leaf.crt, "tls.key", leaf.key, "text", text));
                sim_apply(slip->sim,
                          mr_arena_strf(arena,
                                        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\n"
                                        "data: {text: '%s', log: '%s'}",
                                        secrets[i], text, text));
        }
}

static void delete_inputs(Slip *slip, const char *ca, char *rest _unused_) {
        _cleanup_free_ char *public = mr_strf("%s-cert", ca ?: "");

        slip->has_lost_inputs |= !ca;
        if (ca)
                sim_delete(slip->sim, "Secret", ca);
        if (ca && sim_is_stored(slip->sim, "Secret", public))
                sim_delete(slip->sim, "Secret", public);
        for (size_t i = 0; !ca && i < MR_ELEMENTS(secrets); i++) {
                sim_delete(slip->sim, "Secret", secrets[i]);
                sim_delete(slip->sim, "ConfigMap", secrets[i]);
        }
}

static void add_probed_port(Slip *slip, const char *port, char *rest _unused_) {
        MR_TREE_EACH (files, objects_of(slip->sim->kafka, "ConfigMap")) {
                MrTree *data = mr_tree_get(files, "data");
                _cleanup_free_ char *text =
                        mr_strf("%sready %s\n", mr_tree_get_string(data, "launch"), port);
                mr_tree_set_string(data, "launch", text);
                object_changed(slip->sim->kafka, "ConfigMap", files, NULL);
        }
}

/* A roll may be under way, so the clients get some time. */
static void expect_served(Slip *slip, const char *first _unused_, char *rest _unused_) {
        for (int waited = 0; !slip->sim->violation; waited++) {
                _cleanup_free_ char *why = clients_outage(slip->sim);
                if (!why)
                        return;
                if (waited == slip_patience_sec(slip->sim))
                        sim_violated(slip->sim, "Service: %s", why);
                sim_run(slip->sim, SIM_SEC);
        }
}

/* Argo CD goes by this condition. */
static void expect_degraded(Slip *slip, const char *first _unused_, char *rest _unused_) {
        sim_run(slip->sim, 320 * SIM_SEC);

        _cleanup_(mr_tree_freep) MrTree *status = sim_status(slip->sim, "Kafka", "c");
        if (!strstr(mr_tree_string(mr_tree_find(status, "conditions[NotReady].message", false))
                            ?: "",
                    " input"))
                sim_violated(slip->sim, "Truth: no condition NotReady names what is missing");
}

const SlipStep slip_inputs[] = {
        {"use", use},             /* NAME: a row of `uses` */
        {"inputs", write_inputs}, /* [CA]: all others, or those of that CA, get new content */
        {"no-inputs", delete_inputs},
        {"probe-port", add_probed_port},  /* PORT: all pods must have it, as 0.5 could leave them */
        {"expect-served", expect_served}, /* all nodes run, and new clients reach them */
        {"expect-degraded", expect_degraded}, /* after five minutes */
        {"expect-recovery", slip_expect_recovery},
        {},
};

/* --- the generator */

/* millrace generates no CA over a user's, so that one goes with the last edit. */
static void add(MrTree *list, const SlipCluster *cluster, const char *ca, const char *cause,
                const char *cure) {
        _cleanup_free_ char *last = ca ? mr_strf(" & no-inputs %s; revert", ca) : NULL,
                            *text = mr_strf("%s; %s; expect-served; %s; expect-recovery; revert%s",
                                            cluster->name, cause, cure, last ?: "");

        mr_tree_append(list, mr_tree_new_string(text));
}

static void add_stories(const SlipCluster *cluster, size_t row, const char *second,
                        SlipLists lists) {
        const char *name = uses[row].name, *ca = uses[row].ca;
        _cleanup_free_ char *inputs = mr_strf("inputs%s%s", ca ? " " : "", ca ?: ""),
                            *used = mr_strf("%s & use %s; expect-recovery", inputs, name),
                            *missing = mr_strf("use %s%s", name, second),
                            *changed = mr_strf("%s; %s%s", used, inputs, second),
                            *deleted = mr_strf("%s; no-%s%s", used, inputs, second);

        add(lists.core, cluster, ca, missing, inputs);
        add(lists.rest, cluster, NULL, missing, "revert");
        add(lists.rest, cluster, ca, changed, "daemon");
        /* A container cannot start again without its inputs, whatever the daemon does. */
        if (cluster->platform == SIM_HOSTS || !strstr(second, "crash"))
                add(lists.rest, cluster, ca, deleted, inputs);
}

static bool fits(const SlipCluster *cluster, size_t row) {
        const bool has_zookeeper = strstr(cluster->yaml, "zookeeper:"),
                   is[] = {[ANYWHERE] = true,
                           [IN_PODS] = cluster->platform != SIM_HOSTS,
                           [WITH_KRAFT] = !has_zookeeper,
                           [WITH_ZOOKEEPER] = has_zookeeper};

        /* With ZooKeeper, a new CA waits for handshakes, and simulated pods answer none. */
        if (uses[row].ca && is[IN_PODS] && has_zookeeper)
                return false;
        return is[uses[row].where] &&
               (strstr(cluster->yaml, "KafkaNodePool") || !mr_starts_with(uses[row].name, "pool-"));
}

void slips_of_inputs(const SlipCluster *cluster, SlipLists lists) {
        _cleanup_free_ char *crash = mr_strf("; crash %s", cluster->brokers[0]),
                            *restart = mr_strf("; restart %s", cluster->brokers[0]),
                            *discard = mr_strf("; discard %s", cluster->brokers[1]);
        const char *const seconds[] = {
                "",
                " & set Kafka/c spec.kafka.listeners[0].port=9094",
                " & set Kafka/c spec.kafka.config[\"auto.create.topics.enable\"]=false",
                " & set Kafka/c spec.kafka.config[\"log.retention.ms\"]=5184000000 & daemon",
                crash,
                restart,
                discard,
        };

        for (size_t i = 0; cluster->n_adopted == 0 && i < MR_ELEMENTS(uses); i++)
                for (size_t k = 0; fits(cluster, i) && k < MR_ELEMENTS(seconds); k++)
                        add_stories(cluster, i, seconds[k],
                                    k < 2 ? lists : (SlipLists){lists.rest, lists.rest});
}
