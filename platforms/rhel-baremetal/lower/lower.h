#pragma once

/* Lowering: neutral parts → the objects of a systemd host. Everything behind this header is pure.
 *
 * kind          name                 rank  payload
 * Distribution  SOFTWARE-VERSION     0     —
 * Artifacts     ID                   0     the list of artifacts
 * PrivatePorts  GROUP                0     lines for the control host's packet filter
 * Volume        CLAIM                1     —
 * File          NODE/FILE            2     the file's text
 * Unit          NODE                 3     —   (body.properties is what millrace-hostd applies)
 */

#include "adoption.h"
#include "facts.h"
#include "platform.h"
#include "rhel-baremetal/placement/homes.h"

enum {
        RANK_DISTRIBUTION,
        RANK_VOLUME,
        RANK_FILE,
        RANK_UNIT,
};

/* The state of one lowering. */
typedef struct Lowering {
        const char *ns;
        const MrParts *parts;
        const MrFacts *facts;
        MrManifests *out;
        MrArena *arena; /* of out */
        Homes homes;
        MrPairs ports;           /* "NODE/ENDPOINT" → port */
        MrPairs given;           /* set: "MACHINE PORT" */
        bool is_unadopted;       /* see lower_is_unadopted() */
        struct Filters *filters; /* see filter.c; NULL until a node needs it */
} Lowering;

int rhel_lower(const MrPlatformOps *ops, const char *ns, const MrParts *parts, const MrFacts *facts,
               MrManifests *ret, MrError *err);

/* The home of a node. Without a workload of this name, the home has only the common facts. */
Home lower_home(const Lowering *lowering, const char *node);
/* The facts of the node's host. Never NULL. */
const MrMachine *lower_host(const Lowering *lowering, const char *node);
/* Adds an object of a node, on its machine. */
MrManifest *lower_add(Lowering *lowering, MrManifest take_manifest);
/* Allocates a port for every endpoint, the standard one if it is free, and stores the choice. */
int lower_ports(Lowering *lowering, MrError *err) _must_check_;
/* Expands the references of `text` for one node. Returns 1 when a secret is not there yet;
 * *ret_pending then names it. *ret_is_secret is set when the text holds a secret's value; both may
 * be NULL. */
int lower_text(Lowering *lowering, const char *node, const char *text, const char **ret,
               bool *ret_is_secret, const char **ret_pending, MrError *err) _must_check_;
/* The name or address under which the node's host is reached. NULL if it is not known yet. */
const char *lower_address(const Lowering *lowering, const char *node);
/* The directory with the data of a claim, as the process sees it. */
const char *lower_claim_directory(Lowering *lowering, const MrVolume *volume);
/* The distribution the host offers for a workload. */
MrDistribution lower_distribution(const Lowering *lowering, const MrWorkload *workload);
/* More networks do not fit into a node's file. */
#define LOWER_NETWORKS_MAX 20000
/* Resolves peers to plain networks. An entry like "!10.1.0.0/16" is an exception to the network
 * before it. */
MrStrings lower_networks(MrArena *arena, const MrStrings *peers);
/* Adds a node's files for the packet filter. */
int lower_filter(Lowering *lowering, const char *node, MrError *err) _must_check_;
int lower_fence(Lowering *lowering, const MrWorkload *workload, MrError *err) _must_check_;
/* Keeps the other accounts of the control host from the private ports of all nodes. */
void lower_filter_control_host(Lowering *lowering);
/* What a new node waits for, because its host would admit everyone. NULL: nothing. */
const char *lower_filter_pending(const Lowering *lowering, const char *node);
/* Says who may connect, and warns about peers that cannot be enforced. */
void lower_filter_report(Lowering *lowering);
/* Adds a node's "ports" file. */
int lower_firewall(Lowering *lowering, const char *node, MrError *err) _must_check_;
/* Adds a node's "liveness" file, unless the launcher's defaults apply. */
int lower_liveness(Lowering *lowering, const MrWorkload *workload, MrError *err) _must_check_;
/* Fails when the configuration of the host is wrong where these parts depend on it. */
int lower_check_host(const Lowering *lowering, MrError *err) _must_check_;
/* The error in this distribution's entry of hostd.yaml, or NULL. */
const char *lower_distribution_problem(const Lowering *lowering, const MrWorkload *workload);
/* The reason to hold a node whose unit is masked, or NULL. */
const char *lower_mask(const Lowering *lowering, const char *node);
/* Why the Java of a running node could not start it again, or NULL. */
const char *lower_java_problem(const Lowering *lowering, const MrWorkload *workload);
/* The same for what its host reports: owners, modes and missing software. */
const char *lower_start_fault(const Lowering *lowering, const MrWorkload *workload);
/* Why the running node would not start with these properties, or NULL. */
const char *lower_port_problem(Lowering *lowering, const char *node, const MrTree *properties);
/* Takes the package's metrics agent out of the finished units of hosts that lack it, and warns
 * about nodes that run without it. */
void lower_supplied_agent(Lowering *lowering);
/* Warns about file systems that will be full soon. */
void lower_warn_of_growth(Lowering *lowering);
/* Warns about nodes whose host has got another name or Java. */
void lower_warn_of_changes(Lowering *lowering);
int lower_file(Lowering *lowering, const MrFile *file, MrError *err) _must_check_;
/* Lowers the node's set of artifacts, if it has one. */
void lower_artifacts(Lowering *lowering, const MrWorkload *workload);
/* The id of the node's set of artifacts, or NULL if it has none. */
const char *lower_artifacts_id(const Lowering *lowering, const char *node);
/* Why the set is not usable on the node's host yet, or NULL. An offline plan assumes that it is. */
const char *lower_artifacts_pending(const Lowering *lowering, const char *node, const char *id);
/* What a wanted and a found set have in common. The caller owns the body. */
MrManifest artifacts_manifest(const char *id);
void lower_volume(Lowering *lowering, const MrVolume *volume);
/* Why the node of this volume must not start: the disk is a foreign one, or has lost its data.
 * NULL: it may. */
const char *lower_volume_problem(Lowering *lowering, const MrVolume *volume);
/* The volume's storage class for a message, with its machine. */
const char *lower_class_text(const Lowering *lowering, const MrVolume *volume);
/* Whether this part is the first volume of its class on its machine. If so, returns the size that
 * all of them request. */
bool lower_is_first_of_class(const Lowering *lowering, size_t first, uint64_t *ret_asked);
void lower_warn_of_sizes(Lowering *lowering);
int lower_workload(Lowering *lowering, const MrWorkload *workload, MrError *err) _must_check_;

/* origin.c. Whether the nodes have origins, and no adoption of them has begun to finish. */
bool lower_is_unadopted(const Lowering *lowering);
/* What the node's host has recorded of its origin, or NULL. */
const MrTree *lower_origin_record(const Lowering *lowering, const char *node);
/* NULL for a volume whose data is in its claim. */
const char *lower_adopted_directory(const Lowering *lowering, const MrVolume *volume);
/* How the spec contradicts an adopted claim, or NULL. */
const char *lower_origin_problem(const Lowering *lowering, const MrVolume *volume);
bool lower_keeps_jars(const Lowering *lowering, const MrWorkload *workload);
/* Fills the MrAdoption, after the volumes are lowered. */
void lower_adoption(const Lowering *lowering);

/* environment.c */
#define START_FAULTS "start_faults"
typedef struct HostExtras {
        const MrTree *consents;      /* map by service */
        const MrTree *replaced_java; /* list of instances that started before their Java */
        const char *former_name;     /* the address that a renamed host keeps */
        const MrTree *java;          /* path, version, missing */
        const MrTree *start_faults;  /* map by instance: the lists of Observe */
} HostExtras;

HostExtras lower_host_extras(const Lowering *lowering, const char *machine);
