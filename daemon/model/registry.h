#pragma once

/* The kinds of the loaded operands, and the decoding of documents into resources. Files, the local
 * API and `millctl plan` all use it. */

#include "plugin.h"

typedef struct Registry Registry;

/* Begins with the kinds of core-kinds.h. Operands are borrowed and never unloaded. */
Registry *registry_new(void);
Registry *registry_free(Registry *registry);
DEFINE_CLEANUP(Registry *, registry_free);
/* Refuses a kind, section or protocol that another operand has taken. */
int registry_add(Registry *registry, const MrPlugin *plugin, MrError *err) _must_check_;
size_t registry_operands(const Registry *registry);
const MrOperandOps *registry_operand_at(const Registry *registry, size_t i);
/* NULL for a kind of the core. */
const MrOperandOps *registry_operand_of(const Registry *registry, const MrKind *kind);
/* A protocol that an operand brings, or NULL. `registry` may be NULL. */
const MrProtocol *registry_protocol(const Registry *registry, const char *name);
/* The tenants that a standalone daemon serves, or NULL. */
const MrTenantOps *registry_standalone(const Registry *registry);
/* All kinds, NULL at the end, sorted by name; valid until the next add. */
const MrKind *const *registry_kinds(const Registry *registry);
/* The kinds to watch on a platform, NULL at the end; the caller frees the list. A standalone daemon
 * leaves clusters to the operator that runs them. */
const MrKind **registry_watched_kinds(const Registry *registry, bool is_standalone);
/* By name, plural or short name, in any case; NULL when unknown. */
const MrKind *registry_find(const Registry *registry, const char *name);

/* The kind with other operands' sections and the common status rows filled in. Use it for
 * explaining and walking, not for decoding. */
MrKind registry_whole(const Registry *registry, const MrKind *kind, MrArena *arena);
/* Calls `found` for each field of a whole kind, of its status last, top down, with its path
 * ("spec.listeners[].name") and its flags together with those it inherits. */
typedef void (*FieldFound)(void *userdata, const MrKind *kind, const char *path,
                           const MrField *field, unsigned flags);
void registry_walk(const Registry *registry, const MrKind *kind, FieldFound found, void *userdata);

/* A resource together with everything it was decoded to. */
typedef struct Document {
        MrResource resource;
        MrArena *arena;
        MrTree *tree;
        const void **sections; /* by index of the operand: its section's struct, or NULL */
        MrTree *warnings;      /* list of maps, as mr_decode() makes them */
        char *source;          /* file, or NULL */
} Document;

/* Decodes and validates one document. `take_tree` is consumed also on failure. Errors know path,
 * line and column; `source` (may be NULL) names the file. uid and generation come from metadata; a
 * document without a uid gets one derived from its kind, namespace and name, so that a plan on
 * paper is the same each time. */
int document_read(const Registry *registry, MrTree *take_tree, const char *source, Document **ret,
                  MrError *err) _must_check_;
/* Checks whether a new or changed document is accepted. Errors carry path, line and column. */
int document_admit(const Registry *registry, const Document *document, MrError *err) _must_check_;
/* Shares the status, and frees the one before. NULL removes it. */
void document_set_status(Document *document, MrTree *status);
Document *document_free(Document *document);
DEFINE_CLEANUP(Document *, document_free);
/* Refuses a section of the document whose operand is missing. */
int registry_check_sections(const Registry *registry, const Document *document, MrError *err);
/* The struct the i-th operand's slots get for this resource: spec or section; NULL when the operand
 * has no say. */
const void *document_spec_for(const Registry *registry, const Document *document, size_t operand);
/* Whether a map looks like a resource at all (apiVersion and kind are strings). */
bool document_is_resource(const MrTree *tree);
