/* The entities inside the simulated cluster. A change is applied some time before its answer
 * arrives, so the daemon can crash between the two. */

#include "protocols/link.h"

#include "migration.h"
#include "protocols/table.h"
#include "sdk/str.h"
#include "sim.h"

const char sim_replaces_link = 1;

typedef struct Operation {
        Link *link; /* NULL: cancelled */
        MrTree *request, *result;
        MrProtocolDone done;
        void *userdata;
        struct Operation *next; /* on a parallel link */
} Operation;

struct Link {
        Operation *operation;
        bool is_parallel;
        void *session; /* of the real protocol, in a world with messages */
};

int link_new(const LookMeans *means, const MrTree *access, Link **ret, MrError *err) {
        const bool is_connect = mr_streq(mr_tree_get_string(access, "protocol"), "connect");
        void *session = NULL;

        int r = sim_now->kafka && !is_connect
                        ? protocol_kafka.open(&(MrProtocolArgs){means->event, access, means},
                                              &session, err)
                        : 0;
        if (r < 0)
                return r;
        *ret = mr_new(Link, 1);
        (*ret)->session = session;
        (*ret)->is_parallel = is_connect;
        return 0;
}

Link *link_free(Link *link) {
        if (link && link->session)
                protocol_kafka.close(link->session);
        for (Operation *one = link ? link->operation : NULL; one; one = one->next)
                one->link = NULL;
        free(link);
        return NULL;
}

MrTree *sim_entity(Sim *sim, const char *kind, const char *name) {
        return mr_tree_get(mr_tree_get(sim->entities, kind), name);
}

MrTree *sim_put_entity(Sim *sim, const char *kind, const char *name, MrTree *take_body) {
        if (mr_streq(kind, "Topic") && !mr_tree_get(take_body, "id")) {
                _cleanup_free_ char *id = mr_strf("id-%zu", ++sim->n_topics);
                mr_tree_set_string(take_body, "id", id);
                mr_tree_set_int(take_body, "partitions",
                                mr_tree_get_int(take_body, "partitions", 1));
                mr_tree_set_int(take_body, "replicas", mr_tree_get_int(take_body, "replicas", 1));
                mr_tree_need_map(take_body, "config");
        }
        return mr_tree_set(mr_tree_need_map(sim->entities, kind), name, take_body);
}

static MrTree *failure(const char *why) {
        MrTree *result = mr_tree_new_map();

        mr_tree_set_string(result, "error", why);
        return result;
}

static MrTree *refusal(const char *why, const char *flag, bool value) {
        MrTree *result = failure(why);

        mr_tree_set_bool(result, flag, value);
        return result;
}

static MrTree *shown(const MrTree *entity) {
        MrTree *body = mr_tree_copy(entity);

        mr_tree_remove(body, "password");
        mr_tree_remove(body, "revision");
        mr_tree_remove(body, "throttle");
        mr_tree_remove(body, "only_if_stored");
        return body;
}

static MrTree *describe(Sim *sim, const MrTree *query) {
        if (sim_chance(sim, sim->link_fails))
                return failure("timed out");
        MrTree *result = mr_tree_new_map();
        mr_tree_set_string(result, "id", sim->cluster_id ? sim->cluster_id : "first");
        for (size_t i = 0; i < mr_tree_size(query); i++) {
                const char *kind = mr_tree_key(query, i);
                const MrTree *all = mr_tree_get(sim->entities, kind), *names = mr_tree_at(query, i);
                sim->n_named_entities += mr_tree_size(names);
                if (mr_streq(kind, sim->denied_kind)) {
                        mr_tree_set_string(mr_tree_need_map(result, "errors"), kind, "denied");
                        continue;
                }
                MrTree *found = mr_tree_need_map(mr_tree_need_map(result, "found"), kind);
                /* A topic is empty unless a test puts a usage there. */
                for (size_t k = 0; mr_streq(kind, "Usage") && k < mr_tree_size(names); k++)
                        mr_tree_set_int(mr_tree_need_map(found, mr_tree_key(names, k)), "messages",
                                        0);
                for (size_t k = 0; k < mr_tree_size(all); k++)
                        if (mr_tree_bool(names, false) || mr_tree_get(names, mr_tree_key(all, k)))
                                mr_tree_set(found, mr_tree_key(all, k), shown(mr_tree_at(all, k)));
        }
        return result;
}

/* As with Kafka, only what differs between `from` and `to` is written. */
static void alter(MrTree *entity, const MrTree *from, const MrTree *to) {
        for (size_t i = 0; i < mr_tree_size(from); i++)
                if (!mr_tree_get(to, mr_tree_key(from, i)))
                        mr_tree_remove(entity, mr_tree_key(from, i));
        for (size_t i = 0; i < mr_tree_size(to); i++) {
                const char *key = mr_tree_key(to, i);
                const MrTree *value = mr_tree_at(to, i);
                if (mr_tree_type(value) == MR_TREE_MAP)
                        alter(mr_tree_need_map(entity, key), mr_tree_get(from, key), value);
                else if (!mr_tree_equal(value, mr_tree_get(from, key)))
                        mr_tree_set(entity, key, mr_tree_copy(value));
        }
        if (mr_tree_get(to, "throttle")) {
                mr_tree_set_int(entity, "moving", mr_tree_get_int(entity, "partitions", 0));
                mr_tree_set_bool(entity, "throttled", true);
        }
}

static MrTree *apply(Sim *sim, const MrTree *change) {
        const char *kind = mr_tree_get_string(change, "kind"),
                   *name = mr_tree_get_string(change, "name");
        const MrTree *found = mr_tree_get(change, "found"),
                     *wanted = mr_tree_get(change, "wanted") ?: mr_tree_get(found, "remainder");
        MrTree *entity = sim_entity(sim, kind, name);

        if (mr_streq(name, sim->refuses)) {
                sim->n_refusals++;
                return refusal("refused by a policy", "invalid", sim->refusal == MR_INVALID);
        }
        /* A test moves a password to this kind when the controller has it, but a broker does not.
         */
        if (mr_tree_get(wanted, "only_if_stored") && (!entity || mr_tree_get(entity, "lacking")) &&
            !sim_entity(sim, "StoredPassword", name)) {
                MrTree *declined = mr_tree_new_map();
                mr_tree_need_map(declined, "answer");
                return declined;
        }
        if (!wanted && sim->keeps_entities)
                return refusal("deletion is disabled", "kept", true);
        if (!wanted && mr_streq(kind, "Password"))
                mr_tree_remove(mr_tree_get(sim->entities, "StoredPassword"), name);
        if (mr_streq(kind, "Password") && (!wanted || (found && mr_tree_size(found) == 0)))
                found = entity;
        if (!found != !entity ||
            !mr_tree_equal(mr_tree_get(found, "id"), mr_tree_get(entity, "id")))
                return failure("it has changed meanwhile");
        if (!mr_tree_equal(mr_tree_get(found, "partitions"), mr_tree_get(wanted, "partitions")) &&
            mr_tree_get_int(wanted, "partitions", INT64_MAX) <
                    mr_tree_get_int(entity, "partitions", 0))
                return failure("it has more partitions already");
        sim->n_entity_changes++;
        if (!wanted)
                mr_tree_remove(mr_tree_get(sim->entities, kind), name);
        else if (entity)
                alter(entity, found, wanted);
        else
                entity = sim_put_entity(sim, kind, name, mr_tree_copy(wanted));
        if (sim_chance(sim, sim->link_fails))
                return failure("timed out");
        MrTree *result = mr_tree_new_map();
        if (wanted)
                mr_tree_set(result, "found", shown(entity));
        return result;
}

static void answer(Sim *sim _unused_, void *data) {
        Operation *operation = data;

        if (operation->link) {
                Operation **at = &operation->link->operation;
                while (*at != operation)
                        at = &(*at)->next;
                *at = operation->next;
                operation->done(operation->userdata, TAKE(operation->result));
        }
        mr_tree_free(operation->request);
        mr_tree_free(operation->result);
        free(operation);
}

static void arrive(Sim *sim, void *data) {
        Operation *operation = data;
        bool is_query = mr_tree_type(operation->request) == MR_TREE_MAP;

        operation->result = is_query ? describe(sim, operation->request) : mr_tree_new_list();
        for (size_t i = 0; operation->link && !is_query && i < mr_tree_size(operation->request);
             i++)
                mr_tree_append(operation->result, apply(sim, mr_tree_at(operation->request, i)));
        sim_at(sim, 10 * SIM_MSEC, answer, operation);
}

void link_describe(Link *link, const MrTree *query, MrProtocolDone done, void *userdata) {
        if (link->session)
                return protocol_kafka.describe(link->session, query, done, userdata);
        if (link->operation && !link->is_parallel)
                sim_violated(sim_now, "two operations use one link at once");
        Operation *operation = mr_new(Operation, 1);
        *operation = (Operation){link, mr_tree_copy(query), .done = done, .userdata = userdata,
                                 .next = link->operation};
        link->operation = operation;
        sim_now->n_link_requests++;
        sim_at(sim_now, 10 * SIM_MSEC, arrive, link->operation);
}

static void write_settings(Link *link, const MrTree *changes, MrProtocolDone done, void *userdata) {
        Operation *operation = link->operation = mr_new(Operation, 1);

        *operation = (Operation){.link = link, .done = done, .userdata = userdata};
        operation->result = mr_tree_element(changes, "kind", "Znode")
                                    ? sim_write_znodes(sim_now, changes)
                                    : sim_write_settings(sim_now, changes);
        sim_at(sim_now, SIM_MSEC * (5 + sim_random(sim_now, 50)), answer, operation);
}

void link_change(Link *link, const MrTree *changes, MrProtocolDone done, void *userdata) {
        if (link->session)
                return protocol_kafka.change(link->session, changes, done, userdata);
        if (mr_streq(mr_tree_get_string(mr_tree_at(changes, 0), "kind"), "Setting") ||
            mr_tree_element(changes, "kind", "Znode"))
                return write_settings(link, changes, done, userdata);
        for (size_t i = 0; sim_now->on_entity_change && i < mr_tree_size(changes); i++)
                sim_now->on_entity_change(sim_now,
                                          mr_tree_get_string(mr_tree_at(changes, i), "name"));
        link_describe(link, changes, done, userdata);
}
