/* Each node is a StatefulSet of one replica. So its pod returns while the daemon is down, and node
 * ids may have gaps. The set does not own the claims, so they can grow. Its strategy is OnDelete,
 * because the operand decides when a node may restart. */

#include <inttypes.h>
#include <string.h>

#include "aliases.h"
#include "internal/assumed.h"
#include "internal/certificates.h"
#include "internal/names.h"
#include "internal/node-parts.h"
#include "reserved.h"
#include "security.h"
#include "tracking.h"

const MrTree *lower_seen_set(const Lowering *lowering, const char *node) {
        const MrTree *sets = lowering->kube.sets;

        return mr_tree_size(sets) > 0 ? mr_tree_get(sets, mr_arena_strf(lowering->arena, "%s/%s",
                                                                        lowering->ns, node))
                                      : NULL;
}

static MrTree *set_body(Lowering *lowering, const MrWorkload *workload, MrTree *take_pod) {
        MrTree *body = object_new(lowering, "apps/v1", "StatefulSet",
                                  mr_set_name(workload->node).text, &workload->tags);
        MrTree *spec = mr_tree_need_map(body, "spec");
        MrTree *annotations = mr_tree_need_map(mr_tree_get(body, "metadata"), "annotations");

        mr_tree_set_string(annotations, ORDER_ANNOTATION,
                           mr_arena_strf(lowering->arena, "%d", workload->order));
        if (workload->stop_timeout_sec > GRACE_SEC)
                mr_tree_set_string(
                        annotations, STOP_ANNOTATION,
                        mr_arena_strf(lowering->arena, "%" PRId64, workload->stop_timeout_sec));
        if (pod_has_long_default(workload))
                mr_tree_set_string(annotations, REMOVAL_ANNOTATION,
                                   mr_arena_strf(lowering->arena, "%d", GRACE_SEC));
        if (lowering->flavor->assigns_users && user_is_ours(lowering, workload->node))
                mr_tree_set_string(annotations, WITHOUT_SCC_ANNOTATION, "true");
        aliases_record(lowering, body);
        mr_tree_set_int(spec, "replicas", 1);
        mr_tree_set_string(spec, "serviceName", workload->service);
        mr_tree_set_string(spec, "podManagementPolicy", "Parallel");
        mr_tree_set_string(mr_tree_need_map(spec, "updateStrategy"), "type", "OnDelete");
        object_set_labels(mr_tree_need_map(spec, "selector"), "matchLabels", &workload->selector);
        mr_tree_set(spec, "template", take_pod);
        return body;
}

/* Covers the template and the files that are read only at startup. Init containers are left out, so
 * the new launcher of an upgrade restarts nothing; but see count_init(). */
static const char *digest_of(const Lowering *lowering, const MrTree *pod, const NodeFiles *files) {
        _cleanup_buf_ MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        mr_json_write(pod, 0, &text);
        mr_buf_printf(&text, "\n%s", files->digest);
        mr_digest(mr_buf_text(&text), text.size, digest);
        return mr_arena_strdup(lowering->arena, digest);
}

/* The digest with those of `labels` that an earlier release inherited, if the node runs with it.
 * Releases from 0.3 to 0.6 differ from this one only by the labels of backups. */
static const char *former_digest(const Lowering *lowering, const MrNodeFact *fact,
                                 const MrTree *labels,
                                 bool (*was_inherited)(const Lowering *, const char *),
                                 const MrTree *pod, const NodeFiles *files) {
        _cleanup_(mr_tree_freep) MrTree *former = NULL;

        for (size_t i = 0; i < mr_tree_size(labels); i++) {
                const char *key = mr_tree_key(labels, i);
                if (!was_inherited(lowering, key) ||
                    mr_tree_get(mr_tree_find(pod, "metadata.labels", false), key))
                        continue;
                former = former ? former : mr_tree_copy(pod);
                object_copy(mr_tree_find(former, "metadata.labels", false), labels, key);
        }
        const char *digest = former ? digest_of(lowering, former, files) : NULL;
        return digest && mr_starts_with(fact->fingerprint, digest) ? digest : NULL;
}

/* A pod does not restart only to lose a label that is no longer inherited. Its resource may have
 * lost that label since, and a pod that its set has made since lacks it. */
static const char *fingerprint_of(const Lowering *lowering, const MrWorkload *workload,
                                  const MrTree *pod, const NodeFiles *files) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const MrResource *owner = workload->pod_tags.owner;
        _cleanup_(mr_tree_freep) MrTree *metadata = mr_tree_new_map();
        const char *former = NULL;

        if (owner && fact && fact->fingerprint) {
                object_set_labels(metadata, "labels", &owner->labels);
                const MrTree *labels = mr_tree_get(metadata, "labels"),
                             *of_pod = mr_tree_get(fact->object, "labels");
                former = former_digest(lowering, fact, labels, tracking_inherited_before, pod,
                                       files);
                former = former
                                 ?: former_digest(lowering, fact, labels, tracking_is_of_user, pod,
                                                  files);
                former = former
                                 ?: former_digest(lowering, fact, labels, tracking_is_of_backup,
                                                  pod, files);
                former = former
                                 ?: former_digest(lowering, fact, of_pod, tracking_is_of_backup,
                                                  pod, files);
        }
        return sizes_fingerprint(lowering, workload, former ?: digest_of(lowering, pod, files));
}

/* The image of an ImageStream is in the fingerprint in place of its name. */
static const char *fingerprint_with(const Lowering *lowering, const MrWorkload *workload,
                                    const char *image, MrTree *pod, const NodeFiles *files) {
        mr_tree_set_string(mr_tree_find(pod, "spec.containers[0]", false), "image", image);
        return fingerprint_of(lowering, workload, pod, files);
}

static bool runs_with(const MrNodeFact *fact, const char *fingerprint) {
        return strncmp(fact->fingerprint, fingerprint, strcspn(fingerprint, " ")) == 0;
}

/* The default image has a shorter form in a fingerprint than a named one. A pod does not restart
 * only because that image is no longer named. */
static const char *fingerprint_by_name(const Lowering *lowering, const MrWorkload *workload,
                                       MrTree *pod, const NodeFiles *files) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        const char *usual = fingerprint_of(lowering, workload, pod, files);

        if (!fact || !fact->fingerprint || runs_with(fact, usual))
                return usual;
        const char *named = fingerprint_with(lowering, workload,
                                             container_image(lowering, workload), pod, files);
        return runs_with(fact, named) ? named : usual;
}

/* What a user adds to the init containers can keep a pod from starting, so it takes turns too. Up
 * to 0.7 it was not in the fingerprint. It stays out while the set has it under such a fingerprint.
 */
static void count_init(const Lowering *lowering, const MrWorkload *workload, const MrTree *pod,
                       const char *image, NodeFiles *files) {
        if (mr_tree_size(workload->init) == 0)
                return;
        const MrTree *seen = lower_seen_set(lowering, workload->node);
        const char *of_set = mr_tree_get_string(seen, "fingerprint");
        _cleanup_(mr_tree_freep) MrTree *copy = mr_tree_copy(pod);
        const char *plain = fingerprint_by_name(lowering, workload, copy, files),
                   *resolved =
                           image ? fingerprint_with(lowering, workload, image, copy, files) : plain;

        if (of_set &&
            (sizes_have_same_digest(of_set, plain) || sizes_have_same_digest(of_set, resolved)) &&
            container_has_asked(mr_tree_get(seen, "init"), workload->init))
                return;
        const char *digest = digest_of(lowering, workload->init, files);
        memcpy(files->digest, digest, strlen(digest) + 1);
}

static void annotate_pod(const MrWorkload *workload, const NodeFiles *files,
                         const char *fingerprint, MrTree *pod) {
        MrTree *annotations = mr_tree_need_map(mr_tree_need_map(pod, "metadata"), "annotations");

        mr_tree_set_string(annotations, FINGERPRINT_ANNOTATION,
                           files->pending ? "pending" : fingerprint);
        mr_tree_set_string(annotations, SETTINGS_ANNOTATION, files->settings);
        mr_tree_set_string(annotations, VERSION_ANNOTATION, workload->version);
}

/* The host for the status. The pod reports the host that it learned; pods of older versions do
 * not. */
static const char *host_of(const Reached *reached, const MrNodeFact *fact) {
        const char *variable = reached->learned.variable, *asked = reached->learned.asked;

        if (reached->host || !fact || !variable)
                return reached->host;
        const char *learned = mr_tree_get_string(fact->learned, variable);
        return learned || (asked && !mr_streq(asked, "address:")) ? learned : fact->machine;
}

/* Returns false if the address is still pending. */
static bool add_address(Lowering *lowering, const MrWorkload *workload,
                        const MrEndpoint *endpoint) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        Reached reached;

        if (!lower_reach(lowering, workload->node, endpoint->name, &reached))
                return true;
        if (reached.is_reserved)
                mr_manifests_reserve_host(lowering->out, workload->node, endpoint->name,
                                          reached.reserved);
        if (reached.pending)
                return false;
        const char *host = host_of(&reached, fact);
        if (host)
                mr_manifests_add_address(lowering->out,
                                         (MrAddress){.node = workload->node,
                                                     .endpoint = endpoint->name,
                                                     .host = host,
                                                     .port = reached.port,
                                                     .at = fact ? fact->address : NULL,
                                                     .at_port = inner_port(endpoint),
                                                     .is_passing = !reached.host});
        return true;
}

static bool add_addresses(Lowering *lowering, const MrWorkload *workload) {
        bool all = true;

        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, workload->node)
                all = add_address(lowering, workload, &part->endpoint) && all;
        return all;
}

/* A route that is created again gets its host only then. So it needs the node's turn, and the
 * restart waits for a later pass. */
static void note_move(Lowering *lowering, MrNodeWanted *node) {
        NODE_PART_EACH (part, lowering->parts, MR_PART_ENDPOINT, node->node) {
                Reached reached;
                if (!lower_reach(lowering, node->node, part->endpoint.name, &reached) ||
                    !reached.is_moving)
                        continue;
                node->is_moving = true;
                node->pending = node->pending ? node->pending : "the generated host of its route";
        }
}

/* Specs from other operators take the name of the node for that of its pod. */
static void warn_of_missing_alias(const Lowering *lowering, const MrWorkload *workload) {
        if (lowering->aliases)
                return;
        const char *name =
                mr_arena_strf(lowering->arena, "//%s.%s.", workload->node, workload->service);
        NODE_PART_EACH (part, lowering->parts, MR_PART_FILE, workload->node) {
                const char *found = strstr(part->file.content, name);
                if (found)
                        return mr_manifests_warn(
                                lowering->out, "AdvertisedAddress",
                                "%.*s does not resolve, because the pod is called %s; write that "
                                "name, or {nodePodName}-0 in a template",
                                (int) strspn(found + 2, "abcdefghijklmnopqrstuvwxyz0123456789.-"),
                                found + 2, mr_pod_name(workload->node).text);
        }
}

/* The fingerprint of a pending node counts only if the node runs with it. Then no change needs a
 * restart, unless an image is on its way. */
static bool is_unchanged(Lowering *lowering, const MrWorkload *workload, const char *fingerprint) {
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);

        return fact && mr_streq(fact->fingerprint, fingerprint) &&
               !lower_built(lowering, workload).pending && !stream_awaited(lowering, workload);
}

static int check_length(const char *what, const char *name, size_t most, MrError *err) {
        if (strlen(name) <= most)
                return 0;
        return mr_fail(err, MR_INVALID, "metadata.name",
                       "the %s %s would have a name of more than %zu characters; use a shorter "
                       "name for the resource",
                       what, name, most);
}

/* The cache finds the node of a set with a shortened name in its selector. */
static int check_name(const Lowering *lowering, const MrWorkload *workload, MrError *err) {
        bool is_selected = false;

        if (strlen(workload->node) <= MR_SET_NAME_MAX ||
            mr_facts_node(lowering->facts, workload->node))
                return 0;
        for (size_t i = 0; i < workload->selector.n; i++)
                is_selected |= mr_streq(workload->selector.items[i].value, workload->node);
        int r = check_length("node", workload->node, is_selected ? MR_LABEL_MAX : MR_SET_NAME_MAX,
                             err);
        PART_EACH (part, lowering->parts, MR_PART_SERVICE)
                if (r >= 0)
                        r = check_length("Service", part->service.name, MR_LABEL_MAX, err);
        return r;
}

static void assume_node(const Lowering *lowering, const MrWorkload *workload,
                        const NodeFiles *files, const char *fingerprint) {
        if (!mr_assumed(lowering->facts))
                return;
        _cleanup_(mr_tree_freep) MrTree *settings = mr_json_parse(files->settings);
        const MrNodeFact *fact = mr_facts_node(lowering->facts, workload->node);
        Lowering resizing = *lowering;

        mr_assume_node(lowering->facts, workload,
                       (MrObservedNode){.fact = {.fingerprint = fingerprint, .settings = settings},
                                        .aliases = lowering->aliases});
        resizing.kube.resizes = mr_truth(true);
        if (fact && !mr_streq(fact->fingerprint, fingerprint) &&
            sizes_may_change(&resizing, workload, fact->fingerprint, fingerprint))
                mr_remark(lowering->facts, MR_DEPENDS,
                          "new CPU or memory alone needs no restart if Kubernetes can resize the "
                          "pod in place");
}

static const char *first_awaited(Lowering *lowering, const MrWorkload *workload, const char *file) {
        const char *awaited = lower_lacks_image(lowering, workload) ?: file;

        /* A new node waits for bootstrap addresses, which go into its certificate. */
        if (!awaited && !mr_facts_node(lowering->facts, workload->node))
                awaited = lower_awaited(lowering);
        return awaited ?: stream_awaited(lowering, workload);
}

int lower_workload(Lowering *lowering, const MrWorkload *workload, MrError *err) {
        NodeFiles files = {};

        int r = check_name(lowering, workload, err);
        if (r >= 0)
                r = check_image(lowering, workload, err);
        if (r >= 0)
                r = lower_files(lowering, workload, &files, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", workload->node);
        files.pending = first_awaited(lowering, workload, files.pending);
        warn_of_missing_alias(lowering, workload);
        MrTree *pod = lower_pod(lowering, workload, &files);
        const char *image = stream_image(lowering, workload);
        count_init(lowering, workload, pod, image, &files);
        const char *fingerprint = fingerprint_by_name(lowering, workload, pod, &files),
                   *kept = stream_kept_image(lowering, workload, image, fingerprint);
        if (image && !kept)
                fingerprint = fingerprint_with(lowering, workload, image, pod, &files);
        lower_pod_start(lowering, workload, &files, pod);
        const char *unwritable = security_check(lowering, workload, pod,
                                                is_unchanged(lowering, workload, fingerprint));
        files.pending = files.pending ?: unwritable;
        tracking_exclude_from_backup(lowering, mr_tree_get(pod, "metadata"), &workload->pod_tags);
        annotate_pod(workload, &files, fingerprint, pod);
        assume_node(lowering, workload, &files, fingerprint);
        MrTree *set = set_body(lowering, workload, pod);
        stream_fill_set(lowering, workload, image, kept, set);
        mr_manifests_add(lowering->out, (MrManifest){.kind = "StatefulSet",
                                                     .ns = lowering->ns,
                                                     .name = workload->node,
                                                     .node = workload->node,
                                                     .rank = RANK_SET,
                                                     .restarts = !sizes_only_relax(
                                                             lowering, workload, fingerprint),
                                                     .pending = files.pending,
                                                     .body = set});
        bool is_reached = add_addresses(lowering, workload);
        const char *terminating = lower_terminating(lowering, workload->node);
        if (terminating)
                mr_manifests_block(lowering->out, "ClaimTerminating", "%s", terminating);
        mr_manifests_forbid_restart(lowering->out, workload->node, terminating);
        MrNodeWanted node = {.node = workload->node,
                             .ns = lowering->ns,
                             .group = workload->group,
                             .role = workload->role,
                             .order = workload->order,
                             .fingerprint =
                                     files.pending && !is_unchanged(lowering, workload, fingerprint)
                                             ? NULL
                                             : fingerprint,
                             .pending = terminating ? terminating : files.pending,
                             .is_moving = files.pending && !is_reached};
        note_move(lowering, &node);
        lower_restart(lowering, workload, pod, &node);
        if (!node.restart)
                node.restart_sec = lower_disk_warning_delay(lowering, workload->node);
        if (lower_built(lowering, workload).recheck_sec > 0)
                node.restart_sec = lower_built(lowering, workload).recheck_sec;
        if (!files.pending) {
                node.fingerprint = lower_running(lowering, workload, pod, fingerprint);
                lower_unwritable(lowering, workload, fingerprint, &node);
        }
        mr_manifests_add_node(lowering->out, node);
        return 0;
}
