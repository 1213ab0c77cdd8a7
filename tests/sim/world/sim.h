#pragma once

/* A simulated world for the real engine: its clock, its host with nodes that start, stop and catch
 * up, what can be seen of the running system, and faults. Engine, store, operands, lowering and the
 * plans are the real ones; time, threads, D-Bus and the network are simulated, so that a day takes
 * a second and the same seed gives the same day.
 *
 * Every change of the world is checked against the rules of safety at the moment it happens; the
 * first violation ends the run, with the seed and what led to it. */

#include "engine/loop/private.h"
#include "io/plugins.h"

#define SIM_MSEC UINT64_C(1000)
#define SIM_SEC UINT64_C(1000000)
#define SIM_NODES_MAX 512

typedef struct Sim Sim;
typedef struct SimMachine SimMachine; /* see machines.h */
typedef struct SimIssuers SimIssuers; /* see issuer.h */
typedef struct SimKafka SimKafka;     /* see messages/kafka.h */

typedef enum SimState {
        SIM_DOWN, /* never started, or stopped; `since` tells */
        SIM_STARTING,
        SIM_RUNNING,
        SIM_STOPPING,
        SIM_FAILED,
} SimState;

typedef struct SimNode {
        char *instance;
        char *role;
        int id;
        SimState state;
        bool is_masked, is_broken;    /* a broken one does not come up */
        bool has_caught_up;           /* in sync, or serving */
        bool is_drained;              /* no partitions are on it */
        bool by_us;                   /* it is not well since we restarted it */
        uint64_t unwell_since;        /* 0: it is well */
        uint64_t ill_from, ill_until; /* the last time that it was not well */
        uint64_t state_usec;          /* when the state began */
        uint64_t exits_usec;          /* when its slow stop ends */
        int64_t since;                /* as systemd tells it; 0: never ran */
        unsigned epoch;               /* what was to happen to an earlier life of it does not */
        unsigned restarts;
        size_t n_messages; /* see copies.c */
        int pid;
        MrTree *running; /* {fingerprint, settings}; NULL: no process */
        MrTree *configs; /* dynamic settings in effect */
        MrTree *loaded;  /* certificates it has read, by file; NULL: no process */
        MrTree *altered; /* those that were set while running; they outlive the process */
        /* With several machines: */
        SimMachine *machine; /* that has its unit or files; may be NULL */
        bool is_isolated;    /* its machine is off the network */
        bool is_down_by_us;  /* it was well until we stopped or restarted it */
        bool was_well;       /* ever, so others count on its data */
        /* See ensemble.h: */
        bool is_leader, has_leader;
} SimNode;

typedef void (*SimFunction)(Sim *sim, void *data);

typedef struct SimEvent {
        uint64_t at, number;
        SimFunction run;
        void *data;
} SimEvent;

typedef struct SimHappened {
        char what[48]; /* "update File" */
        size_t n;
} SimHappened;

struct Sim {
        uint64_t now, start;
        uint64_t seed, random;
        SimEvent *queue;
        size_t n_queue, allocated_queue;
        uint64_t n_events;
        size_t n_timers; /* of the daemon, that stand on this clock */
        char *violation;
        /* {dropped: {ADDRESS: true}, names: {HOST: MrNameState}}, for reach.c. A key matches any
         * text that has it. NULL: no address is checked. */
        MrTree *network;
        SimKafka *kafka;  /* NULL: this world has no messages */
        unsigned n_muted; /* above 0: the rules about steps are off */
        MrBuf trace;
        /* The program. */
        Plugins plugins;
        Registry *registry;
        sd_event *event;
        Store *store;
        StoreSubscription *subscription;
        Worker *worker;
        Engine *engine;
        MrPlugin plugin; /* the platform: real lowering, simulated host */
        MrPlatformOps ops;
        const MrTree *standalone; /* the section of millraced.yaml, for the next start; borrowed */
        size_t n_replaced;        /* parts of the core */
        /* A second daemon, in pods. Its Sim has only the members of the program. */
        Sim *peer, *world;
        unsigned life; /* of the daemon: counts its starts */
        /* The host. */
        MrTree *instances, *claims, *distributions, *contents;
        SimNode *nodes[SIM_NODES_MAX];
        size_t n_nodes;
        MrPlatform *platform;     /* of the present life */
        uint64_t batch_seen_usec; /* when the look began that the batch under way was decided by; 0:
                                     none */
        uint64_t lost_usec;       /* when the last disk was lost */
        bool observed_well;
        bool in_deletion, may_delete_data;
        const char *discarded; /* the node whose data may be given up; NULL: none */
        bool is_ending;        /* nothing new happens any more */
        bool is_fault;         /* what happens now was not done by the program */
        size_t n_actions;      /* steps the host has carried out */
        size_t n_data_removed; /* claims that were removed with data in them */
        unsigned operations;   /* 1 << HostOp: of these kinds */
        size_t crash_after;    /* the daemon ends after so many steps; SIZE_MAX: never */
        bool cut_batch;        /* and the rest of the batch is lost with it */
        char crashed_at[48];   /* the step it ended after */
        SimHappened happened[32];
        size_t n_happened;
        unsigned char sequence[1024]; /* which of them, step after step */
        MrTree *disks,
                *away;  /* of claims of the class "disks"; what is on those that were taken out */
        size_t n_blank; /* disks nobody has */
        MrTree *quotas; /* of every user, as the view has them */
        MrTree *shared; /* options that are set for all brokers */
        MrTree *voters; /* id → directory; NULL: no quorum was founded */
        MrTree *directories;    /* id → directory of a controller that has formatted its disk */
        size_t n_votes;         /* that were given and taken */
        unsigned n_formatted;   /* disks of controllers that joined */
        MrTree *entities;       /* KIND → NAME → body */
        MrTree *replicas;       /* see replicas.h; may be NULL */
        MrTree *migration;      /* see migration.h; may be NULL */
        const char *cluster_id; /* NULL: "first" */
        size_t n_topics, n_entity_changes, n_link_requests, n_named_entities;
        void (*on_entity_change)(Sim *sim, const char *name); /* when it is sent; may be NULL */
        void (*on_look)(Sim *sim, const MrProbe *probe, MrTree *view); /* of Kafka; may be NULL */
        /* With several machines: */
        SimMachine **machines;
        size_t n_machines, allocated_machines;
        MrTree *homes;             /* instance or claim → index of its machine */
        bool has_cause_to_restart; /* a spec or a node's address has changed */
        bool is_static;            /* the quorum of controllers */
        bool has_server_lists;     /* ZooKeeper follows ensemble.h; otherwise all members form one
                                      quorum */
        size_t n_elections,
                n_outages; /* with those: attempts that found a leader, and that found none */
        /* Faults. */
        unsigned link_fails;            /* percent */
        const char *denied_kind;        /* of entities that may not be read */
        bool keeps_entities;            /* the cluster forbids removing them */
        const char *hangs;              /* steps on nodes called so never end; NULL: none */
        bool fails_at_once;             /* a batch that fails, fails at its first step */
        unsigned batches, observations; /* how many were begun */
        unsigned observe_fails, apply_fails, look_fails; /* percent */
        const char *refuses; /* the key of a setting that fails; NULL: none */
        MrErrorKind refusal;
        size_t n_refusals;  /* so often */
        const char *unseen; /* a namespace that observations do not show; NULL: none */
        const char *lapsed; /* a broker that has lost its session, but is still in the metadata */
        const char *asked;  /* a node whose set has the annotation that asks for a restart */
        /* JSON with more facts of the host, such as its problems; NULL: none. */
        const char *host_facts;
        uint64_t start_usec, catch_up_usec;
        bool is_large;      /* see large.h */
        MrBuf scrapes;      /* see alerts.c */
        int64_t resync_sec; /* 0: 30 */
        /* Who has to talk to each other must trust each other, whenever something changes. */
        bool checks_trust;
        bool handshakes_fail; /* those of the TLS probe */
        bool refuses_ended;   /* nobody opens a connection to what shows an ended certificate */
        SimIssuers *issuers;  /* NULL: none was used */
        char *lazy_user;
        MrTree *makers;   /* "NS/SECRET" → the resource whose step made it */
        MrTree *verdicts; /* digest of a certificate and a bundle → until when it is trusted */
        CertificateMemo *memo;
        size_t n_links; /* how many connections were looked at */
};

/* sim.c: the clock and what will happen. */
extern Sim *sim_now; /* the one world; clocks, threads and clients of the program find it here */
uint64_t sim_random(Sim *sim, uint64_t below);
bool sim_chance(Sim *sim, unsigned percent);
void sim_at(Sim *sim, uint64_t usec, SimFunction run, void *data); /* from now */
void sim_note(Sim *sim, const char *format, ...) _printf_(2, 3);
void sim_violated(Sim *sim, const char *format, ...) _printf_(2, 3);
/* Every kind of step that a plan can have, up to NULL. Another one is a violation wherever it
 * happens, and crash-test.c has a crash after each. */
extern const char *const sim_steps[];
void sim_happened(Sim *sim, const char *verb, const char *kind);

/* world.c: the whole. */
Sim *sim_new(uint64_t seed);
Sim *sim_free(Sim *sim);
DEFINE_CLEANUP(Sim *, sim_free);
/* A second daemon on OpenShift, for a world whose Kafka is on hosts. The functions that talk to a
 * store or an engine take either Sim. */
Sim *sim_add_peer(Sim *sim);
void sim_start(Sim *sim); /* the daemon */
void sim_stop(Sim *sim);
void sim_crash(Sim *sim); /* everything it had in memory is gone, and it is started again */
void sim_run(Sim *sim, uint64_t usec); /* lets time pass */
/* Whether nothing is under way, and nobody's turn has come. */
bool sim_is_quiet(const Sim *sim);
/* Lets time pass until nothing is left to do and every node is well; false after `sec` seconds. */
bool sim_settle(Sim *sim, int64_t sec);
void sim_apply(Sim *sim, const char *yaml);
void sim_patch(Sim *sim, const char *kind, const char *name, const char *yaml); /* a merge patch */
void sim_delete(Sim *sim, const char *kind, const char *name);
/* Checks that the world is as the spec says, that another pass plans nothing, and neither does a
 * fresh daemon. */
void sim_check_settled(Sim *sim);
void sim_check_fingerprints(Sim *sim); /* only that each node runs its current unit */
MrTree *sim_plan(Sim *sim, const char *kind, const char *name);
/* What would be planned if these documents were applied: engine_preview()'s list. */
MrTree *sim_preview(Sim *sim, const char *yaml);
/* The pass that would come next, as `millctl bundle` keeps it; and the steps that follow from one.
 */
MrTree *sim_record(Sim *sim, const char *kind, const char *name);
/* Free them. */
MrFacts *sim_facts(Sim *sim, const char *kind, const char *name);
MrTree *sim_replay(Sim *sim, const MrTree *record);

/* node.c: processes. */
SimNode *sim_node(Sim *sim, const char *instance);
SimNode *sim_need_node(Sim *sim, const char *instance, const char *role);
void sim_node_start(Sim *sim, SimNode *node);
void sim_node_down(Sim *sim, SimNode *node, SimState state);
void sim_node_restart(Sim *sim, SimNode *node, uint64_t down_usec);
void sim_node_remove(Sim *sim, const char *instance);
bool sim_node_is_up(const SimNode *node);
bool sim_node_answers(const SimNode *node); /* it runs, and the network reaches it */
/* Nodes that are isolated, and voters without a majority, stop being well until that ends. */
void sim_nodes_review(Sim *sim);
/* "broker" or "controller", by what its file says; where there is ZooKeeper, every node of Kafka is
 * a broker. */
bool sim_node_has_role(const Sim *sim, const SimNode *node, const char *role);
/* What stands in the way of us taking this node down now, by what could be known; NULL: nothing. */
const char *sim_node_spared(Sim *sim, const SimNode *node);
MrTree *sim_see_kafka(Sim *sim);
MrTree *sim_see_zookeeper(Sim *sim);

/* copies.c. The brokers that are in sync acknowledge a message whenever one comes or goes. */
void sim_copies_produce(Sim *sim);
/* The messages that no other broker has on its disk. */
size_t sim_copies_only_on(const Sim *sim, const SimNode *node);

/* disk.c: a disk for each claim of the storage class "disks". */
bool sim_disk_is_wanted(const MrTree *step);
const char *sim_disk_take(Sim *sim, const char *claim); /* why there is none; NULL: it has one */
void sim_disk_note(Sim *sim, const char *name, MrTree *claim);
void sim_disk_give_back(Sim *sim, const char *claim);
void sim_disk_take_out(Sim *sim, const char *claim);
void sim_disk_put_in(Sim *sim, const char *claim);
/* Adds `host_facts` to an answer of Observe, and hides the claims of bad storage classes. */
void sim_disk_add_facts(const Sim *sim, MrTree *answer);

/* quorum.c: controllers and their votes. */
void sim_quorum_format(Sim *sim, const SimNode *node);
/* All its disks are gone: the next controllers found a new quorum. */
void sim_quorum_forget(Sim *sim);
/* What `millctl recover-quorum` does to the new disk of a lost voter. */
void sim_quorum_recover(Sim *sim, const SimNode *node);
bool sim_quorum_has(const Sim *sim, const SimNode *node); /* it votes */
size_t sim_quorum_size(const Sim *sim);
bool sim_quorum_spares(const Sim *sim, const SimNode *node); /* the others are a majority */
void sim_quorum_see(const Sim *sim, MrTree *view);           /* in the view */
bool sim_quorum_alter(Sim *sim, const char *key, const char *listener); /* false: refused */

/* link.c: topics, ACLs, passwords and quotas. */
/* Applies changes of the kind Setting, and returns their results. */
MrTree *sim_write_settings(Sim *sim, const MrTree *changes);
MrTree *sim_entity(Sim *sim, const char *kind, const char *name);
MrTree *sim_put_entity(Sim *sim, const char *kind, const char *name, MrTree *take_body);

/* tls.c: certificates. */
void sim_tls_load(Sim *sim, SimNode *node);   /* a process begins */
void sim_tls_reload(Sim *sim, SimNode *node); /* it was told to read its files again */
void sim_tls_check(Sim *sim);
/* Whether nobody may connect to it any more: what it shows has ended. */
bool sim_tls_is_shut(Sim *sim, const SimNode *node);

/* host.c: the host's service, and its platform. */
void sim_host_init(Sim *sim);
MrTree *sim_host_observe(Sim *sim);
void sim_host_changed(Sim *sim);
/* Starts an answer to Observe, and returns its facts of the host. */
MrTree *sim_host_describe(MrTree *answer, const char *name, const MrTree *distributions);
void sim_host_observe_instance(Sim *sim, const char *name, MrTree *instances);
void sim_host_carry_out(Sim *sim, const MrTree *step);
/* The daemon knows, or ought to know, of every fault up to this time. */
uint64_t sim_knowledge_usec(const Sim *sim);
/* machine.c, wire.c */
void sim_machines_free(Sim *sim);
void sim_wire_signal(Sim *sim, SimMachine *machine);

/* What tests do to the store and the engine. They call these and nothing of the core itself,
 * because the linker takes each symbol where it finds it first: the parts of this folder that
 * replace parts of the core must come before it. */
void sim_kick(Sim *sim);
void sim_write_status(Sim *sim, const char *key, MrTree *take_status);
void sim_metrics(Sim *sim, MrBuf *out);
void sim_platform_changed(Sim *sim, const char *name);
void sim_hold(Sim *sim, const char *node, const char *reason);
void sim_ask_restart(Sim *sim, const char *node, const char *reason);
/* Free the trees. */
MrTree *sim_describe(Sim *sim, const char *kind, const char *name);
MrTree *sim_verdicts(Sim *sim, const char *kind, const char *name);
MrTree *sim_events(Sim *sim, const char *kind, const char *name);
MrTree *sim_status(Sim *sim, const char *kind, const char *name);
const char *sim_strays(Sim *sim); /* the warning of a standalone daemon; NULL: none */
bool sim_is_stored(Sim *sim, const char *kind, const char *name);
/* Whether something was altered, and has not been read back yet. */
bool sim_is_outdated(const Tracked *tracked);
void sim_release(Sim *sim, const char *node);
int sim_renew(Sim *sim, const char *node);        /* negative: refused */
int sim_renew_losing(Sim *sim, const char *node); /* with --lose-data */
int sim_discard(Sim *sim, const char *node);
int sim_list_kept(Sim *sim, MrTree **ret);
int sim_give_approval(Sim *sim, const char *kind, const char *name, const char *token);
int sim_withdraw(Sim *sim, const MrTree *what, MrTree **ret);
int sim_review(Sim *sim, const MrTree *accepted, MrTree **ret);
/* The disk of a claim is emptied, or gone altogether. */
void sim_lose_disk(Sim *sim, const char *claim, bool altogether);
bool sim_secret(Sim *sim, const char *name, const char *key,
                MrBuf *out); /* as the engine sees it */
void sim_lose_secret(Sim *sim, const char *name);
void sim_damage_secret(Sim *sim, const char *name, const char *key);
/* One in each file that replaces a part of the core, so that the linker takes all of them. */
extern const char sim_replaces_client, sim_replaces_job, sim_replaces_link, sim_replaces_look,
        sim_replaces_reach, sim_replaces_worker;

/* caches.c */
void sim_forget_keys(void);

/* fault.c: things that go wrong, one at random. */
void sim_fault(Sim *sim);
