/* millctl relocate: checks a move to another daemon, and hands the cluster over. Each command can
 * be repeated. Only the hand-over goes to standard output. */

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/follower.h"
#include "ctl/relocate/relocate.h"
#include "io/filter.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/relocation.h"
#include "sdk/str.h"

#define REQUEST_MAX (1024 * 1024)

typedef struct Daemon {
        const char *name;
        const char *command; /* runs a program beside it; NULL: it is ours */
        const char *ns;
        MrTree *answer; /* its last one with a description */
} Daemon;

typedef struct Relocate {
        Ctl *ctl;
        const char *cluster;
        Daemon source, target;
        MrBuf annotation;
        MrBuf blockers; /* lines */
} Relocate;

static void relocate_done(Relocate *r) {
        mr_tree_free(r->source.answer);
        mr_tree_free(r->target.answer);
        mr_buf_done(&r->annotation);
        mr_buf_done(&r->blockers);
}

static const MrTree *relocation_of(const Daemon *daemon) {
        return mr_tree_get(daemon->answer, MR_RELOCATION_KEY);
}

static const MrTree *description_of(const Daemon *daemon) {
        return mr_tree_get(relocation_of(daemon), MR_DESCRIPTION_KEY);
}

static const char *text_of(const Daemon *daemon, const char *key) {
        return mr_tree_get_string(relocation_of(daemon), key) ?: "";
}

/* --- steps */

static int run_elsewhere(const Daemon *daemon, const MrTree *request, MrTree **ret, MrError *err) {
        _cleanup_free_ char *line = mr_strf("%s millctl relocation-step", daemon->command);
        _cleanup_buf_ MrBuf input = {}, output = {};
        char shell[] = "sh", option[] = "-c";

        mr_json_write(request, 0, &input);
        int r = filter_run((char *[]){shell, option, line, NULL}, mr_buf_text(&input), input.size,
                           &output, err);
        if (r < 0)
                return r;
        *ret = mr_json_parse(mr_buf_text(&output));
        if (mr_tree_type(*ret) != MR_TREE_MAP)
                return mr_fail(err, MR_INVALID, NULL,
                               "'%s' gave no answer; the command must pass on its standard input, "
                               "and print nothing else",
                               line);
        if (mr_tree_get_string(*ret, "error"))
                return mr_fail(err, MR_INVALID, NULL, "%s", mr_tree_get_string(*ret, "error"));
        return 0;
}

/* Replaces `*answer`. `request` may be NULL. */
static int ask(Relocate *r, const Daemon *daemon, const char *step, MrTree *take_request,
               MrTree **answer, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = take_request ?: mr_tree_new_map();
        _cleanup_error_ MrError why = MR_ERROR_INIT;

        mr_tree_set_string(request, "step", step);
        mr_tree_set_string(request, "name", r->cluster);
        mr_tree_set_string(request, "namespace", daemon->ns);
        mr_tree_set_string(request, "target", r->annotation.size > 0 ? r->annotation.data : NULL);
        mr_tree_free(*answer);
        *answer = daemon->command ? NULL : mr_tree_new_map();
        int result = daemon->command ? run_elsewhere(daemon, request, answer, &why)
                                     : relocate_step(r->ctl, request, *answer, &why);
        r->ctl->options.ns = r->source.ns;
        return result < 0 ? mr_fail(err, MR_INVALID, NULL, "the %s: %s", daemon->name, why.message)
                          : 0;
}

int verb_relocation_step(Ctl *ctl) {
        _cleanup_(mr_tree_freep) MrTree *answer = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_free_ char *input = mr_new(char, REQUEST_MAX + 1);
        _cleanup_buf_ MrBuf output = {};

        input[fread(input, 1, REQUEST_MAX, stdin)] = '\0';
        _cleanup_(mr_tree_freep) MrTree *request = mr_json_parse(input);
        if (!request)
                return ctl_fail_text(ctl, "there is no request on the standard input; 'kubectl "
                                          "exec' needs -i");
        if (relocate_step(ctl, request, answer, &err) < 0)
                mr_tree_set_string(answer, "error", err.message);
        mr_json_write(answer, 0, &output);
        ctl_print(ctl, &output);
        return CTL_OK;
}

/* --- the check */

static int read_target(Relocate *r, MrError *err) {
        _cleanup_buf_ MrBuf json = {};

        int result = ask(r, &r->target, STEP_DESCRIBE, NULL, &r->target.answer, err);
        if (result < 0)
                return result;
        if (mr_is_empty(text_of(&r->target, "phase")))
                return mr_fail(err, MR_INVALID, NULL,
                               "the target's %s does not wait for a hand-over. It needs the "
                               "annotation millrace.io/join: \"true\" from its start; if it has "
                               "that, see 'millctl describe' there",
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

static void add_address(MrTree *addresses, const MrTree *node, const char *address,
                        const char *listener) {
        _cleanup_free_ char *what =
                mr_strf("the listener %s of %s", listener, mr_tree_get_string(node, "name") ?: "");

        if (address)
                mr_tree_set_string(addresses, address, what);
}

/* The target's nodes do not run yet, so a refusal shows that the way to them is open. The source
 * stands in for the clients. */
static int connect_to(Relocate *r, const Daemon *from, const Daemon *to, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *addresses = mr_tree_new_map(), *faults = NULL;
        const bool is_target = to == &r->target;

        if (is_target && mr_tree_get_bool(description_of(to), "lacksNames", false)) {
                fputs("Connections to the target are not tried: its pods have no addresses yet.\n",
                      r->ctl->errors);
                return 0;
        }
        TREE_EACH_IN (node, description_of(to), "nodes") {
                const MrTree *clients = is_target ? mr_tree_get(node, "clients") : NULL;
                add_address(addresses, node, mr_tree_get_string(node, "control"),
                            "for controllers");
                add_address(addresses, node, mr_tree_get_string(node, "replication"),
                            "for brokers");
                for (size_t i = 0; i < mr_tree_size(clients); i++)
                        add_address(addresses, node, mr_tree_string(mr_tree_at(clients, i)),
                                    mr_tree_key(clients, i));
        }
        MrTree *request = mr_tree_new_map();
        mr_tree_set(request, "addresses", mr_tree_copy(addresses));
        mr_tree_set_bool(request, "mayRefuse", is_target);
        int result = ask(r, from, STEP_CONNECT, request, &faults, err);
        for (size_t i = 0; result >= 0 && i < mr_tree_size(faults); i++)
                mr_buf_printf(&r->blockers,
                              "- the %s cannot connect to %s, %s: %s; correct DNS, the routes or "
                              "the firewall\n",
                              from->name, mr_tree_key(faults, i),
                              mr_tree_get_string(addresses, mr_tree_key(faults, i)) ?: "",
                              mr_tree_string(mr_tree_at(faults, i)) ?: "");
        return result;
}

static void add_blockers(Relocate *r) {
        TREE_EACH_IN (blocker, relocation_of(&r->source), "blockers")
                mr_buf_printf(&r->blockers, "- %s\n", mr_tree_string(blocker) ?: "");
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
static int check(Relocate *r, MrError *err) {
        int result = read_target(r, err);

        if (result >= 0)
                result = ask(r, &r->source, STEP_CHECK, NULL, &r->source.answer, err);
        if (result < 0)
                return result;
        if (!mr_matches(text_of(&r->source, "phase"), "Checking|Freezing|HandedOver") ||
            !description_of(&r->source))
                return mr_fail(err, MR_INVALID, NULL, "the source is in the phase %s: %s",
                               text_of(&r->source, "phase"), text_of(&r->source, "message"));
        if (!mr_streq(mr_tree_get_string(description_of(&r->target), "key"),
                      mr_tree_string(mr_tree_find(relocation_of(&r->source), "peer.key", false))) &&
            !mr_streq(text_of(&r->source, "phase"), "Checking"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the source is handed over to another target; take it back with "
                               "'millctl procedure undo kafka %s' there",
                               r->cluster);
        add_blockers(r);
        const MrTree *tenants = mr_tree_get(r->source.answer, "tenants");
        for (size_t i = 0; i < mr_tree_size(tenants); i++)
                if (!mr_tree_get(mr_tree_get(r->target.answer, "tenants"), mr_tree_key(tenants, i)))
                        mr_buf_printf(&r->blockers, "- the target lacks the %s; apply it there\n",
                                      mr_tree_key(tenants, i));
        result = connect_to(r, &r->target, &r->source, err);
        if (result >= 0)
                result = connect_to(r, &r->source, &r->target, err);
        print_estimate(r);
        return result < 0 ? result : fail_if_blocked(r, err);
}

/* --- the hand-over */

static int hand_over(Relocate *r, MrError *err) {
        _cleanup_(follower_done) Follower progress = {r->ctl, .out = r->ctl->errors};
        const int64_t timeout = r->ctl->options.timeout_sec;
        const uint64_t begin = now_usec();
        _cleanup_buf_ MrBuf text = {};

        progress.name = mr_strdup(r->cluster);
        for (bool is_first = true;; is_first = false) {
                int result = ask(r, &r->source, STEP_HAND_OVER, NULL, &r->source.answer, err);
                if (result < 0)
                        return result;
                if (mr_tree_get(r->source.answer, "secret"))
                        break;
                /* The first answer is older than the annotation. */
                if (!is_first)
                        add_blockers(r);
                follower_report(&progress, NULL,
                                r->blockers.size > 0
                                        ? r->blockers.data
                                        : mr_tree_get_string(relocation_of(&r->source), "message"));
                mr_buf_done(&r->blockers);
                if (timeout >= 0 && (now_usec() - begin) / 1000000 >= (uint64_t) timeout) {
                        (void) !mr_fail(err, MR_TRANSIENT, NULL,
                                        "the time is up; the same command goes on");
                        return -ETIME;
                }
                (void) sleep(1);
        }
        mr_yaml_write(mr_tree_get(r->source.answer, "secret"), &text);
        ctl_print(r->ctl, &text);
        fprintf(r->ctl->errors,
                "The source is frozen. Apply this Secret in the target's namespace, and follow "
                "the move there\nwith 'millctl procedure resume kafka %s'.\n",
                r->cluster);
        return 0;
}

int verb_relocate(Ctl *ctl) {
        const Options *options = &ctl->options;
        _cleanup_error_ MrError err = MR_ERROR_INIT;

        if (options->n_arguments != 2 || !mr_matches(options->arguments[0], "check|hand-over"))
                return ctl_misused(ctl, "give check or hand-over, and the name of one Kafka");
        if (!options->source && !options->target && !options->target_ns)
                return ctl_misused(ctl, "say how to reach the other daemon, such as --target "
                                        "'ssh root@HOST'");
        _cleanup_(relocate_done) Relocate r = {
                ctl,
                options->arguments[1],
                {"source", options->source, options->ns},
                {"target", options->target, options->target_ns ?: options->ns},
        };
        int result = check(&r, &err);
        if (result >= 0 && mr_streq(options->arguments[0], "hand-over"))
                result = hand_over(&r, &err);
        else if (result >= 0)
                fputs("Nothing blocks the hand-over.\n", ctl->errors);
        return result < 0 ? follower_fail(ctl, result, &err) : CTL_OK;
}
