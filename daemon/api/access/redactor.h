#pragma once

/* Masks secrets in answers for the role view. It finds them in two ways: by a name or a pattern,
 * and as known values that a message quotes. It learns the values from the store. It keeps former
 * ones too, because events outlive a change of a password. */

#include "store/store.h"

typedef struct Redactor Redactor;

/* Borrows the store and the kinds. */
int redactor_new(Store *store, const MrKind *const *kinds, Redactor **ret,
                 MrError *err) _must_check_;
Redactor *redactor_free(Redactor *redactor);
DEFINE_CLEANUP(Redactor *, redactor_free);
/* Returns a masked copy. With a NULL `ns`, each object in the tree names its own namespace. */
MrTree *redactor_copy(const Redactor *redactor, const char *ns, const MrTree *tree);
