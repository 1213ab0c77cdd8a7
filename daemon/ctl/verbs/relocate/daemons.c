/* Reads and changes either side. What an API server keeps is changed with the user's kubectl. */

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "ctl/verbs/relocate/relocate.h"
#include "io/filter.h"
#include "model/kubectl-options.h"

#define NAMES_AT_ONCE 200

/* `input` may be NULL. */
static int run_line(const char *line, const MrTree *input, MrBuf *output, MrError *err) {
        _cleanup_free_ char *copy = mr_strdup(line);
        _cleanup_buf_ MrBuf json = {};
        char shell[] = "sh", option[] = "-c";

        if (input)
                mr_json_write(input, 0, &json);
        return filter_run((char *[]){shell, option, copy, NULL}, mr_buf_text(&json), json.size,
                          output, err);
}

static int run_elsewhere(const Daemon *daemon, const MrTree *request, MrTree **ret, MrError *err) {
        _cleanup_free_ char *line = mr_strf("%s millctl relocation-step", daemon->command);
        _cleanup_buf_ MrBuf output = {};

        int r = run_line(line, request, &output, err);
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

int daemon_ask(Relocate *r, const Daemon *daemon, const char *step, MrTree *take_request,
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

int relocate_wait(Relocate *r, const char *news, MrError *err) {
        follower_report(&r->progress, NULL, mr_is_empty(news) ? NULL : news);
        if (now_usec() >= r->progress.deadline) {
                (void) !mr_fail(err, MR_TRANSIENT, NULL,
                                "the time is up; the same command goes on");
                return -ETIME;
        }
        (void) sleep(1);
        return 0;
}

/* --- reading */

int daemon_describe(Relocate *r, Daemon *daemon, bool is_fresh, MrError *err) {
        MrTree *request = mr_tree_new_map();

        mr_tree_set_bool(request, "fresh", is_fresh);
        int result = daemon_ask(r, daemon, STEP_DESCRIBE, request, &daemon->state, err);
        if (result >= 0 && mr_tree_size(daemon->state) > 0 && !mr_tree_get(daemon->state, "kafka"))
                return mr_fail(err, MR_INVALID, NULL,
                               "the %s has an older millrace; use the same release on both sides",
                               daemon->name);
        const char *platform = mr_tree_get_string(daemon->state, "platform");
        return result >= 0 && platform ? platform_check_served(platform, "relocate", err) : result;
}

int daemon_need_kafka(Relocate *r, Daemon *daemon, bool is_fresh, MrError *err) {
        int result = daemon_describe(r, daemon, is_fresh, err);

        if (result < 0 || mr_tree_get(daemon->state, "kafka"))
                return result;
        return mr_fail(
                err, MR_INVALID, NULL,
                "the %s has no Kafka %s in namespace %s; check the name and %s", daemon->name,
                r->cluster, daemon->ns,
                daemon == &r->source
                        ? "-n"
                        : "--target-namespace, or apply the output of 'millctl relocate export'");
}

int daemon_list(Relocate *r, Daemon *daemon, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *page = NULL;
        int result;

        mr_tree_free(daemon->resources);
        MrTree *all = daemon->resources = mr_tree_new_map();
        do {
                MrTree *request = mr_tree_new_map();
                if (mr_tree_size(all) > 0)
                        mr_tree_set_string(request, "after",
                                           mr_tree_key(all, mr_tree_size(all) - 1));
                result = daemon_ask(r, daemon, STEP_LIST, request, &page, err);
                const MrTree *items = mr_tree_get(page, "items");
                MR_TREE_EACH (item, items)
                        mr_tree_set(all, mr_tree_key(items, item_at), mr_tree_copy(item));
        } while (result >= 0 && mr_tree_get_bool(page, "more", false));
        return result;
}

static MrTree *request_of(const char *method, const char *path, const MrTree *body) {
        MrTree *request = mr_tree_new_map();

        mr_tree_set_string(request, "method", method);
        if (path)
                mr_tree_append(mr_tree_need_list(request, "paths"), mr_tree_new_string(path));
        if (body)
                mr_tree_set(request, "body", mr_tree_copy(body));
        return request;
}

int daemon_call(Relocate *r, const Daemon *daemon, const char *path, const MrTree *body,
                MrTree **answer, MrError *err) {
        return daemon_ask(r, daemon, STEP_CALL, request_of(body ? "POST" : "GET", path, body),
                          answer, err);
}

/* --- kubectl */

/* "kubectl exec --context a -i POD --" → "kubectl --context a". Any other command runs kubectl. */
static const char *kubectl_of(MrArena *arena, const char *command) {
        static const char options[] =
                "--(context|kubeconfig|cluster|user|server|as|as-group)(=.*)?";
        const char *exec = NULL;
        bool is_value = false;

        for (const char *at = command; (at = strstr(at, " exec ")); at++)
                exec = at;
        const char *line = exec ? mr_arena_strndup(arena, command, (size_t) (exec - command)) : "";
        if (!exec || !mr_matches(line, "(.*[ /])?(kubectl|oc)( .*)?"))
                return mr_arena_strf(arena, "%s kubectl", command);
        for (char *rest, *word = strtok_r(mr_arena_strdup(arena, exec), " ", &rest); word;
             word = strtok_r(NULL, " ", &rest)) {
                if (is_value || mr_matches(word, options))
                        line = mr_arena_strf(arena, "%s %s", line, word);
                is_value = mr_matches(word, options) && !strchr(word, '=');
        }
        return line;
}

static int run_kubectl(Relocate *r, const Daemon *daemon, const char *words, const MrTree *input,
                       MrError *err) {
        _cleanup_error_ MrError why = MR_ERROR_INIT;
        _cleanup_buf_ MrBuf output = {};

        if (run_line(mr_arena_strf(r->arena, "%s -n %s %s", daemon->kubectl, daemon->ns, words),
                     input, &output, &why) >= 0)
                return 0;
        return mr_fail(err, MR_DENIED, NULL,
                       "kubectl cannot change the %s; correct that, and repeat the command: %s",
                       daemon->name, why.message);
}

/* Both sides have resources of the same names, so only the uid shows the right API server. */
static int choose_kubectl(Relocate *r, Daemon *daemon, const MrKind *kind, const MrTree *resource,
                          MrError *err) {
        const char *const lines[] = {daemon->command ? kubectl_of(r->arena, daemon->command) : NULL,
                                     "kubectl", "oc"};
        const char *name = text_at(resource, "metadata.name");

        for (size_t i = !lines[0]; i < MR_ELEMENTS(lines) && mr_is_object_name(name); i++) {
                _cleanup_buf_ MrBuf uid = {};
                if (run_line(mr_arena_strf(r->arena,
                                           "%s -n %s get %s.%s %s -o jsonpath={.metadata.uid}",
                                           lines[i], daemon->ns, kind->plural, kind->group, name),
                             NULL, &uid, NULL) >= 0 &&
                    mr_streq(uid.data, text_at(resource, "metadata.uid"))) {
                        daemon->kubectl = lines[i];
                        return 0;
                }
        }
        return mr_fail(err, MR_DENIED, NULL,
                       "an API server keeps the %s's %s %s, and your kubectl does not show it; "
                       "name its context, as in --%s 'kubectl --context NAME exec -i -n millrace "
                       "deploy/millrace --'",
                       daemon->name, kind->name, name, daemon->name);
}

int daemon_find_kubectl(Relocate *r, Daemon *daemon, const MrTree *resource, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        const MrKind *kind;

        int result = ctl_kind(r->ctl, text_at(resource, "kind"), &kind, err);
        if (result < 0 || daemon->kubectl)
                return result;
        _cleanup_free_ char *path = api_own_target(daemon->ns, kind->plural,
                                                   text_at(resource, "metadata.name"), "describe");
        result = daemon_call(r, daemon, path, NULL, &answer, err);
        if (result < 0 || !mr_streq(text_at(answer, "body.source"), "platform"))
                return result;
        return choose_kubectl(r, daemon, kind, resource, err);
}

/* --- changes */

static int patch(Relocate *r, const Daemon *daemon, const char *path, const char *type,
                 const MrTree *body, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answer = NULL;
        MrTree *request = request_of("PATCH", path, body);

        mr_tree_set_string(request, "type", type);
        return daemon_ask(r, daemon, STEP_CALL, request, &answer, err);
}

int daemon_patch_kafka(Relocate *r, const Daemon *daemon, MrTree *take_patch, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *body = take_patch;
        const MrKind *kind = r->progress.kind;
        _cleanup_free_ char *path = api_target(kind, daemon->ns, r->cluster);

        if (!daemon->kubectl)
                return patch(r, daemon, path, "application/merge-patch+json", body, err);
        return run_kubectl(
                r, daemon,
                mr_arena_strf(
                        r->arena,
                        "patch %s.%s %s --type=merge --patch-file=/dev/stdin " KUBECTL_MANAGER,
                        kind->plural, kind->group, r->cluster),
                body, err);
}

int daemon_apply_secret(Relocate *r, const Daemon *daemon, const MrTree *secret, MrError *err) {
        if (daemon->kubectl)
                return run_kubectl(r, daemon, "apply --server-side --force-conflicts -f -", secret,
                                   err);
        return patch(r, daemon,
                     mr_arena_strf(r->arena, "/api/v1/namespaces/%s/secrets/%s" MR_HAND_OVER_SECRET,
                                   daemon->ns, r->cluster),
                     "application/apply-patch+yaml", secret, err);
}

static int delete_some(Relocate *r, const Daemon *daemon, const MrKind *kind, MrStrings names,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *request = request_of("DELETE", NULL, NULL), *answer = NULL;
        _cleanup_buf_ MrBuf words = {};

        mr_buf_printf(&words, "delete --wait=false --ignore-not-found %s%s%s", kind->plural,
                      *kind->group ? "." : "", kind->group);
        for (size_t i = 0; i < names.n && i < NAMES_AT_ONCE; i++) {
                /* The name comes from another machine, and goes to a shell. */
                if (!mr_is_object_name(names.items[i]))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "a %s of the %s has an invalid name; delete it yourself",
                                       kind->name, daemon->name);
                _cleanup_free_ char *path = api_target(kind, daemon->ns, names.items[i]);
                mr_tree_append(mr_tree_need_list(request, "paths"), mr_tree_new_string(path));
                mr_buf_printf(&words, " %s", names.items[i]);
        }
        return daemon->kubectl ? run_kubectl(r, daemon, words.data, NULL, err)
                               : daemon_ask(r, daemon, STEP_CALL, TAKE(request), &answer, err);
}

int daemon_delete(Relocate *r, const Daemon *daemon, const char *kind, MrStrings names,
                  MrError *err) {
        const MrKind *found;

        int result = ctl_kind(r->ctl, kind, &found, err);
        for (size_t i = 0; result >= 0 && i < names.n; i += NAMES_AT_ONCE)
                result = delete_some(r, daemon, found, (MrStrings){names.items + i, names.n - i},
                                     err);
        return result;
}
