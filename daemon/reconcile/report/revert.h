#pragma once

/* Finds the differences of two trees that matter, by trying each without them. */

#include "tree.h"

typedef struct Revert {
        bool (*allows)(const MrTree *tree, void *userdata);
        void *userdata;
        size_t tries; /* the differences that these do not reach stay */
} Revert;

/* Takes back each difference of the map `tree` from the map `old`, unless `allows` then refuses the
 * tree. It tries a section as a whole before its parts. */
void revert_differences(Revert *revert, MrTree *tree, const MrTree *old);
