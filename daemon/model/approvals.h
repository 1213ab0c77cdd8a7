#pragma once

/* The approvals that one pass asks for, and their record in the status. See sdk/approval.h.
 *
 * A token is a digest of the loss, of the resource's identity and of a round. The round rises when
 * a token is used up, so no token is ever valid twice. A listed approval keeps its token. */

#include "sdk/approval.h"

/* A field of the status: {round, annotation}. */
#define APPROVAL_RECORD_KEY "approvalRecord"
#define APPROVAL_DROP_CA "DropFormerCA"

/* The status offers such an approval, but its resource does not wait for it. */
bool approval_is_optional(const char *reason);

typedef struct Asked {
        struct Asked *next;
        const char *id; /* a digest of the resource, reason, subject and identity */
        const char *token, *reason, *subject, *loss, *causes;
        const char *command;     /* that approves it; NULL in an offline plan */
        const char *message;     /* of the wait; NULL: it is approved */
        const char *approved_by; /* "command", "annotation" or NULL */
} Asked;

/* Gives the facts what decides on approvals. With `has_commands`, messages advise millctl. */
void approvals_add_facts(MrFacts *facts, const MrResource *resource, bool has_commands);
/* No approval about this node takes effect. */
void approvals_add_hold(MrFacts *facts, const char *node);
bool approvals_has_hold(const MrFacts *facts, const char *node);
/* Adds it to the list unless it is there. The result lives in the arena. */
const Asked *approvals_ask(MrArena *arena, Asked **list, const MrFacts *facts, MrApproval approval);
Asked **approvals_of_parts(MrParts *parts);
/* Whether the parts ask for an approval that is not optional. */
bool approvals_are_required(MrParts *parts);
/* Adds entries for status.approvals to the list, unless it has them. */
void approvals_list(const Asked *asked, MrTree *list);

/* Says whether the pass could not know that an approval is still needed. */
typedef bool (*ApprovalIsUndecided)(const char *subject, void *userdata);
/* Writes the list and the record into `status`. `subject` is NULL for the whole resource. */
void approvals_record(const MrFacts *facts, MrTree *take_list, ApprovalIsUndecided is_undecided,
                      void *userdata, MrTree *status);
/* These take an entry of status.approvals. The caller frees the message. */
bool approval_is_open(const MrTree *entry);
bool approval_is_awaited(const MrTree *entry); /* open, and not optional */
char *approval_message(const MrTree *entry);
/* Both edit a status, and return false if it does not list the token. */
bool approvals_grant(MrTree *status, const char *token);
bool approvals_withdraw(MrTree *status, const char *token);
