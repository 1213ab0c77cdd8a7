#pragma once

/* A tenant is a resource that lives inside the running system of another resource, as a topic or a
 * user lives in a cluster. Its kind has `about_kind`. It owns entities: named objects inside that
 * system. The core reads and writes the entities of all tenants of one system in batches. */

#include "facts.h"

typedef struct MrEntityName {
        const char *kind, *name;
} MrEntityName;

#define MR_OWNED_MAX 8U

/* The entities of one tenant. */
typedef struct MrOwned {
        MrEntityName items[MR_OWNED_MAX];
        size_t n;
        bool is_passive; /* it does not manage them, but they are no strays either */
} MrOwned;

/* In an offline plan all members are NULL. */
typedef struct MrEntityFact {
        const MrTree *found; /* NULL: it does not exist, or is unknown */
        const char *unknown; /* why it could not be read */
        const char *owner;   /* key of another tenant that manages it */
} MrEntityFact;

/* Answers only for entities that the tenant named in `owns`, or for all if a cluster owns them. */
MrEntityFact mr_facts_entity(const MrFacts *facts, const char *kind, const char *name);
/* Returns `text` with a mask for each text of the list `hidden`. The caller frees it. */
char *mr_entity_hide(const char *text, const MrTree *hidden);

/* The view of a tenant is a map: id (of the system), read_only (the resource comes from a file),
 * standalone (the section of millraced.yaml, when the system has no resource), common_name (of a
 * standalone daemon's client certificate), entities (by "KIND/NAME"). A cluster that owns its
 * entities has the last, and unknown (why they cannot be listed). */
#define MR_SYSTEM_VIEW "system"
/* A field of the status: "NAMESPACE/NAME" of the managed cluster that the tenant last belonged to.
 */
#define MR_TENANT_CLUSTER "cluster"
/* Reason of Ready=False when another tenant manages the same entity. */
#define MR_REASON_CONFLICT "ResourceConflict"
/* A key in the body of an entity that stands for a value that cannot be read back. After a
 * successful write the core adds it to the found body, until the daemon restarts. */
#define MR_ENTITY_REVISION "revision"
/* A key beside the revision: what the system answered to that write, if the protocol has answers.
 */
#define MR_ENTITY_ANSWER "answer"
/* A key in the `secrets` of an entity: a list of texts that an error of its write must not show. */
#define MR_ENTITY_HIDDEN "hidden"
/* A key in the body of an entity: true if the system creates the entity by itself. */
#define MR_ENTITY_INTERNAL "internal"
/* A key beside "error" in a body: true if the node that answered lacks a recent change. */
#define MR_ENTITY_BEHIND "behind"

/* A kind that is only described, by the names of entities that hold data. The body is {messages,
 * bytes, end, written, groups, error}. `end` changes with each write, `written` says that a message
 * is from the last MR_USAGE_SEC, and `groups` is the set of those that read it now. What could not
 * be read is absent, and `error` says why. */
#define MR_USAGE "Usage"
#define MR_USAGE_SEC 60

/* What becomes of a stray: an entity without a tenant. */
typedef enum MrStrayFate {
        MR_STRAY_IGNORE,
        MR_STRAY_REPORT,
        MR_STRAY_PRUNE,
        MR_STRAY_IMPORT,
} MrStrayFate;

typedef struct MrStray {
        const MrResource *cluster; /* NULL: standalone */
        const MrTree *standalone;
        const char *common_name; /* as in the view */
        const char *kind, *name;
        const MrTree *body;
        /* Whether a name matches ignored_users_pattern of `standalone`. NULL: there is none. */
        bool (*is_ignored)(const void *pattern, const char *name);
        const void *pattern;
} MrStray;

typedef struct MrTenantOps {
        /* The answer may depend on the last status, which resource->tree has. */
        void (*owns)(const MrResource *resource, MrArena *arena, MrOwned *ret);
        /* Whether a cluster accepts tenants of this kind from another namespace. */
        bool (*serves)(const MrResource *cluster, const MrKind *kind, const char *ns);
        /* For MR_STRAY_IMPORT it fills the map `resource` with the document to create. */
        MrStrayFate (*stray)(const MrStray *stray, MrTree *resource);
        /* The kinds of entity that `stray` may care about; `cluster` NULL: standalone. */
        MrStrings (*lists)(const MrResource *cluster, MrArena *arena);
        const char *protocol; /* of the cluster's probe that leads to the entities */
        /* May be NULL. Whether a cluster has no tenants, and adds entities to its own parts. */
        bool (*is_owner)(const MrResource *cluster);
        /* May be NULL. Whether the cluster's nodes need something for this tenant. The core keeps
         * such a tenant in memory, and adds it to the facts of its cluster. */
        bool (*concerns_cluster)(const MrResource *tenant);
        bool deletes_at_once; /* a deletion loses no data, so it needs no guard */
        /* The kind of entity that holds data; NULL: none. It outlasts a removed file for a while,
         * and the protocol describes its MR_USAGE. */
        const char *data_entity;
        /* The kind of cluster whose tenants a standalone daemon serves; NULL: none. */
        const char *standalone_kind;
        bool confirms_pruning; /* the removal of even one stray needs an approval */
} MrTenantOps;
