#pragma once

/* What a reader of documents has learned about folders. */

#include "tree.h"

#define FOLDER_DEPTH_MAX 32

/* Each map has real paths as its keys, and is NULL at first. */
typedef struct Folders {
        MrTree *read; /* → {path as named; perhaps kustomization, and its inputs by real path} */
        MrTree *skipped; /* subfolders → their paths as named */
        MrTree *patches; /* the files that those kustomizations list as patches */
        MrTree *named;   /* the files that were read by their own name */
} Folders;

/* Notes that a folder is read. Returns false if it was read before. */
bool folders_enter(Folders *folders, const char *path);
void folders_skip(Folders *folders, const char *path);
void folders_note_file(Folders *folders, const char *path);
/* The skipped subfolders that hold a document which was not read in another way; then NULL. */
const char *folders_next_unread(const Folders *folders, size_t *cursor);
bool folders_have_patch(const Folders *folders, const char *file);
/* Gives a document the namespace and the labels of the kustomizations above its file. */
void folders_kustomize(const Folders *folders, const char *file, bool is_global, MrTree *document);
void folders_done(Folders *folders);

/* Whether a text, a file, or a folder at any depth seems to have one of our resources. Secrets and
 * ConfigMaps do not count. For the last, an applier does. */
bool folders_text_has_ours(const char *text);
bool folders_have_ours(const char *path);
bool folders_may_hold_ours(const char *path);
/* Whether a file of this name in a folder is read. */
bool folders_is_document(const char *name);
/* The real path of `name` in `folder`, or the two joined if that does not exist. Free it. */
char *folders_resolve(const char *folder, const char *name);
