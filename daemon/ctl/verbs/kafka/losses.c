/* Says what a change of topics loses. The plugin judges it as the spec of a KafkaTopic, so the
 * lines are those of `millctl apply`. That needs no daemon. */

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/verbs/kafka/kafka.h"
#include "internal/tenants.h"
#include "kafka/configs.h"
#include "model/facts.h"
#include "reconcile/report/removals.h"
#include "reconcile/report/worst.h"

/* The effect of a change also depends on these options. */
#define CONTEXT "cleanup[.]policy|min[.]insync[.]replicas"

/* Its spec tells the default that an unset option returns to. NULL: it is unknown. */
static Document *read_cluster(const Admin *admin) {
        Document *cluster = NULL;
        MrTree *tree = NULL;
        const MrKind *kind;

        if (!admin->described || ctl_kind(admin->ctl, "kafkas", &kind, NULL) < 0)
                return NULL;
        _cleanup_free_ char *target = api_target(kind, api_namespace(admin->ctl),
                                                 mr_tree_get_string(admin->described, "name"));
        if (api_get(admin->ctl, target, &tree, NULL) < 0 ||
            document_read(admin->ctl->registry, tree, NULL, &cluster, NULL) < 0)
                return NULL;
        return cluster;
}

/* The brokers know their present defaults better than any spec. NULL: they do not tell. */
static MrTree *read_options(Admin *admin) {
        MrTree *body = mr_tree_new_map(), *response = NULL;

        MR_TREE_EACH (word, admin->words)
                configs_add_resource(body, CONFIGS_OF_TOPIC, mr_tree_string(word));
        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, KAFKA_ANY, body},
                           &response, NULL);
        return r < 0 ? mr_tree_free(response) : response;
}

static void add_defaults(MrTree *change, const MrTree *options) {
        const MrTree *result = mr_tree_element(mr_tree_get(options, "results"), "resource_name",
                                               mr_tree_get_string(change, "name"));
        MrTree *found = mr_tree_need_map(mr_tree_need_map(change, "found"), "config"),
               *wanted = mr_tree_need_map(mr_tree_need_map(change, "wanted"), "config");

        MR_TREE_EACH_IN (entry, result, "configs") {
                const char *key = mr_tree_get_string(entry, "name"),
                           *value = mr_tree_get_string(entry, "value");
                if (!key || mr_tree_get(found, key))
                        continue;
                if (!mr_tree_get(wanted, key) && mr_matches(key, CONTEXT))
                        mr_tree_set_string(wanted, key, value);
                if (mr_tree_get(wanted, key))
                        mr_tree_set_string(found, key, value);
        }
}

static MrTree *resource_of(const MrTree *change, const Document *cluster) {
        static const char *const fields[] = {"partitions", "replicas", "config"};
        MrTree *tree = mr_tree_new_map(), *metadata = mr_tree_need_map(tree, "metadata"),
               *spec = mr_tree_need_map(tree, "spec");

        mr_tree_set_string(tree, "apiVersion", "kafka.strimzi.io/v1");
        mr_tree_set_string(tree, "kind", "KafkaTopic");
        mr_tree_set_string(metadata, "name", "altered");
        if (cluster) {
                mr_tree_set_string(metadata, "namespace", cluster->resource.ns);
                mr_tree_set_string(mr_tree_need_map(metadata, "labels"), "strimzi.io/cluster",
                                   cluster->resource.name);
        }
        tree_carry(spec, "topicName", change, "name");
        for (size_t i = 0; i < MR_ELEMENTS(fields); i++)
                tree_carry(spec, fields[i], mr_tree_get(change, "wanted"), fields[i]);
        return tree;
}

static MrFacts *facts_of(const MrTree *change, const Document *cluster) {
        _cleanup_free_ char *key = mr_strf("Topic/%s", mr_tree_get_string(change, "name"));
        MrFacts *facts = facts_new(now_realtime_sec(), "");
        MrTree *view = mr_tree_new_map();

        tree_carry(mr_tree_need_map(mr_tree_need_map(view, "entities"), key), "found", change,
                   "found");
        mr_tree_set_bool(view, "read_only", true);
        mr_tree_set_bool(view, MR_AT_ONCE, true);
        if (cluster) {
                facts_add_resource(facts, &cluster->resource);
                tree_carry(view, MR_DEFAULTS, mr_tree_find(cluster->tree, "status.inForce", false),
                           MR_DEFAULTS);
        } else {
                mr_tree_need_map(view, "standalone");
        }
        facts_take_system(facts, view);
        return facts;
}

static void print(const Ctl *ctl, const char *topic, const MrParts *parts) {
        _cleanup_(mr_tree_freep) MrTree *report = mr_tree_new_map();

        worst_add_losses(parts, report);
        MR_TREE_EACH_IN (loss, report, "losses")
                fprintf(ctl->errors, "warning: %s\n", mr_tree_get_string(loss, "message"));
        /* Outside a dry run, Kafka itself refuses these. */
        for (size_t i = 0; ctl->options.dry_run && i < mr_parts_warnings(parts); i++) {
                const char *reason, *message;
                mr_parts_warning_at(parts, i, &reason, &message);
                if (mr_matches(reason, "(Ignored|Invalid|Risky)Option"))
                        fprintf(ctl->errors, "warning: %s: %s\n", topic, message);
        }
}

static int judge(Ctl *ctl, const MrTree *change, const Document *cluster, MrError *err) {
        _cleanup_(facts_freep) MrFacts *facts = facts_of(change, cluster);
        _cleanup_(mr_parts_freep) MrParts *parts = mr_parts_new();
        _cleanup_(mr_tree_freep) MrTree *status = mr_tree_new_map();
        _cleanup_(document_freep) Document *document = NULL;
        const Registry *registry;

        int r = ctl_registry(ctl, &registry, err);
        if (r >= 0)
                r = document_read(registry, resource_of(change, cluster), NULL, &document, err);
        if (r < 0)
                return r;
        const MrResource *topic = &document->resource;
        r = registry_operand_of(registry, topic->kind)
                    ->desire(topic, topic->spec, facts, &(MrDesired){parts, status}, err);
        if (r >= 0)
                print(ctl, mr_tree_get_string(change, "name"), parts);
        return r;
}

static void warn_of_alterations(Admin *admin, const MrTree *changes) {
        _cleanup_(document_freep) Document *cluster = read_cluster(admin);
        _cleanup_(mr_tree_freep) MrTree *options = read_options(admin);

        MR_TREE_EACH (change, changes) {
                _cleanup_(mr_tree_freep) MrTree *whole = mr_tree_copy(change);
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                add_defaults(whole, options);
                if (judge(admin->ctl, whole, cluster, &err) < 0)
                        fprintf(admin->ctl->errors,
                                "warning: %s could not be previewed, so a loss may not be named: "
                                "%s\n",
                                mr_tree_get_string(change, "name"), err.message);
        }
}

void admin_warn_of_losses(Admin *admin, const MrTree *changes) {
        if (admin->command->run == admin_topics_alter)
                warn_of_alterations(admin, changes);
        else if (admin->command->run == admin_topics_delete)
                MR_TREE_EACH (change, changes)
                        fprintf(admin->ctl->errors, "warning: topic " LOSS_OF_DATA "\n",
                                mr_tree_get_string(change, "name"));
        (void) fflush(admin->ctl->errors);
}
