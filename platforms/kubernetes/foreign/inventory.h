#pragma once

/* Watches the objects of one foreign cluster that its adoption depends on. */

#include "foreign-names.h"
#include "kubernetes/live.h"

/* Keys of the ConfigMap that saves a node's entry of its set. */
#define SAVED_SET_KEY "set"
#define SAVED_POD_KEY "pod"

typedef struct Inventory Inventory;

/* Each change wakes the core. */
Inventory *inventory_new(MrPlatform *platform, const Watched *cluster);
Inventory *inventory_free(Inventory *inventory);
/* As watch_state(). */
int inventory_state(const Inventory *inventory, MrError *err);
/* What to do if the daemon lacks a right to pod sets or Deployments. The caller frees it. */
char *inventory_advice(const char *plural);
/* That advice if it may not list one of them, else NULL. */
char *inventory_forbidden(const Inventory *inventory);
/* Looks again for the kinds that were missing or forbidden. */
void inventory_retry(const Inventory *inventory);
/* In the version that the server has. NULL: it is no kind of an inventory. */
const ApiKind *inventory_kind(const Inventory *inventory, const char *kind);
/* A map from names to whole objects, ours included. */
const MrTree *inventory_all(const Inventory *inventory, const char *kind);
/* Records the answer to a write, which may come before the watch. NULL: it is deleted. */
void inventory_note(Inventory *inventory, const char *kind, const char *name, const MrTree *object);

/* The key of its cluster. */
const char *inventory_owner(const Inventory *inventory);
/* The name of our copy of an object. The caller frees it. */
char *inventory_copy_name(const Inventory *inventory, const char *name);
const MrTree *inventory_copy(const Inventory *inventory, const char *kind, const char *name);

/* All that the other operator has of a node. Each object may be NULL. */
typedef struct ForeignNode {
        const MrTree *pod;
        const MrTree *set, *entry; /* the set that lists it, and that element of spec.pods */
        size_t index;              /* of the entry */
        const MrTree *saved;       /* the data of our copy of the entry */
} ForeignNode;

ForeignNode inventory_node(const Inventory *inventory, const char *node);
/* Of the pod with this uid. Nodes move one by one, so those of any other are forgotten. */
Refusals *inventory_refusals(Inventory *inventory, const char *uid);
/* The set of the names that are listed or saved. The caller frees it. */
MrTree *inventory_nodes(const Inventory *inventory);
bool inventory_has_saved_node(const Inventory *inventory);
/* A foreign pod that is no node, or NULL. */
const char *inventory_companion(const Inventory *inventory);

const char *foreign_name(const MrTree *object);
const char *foreign_tag(const MrTree *object, const char *map, const char *key);
bool foreign_is(const MrTree *object);
/* Whether the selector of the set leaves out our pods. */
bool foreign_is_narrow(const MrTree *set);

/* report.c: adds its nodes and claims to the observation. Returns the `adoption` of its entry in
 * MrEnvironment.foreign; see lower/adoption.h. */
MrTree *inventory_report(const Inventory *inventory, const Watched *cluster, Cache *cache,
                         MrObservation *observation);
