#pragma once

/* The state directory of millrace-hostd. Only hostd writes it. millctl reads the brain file. */

#define HOST_STATE_DIRECTORY "/var/lib/millrace-host"
#define HOST_BRAIN_FILE "brain.json"
