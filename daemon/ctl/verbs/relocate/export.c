/* millctl relocate export: the target's resources, made from the source's. It prints no Secret. */

#include <string.h>

#include "ctl/verbs/relocate/relocate.h"
#include "internal/kafka-rules.h"
#include "model/annotation-table.h"
#include "sdk/inline-secrets.h"

/* The ids of each pool begin at a multiple of this. */
#define ID_STEP 10

/* These describe the source's nodes, its unfinished work, or the tool that has applied it. */
#define SOURCE_ANNOTATIONS                                                                         \
        "strimzi\\.io/(next|remove)-node-ids|millrace\\.io/"                                       \
        "(procedure|stop|take-over|demoted-brokers|discard-claim|accept-metadata|node-addresses)|" \
        "("                                                                                        \
        "kubectl\\.kubernetes\\.io|meta\\.helm\\.sh)/.*|argocd\\.argoproj\\.io/tracking-id"

typedef struct Export {
        Relocate *r;
        const char *network;
        bool changes_platform;
        int64_t last_id;
        MrStrings hosts;    /* of bootstrap Routes */
        MrTree *references; /* see mr_find_references() */
        const char *title;  /* of what is being converted */
        MrBuf notes, text;
} Export;

static void export_done(Export *e) {
        mr_tree_free(e->references);
        mr_buf_done(&e->notes);
        mr_buf_done(&e->text);
}

_printf_(2, 3) static void note(Export *e, const char *format, ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *text = mr_vstrf(format, args);
        va_end(args);
        mr_buf_printf(&e->notes, "# - %s: %.*s\n", e->title, (int) strcspn(text, "\r\n"), text);
}

/* Removes the keys that match from the map at `path`. */
static void drop(Export *e, const MrTree *tree, const char *path, const char *keys) {
        MrTree *map = mr_tree_find(tree, path, false);

        for (size_t i = mr_tree_size(map); i-- > 0;)
                if (mr_matches(mr_tree_key(map, i) ?: "", keys)) {
                        note(e, "%s.%s is left out, because it is for the source", path,
                             mr_tree_key(map, i));
                        mr_tree_remove_at(map, i);
                }
}

/* The caller frees the copy. */
static MrTree *copy_of(Export *e, const MrTree *resource) {
        static const char *const keys[] = {"apiVersion", "kind", "spec", "data", "binaryData"};
        const MrTree *old = mr_tree_get(resource, "metadata"),
                     *annotations = mr_tree_get(old, "annotations");
        MrTree *copy = mr_tree_new_map(), *metadata = mr_tree_need_map(copy, "metadata");

        e->title = mr_arena_strf(e->r->arena, "%s %s", text_at(resource, "kind"),
                                 text_at(old, "name"));
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                tree_carry(copy, keys[i], resource, keys[i]);
        tree_carry(metadata, "name", old, "name");
        tree_carry(metadata, "labels", old, "labels");
        mr_tree_set_string(metadata, "namespace", e->r->target.ns);
        MR_TREE_EACH (value, annotations) {
                const char *key = mr_tree_key(annotations, value_at);
                const MrAnnotation *row = registry_annotation(e->r->ctl->registry, key);
                if ((!row || row->use == MR_ANNOTATION_BEHAVIOR) &&
                    !mr_matches(key, SOURCE_ANNOTATIONS))
                        patch_annotate(copy, key, mr_tree_string(value));
        }
        return copy;
}

/* Returns the number of warnings. */
static int validate(const Export *e, const MrTree *resource, MrError *err) {
        _cleanup_(document_freep) Document *document = NULL;

        int r = document_read(e->r->ctl->registry, mr_tree_copy(resource), NULL, &document, err);
        return r < 0 ? r : (int) mr_tree_size(document->warnings);
}

/* Newer CRDs serve only v1, so a resource gets that unless it needs its old fields. */
static void add(Export *e, const MrTree *resource) {
        _cleanup_(mr_tree_freep) MrTree *newer = mr_tree_copy(resource);
        _cleanup_error_ MrError why = MR_ERROR_INIT, ignored = MR_ERROR_INIT;

        if (mr_streq(text_at(resource, "apiVersion"), "kafka.strimzi.io/v1beta2"))
                mr_tree_set_string(newer, "apiVersion", "kafka.strimzi.io/v1");
        const int before = validate(e, resource, &why), after = validate(e, newer, &ignored);
        if (before < 0)
                note(e, "correct %s: %s", why.path ?: "it", why.message);
        mr_buf_puts(&e->text, "---\n");
        mr_yaml_write(after >= 0 && after <= before ? newer : resource, &e->text);
}

/* --- listeners */

static void unroute(Export *e, MrTree *listener) {
        MrTree *bootstrap = mr_tree_find(listener, "configuration.bootstrap", false);
        const char *host = mr_tree_get_string(bootstrap, "host");

        mr_tree_set_string(listener, "type", "internal");
        note(e, "it has the type internal, so clients use the port %" PRId64 " instead of 443",
             mr_tree_get_int(listener, "port", 0));
        if (host && !mr_tree_has_string(mr_tree_get(bootstrap, "alternativeNames"), host))
                mr_tree_append(mr_tree_need_list(bootstrap, "alternativeNames"),
                               mr_tree_new_string(host));
        if (host)
                mr_tree_remove(bootstrap, "host");
        drop(e, listener, "configuration.bootstrap", "annotations|labels");
        drop(e, listener, "configuration",
             "class|hostTemplate|parentRefs|ipFamil.*|perBroker.*|publishNotReadyAddresses");
}

static void expose(Export *e, MrTree *listener) {
        const bool is_route =
                mr_streq(e->network, "route") && mr_tree_get_bool(listener, "tls", false);
        MrTree *bootstrap = mr_tree_find(listener, "configuration.bootstrap", false);

        mr_tree_set_string(listener, "type", is_route ? "route" : "loadbalancer");
        note(e, "it has the type %s, so that its clients reach it. That may make it PUBLIC%s",
             text_at(listener, "type"),
             mr_tree_get(listener, "authentication") ? "" : ", and it has NO AUTHENTICATION");
        drop(e, listener, "configuration", "useServiceDnsDomain");
        MR_TREE_EACH_IN (name, is_route ? bootstrap : NULL, "alternativeNames")
                if (mr_tree_string(name) && !mr_strings_has(&e->hosts, mr_tree_string(name))) {
                        mr_strings_add(e->r->arena, &e->hosts,
                                       mr_arena_strdup(e->r->arena, mr_tree_string(name)));
                        mr_tree_set_string(bootstrap, "host", mr_tree_string(name));
                        mr_tree_remove_at(mr_tree_get(bootstrap, "alternativeNames"), name_at);
                        if (tree_count(bootstrap, "alternativeNames") == 0)
                                mr_tree_remove(bootstrap, "alternativeNames");
                        return;
                }
}

static void convert_listener(Export *e, MrTree *listener) {
        const char *type = text_at(listener, "type"), *title = e->title;

        e->title = mr_arena_strf(e->r->arena, "listener %s", text_at(listener, "name"));
        drop(e, listener, "configuration", "brokers|advertised(Host|Port)Template");
        drop(e, listener, "configuration.bootstrap", "loadBalancerIP|externalIPs");
        if (mr_streq(e->network, "hosts") && mr_matches(type, "route|tlsroute|ingress"))
                unroute(e, listener);
        else if (mr_matches(e->network, "route|loadbalancer") &&
                 mr_matches(type, "internal|cluster-ip"))
                expose(e, listener);
        if (*text_at(listener, "configuration.hostTemplate"))
                note(e, "the names of its hostTemplate must lead to the target");
        e->title = title;
}

/* --- resources */

static void convert_nodes(Export *e, const MrTree *spec) {
        const char *storage = e->changes_platform ? "class|selector|overrides|volumeAttributesClass"
                                                  : "overrides";

        drop(e, spec, "storage", storage);
        for (size_t i = 0; i < mr_tree_size(mr_tree_find(spec, "storage.volumes", false)); i++)
                drop(e, spec, mr_arena_strf(e->r->arena, "storage.volumes[%zu]", i), storage);
        if (e->changes_platform)
                drop(e, spec, "template.pod", "affinity|tolerations|imagePullSecrets");
        mr_find_references(spec, e->references);
}

static void note_authority(Export *e, const MrTree *spec, const char *role) {
        if (!mr_tree_get_bool(mr_tree_get(spec, mr_arena_strf(e->r->arena, "%sCa", role)),
                              "generateCertificateAuthority", true))
                note(e, "create the Secrets %s-%s-ca and %s-%s-ca-cert of your CA at the target",
                     e->r->cluster, role, e->r->cluster, role);
}

static void add_kafka(Export *e, const MrTree *source) {
        _cleanup_(mr_tree_freep) MrTree *kafka = copy_of(e, source);
        MrTree *spec = mr_tree_need_map(kafka, "spec"), *server = mr_tree_need_map(spec, "kafka");

        patch_annotate(kafka, JOIN_ANNOTATION, "true");
        if (!mr_streq(e->network, "hosts"))
                patch_annotate(kafka, ADDRESSES_ANNOTATION, e->network);
        /* A new cluster would get the default release. */
        if (!mr_tree_get(server, "version"))
                tree_carry(server, "version", mr_tree_get(source, "status"), "kafkaVersion");
        /* A cluster that joins keeps Kafka's defaults, unless its spec has others. */
        const MrTree *chosen = mr_tree_get(mr_tree_get(source, "status"), KAFKA_CHOSEN_KEY);
        for (size_t i = 0; i < mr_tree_size(chosen); i++)
                tree_carry(mr_tree_need_map(server, "config"), mr_tree_key(chosen, i), chosen,
                           mr_tree_key(chosen, i));
        if (mr_tree_size(mr_tree_find(spec, "inherited.config", false)) > 0)
                note(e, "the options in spec.inherited.config do not move; put those that you need "
                        "into spec.kafka.config on both sides");
        drop(e, kafka, "spec", "inherited|zookeeper");
        MR_TREE_EACH_IN (listener, server, "listeners")
                convert_listener(e, listener);
        convert_nodes(e, server);
        note_authority(e, spec, "cluster");
        note_authority(e, spec, "clients");
        add(e, kafka);
}

static void add_pool(Export *e, const MrTree *source) {
        _cleanup_(mr_tree_freep) MrTree *pool = copy_of(e, source);
        const int64_t first = (e->last_id / ID_STEP + 1) * ID_STEP,
                      n = mr_tree_find_int(pool, "spec.replicas", 0);

        /* The range has room for more replicas. */
        e->last_id = first + (n / ID_STEP + 1) * ID_STEP - 1;
        patch_annotate(pool, "strimzi.io/next-node-ids",
                       mr_arena_strf(e->r->arena, "[%" PRId64 "-%" PRId64 "]", first, e->last_id));
        convert_nodes(e, mr_tree_get(pool, "spec"));
        add(e, pool);
}

static void add_tenant(Export *e, const MrTree *source) {
        _cleanup_(mr_tree_freep) MrTree *tenant = copy_of(e, source);

        if (!daemon_is_home_of(&e->r->source, source))
                return note(e, "it is left out, because it is in the namespace %s",
                            text_at(source, "metadata.namespace"));
        if (mr_streq(text_at(source, "kind"), "KafkaAccess"))
                MR_TREE_EACH_IN (reference, tenant, "spec")
                        if (mr_streq(text_at(reference, "namespace"), e->r->source.ns))
                                mr_tree_remove(reference, "namespace");
        if (mr_tree_get_bool(mr_tree_get(source, "password"), "isOwn", false))
                mr_tree_need_map(mr_tree_need_map(e->references, "Secret"),
                                 text_at(source, "password.secret"));
        add(e, tenant);
}

static int add_references(Export *e, MrError *err) {
        const MrTree *maps = mr_tree_get(e->references, "ConfigMap"),
                     *secrets = mr_tree_get(e->references, "Secret");
        Relocate *r = e->r;
        const char *name;

        for (size_t i = 0; (name = mr_tree_key(maps, i)); i++) {
                _cleanup_(mr_tree_freep) MrTree *answer = NULL;
                int result =
                        daemon_call(r, &r->source,
                                    mr_arena_strf(r->arena, "/api/v1/namespaces/%s/configmaps/%s",
                                                  r->source.ns, name),
                                    NULL, &answer, err);
                if (result < 0)
                        return result;
                _cleanup_(mr_tree_freep) MrTree *map = copy_of(e, mr_tree_get(answer, "body"));
                e->title = mr_arena_strf(r->arena, "ConfigMap %s", name);
                if (mr_tree_get(answer, "body"))
                        add(e, map);
                else
                        note(e, "copy it to the target first");
        }
        for (size_t i = 0; (name = mr_tree_key(secrets, i)); i++) {
                e->title = mr_arena_strf(r->arena, "Secret %s", name);
                note(e, "copy it to the target first");
        }
        return 0;
}

static void reserve_ids(Export *e, const MrTree *ids) {
        MR_TREE_EACH (id, ids)
                if (mr_tree_int(id, -1) > e->last_id && mr_tree_int(id, -1) <= INT32_MAX)
                        e->last_id = mr_tree_int(id, -1);
}

static void add_resources(Export *e) {
        const Daemon *source = &e->r->source;

        MR_TREE_EACH (item, source->resources)
                if (mr_streq(text_at(item, "kind"), "KafkaNodePool"))
                        add_pool(e, item);
        add_kafka(e, mr_tree_get(source->state, "kafka"));
        MR_TREE_EACH (item, source->resources)
                if (mr_matches(text_at(item, "kind"), "KafkaAccess|KafkaTopic|KafkaUser") ||
                    mr_streq(text_at(item,
                                     "metadata.annotations[\"strimzi.io/rebalance-template\"]"),
                             "true"))
                        add_tenant(e, item);
}

int relocate_export(Relocate *r, MrError *err) {
        _cleanup_(export_done)
                Export e = {r, r->ctl->options.network, .references = mr_tree_new_map()};

        int result = daemon_need_kafka(r, &r->source, false, err);
        if (result >= 0)
                result = daemon_list(r, &r->source, err);
        if (result < 0)
                return result;
        e.changes_platform = daemon_has_pods(&r->source) == mr_streq(e.network, "hosts");
        e.last_id = -1;
        reserve_ids(&e, mr_tree_find(r->source.state, "kafka.status.registeredNodeIds", false));
        MR_TREE_EACH (pool, r->source.resources)
                reserve_ids(&e, mr_tree_find(pool, "status.nodeIds", false));
        if (e.last_id < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "no KafkaNodePool of %s has a node; only a running KRaft cluster "
                               "can move, so see 'millctl describe' or 'millctl migrate'",
                               r->cluster);
        add_resources(&e);
        result = add_references(&e, err);
        if (result < 0)
                return result;
        if (e.notes.size > 0) {
                fprintf(r->ctl->out, "# Review this before you apply it:\n%s", e.notes.data);
                fputs("Read the notes at the top of the output before you apply it.\n",
                      r->ctl->errors);
        }
        ctl_print(r->ctl, &e.text);
        return 0;
}
