/* Names: no node starts under a name that its certificate from millrace lacks. Followers, voters,
 * clients and the daemon verify names, and refuse a process that cannot prove its own. They
 * also check the dates of certificates, by the world's clock. */

#include <ctype.h>

#include "private.h"
#include "sim/world/clocks.h"
#include "sim/world/tls.h"

/* The file that a listener presents, or NULL without TLS. */
static const char *file_of(const SimProcess *process, const char *listener) {
        _cleanup_free_ char *key = mr_strf("listener.name.%s.ssl.keystore.location", listener);

        for (char *c = key; *c; c++)
                *c = (char) tolower((unsigned char) *c);
        const char *slash = strrchr(mr_tree_get_string(process->file, key) ?: "", '/');
        return slash ? slash + 1 : NULL;
}

/* Whether the first certificate is valid now. */
static bool is_current(SimKafka *kafka, const char *pem) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        CertificateBriefs all = certificate_memo_briefs(kafka->sim->memo, pem, arena);

        return all.n == 0 || (all.items[0].not_before <= sim_world_sec() &&
                              sim_world_sec() < all.items[0].not_after);
}

/* Of a pod, only the node's own certificate is known. */
static bool proves(SimKafka *kafka, const SimProcess *process, const char *file, const char *host) {
        const SimNode *node =
                process_is_in_pod(process) ? NULL : sim_node(kafka->sim, process->name);
        const char *pem = node ? mr_tree_get_string(node->loaded, file) : NULL;
        _cleanup_(mr_buf_wipe) MrBuf mounted = {};

        if (!node && store_secret_get((kafka->sim->peer ?: kafka->sim)->store, "default",
                                      process->name, file, &mounted, NULL) > 0)
                pem = mr_buf_text(&mounted);
        if (!is_current(kafka, pem) ||
            (node && !is_current(kafka, mr_tree_get_string(node->loaded, "cluster-ca.crt"))))
                return false;
        /* A pod learns the address of a node port only when it starts. */
        return !pem || strpbrk(host, "${") || sim_tls_has_name(pem, host);
}

static void check(SimKafka *kafka, SimProcess *process, const char *file, const char *address,
                  bool is_for_peers) {
        _cleanup_free_ char *host = mr_strndup(address, strcspn(address, ":"));

        if (!file || proves(kafka, process, file, host))
                return;
        sim_note(kafka->sim, "  %s of %s is not valid now for the name %s", file, process->name,
                 host);
        if (is_for_peers)
                process->is_refused = true;
        else if (mr_starts_with(file, process->name))
                process->fails_clients = true;
        else
                process->has_bad_listener = true;
}

void names_review(SimKafka *kafka, SimProcess *process) {
        _cleanup_free_ char *list = mr_strdup(
                                    mr_tree_get_string(process->file, "advertised.listeners")),
                            *server = mr_strf("server.%d", process->id),
                            *own = mr_strf("%s.pem", process->name);

        process->is_refused = process->fails_clients = process->has_bad_listener = false;
        if (mr_tree_get(process->file, server))
                check(kafka, process, own, mr_tree_get_string(process->file, server), true);
        for (char *rest = list, *item; (item = strsep(&rest, ",")) && strstr(item, "://");) {
                const char *listener = strsep(&item, ":");
                check(kafka, process, file_of(process, listener), item + strlen("//"),
                      mr_matches(listener, "(REPLICATION|CONTROLPLANE)-.*"));
        }
}

void names_check_start(SimKafka *kafka, SimProcess *process) {
        const unsigned n_muted = kafka->sim->n_muted;

        names_review(kafka, process);
        kafka->sim->n_muted = 0;
        if (kafka->checks_service && (process->is_refused || process->fails_clients))
                sim_violated(kafka->sim, "Names: %s starts under a name that it cannot prove",
                             process->name);
        kafka->sim->n_muted = n_muted;
}

void sim_kafka_misname(Sim *sim, const char *node, const char *other) {
        _cleanup_free_ char *own = mr_strf("%s.pem", node), *wrong = mr_strf("%s.pem", other);
        SimProcess *process = process_find(sim->kafka, node);

        if (!process)
                return;
        model_fault(sim->kafka, "%s presents the certificate of %s", node, other);
        tree_carry(sim_node(sim, node)->loaded, own, sim_node(sim, other)->loaded, wrong);
        names_review(sim->kafka, process);
}
