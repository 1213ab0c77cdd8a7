/* Kafka's RequestConvertToJson writes each request as one line of JSON. That line may arrive cut,
 * so single fields are searched. Quotes in a client's text are escaped, so it cannot pass for a
 * field. */

#include "ctl/verbs/kafka/request-log.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

#define FIELD_MAX 1024U
#define REQUEST_MAX (1U << 20)
#define BYTES_MAX (64U << 20)
#define CLIENTS_MAX 5000U
#define KINDS_MAX 32U

static const char *behind(const char *text, const char *part) {
        const char *at = strstr(text, part);

        return at ? at + strlen(part) : "";
}

/* NULL unless the key has a valid string. The caller frees it. */
static char *string_of(const char *text, const char *key) {
        _cleanup_free_ char *label = mr_strf("\"%s\":", key);
        const char *at = behind(text, label);
        size_t n = 1;

        if (*at != '"')
                return NULL;
        while (n < FIELD_MAX && at[n] && at[n] != '"')
                n += at[n] == '\\' && at[n + 1] ? 2 : 1;
        _cleanup_free_ char *json = mr_strndup(at, n + (at[n] == '"'));
        _cleanup_(mr_tree_freep) MrTree *value = mr_json_parse(json);
        return mr_strdup(mr_tree_string(value));
}

/* "BROKER:PORT-CLIENT:PORT-INDEX" → "CLIENT". The zone of an IPv6 address may have a dash. */
static const char *address_in(char *connection) {
        char *port = connection ? strrchr(connection, ':') : NULL;

        if (!port)
                return NULL;
        *port = '\0';
        for (const char *at = connection; (at = strchr(at, ':'));) {
                at += 1 + strspn(at + 1, "0123456789");
                if (*at == '-')
                        return at + 1;
        }
        return NULL;
}

static void add_client(RequestLog *log, const char *text) {
        /* The body of a request about ACLs has principals, too. */
        const char *tail = strstr(text, "\"connection\":") ?: "";
        _cleanup_free_ char *name = string_of(text, "requestApiKeyName");
        _cleanup_free_ char *id = string_of(text, "clientId");
        _cleanup_free_ char *user = string_of(tail, "principal");
        _cleanup_free_ char *listener = string_of(tail, "listener");
        _cleanup_free_ char *connection = string_of(tail, "connection");
        const char *address = address_in(connection);
        _cleanup_free_ char *key =
                mr_strf("%s\n%s\n%s\n%s", id ?: "", user ?: "", address ?: "", listener ?: "");
        _cleanup_free_ char *kind = mr_strf(
                "%s/%ld", name ?: "?", strtol(behind(text, "\"requestApiVersion\":"), NULL, 10));

        log->bytes += strlen(text);
        log->is_full = log->bytes > BYTES_MAX || mr_tree_size(log->clients) >= CLIENTS_MAX;
        /* Only 4.0.0 lacks the old versions of JoinGroup, and 3.9.2 no longer logs them. */
        if (log->is_full || mr_streq(name, "JOIN_GROUP"))
                return;
        MrTree *row = mr_tree_need_map(log->clients, key);
        mr_tree_set_string(row, "client", id);
        mr_tree_set_string(row, "user", user);
        mr_tree_set_string(row, "address", address);
        mr_tree_set_string(row, "listener", listener);
        MrTree *kinds = mr_tree_need_list(row, "requests");
        if (mr_tree_size(kinds) < KINDS_MAX && !mr_tree_has_string(kinds, kind))
                mr_tree_append(kinds, mr_tree_new_string(kind));
}

static void add_marker(RequestLog *log, const char *marker) {
        _cleanup_free_ char *own = mr_strf(REQUEST_LOG_MARKER "%s-", log->run);
        int64_t number = 0;

        if (mr_parse_int(behind(marker, own), &number) < 0 || number < 1)
                return;
        log->has_gap |= log->last > 0 && number - log->last > (log->at > 0 ? 1 : 0);
        log->at = number;
        if (number > log->last)
                log->last = number;
}

static void end_request(RequestLog *log) {
        const char *text = mr_buf_text(&log->request);
        _cleanup_free_ char *topic = string_of(text, "topic");

        if (topic && mr_starts_with(topic, REQUEST_LOG_MARKER))
                add_marker(log, topic);
        else if (*text && log->at > 0 && log->at == log->last)
                add_client(log, text);
        mr_buf_done(&log->request);
}

void request_log_add(RequestLog *log, const char *line) {
        if (strstr(line, "Completed request:{\"isForwarded\":")) {
                end_request(log);
                if (!strstr(line, "\"requestApiVersionDeprecated\":true"))
                        return;
        } else if (log->request.size == 0)
                return;
        mr_buf_puts(&log->request, line);
        if (strstr(line, "\"clientInformation\":") || log->request.size > REQUEST_MAX)
                end_request(log);
}

void request_log_rewind(RequestLog *log) {
        end_request(log);
        log->at = 0;
}
