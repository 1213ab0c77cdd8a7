#pragma once

/* Reads the daemon's address and the credentials from a file of `millctl kubeconfig`. */

#include "io/net/http-exchange.h"

typedef struct CtlRemote {
        HttpRemote http;
        char *ns; /* of the current context; may be NULL */
} CtlRemote;

int ctl_remote_parse(const char *text, size_t size, CtlRemote *ret, MrError *err) _must_check_;
int ctl_remote_read(const char *path, CtlRemote *ret, MrError *err) _must_check_;
void ctl_remote_done(CtlRemote *remote); /* also after a failure */
