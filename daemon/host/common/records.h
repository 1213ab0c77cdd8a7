#pragma once

/* What hostd must know of a claim or a process while their disk does not answer. Each record is a
 * small JSON map in a file of its own, away from the data disks. */

#include "base/host-paths.h"
#include "files.h"

/* By claim: what an observation last saw of it. */
#define HOST_RECORDS_SEEN HOST_STATE_DIRECTORY "/claims"
/* By claim: {cluster_id} of one that was removed while its disk was silent or missing. */
#define HOST_RECORDS_ABANDONED HOST_STATE_DIRECTORY "/abandoned"
/* By unit: {started_usec} of the process that got SIGKILL. A reboot ends that process. */
#define HOST_RECORDS_KILLED "/run/millrace-host/killed"

/* The map is empty if there is no such record. The caller frees it. */
MrTree *host_record_read(const char *root, const char *folder, const char *name);
/* A NULL record removes it. The change survives a power failure. */
int host_record_write(const char *root, const char *folder, const char *name, const MrTree *record,
                      MrError *err) _must_check_;

int host_claim_abandon(const char *root, const char *claim, const char *cluster_id,
                       MrError *err) _must_check_;
/* Whether the claim was abandoned with this cluster's data. A NULL id matches any cluster. */
bool host_claim_is_abandoned(const char *root, const char *claim, const char *cluster_id);
/* Removes the records of a claim that is gone. */
int host_records_forget(const char *root, const char *claim, MrError *err) _must_check_;
/* Whether the unit's process that started at this time got SIGKILL from a stop. */
bool host_unit_was_killed(const char *root, const char *unit, uint64_t started_usec);
