#include "kafka/client/connection.h"

#include <errno.h>
#include <limits.h>
#include <string.h>

#include "crypto/secret.h"
#include "io/net/stream.h"
#include "kafka/client/sasl-scram.h"
#include "kafka/wire/errors.h"
#include "kafka/wire/wire.h"
#include "sdk/alloc.h"
#include "sdk/str.h"
#include "sdk/timer.h"

#define CONNECT_TIMEOUT_USEC (10U * 1000 * 1000)
#define TIMER_ACCURACY_USEC (20U * 1000)
/* Above the number of every request in the tables. */
#define API_MAX 96
/* An empty buffer above this size is freed. */
#define BUFFER_KEEP_MAX 65536U

typedef struct Pending {
        KafkaQuestion question;
        const KafkaMessage *message;
        int16_t version;
        int32_t correlation;
        bool is_sent;
        bool is_forgotten;
} Pending;

struct KafkaConnection {
        sd_event *event;
        Stream *stream;
        sd_event_source *timer; /* from the connect until ready */
        uint64_t timeout_usec;
        sd_event_source *flush; /* sends what was asked outside of a callback */
        char *peer;
        char *client_id;
        char *user;
        char *password, *mechanism;
        SaslScram *scram;
        void (*closed)(KafkaConnection *connection, const MrError *err, void *userdata);
        void *userdata;

        bool is_ready, was_ready;
        bool is_closed;
        int16_t versions[API_MAX]; /* the newest that both sides speak; -1: none */

        Pending *pending; /* those sent come first, in the order of their answers */
        size_t n_pending, n_allocated;
        int32_t correlation;
        MrBuf input;

        unsigned n_entered; /* > 0 while one of our functions is on the stack */
        bool is_freed;
};

static void connection_release(KafkaConnection *connection) {
        sd_event_unref(connection->event);
        free(connection->peer);
        free(connection->client_id);
        free(connection->user);
        secret_text_free(connection->password);
        free(connection->mechanism);
        free(connection->pending);
        free(connection);
}

static void connection_shut(KafkaConnection *connection) {
        connection->is_closed = true;
        connection->is_ready = false;
        connection->stream = stream_free(connection->stream);
        connection->timer = sd_event_source_disable_unref(connection->timer);
        connection->flush = sd_event_source_disable_unref(connection->flush);
        connection->scram = sasl_scram_free(connection->scram);
        mr_buf_wipe(&connection->input);
}

KafkaConnection *kafka_connection_free(KafkaConnection *connection) {
        if (!connection)
                return NULL;
        connection_shut(connection);
        connection->is_freed = true;
        if (connection->n_entered == 0)
                connection_release(connection);
        return NULL;
}

static void connection_enter(KafkaConnection *connection) {
        connection->n_entered++;
}

static void connection_leave(KafkaConnection *connection) {
        if (--connection->n_entered == 0 && connection->is_freed)
                connection_release(connection);
}

bool kafka_connection_was_ready(const KafkaConnection *connection) {
        return connection->was_ready;
}

bool kafka_connection_is_ready(const KafkaConnection *connection) {
        return connection->is_ready;
}

bool kafka_connection_is_idle(const KafkaConnection *connection) {
        return connection->is_ready && connection->n_pending == 0;
}

/* Takes one question out and answers it. */
static void pending_finish(KafkaConnection *connection, size_t i, const MrError *err,
                           const MrTree *response) {
        Pending pending = connection->pending[i];

        connection->n_pending--;
        memmove(connection->pending + i, connection->pending + i + 1,
                (connection->n_pending - i) * sizeof(Pending));
        if (!pending.is_forgotten)
                pending.question.reply(err, response, pending.question.userdata);
}

static void connection_fail(KafkaConnection *connection, const MrError *err) {
        if (connection->is_closed)
                return;
        connection_shut(connection);
        while (!connection->is_freed && connection->n_pending > 0)
                pending_finish(connection, 0, err, NULL);
        if (!connection->is_freed)
                connection->closed(connection, err, connection->userdata);
}

/* The error is transient: the right program may listen on this port later. */
static void connection_fail_protocol(KafkaConnection *connection, const MrError *cause) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *text = mr_error_text(cause);

        (void) mr_fail(&err, MR_TRANSIENT, connection->peer, "bad answer: %s", text);
        connection_fail(connection, &err);
}

static int pending_send(KafkaConnection *connection, Pending *pending, MrError *err) {
        _cleanup_(mr_buf_wipe) MrBuf frame = {};

        pending->version = connection->versions[pending->message->api];
        /* ApiVersions is sent before versions are negotiated, so it uses the oldest. */
        if (pending->message->api == KAFKA_API_VERSIONS)
                pending->version = pending->message->oldest;
        if (pending->question.uses_version_0)
                pending->version = 0;
        if (pending->version < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "%s supports no version of %s that millrace knows", connection->peer,
                               pending->message->name);
        pending->correlation = connection->correlation;
        int r = kafka_request_encode(pending->message, pending->version, pending->correlation,
                                     connection->client_id, pending->question.body, &frame, err);
        if (r < 0)
                return r;
        connection->correlation =
                connection->correlation == INT32_MAX ? 0 : connection->correlation + 1;
        pending->is_sent = true;
        pending->question.body = NULL;
        stream_write(connection->stream, frame.data, frame.size);
        return 0;
}

static size_t connection_first_unsent(const KafkaConnection *connection) {
        size_t i = 0;

        while (i < connection->n_pending && connection->pending[i].is_sent)
                i++;
        return i;
}

static void connection_flush(KafkaConnection *connection) {
        while (connection->is_ready) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                size_t i = connection_first_unsent(connection);
                if (i == connection->n_pending)
                        return;
                Pending *pending = &connection->pending[i];
                if (pending->is_forgotten)
                        pending_finish(connection, i, NULL, NULL);
                else if (pending_send(connection, pending, &err) < 0)
                        pending_finish(connection, i,
                                       pending->version < 0 && pending->question.is_optional ? NULL
                                                                                             : &err,
                                       NULL);
        }
}

static Pending *connection_add(KafkaConnection *connection, const KafkaQuestion *question) {
        MR_GROW(connection->pending, connection->n_pending, connection->n_allocated);
        Pending *pending = &connection->pending[connection->n_pending++];
        *pending = (Pending){.question = *question, .message = kafka_message(question->api)};
        return pending;
}

static int on_flush(sd_event_source *source, void *userdata) {
        KafkaConnection *connection = userdata;

        (void) source;
        connection_enter(connection);
        connection_flush(connection);
        connection_leave(connection);
        return 0;
}

void kafka_connection_ask(KafkaConnection *connection, const KafkaQuestion *question) {
        (void) connection_add(connection, question);
        /* Send from the loop, so that no reply runs inside this call. */
        if (connection->is_ready)
                (void) sd_event_source_set_enabled(connection->flush, SD_EVENT_ONESHOT);
}

void kafka_connection_forget(KafkaConnection *connection, const void *userdata) {
        for (size_t i = 0; i < connection->n_pending; i++)
                if (connection->pending[i].question.userdata == userdata) {
                        connection->pending[i].is_forgotten = true;
                        connection->pending[i].question.body = NULL;
                }
}

/* Handshake requests go to the front of the queue. */
static void connection_open_with(KafkaConnection *connection, KafkaApi api, const MrTree *body,
                                 KafkaReply reply) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        Pending pending = {
                .question = {.api = api, .body = body, .reply = reply, .userdata = connection},
                .message = kafka_message(api),
        };

        if (pending_send(connection, &pending, &err) < 0)
                return connection_fail_protocol(connection, &err);
        (void) connection_add(connection, &pending.question);
        memmove(connection->pending + 1, connection->pending,
                (connection->n_pending - 1) * sizeof(Pending));
        connection->pending[0] = pending;
}

static void connection_opened(KafkaConnection *connection) {
        connection->timer = sd_event_source_disable_unref(connection->timer);
        connection->scram = sasl_scram_free(connection->scram);
        connection->is_ready = connection->was_ready = true;
        connection_flush(connection);
}

/* Fails the connection if a step of the handshake was refused. */
static bool opening_failed(KafkaConnection *connection, int r, MrError *err) {
        if (r >= 0)
                return false;
        (void) mr_error_within(err, r, "%s", connection->peer);
        connection_fail(connection, err);
        return true;
}

static int sasl_check(const MrTree *response, MrBuf *ret_text, MrError *err) {
        const char *bytes = mr_tree_get_string(response, "auth_bytes");

        int r = kafka_error_check_in(response, err);
        if (r >= 0 && (!bytes || mr_unbase64(bytes, strlen(bytes), ret_text) < 0))
                r = mr_fail(err, MR_TRANSIENT, NULL, "the broker sent no SASL message");
        return r;
}

static void connection_authenticate(KafkaConnection *connection, const MrBuf *message,
                                    KafkaReply reply) {
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        mr_base64(message->data, message->size, &text);
        mr_tree_set_string(body, "auth_bytes", mr_buf_text(&text));
        connection_open_with(connection, KAFKA_SASL_AUTHENTICATE, body, reply);
}

static void on_sasl_verified(const MrError *err, const MrTree *response, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (err)
                return;
        int r = sasl_check(response, &text, &own);
        if (r >= 0 && connection->scram)
                r = sasl_scram_verify(connection->scram, mr_buf_text(&text), &own);
        if (!opening_failed(connection, r, &own))
                connection_opened(connection);
}

static void on_sasl_challenge(const MrError *err, const MrTree *response, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        _cleanup_(mr_buf_wipe) MrBuf proof = {};

        if (err)
                return;
        int r = sasl_check(response, &text, &own);
        if (r >= 0)
                r = sasl_scram_prove(connection->scram, mr_buf_text(&text), &proof, &own);
        if (!opening_failed(connection, r, &own))
                connection_authenticate(connection, &proof, on_sasl_verified);
}

static void on_sasl_handshake(const MrError *err, const MrTree *response, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;
        _cleanup_(mr_buf_wipe) MrBuf first = {};

        if (err)
                return;
        int r = kafka_error_check_in(response, &own);
        if (r >= 0)
                r = sasl_begin(connection->mechanism, connection->user, connection->password,
                               &first, &connection->scram, &own);
        if (opening_failed(connection, r, &own))
                return;
        connection_authenticate(connection, &first,
                                connection->scram ? on_sasl_challenge : on_sasl_verified);
}

static void connection_learn_versions(KafkaConnection *connection, const MrTree *keys) {
        MR_TREE_EACH (key, keys) {
                int64_t newest = mr_tree_get_int(key, "max_version", -1);
                const KafkaMessage *message =
                        kafka_message((KafkaApi) mr_tree_get_int(key, "api_key", -1));
                if (!message || newest < message->oldest ||
                    mr_tree_get_int(key, "min_version", 0) > message->newest)
                        continue;
                connection->versions[message->api] =
                        newest < message->newest ? (int16_t) newest : message->newest;
        }
}

static void on_versions(const MrError *err, const MrTree *response, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();

        if (err || opening_failed(connection, kafka_error_check_in(response, &own), &own))
                return;
        connection_learn_versions(connection, mr_tree_get(response, "api_keys"));
        if (!connection->user)
                return connection_opened(connection);
        mr_tree_set_string(body, "mechanism", connection->mechanism);
        connection_open_with(connection, KAFKA_SASL_HANDSHAKE, body, on_sasl_handshake);
}

static void on_connected(Stream *stream _unused_, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_(mr_tree_freep) MrTree *body = mr_tree_new_map();

        connection_enter(connection);
        timer_after(connection->timer, connection->timeout_usec);
        mr_tree_set_string(body, "client_software_name", "millrace");
        mr_tree_set_string(body, "client_software_version", MILLRACE_VERSION);
        connection_open_with(connection, KAFKA_API_VERSIONS, body, on_versions);
        connection_leave(connection);
}

static void connection_take_frame(KafkaConnection *connection, const char *data, size_t size) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (connection->n_pending == 0 || !connection->pending[0].is_sent) {
                (void) mr_fail(&err, MR_INVALID, NULL, "nothing was asked");
                return connection_fail_protocol(connection, &err);
        }
        const Pending *pending = &connection->pending[0];
        KafkaMessage message = *pending->message;
        message.filter = pending->question.filter;
        int r = kafka_response_decode(&message, pending->version, pending->correlation, data, size,
                                      &response, &err);
        if (r < 0)
                return connection_fail_protocol(connection, &err);
        pending_finish(connection, 0, NULL, response);
}

/* 1 when a whole frame lies at the start of the input, 0 when more must come. */
static int connection_next_frame(KafkaConnection *connection, size_t *ret_size, MrError *err) {
        WireReader reader = WIRE_READER(connection->input.data, connection->input.size);
        int64_t size = 0;

        if (reader.left < 4)
                return 0;
        int r = wire_read_int(&reader, 4, &size, err);
        if (r < 0)
                return r;
        /* These two bytes begin a TLS alert. */
        if (size >> 16 == 0x1503)
                return mr_fail(err, MR_INVALID, NULL,
                               "the listener uses TLS; connect with TLS, or use another port");
        if (size < 4 || size > WIRE_MESSAGE_MAX)
                return mr_fail(err, MR_INVALID, NULL,
                               "a message of %lld bytes is announced; is this Kafka?",
                               (long long) size);
        *ret_size = (size_t) size;
        return reader.left >= (size_t) size;
}

static void on_received(Stream *stream, const void *data, size_t size, void *userdata) {
        KafkaConnection *connection = userdata;

        (void) stream;
        connection_enter(connection);
        mr_buf_append(&connection->input, data, size);
        while (!connection->is_closed) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                size_t frame = 0;
                int r = connection_next_frame(connection, &frame, &err);
                if (r < 0)
                        connection_fail_protocol(connection, &err);
                if (r <= 0)
                        break;
                connection_take_frame(connection, connection->input.data + 4, frame);
                if (!connection->is_closed)
                        mr_buf_drop(&connection->input, frame + 4);
        }
        if (connection->input.size == 0 && connection->input.allocated > BUFFER_KEEP_MAX)
                mr_buf_done(&connection->input);
        connection_leave(connection);
}

static void on_closed(Stream *stream _unused_, const MrError *err, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError own = MR_ERROR_INIT;

        (void) stream;
        connection_enter(connection);
        if (!err)
                (void) mr_fail(&own, MR_TRANSIENT, connection->peer,
                               "the broker has closed the connection");
        connection_fail(connection, err ? err : &own);
        connection_leave(connection);
}

static int on_timeout(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        KafkaConnection *connection = userdata;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        connection_enter(connection);
        (void) mr_fail_errno(&err, ETIMEDOUT, connection->peer, "the broker takes no requests");
        connection_fail(connection, &err);
        connection_leave(connection);
        return 0;
}

static int connection_start(KafkaConnection *connection, const KafkaConnectionArgs *args,
                            MrError *err) {
        static const StreamOps ops = {
                .connected = on_connected, .received = on_received, .closed = on_closed};
        StreamArgs stream = {
                .host = args->host,
                .port = args->port,
                .resolver = args->resolver,
                .tls = args->security.tls,
                .server_name = args->server_name,
                .connect_timeout_usec = connection->timeout_usec,
                .ops = &ops,
                .userdata = connection,
        };

        int r = timer_add_off(connection->event, &connection->timer, TIMER_ACCURACY_USEC,
                              on_timeout, connection);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot arm a timer");
        r = sd_event_add_defer(connection->event, &connection->flush, on_flush, connection);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot make an event source");
        (void) sd_event_source_set_enabled(connection->flush, SD_EVENT_OFF);
        r = stream_new(connection->event, &stream, &connection->stream, err);
        if (r >= 0)
                connection->peer = mr_strdup(stream_peer(connection->stream));
        return r;
}

int kafka_connection_new(sd_event *event, const KafkaConnectionArgs *args, KafkaConnection **ret,
                         MrError *err) {
        _cleanup_(kafka_connection_freep) KafkaConnection *connection = mr_new(KafkaConnection, 1);

        *connection = (KafkaConnection){
                .event = sd_event_ref(event),
                .client_id = mr_strdup(args->client_id ? args->client_id : "millrace"),
                .user = mr_strdup(args->security.user),
                .password = mr_strdup(args->security.user ? args->security.password : NULL),
                .mechanism = mr_strdup(args->security.mechanism ?: scram_name(SCRAM_SHA_512)),
                .timeout_usec = args->connect_timeout_usec ?: CONNECT_TIMEOUT_USEC,
                .closed = args->closed,
                .userdata = args->userdata,
        };
        memset(connection->versions, 0xff, sizeof(connection->versions));
        int r = connection_start(connection, args, err);
        if (r < 0)
                return r;
        *ret = TAKE(connection);
        return 0;
}
