/* Replaces the daemon's Kafka client, so that its real views and entities talk to the model. A
 * request goes to the process that listens at one of the client's addresses. Each response passes
 * through the real codec, which adds the defaults and applies the request's filter. */

#include "kafka/client/client.h"

#include "kafka/wire/errors.h"
#include "private.h"

#define TIMEOUT_USEC (3 * SIM_SEC)

const char sim_replaces_client = 1;

struct KafkaCall {
        KafkaClient *client; /* NULL: cancelled */
        KafkaCall *next;
        KafkaRequest request;
        bool is_watch;
        MrTree *response;
        KafkaFailure failure;
};

struct KafkaClient {
        unsigned n_refs;
        Sim *daemon;
        MrTree *addresses, *unseen;
        KafkaCall *calls;
        bool is_of_millctl;
};

int kafka_client_new(sd_event *event, const KafkaClientArgs *args, KafkaClient **ret,
                     MrError *err _unused_) {
        KafkaClient *client = *ret = mr_new(KafkaClient, 1);

        *client = (KafkaClient){
                1, sim_now->peer && event == sim_now->peer->event ? sim_now->peer : sim_now,
                mr_tree_new_list(), mr_tree_new_map()};
        client->is_of_millctl = event != client->daemon->event;
        for (size_t i = 0; i < args->n_addresses; i++) {
                const KafkaAddress *address = &args->addresses[i];
                _cleanup_free_ char *text =
                        mr_strf("%s:%u", address->server_name ?: address->host, address->port);
                mr_tree_append(client->addresses, mr_tree_new_string(text));
        }
        return 0;
}

KafkaClient *kafka_client_ref(KafkaClient *client) {
        client->n_refs++;
        return client;
}

static void unlink_call(KafkaCall *call) {
        KafkaCall **link = &call->client->calls;

        while (*link != call)
                link = &(*link)->next;
        *link = call->next;
        call->client = NULL;
}

/* The event of a request frees it. */
KafkaCall *kafka_call_cancel(KafkaCall *call) {
        if (call)
                unlink_call(call);
        if (call && call->is_watch)
                free(call);
        return NULL;
}

KafkaClient *kafka_client_free(KafkaClient *client) {
        _cleanup_error_ MrError err = {};

        if (!client || --client->n_refs > 0)
                return NULL;
        (void) mr_fail(&err, MR_TRANSIENT, NULL, "the client is closed");
        while (client->calls) {
                const KafkaRequest request = client->calls->request;
                kafka_call_cancel(client->calls);
                request.reply(&err, KAFKA_OK, NULL, request.userdata);
        }
        mr_tree_free(client->addresses);
        mr_tree_free(client->unseen);
        free(client);
        return NULL;
}

sd_event *kafka_client_event(const KafkaClient *client) {
        return client->daemon->event;
}

MrTree *kafka_client_unseen(KafkaClient *client) {
        return client->unseen;
}

static bool is_beyond_split(const KafkaClient *client, const SimProcess *process) {
        return sim_now->kafka->is_split &&
               process_is_in_pod(process) != (client->daemon == sim_now->peer);
}

static SimProcess *first_answering(const SimKafka *kafka, const KafkaClient *client) {
        MR_TREE_EACH (address, client->addresses)
                RUNNING_EACH (process, kafka)
                        if (process->is_ready && process->cluster && !process->is_frozen &&
                            !process->is_refused && !is_beyond_split(client, process) &&
                            process_listens(process, mr_tree_string(address)))
                                return process;
        return NULL;
}

/* The client finds a broker in the metadata of the one that it reached first. */
static SimProcess *target_of(const SimProcess *first, int id) {
        const SimBroker *broker = broker_find(first->stale ?: first->cluster, id);

        return broker && !broker->is_fenced && !broker->process->has_ended ? broker->process : NULL;
}

static int decode(KafkaCall *call, const MrTree *response) {
        const KafkaMessage *message = kafka_message(call->request.api);
        const CodecForm form = kafka_message_form(message, message->newest);
        _cleanup_buf_ MrBuf bytes = {};

        int r = codec_encode(message->response, form, response, &bytes, &call->failure.err);
        return r < 0 ? r
                     : codec_decode_filtered(message->response, form, call->request.filter,
                                             bytes.data, bytes.size, &call->response,
                                             &call->failure.err);
}

/* Returns how long the answer takes. */
static uint64_t answer(Sim *sim, KafkaCall *call) {
        const KafkaRequest *request = &call->request;
        const SimHandler read = reads_handler(request->api), write = writes_handler(request->api);
        SimProcess *process = first_answering(sim->kafka, call->client);
        _cleanup_(mr_tree_freep) MrTree *response = mr_tree_new_map();

        if (process && request->target >= 0)
                process = target_of(process, request->target);
        if (!read && !write)
                sim_violated(sim, "the simulated Kafka does not know the request %s",
                             kafka_message(request->api)->name);
        if (!process || process->is_frozen || process->is_out_of_reach || process->is_refused ||
            is_beyond_split(call->client, process) ||
            (!read && (!write || !process->cluster->leader || process->is_cut_off)) ||
            sim_chance(sim, sim->look_fails)) {
                (void) mr_fail(&call->failure.err, MR_TRANSIENT, NULL, "no broker answers");
                return process && !process->is_refused ? TIMEOUT_USEC : 0;
        }
        if (request->api == KAFKA_DESCRIBE_QUORUM && process->uses_zookeeper)
                return 0;
        if (write && sim->kafka->on_write)
                sim->kafka->on_write(call->client->daemon, kafka_message(request->api)->name,
                                     request->take_body);
        /* The user decides on options, also on a minimum that stops writes. */
        const bool is_step = write && request->api != KAFKA_INCREMENTAL_ALTER_CONFIGS;
        if (is_step)
                service_before(sim->kafka);
        (read ?: write)(&(SimRequest){sim->kafka, process, process_metadata(process, request->api),
                                      request->take_body, response});
        if (is_step)
                service_after(sim->kafka, NULL, kafka_message(request->api)->name);
        if (write && sim->kafka->observe)
                sim->kafka->observe(sim, sim->kafka->observer);
        if (decode(call, response) < 0)
                sim_violated(sim, "the simulated Kafka gives a malformed %s: %s",
                             kafka_message(request->api)->name, mr_error_text(&call->failure.err));
        else if ((request->check ?: kafka_failure_check)(call->response, &call->failure) < 0)
                call->response = mr_tree_free(call->response);
        return process->id < 64 && (sim->kafka->slow_ids >> process->id & 1) ? 2 * SIM_SEC : 0;
}

static void reply(Sim *sim _unused_, void *data) {
        KafkaCall *call = data;

        if (call->client) {
                unlink_call(call);
                call->request.reply(call->failure.err.message ? &call->failure.err : NULL,
                                    call->failure.code, call->response, call->request.userdata);
        }
        mr_error_done(&call->failure.err);
        mr_tree_free(call->request.take_body);
        mr_tree_free(call->response);
        free(call);
}

static void arrive(Sim *sim, void *data) {
        KafkaCall *call = data;

        sim_at(sim, (call->client ? answer(sim, call) : 0) + 2 * SIM_MSEC, reply, call);
}

static KafkaCall *add_call(KafkaClient *client, KafkaCall call) {
        call.client = client;
        call.next = client->calls;
        client->calls = mr_new(KafkaCall, 1);
        *client->calls = call;
        return client->calls;
}

KafkaCall *kafka_client_call(KafkaClient *client, const KafkaRequest *request) {
        KafkaCall *call = add_call(client, (KafkaCall){.request = *request});

        /* millctl would block in a loop of its own, in which the world stands still. */
        if (client->is_of_millctl) {
                (void) answer(sim_now, call);
                reply(sim_now, call);
                return NULL;
        }
        sim_at(sim_now, 2 * SIM_MSEC, arrive, call);
        return call;
}

KafkaCall *kafka_client_watch(KafkaClient *client, KafkaCallReply done, void *userdata) {
        return add_call(client, (KafkaCall){.request = {.reply = done, .userdata = userdata},
                                            .is_watch = true});
}
