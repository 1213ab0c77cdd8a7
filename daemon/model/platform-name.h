#pragma once

#include "sdk/str.h"

/* The plugin for hosts serves Debian and virtual machines too, so users may call it "hosts". */
#define HOSTS_PLATFORM "rhel-baremetal"
#define HOSTS_ALIAS "hosts"

/* The name of the plugin that a user means. */
static inline const char *platform_name(const char *given) {
        return mr_streq(given, HOSTS_ALIAS) ? HOSTS_PLATFORM : given;
}
