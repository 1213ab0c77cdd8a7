#include "inherited-ensemble.h"

#include <stdlib.h>
#include <string.h>

#include "str.h"

#define HOST "([-0-9A-Za-z_.]+|\\[[0-9A-Fa-f:.]+\\])"
#define PORT ":[1-9][0-9]{0,4}"
#define PATH .pattern = "(/[-0-9A-Za-z_.+]+)+/?", .form = "an absolute path"

static const MrField member_fields[] = {
        MR_INT("id", InheritedMember, id, .min = 0, .max = INT32_MAX, .fallback = "1",
               .doc = "The number in its file myid."),
        MR_STRING("host", InheritedMember, host, .doc = "Its Host. Omit it on a single machine."),
        MR_STRING("service", InheritedMember, service,
                  .doc = "The service that ran it. If its host is lost, keep only the id; the "
                         "member then gets storage from millrace."),
        MR_STRING("dataDir", InheritedMember, data_dir, PATH,
                  .doc = "The directory of its snapshots. millrace never deletes it."),
        MR_STRING("dataLogDir", InheritedMember, data_log_dir, PATH,
                  .doc = "The directory of its transaction log, if that is another one."),
        MR_INT("clientPort", InheritedMember, client_port, .min = 1, .max = UINT16_MAX,
               .fallback = "2181", .doc = "Its port for clients without TLS."),
        MR_STRING("server", InheritedMember, server, .pattern = HOST PORT PORT,
                  .form = "HOST:PORT:PORT",
                  .doc = "Its entry in the list of servers. A standalone server has none."),
        MR_MAP("config", InheritedMember, config, .doc = "Options that only this member has."),
        {},
};

const MrField inherited_ensemble_fields[] = {
        MR_STRING("connect", InheritedEnsemble, connect, .flags = MR_REQUIRED,
                  .pattern = HOST "(" PORT ")?(, *" HOST "(" PORT ")?)*(/[-0-9A-Za-z_./]*)?",
                  .form = "a list of HOST:PORT, with an optional path at its end",
                  .doc = "The option zookeeper.connect of the brokers."),
        MR_INT("secureClientPort", InheritedEnsemble, tls_port, .min = 1024, .max = UINT16_MAX,
               .fallback = "2182", .doc = "The port for clients once internalTraffic is mtls."),
        MR_MAP("config", InheritedEnsemble, config,
               .doc = "Options of all members, including reserved ones such as those for SASL."),
        MR_STRINGS("files", InheritedEnsemble, files, PATH,
                   .doc = "Files on the hosts that the members read, such as a JAAS file."),
        MR_LIST("members", InheritedEnsemble, members.list, InheritedMember, member_fields,
                .max = 255,
                .doc = "The adopted servers. The first is the node NAME-zookeeper-0, so keep their "
                       "order. Without members, millrace does not run the ensemble."),
        {},
};

void inherited_server_ports(const char *server, int64_t ret[2]) {
        char *end;

        ret[0] = strtoll(strchrnul(strchr(server, ']') ?: server, ':') + 1, &end, 10);
        ret[1] = strtoll(end + 1, NULL, 10);
}

static int check_config(const MrPairs *config, MrError *err) {
        MR_EACH (pair, *config)
                if (mr_matches(pair->key, "data(Log)?Dir|(c|secureC)lientPort|dynamicConfigFile|"
                                          "(server|group|weight)\\..*") ||
                    (mr_matches(pair->key, "sslQuorum|portUnification|reconfigEnabled") &&
                     !mr_streq(pair->value, "false")))
                        return mr_fail(err, MR_INVALID, "config",
                                       "%s cannot be inherited as an option; remove it", pair->key);
        return 0;
}

static int check_member(const InheritedEnsemble *ensemble, const InheritedMember *member,
                        MrError *err) {
        int64_t ports[2] = {};

        for (const InheritedMember *other = ensemble->members.items; other < member; other++)
                if (other->id == member->id)
                        return mr_fail(err, MR_INVALID, "id",
                                       "another member has this id; copy it from the file myid");
        if (member->service ? !member->data_dir : member->data_dir || member->server)
                return mr_fail(err, MR_INVALID, NULL,
                               "an adopted member needs service and dataDir; add both, or keep "
                               "only its id");
        if (member->server)
                inherited_server_ports(member->server, ports);
        if ((member->service && !member->server && ensemble->members.n > 1) ||
            ports[0] > UINT16_MAX || ports[1] > UINT16_MAX)
                return mr_fail(err, MR_INVALID, "server",
                               "a member of a quorum needs a host and two ports; copy them from "
                               "its line server.%lld",
                               (long long) member->id);
        return check_config(&member->config, err);
}

int inherited_ensemble_rule(const void *object, MrError *err) {
        const InheritedEnsemble *ensemble = object;

        for (size_t i = 0; i < ensemble->members.n; i++) {
                int r = check_member(ensemble, &ensemble->members.items[i], err);
                if (r < 0)
                        return mr_error_within(err, r, "members[%zu]", i);
        }
        return check_config(&ensemble->config, err);
}

static const MrTree *section_of(const MrResource *resource) {
        return mr_tree_find(resource->tree, INHERITED_ENSEMBLE, false);
}

/* The resource was checked with the same rows when it was read. */
InheritedEnsemble inherited_ensemble(const MrResource *resource, MrArena *arena) {
        const MrTree *section = section_of(resource);
        InheritedEnsemble ensemble = {};

        if (mr_tree_size(section) == 0 ||
            mr_decode(inherited_ensemble_fields, section, arena, &ensemble, NULL, NULL) < 0)
                return (InheritedEnsemble){};
        return ensemble;
}

size_t inherited_ensemble_size(const MrResource *resource) {
        return mr_tree_size(mr_tree_get(section_of(resource), "members"));
}

bool inherited_ensemble_is_external(const MrResource *resource) {
        return mr_tree_size(section_of(resource)) > 0 && inherited_ensemble_size(resource) == 0;
}

const char *inherited_chroot(const MrResource *resource) {
        const char *path =
                strchrnul(mr_tree_get_string(section_of(resource), "connect") ?: "", '/');

        return mr_streq(path, "/") ? "" : path;
}
