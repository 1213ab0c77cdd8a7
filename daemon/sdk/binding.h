#pragma once

/* A binding is a tenant without entities. It gives an application a secret with what it needs to
 * reach a cluster. It names that cluster in its spec, so the `about_label` of its kind is the path
 * of a map with `name` and `namespace`, such as "spec.kafka".
 *
 * Only a binding can read from other namespaces. Its operand checks the consent of what it copies.
 * The core plans it again when something that it read changes. */

#include "facts.h"
#include "str.h"

/* Lists the namespaces that a binding may copy the values of a resource or a Secret to. */
#define MR_CONSENT_ANNOTATION "millrace.io/access-namespaces"

static inline bool mr_kind_is_binding(const MrKind *kind) {
        return kind && kind->about_label && mr_starts_with(kind->about_label, "spec.");
}

typedef struct MrBoundName {
        const char *ns, *name;
} MrBoundName;

/* Reads a map with `name` and `namespace`. The default is the binding's own namespace, `ns`. */
static inline MrBoundName mr_bound_name(const MrTree *reference, const char *ns) {
        const char *named = mr_tree_get_string(reference, "namespace");

        return (MrBoundName){mr_is_empty(named) ? ns : named,
                             mr_tree_get_string(reference, "name")};
}

typedef struct MrBoundFact {
        bool is_known;              /* false: it may exist, but has not been read */
        const MrResource *resource; /* with its current status; NULL for a generated secret */
        MrPairs values;             /* of a secret; those that a user wrote come first */
        const char *owner;          /* key of the resource that a secret was generated for */
} MrBoundFact;

/* A resource or a "Secret" of any namespace. A resource that is being deleted still exists. */
MrBoundFact mr_facts_bound(const MrFacts *facts, const char *kind, MrBoundName name);
/* A note of a generated secret of any namespace, or NULL. */
const char *mr_facts_bound_note(const MrFacts *facts, MrBoundName secret, const char *key);
