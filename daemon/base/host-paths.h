#pragma once

/* The state directory of millrace-hostd. Only root writes it, and millctl reads it. */

#define HOST_STATE_DIRECTORY "/var/lib/millrace-host"
#define HOST_BRAIN_FILE "brain.json"
/* The name of a foreign service, and of the file with its consent. */
#define HOST_SERVICE_PATTERN "^[A-Za-z0-9_][A-Za-z0-9_.:@-]{0,200}[.]service$"
/* On a standby. packaging/ssh/millrace-enrol writes the id of the key. */
#define HOST_STANDBY_KEY_ID "standby.id"
#define HOST_STANDBY_COPY "standby.copy"
#define HOST_STANDBY_PREVIOUS "standby.previous"
#define HOST_STANDBY_MAX (256 * 1024 * 1024)

/* On the control host. millctl writes these files, and the daemon reads them. */
#define CONTROL_DIRECTORY "/var/lib/millrace/brain"
#define CONTROL_IDENTITY "identity.json"
#define CONTROL_STANDBYS "standbys.json" /* machine id → key of its copy */
