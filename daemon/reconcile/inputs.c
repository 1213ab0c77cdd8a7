#include "inputs.h"

#include <string.h>

#include "environment.h"
#include "internal/certificates.h"
#include "internal/node-parts.h"
#include "model/manifests.h"
#include "renewal.h"
#include "sdk/adoption.h"
#include "str.h"

typedef struct Search {
        const Loading *loading;
        const MrWorkload *workload;
        const char *missing;
        const char *spared; /* an object that is taken to exist; may be NULL */
} Search;

/* A NULL `key` asks for the object. */
static bool has(const Loading *loading, bool is_secret, const char *name, const char *key) {
        const MrResource *object =
                mr_facts_resource(loading->facts, is_secret ? "Secret" : "ConfigMap", name);

        if (!is_secret)
                return object && (!key || mr_facts_config(loading->facts, name, key) ||
                                  mr_tree_get(mr_tree_get(object->tree, "binaryData"), key));
        if (key && strchr(key, '#'))
                return mr_facts_secret(loading->facts, name, key);
        MrStrings keys = mr_facts_secret_keys(loading->facts, name, loading->arena);
        return key ? mr_strings_has(&keys, key) || mr_facts_secret(loading->facts, name, key)
                   : object || keys.n > 0;
}

/* Facts lack the objects that millrace has made on a platform. */
static bool is_available(const Loading *loading, bool is_secret, const char *name,
                         const char *key) {
        const char *kind = is_secret ? MR_SECRET_COPY : "ConfigMap";

        return (is_secret && mr_manifests_find(loading->wanted, "Secret", loading->ns, name)) ||
               mr_manifests_find(loading->wanted, kind, loading->ns, name) ||
               has(loading, is_secret, name, key) ||
               mr_manifests_find(loading->observed, kind, loading->ns, name);
}

static void need(Search *search, bool is_secret, const char *name, const char *key) {
        const Loading *loading = search->loading;
        const char *kind = is_secret ? "secret" : "configMap";

        if (!name || mr_streq(name, search->spared) ||
            is_available(loading, is_secret, name, key) || search->missing)
                return;
        search->missing =
                key && has(loading, is_secret, name, NULL)
                        ? mr_arena_strf(loading->arena,
                                        "%s %s has no usable %.*s; correct that, or the spec", kind,
                                        name, (int) strcspn(key, "#"), key)
                        : mr_arena_strf(loading->arena,
                                        "%s %s does not exist; create it, or remove its use from "
                                        "the spec",
                                        kind, name);
}

/* --- files */

static int need_reference(const char *what, const char *argument, MrBuf *out _unused_,
                          void *userdata, MrError *err _unused_) {
        const char *slash = mr_streq(what, "secret") ? strchr(argument, '/') : NULL;
        _cleanup_free_ char *name =
                slash ? mr_strndup(argument, (size_t) (slash - argument)) : NULL;

        if (slash)
                need(userdata, true, name, slash + 1);
        return 0;
}

/* --- the user's templates */

/* Fills a name of a templated volume in. */
static const char *for_node(const Search *search, const char *name) {
        MrArena *arena = search->loading->arena;
        const MrPair words[] = {
                {"{nodeId}", mr_arena_strf(arena, "%lld", (long long) search->workload->node_id)},
                {"{nodePodName}", search->workload->node}};

        for (size_t i = 0; name && i < MR_ELEMENTS(words); i++)
                for (const char *at; (at = strstr(name, words[i].key));)
                        name = mr_arena_strf(arena, "%.*s%s%s", (int) (at - name), name,
                                             words[i].value, at + strlen(words[i].key));
        return name;
}

static void need_source(Search *search, bool is_secret, const MrTree *source) {
        const MrTree *items = mr_tree_get(source, "items");

        if (!source || mr_tree_get_bool(source, "optional", false))
                return;
        const char *name = for_node(search, mr_tree_get_string(source, "secretName")
                                                    ?: mr_tree_get_string(source, "name"));
        need(search, is_secret, name, mr_tree_get_string(source, "key"));
        for (size_t i = 0; i < mr_tree_size(items); i++)
                need(search, is_secret, name,
                     for_node(search, mr_tree_get_string(mr_tree_at(items, i), "key")));
}

static void need_sources(Search *search, const MrTree *tree) {
        need_source(search, true, mr_tree_get(tree, "secret") ?: mr_tree_get(tree, "secretKeyRef"));
        need_source(search, false,
                    mr_tree_get(tree, "configMap") ?: mr_tree_get(tree, "configMapKeyRef"));
        for (size_t i = 0; i < mr_tree_size(tree); i++)
                need_sources(search, mr_tree_at(tree, i));
}

static bool names_path(const Search *search, const MrManifests *manifests, const char *path) {
        const size_t n = strlen(path) - mr_ends_with(path, "/");
        _cleanup_free_ char *directory = mr_strndup(path, n);
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        const MrManifest *one;

        for (size_t i = 0; (one = mr_manifests_at(manifests, i)); i++)
                if (mr_streq(one->name, search->workload->node) &&
                    mr_streq(one->ns, search->loading->ns))
                        mr_json_write(one->body, 0, &text);
        for (const char *at = mr_buf_text(&text); n > 0 && (at = strstr(at, directory)); at++)
                if (strchr("/ \"'\\:;,}", at[n]))
                        return true;
        return false;
}

/* Without a container, a node starts although a mount is missing, and keeps the files that it has.
 * So it needs the source only for a path that is new in its options, or on another machine. */
static bool reads_anew(const Search *search, const MrNodeWanted *node, const char *path) {
        return path && names_path(search, search->loading->wanted, path) &&
               (node->leaves || !names_path(search, search->loading->observed, path));
}

static const MrTree *volume_of(const Search *search, const MrTree *mount) {
        const char *name = mr_tree_get_string(mount, "name");
        const MrTree *pod = search->workload->pod;

        return mr_tree_element(mr_tree_get(pod, "volumes"), "name", name)
                       ?: mr_tree_element(mr_tree_get(pod, "templatedVolumes"), "name", name);
}

static void need_container(Search *search, const MrNodeWanted *node, const MrTree *container) {
        const bool is_in_container = mr_environment(search->loading->facts)->stores_secrets;
        const MrTree *mounts = mr_tree_get(container, "volumeMounts");

        /* This driver creates Secrets only when a pod has mounted its volume. */
        for (size_t i = 0; is_in_container && i < mr_tree_size(mounts); i++)
                if (mr_streq(mr_tree_find_string(volume_of(search, mr_tree_at(mounts, i)),
                                                 "csi.driver"),
                             "secrets-store.csi.k8s.io"))
                        return;
        if (is_in_container)
                need_sources(search, mr_tree_get(container, "env"));
        MR_TREE_EACH (mount, mounts) {
                Search own = *search;
                need_sources(&own, volume_of(search, mount));
                if (own.missing &&
                    (is_in_container ||
                     reads_anew(search, node, mr_tree_get_string(mount, "mountPath"))))
                        search->missing = own.missing;
        }
}

/* A pull goes on without a missing login, and many specs name one that the image does not need. So
 * only an existing node waits, and only for a login that is new to it. */
static void need_pull_secrets(Search *search) {
        const MrFacts *facts = search->loading->facts;
        const MrTree *list = mr_tree_get(search->workload->pod, "imagePullSecrets");
        const MrNodeFact *fact = mr_facts_node(facts, search->workload->node);

        if (!mr_environment(facts)->stores_secrets || !fact || !fact->applied ||
            mr_node_is_foreign(facts, fact->node))
                return;
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const char *name = mr_tree_get_string(mr_tree_at(list, i), "name");
                if (!mr_is_empty(name) && !names_path(search, search->loading->observed, name))
                        need(search, true, name, NULL);
        }
}

/* --- nodes */

static const char *first_missing(const Loading *loading, const MrNodeWanted *node) {
        const MrParts *parts = loading->parts;
        const MrEnvironment *environment = mr_environment(loading->facts);
        const MrPart *own = mr_parts_find_workload(parts, node->node);

        /* An offline plan does not know what exists. */
        if (!own || !loading->observed ||
            !(environment->stores_secrets || environment->host.distributions))
                return NULL;
        Search search = {loading, &own->workload};
        /* The platform has resolved the files, and knows whether all are complete. */
        if (node->pending)
                NODE_PART_EACH (part, parts, MR_PART_FILE, node->node) {
                        _cleanup_buf_ MrBuf text = {};
                        if (mr_expand(part->file.content, need_reference, &search, &text, NULL) < 0)
                                break;
                }
        need_container(&search, node, own->workload.container);
        need_container(&search, node, own->workload.init);
        need_pull_secrets(&search);
        return search.missing;
}

/* A container needs its mounts at each start. Every namespace has the platform's CA. */
static const char *missing_at_present(const Loading *loading, const char *node) {
        const MrPart *own = mr_parts_find_workload(loading->parts, node);
        const MrManifest *one;

        if (!own || !loading->observed || !mr_environment(loading->facts)->stores_secrets)
                return NULL;
        Search search = {loading, &own->workload, .spared = "kube-root-ca.crt"};
        for (size_t i = 0; (one = mr_manifests_at(loading->observed, i)); i++) {
                if (!mr_streq(one->name, node) || !mr_streq(one->ns, loading->ns))
                        continue;
                _cleanup_(mr_tree_freep) MrTree *body = mr_body_unpack(one->body);
                need_sources(&search, body);
        }
        return search.missing;
}

/* No step may wait for an input that a running pod has lost, so nothing else would name it. */
static bool warn_of_loss(const Loading *loading, MrManifests *wanted, const char *node) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, node);
        const char *lost =
                fact && fact->state == MR_NODE_RUNNING ? missing_at_present(loading, node) : NULL;

        if (lost)
                mr_manifests_warn(wanted, "CannotStart", "%s could not start again: %s", node,
                                  lost);
        return lost;
}

void inputs_await(const Loading *loading, MrManifests *wanted) {
        bool has_warned = false;

        for (size_t i = 0; !loading->is_deleted && i < mr_manifests_nodes(wanted); i++) {
                const MrNodeWanted *node = mr_manifests_node_at(wanted, i);
                const char *failure = mr_facts_renews_only(loading->facts),
                           *why = failure ?: first_missing(loading, node);
                if (failure)
                        manifests_forget_fingerprint(wanted, i);
                if (renewal_of(loading, node->node).is_overdue)
                        mr_manifests_forbid_restart(wanted, node->node,
                                                    missing_at_present(loading, node->node));
                if (why && !has_warned)
                        has_warned = warn_of_loss(loading, wanted, node->node);
                if (why)
                        manifests_set_lack(wanted, i, why);
        }
}
