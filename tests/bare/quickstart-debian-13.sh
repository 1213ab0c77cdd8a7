#!/bin/bash
# Both commands of the README on a bare Debian 13, which has newer compilers and tools, and no Java 17.
# alone: the quickstart's host has a fixed name
# patience: 7200
# level: gate-code
MILLRACE_DEBIAN=trixie exec "$(dirname "$0")/quickstart.sh"
