/* Rows of Kafka.spec, except the listeners. */

#include "kafka.h"
#include "plugins/common/safe-defaults.h"

#include "cron.h"
#include "internal/kafka-rules.h"
#include "internal/tenants.h"
#include "plugins/common/nodes/cluster.h"
#include "probe.h"
#include "secret-keys.h"
#include "version.h"

static const MrField server_fields[] = {
        MR_STRING("version", KafkaServer, version, .pattern = KAFKA_VERSION_PATTERN,
                  .form = "three numbers such as 4.3.2",
                  .doc = "Release of Kafka to run, such as 4.3.2. By default a new cluster gets "
                         "4.3.2, or 3.9.1 with ZooKeeper. Where only other releases are installed "
                         "or have images, it gets the newest of these. An upgrade of millrace "
                         "changes no cluster's release."),
        MR_STRING("metadataVersion", KafkaServer, metadata_version,
                  .pattern = "^[0-9]+\\.[0-9]+(\\.[0-9]+)*(-IV[0-9]+)?$",
                  .form = "a version such as \"4.3\" or \"4.3-IV0\"",
                  .doc = "Metadata version of a KRaft cluster, such as 4.3 or 4.3-IV0; by default "
                         "that of the release."),
        MR_INT("replicas", KafkaServer, replicas, .min = 1, .max = 1000,
               .doc = "Number of brokers, where no node pools are used."),
        MR_LIST("listeners", KafkaServer, listeners, Listener, listener_fields,
                .flags = MR_REQUIRED, .min = 1, .max = 100, .rule = listener_rule,
                .doc = "Where clients connect: one entry for each port and kind of security."),
        MR_MAP("config", KafkaServer, config,
               .doc = "Options of the brokers. Options that Kafka can change while it runs are "
                      "changed without a restart; "
                      "options that belong to millrace, such as listeners, are left out with a "
                      "warning."),
        MR_OBJECT("storage", KafkaServer, storage, Storage, storage_fields, .rule = storage_rule,
                  .doc = "Where a broker keeps its data, where no node pools are used."),
        MR_OBJECT(
                "authorization", KafkaServer, authorization, Authorization, authorization_fields,
                .rule = authorization_rule,
                .doc = "The authorization of clients. Without it every client may do everything."),
        MR_OBJECT("jvmOptions", KafkaServer, jvm, JavaOptions, java_options_fields,
                  .rule = java_options_rule,
                  .doc = "Options of the Java virtual machine; a pool can have its own."),
        MR_OBJECT("resources", KafkaServer, resources, Resources, resources_fields,
                  .doc = "Memory and processor time of each broker; a pool can have its own."),
        MR_OBJECT(
                "rack", KafkaServer, rack, Rack, rack_fields, .rule = rack_rule,
                .checks = rack_checks,
                .doc = "How a broker learns in which rack or zone it is. Replicas are then spread "
                       "over racks; with the option replica.selector.class consumers read from "
                       "the nearest one."),
        MR_STRING("image", KafkaServer, unread.text, .flags = MR_POD,
                  .doc = "Container image of the nodes."),
        MR_STRING("brokerRackInitImage", KafkaServer, unread.text, .flags = MR_POD,
                  .doc = "Container image that finds out the rack."),
        MR_OBJECT("livenessProbe", KafkaServer, unread.object, MrUnread, probe_fields,
                  .doc = "The liveness probe of a broker."),
        MR_OBJECT("readinessProbe", KafkaServer, unread.object, MrUnread, probe_fields,
                  .flags = MR_PROBE, .doc = "The readiness probe of a broker."),
        MR_OBJECT("jmxOptions", KafkaServer, jmx, Jmx, jmx_fields,
                  .doc = "Opens the JMX port of each node. Its users are in the secret "
                         "NAME-kafka-jmx."),
        MR_OBJECT("metricsConfig", KafkaServer, metrics, Metrics, metrics_fields,
                  .rule = metrics_rule, .checks = metrics_checks,
                  .doc = "Metrics for Prometheus on port 9404 of each node."),
        MR_OBJECT("logging", KafkaServer, logging, Logging, logging_fields, .rule = logging_rule,
                  .doc = "Levels of the loggers. Changed without a restart where Kafka can."),
        MR_OBJECT("template", KafkaServer, unread.object, MrUnread, kafka_template_fields,
                  .doc = "Labels, annotations and details of the generated objects."),
        MR_OBJECT("tieredStorage", KafkaServer, tiered, TieredStorage, tiered_storage_fields,
                  .rule = tiered_storage_rule,
                  .doc = "Older segments in remote storage, through a plugin."),
        MR_OBJECT("quotas", KafkaServer, quotas, Quotas, quotas_fields, .rule = quotas_rule,
                  .doc = "Default limits for clients, enforced by the brokers."),
        {},
};

static const MrEnum expiration_policies[] = {
        {"renew-certificate", EXPIRATION_RENEW_CERTIFICATE,
         "The CA keeps its key, so its certificates stay valid."},
        {"replace-key", EXPIRATION_REPLACE_KEY,
         "The CA gets a new key, and all its certificates are issued again."},
        {},
};

static const MrEnum authority_types[] = {
        {"strimzi", AUTHORITY_BUILT_IN, "millrace signs, with its own CA or with yours."},
        {"cert-manager", AUTHORITY_CERT_MANAGER,
         "An issuer signs: one of cert-manager, or on hosts a command that root has configured."},
        {},
};

static const MrField issuer_ref_fields[] = {
        MR_STRING("name", IssuerRef, name, .flags = MR_REQUIRED, .pattern = SECRET_NAME,
                  .form = SECRET_NAME_FORM, .doc = "Name of the issuer."),
        MR_STRING("kind", IssuerRef, kind, .fallback = "Issuer", .pattern = "^[A-Za-z0-9]{1,63}$",
                  .form = "a kind such as Issuer or ClusterIssuer",
                  .doc = "Issuer, ClusterIssuer, or the kind of an external issuer. Hosts need "
                         "none."),
        MR_STRING("group", IssuerRef, group, .fallback = "cert-manager.io", .pattern = SECRET_NAME,
                  .form = "an API group such as cert-manager.io",
                  .doc = "API group of the issuer. Hosts need none."),
        {},
};

static const MrField certificate_ref_fields[] = {
        MR_STRING("secretName", CertificateRef, secret, .flags = MR_REQUIRED,
                  .pattern = SECRET_NAME, .form = SECRET_NAME_FORM, .doc = "Name of the Secret."),
        MR_STRING("certificate", CertificateRef, key, .flags = MR_REQUIRED,
                  .pattern = "^[-._a-zA-Z0-9]{1,253}$", .form = "a key such as ca.crt",
                  .doc = "The key with the CA's certificate, as PEM."),
        {},
};

static const MrField cert_manager_fields[] = {
        MR_OBJECT("issuerRef", CertManager, issuer, IssuerRef, issuer_ref_fields,
                  .flags = MR_REQUIRED, .doc = "The issuer that signs."),
        MR_OBJECT("caCertRef", CertManager, certificate, CertificateRef, certificate_ref_fields,
                  .flags = MR_REQUIRED,
                  .doc = "The certificate of the issuer's CA. Nodes trust only this."),
        {},
};

static const MrField authority_fields[] = {
        MR_ENUM("type", CertificateAuthority, type, authority_types, .fallback = "strimzi",
                .doc = "Who signs the certificates."),
        MR_OBJECT("certManager", CertificateAuthority, cert_manager, CertManager,
                  cert_manager_fields, .doc = "The issuer, for the type cert-manager."),
        MR_BOOL("generateCertificateAuthority", CertificateAuthority, generate, .fallback = "true",
                .doc = "Whether millrace creates the CA. With false its two Secrets must exist "
                       "before the cluster, unless an issuer signs."),
        MR_INT("validityDays", CertificateAuthority, validity_days, .min = 1, .max = 36500,
               .fallback = "365", .unit = "days",
               .doc = "How long the certificates that this CA signs are valid. If you set it, the "
                      "CA "
                      "itself lasts as long, and otherwise ten years."),
        MR_INT("renewalDays", CertificateAuthority, renewal_days, .min = 1, .max = 36500,
               .unit = "days",
               .doc = "How long before they expire certificates are renewed. The default is 30 "
                      "days, or half of validityDays if that is less."),
        MR_BOOL("generateSecretOwnerReference", CertificateAuthority, goes_with_cluster,
                .doc = "Whether the CA's Secrets are deleted with the cluster. By default they "
                       "stay as long as its claims, and on hosts also with true. With false they "
                       "stay after that, and the next cluster of its name reuses the CA."),
        MR_ENUM("certificateExpirationPolicy", CertificateAuthority, expiration_policy,
                expiration_policies, .fallback = "renew-certificate",
                .doc = "Whether renewal keeps the CA's key or creates a new one."),
        {},
};

static int authority_rule(const void *object, MrError *err) {
        const CertificateAuthority *authority = object;
        int64_t renewal_days = authority->renewal_days == MR_INT_UNSET
                                       ? cluster_renewal_days(authority->validity_days)
                                       : authority->renewal_days;
        bool has_issuer = authority->type == AUTHORITY_CERT_MANAGER;

        if (has_issuer && !authority->cert_manager)
                return mr_fail(err, MR_INVALID, "certManager",
                               "the type cert-manager needs it; add issuerRef and caCertRef");
        if (has_issuer && authority->generate != 0)
                return mr_fail(err, MR_INVALID, "generateCertificateAuthority",
                               "an issuer has its own CA; set this to false");
        if (!has_issuer && authority->cert_manager)
                return mr_fail(err, MR_INVALID, "type",
                               "certManager is used only with the type cert-manager; set that "
                               "type, or remove certManager");
        if (renewal_days >= authority->validity_days)
                return mr_fail(err, MR_INVALID, "renewalDays",
                               "certificates would be renewed as soon as they are made; "
                               "use less than validityDays, which is %lld",
                               (long long) authority->validity_days);
        return 0;
}

static const MrField kafka_fields[] = {
        MR_OBJECT("kafka", KafkaSpec, kafka, KafkaServer, server_fields, .flags = MR_REQUIRED,
                  .doc = "The brokers."),
        MR_TREE("zookeeper", KafkaSpec, zookeeper, .flags = MR_SECTION,
                .doc = "The ZooKeeper ensemble of a cluster before Kafka 4. Without it the cluster "
                       "runs in KRaft mode and "
                       "its nodes come from node pools."),
        MR_OBJECT("inherited", KafkaSpec, inherited, Inherited, inherited_fields,
                  .rule = inherited_rule,
                  .doc = "What a cluster that was adopted on hosts keeps of its former "
                         "installation. 'millctl adopt inspect' writes it, and it must stay."),
        MR_OBJECT("clusterCa", KafkaSpec, cluster_ca, CertificateAuthority, authority_fields,
                  .rule = authority_rule,
                  .doc = "The CA that signs the certificates of all nodes."),
        MR_OBJECT("clientsCa", KafkaSpec, clients_ca, CertificateAuthority, authority_fields,
                  .rule = authority_rule, .doc = "The CA that signs the certificates of users."),
        MR_OBJECT("entityOperator", KafkaSpec, unread.object, MrUnread, entity_operator_fields,
                  .doc = "Topics and users as resources of their own."),
        MR_OBJECT("cruiseControl", KafkaSpec, unread.object, MrUnread, cruise_control_fields,
                  .doc = "Automatic rebalances. millrace plans them itself, so no Cruise Control "
                         "runs."),
        MR_OBJECT("kafkaExporter", KafkaSpec, unread.object, MrUnread, kafka_exporter_fields,
                  .doc = "Adds consumer lag and topic offsets to the daemon's metrics."),
        MR_OBJECT("jmxTrans", KafkaSpec, unread.object, MrUnread, jmx_trans_fields,
                  .flags = MR_OBSOLETE, .doc = "JmxTrans, which carried metrics elsewhere."),
        MR_STRINGS("maintenanceTimeWindows", KafkaSpec, maintenance_windows,
                   .doc = "When certificates that expire soon may be renewed, as cron expressions "
                          "of Quartz in UTC, such as \"* * 2-4 ? * SUN\". At any time when absent; "
                          "an unusable certificate is replaced at once."),
        {},
};

static int windows_check(const MrStrings *windows, MrError *err) {
        for (size_t i = 0; i < windows->n; i++) {
                Cron cron;
                int r = cron_parse(windows->items[i], &cron, err);
                if (r < 0)
                        return mr_error_within(err, r, "maintenanceTimeWindows[%zu]", i);
        }
        return 0;
}

static int kafka_rule(const void *object, MrError *err) {
        const KafkaSpec *spec = object;
        const KafkaVersion *version = kafka_version(spec->kafka->version, spec->zookeeper != NULL);

        if (!version && mr_matches(spec->kafka->version, "([0-2]\\.[0-9]+|3\\.[0-3])\\..*"))
                return mr_fail(err, MR_INVALID, "kafka.version",
                               "Kafka %s is too old; use 3.9.1 or newer. Upgrade a running cluster "
                               "first: to Strimzi 0.45, or on hosts to at least Kafka 3.4",
                               spec->kafka->version);
        if (!version) {
                _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
                return mr_fail(err, MR_INVALID, "kafka.version",
                               "Kafka %s is not known; use one of %s", spec->kafka->version,
                               kafka_versions_text(arena));
        }
        int r = windows_check(&spec->maintenance_windows, err);
        if (r < 0)
                return r;
        r = listeners_check(&spec->kafka->listeners, err);
        return r < 0 ? mr_error_within(err, r, "kafka") : 0;
}

static const MrField address_fields[] = {
        MR_STRING("host", MrUnread, text, .doc = "Name or address."),
        MR_INT("port", MrUnread, integer, .doc = "Port at that address."),
        {},
};

static const MrField listener_status_fields[] = {
        MR_STRING("name", MrUnread, text, .doc = "Name of the listener."),
        MR_STRING("type", MrUnread, text, .flags = MR_OBSOLETE,
                  .doc = "The former field for the name of the listener."),
        MR_LIST("addresses", MrUnread, list, MrUnread, address_fields,
                .doc = "Where it is reached."),
        MR_STRING("bootstrapServers", MrUnread, text,
                  .doc = "The addresses as a value for bootstrap.servers."),
        MR_STRINGS("certificates", MrUnread, texts, .doc = "Certificates to trust, as PEM."),
        {},
};

static const MrField pool_name_fields[] = {
        MR_STRING("name", MrUnread, text, .doc = "Name of the pool."),
        {},
};

static const MrField rebalance_mode_fields[] = {
        MR_STRING("mode", MrUnread, text,
                  .doc = "Whether brokers were added, are removed, or are uneven."),
        MR_INTS("brokers", MrUnread, integers, .doc = "Ids of these brokers."),
        {},
};

static const MrField rebalance_status_fields[] = {
        MR_STRING("state", MrUnread, text, .doc = "What is under way."),
        MR_STRING("lastTransitionTime", MrUnread, text, .doc = "Since when, in UTC."),
        MR_LIST("modes", MrUnread, list, MrUnread, rebalance_mode_fields,
                .doc = "For which brokers it is done."),
        MR_TREE("moved", MrUnread, tree, .flags = MR_ONLY_MAP,
                .doc = "Where partitions were before the mode imbalance moved them. It does not "
                       "move "
                       "them back there."),
        MR_INT("movedAt", MrUnread, integer,
               .doc = "When it last moved any, in seconds since 1970. The list ends a week later."),
        {},
};

static const MrField request_fields[] = {
        MR_STRING("action", MrUnread, text, .doc = "hold, restart, discard or renew."),
        MR_STRING("node", MrUnread, text, .doc = "Name of the node."),
        MR_STRING("reason", MrUnread, text, .doc = "The reason that the user gave."),
        MR_STRING("run", MrUnread, text, .doc = "The pod that the request applies to."),
        {},
};

static const MrField voter_fields[] = {
        MR_INT("nodeId", MrUnread, integer, .doc = "Id of the controller."),
        MR_STRING("directoryId", MrUnread, text,
                  .doc = "Id of the disk that votes. A static quorum has none."),
        MR_BOOL("hadData", MrUnread, word, .doc = "Whether its claim has ever held data."),
        {},
};

static const MrField quorum_fields[] = {
        MR_LIST("voters", MrUnread, list, MrUnread, voter_fields,
                .doc = "The voters as their leader last reported them."),
        MR_BOOL("startsEmpty", MrUnread, word,
                .doc = "Every disk was lost, and the renewed controllers form a new quorum."),
        MR_INTS("zookeeperSizes", MrUnread, integers,
                .doc = "The least and the greatest spec.zookeeper.replicas since the ensemble last "
                       "matched it. Only an ensemble in this range is resized."),
        {},
};

static const MrField kafka_status_fields[] = {
        MR_LIST("listeners", MrUnread, list, MrUnread, listener_status_fields,
                .flags = MR_REWRITTEN, .if_lost = MR_LOST_TAKEN_FROM_SPEC,
                .doc = "Where and how clients reach the brokers."),
        MR_TREE("listenerChecks", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "For each listener, which advertised names and ports have answered the "
                       "daemon, and which of those fail now."),
        MR_TREE("teams", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "The usage and the limits of each namespace in millrace.io/teams."),
        MR_INT("teamsSizedAt", MrUnread, integer, .unit = "seconds since the epoch",
               .flags = MR_REWRITTEN, .if_lost = MR_LOST_STARTS_OVER,
               .doc = "When the bytes of the teams were last measured."),
        MR_LIST("kafkaNodePools", MrUnread, list, MrUnread, pool_name_fields,
                .doc = "Node pools of the cluster."),
        MR_INTS("registeredNodeIds", MrUnread, integers, .flags = MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "Ids of the brokers that are registered in a KRaft cluster."),
        MR_INTS("cordonedBrokers", MrUnread, integers, .flags = MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "Ids that a scale-down has cordoned. A broker that stays or returns with "
                       "such an id loses its cordon."),
        MR_OBJECT("quorum", MrUnread, object, MrUnread, quorum_fields, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "The controller quorum or the ZooKeeper ensemble."),
        MR_STRING("clusterId", MrUnread, text, .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Id the cluster gave itself."),
        MR_STRING("operatorLastSuccessfulVersion", MrUnread, text,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Version of millrace that last found or made the cluster ready."),
        MR_STRING("operatorLastSuccessfulBuild", MrUnread, text, .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Id of that millrace's build. It tells two builds of one version apart."),
        MR_LIST("requests", MrUnread, list, MrUnread, request_fields, .flags = MR_REWRITTEN,
                .if_lost = MR_LOST_ASKS, .doc = "Pending requests and held nodes."),
        MR_TREE(MR_PROCEDURE_KEY, MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_STARTS_OVER,
                .doc = "Long work under way, such as a scale-down: its kind, phase and progress, "
                       "and what it must undo."),
        MR_TREE("relocation", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "A move to or from another daemon: its phase, and what each side tells the "
                       "other."),
        MR_MAP("internalTopics", MrUnread, pairs, .flags = MR_REWRITTEN,
               .if_lost = MR_LOST_TAKEN_FROM_SPEC,
               .doc = "For each of Kafka's own topics, FACTOR/BROKERS as the spec last had them. "
                      "If either rises, the topic gets the replicas that it lacks."),
        MR_STRINGS(MR_SPECIFIED_KEY, MrUnread, texts, .flags = MR_REWRITTEN,
                   .if_lost = MR_LOST_TAKEN_FROM_SPEC,
                   .doc = "Nodes that millrace has seen in the spec, as POOL/ID or ID. A "
                          "scale-down empties only these."),
        MR_TREE("specifiedRetention", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_ASKS,
                .doc = "For each option of retention, the values from the spec that brokers may "
                       "still have. Another override that keeps more changes only after an "
                       "approval."),
        MR_TREE("inForce", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_TAKEN_FROM_SPEC,
                .doc = "What a change of the spec is compared with: the listeners, and whether "
                       "topics use tiered storage."),
        MR_MAP("inheritedOverrides", MrUnread, pairs, .flags = MR_REWRITTEN,
               .if_lost = MR_LOST_ASKS,
               .doc = "Dynamic options and default quotas that Kafka had at its adoption, each "
                      "with the spec's value at that time. They stay until the spec has another "
                      "value."),
        SAFE_DEFAULTS_ROWS,
        MR_STRINGS("machineAddresses", MrUnread, texts, .flags = MR_REWRITTEN,
                   .if_lost = MR_LOST_OBSERVED_AGAIN,
                   .doc = "Addresses of the machines in the certificate of node ports."),
        MR_MAP(KAFKA_CHOSEN_KEY, MrUnread, pairs, .flags = MR_REWRITTEN,
               .if_lost = MR_LOST_OBSERVED_AGAIN,
               .doc = "Options that spec.kafka.config leaves out, with the safe values that "
                      "millrace has "
                      "chosen for them."),
        MR_STRING("minInsyncReplicas", MrUnread, text, .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "The cluster-wide min.insync.replicas that Kafka last had from the spec."),
        MR_MAP("specifiedVolumes", MrUnread, pairs, .flags = MR_REWRITTEN,
               .if_lost = MR_LOST_TAKEN_FROM_SPEC,
               .doc = "JBOD volumes that millrace has seen in the spec, as POOL/ID, with Delete or "
                      "Retain for their claims. Only these are emptied."),
        MR_TREE("specifiedSizes", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_TAKEN_FROM_SPEC,
                .doc = "The bytes that the spec last had for each claim in pods. A claim may be "
                       "larger, but the spec must not fall below this."),
        MR_TREE("approvedLosses", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_ASKS,
                .doc = "The partitions that an approval to empty a broker covers, while their "
                       "best replicas are elected."),
        MR_TREE("brokerFaults", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_OBSERVED_AGAIN,
                .doc = "Volumes that were full or offline since their broker started, and "
                       "cancelled copies between volumes. One restart of the broker heals these."),
        MR_TREE("brokerStarts", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_STARTS_OVER,
                .doc = "Whether each broker has caught up and got its leaders back since it "
                       "started."),
        MR_TREE("remedies", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_STARTS_OVER,
                .doc = "What millrace does by itself against a fault: for each remedy, its tries, "
                       "and the last request."),
        MR_STRING("stopPhase", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Stopping, Stopped, Starting or StartedByHand, after a request to stop "
                         "the whole cluster."),
        MR_MAP("stopProcesses", MrUnread, pairs, .flags = MR_REWRITTEN,
               .if_lost = MR_LOST_OBSERVED_AGAIN,
               .doc = "While the cluster is stopping: the process that the stop has found on each "
                      "node."),
        MR_MAP("droppedClaims", MrUnread, pairs, .flags = MR_REWRITTEN, .if_lost = MR_LOST_ASKS,
               .doc = "Claims that version 0.2 kept (Kept), and the one that the annotation "
                      "discard-claim no longer releases (Spent)."),
        MR_STRING("kafkaVersion", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "Version of Kafka that runs: the former one until every node has the "
                         "new one."),
        MR_STRING("kafkaMetadataVersion", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN, .doc = "Version of the metadata."),
        MR_TREE("upgrade", MrUnread, tree, .flags = MR_ONLY_MAP | MR_REWRITTEN,
                .if_lost = MR_LOST_STARTS_OVER,
                .doc = "The older metadata version or protocol that the cluster keeps. Without a "
                       "pin, undoUntil says when it rises."),
        MR_STRING("kafkaMetadataState", MrUnread, text, .flags = MR_REWRITTEN,
                  .if_lost = MR_LOST_OBSERVED_AGAIN,
                  .doc = "ZooKeeper or KRaft. A migration passes KRaftMigration, KRaftDualWriting, "
                         "KRaftPostMigration and PreKRaft."),
        MR_BOOL("mayMigrate", MrUnread, word, .if_lost = MR_LOST_ASKS,
                .doc = "No request to migrate is left from an earlier version of millrace."),
        MR_OBJECT("autoRebalance", MrUnread, object, MrUnread, rebalance_status_fields,
                  .flags = MR_REWRITTEN, .if_lost = MR_LOST_STARTS_OVER,
                  .doc = "How partitions move when brokers come, go or are uneven."),
        MR_TREE(MR_DELETIONS_KEY, MrUnread, tree, .flags = MR_ONLY_MAP,
                .if_lost = MR_LOST_STARTS_OVER,
                .doc = "When topics with messages and users were deleted, for the last ten "
                       "minutes."),
        MR_TREE("clusterSecurity", MrUnread, tree, .flags = MR_ONLY_MAP,
                .doc = "How traffic between the nodes is secured."),
        {},
};

static const char *const versions[] = {"v1beta2", "v1", NULL};
static const char *const short_names[] = {"k", NULL};
static const MrColumn columns[] = {
        {"READY", "status.conditions[Ready].status", false},
        {"NODES", "status.conditions[NodesReady].message", false},
        {"KAFKA", "spec.kafka.replicas", true},
        {"ZOOKEEPER", "spec.zookeeper.replicas", true},
        {"VERSION", "status.kafkaVersion", false},
        {"METADATA STATE", "status.kafkaMetadataState", false},
        {"WARNINGS", "status.conditions[Warning].reason", false},
        {"CLUSTER ID", "status.clusterId", true},
        {},
};

static const char *take_over_obstacle(const MrTree *document) {
        const MrTree *annotations = mr_tree_find(document, "metadata.annotations", false);
        const char *state =
                mr_tree_get_string(mr_tree_get(document, "status"), "kafkaMetadataState");
        bool has_zookeeper =
                mr_tree_find(document, "spec.zookeeper", false) &&
                !mr_streq(mr_tree_get_string(annotations, "strimzi.io/kraft"), "enabled");

        if (has_zookeeper || (state && !mr_streq(state, "KRaft")))
                return "it uses ZooKeeper; adopt it while it runs, or migrate it to KRaft first";
        return NULL;
}

const MrKind kafka_kind = {
        .group = "kafka.strimzi.io",
        .versions = versions,
        .name = "Kafka",
        .plural = "kafkas",
        .short_names = short_names,
        .spec = kafka_fields,
        .spec_size = sizeof(KafkaSpec),
        .rule = kafka_rule,
        .explain = old_forms_explain,
        .take_over_obstacle = take_over_obstacle,
        .columns = columns,
        .status = kafka_status_fields,
        .doc = "A Kafka cluster, with ZooKeeper or in KRaft mode.",
};
