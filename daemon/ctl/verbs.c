/* All verbs, in the order of the help. */

#include "ctl/ctl.h"
#include "sdk/str.h"

static const Verb daily[] = {
        {"get", "namespace all-namespaces output watch selector", "KIND[,KIND…] [NAME…]",
         "show resources",
         "Formats: wide, yaml, json, name. KIND is a kind, its plural or short name, or secrets or "
         "all.\n",
         verb_get},
        {"describe", "namespace output", "KIND NAME | node NAME [FILE]",
         "show a resource with its nodes, what they wait for, and recent events",
         "Formats: json, yaml.\n"
         "With node, it lists the files of a node on any host, or prints one with passwords "
         "masked.\n",
         verb_describe},
        {"plan", "filename namespace platform output",
         "[KIND NAME] | [--platform NAME] -f FILE|DIR…", "show what would be done next, and why",
         "Formats: text, wide (every object), json, and with --platform also manifests.\n"
         "-f shows what applying the files would do. --platform needs no daemon, network or "
         "root.\n",
         verb_plan},
        {"apply", "filename namespace", "-f FILE|DIR|-…", "create or update resources from files",
         NULL, verb_apply},
        {"wait", "namespace for timeout", "KIND/NAME…",
         "wait until resources are ready, and show what they wait for",
         "A change that is held back only gives a warning; --for=complete waits for it too.\n"
         "The exit code is 3 after a timeout.\n",
         verb_wait},
        {"logs", "namespace follow lines since host", "NODE", "show what a node has logged", NULL,
         verb_logs},
        {"top", "namespace output watch", "[brokers|topics|groups] [CLUSTER]",
         "show writes, lag and disk use, live",
         "In a terminal it runs until you press Ctrl-C. Otherwise it prints once, or with -w "
         "after\n"
         "each reading. Formats: json.\n",
         verb_top},
        {"list", "namespace", "WHAT",
         "list approvals, holds, retained storage and more; it changes nothing",
         "'millctl list' names the lists. For resources, use 'millctl get'.\n", verb_list},
        {"explain", "recursive output", "KIND[.FIELD…] | REASON",
         "explain a field, or a warning and what to do about it",
         "REASON is a word such as DiskFull; 'millctl list reasons' shows them all.\n"
         "'annotations' lists the annotations, and the key of one explains it.\n",
         verb_explain},
        {"kafka", "", "COMMAND",
         "work with topics, messages, consumer groups, ACLs, users and quotas",
         "millctl kafka --help lists the commands and their options.\n", verb_kafka, true},
        {},
};

static const Verb changes[] = {
        {"edit", "namespace", "KIND NAME", "change a resource in your editor",
         "The editor is $VISUAL, $EDITOR or vi. An empty or unchanged file cancels the edit.\n",
         verb_edit},
        {"scale", "namespace replicas", "KIND NAME --replicas N",
         "set the number of nodes of a pool or cluster",
         "A broker is removed only after its partitions were moved to other brokers.\n",
         verb_scale},
        {"rebalance", "namespace timeout", "CLUSTER [MODE [ID…] | approve | stop]",
         "propose moves of partitions, and run them",
         "Modes: full (the default), disks, leaders, add-brokers ID…, remove-brokers ID….\n"
         "Nothing moves until you approve the proposal.\n",
         verb_rebalance},
        {"annotate", "namespace", "KIND NAME… KEY=VALUE",
         "set an annotation, or remove it with KEY-", NULL, verb_annotate},
        {"approve", "namespace", "KIND NAME TOKEN…", "approve a loss that a change waits for",
         "'millctl list approvals' shows the tokens. Each approves exactly its loss, once.\n",
         verb_approve},
        {"withdraw", "namespace", "NODE | KIND NAME [TOKEN…]",
         "take back requests and unused approvals",
         "With a node, it withdraws its restart, delete-data, start-empty or move.\n"
         "With a resource, it withdraws those of all its nodes, and its approvals.\n"
         "With tokens, it withdraws only those.\n",
         verb_withdraw},
        {"migrate", "namespace dry-run (finalize) (rollback) timeout", "kafka NAME",
         "move a cluster from ZooKeeper to KRaft",
         "It adds a pool of controllers, switches the brokers to KRaft, and prints the resources "
         "to\n"
         "keep. It stops before the last step. 'millctl procedure' finishes or undoes it.\n",
         verb_migrate},
        {"relocate", "namespace source target target-namespace timeout", "check|hand-over NAME",
         "move a running cluster to another daemon or platform (preview)",
         "check       list everything that blocks the move; it changes nothing\n"
         "hand-over   freeze the source, and print the Secret with which the target joins\n"
         "COMMAND is 'ssh root@HOST', or 'kubectl exec -i -n millrace deploy/millrace --'.\n"
         "A side without one is this daemon. 'millctl procedure' finishes or undoes the move.\n",
         verb_relocate},
        {"procedure", "namespace no-wait timeout dry-run", "[COMMAND] KIND NAME",
         "show, pause, resume, finish or undo long work, such as moves or a migration",
         "status   show its phases, its way back and what it holds up; the default\n"
         "pause    let the current batch, phase or node end, and start nothing further\n"
         "resume   go on after a pause or an undo, or retry a failed adoption\n"
         "finish   end a migration, an adoption or a relocation; this cannot be undone\n"
         "undo     cancel moves, or take back one of those three or a take-over\n"
         "Each applies to all long work of the cluster, and follows it. The exit code is 1 if the\n"
         "work needs your help, and 3 after a timeout.\n",
         verb_procedure},
        {"delete", "filename namespace no-wait timeout dry-run", "-f FILE|DIR|-… | KIND NAME…",
         "delete resources; storage stays unless the spec says otherwise", NULL, verb_delete},
        {},
};

static const Verb maintenance[] = {
        {"restart", "namespace reason", "NODE | KIND NAME",
         "restart a node, or all nodes of a cluster one by one", NULL, verb_restart},
        {"hold", "namespace reason", "NODE", "stop managing a node during maintenance", NULL,
         verb_hold},
        {"release", "namespace", "NODE", "end a hold", NULL, verb_release},
        {"pause", "namespace", "KIND NAME…", "leave resources and their nodes as they are",
         "Repairs stop too. 'millctl procedure pause' pauses only long work, such as moves.\n",
         verb_pause},
        {"resume", "namespace", "KIND NAME…", "end a pause",
         "It does not end that of 'millctl procedure pause'.\n", verb_resume},
        {"move", "namespace dry-run", "NODE HOST", "move a node to another host",
         "It waits until everything the node has is in sync on other nodes. It then deletes the\n"
         "node's data and starts it empty on HOST. Naming its present host cancels a move.\n",
         verb_move},
        {},
};

static const Verb setup[] = {
        {"install", "from sha512", "kafka VERSION",
         "download and check a release, and offer it on this host",
         "It needs root, and adds the release to /etc/millrace/hostd.yaml.\n", verb_install},
        {"check", "heap", "", "check whether this host can run Kafka, and say what to change", NULL,
         verb_check},
        {"host", "wait zones package user standby with-nodes lose-data timeout dry-run", "COMMAND",
         "add, drain, replace, remove and upgrade hosts",
         "add [NAME=]USER@HOST…   install millrace there with your own ssh login, and manage it\n"
         "invite                  print a line to run on a host where you have no such login\n"
         "join KEY-TYPE KEY       that line: authorize the key, and print this host as a resource\n"
         "drain NAME              move or stop its nodes, when quorum and replicas allow\n"
         "maintain NAME           stop its nodes in the same way, but move nothing\n"
         "undrain NAME            end a drain or maintenance: let it run nodes again\n"
         "ok-to-stop NAME         say whether it can shut down now; exits with 0 only if so\n"
         "replace OLD USER@NEW    start the nodes of a lost host on a new one, with empty disks\n"
         "remove NAME             forget a host that has no nodes\n"
         "leave                   on a removed host: revoke the key of its daemon\n"
         "standby [NAME…]         keep a copy of the state there; without a name: check this "
         "one's\n"
         "unstandby NAME          end that, and delete its copy\n"
         "invite --standby NAME   make a standby without a login: print a secret line for it\n"
         "join --standby          on that host: read the line, and wait for the first copy\n"
         "leave --standby         on a former standby: delete its copy\n"
         "promote [FILE]          on a standby: become the control host\n"
         "upgrade [NAME…]         install this host's package on the others, one by one\n",
         verb_host},
        {"adopt", "filename namespace name cluster-id keep-groups user no-wait timeout dry-run yes",
         "COMMAND", "move a running cluster from your own units to millrace",
         "inspect [HOST…]        print its resources, what will differ and what blocks; reads "
         "only\n"
         "start -f FILE | NAME   move its nodes to millrace one by one, or retry a failed one\n"
         "consent SERVICE…       as root on its host: let millrace read and take it. start does\n"
         "                       this itself where it can log in\n"
         "revoke SERVICE…        take that consent back\n"
         "After start, 'millctl procedure' finishes or undoes the adoption.\n"
         "The exit code is 1 if something blocks or a node fails, and 3 after a timeout.\n",
         verb_adopt},
        {"crd", "", "[KIND…]",
         "print CustomResourceDefinitions, for kubectl apply --server-side -f -", NULL, verb_crd},
        {"create", "namespace output from-file (from-literal) cert key label update dry-run",
         "secret generic|tls NAME", "make a Secret from files, or renew one",
         "--dry-run -o yaml only prints it, and needs no daemon.\n", verb_create},
        {"secret", "namespace output owner", "list | get NAME",
         "show secrets, or write them to files",
         "-o yaml prints all of it, -o DIR writes one file (mode 0600) for each key.\n",
         verb_secret},
        {"kubeconfig", "namespace output role expires revoke", "NAME --role ROLE | --revoke NAME",
         "give kubectl, Ansible or millctl access from another host",
         "It writes NAME.kubeconfig, or the file of -o, or with -o - to standard output.\n"
         "-n A,B limits it to these namespaces; without -n it has all of them.\n"
         "'millctl list kubeconfigs' shows the valid ones.\n",
         verb_kubeconfig},
        {},
};

static const Verb recovery[] = {
        {"backup", "passphrase-file host-key", "FILE",
         "save resources, CAs and identities to an encrypted file",
         "A restore needs the passphrase, or with --host-key the same host.\n", verb_backup},
        {"restore", "passphrase-file", "FILE", "restore a backup, while the daemon is stopped",
         "Existing files are left unchanged.\n", verb_restore},
        {"review", "namespace timeout", "[accept KIND/NAME… | accept CODE]",
         "show or accept what a restore would change",
         "A restored resource that differs from what runs does nothing until you accept its "
         "plan.\n",
         verb_review},
        {"undelete", "namespace", "CLUSTER | NODE | ID",
         "bring back data that a host has set aside",
         "Hosts keep the data of a removed claim for 24 hours. It never replaces other data.\n"
         "'millctl list set-aside' shows that data.\n",
         verb_undelete},
        {"free-reserve", "namespace", "NODE",
         "give a node on a full disk the space that is held back",
         "The node can then start and delete old data, so lower the retention of topics first.\n"
         "The reserve returns when the disk has room again.\n",
         verb_free_reserve},
        {"start-empty", "namespace reason lose-data dry-run yes", "NODE",
         "start a node empty after its disk has lost its data",
         "Partitions with no other replica are lost. A node that still has its data is refused.\n"
         "A broker waits until other brokers lead its other partitions. With --lose-data, their\n"
         "best replicas are elected first, and the messages that those lack are lost.\n"
         "If half or more of the controllers are lost, they wait for 'millctl recover-quorum'.\n",
         verb_start_empty},
        {"delete-data", "namespace reason dry-run yes", "NODE | ID",
         "delete a node's data and start it empty, or delete retained storage",
         "The node stops when all its data is in sync on other nodes. The data goes only if\n"
         "other brokers then lead all its partitions. Otherwise the node starts again.\n"
         "For a removed node, it deletes the retained storage at once. Data that is set aside\n"
         "goes only by its ID, which 'millctl list set-aside' shows.\n",
         verb_delete_data},
        {"recover-quorum", "namespace user timeout dry-run yes", "CLUSTER",
         "restore a lost majority of controllers from the best survivor",
         "It first shows what it would do and what may be lost.\n", verb_recover_quorum},
        {},
};

static const Verb support[] = {
        {"help", "", "[VERB]", "show this, or how a verb is used", NULL, verb_help},
        {"version", "", "", "show the versions of this program and of the daemon", NULL,
         verb_version},
        {"bundle", "", "FILE", "collect facts, plans, outcomes and versions for a support request",
         "Secret values are masked. FILE is a tar.gz archive with names, addresses and settings.\n"
         "Review it before you share it.\n",
         verb_bundle},
        {"completion", "namespace", "WHAT", "print words for shell completion",
         "WHAT is verbs, options VERB, kinds, names KIND, nodes, platforms or fields PATH.\n",
         verb_completion},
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

/* Released under these names, which scripts use. The help and completion leave them out. */
static const Verb former[] = {
        {"renew", "namespace reason lose-data dry-run", "NODE",
         "the former name of 'start-empty --yes'", NULL, verb_renew},
        {"discard", "namespace reason dry-run", "[NODE]",
         "the former name of 'delete-data --yes', and without a node of 'list retained'", NULL,
         verb_discard},
        {"recover", "namespace lose-data user timeout dry-run", "CLUSTER",
         "the former name of recover-quorum; --lose-data stands for --yes", NULL,
         verb_recover_quorum},
        /* No former names, but no user needs them either. */
        {"relocation-step", "", "", "what relocate runs beside another daemon", NULL,
         verb_relocation_step},
        {"recovery-step", "namespace", "CLUSTER STEP [WORD]",
         "what recover-quorum runs in the daemon's pod", NULL, verb_recovery_step},
        {},
};

static const Verb *find_among(const Verb *verbs, const char *name) {
        while (verbs->name && !mr_streq(verbs->name, name))
                verbs++;
        return verbs->name ? verbs : NULL;
}

const Verb *verb_find(const char *name) {
        const Verb *verb = find_among(former, name);

        for (const VerbGroup *group = verb_groups; !verb && group->title; group++)
                verb = find_among(group->verbs, name);
        return verb;
}
