#include "discovery.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "alloc.h"
#include "kubernetes/client/pace.h"
#include "kubernetes/lower/lower.h"
#include "kubernetes/variables.h"
#include "str.h"
#include "timer.h"

/* A server prefers this version to any alpha or beta version. */
#define STABLE "v1"
/* The control plane and the CRDs are upgraded or rolled back while the daemon runs. */
#define REPEAT_SEC 60
/* A server serves a new CRD before its discovery lists it: 5 s before, if there are several
 * servers. */
#define ESTABLISH_SEC 7

typedef struct Query {
        Discovery *discovery;
        struct Query *next;
        char *path;
        /* `answer` is NULL if the server hides or lacks it. */
        void (*note)(MrTree *host, const MrTree *answer);
        Request *request;
        bool is_done;
} Query;

struct Discovery {
        DiscoveryArgs args;
        Query *queries;
        MrTree *stored;
        sd_event_source *again, *later;
};

/* If the server hides its version, assume a current one. A server that emulates an earlier version
 * has the features of that one. */
static void note_release(MrTree *host, const MrTree *answer) {
        const bool emulates = !mr_is_empty(mr_tree_get_string(answer, "emulationMinor"));

        variable_note_release(host,
                              mr_tree_get_string(answer, emulates ? "emulationMajor" : "major"),
                              mr_tree_get_string(answer, emulates ? "emulationMinor" : "minor"));
}

static void note_stable_kinds(MrTree *host, const MrTree *answer) {
        const MrTree *resources = mr_tree_get(answer, "resources");

        for (size_t i = 0; i < mr_tree_size(resources); i++)
                mr_tree_set_string(mr_tree_need_map(host, KUBE_KEY(preferred)),
                                   mr_tree_get_string(mr_tree_at(resources, i), "kind"),
                                   mr_tree_get_string(answer, "groupVersion"));
}

/* The daemon may not read CRDs. Discovery has the first 8 bytes of the SHA-256 of the stored
 * GROUP/VERSION/KIND. If a later server hashes otherwise, the stored version is just unknown. */
static bool is_stored(const MrTree *resource, const char *version) {
        const char *hash = mr_tree_get_string(resource, "storageVersionHash"),
                   *kind = mr_tree_get_string(resource, "kind");
        _cleanup_buf_ MrBuf bytes = {}, hex = {};
        char digest[MR_DIGEST_MAX];

        if (!version || !kind || !hash || mr_unbase64(hash, strlen(hash), &bytes) < 0 ||
            bytes.size != 8)
                return false;
        _cleanup_free_ char *name = mr_strf("%s/%s", version, kind);
        mr_digest(name, strlen(name), digest);
        for (size_t i = 0; i < bytes.size; i++)
                mr_buf_printf(&hex, "%02x", (unsigned char) bytes.data[i]);
        return mr_starts_with(digest, mr_buf_text(&hex));
}

static void note_stored_kinds(const Query *query, const MrTree *answer) {
        const MrTree *resources = mr_tree_get(answer, "resources");

        for (size_t i = 0; i < mr_tree_size(resources); i++)
                if (is_stored(mr_tree_at(resources, i), mr_tree_get_string(answer, "groupVersion")))
                        mr_tree_set_string(query->discovery->stored,
                                           mr_tree_get_string(mr_tree_at(resources, i), "kind"),
                                           query->path);
}

static void on_answer(void *userdata, int r, const MrError *err, unsigned status,
                      MrTree *take_answer) {
        Query *query = userdata;
        const Discovery *discovery = query->discovery;
        _cleanup_(mr_tree_freep) MrTree *answer = take_answer;

        query->request = NULL;
        /* An expired token says nothing about the server. */
        if (r < 0 && r != -ENOENT && (err->kind == MR_TRANSIENT || status == 401)) {
                timer_after(discovery->again, SEC);
                return;
        }
        _cleanup_(mr_tree_freep) MrTree *before =
                query->is_done ? mr_tree_copy(discovery->args.host) : NULL;
        query->note(discovery->args.host, answer);
        note_stored_kinds(query, answer);
        query->is_done = true;
        if (!mr_tree_equal(before, discovery->args.host))
                discovery->args.answered(discovery->args.userdata);
}

static void send_request(Query *query) {
        RequestArgs args = {.method = "GET",
                            .path = query->path,
                            .timeout_sec = 30,
                            .done = on_answer,
                            .userdata = query};

        if (!query->request)
                query->request = client_request(query->discovery->args.client, &args);
}

static void send_requests(const Discovery *discovery) {
        for (Query *query = discovery->queries; query; query = query->next)
                if (!query->is_done)
                        send_request(query);
}

static int on_later(sd_event_source *source, uint64_t usec _unused_, void *userdata) {
        const Discovery *discovery = userdata;

        for (Query *query = discovery->queries; query; query = query->next)
                send_request(query);
        timer_after(source, REPEAT_SEC * SEC);
        return 0;
}

static int on_time(sd_event_source *source _unused_, uint64_t usec _unused_, void *userdata) {
        send_requests(userdata);
        return 0;
}

static void add_query(Discovery *discovery, const char *path,
                      void (*note)(MrTree *host, const MrTree *answer)) {
        Query **at = &discovery->queries;

        for (; *at; at = &(*at)->next)
                if (mr_streq((*at)->path, path))
                        return;
        *at = mr_new(Query, 1);
        **at = (Query){.discovery = discovery, .path = mr_strdup(path), .note = note};
}

int discovery_new(const DiscoveryArgs *args, Discovery **ret, MrError *err) {
        Discovery *discovery = *ret = mr_new(Discovery, 1);

        discovery->args = *args;
        discovery->stored = mr_tree_new_map();
        int r = timer_add_off(args->event, &discovery->again, 0, on_time, discovery);
        if (r >= 0)
                r = timer_add_off(args->event, &discovery->later, 0, on_later, discovery);
        if (r < 0)
                return mr_fail_errno(err, -r, NULL, "cannot set up the event loop");
        timer_after(discovery->later, REPEAT_SEC * SEC);
        if (!mr_tree_get(args->host, KUBE_KEY(tells_labels)))
                add_query(discovery, "/version", note_release);
        for (const MrKind *const *kind = args->kinds; kind && *kind; kind++) {
                _cleanup_free_ char *path = mr_strf("/apis/%s/" STABLE, (*kind)->group);
                if (!(*kind)->is_data && !mr_streq((*kind)->versions[0], STABLE))
                        add_query(discovery, path, note_stable_kinds);
        }
        send_requests(discovery);
        return 0;
}

Discovery *discovery_free(Discovery *discovery) {
        if (!discovery)
                return NULL;
        for (Query *query = discovery->queries, *next; query; query = next) {
                next = query->next;
                client_cancel(discovery->args.client, query->request);
                free(query->path);
                free(query);
        }
        sd_event_source_disable_unref(discovery->again);
        sd_event_source_disable_unref(discovery->later);
        mr_tree_free(discovery->stored);
        free(discovery);
        return NULL;
}

void discovery_repeat(Discovery *discovery) {
        while (mr_tree_size(discovery->stored) > 0)
                mr_tree_remove_at(discovery->stored, 0);
        for (Query *query = discovery->queries; query; query = query->next) {
                client_cancel(discovery->args.client, TAKE(query->request));
                query->is_done = query->is_done && query->note == note_release;
        }
        send_requests(discovery);
        timer_after(discovery->later, ESTABLISH_SEC * SEC);
}

MrTree *discovery_stored(const Discovery *discovery) {
        return discovery->stored;
}

bool discovery_is_done(const Discovery *discovery) {
        for (const Query *query = discovery->queries; query; query = query->next)
                if (!query->is_done)
                        return false;
        return true;
}
