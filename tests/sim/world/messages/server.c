/* The API server's answers about pods, sets and quotas, with its admission. */

#include "objects.h"

#define MIRROR "mirror.example.com/"
#define PREFIX "/namespaces/default/"

typedef struct ApiCall {
        SimKafka *kafka;
        const char *method, *plural, *name, *part; /* the last two may be NULL */
        bool is_dry_run;
        const MrTree *content;
        MrTree **ret;
} ApiCall;

static MrTree *find(const MrTree *tree, const char *path) {
        return mr_tree_find(tree, path, false);
}

static unsigned refuse(const ApiCall *call, unsigned status, const char *message) {
        mr_tree_set_string(*call->ret = mr_tree_new_map(), "message", message);
        return status;
}

static unsigned answer(const ApiCall *call, const MrTree *object) {
        mr_tree_remove(*call->ret = mr_tree_copy(object), "sim");
        return 200;
}

/* --- admission */

static void mirror_images(const MrTree *containers) {
        MR_TREE_EACH (container, containers) {
                _cleanup_free_ char *image =
                        mr_strf(MIRROR "%s", mr_tree_get_string(container, "image"));
                if (!mr_starts_with(image, MIRROR MIRROR))
                        mr_tree_set_string(container, "image", image);
        }
}

void server_admit(const SimKafka *kafka, const char *node, MrTree *pod) {
        if (!has_neighbour(kafka, node, "mirror"))
                return;
        mirror_images(find(pod, "spec.initContainers"));
        mirror_images(find(pod, "spec.containers"));
}

/* Only a set creates pods, so this is a dry run. */
static unsigned try_pod(const ApiCall *call) {
        const char *node = mr_tree_string(find(call->content, "metadata.ownerReferences[0].name"));
        _cleanup_(mr_tree_freep) MrTree *pod = mr_tree_copy(call->content);
        _cleanup_free_ char *why = quotas_refuse_pod(call->kafka, node, pod);

        if (why)
                return refuse(call, 403, why);
        if (has_neighbour(call->kafka, node, "no-create"))
                return refuse(call, 422, "the policy only-controllers denied request");
        if (mr_tree_get(objects_of(call->kafka, POD), object_name(pod) ?: ""))
                return refuse(call, 409, "the pod already exists");
        server_admit(call->kafka, node, pod);
        return answer(call, pod);
}

/* --- writes */

/* A strategic patch finds a container by its name. */
static void resize(MrTree *pod, const MrTree *patch) {
        MR_TREE_EACH (wanted, find(patch, "spec.containers")) {
                MrTree *own = mr_tree_element(find(pod, "spec.containers"), "name",
                                              mr_tree_get_string(wanted, "name"));
                mr_tree_set(own, "resources",
                            mr_tree_merge_patch(mr_tree_copy(mr_tree_need_map(own, "resources")),
                                                mr_tree_get(wanted, "resources")));
        }
}

static unsigned patch(const ApiCall *call, const char *kind, const MrTree *former) {
        const MrTree *uid = find(call->content, "metadata.uid"),
                     *version = find(call->content, "metadata.resourceVersion");
        _cleanup_(mr_tree_freep) MrTree *object = mr_tree_copy(former);

        if (mr_streq(kind, POD) &&
            has_neighbour(call->kafka, mr_tree_string(find(former, "sim.node")), "no-patch"))
                return refuse(call, 403, "the user cannot patch resource \"pods\"");
        if ((uid && !mr_tree_equal(uid, find(former, "metadata.uid"))) ||
            (version && !mr_tree_equal(version, find(former, "metadata.resourceVersion"))))
                return refuse(call, 409, "the object has been modified");
        if (mr_streq(call->part, "resize"))
                resize(object, call->content);
        else
                object = mr_tree_merge_patch(object, call->content);
        _cleanup_free_ char *why =
                call->part ? quotas_refuse_memory(call->kafka, object, former) : NULL;
        if (why)
                return refuse(call, 403, why);
        /* A resize takes nothing but the sizes from its request and from a policy. */
        if (mr_streq(kind, POD) && !call->part)
                server_admit(call->kafka, mr_tree_string(find(object, "sim.node")), object);
        if (call->is_dry_run)
                return answer(call, object);
        sim_note(call->kafka->sim, "  %s %s is patched", kind, call->name);

        MrTree *stored = mr_tree_set(objects_of(call->kafka, kind), call->name, TAKE(object));
        object_changed(call->kafka, kind, stored, NULL);
        return answer(call, stored);
}

/* kubernetes.c has asked the budgets. */
static unsigned delete_pod(const ApiCall *call, MrTree *pod) {
        const MrTree *options = mr_tree_get(call->content, "deleteOptions") ?: call->content;

        if (call->is_dry_run || object_is_deleted(pod))
                return answer(call, pod);
        tree_carry(mr_tree_get(pod, "metadata"), "deletionGracePeriodSeconds", options,
                   "gracePeriodSeconds");
        object_delete(call->kafka, POD, call->name);
        return answer(call, pod);
}

static unsigned serve(const ApiCall *call) {
        const bool is_pod = mr_streq(call->plural, "pods"),
                   is_known = is_pod || mr_streq(call->plural, "statefulsets");
        const char *kind = is_pod ? POD : SET;
        MrTree *object = mr_tree_get(objects_of(call->kafka, kind), call->name ?: "");

        if (mr_streq(call->plural, "resourcequotas")) {
                *call->ret = quotas_list(call->kafka, NULL);
                return 200;
        }
        if (mr_streq(call->plural, "appliedclusterresourcequotas"))
                return refuse(call, 404, "not found");
        if (is_pod && !call->name && call->is_dry_run)
                return try_pod(call);
        if (is_known && call->name && !object)
                return refuse(call, 404, "not found");
        if (is_known && object && mr_streq(call->method, "GET"))
                return answer(call, object);
        if (is_known && object && mr_streq(call->method, "PATCH"))
                return patch(call, kind, object);
        if (is_pod && object &&
            (mr_streq(call->method, "DELETE") || mr_streq(call->part, "eviction")))
                return delete_pod(call, object);
        sim_violated(call->kafka->sim, "the simulated API server does not know %s of %s",
                     call->method, call->plural);
        return refuse(call, 500, "not simulated");
}

unsigned server_serve(const char *method, const char *path, const MrTree *content, MrTree **ret) {
        const char *own = strstr(path, PREFIX) ? strstr(path, PREFIX) + strlen(PREFIX) : path;
        _cleanup_free_ char *words = mr_strndup(own, strcspn(own, "?"));
        char *rest = words;
        const char *plural = strsep(&rest, "/"), *name = strsep(&rest, "/");

        return serve(&(ApiCall){sim_now->kafka, method, plural, name, rest,
                                strstr(path, "dryRun=All"), content, ret});
}
