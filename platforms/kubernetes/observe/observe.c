/* Converts one object of the cache to its manifest, its host facts and its requests. */

#include "observe.h"

#include <string.h>

#include "kubernetes/lower/aliases.h"
#include "kubernetes/lower/routing.h"
#include "owner.h"

const Object *seen_find(const Seen *seen, const char *manifest, const char *ns, const char *name) {
        return cache_find(seen->cache, api_kind_of_manifest(manifest), ns, name);
}

const char *seen_key(const Seen *seen, const char *ns, const char *name) {
        return mr_arena_strf(seen->arena, "%s/%s", ns, name);
}

bool object_is(const Object *object, const char *manifest) {
        return mr_streq(object->kind->manifest, manifest);
}

void copy_field(MrTree *to, const char *key, const MrTree *from, const char *from_key) {
        MrTree *value = mr_tree_get(from, from_key);

        if (value)
                mr_tree_set(to, key, mr_tree_share(value));
}

/* The node whose files or certificate the Secret holds. A user's Secret may have the name of a
 * node, so compare the labels too. */
static const char *node_of_secret(const Seen *seen, const Object *secret) {
        static const char suffix[] = "-files";
        const Object *files = seen_find(seen, "ConfigMap", secret->ns, secret->name);

        if (files && mr_streq(files->instance, secret->instance) &&
            mr_streq(files->component, secret->component))
                return secret->name;
        if (!mr_ends_with(secret->name, suffix))
                return NULL;
        const char *node =
                mr_arena_strndup(seen->arena, secret->name, strlen(secret->name) - strlen(suffix));
        return seen_find(seen, "ConfigMap", secret->ns, node) ? node : NULL;
}

const char *seen_node_of(const Seen *seen, const Object *object) {
        if (object->node)
                return object->node;
        if (object_is(object, "StatefulSet") || object_is(object, "ConfigMap"))
                return object->name;
        if (object_is(object, "PersistentVolumeClaim"))
                return mr_tree_get_string(mr_tree_get(object->state, "identity"), "node");
        return object_is(object, SECRET_OBJECT) ? node_of_secret(seen, object) : NULL;
}

/* We own no fields of pods and Events, so use their set. */
const char *object_cluster(const Cache *cache, const Object *object) {
        const char *node = mr_tree_get_string(object->state, "set");
        const Object *set = node ? cache_set(cache, object->ns, node) : object;

        if (set)
                return set->instance;
        /* A pod outlives its set. Without a name, each of its changes would wake all clusters. */
        return mr_tree_get_string(mr_tree_get(mr_tree_get(object->state, "object"), "labels"),
                                  "app.kubernetes.io/instance");
}

/* The namespace in the annotation is ignored: a backup may be restored into another one.
 * Secrets without a node get no owner, because the core's store decides when they go. */
const char *seen_owner_of(const Seen *seen, const Object *object, const char *node) {
        const char *instance = object->instance, *key = object->resource;

        if (!instance || (object_is(object, SECRET_OBJECT) && !node))
                return NULL;
        if (!key)
                return mr_owner_read(seen->arena, seen_key(seen, object->ns, instance));
        return mr_arena_strf(seen->arena, "%.*s/%s/%s", (int) strcspn(key, "/"), key, object->ns,
                             instance);
}

void seen_add(Seen *seen, const Object *object, MrManifest take_manifest) {
        take_manifest.kind = object->kind->manifest;
        take_manifest.ns = object->ns;
        take_manifest.name = object->name;
        take_manifest.rank = object->kind->rank;
        take_manifest.is_secret = object_is(object, SECRET_OBJECT);
        mr_manifests_add(seen->out->found, take_manifest);
}

static MrManifest manifest_of(const Seen *seen, const Object *object) {
        const char *node = seen_node_of(seen, object);
        bool is_claim = object_is(object, "PersistentVolumeClaim");
        const MrTree *metadata = is_claim ? mr_tree_get(object->body, "metadata") : NULL;

        return (MrManifest){
                .node = node,
                .owner = seen_owner_of(seen, object, node),
                /* A claim without an owner is kept. */
                .keep = is_claim && !mr_tree_get(metadata, "ownerReferences"),
                .lingers = object_is(object, "StatefulSet"),
                .is_way = object->kind->rank == RANK_SERVICE,
                .is_in_use = is_claim && node &&
                             pod_mounts(cache_pod(seen->cache, object->ns, node), object->name),
                .body = object_body(object),
        };
}

/* Records the assigned external address and the immutable fields. */
static void add_service(Seen *seen, const Object *object, MrTree *all) {
        const MrTree *state = object->state, *asked = mr_tree_get(object->body, "spec");
        const MrTree *annotations =
                mr_tree_get(mr_tree_get(object->body, "metadata"), "annotations");
        const KubeService service = {
                .host = mr_tree_get_string(state, "host"),
                .refused = mr_tree_get_string(state, "refused"),
                .named = mr_tree_get_string(state, "named"),
                .class = mr_tree_get_string(state, "class"),
                .port = mr_tree_get_number(state, "port"),
                .is_generated = mr_tree_get_bool(state, "generated", false),
                .routers = mr_tree_get(state, "routers"),
                .private_annotations = mr_tree_get(state, "private"),
                .families = mr_tree_get(state, "families"),
                .addresses = mr_tree_get(state, "clusterIPs"),
                .asked = mr_tree_get_string(asked, "host"),
                .recorded = mr_tree_get_string(annotations, HOST_ANNOTATION),
                .former = mr_tree_get_string(annotations, FORMER_HOST_ANNOTATION),
                .aliases = mr_tree_get_string(annotations, ALIASES_ANNOTATION),
                .asked_class = mr_tree_get_string(asked, "loadBalancerClass"),
                .asked_policy = mr_tree_get_string(asked, "ipFamilyPolicy"),
                .asked_families = mr_tree_get(asked, "ipFamilies"),
        };

        mr_tree_set(all, seen_key(seen, object->ns, object->name), kube_service_write(&service));
}

static void add_asks(Seen *seen, const Object *object, const char *key) {
        const MrTree *asks = mr_tree_get(object->state, "asks");

        if (!asks || object->is_deleting)
                return;
        const char *set = mr_tree_get_string(object->state, "set");
        MrTree *entry = mr_tree_need_map(seen->index->asks, key);
        mr_tree_set_string(entry, "kind", object->kind->kind);
        mr_tree_set_string(entry, "ns", object->ns);
        mr_tree_set_string(entry, "name", object->name);
        mr_tree_set_string(entry, "uid", object->uid);
        mr_tree_set_string(entry, "node", object_is(object, "StatefulSet") ? object->name : set);
        mr_tree_set(entry, "annotations", mr_tree_copy(asks));
        mr_tree_set_int(entry, "target",
                        object_is(object, "StatefulSet")         ? MR_ASK_NODE
                        : object_is(object, "Pod")               ? MR_ASK_PROCESS
                        : mr_streq(object->kind->kind, "Secret") ? MR_ASK_SECRET
                                                                 : MR_ASK_NOTHING);
}

/* The host facts that list objects of this kind, or NULL. */
static MrTree *services_of(const Seen *seen, const ApiKind *kind) {
        if (mr_streq(kind->manifest, "Route"))
                return mr_tree_get(seen->out->host, MR_ENVIRONMENT_KEY(routes));
        if (mr_streq(kind->manifest, "TLSRoute"))
                return mr_tree_get(seen->out->host, KUBE_KEY(tlsroutes));
        return mr_streq(kind->manifest, "Service")
                       ? mr_tree_get(seen->out->host, MR_ENVIRONMENT_KEY(services))
                       : NULL;
}

static void observe_budget(Seen *seen, const char *key, const Object *budget) {
        MrTree *all = mr_tree_get(seen->out->host, KUBE_KEY(budgets));

        if (!budget || budget->is_deleting)
                return mr_tree_remove(all, key);
        mr_tree_set(all, key, mr_tree_new_null());
        copy_field(all, key, budget->drain_refusal, "why");
}

void observe_object(Seen *seen, const ApiKind *kind, const char *ns, const char *name) {
        const Object *object = cache_find(seen->cache, kind, ns, name);
        _cleanup_free_ char *key = mr_resource_key(kind->manifest, ns, name);
        MrTree *services = services_of(seen, kind);

        mr_tree_remove(seen->index->asks, key);
        if (object)
                add_asks(seen, object, key);
        if (services)
                mr_tree_remove(services, seen_key(seen, ns, name));
        if (mr_streq(kind->manifest, "PersistentVolumeClaim"))
                observe_claim(seen, ns, name, object);
        if (mr_streq(kind->manifest, "PodDisruptionBudget"))
                observe_budget(seen, seen_key(seen, ns, name), object);
        if (mr_streq(kind->manifest, "ImageStream"))
                observe_stream(seen, ns, name, object);
        if (observe_build(seen, kind, ns, name, object) ||
            observe_reader(seen, kind, ns, name, object))
                return;
        if (!object || object->is_deleting || !kind->is_shown) {
                mr_manifests_remove(seen->out->found, kind->manifest, ns, name);
                return;
        }
        seen_add(seen, object, manifest_of(seen, object));
        if (services)
                add_service(seen, object, services);
}
