/* The pods that read claims, and what waits for them; see observe/reader.h. */

#include "kubernetes/observe/reader.h"

#include "aliases.h"
#include "aside.h"
#include "claim-fact.h"
#include "internal/node-parts.h"

#define VOLUME_DIRECTORY "/volume"

const MrTree *reader_of(const Lowering *lowering, const MrVolume *volume) {
        const MrTree *all = lowering->kube.readers;

        if (mr_tree_size(all) == 0 || volume->is_ephemeral || !volume->marker)
                return NULL;
        return mr_tree_get(all,
                           mr_arena_strf(lowering->arena, "%s/%s", lowering->ns, volume->claim));
}

/* The next volume of a node. A NULL `node` means all nodes. */
static const MrVolume *next_volume(const Lowering *lowering, const char *node, size_t *cursor) {
        const MrPart *part = node ? mr_parts_next_of(lowering->parts, MR_PART_VOLUME, node, cursor)
                                  : mr_parts_next(lowering->parts, MR_PART_VOLUME, cursor);

        return part ? &part->volume : NULL;
}

/* With fsGroup the kubelet would change the group of files that may not be ours. Other operators
 * leave their files to group 0. */
static void join_groups(MrTree *context) {
        const MrTree *group = mr_tree_get(context, "fsGroup");

        if (!group)
                return;
        MrTree *groups = mr_tree_need_list(context, "supplementalGroups");
        mr_tree_append(groups, mr_tree_copy(group));
        mr_tree_append(groups, mr_tree_new_int(0));
        mr_tree_remove(context, "fsGroup");
}

/* Without a marker it finds out whether the volume is empty. */
static MrTree *container_of(Lowering *lowering, const MrWorkload *workload,
                            const MrVolume *volume) {
        MrTree *container = lower_init_container(lowering, workload),
               *command = mr_tree_get(container, "command");

        while (mr_tree_size(command) > 1)
                mr_tree_remove_at(command, 1);
        mr_tree_append(command, mr_tree_new_string(volume->marker ? "--identify" : "--inspect"));
        mr_tree_append(command, mr_tree_new_string(VOLUME_DIRECTORY));
        if (volume->marker)
                mr_tree_append(command, mr_tree_new_string(volume->marker));
        mr_tree_remove(container, "volumeMounts");
        container_add_mount(container, volume->name, VOLUME_DIRECTORY, true);
        mr_tree_set_string(container, "terminationMessagePolicy", "FallbackToLogsOnError");
        return container;
}

/* The pod runs where its node could, but has no label that a Service or a budget selects. */
static MrTree *pod_of(Lowering *lowering, const MrWorkload *workload, const MrVolume *volume,
                      const char *name, const char *uid) {
        static const char *const keys[] = {"affinity",           "automountServiceAccountToken",
                                           "hostUsers",          "imagePullSecrets",
                                           "nodeSelector",       "priorityClassName",
                                           "schedulerName",      "securityContext",
                                           "serviceAccountName", "tolerations"};
        _cleanup_(mr_tree_freep) MrTree *like = lower_pod(lowering, workload, &(NodeFiles){});
        MrTags tags = {.component = "claim-reader",
                       .instance = workload->tags.instance,
                       .owner = workload->tags.whole ? workload->tags.whole : workload->tags.owner};

        mr_pairs_set(lowering->arena, &tags.annotations, READS_ANNOTATION, uid);
        MrTree *body = object_new(lowering, "v1", "Pod", name, &tags),
               *spec = mr_tree_need_map(body, "spec");
        for (size_t i = 0; i < MR_ELEMENTS(keys); i++)
                object_copy(spec, mr_tree_get(like, "spec"), keys[i]);
        pod_select_architecture(lowering, spec);
        user_fit_project(lowering, workload, spec);
        if (user_is_ours(lowering, workload->node))
                join_groups(mr_tree_get(spec, "securityContext"));
        mr_tree_set_string(spec, "restartPolicy", "Never");
        mr_tree_append(mr_tree_need_list(spec, "containers"),
                       container_of(lowering, workload, volume));
        MrTree *source = mr_tree_append(mr_tree_need_list(spec, "volumes"), mr_tree_new_map());
        mr_tree_set_string(source, "name", volume->name);
        mr_tree_set_string(mr_tree_need_map(source, "persistentVolumeClaim"), "claimName",
                           volume->claim);
        return body;
}

/* An existing pod cannot change, so both sides have an empty body. */
static void add_reader(Lowering *lowering, const MrWorkload *workload, const MrVolume *volume) {
        const MrTree *reader = reader_of(lowering, volume);
        const char *state = mr_tree_get_string(reader, "state"),
                   *name = mr_arena_strf(lowering->arena, "%s" READER_SUFFIX, volume->claim);

        if (!reader || mr_streq(state, "stale"))
                return;
        if (mr_streq(state, "failed"))
                mr_manifests_block(lowering->out, "ClaimNotUsable",
                                   "claim %s is not used: %s. Delete the pod %s to read it again",
                                   volume->claim, mr_tree_get_string(reader, "message"), name);
        mr_manifests_add(lowering->out,
                         (MrManifest){.kind = "Pod",
                                      .ns = lowering->ns,
                                      .name = name,
                                      .rank = RANK_SET,
                                      .body = mr_streq(state, "missing")
                                                      ? pod_of(lowering, workload, volume, name,
                                                               mr_tree_get_string(reader, "uid"))
                                                      : mr_tree_new_map()});
}

/* The volume decides where the pod runs. That may be beside a node, or outside the machines of the
 * node that lends its settings. */
static MrTree *inspector_of(Lowering *lowering, const MrWorkload *like, const char *claim,
                            const char *name) {
        MrTree *body = pod_of(lowering, like, &(MrVolume){.name = "data", .claim = claim}, name,
                              mr_claim_fact(lowering->facts, claim).uid),
               *spec = mr_tree_get(body, "spec");

        mr_tree_remove(spec, "affinity");
        mr_tree_remove(spec, "nodeSelector");
        return body;
}

static void add_inspector(Lowering *lowering, const MrPair *asked) {
        const MrPart *like = mr_parts_find_workload(lowering->parts, asked->value);
        const char *state = mr_claim_fact(lowering->facts, asked->key).reader,
                   *name = mr_arena_strf(lowering->arena, "%s" READER_SUFFIX, asked->key);

        if (!like || !state || mr_streq(state, "stale"))
                return;
        mr_manifests_add(lowering->out,
                         (MrManifest){.kind = "Pod",
                                      .ns = lowering->ns,
                                      .name = name,
                                      .rank = RANK_SET,
                                      .body = mr_streq(state, "missing")
                                                      ? inspector_of(lowering, &like->workload,
                                                                     asked->key, name)
                                                      : mr_tree_new_map()});
}

static const char *first_unread(const Lowering *lowering, const char *node) {
        const MrVolume *volume;

        for (size_t i = 0; (volume = next_volume(lowering, node, &i));) {
                const MrTree *reader = reader_of(lowering, volume);
                const char *message = mr_tree_get_string(reader, "message");
                if (reader && !mr_streq(mr_tree_get_string(reader, "state"), "done"))
                        return mr_arena_strf(
                                lowering->arena, "pod %s" READER_SUFFIX " to read its claim%s%s",
                                volume->claim, message ? ": " : "", message ? message : "");
        }
        return NULL;
}

static bool names_quorum(MrClaimFact claim) {
        return claim.identity.quorum;
}

static bool held_data(MrClaimFact claim) {
        return claim.held_data.yes;
}

static bool is_used(MrClaimFact claim) {
        return claim.node;
}

static bool any_claim(const Lowering *lowering, const char *node, bool (*test)(MrClaimFact)) {
        const MrVolume *volume;

        for (size_t i = 0; (volume = next_volume(lowering, node, &i));)
                if (test(mr_claim_fact(lowering->facts, volume->claim)))
                        return true;
        return false;
}

/* A majority of empty voters would elect one of themselves, and discard the log of the others.
 * The voters of one role form a quorum. */
static const char *missing_voters(Lowering *lowering, const char *role) {
        const char *empty = NULL;
        size_t n = 0, n_empty = 0;

        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD) {
                if (!part->workload.votes || !mr_streq(part->workload.role, role))
                        continue;
                n++;
                if (any_claim(lowering, part->workload.node, names_quorum))
                        continue;
                n_empty++;
                empty = part->workload.node;
        }
        if (!empty || 2 * n_empty < n || !any_claim(lowering, NULL, held_data))
                return NULL;
        mr_manifests_block(lowering->out, "VolumesMissing",
                           "only %zu of %zu voters have their data, so no node starts; create the "
                           "claims of the others, such as %s, on their volumes",
                           n - n_empty, n, empty);
        return "the volumes of a majority of the voters";
}

void lower_readers(Lowering *lowering) {
        const MrPairs *inspections = mr_parts_inspections(lowering->parts);
        const MrVolume *volume;

        for (size_t i = 0; i < inspections->n; i++)
                add_inspector(lowering, &inspections->items[i]);
        for (size_t i = 0; !lowering->has_readers && (volume = next_volume(lowering, NULL, &i));)
                lowering->has_readers = reader_of(lowering, volume);
        if (!lowering->has_readers)
                return;
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                for (size_t k = 0; (volume = next_volume(lowering, part->workload.node, &k));)
                        add_reader(lowering, &part->workload, volume);
        /* Once a node uses a claim, the identity of the cluster is settled. */
        if (any_claim(lowering, NULL, is_used))
                return;
        lowering->identity_waits = first_unread(lowering, NULL);
        PART_EACH (part, lowering->parts, MR_PART_WORKLOAD)
                if (!lowering->identity_waits && part->workload.votes)
                        lowering->identity_waits = missing_voters(lowering, part->workload.role);
}

const char *reader_awaited(const Lowering *lowering, const char *node) {
        if (!lowering->has_readers || lowering->identity_waits)
                return lowering->identity_waits;
        return first_unread(lowering, node);
}

static bool has_owner(MrIdentity identity) {
        int64_t user = mr_number_or(identity.user, 0), group = mr_number_or(identity.group, -1);

        return user > 0 && user <= INT32_MAX && group >= 0 && group <= INT32_MAX;
}

void reader_copy_owner(MrTree *to, MrIdentity from) {
        if (!has_owner(from))
                return;
        mr_tree_set_int(to, "user", from.user.value);
        mr_tree_set_int(to, "group", from.group.value);
}

static void set_default(MrTree *context, const MrTree *asked, const char *key, MrNumber id) {
        if (!mr_tree_get(asked, key))
                mr_tree_set_int(context, key, id.value);
}

/* Another fsGroup would not do: the kubelet ignores it for NFS, and for a local volume that the
 * reader still has mounted. */
void reader_keep_owner(const Lowering *lowering, const MrWorkload *workload, MrTree *pod_spec) {
        MrTree *context = mr_tree_get(pod_spec, "securityContext");
        const MrTree *asked = mr_tree_get(workload->pod, "securityContext");
        const MrVolume *volume;

        /* With a template, any other node has already written its data as our default user. */
        if (asked && !mr_streq(lowering->aliases, MR_ALIASES_ADOPTED))
                return;
        for (size_t i = 0; (volume = next_volume(lowering, workload->node, &i));) {
                MrClaimFact claim = mr_claim_fact(lowering->facts, volume->claim);
                if (!has_owner(claim.identity))
                        continue;
                set_default(context, asked, "runAsUser", claim.identity.user);
                set_default(context, asked, "runAsGroup", claim.identity.group);
                set_default(context, asked, "fsGroup", claim.identity.group);
                return;
        }
}
