#pragma once

/* Reads an exported data symbol directly from a shared object file. This lets the caller check a
 * plugin's header before the dynamic loader runs any of its code. */

#include "sdk/error.h"

/* Pointers inside the symbol are not usable, because only the loader relocates them. */
int elf_read_symbol(const char *path, const char *name, void *ret, size_t size,
                    MrError *err) _must_check_;
