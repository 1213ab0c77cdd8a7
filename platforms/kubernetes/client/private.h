#pragma once

/* What client.c, account.c, sockets.c and transfer.c share. */

#include "client.h"
#include "identity.h"
#include "keypair.h"
#include "request.h"

struct Client {
        sd_event *event;
        CurlLoop loop;
        sd_event_source *silence;          /* fires when a connection is idle for long */
        Request *ping;                     /* the liveness request, or NULL */
        sd_event_source *pace;             /* fires when the next request may start */
        bool (*may_write)(void *userdata); /* NULL: always */
        void *guard_userdata;              /* its userdata */
        const KubeConfig *config;
        int authority_fd;   /* memfd with inline CA certificates; -1: none */
        Identity *identity; /* the exec plugin, or NULL */
        KeyPair pair;       /* loaded from the kubeconfig's files */
        MrBuf token;
        uint64_t token_usec;
        List requests; /* all, oldest first */
        List cancelled;
        Queue queue;
        size_t n_refused;    /* throttled requests so far */
        bool is_inside;      /* a libcurl callback is running */
        int64_t date_sec;    /* the header Date of the last response; 0: none yet */
        uint64_t dated_usec; /* when that came */
};

/* account.c: reloads changed credential files. Called before each request. */
int account_refresh(Client *client, MrError *err) _must_check_;
/* Puts inline CA certificates into a memfd. */
int account_make_authority(Client *client, MrError *err) _must_check_;
/* After a 401: whether a retry with refreshed credentials may succeed. */
bool account_may_retry(Client *client, Request *request);

/* transfer.c: sets the libcurl options of a request. */
void transfer_prepare(Client *client, Request *request);
/* Wipes and frees its headers. */
void transfer_wipe(Request *request);

/* sockets.c */
int sockets_new(Client *client, MrError *err) _must_check_;
/* After a timeout: closes the connections that were silent for half of it. */
void sockets_suspect(Client *client, const Request *request);
