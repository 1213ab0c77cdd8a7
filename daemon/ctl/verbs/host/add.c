/* millctl host add. It checks all machines before it changes the first. Several hosts carry
 * MR_ADDING_LABEL until the last is connected, so that placement sees all of them or waits. */

#include <string.h>

#include "ctl/verbs/host/brain-files.h"
#include "ctl/verbs/host/hosts.h"
#include "ctl/zones.h"
#include "internal/names.h"
#include "sdk/alloc.h"
#include "sdk/facts.h"
#include "sdk/str.h"

typedef struct Adding {
        Ctl *ctl;
        const char *replaces;
        MrTree *zones; /* list: empty, or one for each machine */
        MrTree *hosts; /* those that exist, and those that this command will write */
        char *key;
        int64_t term;
        HostPackage package;
        Newcomer *all;
        size_t n;
} Adding;

static void adding_done(Adding *adding) {
        for (size_t i = 0; i < adding->n; i++) {
                login_done(&adding->all[i].login);
                free(adding->all[i].name);
                free(adding->all[i].address);
                mr_tree_free(adding->all[i].facts);
        }
        free(adding->all);
        free(adding->key);
        host_package_done(&adding->package);
        mr_tree_free(adding->zones);
        mr_tree_free(adding->hosts);
}

static int zones_read(Adding *adding, MrError *err) {
        const char *text = adding->ctl->options.zones;

        int r = zones_split(text, adding->zones, err);
        if (r < 0)
                return r;
        if (text && mr_tree_size(adding->zones) != adding->n)
                return mr_fail(err, MR_INVALID, NULL,
                               "--zones has %zu for %zu hosts; give one zone for each host",
                               mr_tree_size(adding->zones), adding->n);
        return 0;
}

static int newcomer_parse(Newcomer *one, const char *text, MrError *err) {
        const char *sign = mr_matches(text, "^[a-z0-9][a-z0-9.-]*=.*$") ? strchr(text, '=') : NULL;

        one->is_named = sign;
        if (sign)
                one->name = mr_strndup(text, (size_t) (sign - text));
        return login_parse(sign ? sign + 1 : text, &one->login, err);
}

static bool is_called(const Newcomer *one, const char *word) {
        return mr_streq(one->name, word) || mr_streq(one->login.host, word) ||
               (mr_starts_with(one->login.host, word) && one->login.host[strlen(word)] == '.');
}

/* The word after --standby names one of the other machines, or is a machine itself. */
static int standbys_read(Adding *adding, MrError *err) {
        const CommandLine *line = &adding->ctl->options.line;

        for (size_t i = line->n_options; i-- > 0;) {
                const size_t at = line->options[i].place - 1;
                if (!mr_streq(line->options[i].option->name, "standby"))
                        continue;
                if (at >= adding->n)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "--standby needs a host after it, as in 'host add root@h1 "
                                       "root@h2 --standby h2'");
                Newcomer *word = &adding->all[at], *named = word;
                for (Newcomer *one = adding->all; one < adding->all + adding->n; one++)
                        named = one != word && is_called(one, word->login.host) ? one : named;
                named->is_standby = true;
                if (named == word)
                        continue;
                login_done(&word->login);
                free(word->name);
                memmove(word, word + 1, (--adding->n - at) * sizeof(*word));
        }
        return 0;
}

/* A replacement takes the place of the lost host in every rule of placement. */
static void replacement_fill(const Adding *adding, MrTree *host) {
        const MrTree *lost = mr_tree_get(adding->hosts, adding->replaces);
        const MrTree *labels = mr_tree_find(lost, "metadata.labels", false),
                     *taints = mr_tree_find(lost, "spec.taints", false);

        mr_tree_set_string(mr_tree_get(host, "spec"), "replaces", adding->replaces);
        if (labels)
                mr_tree_remove(
                        mr_tree_set(mr_tree_get(host, "metadata"), "labels", mr_tree_copy(labels)),
                        MR_HOSTNAME_LABEL);
        if (taints)
                mr_tree_set(mr_tree_get(host, "spec"), "taints", mr_tree_copy(taints));
}

static MrTree *labels_of(MrTree *host) {
        return mr_tree_need_map(mr_tree_need_map(host, "metadata"), "labels");
}

static MrTree *newcomer_document(const Adding *adding, size_t i) {
        const Newcomer *one = &adding->all[i];
        MrTree *host = host_document(one->name, one->address, one->port, one->facts);
        const char *zone = mr_tree_string(mr_tree_at(adding->zones, i));

        if (adding->replaces)
                replacement_fill(adding, host);
        if (zone)
                mr_tree_set_string(labels_of(host), MR_ZONE_LABEL, zone);
        mr_tree_set_string(mr_tree_get(host, "spec"), "spareAfter",
                           adding->ctl->options.spare_after);
        if (adding->n > 1)
                mr_tree_set_string(labels_of(host), MR_ADDING_LABEL, "true");
        return host;
}

static int newcomer_send(const Adding *adding, const Newcomer *one, bool is_dry_run, MrError *err) {
        return host_send(adding->ctl, one->is_known ? "PATCH" : "POST", one->name,
                         mr_tree_get(adding->hosts, one->name), is_dry_run, err);
}

static bool needs_package(const Newcomer *one) {
        return !one->login.is_here && host_package_is_due(one->facts);
}

static int newcomer_check(Adding *adding, size_t i, MrError *err) {
        Newcomer *one = &adding->all[i];

        one->login.otherwise = "use 'millctl host invite'";
        int r = login_resolve(&one->login, &one->address, &one->port, err);
        if (r >= 0)
                r = login_facts(&one->login, &one->facts, err);
        if (r >= 0 && adding->ctl->options.with_nodes)
                mr_tree_remove(one->facts, "nodes");
        one->is_ours = host_is_ours(one->facts, adding->key, adding->term);
        if (r >= 0)
                r = newcomer_identify(one, adding->hosts, adding->replaces, err);
        if (adding->replaces && one->is_known)
                return r;
        if (r >= 0)
                r = host_brain_check(one->facts, adding->key, one->login.host, err);
        if (r >= 0 && !one->login.is_here)
                r = host_shell_check(one->facts, one->login.host, err);
        if (r >= 0 && needs_package(one))
                r = host_package_prepare(&adding->package, &one->login, one->facts, err);
        if (r < 0)
                return r;
        mr_tree_set(adding->hosts, one->name, newcomer_document(adding, i));
        return newcomer_send(adding, one, true, err);
}

/* Shows what `millctl check` finds there. Its findings do not keep a host out. */
static int fitness_show(Ctl *ctl, Newcomer *one, MrError *err) {
        _cleanup_buf_ MrBuf text = {};

        int r = login_run(&one->login, (const char *[]){"millctl", "check", NULL}, -1, &text, err);
        for (char *c = text.data; c && *c; c++)
                if ((unsigned char) *c < ' ' && *c != '\n')
                        *c = ' ';
        for (char *rest = text.data; r >= 0 && rest;) {
                const char *line = strsep(&rest, "\n");
                if (*line && !mr_starts_with(line, "OK "))
                        fprintf(ctl->out, "%s: %s\n", one->name, line);
        }
        return r < 0 ? r : 0;
}

/* A lost host that was removed may have had this name. Its successor must not take the new host's
 * nodes. */
static int successors_release(const Adding *adding, const Newcomer *one, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *patch = mr_tree_new_map();
        int r = 0;

        mr_tree_set(mr_tree_need_map(patch, "spec"), "replaces", mr_tree_new_null());
        for (size_t i = 0; r >= 0 && !one->is_known && i < mr_tree_size(adding->hosts); i++)
                if (mr_streq(host_text(mr_tree_at(adding->hosts, i), "spec.replaces"), one->name))
                        r = host_send(adding->ctl, "PATCH", mr_tree_key(adding->hosts, i), patch,
                                      false, err);
        return r;
}

static int newcomer_enrol(Adding *adding, Newcomer *one, MrError *err) {
        Ctl *ctl = adding->ctl;
        int r = 0;

        if (needs_package(one)) {
                fprintf(ctl->out, "%s: installing millrace\n", one->name);
                r = host_package_install(&adding->package, &one->login, err);
        }
        if (r >= 0)
                r = host_distributions_copy(ctl, one->name, &one->login, err);
        if (r >= 0)
                r = login_enrol(&one->login, "authorize", adding->key, -1, NULL, err);
        if (r >= 0)
                r = fitness_show(ctl, one, err);
        if (r >= 0)
                r = successors_release(adding, one, err);
        return r < 0 ? r : newcomer_send(adding, one, false, err);
}

static bool is_newcomer(const Adding *adding, const char *name) {
        for (size_t i = 0; i < adding->n; i++)
                if (mr_streq(adding->all[i].name, name))
                        return true;
        return false;
}

/* Takes the label off this command's hosts if it has succeeded, and names the hosts that keep it.
 * Those of others may belong to a command that still runs. */
static int adding_finish(const Adding *adding, bool has_succeeded, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL, *patch = mr_tree_new_map();

        mr_tree_set(labels_of(patch), MR_ADDING_LABEL, mr_tree_new_null());
        int r = hosts_list(adding->ctl, &hosts, err);
        for (size_t i = 0; r >= 0 && i < mr_tree_size(hosts); i++) {
                const char *name = mr_tree_key(hosts, i);
                if (!mr_tree_get(mr_tree_find(mr_tree_at(hosts, i), "metadata.labels", false),
                                 MR_ADDING_LABEL) ||
                    mr_streq(name, adding->replaces))
                        continue;
                if (has_succeeded && is_newcomer(adding, name))
                        r = host_send(adding->ctl, "PATCH", name, patch, false, err);
                else
                        fprintf(adding->ctl->errors,
                                "warning: no new node is placed until a 'millctl host add' with %s "
                                "succeeds, or that host is removed\n",
                                name);
        }
        return r;
}

int hosts_add(Ctl *ctl, char **logins, size_t n, const char *replaces, MrError *err) {
        _cleanup_(adding_done) Adding adding = {
                .ctl = ctl,
                .replaces = replaces,
                .zones = mr_tree_new_list(),
                .package = {.given = ctl->options.package},
                .all = mr_new(Newcomer, n),
                .n = n,
        };

        int r = 0;
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = newcomer_parse(&adding.all[i], logins[i], err);
        if (r >= 0)
                r = standbys_read(&adding, err);
        if (r >= 0)
                r = zones_read(&adding, err);
        n = adding.n;
        if (r >= 0)
                r = hosts_list(ctl, &adding.hosts, err);
        /* A spare needs no login. The name of an offline Host may mean a reinstalled machine. */
        if (r >= 0 && replaces && host_answers(mr_tree_get(adding.hosts, logins[0])))
                return spare_assign(ctl, adding.hosts, logins[0], replaces, err);
        if (r >= 0)
                r = brain_need(&adding.key, &adding.term, err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = newcomer_check(&adding, i, err);
        if (r >= 0 && replaces && adding.all[0].is_known)
                return spare_assign(ctl, adding.hosts, adding.all[0].name, replaces, err);
        if (r < 0 || ctl->options.dry_run)
                return r;
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = newcomer_enrol(&adding, &adding.all[i], err);
        for (size_t i = 0; r >= 0 && i < n; i++)
                r = host_wait(ctl, adding.all[i].name, NULL, err);
        if (r < 0)
                (void) adding_finish(&adding, false, NULL);
        else
                r = adding_finish(&adding, true, err);
        for (Newcomer *one = adding.all; r >= 0 && one < adding.all + n; one++)
                if (one->is_standby)
                        r = standby_make(ctl, mr_tree_get(adding.hosts, one->name), &one->login,
                                         err);
        return r;
}
