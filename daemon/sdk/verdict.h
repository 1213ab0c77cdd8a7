#pragma once

/* The verdict says in one word how a cluster and its data are. Operands add findings about the
 * running system, and the core adds its own about nodes, waits and changes. The worst finding
 * becomes status.verdict, which every view of the cluster shows.
 *
 * Tenants have no such field, because one outage would rewrite thousands of statuses. The verdict
 * of an entity comes from the findings of its cluster. */

#include "part.h"

#define MR_VERDICT_KEY "verdict"
/* For the last column of a table. */
#define MR_VERDICT_PATH "status." MR_VERDICT_KEY ".state"

/* From best to worst. */
typedef enum MrVerdict {
        MR_VERDICT_HEALTHY,
        MR_VERDICT_CHANGING,
        MR_VERDICT_WAITING_FOR_YOU,
        MR_VERDICT_REDUNDANCY_LOST,
        MR_VERDICT_UNKNOWN, /* the system cannot be read, so anything worse may be true */
        MR_VERDICT_FAILED,  /* work inside the system has failed */
        MR_VERDICT_WRITES_REFUSED,
        MR_VERDICT_OFFLINE,
} MrVerdict;

typedef struct MrFinding {
        MrVerdict verdict;
        const char *message;
        MrTree *entities; /* a map whose keys are the affected names; may be NULL */
        bool is_of_all;   /* it holds for each entity that no worse finding names */
} MrFinding;

/* Copies the message and shares the map. */
void mr_parts_finding(MrParts *parts, MrFinding finding);
/* A list of {verdict, message, entities, of_all}, or NULL. */
MrTree *mr_parts_findings(const MrParts *parts);

/* Says that a running node copies what it has missed. It makes progress while the number of its
 * lagging `entities` falls, or that of the `messages` that they lack (-1: unknown). A NULL `node`
 * stands for copies that no node will bring up to date. */
void mr_parts_backlog(MrParts *parts, const char *node, int64_t entities, int64_t messages);
/* {entities, messages}, or NULL. */
const MrTree *mr_parts_backlog_of(const MrParts *parts, const char *node);

/* Whether resources of this kind have status.verdict. */
bool mr_kind_has_verdict(const MrKind *kind);
/* "RedundancyLost" */
const char *mr_verdict_name(MrVerdict verdict);
/* The first keys of a map in words: "a and b", "a, b, c, d, e and 3 more". */
const char *mr_names_text(MrArena *arena, const MrTree *names);
