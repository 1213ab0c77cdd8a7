#pragma once

#include "requests.h"

struct Requests {
        const EngineArgs *args;
        ResourceCache *cache;
        Observer *observer;
        WorkQueue *queue;
        NodeRecords *records;
        MrTree *seen_triggers; /* map: handled annotation → whether it is a valid request */
        MrTree *withdrawable;  /* list of maps {key, annotation, ns, node, pod}; see triggers.c */
};

/* Deletes a request that was not carried out, and takes back the approvals about its node. */
int requests_end(Requests *requests, MrRecordType type, const char *ns, const char *node,
                 MrError *err);
/* Withdraws the node's request if this annotation made it. */
int requests_withdraw_annotation(Requests *requests, const char *annotation, const char *ns,
                                 const char *node, MrError *err);

/* Removes the request annotations from the sets of these nodes, except a discard that can still be
 * withdrawn. Returns false until they are gone. */
bool requests_answer_nodes(Requests *requests, const MrTree *list);
