/* counter [-r RATE] [-X NAME=VALUE]... BOOTSTRAP TOPIC...: sends RATE unique messages a second with
 * acks=all to each topic until SIGTERM, and prints "TOPIC MESSAGE" for each one that Kafka
 * acknowledged. Standard error gets "failed WHY" for each other one, and "slow SECONDS" for each
 * one that took over a second. -X sets an option of librdkafka. */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include <librdkafka/rdkafka.h>

static const char *const settings[][2] = {
        {"acks", "all"},
        {"message.timeout.ms", "10000"},
        {"reconnect.backoff.max.ms", "1000"},
        {"topic.metadata.refresh.interval.ms", "2000"},
        {"allow.auto.create.topics", "false"},
        {"partitioner", "random"},
        {"sticky.partitioning.linger.ms", "0"},
        {"log_level", "2"},
};

static void print_outcome(rd_kafka_t *producer, const rd_kafka_message_t *message, void *data) {
        double seconds = (double) rd_kafka_message_latency(message) / 1e6;

        (void) producer;
        (void) data;
        if (message->err) {
                fprintf(stderr, "failed %s\n", rd_kafka_err2str(message->err));
                return;
        }
        printf("%s %.*s\n", rd_kafka_topic_name(message->rkt), (int) message->len,
               (const char *) message->payload);
        if (seconds > 1)
                fprintf(stderr, "slow %.1f\n", seconds);
}

static void set(rd_kafka_conf_t *conf, const char *name, const char *value) {
        char error[256];

        if (rd_kafka_conf_set(conf, name, value, error, sizeof(error)) != RD_KAFKA_CONF_OK) {
                fprintf(stderr, "counter: %s\n", error);
                exit(2);
        }
}

/* Leaves optind at the first topic. */
static rd_kafka_t *producer_new(int argc, char **argv, long *rate) {
        rd_kafka_conf_t *conf = rd_kafka_conf_new();
        char error[256];

        rd_kafka_conf_set_dr_msg_cb(conf, print_outcome);
        for (size_t i = 0; i < sizeof(settings) / sizeof(*settings); i++)
                set(conf, settings[i][0], settings[i][1]);
        for (int option; (option = getopt(argc, argv, "r:X:")) >= 0;) {
                char *value = optarg;
                if (option == '?')
                        exit(2);
                if (option == 'r') {
                        *rate = strtol(value, NULL, 10);
                        continue;
                }
                const char *name = strsep(&value, "=");
                set(conf, name, value);
        }
        if (argc - optind < 2 || *rate < 2) {
                fprintf(stderr, "counter: it needs brokers, a topic and a rate of at least 2\n");
                exit(2);
        }
        set(conf, "bootstrap.servers", argv[optind++]);
        rd_kafka_t *producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, error, sizeof(error));
        if (!producer)
                fprintf(stderr, "counter: %s\n", error);
        return producer;
}

int main(int argc, char **argv) {
        long long start = time(NULL);
        long rate = 5;
        sigset_t end;

        sigemptyset(&end);
        sigaddset(&end, SIGTERM);
        sigprocmask(SIG_BLOCK, &end, NULL);
        (void) setvbuf(stdout, NULL, _IOLBF, 0);
        rd_kafka_t *producer = producer_new(argc, argv, &rate);
        if (!producer)
                return 1;
        const struct timespec pause = {.tv_nsec = 1000000000 / rate};
        for (unsigned long n = 0; sigtimedwait(&end, NULL, &pause) < 0; n++) {
                char text[64];
                int size = snprintf(text, sizeof(text), "%lld-%lu", start, n);
                for (int i = optind; i < argc; i++) {
                        const rd_kafka_resp_err_t r =
                                rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(argv[i]),
                                                  RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                                                  RD_KAFKA_V_VALUE(text, size), RD_KAFKA_V_END);
                        if (r)
                                fprintf(stderr, "failed before it was sent: %s\n",
                                        rd_kafka_err2str(r));
                }
                rd_kafka_poll(producer, 0);
        }
        if (rd_kafka_flush(producer, 60000))
                fprintf(stderr, "failed to arrive before the end\n");
        return 0;
}
