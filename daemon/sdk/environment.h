#pragma once

/* Where the nodes run: the content of MrObservation.host. Collections stay trees, and an element is
 * decoded when it is read. So the cost does not grow with other clusters. */

#include "fact-table.h"
#include "facts.h"

/* Software that a host offers. */
typedef struct MrDistribution {
        bool is_seen;
        const char *software;
        const char *version;
        const char *state; /* absent, fetching, ready or failed */
        const char *message;
        MrTruth may_retry; /* after a failure */
        const char *directory;
        const char *extras; /* the directory of `extra_jars` */
        const MrTree *libs; /* list of the names of jars; empty while they are unknown */
        const MrTree *extra_jars;
} MrDistribution;

/* An error in a host's configuration, which may hide objects. */
typedef struct MrProblem {
        const char *entry; /* the section; NULL: the whole configuration */
        const char *name;
        const char *version;
        const char *message;
} MrProblem;

typedef struct MrMachine {
        bool is_seen;

        /* As it reports itself. A tree is NULL if it does not tell. */
        const char *address;
        const char *fqdn;
        const char *package; /* the version of millrace */
        const char *build;
        const MrTree *addresses;              /* list */
        const MrTree *labels;                 /* map */
        MrNumber memory;                      /* bytes */
        MrTruth packet_filter, metrics_agent; /* whether it has them */
        MrNumber set_aside_hours;
        const MrTree *storage_classes; /* class → directory */
        const MrTree *storage;         /* class → MrSpace, or {disks} */
        const MrTree *filling;         /* disk → seconds until it is full */
        const MrTree *distributions;   /* list; see mr_distribution_read() */
        const MrTree *artifacts;       /* id → the state and message, as of a distribution */
        const MrTree *problems;        /* list; see mr_problem_read() */
        const MrTree *masked;          /* list of instances */
        const MrTree *listening;       /* map by port */
        const MrTree *first_ports;     /* "NS/NODE" → the first port of its unit */
        const MrTree *origins;         /* map by adopted instance; NULL: it cannot adopt */

        /* Where there are several machines. */
        const char *offline; /* why it cannot be observed; the rest is then old or unknown */
        MrNumber offline_since;
        MrNumber clock_sec; /* how far its clock is ahead */
        bool is_late;       /* its answer is outstanding */
        bool is_local;      /* it runs the daemon */
        bool is_unlisted;   /* no Host describes it */
        bool is_deleted;
        bool is_drained;
        bool is_in_maintenance;
        bool needs_brackets; /* around its address */
        const char *replaces;
        const char *replaced_by;
        const MrTree *taints; /* list */
        const MrTree *nodes;  /* "NS/NODE" → {role, memory} */

        /* From the engine's records. */
        const MrTree *taken_ports; /* port → "NS/NODE/ENDPOINT" */
        const MrTree *traits;      /* "NS/NODE" → its MR_RECORD_TRAITS */
} MrMachine;

typedef struct MrEnvironment {
        /* The only host. Of several, it has the distributions and problems of all. */
        MrMachine host;
        bool has_services;      /* nodes run in containers, and Services lead to them */
        const MrTree *machines; /* name → see mr_machine_read(); NULL unless the platform places
                                   nodes itself */
        const MrTree *late;     /* map by the key of each resource with objects on a late machine */
        bool is_cached;         /* a machine was not asked, so it may have failed silently */
        bool stores_secrets;    /* the platform is observed, and has copies of the secrets */
        bool is_printed;        /* the objects are printed for a user to apply */
        const char *domain;     /* see mr_facts_domain() */
        const MrTree *images;   /* software → version → name */
        const MrTree *services; /* map by "NS/NAME", whose entries only the platform reads */
        const MrTree *routes;   /* the same; NULL where routes are not observed */
        const MrTree *builds;   /* see artifacts.h */
        const MrTree *unreadable; /* see unreadable.h */
        const MrTree *aside;      /* list; see aside.h */
        bool is_aside_partial;    /* that list may lack some */
        const MrTree *foreign;    /* see take-over.h */
} MrEnvironment;

extern const MrFactField mr_machine_fields[], mr_environment_fields[];
#define MR_MACHINE_KEY(member) mr_fact_key(mr_machine_fields, offsetof(MrMachine, member))
#define MR_ENVIRONMENT_KEY(member)                                                                 \
        mr_fact_key(mr_environment_fields, offsetof(MrEnvironment, member))

/* Never NULL. It is decoded once for these facts. */
const MrEnvironment *mr_environment(const MrFacts *facts);

/* `map` may be NULL. */
MrEnvironment mr_environment_read(const MrTree *map);
MrMachine mr_machine_read(const MrTree *map);
MrDistribution mr_distribution_read(const MrTree *map);
MrProblem mr_problem_read(const MrTree *map);
MrDistribution mr_distribution_find(const MrTree *list, const char *software, const char *version);
