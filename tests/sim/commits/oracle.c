/* Tries every application whenever the world has changed. An application is a port, a protocol and
 * a login that some set has had, with a request for a topic. Another one reads the Secret of the
 * KafkaAccess. The check fails
 *
 *   - if an application that all sets of the change serve is refused,
 *   - if one that no set serves gets in, or
 *   - if a broker would delete a message that all sets keep.
 *
 * These are all its exceptions:
 *
 *   - A topic that needs all its replicas takes no writes during a restart.
 *   - Documents that arrive one by one form mixed sets, and those count too. So an order that
 *     removes before it adds is excused. It excuses a deletion only by a topic's new retention.ms.
 *   - A broker that has lost its passwords may refuse them for REPAIR_USEC. Kafka loses them during
 *     the start, and only the running broker shows that.
 *   - A KafkaAccess needs one listener that all sets have. Otherwise no address leads to all
 *     brokers in the middle of a roll.
 *   - For REPAIR_USEC after a commit, a user that goes may have the rights of a set without it.
 *     Its deletion is a request of its own, and its password cannot share a write with ACLs.
 *   - A user may log in at the listener of any set. Its credentials and its right must come from
 *     one set. Otherwise no user could get a right while a removed listener waits for its roll. */

#include "commits.h"
#include "sim/world/messages/objects.h"

#define REPAIR_USEC (10 * SIM_SEC)

static const char *const topics[] = {"orders", "pairs"};

typedef struct Address {
        Endpoint endpoint;
        const char *bootstrap; /* when the last change ended; NULL: it had no such listener */
} Address;

typedef struct Credentials {
        Login login;
        const char *password; /* or certificate. NULL: its Secret has had none yet */
        bool has_copy;        /* of a certificate that is older than the change, or external */
} Credentials;

typedef struct Trial {
        SimApplication application;
        const Address *address; /* NULL: the Secret of the KafkaAccess has it */
        const Credentials *credentials;
        bool is_served;    /* by all sets; otherwise by none */
        bool is_mixed;     /* its user goes, and only a set without that has its right */
        bool is_too_large; /* only its message keeps it out */
} Trial;

struct Oracle {
        Sim *sim;
        MrArena *arena;
        MrTree *sets;   /* of the change, with the mixed ones */
        MrTree *access; /* the Secret of the KafkaAccess */
        TopicLimits least[MR_ELEMENTS(topics)];
        int64_t most_bytes[MR_ELEMENTS(topics)];
        SIM_ARRAY(Address) addresses;
        SIM_ARRAY(Credentials) logins;
        SIM_ARRAY(Trial) trials;
        const Address *accessed; /* by the KafkaAccess when the last change ended; may be NULL */
        uint64_t added_usec;     /* when the last set arrived */
        uint64_t checked;        /* the state of the world at the last check; 0: there was none */
};

/* --- what the sets expect */

static bool is_same(Endpoint a, Endpoint b) {
        return a.port == b.port && mr_streq(a.protocol, b.protocol);
}

static bool serves(const MrTree *set, Endpoint endpoint, Login login, const SimApplication *a) {
        const char *name = set_authenticates(set, endpoint, login);

        return name && set_has_user(set, login) && set_authorizes(set, name, a->topic, a->reads);
}

static bool all_serve(const Oracle *o, Endpoint endpoint, Login login, const SimApplication *a) {
        MR_TREE_EACH (set, o->sets)
                if (!serves(set, endpoint, login, a))
                        return false;
        return true;
}

/* A certificate outlasts its KafkaUser. */
static bool any_has_credentials(const Oracle *o, Login login) {
        MR_TREE_EACH (set, o->sets)
                if (set_has_user(set, login))
                        return true;
        return !login.is_scram;
}

static bool goes(const Oracle *o, Login login) {
        bool was_there = false;

        MR_TREE_EACH (set, o->sets) {
                if (was_there && !set_has_user(set, login))
                        return true;
                was_there = set_has_user(set, login);
        }
        return false;
}

static bool admits_anonymous(const MrTree *set) {
        MR_TREE_EACH (listener, set_listeners(set))
                if (!mr_tree_get(listener, "authentication"))
                        return true;
        return false;
}

/* With `in_one`, the set that gives the right must also know the client. */
static bool any_authorizes(const Oracle *o, const Credentials *credentials, const char *name,
                           const SimApplication *a, bool in_one) {
        _cleanup_free_ char *key = mr_strf("KafkaUser/%s", credentials->login.resource ?: "");
        bool has_copy = credentials->has_copy;

        MR_TREE_EACH (set, o->sets) {
                const bool has_user = mr_tree_get(set, key);
                has_copy |= has_user && !credentials->login.is_scram;
                if (set_authorizes(set, name, a->topic, a->reads) &&
                    (mr_streq(name, "ANONYMOUS") ? admits_anonymous(set)
                                                 : !in_one || has_user || has_copy))
                        return true;
        }
        return false;
}

static bool any_serves(const Oracle *o, Endpoint endpoint, const Credentials *credentials,
                       const SimApplication *a, bool in_one) {
        if (!any_has_credentials(o, credentials->login))
                return false;
        MR_TREE_EACH (set, o->sets) {
                const char *name = set_authenticates(set, endpoint, credentials->login);
                if (name && any_authorizes(o, credentials, name, a, in_one))
                        return true;
        }
        return false;
}

/* Whether each set has a listener of that name, on a port that no other listener ever has. */
static bool all_serve_by_name(const Oracle *o, const MrTree *listener, Login login,
                              const SimApplication *a) {
        const char *name = mr_tree_get_string(listener, "name");

        MR_TREE_EACH (set, o->sets) {
                const MrTree *own = mr_tree_element(set_listeners(set), "name", name);
                if (!own || !mr_streq(endpoint_of(own).protocol, endpoint_of(listener).protocol) ||
                    !serves(set, endpoint_of(own), login, a))
                        return false;
                MR_TREE_EACH (other, o->sets)
                        MR_TREE_EACH (one, set_listeners(other))
                                if (endpoint_of(one).port == endpoint_of(own).port &&
                                    !mr_streq(mr_tree_get_string(one, "name"), name))
                                        return false;
        }
        return true;
}

/* Whether all sets serve the application at a listener that this one offers. That listener may
 * change its name or its port. */
static bool keeps_offer(const Oracle *o, const MrTree *set, Login login, const SimApplication *a) {
        MR_TREE_EACH (listener, set_listeners(set))
                if (set_offers_access(set, login, listener) &&
                    (all_serve(o, endpoint_of(listener), login, a) ||
                     all_serve_by_name(o, listener, login, a)))
                        return true;
        return false;
}

static bool serves_by_access(const MrTree *set, Login login, const SimApplication *a) {
        MR_TREE_EACH (listener, set_listeners(set))
                if (set_offers_access(set, login, listener))
                        return serves(set, endpoint_of(listener), login, a);
        return false;
}

static bool all_serve_by_access(const Oracle *o, Login login, const SimApplication *a) {
        const bool keeps_listener = o->accessed && all_serve(o, o->accessed->endpoint, login, a);

        MR_TREE_EACH (set, o->sets)
                if (!serves_by_access(set, login, a) ||
                    (set_at > 0 && !keeps_listener && !keeps_offer(o, set, login, a)))
                        return false;
        return true;
}

static void add_trials(Oracle *o, const Credentials *credentials, size_t topic, bool reads) {
        const Login login = credentials->login;
        SimApplication a = {.user = login.name,
                            .topic = topics[topic],
                            .reads = reads,
                            .bytes = o->least[topic].message_bytes};

        if (all_serve_by_access(o, login, &a))
                *SIM_APPEND(o->trials, Trial) = (Trial){a, NULL, credentials, true};
        SIM_EACH (address, o->addresses) {
                Trial trial = {a, address, credentials};
                if (login.is_scram != mr_starts_with(address->endpoint.protocol, "SASL_") ||
                    (login.name && mr_streq(address->endpoint.protocol, "PLAINTEXT")))
                        continue;
                trial.application.protocol = address->endpoint.protocol;
                trial.is_served = all_serve(o, address->endpoint, login, &a);
                trial.is_mixed =
                        goes(o, login) && any_serves(o, address->endpoint, credentials, &a, false);
                if (trial.is_served || !any_serves(o, address->endpoint, credentials, &a, true))
                        *SIM_APPEND(o->trials, Trial) = trial;
                trial.application.bytes = o->most_bytes[topic] + 1;
                if (trial.is_served && !reads)
                        *SIM_APPEND(o->trials, Trial) = (Trial){trial.application, address,
                                                                credentials, .is_too_large = true};
        }
}

static void plan_trials(Oracle *o) {
        SIM_EACH (trial, o->trials)
                free(trial);
        o->trials.n = 0;
        o->checked = 0;
        SIM_EACH (credentials, o->logins)
                for (size_t i = 0; i < 2 * MR_ELEMENTS(topics); i++)
                        add_trials(o, credentials, i / 2, i % 2);
}

/* --- what the world does */

static int add_value(void *userdata, const char *ns _unused_, const char *name _unused_,
                     const char *key, const void *data, size_t size) {
        mr_tree_set(userdata, key, mr_tree_new_string_n(data, strnlen(data, size)));
        return 0;
}

static MrTree *secret_of(const Oracle *o, const char *name) {
        MrTree *values = mr_tree_new_map();

        (void) store_secret_each(o->sim->store, "default", name, add_value, values, NULL);
        return values;
}

static void read_password(Oracle *o, Credentials *credentials) {
        _cleanup_(mr_tree_freep) MrTree *secret = secret_of(o, credentials->login.resource);
        const char *password =
                mr_tree_get_string(secret, credentials->login.is_scram ? "password" : "user.crt");

        if (password)
                credentials->password = mr_arena_strdup(o->arena, password);
}

static bool is_excused(const Oracle *o, const Trial *trial, const char *why) {
        for (size_t i = 0; i < MR_ELEMENTS(topics); i++)
                if (topics[i] == trial->application.topic && !o->least[i].survives_restart &&
                    strstr(why, "too few replicas"))
                        return true;
        RUNNING_EACH (process, o->sim->kafka)
                if (process->passwords_lost_before > 0 && mr_starts_with(why, process->name) &&
                    strstr(why, "refuses the password") &&
                    o->sim->now < process->started_usec + REPAIR_USEC)
                        return true;
        return false;
}

static char *refusal_of(const Oracle *o, const Trial *trial) {
        SimApplication a = trial->application;

        if (trial->address) {
                a.bootstrap = trial->address->bootstrap;
                a.password = trial->credentials->password;
        } else {
                a.bootstrap = mr_tree_get_string(o->access, "bootstrap.servers");
                a.protocol = mr_tree_get_string(o->access, "security.protocol");
                a.password = mr_tree_get_string(o->access, "password");
                if (!mr_tree_get(o->access, "ssl.keystore.crt"))
                        a.user = mr_tree_get_string(o->access, "username");
        }
        return a.bootstrap ? sim_application_refusal(o->sim, &a) : mr_strdup("it has no address");
}

static void report(const Oracle *o, const Trial *trial, const char *what, const char *detail) {
        const SimApplication *a = &trial->application;
        _cleanup_free_ char *where =
                trial->address ? mr_strf("%s port %d", a->protocol, trial->address->endpoint.port)
                               : mr_strdup("the KafkaAccess");

        sim_violated(o->sim, "%s: %s %s %s through %s%s: %s", what, a->user ?: "ANONYMOUS",
                     a->reads ? "reads" : "writes", a->topic, where,
                     mr_tree_size(o->sets) == 1 ? " after the change" : "", detail);
}

/* Returns whether a fault is excused for now. */
static bool run_trial(const Oracle *o, const Trial *trial) {
        if (trial->is_served) {
                _cleanup_free_ char *why = refusal_of(o, trial);
                if (why && !is_excused(o, trial, why))
                        report(o, trial, "Refused", why);
                return why;
        }
        SimApplication a = trial->application;
        a.password = trial->credentials->password;
        if (!a.password && !trial->credentials->has_copy)
                return false;
        const SimProcess *broker = sim_application_entry(o->sim, &a, trial->address->endpoint.port);

        if (broker && trial->is_mixed && o->sim->now < o->added_usec + REPAIR_USEC)
                return true;
        if (broker)
                report(o, trial, trial->is_too_large ? "Too large, but let in" : "Let in",
                       broker->name);
        return false;
}

static void check_messages(const Oracle *o, const SimPartition *partition, int64_t kept_ms) {
        SIM_EACH (broker, partition->topic->cluster->brokers) {
                const SimProcess *process = broker_process(partition->topic->cluster, broker->id);
                const SimLog *log = log_find(partition, process);
                if (!log)
                        continue;
                const int64_t ms = options_retention_ms(options_of(process, partition->topic));
                SimMessages kept = log->messages, left = log->messages;
                messages_drop_older(&kept, partition, kept_ms);
                messages_drop_older(&left, partition, ms);
                if (messages_count(&left) < messages_count(&kept))
                        sim_violated(o->sim, "Deleted: %s keeps %s for only %" PRId64 " hours",
                                     process->name, partition->topic->name, ms / 3600000);
        }
}

static void observe(Sim *sim, void *data) {
        Oracle *o = data;
        const SimKafka *kafka = sim->kafka;
        const uint64_t state =
                kafka->n_changes + (uint64_t) (kafka->kubernetes ? kafka->kubernetes->version : 0);
        _cleanup_(mr_tree_freep) MrTree *former = o->access;

        o->access = secret_of(o, "access");
        if (state == o->checked && mr_tree_equal(former, o->access))
                return;
        o->checked = state;
        SIM_EACH (credentials, o->logins)
                if (!credentials->password && !credentials->has_copy)
                        read_password(o, credentials);
        SIM_EACH (trial, o->trials)
                if (run_trial(o, trial)) {
                        o->checked = 0;
                        sim->kafka->changed_usec = sim->now; /* the case waits for the outcome */
                }
        for (size_t i = 0; i < MR_ELEMENTS(topics); i++)
                PARTITION_EACH (partition, kafka->clusters.items[0])
                        if (mr_streq(partition->topic->name, topics[i]))
                                check_messages(o, partition, o->least[i].retention_ms);
}

/* --- the sets of a change */

static Address *need_address(Oracle *o, const MrTree *listener) {
        SIM_EACH (address, o->addresses)
                if (is_same(address->endpoint, endpoint_of(listener)))
                        return address;
        Address *address = SIM_APPEND(o->addresses, Address);

        address->endpoint = endpoint_of(listener);
        return address;
}

static Credentials *need_login(Oracle *o, Login login) {
        SIM_EACH (known, o->logins)
                if (mr_streq(known->login.name, login.name) &&
                    mr_streq(known->login.resource, login.resource))
                        return known;
        Credentials *credentials = SIM_APPEND(o->logins, Credentials);

        credentials->login = login;
        return credentials;
}

static void add_limits(Oracle *o, const MrTree *set, size_t topic, const MrTree *before) {
        const TopicLimits limits = set_limits(set, topics[topic]);
        const bool may_delete =
                !before ||
                (limits.own_ms != 0 && limits.own_ms != set_limits(before, topics[topic]).own_ms);
        TopicLimits *least = &o->least[topic];

        if (mr_tree_size(o->sets) == 0) {
                *least = limits;
                o->most_bytes[topic] = 0;
        }
        if (may_delete && limits.retention_ms < least->retention_ms)
                least->retention_ms = limits.retention_ms;
        if (limits.message_bytes < least->message_bytes)
                least->message_bytes = limits.message_bytes;
        if (limits.message_bytes > o->most_bytes[topic])
                o->most_bytes[topic] = limits.message_bytes;
        least->survives_restart &= limits.survives_restart;
}

void oracle_add_mix(Oracle *o, const MrTree *set, const MrTree *before) {
        for (size_t i = 0; i < MR_ELEMENTS(topics); i++)
                add_limits(o, set, i, before);
        mr_tree_append(o->sets, mr_tree_copy(set));
        MR_TREE_EACH (listener, set_listeners(set))
                need_address(o, listener);
        MR_TREE_EACH (document, set)
                if (mr_streq(mr_tree_get_string(document, "kind"), "KafkaUser"))
                        need_login(o, login_of(o->arena, document))->has_copy |=
                                mr_streq(mr_tree_string(mr_tree_find(
                                                 document, "spec.authentication.type", false)),
                                         "tls-external");
        o->added_usec = o->sim->now;
        plan_trials(o);
}

void oracle_add(Oracle *oracle, const MrTree *set) {
        oracle_add_mix(oracle, set, NULL);
}

static void read_addresses(Oracle *o, const MrTree *set) {
        _cleanup_(mr_tree_freep) MrTree *status = sim_status(o->sim, "Kafka", "c"),
                                        *access = secret_of(o, "access");

        o->accessed = NULL;
        MR_TREE_EACH (listener, set_listeners(set)) {
                Address *address = need_address(o, listener);
                const char *servers =
                        mr_tree_get_string(mr_tree_element(mr_tree_get(status, "listeners"), "name",
                                                           mr_tree_get_string(listener, "name")),
                                           "bootstrapServers");
                address->bootstrap = servers ? mr_arena_strdup(o->arena, servers) : NULL;
                if (mr_streq(servers, mr_tree_get_string(access, "bootstrap.servers")))
                        o->accessed = address;
        }
}

void oracle_settle(Oracle *oracle, const MrTree *set) {
        mr_tree_free(oracle->sets);
        oracle->sets = mr_tree_new_list();
        oracle_add(oracle, set);
        read_addresses(oracle, set);
        SIM_EACH (credentials, oracle->logins)
                if (!credentials->login.is_scram)
                        credentials->has_copy |=
                                credentials->password || set_has_user(set, credentials->login);
                else if (set_has_user(set, credentials->login))
                        read_password(oracle, credentials);
        plan_trials(oracle);
        observe(oracle->sim, oracle);
}

Oracle *oracle_new(Sim *sim) {
        Oracle *oracle = mr_new(Oracle, 1);

        *oracle = (Oracle){sim, mr_arena_new(), mr_tree_new_list()};
        need_login(oracle, (Login){})->has_copy = true;
        sim->kafka->observe = observe;
        sim->kafka->observer = oracle;
        return oracle;
}

Oracle *oracle_free(Oracle *oracle) {
        if (!oracle)
                return NULL;
        oracle->sim->kafka->observe = NULL;
        SIM_EACH (trial, oracle->trials)
                free(trial);
        SIM_EACH (address, oracle->addresses)
                free(address);
        SIM_EACH (credentials, oracle->logins)
                free(credentials);
        free(oracle->trials.items);
        free(oracle->addresses.items);
        free(oracle->logins.items);
        mr_tree_free(oracle->sets);
        mr_tree_free(oracle->access);
        mr_arena_free(oracle->arena);
        free(oracle);
        return NULL;
}
