/* The help of subcommands. Their verbs run them. Those of `kafka` are in kafka/commands.c. */

#include "ctl/ctl.h"

const Verb procedure_subcommands[] = {
        {"status", "namespace", "KIND NAME",
         "show its phases, its way back and what it holds up; the default",
         .examples = "procedure status kafka my-cluster"},
        {"pause", "namespace no-wait timeout dry-run", "KIND NAME",
         "let the current batch, phase or node end, and start nothing further",
         "Repairs go on. 'millctl procedure resume' ends the pause.\n",
         .examples = "procedure pause kafka my-cluster"},
        {"resume", "namespace no-wait timeout dry-run", "KIND NAME",
         "go on after a pause or an undo, or retry a failed adoption",
         .examples = "procedure resume kafka my-cluster"},
        {"finish", "namespace no-wait timeout dry-run", "KIND NAME",
         "end a migration, an adoption or a relocation; this cannot be undone",
         .examples = "procedure finish kafka my-cluster --dry-run\n"
                     "procedure finish kafka my-cluster"},
        {"undo", "namespace no-wait timeout dry-run", "KIND NAME",
         "cancel reassignments, or undo a migration, adoption, take-over or relocation",
         "Replicas that a rebalance has moved already stay where they are.\n",
         .examples = "procedure undo kafka my-cluster"},
        {},
};

#define RELOCATE_OPTIONS "namespace source target target-namespace timeout"

const Verb relocate_subcommands[] = {
        {"export", RELOCATE_OPTIONS " network", "NAME",
         "print the target's resources, with free node ids",
         "It prints no Secret. Notes at the top say what to review, and which Secrets to copy.\n",
         .examples = "relocate export my-cluster --network route >target.yaml"},
        {"check", RELOCATE_OPTIONS, "NAME",
         "list everything that blocks the relocation; it changes nothing",
         .examples = "relocate check my-cluster --target 'ssh root@h5'"},
        {"start", RELOCATE_OPTIONS " no-wait", "NAME",
         "check, hand the cluster over to the target, and follow the copy",
         "On Kubernetes, your own kubectl makes the changes.\n",
         .examples = "relocate start my-cluster --target 'ssh root@h5'"},
        {"hand-over", RELOCATE_OPTIONS, "NAME",
         "freeze the source, and print the Secret with which the target joins",
         .examples = "relocate hand-over my-cluster --target 'ssh root@h5' >hand-over.yaml"},
        {"clean-up", RELOCATE_OPTIONS " dry-run yes", "NAME",
         "after the finish, delete the source's resources; its disks stay",
         .examples = "relocate clean-up my-cluster --target 'ssh root@h5' --yes"},
        {"delete-data", RELOCATE_OPTIONS " dry-run yes", "NAME",
         "after the clean-up, delete the source's disks; this cannot be undone",
         .examples = "relocate delete-data my-cluster --target 'ssh root@h5' --yes"},
        {},
};

/* host/verb.c refuses the options that a row does not name. */
const Verb host_subcommands[] = {
        {"add", "zones standby spare-after package timeout with-nodes", "[NAME=]USER@HOST…",
         "install millrace there with your own ssh login, and manage it",
         "The user is root, or may run sudo without a password. Add the control host too, if it\n"
         "should run nodes. For a known host, it renews the address and the host key.\n"
         "The host after --standby also keeps an encrypted copy of the daemon's state and keys.\n",
         .examples = "host add root@h1 root@h2 root@h3 --zones a,b,c --standby h2",
         .where = WHERE_CONTROL_HOST},
        {"invite", "", "", "print a line to run on a host where you have no ssh login",
         .examples = "host invite", .where = WHERE_CONTROL_HOST},
        {"join", "with-nodes", "KEY-TYPE KEY",
         "authorize the daemon's key, and print this host as a resource",
         "'millctl host invite' prints this command. Apply its output on the control host.\n",
         .examples = "host join ecdsa-sha2-nistp256 AAAAE2VjZHNh… >h4.yaml",
         .where = WHERE_THAT_HOST},
        {"drain", "wait timeout", "NAME",
         "move or stop the nodes of a host, when quorum and replicas allow",
         "A node that fits no other host stops, and keeps its data. 'millctl host undrain' ends "
         "it.\nA node on a disk that does not answer is killed.\n",
         .examples = "host drain h2 --wait"},
        {"maintain", "wait timeout", "NAME", "stop the nodes of a host safely, and move nothing",
         "Use it before a reboot. 'millctl host undrain' starts them again.\n",
         .examples = "host maintain h2 --wait"},
        {"undrain", "", "NAME", "end a drain or maintenance: let the host run nodes again",
         .examples = "host undrain h2"},
        {"ok-to-stop", "wait timeout", "NAME",
         "say whether a host can shut down now; exits with 0 only if so",
         .examples = "host ok-to-stop h2"},
        {"patch", "run resume after-boot user timeout dry-run", "[NAME…]",
         "patch and reboot the hosts one by one, while the clusters keep serving",
         "It stops a host's nodes, runs the command there as root with your ssh login, reboots,\n"
         "and waits for the clusters. The control host is last. The first failure stops it.\n"
         "--timeout limits each wait, and is an hour by default.\n",
         .examples = "host patch --run 'dnf -y upgrade'\n"
                     "host patch --run 'dnf -y upgrade' --resume",
         .where = WHERE_CONTROL_HOST},
        {"replace", "zones package timeout lose-data dry-run", "OLD SPARE|USER@NEW",
         "start the nodes of a lost host on another one, with empty disks",
         "It adds a new machine, or takes a spare: a Host that is ready and has no nodes.\n",
         .examples = "host replace h2 root@h4 --dry-run\n"
                     "host replace h2 h5",
         .where = WHERE_CONTROL_HOST},
        {"remove", "", "NAME", "forget a host that has no nodes",
         "Then run 'millctl host leave' there, unless another host has its address now.\n",
         .examples = "host remove h2"},
        {"leave", "", "", "on a removed host: revoke the key of its daemon",
         .examples = "host leave", .where = WHERE_THAT_HOST},
        {"standby", "user timeout", "[NAME…]", "keep a copy of the daemon's state on these hosts",
         "On a standby, and without a name, it checks the copy there.\n",
         .examples = "host standby h2 h3", .where = WHERE_CONTROL_HOST},
        {"unstandby", "user", "NAME", "stop copying the state to a host, and delete its copy",
         .examples = "host unstandby h3", .where = WHERE_CONTROL_HOST},
        {"invite --standby", "standby", "NAME",
         "make a standby without an ssh login: print a secret line for it",
         .examples = "host invite --standby h2", .where = WHERE_CONTROL_HOST},
        {"join --standby", "standby timeout", "",
         "on a new standby: read the secret line, and wait for the first copy",
         .examples = "host join --standby <invitation", .where = WHERE_THAT_HOST},
        {"leave --standby", "standby", "", "on a former standby: delete its copy",
         .examples = "host leave --standby", .where = WHERE_THAT_HOST},
        {"promote", "timeout", "[FILE]", "on a standby: become the control host",
         "It restores the latest copy, or the earlier one in FILE. Hosts then refuse the old "
         "daemon.\nAfter a restore, it takes the hosts from a control host that still answers.\n",
         .examples = "host promote", .where = WHERE_THAT_HOST},
        {"upgrade", "package user timeout", "[NAME…]",
         "install this host's millrace package on the others, one by one",
         "No node restarts. For a release of Kafka, use 'millctl install'.\n",
         .examples = "host upgrade", .where = WHERE_CONTROL_HOST},
        {},
};

const Verb adopt_subcommands[] = {
        {"inspect", "namespace name cluster-id user", "[HOST…]",
         "print a cluster's resources, what will differ and what blocks",
         "It changes nothing. Without a HOST, it reads all hosts.\n",
         .examples = "adopt inspect --name shop >kafka.yaml"},
        {"start", "filename recursive namespace keep-groups user no-wait timeout dry-run yes",
         "-f FILE | NAME", "restart its nodes under millrace one by one, or retry a failed one",
         "--yes accepts Kafka options that differ from the running ones, even a shorter\n"
         "retention, which deletes messages.\n"
         "Afterwards, 'millctl procedure' finishes or undoes the adoption.\n",
         .examples = "adopt start -f kafka.yaml"},
        {"consent", "keep-groups", "SERVICE…", "as root: let millrace read and take a service",
         "'millctl adopt start' does this itself where it can log in.\n",
         .examples = "adopt consent kafka.service", .where = WHERE_THAT_HOST},
        {"revoke", "", "SERVICE…", "take back the consent for a service",
         .examples = "adopt revoke kafka.service", .where = WHERE_THAT_HOST},
        {},
};

const Verb create_subcommands[] = {
        {"secret generic", "namespace output from-file label update dry-run", "NAME",
         "make a Secret with one key for each file",
         "The default key is the name of the file. A line break at its end is part of the value.\n",
         .examples = "create secret generic db --from-file=ca.crt --from-file=password=db.txt\n"
                     "create secret generic db --from-file=ca.crt --update\n"
                     "create secret generic db --from-file=ca.crt --dry-run -o yaml"},
        {"secret tls", "namespace output cert key label update dry-run", "NAME",
         "make a Secret with tls.crt and tls.key, if they belong together",
         .examples = "create secret tls public --cert=fullchain.pem --key=privkey.pem --update"},
        {},
};

const Verb secret_subcommands[] = {
        {"list", "namespace output", "", "list secrets", .examples = "secret list"},
        {"get", "namespace output owner", "NAME",
         "show the keys of a secret, or write them to files",
         "-o yaml prints all of it. -o DIR writes one file (mode 0600) for each key.\n",
         .examples = "secret get my-user -o yaml\n"
                     "secret get my-user -o /etc/shop/kafka --owner shop"},
        {},
};
