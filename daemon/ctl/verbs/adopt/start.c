/* millctl adopt start. It writes nothing until all checks have passed. */

#include "adopt.h"
#include "sdk/adoption.h"

#define CLUSTER_ID "spec.inherited.clusterId"
#define NODES "spec.inherited.nodes"

static int find_kafka(Ctl *ctl, Documents *documents, const Document **ret, MrError *err) {
        const Registry *registry;
        size_t n = 0;

        int r = ctl_documents(ctl, &registry, documents, err);
        for (size_t i = 0; r >= 0 && i < documents->n; i++) {
                r = document_admit(registry, documents->items[i], err);
                if (mr_streq(documents->items[i]->resource.kind->name, "Kafka")) {
                        *ret = documents->items[i];
                        n++;
                }
        }
        if (r >= 0 && (n != 1 || !adopt_text((*ret)->tree, CLUSTER_ID)))
                return mr_fail(err, MR_INVALID, NULL,
                               "the files must have one Kafka, with spec.inherited; 'millctl adopt "
                               "inspect' writes it");
        return r;
}

static int check_names(Ctl *ctl, const Documents *documents, const MrTree *kafka, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *pools = mr_tree_new_map(), *all = NULL;
        const char *name = adopt_text(kafka, "metadata.name"), *id = adopt_text(kafka, CLUSTER_ID);

        int r = adopt_other_pools(ctl, name, pools, err);
        if (r >= 0)
                r = adopt_get(ctl, "Kafka", NULL, &all, err);
        MR_TREE_EACH_IN (other, all, "items") {
                bool has_name = mr_streq(adopt_text(other, "metadata.name"), name),
                     has_id = mr_streq(adopt_text(other, CLUSTER_ID), id);
                if (has_name && !has_id)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "another cluster is named %s; run 'millctl adopt inspect "
                                       "--name NAME'",
                                       name);
                if (id && has_id && !has_name)
                        return mr_fail(
                                err, MR_INVALID, NULL,
                                "the Kafka %s describes this cluster already; go on with that one",
                                adopt_text(other, "metadata.name"));
        }
        for (size_t i = 0; i < documents->n; i++) {
                const MrResource *pool = &documents->items[i]->resource;
                if (mr_streq(pool->kind->name, "KafkaNodePool") && mr_tree_get(pools, pool->name))
                        return mr_fail(
                                err, MR_INVALID, NULL,
                                "another cluster has a pool named %s; rename yours in the file",
                                pool->name);
        }
        return r;
}

static bool has_node(const MrTree *kafka, const MrTree *node) {
        MR_TREE_EACH (other, mr_tree_find(kafka, NODES, false))
                if (mr_tree_equal(mr_tree_get(node, "id"), mr_tree_get(other, "id")))
                        return mr_tree_get(other, "address") ||
                               (mr_tree_equal(mr_tree_get(node, "service"),
                                              mr_tree_get(other, "service")) &&
                                mr_tree_equal(mr_tree_get(node, "logDirs"),
                                              mr_tree_get(other, "logDirs")));
        return false;
}

static int check_nodes(const MrTree *kafka, const MrTree *documents, MrError *err) {
        MR_TREE_EACH (document, documents)
                MR_TREE_EACH (node, mr_tree_find(document, NODES, false))
                        if (!has_node(kafka, node))
                                return mr_fail(err, MR_INVALID, NODES,
                                               "node %" PRId64
                                               " is missing, or runs with another service or other "
                                               "logDirs; run 'millctl adopt inspect' again",
                                               mr_tree_get_int(node, "id", -1));
        return 0;
}

static void add_differing(MrTree *names, const MrTree *options, const MrTree *others) {
        MR_TREE_EACH (value, options)
                if (!mr_tree_equal(value, mr_tree_get(others, mr_tree_key(options, value_at))))
                        mr_tree_set_bool(names, mr_tree_key(options, value_at), true);
}

/* YAML has numbers where Kafka has only text. */
static void add_options(MrTree *options, const MrTree *config) {
        MR_TREE_EACH (value, config) {
                _cleanup_buf_ MrBuf text = {};
                if (mr_tree_text(value, &text))
                        mr_tree_set_string(options, mr_tree_key(config, value_at),
                                           mr_buf_text(&text));
        }
}

static MrTree *options_of(const MrTree *kafka, const MrTree *id) {
        MrTree *options = mr_tree_new_map();

        add_options(options, mr_tree_find(kafka, "spec.inherited.config", false));
        add_options(options, mr_tree_find(kafka, "spec.kafka.config", false));
        MR_TREE_EACH (node, mr_tree_find(kafka, NODES, false))
                if (mr_tree_equal(mr_tree_get(node, "id"), id))
                        add_options(options, mr_tree_get(node, "config"));
        return options;
}

/* An old retention would delete messages, and no undo brings those back. */
static int check_options(const MrTree *kafka, const MrTree *documents, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};

        MR_TREE_EACH (document, documents)
                MR_TREE_EACH (node, mr_tree_find(document, NODES, false)) {
                        const MrTree *id = mr_tree_get(node, "id");
                        _cleanup_(mr_tree_freep) MrTree *found = options_of(document, id),
                                                        *wanted = options_of(kafka, id);
                        add_differing(names, found, wanted);
                        add_differing(names, wanted, found);
                }
        for (size_t i = 0; i < mr_tree_size(names); i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? ", " : "", mr_tree_key(names, i));
        return text.size == 0 ? 0
                              : mr_fail(err, MR_INVALID, NULL,
                                        "the spec and the running nodes differ in %s; run 'millctl "
                                        "adopt inspect' again, or add --yes to start the nodes "
                                        "with the spec's options",
                                        mr_buf_text(&text));
}

/* The file may be old, and it has no passwords. */
static int inspect_again(Ctl *ctl, const MrTree *kafka, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = mr_tree_new_map(), *unseen = mr_tree_new_map();
        _cleanup_(inspection_done) Inspection inspection = {};
        TranslateArgs args = {adopt_text(kafka, "metadata.name"),
                              .cluster_id = adopt_text(kafka, CLUSTER_ID), .unseen = unseen};
        Translation *found = &inspection.translation;

        MR_TREE_EACH (node, mr_tree_find(kafka, NODES, false))
                if (mr_tree_get(node, "address"))
                        mr_tree_set_bool(unseen, NUMBER_KEY(mr_tree_get_int(node, "id", -1)), true);
                else if (mr_tree_get_string(node, "host"))
                        mr_tree_set_bool(hosts, mr_tree_get_string(node, "host"), true);
        int r = inspection_run(ctl, hosts, args, &inspection, err);
        /* The user has seen those. */
        found->nodes = mr_tree_free(found->nodes);
        found->notes = mr_tree_free(found->notes);
        if (r >= 0)
                r = inspection_report(ctl, &inspection, err);
        if (r >= 0)
                r = check_nodes(kafka, found->documents, err);
        if (r >= 0 && !ctl->options.yes)
                r = check_options(kafka, found->documents, err);
        if (r >= 0 && !ctl->options.dry_run)
                r = adopt_give_consents(ctl, kafka, &inspection, err);
        if (r >= 0)
                r = adopt_secret_write(ctl, args.name, "inherited", found->secrets, err);
        return r < 0 ? r : adopt_secret_write(ctl, args.name, "login", inspection.login, err);
}

static int start(Ctl *ctl, const char *name, const Documents *documents, const MrTree *kafka,
                 MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *stored = NULL;

        int r = adopt_get(ctl, "Kafka", name, &stored, err);
        if (r < 0)
                return r;
        kafka = kafka ?: stored;
        if (!kafka)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no Kafka %s; run 'millctl adopt inspect > FILE', then "
                               "'millctl adopt start -f FILE'",
                               name);
        MrAdoptionPhase phase =
                mr_adoption_phase_of(mr_tree_find(stored, "status.procedure", false));
        r = check_names(ctl, documents, kafka, err);
        if (r >= 0 && (adopt_is_ordinary(stored) || phase == MR_ADOPTION_FINISHING))
                return mr_fail(err, MR_INVALID, NULL,
                               "millrace runs %s already; change it with 'millctl apply'", name);
        if (r >= 0 && phase == MR_ADOPTION_NONE && adopt_text(kafka, CLUSTER_ID))
                r = inspect_again(ctl, kafka, err);
        if (r >= 0 && !ctl->options.dry_run && apply_documents(ctl, documents) != CTL_OK)
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "the adoption was not started; correct the files, and run this again");
        return r < 0 ? r : adopt_request(ctl, name, err);
}

int adopt_start(Ctl *ctl, const char *name, MrError *err) {
        _cleanup_documents_ Documents documents = {};
        const Document *kafka = NULL;
        const char *ns = ctl->options.ns;

        int r = name ? 0 : find_kafka(ctl, &documents, &kafka, err);
        if (r < 0 || !kafka)
                return r < 0 ? r : start(ctl, name, &documents, NULL, err);
        ctl->options.ns = kafka->resource.ns;
        r = start(ctl, kafka->resource.name, &documents, kafka->tree, err);
        ctl->options.ns = ns;
        return r;
}
