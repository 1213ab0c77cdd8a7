#pragma once

/* The version of the software that a node gets at its next start. Unlike MrNodeFact.version, it is
 * known while the node is stopped. */

#include "facts.h"
#include "str.h"

/* NULL if unknown. */
const char *mr_node_applied_version(const MrFacts *facts, const char *node);

/* For platforms. `map` is from mr_node_write(), and `version` may be NULL. Returns the map. */
MrTree *mr_node_set_applied_version(MrTree *map, const char *version);

/* The same for the image of a container. NULL also stands for the platform's built-in default. */
const char *mr_node_applied_image(const MrFacts *facts, const char *node);
void mr_node_set_applied_image(MrTree *map, const char *image);

/* What follows the version in the advice to run `millctl install`. Only upstream's releases, which
 * have no suffix, have a known source. `version` may be NULL. */
static inline const char *mr_install_options(const char *version) {
        return version && mr_matches(version, "[0-9.]+[.-][A-Za-z].*") ? " --from ARCHIVE" : "";
}
