/* Finds the brokers' ZooKeeper ensemble. If it cannot be adopted as a whole, it stays external. */

#include <strings.h>

#include "private.h"

#define SERVER "server."
#define LOOPBACK "localhost|127\\..*|::1"
#define ELSEWHERE "server\\..*|dataDir|dataLogDir|clientPort"
#define ORDINARY                                                                                   \
        "tickTime|(init|sync)Limit|autopurge\\..*|admin\\..*|maxClientCnxns|m..SessionTimeout|"    \
        "snapCount"
#define UNSUPPORTED                                                                                \
        "(secureClientPort|dynamicConfigFile|(group|weight)\\.[0-9]+)=.+|(sslQuorum|"              \
        "reconfigEnabled|(client\\.)?portUnification)=true|(peerType|server\\.[0-9]+)=.*("         \
        "observer|\\|).*"

static const char *server_line(Survey *survey, const Found *member, int64_t id) {
        return found_option(member, mr_arena_strf(survey->arena, SERVER "%" PRId64, id));
}

/* HOST:PORT:PORT of a server, as this member has it. */
static const char *server_of(Survey *survey, const Found *member, int64_t id) {
        const char *line = server_line(survey, member, id);

        if (!line)
                return NULL;
        const char *role = strstr(line, ":participant");
        return mr_arena_strndup(survey->arena, line,
                                role ? (size_t) (role - line) : strcspn(line, ";"));
}

static bool is_wildcard(const char *server) {
        return server && mr_matches(server, "(0\\.0\\.0\\.0|\\[::\\]):.*");
}

/* The server's line may end with ";PORT" or ";ADDRESS:PORT". */
static Endpoint client_endpoint(Survey *survey, const Found *member) {
        const char *rest = strchr(server_line(survey, member, member->id) ?: "", ';');

        if (rest && strchr(rest, ':'))
                return endpoint_read(survey, rest + 1);
        return (Endpoint){
                .port = survey_number(rest ? rest + 1 : found_option(member, "clientPort"))};
}

static bool has_name(Survey *survey, const Found *member, const char *name) {
        static const char *const paths[] = {"name", "host.hostname", "host.fqdn", "host.address"};

        if (mr_matches(name, LOOPBACK))
                return member->host == survey->broker->host;
        for (size_t i = 0; i < MR_ELEMENTS(paths); i++)
                if (strcasecmp(mr_tree_find_string(member->host, paths[i]) ?: "", name) == 0)
                        return true;
        FOUND_EACH (other, survey->members)
                if (mr_starts_with(server_of(survey, member, other->id) ?: "",
                                   mr_arena_strf(survey->arena, "%s:", name)))
                        return true;
        return mr_tree_has_string(mr_tree_find(member->host, "host.addresses", false), name);
}

static const Found *find_any_member(Survey *survey, const MrTree *addresses) {
        MR_TREE_EACH (address, addresses) {
                Endpoint wanted = endpoint_read(survey, mr_tree_string(address));
                FOUND_EACH (member, survey->members)
                        if (client_endpoint(survey, member).port ==
                                    (wanted.port < 0 ? 2181 : wanted.port) &&
                            has_name(survey, member, wanted.host))
                                return member;
        }
        return NULL;
}

/* Returns the number of its servers, or 0 if the other member names different ones. */
static size_t count_servers(Survey *survey, const Found *member, const Found *other) {
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(member->options); i++) {
                const char *key = mr_tree_key(member->options, i);
                if (!mr_starts_with(key, SERVER))
                        continue;
                int64_t id = survey_number(key + strlen(SERVER));
                const char *a = server_of(survey, member, id), *b = server_of(survey, other, id);
                if (!b || !(mr_streq(a, b) || is_wildcard(a) || is_wildcard(b)))
                        return 0;
                n++;
        }
        return n;
}

static const char *member_obstacle(Survey *survey, const Found *member) {
        MR_TREE_EACH (item, member->options) {
                const char *key = mr_tree_key(member->options, item_at),
                           *value = mr_tree_string(item);
                if (survey_is_secret(key, value) ||
                    mr_matches(mr_arena_strf(survey->arena, "%s=%s", key, value), UNSUPPORTED))
                        return mr_arena_strf(survey->arena, "millrace cannot keep its option %s",
                                             key);
        }
        if (mr_tree_get(member->host, "name") && mr_matches(client_endpoint(survey, member).host ?: found_option(member, "clientPortAddress") ?: "", LOOPBACK))
                return "it listens only on loopback, where millraced cannot ask it";
        return found_obstacle(survey, member)
                       ?: directory_obstacle(survey, found_option(member, "dataDir") ?: "");
}

/* Keeps the members of that ensemble. Returns why it stays external, or NULL. */
static const char *choose_members(Survey *survey, const MrTree *addresses) {
        const Found *any = find_any_member(survey, addresses);
        const char *why = NULL;
        size_t n = 0;

        if (!any)
                return "no server of zookeeper.connect was found on these hosts";
        Found first = *any;
        FOUND_EACH (member, survey->members)
                if (member->process == first.process || count_servers(survey, &first, member) > 1) {
                        why = why ?: member_obstacle(survey, member);
                        survey->members.items[n++] = *member;
                }
        survey->members.n = n;
        if (!why && n != (count_servers(survey, &first, &first) ?: 1))
                return "some of its servers were not found; to adopt it, inspect their hosts too";
        return why;
}

static void add_server(Survey *survey, Found *member, MrTree *entry) {
        const char *server = survey->members.n > 1 ? server_of(survey, member, member->id) : NULL;
        Endpoint client = client_endpoint(survey, member);

        if (is_wildcard(server))
                mr_tree_set_string(mr_tree_need_map(entry, "config"), "quorumListenOnAllIPs",
                                   "true");
        FOUND_EACH (other, survey->members)
                if (is_wildcard(server))
                        server = server_of(survey, other, member->id);
        mr_tree_set_string(entry, "server", server);
        mr_tree_set_int(entry, "clientPort", client.port);
        if (client.host)
                mr_tree_set_string(mr_tree_need_map(entry, "config"), "clientPortAddress",
                                   client.host);
}

static void add_member(Survey *survey, Found *member, MrTree *section, MrTree *inherited) {
        MrTree *entry = found_entry(survey, member, "ZooKeeper",
                                    mr_tree_need_list(inherited, "members")),
               *java = found_java(survey, member);

        found_note_changes(survey, member);
        add_server(survey, member, entry);
        MR_TREE_EACH (item, member->options) {
                const char *key = mr_tree_key(member->options, item_at),
                           *value = mr_tree_string(item);
                MrTree *place = !founds_agree(survey->members, key, value, false) ? entry
                                : mr_matches(key, ORDINARY)                       ? section
                                                                                  : inherited;
                if (*value && mr_matches(key, "data(Log)?Dir"))
                        mr_tree_set_string(entry, key, found_path(survey, member, value));
                else if (!mr_matches(key, ELSEWHERE) && mr_matches(key, "[A-Za-z0-9._-]+"))
                        mr_tree_set_string(mr_tree_need_map(place, "config"), key, value);
        }
        if (member == survey->members.items)
                mr_tree_set(section, "jvmOptions", mr_tree_copy(java));
        else if (!mr_tree_equal(java, mr_tree_get(section, "jvmOptions")))
                survey_note(survey, member->title,
                            "all ZooKeeper servers get the JVM options of %s",
                            survey->members.items->title);
        if (!found_option(member, "admin.enableServer"))
                survey_note(survey, NULL,
                            "ZooKeeper's admin server is turned off, unless you set "
                            "admin.enableServer");
}

/* Brokers may each name other servers, and the spec has one list. */
static const MrTree *set_connect(Survey *survey, MrTree *inherited) {
        const char *first = found_option(survey->broker, "zookeeper.connect") ?: "";
        MrTree *all = survey_own(survey, mr_tree_new_list());

        FOUND_EACH (node, survey->nodes) {
                const char *text = found_option(node, "zookeeper.connect") ?: "";
                const MrTree *addresses = survey_split(
                        survey, mr_arena_strndup(survey->arena, text, strcspn(text, "/")), ',');
                MR_TREE_EACH (address, addresses)
                        if (!mr_tree_has_string(all, mr_tree_string(address)))
                                mr_tree_append(all, mr_tree_copy(address));
        }
        const char *connect = mr_arena_strf(survey->arena, "%s%s", survey_join(survey, all, ","),
                                            first + strcspn(first, "/"));
        mr_tree_set_string(inherited, "connect", connect);
        if (!founds_agree(survey->nodes, "zookeeper.connect", first, true))
                survey_note(survey, NULL, "all brokers get zookeeper.connect=%s", connect);
        return all;
}

void survey_add_ensemble(Survey *survey) {
        MrTree *inherited = mr_tree_need_map(survey->inherited, "zookeeper");
        const char *why = choose_members(survey, set_connect(survey, inherited));

        if (why)
                return survey_note(survey, NULL,
                                   "ZooKeeper is not adopted, and you keep running it: %s", why);
        if (strchr(mr_tree_get_string(inherited, "connect"), '/'))
                survey_note(survey, NULL,
                            "ZooKeeper has a chroot. If others use it too, remove spec.zookeeper "
                            "and spec.inherited.zookeeper.members, so that you keep running it");
        MrTree *section = mr_tree_need_map(survey->spec, "zookeeper"),
               *config = mr_tree_need_map(section, "config");
        const Found *first = survey->members.items;
        /* ZooKeeper's defaults, where millrace has others. */
        mr_tree_set_string(config, "tickTime", "3000");
        mr_tree_set_string(config, "autopurge.purgeInterval", "0");
        mr_tree_set_int(section, "replicas", (int64_t) survey->members.n);
        mr_tree_set(section, "storage", found_volume(first, found_option(first, "dataDir")));
        FOUND_EACH (member, survey->members)
                add_member(survey, member, section, inherited);
        for (size_t i = 0; i < mr_tree_size(first->files); i++)
                mr_tree_append(mr_tree_need_list(inherited, "files"),
                               mr_tree_new_string(mr_tree_key(first->files, i)));
}
