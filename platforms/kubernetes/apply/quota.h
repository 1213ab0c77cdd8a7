#pragma once

#include "tree.h"

/* A ResourceQuota has refused a new pod while it still counts `old`. Whether the new pod fits once
 * that one is gone; true if the message does not tell. Pure. */
bool quota_fits_in_place_of(const char *refusal, const MrTree *old);
