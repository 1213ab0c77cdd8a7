#pragma once

/* The metadata.uid of a new resource. */

#include "store/write.h"

void uid_new(char ret[37]);
void uid_of_key(const ObjectKey *key, char ret[37]);
