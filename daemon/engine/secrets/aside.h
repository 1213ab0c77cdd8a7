#pragma once

/* What a deleted cluster needs beside its data, for as long as that is set aside: its CAs, and the
 * records of its claims. The CAs get other names, so that a new cluster makes its own. All of it is
 * filed under the id that the claims share. */

#include "sdk/aside.h"
#include "secrets.h"

#define ASIDE_ID_MAX 9

/* The id of a resource that is being deleted. */
void aside_id(const MrResource *resource, char ret[ASIDE_ID_MAX]);
/* The id of the newest data that went with a cluster and lacks this CA, or NULL. `owner` is the
 * cluster's key. Data with such a CA is of an earlier cluster of that name. */
const char *aside_id_lacking(const SecretSync *secrets, const char *owner, const char *ns,
                             const char *name);
/* Whether any data of a cluster that is being deleted is set aside, or will be. */
bool aside_is_expected(const SecretSync *secrets, const char *id, const char *owner);
/* Keeps the record of a claim that is about to be removed. */
int aside_keep_claim(SecretSync *secrets, const char *id, const char *owner,
                     const MrManifest *claim, MrError *err) _must_check_;
/* Renames the two secrets of a CA. */
int aside_keep_authority(SecretSync *secrets, const char *id, const char *owner, const char *ns,
                         const char *name, MrError *err) _must_check_;
/* Undoes both. Fails if another CA has taken a name. */
int aside_bring_back(SecretSync *secrets, const char *id, MrError *err) _must_check_;
/* Drops what belongs to data that is gone. Data that has vanished before its time may be on a disk
 * that is not mounted, so it counts as gone only if its id is `purged`, which may be NULL. */
void aside_tidy(SecretSync *secrets, const char *purged);
/* A new map whose keys are the claims that went with a deleted cluster. */
MrTree *aside_claims(const SecretSync *secrets, const char *id);
