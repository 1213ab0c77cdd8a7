/* A host's root must consent before the daemon reads or takes a service there. Where millctl can
 * log in as root, it reads the services itself, and consents only to those that it adopts. */

#include <grp.h>
#include <unistd.h>

#include "adopt.h"
#include "ctl/verbs/host/hosts.h"
#include "host/common/consent.h"
#include "host/common/origin.h"
#include "host/common/service.h"
#include "sdk/java-properties.h"

/* Commands that run as root name these groups. */
int adopt_groups_check(const char *groups, MrError *err) {
        if (!groups || mr_matches(groups, "[A-Za-z0-9_][A-Za-z0-9_.@,-]{0,999}"))
                return 0;
        return mr_fail(err, MR_INVALID, NULL,
                       "--keep-groups takes names of groups with commas, such as docker,wheel");
}

static int request_check(const Options *options, char **services, size_t n, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *groups = mr_properties_split(options->keep_groups, ',');

        if (geteuid() != 0)
                return mr_fail(err, MR_DENIED, NULL, "only root can do this; use sudo");
        for (size_t i = 0; i < n; i++)
                if (!mr_matches(services[i], HOST_SERVICE_PATTERN))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "give the full name of each service, such as kafka.service");
        MR_TREE_EACH (group, groups)
                if (!getgrnam(mr_tree_string(group)))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "this host has no group %s; correct --keep-groups",
                                       mr_tree_string(group));
        return 0;
}

/* A consent to a mistyped name would wait for any later unit of that name. The unit of an adopted
 * node may be gone, and its consent still decides about the node's groups. */
static int unit_check(const char *service, MrError *err) {
        _cleanup_(mr_arena_freep) MrArena *arena = mr_arena_new();
        MrList origins;

        if (!mr_streq(host_service_fault("", service), "missing"))
                return 0;
        int r = host_origins_read("", arena, &origins, err);
        for (size_t i = 0; r >= 0 && i < origins.n; i++)
                if (mr_streq(((const HostOrigin *) origins.items)[i].service, service))
                        return 0;
        return r < 0 ? r
                     : mr_fail(err, MR_INVALID, NULL,
                               "this host has no unit %s; run this on the node's host, with a name "
                               "that 'systemctl list-units' shows",
                               service);
}

int adopt_consent(Ctl *ctl, char **services, size_t n, MrError *err) {
        int r = request_check(&ctl->options, services, n, err);

        for (size_t i = 0; r >= 0 && i < n; i++)
                r = unit_check(services[i], err);
        for (size_t i = 0; r >= 0 && i < n; i++) {
                r = host_consent_write("", services[i], ctl->options.keep_groups ?: "", err);
                if (r >= 0)
                        fprintf(ctl->out,
                                "%s: millrace may read its files and adopt it. From its next "
                                "start, "
                                "its node keeps %s\n",
                                services[i],
                                ctl->options.keep_groups ?: "no group that amounts to root");
        }
        return r;
}

int adopt_revoke(Ctl *ctl, char **services, size_t n, MrError *err) {
        int r = request_check(&ctl->options, services, n, err);

        for (size_t i = 0; r >= 0 && i < n; i++) {
                r = host_consent_remove("", services[i], err);
                if (r >= 0)
                        fprintf(ctl->out, "%s: %s\n", services[i],
                                r > 0 ? "the consent is revoked. An adoption that has begun goes on"
                                      : "it has no consent");
        }
        if (r >= 0)
                fprintf(ctl->out,
                        "An adopted node keeps the groups of --keep-groups. To drop them, "
                        "run 'millctl adopt consent SERVICE' and restart the node.\n");
        return r;
}

/* A NULL `name` is the only machine. */
static int run_as_root(Ctl *ctl, const char *name, const char *const *words, MrBuf *out,
                       MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *facts = NULL;
        _cleanup_(login_done) Login login = {.is_here = !name};
        const MrTree *host = NULL;

        int r = name ? hosts_list(ctl, &hosts, err) : 0;
        if (r >= 0 && name)
                r = hosts_find(hosts, name, &host, err);
        if (r >= 0 && name)
                r = host_log_in(ctl, host, "give --keep-groups to 'millctl adopt consent' there",
                                &login, &facts, err);
        if (r >= 0 && login.is_here && geteuid() != 0)
                r = mr_fail(err, MR_DENIED, NULL, "this command does not run as root");
        if (r >= 0)
                r = login_run(&login, words, -1, out, err);
        return r > 0 ? mr_fail(err, MR_INVALID, NULL, "%s failed on %s for the reason above",
                               words[0], name ?: "this host")
                     : r;
}

void adopt_read_withheld(Ctl *ctl, MrTree *answer, MrTree *unconsented) {
        static const char *const words[] = {"/usr/libexec/millrace/millrace-hostd", "--inspect-all",
                                            NULL};
        const char *name = mr_tree_get_string(answer, "name");
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (!mr_tree_get(answer, "withheld") || run_as_root(ctl, name, words, &text, NULL) < 0)
                return;
        _cleanup_(mr_tree_freep) MrTree *all = mr_json_parse(text.data);
        if (!mr_tree_get(all, "processes"))
                return;
        mr_tree_set(answer, "processes", mr_tree_copy(mr_tree_get(all, "processes")));
        mr_tree_set(unconsented, name ?: "", mr_tree_copy(mr_tree_get(answer, "withheld")));
        mr_tree_remove(answer, "withheld");
}

static bool is_among(const MrTree *entry, const MrTree *entries) {
        MR_TREE_EACH (other, entries)
                if (mr_streq(mr_tree_get_string(other, "host"),
                             mr_tree_get_string(entry, "host")) &&
                    mr_streq(mr_tree_get_string(other, "service"),
                             mr_tree_get_string(entry, "service")))
                        return true;
        return false;
}

/* Returns the services by host. An editor may have added any service to the spec, so only those
 * count that were found to belong to the cluster. */
static MrTree *services_of(const Ctl *ctl, const MrTree *kafka, const Inspection *inspection) {
        static const char *const lists[] = {"spec.inherited.nodes",
                                            "spec.inherited.zookeeper.members"};
        const MrTree *documents = inspection->translation.documents,
                     *found = mr_tree_at(documents, mr_tree_size(documents) - 1);
        MrTree *services = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(lists); i++)
                MR_TREE_EACH (entry, mr_tree_find(found, lists[i], false)) {
                        const char *host = mr_tree_get_string(entry, "host") ?: "",
                                   *service = mr_tree_get_string(entry, "service");
                        if (is_among(entry, mr_tree_find(kafka, lists[i], false)) &&
                            (ctl->options.keep_groups ||
                             mr_tree_has_string(mr_tree_get(inspection->unconsented, host),
                                                service)))
                                mr_tree_append(mr_tree_need_list(services, host),
                                               mr_tree_new_string(service));
                }
        return services;
}

int adopt_give_consents(Ctl *ctl, const MrTree *kafka, const Inspection *inspection, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *services = services_of(ctl, kafka, inspection);
        _cleanup_free_ char *groups = mr_strf("--keep-groups=%s", ctl->options.keep_groups ?: "");
        int r = 0;

        MR_TREE_EACH (list, services) {
                const char *host = mr_tree_key(services, list_at);
                MR_TREE_EACH (service, list) {
                        const char *words[] = {"millctl",
                                               "adopt",
                                               "consent",
                                               mr_tree_string(service),
                                               ctl->options.keep_groups ? groups : NULL,
                                               NULL};
                        r = run_as_root(ctl, *host ? host : NULL, words, NULL, err);
                        if (r < 0)
                                return r;
                        fprintf(ctl->out, "%s: root consents to the adoption of %s\n",
                                *host ? host : "this host", words[3]);
                }
        }
        return r;
}
