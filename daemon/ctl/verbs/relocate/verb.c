/* millctl relocate: moves a cluster to another daemon. Each command can be repeated. */

#include "ctl/verbs/relocate/relocate.h"
#include "model/kubectl-options.h"

#define REQUEST_MAX (1024 * 1024)

static void daemon_done(Daemon *daemon) {
        mr_tree_free(daemon->state);
        mr_tree_free(daemon->answer);
        mr_tree_free(daemon->resources);
}

static void relocate_done(Relocate *r) {
        daemon_done(&r->source);
        daemon_done(&r->target);
        follower_done(&r->progress);
        mr_buf_done(&r->annotation);
        mr_buf_done(&r->blockers);
        mr_arena_free(r->arena);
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

static int check(Relocate *r, MrError *err) {
        int result = relocate_check(r, err);

        if (result >= 0)
                fputs("Nothing blocks the hand-over.\n", r->ctl->errors);
        return result;
}

/* --- the hand-over */

static bool needs_annotation(const Relocate *r) {
        return mr_matches(phase_of(&r->source), "(Checking)?") &&
               !mr_streq(text_at(r->source.state,
                                 "kafka.metadata.annotations[\"" MR_HAND_OVER_ANNOTATION "\"]"),
                         r->annotation.data);
}

static int find_kubectl(Relocate *r, Daemon *daemon, MrError *err) {
        return daemon_find_kubectl(r, daemon, mr_tree_get(daemon->state, "kafka"), err);
}

/* Afterwards the source's answer has the Secret. */
static int freeze(Relocate *r, MrError *err) {
        int result = needs_annotation(r)
                             ? daemon_patch_kafka(r, &r->source,
                                                  patch_annotate(NULL, MR_HAND_OVER_ANNOTATION,
                                                                 r->annotation.data),
                                                  err)
                             : 0;

        for (bool is_first = true; result >= 0; is_first = false) {
                result = daemon_ask(r, &r->source, STEP_HAND_OVER, NULL, &r->source.answer, err);
                if (result < 0 || mr_tree_get(r->source.answer, "secret"))
                        break;
                /* The first answer is older than the annotation. */
                if (!is_first)
                        relocate_add_blockers(r, r->source.answer);
                result = relocate_wait(
                        r,
                        r->blockers.data ?: text_at(r->source.answer, MR_RELOCATION_KEY ".message"),
                        err);
                mr_buf_done(&r->blockers);
        }
        return result;
}

static int hand_over(Relocate *r, MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf text = {};

        int result = relocate_check(r, err);
        /* In the daemon's pod there is no kubectl. */
        if (result >= 0 && needs_annotation(r) && find_kubectl(r, &r->source, &why) < 0)
                return mr_fail(
                        err, MR_DENIED, NULL,
                        "%s. Or run this, and then the same command again:\n  " KUBECTL_ANNOTATE
                        " -n %s kafkas %s " MR_HAND_OVER_ANNOTATION "=%s",
                        why.message, r->source.ns, r->cluster, r->annotation.data);
        if (result >= 0)
                result = freeze(r, err);
        if (result < 0)
                return result;
        mr_yaml_write(mr_tree_get(r->source.answer, "secret"), &text);
        ctl_print(r->ctl, &text);
        fprintf(r->ctl->errors,
                "The source is frozen. Apply this Secret in the target's namespace, and follow "
                "the move there\nwith 'millctl procedure resume kafka %s'.\n",
                r->cluster);
        return 0;
}

/* The source freezes only once the way to change the target is known. */
static int deliver(Relocate *r, MrError *err) {
        int result = relocate_check(r, err);

        if (result >= 0)
                result = find_kubectl(r, &r->target, err);
        if (result >= 0)
                result = find_kubectl(r, &r->source, err);
        if (result >= 0)
                result = freeze(r, err);
        if (result >= 0)
                result = daemon_apply_secret(r, &r->target, mr_tree_get(r->source.answer, "secret"),
                                             err);
        if (result >= 0)
                fputs("The source is frozen, and the target has the hand-over. The move goes on "
                      "without this command.\n",
                      r->ctl->errors);
        return result;
}

static int start(Relocate *r, MrError *err) {
        Daemon *target = &r->target;

        int result = daemon_need_kafka(r, target, false, err);
        if (result >= 0 && !mr_matches(phase_of(target), "Joining|Copying|AwaitingFinish"))
                result = deliver(r, err);
        if (r->ctl->options.no_wait)
                return result;
        while (result >= 0 && mr_matches(phase_of(target), "Waiting|Joining|Copying")) {
                result = relocate_wait(
                        r,
                        condition_message(mr_tree_get(target->state, "kafka"), "Relocation")
                                ?: message_of(target),
                        err);
                if (result >= 0)
                        result = daemon_need_kafka(r, target, false, err);
        }
        if (result >= 0 && mr_matches(phase_of(target), "Undoing|Returned"))
                return mr_fail(err, MR_INVALID, NULL, "the move is undone: %s", message_of(target));
        if (result >= 0)
                fprintf(r->ctl->out,
                        "All replicas are at the target. Point the clients' bootstrap name there. "
                        "Then finish there, which cannot be undone:\n  %s procedure finish -n %s "
                        "kafka %s\n",
                        daemon_has_pods(target) ? "kubectl millrace" : "millctl", target->ns,
                        r->cluster);
        return result;
}

/* --- the verb */

static const struct Command {
        const char *name;
        int (*run)(Relocate *r, MrError *err);
        bool needs_yes;
} commands[] = {
        {"export", relocate_export},
        {"check", check},
        {"start", start},
        {"hand-over", hand_over},
        {"clean-up", relocate_clean_up, true},
        {"delete-data", relocate_delete_data, true},
        {},
};

/* NULL if the command line is right. */
static const char *find_misuse(const Ctl *ctl, const struct Command *command) {
        const Options *options = &ctl->options;

        if (options->n_arguments > 0 && mr_matches(options->arguments[0], "finish|undo"))
                return "run 'millctl procedure finish' or 'millctl procedure undo' at the target";
        if (options->n_arguments != 2 || !command->name)
                return "give export, check, start, hand-over, clean-up or delete-data, and the "
                       "name of one Kafka";
        if (!mr_is_object_name(options->arguments[1]) || !mr_is_object_name(api_namespace(ctl)) ||
            (options->target_ns && !mr_is_object_name(options->target_ns)))
                return "the name or the namespace is not valid";
        if (options->dry_run && !command->needs_yes)
                return "only clean-up and delete-data have --dry-run; 'millctl relocate check' "
                       "changes nothing";
        if (command->run == relocate_export)
                return mr_matches(options->network ?: "", "hosts|route|loadbalancer|routable")
                               ? NULL
                               : "say how the target's nodes are reached: --network hosts, or for "
                                 "pods route, loadbalancer or routable";
        if (!options->source && !options->target && !options->target_ns)
                return "say how to reach the other daemon, such as --target 'ssh root@HOST'";
        return NULL;
}

int verb_relocate(Ctl *ctl) {
        const Options *options = &ctl->options;
        const struct Command *command = commands;
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        const MrKind *kind;

        while (command->name && options->n_arguments > 0 &&
               !mr_streq(command->name, options->arguments[0]))
                command++;
        const char *misuse = find_misuse(ctl, command);
        if (misuse)
                return ctl_misused(ctl, "%s", misuse);
        if (ctl_kind(ctl, "Kafka", &kind, &err) < 0)
                return ctl_fail(ctl, &err);
        _cleanup_(relocate_done) Relocate r = {
                ctl,
                options->arguments[1],
                mr_arena_new(),
                {"source", options->source, api_namespace(ctl)},
                {"target", options->target, options->target_ns ?: api_namespace(ctl)},
                follower_make(ctl, kind, options->arguments[1], ctl->errors),
        };
        int result = command->run(&r, &err);
        if (result < 0)
                return follower_fail(ctl, result, &err);
        return command->needs_yes && !ctl_is_confirmed(ctl) ? ctl_end_preview(ctl) : CTL_OK;
}
