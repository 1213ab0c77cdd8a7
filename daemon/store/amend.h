#pragma once

#include "store.h"

/* Writes back a resource of any source whose tree the daemon itself has changed. Its generation,
 * its deletion and its grace time stay. */
int store_amend(Store *store, const StoreResource *changed, MrError *err);
