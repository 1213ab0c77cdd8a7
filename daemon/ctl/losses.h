#pragma once

/* Says what a write would lose, and what its plan newly warns of, before it is made. */

#include "ctl/ctl.h"

/* Previews the documents that differ from their stored resources, and prints the losses and
 * the new warnings. It takes a few seconds at most, and never fails. */
void losses_warn(Ctl *ctl, const Documents *documents);
/* The same for a document that replaces its resource. */
void losses_warn_of_edit(Ctl *ctl, const Document *document);
/* The same for two lists of {kind, metadata}. The first also has the clusters' pools. */
void losses_warn_of_deletions(Ctl *ctl, const MrTree *clusters, const MrTree *tenants);
