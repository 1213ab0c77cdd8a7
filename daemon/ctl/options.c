#include "ctl/options.h"

#include "sdk/alloc.h"
#include "sdk/quantity.h"

#define AT(member) offsetof(Options, member)

const Option ctl_options[] = {
        {"filename", "FILE",
         "a file, a directory of files, or - for standard input; may be repeated", 'f', AT(files)},
        {"namespace", "NAME", "the namespace (default: default)", 'n', AT(ns)},
        {"all-namespaces", NULL, "all namespaces", 'A', AT(all_namespaces)},
        {"output", "FORMAT", "the output format", 'o', AT(output)},
        {"watch", NULL, "keep running and print each change", 'w', AT(watch)},
        {"selector", "LABEL=VALUE", "only resources with these labels", 'l', AT(selector)},
        {"reason", "TEXT", "the reason, shown in the journal and by describe", 0, AT(reason)},
        {"platform", "NAME", "hosts, kubernetes or openshift; it needs no daemon", 0, AT(platform)},
        {"size", "SIZE", "single, laptop, small, medium (the default) or large", 0, AT(size)},
        {"expose", "TYPE", "add a listener: loadbalancer, nodeport, ingress or route", 0,
         AT(expose)},
        {"domain", "NAME", "the DNS domain of the host names of an ingress or a route", 0,
         AT(domain)},
        {"before", "FILE", "the old file or directory to compare with; may be repeated", 0,
         AT(before)},
        {"fail-on-loss", NULL, "fail on a loss, a needed approval, or an unknown effect", 0,
         AT(fail_on_loss)},
        {"accept", "CODE", "let the finding with this code pass; may be repeated", 0, AT(accept)},
        {"replicas", "N", "the number of nodes", 0, AT(replicas)},
        {"owner", "USER", "the account that owns the files", 0, AT(owner)},
        {"dir", "DIR", "the directory for the files (default: the user's name)", 0, AT(dir)},
        {"listener", "NAME",
         "the listener (default: one that suits the user, with TLS if possible)", 0, AT(listener)},
        {"path", "DIR", "where clients see that directory, if you copy or mount it", 0, AT(path)},
        {"recursive", NULL, "also all that is below: subfolders, or fields without prose", 'R',
         AT(recursive)},
        {"for", "CONDITION", "condition=NAME, condition=NAME=VALUE, complete or delete", 0,
         AT(condition)},
        {"timeout", "TIME", "give up after this time: 30s, 5m, 1h", 0, AT(timeout_sec)},
        {"follow", NULL, "keep printing new lines", 'f', AT(follow)},
        {"lines", "N", "only the last N lines", 0, AT(lines)},
        {"since", "TIME", "only lines since this time, as journalctl takes it", 0, AT(since)},
        {"host", "NAME", "read on this host, for a node that has left it", 0, AT(host)},
        {"no-wait", NULL, "do not wait until it is done", 0, AT(no_wait)},
        {"wait", NULL, "wait until the host is drained, or is ok to stop", 0, AT(wait)},
        {"heap", "SIZE", "memory the nodes of this host will take together, for example 6Gi", 0,
         AT(heap)},
        {"passphrase-file", "FILE", "the first line of this file is the passphrase", 0,
         AT(passphrase_file)},
        {"host-key", NULL, "use the key of this host, as systemd-creds does", 0, AT(host_key)},
        {"keep", "N", "make a numbered backup in a directory, and keep the last N", 0, AT(keep)},
        {"run", "COMMAND", "the shell command that patches a host", 0, AT(run)},
        {"resume", NULL, "go on where the last patch has stopped", 0, AT(resume)},
        {"after-boot", NULL, "end the control host's turn; millrace-patch.service does this", 0,
         AT(after_boot)},
        {"zones", "A,B,…", "the zones of a new cluster, or that of each new host in order", 0,
         AT(zones)},
        {"spare-after", "TIME", "make it a spare for a host that is dead so long: 15m", 0,
         AT(spare_after)},
        {"package", "FILE", "install this package, and not a copy of this host's", 0, AT(package)},
        {"user", "USER", "log in as this user, who needs sudo (default: root)", 0, AT(user)},
        {"standby", NULL, "as a standby; with add, the host that follows", 0, AT(standby)},
        {"with-nodes", NULL, "accept nodes whose control host is lost", 0, AT(with_nodes)},
        {"lose-data", NULL, "go on even if lost disks had the only copy of some data", 0,
         AT(lose_data)},
        {"dry-run", NULL, "show what would be done, and change nothing", 0, AT(dry_run)},
        {"yes", NULL, "confirm a change that may lose data", 0, AT(yes)},
        {"from", "SOURCE", "an archive, its URL, or a directory (default: apache.org)", 0,
         AT(from)},
        {"sha512", "SUM", "the archive's checksum (default: from SOURCE.sha512)", 0, AT(sha512)},
        {"all-hosts", NULL, "also install it on all other hosts, with your ssh login", 0,
         AT(all_hosts)},
        {"from-file", "[KEY=]FILE",
         "a file, a directory, or KEY=- for standard input; may be repeated", 0, AT(from_file)},
        {"from-literal", "KEY=VALUE", "refused, with advice", 0, AT(from_literal)},
        {"cert", "FILE", "the certificate and its chain, as PEM", 0, AT(cert)},
        {"key", "FILE", "its private key, as PEM", 0, AT(key)},
        {"label", "KEY=VALUE", "a label; may be repeated", 0, AT(label)},
        {"update", NULL, "if the secret exists, set these keys and keep its others", 0, AT(update)},
        {"role", "ROLE", "team, view or edit", 0, AT(role)},
        {"expires", "TIME", "how long it is valid: 8h, 30d (default: 90d)", 0, AT(expires)},
        {"revoke", "NAME", "revoke all kubeconfigs of this user", 0, AT(revoke)},
        {"name", "NAME", "the name of the new Kafka (default: my-cluster)", 0, AT(name)},
        {"keep-groups", "LIST", "groups that a node keeps although they amount to root", 0,
         AT(keep_groups)},
        {"cluster-id", "ID", "which cluster, if the hosts run several", 0, AT(cluster_id)},
        {"source", "COMMAND", "runs a program beside the source's daemon", 0, AT(source)},
        {"target", "COMMAND", "runs a program beside the target's daemon", 0, AT(target)},
        {"target-namespace", "NAME", "the namespace at the target (default: that of -n)", 0,
         AT(target_ns)},
        {"network", "KIND", "hosts, or for pods route, loadbalancer or routable", 0, AT(network)},
        {"help", NULL, "this text", 'h', AT(help)},
        {},
};

static int option_store(Options *options, const Option *option, const char *value, MrError *err) {
        void *member = (char *) options + option->offset;

        if (option->offset == AT(files)) {
                options->files = mr_realloc_array(options->files, options->n_files + 1,
                                                  sizeof(*options->files));
                options->files[options->n_files++] = value;
        } else if (option->offset == AT(timeout_sec)) {
                if (mr_parse_duration(value, MR_DAY_SEC, &options->timeout_sec) < 0)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "\"%s\" is not a time; write for example 30s, 5m or 1h",
                                       value);
        } else if (option->value)
                *(const char **) member = value;
        else
                *(bool *) member = true;
        return 0;
}

int options_read(const char *names, int argc, char *argv[], Options *ret, MrError *err) {
        const Syntax syntax = {argv[0], ctl_options, names};

        *ret = (Options){.timeout_sec = -1};
        int r = command_line_parse(&syntax, argv + 1, (size_t) argc - 1, &ret->line, err);
        for (size_t i = 0; r >= 0 && i < ret->line.n_options; i++)
                r = option_store(ret, ret->line.options[i].option, ret->line.options[i].value, err);
        ret->arguments = ret->line.arguments;
        ret->n_arguments = ret->line.n_arguments;
        return r;
}

void options_done(Options *options) {
        free(options->files);
        command_line_done(&options->line);
        *options = (Options){};
}
