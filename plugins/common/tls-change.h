#pragma once

/* Nodes restart one at a time, so a node with new TLS options must reach peers that run the old
 * ones. The rules are those of Java's handshake; tests/golden/kafka/handshakes.tsv has its answers.
 */

#include "facts.h"
#include "part.h"

enum { TLS_CONTEXT, TLS_PROTOCOLS, TLS_SUITES, _TLS_OPTION_MAX };

/* One kind of connection between nodes. */
typedef struct TlsLink {
        const char *field;                 /* that has the options: "spec.kafka.config" */
        const char *keys[_TLS_OPTION_MAX]; /* the names of the options */
        const char *prefix;                /* an option with this prefix wins; may be NULL */
        const char *certificate;           /* of a node, for the type of its key; may be NULL */
        const char *algorithm;             /* of that key, once tls_guard() has read it */
} TlsLink;

typedef struct TlsPeer {
        const MrTree *settings;
        const struct TlsPeer *next;
} TlsPeer;

/* The options that the nodes of one cluster run, or would start with. */
typedef struct TlsNodes {
        const MrTree *own; /* NULL for a new node */
        const TlsPeer *peers;
        bool is_any_working;
} TlsNodes;

/* Adds a node as a peer, unless it is the one called `own`. `fact` may be NULL. */
void tls_nodes_add(MrArena *arena, TlsNodes *nodes, const MrNodeFact *fact, const char *own);
/* For TlsLink. */
const char *tls_certificate(MrArena *arena, const MrFacts *facts, const char *node);

/* Puts the present TLS options back into `options` if the new ones would cut the node off, and says
 * what to do. So the node needs no restart, and any other restart is safe. */
void tls_guard(const TlsLink *given, const TlsNodes *nodes, MrPairs *options, MrParts *parts);
/* Whether the node keeps what it offers. tls_guard() then needs no peers. */
bool tls_stays(const TlsLink *link, const TlsNodes *nodes, const MrPairs *options);
