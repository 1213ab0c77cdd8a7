/* millctl migrate: edits the resources of a cluster that leaves ZooKeeper, and follows the daemon's
 * work. Every step can be repeated. Only the resources go to standard output. */

#include "ctl/verbs/migrate.h"

#include "ctl/names.h"
#include "ctl/obstacles.h"
#include "ctl/procedures.h"
#include "sdk/alloc.h"
#include "sdk/annotation.h"
#include "sdk/str.h"

#define CLUSTER_LABEL "strimzi.io/cluster"
#define KRAFT "strimzi.io/kraft"
/* The metadata log has segments of 1 GiB. */
#define CONTROLLER_DISK "5Gi"

typedef struct Migrate {
        Ctl *ctl;
        Follower *kafka;
        const MrKind *pool_kind;
        MrTree *pools; /* all of the namespace */
} Migrate;

static void migrate_done(Migrate *m) {
        mr_tree_free(m->pools);
}

static const char *state_of(const Follower *kafka) {
        return follower_text(kafka, "status.kafkaMetadataState") ?: "unknown";
}

static void carry(MrTree *to, const MrTree *from, const char *key) {
        if (mr_tree_get(from, key))
                mr_tree_set(to, key, mr_tree_copy(mr_tree_get(from, key)));
}

static int load_pools(Migrate *m, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = ctl_kind(m->ctl, "KafkaNodePool", &m->pool_kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(m->pool_kind, api_namespace(m->ctl), NULL);
        r = api_get(m->ctl, target, &list, err);
        if (r >= 0)
                m->pools = mr_tree_copy(mr_tree_need_list(list, "items"));
        return r;
}

/* --- the resources */

static bool is_own(const Migrate *m, const MrTree *pool) {
        return mr_streq(mr_tree_find_string(pool, "metadata.labels[\"" CLUSTER_LABEL "\"]"),
                        m->kafka->name);
}

static bool has_role(const Migrate *m, const char *role) {
        const MrTree *pool;

        for (size_t i = 0; (pool = mr_tree_at(m->pools, i)); i++)
                if (is_own(m, pool) &&
                    mr_tree_has_string(mr_tree_find(pool, "spec.roles", false), role))
                        return true;
        return false;
}

static bool is_taken(const Migrate *m, const char *name) {
        for (size_t i = 0; i < mr_tree_size(m->pools); i++)
                if (mr_streq(mr_tree_find_string(mr_tree_at(m->pools, i), "metadata.name"), name))
                        return true;
        return false;
}

/* Returns its spec. */
static MrTree *add_pool(Migrate *m, const char *name, const char *role, const MrTree *like) {
        MrTree *pool = mr_tree_append(m->pools, mr_tree_new_map()),
               *metadata = mr_tree_need_map(pool, "metadata"),
               *spec = mr_tree_need_map(pool, "spec");

        carry(pool, m->kafka->tree, "apiVersion");
        mr_tree_set_string(pool, "kind", m->pool_kind->name);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", api_namespace(m->ctl));
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), CLUSTER_LABEL, m->kafka->name);
        mr_tree_append(mr_tree_need_list(spec, "roles"), mr_tree_new_string(role));
        carry(spec, like, "replicas");
        return spec;
}

static bool is_adopted(const Follower *kafka) {
        return mr_tree_find(kafka->tree, "spec.inherited.zookeeper", false);
}

static void propose_controllers(Migrate *m) {
        const MrTree *zookeeper = mr_tree_find(m->kafka->tree, "spec.zookeeper", false);
        _cleanup_free_ char *other = mr_strf("%s-controller", m->kafka->name);
        MrTree *spec = add_pool(m, is_taken(m, "controller") ? other : "controller", "controller",
                                zookeeper),
               *storage = mr_tree_need_map(spec, "storage");

        carry(spec, zookeeper, "jvmOptions");
        carry(spec, zookeeper, "resources");
        if (!zookeeper)
                mr_tree_set_int(spec, "replicas", 3);
        /* The properties of an adopted ensemble name files that only its members can read. */
        if (is_adopted(m->kafka) && mr_tree_get(spec, "jvmOptions"))
                mr_tree_remove(mr_tree_get(spec, "jvmOptions"), "javaSystemProperties");
        mr_tree_set_string(storage, "type", "persistent-claim");
        mr_tree_set_string(storage, "size", CONTROLLER_DISK);
        carry(storage, mr_tree_get(zookeeper, "storage"), "class");
        carry(storage, mr_tree_get(zookeeper, "storage"), "deleteClaim");
}

static int propose_pools(Migrate *m, MrError *err) {
        const MrTree *server = mr_tree_find(m->kafka->tree, "spec.kafka", false);

        if (!has_role(m, "broker") && is_taken(m, "kafka"))
                return mr_fail(
                        err, MR_INVALID, NULL,
                        "the brokers keep their data only in a node pool named kafka, and that "
                        "name is taken in this namespace; move the nodes of that pool to another "
                        "one first");
        if (!has_role(m, "broker"))
                carry(add_pool(m, "kafka", "broker", server), server, "storage");
        if (!has_role(m, "controller"))
                propose_controllers(m);
        return 0;
}

static void print_resource(Ctl *ctl, const MrTree *object) {
        static const char *const keys[] = {"name", "namespace", "labels", "annotations"};
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(object);
        MrTree *metadata = mr_tree_set(copy, "metadata", mr_tree_new_map());
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                carry(metadata, mr_tree_get(object, "metadata"), keys[i]);
        mr_tree_remove(mr_tree_need_map(metadata, "annotations"),
                       "kubectl.kubernetes.io/last-applied-configuration");
        /* In a file, it would steer later work. */
        mr_tree_remove(mr_tree_get(metadata, "annotations"), MR_PROCEDURE_ANNOTATION);
        if (mr_tree_size(mr_tree_get(metadata, "annotations")) == 0)
                mr_tree_remove(metadata, "annotations");
        mr_tree_remove(copy, "status");
        mr_buf_puts(&text, "---\n");
        mr_yaml_write(copy, &text);
        ctl_print(ctl, &text);
}

static void print_resources(const Migrate *m) {
        for (size_t i = 0; i < mr_tree_size(m->pools); i++)
                if (is_own(m, mr_tree_at(m->pools, i)))
                        print_resource(m->ctl, mr_tree_at(m->pools, i));
        print_resource(m->ctl, m->kafka->tree);
        (void) fflush(m->ctl->out);
}

static int create_pool(const Migrate *m, const MrTree *pool, MrError *err) {
        _cleanup_free_ char *target = api_target(m->pool_kind, api_namespace(m->ctl), NULL),
                            *title = kind_title(m->pool_kind,
                                                mr_tree_find_string(pool, "metadata.name"));
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(m->ctl, "POST", target, "application/json", pool, &reply, err);
        if (r >= 0)
                fprintf(m->ctl->errors, "%s created\n", title);
        return r;
}

/* A patch that sets strimzi.io/kraft, and removes that request of `millctl procedure`. */
static MrTree *annotated(const Follower *kafka, const char *value, const char *ended_request) {
        MrTree *patch = patch_annotate(NULL, KRAFT, value);

        if (mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), ended_request))
                patch_annotate(patch, MR_PROCEDURE_ANNOTATION, NULL);
        return patch;
}

/* Without the annotation, an old file with spec.zookeeper is refused instead of half ignored. */
static MrTree *without_zookeeper(const Follower *kafka) {
        MrTree *patch = annotated(kafka, NULL, "finish"), *spec = mr_tree_need_map(patch, "spec"),
               *server = mr_tree_need_map(spec, "kafka");

        mr_tree_set(spec, "zookeeper", NULL);
        if (is_adopted(kafka))
                mr_tree_set(mr_tree_need_map(spec, "inherited"), "zookeeper", NULL);
        mr_tree_set(server, "replicas", NULL);
        mr_tree_set(server, "storage", NULL);
        if (mr_tree_find(kafka->tree, "spec.kafka.config", false)) {
                mr_tree_set(mr_tree_need_map(server, "config"), "inter.broker.protocol.version",
                            NULL);
                mr_tree_set(mr_tree_need_map(server, "config"), "log.message.format.version", NULL);
        }
        return patch;
}

/* --- following the daemon */

static const char *news_of(const MrTree *kafka) {
        const MrTree *conditions = mr_tree_find(kafka, "status.conditions", false),
                     *ready = mr_tree_element(conditions, "type", "Ready");
        const char *text =
                mr_tree_get_string(mr_tree_element(conditions, "reason", "Migration")
                                           ?: mr_tree_element(conditions, "reason", "NoHostFits"),
                                   "message");

        if (mr_matches(mr_tree_get_string(ready, "reason") ?: "", "Error|Invalid.*"))
                return mr_tree_get_string(ready, "message");
        return text ?: mr_tree_find_string(kafka, "status.procedure.progress.message");
}

/* `userdata` is a field's path and a pattern. */
static int judge(Follower *kafka, void *userdata, MrError *err) {
        const MrPair *goal = userdata;

        if (mr_matches(follower_text(kafka, goal->key) ?: "none", goal->value))
                return 1;
        follower_report(kafka, state_of(kafka), news_of(kafka->tree));
        if (mr_streq(follower_annotation(kafka, MR_PROCEDURE_ANNOTATION), "pause"))
                return follower_stop_at(obstacle_of_request(kafka->tree), err);
        return follower_check_obstacle(kafka, obstacle_of_status(kafka->tree), err);
}

static int follow(Follower *kafka, const char *path, const char *pattern, MrError *err) {
        return kafka->ctl->options.dry_run
                       ? 0
                       : follower_run(kafka, judge, &(MrPair){path, pattern}, err);
}

/* The Kafka comes first: if a file owns it, nothing is created. */
static int begin(Migrate *m, MrError *err) {
        size_t n = mr_tree_size(m->pools);

        int r = propose_pools(m, err);
        if (r < 0)
                return r;
        MrTree *patch = annotated(m->kafka, "migration", "undo");
        /* Without ZooKeeper the default would be Kafka 4. */
        if (!follower_text(m->kafka, "spec.kafka.version"))
                mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(patch, "spec"), "kafka"),
                                   "version", follower_text(m->kafka, "status.kafkaVersion"));
        r = follower_patch(m->kafka, patch, err);
        for (; r >= 0 && !m->ctl->options.dry_run && n < mr_tree_size(m->pools); n++)
                r = create_pool(m, mr_tree_at(m->pools, n), err);
        return r < 0 ? r : follow(m->kafka, "status.procedure.phase", "AwaitingApproval", err);
}

/* --- after `millctl procedure` */

bool migrate_has_remains(const Follower *kafka) {
        return mr_matches(state_of(kafka), "(Pre)?KRaft") &&
               (mr_tree_find(kafka->tree, "spec.zookeeper", false) || is_adopted(kafka));
}

int migrate_clean_up(Follower *kafka, bool may_write, MrError *err) {
        _cleanup_(migrate_done) Migrate m = {kafka->ctl, kafka};

        int r = follow(kafka, "status.kafkaMetadataState", "KRaft", err);
        if (r >= 0)
                r = load_pools(&m, err);
        if (r < 0)
                return r;
        _cleanup_(mr_tree_freep) MrTree *patch = without_zookeeper(kafka);
        if (may_write)
                r = follower_patch(kafka, TAKE(patch), err);
        else
                kafka->tree = mr_tree_merge_patch(kafka->tree, patch);
        if (r >= 0)
                print_resources(&m);
        return r;
}

/* An undo that stayed would stop all later moves, and its removal would migrate again. */
int migrate_withdraw(Follower *kafka, MrError *err) {
        return follower_patch(kafka, annotated(kafka, "disabled", "undo"), err);
}

/* --- the command */

static int run(Migrate *m, MrError *err) {
        Follower *kafka = m->kafka;

        if (mr_streq(state_of(kafka), "unknown"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s does not run yet; see 'millctl describe kafka %s'", kafka->name,
                               kafka->name);
        if (mr_matches(state_of(kafka), "(Pre)?KRaft")) {
                _cleanup_free_ char *finish =
                        procedures_command(m->ctl, "finish", "kafka", kafka->name);
                bool has_remains = migrate_has_remains(kafka);
                return mr_fail(err, MR_INVALID, NULL,
                               "%s runs on KRaft, and there is no way back%s%s", kafka->name,
                               has_remains ? "; to get its resources, run " : "",
                               has_remains ? finish : "");
        }
        return begin(m, err);
}

int verb_migrate(Ctl *ctl) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_names_ Names names = {};

        if (ctl->options.n_arguments > 0 && names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        if (names.n != 1 || !mr_streq(names.items[0].kind->name, "Kafka"))
                return ctl_misused(ctl, "name one cluster: millctl migrate kafka my-cluster");
        _cleanup_(follower_done) Follower kafka =
                follower_make(ctl, names.items[0].kind, names.items[0].name, ctl->errors);
        _cleanup_(migrate_done) Migrate m = {ctl, &kafka};
        int r = follower_read(&kafka, &err);
        if (r >= 0)
                r = load_pools(&m, &err);
        if (r >= 0)
                r = run(&m, &err);
        if (r < 0)
                return follower_fail(ctl, r, &err);
        print_resources(&m);
        if (ctl->options.dry_run)
                return ctl_end_preview(ctl);
        fputs("The brokers run on KRaft. ", ctl->errors);
        procedures_print_choice(ctl, "kafka", kafka.name, ctl->errors);
        return CTL_OK;
}
