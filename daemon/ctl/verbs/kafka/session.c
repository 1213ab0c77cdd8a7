#include "ctl/verbs/kafka/session.h"

#include <errno.h>
#include <openssl/x509.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* Older versions repeat their nonce in SCRAM, which current brokers refuse. */
#define SCRAM_VERSION 0x02060100
/* Older versions leave an offset that is out of range to consume.c, because RHEL 9's cannot ask
 * Kafka 4 for another. Later ones keep the job, as they also step back over a truncated log. */
#define RESET_VERSION 0x02010000

typedef struct Settings {
        rd_kafka_conf_t *conf;
        int files[_ADMIN_PEM_MAX];
        size_t n_files;
        char error[512];
} Settings;

static void settings_done(Settings *settings) {
        if (settings->conf)
                rd_kafka_conf_destroy(settings->conf);
        for (size_t i = 0; i < settings->n_files; i++)
                close(settings->files[i]);
}

/* librdkafka writes an error text even when it accepts an option of topics. */
static void set(Settings *settings, const char *key, const char *value) {
        if (!*settings->error && rd_kafka_conf_set(settings->conf, key, value, settings->error,
                                                   sizeof(settings->error)) == RD_KAFKA_CONF_OK)
                *settings->error = '\0';
}

/* RHEL 9's librdkafka takes CAs and chains only from files. This one has no name on any disk, and
 * is closed once the client is made. */
static void set_file(Settings *settings, const char *key, const MrBuf *content) {
        if (content->size == 0)
                return;
        int fd = memfd_create("pem", MFD_CLOEXEC);
        if (fd >= 0)
                settings->files[settings->n_files++] = fd;
        if (fd < 0 || fchmod(fd, 0400) < 0 ||
            write(fd, content->data, content->size) != (ssize_t) content->size)
                snprintf(settings->error, sizeof(settings->error), "%s: %s", key, strerror(errno));
        _cleanup_free_ char *path = mr_strf("/proc/self/fd/%d", fd);
        set(settings, key, path);
}

/* A trusted CA need not be a root, but librdkafka does not allow a partial chain. OpenSSL gives
 * this error only if the chain has reached a trusted certificate, and then checks all the rest. */
static int on_certificate(rd_kafka_t *client _unused_, const char *broker _unused_,
                          int32_t id _unused_, int *error, int depth _unused_,
                          const char *der _unused_, size_t size _unused_, char *reason,
                          size_t reason_size, void *userdata _unused_) {
        if (*error == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT)
                *error = X509_V_OK;
        snprintf(reason, reason_size, "%s", X509_verify_cert_error_string(*error));
        return *error == X509_V_OK;
}

static void set_security(Settings *settings, const Admin *admin) {
        static const char *const protocols[2][2] = {{"plaintext", "ssl"},
                                                    {"sasl_plaintext", "sasl_ssl"}};
        const char *user = admin->user.data;

        set(settings, "security.protocol",
            protocols[user != NULL][admin->pem[ADMIN_TRUST].size > 0]);
        set(settings, "ssl.endpoint.identification.algorithm",
            mr_tree_get_bool(admin->contact, "anyName", false) ? "none" : "https");
        set_file(settings, "ssl.ca.location", &admin->pem[ADMIN_TRUST]);
        (void) rd_kafka_conf_set_ssl_cert_verify_cb(settings->conf, on_certificate);
        set_file(settings, "ssl.certificate.location", &admin->pem[ADMIN_CERTIFICATE]);
        set_file(settings, "ssl.key.location", &admin->pem[ADMIN_KEY]);
        if (!user)
                return;
        set(settings, "sasl.mechanism",
            mr_tree_get_string(admin->contact, "mechanism") ?: "SCRAM-SHA-512");
        set(settings, "sasl.username", user);
        set(settings, "sasl.password", admin->password.data);
}

static void on_error(rd_kafka_t *client _unused_, int code, const char *reason, void *userdata) {
        Session *session = userdata;

        if (code == RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN || session->is_refused)
                return;
        if (session->is_open)
                fprintf(session->admin->ctl->errors, "millctl: warning: %s\n", reason);
        else
                session->is_refused = code == RD_KAFKA_RESP_ERR__AUTHENTICATION;
        free(session->trouble);
        session->trouble = mr_strdup(reason);
}

static void on_delivery(rd_kafka_t *client _unused_, const rd_kafka_message_t *message,
                        void *userdata) {
        Session *session = userdata;

        session->n_delivered += !message->err;
        if (!session->undelivered)
                session->undelivered = message->err;
}

static void set_role(Settings *settings, rd_kafka_type_t type) {
        if (type == RD_KAFKA_CONSUMER) {
                set(settings, "enable.partition.eof", "true");
                set(settings, "fetch.wait.max.ms", "100");
                set(settings, "auto.offset.reset",
                    rd_kafka_version() < RESET_VERSION ? "error" : "earliest");
                return;
        }
        rd_kafka_conf_set_dr_msg_cb(settings->conf, on_delivery);
        set(settings, "enable.idempotence", "true");
        /* A key goes to the same partition as with Java's producer. */
        set(settings, "partitioner", "murmur2_random");
        set(settings, "message.timeout.ms", NUMBER_KEY((int64_t) SESSION_PATIENCE_SEC * 1000));
        set(settings, "message.max.bytes", NUMBER_KEY((int64_t) SESSION_MESSAGE_MAX * 2));
        set(settings, "queue.buffering.max.kbytes", "32768");
}

/* The admin client asks first, so that errors read as in the other commands and a mistyped name
 * creates no topic. */
int session_look_up(Session *session, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *metadata = NULL;
        const char *name = admin_word(session->admin, 0);
        MrTree *body = mr_tree_new_map();

        tree_add_named(body, "topics", "name", name);
        mr_tree_set_bool(body, "allow_auto_topic_creation", false);
        int r = admin_call(session->admin, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, body},
                           &metadata, err);
        if (r < 0)
                return r;
        const MrTree *topic = mr_tree_at(mr_tree_get(metadata, "topics"), 0);
        rd_kafka_resp_err_t code = (rd_kafka_resp_err_t) mr_tree_get_int(topic, "error_code", 0);
        if (code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
                return mr_fail(err, MR_INVALID, NULL,
                               "there is no topic %s; create it with 'millctl kafka topics create'",
                               name);
        if (code)
                return mr_fail(err, MR_INVALID, name, "%s", rd_kafka_err2str(code));
        mr_tree_free(session->metadata);
        session->metadata = TAKE(metadata);
        return 0;
}

static void list_servers(const Session *session, MrBuf *servers) {
        MR_TREE_EACH_IN (broker, session->metadata, "brokers") {
                const char *host = mr_tree_get_string(broker, "host");
                mr_buf_printf(servers, strchr(host, ':') ? "[%s]:%d," : "%s:%d,", host,
                              (int) mr_tree_get_int(broker, "port", 0));
        }
}

const MrTree *session_partitions(const Session *session) {
        return mr_tree_get(mr_tree_at(mr_tree_get(session->metadata, "topics"), 0), "partitions");
}

static int choose_partition(Session *session, MrError *err) {
        const char *text = admin_option(session->admin, "partition");
        int64_t number = RD_KAFKA_PARTITION_UA;

        session->n_partitions = (int32_t) mr_tree_size(session_partitions(session));
        if (text &&
            (mr_parse_int(text, &number) < 0 || number < 0 || number >= session->n_partitions))
                return mr_fail(err, MR_INVALID, NULL,
                               "the topic has no partition %s; choose one from 0 to %d", text,
                               session->n_partitions - 1);
        session->partition = (int32_t) number;
        return 0;
}

static int wait_for_brokers(Session *session, MrError *err) {
        for (int i = 0; i < SESSION_PATIENCE_SEC && !session->is_refused; i++) {
                const rd_kafka_metadata_t *metadata;
                session->is_open = !rd_kafka_metadata(session->client, 0, NULL, &metadata, 1000);
                if (session->is_open) {
                        rd_kafka_metadata_destroy(metadata);
                        return 0;
                }
                (void) rd_kafka_poll(session->client, 0);
                if (i == 3)
                        fputs("millctl: waiting for a broker\n", session->admin->ctl->errors);
        }
        if (session->is_refused && rd_kafka_version() < SCRAM_VERSION)
                return mr_fail(err, MR_DENIED, NULL,
                               "the password is right, but this broker refuses the SCRAM login of "
                               "librdkafka %s; install 2.6.1 or newer, or use a client certificate",
                               rd_kafka_version_str());
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "cannot reach the brokers at the addresses that they advertise: %s",
                       session->trouble ? session->trouble : "no answer");
}

int session_open(Session *session, rd_kafka_type_t type, MrError *err) {
        _cleanup_(settings_done) Settings settings = {.conf = rd_kafka_conf_new()};
        _cleanup_buf_ MrBuf servers = {};

        int r = session_look_up(session, err);
        if (r >= 0)
                r = choose_partition(session, err);
        if (r < 0)
                return r;
        list_servers(session, &servers);
        rd_kafka_conf_set_opaque(settings.conf, session);
        rd_kafka_conf_set_error_cb(settings.conf, on_error);
        rd_kafka_conf_set_log_cb(settings.conf, NULL);
        set(&settings, "client.id", "millctl");
        set(&settings, "bootstrap.servers", mr_buf_text(&servers));
        set_security(&settings, session->admin);
        set_role(&settings, type);
        if (!*settings.error)
                session->client =
                        rd_kafka_new(type, settings.conf, settings.error, sizeof(settings.error));
        if (!session->client)
                return mr_fail(err, MR_INVALID, NULL, "cannot start librdkafka: %s",
                               settings.error);
        settings.conf = NULL;
        session->topic = rd_kafka_topic_new(session->client, admin_word(session->admin, 0), NULL);
        if (!session->topic)
                return mr_fail(err, MR_INVALID, admin_word(session->admin, 0), "%s",
                               rd_kafka_err2str(rd_kafka_last_error()));
        return wait_for_brokers(session, err);
}

void session_done(Session *session) {
        if (session->topic)
                rd_kafka_topic_destroy(session->topic);
        if (session->client)
                rd_kafka_destroy(session->client);
        mr_tree_free(session->metadata);
        free(session->trouble);
}
