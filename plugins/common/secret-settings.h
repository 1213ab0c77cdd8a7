#pragma once

/* The settings of a node are recorded where many can read them: in an annotation of its pod, or in
 * its unit. So a secret value is recorded as a mask. The fingerprint still has the value, so a new
 * value restarts the node, and a new mask does not. */

#include "part.h"

/* Begins a digest that stands for a value in the fingerprints of Kafka, so it never changes. */
#define HIDDEN_SETTING "(hidden, "

/* The mask for a text. It has one byte of a digest: that shows most changes, and one of 256
 * guesses matches it by chance. */
const char *setting_mask(MrArena *arena, const char *text);
bool setting_is_masked(const char *value); /* takes NULL */
/* The mask if the option is secret, or else `value` itself, which may be NULL or a mask. Compare a
 * recorded setting with a wanted one only through this. */
const char *setting_recorded(MrArena *arena, const char *key, const char *value);
MrPairs settings_recorded(MrArena *arena, const MrPairs *settings);
/* Adds the mask of a secret option to a workload's notes, which replace settings in the record. */
void setting_hide(MrArena *arena, const char *key, const char *value, MrPairs *notes);
