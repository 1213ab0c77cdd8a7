/* Actions become steps of a batch. */

#include "batch.h"

#include <string.h>

#include "adoption.h"
#include "aside.h"
#include "fact-keys.h"
#include "restart.h"
#include "rhel-baremetal/lower/private-ports.h"
#include "rhel-baremetal/names.h"
#include "space.h"
#include "str.h"

typedef struct Batch {
        MrArena *arena;
        MrTree *steps;
} Batch;

static MrTree *add_step(Batch *batch, const char *op) {
        MrTree *step = mr_tree_append(batch->steps, mr_tree_new_map());

        mr_tree_set_string(step, "op", op);
        return step;
}

static void add_distribution(Batch *batch, const MrManifest *manifest) {
        MrTree *step = add_step(batch, "distribution.ensure");

        mr_tree_set_string(step, "software", mr_tree_get_string(manifest->body, "software"));
        mr_tree_set_string(step, "version", mr_tree_get_string(manifest->body, "version"));
}

static void add_artifacts(Batch *batch, const MrManifest *manifest) {
        MrTree *step = add_step(batch, "artifacts.ensure");

        mr_tree_set_string(step, "id", mr_tree_get_string(manifest->body, "id"));
        mr_tree_set_string(step, "content", manifest->payload);
}

/* The manifest's name ends with that of its machine. */
static void add_private_ports(Batch *batch, MrVerb verb, const MrManifest *manifest) {
        MrTree *step = add_step(batch, "private-ports.set");
        const char *name =
                mr_arena_strndup(batch->arena, manifest->name, strcspn(manifest->name, " "));

        mr_tree_set_string(step, "instance", instance_name(batch->arena, manifest->ns, name));
        if (verb == MR_VERB_REMOVE)
                return;
        mr_tree_set_string(step, "owner", manifest->owner);
        mr_tree_set_string(step, "content", manifest->payload);
}

static void set_abandon(const MrManifest *manifest, MrTree *step) {
        if (mr_tree_get_bool(manifest->body, MR_REMOVAL_ABANDON, false))
                mr_tree_set_bool(step, "abandon", true);
}

static void add_volume(Batch *batch, MrVerb verb, const MrManifest *manifest) {
        MrTree *step = add_step(batch, verb == MR_VERB_REMOVE ? "claim.remove" : "claim.create");
        const MrTree *identity = mr_tree_get(manifest->body, MR_IDENTITY_KEY);
        _cleanup_(mr_tree_freep) MrTree *making = NULL;

        mr_tree_set_string(step, "claim",
                           instance_name(batch->arena, manifest->ns, manifest->name));
        if (verb == MR_VERB_REMOVE) {
                mr_tree_set_string(step, "cluster_id", mr_tree_get_string(identity, "cluster_id"));
                mr_tree_set_string(step, "group",
                                   mr_tree_get_string(manifest->body, MR_REMOVAL_GROUP));
                if (mr_tree_get_bool(manifest->body, MR_REMOVAL_PURGE, false))
                        mr_tree_set_bool(step, "purge", true);
                set_abandon(manifest, step);
                return;
        }
        if (mr_json_read(manifest->payload, strlen(manifest->payload), NULL, &making, NULL) < 0)
                return;
        for (size_t i = 0; i < mr_tree_size(making); i++)
                mr_tree_set(step, mr_tree_key(making, i), mr_tree_copy(mr_tree_at(making, i)));
        mr_tree_set(step, "identity", mr_tree_copy(identity));
}

static void add_aside(Batch *batch, MrVerb verb, const MrManifest *manifest) {
        MrTree *step = add_step(batch, verb == MR_VERB_REMOVE ? "claim.purge" : "claim.restore");

        mr_tree_set_string(step, "storage_class",
                           mr_tree_get_string(manifest->body, "storage_class"));
        mr_tree_set_string(step, "aside", mr_tree_get_string(manifest->body, "name"));
}

static void add_reserve(Batch *batch, const MrManifest *manifest) {
        MrTree *step = add_step(batch, "reserve.free");

        mr_tree_set_string(step, "claim",
                           instance_name(batch->arena, manifest->ns,
                                         mr_tree_get_string(manifest->body, "claim")));
        mr_tree_set_string(step, "storage_class",
                           mr_tree_get_string(manifest->body, "storage_class"));
        if (mr_tree_get(manifest->body, "keep"))
                mr_tree_set_int(step, "keep", mr_tree_get_int(manifest->body, "keep", 0));
}

static void add_file(Batch *batch, MrVerb verb, const MrManifest *manifest) {
        MrTree *step = add_step(batch, verb == MR_VERB_REMOVE ? "file.remove" : "file.write");
        const char *slash = strrchr(manifest->name, '/');

        mr_tree_set_string(step, "instance",
                           instance_name(batch->arena, manifest->ns, manifest->node));
        mr_tree_set_string(step, "name", slash ? slash + 1 : manifest->name);
        if (verb == MR_VERB_REMOVE)
                return;
        mr_tree_set_string(step, "class", mr_tree_get_string(manifest->body, "class"));
        bool is_binary = manifest->payload && mr_starts_with(manifest->payload, BINARY_PAYLOAD);
        mr_tree_set_string(step, "content", is_binary ? manifest->payload + 1 : manifest->payload);
        if (is_binary)
                mr_tree_set_bool(step, "base64", true);
        if (manifest->is_private)
                mr_tree_set_bool(step, "private", true);
}

static const char *unit_op(MrVerb verb, const MrManifest *manifest) {
        if (mr_streq(manifest->kind, MR_BOOT_KIND))
                return mr_tree_get_bool(manifest->body, MR_ENABLED_KEY, false) ? "unit.enable"
                                                                               : "unit.disable";
        return verb == MR_VERB_REMOVE ? "unit.remove" : "unit.write";
}

static void add_unit(Batch *batch, MrVerb verb, const MrManifest *manifest) {
        MrTree *step = add_step(batch, unit_op(verb, manifest));

        mr_tree_set_string(step, "instance",
                           instance_name(batch->arena, manifest->ns, manifest->node));
        mr_tree_set_string(step, "class", mr_tree_get_string(manifest->body, "class"));
        set_abandon(manifest, step);
        if (verb != MR_VERB_REMOVE && !mr_streq(manifest->kind, MR_BOOT_KIND))
                mr_tree_set(step, "properties",
                            mr_tree_copy(mr_tree_get(manifest->body, "properties")));
}

static void add_repair(Batch *batch, const MrManifest *manifest) {
        MrTree *step = add_step(batch, "permissions.repair");

        mr_tree_set_string(step, "instance",
                           instance_name(batch->arena, manifest->ns, manifest->node));
        mr_tree_set(step, "private_files",
                    mr_tree_copy(mr_tree_get(manifest->body, "private_files")));
}

static void add_origin(Batch *batch, const MrManifest *manifest) {
        static const char *const moves[] = {[MR_NODE_TAKE] = "origin.take",
                                            [MR_NODE_WITHDRAW] = "origin.withdraw",
                                            [MR_NODE_RETURN] = "origin.return"};
        const MrTree *move = mr_tree_get(manifest->body, MR_TRANSFER_KEY);
        MrTree *step = move ? add_step(batch, moves[mr_tree_int(move, 0)])
                            : mr_tree_append(batch->steps, mr_tree_copy(manifest->body));

        mr_tree_set_string(step, "instance",
                           instance_name(batch->arena, manifest->ns, manifest->node));
}

static void add_node_verb(Batch *batch, const MrAction *action) {
        static const struct {
                const char *kind, *member;
        } stops[] = {
                {MR_FINAL_STOP, "final"}, {MR_LASTING_STOP, "lasting"}, {MR_KILLING_STOP, "kill"}};
        MrTree *step = add_step(batch, mr_verb_name(action->verb));

        mr_tree_set_string(step, "instance", instance_name(batch->arena, action->ns, action->node));
        mr_tree_set_string(step, "class", action->role);
        for (size_t i = 0; action->manifest && i < MR_ELEMENTS(stops); i++)
                if (mr_streq(action->manifest->kind, stops[i].kind))
                        mr_tree_set_bool(step, stops[i].member, true);
}

static void add_action(Batch *batch, const MrAction *action) {
        const MrManifest *manifest = action->manifest;

        if (!manifest || action->verb == MR_VERB_STOP)
                add_node_verb(batch, action);
        else if (mr_streq(manifest->kind, "Distribution"))
                add_distribution(batch, manifest);
        else if (mr_streq(manifest->kind, "Artifacts"))
                add_artifacts(batch, manifest);
        else if (mr_streq(manifest->kind, PRIVATE_PORTS_KIND))
                add_private_ports(batch, action->verb, manifest);
        else if (mr_streq(manifest->kind, "Volume"))
                add_volume(batch, action->verb, manifest);
        else if (mr_streq(manifest->kind, MR_ASIDE_KIND))
                add_aside(batch, action->verb, manifest);
        else if (mr_streq(manifest->kind, MR_RESERVE_KIND))
                add_reserve(batch, manifest);
        else if (mr_streq(manifest->kind, "Origin") || mr_streq(manifest->kind, MR_FOREIGN_NODE))
                add_origin(batch, manifest);
        else if (mr_streq(manifest->kind, MR_PERMISSIONS_KIND))
                add_repair(batch, manifest);
        else if (mr_streq(manifest->kind, "File"))
                add_file(batch, action->verb, manifest);
        else
                add_unit(batch, action->verb, manifest);
}

MrTree *batch_of_actions(const MrAction *actions, size_t n) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrTree *tree = mr_tree_new_map();
        Batch batch = {.arena = arena, .steps = mr_tree_need_list(tree, "steps")};

        mr_tree_set_int(tree, "version", PROTOCOL);
        for (size_t i = 0; i < n; i++)
                add_action(&batch, &actions[i]);
        return tree;
}
