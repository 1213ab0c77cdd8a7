#pragma once

/* The state of millrace-hostd. Only hostd writes it, and millctl reads the brain. */

#define HOST_STATE_DIRECTORY "/var/lib/millrace-host"
#define HOST_BRAIN_FILE "brain.json"
