#pragma once

/* A marker is a file that exists once a claim holds data. Observed markers are recorded in
 * NODEDIR/.known as well as in the claim, so the record survives the loss of the disk. Only an
 * explicit step that removes or resets the claim deletes the record. */

#include "files.h"
#include "sdk/tree.h"

/* The launcher refuses to start a node if a marker listed here is missing. Only hostd writes it. */
#define HOST_KNOWN_NAME ".known"

/* Adds a node's markers to a map: path → null. Returns 0 if the node has no marker list. */
int host_markers_read(const HostDir *node, MrTree *markers, MrError *err);
int host_markers_write(const HostDir *node, const MrTree *markers, MrError *err) _must_check_;

/* Adds the markers of all nodes. Skips unreadable lists. */
void host_markers_read_all(const char *root, MrTree *markers);
/* The marker of the claim at this path, relative to its data; NULL: none was seen. Borrowed. */
const char *host_markers_find(const MrTree *markers, const char *claim_path);
/* Refuses a new claim if all claims that had data beneath `base` are gone. Their disk is probably
 * not mounted, so the claim would fill the file system below, and be hidden by the mount. */
int host_markers_check_base(const char *root, const char *base, const char *claim,
                            MrError *err) _must_check_;
/* Removes the markers beneath a data directory from the lists of all nodes. */
int host_markers_forget(const char *root, const char *data, MrError *err) _must_check_;
