#pragma once

/* Finds the secret values of resources, for texts that may quote them. `reason` is the text of
 * their mask. Pure. */

#include "mask.h"

/* Learns one value of a Secret. */
void masks_learn_text(Masks *masks, const char *reason, const char *data, size_t size);
/* A Secret must have all its values in data. */
void masks_learn_object(Masks *masks, const char *reason, const MrTree *object);
