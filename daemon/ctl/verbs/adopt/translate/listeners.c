/* Describes the brokers' listeners in the spec. Their options stay as they are. */

#include <ctype.h>
#include <strings.h>

#include "private.h"

#define NAME_LENGTH_MAX 11U
#define FIRST_PORT 9092
#define SPARE_PORT 19092

Endpoint endpoint_read(Survey *survey, const char *text) {
        const char *mark = strstr(text, "://"), *host = mark ? mark + 3 : text,
                   *colon = strrchr(host, ':');
        size_t n = colon ? (size_t) (colon - host) : strlen(host);
        size_t bracket = n >= 2 && host[0] == '[';
        char *name = mr_arena_strndup(survey->arena, text, mark ? (size_t) (mark - text) : 0);

        for (char *c = name; *c; c++)
                *c = (char) (*c >= 'a' && *c <= 'z' ? *c - 'a' + 'A' : *c);
        return (Endpoint){name, mr_arena_strndup(survey->arena, host + bracket, n - 2 * bracket),
                          survey_number(colon ? colon + 1 : NULL)};
}

const char *survey_lower(Survey *survey, const char *text) {
        char *copy = mr_arena_strdup(survey->arena, text);

        for (char *c = copy; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        return copy;
}

/* In lower case. */
const char *listener_protocol(Survey *survey, const Found *node, const char *name) {
        const MrTree *pairs =
                survey_split(survey, found_option(node, "listener.security.protocol.map"), ',');

        MR_TREE_EACH (pair, pairs) {
                const MrTree *sides = survey_split(survey, mr_tree_string(pair), ':');
                if (mr_tree_size(sides) == 2 &&
                    strcasecmp(mr_tree_string(mr_tree_at(sides, 0)), name) == 0)
                        return survey_lower(survey, mr_tree_string(mr_tree_at(sides, 1)));
        }
        return survey_lower(survey, name);
}

const char *listener_option(Survey *survey, const Found *node, const char *name, const char *key) {
        return found_option(node, mr_arena_strf(survey->arena, "listener.name.%s.%s",
                                                survey_lower(survey, name), key))
                       ?: found_option(node, key);
}

static bool is_for_controllers(Survey *survey, const char *name) {
        const char *text = found_option(survey->broker, "controller.listener.names")
                                   ?: found_option(survey->broker, "control.plane.listener.name");

        return mr_tree_has_string(survey_split(survey, survey_lower(survey, text ?: ""), ','),
                                  survey_lower(survey, name));
}

static const char *choose_name(Survey *survey, const char *old, const MrTree *taken) {
        char *base = mr_arena_alloc(survey->arena, NAME_LENGTH_MAX + 1);
        const char *name = base;

        for (size_t n = 0; *old && n < NAME_LENGTH_MAX; old++)
                if (isalnum((unsigned char) *old))
                        base[n++] = (char) tolower((unsigned char) *old);
        for (size_t i = mr_tree_size(taken) + 1; !*name || mr_tree_get(taken, name); i++)
                name = mr_arena_strf(survey->arena, "%.9s%zu", base, i);
        return name;
}

static void add_authentication(Survey *survey, const char *name, const char *protocol,
                               MrTree *listener) {
        const MrTree *mechanisms = survey_split(
                survey,
                listener_option(survey, survey->broker, name, "sasl.enabled.mechanisms")
                        ?: "GSSAPI",
                ',');

        if (mr_streq(protocol, "ssl") &&
            mr_streq(listener_option(survey, survey->broker, name, "ssl.client.auth"), "required"))
                mr_tree_set_string(mr_tree_need_map(listener, "authentication"), "type", "tls");
        if (!mr_starts_with(protocol, "sasl_"))
                return;
        MrTree *authentication = mr_tree_need_map(listener, "authentication");
        bool is_scram = mr_tree_has_string(mechanisms, "SCRAM-SHA-512");
        mr_tree_set_string(authentication, "type", is_scram ? "scram-sha-512" : "custom");
        if (!is_scram)
                mr_tree_set_bool(authentication, "sasl", true);
        if (mr_tree_has_string(mechanisms, "GSSAPI"))
                survey_find_keytabs(survey, name);
}

void survey_add_listeners(Survey *survey) {
        const MrTree *texts = survey_split(survey, found_option(survey->broker, "listeners"), ',');
        MrTree *names = mr_tree_need_map(survey->inherited, "listeners");

        MR_TREE_EACH (text, texts) {
                Endpoint old = endpoint_read(survey, mr_tree_string(text));
                /* No client uses that of an earlier millrace, so it closes with the move to a new
                 * CA. */
                if (is_for_controllers(survey, old.name) || mr_streq(old.name, "REPLICATION-9091"))
                        continue;
                const char *name = choose_name(survey, old.name, names),
                           *protocol = listener_protocol(survey, survey->broker, old.name);
                MrTree *listener = tree_add_named(mr_tree_get(survey->spec, "kafka"), "listeners",
                                                  "name", name);
                int64_t port = old.port;
                if (port < FIRST_PORT || port == 9404 || port == 9999) {
                        for (port = SPARE_PORT + (int64_t) text_at;
                             strstr(found_option(survey->broker, "listeners"), NUMBER_KEY(port));)
                                port += (int64_t) mr_tree_size(texts);
                        survey_note(survey, NULL,
                                    "a spec cannot have port %" PRId64 ", so it shows %" PRId64
                                    " for the listener %s; only new brokers use that port",
                                    old.port, port, old.name);
                }
                mr_tree_set_string(names, name, old.name);
                mr_tree_set_int(listener, "port", port);
                mr_tree_set_string(listener, "type", "internal");
                mr_tree_set_bool(listener, "tls", mr_ends_with(protocol, "ssl"));
                add_authentication(survey, old.name, protocol, listener);
        }
}
