/* Turns the parts of a resource into the manifests that it should have. This is pure: all that it
 * knows of the machine is in the facts. */

#include <inttypes.h>
#include <string.h>

#include "adoption.h"
#include "claim.h"
#include "environment.h"
#include "fact-keys.h"
#include "node-notes.h"
#include "owner.h"
#include "processes.h"
#include "relocation.h"
#include "str.h"

#define ANY_ADDRESS "0.0.0.0:"
#define NODE_ID_MAX 253

/* The lowering of one node. */
typedef struct Node {
        const char *ns;
        const MrParts *parts;
        const MrFacts *facts;
        MrManifests *out;
        MrArena *arena;
        Config config;       /* only `root`, which observe_host() has put into the facts */
        const char *refusal; /* why the resource cannot run here; NULL: it can */
        const MrWorkload *workload;
        const char *pending; /* what its latest text lacks; NULL: nothing */
        bool is_secret;      /* of that text */
} Node;

static const char *address_of(MrArena *arena, const MrWorkload *workload) {
        return mr_arena_strf(arena, "127.0.1.%" PRId64, workload->node_id + 1);
}

/* --- references; see part.h */

static const char *lack_of(const Node *node, const char *what) {
        return mr_arena_strf(node->arena,
                             "a spec without %s; the platform processes cannot run this one", what);
}

static void resolve_address(Node *node, bool is_port, const char *argument, MrBuf *out) {
        char *endpoint = mr_arena_strdup(node->arena, argument), *name = strsep(&endpoint, "/");
        const MrAddress *address = mr_manifests_find_address(node->out, name, endpoint);

        if (!address)
                node->pending = mr_arena_strf(node->arena, "the address of %s", name);
        else if (is_port)
                mr_buf_printf(out, "%" PRId64, address->port);
        else
                mr_buf_puts(out, address->host);
}

/* An operand binds all addresses. Here the nodes share their ports, so each binds only its own. */
static void resolve_bind(Node *node, const char *endpoint, MrBuf *out) {
        const char *own = mr_arena_strf(node->arena, "%s/%s", node->workload->node, endpoint);

        if (mr_ends_with(mr_buf_text(out), ANY_ADDRESS)) {
                out->size -= strlen(ANY_ADDRESS);
                mr_buf_printf(out, "%s:", address_of(node->arena, node->workload));
        }
        resolve_address(node, true, own, out);
}

static void resolve_secret(Node *node, const char *argument, MrBuf *out) {
        char *key = mr_arena_strdup(node->arena, argument), *name = strsep(&key, "/");
        const char *value = mr_facts_secret(node->facts, name, key ?: "");

        node->is_secret = true;
        if (value)
                mr_buf_puts(out, value);
        else
                node->pending = mr_arena_strf(node->arena, "secret %s", name);
}

static int resolve(const char *what, const char *argument, MrBuf *out, void *userdata,
                   MrError *err _unused_) {
        Node *node = userdata;
        const char *name = node->workload->node;
        const MrVolume *volume = mr_parts_find_volume(node->parts, name, argument);

        if (mr_streq(what, "addr") || mr_streq(what, "host") || mr_streq(what, "port"))
                resolve_address(node, mr_streq(what, "port"), argument, out);
        else if (mr_streq(what, "bind"))
                resolve_bind(node, argument, out);
        else if (mr_streq(what, "secret"))
                resolve_secret(node, argument, out);
        else if (mr_streq(what, "dir") && volume)
                mr_buf_puts(out, claim_path(node->arena, &node->config, volume->claim, "data"));
        else if (mr_streq(what, "file"))
                mr_buf_puts(out, file_path(node->arena, &node->config, name, argument));
        else
                node->pending =
                        lack_of(node, mr_arena_strf(node->arena, "the %s %s", what, argument));
        return 0;
}

static const char *expand(Node *node, const char *text) {
        _cleanup_(mr_buf_wipe) MrBuf out = {};

        if (mr_expand(text ?: "", resolve, node, &out, NULL) < 0)
                node->pending = "a text with valid references";
        return mr_arena_strdup(node->arena, mr_buf_text(&out));
}

static void set_texts(Node *node, MrTree *body, const char *key, MrStrings texts) {
        MrTree *list = mr_tree_set(body, key, mr_tree_new_list());

        for (size_t i = 0; i < texts.n; i++)
                mr_tree_append(list, mr_tree_new_string(expand(node, texts.items[i])));
}

/* --- manifests */

/* The body has only a digest, because a plan prints bodies. */
static const MrManifest *lower_file(Node *node, const MrFile *file) {
        MrTree *body = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        node->pending = NULL;
        node->is_secret = false;
        const char *content = expand(node, file->content);
        mr_digest(content, strlen(content), digest);
        mr_tree_set_string(body, "digest", digest);
        return mr_manifests_add(
                node->out,
                (MrManifest){.kind = "File",
                             .ns = node->ns,
                             .node = file->node,
                             .name = mr_arena_strf(node->arena, "%s/%s", file->node, file->name),
                             .rank = RANK_FILE,
                             .is_file = true,
                             .is_secret = node->is_secret,
                             .restarts = file->effect == MR_EFFECT_RESTART,
                             .reloads = file->effect == MR_EFFECT_RELOAD,
                             .expires = file->shows != MR_SHOWS_NOTHING,
                             .pending = node->refusal ?: node->pending,
                             .body = body,
                             .payload = content});
}

/* Why the node must not start on this claim, or NULL. The core only compares the cluster's id. */
static const char *claim_problem(const Node *node, const MrVolume *volume, MrClaimFact found) {
        if (found.is_seen && (!mr_streq(found.identity.cluster_id, volume->cluster_id) ||
                              mr_number_or(found.identity.node_id, -1) != volume->node_id))
                return mr_arena_strf(node->arena, "%s is not the disk of %s; move it away",
                                     volume->claim, volume->node);
        return mr_claim_problem(node->facts, node->ns, volume, node->arena);
}

static const MrManifest *lower_volume(Node *node, const MrVolume *volume) {
        MrClaimFact found = mr_claim_fact(node->facts, volume->claim);
        MrTree *body = mr_tree_new_map();

        /* The daemon's record outlasts the loss of the whole directory. */
        mr_claim_record(node->out, node->ns, volume, found);
        mr_tree_set(body, MR_IDENTITY_KEY, mr_volume_identity(volume));
        mr_tree_set_int(body, "size", (int64_t) volume->size);
        mr_tree_set_bool(body, "delete", volume->delete_claim);
        mr_tree_set_string(body, "marker", volume->marker);
        set_texts(node, body, "marker_lines", volume->marker_lines);
        /* A lost claim is pending until a user allows an empty start. Only then is this applied. */
        bool is_lost = mr_claim_is_lost(node->facts, node->ns, volume);
        return mr_manifests_add(
                node->out,
                (MrManifest){.kind = "Volume",
                             .ns = node->ns,
                             .node = volume->node,
                             .name = volume->claim,
                             .rank = RANK_VOLUME,
                             .keep = !volume->delete_claim,
                             .pending = node->refusal ?: claim_problem(node, volume, found),
                             .body = body,
                             .payload = is_lost ? "empty" : NULL});
}

/* Adds what the running process depends on, and then the fingerprint of all that. */
static void add_running(Node *node, MrTree *body) {
        const MrWorkload *workload = node->workload;
        MrTree *settings = mr_tree_need_map(body, "settings");
        char fingerprint[MR_DIGEST_MAX];

        for (size_t i = 0; i < workload->settings.n; i++)
                mr_tree_set_string(settings, expand(node, workload->settings.items[i].key),
                                   expand(node, workload->settings.items[i].value));
        mr_tree_set_string(body, "version", workload->version);
        mr_tree_set_string(body, "main_class", workload->main_class);
        set_texts(node, body, "arguments", workload->arguments);
        set_texts(node, body, "jvm_options", mr_workload_compared_options(node->arena, workload));
        mr_tree_digest(body, fingerprint);
        mr_tree_set_string(body, "fingerprint", fingerprint);
}

/* Adds what changes without a restart. */
static void add_starting(Node *node, MrTree *body) {
        const MrWorkload *workload = node->workload;
        MrTree *ports = mr_tree_need_list(body, "ports");

        for (size_t i = 0; i < workload->notes.n; i++)
                if (mr_starts_with(workload->notes.items[i].key, MR_NODE_NOTE))
                        mr_tree_set_string(mr_tree_get(body, "settings"),
                                           workload->notes.items[i].key,
                                           workload->notes.items[i].value);
        PART_EACH (part, node->parts, MR_PART_ENDPOINT)
                if (part->endpoint.is_ready_check && mr_streq(part->endpoint.node, workload->node))
                        mr_tree_append(ports, mr_tree_new_int(part->endpoint.port));
        set_texts(node, body, "jvm_options", workload->jvm_options);
        set_texts(node, body, "directories", workload->directories);
        set_texts(node, body, "prepare_arguments", workload->prepare_arguments);
        mr_tree_set_string(body, "prepare_class", workload->prepare_class);
        mr_tree_set_string(body, "address", address_of(node->arena, workload));
        mr_tree_set_string(body, "role", workload->role);
        mr_tree_set_int(body, "order", workload->order);
        mr_tree_set_int(body, "stop_timeout_sec", workload->stop_timeout_sec);
}

/* An operand takes the first voters of a quorum from the claims that exist. So no node gets its
 * Process until all founders have theirs. */
static const char *founders_pending(const Node *node) {
        if (mr_facts_node(node->facts, node->workload->node))
                return NULL;
        PART_EACH (part, node->parts, MR_PART_VOLUME) {
                const MrPart *owner = mr_parts_find_workload(node->parts, part->volume.node);
                if (owner && owner->workload.is_founder &&
                    !mr_claim_fact(node->facts, part->volume.claim).is_seen &&
                    !mr_claim_is_known(node->facts, node->ns, &part->volume))
                        return mr_arena_strf(node->arena, "the storage of %s", part->volume.node);
        }
        return NULL;
}

static void lower_node(Node *node) {
        const MrWorkload *workload = node->workload;
        MrTree *body = mr_tree_new_map(), *digests = mr_tree_need_map(body, "files");
        const char *pending = node->refusal;

        PART_EACH (part, node->parts, MR_PART_VOLUME)
                if (mr_streq(part->volume.node, workload->node)) {
                        const MrManifest *volume = lower_volume(node, &part->volume);
                        pending = pending ?: volume->pending;
                        mr_tree_set_string(body, "claim", part->volume.claim);
                }
        PART_EACH (part, node->parts, MR_PART_FILE)
                if (mr_streq(part->file.node, workload->node)) {
                        const MrManifest *file = lower_file(node, &part->file);
                        pending = pending ?: file->pending;
                        if (file->restarts)
                                mr_tree_set(digests, part->file.name, mr_tree_copy(file->body));
                }
        add_running(node, body);
        add_starting(node, body);
        pending = pending ?: node->pending ?: founders_pending(node);
        mr_manifests_add(node->out, (MrManifest){.kind = "Process",
                                                 .ns = node->ns,
                                                 .node = workload->node,
                                                 .name = workload->node,
                                                 .rank = RANK_PROCESS,
                                                 .restarts = true,
                                                 .pending = pending,
                                                 .body = body});
        mr_manifests_add_node(
                node->out,
                (MrNodeWanted){.node = workload->node,
                               .ns = node->ns,
                               .group = workload->group,
                               .role = workload->role,
                               .order = workload->order,
                               .fingerprint =
                                       pending ? NULL : mr_tree_get_string(body, "fingerprint"),
                               .settings = mr_tree_get(body, "settings"),
                               .pending = pending});
}

/* --- what this platform refuses */

/* The launcher of hosts and pods reads the file "workspace", for variables and links. */
static const char *unsupported_part(const MrPart *part, const char *node) {
        if (part->kind == MR_PART_VOLUME && mr_streq(part->volume.node, node))
                return part->volume.is_ephemeral ? "ephemeral storage" : NULL;
        if (part->kind == MR_PART_ENDPOINT && mr_streq(part->endpoint.node, node))
                return part->endpoint.is_aside ? "a port for metrics or JMX" : NULL;
        if (part->kind == MR_PART_FILE && mr_streq(part->file.node, node))
                return mr_streq(part->file.name, "workspace") ? "variables or mounts" : NULL;
        return part->kind == MR_PART_ARTIFACTS ? "downloads" : NULL;
}

static const char *unsupported(const Node *node) {
        const MrWorkload *workload = node->workload;
        const MrTree *offered = mr_environment(node->facts)->host.distributions;
        const char *what = NULL;
        size_t n_volumes = 0;

        if (offered &&
            !mr_distribution_find(offered, workload->software, workload->version).is_seen)
                return mr_arena_strf(node->arena, "%s %s", workload->software, workload->version);
        if (workload->node_id < 0 || workload->node_id > NODE_ID_MAX)
                return "node ids above 253";
        if (mr_parts_origin(node->parts, workload->node) || mr_parts_relocation(node->parts)->mark)
                return "an adoption or a relocation";
        if (workload->memory_limit > 0 || workload->cpu_limit > 0)
                return "limits of memory or CPU";
        for (size_t i = 0; i < workload->settings.n; i++)
                if (mr_starts_with(workload->settings.items[i].key, MR_NODE_MOUNT))
                        return "mounts";
        for (size_t i = 0; i < mr_parts_size(node->parts); i++)
                what = what ?: unsupported_part(mr_parts_at(node->parts, i), workload->node);
        PART_EACH (part, node->parts, MR_PART_VOLUME)
                n_volumes += mr_streq(part->volume.node, workload->node);
        if (!workload->prepare_class || workload->contents.n > 0)
                return mr_arena_strf(node->arena, "%s nodes", workload->role);
        return n_volumes == 1 ? what : "several volumes per node";
}

/* An error of lower() would also stop the resource's deletion, so a refusal is a wait. */
static const char *refusal_of(Node *node) {
        const char *only = mr_tree_get_string(mr_facts_host(node->facts), "resource");

        PART_EACH (part, node->parts, MR_PART_WORKLOAD) {
                node->workload = &part->workload;
                if (only && !mr_streq(only, mr_owner_of_tags(node->arena, &part->workload.tags)))
                        return mr_arena_strf(node->arena,
                                             "another platform; processes runs only %s", only);
                const char *what = unsupported(node);
                if (what)
                        return lack_of(node, what);
        }
        return NULL;
}

int lower(const MrPlatformOps *ops _unused_, const char *ns, const MrParts *parts,
          const MrFacts *facts, MrManifests *ret, MrError *err _unused_) {
        Node node = {ns, parts, facts, ret, mr_manifests_arena(ret)};

        node.config.root = mr_tree_get_string(mr_facts_host(facts), "root") ?: "DIRECTORY";
        node.refusal = refusal_of(&node);
        /* The core takes the targets of its probes and the names of certificates from these. */
        PART_EACH (part, parts, MR_PART_ENDPOINT) {
                const MrPart *owner = mr_parts_find_workload(parts, part->endpoint.node);
                if (owner)
                        mr_manifests_add_address(
                                ret, (MrAddress){part->endpoint.node, part->endpoint.name,
                                                 address_of(node.arena, &owner->workload),
                                                 part->endpoint.port});
        }
        PART_EACH (part, parts, MR_PART_WORKLOAD) {
                node.workload = &part->workload;
                lower_node(&node);
        }
        return 0;
}
