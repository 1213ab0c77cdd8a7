/* millctl host replace. It first asks each cluster what exists only on the lost host. */

#include <unistd.h>

#include "ctl/ctl-api.h"
#include "ctl/only-copies.h"
#include "ctl/verbs/host/hosts.h"
#include "kafka/trees.h"

#define RENEWAL_TRIES 10
#define RENEWAL_PAUSE_USEC 300000

typedef struct Loss {
        Ctl *ctl;
        const MrTree *hosts;
        const MrTree *nodes; /* of the lost host, as NAMESPACE/NODE */
        MrTree *brokers;     /* those of them with partitions: NAMESPACE/NODE → {ns, node} */
        char *behind;        /* a node of an earlier replacement that is not ready yet */
        Table table;         /* partitions without another copy */
        size_t n_unasked;    /* clusters that did not answer */
} Loss;

/* The ids of the cluster's Kafka nodes on the lost host, as keys. */
static MrTree *lost_ids(const Loss *loss, const char *ns, const MrTree *described) {
        MrTree *ids = mr_tree_new_map();

        MR_TREE_EACH_IN (node, described, "nodes") {
                _cleanup_free_ char *key = mr_strf("%s/%s", ns, mr_tree_get_string(node, "name"));
                if (mr_tree_has_string(loss->nodes, key))
                        only_copies_add_id(ids, node);
        }
        return ids;
}

static void brokers_note(Loss *loss, const char *ns, const MrTree *described) {
        MR_TREE_EACH_IN (node, described, "nodes") {
                _cleanup_free_ char *key = mr_strf("%s/%s", ns, mr_tree_get_string(node, "name"));
                if (!mr_tree_has_string(loss->nodes, key) ||
                    !mr_tree_has_string(mr_tree_get(node, "duties"), "data"))
                        continue;
                MrTree *broker = mr_tree_need_map(loss->brokers, key);
                mr_tree_set_string(broker, "ns", ns);
                tree_carry(broker, "node", node, "name");
        }
}

static void behind_note(Loss *loss, const MrTree *described) {
        MR_TREE_EACH_IN (node, described, "nodes") {
                const char *name = mr_tree_get_string(node, "host");
                const MrTree *host = name ? mr_tree_get(loss->hosts, name) : NULL;
                if (!loss->behind && host_text(host, "spec.replaces") && host_answers(host) &&
                    !mr_tree_get_bool(node, "ready", false))
                        loss->behind = mr_strf("%s on %s", mr_tree_get_string(node, "name"), name);
        }
}

/* A node needs a certificate with the name of its new host. */
static void issuers_warn(Ctl *ctl, const char *cluster, const MrTree *described) {
        MR_TREE_EACH_IN (condition, mr_tree_get(described, "status"), "conditions") {
                const char *reason = mr_tree_get_string(condition, "reason");
                if (mr_streq(mr_tree_get_string(condition, "type"), "Warning") &&
                    (mr_streq(reason, "IssuerMissing") || mr_streq(reason, "IssuerWaits")))
                        fprintf(ctl->out, "Warning: %s: %s\n", cluster,
                                mr_tree_get_string(condition, "message"));
        }
}

static void cluster_ask(Loss *loss, const char *ns, const char *name) {
        _cleanup_free_ char *target = api_own_target(ns, "kafkas", name, "describe"),
                            *cluster = mr_strf("%s/%s", ns, name);
        _cleanup_(mr_tree_freep) MrTree *described = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        int r = api_get(loss->ctl, target, &described, &err);
        _cleanup_(mr_tree_freep) MrTree *ids = lost_ids(loss, ns, described);
        brokers_note(loss, ns, described);
        issuers_warn(loss->ctl, cluster, described);
        if (mr_tree_size(ids) > 0)
                behind_note(loss, described);
        /* Without its nodes, the cluster cannot be cleared. */
        if (r >= 0 && tree_count(described, "nodes") == 0)
                r = mr_fail(&err, MR_TRANSIENT, NULL, "millraced does not know its nodes yet");
        if (r >= 0 && mr_tree_size(ids) > 0)
                r = only_copies_find(loss->ctl, described, ids, &loss->table, &err);
        if (r < 0) {
                fprintf(loss->ctl->errors, "millctl: cannot list the partitions of %s: %s\n",
                        cluster, err.message);
                loss->n_unasked++;
        }
}

static int clusters_ask(Loss *loss, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        const MrKind *kind = NULL;

        int r = ctl_kind(loss->ctl, "kafkas", &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, NULL, NULL);
        r = api_get(loss->ctl, target, &list, err);
        MR_TREE_EACH_IN (item, list, "items")
                cluster_ask(loss, host_text(item, "metadata.namespace"),
                            host_text(item, "metadata.name"));
        return r;
}

static int loss_check(Ctl *ctl, const MrTree *hosts, const char *name, MrTree *brokers,
                      MrError *err) {
        Loss loss = {.ctl = ctl,
                     .brokers = brokers,
                     .hosts = hosts,
                     .nodes = mr_tree_find(mr_tree_get(hosts, name), "status.nodes", false)};

        int r = clusters_ask(&loss, err);
        _cleanup_free_ char *behind = loss.behind;
        if (r >= 0 && behind && !ctl->options.lose_data)
                r = mr_fail(err, MR_INVALID, NULL,
                            "%s is not ready yet; replace one host at a time, or add --lose-data",
                            behind);
        bool has_only_copies = loss.table.n_cells > 0;
        if (has_only_copies)
                table_print(&loss.table, ctl->out);
        table_done(&loss.table);
        if (r >= 0 && !has_only_copies && loss.n_unasked == 0)
                fprintf(ctl->out, "%s: every partition has a copy on another host\n", name);
        else if (r >= 0 && !ctl->options.lose_data)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s on %s; bring that host back, or give up its data with "
                               "--lose-data",
                               has_only_copies ? "these partitions are complete only"
                                               : "some partitions may exist only",
                               name);
        return r;
}

static int successor_check(const MrTree *hosts, const char *name, MrError *err) {
        MR_TREE_EACH (host, hosts)
                if (mr_streq(host_text(host, "spec.replaces"), name))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "%s replaces %s already; see 'millctl get hosts'",
                                       mr_tree_key(hosts, host_at), name);
        return 0;
}

/* The daemon refuses a renewal until it has moved the node to the new host. */
static void broker_give_up(Ctl *ctl, const MrTree *broker, const char *host) {
        const char *ns = mr_tree_get_string(broker, "ns"),
                   *node = mr_tree_get_string(broker, "node");
        _cleanup_free_ char *target = api_own_target(ns, "renewals", NULL, NULL),
                            *reason = mr_strf("the host %s is replaced", host);
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "node", node);
        mr_tree_set_string(body, "reason", reason);
        mr_tree_set_bool(body, "loseData", true);
        for (int i = 0; i < RENEWAL_TRIES; i++) {
                _cleanup_reply_ ApiReply reply = {};
                if (api_call(ctl, "POST", target, "application/json", body, &reply, NULL) >= 0)
                        return;
                (void) usleep(RENEWAL_PAUSE_USEC);
        }
        fprintf(ctl->out, "If %s does not start, run 'millctl start-empty %s -n %s --lose-data'.\n",
                node, node, ns);
}

int host_replace(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *brokers = mr_tree_new_map();
        const MrTree *lost = NULL;

        int r = hosts_list(ctl, &hosts, err);
        if (r >= 0)
                r = hosts_find(hosts, words[0], &lost, err);
        if (r >= 0 && !host_state(lost))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "millraced has not tried to reach %s yet; try again in a moment",
                               words[0]);
        if (r >= 0 && host_answers(lost))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s is not lost; run 'millctl host add %s', and then 'millctl host "
                               "drain %s', which also takes nodes off a disk that does not answer",
                               words[0], words[1], words[0]);
        if (r >= 0)
                r = successor_check(hosts, words[0], err);
        if (r >= 0)
                r = loss_check(ctl, hosts, words[0], brokers, err);
        if (r >= 0)
                r = hosts_add(ctl, words + 1, 1, words[0], err);
        if (r >= 0 && ctl->options.dry_run) {
                fprintf(ctl->out, "The nodes of %s would start on %s with empty disks.\n", words[0],
                        words[1]);
                return ctl_end_preview(ctl);
        }
        MR_TREE_EACH (broker, brokers)
                if (r >= 0 && ctl->options.lose_data)
                        broker_give_up(ctl, broker, words[0]);
        return r;
}
