/* Converts the reply of millrace-hostd to manifests, nodes, claims and host facts. */

#include "batch.h"

#include <inttypes.h>
#include <string.h>

#include "aside.h"
#include "claim-fact.h"
#include "environment.h"
#include "fact-keys.h"
#include "internal/frozen-text.h"
#include "internal/observed.h"
#include "node-fact.h"
#include "node-version.h"
#include "owner.h"
#include "relocation.h"
#include "restart.h"
#include "retained.h"
#include "rhel-baremetal/lower/lower.h"
#include "rhel-baremetal/lower/private-ports.h"
#include "rhel-baremetal/names.h"
#include "str.h"
#include "unready.h"

typedef struct Seen {
        MrArena *arena;
        const MrTree *observed;
        MrObservation *out;
} Seen;

static const char *owner_of(const Seen *seen, const MrTree *instance) {
        const MrTree *volumes = mr_tree_get(mr_tree_get(instance, "unit"), "volumes");
        const char *claim = mr_tree_get_string(mr_tree_at(volumes, 0), "claim");
        const MrTree *found =
                claim ? mr_tree_get(mr_tree_get(seen->observed, "claims"), claim) : NULL;

        if (!claim)
                return mr_tree_get_string(mr_tree_get(instance, "unit"), "owner");
        return mr_owner_read(seen->arena,
                             mr_tree_get_string(mr_tree_get(found, "identity"), "cluster"));
}

static void add_files(Seen *seen, const MrTree *instance, const char *ns, const char *node,
                      const char *owner) {
        const MrTree *files = mr_tree_get(instance, "files");

        for (size_t i = 0; i < mr_tree_size(files); i++) {
                MrTree *body = mr_tree_new_map();
                mr_tree_set_string(body, "class", mr_tree_get_string(instance, "class"));
                mr_tree_set_string(body, "digest", mr_tree_string(mr_tree_at(files, i)));
                mr_manifests_add(seen->out->found,
                                 (MrManifest){
                                         .kind = "File",
                                         .is_file = true,
                                         .ns = ns,
                                         .node = node,
                                         .owner = owner,
                                         .rank = RANK_FILE,
                                         .body = body,
                                         .name = mr_arena_strf(seen->arena, "%s/%s", node,
                                                               mr_tree_key(files, i)),
                                 });
        }
}

/* hostd disables a unit when its removal begins. A masked one always counts as enabled. */
static bool stops_without_removal(const Seen *seen, const MrTree *instance, const char *ns,
                                  const char *node) {
        return mr_streq(mr_tree_get_string(instance, "state"), "stopping") &&
               mr_tree_get_bool(instance, "enabled", false) &&
               !mr_tree_has_string(mr_tree_get(seen->out->host, MR_MACHINE_KEY(masked)),
                                   instance_name(seen->arena, ns, node));
}

static void add_unit(Seen *seen, const MrTree *instance, const char *ns, const char *node,
                     const char *owner) {
        MrTree *properties = mr_tree_get(instance, "unit");

        if (mr_tree_type(properties) != MR_TREE_MAP)
                return;
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "class", mr_tree_get_string(instance, "class"));
        mr_tree_set_string(body, "dropin", mr_tree_get_string(instance, "dropin"));
        mr_tree_set_bool(body, MR_ENABLED_KEY, mr_tree_get_bool(instance, "enabled", false));
        mr_tree_set(body, "properties", mr_tree_share(properties));
        mr_manifests_add(seen->out->found,
                         (MrManifest){
                                 .kind = "Unit",
                                 .ns = ns,
                                 .name = node,
                                 .node = node,
                                 .owner = owner,
                                 .rank = RANK_UNIT,
                                 .lingers = stops_without_removal(seen, instance, ns, node),
                                 .body = body,
                         });
}

/* If the block is removed and the old unit starts, it fails on the ports of our running node. So
 * that node stays taken. */
static void add_origin(MrArena *arena, const MrTree *origin, bool has_unit, MrObservedNode *node) {
        const char *service = mr_tree_get_string(origin, "service");
        int64_t pid = mr_tree_get_int(origin, "pid", 0);
        bool is_taken = mr_tree_get_bool(origin, "taken", false);

        if (!service || mr_tree_get_bool(origin, "finished", false))
                return;
        node->fact.owner = mr_tree_get_string(origin, "owner");
        node->foreign =
                (MrForeignFact){MR_FOREIGN_TAKEN, .has_own = has_unit || node->fact.pid > 0};
        bool stops = mr_tree_get_bool(origin, "stopping", false) && !node->foreign.has_own;
        if (is_taken && !stops && (pid == 0 || node->fact.state == MR_NODE_RUNNING))
                return;
        node->foreign.state = is_taken && stops ? MR_FOREIGN_STOPPING : MR_FOREIGN_RUNS;
        node->foreign.is_withdrawn = node->fact.state == MR_NODE_STOPPING;
        node->fact = (MrNodeFact){
                .state = stops     ? MR_NODE_STOPPING
                         : pid > 0 ? MR_NODE_RUNNING
                                   : MR_NODE_STOPPED,
                .since = mr_tree_get_int(origin, "since", 0),
                .message = pid > 0 || stops
                                   ? ""
                                   : mr_arena_strf(arena,
                                                   "its old unit does not run it" FROZEN_SEE
                                                   "systemctl status %s",
                                                   service),
                .pid = pid,
                .version = mr_tree_get_string(origin, "version"),
                .address = node->fact.address,
                .where = service,
                .owner = node->fact.owner,
                .role = node->fact.role,
        };
}

const char *answer_node(MrArena *arena, const MrTree *observed, size_t i, MrObservedNode *ret) {
        const MrTree *instances = mr_tree_get(observed, "instances"),
                     *instance = mr_tree_at(instances, i),
                     *running = mr_tree_get(instance, "running"),
                     *unit = mr_tree_get(instance, "unit"), *host = mr_tree_get(observed, "host");
        const char *class = mr_tree_get_string(instance, "class"), *ns, *node;
        int state = mr_node_state_from_name(mr_tree_get_string(instance, "state"));

        if (!instance)
                return NULL;
        *ret = (MrObservedNode){};
        ret->fact = (MrNodeFact){
                .state = state < 0 ? MR_NODE_UNKNOWN : (MrNodeState) state,
                .since = mr_tree_get_int(instance, "since", 0),
                .message = mr_tree_get_string(instance, "message"),
                .restarts = mr_tree_get_int(instance, "restarts", 0),
                .pid = mr_tree_get_int(instance, "pid", 0),
                .fingerprint = mr_tree_get_string(running, "fingerprint"),
                .settings = mr_tree_get(running, "settings"),
                .version = mr_tree_get_string(running, "version"),
                .address = mr_tree_get_string(host, MR_MACHINE_KEY(address))
                                   ?: mr_tree_get_string(host, MR_MACHINE_KEY(fqdn)),
                .where = mr_arena_strf(arena, "%s@%s.service", class, mr_tree_key(instances, i)),
                .owner = owner_of(&(Seen){.arena = arena, .observed = observed}, instance),
                .role = class,
                .order = (int) mr_tree_get_int(unit, "order", 0),
                .applied = mr_tree_get(unit, "settings"),
        };
        add_origin(
                arena,
                mr_tree_get(mr_tree_get(host, MR_MACHINE_KEY(origins)), mr_tree_key(instances, i)),
                mr_tree_type(unit) == MR_TREE_MAP, ret);
        instance_split(arena, mr_tree_key(instances, i), &ns, &node);
        return mr_arena_strf(arena, "%s/%s", ns, node);
}

static const char *fault_key(const MrTree *fault) {
        if (mr_tree_get_bool(fault, "silent", false))
                return MR_SILENT_DISK_KEY;
        return mr_tree_get_bool(fault, "repairable", false) ? MR_WRONG_PERMISSIONS_KEY
                                                            : MR_CANNOT_START_KEY;
}

MrTree *answer_node_extras(const MrTree *observed, size_t i, MrTree *node) {
        const MrTree *instance = mr_tree_at(mr_tree_get(observed, "instances"), i);
        int64_t killed = mr_tree_get_int(instance, "killed", 0),
                began = mr_tree_get_int(instance, "started_usec", 0);
        const MrTree *faults = mr_tree_get(instance, START_FAULTS);

        for (size_t k = mr_tree_size(faults); k-- > 0;)
                mr_tree_set_string(node, fault_key(mr_tree_at(faults, k)),
                                   mr_tree_get_string(mr_tree_at(faults, k), "message"));
        if (began > 0)
                mr_tree_set_int(node, MR_BEGAN_KEY, began);
        if (mr_tree_get(instance, "unit"))
                mr_tree_set(node, MR_LIMITS_KEY, mr_limits_copy(mr_tree_get(instance, "unit")));
        if (killed > 0)
                mr_tree_set_int(node, MR_KILLED_KEY, killed);
        mr_tree_set_bool(node, MR_SETS_BOOT_KEY, true);
        return mr_node_set_applied_version(
                node, mr_tree_get_string(mr_tree_get(instance, "unit"), "version"));
}

/* A host does not say whose socket it is. A port in the JVM options of a process gets its name. */
static void name_sockets(Seen *seen, const char *name, const MrTree *options) {
        MrTree *listening = mr_tree_get(seen->out->host, MR_MACHINE_KEY(listening));

        for (size_t i = 0; i < mr_tree_size(options); i++)
                for (const char *at = mr_tree_string(mr_tree_at(options, i)) ?: "";
                     (at = strpbrk(at, "=:")); at++) {
                        _cleanup_free_ char *port =
                                mr_strndup(at + 1, strspn(at + 1, "0123456789"));
                        if (mr_tree_get(listening, port))
                                mr_tree_set_string(listening, port, name);
                }
}

static void add_instance(Seen *seen, const char *name, const MrTree *instance) {
        const char *ns, *node, *owner = owner_of(seen, instance);
        const MrTree *port =
                mr_tree_at(mr_tree_get(mr_tree_get(instance, "unit"), "ready_ports"), 0);

        instance_split(seen->arena, name, &ns, &node);
        add_files(seen, instance, ns, node, owner);
        add_unit(seen, instance, ns, node, owner);
        name_sockets(seen, name, mr_tree_get(mr_tree_get(instance, "running"), "jvm_options"));
        if (mr_tree_get(instance, START_FAULTS))
                mr_tree_set(mr_tree_need_map(seen->out->host, START_FAULTS), name,
                            mr_tree_copy(mr_tree_get(instance, START_FAULTS)));
        if (port)
                mr_tree_set(mr_tree_need_map(seen->out->host, MR_MACHINE_KEY(first_ports)),
                            mr_arena_strf(seen->arena, "%s/%s", ns, node), mr_tree_copy(port));
}

/* The node whose unit, or whose running process, has the claim among its volumes; NULL: none. */
static const char *user_of(const Seen *seen, const char *claim, const char *which) {
        const MrTree *instances = mr_tree_get(seen->observed, "instances");

        for (size_t i = 0; i < mr_tree_size(instances); i++) {
                const MrTree *volumes =
                        mr_tree_get(mr_tree_get(mr_tree_at(instances, i), which), "volumes");
                if (mr_tree_element(volumes, "claim", claim)) {
                        const char *ns, *node;
                        instance_split(seen->arena, mr_tree_key(instances, i), &ns, &node);
                        return node;
                }
        }
        return NULL;
}

static bool is_kept(const MrTree *claim) {
        return mr_tree_get_bool(claim, "restored", false) ||
               !(mr_tree_get_bool(claim, "delete", false) ||
                 mr_tree_get_bool(claim, "ephemeral", false));
}

static MrClaimFact claim_fact(const Seen *seen, const char *name, const MrTree *record) {
        const char *path = mr_tree_get_string(record, "path");
        MrClaimFact claim = {
                .is_seen = true,
                .identity = mr_identity_read(mr_tree_get(record, "identity")),
                .node = user_of(seen, name, "unit"),
                .directory = mr_tree_get_string(record, "directory")
                                     ?: path ? mr_arena_strf(seen->arena, "%s/data", path)
                                             : NULL,
                .held_data = mr_tree_get_truth(record, "prepared"),
                .lost_data = mr_tree_get_truth(record, "lost"),
                .ephemeral = mr_tree_get_truth(record, "ephemeral"),
                /* A host only records a claim's size, and counts it in placement. */
                .may_shrink = true,
                .storage_class = mr_tree_get_string(record, "storage_class"),
                .size = mr_tree_get_number(record, "size"),
                .capacity = mr_tree_get_number(record, "capacity"),
                .used = mr_tree_get_number(record, "used"),
                .space = mr_space_read(mr_tree_get(record, "space")),
                .reserve = mr_tree_get_number(record, "reserve"),
                .kept = mr_truth(is_kept(record)),
                .sets_aside =

                        mr_tree_get_int(seen->out->host, MR_MACHINE_KEY(set_aside_hours), 0) > 0,
        };

        /* hostd answers both questions with one look at the marker. */
        claim.lost_data.no |= mr_truth_is_known(claim.held_data) && !mr_tree_get(record, "lost");
        claim.has_too_many_files = !claim.used.is_known && mr_tree_get(record, "used");
        return claim;
}

/* The compared fields: the identity of the data and the requested properties. */
static MrTree *claim_body(const MrTree *claim) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set(body, MR_IDENTITY_KEY, mr_tree_copy(mr_tree_get(claim, "identity")));
        mr_tree_set_int(body, "size", mr_tree_get_int(claim, "size", 0));
        mr_tree_set_bool(body, "delete", mr_tree_get_bool(claim, "delete", false));
        mr_tree_set_string(body, "marker", mr_tree_get_string(claim, "marker"));
        mr_tree_set_string(body, MR_HANDED_OVER_KEY, mr_tree_get_string(claim, MR_HANDED_OVER_KEY));
        if (mr_tree_get_bool(claim, "lost", false))
                mr_tree_set_bool(body, "lost", true);
        if (mr_tree_get_bool(claim, "outgrown", false))
                mr_tree_set_string(body, "reissue", "its disk has grown");
        if (mr_tree_get_bool(claim, "restored", false))
                mr_tree_set_string(body, "reissue", "it was restored");
        return body;
}

static void add_claim(Seen *seen, const char *name, const MrTree *claim) {
        MrClaimFact fact = claim_fact(seen, name, claim);
        const char *ns, *plain, *user = user_of(seen, name, "running");

        instance_split(seen->arena, name, &ns, &plain);
        mr_manifests_add(seen->out->found,
                         (MrManifest){
                                 .kind = "Volume",
                                 .needs_disk = true,
                                 .ns = ns,
                                 .name = plain,
                                 .node = user ? user : fact.node,
                                 .rank = RANK_VOLUME,
                                 .keep = !fact.kept.no,
                                 .is_in_use = user != NULL,
                                 .body = claim_body(claim),
                                 .owner = mr_owner_read(seen->arena, fact.identity.cluster),
                         });
        mr_tree_set(seen->out->claims, mr_arena_strf(seen->arena, "%s/%s", ns, plain),
                    mr_claim_carry_mark(mr_claim_write(&fact), claim));
}

static bool convert_aside(const Seen *seen, MrTree *entry) {
        const char *claim = mr_tree_get_string(entry, "claim"),
                   *id = mr_tree_get_string(entry, "id"), *ns, *plain;
        const MrTree *identity = mr_tree_get(entry, "identity");

        if (!claim || !id || !mr_tree_get_string(entry, "name"))
                return false;
        instance_split(seen->arena, mr_arena_strdup(seen->arena, claim), &ns, &plain);
        mr_tree_set_string(entry, "ns", ns);
        mr_tree_set_string(entry, "claim", plain);
        mr_tree_set_string(entry, "cluster", mr_tree_get_string(identity, "cluster"));
        mr_tree_set_string(entry, "role", mr_tree_get_string(identity, "role"));
        if (id[0] == 'c')
                mr_tree_set_bool(entry, "with_cluster", true);
        return true;
}

/* A storage class with a problem may hide data. */
static void add_set_aside(const Seen *seen) {
        MrTree *host = seen->out->host, *list = mr_tree_get(host, MR_ENVIRONMENT_KEY(aside));

        for (size_t i = mr_tree_type(list) == MR_TREE_LIST ? mr_tree_size(list) : 0; i-- > 0;)
                if (!convert_aside(seen, mr_tree_at(list, i)))
                        mr_tree_remove_at(list, i);
        if (mr_tree_size(mr_tree_get(host, MR_MACHINE_KEY(problems))) > 0)
                mr_tree_set_bool(host, MR_ENVIRONMENT_KEY(is_aside_partial), true);
}

/* Do not request a download that is running or has just failed. */
static bool needs_no_fetch(MrDistribution entry) {
        return mr_streq(entry.state, "ready") || mr_streq(entry.state, "fetching") ||
               (mr_streq(entry.state, "failed") && entry.may_retry.no);
}

MrManifest artifacts_manifest(const char *id) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "id", id);
        return (MrManifest){
                .kind = "Artifacts",
                .ns = "",
                .name = id,
                .rank = RANK_DISTRIBUTION,
                .keep = true, /* millrace-hostd removes a set that no unit uses */
                .body = body,
        };
}

static void add_artifacts(Seen *seen) {
        const MrTree *sets = mr_tree_get(seen->out->host, MR_MACHINE_KEY(artifacts));

        for (size_t i = 0; mr_tree_type(sets) == MR_TREE_MAP && i < mr_tree_size(sets); i++)
                if (needs_no_fetch(mr_distribution_read(mr_tree_at(sets, i))))
                        mr_manifests_add(seen->out->found,
                                         artifacts_manifest(mr_tree_key(sets, i)));
}

static void add_distributions(Seen *seen) {
        const MrTree *list = mr_tree_get(seen->out->host, MR_MACHINE_KEY(distributions));

        for (size_t i = 0; i < mr_tree_size(list); i++) {
                MrDistribution entry = mr_distribution_read(mr_tree_at(list, i));
                const char *software = entry.software, *version = entry.version;
                if (!software || !version || !needs_no_fetch(entry))
                        continue;
                MrTree *body = mr_tree_new_map();
                mr_tree_set_string(body, "software", software);
                mr_tree_set_string(body, "version", version);
                mr_tree_set_string(body, "state", "ready");
                mr_manifests_add(
                        seen->out->found,
                        (MrManifest){
                                .kind = "Distribution",
                                .ns = "",
                                .rank = RANK_DISTRIBUTION,
                                .keep = true,
                                .body = body,
                                .name = mr_arena_strf(seen->arena, "%s-%s", software, version),
                        });
        }
}

bool protocol_is_older(const MrTree *observed) {
        return mr_tree_get_int(observed, "version", PROTOCOL) < PROTOCOL;
}

int protocol_check(const MrTree *observed, bool is_local, MrError *err) {
        int64_t accepts = mr_tree_get_int(observed, "accepts", 0);

        if (is_local && protocol_is_older(observed))
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the millrace-hostd of an older package still runs; stop it: "
                               "systemctl stop millrace-hostd");
        if (accepts > PROTOCOL)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "millrace-hostd is newer than this millraced: it takes version "
                               "%" PRId64 " of its protocol or newer, and this one speaks %d; "
                               "install the newer millrace again",
                               accepts, PROTOCOL);
        return 0;
}

int answer_check(const MrTree *observed, MrError *err) {
        if (mr_tree_get_int(observed, "version", 0) < 1 ||
            mr_tree_type(mr_tree_get(observed, "instances")) != MR_TREE_MAP ||
            mr_tree_type(mr_tree_get(observed, "claims")) != MR_TREE_MAP ||
            mr_tree_type(mr_tree_get(observed, "host")) != MR_TREE_MAP)
                return mr_fail(err, MR_TRANSIENT, NULL,
                               "the answer of millrace-hostd is incomplete; nothing is changed "
                               "until a complete one arrives");
        return 0;
}

int answer_objects(const MrTree *observed, MrObservation *ret, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const MrTree *instances = mr_tree_get(observed, "instances"),
                     *claims = mr_tree_get(observed, "claims");

        int r = answer_check(observed, err);
        if (r < 0)
                return r;
        *ret = (MrObservation){
                .found = mr_manifests_new(),
                .nodes = mr_tree_new_map(),
                .claims = mr_tree_new_map(),
                .host = mr_tree_copy(mr_tree_get(observed, "host")),
        };
        Seen seen = {.arena = arena, .observed = observed, .out = ret};
        for (size_t i = 0; i < mr_tree_size(instances); i++)
                add_instance(&seen, mr_tree_key(instances, i), mr_tree_at(instances, i));
        for (size_t i = 0; i < mr_tree_size(claims); i++)
                add_claim(&seen, mr_tree_key(claims, i), mr_tree_at(claims, i));
        add_distributions(&seen);
        add_artifacts(&seen);
        private_ports_add_found(arena, ret->host, ret->found);
        add_set_aside(&seen);
        mr_tree_set_bool(ret->host, MR_FINAL_STOP, true);
        return 0;
}

int observation_of_host(MrTree *take_observed, MrObservation *ret, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *observed = take_observed;
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrObservedNode node = {};
        const char *key;
        int r = answer_objects(observed, ret, err);

        for (size_t i = 0; r >= 0 && (key = answer_node(arena, observed, i, &node)); i++)
                mr_tree_set(ret->nodes, key, answer_node_extras(observed, i, mr_node_write(&node)));
        return r;
}
