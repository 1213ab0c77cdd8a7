/* Strimzi's forms before v1beta2. Errors about them show the current form with the document's
 * values. A moved field is a warning in an accepted resource. In a refused one it is an error,
 * because the document needs editing anyway. */

#include <string.h>

#include "alloc.h"
#include "kafka.h"
#include "str.h"

/* --- listeners, which were a map of three */

static const MrTree *field(const MrTree *map, const char *name) {
        const MrTree *value = mr_tree_get(map, name);

        return mr_tree_type(value) == MR_TREE_NULL ? NULL : value;
}

static void take(MrTree *to, const char *as, const MrTree *from, const char *name) {
        const MrTree *value = field(from, name);

        if (value)
                mr_tree_set(to, as, mr_tree_copy(value));
}

/* Advertised addresses were under "overrides", with different names for bootstrap. */
static MrTree *configuration_of(const MrTree *listener) {
        const MrTree *own = field(listener, "configuration"),
                     *overrides = field(listener, "overrides"),
                     *bootstrap = field(overrides, "bootstrap");
        MrTree *configuration =
                mr_tree_type(own) == MR_TREE_MAP ? mr_tree_copy(own) : mr_tree_new_map();

        if (mr_tree_type(bootstrap) == MR_TREE_MAP) {
                MrTree *contact = mr_tree_need_map(configuration, "bootstrap");
                const MrTree *address = field(bootstrap, "address");
                if (address)
                        mr_tree_append(mr_tree_need_list(contact, "alternativeNames"),
                                       mr_tree_copy(address));
                take(contact, "annotations", bootstrap, "dnsAnnotations");
                take(contact, "host", bootstrap, "host");
                take(contact, "nodePort", bootstrap, "nodePort");
                take(contact, "loadBalancerIP", bootstrap, "loadBalancerIP");
        }
        take(configuration, "brokers", overrides, "brokers");
        return configuration;
}

static void put_listener(const MrTree *old, const char *name, const char *type, int port, bool tls,
                         MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *configuration = configuration_of(old);

        mr_buf_printf(out, "\n  - {name: %s, port: %d, type: %s, tls: %s", name, port, type,
                      tls ? "true" : "false");
        static const char *const same[] = {"authentication", "networkPolicyPeers"};
        for (size_t i = 0; i < MR_ELEMENTS(same); i++)
                if (field(old, same[i])) {
                        mr_buf_printf(out, ", %s: ", same[i]);
                        mr_tree_flow(field(old, same[i]), out);
                }
        if (mr_tree_size(configuration) > 0) {
                mr_buf_puts(out, ", configuration: ");
                mr_tree_flow(configuration, out);
        }
        mr_buf_putc(out, '}');
}

static char *listeners_text(const MrTree *listeners) {
        const MrTree *external = mr_tree_get(listeners, "external");
        MrBuf text = {};

        mr_buf_puts(&text, "is a list since v1beta2; write:");
        if (mr_tree_get(listeners, "plain"))
                put_listener(mr_tree_get(listeners, "plain"), "plain", "internal", 9092, false,
                             &text);
        if (mr_tree_get(listeners, "tls"))
                put_listener(mr_tree_get(listeners, "tls"), "tls", "internal", 9093, true, &text);
        if (external) {
                _cleanup_buf_ MrBuf type = {};
                mr_tree_flow(mr_tree_get(external, "type"), &type);
                put_listener(external, "external", mr_buf_text(&type), 9094,
                             mr_tree_get_bool(external, "tls", true), &text);
        }
        return mr_buf_take(&text);
}

static bool has_old_listeners(const MrTree *listeners) {
        return mr_tree_type(listeners) == MR_TREE_MAP &&
               (mr_tree_get(listeners, "plain") || mr_tree_get(listeners, "tls") ||
                mr_tree_get(listeners, "external"));
}

/* --- what has moved */

static char *moved_text(const char *to, const char *name, const MrTree *value) {
        MrBuf text = {};

        mr_buf_printf(&text, "has moved; write it under %s: %s: ", to, name);
        mr_tree_flow(value, &text);
        return mr_buf_take(&text);
}

static char *metrics_text(const MrTree *document, const char *section) {
        const char *name = mr_tree_get_string(mr_tree_get(document, "metadata"), "name");

        return mr_strf("is in a ConfigMap since v1beta2; put these values into one, and write "
                       "metricsConfig: {type: jmxPrometheusExporter, valueFrom: {configMapKeyRef: "
                       "{name: %s-metrics, key: %s.yaml}}}",
                       name && mr_is_object_name(name) ? name : "NAME", section);
}

static char *moved_in_section(const MrTree *document, const char *section, const char *name,
                              const MrTree *value) {
        if (mr_streq(name, "affinity") || mr_streq(name, "tolerations")) {
                _cleanup_free_ char *pod = mr_strf("spec.%s.template.pod", section);
                return moved_text(pod, name, value);
        }
        if (mr_streq(name, "metrics"))
                return metrics_text(document, section);
        if (mr_streq(name, "tlsSidecar"))
                return mr_strdup("has no effect since Kafka speaks TLS to ZooKeeper itself; remove "
                                 "it");
        if (!mr_streq(name, "logging.name"))
                return NULL;
        _cleanup_buf_ MrBuf config_map = {};
        mr_tree_flow(value, &config_map);
        return mr_strf("has moved; write it as valueFrom: {configMapKeyRef: {name: %s, key: "
                       "log4j.properties}}",
                       mr_buf_text(&config_map));
}

/* Advice for a removed field, by its full path. NULL if the field never existed. */
static char *field_text(const MrTree *document, const char *path) {
        static const char *const sections[] = {"kafka", "zookeeper", "entityOperator",
                                               "cruiseControl"};
        const MrTree *value = mr_tree_find(document, path, false);

        if (mr_streq(path, "spec.topicOperator"))
                return moved_text("spec.entityOperator", "topicOperator", value);
        for (size_t i = 0; i < MR_ELEMENTS(sections); i++) {
                _cleanup_free_ char *prefix = mr_strf("spec.%s.", sections[i]);
                if (mr_starts_with(path, prefix))
                        return moved_in_section(document, sections[i], path + strlen(prefix),
                                                value);
        }
        return NULL;
}

static void explain_error(const MrTree *document, MrError *err) {
        const MrTree *value = err->path ? mr_tree_find(document, err->path, false) : NULL;
        char *text = NULL;

        if (mr_streq(err->path, "spec.kafka.listeners") && has_old_listeners(value))
                text = listeners_text(value);
        if (!text)
                return;
        free(err->message);
        err->message = text;
}

static void add_error(const MrTree *warning, MrError *err) {
        MrError one = MR_ERROR_INIT;

        int r = mr_fail(&one, MR_INVALID, mr_tree_get_string(warning, "path"), "%s",
                        mr_tree_get_string(warning, "message"));
        mr_error_at(&one, r, NULL, (unsigned) mr_tree_get_int(warning, "line", 0),
                    (unsigned) mr_tree_get_int(warning, "column", 0));
        mr_error_add(err, &one);
}

void old_forms_explain(const MrTree *document, MrTree *warnings, MrError *err) {
        bool is_refused = err && err->message;

        for (MrError *one = err; one; one = one->next)
                explain_error(document, one);
        MR_TREE_EACH (warning, warnings) {
                const char *path = mr_tree_get_string(warning, "path");
                if (!path || !mr_streq(mr_tree_get_string(warning, "reason"), "UnknownField"))
                        continue;
                _cleanup_free_ char *text = field_text(document, path);
                if (!text)
                        continue;
                mr_tree_set_string(warning, "message", text);
                if (is_refused)
                        add_error(warning, err);
        }
}
