#include "millctl.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "api/api.h"
#include "ctl/ctl.h"
#include "io/net/http-client.h"
#include "sdk/str.h"
#include "store/private.h"

#define WORDS_MAX 16

/* --- the API server */

static void set_source(Sim *sim, const char *source) {
        _cleanup_free_ char *sql = mr_strf(
                "UPDATE resources SET source = '%s' WHERE kind = 'Kafka' AND name = 'c'", source);

        if (sqlite3_exec(sim->store->db, sql, NULL, NULL, NULL) != SQLITE_OK)
                abort();
}

/* No test reads the status there, so the daemon's side stays passive. */
SimApiServer sim_api_server_begin(Sim *sim) {
        _cleanup_resource_ StoreResource stored = {};

        if (store_get(sim->store, "Kafka", "default", "c", &stored, NULL) < 0)
                abort();
        mr_tree_remove(stored.tree, "status");
        set_source(sim, STORE_SOURCE_PLATFORM);
        return (SimApiServer){sim, resources_new(sim->registry, sim->store, NULL),
                              TAKE(stored.tree)};
}

void sim_api_server_patch(SimApiServer *server, const char *json) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_json_parse(json);
        const MrFollowing *following = resources_following(server->resources);

        server->kafka = mr_tree_merge_patch(server->kafka, patch);
        MrTree *metadata = mr_tree_get(server->kafka, "metadata");
        mr_tree_set_int(metadata, "generation",
                        mr_tree_get_int(metadata, "generation", 0) + !!mr_tree_get(patch, "spec"));
        following->seen(following->userdata, registry_find(server->sim->registry, "Kafka"),
                        server->kafka);
}

void sim_api_server_end(SimApiServer *server) {
        set_source(server->sim, "api");
        resources_free(server->resources);
        mr_tree_free(server->kafka);
}

/* --- in place of io/net/http-client.c */

struct HttpClient {
        HttpResponse response;
};

static Api *api;

/* Without a watch, millctl polls. */
int http_client_open(const char *socket_path _unused_, const HttpCall *call, HttpClient **ret,
                     MrError *err) {
        _cleanup_(http_request_done) HttpRequest request = {
                call->method, .content_type = mr_strdup(call->content_type), .is_local = true};

        if (sim_now->violation || http_request_set_target(&request, call->target, err) < 0 ||
            http_request_flag(&request, "watch"))
                return mr_fail(err, MR_INVALID, NULL, "the simulated daemon does not answer");
        if (call->body_size > 0)
                mr_buf_append(&request.body, call->body, call->body_size);
        sim_run(sim_now, SIM_MSEC);
        *ret = mr_new(HttpClient, 1);
        api_handle(api, &request, &(*ret)->response);
        return 0;
}

int http_client_open_remote(const HttpRemote *remote _unused_, const HttpCall *call,
                            HttpClient **ret, MrError *err) {
        return http_client_open(NULL, call, ret, err);
}

HttpClient *http_client_free(HttpClient *client) {
        if (client)
                http_response_done(&client->response);
        free(client);
        return NULL;
}

unsigned http_client_status(const HttpClient *client) {
        return client->response.status;
}

const char *http_client_warning(const HttpClient *client, size_t i) {
        return i < client->response.n_warnings ? client->response.warnings[i] : NULL;
}

int http_client_read(HttpClient *client, MrBuf *out, MrError *err _unused_) {
        mr_buf_puts(out, mr_buf_text(&client->response.body));
        return 0;
}

int http_client_read_line(HttpClient *client _unused_, int64_t timeout_msec _unused_,
                          char **ret _unused_, MrError *err _unused_) {
        return -ENODATA;
}

/* --- the command */

typedef struct Plugin {
        SimApiServer *server;
        int answers[2];
} Plugin;

/* Gets a line of ctl/relay.h. */
static ssize_t run_kubectl(void *userdata, const char *data, size_t size) {
        const Plugin *plugin = userdata;
        _cleanup_free_ char *line = mr_strndup(data, size);
        const bool is_kept = mr_starts_with(line, "mark PATCH kafkas c ");

        if (is_kept)
                sim_api_server_patch(plugin->server, strchr(line, '{'));
        return write(plugin->answers[1], is_kept ? "y" : "n", 1) < 0 ? 0 : (ssize_t) size;
}

static int run_as_plugin(SimApiServer *server, Ctl *ctl, int argc, char *argv[]) {
        Plugin plugin = {server};
        FILE *usual = stderr,
             *requests = fopencookie(&plugin, "w", (cookie_io_functions_t){.write = run_kubectl});

        if (!requests || pipe(plugin.answers) < 0)
                abort();
        setlinebuf(requests);
        ctl->relay = (Relay){"kubectl millrace", "default", "mark", plugin.answers[0]};
        stderr = requests;
        const int code = ctl_main(ctl, argc, argv);
        stderr = usual;
        (void) fclose(requests);
        (void) close(plugin.answers[0]);
        (void) close(plugin.answers[1]);
        return code;
}

static ssize_t collect(void *userdata, const char *data, size_t size) {
        mr_buf_append(userdata, data, size);
        return (ssize_t) size;
}

static MrTree *get_refused(void *userdata, const char *key) {
        const SimApiServer *server = userdata;

        return server ? resources_get_refused(server->resources, key) : NULL;
}

int sim_millctl(Sim *sim, SimApiServer *server, const char *line, MrBuf *out) {
        static const ApiOps ops = {.refused = get_refused,
                                   .plan = engine_plan,
                                   .preview = engine_preview,
                                   .describe = engine_describe,
                                   .fresh = engine_fresh,
                                   .restart = engine_restart,
                                   .renew = engine_renew,
                                   .discard = engine_discard,
                                   .leftovers = engine_list_kept,
                                   .approve = engine_approve,
                                   .set_applying = engine_set_applying,
                                   .withdraw = engine_withdraw};
        _cleanup_free_ char *words = mr_strf("millctl %s", line);
        FILE *file = fopencookie(out, "w", (cookie_io_functions_t){.write = collect});
        _cleanup_(ctl_done)
                Ctl ctl = {file, file, .socket = "simulated", .registry = sim->registry};
        char *argv[WORDS_MAX + 1] = {};
        int argc = 0;

        for (char *rest = words; rest && argc < WORDS_MAX;)
                argv[argc++] = strsep(&rest, " ");
        if (!file || api_new(sim->store, registry_kinds(sim->registry), MILLRACE_VERSION, &ops,
                             sim->engine, server, &api, NULL) < 0)
                abort();
        const int code =
                server ? run_as_plugin(server, &ctl, argc, argv) : ctl_main(&ctl, argc, argv);
        (void) fclose(file);
        ctl.registry = NULL;
        api = api_free(api);
        sim_note(sim, "millctl %s exits with %d:\n%s", line, code, mr_buf_text(out));
        return code;
}
