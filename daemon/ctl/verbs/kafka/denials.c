/* The lines are those of StandardAuthorizerData, AclAuthorizer, Selector and Acceptor. */

#include "ctl/verbs/kafka/denials.h"

#include <string.h>
#include <strings.h>
#include <time.h>

#include "base/clock.h"
#include "internal/dates.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

#define TEXT_MAX 300U
#define ADDRESSES_MAX 3U
#define NSEC 1000000000

void denials_done(Denials *denials) {
        mr_tree_free(denials->rows);
        free(denials->closed);
}

/* A copy of the text up to `end`, which may be NULL. "\x" and "\..." in it mark a change.
 * Other backslashes stay, because a principal may be "User:CN=Doe\, Jo". */
static char *printable(const char *text, const char *end) {
        MrBuf out = {};

        mr_buf_puts(&out, "");
        for (const unsigned char *c = (const unsigned char *) text; *c && (const char *) c != end;
             c++) {
                if (out.size >= TEXT_MAX) {
                        mr_buf_puts(&out, "\\...");
                        break;
                }
                if (*c < ' ' || *c > '~' || (*c == '\\' && (c[1] == 'x' || c[1] == '.')))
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

/* The nodes are read one after another, so the order of the lines alone does not tell their age. */
static void drop_oldest(Denials *denials) {
        const char *least = NULL;
        size_t oldest = 0;

        MR_TREE_EACH (row, denials->rows) {
                const char *order = mr_tree_get_string(row, "order");
                if (!least || strcmp(order, least) < 0) {
                        least = order;
                        oldest = row_at;
                }
        }
        _cleanup_free_ char *key = mr_strdup(mr_tree_key(denials->rows, oldest));
        mr_tree_remove(denials->rows, key);
        denials->has_dropped = true;
}

static const char time_form[] = "0000-00-00T00:00:00";

typedef struct Time {
        char text[sizeof(time_form)];
} Time;

/* The first time in the line, in the zone of its writer, or "". JSON has it in a field. */
static Time time_in(const char *line) {
        for (Time time = {}; *line; line++)
                for (size_t i = 0; time_form[i] == '0'
                                           ? line[i] >= '0' && line[i] <= '9'
                                           : line[i] == time_form[i] || line[i] == ' ';) {
                        time.text[i] = (char) (time_form[i] == '0' ? line[i] : time_form[i]);
                        if (!time_form[++i])
                                return time;
                }
        return (Time){};
}

static bool is_newest(const MrTree *row, const char *line) {
        return strcmp(time_in(line).text, mr_tree_get_string(row, "last") ?: "") >= 0;
}

static MrTree *count(Denials *denials, const char *who, const char *refused, const char *address,
                     const char *line) {
        _cleanup_free_ char *key = mr_strf("%s\n%s", who, refused);
        MrTree *row = mr_tree_need_map(denials->rows, key),
               *addresses = mr_tree_need_list(row, "addresses");

        mr_tree_set_string(row, "refused", refused);
        mr_tree_set_int(row, "count", mr_tree_get_int(row, "count", 0) + 1);
        denials->lines++;
        if (is_newest(row, line)) {
                const Time time = time_in(line);
                _cleanup_free_ char *order =
                        mr_strf("%s %019lld", time.text, (long long) denials->lines);
                mr_tree_set_string(row, "last", *time.text ? time.text : NULL);
                mr_tree_set_string(row, "order", order);
        }
        if (!mr_tree_has_string(addresses, address) && mr_tree_size(addresses) <= ADDRESSES_MAX)
                mr_tree_append(addresses,
                               mr_tree_new_string(mr_tree_size(addresses) < ADDRESSES_MAX ? address
                                                                                          : "..."));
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
        /* A backslash may be ours, or the escape of a JSON layout. */
        if (!operation || !type || !*name || mr_streq(name, "*") || strchr(name, '\\'))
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

static bool add_request(Denials *denials, const char *line) {
        const char *at = line;
        _cleanup_free_ char *user = between(&at, "Principal = ", " is Denied "),
                            *logged = between(&at, " operation = ", " from "),
                            *address = between(&at, " host = ", " on "),
                            *kind = between(&at, " resource = ", ":"),
                            *name = between(&at, ":LITERAL:", " for request = "),
                            *request = between(&at, " = ", " with ");

        if (!at)
                return false;
        const char *operation = word_among(operations, logged), *type = word_among(types, kind);
        _cleanup_free_ char *refused = mr_strf("%s %s %s", operation ?: logged, type ?: kind, name);
        MrTree *row = count(denials, user, refused, address, line);
        mr_tree_set_string(row, "user", user);
        mr_tree_set_string(row, "operation", operation ?: logged);
        mr_tree_set_string(row, "type", type ?: kind);
        mr_tree_set_string(row, "name", name);
        /* With ZooKeeper, the line does not say which rule has decided. */
        if (is_newest(row, line))
                mr_tree_set_string(row, "by",
                                   strstr(at, " rule MatchingAcl") ? "rule"
                                   : strstr(at, " rule Default")   ? "default"
                                                                   : "unknown");
        set_rule(row, operation, type, name, request);
        return true;
}

static bool has_deny_rule(const MrTree *acls, const MrTree *row) {
        const char *name = mr_tree_get_string(row, "name");
        const MrTree *addresses = mr_tree_get(row, "addresses");

        MR_TREE_EACH (acl, acls) {
                if (!mr_streq(mr_tree_get_string(acl, "type"), "deny"))
                        continue;
                _cleanup_free_ char *own = printable(mr_tree_get_string(acl, "name") ?: name, NULL),
                                    *who = printable(mr_tree_get_string(acl, "principal") ?: "",
                                                     NULL);
                const char *operation = mr_tree_get_string(acl, "operation"),
                           *host = mr_tree_get_string(acl, "host") ?: "*";
                if ((mr_streq(who, "User:*") || mr_streq(who, mr_tree_get_string(row, "user"))) &&
                    (mr_streq(host, "*") || mr_tree_has_string(addresses, host) ||
                     mr_tree_size(addresses) > ADDRESSES_MAX) &&
                    (mr_streq(operation, "All") ||
                     mr_streq(operation, mr_tree_get_string(row, "operation"))) &&
                    mr_streq(mr_tree_get_string(acl, "resource"),
                             mr_tree_get_string(row, "type")) &&
                    (mr_streq(mr_tree_get_string(acl, "pattern"), "prefix")
                             ? mr_starts_with(name, own)
                             : mr_streq(own, "*") || mr_streq(own, name)))
                        return true;
        }
        return false;
}

/* What a rule grants beyond the denied request. */
static const char *caution_for(const MrTree *row) {
        const char *refused = mr_tree_get_string(row, "refused"),
                   *first = mr_tree_find_string(row, "rule.operations[0]");

        if (mr_starts_with(refused, "Alter cluster "))
                return "; with it, the user can give itself any other right";
        if (mr_starts_with(refused, "ClusterAction "))
                return "; this is a broker's right, and with it the user can read every topic";
        if (mr_starts_with(refused, "Create topic "))
                return "; a client also asks for this when it mistypes a topic, so check the name";
        if (mr_starts_with(mr_tree_find_string(row, "rule.resource.name") ?: "",
                           "console-consumer-"))
                return "; without --group, the console consumer has a new group in each run";
        if (mr_streq(first, mr_tree_get_string(row, "operation")))
                return "";
        return mr_starts_with(refused, "Describe topic ")
                       ? "; a consumer needs only Read, a producer only Write, and a monitor only "
                         "Describe"
                       : "; a monitor needs only Describe";
}

void denials_advise(MrTree *row, const MrTree *acls, MrBuf *advice) {
        const char *by = mr_tree_get_string(row, "by");

        if (mr_streq(by, "rule") || (mr_streq(by, "unknown") && has_deny_rule(acls, row))) {
                mr_tree_remove(row, "rule");
                mr_buf_puts(advice, "a deny rule matches");
        } else if (mr_tree_get(row, "rule")) {
                mr_json_write(mr_tree_get(row, "rule"), 0, advice);
                mr_buf_puts(advice, caution_for(row));
        } else
                mr_buf_puts(advice, "no rule is suggested for this name or operation");
        mr_tree_remove(row, "by");
}

/* --- failed logins and handshakes */

#define WRONG_PASSWORD "wrong password", "the password is wrong or old, or the user does not exist"
#define NO_SASL                                                                                    \
        "no SASL login", "the client does not use SASL; set its security.protocol to SASL_SSL or " \
                         "SASL_PLAINTEXT"
#define NO_HANDSHAKE                                                                               \
        "failed TLS handshake", "the client uses no TLS, does not trust the CA, expects another "  \
                                "host name, or has no valid certificate"
#define NEEDLESS_TLS                                                                               \
        "TLS without a TLS listener", "the client seems to use TLS, and this port does not; use "  \
                                      "another port or security.protocol"

/* kubectl-millrace must pass the lines that have these texts. */
static const struct Cause {
        const char *logged, *refused, *advice;
} causes[] = {
        {"invalid credentials with SASL mechanism SCRAM", WRONG_PASSWORD},
        {"Invalid username or password", WRONG_PASSWORD},
        {"during SASL handshake", NO_SASL},
        /* Kafka 4, if the client does not begin with ApiVersions. */
        {"configured with the wrong security protocol", NO_SASL},
        {"Unsupported SASL mechanism", "wrong SASL mechanism",
         "set the client's sasl.mechanism to the listener's, such as SCRAM-SHA-512"},
        {"SSL handshake failed", NO_HANDSHAKE},
        {"Failed to process post-handshake messages", NO_HANDSHAKE},
        {"invalid_token", "invalid token",
         "the OAuth token has expired, or has another issuer, audience or key"},
        /* A TLS record begins with these bytes. A listener with SASL does not log them. */
        {"Invalid receive (size = 36929", NEEDLESS_TLS},
        {"due to invalid receive size", NEEDLESS_TLS},
        {"address already has the configured maximum", "too many connections",
         "the address has reached max.connections.per.ip; look for a client that leaks "
         "connections"},
};

static const struct Cause *cause_in(const char *text) {
        for (size_t i = 0; i < MR_ELEMENTS(causes); i++)
                if (strstr(text, causes[i].logged))
                        return &causes[i];
        return NULL;
}

/* A node also logs the failures of its own connections. Their id is that of the other node. */
static bool is_outgoing(const char *peer) {
        _cleanup_free_ char *id = between(&peer, "(channelId=", ")");

        return id && !id[strspn(id, "-0123456789")];
}

/* `peer` begins with words, and then "[NAME]/ADDRESS". */
static void add_login(Denials *denials, const char *line, const char *peer,
                      const struct Cause *cause) {
        const char *at = peer, *thread = peer;
        _cleanup_free_ char *address = between(&at, "/", " "),
                            *listener = between(&thread, "ListenerName(", ")");

        if (!address || is_outgoing(peer))
                return;
        address[strcspn(address, ";,")] = '\0';
        _cleanup_free_ char *who = mr_strf("\n%s %s", address, listener ?: "");
        MrTree *row = count(denials, who, cause ? cause->refused : "failed login", address, line);
        mr_tree_set_string(row, "listener", listener);
        mr_tree_set_string(row, "advice",
                           cause ? cause->advice : "the node's log has Kafka's reason");
}

static void add_line(Denials *denials, const char *line) {
        static const char closes[] = "Unexpected error from ";
        _cleanup_free_ char *closed = TAKE(denials->closed);
        const char *login = strstr(line, "Failed authentication with ")
                                    ?: strstr(line, "Failed re-authentication with ")
                                    ?: strstr(line, "Rejected connection from ");

        if (strstr(line, " is Denied ") && add_request(denials, line))
                return;
        if (login)
                return add_login(denials, line, login, cause_in(login));
        /* The exception is on the next line, or with a JSON layout on the same. */
        const char *start = strstr(line, closes) ? line : closed;
        if (start && cause_in(line))
                add_login(denials, start, strstr(start, closes), cause_in(line));
        else if (start == line)
                denials->closed = mr_strdup(line);
}

void denials_add(Denials *denials, const char *line) {
        if (!denials->rows)
                denials->rows = mr_tree_new_map();
        add_line(denials, line);
        if (mr_tree_size(denials->rows) > DENIALS_MAX)
                drop_oldest(denials);
}

/* --- the log of a pod */

/* RFC 3339, in the zone of the kubelet's machine. 0 is no time. */
static int64_t kubelet_nsec(const char *text) {
        _cleanup_free_ char *word = mr_strndup(text, strcspn(text, " "));
        int64_t sec, nsec;

        return mr_time_read(word, &sec, &nsec) == 0 && sec > 0 && sec < INT64_MAX / NSEC
                       ? sec * NSEC + nsec
                       : 0;
}

void denials_add_of_pod(const char *line, void *userdata) {
        PodLog *log = userdata;
        const char *start = line + (*line == ' '), *text = start + strcspn(start, " ");
        const int64_t nsec = kubelet_nsec(start);
        char time[TIME_TEXT_MAX];

        if (*text && mr_parse_int(text + 1, &log->lines) == 0)
                log->first_sec = nsec / NSEC;
        else if (nsec > log->before_nsec) {
                /* This time is there with any layout, and no client chooses it. */
                time_text(nsec / NSEC, time);
                _cleanup_free_ char *dated = mr_strf("%s%s", time, text);
                denials_add(log->denials, dated);
                log->newest_nsec = nsec;
        }
}
