#pragma once

/* Replaces the placeholders for which a review's reader has refused a resource. */

#include "io/documents.h"

/* Adds each such placeholder to the map `choices`, with the list of the texts that may stand in for
 * it. A name or an address gets one, and a number or a switch several. `of_data` selects the
 * Secrets and ConfigMaps, or all others. */
void placeholders_choose(const Registry *registry, const Documents *documents, bool of_data,
                         MrTree *choices);
/* The part of `choices` whose placeholders are in a text. The caller frees it. */
MrTree *placeholders_in(const MrTree *value, const MrTree *choices);
/* All documents, valid or not, in the form of `flaws`. The caller frees the map. */
MrTree *placeholders_written(const Documents *documents);
/* Reads those again, with `values`: placeholder → text. One that is still refused stays as it is.
 */
Documents placeholders_fill(const Registry *registry, const MrTree *written, const MrTree *values);
