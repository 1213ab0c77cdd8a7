#pragma once

/* Documents from texts, files and directories. */

#include "io/folders.h"
#include "io/passed-over.h"
#include "model/registry.h"

typedef struct Documents {
        Document **items;
        size_t n, allocated;
        MrTree *places;         /* map resource key → index in `items`; NULL while empty */
        PassedOver passed_over; /* documents that belong to other programs */
        const char *
                default_ns; /* borrowed; unlike the `ns` of a reader, a document may name another */
        bool is_recursive;  /* subfolders are read too, but not hidden ones or links */
        Folders folders;
        /* A review sets this to an empty map. A refused document is then no error, but goes here:
         * resource key → list of {tree, source, errors: list of {path, text}, perhaps is_data}.
         * Documents then also get the namespace and labels of their kustomization. */
        MrTree *flaws;
        /* The next three are only of a review, and NULL while empty. */
        MrTree *others;   /* list of {tree, source}: the objects of other programs */
        MrTree *parsed;   /* source → null, or a comment in it that is meant for a tool */
        MrTree *unparsed; /* digest of a text that is no valid YAML → {source, error} */
        /* Borrowed. If this is set, such a text is an error unless it is in `unparsed` of these. */
        const struct Documents *former;
        const MrTree *copies; /* borrowed; the real paths of files that a folder is read without */
        size_t n_blank;       /* files with nothing but white space */
} Documents;

/* Reads every document of a file, a directory (*.yaml, *.yml, *.json, sorted by name) or standard
 * input ("-"). `ns` is the namespace for documents that name none; NULL means the default. `err`
 * lists the errors of all files. */
int documents_read_path(const Registry *registry, const char *path, const char *ns, Documents *ret,
                        MrError *err) _must_check_;
/* All documents of one text. Two documents with the same kind, namespace and name are an error that
 * names both. */
int documents_read_text(const Registry *registry, const char *text, size_t size, const char *source,
                        const char *ns, Documents *ret, MrError *err) _must_check_;
/* Fails if `path` held no resource. `n_before` is the number of documents before it was read. */
int documents_require(const Documents *documents, size_t n_before, const char *path,
                      MrError *err) _must_check_;
/* If two documents have the same kind, namespace and name, documents_find() returns the first. */
void documents_add(Documents *documents, Document *take_document);
/* Returns the document with the same kind, namespace and name, or NULL. `documents` may be NULL. */
const Document *documents_find(const Documents *documents, const MrResource *resource);
void documents_done(Documents *documents);
#define _cleanup_documents_ _cleanup_(documents_done)
