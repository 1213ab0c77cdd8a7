#!/bin/bash
# The quickstart on a bare Debian 13, which has a newer compiler and no Java 17.
# alone: the quickstart's host has a fixed name
# patience: 3600
MILLRACE_DEBIAN=trixie exec "$(dirname "$0")/quickstart.sh"
