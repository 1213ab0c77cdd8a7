#pragma once

/* A claim is storage with an identity. Root owns BASE/CLAIM, with identity.json and claim.json; the
 * service user owns only BASE/CLAIM/data. The identity is synced before data/ is created, so data
 * without an identity is always foreign. */

#include "batch.h"
#include "files.h"

#define HOST_REMOVED_PREFIX ".removed-"

/* User and group of a class. */
int host_class_ids(const HostClass *class, uid_t *ret_uid, gid_t *ret_gid,
                   MrError *err) _must_check_;

/* Carries out claim.create. Returns 1 when something was made, 0 when the claim was complete
 * already. */
int host_claim_create(const char *root, const HostConfig *config, const HostStep *step,
                      MrError *err) _must_check_;
/* The first half of claim.remove: sets the claim aside, or hides it for deletion. Returns 0 if
 * there is no such claim or it was abandoned, or 1 and the base directory to pass to
 * host_claims_sweep(). For a claim on its own disk, it renames the data instead and returns 2 and
 * the claim's directory. */
int host_claim_remove(const char *root, const HostConfig *config, const HostStep *step,
                      HostDir *ret_base, MrError *err) _must_check_;
/* Ends a claim on its own disk, after the sweep. Until then its removal can be repeated. `path` is
 * that of the returned directory. */
int host_claim_forget(const char *root, const char *path, MrError *err) _must_check_;
/* Deletes what host_claim_remove() hid in a base directory, and measures what it set aside. Blocks.
 */
int host_claims_sweep(const HostDir *base, MrError *err) _must_check_;
/* Whether the claim, opened beneath its base directory, is a disk of its own. */
bool host_claim_is_mounted(const HostDir *base, const HostDir *claim);
/* Like host_claim_is_mounted(), by name. Returns false for a missing claim. */
bool host_claim_find_mounted(const char *root, const HostStep *step);
/* The size in bytes of the claim's disk, or 0 if unknown. */
int64_t host_claim_disk_size(const char *root, const HostStep *step);
/* Whether a volume's claim exists, has an identity, and its data belongs to this class. */
int host_claim_check(const char *root, const HostVolume *volume, const HostClass *class,
                     MrError *err) _must_check_;

/* Whether a volume's claim says that it has held data. */
bool host_claim_held_data(const char *root, const HostVolume *volume);
/* Records that the claim has held data. `asked` is the current content of claim.json. */
int host_claim_mark(const HostDir *claim, const MrTree *asked, MrError *err) _must_check_;

/* claims-find.c. Returns 1 and opens the claim if it is in the step's storage class, or without one
 * in any. Disks that do not answer are left out. */
int host_claim_find(const char *root, const HostConfig *config, const HostStep *step,
                    HostDir *ret_base, HostDir *ret_claim, MrError *err) _must_check_;
/* The first path that this search leaves out, or NULL. The caller frees it. */
char *host_claim_silent_place(const char *root, const HostConfig *config, const HostStep *step);
/* Fails if another storage class has a claim of this name, or may have one and the claim is new. */
int host_claim_check_unique(const char *root, const HostConfig *config, const HostStep *step,
                            MrError *err) _must_check_;

/* claims-adopted.c. The directory of an adopted claim, or NULL. The caller frees it. */
char *host_claim_adopted(const HostDir *claim);
/* Opens the data of either kind of claim, only to look at it. Negative on failure. */
int host_claim_open_data(const char *root, const HostDir *claim);
/* Fails unless the claim's data is in `directory`, or for NULL in the claim. */
int host_claim_check_place(const HostDir *claim, const char *directory, MrError *err) _must_check_;
/* The same, but a new claim gets that directory. */
int host_claim_adopt(const HostDir *claim, const char *directory, MrError *err) _must_check_;
/* Removes the claim if it is an adopted one. */
int host_claim_release(const char *root, const HostConfig *config, const char *name,
                       MrError *err) _must_check_;

/* Adds every claim of this host to the map `claims`. The map `usage` caches their sizes, so that
 * not every observation walks all files. */
int host_claims_observe(const char *root, const HostConfig *config, MrTree *usage, MrTree *claims,
                        MrError *err) _must_check_;
