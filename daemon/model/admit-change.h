#pragma once

/* The checks of a write that depend on what it replaces. Pure. */

#include "registry.h"

/* False for the many tenants, whose stored versions then need not be read. */
bool document_has_change_checks(const Registry *registry, const Document *document);
/* `stored` is NULL for a new resource. Errors carry path, line and column. */
int document_admit_change(const Registry *registry, const Document *document, const MrTree *stored,
                          MrError *err) _must_check_;
