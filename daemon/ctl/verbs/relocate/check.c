/* millctl relocate check. The source's daemon compares the two Kafkas. This file adds what only a
 * program that reaches both sides can find. */

#include <string.h>

#include "ctl/verbs/relocate/relocate.h"
#include "model/cluster-stop.h"

/* About the seconds that a target which was just applied gets for its key and its addresses. */
#define TARGET_TRIES 60
#define NODES_SERVICE "-kafka-brokers."

static const MrTree *relocation_of(const Daemon *daemon) {
        return mr_tree_get(daemon->answer, MR_RELOCATION_KEY);
}

static const MrTree *description_of(const Daemon *daemon) {
        return mr_tree_get(relocation_of(daemon), MR_DESCRIPTION_KEY);
}

static const char *text_of(const Daemon *daemon, const char *key) {
        return mr_tree_get_string(relocation_of(daemon), key) ?: "";
}

static bool is_described(const Daemon *target) {
        const MrTree *description =
                mr_tree_find(target->state, MR_RELOCATION_KEY "." MR_DESCRIPTION_KEY, false);

        MR_TREE_EACH_IN (node, description, "nodes")
                if ((mr_tree_get_bool(node, "controller", false) && !*text_at(node, "control")) ||
                    (mr_tree_get_bool(node, "broker", false) && !*text_at(node, "replication")))
                        return false;
        return mr_tree_get(description, "key");
}

static int await_target(Relocate *r, MrError *err) {
        Daemon *target = &r->target;

        for (int i = 0;; i++) {
                int result = daemon_need_kafka(r, target, true, err);
                if (result < 0 || i == TARGET_TRIES || is_described(target) ||
                    mr_tree_get(target->state, "failure") ||
                    !mr_matches(phase_of(target), "(Waiting)?") ||
                    !*text_at(target->state, "kafka.metadata.annotations[\"" JOIN_ANNOTATION "\"]"))
                        return result;
                result = relocate_wait(r, "The target has no key or no addresses yet.", err);
                if (result < 0)
                        return result;
        }
}

static int read_target(Relocate *r, MrError *err) {
        _cleanup_buf_ MrBuf json = {};

        int result = await_target(r, err);
        if (result < 0)
                return result;
        r->target.answer = mr_tree_copy(r->target.state);
        /* Its description is then that of an older spec. */
        if (mr_tree_get(r->target.state, "failure"))
                return mr_fail(err, MR_INVALID, NULL, "the target cannot run %s: %s", r->cluster,
                               text_at(r->target.state, "failure"));
        if (mr_is_empty(text_of(&r->target, "phase")))
                return mr_fail(err, MR_INVALID, NULL,
                               "the target's %s does not wait for a hand-over. Are --source and "
                               "--target swapped? A target is a new Kafka from 'millctl relocate "
                               "export', with the annotation millrace.io/join; if it is one, "
                               "see 'millctl describe' there",
                               r->cluster);
        if (!mr_streq(text_of(&r->target, "phase"), "Waiting"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the target waits for no hand-over; it is in the phase %s: %s",
                               text_of(&r->target, "phase"), text_of(&r->target, "message"));
        if (!mr_tree_get(description_of(&r->target), "key"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the target has no key yet; try again in a moment");
        mr_json_write(description_of(&r->target), 0, &json);
        mr_base64(json.data, json.size, &r->annotation);
        return 0;
}

/* --- the network */

static void add_address(MrTree *addresses, const MrTree *node, const char *address,
                        const char *listener) {
        _cleanup_free_ char *what =
                mr_strf("the listener %s of %s", listener, mr_tree_get_string(node, "name") ?: "");

        if (address)
                mr_tree_set_string(addresses, address, what);
}

/* "HOST:PORT" → what listens there. The caller frees it. */
static MrTree *addresses_of(const Daemon *daemon, bool with_clients) {
        MrTree *addresses = mr_tree_new_map();

        MR_TREE_EACH_IN (node, description_of(daemon), "nodes") {
                const MrTree *clients = with_clients ? mr_tree_get(node, "clients") : NULL;
                add_address(addresses, node, mr_tree_get_string(node, "control"),
                            "for controllers");
                add_address(addresses, node, mr_tree_get_string(node, "replication"),
                            "for brokers");
                MR_TREE_EACH (client, clients)
                        add_address(addresses, node, mr_tree_string(client),
                                    mr_tree_key(clients, client_at));
        }
        return addresses;
}

static bool is_routable(const Daemon *daemon) {
        return mr_tree_get_bool(description_of(daemon), "lacksNames", false);
}

/* The target's nodes do not run yet, so a refusal shows that the way to them is open. The source
 * stands in for the clients. */
static int connect_to(Relocate *r, const Daemon *from, const Daemon *to, MrError *err) {
        const bool is_target = to == &r->target;
        _cleanup_(mr_tree_freep) MrTree *addresses = addresses_of(to, from == &r->source),
                                        *faults = NULL;

        for (size_t i = mr_tree_size(addresses); is_target && is_routable(to) && i-- > 0;)
                if (strstr(mr_tree_key(addresses, i), NODES_SERVICE))
                        mr_tree_remove_at(addresses, i);
        MrTree *request = mr_tree_new_map();
        mr_tree_set(request, "addresses", mr_tree_copy(addresses));
        mr_tree_set_bool(request, "mayRefuse", is_target);
        int result = daemon_ask(r, from, STEP_CONNECT, request, &faults, err);
        for (size_t i = 0; result >= 0 && i < mr_tree_size(faults); i++)
                mr_buf_printf(&r->blockers,
                              "- the %s cannot connect to %s, %s: %s; correct DNS, the routes or "
                              "the firewall\n",
                              from->name, mr_tree_key(faults, i),
                              mr_tree_get_string(addresses, mr_tree_key(faults, i)) ?: "",
                              mr_tree_string(mr_tree_at(faults, i)) ?: "");
        return result;
}

/* A pod has no name before it runs. The bootstrap Service has one in the same domain. */
static int resolve_pod(Relocate *r, const char *pod, const char *domain, MrError *err) {
        const char *service = mr_arena_strf(r->arena, "%s-kafka-bootstrap.%s", r->cluster, domain);
        MrTree *request = mr_tree_new_map(), *names = mr_tree_need_map(request, "addresses");
        _cleanup_(mr_tree_freep) MrTree *faults = NULL;

        mr_tree_set(names, pod, NULL);
        /* In pods, that may be the source's own Service. If those are routable too, the other
         * direction shows whether the sides share their names. */
        if (!daemon_has_pods(&r->source) || !mr_streq(r->source.ns, r->target.ns) ||
            is_routable(&r->source))
                mr_tree_set(names, service, NULL);
        const size_t n = mr_tree_size(names);
        mr_tree_set_bool(request, "onlyNames", true);
        int result = daemon_ask(r, &r->source, STEP_CONNECT, request, &faults, err);
        if (result >= 0 && mr_tree_size(faults) == n)
                mr_buf_printf(
                        &r->blockers,
                        "- the source will not resolve %s and the target's other pods; %s, or "
                        "set " ADDRESSES_ANNOTATION " to route or loadbalancer\n",
                        pod,
                        n == 1 ? "give the target another namespace than the source's"
                               : mr_arena_strf(r->arena,
                                               "make %s resolve there, with the target's DNS "
                                               "server and its cluster domain in the search list",
                                               service));
        return result;
}

static int resolve_pods(Relocate *r, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *addresses = addresses_of(&r->target, true);
        MrStrings domains = {};
        const char *address;
        int result = 0;

        for (size_t i = 0; result >= 0 && (address = mr_tree_key(addresses, i)); i++) {
                const char *pod = mr_arena_strndup(r->arena, address, strcspn(address, ":")),
                           *at = strstr(pod, NODES_SERVICE);
                if (!at || mr_strings_has(&domains, at))
                        continue;
                mr_strings_add(r->arena, &domains, at);
                result = resolve_pod(r, pod, at + strlen(NODES_SERVICE), err);
        }
        fputs("warning: the route to the target's pods is not tried, because they do not run yet\n",
              r->ctl->errors);
        return result;
}

static int check_network(Relocate *r, MrError *err) {
        int result = connect_to(r, &r->target, &r->source, err);

        if (result >= 0)
                result = connect_to(r, &r->source, &r->target, err);
        if (result < 0)
                return result;
        /* The target's nodes reach each other at the same addresses. */
        return is_routable(&r->target) ? resolve_pods(r, err)
                                       : connect_to(r, &r->target, &r->target, err);
}

/* --- the check */

void relocate_add_blockers(Relocate *r, const MrTree *answer) {
        MR_TREE_EACH_IN (blocker, mr_tree_get(answer, MR_RELOCATION_KEY), "blockers")
                mr_buf_printf(&r->blockers, "- %s\n", mr_tree_string(blocker) ?: "");
}

static void print_warnings(const Relocate *r, const Daemon *daemon, const MrTree *warnings) {
        MR_TREE_EACH (warning, warnings)
                if (mr_matches(text_at(warning, "reason"),
                               "OpenInternalPorts|RemovedControllers|NoRoutes|NoHostFits"))
                        fprintf(r->ctl->errors, "warning: the %s: %s\n", daemon->name,
                                text_at(warning, "message"));
}

/* A restored target needs the hand-over again, and its topics and users may have changed since. */
static int check_resources(Relocate *r, MrError *err) {
        _cleanup_buf_ MrBuf changes = {};

        int result = daemon_list(r, &r->source, err);
        if (result >= 0)
                result = daemon_list(r, &r->target, err);
        if (result < 0)
                return result;
        const bool has_moved =
                mr_streq(phase_of(&r->source), "HandedOver") &&
                mr_tree_find_bool(r->target.state, MR_RELOCATION_KEY "." MR_KEEPS_NODES_KEY, false);
        relocate_compare(r, has_moved ? &changes : &r->blockers);
        if (changes.size > 0)
                fprintf(r->ctl->errors, "warning: the sides differ:\n%s", changes.data);
        return 0;
}

static int fail_if_blocked(const Relocate *r, MrError *err) {
        return r->blockers.size == 0
                       ? 0
                       : mr_fail(err, MR_INVALID, NULL, "%s cannot be handed over:\n%.*s",
                                 r->cluster, (int) r->blockers.size - 1, r->blockers.data);
}

static void print_estimate(const Relocate *r) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        const int64_t bytes = mr_tree_get_int(relocation_of(&r->source), "bytes", -1),
                      seconds = mr_tree_get_int(relocation_of(&r->source), "seconds", -1);

        if (bytes >= 0 && seconds < 0)
                fprintf(r->ctl->errors, "The copy has %s, and no throttle.\n",
                        mr_size_text(arena, bytes));
        else if (bytes >= 0)
                fprintf(r->ctl->errors,
                        "The copy has %s, and takes at least %" PRId64 " min at its throttle.\n",
                        mr_size_text(arena, bytes), seconds / 60 + 1);
}

/* A source that is frozen for this target passes, so that its hand-over can be printed again. */
static int read_source(Relocate *r, MrError *err) {
        int result = daemon_need_kafka(r, &r->source, false, err);

        if (result >= 0)
                result = daemon_ask(r, &r->source, STEP_CHECK, NULL, &r->source.answer, err);
        if (result < 0)
                return result;
        if (!mr_matches(text_of(&r->source, "phase"), "Checking|Freezing|HandedOver") ||
            !description_of(&r->source))
                return mr_fail(err, MR_INVALID, NULL, "the source is in the phase %s: %s",
                               text_of(&r->source, "phase"), text_of(&r->source, "message"));
        if (!mr_streq(mr_tree_get_string(description_of(&r->target), "key"),
                      mr_tree_find_string(relocation_of(&r->source), "peer.key")) &&
            !mr_streq(text_of(&r->source, "phase"), "Checking"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the source is handed over to another target; take it back with "
                               "'millctl procedure undo kafka %s' there",
                               r->cluster);
        return 0;
}

int relocate_check(Relocate *r, MrError *err) {
        int result = read_target(r, err);

        if (result >= 0)
                result = read_source(r, err);
        if (result < 0)
                return result;
        relocate_add_blockers(r, r->source.answer);
        if (*text_at(r->target.state, "kafka.metadata.annotations[\"" STOP_ANNOTATION_KEY "\"]"))
                mr_buf_puts(&r->blockers, "- the target would stop the cluster after the move; "
                                          "remove " STOP_ANNOTATION_KEY " from its Kafka\n");
        print_warnings(r, &r->source, mr_tree_get(r->source.answer, "warnings"));
        print_warnings(r, &r->target,
                       mr_tree_find(r->target.state, "kafka.status.conditions", false));
        result = check_resources(r, err);
        if (result >= 0)
                result = check_network(r, err);
        print_estimate(r);
        return result < 0 ? result : fail_if_blocked(r, err);
}
