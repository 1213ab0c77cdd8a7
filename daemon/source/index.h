#pragma once

/* Which resources each file of a source holds, in the store and on disk. With it, the cost of a
 * changed file does not depend on the other files. Resources are named by mr_resource_key(). */

#include "io/documents.h"
#include "store/store.h"

typedef struct SourceIndex SourceIndex;

/* Lists the store, once. */
int source_index_new(const Registry *registry, Store *store, SourceIndex **ret,
                     MrError *err) _must_check_;
void source_index_free(SourceIndex *index);
/* The files that stored resources came from. Count `i` up from 0 until the result is NULL. */
const char *source_index_path(const SourceIndex *index, size_t i);
/* Records that these documents are the accepted version of the file. */
void source_index_add(SourceIndex *index, const char *path, const Documents *documents);
/* Whether the accepted version of the file has resources, and has lost none. */
bool source_index_has_all(const SourceIndex *index, const char *path);
/* Returns 1 if the store has the resource from this file. Returns 0 if it is gone, or being deleted
 * without a grace time, or if another file took it over. */
int source_index_is_stored(const SourceIndex *index, const char *key, const char *path,
                           MrError *err) _must_check_;
/* The stored resources of the file, as a map key → whether its accepted version has it. The caller
 * frees the map. */
int source_index_stored(SourceIndex *index, const char *path, MrTree **ret,
                        MrError *err) _must_check_;
/* What the file holds on disk, as a map key → line, or why it cannot be read. The file is parsed
 * once, and the map is valid, until source_index_forget(). */
int source_index_parsed(SourceIndex *index, const char *path, const MrTree **ret) _must_check_;
/* Forgets what was parsed of the file, or of all files if `path` is NULL. */
void source_index_forget(SourceIndex *index, const char *path);
/* A map key → line. The caller frees it. */
MrTree *source_index_keys(const Documents *documents);
