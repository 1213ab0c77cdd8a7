/* Rows of spec.inherited, and the checks that need nothing else. */

#include "inherited.h"

#include <inttypes.h>

#include "listener-lists.h"
#include "str.h"

const InheritedNode *inherited_entry(const Inherited *inherited, int64_t id) {
        INHERITED_EACH (entry, inherited)
                if (entry->id == id)
                        return entry;
        return NULL;
}

const char *inherited_path(const InheritedNode *entry, int64_t id) {
        if (!entry || id < 0 || id > (int64_t) entry->log_dirs.n)
                return NULL;
        if (id < (int64_t) entry->log_dirs.n)
                return entry->log_dirs.items[id];
        return entry->metadata_dir && !mr_strings_has(&entry->log_dirs, entry->metadata_dir)
                       ? entry->metadata_dir
                       : NULL;
}

#define PATH "(/[^/,[:cntrl:]]+)+"
#define OPTIONS(type, whose, key)                                                                  \
        MR_MAP("config", type, options.config,                                                     \
               .doc = "Options of " whose ". Those that spec.kafka.config leaves out are "         \
                      "allowed. A change causes a restart."),                                      \
                MR_STRINGS("secretConfig", type, options.secret_config,                            \
                           .doc = "Further options, whose values are in the Secret "               \
                                  "NAME-inherited under "                                          \
                                  "the key " key ", escaped as in a properties file."),            \
                MR_STRINGS("files", type, options.files,                                           \
                           .doc = "Paths on the host that the options name, such as key stores.")

static const MrField node_fields[] = {
        MR_INT("id", InheritedNode, id, .flags = MR_REQUIRED, .min = 0, .max = INT32_MAX,
               .doc = "Id of the node. A node pool must have it."),
        MR_STRING("host", InheritedNode, host, .doc = "Name of its Host, if there are several."),
        MR_STRING("service", InheritedNode, service,
                  .doc = "The service that ran it. An entry without service and address only "
                         "gives options to a node that is added later."),
        MR_STRING("address", InheritedNode, address,
                  .doc = "Where a node runs that is on none of millrace's hosts. It is probed and "
                         "counted, and never changed."),
        MR_STRINGS("logDirs", InheritedNode, log_dirs,
                   .doc = "Its log.dirs. They stand for the volumes 0, 1 and so on of its pool."),
        MR_STRING("metadataLogDir", InheritedNode, metadata_dir, .pattern = "^" PATH "$",
                  .form = "an absolute path",
                  .doc = "Its metadata.log.dir. Unless it is among logDirs, it stands for the next "
                         "volume."),
        OPTIONS(InheritedNode, "this node, which win over spec.kafka.config", "ID.OPTION"),
        {},
};

static int check_all(const MrStrings *texts, const char *field, const char *pattern,
                     const char *form, MrError *err) {
        for (size_t i = 0; i < texts->n; i++)
                if (!mr_matches(texts->items[i], pattern))
                        return mr_fail(err, MR_INVALID, field, "\"%.200s\" is not valid; write %s",
                                       texts->items[i], form);
        return 0;
}

static int check_options(const InheritedOptions *options, MrError *err) {
        static const char *const lists[] = {OPTION_BOUND, OPTION_ADVERTISED};
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();

        for (size_t i = 0; i < options->config.n; i++)
                if (mr_matches(
                            options->config.items[i].key,
                            "(node|broker)\\.id|process\\.roles|log\\.dirs?|metadata\\.log\\.dir"))
                        return mr_fail(err, MR_INVALID, "config",
                                       "%s follows from the node's entry and pool; remove it",
                                       options->config.items[i].key);
        for (size_t i = 0; i < MR_ELEMENTS(lists); i++) {
                MrStrings items = inherited_split(arena, mr_pairs_get(&options->config, lists[i]));
                for (size_t k = 0; k < items.n; k++)
                        if (!inherited_parse(arena, items.items[k]).name)
                                return mr_fail(err, MR_INVALID, "config",
                                               "%s has \"%.200s\"; write NAME://HOST:PORT",
                                               lists[i], items.items[k]);
        }
        int r = check_all(&options->secret_config, "secretConfig", "[-._A-Za-z0-9]+",
                          "the name of an option", err);
        return r < 0 ? r : check_all(&options->files, "files", "/.+", "an absolute path", err);
}

static int node_rule(const void *object, MrError *err) {
        const InheritedNode *node = object;

        if (node->service && node->address)
                return mr_fail(
                        err, MR_INVALID, "address",
                        "a node with a service has the address of its host; remove one of them");
        if (node->service && node->log_dirs.n == 0)
                return mr_fail(err, MR_INVALID, "logDirs",
                               "the node's data would be left behind; list its log.dirs");
        if (!node->service && (node->log_dirs.n > 0 || node->metadata_dir || node->host))
                return mr_fail(err, MR_INVALID, "service",
                               "only an adopted node has a host and directories here; name the "
                               "unit that ran it");
        int r = check_all(&node->log_dirs, "logDirs", PATH,
                          "an absolute path without a slash at its end", err);
        return r < 0 ? r : check_options(&node->options, err);
}

const MrField inherited_fields[] = {
        MR_STRING("clusterId", Inherited, cluster_id, .flags = MR_REQUIRED,
                  .pattern = "^[-_A-Za-z0-9]{1,22}$", .form = "the cluster.id of meta.properties",
                  .doc = "Id of the cluster."),
        MR_STRING("version", Inherited, version, .flags = MR_REQUIRED,
                  .doc = "Release of the former jars. The nodes keep these jars while "
                         "spec.kafka.version is the same."),
        MR_STRING("quorum", Inherited, quorum, .flags = MR_REQUIRED,
                  .pattern = "^(zookeeper|static|dynamic)$", .form = "zookeeper, static or dynamic",
                  .doc = "What kept the metadata at the adoption: zookeeper, or a static or "
                         "dynamic quorum of controllers."),
        MR_STRING("internalTraffic", Inherited, traffic, .fallback = "inherited",
                  .pattern = "^(inherited|mtls)$", .form = "inherited or mtls",
                  .doc = "With mtls, three rolls move the traffic between nodes to millrace's own "
                         "listeners, once the adoption has finished. The third cannot be undone."),
        MR_MAP("listeners", Inherited, listeners,
               .doc = "For a name in spec.kafka.listeners, the name that Kafka has for it. Such a "
                      "listener gets its addresses and security from the inherited options."),
        OPTIONS(Inherited, "all nodes, over which spec.kafka.config wins", "OPTION"),
        MR_LIST("nodes", Inherited, nodes, InheritedNode, node_fields, .flags = MR_REQUIRED,
                .min = 1, .max = 1000, .rule = node_rule,
                .doc = "The adopted brokers and controllers."),
        MR_OBJECT("zookeeper", Inherited, zookeeper, InheritedEnsemble, inherited_ensemble_fields,
                  .rule = inherited_ensemble_rule, .doc = "The ensemble that the brokers use."),
        {},
};

int inherited_rule(const void *object, MrError *err) {
        const Inherited *inherited = object;

        INHERITED_EACH (entry, inherited)
                if (inherited_entry(inherited, entry->id) != entry)
                        return mr_fail(err, MR_INVALID, "nodes",
                                       "two entries have the id %" PRId64 "; remove one",
                                       entry->id);
        for (size_t i = 0; i < inherited->listeners.n; i++)
                if (!mr_matches(inherited->listeners.items[i].value, "[-_.A-Z0-9]+"))
                        return mr_fail(err, MR_INVALID, "listeners",
                                       "\"%.200s\" is not valid; write Kafka's name of the "
                                       "listener in upper case",
                                       inherited->listeners.items[i].value);
        return check_options(&inherited->options, err);
}
