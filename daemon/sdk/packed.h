#pragma once

/* Packs thousands of bodies that differ in only a few strings, such as the Secrets of users. */

#include "tree.h"

/* As mr_body_pack(), but keeps only the differences from a similar body. `models` is a list of such
 * bodies, which this function fills. Equal bodies may be packed differently. So `old`, a packed
 * body or NULL, is returned with a new reference if it holds the same. */
MrTree *mr_body_pack_among(MrTree *take_body, MrTree *old, MrTree *models);
