#pragma once

/* Owns the requests of users to hold, restart, discard, renew or move a node, whether they come
 * from the local API or from annotations.
 *
 * A request is stored before it is planned. Each value of an annotation triggers once. */

#include "engine/records/records.h"

typedef struct Requests Requests;

/* User requests in a namespace. Each maps node → reason and lives in `arena`. */
typedef struct UserRequests {
        MrPairs holds, restarts, discards, renewals;
} UserRequests;

Requests *requests_new(const EngineArgs *args, ResourceCache *cache, Observer *observer,
                       WorkQueue *queue, NodeRecords *records);
void requests_free(Requests *requests);
/* Stores a request for a node. `reason` may be NULL. For a renewal it is the text of an
 * MrRenewRecord. */
int requests_store(Requests *requests, MrRecordType type, const char *ns, const char *node,
                   const char *reason, MrError *err);
int requests_load(Requests *requests, const char *ns, MrArena *arena, UserRequests *ret,
                  MrError *err);
/* Stores a request, and has everything planned again. */
int requests_submit(Requests *requests, MrRecordType type, const char *ns, const char *node,
                    const char *reason, MrError *err);
/* Drops the discards of nodes that were emptied and have data again. */
int requests_end_discards(Requests *requests, const char *ns, MrError *err);
/* Drops the renew requests of nodes that no longer have lost storage. */
int requests_end_renewals(Requests *requests, const char *ns, MrError *err);
/* See engine_discard(). */
int requests_discard(Requests *requests, const char *ns, const char *node, const char *reason,
                     MrError *err);

/* Withdraws the node's requests, and appends a map {action, node} for each to the list. Fails if
 * one must stay. */
int requests_withdraw(Requests *requests, const char *ns, const char *node, MrTree *withdrawn,
                      MrError *err);

void requests_forget(Tracked *tracked);
/* Adds the pending requests to the status. */
void requests_add_to_status(Requests *requests, const Tracked *tracked, MrTree *status);
/* Collects the pending requests. Returns a reason to wait until they are recorded in the status, or
 * NULL. */
const char *requests_note(Requests *requests, Tracked *tracked, const UserRequests *requested,
                          const MrManifests *wanted);
/* Recovers the requests that an earlier process or another replica recorded, in namespaces that are
 * observed for the first time. */
void requests_recover(Requests *requests);

/* Stores the requests made by annotations on platform objects. */
void requests_read_triggers(Requests *requests);

/* Turns annotations of the resource and its members into requests. */
int requests_follow_annotations(Requests *requests, const Tracked *tracked, MrError *err);
/* For a deleted member that goes before the next pass of its owner. */
void requests_forget_annotations(Requests *requests, const MrResource *deleted);
/* What the annotation ANNOTATION_DISCARD asks for. */
int requests_start_empty(Requests *requests, const char *ns, const char *node, const char *reason,
                         MrError *err) _must_check_;
/* Does that for the `discards` of MrNotes. An operand asks for none during a pause or a review. */
int requests_of_notes(Requests *requests, const char *ns, const Desire *desire,
                      MrError *err) _must_check_;
