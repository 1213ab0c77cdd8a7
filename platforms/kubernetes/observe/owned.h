#pragma once

/* Field ownership. Only the fields that the API server records as ours are compared. What the
 * server or other managers add is not a difference. Pure. */

#include "tree.h"

#define FIELD_MANAGER "millrace"
/* Holds owners that are not API objects. As ownerReferences they would trigger garbage
 * collection. */
#define OWNERS_ANNOTATION "millrace.io/owners"

/* Whether we have ever applied this object. */
bool owned_is_applied(const MrTree *object);
/* Whether the container's image was edited after the pod's creation. A change by an admission
 * webhook at creation does not count. */
bool owned_image_is_changed(const MrTree *pod, const char *container);
/* The same for a label. */
bool owned_label_is_changed(const MrTree *pod, const char *label);
/* Whether another manager has set this value of a Secret, and we have not since. */
bool owned_value_is_changed(const MrTree *secret, const char *key);
/* Whether the core already stores this key's value as base64. */
bool owned_is_binary(const char *key);
/* The part of an object that we have set, as we sent it. Of a secret's values only digests are
 * kept. */
MrTree *owned_body(const MrTree *object);
/* Builds the object to send. `payload` has the values of a Secret, or is NULL. `has_owners` says
 * that its owners exist in the API server. */
int owned_object(const MrTree *body, const char *payload, bool has_owners, MrTree **ret,
                 MrError *err) _must_check_;
/* An apply removes the values that it leaves out. This adds those that only `body` names, from the
 * object in the API server. Returns false if that lacks one. `present` may be NULL. */
bool owned_keep_values(const MrTree *body, const MrTree *present, MrTree *object);
