#pragma once

/* What the core and a platform exchange to move a cluster from or to the other operator. The core
 * plans that as a procedure; see reconcile/transfer/take-over/. */

#include "foreign.h"

/* The label managed-by of an object that is handed back. */
#define MR_FOREIGN_MANAGER "strimzi-cluster-operator"

/* Further values of MR_TAKE_OVER_ANNOTATION. */
#define MR_TAKE_OVER_INSPECT "inspect"
#define MR_TAKE_OVER_START "start"
#define MR_TAKE_OVER_FINISH "finish"
#define MR_TAKE_OVER_UNDO "undo"

/* Kinds of procedures. A platform writes a foreign cluster's status only while it records one. */
#define MR_TAKE_OVER_PROCEDURE "TakeOver"
#define MR_HAND_BACK_PROCEDURE "HandBack"

/* A platform adds this to the documents of a foreign cluster that it reports to the core. An
 * observation could be older than the document. */
#define MR_FOREIGN_ANNOTATION "millrace.io/foreign"
/* Its value during an adoption. The pause annotation is then meant for the other operator. */
#define MR_FOREIGN_ADOPTING "adopting"
/* On a cluster, with its uid, from its take-over until the first irreversible step. It is not in
 * the status, because the other operator overwrites that. */
#define MR_REVERSIBLE_ANNOTATION "millrace.io/reversible"
/* A change of an entity whose name begins like this is irreversible. */
#define MR_FEATURE_SCOPE "feature/"

/* MrEnvironment.foreign is NULL where the other operator cannot run. Otherwise it maps the key of
 * each reported foreign cluster to a map:
 * - pods: the names of its foreign pods
 * - survey: absent while it is unknown, else a map:
 *   - objects: a list of {kind, name, last, serves}. The cluster is foreign while one with `last`
 *     is. Each serves the "cluster", a "tenant", or only the other "operator"
 *   - set: the name of a set that could start pods
 *   - problems: why requests of a take-over would fail
 *   - adoption_problems, work: what blocks only an adoption
 * - adoption: the platform's own facts for one */

/* Both operators give it the same name and another role. The role is immutable, and only its holder
 * may patch the binding. So it is deleted in both directions. */
#define MR_FOREIGN_BINDING "ClusterRoleBinding"

/* A manifest of these procedures names an object, and has only this key in its body. */
#define MR_TRANSFER_KEY "transfer"
typedef enum MrTransfer {
        MR_TRANSFER_TAKE,           /* marks a foreign object as ours, or in a removal deletes it */
        MR_TRANSFER_RETURN,         /* marks our object as foreign */
        MR_TRANSFER_SET_REVERSIBLE, /* the object is the resource */
} MrTransfer;
