/* Lists connectors. Their topics cost a request each, so those are read in the background: twice
 * after a change, and from then on one connector's a minute. */

#include "base/clock.h"
#include "connect/connectors-private.h"
#include "sdk/alloc.h"

#define READ_USEC (20 * SEC)
#define TOPICS_FIRST_USEC (3 * SEC)
#define TOPICS_SECOND_USEC (15 * SEC)
#define TOPICS_REFRESH_USEC (60 * SEC)

Connectors *connectors_new(ConnectClient *take_client) {
        Connectors *connectors = mr_new(Connectors, 1);

        *connectors = (Connectors){.client = take_client,
                                   .known = mr_tree_new_map(),
                                   .refresh_usec = now_usec() + TOPICS_REFRESH_USEC};
        return connectors;
}

Connectors *connectors_free(Connectors *connectors) {
        if (!connectors)
                return NULL;
        connect_client_free(connectors->client);
        while (!LIST_EMPTY(&connectors->changings))
                changing_free(LIST_FIRST(&connectors->changings));
        mr_tree_free(connectors->known);
        mr_tree_free(connectors->names);
        mr_tree_free(connectors->found);
        free(connectors->asking);
        free(connectors);
        return NULL;
}

/* --- topics */

void connectors_note(Connectors *connectors, const char *name) {
        MrTree *known = mr_tree_need_map(connectors->known, name);

        mr_tree_set_int(known, "due", (int64_t) (now_usec() + TOPICS_FIRST_USEC));
        mr_tree_set_int(known, "rounds", 0);
}

/* The connector with the least time under `key`, if that has passed. */
static const char *longest_ago(const MrTree *all, const char *key) {
        int64_t least = (int64_t) now_usec();
        const char *name = NULL;

        for (size_t i = 0; i < mr_tree_size(all); i++) {
                int64_t usec = mr_tree_get_int(mr_tree_at(all, i), key, INT64_MAX);
                if (usec < least) {
                        least = usec;
                        name = mr_tree_key(all, i);
                }
        }
        return name;
}

static void ask_topics(Connectors *connectors);

static void on_topics(void *userdata, const ConnectAnswer *answer) {
        Connectors *connectors = userdata;
        _cleanup_free_ char *name = TAKE(connectors->asking);
        _cleanup_(mr_tree_freep) MrTree *topics = connect_answer_topics(answer);
        MrTree *known = mr_tree_get(connectors->known, name);

        if (known && topics)
                mr_tree_set(known, "topics", TAKE(topics));
        if (!answer->error)
                ask_topics(connectors);
}

static void ask_topics(Connectors *connectors) {
        const char *name = connectors->asking ? NULL : longest_ago(connectors->known, "due");
        uint64_t now = now_usec();

        if (!name && !connectors->asking && now >= connectors->refresh_usec)
                name = longest_ago(connectors->known, "asked");
        if (!name)
                return;
        MrTree *known = mr_tree_get(connectors->known, name);
        int64_t rounds = mr_tree_get_int(known, "rounds", 0);
        mr_tree_set_int(known, "due",
                        rounds == 0 ? (int64_t) (now + TOPICS_SECOND_USEC) : INT64_MAX);
        mr_tree_set_int(known, "rounds", rounds + 1);
        mr_tree_set_int(known, "asked", (int64_t) now);
        connectors->refresh_usec = now + TOPICS_REFRESH_USEC;
        connectors->asking = mr_strdup(name);
        connect_client_ask(
                connectors->client,
                &(ConnectRequest){.connector = name, .path = "/topics", .timeout_usec = READ_USEC},
                on_topics, connectors);
}

/* --- the list */

static void ask(Connectors *connectors, const char *path, ConnectAnswered answered) {
        connect_client_ask(
                connectors->client,
                &(ConnectRequest){.path = path, .timeout_usec = READ_USEC, .is_urgent = true},
                answered, connectors);
}

static void finish(Connectors *connectors, MrTree *take_result) {
        connectors->names = mr_tree_free(connectors->names);
        connectors->found = mr_tree_free(connectors->found);
        connectors->done(connectors->userdata, take_result);
}

static void fail(Connectors *connectors, const ConnectAnswer *answer) {
        _cleanup_free_ char *why = connect_answer_why(answer, NULL);
        MrTree *result = mr_tree_new_map();

        mr_tree_set_string(result, "error", why);
        finish(connectors, result);
}

static void succeed(Connectors *connectors) {
        MrTree *result = mr_tree_new_map(), *found = TAKE(connectors->found);

        /* One that was written after the read began is not among the names. */
        for (size_t i = 0; i < mr_tree_size(connectors->names); i++)
                if (!mr_tree_get(found, mr_tree_key(connectors->names, i)))
                        mr_tree_remove(connectors->known, mr_tree_key(connectors->names, i));
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const MrTree *known = mr_tree_get(connectors->known, mr_tree_key(found, i));
                if (!known)
                        connectors_note(connectors, mr_tree_key(found, i));
                else if (mr_tree_get(known, "topics"))
                        mr_tree_set(mr_tree_at(found, i), "topics",
                                    mr_tree_copy(mr_tree_get(known, "topics")));
        }
        mr_tree_set(mr_tree_need_map(result, "found"), CONNECTOR_KIND, found);
        if (LIST_EMPTY(&connectors->changings))
                ask_topics(connectors);
        finish(connectors, result);
}

static void on_configs(void *userdata, const ConnectAnswer *answer) {
        Connectors *connectors = userdata;
        _cleanup_(mr_tree_freep) MrTree *all = connect_answer_connectors(answer);

        if (!all)
                return fail(connectors, answer);
        for (size_t i = 0; i < mr_tree_size(all); i++)
                if (!mr_tree_get(connectors->found, mr_tree_key(all, i)))
                        mr_tree_set(connectors->found, mr_tree_key(all, i),
                                    mr_tree_copy(mr_tree_at(all, i)));
        succeed(connectors);
}

static void on_joined(void *userdata, const ConnectAnswer *answer) {
        if (!connect_answer_is_missing(answer) && !connect_answer_is_ok(answer))
                return fail(userdata, answer);
        ask(userdata, "/connectors?expand=info", on_configs);
}

static bool lacks_any(const MrTree *found, const MrTree *names) {
        for (size_t i = 0; i < mr_tree_size(names); i++)
                if (!mr_tree_get(found, mr_tree_key(names, i)))
                        return true;
        return false;
}

/* This list leaves out a connector that has no status yet. A worker that is starting lists none at
 * all, and answers a request for one connector only when it has joined. */
static void on_listed(void *userdata, const ConnectAnswer *answer) {
        Connectors *connectors = userdata;

        connectors->found = connect_answer_connectors(answer);
        if (!connectors->found)
                fail(connectors, answer);
        else if (!lacks_any(connectors->found, connectors->names))
                succeed(connectors);
        else if (mr_tree_size(connectors->found) == 0 && LIST_EMPTY(&connectors->changings))
                ask(connectors, "/connectors/-", on_joined);
        else
                ask(connectors, "/connectors?expand=info", on_configs);
}

static void add_names(MrTree *to, const MrTree *from) {
        for (size_t i = 0; i < mr_tree_size(from); i++)
                mr_tree_set(to, mr_tree_key(from, i), NULL);
}

void connectors_describe(Connectors *connectors, const MrTree *query, ConnectDone done,
                         void *userdata) {
        connectors->done = done;
        connectors->userdata = userdata;
        connectors->names = mr_tree_new_map();
        add_names(connectors->names, connectors->known);
        add_names(connectors->names, mr_tree_get(query, CONNECTOR_KIND));
        ask(connectors, "/connectors?expand=status&expand=info", on_listed);
}
