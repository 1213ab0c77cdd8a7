#pragma once

#include "model/registry.h"
#include "store/store.h"

/* Checks a write against the stored version; see model/admit-change.h. `is_in_force`: the document
 * is known to run already, which counts if the store does not have it. */
int source_admit_change(const Registry *registry, Store *store, const Document *document,
                        bool is_in_force, MrError *err) _must_check_;
