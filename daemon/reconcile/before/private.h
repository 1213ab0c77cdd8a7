#pragma once

#include "before.h"
#include "internal/assumed.h"
#include "reconcile/desire.h"

#define NOT_COMPARED "not compared: "

/* The cluster of a tenant or a pool. A cluster is its own home. */
typedef struct Home {
        const char *key;
        const struct Item *cluster;  /* NULL if the files only name it */
        const struct Item *namesake; /* then perhaps one that does not accept this namespace */
        const char *why_not;         /* the daemon gives this tenant no cluster */
} Home;

/* One resource. The trees are what its passes over the old files have left, and may be NULL. */
typedef struct Item {
        char *key;
        Document *old, *next; /* one may be NULL */
        const MrResource *any;
        Home old_home, home; /* equal if one side lacks the resource */
        MrManifests *objects;
        MrTree *status, *views, *records;
        MrTree *baseline; /* the report of the last of those passes */
        const char *flaw; /* the path of its error */
        MrTree *faults;   /* the warnings of the first pass, which later ones may drop */
        bool is_busy;     /* those passes left something to do */
        bool was_passive;
        const char *corrected; /* the flaw for which `old` is not as in the files; see mend.c */
        Document *mended;      /* owns such an `old` */
        MrTree *specs, *trust;
        MrTree *ephemeral; /* the set of nodes with a volume that ends with their process */
} Item;

/* What would exist if the old files were applied. */
typedef struct World {
        const OfflineArgs *args;
        MrArena *arena;
        Item *items; /* sorted by key */
        size_t n;
        const Item **shared; /* those that the pass of another may list */
        size_t n_shared;
        MrTree *nodes, *claims; /* as in MrObservation */
        MrTree *entities; /* key of a cluster → "KIND/NAME" → {found, owner} or {unknown} */
        MrTree *taken;    /* "CLUSTER KIND/NAME" → the new tenant that creates this entity */
        MrTree *listed;   /* key of a cluster → KIND → NAME → {ns, size} */
        MrTree *notes;    /* key of a cluster → as MR_NOTES_FACT, from the new files */
        MrTree *secrets;  /* namespace → as in MrAssumed */
        MrTree *tenants;  /* "KIND CLUSTER" → {total, deleted} */
        MrTree *flawed; /* key → report. Only a corrected one is also an item, as if it were new */
        MrTree *partial; /* key of a cluster → that of a flawed pool */
        MrTree *read;    /* borrowed from BeforeInput */
} World;

typedef struct Pass {
        World *world;
        Item *item;
        bool is_old;
        Document document; /* a shallow copy with a tree of its own, which has the status */
        MrAssumed assumed;
        MrFacts *facts;
        Desire *desire;
        Plan *plan;        /* NULL after an error, which is in the report */
        const char *flaw;  /* the path of that error */
        bool lacks_entity; /* the files do not tell what the cluster has of this tenant */
} Pass;

/* world.c */
World before_world_make(const OfflineArgs *args, const BeforeInput *input);
void before_world_done(World *world);
const Item *before_world_get(const World *world, const char *key);
const Item *before_world_find(const World *world, const char *kind, const char *ns,
                              const char *name);
/* Counts the tenants of this kind in the same cluster. */
MrTree *before_world_siblings(const World *world, const Item *tenant);
void before_world_count_deletion(const World *world, const Item *tenant);
const MrTenantOps *before_world_tenant_ops(const World *world, const MrResource *resource);
/* The new value of an annotation that asks for an action, or NULL. `item` may be NULL. */
const char *item_request(const Item *item, const char *annotation);
bool item_is_old_request(const Item *item);
bool item_is_edited(const Item *item);
/* Whether a changed label ends what this tenant has in its cluster; see internal/tenant-leaving.h.
 * The old files must have been planned. */
bool item_leaves(const Item *item);
/* Whether this is a tenant that the edit can affect only through other resources. */
bool item_is_bystander(const Item *item);

/* flaws.c. Fills `flawed` and `partial`, while the items still hold all valid documents. */
void flaws_judge(const World *world, const BeforeInput *input);

/* mend.c */
/* Whether the flaw at `path` may be none for another tool. */
bool mend_may_have_run(const MrTree *tree, const char *path);
/* `flawed` is a list of BeforeInput. */
bool mend_could_not_run(const MrTree *flawed);
void mend_documents(World *world, const BeforeInput *input);
/* For a cluster whose old files have no plan. Returns whether they have one now. */
bool mend_cluster(World *world, Item *cluster);

/* refusals.c. The last two take each entry that fails the review out of its list. */
void before_fail(MrTree *report, const char *message);
void refusals_of_warnings(const Item *item, MrTree *list, MrTree *report);
void refusals_of_waits(const Pass *pass);

/* codes.c */
void before_count_one(const MrTree *report, BeforeCounts *counts);

/* home.c */
void item_find_homes(const World *world, Item *item);

/* listing.c */
void listing_add_facts(const Pass *pass);
/* Adds what a pass wants, if it stays. */
void listing_note(const Pass *pass);

/* pass.c */
MrOwned paper_pass_owned(const Pass *pass, MrArena *arena);
/* Whether this is a tenant that only reads what it names. */
bool paper_pass_is_passive(const Pass *pass);
void paper_pass_run(Pass *pass);
/* Why a plain plan refuses this tenant without its cluster, or NULL. The caller frees it. */
char *paper_pass_check(World *world, Item *item);
void paper_pass_done(Pass *pass);
/* Gives the steps the differences of the specs as their reason. */
void paper_pass_attribute(const Pass *pass, const MrTree *specs);
/* Returns whether a generated secret gets another placeholder. */
bool paper_pass_keep_secrets(const Pass *pass);
/* Notes the entities that a tenant creates, so that a second one has a conflict. */
void paper_pass_take(const Pass *pass);
/* Takes all that the pass wants to exist. */
void paper_pass_keep(Pass *pass);

/* findings.c. The first adds what the daemon's preview would show to the report of the pass. */
void findings_of_plan(const Pass *pass);
void findings_of_change(const Pass *pass);
void findings_of_departure(World *world, const Item *item, MrTree *report);
void findings_of_annotations(const World *world, const Item *item, MrTree *report);
void findings_of_successor(const World *world, const Item *item, MrTree *report);
void findings_of_namespace(const World *world, const Item *item, MrTree *report);
/* The list of the warnings of a pass, or NULL. The caller frees it. */
MrTree *findings_faults(const Pass *pass);
/* What the cluster's CAs are made from. The caller frees it. */
MrTree *findings_trust(const Pass *pass);
