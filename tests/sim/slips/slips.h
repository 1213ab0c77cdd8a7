#pragma once

/* A slip is a line of text: the name of a cluster, and what a user and faults then do to it.
 *
 *      hosts-dual; down c-dual-2; discard c-dual-2; revert
 *
 * clusters.c has the clusters. The steps are in the tables of steps.c and of the files
 * that it names. After each step the world runs until it is calm. A slip fails if it
 * breaks an invariant of tests/README.md, or if the cluster in the end neither is ready nor says
 * what it waits for. */

#include "sim/world/messages/kafka.h"

/* How long nothing must change: after a step, and in the end. The last is longer than the daemon's
 * grace for a stopped node. */
#define SLIP_CALM_SEC 4
#define SLIP_LAST_CALM_SEC 15
#define SLIP_PATIENCE_SEC 300

typedef struct SlipCluster {
        const char *name;
        SimPlatform platform;
        size_t n_machines; /* 0: one host without a Host */
        const char *yaml;  /* without the topics */
        /* Three brokers, and the three voters unless those are the brokers. The first broker has
         * the topic with one replica. */
        const char *brokers[3], *voters[3];
        /* If above 0, it is being adopted, and millrace has started so many nodes. With machines,
         * the adoption has finished. */
        size_t n_adopted;
        bool is_special; /* it gets only the slips that need it */
} SlipCluster;

extern const SlipCluster slip_clusters[]; /* up to one without a name */

typedef struct SlipState SlipState; /* see past.c */

/* A running cluster, and its user. */
typedef struct Slip {
        Sim *sim;
        MrTree *original, *documents; /* "KIND/NAME" → what the user had, and has now */
        MrTree *edits;         /* the documents that the user has edited, in turn; may be NULL */
        Store *backup;         /* may be NULL */
        CertificateMemo *memo; /* of the daemon before a fork; may be NULL */
        SlipState *snapshot;   /* may be NULL */
        MrTree *lasting;       /* fault → what it has hit for good; see lasting.c. May be NULL */
        bool declines;         /* the user gives no approval */
        struct Oracle *oracle; /* tries the applications; may be NULL */
        /* For doubts.c: */
        const char *line;     /* NULL: no experiments */
        size_t n_steps;       /* that have settled */
        bool has_lost_inputs; /* the user has deleted them */
        SlipState *earlier;   /* may be NULL */
        MrTree *declined;     /* the tokens that an experiment has declined; may be NULL */
} Slip;

/* `first` is the first word after the name. Both may be NULL. */
typedef struct SlipStep {
        const char *name;
        void (*run)(Slip *slip, const char *first, char *rest);
} SlipStep;

/* Each ends with a step without a name. */
extern const SlipStep slip_clocks[], slip_faults[], slip_commands[], slip_inputs[], slip_issuers[],
        slip_names[], slip_sizes[], slip_stops[];
extern const SlipStep slip_declines[], slip_doubts[], slip_lasting[], slip_past[], slip_ports[];

/* clusters.c. The caller frees the documents. */
const SlipCluster *slip_cluster(const char *name); /* NULL: there is none */
MrTree *slip_documents(const SlipCluster *cluster);
Slip slip_set_up_empty(const SlipCluster *cluster, uint64_t seed); /* only its platform */
Slip slip_set_up(const SlipCluster *cluster, uint64_t seed);
/* It has a snapshot too. Unless it is adopted, that has shorter retentions and a deleted user. */
Slip slip_set_up_with_past(const SlipCluster *cluster, uint64_t seed);
/* A cluster in the user's own units. Its documents, which start an adoption, are not applied. */
Slip slip_set_up_foreign(uint64_t seed);
/* Applies them, and runs until millrace has started so many nodes. */
void slip_adopt(Slip *slip, size_t n_nodes);
void slip_done(Slip *slip);

/* steps.c */
#define SLIP_ADD_POOL(roles)                                                                       \
        "add {\"apiVersion\":\"kafka.strimzi.io/v1\",\"kind\":\"KafkaNodePool\",\"metadata\":{"    \
        "\"name\":\"other\",\"labels\":{\"strimzi.io/cluster\":\"c\"}},\"spec\":{\"replicas\":3,"  \
        "\"roles\":[" roles "],\"storage\":{\"type\":\"persistent-claim\",\"size\":\"1Gi\"}}}"

#define SLIP_SAFE_DRAIN "set Kafka/c metadata.annotations[\"millrace.io/safe-drain\"]=\"true\""

void slip_apply(Slip *slip, const MrTree *document);
/* Sets the value at a path such as "spec.listeners[0].port". NULL removes it. */
void slip_put(MrTree *document, const char *path, MrTree *take_value);
bool slip_is_admitted(const Registry *registry, const MrTree *document, MrError *err);
void slip_step(Slip *slip, char *step); /* destroys the text */
void slip_play(Slip *slip, const char *steps);

/* advice.c. `text` is what the user reads. A line about another resource than the Kafka begins with
 * its "KIND/NAME: ". Returns the first step that it advises and the map `taken` lacks, or NULL.
 * Even a cluster that is well has warnings, so only their commands count. */
char *advice_next(const char *text, const char *warnings, const MrTree *taken, const Slip *slip);
/* The same for the faults that never end. */
char *advice_for_good(const char *text, const MrTree *taken, const Slip *slip);
/* The same for what `millctl explain` says about an entry of slip_open_approvals(). */
char *advice_to_decline(const char *text, const MrTree *approval, const MrTree *taken,
                        const Slip *slip);
/* Whether it names a tool that is not simulated, and that can help. */
bool advice_is_beyond_model(const char *text, const Slip *slip);

/* past.c. The daemon must be stopped while a state is put back. */
void slip_copy_store(const Store *from, Store *to);
void slip_state_take(const Sim *sim, SlipState **state); /* replaces it */
void slip_state_put_back(Sim *sim, const SlipState *state);
SlipState *slip_state_free(SlipState *state);

/* lasting.c. Returns the node's host, or NULL if that is spared. */
SimMachine *slip_lose_host(Sim *sim, const char *node);

/* declines.c. The users of the step "applications". */
#define SLIP_DELETE_USERS                                                                          \
        "delete KafkaUser/ann & delete KafkaUser/bob & delete KafkaUser/cat & "                    \
        "delete KafkaUser/dan & delete KafkaUser/eve"
/* Token → the entry of status.approvals, with its "resource" as KIND/NAME. Free it. */
MrTree *slip_open_approvals(const Slip *slip);
void slip_decline(Slip *slip);

/* doubts.c. Call it when a step has settled. */
void slip_doubt(Slip *slip);
bool slip_has_new_approval(Slip *slip); /* since the last call */

/* patience.c. The times depend on the profile. */
int slip_patience_sec(const Sim *sim);
bool slip_calm(Sim *sim, bool is_last); /* after a step; false: the world is still busy */

/* progress.c */
void slip_explain(Sim *sim, const char *reason, MrBuf *out); /* appends one line */
bool slip_is_ready(const MrTree *status);                    /* as `millctl wait` reads it */
/* A step: topics and dynamic options arrive, whatever else is stuck. */
void slip_expect_applied(Slip *slip, const char *first, char *rest);
/* A step: the cause of a fault is gone, and the cluster settles without the user's help. */
void slip_expect_recovery(Slip *slip, const char *first, char *rest);
void slip_check_progress(Slip *slip); /* call it when all faults have ended */

/* generate.c, fields.c and stories.c append slips to the lists `core`, which always runs, and
 * `rest`. */
typedef struct SlipLists {
        MrTree *core, *rest;
} SlipLists;

void slips_generate(const Registry *registry, const SlipCluster *cluster, SlipLists lists);
char *slip_deletion(const MrTree *documents); /* the steps that delete the cluster */
void slips_of_inputs(const SlipCluster *cluster, SlipLists lists);
void slips_of_stories(const SlipCluster *cluster, SlipLists lists);
/* Appends the steps that change one field each. Those are `near` whose parent the documents have.
 */
void slips_of_fields(const Registry *registry, const MrTree *documents, MrTree *near, MrTree *far);

typedef struct SlipOptions {
        uint64_t seed;
        bool is_verbose;
} SlipOptions;

/* run.c. Call it before a daemon stops, and after the next one has started. */
void slip_swap_memo(Slip *slip);
/* Runs each slip in a process of its own, and prints the failures. The first returns the
 * other slips, and the second the number of failures. */
MrTree *slips_passing(const MrTree *slips, SlipOptions options);
size_t slips_run(const MrTree *slips, SlipOptions options);
