/* The messages are those of zookeeper.jute. RHEL has no package of ZooKeeper's C client. */

#include "znodes.h"

#include <string.h>

#include "access.h"
#include "io/net/stream.h"
#include "kafka/wire/wire.h"
#include "table.h"

#define ANSWER_MAX (64U * 1024)
#define SESSION_MSEC 10000
#define PASSWORD_SIZE 16
#define XID_AND_ZXID 12
#define STAT_BEFORE_VERSION 32
#define NO_NODE (-101)

enum { OP_DELETE = 2, OP_GET_DATA = 4, OP_SET_DATA = 5, OP_CLOSE = -11 };

typedef struct Session {
        Stream *stream;
        MrBuf requests, answer;
        MrTree *paths;
        bool reads;
        MrProtocolDone done;
        void *userdata;
} Session;

/* A length of -1 stands for no bytes. */
static bool read_bytes(WireReader *reader, WireReader *ret) {
        int64_t size;

        return wire_read_int(reader, 4, &size, NULL) >= 0 &&
               wire_read_span(reader, size < 0 ? 0 : (size_t) size, ret, NULL) >= 0;
}

static bool read_int_after(WireReader *reader, size_t skipped, int64_t *ret) {
        WireReader span;

        return wire_read_span(reader, skipped, &span, NULL) >= 0 &&
               wire_read_int(reader, 4, ret, NULL) >= 0;
}

MrTree *znodes_parse(const void *data, size_t size, bool are_reads) {
        WireReader reader = WIRE_READER(data, size), frame, text = {};
        MrTree *replies = mr_tree_new_list();
        int64_t code, version = 0;

        /* The first frame grants the session. */
        if (!read_bytes(&reader, &frame))
                return replies;
        while (read_bytes(&reader, &frame) && read_int_after(&frame, XID_AND_ZXID, &code)) {
                bool has_data = are_reads && code == 0;
                if (has_data && !(read_bytes(&frame, &text) && wire_is_text(text.at, text.left) &&
                                  read_int_after(&frame, STAT_BEFORE_VERSION, &version)))
                        break;
                MrTree *reply = mr_tree_append(replies, mr_tree_new_map());
                mr_tree_set_int(reply, "code", code);
                if (!has_data)
                        continue;
                mr_tree_set(reply, "data", mr_tree_new_string_n((const char *) text.at, text.left));
                mr_tree_set_int(reply, "version", version);
        }
        return replies;
}

static void write_bytes(MrBuf *out, const void *data, size_t size) {
        wire_write_int(out, 4, (int64_t) size);
        mr_buf_append(out, data, size);
}

static void add_request(Session *session, int op, const char *path, const char *data,
                        int64_t version) {
        _cleanup_buf_ MrBuf frame = {};

        wire_write_int(&frame, 4, (int64_t) mr_tree_size(session->paths) + 1);
        wire_write_int(&frame, 4, op);
        if (path) {
                mr_tree_append(session->paths, mr_tree_new_string(path));
                write_bytes(&frame, path, strlen(path));
                if (data)
                        write_bytes(&frame, data, strlen(data));
                /* A read has the flag for a watch in this place. */
                wire_write_int(&frame, op == OP_GET_DATA ? 1 : 4, version);
        }
        write_bytes(&session->requests, frame.data, frame.size);
}

static void received(Stream *stream, const void *data, size_t size, void *userdata) {
        Session *session = userdata;
        size_t room = ANSWER_MAX - session->answer.size;

        if (session->answer.size == 0) {
                add_request(session, OP_CLOSE, NULL, NULL, 0);
                stream_write(stream, session->requests.data, session->requests.size);
        }
        mr_buf_append(&session->answer, data, size < room ? size : room);
}

static char *error_of(const MrTree *reply, const char *path, const MrError *err) {
        int64_t code = mr_tree_get_int(reply, "code", 0);

        if (!reply)
                return mr_strf("%s: %s", path,
                               err ? err->message : "ZooKeeper sent no valid answer");
        return code == 0 || code == NO_NODE
                       ? NULL
                       : mr_strf("%s: ZooKeeper answers with error %d", path, (int) code);
}

static void closed(Stream *stream _unused_, const MrError *err, void *userdata) {
        Session *session = userdata;
        _cleanup_(mr_tree_freep) MrTree *replies =
                znodes_parse(mr_buf_text(&session->answer), session->answer.size, session->reads);
        MrTree *result = session->reads ? mr_tree_new_map() : mr_tree_new_list(),
               *znodes = session->reads ? mr_tree_need_map(result, "znodes") : NULL;

        for (size_t i = 0; i < mr_tree_size(session->paths); i++) {
                const char *path = mr_tree_string(mr_tree_at(session->paths, i));
                const MrTree *reply = mr_tree_at(replies, i);
                _cleanup_free_ char *error = error_of(reply, path, err);
                mr_tree_set_string(znodes ? result : mr_tree_append(result, mr_tree_new_map()),
                                   "error", error);
                if (mr_tree_get(reply, "data"))
                        mr_tree_remove(mr_tree_set(znodes, path, mr_tree_copy(reply)), "code");
        }
        session->done(session->userdata, result);
}

static void close_session(void *link) {
        Session *session = link;

        stream_free(session->stream);
        mr_buf_done(&session->requests);
        mr_buf_done(&session->answer);
        mr_tree_free(session->paths);
        free(session);
}

static void ask_for_session(Stream *stream) {
        static const char password[PASSWORD_SIZE];
        _cleanup_buf_ MrBuf body = {}, frame = {};

        wire_write_int(&body, 4, 0); /* protocol version */
        wire_write_int(&body, 8, 0); /* last zxid */
        wire_write_int(&body, 4, SESSION_MSEC);
        wire_write_int(&body, 8, 0); /* session id */
        write_bytes(&body, password, sizeof(password));
        wire_write_int(&body, 1, 0); /* read-only */
        write_bytes(&frame, body.data, body.size);
        stream_write(stream, frame.data, frame.size);
}

/* A link serves one change, which must follow before the loop runs. */
static int open_session(const MrProtocolArgs *args, void **ret, MrError *err) {
        static const StreamOps ops = {.received = received, .closed = closed};
        const MrTree *address = mr_tree_at(mr_tree_get(args->access, "addresses"), 0);
        _cleanup_(tls_client_unrefp) TlsClient *tls = NULL;
        _cleanup_free_ Session *session = mr_new(Session, 1);

        if (!address)
                return mr_fail(err, MR_TRANSIENT, NULL, "there is no member to ask");
        int r = access_open_tls(args->means, args->access, &tls, err);
        StreamArgs stream = {
                .host = mr_tree_get_string(address, "host"),
                .server_name = mr_tree_get_string(address, "server_name"),
                .port = (uint16_t) mr_tree_get_int(address, "port", 0),
                .resolver = args->means->resolver,
                .tls = tls,
                .timeout_usec = LOOK_TIMEOUT_USEC,
                .ops = &ops,
                .userdata = session,
        };
        if (r >= 0)
                r = stream_new(args->event, &stream, &session->stream, err);
        if (r < 0)
                return r;
        session->paths = mr_tree_new_list();
        ask_for_session(session->stream);
        *ret = TAKE(session);
        return 0;
}

static int look(const MrProtocolArgs *args, const MrProbe *probe, MrProtocolDone done,
                void *userdata, void **ret, MrError *err) {
        int r = open_session(args, ret, err);
        if (r < 0)
                return r;
        Session *session = *ret;
        session->reads = true;
        session->done = done;
        session->userdata = userdata;
        for (size_t i = 0; i < probe->also.n; i++)
                add_request(session, OP_GET_DATA, probe->also.items[i], NULL, 0);
        return 0;
}

static void change(void *link, const MrTree *changes, MrProtocolDone done, void *userdata) {
        Session *session = link;

        session->done = done;
        session->userdata = userdata;
        MR_TREE_EACH (one, changes) {
                const char *data = mr_tree_get_string(mr_tree_get(one, "wanted"), "data");
                add_request(session, data ? OP_SET_DATA : OP_DELETE,
                            mr_tree_get_string(one, "name"), data,
                            mr_tree_get_int(mr_tree_get(one, "found"), "version", 0));
        }
}

static const char *const written_keys[] = {"znodes", NULL};

const MrProtocol protocol_znodes = {
        .name = "znodes",
        .look = look,
        .end_look = close_session,
        .written_keys = written_keys,
        .open = open_session,
        .close = close_session,
        .change = change,
};
