/* Logs in to the brokers as one of them, and reads what their files do not say. */

#include <string.h>

#include "adopt.h"
#include "crypto/key-store.h"
#include "ctl/verbs/kafka/kafka.h"
#include "kafka/client/contact.h"
#include "kafka/configs.h"
#include "kafka/view/view.h"

enum { SOURCE_BROKER = 2, SOURCE_CLUSTER = 3 };

static int convert_store(const MrTree *store, bool wants_key, MrTree *values, MrError *err) {
        const char *encoded = mr_tree_get_string(store, "content"),
                   *path = mr_tree_get_string(store, "path");
        _cleanup_(key_store_done) KeyStore pem = {};
        _cleanup_(mr_buf_wipe) MrBuf data = {};

        if (!encoded || mr_unbase64(encoded, strlen(encoded), &data) < 0)
                return mr_fail(err, MR_INVALID, path, "the file cannot be read");
        KeyStoreArgs args = {mr_buf_text(&data), data.size, mr_tree_get_string(store, "password"),
                             mr_tree_get_string(store, "key_password"), wants_key};
        int r = key_store_read(&args, &pem, err);
        if (r < 0)
                return mr_error_within(err, r, "%s", path);
        mr_tree_set_string(values, wants_key ? "user.crt" : "ca.crt", pem.certificates.data);
        mr_tree_set_string(values, "user.key", pem.key);
        return 0;
}

int adopt_login_convert(const MrTree *login, MrTree *values, MrError *err) {
        tree_carry(values, "username", login, "username");
        tree_carry(values, "password", login, "password");
        if (mr_tree_get(login, "mechanism") && mr_tree_size(values) < 2)
                return mr_fail(err, MR_INVALID, NULL,
                               "their JAAS configuration has no username and password");
        if (!mr_tree_get(login, "tls"))
                return 0;
        if (!mr_tree_get(login, "trust"))
                return mr_fail(err, MR_INVALID, NULL, "they have no ssl.truststore.location");
        int r = convert_store(mr_tree_get(login, "trust"), false, values, err);
        return r < 0 || !mr_tree_get(login, "identity")
                       ? r
                       : convert_store(mr_tree_get(login, "identity"), true, values, err);
}

static int log_in(Admin *admin, const MrTree *login, const MrTree *values, MrError *err) {
        _cleanup_(tls_client_unrefp) TlsClient *tls = NULL;
        TlsClientArgs args = {mr_tree_get_string(values, "user.crt"),
                              mr_tree_get_string(values, "user.key"),
                              mr_tree_get_string(values, "ca.crt") ?: "",
                              .accepts_any_name = mr_tree_get_bool(login, "any_name", false)};

        int r = sd_event_new(&admin->event);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot make an event loop");
        r = mr_tree_get(login, "tls") ? tls_client_new(&args, &tls, err) : 0;
        KafkaSecurity security = {tls, mr_tree_get_string(values, "username"),
                                  mr_tree_get_string(values, "password"),
                                  mr_tree_get_string(login, "mechanism")};
        return r < 0 ? r
                     : kafka_contact_connect(admin->event, mr_tree_get(login, "addresses"),
                                             security, &admin->client, err);
}

static int read_options(Admin *admin, int64_t id, MrTree *options, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        MrTree *body = mr_tree_new_map();

        configs_add_resource(body, CONFIGS_OF_BROKER, NUMBER_KEY(id));
        int r = admin_call(admin, (KafkaRequest){KAFKA_DESCRIBE_CONFIGS, (int32_t) id, body},
                           &response, err);
        const MrTree *result = mr_tree_at(mr_tree_get(response, "results"), 0);
        if (r >= 0 && kafka_error_code(result) != KAFKA_OK)
                return mr_fail(err, MR_DENIED, NULL,
                               "broker %" PRId64 " does not show its options; the brokers' own "
                               "principal must be in super.users",
                               id);
        MR_TREE_EACH_IN (entry, result, "configs") {
                int64_t source = mr_tree_get_int(entry, "config_source", 0);
                if ((source == SOURCE_BROKER || source == SOURCE_CLUSTER) &&
                    !mr_tree_get_bool(entry, "read_only", false))
                        tree_carry(options, mr_tree_get_string(entry, "name"), entry, "value");
        }
        return r;
}

static int read_brokers(Admin *admin, MrTree *live, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *response = NULL;
        MrTree *body = mr_tree_new_map();

        mr_tree_need_list(body, "topics");
        int r = admin_call(admin, (KafkaRequest){KAFKA_METADATA, KAFKA_ANY, body}, &response, err);
        MR_TREE_EACH_IN (broker, response, "brokers") {
                int64_t id = mr_tree_get_int(broker, "node_id", -1);
                tree_carry(mr_tree_need_map(live, "nodes"), NUMBER_KEY(id), broker, "host");
                if (r >= 0)
                        r = read_options(
                                admin, id,
                                mr_tree_need_map(mr_tree_need_map(live, "options"), NUMBER_KEY(id)),
                                err);
        }
        return r;
}

/* With ZooKeeper there is no answer. */
static int read_quorum(Admin *admin, MrTree *live, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *quorum = NULL, *versions = NULL;
        MrTree *nodes = mr_tree_need_map(live, "nodes");

        int r = admin_call(admin, kafka_quorum_request(), &quorum, err);
        if (r < 0 || !quorum)
                return r;
        MR_TREE_EACH (voter,
                      mr_tree_find(quorum, "topics[0].partitions[0].current_voters", false)) {
                const char *id = NUMBER_KEY(mr_tree_get_int(voter, "replica_id", -1));
                if (!mr_tree_get(nodes, id))
                        mr_tree_set(nodes, id, NULL);
        }
        MrTree *body = mr_tree_new_map();
        mr_tree_set_string(body, "client_software_name", "millctl");
        mr_tree_set_string(body, "client_software_version", MILLRACE_VERSION);
        r = admin_call(admin, (KafkaRequest){KAFKA_API_VERSIONS, KAFKA_ANY, body}, &versions, err);
        tree_carry(live, "kraft_version",
                   mr_tree_element(mr_tree_get(versions, "finalized_features"), "name",
                                   "kraft.version"),
                   "max_version_level");
        return r;
}

/* A cluster without an authorizer refuses to list ACLs. */
static void read_users(Admin *admin, const char *kind, MrTree *users) {
        _cleanup_(mr_tree_freep) MrTree *found = NULL;

        (void) !admin_describe(admin, kind, &found, NULL);
        for (size_t i = 0; i < mr_tree_size(found); i++) {
                const char *name = mr_tree_key(found, i);
                mr_tree_set_bool(
                        users, name + (mr_starts_with(name, "User:") ? strlen("User:") : 0), true);
        }
}

MrTree *adopt_brokers_ask(Ctl *ctl, const MrTree *login, const MrTree *values) {
        /* admin_done() changes its options. */
        Ctl own = {.out = ctl->out, .errors = ctl->errors, .raw = ctl->raw};
        _cleanup_(admin_done) Admin admin = {.ctl = &own};
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        MrTree *live = mr_tree_new_map();

        if (log_in(&admin, login, values, &err) < 0 || read_brokers(&admin, live, &err) < 0 ||
            read_quorum(&admin, live, &err) < 0) {
                tree_set_error(live, "error", &err);
                return live;
        }
        read_users(&admin, "Password", mr_tree_need_map(live, "users"));
        read_users(&admin, "ACL", mr_tree_need_map(live, "users"));
        return live;
}
