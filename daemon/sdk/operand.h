#pragma once

/* What an operand plugin offers: it knows what to run. Every slot is a pure function of its
 * arguments: no clock, no file descriptor, no random, no log; the purity suite checks the plugin's
 * object files. An operand never names a platform. */

#include "facts.h"
#include "part.h"
#include "procedure.h"
#include "task.h"
#include "tenant.h"

/* An operand may own a part of another operand's kind, for example spec.zookeeper of Kafka. */
typedef struct MrSection {
        const char *kind;  /* "Kafka" */
        const char *field; /* name of the MR_SECTION row in that kind's spec: "zookeeper" */
        const MrField *fields;
        size_t size;
        int (*rule)(const void *section, MrError *err);
} MrSection;

/* How to look at the running system: data, carried out by the core. */
typedef struct MrProbe {
        const char *name; /* "kafka": the key of the view, unique within the resource */
        /* The client to use; see protocol.h. "tls" only records what
         * endpoints present in a handshake: {NODE: {ENDPOINT: {certificate, not_after,
         * authorities}}}. */
        const char *protocol;
        MrStrings nodes;      /* nodes to ask */
        const char *endpoint; /* endpoint of those nodes */
        MrStrings endpoints;  /* for "tls", replaces both: "NODE/ENDPOINT" to probe, if it exists */
        const char *secret; /* secret with the client certificate: SECRET/PREFIX.crt, PREFIX.key */
        const char *secret_prefix;
        const char *authority;     /* secret with the certificates to trust */
        const char *authority_key; /* NULL: ca.crt */
        bool is_waited_for;        /* work is blocked until this probe returns more */
        MrStrings also; /* parts of the view that are filled only when asked for: "loggers" */
        const MrTree *exporter; /* options for serving metrics of the system; NULL: none */
        /* Node → the address that it still advertises and has in its certificate. It is reached at
         * its present one. */
        MrPairs former;
} MrProbe;

typedef struct MrProbes {
        MrProbe *items;
        size_t n;
} MrProbes;

/* How a node stands, as its operand derives it from facts and views. Whether it is ready and
 * whether it may stop are waits; see wait.h. */
typedef struct MrNodeHealth {
        const char *node;
        const char *reason; /* one of MR_HEALTH_…; may be NULL */
        int order; /* nodes with lower numbers restart first; the leader of a quorum last */
        /* Its certificate has expired, so connections to it fail. The restart that renews it does
         * not wait for other nodes, because they may need this one to become ready. Its waits of
         * MR_GATE_STOP must account for that. */
        bool has_expired;
        bool leads; /* it leads the nodes of its role, as an active controller does; for display */
        /* What clients lose while it is down, even if all other nodes are ready; NULL: nothing. */
        const char *interrupts;
} MrNodeHealth;

typedef struct MrHealth {
        MrNodeHealth *items;
        size_t n, allocated;
        const struct MrRoll *roll; /* see roll.h; may be NULL */
} MrHealth;

/* Appends an entry, which is valid until the next call. */
MrNodeHealth *mr_health_add(MrParts *parts, MrHealth *health, const char *node);

/* The result of one pass over a resource. Memory comes from the arena of `parts`. */
typedef struct MrDesired {
        MrParts *parts;   /* the operand adds what should exist, and what must wait */
        MrTree *status;   /* a map; the core adds conditions and observedGeneration */
        MrProbes probes;  /* how to look at the running system */
        MrHealth health;  /* an entry for each node that it has checked */
        int64_t sweep_ms; /* of a cluster: how often its entities are listed; 0: the core decides */
        int64_t recheck_sec;   /* the next pass comes after this time, and reads a tenant's entities
                                  again; 0: no need */
        const char *condition; /* the type of one more true condition; may be NULL */
        /* Annotations whose requests are done. The core removes them, unless the resource comes
         * from a file. So the status must record them, too. */
        MrStrings answered;
        MrProcedure procedure;
        MrTaskReport *tasks;
        MrComputation computation; /* only while it has a procedure */
        const MrTree *request;     /* of a tenant, to its cluster; see request.h. May be NULL */
} MrDesired;

/* `spec` is the decoded struct of the kind or of the section. */
typedef struct MrOperandOps {
        size_t struct_size;         /* slots appended later are absent in older plugins */
        const MrKind *const *kinds; /* kinds this operand owns, NULL at the end; may be NULL */
        const MrSection *section;   /* part of another kind, or NULL */
        /* It does not check its nodes, and each of them may stop at any time. That is its grant of
         * MR_GATE_STOP for all its workloads. */
        bool has_no_health_check;

        /* Also called for a deleted resource, because its spec says what to keep. */
        int (*desire)(const MrResource *resource, const void *spec, const MrFacts *facts,
                      MrDesired *ret, MrError *err);
        /* May be NULL. Refuses a new or changed resource. It is not called for one that is in
         * force or being deleted, so a new rule never stops a running cluster. */
        int (*admit)(const MrResource *resource, const void *spec, MrError *err);
        const MrTenantOps *tenants; /* NULL: none of its kinds is a tenant */
        /* May be NULL. Whether the resource keeps its own state in this entity of a running system.
         * Such an entity is not imported, and its deletion needs a confirmation. */
        bool (*uses)(const MrResource *resource, MrEntityName entity);

        /* Each of the following may be NULL, and each list ends with NULL. */
        const struct MrProtocol *const *protocols; /* see protocol.h */
        /* Kinds that it knows but does not serve yet. Their documents are skipped. */
        const char *const *skipped_kinds;
        const char *product; /* what a spec's `version` is the version of: "Kafka" */
        /* Key of a spec → its everyday name in the reason of a step; "" leaves the key out. */
        const MrPair *terms;
        const struct MrAnnotation *annotations; /* its rows of the table; see annotation.h */
        const struct MrSharingOps *sharing;     /* only for the operands that come with millrace */
} MrOperandOps;
