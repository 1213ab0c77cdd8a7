/* millctl migrate: edits the resources of a cluster that leaves ZooKeeper, and follows the daemon's
 * work. Every step can be repeated. Only the resources go to standard output. */

#include <errno.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/ctl-api.h"
#include "ctl/names.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define CLUSTER_LABEL "strimzi.io/cluster"
#define KRAFT "strimzi.io/kraft"
#define POLL_USEC 1000000
/* The metadata log has segments of 1 GiB. */
#define CONTROLLER_DISK "5Gi"

typedef struct Migrate {
        Ctl *ctl;
        const MrKind *pool_kind;
        const char *name;
        char *target;
        MrTree *kafka, *pools; /* all pools of the namespace */
        uint64_t deadline;
} Migrate;

static void migrate_done(Migrate *m) {
        free(m->target);
        mr_tree_free(m->kafka);
        mr_tree_free(m->pools);
}

static const char *text_at(const MrTree *tree, const char *path) {
        return mr_tree_string(mr_tree_find(tree, path, false));
}

static const char *state_of(const Migrate *m) {
        return text_at(m->kafka, "status.kafkaMetadataState") ?: "unknown";
}

static void carry(MrTree *to, const MrTree *from, const char *key) {
        if (mr_tree_get(from, key))
                mr_tree_set(to, key, mr_tree_copy(mr_tree_get(from, key)));
}

static int load(Migrate *m, MrError *err) {
        _cleanup_free_ char *target = api_target(m->pool_kind, api_namespace(m->ctl), NULL);
        _cleanup_(mr_tree_freep) MrTree *list = NULL;

        int r = api_get(m->ctl, m->target, &m->kafka, err);
        if (r >= 0)
                r = api_get(m->ctl, target, &list, err);
        if (r >= 0)
                m->pools = mr_tree_copy(mr_tree_need_list(list, "items"));
        return r;
}

/* --- the resources */

static bool is_own(const Migrate *m, const MrTree *pool) {
        return mr_streq(text_at(pool, "metadata.labels[\"" CLUSTER_LABEL "\"]"), m->name);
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
                if (mr_streq(text_at(mr_tree_at(m->pools, i), "metadata.name"), name))
                        return true;
        return false;
}

/* Returns its spec. */
static MrTree *add_pool(Migrate *m, const char *name, const char *role, const MrTree *like) {
        MrTree *pool = mr_tree_append(m->pools, mr_tree_new_map()),
               *metadata = mr_tree_need_map(pool, "metadata"),
               *spec = mr_tree_need_map(pool, "spec");

        carry(pool, m->kafka, "apiVersion");
        mr_tree_set_string(pool, "kind", m->pool_kind->name);
        mr_tree_set_string(metadata, "name", name);
        mr_tree_set_string(metadata, "namespace", api_namespace(m->ctl));
        mr_tree_set_string(mr_tree_need_map(metadata, "labels"), CLUSTER_LABEL, m->name);
        mr_tree_append(mr_tree_need_list(spec, "roles"), mr_tree_new_string(role));
        carry(spec, like, "replicas");
        return spec;
}

static bool is_adopted(const Migrate *m) {
        return mr_tree_find(m->kafka, "spec.inherited.zookeeper", false);
}

static void propose_controllers(Migrate *m) {
        const MrTree *zookeeper = mr_tree_find(m->kafka, "spec.zookeeper", false);
        _cleanup_free_ char *other = mr_strf("%s-controller", m->name);
        MrTree *spec = add_pool(m, is_taken(m, "controller") ? other : "controller", "controller",
                                zookeeper),
               *storage = mr_tree_need_map(spec, "storage");

        carry(spec, zookeeper, "jvmOptions");
        carry(spec, zookeeper, "resources");
        if (!zookeeper)
                mr_tree_set_int(spec, "replicas", 3);
        /* The properties of an adopted ensemble name files that only its members can read. */
        if (is_adopted(m) && mr_tree_get(spec, "jvmOptions"))
                mr_tree_remove(mr_tree_get(spec, "jvmOptions"), "javaSystemProperties");
        mr_tree_set_string(storage, "type", "persistent-claim");
        mr_tree_set_string(storage, "size", CONTROLLER_DISK);
        carry(storage, mr_tree_get(zookeeper, "storage"), "class");
        carry(storage, mr_tree_get(zookeeper, "storage"), "deleteClaim");
}

static int propose_pools(Migrate *m, MrError *err) {
        const MrTree *server = mr_tree_find(m->kafka, "spec.kafka", false);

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
        if (mr_tree_size(mr_tree_get(metadata, "annotations")) == 0)
                mr_tree_remove(metadata, "annotations");
        mr_tree_remove(copy, "status");
        mr_buf_puts(&text, "---\n");
        mr_yaml_write(copy, &text);
        ctl_print(ctl, &text);
}

static int create_pool(const Migrate *m, const MrTree *pool, MrError *err) {
        _cleanup_free_ char *target = api_target(m->pool_kind, api_namespace(m->ctl), NULL),
                            *title = kind_title(m->pool_kind, text_at(pool, "metadata.name"));
        _cleanup_reply_ ApiReply reply = {};

        int r = api_call(m->ctl, "POST", target, "application/json", pool, &reply, err);
        if (r >= 0)
                fprintf(m->ctl->errors, "%s created\n", title);
        return r;
}

/* A merge patch. NULL removes the annotation. */
static MrTree *annotated(const char *value) {
        MrTree *patch = mr_tree_new_map();

        mr_tree_set(mr_tree_need_map(mr_tree_need_map(patch, "metadata"), "annotations"), KRAFT,
                    mr_tree_new_string(value));
        return patch;
}

static int change(Migrate *m, MrTree *take_patch, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = take_patch;
        _cleanup_reply_ ApiReply reply = {};

        m->kafka = mr_tree_merge_patch(m->kafka, patch);
        return m->ctl->options.dry_run
                       ? 0
                       : api_call(m->ctl, "PATCH", m->target, "application/merge-patch+json", patch,
                                  &reply, err);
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
        return text ?: text_at(kafka, "status.procedure.progress.message");
}

/* Waits until the field matches. The daemon may restart meanwhile. */
static int follow(Migrate *m, const char *path, const char *pattern, MrError *err) {
        _cleanup_free_ char *shown = NULL;

        while (!m->ctl->options.dry_run &&
               !mr_matches(text_at(m->kafka, path) ?: "none", pattern)) {
                _cleanup_error_ MrError why = MR_ERROR_INIT;
                MrTree *kafka = NULL;
                if (now_usec() > m->deadline) {
                        (void) mr_fail(err, MR_TRANSIENT, NULL,
                                       "timed out in the state %s; the daemon goes on, and the "
                                       "same command follows it again",
                                       state_of(m));
                        return -ETIME;
                }
                (void) usleep(POLL_USEC);
                int r = api_get(m->ctl, m->target, &kafka, &why);
                if (r < 0 && why.kind != MR_TRANSIENT) {
                        mr_error_move(err, &why);
                        return r;
                }
                if (r >= 0) {
                        mr_tree_free(m->kafka);
                        m->kafka = kafka;
                }
                const char *news = r < 0 ? why.message : news_of(kafka);
                if (!news || mr_streq(news, shown))
                        continue;
                fprintf(m->ctl->errors, "%s: %s\n", state_of(m), news);
                free(shown);
                shown = mr_strdup(news);
        }
        return 0;
}

static int reach(Migrate *m, const char *annotation, const char *state, MrError *err) {
        int r = change(m, annotated(annotation), err);

        return r < 0 ? r : follow(m, "status.kafkaMetadataState", state, err);
}

/* The Kafka comes first: if a file owns it, nothing is created. */
static int begin(Migrate *m, MrError *err) {
        size_t n = mr_tree_size(m->pools);

        int r = propose_pools(m, err);
        if (r < 0)
                return r;
        MrTree *patch = annotated("migration");
        /* Without ZooKeeper the default would be Kafka 4. */
        if (!text_at(m->kafka, "spec.kafka.version"))
                mr_tree_set_string(mr_tree_need_map(mr_tree_need_map(patch, "spec"), "kafka"),
                                   "version", text_at(m->kafka, "status.kafkaVersion"));
        r = change(m, patch, err);
        for (; r >= 0 && !m->ctl->options.dry_run && n < mr_tree_size(m->pools); n++)
                r = create_pool(m, mr_tree_at(m->pools, n), err);
        return r < 0 ? r : follow(m, "status.procedure.phase", "AwaitingApproval", err);
}

static int roll_back(Migrate *m, MrError *err) {
        int r = mr_streq(state_of(m), "ZooKeeper") ? 0 : change(m, annotated("rollback"), err);

        if (r >= 0 && !mr_streq(state_of(m), "ZooKeeper"))
                r = follow(m, "status.procedure.phase",
                           "(Reverting|Restoring)Brokers|RemovingControllers|none", err);
        return r < 0 ? r : reach(m, "disabled", "ZooKeeper", err);
}

/* Without the annotation, an old file with spec.zookeeper is refused instead of half ignored. */
static int finalize(Migrate *m, MrError *err) {
        int r = reach(m, "enabled", "KRaft", err);
        if (r < 0 || !mr_streq(state_of(m), "KRaft"))
                return r;
        MrTree *patch = annotated(NULL), *spec = mr_tree_need_map(patch, "spec"),
               *server = mr_tree_need_map(spec, "kafka");
        mr_tree_set(spec, "zookeeper", NULL);
        if (is_adopted(m))
                mr_tree_set(mr_tree_need_map(spec, "inherited"), "zookeeper", NULL);
        mr_tree_set(server, "replicas", NULL);
        mr_tree_set(server, "storage", NULL);
        if (mr_tree_find(m->kafka, "spec.kafka.config", false)) {
                mr_tree_set(mr_tree_need_map(server, "config"), "inter.broker.protocol.version",
                            NULL);
                mr_tree_set(mr_tree_need_map(server, "config"), "log.message.format.version", NULL);
        }
        return change(m, patch, err);
}

static int run(Migrate *m, MrError *err) {
        const Options *options = &m->ctl->options;
        bool is_final = mr_matches(state_of(m), "(Pre)?KRaft");

        if (mr_streq(state_of(m), "unknown"))
                return mr_fail(err, MR_INVALID, NULL,
                               "%s does not run yet; see 'millctl describe kafka %s'", m->name,
                               m->name);
        if (is_final && !options->finalize)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s runs on KRaft, and there is no way back; --finalize prints its "
                               "resources",
                               m->name);
        if (!options->finalize)
                return options->rollback ? roll_back(m, err) : begin(m, err);
        if (!is_final && !mr_streq(text_at(m->kafka, "status.procedure.phase"), "AwaitingApproval"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the brokers do not all run on KRaft yet; run 'millctl migrate "
                               "kafka %s' first",
                               m->name);
        return finalize(m, err);
}

static const char *last_words(const Options *options) {
        if (options->rollback)
                return "The cluster uses ZooKeeper. Delete the pool of controllers, or keep it for "
                       "another try.";
        return options->finalize ? "The cluster runs on KRaft. Keep the printed resources in place "
                                   "of your old ones."
                                 : "The brokers run on KRaft. Test your clients, then run this "
                                   "command with --finalize or --rollback.";
}

int verb_migrate(Ctl *ctl) {
        _cleanup_(migrate_done) Migrate m = {.ctl = ctl, .deadline = UINT64_MAX};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_names_ Names names = {};

        if (ctl->options.n_arguments > 0 && names_read(ctl, 0, &names, &err) < 0)
                return ctl_fail(ctl, &err);
        if (names.n != 1 || !mr_streq(names.items[0].kind->name, "Kafka"))
                return ctl_misused(ctl, "name one cluster: millctl migrate kafka my-cluster");
        if (ctl->options.finalize && ctl->options.rollback)
                return ctl_misused(ctl, "use either --finalize or --rollback");
        if (ctl->options.timeout_sec >= 0)
                m.deadline = now_usec() + (uint64_t) ctl->options.timeout_sec * 1000000;
        m.name = names.items[0].name;
        m.target = api_target(names.items[0].kind, api_namespace(ctl), m.name);
        int r = ctl_kind(ctl, "KafkaNodePool", &m.pool_kind, &err);
        if (r >= 0)
                r = load(&m, &err);
        if (r >= 0)
                r = run(&m, &err);
        if (r < 0) {
                (void) ctl_fail(ctl, &err);
                return r == -ETIME ? CTL_TIMEOUT : CTL_FAILED;
        }
        for (size_t i = 0; i < mr_tree_size(m.pools); i++)
                if (is_own(&m, mr_tree_at(m.pools, i)))
                        print_resource(ctl, mr_tree_at(m.pools, i));
        print_resource(ctl, m.kafka);
        if (ctl->options.dry_run)
                return ctl_end_preview(ctl);
        (void) fflush(ctl->out);
        fprintf(ctl->errors, "%s\n", last_words(&ctl->options));
        return CTL_OK;
}
