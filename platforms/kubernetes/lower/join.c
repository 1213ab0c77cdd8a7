/* Merges the old and the new form of a shared object, so that it serves all nodes during a roll.
 * Existing entries come first and keep their order, which makes the merge idempotent. */

#include <inttypes.h>
#include <string.h>

#include "internal/closed.h"
#include "routing.h"

/* The list entry with the same value at `key`. A NULL `key` compares whole entries. */
static const MrTree *find_like(const MrTree *list, const MrTree *entry, const char *key) {
        MR_TREE_EACH (other, list)
                if (key ? mr_tree_equal(mr_tree_get(other, key), mr_tree_get(entry, key))
                        : mr_tree_equal(other, entry))
                        return other;
        return NULL;
}

/* Narrows the rule to the peers that `other` has too. A rule without peers admits all. */
static void keep_common_peers(MrTree *rule, const MrTree *other) {
        const MrTree *own = mr_tree_get(rule, "from"), *others = mr_tree_get(other, "from");

        if (mr_tree_size(others) == 0)
                return;
        MrTree *common = mr_tree_new_list();
        for (size_t i = 0; i < mr_tree_size(others); i++)
                if (mr_tree_size(own) == 0 || find_like(own, mr_tree_at(others, i), NULL))
                        mr_tree_append(common, mr_tree_copy(mr_tree_at(others, i)));
        if (mr_tree_size(common) == 0) {
                MrTree *pods =
                        mr_tree_need_map(mr_tree_append(common, mr_tree_new_map()), "podSelector");
                mr_tree_set_string(mr_tree_need_map(pods, "matchLabels"), MR_CLOSED_LABEL, "true");
        }
        mr_tree_set(rule, "from", common);
}

/* Whether the object's annotation has the first of `ports`, with this suffix. */
static bool is_strict(const MrManifest *object, const MrTree *ports, const char *suffix) {
        const char *listed =
                mr_tree_get_string(mr_tree_find(object->body, "metadata.annotations", false),
                                   MR_STRICT_PORTS_ANNOTATION);
        _cleanup_free_ char *all = mr_strf(",%s,", listed ?: ""),
                            *one = mr_strf(",%" PRId64 "%s,",
                                           mr_tree_get_int(mr_tree_at(ports, 0), "port", 0),
                                           suffix);

        return strstr(all, one);
}

/* The union of the old and the new rules. A strict port gets their intersection, or one of them. */
static MrTree *join_policies(const MrManifest *wanted, const MrManifest *found) {
        const MrTree *old = mr_tree_find(found->body, "spec.ingress", false),
                     *rules = mr_tree_find(wanted->body, "spec.ingress", false);
        MrTree *body = mr_tree_copy(wanted->body), *both = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(old); i++) {
                const MrTree *rule = mr_tree_at(old, i), *ports = mr_tree_get(rule, "ports"),
                             *next = find_like(rules, rule, "ports");
                MrTree *kept = mr_tree_append(
                        both, mr_tree_copy(next && is_strict(wanted, ports, MR_STRICT_NEW) ? next
                                                                                           : rule));
                if (is_strict(wanted, ports, ""))
                        keep_common_peers(kept, next);
        }
        for (size_t i = 0; i < mr_tree_size(rules); i++) {
                const MrTree *rule = mr_tree_at(rules, i), *ports = mr_tree_get(rule, "ports");
                bool adds_no_peer =
                        is_strict(wanted, ports, "") || is_strict(wanted, ports, MR_STRICT_OLD);
                if (!find_like(both, rule, adds_no_peer ? "ports" : NULL))
                        mr_tree_append(both, mr_tree_copy(rule));
        }
        mr_tree_set(mr_tree_get(body, "spec"), "ingress", both);
        return body;
}

/* A Service targets ports by name. Old pods lack a new name, or have it on another port, so target
 * the number then. */
static MrTree *still_there(const MrTree *port, const MrTree *found) {
        MrTree *both = mr_tree_copy(port);

        if (!mr_tree_equal(mr_tree_get(found, "targetPort"), mr_tree_get(port, "targetPort")))
                mr_tree_set_int(both, "targetPort", mr_tree_get_int(port, "port", 0));
        return both;
}

/* Keeps an old port. If its name moved to another port, the node port moves with the name. */
static MrTree *not_wanted(const MrTree *port, const MrTree *wanted) {
        MrTree *both = mr_tree_copy(port);
        _cleanup_free_ char *name = mr_strf("%s-%" PRId64, mr_tree_get_string(port, "name"),
                                            mr_tree_get_int(port, "port", 0));

        if (find_like(wanted, port, "name")) {
                mr_tree_set_string(both, "name", name);
                mr_tree_remove(both, "nodePort");
        }
        return both;
}

static MrTree *join_ports(const MrTree *wanted, const MrTree *found) {
        MrTree *both = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const MrTree *port = mr_tree_at(found, i), *same = find_like(wanted, port, "port");
                mr_tree_append(both, same ? still_there(same, port) : not_wanted(port, wanted));
        }
        for (size_t i = 0; i < mr_tree_size(wanted); i++)
                if (!find_like(found, mr_tree_at(wanted, i), "port"))
                        mr_tree_append(both, mr_tree_copy(mr_tree_at(wanted, i)));
        return both;
}

/* Orders Service types. Each type includes the ones before it. */
static size_t reach_of(const MrManifest *service) {
        static const char *const types[] = {"ClusterIP", "NodePort", "LoadBalancer"};
        const char *type = mr_tree_get_string(mr_tree_get(service->body, "spec"), "type");

        for (size_t i = 1; i < MR_ELEMENTS(types); i++)
                if (mr_streq(types[i], type))
                        return i;
        return 0;
}

/* The status names the recorded host, so the record waits for the last node; see routing.h. */
static MrTree *with_old_hosts(MrTree *take_body, const MrManifest *found) {
        const MrTree *old = mr_tree_find(found->body, "metadata.annotations", false);
        MrTree *annotations = mr_tree_find(take_body, "metadata.annotations", false);

        if (mr_tree_get(old, HOST_ANNOTATION) && mr_tree_get(annotations, HOST_ANNOTATION)) {
                mr_tree_remove(annotations, FORMER_HOST_ANNOTATION);
                object_copy(annotations, old, FORMER_HOST_ANNOTATION);
                mr_tree_set_string(annotations, HOST_ANNOTATION,
                                   mr_tree_get_string(old, HOST_ANNOTATION));
        }
        return take_body;
}

static bool is_closed(const MrManifest *service) {
        return mr_tree_get(mr_tree_find(service->body, "spec.selector", false), MR_CLOSED_LABEL);
}

static MrTree *join_services(const MrManifest *wanted, const MrManifest *found) {
        const MrTree *ports = mr_tree_find(wanted->body, "spec.ports", false);
        bool keeps_type = reach_of(wanted) < reach_of(found),
             /* The old body has the old source ranges, and the annotations for its balancer. */
                keeps_reach = reach_of(wanted) == reach_of(found) &&
                              is_strict(wanted, ports, MR_STRICT_OLD),
             closes = is_closed(wanted) || is_closed(found),
             /* Clients know the node port, which follows the port's name. */
                merges = !keeps_type && reach_of(wanted) != 1;

        if (!keeps_type && !keeps_reach && !merges && !closes)
                return NULL;
        MrTree *body = mr_tree_copy(keeps_type || keeps_reach ? found->body : wanted->body),
               *spec = mr_tree_get(body, "spec");
        if (closes)
                mr_tree_set_string(mr_tree_need_map(spec, "selector"), MR_CLOSED_LABEL, "true");
        if (!merges)
                return body;
        mr_tree_set(spec, "ports",
                    join_ports(ports, mr_tree_find(found->body, "spec.ports", false)));
        return with_old_hosts(body, found);
}

static const char *host_of(const MrManifest *route) {
        return mr_tree_find_string(
                route->body, mr_streq(route->kind, "Route") ? "spec.host" : "spec.hostnames[0]");
}

/* A node that has not restarted has only the old host in its certificate. So the route keeps that
 * host, and its spare has the new one; see routing.h. */
static MrTree *join_routes(const MrManifest *wanted, const MrManifest *found) {
        bool is_spare = wanted->name && mr_ends_with(wanted->name, SPARE_SUFFIX);

        return !is_spare && host_of(wanted) && !mr_streq(host_of(wanted), host_of(found))
                       ? mr_tree_copy(found->body)
                       : NULL;
}

/* The files that a node has, with only the first port in its readiness check. That one is for its
 * peers, so the old and the new process both have it. */
static MrTree *join_files(const MrManifest *found) {
        const char *line = mr_tree_find_string(found->body, "data.launch");
        _cleanup_buf_ MrBuf text = {};

        if (!line)
                return NULL;
        for (size_t n, n_ports = 0; *line; line += n + (line[n] == '\n')) {
                n = strcspn(line, "\n");
                if (!mr_starts_with(line, "ready ") || n_ports++ == 0)
                        mr_buf_printf(&text, "%.*s\n", (int) n, line);
        }
        MrTree *body = mr_tree_copy(found->body);
        mr_tree_set_string(mr_tree_get(body, "data"), "launch", mr_buf_text(&text));
        return body;
}

/* The secret files that a node has, with new values for those in the payload. */
static MrTree *join_values(const MrManifest *wanted, const MrManifest *found) {
        _cleanup_(mr_tree_freep) MrTree *values = mr_json_parse(wanted->payload);
        MrTree *body = mr_tree_copy(found->body), *digests = mr_tree_get(body, "digests");

        for (size_t i = 0; i < mr_tree_size(values); i++) {
                const char *text = mr_tree_string(mr_tree_at(values, i));
                char digest[MR_DIGEST_MAX];
                mr_digest(text, strlen(text), digest);
                if (digests)
                        mr_tree_set_string(digests, mr_tree_key(values, i), digest);
        }
        return body;
}

/* The exclusive host name or address. Routers and clouds give it to the first claimant. */
static const char *sole_of(const MrManifest *way) {
        const MrTree *spec = mr_tree_get(way->body, "spec");
        const char *host = mr_tree_get_string(spec, "host");

        return host ? host : mr_tree_get_string(spec, "loadBalancerIP");
}

/* A node port can belong to only one Service. */
static bool shares_port(const MrManifest *found, const MrManifest *wanted) {
        const MrTree *ports = mr_tree_get(mr_tree_get(found->body, "spec"), "ports"),
                     *others = mr_tree_get(mr_tree_get(wanted->body, "spec"), "ports");

        for (size_t i = 0; i < mr_tree_size(ports); i++)
                if (mr_tree_get(mr_tree_at(ports, i), "nodePort") &&
                    find_like(others, mr_tree_at(ports, i), "nodePort"))
                        return true;
        return false;
}

bool kubernetes_is_in_the_way(const MrManifest *found, const MrManifest *wanted) {
        const char *sole = sole_of(found);

        return (sole && mr_streq(sole, sole_of(wanted))) || shares_port(found, wanted);
}

MrTree *kubernetes_join(const MrManifest *wanted, const MrManifest *found) {
        if (mr_streq(wanted->kind, "ConfigMap") && wanted->node)
                return join_files(found);
        if (wanted->is_secret && wanted->node && wanted->pending)
                return join_values(wanted, found);
        if (mr_streq(wanted->kind, "Service"))
                return join_services(wanted, found);
        if (mr_streq(wanted->kind, "Route") || mr_streq(wanted->kind, "TLSRoute"))
                return join_routes(wanted, found);
        if (mr_streq(wanted->kind, "NetworkPolicy"))
                return join_policies(wanted, found);
        return NULL;
}
