/* bench-traffic: reads the traffic of 100,000 partitions from made-up brokers in another process.
 * Prints the CPU of one reading, its longest turn of the event loop, both in ms, and the peak of
 * memory in MB. */

#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "kafka/trees.h"
#include "kafka/view/survey.h"
#include "kafka/view/traffic.h"
#include "unit/kafka/fake-broker.h"

#define BROKERS 12
#define TOPICS 2000
#define PARTITIONS 50
#define REPLICAS 3

static void add_partition(MrTree *topic, int index, int leader) {
        MrTree *partition = tree_add(topic, "partitions");

        mr_tree_set_int(partition, "partition_index", index);
        mr_tree_set_int(partition, "leader_id", leader);
        for (int i = 0; i < REPLICAS; i++)
                mr_tree_append(mr_tree_need_list(partition, "replica_nodes"),
                               mr_tree_new_int((leader + i) % BROKERS));
        tree_carry(partition, "isr_nodes", partition, "replica_nodes");
}

static void describe_cluster(const FakeBroker *fake, bool with_topics, MrTree *answer) {
        for (int i = 0; i < BROKERS; i++) {
                MrTree *broker = tree_add_named(answer, "brokers", "host", "127.0.0.1");
                mr_tree_set_int(broker, with_topics ? "node_id" : "broker_id", i);
                mr_tree_set_int(broker, "port", fake_broker_port(fake));
        }
        for (int i = 0; with_topics && i < TOPICS; i++) {
                MrTree *topic = tree_add_named(answer, "topics", "name", NUMBER_KEY(i));
                for (int k = 0; k < PARTITIONS; k++)
                        add_partition(topic, k, (i + k) % BROKERS);
        }
}

/* All brokers share one socket, so they answer in turn. */
static void describe_sizes(int broker, MrTree *answer) {
        MrTree *dir = tree_add_named(answer, "results", "log_dir", "/data");

        for (int i = 0; i < TOPICS; i++) {
                MrTree *topic = tree_add_named(dir, "topics", "name", NUMBER_KEY(i));
                for (int k = 0; k < PARTITIONS; k++) {
                        if ((broker + BROKERS - (i + k) % BROKERS) % BROKERS >= REPLICAS)
                                continue;
                        MrTree *partition = tree_add(topic, "partitions");
                        mr_tree_set_int(partition, "partition_index", k);
                        mr_tree_set_int(partition, "partition_size", 1000000000);
                }
        }
}

static MrTree *handle(FakeBroker *fake, KafkaApi api, const MrTree *request,
                      void *userdata _unused_) {
        MrTree *answer = api == KAFKA_API_VERSIONS ? NULL : mr_tree_new_map();

        if (api == KAFKA_METADATA || api == KAFKA_DESCRIBE_CLUSTER)
                describe_cluster(fake, api == KAFKA_METADATA, answer);
        if (api == KAFKA_DESCRIBE_LOG_DIRS)
                describe_sizes((int) (fake_broker_asked(fake, api) % BROKERS), answer);
        MR_TREE_EACH_IN (asked, api == KAFKA_LIST_OFFSETS ? request : NULL, "topics") {
                MrTree *topic =
                        tree_add_named(answer, "topics", "name", mr_tree_get_string(asked, "name"));
                MR_TREE_EACH_IN (partition, asked, "partitions")
                        tree_carry(tree_add(topic, "partitions"), "partition_index", partition,
                                   "partition_index");
        }
        return answer;
}

/* Returns the port of the child, which ends with its parent. */
static uint16_t start_brokers(void) {
        sd_event *event = NULL;
        uint16_t port = 0;
        int ends[2];

        if (pipe(ends) < 0)
                return 0;
        if (fork() != 0) {
                (void) close(ends[1]);
                return read(ends[0], &port, sizeof(port)) > 0 ? port : 0;
        }
        if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || sd_event_new(&event) < 0)
                _exit(1);
        port = fake_broker_port(fake_broker_new(event, handle, NULL));
        _exit(write(ends[1], &port, sizeof(port)) < 0 || sd_event_loop(event) < 0);
}

typedef struct Reader {
        KafkaTraffic *traffic;
        bool is_done, is_whole;
} Reader;

static void on_read(void *userdata, MrTree *take_result) {
        Reader *reader = userdata;
        const char *problem = mr_tree_key(mr_tree_get(take_result, "problems"), 0);

        mr_tree_free(kafka_traffic_add(reader->traffic, take_result, 0));
        if (problem)
                fprintf(stderr, "%s\n", problem);
        reader->is_whole =
                !problem && kafka_traffic_size(reader->traffic) == (size_t) TOPICS * PARTITIONS;
        reader->is_done = true;
        mr_tree_free(take_result);
}

static bool wants_all(void *userdata _unused_, const char *name _unused_) {
        return true;
}

static double cpu_ms(void) {
        return (double) clock() * 1000 / CLOCKS_PER_SEC;
}

int main(void) {
        KafkaAddress address = {.host = "127.0.0.1", .port = start_brokers(), .node_id = -1};
        Reader reader = {kafka_traffic_new()};
        KafkaSurveyArgs args = {wants_all, wants_all, .wants_sizes = true, .done = on_read,
                                .userdata = &reader};
        KafkaClient *client = NULL;
        sd_event *event = NULL;
        double began = 0, longest = 0;
        struct rusage usage;

        if (sd_event_new(&event) < 0 ||
            kafka_client_new(event, &(KafkaClientArgs){.addresses = &address, .n_addresses = 1},
                             &client, NULL) < 0)
                return 1;
        /* The second reading is the usual one: it has connections, and a reading to compare. */
        for (int i = 0; i < 2; i++) {
                KafkaSurvey *survey = kafka_survey_new(client, &args);
                began = cpu_ms();
                longest = 0;
                for (reader.is_done = false; !reader.is_done;) {
                        double before = cpu_ms();
                        if (sd_event_run(event, UINT64_MAX) < 0)
                                return 1;
                        longest = cpu_ms() - before > longest ? cpu_ms() - before : longest;
                }
                kafka_survey_free(survey);
        }
        if (!reader.is_whole || getrusage(RUSAGE_SELF, &usage) < 0)
                return 1;
        printf("%.0f %.0f %ld\n", cpu_ms() - began, longest, usage.ru_maxrss / 1024);
        return 0;
}
