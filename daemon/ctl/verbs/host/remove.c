/* The two ends of a parting: the daemon forgets a host, and the host revokes the daemon's key. */

#include <netdb.h>
#include <string.h>

#include "ctl/verbs/host/hosts.h"
#include "kafka/trees.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int empty_check(const MrTree *host, const char *name, MrError *err) {
        const MrTree *nodes = mr_tree_find(host, "status.nodes", false);
        _cleanup_buf_ MrBuf list = {};

        for (size_t i = 0; i < mr_tree_size(nodes); i++)
                mr_buf_printf(&list, "%s%s", i > 0 ? ", " : "",
                              mr_tree_string(mr_tree_at(nodes, i)));
        if (list.size == 0)
                return 0;
        if (host_answers(host) && mr_tree_find_bool(host, "spec.drain", false))
                return mr_fail(err, MR_INVALID, NULL, "%s is drained, but has the nodes %s: %s",
                               name, list.data,
                               host_text(host, "status.conditions[Ready].message") ?: "");
        return mr_fail(err, MR_INVALID, NULL,
                       "%s has the nodes %s; move them with 'millctl host drain %s', or with "
                       "'millctl host replace' if the host is lost",
                       name, list.data, name);
}

/* The keys of the map are the host's names, and the IP addresses that they have now. */
static MrTree *addresses_of(const MrTree *host) {
        const char *names[] = {host_text(host, "spec.address"), host_text(host, "status.address")};
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                struct addrinfo *found = NULL;
                char text[NI_MAXHOST];
                if (!names[i])
                        continue;
                mr_tree_set_bool(all, names[i], true);
                if (getaddrinfo(names[i], NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM},
                                &found) != 0)
                        continue;
                for (const struct addrinfo *one = found; one; one = one->ai_next)
                        if (getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof(text), NULL, 0,
                                        NI_NUMERICHOST) == 0)
                                mr_tree_set_bool(all, text, true);
                freeaddrinfo(found);
        }
        return all;
}

/* The name of another Host with an address of this one, or NULL. */
static const char *other_at_address(const MrTree *hosts, const MrTree *host) {
        _cleanup_(mr_tree_freep) MrTree *own = addresses_of(host);

        MR_TREE_EACH (other, hosts) {
                _cleanup_(mr_tree_freep) MrTree *theirs =
                        other == host ? NULL : addresses_of(other);
                for (size_t i = 0; i < mr_tree_size(theirs); i++)
                        if (mr_tree_get(own, mr_tree_key(theirs, i)))
                                return mr_tree_key(hosts, other_at);
        }
        return NULL;
}

int host_remove(Ctl *ctl, char **words, size_t n _unused_, MrError *err) {
        _cleanup_(mr_tree_freep) MrTree *hosts = NULL;
        const MrTree *host = NULL;

        int r = hosts_list(ctl, &hosts, err);
        if (r >= 0)
                r = hosts_find(hosts, words[0], &host, err);
        if (r >= 0)
                r = empty_check(host, words[0], err);
        if (r >= 0)
                r = host_send(ctl, "DELETE", words[0], NULL, false, err);
        if (r < 0)
                return r;
        const char *other = other_at_address(hosts, host);
        if (other)
                fprintf(ctl->out, "%s: removed; host %s has its address, so run nothing there\n",
                        words[0], other);
        else
                fprintf(ctl->out,
                        "%s: removed; to revoke this daemon's key, run 'millctl host leave' "
                        "there\n",
                        words[0]);
        return 0;
}

int host_leave(Ctl *ctl, char **words _unused_, size_t n _unused_, MrError *err) {
        _cleanup_(login_done) Login here = {.is_here = true, .host = mr_strdup("this host")};
        _cleanup_buf_ MrBuf nodes = {};

        int r = login_enrol(&here, "leave", NULL, -1, &nodes, err);
        if (r < 0)
                return r;
        fprintf(ctl->out, "No other host can manage this one now.\n");
        const int length = (int) strcspn(mr_buf_text(&nodes), "\n");
        if (length > 0)
                fprintf(ctl->errors,
                        "warning: this cuts off the nodes %.*s; they keep running, but nothing "
                        "repairs them or renews their certificates. To undo it, run 'millctl host "
                        "add' for this host on the control host\n",
                        length, nodes.data);
        return 0;
}
