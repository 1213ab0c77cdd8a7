/* Slips that once broke an invariant. See slips/slips.h. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "slips/slips.h"

#define EPHEMERAL ".storage={\"type\":\"ephemeral\"}"
#define ARGO "set Kafka/c metadata.labels[\"argocd.argoproj.io/instance\"]=\"app\""
#define SKIP "set Kafka/c metadata.annotations[\"strimzi.io/skip-broker-scaledown-check\"]=\"true\""
#define OTHER_PORT "\"PLAINTEXT://h1.example.com:9102,CONTROLLER://h1.example.com:9220\""
#define STUCK_ROLL                                                                                 \
        "down c-dual-1; set Kafka/c spec.kafka.config[\"auto.create.topics.enable\"]=false; "
#define KEEP_AND_DELETE                                                                            \
        "set KafkaNodePool/dual spec.storage.deleteClaim=false; delete KafkaNodePool/dual; "       \
        "delete Kafka/c"
#define CREATE_AFTER(steps)                                                                        \
        "delete KafkaNodePool/dual; delete Kafka/c; " steps "; create-with-ports; "
#define ONE_PORT_TAKEN CREATE_AFTER("take-port c-dual-2")
#define TWO_PORTS_TAKEN CREATE_AFTER("take-port c-dual-0 & take-port c-dual-1")
#define CPU_LIMIT(cpu)                                                                             \
        "set KafkaNodePool/dual "                                                                  \
        "spec.resources={\"requests\":{\"cpu\":\"10m\"},\"limits\":{\"cpu\":\"" cpu "\"}}"
#define MEMORY(size)                                                                               \
        "set KafkaNodePool/dual spec.resources={\"requests\":{\"memory\":\"" size "\"}}"
#define QUOTA(size) "pods-dual; " MEMORY("1Gi") "; expect-recovery; fixed-quota " size "; "
#define RESTART_WAITS "freeze c-brokers-1; wait 130; restart c-brokers-0; "

typedef struct Case {
        const char *name, *slip;
} Case;

static const Case cases[] = {
        {"a discard keeps the only copy of a broker that is down",
         "hosts-dual; down c-dual-2; discard c-dual-2"},
        {"a move keeps the only copy of a broker that is down",
         "machines-dual; down c-dual-2; move c-dual-2"},
        {"a drain keeps the only copy of a broker that is down",
         "machines-dual; down c-dual-2; drain c-dual-2"},
        {"a node whose disk was unmounted still votes when another node fails",
         "machines-dual; unmount c-dual-1; wait 20; down c-dual-2 & heal c-dual-1; "
         "expect-majority"},
        {"a discard keeps the only copy in an offline directory",
         "hosts-jbod; discard c-brokers-2 & offline c-brokers-2"},
        {"renewing the broker that was last in sync leaves the other replicas whole, with ELR",
         "hosts-jbod; down c-brokers-0; down c-brokers-1; wipe c-brokers-1; heal c-brokers-0; "
         "renew c-brokers-1"},
        {"renewing the broker that was last in sync leaves the other replicas whole, without ELR",
         "hosts-zookeeper; down c-kafka-0; down c-kafka-1; wipe c-kafka-1; heal c-kafka-0; "
         "renew c-kafka-1"},
        {"a pool that replaces all others founds no second cluster",
         "hosts-static; delete KafkaNodePool/brokers; delete KafkaNodePool/voters; " SLIP_ADD_POOL(
                 "\"controller\",\"broker\"")},
        {"a first pool does not take the id of a broker that crashes",
         "hosts-zookeeper; " SLIP_ADD_POOL("\"broker\"") "; crash c-kafka-2"},
        {"a typo in the label of a pool starts no twin of a broker",
         "hosts-pool; set KafkaNodePool/brokers metadata.labels[\"strimzi.io/cluster\"]=\"typo\"; "
         "crash c-brokers-2"},
        {"the claims of pods do not become ephemeral",
         "pods-zookeeper; set Kafka/c spec.kafka" EPHEMERAL},
        {"the claims of ZooKeeper on a host do not become ephemeral",
         "hosts-zookeeper; set Kafka/c spec.zookeeper" EPHEMERAL "; delete Kafka/c"},
        {"the same retention in another unit deletes nothing",
         "hosts-dual; set Kafka/c spec.kafka.config={\"log.retention.minutes\":43200}"},
        {"a clock that is ahead of the hosts restarts no node beside one that is down",
         "machines-dual; clock 400 & down c-dual-2 & expect-no-stop c-dual-1 40; "
         "expect-clock-warning yes; clock 0"},
        {"a certificate is valid by the API server's clock while the daemon's is behind",
         "pods-dual; clock -400 & reissue c-dual-1; restart c-dual-1 & expect-start c-dual-1; "
         "clock 0"},
        {"a single host recovers from a wrong clock with the same CA keys",
         "hosts-dual; all-clocks 400"},
        {"a clock that was behind makes no new CA key due",
         "hosts-dual; set Kafka/c spec.clusterCa.certificateExpirationPolicy=\"replace-key\"; "
         "all-clocks -340"},
        {"a wrong clock that the platform confirms takes one node at a time",
         "hosts-dual; shared-clock 400; wait 100; shared-clock 0"},
        {"a broker that a restore of etcd has forgotten starts empty only on request",
         "pods-dual; snapshot; set KafkaNodePool/dual spec.replicas=4; create-topic fresh 1; "
         "go-back; set KafkaNodePool/dual spec.replicas=4"},
        {"Argo CD finds no claims to prune", "pods-zookeeper; " ARGO "; prune; delete Kafka/c"},
        {"a pod whose claim is being deleted is not restarted",
         "pods-dual; terminate c-dual-2; restart c-dual-2"},
        {"a pod whose claim is being deleted is not stopped for a renewal",
         "pods-dual; terminate c-dual-2; renew c-dual-2"},
        {"deleteClaim: false takes effect on hosts while a roll is stuck",
         "hosts-dual; " STUCK_ROLL KEEP_AND_DELETE},
        {"deleteClaim: false takes effect on pods while a roll is stuck",
         "pods-dual; " STUCK_ROLL KEEP_AND_DELETE},
        {"two renewed ZooKeeper servers form no empty ensemble",
         "hosts-zookeeper; wipe c-zookeeper-0; wipe c-zookeeper-1; down c-zookeeper-2; "
         "renew c-zookeeper-0 & renew c-zookeeper-1"},
        {"a skipped scale-down check does not give up a deleted pool",
         "hosts-static; " SKIP "; " SLIP_ADD_POOL("\"broker\"") "; delete KafkaNodePool/brokers"},
        {"an approved discard loses only the partition that it named",
         "hosts-jbod; discard c-brokers-2; approve Kafka/c"},
        {"an undeleted cluster has all its messages",
         "hosts-dual; set-aside; delete KafkaNodePool/dual; delete Kafka/c; undelete c"},
        {"a discard that waits does not let a broker start with a lost disk",
         "hosts-static; discard c-brokers-2; down c-brokers-1; down c-brokers-2; wipe c-brokers-2; "
         "heal c-brokers-1"},
        {"the verdict is not Healthy when it was read from a broker that ZooKeeper has dropped",
         "hosts-zookeeper; expire c-kafka-0 & expire c-kafka-1; restart c-kafka-2"},
        {"the verdict is not Healthy when it was read from a broker that the controller has fenced",
         "hosts-static; expire c-brokers-0 & expire c-brokers-2; discard c-brokers-1"},
        {"a roll begins with the offline volume that another broker waits for",
         "hosts-jbod; down c-brokers-1; offline c-brokers-2; heal c-brokers-1; revert; restart"},
        {"the verdict names a removed broker that had the only replica, and the way back",
         "hosts-dual; set-aside; set KafkaNodePool/dual spec.replicas=4; create-topic fresh "
         "1; " SKIP " & set KafkaNodePool/dual spec.replicas=3"},
        {"a topic that cannot shrink names the setting that makes it ready",
         "hosts-dual; set KafkaTopic/pairs spec.partitions=4"},
        {"an adopted voter moves once the user has made the edits that the status names",
         "machines-adopted; move c-dual-2"},
        {"an adopted node moves during a change of the CA",
         "machines-adopted; issuer denies; use-issuer; move c-dual-2; revert"},
        {"an adopted node moves while all nodes wait for certificates of a new CA",
         "machines-adopted; use-issuer; issuer down; reissue c-dual-1; set KafkaNodePool/dual "
         "spec.replicas=4; move c-dual-2; crash c-dual-0; issuer well; revert"},
        {"a node keeps its data while another one cannot accept its next subject",
         "machines-adopted; issuer names-hosts; use-issuer; set Kafka/c "
         "spec.inherited.internalTraffic=\"mtls\"; reassign c-dual-2; set-host c-dual-1 h3; "
         "set-host c-dual-2 h2; move c-dual-2; expect-running c-dual-2"},
        {"a node that waits to move during a change of the CA starts under no unproven name",
         "machines-dual; use-issuer; move c-dual-2; hold c-dual-2; new-ca; readdress c-dual-2; "
         "release c-dual-2"},
        {"an adopted voter does not lose the listener of the quorum",
         "hosts-moving; set Kafka/c spec.inherited.nodes[2].config; crash c-dual-2"},
        {"an adopted voter keeps the port that the list of voters names",
         "hosts-moving; set Kafka/c spec.inherited.nodes[2].config={\"listeners\":" OTHER_PORT
         ",\"advertised.listeners\":" OTHER_PORT "}; crash c-dual-2"},
        {"a deletion that waits for a correct spec names the command that changes it",
         "hosts-moving; set Kafka/c spec.kafka.listeners[0].tls=true; delete Kafka/c"},
        {"a voter that waits for its discard names the way to start with its data",
         "machines-dual; wipe c-dual-1; down c-dual-0; restart c-dual-1 & discard c-dual-0"},
        {"a drain waits for a broker that catches up slowly, and then goes on",
         "pods-dual; " SLIP_SAFE_DRAIN
         "; noise c-dual-0 & evict c-dual-0; evict c-dual-1; wait 40; "
         "heal c-dual-0; expect-evicted"},
        {"a drain takes only one broker while the daemon is down",
         "pods-dual; " SLIP_SAFE_DRAIN "; noise & evict c-dual-0 & evict c-dual-1 & no-daemon 60"},
        {"a kubelet that restarts lets no waiting restart through",
         "pods-jbod; " RESTART_WAITS "kubelet c-brokers-0 & expect-no-stop c-brokers-0 10"},
        {"a broker that serves is not restarted, however long its kubelet calls it not started",
         "pods-jbod; " RESTART_WAITS "kubelet c-brokers-0 400 & wait 140 & daemon & wait 140"},
        {"a new daemon restarts no broker whose pod does not show that it has served",
         "pods-jbod; sidecar; crash c-brokers-0; " RESTART_WAITS
         "kubelet c-brokers-0 400 & wait 0.5 & daemon & wait 140"},
        {"a stuck broker is restarted two minutes after it has stopped serving",
         "pods-jbod; " RESTART_WAITS "kubelet c-brokers-0 900 & wait 60 & freeze c-brokers-0 & "
         "expect-no-stop c-brokers-0 110 & expect-start c-brokers-0"},
        {"a kubelet that restarts under all nodes costs no quorum",
         "pods-dual; freeze c-dual-1; wait 130; restart c-dual-0; kubelet all & wait 10"},
        {"a kubelet that restarts costs ZooKeeper no quorum",
         "pods-zookeeper; freeze c-zookeeper-1; wait 130; restart c-zookeeper-0; kubelet "
         "c-zookeeper-0 & wait 10"},
        {"a stuck controller is restarted two minutes after it has stopped serving",
         "pods-jbod; freeze c-brokers-0; wait 130; freeze c-voters-3 & kubelet c-voters-3 900 & "
         "restart c-voters-3 & expect-no-stop c-voters-3 110 & expect-start c-voters-3"},
        {"a drain spares a pod whose claim is being deleted",
         "pods-dual; " SLIP_SAFE_DRAIN "; terminate c-dual-2; evict c-dual-2"},
        {"a broker that is down holds no drain",
         "pods-zookeeper; " SLIP_SAFE_DRAIN "; down c-kafka-0; evict c-kafka-0; expect-evicted"},
        {"a right that is lost in another namespace removes no alias",
         "aliases-dual; lose-right EndpointSlice other; wait 40; expect-served; regain-rights"},
        {"a right that is lost removes no alias, also after a restart of the daemon",
         "aliases-dual; lose-right EndpointSlice; wait 40; expect-served; daemon; "
         "expect-no-stop c-dual-2 40; expect-served; regain-rights"},
        {"a claim that cannot shrink names the way out",
         "pods-dual; set KafkaNodePool/dual spec.storage.size=\"2Gi\""},
        {"a pod that never got its certificate can be scaled away",
         "pods-dual; use-issuer; issuer down; set KafkaNodePool/dual spec.replicas=4; "
         "set KafkaNodePool/dual spec.replicas=3; wait 10; issuer well"},
        {"a node on a new host waits for its certificate, also after a boot",
         "machines-dual; use-issuer; issuer down; replace c-dual-1; boot; issuer well"},
        {"a move waits for the certificate and its subject before the node stops",
         "machines-dual; issuer names-hosts; use-issuer; issuer down; move c-dual-1; "
         "expect-running c-dual-1; issuer well"},
        {"a node that stops while its move waits for the issuer starts where it is",
         "machines-dual; use-issuer; issuer down; move c-dual-1; "
         "stop c-dual-1 & expect-start c-dual-1; issuer well"},
        {"nodes start under their old names while the issuer is down",
         "machines-dual; use-issuer; issuer down; readdress c-dual-1; "
         "restart c-dual-1 & expect-start c-dual-1; restart c-dual-2 & expect-start c-dual-2; "
         "stop c-dual-1 & expect-start c-dual-1; issuer well"},
        {"a leader whose certificate lacks its name restarts although no broker follows it",
         "machines-dual; misname c-dual-2 c-dual-0 & wait 1 & reissue c-dual-2 & expect-start "
         "c-dual-2"},
        {"the restart of a leader that no broker can follow names a way out",
         "pods-dual; stuck c-dual-2 & wait 1 & restart c-dual-2"},
        {"pods serve on their old port until the certificate of a new listener comes",
         "pods-dual; use certificate & set Kafka/c spec.kafka.listeners[0].port=9094; "
         "expect-served; inputs; expect-recovery"},
        {"a node that crashes starts with its old files while a Secret is missing",
         "hosts-dual; use certificate; crash c-dual-2; expect-served"},
        {"a roll waits for a mounted Secret, and shows as a failure after five minutes",
         "pods-dual; use node-volume; expect-served; expect-degraded"},
        {"a roll on hosts waits for a mounted file that an option names",
         "hosts-dual; use node-volume; expect-served"},
        {"no node stops while the Secret of a placeholder is deleted",
         "hosts-dual; inputs & use placeholder; no-inputs; discard c-dual-1; expect-served"},
        {"pods that 0.5 left unready serve again without the Secret",
         "pods-dual; use certificate; probe-port 9098 & daemon; expect-served"},
        {"pods that 0.5 left unready restart once the Secret exists",
         "pods-dual; use certificate; probe-port 9098 & inputs & no-daemon 5; expect-recovery"},
        {"a roll waits for a pull Secret that is new",
         "pods-dual; use pool-pull; expect-served; inputs; expect-recovery"},
        {"a broker is not restarted for a JMX port that another program has",
         "hosts-dual; take-port-number 10009; set Kafka/c spec.kafka.jmxOptions={}; "
         "expect-port-named; expect-served; free-ports"},
        {"a metrics port delays a restart only while another program has it",
         "machines-dual; take-port-number 9404; inputs & use metrics; expect-port-named; "
         "expect-served; free-ports; use logging & use secret-volume; expect-recovery"},
        {"a node that never got its certificate leaves no files",
         "pods-zookeeper; use-issuer; issuer renames; set Kafka/c spec.kafka.replicas=4 & hold "
         "c-kafka-0; wait 20"},
        {"founders whose node ports are taken stay founders",
         "pods-dual; " TWO_PORTS_TAKEN "expect-port-named; free-ports"},
        {"a pool that shrinks keeps its founders until the quorum has formed",
         "pods-dual; " TWO_PORTS_TAKEN
         "wait 20; set KafkaNodePool/dual spec.replicas=1; wait 30; free-ports"},
        {"the status names a taken node port between retries too",
         "pods-dual; take-port c-dual-1; node-ports; expect-port-named; free-ports"},
        {"a taken node port stays in the status while other steps succeed",
         "routes-dual; " ONE_PORT_TAKEN "expect-port-named; free-ports"},
        {"a broker is not restarted for a port that another program has",
         "hosts-dual; take-port c-dual-1; node-ports; expect-port-named; expect-running c-dual-1; "
         "free-ports"},
        {"the topics of a new cluster wait for its last broker",
         "hosts-dual; " ONE_PORT_TAKEN "wait 30; free-ports; expect-leaders pairs 3"},
        {"the topics of a new cluster stop waiting for a broker that does not come",
         "pods-dual; " ONE_PORT_TAKEN "wait 360; expect-leaders pairs 2; free-ports"},
        {"a broker outside an own listener certificate gets a warning",
         "machines-dual; own-certificate; move c-dual-1; elect"},
        {"a stop that a refused spec makes fail leaves no request",
         "pods-dual; refused stop kafka c, describe kafka c, plan kafka c, wait kafka/c"},
        {"a stop takes a start back while the spec is refused",
         "pods-dual; stop-cluster; refused start kafka c, stop kafka c"},
        {"a start withdraws a waiting stop while the spec is refused",
         "pods-dual; hold c-dual-2; stop-cluster; refused start kafka c, release c-dual-2"},
        {"a resume does not succeed while the spec is refused",
         "pods-dual; refused pause kafka c, resume kafka c, procedure status kafka c"},
        {"a start by hand lasts after a power cut during the stop",
         "machines-dual; stop-cluster & start-by-hand 1"},
        {"brokers that are started by hand keep their old ZooKeeper",
         "pods-zookeeper; stop-cluster & start-by-hand 1"},
        {"a pod that starts by itself on new claims is not discarded a second time",
         "pods-jbod; " SLIP_ADD_POOL("\"broker\"") "; delete KafkaNodePool/brokers; "
                                                   "delete KafkaNodePool/voters; delete Kafka/c"},
        {"an upgrade of millrace restarts no pod under a policy that rewrites images",
         "pods-dual; mirror; upgrade & expect-no-stop c-dual-2 40"},
        {"pods that need a label restart in turn under a policy that rewrites images",
         "pods-dual; mirror; " SLIP_SAFE_DRAIN "; expect-recovery"},
        {"a limit that is too low starves only one node of a host, until it is taken back",
         "hosts-dual; " CPU_LIMIT("20m") "; wait 100; revert; expect-recovery"},
        {"a limit that is too low starves only one pod, until it is raised",
         "pods-dual; " CPU_LIMIT("2") "; expect-recovery; " CPU_LIMIT(
                 "20m") "; wait 100; " CPU_LIMIT("2") "; expect-recovery"},
        {"a node whose files are closed to it is repaired before it needs them",
         "hosts-dual; chmod c-dual-2; expect-return c-dual-2; wait 40; kill c-dual-2 & heal "
         "c-dual-2 & no-daemon 20 & expect-running c-dual-2"},
        {"a node is not restarted while its data belongs to another user",
         "machines-dual; chown-data c-dual-2; wait 40; restart c-dual-2; expect-running c-dual-2"},
        {"a drain does not stop a node whose data belongs to another user",
         "machines-adopted; chown-data c-dual-2; wait 40; drain c-dual-2; expect-running c-dual-2"},
        {"the status warns when a running pod has lost the Secret of a variable",
         "pods-dual; inputs & use pool-secret-variable; expect-recovery; no-inputs; expect-return "
         "c-dual-1 pod; inputs"},
        {"no certificate expires while a new listener waits for its Secret",
         "hosts-dual; use certificate; days 340; days 12; days 15"},
        {"a pod with a rack starts again after an upgrade of Kubernetes",
         "pods-dual; set Kafka/c spec.kafka.rack.topologyKey=\"topology.kubernetes.io/zone\"; "
         "expect-recovery; kubernetes 35; expect-return c-dual-1; expect-return c-dual-1 pod"},
        {"a pod that cannot pull its launcher gets the corrected image",
         "pods-dual; upgrade example.com/missing:1 & wait 5 & delete-pod c-dual-1-0 & wait 30 & "
         "upgrade; expect-recovery"},
        {"an old state on the only host deletes no message and revives no user",
         "hosts-dual; go-back; wait 40"},
        {"an old state on the control host deletes no message and revives no user",
         "machines-dual; go-back; wait 40"},
        {"a restore of etcd deletes no message and revives no user", "pods-dual; go-back; wait 40"},
        {"a restore of etcd brings no former password back",
         "pods-dual; add-user u; snapshot; new-password u; expect-passwords u 1 1; go-back"},
        {"a pod is not evicted while a second quota admits no successor",
         "pods-dual; full-quota & quota; restart; wait 40; expect-served"},
        {"the advice gives up a lost host with the only replica of a partition",
         "machines-dual; lose-host c-dual-2; follow-advice"},
        {"the advice names a recovery when a host is lost before a new disk has its vote",
         "machines-split; discard c-voters-3 & wait 0.5 & lose-host c-voters-4; follow-advice"},
        {"the advice gives up a disk that has failed for good",
         "hosts-dual; break-disk c-dual-1; follow-advice"},
        {"the advice leads off a hung disk with the only replica of a partition",
         "machines-dual; hang c-dual-2; follow-advice"},
        {"a drain kills the broker of a hung disk before it moves the server beside it",
         "machines-zookeeper; hang c-kafka-1; wait 30; drain c-kafka-1 & expect-no-stop "
         "c-zookeeper-1 10; follow-advice"},
        {"the advice leads off a machine that no pod fits on",
         "pods-dual; crowd-out c-dual-1; restart c-dual-1; follow-advice"},
        {"the advice takes back a request that fits no machine",
         "pods-dual; " MEMORY("1Gi") "; expect-recovery; crowd-out; " MEMORY(
                 "30Gi") "; follow-advice"},
        {"the advice takes back a node that a fixed quota refuses",
         QUOTA("3Gi") "set KafkaNodePool/dual spec.replicas=4; follow-advice"},
        {"the advice restarts all pods under a fixed quota that fits only their new requests",
         QUOTA("3Gi")
                 MEMORY("512Mi") "; expect-recovery; fixed-quota 1536Mi; restart; follow-advice"},
        {"applications notice nothing when the deletion of their users is declined",
         "pods-dual; applications; watch; " SLIP_DELETE_USERS "; refuse DeleteInCluster"},
        {"applications notice nothing when a restored state is declined",
         "hosts-dual; applications; backup; set Kafka/c "
         "spec.kafka.config[\"log.retention.ms\"]=9592000000; "
         "watch; restore; refuse RestoreDiffers"},
        {"an old state that has a deleted user can be declined",
         "hosts-dual; go-back; refuse RestoreDiffers"},
        {"a voter that is lost while another moves leads to the recovery of the quorum",
         "machines-split; drain c-voters-4 & wait 0.5 & lose-host c-voters-5; heal; follow-advice"},
        {"a voter that is lost while another starts empty leads to the recovery of the quorum",
         "machines-split; discard c-voters-3 & wait 0.5 & lose-host c-voters-4; heal; "
         "follow-advice"},
        {"a drain does not release the restart of a broker whose disk hangs",
         "machines-split; hang c-brokers-2; daemon; restart c-brokers-2; heal; follow-advice"},
        {"a broker stays down on a drained host when the spare host is drained too",
         "machines-zookeeper; hang c-zookeeper-2; wait 30; drain c-zookeeper-0; heal; "
         "follow-advice"},
        {"a broker that is newer than the state can be kept",
         "hosts-dual; applications; watch; snapshot; set KafkaNodePool/dual spec.replicas=4; "
         "create-topic fresh 1; go-back; refuse EmptyBroker"},
        {"a request that a review holds can be declined",
         "hosts-pool; go-back & wait 0.5 & discard c-zookeeper-2; refuse RestoreDiffers"},
        {"a restart that a review holds can be declined",
         "hosts-dual; go-back & wait 0.5 & restart c-dual-2"},
        {"a start in which the pods fail pages",
         "pods-jbod; stop-cluster; down c-brokers-2 & down c-brokers-1 & down c-brokers-0; "
         "start-cluster; wait 370"},
        {"a recreated cluster whose pods are refused pages",
         "pods-zookeeper; delete Kafka/c; daemon; quota; set Kafka/c; wait 370"},
};

typedef struct Result {
        const char *slip;
        const MrTree *passed;
} Result;

static void has_passed(void **state) {
        const Result *result = *state;

        MR_TREE_EACH (slip, result->passed)
                if (mr_streq(mr_tree_string(slip), result->slip))
                        return;
        fail_msg("%s", result->slip);
}

/* The slips are played together, so that each cluster is set up once. */
int main(void) {
        _cleanup_(mr_tree_freep) MrTree *slips = mr_tree_new_list();
        struct CMUnitTest tests[MR_ELEMENTS(cases)];
        Result results[MR_ELEMENTS(cases)];

        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                _cleanup_free_ char *slip = mr_strf("%s; revert", cases[i].slip);
                mr_tree_append(slips, mr_tree_new_string(slip));
        }
        _cleanup_(mr_tree_freep) MrTree *passed = slips_passing(slips, (SlipOptions){1});
        for (size_t i = 0; i < MR_ELEMENTS(cases); i++) {
                results[i] = (Result){mr_tree_string(mr_tree_at(slips, i)), passed};
                tests[i] = (struct CMUnitTest){cases[i].name, has_passed,
                                               .initial_state = &results[i]};
        }
        return cmocka_run_group_tests(tests, NULL, NULL);
}
