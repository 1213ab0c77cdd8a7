/* Kafka's admin protocol: the view of a cluster, and its entities. */

#include "access.h"
#include "kafka/entities/entities.h"
#include "kafka/view/migration.h"
#include "table.h"

/* A reference to the cluster's client, and one operation that runs on it. */
typedef struct Session {
        KafkaClient *client;
        Worker *worker;
        KafkaView *view;
        KafkaCensus *census;
        KafkaEntities *operation;
        MrProtocolDone done;
        void *userdata;
} Session;

static int open_client(const LookMeans *means, const MrTree *access, KafkaClient **ret,
                       MrError *err) {
        const MrTree *list = mr_tree_get(access, "addresses");
        _cleanup_free_ KafkaAddress *addresses = mr_new(KafkaAddress, mr_tree_size(list));
        _cleanup_(tls_client_unrefp) TlsClient *tls = NULL;
        bool by_index =
                mr_streq(mr_tree_get_string(access, "protocol"), protocol_kafka_controllers.name);

        int r = access_open_tls(means, access, &tls, err);
        if (r < 0)
                return r;
        for (size_t i = 0; i < mr_tree_size(list); i++) {
                const MrTree *address = mr_tree_at(list, i);
                addresses[i] =
                        (KafkaAddress){.host = mr_tree_get_string(address, "host"),
                                       .port = (uint16_t) mr_tree_get_int(address, "port", 0),
                                       .server_name = mr_tree_get_string(address, "server_name"),
                                       .node_id = by_index ? (int32_t) i : -1};
        }
        KafkaClientArgs args = {
                .addresses = addresses,
                .n_addresses = mr_tree_size(list),
                .resolver = means->resolver,
                .security = {.tls = tls,
                             .user = mr_tree_get_string(access, "user"),
                             .password = mr_tree_get_string(access, "password"),
                             .mechanism = mr_tree_get_string(access, "mechanism")},
        };
        return kafka_client_new(means->event, &args, ret, err);
}

/* Uses the cluster's client, which is opened if the access is new. */
static int open_session(const MrProtocolArgs *args, void **ret, MrError *err) {
        const char *probe = mr_tree_get_string(args->access, "probe");
        Clients *clients = args->means->clients;
        KafkaClient *client = clients_find(clients, probe, args->access);

        if (!client) {
                int r = open_client(args->means, args->access, &client, err);
                if (r < 0)
                        return r;
                if (clients)
                        clients_put(clients, probe, args->access, client);
        }
        Session *session = *ret = mr_new(Session, 1);
        *session = (Session){.client = client, .worker = args->means->worker};
        return 0;
}

static void close_session(void *link) {
        Session *session = link;

        kafka_view_free(session->view);
        kafka_census_free(session->census);
        kafka_entities_free(session->operation);
        kafka_client_free(session->client);
        free(session);
}

static unsigned questions_of(const MrProbe *probe) {
        unsigned result = 0;

        for (size_t i = 0; i < probe->also.n; i++)
                result |= kafka_question_flag(probe->also.items[i]);
        return result;
}

static int look(const MrProtocolArgs *args, const MrProbe *probe, MrProtocolDone done,
                void *userdata, void **ret, MrError *err) {
        int r = open_session(args, ret, err);
        if (r < 0)
                return r;
        Session *session = *ret;
        session->view = kafka_view_new(session->client, questions_of(probe), done, userdata);
        for (size_t i = 0; i < probe->also.n; i++)
                if (mr_below(probe->also.items[i], "quota"))
                        kafka_view_add_user(session->view, mr_below(probe->also.items[i], "quota"));
        return 0;
}

static void on_done(void *userdata, MrTree *take_result) {
        Session *session = userdata;

        session->operation = kafka_entities_free(session->operation);
        session->done(session->userdata, take_result);
}

static void describe(void *link, const MrTree *query, MrProtocolDone done, void *userdata) {
        Session *session = link;

        session->done = done;
        session->userdata = userdata;
        session->operation = kafka_entities_describe(session->client, query, on_done, session);
}

static void change(void *link, const MrTree *changes, MrProtocolDone done, void *userdata) {
        Session *session = link;

        session->done = done;
        session->userdata = userdata;
        session->operation =
                kafka_entities_change(session->client, session->worker, changes, on_done, session);
}

static const char *const written_keys[] = {
        "configs",       "loggers",  "quotas",  "features",  "voters",
        "registrations", "replicas", "leaders", "producers", NULL};

const MrProtocol protocol_kafka = {
        .name = "kafka",
        .look = look,
        .end_look = close_session,
        .written_keys = written_keys,
        .open = open_session,
        .close = close_session,
        .describe = describe,
        .change = change,
};

static int look_for_migration(const MrProtocolArgs *args, const MrProbe *probe, MrProtocolDone done,
                              void *userdata, void **ret, MrError *err) {
        int r = open_session(args, ret, err);
        if (r < 0)
                return r;
        Session *session = *ret;
        if (mr_streq(probe->protocol, protocol_kafka_metadata.name))
                session->census = kafka_census_of_metadata(
                        session->client, mr_strings_has(&probe->also, "ACL"), done, userdata);
        else
                session->census = kafka_census_of_controllers(
                        session->client, mr_tree_get(args->access, "addresses"), done, userdata);
        return 0;
}

const MrProtocol protocol_kafka_controllers = {
        .name = "kafka-controllers",
        .look = look_for_migration,
        .end_look = close_session,
};

const MrProtocol protocol_kafka_metadata = {
        .name = "kafka-metadata",
        .look = look_for_migration,
        .end_look = close_session,
};
