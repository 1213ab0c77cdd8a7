/* Objects that a group of nodes shares: ServiceAccount, its binding, and NetworkPolicy. */

#include "fact-list.h"
#include "internal/peers.h"
#include "kubernetes/kinds.h"
#include "lower.h"

static void add_shared(Lowering *lowering, const char *kind, const char *name, MrTree *body) {
        mr_manifests_add(lowering->out, (MrManifest){.kind = kind,
                                                     .ns = lowering->ns,
                                                     .name = name,
                                                     .rank = RANK_SHARED,
                                                     .body = body});
}

/* A pod runs its init containers again when its machine restarts. So the right lasts as long as any
 * pod or set asks, also one of a node that has left the spec. */
static bool has_asking_pod(const Lowering *lowering, const MrAccount *account) {
        const MrTree *sets = lowering->kube.sets;

        for (size_t i = mr_tree_place(sets, mr_arena_strf(lowering->arena, "%s/", lowering->ns));
             i < mr_tree_size(sets) && mr_below(mr_tree_key(sets, i), lowering->ns); i++)
                if (mr_streq(mr_tree_get_string(mr_tree_at(sets, i), "account"), account->name))
                        return true;
        return false;
}

static bool has_asking_node(Lowering *lowering, const MrAccount *account) {
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (mr_streq(part->workload.account, account->name) &&
                    place_asks(lowering, part->workload.node))
                        return true;
        return has_asking_pod(lowering, account);
}

/* Reading Nodes needs a ClusterRoleBinding. A namespaced resource cannot own that, so an annotation
 * names the resource, and the resource gets a finalizer. */
static void lower_binding(Lowering *lowering, const MrAccount *account) {
        static const char rights[] = "rbac.authorization.k8s.io";
        MrTags tags = account->binding_tags;

        (void) lower_unreadable(lowering, "ClusterRoleBinding");
        tags.stays = true;
        MrTree *body = object_new(lowering, "rbac.authorization.k8s.io/v1", "ClusterRoleBinding",
                                  account->binding, &tags);
        MrTree *role = mr_tree_need_map(body, "roleRef");
        MrTree *subject = mr_tree_append(mr_tree_need_list(body, "subjects"), mr_tree_new_map());
        mr_tree_remove(mr_tree_get(body, "metadata"), "namespace");
        mr_tree_set_string(role, "apiGroup", rights);
        mr_tree_set_string(role, "kind", "ClusterRole");
        mr_tree_set_string(role, "name", MACHINE_READER_ROLE);
        mr_tree_set_string(subject, "kind", "ServiceAccount");
        mr_tree_set_string(subject, "name", account->name);
        mr_tree_set_string(subject, "namespace", lowering->ns);
        add_shared(lowering, "ClusterRoleBinding", account->binding, body);
}

/* The account gets a binding only if a node must query its machine. If we may not create the
 * binding, an administrator can. */
void lower_account(Lowering *lowering, const MrAccount *account) {
        MrTree *body = object_new(lowering, "v1", "ServiceAccount", account->name, &account->tags);

        add_shared(lowering, "ServiceAccount", account->name, body);
        if (!account->binding || !has_asking_node(lowering, account))
                return;
        if (!lower_does_without(lowering, "ClusterRoleBinding"))
                lower_binding(lowering, account);
        else
                mr_manifests_warn(
                        lowering->out, "NoBinding",
                        "pods must read their Node object, and the daemon may not grant that: give "
                        "it the permissions of cluster-wide/machines.yaml, or bind the ClusterRole "
                        "millrace-machine-reader to the ServiceAccount %s yourself",
                        account->name);
}

/* Any pod can give itself a label, so outside of the resource's namespace only that of the daemon
 * counts. An offline plan assumes the one of the shipped manifests. */
static void add_peer(const Lowering *lowering, MrTree *from, const MrPeer *peer) {
        const char *ns = lowering->kube.daemon_namespace
                                 ?: lower_is_live(lowering) ? NULL
                                                            : "millrace";

        if (peer->is_anywhere && !ns)
                return;
        MrTree *entry = mr_tree_append(from, mr_tree_new_map());
        object_set_labels(mr_tree_need_map(entry, "podSelector"), "matchLabels", &peer->labels);
        if (peer->is_anywhere)
                mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(entry, "namespaceSelector"),
                                                    "matchLabels"),
                                   "kubernetes.io/metadata.name", ns);
}

static const MrEndpoint *limited_endpoint(const Lowering *lowering, const MrAccess *access) {
        if (access->n_peers > 0 || access->asked)
                return NULL;
        PART_EACH (part, lowering->parts, MR_PART_ENDPOINT)
                if (!part->endpoint.listener && inner_port(&part->endpoint) == access->port)
                        return part->endpoint.peers.n > 0 ? &part->endpoint : NULL;
        return NULL;
}

static void add_endpoint_peers(Lowering *lowering, const MrEndpoint *endpoint, MrTree *from) {
        _cleanup_buf_ MrBuf who = {};

        MR_EACH (peer, endpoint->peers) {
                const char *ns = mr_below(*peer, MR_PEER_NAMESPACE);
                MrTree *entry = mr_tree_append(from, mr_tree_new_map());
                MrTree *selector = mr_tree_need_map(entry, ns ? "namespaceSelector" : "ipBlock");
                if (!ns)
                        mr_tree_set_string(selector, "cidr", *peer);
                else if (!mr_streq(ns, "*"))
                        mr_tree_set_string(mr_tree_need_map(selector, "matchLabels"),
                                           "kubernetes.io/metadata.name", ns);
                mr_buf_printf(&who, "%s%s%s", who.size > 0 ? ", " : "only ", ns ? "namespace " : "",
                              ns ?: *peer);
        }
        mr_manifests_admit(lowering->out, endpoint->name,
                           lowering->kube.network_policies.no
                                   ? "any address, because the daemon creates no NetworkPolicy"
                                   : mr_arena_strdup(lowering->arena, who.data));
}

static void add_access(Lowering *lowering, MrTree *ingress, const MrAccess *access) {
        MrTree *rule = mr_tree_append(ingress, mr_tree_new_map());
        MrTree *port = mr_tree_append(mr_tree_need_list(rule, "ports"), mr_tree_new_map());

        mr_tree_set_int(port, "port", access->port);
        mr_tree_set_string(port, "protocol", "TCP");
        for (size_t i = 0; i < access->n_peers; i++)
                add_peer(lowering, mr_tree_need_list(rule, "from"), &access->peers[i]);
        for (size_t i = 0; i < mr_tree_size(access->asked); i++)
                mr_tree_append(mr_tree_need_list(rule, "from"),
                               mr_tree_copy(mr_tree_at(access->asked, i)));
        const MrEndpoint *limited = limited_endpoint(lowering, access);
        if (limited)
                add_endpoint_peers(lowering, limited, mr_tree_need_list(rule, "from"));
        /* An empty list would admit everyone. */
        if (access->n_peers > 0 && mr_tree_size(mr_tree_get(rule, "from")) == 0)
                mr_tree_remove_at(ingress, mr_tree_size(ingress) - 1);
}

void lower_firewall(Lowering *lowering, const MrFirewall *firewall) {
        _cleanup_(mr_tree_freep) MrTree *body = object_new(
                lowering, "networking.k8s.io/v1", "NetworkPolicy", firewall->name, &firewall->tags);
        MrTree *spec = mr_tree_need_map(body, "spec"),
               *ingress = mr_tree_need_list(spec, "ingress");

        object_set_labels(mr_tree_need_map(spec, "podSelector"), "matchLabels",
                          &firewall->selector);
        mr_tree_append(mr_tree_need_list(spec, "policyTypes"), mr_tree_new_string("Ingress"));
        for (size_t i = 0; i < firewall->n_accesses; i++)
                add_access(lowering, ingress, &firewall->accesses[i]);
        if (lowering->kube.network_policies.no)
                return;
        mr_manifests_add(lowering->out, (MrManifest){.kind = "NetworkPolicy",
                                                     .ns = lowering->ns,
                                                     .name = firewall->name,
                                                     .rank = RANK_SHARED,
                                                     .body = TAKE(body)});
}
