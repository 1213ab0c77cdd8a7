#pragma once

/* Turns what hosts report about their processes into the resources of one cluster. Pure. */

#include "sdk/tree.h"

typedef struct TranslateArgs {
        const char *name, *ns;  /* of the Kafka; `ns` may be NULL */
        const char *cluster_id; /* chooses among several clusters; may be NULL */
        /* A list of hostd's answers to Inspect, or of {error}. Each has the Host's `name`, unless
         * it is the only machine. */
        const MrTree *hosts;
        /* What the brokers said: {error}, or {nodes: {ID: HOST}, options: {ID: {KEY: VALUE}},
         * kraft_version, users: {NAME}}. NULL: they were not asked. */
        const MrTree *live;
        const MrTree *taken_pools; /* a map with the names of other clusters' pools; may be NULL */
        const MrTree *unseen;      /* a map with the ids of nodes that need no host; may be NULL */
        /* A map with the ids of the daemon's clusters. NULL: it manages all units of millrace. */
        const MrTree *managed;
} TranslateArgs;

typedef struct Translation {
        MrTree *documents; /* the pools, then the Kafka; empty if there is no single cluster */
        MrTree *nodes;     /* one line of text for each */
        MrTree *notes, *blockers; /* text → list of the nodes or hosts that it concerns */
        MrTree *secrets; /* "OPTION" or "ID.OPTION" → value, in the syntax of properties */
        /* How brokers log in to each other: {addresses, tls, any_name, mechanism, username,
         * password, trust, identity}. The last two are {path, content in base64, password,
         * key_password}. */
        MrTree *login;
} Translation;

Translation translate(const TranslateArgs *args);
void translation_done(Translation *translation);
/* The nodes, what will differ and what blocks, for people. */
void translation_report(const Translation *translation, MrBuf *out);
