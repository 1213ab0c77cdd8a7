/* millctl kafka consume: prints the messages of a topic. It joins no group and commits nothing. */

#include <jansson.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/verbs/kafka/session.h"

#define LOOK_AGAIN_USEC UINT64_C(1000000)
#define ELECTION_USEC                                                                              \
        UINT64_C(5000000) /* how long a partition may be without a leader by chance                \
                           */

DEFINE_CLEANUP(rd_kafka_message_t *, rd_kafka_message_destroy);

typedef struct Partition {
        bool is_open;
        bool is_late; /* it has no leader yet, and the others do not wait for it */
        int64_t end;  /* when the command began */
} Partition;

typedef struct Reader {
        Session session;
        rd_kafka_queue_t *queue;
        Partition *partitions;
        int32_t n_partitions; /* when the command began */
        size_t n_open, n_late;
        uint64_t began_usec, looked_usec; /* for the late ones */
        int64_t from;                     /* an offset; a negative one counts from the end */
        int64_t left;                     /* messages that may still be printed */
        bool follows;
} Reader;

static void close_partition(Reader *reader, int32_t index) {
        if (!reader->partitions[index].is_open)
                return;
        (void) rd_kafka_consume_stop(reader->session.topic, index);
        reader->partitions[index].is_open = false;
        reader->n_open--;
}

static void reader_done(Reader *reader) {
        for (int32_t i = 0; reader->n_open > 0; i++)
                close_partition(reader, i);
        if (reader->queue)
                rd_kafka_queue_destroy(reader->queue);
        free(reader->partitions);
        session_done(&reader->session);
}

static int read_options(Reader *reader, const Admin *admin, MrError *err) {
        const char *from = admin_option(admin, "from"), *max = admin_option(admin, "max");

        reader->follows = admin_option(admin, "follow");
        if (mr_streq(from, "latest"))
                reader->from = INT64_MAX;
        else if (from && !mr_streq(from, "earliest") && mr_parse_int(from, &reader->from) < 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "--from takes earliest, latest, an offset or -N, not %s", from);
        if (max && (mr_parse_int(max, &reader->left) < 0 || reader->left < 1))
                return mr_fail(err, MR_INVALID, NULL, "--max takes a number from 1, not %s", max);
        return 0;
}

static int fail_partition(int32_t index, const char *why, MrError *err) {
        return mr_fail(err, MR_TRANSIENT, NULL, "cannot read partition %d: %s", index, why);
}

/* `from` is as in Reader. A partition that is opened again keeps its end. */
static int open_partition(Reader *reader, int32_t index, int64_t from, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        Partition *partition = &reader->partitions[index];
        int64_t start, end;

        if (session_offsets(&reader->session, index, &start, &end, &why) < 0)
                return fail_partition(index, why.message, err);
        if (partition->is_open)
                close_partition(reader, index);
        else
                partition->end = end;
        int64_t offset = from < 0 ? end + from : from;
        offset = offset < start ? start : offset > end ? end : offset;
        if (offset >= partition->end && !reader->follows)
                return 0;
        if (rd_kafka_consume_start_queue(reader->session.topic, index, offset, reader->queue) < 0)
                return fail_partition(index, rd_kafka_err2str(rd_kafka_last_error()), err);
        partition->is_open = true;
        reader->n_open++;
        return 0;
}

/* Jansson takes only UTF-8. */
static bool is_text(const char *data, size_t size) {
        json_auto_t *text = json_stringn(data, size);

        return text && !memchr(data, '\0', size);
}

static void set_bytes(MrTree *map, const char *key, const char *data, size_t size) {
        if (!data || is_text(data, size)) {
                mr_tree_set(map, key, data ? mr_tree_new_string_n(data, size) : NULL);
                return;
        }
        _cleanup_free_ char *other = mr_strf("%sBase64", key);
        _cleanup_buf_ MrBuf text = {};
        mr_base64(data, size, &text);
        mr_tree_set_string(map, other, text.data);
}

static void write_document(const rd_kafka_message_t *message, bool is_json, MrBuf *out) {
        _cleanup_(mr_tree_freep) MrTree *map = mr_tree_new_map();
        rd_kafka_headers_t *headers = NULL;
        const char *name;
        const void *value;
        size_t size;

        mr_tree_set_int(map, "partition", message->partition);
        mr_tree_set_int(map, "offset", message->offset);
        admin_set_known(map, "timestamp", rd_kafka_message_timestamp(message, NULL));
        set_bytes(map, "key", message->key, message->key_len);
        set_bytes(map, "value", message->payload, message->len);
        (void) rd_kafka_message_headers(message, &headers);
        for (size_t i = 0; headers && !rd_kafka_header_get_all(headers, i, &name, &value, &size);
             i++) {
                MrTree *header =
                        mr_tree_append(mr_tree_need_list(map, "headers"), mr_tree_new_map());
                set_bytes(header, "key", name, strlen(name));
                set_bytes(header, "value", value, size);
        }
        if (is_json)
                return mr_json_write(map, 0, out);
        mr_yaml_write(map, out);
        mr_buf_puts(out, "---");
}

static void print_message(const Admin *admin, const rd_kafka_message_t *message) {
        const char *output = admin_option(admin, "output"),
                   *separator = admin_option(admin, "key-separator");
        _cleanup_buf_ MrBuf text = {};

        if (output && !mr_streq(output, "wide"))
                write_document(message, mr_streq(output, "json"), &text);
        else {
                if (output)
                        mr_buf_printf(&text, "%d\t%" PRId64 "\t", message->partition,
                                      message->offset);
                if (output || separator) {
                        mr_buf_append(&text, message->key ? message->key : "", message->key_len);
                        mr_buf_puts(&text, separator ? separator : "\t");
                }
                mr_buf_append(&text, message->payload ? message->payload : "", message->len);
        }
        mr_buf_putc(&text, '\n');
        /* A file or a program gets the bytes of a message as they are. */
        const Ctl *ctl = admin->ctl;
        const bool is_raw = (!output || mr_streq(output, "wide")) && !isatty(fileno(ctl->raw));
        (void) fwrite(text.data, 1, text.size, is_raw ? ctl->raw : ctl->out);
}

static int take_message(Reader *reader, const rd_kafka_message_t *message, MrError *err) {
        bool is_end = message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;

        /* The next message was deleted before it was read. */
        if (message->err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET)
                return open_partition(reader, message->partition, 0, err);
        if (message->err && !is_end)
                return fail_partition(message->partition, rd_kafka_message_errstr(message), err);
        if (!is_end) {
                print_message(reader->session.admin, message);
                reader->left--;
        }
        if (reader->follows)
                fflush(NULL);
        else if (is_end || message->offset >= reader->partitions[message->partition].end - 1)
                close_partition(reader, message->partition);
        return 0;
}

static int open_late(Reader *reader, MrError *err) {
        if (reader->n_late == 0 || now_usec() - reader->looked_usec < LOOK_AGAIN_USEC)
                return 0;
        int r = session_look_up(&reader->session, err);
        reader->looked_usec = now_usec();
        for (int32_t i = 0; r >= 0 && i < reader->n_partitions; i++) {
                if (!reader->partitions[i].is_late || session_leader(&reader->session, i) < 0)
                        continue;
                reader->partitions[i].is_late = false;
                reader->n_late--;
                r = open_partition(reader, i, reader->from, err);
        }
        return r;
}

static bool expects_more(const Reader *reader) {
        return reader->n_open > 0 ||
               (reader->n_late > 0 &&
                (reader->follows || now_usec() - reader->began_usec < ELECTION_USEC));
}

static int read_messages(Reader *reader, MrError *err) {
        int r = 0, silent_sec = 0;

        while (r >= 0 && expects_more(reader) && reader->left > 0 &&
               !ferror(reader->session.admin->ctl->raw)) {
                _cleanup_(rd_kafka_message_destroyp) rd_kafka_message_t *message =
                        rd_kafka_consume_queue(reader->queue, 1000);
                (void) rd_kafka_poll(reader->session.client, 0);
                silent_sec = message || reader->follows ? 0 : silent_sec + 1;
                if (message)
                        r = take_message(reader, message, err);
                else if (silent_sec == SESSION_PATIENCE_SEC)
                        r = mr_fail(err, MR_TRANSIENT, NULL,
                                    "%zu partitions do not answer; see 'millctl kafka topics "
                                    "describe --unhealthy'",
                                    reader->n_open);
                if (r >= 0)
                        r = open_late(reader, err);
        }
        if (r < 0 || reader->n_late == 0 || reader->left == 0)
                return r;
        return mr_fail(err, MR_TRANSIENT, NULL,
                       "%zu %s no leader, so messages may be missing; see 'millctl kafka topics "
                       "describe --unhealthy'",
                       reader->n_late, reader->n_late == 1 ? "partition has" : "partitions have");
}

/* A new topic has no leader at all for a moment, and session_offsets() waits for that. */
static int open_all(Reader *reader, MrError *err) {
        const Session *session = &reader->session;
        bool has_leader = false;
        int r = 0;

        if (session->partition != RD_KAFKA_PARTITION_UA)
                return open_partition(reader, session->partition, reader->from, err);
        for (int32_t i = 0; !has_leader && i < reader->n_partitions; i++)
                has_leader = session_leader(session, i) >= 0;
        for (int32_t i = 0; r >= 0 && i < reader->n_partitions; i++) {
                reader->partitions[i].is_late = has_leader && session_leader(session, i) < 0;
                reader->n_late += reader->partitions[i].is_late;
                if (!reader->partitions[i].is_late)
                        r = open_partition(reader, i, reader->from, err);
                else if (reader->follows)
                        fprintf(session->admin->ctl->errors,
                                "millctl: waiting for the leader of partition %d\n", i);
        }
        return r;
}

int admin_consume(Admin *admin, MrError *err) {
        _cleanup_(reader_done) Reader reader = {.session.admin = admin, .left = INT64_MAX};
        Session *session = &reader.session;

        int r = read_options(&reader, admin, err);
        if (r >= 0)
                r = session_open(session, RD_KAFKA_CONSUMER, err);
        if (r < 0)
                return r;
        reader.queue = rd_kafka_queue_new(session->client);
        reader.partitions = mr_new(Partition, (size_t) session->n_partitions + 1);
        reader.n_partitions = session->n_partitions;
        reader.began_usec = reader.looked_usec = now_usec();
        r = open_all(&reader, err);
        return r < 0 ? r : read_messages(&reader, err);
}
