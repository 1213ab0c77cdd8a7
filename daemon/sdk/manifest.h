#pragma once

/* A manifest is one object of a platform (a unit, a file, a claim, later a StatefulSet), as data.
 * Wanted manifests come from lowering, found ones from observation; the diff of the two is the
 * plan. The body is what gets compared and printed; the payload is what gets applied and is never
 * compared (its digest is in the body). */

#include "part.h"

/* A carrier keeps objects and applies the steps on them. */
typedef enum MrCarrier {
        MR_CARRIER_PLATFORM, /* units, files, claims, objects of an API server */
        MR_CARRIER_STORE,    /* secrets that the daemon makes */
        MR_CARRIER_SYSTEM,   /* entities inside a running system */
        MR_CARRIER_RESOURCE, /* the resource itself, in the store or on an API server */
} MrCarrier;

/* The kind of a platform's copy of a secret in the store. */
#define MR_SECRET_COPY "SecretObject"

typedef struct MrManifest {
        MrCarrier carrier;
        const char *kind; /* the core never interprets a platform's kinds */
        const char *ns;
        const char
                *name; /* unique per kind and namespace: "my-cluster-kafka-0/server.properties" */
        const char *node;    /* the node it belongs to; NULL: shared by the whole resource */
        const char *owner;   /* found ones: "Kafka/default/my-cluster", or NULL */
        const char *machine; /* where it is, if the platform has several; else NULL */
        int rank;        /* applied in this order within a node, removed in the opposite order */
        bool is_secret;  /* the payload is masked when printed */
        bool is_file;    /* a file on a machine; its repair has a message id of its own */
        bool needs_disk; /* its step fails while a disk is missing, which must not block others */
        bool is_private; /* a file only the process that reads it may read */
        bool keep;       /* never removed because it is no longer wanted (storage) */
        bool is_retired; /* found ones: removed when not wanted, although it has no owner */
        bool is_in_use;  /* found ones: the process of the node has it open, so it is not removed
                                    before that restarts */
        bool lingers;    /* found ones: its process exits some time after the removal */
        bool restarts;   /* a changed body takes effect only when the node restarts */
        bool reloads;    /* the running process picks up a changed body by itself */
        bool expires;    /* a certificate, which expires even while its node is held */
        bool is_way;     /* leads clients to the node: created at once, changed or removed with the
                            node's restart; if shared, removed after the last node */
        const char *pending; /* what must exist before the payload is known: "secret my-user"; NULL:
                                complete */
        MrTree *body;        /* compared; owned by the manifests */
        const char *payload; /* applied; text; may be NULL */
        const char *probe;   /* of an entity that was read from a view; else NULL */
        bool is_of_procedure; /* see procedure.h */
} MrManifest;

/* The body of an observed manifest may be packed, which takes a third of the memory. Packed bodies
 * can be compared and shared. mr_body_unpack() takes either form and returns a copy. */
MrTree *mr_body_pack(MrTree *take_body);
MrTree *mr_body_unpack(const MrTree *body);

typedef struct MrManifests MrManifests;

MrManifests *mr_manifests_new(void);
MrManifests *mr_manifests_free(MrManifests *manifests);
DEFINE_CLEANUP(MrManifests *, mr_manifests_free);
MrArena *mr_manifests_arena(MrManifests *manifests);
/* Adds a copy of the struct; strings are copied into the arena, `body` is taken over. Returns the
 * stored one, valid until the next add. A manifest with the same kind, namespace and name is
 * replaced. */
MrManifest *mr_manifests_add(MrManifests *manifests, MrManifest take_manifest);
/* Does nothing if there is none. Its strings stay in the arena. */
void mr_manifests_remove(MrManifests *manifests, const char *kind, const char *ns,
                         const char *name);
/* Sorted by kind, namespace, name. */
size_t mr_manifests_size(const MrManifests *manifests);
const MrManifest *mr_manifests_at(const MrManifests *manifests, size_t i);
const MrManifest *mr_manifests_find(const MrManifests *manifests, const char *kind, const char *ns,
                                    const char *name);

/* Per-node results of lowering, including the fingerprint of everything that needs a restart. */
typedef struct MrNodeWanted {
        const char *node;
        const char *ns;
        const char *group;
        const char *role; /* the class of unit that runs it */
        int order;
        const char *fingerprint; /* NULL while something it depends on is pending */
        const MrTree
                *settings;   /* static settings, resolved; borrowed from the body of a manifest */
        const char *pending; /* why the fingerprint is not known */
        bool is_moving;      /* pending because its client address is not known yet */
        const char *restart; /* why it must restart despite a matching fingerprint; may be NULL */
        int64_t restart_sec; /* seconds until that restart, if the reason persists */
        /* The rest is for platforms that place nodes on machines. All may be NULL. */
        const char *machine;
        const char *placed; /* why a new node goes to that machine */
        const char *leaves; /* why it gives up its data here, to start empty on another machine */
        const char *rests;  /* why it stops and stays down */
        bool replaces_lost; /* it starts empty because its former machine is lost */
} MrNodeWanted;

/* Nodes are kept sorted by their order, then by name: the order of a cold start. */
MrNodeWanted *mr_manifests_add_node(MrManifests *manifests, MrNodeWanted node);
size_t mr_manifests_nodes(const MrManifests *manifests);
const MrNodeWanted *mr_manifests_node_at(const MrManifests *manifests, size_t i);
/* NULL: it is not wanted. */
const MrNodeWanted *mr_manifests_find_node(const MrManifests *manifests, const char *node);
/* Where an endpoint of a node is reached, for probes, status and people. */
typedef struct MrAddress {
        const char *node;
        const char *endpoint;
        const char *host; /* NULL: any machine, because the port is open on all */
        int64_t port;
        const char *at; /* observed IP address, for when the platform's names do not resolve; may be
                           NULL */
        int64_t at_port;
        bool is_passing; /* temporary: reported, but nothing is derived from it */
} MrAddress;

void mr_manifests_add_address(MrManifests *manifests, MrAddress address);
/* `endpoint` NULL: any endpoint of the node. */
const MrAddress *mr_manifests_find_address(const MrManifests *manifests, const char *node,
                                           const char *endpoint);
void mr_manifests_remember(MrManifests *manifests, const char *key, const char *value);
const MrPairs *mr_manifests_remembered(const MrManifests *manifests);
/* Advice that `describe` shows. It is no warning. */
void mr_manifests_hint(MrManifests *manifests, const char *text);
const MrStrings *mr_manifests_hints(const MrManifests *manifests);
/* The reason of the warning that the loss of one machine stops the resource, and how its
 * message begins. */
#define MR_SHARED_HOST "SharedHost"
#define MR_HOST_RISK "the loss of one host can stop it: "
void mr_manifests_note(MrManifests *manifests, bool blocks, const char *reason, const char *format,
                       ...) _printf_(4, 5);
#define mr_manifests_warn(manifests, ...) mr_manifests_note((manifests), false, __VA_ARGS__)
/* A blocking warning says that a part of the spec is not in force, like a wait of MR_GATE_SPEC. */
#define mr_manifests_block(manifests, ...) mr_manifests_note((manifests), true, __VA_ARGS__)
size_t mr_manifests_warnings(const MrManifests *manifests);
/* Returns whether the warning blocks. */
bool mr_manifests_warning_at(const MrManifests *manifests, size_t i, const char **ret_reason,
                             const char **ret_message);
