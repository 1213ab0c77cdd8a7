/* millctl kafka produce: each line of standard input becomes a message. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "ctl/verbs/kafka/session.h"

/* Returns 0 at the end of the input. */
static int read_line(MrBuf *line, MrError *err) {
        int c;

        mr_buf_clear(line);
        while ((c = getchar_unlocked()) != EOF && c != '\n') {
                if (line->size == SESSION_MESSAGE_MAX)
                        return mr_fail(err, MR_INVALID, NULL, "a line is longer than 16 MiB");
                mr_buf_putc(line, (char) c);
        }
        if (ferror(stdin))
                return mr_fail_errno(err, errno, NULL, "cannot read standard input");
        return c != EOF || line->size > 0;
}

static int send_line(Session *session, const MrBuf *line, MrError *err) {
        const char *separator = admin_option(session->admin, "key-separator");
        /* An empty line is an empty value. NULL would delete the key in a compacted topic. */
        char empty[1] = "", *text = line->data ? line->data : empty;
        char *end = separator ? memmem(text, line->size, separator, strlen(separator)) : text;

        if (!end)
                return mr_fail(err, MR_INVALID, NULL, "a line lacks the key separator \"%s\"",
                               separator);
        size_t key_size = (size_t) (end - text);
        size_t start = separator ? key_size + strlen(separator) : 0;
        while (!session->undelivered &&
               rd_kafka_produce(session->topic, session->partition, RD_KAFKA_MSG_F_COPY,
                                text + start, line->size - start, separator ? text : NULL, key_size,
                                NULL) < 0) {
                if (rd_kafka_last_error() != RD_KAFKA_RESP_ERR__QUEUE_FULL)
                        session->undelivered = rd_kafka_last_error();
                (void) rd_kafka_poll(session->client, 100);
        }
        (void) rd_kafka_poll(session->client, 0);
        return 0;
}

/* This ends, because each message has a timeout. */
static void wait_for_delivery(Session *session) {
        while (rd_kafka_flush(session->client, 5000) == RD_KAFKA_RESP_ERR__TIMED_OUT)
                fprintf(session->admin->ctl->errors,
                        "millctl: waiting for the brokers to confirm %d messages\n",
                        rd_kafka_outq_len(session->client));
}

int admin_produce(Admin *admin, MrError *err) {
        _cleanup_(session_done) Session session = {.admin = admin};
        _cleanup_buf_ MrBuf line = {};
        bool is_typed = isatty(STDIN_FILENO);

        int r = session_open(&session, RD_KAFKA_PRODUCER, err);
        if (r < 0)
                return r;
        admin_report(admin);
        if (is_typed)
                fputs("Type one message per line, and end with Ctrl-D.\n", admin->ctl->errors);
        while (r >= 0 && !session.undelivered && (r = read_line(&line, err)) > 0) {
                r = send_line(&session, &line, err);
                if (is_typed)
                        wait_for_delivery(&session);
        }
        wait_for_delivery(&session);
        mr_tree_set_int(admin_row(admin, "topic", admin_word(admin, 0)), "sent",
                        session.n_delivered);
        if (session.undelivered)
                admin_problem(admin, "not all messages were sent",
                              rd_kafka_err2str(session.undelivered));
        return r;
}
