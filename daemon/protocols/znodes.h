#pragma once

/* The protocol "znodes" reads and writes a few small znodes, in one short session with the first
 * address of its probe. The probe's `also` has the paths.
 *
 *      view:   {znodes: {PATH: {data, version}}}, without those that do not exist
 *      entity: "Znode", by path. It is set or deleted only in the version that was found. */

#include "sdk/tree.h"

/* Parses all that a server sent in a session. Returns one map for each complete reply: {code}, with
 * `data` and `version` for a successful read. Pure; the caller frees the list. */
MrTree *znodes_parse(const void *data, size_t size, bool are_reads);
