#include "batch.h"

#include <inttypes.h>
#include <string.h>

#include "artifacts.h"
#include "base/host-paths.h"
#include "sdk/node-version.h"
#include "sdk/str.h"

/* Each operation has a table of its own, so a member that belongs to another operation is refused,
 * not ignored. */

#define ID_PATTERN "^[A-Za-z0-9_=+/.-]{1,100}$"
#define VOLUMES_MAX 100

#define INSTANCE_FIELD                                                                             \
        MR_STRING("instance", HostStep, instance, .flags = MR_REQUIRED,                            \
                  .doc = "Name of the instance.")
#define CLASS_FIELD                                                                                \
        MR_STRING("class", HostStep, class_name, .flags = MR_REQUIRED, .doc = "Class of the unit.")
#define CLAIM_FIELD                                                                                \
        MR_STRING("claim", HostStep, claim, .flags = MR_REQUIRED, .doc = "Name of the claim.")
#define FILE_FIELD                                                                                 \
        MR_STRING("name", HostStep, name, .flags = MR_REQUIRED, .doc = "Name of the file.")
#define STORAGE_FIELD(f)                                                                           \
        MR_STRING("storage_class", HostStep, storage_class, .flags = (f),                          \
                  .doc = "Storage class of the claim.")

static const MrField identity_fields[] = {
        MR_STRING("cluster", HostIdentity, cluster, .pattern = HOST_OWNER_PATTERN,
                  .flags = MR_REQUIRED, .doc = "[KIND/]NAMESPACE/NAME of the cluster."),
        MR_STRING("cluster_id", HostIdentity, cluster_id, .pattern = ID_PATTERN,
                  .flags = MR_REQUIRED, .doc = "Identity of the cluster."),
        MR_STRING("role", HostIdentity, role, .pattern = "^[a-z][a-z0-9-]{0,60}$",
                  .flags = MR_REQUIRED, .doc = "What the node does."),
        MR_INT("node_id", HostIdentity, node_id, .min = 0, .max = INT32_MAX, .flags = MR_REQUIRED,
               .doc = "Id of the node."),
        MR_STRING("quorum", HostIdentity, quorum, .pattern = "^[a-z][a-z0-9-]{0,60}$",
                  .doc = "Kind of quorum."),
        MR_STRING("directory_id", HostIdentity, directory_id, .pattern = "^[A-Za-z0-9_-]{1,100}$",
                  .doc = "Identity of the directory, where Kafka has one."),
        {},
};

static const MrField claim_create_fields[] = {
        CLAIM_FIELD,
        CLASS_FIELD,
        STORAGE_FIELD(MR_REQUIRED),
        MR_BOOL("ephemeral", HostStep, is_ephemeral, .fallback = "false",
                .doc = "The data goes with the node."),
        MR_INT("size", HostStep, size, .fallback = "0", .max = INT64_C(1) << 60, .unit = "bytes",
               .doc = "Size that was asked for; 0 for no limit."),
        MR_BOOL("delete", HostStep, is_deleted_with_node, .fallback = "false",
                .doc = "The data goes when the node is no longer wanted."),
        MR_STRING("marker", HostStep, marker,
                  .doc = "File beneath data/ that exists once the claim holds data."),
        MR_STRING("handed_over", HostStep, handed_over, .pattern = ID_PATTERN,
                  .doc = "The relocation in which its cluster went to another daemon."),
        MR_BOOL("safe_defaults", HostStep, has_safe_defaults, .fallback = "false",
                .doc = "Its cluster was created empty, and has the safe defaults."),
        MR_INT("defaults_generation", HostStep, defaults_generation, .fallback = "0", .max = 1000,
               .doc = "The generation of those defaults, if it is not the first."),
        MR_BOOL("anew", HostStep, begins_anew, .fallback = "false",
                .doc = "Data that was there once may be missing from now on."),
        MR_STRING("instance", HostStep, instance, .doc = "Its node, if that has an origin."),
        MR_STRING("directory", HostStep, directory, .doc = "The adopted directory with its data."),
        MR_OBJECT("identity", HostStep, identity, HostIdentity, identity_fields,
                  .flags = MR_REQUIRED, .doc = "Who owns the data."),
        {},
};

static const MrField claim_remove_fields[] = {
        CLAIM_FIELD,
        STORAGE_FIELD(0),
        MR_STRING("cluster_id", HostStep, cluster_id, .flags = MR_REQUIRED,
                  .doc = "Must equal the identity's."),
        MR_BOOL("purge", HostStep, purges, .fallback = "false", .doc = "Set nothing aside."),
        MR_BOOL("abandon", HostStep, abandons, .fallback = "false",
                .doc = "If its disk does not answer, hide the claim, and remove it later."),
        MR_STRING("group", HostStep, group, .pattern = "^c[0-9a-f]{7}$",
                  .doc = "Id of a deleted cluster, whose metadata is set aside too."),
        {},
};

static const MrField aside_fields[] = {
        STORAGE_FIELD(MR_REQUIRED),
        MR_STRING("aside", HostStep, aside, .pattern = HOST_ASIDE_PATTERN, .flags = MR_REQUIRED,
                  .doc = "Name of the data that is set aside."),
        {},
};

static const MrField reserve_fields[] = {
        CLAIM_FIELD,
        STORAGE_FIELD(MR_REQUIRED),
        MR_INT("keep", HostStep, size, .fallback = "0", .max = INT64_MAX,
               .doc = "Bytes of the reserve that stay."),
        {},
};

static const MrField file_write_fields[] = {
        INSTANCE_FIELD,
        CLASS_FIELD,
        FILE_FIELD,
        MR_STRING("content", HostStep, content, .flags = MR_REQUIRED | MR_SECRET,
                  .doc = "Text of the file."),
        MR_BOOL("base64", HostStep, is_base64, .fallback = "false",
                .doc = "The content is the base64 of a binary file."),
        MR_BOOL("private", HostStep, is_private, .fallback = "false",
                .doc = "Only the user of the class may read it; some programs insist on that."),
        {},
};

static const MrField file_remove_fields[] = {INSTANCE_FIELD, FILE_FIELD, {}};
static const MrField unit_fields[] = {INSTANCE_FIELD, CLASS_FIELD, {}};

static const MrField unit_remove_fields[] = {
        INSTANCE_FIELD,
        CLASS_FIELD,
        MR_BOOL("abandon", HostStep, abandons, .fallback = "false",
                .doc = "Hide its claims that are missing, and remove them if they come back."),
        {},
};

static const MrField repair_fields[] = {
        INSTANCE_FIELD,
        MR_STRINGS("private_files", HostStep, files, .doc = "Files that only its user may read."),
        {},
};

static const MrField stop_fields[] = {
        INSTANCE_FIELD,
        CLASS_FIELD,
        MR_BOOL("final", HostStep, is_final, .fallback = "false",
                .doc = "The node is about to be removed."),
        MR_BOOL("lasting", HostStep, is_lasting, .fallback = "false",
                .doc = "The unit is also disabled, and the step does not wait for its end."),
        MR_BOOL("kill", HostStep, is_kill, .fallback = "false",
                .doc = "The node gets SIGKILL, and counts as stopped although it may not end."),
        {},
};

/* `properties` is decoded by host_properties_decode(), which keeps the tree. */
typedef struct UnitWrite {
        const char *instance;
        const char *class_name;
        const MrTree *properties;
} UnitWrite;

static const MrField unit_write_fields[] = {
        MR_STRING("instance", UnitWrite, instance, .flags = MR_REQUIRED,
                  .doc = "Name of the instance."),
        MR_STRING("class", UnitWrite, class_name, .flags = MR_REQUIRED,
                  .doc = "Class of the unit."),
        MR_TREE("properties", UnitWrite, properties, .flags = MR_REQUIRED,
                .doc = "What the unit runs."),
        {},
};

static const MrField distribution_fields[] = {
        MR_STRING("software", HostStep, software, .flags = MR_REQUIRED,
                  .doc = "Software of the distribution."),
        MR_STRING("version", HostStep, version, .flags = MR_REQUIRED,
                  .doc = "Version of the distribution."),
        {},
};

static const MrField artifacts_fields[] = {
        MR_STRING("id", HostStep, artifacts, .pattern = "^" HOST_ARTIFACTS_ID "$",
                  .flags = MR_REQUIRED, .doc = "Name of the set."),
        MR_STRING("content", HostStep, content, .flags = MR_REQUIRED | MR_SECRET,
                  .doc = "The list of artifacts, as JSON."),
        {},
};

static const MrField adopted_volume_fields[] = {
        MR_STRING("claim", HostMarker, claim, .flags = MR_REQUIRED, .doc = "Name of the claim."),
        MR_STRING("directory", HostMarker, directory, .flags = MR_REQUIRED,
                  .doc = "Where the data is."),
        MR_STRING("marker", HostMarker, path, .flags = MR_REQUIRED, .doc = "A file in it."),
        MR_STRINGS("lines", HostMarker, lines, .doc = "Lines that the file must have."),
        {},
};

static const MrField prepare_fields[] = {
        INSTANCE_FIELD,
        CLASS_FIELD,
        MR_STRING("service", HostStep, service, .pattern = HOST_SERVICE_PATTERN,
                  .flags = MR_REQUIRED, .doc = "The unit that runs the node."),
        MR_STRING("owner", HostStep, owner, .pattern = HOST_OWNER_PATTERN, .flags = MR_REQUIRED,
                  .doc = "KIND/NAMESPACE/NAME of the cluster."),
        MR_STRING("cluster_id", HostStep, cluster_id, .pattern = ID_PATTERN, .flags = MR_REQUIRED,
                  .doc = "Identity of the cluster."),
        MR_STRING("version", HostStep, version, .pattern = ID_PATTERN, .flags = MR_REQUIRED,
                  .doc = "Version of its jars."),
        MR_LIST("volumes", HostStep, volumes, HostMarker, adopted_volume_fields,
                .flags = MR_REQUIRED, .doc = "All its data directories."),
        MR_STRINGS("files", HostStep, files, .doc = "Other paths that it reads."),
        {},
};

static const MrField private_ports_fields[] = {
        INSTANCE_FIELD,
        MR_STRING("owner", HostStep, owner, .pattern = HOST_OWNER_PATTERN,
                  .doc = "KIND/NAMESPACE/NAME of the resource."),
        MR_STRING("content", HostStep, content,
                  .doc = "Lines of PORT ADDRESS; none to remove them."),
        {},
};

static const MrField origin_fields[] = {INSTANCE_FIELD, {}};

static const struct {
        const char *name;
        const MrField *fields;
} ops[_HOST_OP_MAX] = {
        [HOST_CLAIM_CREATE] = {"claim.create", claim_create_fields},
        [HOST_CLAIM_REMOVE] = {"claim.remove", claim_remove_fields},
        [HOST_FILE_WRITE] = {"file.write", file_write_fields},
        [HOST_FILE_REMOVE] = {"file.remove", file_remove_fields},
        [HOST_UNIT_WRITE] = {"unit.write", unit_write_fields},
        [HOST_UNIT_REMOVE] = {"unit.remove", unit_remove_fields},
        [HOST_START] = {"start", unit_fields},
        [HOST_STOP] = {"stop", stop_fields},
        [HOST_RESTART] = {"restart", unit_fields},
        [HOST_DISTRIBUTION_ENSURE] = {"distribution.ensure", distribution_fields},
        [HOST_ARTIFACTS_ENSURE] = {"artifacts.ensure", artifacts_fields},
        [HOST_CLAIM_RESTORE] = {"claim.restore", aside_fields},
        [HOST_CLAIM_PURGE] = {"claim.purge", aside_fields},
        [HOST_RESERVE_FREE] = {"reserve.free", reserve_fields},
        [HOST_ORIGIN_PREPARE] = {"origin.prepare", prepare_fields},
        [HOST_ORIGIN_TAKE] = {"origin.take", origin_fields},
        [HOST_ORIGIN_WITHDRAW] = {"origin.withdraw", origin_fields},
        [HOST_ORIGIN_RETURN] = {"origin.return", origin_fields},
        [HOST_ORIGIN_RELEASE] = {"origin.release", origin_fields},
        [HOST_ORIGIN_FINISH] = {"origin.finish", origin_fields},
        [HOST_PERMISSIONS_REPAIR] = {"permissions.repair", repair_fields},
        [HOST_UNIT_ENABLE] = {"unit.enable", unit_fields},
        [HOST_UNIT_DISABLE] = {"unit.disable", unit_fields},
        [HOST_PRIVATE_PORTS_SET] = {"private-ports.set", private_ports_fields},
};

typedef struct Document {
        int64_t version;
        const MrTree *brain;
        const MrTree *steps;
} Document;

static const MrField document_fields[] = {
        MR_INT("version", Document, version, .min = 1, .flags = MR_REQUIRED,
               .doc = "Version of the protocol."),
        MR_TREE("brain", Document, brain, .doc = "The daemon that sends it."),
        MR_TREE("steps", Document, steps, .flags = MR_REQUIRED, .doc = "What to do, in order."),
        {},
};

const char *host_op_name(HostOp op) {
        return op < _HOST_OP_MAX ? ops[op].name : NULL;
}

static int op_find(const char *name, HostOp *ret, MrError *err) {
        for (size_t i = 0; i < MR_ELEMENTS(ops); i++)
                if (mr_streq(name, ops[i].name)) {
                        *ret = (HostOp) i;
                        return 0;
                }
        return mr_fail(err, MR_INVALID, "op",
                       "there is no such operation; see the manual of org.millrace.Host1");
}

/* mr_decode() only warns about an unknown field. Here it is an error. */
int host_table_decode(const MrField *fields, const MrTree *tree, MrArena *arena, void *object,
                      MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *warnings = mr_tree_new_list();

        if (mr_tree_type(tree) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, NULL, "this must be an object");
        int r = mr_decode(fields, tree, arena, object, warnings, err);
        if (r < 0)
                return r;
        MR_TREE_EACH (w, warnings)
                if (mr_streq(mr_tree_get_string(w, "reason"), "UnknownField"))
                        return mr_fail(err, MR_INVALID, mr_tree_get_string(w, "path"),
                                       "there is no such member here; remove it, or update "
                                       "millrace on this host");
        return 0;
}

static int volumes_check(const MrList *list, MrError *err) {
        const HostMarker *volumes = list->items;

        if (list->n == 0 || list->n > VOLUMES_MAX)
                return mr_fail(err, MR_INVALID, "volumes", "a node needs 1 to %d", VOLUMES_MAX);
        for (size_t i = 0; i < list->n; i++)
                if (!host_name_is_valid(volumes[i].claim) ||
                    !host_directory_is_plain(volumes[i].directory))
                        return mr_fail(err, MR_INVALID, "volumes",
                                       "each needs a claim name, and an absolute path of letters, "
                                       "digits and ._@+-; name a link to the directory instead");
        return 0;
}

static int names_check(const HostStep *step, MrError *err) {
        if (step->instance && !host_name_is_valid(step->instance))
                return mr_fail(err, MR_INVALID, "instance",
                               "this is not an instance name; use NODE or NAMESPACE_NODE");
        if (step->claim && !host_name_is_valid(step->claim))
                return mr_fail(err, MR_INVALID, "claim",
                               "this is not a claim name; use CLAIM or NAMESPACE_CLAIM");
        if (step->marker && !host_path_is_plain(step->marker))
                return mr_fail(
                        err, MR_INVALID, "marker",
                        "this is not a path beneath a claim; use names without '.' and '..'");
        if (step->name && !host_file_name_is_valid(step->name))
                return mr_fail(err, MR_INVALID, "name",
                               "this is not a name of a file of a node; use letters, digits, '.', "
                               "'_' and '-'");
        if (step->content &&
            strlen(step->content) * (step->is_base64 > 0 ? 3 : 4) / 4 > HOST_FILE_MAX)
                return mr_fail(err, MR_INVALID, "content",
                               "the file is larger than 1 MiB; shorten it");
        return 0;
}

static int step_resolve(HostStep *step, const HostConfig *config, MrError *err) {
        if (step->class_name) {
                step->class = host_config_class(config, step->class_name);
                if (!step->class)
                        return mr_fail(err, MR_INVALID, "class",
                                       "this host has no such class; add it to " HOST_CONFIG_PATH);
        }
        if (step->storage_class) {
                const HostStorageClass *storage =
                        host_config_storage_class(config, step->storage_class);

                if (!storage)
                        return mr_fail(
                                err, MR_INVALID, "storage_class",
                                "this host has no such storage class; add it to " HOST_CONFIG_PATH);
                step->base = storage->path;
                step->storage = storage;
        }
        if (step->software) {
                step->distribution =
                        host_config_distribution(config, step->software, step->version);
                if (!step->distribution)
                        return mr_fail(err, MR_INVALID, "version",
                                       "this host has no such distribution; run 'millctl install "
                                       "%s %s%s --all-hosts', or add it to "
                                       "distributions in " HOST_CONFIG_PATH,
                                       step->software, step->version ? step->version : "VERSION",
                                       mr_install_options(step->version));
        }
        return 0;
}

static int unit_write_decode(const MrTree *members, const HostConfig *config, MrArena *arena,
                             HostStep *step, MrError *err) {
        UnitWrite write = {};

        int r = host_table_decode(unit_write_fields, members, arena, &write, err);
        if (r < 0)
                return r;
        step->instance = write.instance;
        step->class_name = write.class_name;
        r = host_properties_decode(mr_tree_get(members, "properties"), config, arena,
                                   &step->properties, err);
        return r < 0 ? mr_error_within(err, r, "properties") : 0;
}

/* Removes "op" from `step_tree`, so that the operation's table sees only its own members. */
static int step_decode(MrTree *step_tree, const HostConfig *config, MrArena *arena, HostStep *step,
                       MrError *err) {
        int r = op_find(mr_tree_get_string(step_tree, "op"), &step->op, err);
        if (r < 0)
                return r;
        HostOp op = step->op;

        mr_tree_remove(step_tree, "op");
        if (op == HOST_UNIT_WRITE)
                r = unit_write_decode(step_tree, config, arena, step, err);
        else
                r = host_table_decode(ops[op].fields, step_tree, arena, step, err);
        if (r < 0)
                return r;
        step->op = op;
        r = names_check(step, err);
        if (r >= 0 && op == HOST_ORIGIN_PREPARE)
                r = volumes_check(&step->volumes, err);
        if (r >= 0 && op == HOST_ARTIFACTS_ENSURE)
                r = host_artifacts_parse(step->content, arena, &(MrList){}, err);
        return r < 0 ? r : step_resolve(step, config, err);
}

static int protocol_check(int64_t version, MrError *err) {
        if (version == HOST_PROTOCOL)
                return 0;
        return mr_fail(err, MR_INVALID, "version",
                       "this millrace-hostd speaks version %d of its protocol, and not "
                       "%" PRId64 "; install one version of millrace, and stop millrace-hostd if "
                       "it is an old one that still runs",
                       HOST_PROTOCOL, version);
}

static int document_decode(HostBatch *batch, const HostConfig *config, MrError *err) {
        Document document = {};
        int64_t version = mr_tree_get_int(batch->document, "version", HOST_PROTOCOL);

        /* Check the version first, because a newer millraced may send unknown members. */
        int r = protocol_check(version, err);
        if (r >= 0)
                r = host_table_decode(document_fields, batch->document, batch->arena, &document,
                                      err);
        if (r < 0)
                return r;
        if (mr_tree_type(document.steps) != MR_TREE_LIST)
                return mr_fail(err, MR_INVALID, "steps", "this must be a list");
        if (mr_tree_size(document.steps) > HOST_STEPS_MAX)
                return mr_fail(err, MR_INVALID, "steps",
                               "there are more than %d; send several batches", HOST_STEPS_MAX);

        batch->brain = document.brain;
        batch->n_steps = mr_tree_size(document.steps);
        batch->steps = mr_arena_new_array(batch->arena, HostStep, batch->n_steps + 1);
        for (size_t i = 0; i < batch->n_steps; i++) {
                r = step_decode(mr_tree_at(document.steps, i), config, batch->arena,
                                &batch->steps[i], err);
                if (r < 0)
                        return mr_error_within(err, r, "steps[%zu]", i);
        }
        return 0;
}

int host_batch_parse(const char *text, size_t size, const HostConfig *config, HostBatch **ret,
                     MrError *err) {
        if (size > HOST_BATCH_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "the batch is larger than 4 MiB; send several batches");

        _cleanup_(host_batch_freep) HostBatch *batch = mr_new(HostBatch, 1);
        batch->arena = mr_arena_new();
        int r = mr_json_read(text, size, NULL, &batch->document, err);
        if (r >= 0)
                r = document_decode(batch, config, err);
        if (r < 0)
                return r;
        *ret = TAKE(batch);
        return 0;
}

HostBatch *host_batch_free(HostBatch *batch) {
        if (!batch)
                return NULL;
        mr_arena_free(batch->arena);
        mr_tree_free(batch->document);
        free(batch);
        return NULL;
}

int host_identity_decode(const MrTree *tree, MrArena *arena, HostIdentity **ret, MrError *err) {
        HostIdentity *identity = mr_arena_alloc(arena, sizeof(*identity));

        int r = host_table_decode(identity_fields, tree, arena, identity, err);
        if (r < 0)
                return r;
        *ret = identity;
        return 0;
}

MrTree *host_identity_tree(const HostIdentity *identity) {
        MrTree *tree = mr_tree_new_map();

        mr_tree_set_string(tree, "cluster", identity->cluster);
        mr_tree_set_string(tree, "cluster_id", identity->cluster_id);
        mr_tree_set_string(tree, "role", identity->role);
        mr_tree_set_int(tree, "node_id", identity->node_id);
        mr_tree_set_string(tree, "quorum", identity->quorum);
        mr_tree_set_string(tree, "directory_id", identity->directory_id);
        return tree;
}

/* The directory id and the kind of quorum are part of the identity too. */
bool host_identity_equal(const HostIdentity *a, const HostIdentity *b) {
        return mr_streq(a->cluster, b->cluster) && mr_streq(a->cluster_id, b->cluster_id) &&
               mr_streq(a->role, b->role) && mr_streq(a->quorum, b->quorum) &&
               mr_streq(a->directory_id, b->directory_id) && a->node_id == b->node_id;
}
