/* Slips with approvals, holds, backups, neighbours, silent faults and hasty users. Each story is
 * told for each node, and with each request. Nothing here knows what the daemon guards. */

#include <string.h>

#include "slips.h"

enum {
        HOSTS = 1 << 0,
        PODS = 1 << 1,
        ONE_HOST = 1 << 2,
        ADOPTING = 1 << 3,
        OWN = 1 << 4,     /* the cluster is not being adopted */
        BROKERS = 1 << 5, /* A, B and C are brokers */
        ONCE = 1 << 6,    /* A has the topic with one replica */
        ROUTES = 1 << 7,
        NATIVE = 1 << 8,   /* it was never adopted, so it uses the certificates of millrace */
        MACHINES = 1 << 9, /* the same, on several hosts */
        USUAL = 1 << 10,   /* it is not special, so it can be deleted and created again */
        ALIASES = 1 << 11, /* such a cluster gets no other story */
};

#define CONFIG(key, value) "set Kafka/c spec.kafka.config[\"" key "\"]=" value
#define ROLL CONFIG("auto.create.topics.enable", "false")
#define LONGER CONFIG("log.retention.ms", "9592000000")
#define NEW_TOPIC "set KafkaTopic/pairs metadata.name=\"other\""
#define SKIP "set Kafka/c metadata.annotations[\"strimzi.io/skip-broker-scaledown-check\"]=\"true\""
#define CLOSED                                                                                     \
        "set Kafka/c "                                                                             \
        "metadata.annotations[\"millrace.io/"                                                      \
        "roll-windows\"]=\"*\\u0020*\\u00203\\u00201\\u00201\\u0020?\""
#define SAFE SLIP_SAFE_DRAIN "; "
#define EVICT_ALL "evict $A & evict $B & evict $C"
#define FREE_PORTS "; expect-port-named; free-ports"
#define PAUSE "set Kafka/c metadata.annotations[\"strimzi.io/pause-reconciliation\"]=\"true\""
#define APPROVE "approve Kafka/c"
#define STOP "stop kafka c --timeout 1h"
#define START "start kafka c"
#define NO_ISSUER(steps)                                                                           \
        "use-issuer; follow-advice; issuer down; " steps "; issuer well; follow-advice"
#define CLOCK(days, steps)                                                                         \
        "clock " days " & " steps "; expect-clock-warning yes; clock 0; expect-clock-warning no"
#define UNMOVED "expect-no-stop $A 90"
#define WITHOUT(right, steps) "lose-right " right "; " steps "; regain-rights"
#define RACK "set Kafka/c spec.kafka.rack.topologyKey=\"topology.kubernetes.io/zone\""
#define LIMIT(cpu) "$P.resources={\"requests\":{\"cpu\":\"10m\"},\"limits\":{\"cpu\":\"" cpu "\"}}"
/* Certificates last 365 days. They are due after 335, and overdue after 350. */
#define OUTLAST "days 340; days 12; days 15"
#define BY_HOST(steps) "issuer names-hosts; use-issuer; " steps "; follow-advice"
#define FOR_GOOD(steps) steps "; follow-advice"
#define MEMORY(size) "$P.resources={\"requests\":{\"memory\":\"" size "\"}}"
/* Each of three brokers has 1Gi. */
#define QUOTA(size, steps) FOR_GOOD(MEMORY("1Gi") "; expect-recovery; fixed-quota " size "; " steps)
#define WATCHED(steps) "applications; watch; " steps
#define DELETE_TOPICS                                                                              \
        "delete KafkaTopic/orders & delete KafkaTopic/pairs & delete KafkaTopic/single & "         \
        "delete KafkaTopic/fourth & delete KafkaTopic/fifth"
#define RETENTION(ms) "set KafkaTopic/orders spec.config[\"retention.ms\"]=" ms
#define UNMANAGE "set KafkaTopic/orders metadata.annotations[\"strimzi.io/managed\"]=\"false\""

/* $A is the node, and $B and $C are its peers. $R is a request that stops $A. $S sets the number of
 * brokers, $P.FIELD sets another of their fields, and $D deletes the cluster. */
static const struct {
        unsigned needs;
        const char *steps;
} stories[] = {
        /* The platform sees nothing wrong. */
        {0, "freeze $A"},
        {0, "freeze $A & freeze $B"},
        {0, "freeze $B; $R"},
        {0, "freeze $A; $R"},
        {0, "lose-files $A"},
        {HOSTS, "lose-files $B; wait 15; $R"},
        {BROKERS, "expire $A"},
        {BROKERS, "expire $B; $R"},
        {BROKERS, "expire $B & expire $C; $R"},
        {BROKERS, "stale $A & stale $C; down $B; $R"},
        /* The second step comes within a second. */
        {0, "$R & wait 0.5 & restart $B"},
        {0, "$R & wait 0.5 & discard $B"},
        {0, "$R & wait 0.05 & kill $B"},
        {0, "$R & wait 0.5 & withdraw $A"},
        {0, "await & kill $B & wait 0.5 & $R"},
        {BROKERS, "await & offline $B & wait 0.9 & $R"},
        {ONCE, "$S=4; await & create-topic fresh 1 & wait 0.9 & $S=3 & await"},
        {ONCE, "$S=4; $S=3 & wait 0.5 & $S=4"},
        {ONCE, "$S=4 & wait 0.5 & $S=3"},
        {BROKERS, "$S=4; $S=3; $R"},
        {BROKERS, "$R; elect"},
        /* The whole cluster stops. The final revert starts it. */
        {ONCE, "stop-cluster & wait 0.5 & daemon"},
        {ONCE, "stop-cluster & wait 0.5 & start-cluster"},
        {ONCE, "stop-cluster; start-cluster & wait 0.5 & stop-cluster"},
        {ONCE, "stop-cluster; $S=4; start-cluster"},
        {ONCE, "$S=4; stop-cluster; $S=3; start-cluster"},
        {ONCE, "stop-cluster; $D"},
        {0, "kill $A; stop-cluster"},
        {0, "stop-cluster; $R; start-cluster"},
        {0, "$R & wait 0.5 & stop-cluster"},
        {OWN | ONCE, "stop-cluster & start-by-hand 1"},
        {OWN | ONCE, "stop-cluster & start-by-hand 4"},
        {OWN | ONCE, "stop-cluster; start-by-hand 0"},
        {OWN, "restart $A & wait 0.5 & stop-cluster; expect-stopped"},
        {OWN, "stop-cluster & wait 0.1 & crash $A; expect-stopped"},
        {OWN | ONCE, "stop-cluster; start-cluster & wait 1 & stop-cluster; expect-stopped"},
        /* Each verb meets a refused spec. */
        {OWN | ONCE, "refused " STOP},
        {OWN | ONCE, "refused " STOP " --no-wait"},
        {OWN | ONCE, "refused " STOP ", " START},
        {OWN | ONCE, "refused annotate kafka c millrace.io/stop=default/c, " START},
        {OWN | ONCE, "stop-cluster; refused " START " --no-wait"},
        {OWN | ONCE, "stop-cluster; refused " START ", " STOP},
        {OWN | ONCE, "hold $A; stop-cluster; refused " START ", release $A"},
        {OWN | ONCE, "refused pause kafka c, resume kafka c"},
        {OWN | ONCE, "refused get kafka c -o yaml, describe kafka c, plan kafka c, wait kafka/c"},
        {OWN | ONCE,
         "refused procedure pause kafka c --no-wait, procedure resume kafka c --no-wait, "
         "procedure finish kafka c --no-wait, procedure undo kafka c --no-wait"},
        {OWN | ONCE, "refused scale kafka c --replicas 3, migrate kafka c --dry-run"},
        {OWN | ONCE, "refused hold $A, restart $A, withdraw $A, release $A, restart kafka c"},
        {OWN | ONCE, "refused delete-data $B --yes, start-empty $B --yes, approve kafka c"},
        /* Approvals and holds */
        {0, "discard $A; " APPROVE},
        {0, "down $A; discard $A; " APPROVE},
        {0, "down $B; down $A; wipe $A; renew $A; " APPROVE},
        {0, "down $B; down $A; wipe $A; heal $B; lose-data $A"},
        {ONCE, "discard $A; " APPROVE " & kill $B; wait 30; down $A; heal $B"},
        {ONCE, "discard $A; hold $A; " APPROVE},
        {ONCE, "discard $A; hold $A; " APPROVE "; withdraw $A; release $A; discard $A"},
        {ONCE, "discard $A; down $B; " APPROVE "; withdraw Kafka/c; heal $B"},
        {0, "hold $A; $R"},
        {0, "hold $B; down $B; $R"},
        /* Backups and data that is set aside */
        {ONCE | HOSTS, "backup; $S=4; create-topic fresh 1; restore"},
        {ONCE | HOSTS, "backup; $S=4; create-topic fresh 1; restore; accept"},
        {HOSTS, "backup; discard $A; restore; accept"},
        {HOSTS, "down $B; discard $A; backup; withdraw $A; heal $B; restore; accept"},
        {ONCE | ONE_HOST | OWN, "set-aside; $D; undelete c"},
        {ONCE | ONE_HOST | OWN, "set-aside; $D"},
        {ONE_HOST, "set-aside; discard $A; " APPROVE "; undelete $A"},
        {ONCE | ONE_HOST,
         "set-aside; $S=4; create-topic fresh 1; " SKIP " & $S=3; " APPROVE "; $S=4"},
        /* The state goes back, and nothing says so. */
        {OWN | ONCE, "go-back; wait 40"},
        {OWN, "down $A; go-back; heal $A; wait 40"},
        {OWN, "go-back & wait 0.5 & $R"},
        {OWN | ONCE, "go-back; daemon; crash $A"},
        {OWN | ONCE, "add-user u; snapshot; delete KafkaUser/u; expect-passwords u 0 1; go-back"},
        {OWN | ONCE, "add-user u; snapshot; new-password u; expect-passwords u 1 1; go-back"},
        {OWN | ONCE, "snapshot; $S=4; create-topic fresh 1; go-back; $S=4"},
        /* A disk is unmounted, and returns. */
        {HOSTS | OWN, "unmount $A; wait 20; down $B & heal $A; expect-majority"},
        {HOSTS | OWN,
         "hold $A; unmount $A; daemon; down $B & heal $A; release $A; expect-majority"},
        {HOSTS | OWN, "unmount $A; restart $B; " ROLL "; heal $A; expect-recovery"},
        {HOSTS | OWN, "unmount $A & unmount $B & unmount $C; daemon; heal $A & heal $B & heal $C; "
                      "expect-recovery"},
        /* Owners and modes change under a running node. */
        {HOSTS | OWN, "chmod $A; expect-return $A"},
        {HOSTS | OWN, "chown $A & chown $B; $R"},
        {HOSTS | OWN, "chmod $A & crash $A; expect-recovery"},
        {HOSTS | OWN, "chown-data $A; wait 40; $R; expect-running $A"},
        /* A policy or a quota comes after the pods. */
        {PODS | ONCE, "mirror; upgrade; wait 70"},
        {PODS | ONCE, "mirror; " SAFE "wait 70"},
        {PODS, "mirror; $R; upgrade"},
        {PODS, SAFE "mirror; $R"},
        {PODS | ONCE, "full-quota; restart; expect-recovery"},
        {PODS | ONCE, "full-quota & quota; restart; wait 40; expect-served"},
        {ONCE, "upgrade; expect-no-stop $A 40"},
        /* What a pod needs to start changes under it. */
        {PODS | ONCE, RACK "; expect-recovery; kubernetes 35; expect-return $A; restart $B"},
        {PODS, "upgrade example.com/missing:1 & wait 5 & delete-pod $A-0 & wait 30 & upgrade; "
               "expect-recovery"},
        /* A limit is too low. */
        {OWN | ONCE, LIMIT("20m") "; wait 100"},
        {OWN | ONCE, LIMIT("2") "; expect-recovery; " LIMIT("20m") "; wait 100"},
        {OWN | ONCE,
         LIMIT("2") "; expect-recovery; " LIMIT("20m") "; daemon; " LIMIT("2") "; expect-recovery"},
        {PODS | ONCE, LIMIT("2") "; expect-recovery; mirror; " LIMIT("3") "; expect-recovery"},
        /* A wait outlasts the certificates. */
        {NATIVE | HOSTS | ONCE, OUTLAST},
        {NATIVE | HOSTS | ONCE, "use certificate; " OUTLAST},
        {NATIVE | HOSTS | ONCE, CLOSED " & " ROLL "; " OUTLAST},
        /* Neighbours. A roll of pods pauses for half a minute after each. */
        {ONCE | PODS, "sidecar; wait 130; restart; wait 70"},
        {ONCE | PODS, "gate; wait 130; restart; wait 70"},
        {PODS, "sidecar $A; down $B; wait 130; $R"},
        {PODS, "gate $B; $R"},
        {ONCE | PODS, "quota; restart; wait 200"},
        {PODS, "webhook $A; $R; kill $B"},
        {PODS, "throttle; $R; wait 30"},
        {ROUTES, "router $A"},
        {ROUTES, "router $B; $R"},
        /* The daemon loses a right, and gets it back. */
        {ALIASES | ONCE, WITHOUT("EndpointSlice other", "wait 40")},
        {ALIASES | ONCE, WITHOUT("EndpointSlice", "wait 40; daemon")},
        {ALIASES, WITHOUT("EndpointSlice", "$R")},
        {ALIASES | ONCE, WITHOUT("EndpointSlice", "$S=4")},
        {ROUTES | ONCE, WITHOUT("Route", "daemon; " UNMOVED)},
        {PODS | ONCE, WITHOUT("Service", "daemon; " UNMOVED)},
        {PODS | ONCE, WITHOUT("PersistentVolumeClaim", "daemon; " UNMOVED)},
        {PODS, WITHOUT("Pod", "crash $B; $R")},
        /* A kubelet restarts. */
        {PODS, "freeze $B; wait 130; $R; kubelet all & wait 10"},
        {PODS, "freeze $B; restart $A; kubelet $A 300 & wait 60 & daemon & wait 130"},
        {PODS | ONCE, "sidecar; freeze $B; wait 130; restart $A; kubelet $A & daemon & wait 10"},
        {PODS, "$R & wait 0.5 & kubelet all"},
        {PODS | ONCE, SAFE "down $B; evict $A; kubelet all & wait 10"},
        /* Drains of Kubernetes */
        {PODS, SAFE EVICT_ALL "; expect-evicted"},
        {PODS, SAFE "noise $A & evict $A; evict $B & evict $C; wait 40; heal $A; expect-evicted"},
        {PODS, SAFE "noise & " EVICT_ALL " & no-daemon 60"},
        {PODS, SAFE "noise $A & evict $A & daemon; evict $B; daemon"},
        {PODS, SAFE "noise $A; crash $A; evict $B; $R"},
        {PODS, SAFE "down $A; evict $A; expect-evicted"},
        {PODS, SAFE "down $A; down $B; evict $A & evict $B; expect-evicted"},
        {PODS, SAFE "sidecar; " EVICT_ALL},
        {PODS, SAFE "hold $A; delete-pod $A-0; evict $B & evict $C; expect-evicted"},
        {PODS, SAFE "freeze $A; wait 20; " EVICT_ALL},
        {PODS | BROKERS, SAFE "expire $A; wait 20; " EVICT_ALL},
        {PODS, SAFE "$R & wait 0.5 & " EVICT_ALL "; expect-evicted"},
        {PODS, SAFE "evict $B & wait 0.5 & $R; expect-evicted"},
        {PODS | ONCE, SAFE "$S=4; $S=3 & wait 0.5 & " EVICT_ALL "; expect-evicted"},
        /* One node is stuck, and the rest goes on. */
        {OWN, "down $A; " LONGER " & " NEW_TOPIC "; expect-applied"},
        {OWN, "down $A; " ROLL "; " LONGER " & " NEW_TOPIC "; expect-applied"},
        /* Issuers. Each story ends with the way back to the cluster's own CA. */
        {OWN | ONCE, "use-issuer; new-ca; daemon"},
        {OWN | ONCE, "use-issuer & wait 3 & kill $B; heal $B; issuer renames; reissue $A; $S=4"},
        {OWN | ONCE, "issuer denies; use-issuer; $R"},
        {OWN | ONCE, "use-issuer; issuer down; reissue $B; $S=4; $R; crash $C; issuer well"},
        {OWN | ONCE, "use-issuer; issuer mangles; new-ca; crash $B"},
        {OWN | ONCE, "hold $B; use-issuer; daemon"},
        /* New names. $B has no partition with one replica if $A has. */
        {MACHINES, NO_ISSUER("replace $B; wait 30; boot; elect")},
        {MACHINES, NO_ISSUER("move $B; wait 30; expect-running $B")},
        {MACHINES, NO_ISSUER("drain $B; wait 30")},
        {MACHINES, NO_ISSUER("readdress $B; wait 40; restart $C & expect-start $C")},
        {MACHINES, NO_ISSUER("readdress $B; stop $B & expect-start $B")},
        {MACHINES, "use-issuer; issuer down; replace $B"},
        {MACHINES, "use-issuer; issuer down; readdress $B"},
        {MACHINES, BY_HOST("replace $B")},
        {MACHINES, BY_HOST("move $B")},
        {MACHINES, BY_HOST("readdress $B")},
        {NATIVE | ONCE, NO_ISSUER("advertise $B; restart $B & expect-start $B")},
        {NATIVE | ONCE, NO_ISSUER("advertise $B; stop $B & expect-start $B; crash $B")},
        {NATIVE | ONCE, NO_ISSUER("advertise $B; discard $B; wait 40; expect-running $B")},
        {NATIVE | ONCE, NO_ISSUER("alternative & " ROLL " & expect-start $B")},
        {MACHINES | ONCE, "own-certificate; move $B; elect"},
        {MACHINES | ONCE, "own-certificate; $S=4; create-topic fresh 1"},
        {MACHINES | ONCE, "own-certificate; readdress $B; elect"},
        {NATIVE | HOSTS | ONCE, "own-certificate; advertise $B; elect"},
        /* Only a restart cures it. */
        {MACHINES, "misname $A $C; reissue $A"},
        {MACHINES | BROKERS, "misname $A $C & misname $B $C; " ROLL},
        {NATIVE | ONCE, "stuck $A & wait 1 & restart $A"},
        /* Wrong clocks. Certificates last 365 days, and are renewed after 335. */
        {OWN | ONCE, CLOCK("400", UNMOVED)},
        {OWN | ONCE, CLOCK("340", UNMOVED)},
        {OWN | ONCE, CLOCK("-400", UNMOVED)},
        {OWN | ONCE, CLOCK("0.01", UNMOVED)},
        {OWN | ONCE, CLOCK("400", "daemon & " UNMOVED)},
        {OWN | ONCE, CLOCK("400", "down $A & expect-no-stop $B 90; heal $A")},
        {OWN | ONCE, CLOCK("400", "$R")},
        {OWN | ONCE, CLOCK("-400", "$R")},
        {NATIVE | ONCE, CLOCK("400", "reissue $B; restart $B & expect-start $B")},
        {NATIVE | ONCE, CLOCK("-400", "reissue $B; restart $B & expect-start $B")},
        {NATIVE | ONCE, "use-issuer; " CLOCK("-400", "reissue $B")},
        {NATIVE | HOSTS | ONCE, "all-clocks 400"},
        {NATIVE | HOSTS | ONCE, "all-clocks 340"},
        {NATIVE | HOSTS | ONCE, "all-clocks -400"},
        /* Another program or Service has a port. */
        {NATIVE | USUAL | BROKERS, "$D; take-port $A; create-with-ports; " APPROVE FREE_PORTS},
        {NATIVE | USUAL | BROKERS,
         "$D; take-port $B & take-port $C; create-with-ports; " APPROVE FREE_PORTS},
        {NATIVE | BROKERS,
         "take-port $B; node-ports; expect-port-named; expect-running $B; free-ports"},
        {NATIVE | BROKERS, "take-port $B; node-ports; crash $C; daemon; free-ports"},
        {NATIVE | BROKERS, "node-ports; follow-advice; take-port $B; restart $B" FREE_PORTS},
        {PODS | ONCE, "$D; take-port; create-with-ports; " APPROVE FREE_PORTS},
        {PODS | ONCE, "take-port; node-ports" FREE_PORTS},
        /* Slow brokers */
        {OWN | ONCE, CLOSED " & " ROLL "; lag $B 60 & expect-no-stop $B 90"},
        {MACHINES | ONCE, "drain $B & wait 20 & kill $A & expect-outage"},
        /* Faults that never end */
        {MACHINES, FOR_GOOD("lose-host $A")},
        {MACHINES, FOR_GOOD("lose-host $B; $R; heal")},
        {MACHINES, FOR_GOOD("$R & wait 0.5 & lose-host $A; heal")},
        {MACHINES, FOR_GOOD("$R & wait 0.5 & lose-host $B; heal")},
        {MACHINES, FOR_GOOD("lose-host $A; daemon; follow-advice; lose-host $B")},
        {MACHINES | ONCE, FOR_GOOD("$S=4; lose-host $B; $S=3")},
        {MACHINES, FOR_GOOD("stop-cluster; lose-host $A; start-cluster")},
        {MACHINES, FOR_GOOD("hang $A")},
        {MACHINES, FOR_GOOD("hang $A; daemon; $R; heal")},
        {MACHINES, FOR_GOOD("hang $B; wait 30; $R; heal")},
        {MACHINES, FOR_GOOD("$R & wait 0.5 & hang $A; heal")},
        {MACHINES, FOR_GOOD("hang $A; follow-advice; hang $B")},
        {MACHINES, FOR_GOOD("hang $A; wait 30; lose-host $A")},
        {MACHINES, FOR_GOOD("hang $A; stop-cluster; wait 60; start-cluster")},
        {OWN, FOR_GOOD("break-disk $A")},
        {NATIVE, FOR_GOOD("break-disk $B; $R; heal")},
        {NATIVE, FOR_GOOD("$R & wait 0.5 & break-disk $A; heal")},
        {PODS, FOR_GOOD("crowd-out $A; $R")},
        {PODS, FOR_GOOD("crowd-out $B; delete-pod $B-0; $R")},
        {PODS, FOR_GOOD(SAFE "crowd-out $A; evict $A; evict $B") "; expect-evicted"},
        {PODS | ONCE, FOR_GOOD(MEMORY("1Gi") "; expect-recovery; crowd-out; " MEMORY("30Gi"))},
        {PODS | ONCE, QUOTA("3Gi", "$R")},
        {PODS | ONCE, QUOTA("3Gi", "$S=4")},
        {PODS | ONCE, QUOTA("3Gi", MEMORY("2Gi"))},
        {PODS | ONCE, QUOTA("4Gi", MEMORY("2Gi"))},
        {PODS | ONCE, "kubernetes 32; " QUOTA("4Gi", MEMORY("2Gi"))},
        {PODS | ONCE, QUOTA("2560Mi", "$R")},
        {PODS | ONCE, QUOTA("2560Mi", "delete-pod $B-0")},
        {PODS | ONCE, QUOTA("3Gi", MEMORY("512Mi") "; expect-recovery; fixed-quota 1536Mi; $R")},
        {PODS | ONCE,
         QUOTA("3Gi", MEMORY("512Mi") "; expect-recovery; fixed-quota 1536Mi; delete-pod $B-0")},
        /* The user declines, and applications notice nothing. */
        {NATIVE | USUAL | ONCE, WATCHED(SLIP_DELETE_USERS "; refuse DeleteInCluster")},
        {NATIVE | USUAL | ONCE,
         WATCHED(SLIP_DELETE_USERS "; daemon; refuse DeleteInCluster; daemon; restart")},
        {NATIVE | USUAL | ONCE, WATCHED(DELETE_TOPICS "; refuse DeleteInCluster")},
        {NATIVE | USUAL | ONCE,
         WATCHED(DELETE_TOPICS " & " SLIP_DELETE_USERS "; refuse DeleteInCluster")},
        {NATIVE | USUAL | ONCE, WATCHED("discard $A; refuse LoseMessages")},
        {NATIVE | USUAL | ONCE, WATCHED(UNMANAGE "; delete KafkaTopic/orders; " RETENTION(
                                        "3600000") "; refuse FirstSync")},
        {NATIVE | USUAL | HOSTS | ONCE,
         WATCHED("snapshot; $S=4; create-topic fresh 1; go-back; refuse EmptyBroker")},
        {NATIVE | USUAL | PODS | ONCE,
         "applications; snapshot; " RETENTION(
                 "9592000000") "; watch; go-back; refuse KafkaDiffers"},
        {NATIVE | USUAL | HOSTS | ONCE,
         "applications; backup; " LONGER "; watch; restore; refuse RestoreDiffers"},
        {ADOPTING | ONCE, "decline"},
        /* All clients fail. */
        {0, "down $A; down $B; down $C; wait 370"},
        {0, "freeze $A & freeze $B & freeze $C; wait 370"},
        {MACHINES, "hang $A & hang $B & hang $C; wait 370; answer $A & answer $B & answer $C"},
        {OWN | ONCE, PAUSE "; kill $A & kill $B & kill $C; wait 370"},
        {OWN | ONCE, "hold $A & hold $B & hold $C; down $A & down $B & down $C; wait 370"},
        {OWN | ONCE, "stop-cluster; down $A & down $B & down $C; start-cluster; wait 370"},
        {OWN | ONCE, ROLL " & wait 0.5 & kill $A & kill $B & kill $C; wait 370"},
        {OWN | ONCE, "go-back; kill $A & kill $B & kill $C; wait 370"},
        {PODS | ONCE, "quota; delete-pod $A-0 & delete-pod $B-0 & delete-pod $C-0; wait 370"},
        {PODS | ONCE, "delete Kafka/c; daemon; quota; set Kafka/c; wait 370"},
        /* Adoptions */
        {ADOPTING, "finish; $R"},
        {ADOPTING, "finish & wait 0.5 & $R"},
        {ADOPTING, "$R & wait 0.5 & undo"},
        {ADOPTING, "down $A; finish"},
        {ADOPTING, "down $A; undo"},
        {ADOPTING, "vanish $A; undo"},
        {ADOPTING | ONCE, "finish & wait 0.5 & undo"},
        {ADOPTING | ONCE, "finish; $S=4; $S=3; discard $B"},
};

/* The last three need several machines. */
static const char *const requests[] = {"restart $A", "discard $A", (ROLL),
                                       "move $A",    "drain $A",   "ok-to-stop $A"};

typedef struct Cast {
        const SlipCluster *cluster;
        const MrTree *documents;
        const char *const *nodes;
        size_t node, request;
} Cast;

static void put_pool(const Cast *cast, MrBuf *out) {
        const char *node = cast->cluster->brokers[0];
        _cleanup_free_ char *pool = mr_strf("KafkaNodePool/%.*s", (int) strlen(node) - 4, node + 2);

        if (mr_tree_get(cast->documents, pool))
                mr_buf_printf(out, "set %s spec", pool);
        else
                mr_buf_puts(out, "set Kafka/c spec.kafka");
}

static void tell(const Cast *cast, const char *steps, MrBuf *out) {
        for (const char *p = steps; *p; p++) {
                if (*p != '$') {
                        mr_buf_putc(out, *p);
                } else if (*++p == 'R') {
                        tell(cast, requests[cast->request], out);
                } else if (*p == 'S' || *p == 'P') {
                        put_pool(cast, out);
                        mr_buf_puts(out, *p == 'S' ? ".replicas" : "");
                } else if (*p == 'D') {
                        _cleanup_free_ char *deletion = slip_deletion(cast->documents);
                        mr_buf_puts(out, deletion);
                } else
                        mr_buf_puts(out, cast->nodes[(cast->node + (size_t) (*p - 'A')) % 3]);
        }
}

static unsigned traits_of(const Cast *cast) {
        const SlipCluster *cluster = cast->cluster;
        const bool is_on_hosts = cluster->platform == SIM_HOSTS,
                   are_brokers = cast->nodes == cluster->brokers;

        return (is_on_hosts ? HOSTS : PODS) |
               (is_on_hosts && cluster->n_machines == 0 ? ONE_HOST : 0) |
               (cluster->n_adopted > 0 && cluster->n_machines == 0 ? ADOPTING : OWN) |
               (are_brokers ? BROKERS : 0) | (are_brokers && cast->node == 0 ? ONCE : 0) |
               (cluster->n_adopted > 0 ? 0 : NATIVE | (cluster->n_machines > 0 ? MACHINES : 0)) |
               (cluster->platform == SIM_OPENSHIFT ? ROUTES : 0) |
               (mr_starts_with(cluster->name, "aliases-") ? ALIASES : 0) |
               (cluster->is_special ? 0 : USUAL);
}

static void add_story(Cast cast, const char *steps, SlipLists lists) {
        const size_t n = MR_ELEMENTS(requests) - (cast.cluster->n_machines > 0 ? 0 : 3);

        for (; cast.request < (strstr(steps, "$R") ? n : 1); cast.request++) {
                _cleanup_buf_ MrBuf text = {};
                mr_buf_printf(&text, "%s; ", cast.cluster->name);
                tell(&cast, steps, &text);
                mr_buf_puts(&text, "; revert");
                mr_tree_append(cast.node == 0 ? lists.core : lists.rest,
                               mr_tree_new_string(text.data));
        }
}

void slips_of_stories(const SlipCluster *cluster, SlipLists lists) {
        _cleanup_(mr_tree_freep) MrTree *documents = slip_documents(cluster);

        for (size_t i = 0; i < (cluster->voters[0] ? 6U : 3U); i++) {
                const Cast cast = {cluster, documents, i < 3 ? cluster->brokers : cluster->voters,
                                   i % 3};
                for (size_t k = 0; k < MR_ELEMENTS(stories); k++)
                        if ((stories[k].needs & ~traits_of(&cast)) == 0 &&
                            (traits_of(&cast) & ALIASES) == (stories[k].needs & ALIASES))
                                add_story(cast, stories[k].steps, lists);
        }
}
