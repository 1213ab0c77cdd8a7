/* All verbs, in the order of `help all`. The short help has only the first group. */

#include "ctl/ctl.h"
#include "sdk/str.h"

#define WAYS_TO_MOVE                                                                               \
        "\n"                                                                                       \
        "             WHAT               FROM                   TO\n"                              \
        "  move       one node           its host               another host\n"                    \
        "  migrate    metadata           ZooKeeper              KRaft\n"                           \
        "  adopt      a running cluster  your units or Strimzi  millrace, on the same disks\n"     \
        "  take-over  a stopped cluster  Strimzi                millrace, on the same disks\n"     \
        "  relocate   a running cluster  a daemon of millrace   another, which copies the data\n"  \
        "For a cluster of Strimzi, see 'millctl explain millrace.io/take-over'.\n"

static const Verb daily[] = {
        {"get", "namespace all-namespaces output watch selector", "KIND[,KIND…] [NAME…]",
         "show resources",
         "Formats: wide, yaml, json, name. KIND is a kind, its plural or short name, or secrets or "
         "all.\n",
         verb_get,
         .examples = "get kafka\n"
                     "get kafkatopics,kafkausers -A\n"
                     "get kafka my-cluster -o yaml"},
        {"describe", "namespace output", "KIND NAME | node NAME [FILE]",
         "show a resource with its nodes, what they wait for, and recent events",
         "Formats: json, yaml.\n"
         "With node, it lists the files of a node on any host, or prints one with passwords "
         "masked.\n",
         verb_describe,
         .examples = "describe kafka my-cluster\n"
                     "describe node my-cluster-kafka-1 server.properties"},
        {"plan", "filename recursive namespace platform before fail-on-loss accept output",
         "[KIND NAME] | [--platform NAME [--before OLD]] -f FILE|DIR…",
         "show what would be done next, and why",
         "Formats: text, wide (every object), json, and with --platform also manifests.\n"
         "-f shows what applying the files would do. --platform needs no daemon, network or "
         "root.\n"
         "With --before, it shows what the change from OLD would restart, delete or lose.\n"
         "-o markdown then prints a comment for a pull request.\n",
         verb_plan,
         .examples = "plan -f kafka.yaml\n"
                     "plan kafka my-cluster\n"
                     "plan --platform kubernetes --before old.yaml -f kafka.yaml\n"
                     "plan --platform hosts -f kafka.yaml -o manifests"},
        {"apply", "filename recursive namespace", "-f FILE|DIR|-…",
         "create or update resources from files", NULL, verb_apply,
         .examples = "apply -f kafka.yaml"},
        {"wait", "namespace for timeout", "KIND/NAME…",
         "wait until the specs are in force, and show what they wait for",
         "With --for=condition=Ready, a change that is held back only gives a warning.\n"
         "The exit code is 1 if a resource needs your help, and 3 after a timeout.\n",
         verb_wait, .examples = "wait kafka/my-cluster --timeout 10m"},
        {"logs", "namespace follow lines since host", "NODE", "show what a node has logged", NULL,
         verb_logs, .examples = "logs my-cluster-kafka-1 --lines 100 -f"},
        {"top", "namespace output watch", "[brokers|topics|groups] [CLUSTER]",
         "show writes, lag and disk use, live",
         "In a terminal it runs until you press Ctrl-C. Otherwise it prints once, or with -w "
         "after\n"
         "each reading. Formats: json.\n",
         verb_top, .examples = "top groups my-cluster"},
        {"list", "namespace", "WHAT", "list approvals, holds, retained storage and more",
         "'millctl list' names the lists. For resources, use 'millctl get'.\n", verb_list,
         .examples = "list approvals"},
        {"explain", "recursive output", "WORD… | KIND[.FIELD…] | REASON | ERROR | -",
         "explain a field, an option, a warning or a client's error",
         "Words find the fields, Kafka options, annotations, reasons and errors that have them "
         "all.\n"
         "-R prints every match.\n"
         "ERROR is what a Java or librdkafka client has printed, in quotes. With -, it is read "
         "from\n"
         "standard input.\n"
         "REASON is a word such as DiskFull; 'millctl list reasons' shows them all.\n"
         "'annotations' lists the annotations, and the key of one explains it.\n",
         verb_explain,
         .examples = "explain retention\n"
                     "explain kafka.spec.kafka.listeners\n"
                     "explain DiskFull\n"
                     "explain 'PKIX path building failed'",
         .where = WHERE_OFFLINE},
        {"kafka", "", "COMMAND",
         "work with topics, messages, consumer groups, ACLs, users and quotas", NULL, verb_kafka,
         true,
         .examples = "kafka topics\n"
                     "kafka groups describe billing -c my-cluster"},
        {"restart", "namespace reason", "NODE | KIND NAME",
         "restart a node, or a whole cluster in a rolling restart", NULL, verb_restart,
         .examples = "restart my-cluster-kafka-1\n"
                     "restart kafka my-cluster"},
        {"scale", "namespace replicas", "KIND NAME --replicas N",
         "set the number of nodes of a pool or cluster",
         "A broker is removed only after its partitions were moved to other brokers.\n", verb_scale,
         .examples = "scale kafkanodepool brokers --replicas 4"},
        {"rebalance", "namespace timeout", "CLUSTER [MODE [ID…] | approve | stop]",
         "propose a reassignment of partitions, and run it",
         "Modes: full (the default), disks, leaders, add-brokers ID…, remove-brokers ID….\n"
         "Nothing moves until you approve the proposal.\n",
         verb_rebalance,
         .examples = "rebalance my-cluster add-brokers 3\n"
                     "rebalance my-cluster approve"},
        {"approve", "namespace", "KIND NAME TOKEN… | deletions TOKEN",
         "approve a loss that a change waits for",
         "'millctl list approvals' shows the tokens. Each approves exactly its loss, once.\n"
         "It also has one token for all deletions that wait in a namespace.\n",
         verb_approve,
         .examples = "approve kafka my-cluster TOKEN\n"
                     "approve -n shop deletions TOKEN"},
        {"delete", "filename recursive namespace no-wait timeout dry-run",
         "-f FILE|DIR|-… | KIND NAME…",
         "delete resources; storage stays unless the spec says otherwise", NULL, verb_delete,
         .examples = "delete kafkatopic orders\n"
                     "delete -f kafka.yaml --dry-run"},
        {},
};

static const Verb changes[] = {
        {"edit", "namespace", "KIND NAME", "change a resource in your editor",
         "The editor is $VISUAL, $EDITOR or vi. An empty or unchanged file cancels the edit.\n",
         verb_edit, .examples = "edit kafka my-cluster"},
        {"annotate", "namespace", "KIND NAME… KEY=VALUE…",
         "set annotations, or remove them with KEY-", NULL, verb_annotate,
         .examples = "annotate kafka my-cluster example.com/team=shop"},
        {"decline", "namespace", "deletions TOKEN",
         "keep the topics and users whose deletion waits",
         "Their resources go, and Kafka stays unchanged. 'millctl list approvals' shows the "
         "token.\n",
         verb_decline, .examples = "decline -n shop deletions TOKEN"},
        {"withdraw", "namespace", "NODE | KIND NAME [TOKEN…]",
         "take back requests and unused approvals",
         "With a node, it withdraws its restart, delete-data, start-empty or move.\n"
         "With a resource, it withdraws those of all its nodes, and its approvals.\n"
         "With tokens, it withdraws only those.\n",
         verb_withdraw, .examples = "withdraw my-cluster-kafka-1"},
        {"migrate", "namespace dry-run timeout", "kafka NAME",
         "switch a cluster from ZooKeeper to KRaft",
         "It adds a pool of controllers, switches the brokers to KRaft, and prints the resources "
         "to\n"
         "keep. It stops before the last step. 'millctl procedure' finishes or undoes "
         "it.\n" WAYS_TO_MOVE,
         verb_migrate, .examples = "migrate kafka my-cluster --dry-run"},
        {"relocate", "namespace source target target-namespace network no-wait timeout dry-run yes",
         "COMMAND NAME", "hand a running cluster to another daemon or platform (preview)",

         "--source and --target take 'ssh root@HOST', or\n"
         "'kubectl exec -i -n millrace deploy/millrace --'. A side without one is this daemon.\n"
         "'millctl procedure' finishes or undoes the relocation.\n" WAYS_TO_MOVE,
         verb_relocate, .examples = "relocate check my-cluster --target 'ssh root@h5'",
         .where = WHERE_PACKAGE, .subcommands = relocate_subcommands},
        {"procedure", "namespace no-wait timeout dry-run", "[COMMAND] KIND NAME",
         "show, pause, resume, finish or undo a procedure, such as a migration",
         "A command applies to all procedures of the cluster, and follows them. The exit code is\n"
         "1 if one needs your help, and 3 after a timeout.\n",
         verb_procedure,
         .examples = "procedure kafka my-cluster\n"
                     "procedure pause kafka my-cluster",
         .subcommands = procedure_subcommands},
        {},
};

static const Verb maintenance[] = {
        {"stop", "namespace no-wait timeout", "kafka NAME",
         "stop a whole cluster, and keep its data",
         "Clients lose the cluster until 'millctl start', also over reboots. Other procedures end\n"
         "first. Brokers stop before controllers or ZooKeeper.\n",
         verb_stop, .examples = "stop kafka my-cluster"},
        {"start", "namespace no-wait timeout", "kafka NAME", "start a stopped cluster",
         "It renews expired certificates, starts all nodes together, and waits until they are "
         "ready.\n",
         verb_start, .examples = "start kafka my-cluster"},
        {"hold", "namespace reason", "NODE", "stop managing a node during maintenance", NULL,
         verb_hold, .examples = "hold my-cluster-kafka-1 --reason 'new disk'"},
        {"release", "namespace", "NODE", "end a hold", NULL, verb_release,
         .examples = "release my-cluster-kafka-1"},
        {"pause", "namespace", "KIND NAME…", "leave resources and their nodes as they are",
         "Repairs stop too. 'millctl procedure pause' pauses only a procedure, such as an "
         "upgrade.\n",
         verb_pause, .examples = "pause kafka my-cluster"},
        {"resume", "namespace", "KIND NAME…", "end a pause",
         "It does not end that of 'millctl procedure pause'.\n", verb_resume,
         .examples = "resume kafka my-cluster"},
        {"move", "namespace dry-run", "NODE HOST", "move a node to another host",
         "It waits until everything the node has is in sync on other nodes. The node then starts\n"
         "empty on HOST. Its old host sets the data aside, for 24 hours by default.\n"
         "Naming its present host cancels a move.\n" WAYS_TO_MOVE,
         verb_move, .examples = "move my-cluster-kafka-1 h4", .where = WHERE_HOSTS},
        {},
};

static const Verb setup[] = {
        {"init", "namespace output platform size expose domain zones", "NAME --platform PLATFORM",
         "print the spec of a new cluster for production, to edit and apply",
         "It has 3 brokers, 3 controllers, a listener with TLS and passwords, ACLs, the topic\n"
         "orders and the user shop. Give each cluster its own namespace. Formats: yaml, json.\n"
         "\n"
         "  SIZE    EACH BROKER                    EACH CONTROLLER\n"
         "  small   1 CPU, 4Gi, disk of 100Gi      250m CPU, 1Gi, disk of 10Gi\n"
         "  medium  2 CPUs, 10Gi, disk of 500Gi    500m CPU, 2Gi, disk of 10Gi\n"
         "  large   6 CPUs, 24Gi, disk of 2000Gi   1 CPU, 4Gi, disk of 20Gi\n"
         "For trials, laptop has the same six nodes in about 3 GiB, and single has only one node.\n"
         "\n"
         "--zones takes three or more values of the label topology.kubernetes.io/zone.\n"
         "--expose is for clients outside Kubernetes. On hosts, they reach the first listener.\n",
         verb_init,
         .examples = "init my-cluster --platform hosts --zones a,b,c >kafka.yaml\n"
                     "init my-cluster --platform kubernetes --size small --expose loadbalancer",
         .where = WHERE_OFFLINE},
        {"install", "from sha512 all-hosts user", "[kafka] VERSION",
         "download and check a release, on this host or on all",
         "It needs root, and adds the release to /etc/millrace/hostd.yaml. No node restarts.\n"
         "Use --all-hosts on the control host. It sends the archive to the others, so they\n"
         "need no internet. A directory must be on each host.\n",
         verb_install,
         .examples = "install 4.3.2 --all-hosts\n"
                     "install 4.3.2 --all-hosts --from kafka_2.13-4.3.2.tgz",
         .where = WHERE_HOSTS},
        {"check", "heap", "", "check whether this host can run Kafka, and say what to change", NULL,
         verb_check, .examples = "check --heap 6Gi", .where = WHERE_THAT_HOST},
        {"host",
         "wait zones spare-after package user standby with-nodes lose-data run resume after-boot "
         "timeout dry-run",
         "COMMAND", "add, patch, drain, replace, remove and upgrade hosts", NULL, verb_host,
         .examples = "host add root@h1 root@h2 root@h3 --zones a,b,c\n"
                     "host maintain h2 --wait",
         .where = WHERE_HOSTS, .subcommands = host_subcommands},
        {"adopt",
         "filename recursive namespace name cluster-id keep-groups user no-wait timeout dry-run "
         "yes",
         "COMMAND", "let millrace run a cluster that your own units run",

         "After start, 'millctl procedure' finishes or undoes the adoption.\n"
         "The exit code is 1 if something blocks or a node fails, and 3 after a "
         "timeout.\n" WAYS_TO_MOVE,
         verb_adopt,
         .examples = "adopt inspect >kafka.yaml\n"
                     "adopt start -f kafka.yaml",
         .where = WHERE_CONTROL_HOST, .subcommands = adopt_subcommands},
        {"crd", "", "[KIND…]",
         "print CustomResourceDefinitions, for kubectl apply --server-side -f -", NULL, verb_crd,
         .examples = "crd | kubectl apply --server-side -f -", .where = WHERE_OFFLINE},
        {"create", "namespace output from-file (from-literal) cert key label update dry-run",
         "secret generic|tls NAME", "make a Secret from files, or renew one",
         "--dry-run -o yaml only prints it, and needs no daemon.\n"
         "On Kubernetes, use 'kubectl create secret'.\n",
         verb_create,
         .examples = "create secret generic db --from-file=password=db.txt\n"
                     "create secret tls public --cert=tls.crt --key=tls.key --update",
         .where = WHERE_HOSTS, .subcommands = create_subcommands},
        {"client-config", "namespace dir listener path owner watch", "USER",
         "write the files that a Kafka client needs, and keep them current",
         "It writes client.properties for Java, librdkafka.properties for kcat and "
         "confluent-kafka,\n"
         "client.env with variables, ca.crt, and the user's certificate and key if it has them.\n"
         "Only their owner can read them. It replaces no file that you have made or edited.\n"
         "With --watch, it writes them again within 30 seconds of a renewal or a new password.\n"
         "On the control host, millrace-client-config@USER.service runs that.\n"
         "In place of USER, kafkaaccess/NAME takes the values of that resource, and kafka/NAME\n"
         "writes the files without a login.\n",
         verb_client_config,
         .examples = "client-config shop --dir shop\n"
                     "client-config shop --dir shop --listener external --watch"},
        {"secret", "namespace output owner", "list | get NAME",
         "show secrets, or write them to files", NULL, verb_secret,
         .examples = "secret get my-user -o yaml", .subcommands = secret_subcommands},
        {"kubeconfig", "namespace output role expires revoke", "NAME --role ROLE | --revoke NAME",
         "give kubectl, Ansible or millctl access from another host",
         "It writes NAME.kubeconfig, or the file of -o, or with -o - to standard output.\n"
         "-n A,B limits it to these namespaces; without -n it has all of them.\n"
         "'millctl list kubeconfigs' shows the valid ones.\n",
         verb_kubeconfig, .examples = "kubeconfig ann --role view --expires 30d",
         .where = WHERE_CONTROL_HOST},
        {},
};

static const Verb recovery[] = {
        {"backup", "passphrase-file host-key keep", "FILE | DIRECTORY",
         "save resources, CAs and identities to an encrypted file",
         "A restore needs the passphrase, or with --host-key the same host.\n"
         "millrace-backup.timer makes one each day, once /etc/millrace/backup-passphrase exists.\n",
         verb_backup, .examples = "backup /root/millrace.backup", .where = WHERE_CONTROL_HOST},
        {"restore", "passphrase-file dry-run", "FILE",
         "restore a backup, while the daemon is stopped",
         "Existing files are left unchanged. --dry-run checks the backup, also while the daemon "
         "runs.\n",
         verb_restore,
         .examples = "restore /root/millrace.backup --dry-run\n"
                     "restore /root/millrace.backup",
         .where = WHERE_CONTROL_HOST},
        {"review", "namespace timeout", "[accept KIND/NAME… | accept CODE]",
         "show or accept what a restore would change",
         "A restored resource that differs from what runs does nothing until you accept its "
         "plan.\n",
         verb_review,
         .examples = "review\n"
                     "review accept kafka/my-cluster"},
        {"undelete", "namespace", "CLUSTER | NODE | ID",
         "bring back data that a host has set aside",
         "Hosts keep the data of a removed claim for 24 hours. It never replaces other data.\n"
         "'millctl list set-aside' shows that data.\n",
         verb_undelete, .examples = "undelete my-cluster", .where = WHERE_HOSTS},
        {"free-reserve", "namespace", "NODE",
         "give a node on a full disk the space that is held back",
         "The node can then start and delete old data, so lower the retention of topics first.\n"
         "The reserve returns when the disk has room again.\n",
         verb_free_reserve, .examples = "free-reserve my-cluster-kafka-1", .where = WHERE_HOSTS},
        {"start-empty", "namespace reason lose-data dry-run yes", "NODE",
         "start a node empty after its disk has lost its data",
         "Partitions with no other replica are lost. A node that still has its data is refused.\n"
         "A broker waits until other brokers lead its other partitions. With --lose-data, their\n"
         "best replicas are elected first, and the messages that those lack are lost.\n"
         "If half or more of the controllers are lost, they wait for 'millctl recover-quorum'.\n",
         verb_start_empty, .examples = "start-empty my-cluster-kafka-1 --dry-run"},
        {"delete-data", "namespace reason dry-run yes", "NODE | ID",
         "delete a node's data and start it empty, or delete retained storage",
         "The node stops when all its data is in sync on other nodes. The data goes only if\n"
         "other brokers then lead all its partitions. Otherwise the node starts again.\n"
         "For a removed node, it deletes the retained storage at once. Data that is set aside\n"
         "goes only by its ID, which 'millctl list set-aside' shows.\n",
         verb_delete_data, .examples = "delete-data my-cluster-kafka-1 --dry-run"},
        {"recover-quorum", "namespace user timeout dry-run yes", "CLUSTER",
         "restore a lost majority of controllers from the best survivor",
         "It first shows what it would do and what may be lost.\n", verb_recover_quorum,
         .examples = "recover-quorum my-cluster --dry-run", .where = WHERE_PACKAGE},
        {},
};

static const Verb support[] = {
        {"help", "", "[all | VERB [COMMAND]]", "list the verbs, or show how one is used", NULL,
         verb_help, .examples = "help procedure undo", .where = WHERE_OFFLINE},
        {"version", "", "", "show the versions of this program and of the daemon", NULL,
         verb_version, .examples = "version"},
        {"bundle", "", "FILE", "collect resources, plans and logs for a support request",
         "Secret values are masked. FILE is a tar.gz archive with names, addresses and settings.\n"
         "It has the last 2000 lines of each node. On the control host it also has millrace's\n"
         "journal and 'millctl check'. On Kubernetes it covers one namespace, with its pods and\n"
         "events, and the daemon's log. Logs may quote messages, so review it before you share "
         "it.\n",
         verb_bundle, .examples = "bundle bundle.tar.gz"},
        {"completion", "namespace", "WHAT", "print words for shell completion",
         "WHAT is verbs, commands VERB, options VERB, kinds, names KIND, nodes, platforms or\n"
         "fields PATH.\n",
         verb_completion, .examples = "completion options get", .where = WHERE_OFFLINE},
        {},
};

const VerbGroup verb_groups[] = {
        {"Every day", daily},
        {"Changing a cluster", changes},
        {"Maintenance", maintenance},
        {"Setup and access", setup},
        {"Backup and recovery", recovery},
        {"Help and support", support},
        {},
};

/* millctl runs these itself. The help and completion leave them out. */
static const Verb steps[] = {
        {"relocation-step", "", "", "what relocate runs beside another daemon", NULL,
         verb_relocation_step},
        {"recovery-step", "namespace", "CLUSTER STEP [WORD]",
         "what recover-quorum runs in the daemon's pod", NULL, verb_recovery_step},
        {},
};

const Verb *verb_find_among(const Verb *verbs, const char *name) {
        while (verbs->name && !mr_streq(verbs->name, name))
                verbs++;
        return verbs->name ? verbs : NULL;
}

const Verb *verb_find(const char *name) {
        const Verb *verb = verb_find_among(steps, name);

        for (const VerbGroup *group = verb_groups; !verb && group->title; group++)
                verb = verb_find_among(group->verbs, name);
        return verb;
}
