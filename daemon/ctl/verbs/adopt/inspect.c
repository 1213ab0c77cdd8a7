/* millctl adopt inspect. Only the resources go to standard output. */

#include <string.h>
#include <sys/utsname.h>

#include "adopt.h"
#include "ctl/verbs/host/hosts.h"
#include "reconcile/offline.h"

static void read_host(Ctl *ctl, const char *name, MrTree *answers) {
        _cleanup_(mr_tree_freep) MrTree *request = mr_tree_new_map();
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        _cleanup_reply_ ApiReply reply = {};

        if (name && mr_tree_element(answers, "name", name))
                return;
        mr_tree_set_string(request, "host", name);
        int r = api_call(ctl, "POST", "/apis/millrace.io/v1/inspections", "application/json",
                         request, &reply, &err);
        bool has_answer = r >= 0 && mr_tree_get(reply.body, "processes");
        MrTree *answer = mr_tree_append(answers, has_answer ? TAKE(reply.body) : mr_tree_new_map());
        mr_tree_set_string(answer, "name", name);
        if (has_answer)
                return;
        _cleanup_free_ char *text = mr_strf("the host cannot be inspected: %s; 'millctl get hosts' must show it online, with this version", err.message ?: mr_tree_get_string(reply.body, "error") ?: "no answer");
        mr_tree_set_string(answer, "error", text);
}

static bool is_this_machine(const char *name) {
        struct utsname own;
        size_t n = strcspn(name, ".");

        return mr_streq(name, "localhost") ||
               (uname(&own) == 0 && strcspn(own.nodename, ".") == n &&
                strncmp(own.nodename, name, n) == 0);
}

static void read_named_host(Ctl *ctl, const MrTree *hosts, const char *name, MrTree *answers) {
        if (mr_tree_get(hosts, name))
                return read_host(ctl, name, answers);
        MR_TREE_EACH (host, hosts)
                if (mr_streq(host_text(host, "spec.address"), name))
                        return read_host(ctl, mr_tree_key(hosts, host_at), answers);
        if (mr_tree_size(hosts) == 0 && is_this_machine(name))
                return read_host(ctl, NULL, answers);
        MrTree *answer = mr_tree_append(answers, mr_tree_new_map());
        mr_tree_set_string(answer, "name", name);
        mr_tree_set_string(answer, "error",
                           "the host has not joined; run 'millctl host add USER@HOST…' with all "
                           "hosts of the cluster, which leaves Kafka running");
}

static int read_hosts(Ctl *ctl, const MrTree *names, MrTree *answers, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;

        int r = hosts_list(ctl, &hosts, err);
        if (r < 0)
                return r;
        if (mr_tree_size(names) == 0)
                names = hosts;
        if (mr_tree_size(names) == 0)
                read_host(ctl, NULL, answers);
        for (size_t i = 0; i < mr_tree_size(names); i++)
                read_named_host(ctl, hosts, mr_tree_key(names, i), answers);
        return 0;
}

static void block(Inspection *inspection, char *take_text) {
        mr_tree_need_list(inspection->translation.blockers, take_text);
        free(take_text);
}

/* A Secret of the user replaces the brokers' own login. */
static int find_login(Ctl *ctl, const char *cluster, Inspection *inspection, MrError *err) {
        _cleanup_free_ char *name = mr_strf("%s-login", cluster);
        _cleanup_(mr_tree_freep) MrTree *secret = NULL;

        int r = adopt_secret_is_users(ctl, cluster, "login", err);
        if (r <= 0)
                return r < 0 ? r
                             : adopt_login_convert(inspection->translation.login, inspection->login,
                                                   err);
        r = adopt_get(ctl, "secrets", name, &secret, err);
        MR_TREE_EACH_IN (item, secret, "data") {
                _cleanup_(mr_buf_wipe) MrBuf value = {};
                const char *encoded = mr_tree_string(item) ?: "";
                if (mr_unbase64(encoded, strlen(encoded), &value) >= 0)
                        mr_tree_set_string(inspection->login,
                                           mr_tree_key(mr_tree_get(secret, "data"), item_at),
                                           value.data);
        }
        return r;
}

static int list_managed(Ctl *ctl, MrTree *ids, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *list = NULL;
        const MrKind *kind;

        int r = ctl_kind(ctl, "Kafka", &kind, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *target = api_target(kind, NULL, NULL);
        r = api_get(ctl, target, &list, err);
        MR_TREE_EACH_IN (kafka, list, "items")
                if (adopt_is_ordinary(kafka) || !adopt_text(kafka, "spec.inherited.clusterId") ||
                    mr_tree_find(kafka, "status.procedure", false))
                        mr_tree_set_bool(ids, adopt_text(kafka, "status.clusterId") ?: "", true);
        return r;
}

int inspection_run(Ctl *ctl, const MrTree *names, TranslateArgs args, Inspection *ret,
                   MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *answers = mr_tree_new_list(), *live = NULL,
                                        *managed = mr_tree_new_map();
        _cleanup_error_ MrError why = MR_ERROR_INIT;

        int r = read_hosts(ctl, names, answers, err);
        if (r >= 0)
                r = list_managed(ctl, managed, err);
        if (r < 0)
                return r;
        args.hosts = answers;
        args.managed = managed;
        *ret = (Inspection){.login = mr_tree_new_map(), .unconsented = mr_tree_new_map()};
        for (size_t i = 0; i < mr_tree_size(answers); i++)
                adopt_read_withheld(ctl, mr_tree_at(answers, i), ret->unconsented);
        ret->translation = translate(&args);
        if (tree_count(ret->translation.login, "addresses") == 0)
                return 0;
        if (find_login(ctl, args.name, ret, &why) < 0) {
                _cleanup_free_ char *text = mr_error_text(&why);
                block(ret, mr_strf("the brokers' login cannot be copied: %s; create the Secret "
                                   "%s-login for a super user, with ca.crt, user.crt, user.key, "
                                   "username and password as needed",
                                   text, args.name));
                return 0;
        }
        args.live = live = adopt_brokers_ask(ctl, ret->translation.login, ret->login);
        translation_done(&ret->translation);
        ret->translation = translate(&args);
        return 0;
}

int inspection_report(Ctl *ctl, const Inspection *inspection, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        translation_report(&inspection->translation, &text);
        (void) fflush(ctl->out);
        fputs(mr_buf_text(&text), ctl->errors);
        if (mr_tree_size(inspection->translation.blockers) > 0)
                return mr_fail(err, MR_INVALID, NULL,
                               "the cluster cannot be adopted yet; nothing was changed");
        return 0;
}

void inspection_done(Inspection *inspection) {
        translation_done(&inspection->translation);
        mr_tree_free(inspection->login);
        mr_tree_free(inspection->unconsented);
}

static int lower_nothing(const MrPlatformOps *ops _unused_, const char *ns _unused_,
                         const MrParts *parts _unused_, const MrFacts *facts _unused_,
                         MrManifests *ret _unused_, MrError *err _unused_) {
        return 0;
}

/* It leaves out the platform, whose offline plan has all nodes on one host. */
int adopt_check_text(const Registry *registry, const MrBuf *text, MrError *err) {
        const MrPlatformOps ops = {sizeof(ops), .lower = lower_nothing};
        const MrPlugin platform = {MR_PLUGIN_HEADER, .name = "hosts", .platform = &ops};
        _cleanup_documents_ Documents documents = {};
        _cleanup_buf_ MrBuf plan = {};

        int r = documents_read_text(registry, text->data, text->size, "the spec", NULL, &documents,
                                    err);
        for (size_t i = 0; r >= 0 && i < documents.n; i++)
                r = document_admit(registry, documents.items[i], err);
        OfflineArgs args = {registry, &platform, documents.items, documents.n};
        return r < 0 ? r : offline_plan(&args, &plan, NULL, err);
}

/* In a blocked cluster, errors other than an old release only repeat what blocks it. */
static void check_resources(Ctl *ctl, const MrBuf *text, Inspection *inspection) {
        _cleanup_error_ MrError err = MR_ERROR_INIT;
        bool is_blocked = mr_tree_size(inspection->translation.blockers) > 0;

        int r = adopt_check_text(ctl->registry, text, &err);
        for (const MrError *one = &err; r < 0 && one; one = one->next)
                if (!is_blocked || mr_streq(one->path, "spec.kafka.version"))
                        block(inspection, mr_strf("%s: %s", one->path ?: "spec", one->message));
}

int adopt_inspect(Ctl *ctl, char **hosts, size_t n, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *names = mr_tree_new_map(), *pools = mr_tree_new_map();
        _cleanup_(inspection_done) Inspection inspection = {};
        _cleanup_buf_ MrBuf text = {};
        TranslateArgs args = {ctl->options.name ?: "my-cluster", ctl->options.ns,
                              ctl->options.cluster_id, .taken_pools = pools};

        for (size_t i = 0; i < n; i++)
                mr_tree_set_bool(names, hosts[i], true);
        int r = adopt_other_pools(ctl, args.name, pools, err);
        if (r >= 0)
                r = inspection_run(ctl, names, args, &inspection, err);
        if (r < 0)
                return r;
        MR_TREE_EACH (document, inspection.translation.documents) {
                mr_buf_puts(&text, "---\n");
                mr_yaml_write(document, &text);
        }
        if (text.size > 0)
                check_resources(ctl, &text, &inspection);
        ctl_print(ctl, &text);
        r = inspection_report(ctl, &inspection, err);
        if (r >= 0)
                fputs("Nothing blocks the adoption. Review the resources, then run 'millctl adopt "
                      "start -f FILE'.\n",
                      ctl->errors);
        return r;
}
