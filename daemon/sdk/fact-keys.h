#pragma once

/* The keys of the facts that a platform may set directly, in the map that it has written from a
 * struct of node-fact.h, claim-fact.h or environment.h. A flag is true or absent. A daemon ignores
 * a key that it does not know. */

/* --- In an entry of MrObservation.nodes */

/* Texts: the version and the image of its next start; see node-version.h. */
#define MR_APPLIED_VERSION_KEY "applied_version"
#define MR_APPLIED_IMAGE_KEY "applied_image"

/* A number: when its process began, by any clock. A pid can repeat after a reboot. */
#define MR_BEGAN_KEY "began"
/* A flag: its machine disagreed with the platform's clock when the node was started. */
#define MR_OTHER_CLOCK_KEY "other_clock"
/* If its last stop ran out of time: the time of the kill, in seconds since the epoch. */
#define MR_KILLED_KEY "killed"
/* A text: why a stop of its cluster would not last, or would lose data. */
#define MR_STOP_REFUSAL_KEY "stop_refusal"

/* A map of what is in force: cpu_limit, cpu_request, memory_limit and memory_request, as numbers
 * like those of MrWorkload. A lower limit then reaches one node at a time. */
#define MR_LIMITS_KEY "limits"
/* A flag: the platform has refused to change them for this process. */
#define MR_FIXED_LIMITS_KEY "fixed_limits"
/* Two more such maps, where a node needs a machine with room: what its next process would ask for,
 * and what a machine has granted to the present one. The second is absent without a machine. A
 * higher request then reaches one node at a time. */
#define MR_NEXT_LIMITS_KEY "next_limits"
#define MR_GRANTED_KEY "granted"
/* A flag: it does not serve, and its last process ended for lack of memory. */
#define MR_LACKS_MEMORY_KEY "lacks_memory"

/* A text: why the platform keeps clients from it, or why it cannot end; see unready.h. */
#define MR_UNREADY_KEY "unready"
/* A flag, where the platform sees no files: it fails the launcher's readiness check. */
#define MR_FAILS_CHECK_KEY "fails_check"
/* With that: its process has passed the check before, so the probe's settings are not the cause. */
#define MR_PASSED_CHECK_KEY "passed_check"

/* A flag: its process runs, but the platform has not seen it start, or has forgotten that. The
 * platform reports it as running if it can tell that this process has served, and else as starting.
 * The core then corrects that state. */
#define MR_UNPROBED_KEY "unprobed"
/* A flag: it has failed only for the lack of a machine, which may yet be added. */
#define MR_UNPLACED_KEY "unplaced"
/* If it is unplaced because its volumes are tied to a machine that seems lost: the name of that
 * machine if the platform knows that it no longer exists, and otherwise "". */
#define MR_STRANDED_KEY "stranded"
/* A text, if it has no machine that reports: what to do if its volumes were lost with one. */
#define MR_REPLACEMENT_KEY "replacement"

/* A text: why it could not start again until a user acts. Its machine is not ok to stop. */
#define MR_CANNOT_START_KEY "cannot_start"
/* The same for a cause that the platform repairs. It then gets an update of a manifest of
 * MR_PERMISSIONS_KIND, whose body lists the names of the node's "private_files". */
#define MR_WRONG_PERMISSIONS_KEY "wrong_permissions"
#define MR_PERMISSIONS_KIND "Permissions"
/* A text: which disk does not answer. Its machine may stop, because a reboot may help. */
#define MR_SILENT_DISK_KEY "silent_disk"
/* A flag: while it is held, the platform takes an update of a manifest of MR_BOOT_KIND, whose body
 * has MR_ENABLED_KEY. That changes only whether the node starts at boot. */
#define MR_SETS_BOOT_KEY "sets_boot"
#define MR_BOOT_KIND "Boot"

/* --- In an entry of MrObservation.claims. mr_claim_carry_mark() copies the first three. */

/* A flag: it has its marker, but no metadata log. Neither a node nor its quorum notices that this
 * log was deleted. Many claims never have one. */
#define MR_NO_LOG_KEY "no_log"
/* A text: the mark of a relocation. It is also in the identity, where that is an annotation. */
#define MR_HANDED_OVER_KEY "handed_over"
/* A flag, which is stored in the same way; see defaults-mark.h. */
#define MR_SAFE_DEFAULTS_KEY "safe_defaults"
#define MR_DEFAULTS_GENERATION_KEY "defaults_generation"
/* A number: when it was created, by the clock that dates the resources. It is for a platform that
 * forgets `held_data` with the resource. */
#define MR_CREATED_KEY "created"

/* --- In MrObservation.host */

/* A flag: a stop may come with a manifest of this kind, or of MR_LASTING_STOP; see retained.h. */
#define MR_FINAL_STOP "final_stop"

/* --- There, or in an entry of its machines. A platform that signs adds the map of issuer.h. */

/* A map {path, version}: the Java that nodes get. */
#define MR_JAVA_KEY "java"
/* A text that tells the machine from an earlier one of its name. */
#define MR_MACHINE_ID_KEY "machine_id"
/* The serial numbers the versions of the daemon's state. Machines keep it, so that the daemon
 * notices when its state has gone back in time.
 *
 * A machine that can keep one reports the last serial that it got in the present term, or 0. It
 * gets the next one from `store_copy` of the platform, as a part with only {serial, since}. The
 * parts of a copy for such a machine have these two members too. The serials before `since` belong
 * to a state that the daemon has lost. */
#define MR_SERIAL "serial"
#define MR_SERIAL_SINCE "since"

/* --- In the body of a manifest */

/* Of a volume, wanted or found: the map of mr_volume_identity(). The core knows a volume by it, and
 * refuses one that holds another cluster's data. An entry of MrEnvironment.aside has it too. */
#define MR_IDENTITY_KEY "identity"
/* An object of an API has that map as JSON in metadata.annotations instead. */
#define MR_IDENTITY_ANNOTATION "millrace.io/identity"
/* Of a node's found object: true if the node starts at boot. */
#define MR_ENABLED_KEY "enabled"
