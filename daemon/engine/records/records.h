#pragma once

/* The stored records about nodes and their storage: which claim has held data, which fingerprint a
 * node counts as, and what is left of removed nodes. Its state is in the store.
 *
 * A node counts as gone only when the platform was observed and all resources of its namespace were
 * planned. No plan removes the storage that it leaves; only a command that names the node does. */

#include "engine/secrets/secrets.h"
#include "reconcile/desire.h"
#include "store/records.h"

/* The modules that it calls. */
typedef struct NodeRecords {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        SecretSync *secrets;
} NodeRecords;

/* Whether the node has storage that once held data. With `only_lost`, it must be missing or empty
 * now. */
int records_has_data(NodeRecords *records, const char *ns, const char *node, bool only_lost,
                     MrError *err);
/* Returns 1 if an earlier pass saw the node emptied, and it has data now. */
int records_has_data_again(NodeRecords *records, const char *ns, const char *node, MrError *err);
/* Returns 1 if the node may be asked to start with empty storage. */
int records_may_renew(NodeRecords *records, const char *ns, const char *node, MrError *err);
/* Adds the records of a node's storage to `out`, marked for deletion. */
int records_add_storage(NodeRecords *records, const char *ns, const char *node, MrArena *arena,
                        MrPairs *out, MrError *err);
/* Does the same for the claims that a node no longer wants. They must not count as lost later. */
int records_add_dropped(NodeRecords *records, const Step *step, const MrParts *wanted,
                        MrArena *arena, MrPairs *out, MrError *err);
/* Does the same for a node that is about to be removed. Its successor must not count as emptied. */
int records_add_removed(NodeRecords *records, const char *ns, const char *node, MrArena *arena,
                        MrPairs *out, MrError *err);
/* Deletes the records of a removed node and its storage. Retained storage carries its own
 * identity. */
void records_forget_node(NodeRecords *records, const char *ns, const char *node);
/* Does the same for all nodes that neither exist nor are wanted. */
void records_forget_gone(NodeRecords *records, const char *ns);

/* Whether the node is gone, which makes its data a leftover. Negative: not known yet. */
int records_is_gone(const NodeRecords *records, const char *ns, const char *node, MrError *err);
/* The storage that is kept of removed nodes, as engine_list_kept() lists it. With an `owner`, only
 * its storage is listed. Nodes that may still be wanted are left out. */
MrTree *records_kept(NodeRecords *records, const char *ns, const char *owner);
/* See engine_list_kept(). */
int records_list_kept(NodeRecords *records, const char *ns, MrTree **ret, MrError *err);
/* Frees the ports of nodes that are gone. A node with kept storage may return, and keeps them.
 * Returns false if it is not known yet of every node whether it is gone. */
bool records_free_ports(NodeRecords *records);
/* Deletes the certificate of a removed node. */
int records_forget_certificate(NodeRecords *records, const char *ns, const char *node,
                               MrError *err);
/* The node that a claim is named after, or NULL. `cluster` is from its identity. */
const char *records_node_of(const char *claim, const char *cluster);
/* Observes the storage after a command has changed it, even if no resource is left to ask. */
void records_observe_again(NodeRecords *records, const char *why);
/* Deletes what is kept of a node that is gone, or set aside under an id. It cannot be undone. */
int records_remove_leftover(NodeRecords *records, const char *ns, const char *node,
                            const char *reason, MrError *err);

typedef struct StorageCommand {
        const char *name;
        MrVerb verb;
        const char *outcome; /* for the log: "The claim NAME is restored." */
        MrAnswered done;     /* called once after a successful call, with {items} */
        void *userdata;
        const char
                *warning; /* for the answer; it must live as long as the manifests. May be NULL */
} StorageCommand;

/* A command may run only while no other step does. */
int records_check_idle(const NodeRecords *records, MrError *err);
/* Applies the verb to at least one manifest. */
int records_run(NodeRecords *records, StorageCommand command, MrManifests *take_chosen,
                MrError *err);
/* See engine_free_reserve(). */
int records_free_reserve(NodeRecords *records, const char *ns, const char *node, MrAnswered done,
                         void *userdata, MrError *err);

/* See engine_list_aside() and engine_undelete(). */
int records_list_aside(NodeRecords *records, const char *ns, MrTree **ret, MrError *err);
int records_undelete(NodeRecords *records, const char *ns, const char *name, MrAnswered done,
                     void *userdata, MrError *err);
/* Adds the manifests of the entries of that list with this id. Fails for the name of their node. */
int records_take_aside(NodeRecords *records, const char *ns, const char *id, MrManifests *out,
                       MrError *err);

/* Removes a deleted resource whose plan is empty, which frees `tracked`. Fails
 * while a problem of the host may hide some of its objects. */
int records_end_deletion(NodeRecords *records, Tracked *tracked, const Desire *desire,
                         MrError *err) _must_check_;

/* Keeps nodes running that an earlier version started. These find the specs in
 * force at the first observation, record that all had a turn, and apply the adopted fingerprints to
 * a new observation. */
void records_begin_upgrade(NodeRecords *records);
void records_end_upgrade(NodeRecords *records);
void records_count_nodes(NodeRecords *records);
/* Returns 1 if nodes adopted a new fingerprint, so that the resource needs another plan. */
int records_inherit(NodeRecords *records, Tracked *tracked, const Desire *desire,
                    const MrFacts *facts, MrError *err) _must_check_;
