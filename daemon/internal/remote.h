#pragma once

/* A resource may read and change entities in other systems than its own, as a mirror does in its
 * two clusters. The core reads them at intervals, and no pass waits for that.
 *
 * `remote` in MrNotes is {NAME: request}. A request has:
 *      cluster   the key of the resource that runs the system, if this daemon has one
 *      access    as in MrProtocolArgs. Without it, the daemon uses its own access to `cluster`
 *      kind      all entities of this kind are read
 *      owned     a kind. The result tells which entities of it have a tenant
 *      changes   as in sdk/protocol.h; they are sent once after each read, unless the resource is
 *                paused. Each has a `reason`, which becomes an event
 *
 * After the first read, mr_facts_stored() has {NAME: result} under MR_REMOTE_FACT. A result has:
 *      error     why the read failed; or else
 *      found     {ENTITY: body}
 *      owners    {ENTITY: key of a tenant}; absent while the tenants are not all known
 *      refused   the first error of the last write, if it had one */

#define MR_REMOTE_FACT "remote"
/* As the `trust` of an access: the CAs of the daemon's operating system. */
#define MR_SYSTEM_TRUST "system"
