#pragma once

#include <systemd/sd-event.h>

#include "sdk/tree.h"

/* Frees the tree after the current handler of the loop has returned. Facts borrow their views, so
 * the owner of a view must not free it in the middle of a pass. Takes NULL, and returns it. */
MrTree *tree_free_later(sd_event *event, MrTree *take_tree);
