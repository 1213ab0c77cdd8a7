/* The lines are those of StandardAuthorizerData, AclAuthorizer and Selector. */

#include "ctl/kafka/denials.h"

#include <string.h>
#include <strings.h>

#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define TEXT_MAX 300U
#define ADDRESSES_MAX 3U

void denials_done(Denials *denials) {
        mr_tree_free(denials->rows);
        free(denials->closed);
}

/* A copy of the text up to `end`, which may be NULL. A backslash in it marks a change. */
static char *printable(const char *text, const char *end) {
        MrBuf out = {};

        mr_buf_puts(&out, "");
        for (const unsigned char *c = (const unsigned char *) text; *c && (const char *) c != end;
             c++) {
                if (out.size >= TEXT_MAX) {
                        mr_buf_puts(&out, "\\...");
                        break;
                }
                if (*c < ' ' || *c > '~' || *c == '\\')
                        mr_buf_printf(&out, "\\x%02x", *c);
                else
                        mr_buf_putc(&out, (char) *c);
        }
        return mr_buf_take(&out);
}

/* The text between two marks. It moves *at to the second, or sets it to NULL. */
static char *between(const char **at, const char *before, const char *after) {
        const char *start = *at ? strcasestr(*at, before) : NULL;

        *at = start ? strstr(start + strlen(before), after) : NULL;
        return *at ? printable(start + strlen(before), *at) : NULL;
}

static void drop_oldest(Denials *denials) {
        size_t oldest = 0;

        TREE_EACH (row, denials->rows)
                if (mr_tree_get_int(row, "line", 0) <
                    mr_tree_get_int(mr_tree_at(denials->rows, oldest), "line", 0))
                        oldest = row_at;
        _cleanup_free_ char *key = mr_strdup(mr_tree_key(denials->rows, oldest));
        mr_tree_remove(denials->rows, key);
        denials->has_dropped = true;
}

/* The time is as the node wrote it, in its own zone. */
static void set_last(MrTree *row, const char *line) {
        static const char form[] = "0000-00-00T00:00:00";
        char time[sizeof(form)] = "";

        line += strspn(line, "[ ");
        for (size_t i = 0; form[i]; i++) {
                if (form[i] == '0' ? line[i] < '0' || line[i] > '9'
                                   : line[i] != form[i] && line[i] != ' ')
                        return;
                time[i] = (char) (form[i] == '0' ? line[i] : form[i]);
        }
        if (strcmp(time, mr_tree_get_string(row, "last") ?: "") > 0)
                mr_tree_set_string(row, "last", time);
}

static MrTree *count(Denials *denials, const char *who, const char *refused, const char *address,
                     const char *line) {
        _cleanup_free_ char *key = mr_strf("%s\n%s", who, refused);

        if (!mr_tree_get(denials->rows, key) && mr_tree_size(denials->rows) >= DENIALS_MAX)
                drop_oldest(denials);
        MrTree *row = mr_tree_need_map(denials->rows, key),
               *addresses = mr_tree_need_list(row, "addresses");
        mr_tree_set_string(row, "refused", refused);
        mr_tree_set_int(row, "count", mr_tree_get_int(row, "count", 0) + 1);
        mr_tree_set_int(row, "line", ++denials->lines);
        if (!mr_tree_has_string(addresses, address) && mr_tree_size(addresses) <= ADDRESSES_MAX)
                mr_tree_append(addresses,
                               mr_tree_new_string(mr_tree_size(addresses) < ADDRESSES_MAX ? address
                                                                                          : "..."));
        set_last(row, line);
        return row;
}

/* --- denied requests */

static const char *const operations[] =
        {"Read",          "Write",        "Create",          "Delete",          "Alter", "Describe",
         "ClusterAction", "AlterConfigs", "DescribeConfigs", "IdempotentWrite", NULL},
                         *const types[] = {"topic", "group", "cluster", "transactionalId", NULL};

/* The word as a KafkaUser spells it, or NULL. KRaft writes DESCRIBE_CONFIGS. */
static const char *word_among(const char *const *words, const char *logged) {
        _cleanup_buf_ MrBuf plain = {};

        for (; *logged; logged++)
                if (*logged != '_')
                        mr_buf_putc(&plain, *logged);
        while (*words && strcasecmp(*words, mr_buf_text(&plain)) != 0)
                words++;
        return *words;
}

/* A client that asks for a topic or a coordinator goes on to use it, and that right includes
 * Describe. With only Describe, Java's producer would fail without a line in the log. */
static void set_rule(MrTree *row, const char *operation, const char *type, const char *name,
                     const char *request) {
        if (!operation || !type || mr_streq(name, "*") || strchr(name, '\\'))
                return;
        const bool prepares =
                mr_streq(operation, "Describe") &&
                (mr_streq(request, "Metadata") || mr_streq(request, "FindCoordinator"));
        if (mr_tree_get(row, "rule") && !prepares)
                return;
        MrTree *rule = mr_tree_need_map(row, "rule"),
               *resource = mr_tree_need_map(rule, "resource"),
               *list = mr_tree_set(rule, "operations", mr_tree_new_list());
        mr_tree_set_string(resource, "type", type);
        mr_tree_set_string(resource, "name", mr_streq(type, "cluster") ? NULL : name);
        if (!prepares || !mr_streq(type, "transactionalId"))
                mr_tree_append(list, mr_tree_new_string(prepares ? "Read" : operation));
        if (prepares && !mr_streq(type, "group"))
                mr_tree_append(list, mr_tree_new_string("Write"));
}

static void add_request(Denials *denials, const char *line) {
        const char *at = line;
        _cleanup_free_ char *user = between(&at, "Principal = ", " is Denied "),
                            *logged = between(&at, " operation = ", " from "),
                            *address = between(&at, " host = ", " on "),
                            *kind = between(&at, " resource = ", ":"),
                            *name = between(&at, ":LITERAL:", " for request = "),
                            *request = between(&at, " = ", " with ");

        if (!at)
                return;
        const char *operation = word_among(operations, logged), *type = word_among(types, kind);
        _cleanup_free_ char *refused = mr_strf("%s %s %s", operation ?: logged, type ?: kind, name);
        MrTree *row = count(denials, user, refused, address, line);
        mr_tree_set_string(row, "user", user);
        mr_tree_set_string(row, "operation", operation ?: logged);
        mr_tree_set_string(row, "type", type ?: kind);
        mr_tree_set_string(row, "name", name);
        /* With ZooKeeper, the line does not say which rule has decided. */
        mr_tree_set_string(row, "by",
                           strstr(at, " rule MatchingAcl") ? "rule"
                           : strstr(at, " rule Default")   ? "default"
                                                           : "unknown");
        set_rule(row, operation, type, name, request);
}

/* --- failed logins and handshakes */

#define WRONG_PASSWORD "wrong password", "the password is wrong or old, or the user does not exist"

static const struct Cause {
        const char *logged, *refused, *advice;
} causes[] = {
        {"invalid credentials", WRONG_PASSWORD},
        {"Invalid username or password", WRONG_PASSWORD},
        {"during SASL handshake", "no SASL login",
         "the client does not use SASL; set its security.protocol to SASL_SSL or SASL_PLAINTEXT"},
        {"Unsupported SASL mechanism", "wrong SASL mechanism",
         "set the client's sasl.mechanism to the listener's, such as SCRAM-SHA-512"},
        {"SSL handshake failed", "failed TLS handshake",
         "the client uses no TLS, does not trust the CA, expects another host name, or has no "
         "valid certificate"},
        {"invalid_token", "invalid token",
         "the OAuth token has expired, or has another issuer, audience or key"},
        /* A TLS record begins with these bytes. */
        {"Invalid receive (size = 36929", "TLS without a TLS listener",
         "the client uses TLS, and this port does not; use another port or security.protocol"},
};

static const struct Cause *cause_in(const char *text) {
        for (size_t i = 0; i < MR_ELEMENTS(causes); i++)
                if (strstr(text, causes[i].logged))
                        return &causes[i];
        return NULL;
}

/* `peer` begins with "[NAME]/ADDRESS (channelId=…)". */
static void add_login(Denials *denials, const char *line, const char *peer,
                      const struct Cause *cause) {
        const char *at = peer, *thread = peer;
        _cleanup_free_ char *address = between(&at, "/", " "),
                            *listener = between(&thread, "ListenerName(", ")");

        if (!address)
                return;
        address[strcspn(address, ";")] = '\0';
        _cleanup_free_ char *who = mr_strf("\n%s %s", address, listener ?: "");
        MrTree *row = count(denials, who, cause ? cause->refused : "failed login", address, line);
        mr_tree_set_string(row, "listener", listener);
        mr_tree_set_string(row, "advice",
                           cause ? cause->advice : "the node's log has Kafka's reason");
}

void denials_add(Denials *denials, const char *line) {
        static const char closes[] = "Unexpected error from ";
        _cleanup_free_ char *closed = TAKE(denials->closed);
        const char *login = strstr(line, "Failed authentication with ")
                                    ?: strstr(line, "Failed re-authentication with ");

        if (!denials->rows)
                denials->rows = mr_tree_new_map();
        if (strstr(line, " is Denied "))
                add_request(denials, line);
        else if (login)
                add_login(denials, line, login, cause_in(login));
        else if (strstr(line, closes))
                denials->closed = mr_strdup(line);
        /* The exception is on the next line. */
        else if (closed && cause_in(line))
                add_login(denials, closed, strstr(closed, closes), cause_in(line));
}
