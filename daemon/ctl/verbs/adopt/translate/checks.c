/* Finds what cannot be adopted. The operand checks the resulting spec, such as its release. */

#include <strings.h>

#include "base/host-paths.h"
#include "private.h"

#define MIRROR "create a new cluster, and copy the data with a KafkaMirrorMaker2"

static const char *unreadable(Survey *survey, const Found *node, const char *path) {
        const MrTree *file = mr_tree_get(mr_tree_get(node->process, "files"), path);

        return mr_arena_strf(
                survey->arena,
                "%s cannot be read as the node's user: %s; correct that, and inspect again", path,
                mr_tree_get_string(file, "error") ?: "it is missing or malformed");
}

static const char *supervisor_obstacle(const Found *node) {
        const char *unit = mr_tree_get_string(node->process, "unit");

        if (!unit ||
            mr_matches(unit,
                       "(crond?|atd|sshd?|rc-local|supervisord?|docker|containerd)\\.service"))
                return "the process has no systemd service of its own, so it could not be handed "
                       "back; write a unit with User= and the start script as ExecStart=, and "
                       "restart the nodes with it, one by one";
        return NULL;
}

static const char *user_obstacle(const Found *node) {
        if (mr_tree_get_int(node->process, "uid", 0) == 0)
                return "the process runs as root, and millrace's nodes never do; node by node, "
                       "stop it, give its data and logs to a system user, and set User= in its "
                       "unit";
        return NULL;
}

static const char *secret_obstacle(Survey *survey, const Found *node) {
        const char *name = found_secret_property(survey, node);

        return name ? mr_arena_strf(
                              survey->arena,
                              "-D%s puts a secret on the command line, which millrace never does; "
                              "move it into the configuration file, and restart the node",
                              name)
                    : NULL;
}

/* What hostd would refuse. The two obstacles above imply some of it, and have better advice. */
static const MrTree *host_obstacles(const Found *node) {
        return supervisor_obstacle(node) || user_obstacle(node)
                       ? NULL
                       : mr_tree_get(node->process, "obstacles");
}

const char *found_obstacle(Survey *survey, const Found *node) {
        return supervisor_obstacle(node) ?: user_obstacle(node) ?: secret_obstacle(survey, node) ?: mr_tree_string(mr_tree_at(host_obstacles(node), 0));
}

void found_note_changes(Survey *survey, const Found *node) {
        const char *path = mr_tree_string(mr_tree_at(mr_tree_get(node->process, "arguments"), 0))
                                   ?: "",
                   *groups = mr_tree_get_string(node->process, "root_groups");

        if (groups)
                survey_note(survey, node->title,
                            "the node loses the groups %s, which amount to root, unless the "
                            "consent names them with --keep-groups",
                            groups);
        if (mr_tree_get_bool(mr_tree_get(mr_tree_get(node->process, "files"), path), "is_newer",
                             false))
                survey_note(survey, node->title,
                            "%s was changed after the process started; the adoption applies that "
                            "change",
                            path);
}

static void check_software(Survey *survey, const Found *node) {
        if (!node->version)
                survey_block(survey, node->title,
                             "the class path has no kafka_2.13-VERSION.jar that the node's user "
                             "can list, so the release is unknown; run the jars of Apache Kafka "
                             "under their own names");
        else if (mr_ends_with(node->version, "-ce"))
                survey_block(survey, node->title,
                             "this is Confluent Server %s, whose metadata Apache Kafka may not "
                             "read; " MIRROR,
                             node->version);
        else if (mr_ends_with(node->version, "-ccs"))
                survey_block(survey, node->title,
                             "this is Confluent's community build %s; first replace its jars with "
                             "the matching release of Apache Kafka, node by node",
                             node->version);
}

const char *directory_obstacle(Survey *survey, const char *path) {
        if (mr_matches(path, "/(tmp|var/tmp|run)(/.*)?"))
                return mr_arena_strf(survey->arena,
                                     "the data is in %s, which the system cleans up; move it, one "
                                     "stopped node at a time",
                                     path);
        if (!mr_matches(path, "/[A-Za-z0-9._@+/-]+"))
                return mr_arena_strf(survey->arena,
                                     "millrace cannot use the data directory \"%s\"; give it an "
                                     "absolute path of letters, digits and ._@+-",
                                     path);
        return NULL;
}

static void check_directories(Survey *survey, const Found *node) {
        MR_TREE_EACH (dir, node->log_dirs) {
                const char *path =
                        mr_arena_strf(survey->arena, "%s/meta.properties", mr_tree_string(dir));
                const char *obstacle = directory_obstacle(survey, mr_tree_string(dir));
                if (obstacle)
                        survey_block(survey, node->title, "%s", obstacle);
                else if (node->id < 0 ||
                         !mr_tree_get(found_properties(survey, node, path), "cluster.id"))
                        survey_block(survey, node->title, "%s", unreadable(survey, node, path));
        }
}

static void check_process(Survey *survey, const Found *node) {
        const char *path = mr_tree_string(mr_tree_at(mr_tree_get(node->process, "arguments"), 0)),
                   *obstacles[] = {supervisor_obstacle(node), user_obstacle(node),
                                   secret_obstacle(survey, node)};

        for (size_t i = 0; i < MR_ELEMENTS(obstacles); i++)
                if (obstacles[i])
                        survey_block(survey, node->title, "%s", obstacles[i]);
        MR_TREE_EACH (obstacle, host_obstacles(node))
                survey_block(survey, node->title, "%s", mr_tree_string(obstacle) ?: "");
        if (!path)
                return survey_block(survey, node->title,
                                    "the process could not be read; look for a hanging file system "
                                    "or an SELinux denial, and inspect again");
        check_software(survey, node);
        found_note_changes(survey, node);
        if (user_obstacle(node))
                return;
        if (node->options)
                check_directories(survey, node);
        else
                survey_block(survey, node->title, "%s", unreadable(survey, node, path));
}

bool survey_choose(Survey *survey) {
        MrTree *clusters = survey_own(survey, mr_tree_new_map());
        const char *wanted = survey->args->cluster_id;
        size_t n = 0, n_checked = 0;

        FOUND_EACH (node, survey->nodes) {
                if (wanted && !mr_streq(wanted, node->cluster_id))
                        continue;
                check_process(survey, node);
                n_checked++;
                if (node->cluster_id)
                        mr_tree_set_bool(clusters, node->cluster_id, true);
                if (node->options && node->id >= 0)
                        survey->nodes.items[n++] = *node;
        }
        survey->nodes.n = n;
        FOUND_EACH (node, survey->nodes)
                if (mr_tree_size(clusters) > 1 && node->cluster_id)
                        survey_block(survey, node->title,
                                     "the hosts run several clusters; choose this one with "
                                     "--cluster-id %s",
                                     node->cluster_id);
                else if (!survey->broker && node->is_broker && node->cluster_id && node->version)
                        survey->broker = node;
        if (!survey->broker && (n_checked == 0 || mr_tree_size(survey->out.blockers) == 0))
                survey_block(survey, NULL,
                             "no broker%s%s runs on these hosts, other than millrace's own; start "
                             "the cluster, and add its hosts with 'millctl host add'. After the "
                             "loss of a control host, run 'millctl host leave' on each host first",
                             wanted ? " of the cluster " : "", wanted ?: "");
        return survey->broker;
}

static void require_node(Survey *survey, const char *id, const char *address) {
        FOUND_EACH (node, survey->nodes)
                if (node->id == survey_number(id))
                        return;
        if (!mr_tree_get(survey->args->unseen, id))
                survey_block(survey, address,
                             "node %s belongs to the cluster, but was not found; start it, add its "
                             "host with 'millctl host add', and inspect all hosts together",
                             id);
}

static void check_members(Survey *survey) {
        const MrTree *voters = survey_split(
                             survey, found_option(survey->broker, "controller.quorum.voters"), ','),
                     *live = mr_tree_get(survey->args->live, "nodes");

        MR_TREE_EACH (voter, voters) {
                const char *text = mr_tree_string(voter), *at = strchr(text, '@');
                if (at)
                        require_node(survey,
                                     mr_arena_strndup(survey->arena, text, (size_t) (at - text)),
                                     endpoint_read(survey, at + 1).host);
        }
        MR_TREE_EACH (address, live)
                require_node(survey, mr_tree_key(live, address_at), mr_tree_string(address));
}

static bool shares_unit(const Found *node, Founds list) {
        FOUND_EACH (other, list)
                if (other != node && mr_streq(other->title, node->title))
                        return true;
        return false;
}

void survey_check(Survey *survey) {
        const Found *first = survey->broker;

        check_members(survey);
        FOUND_EACH (node, survey->nodes) {
                if (node->version && !mr_streq(node->version, first->version))
                        survey_block(
                                survey, node->title,
                                "the releases %s and %s are mixed; complete that upgrade first",
                                node->version, first->version);
                if (node->is_kraft != first->is_kraft ||
                    strcasecmp(found_option(node, "zookeeper.metadata.migration.enable") ?: "",
                               "true") == 0)
                        survey_block(survey, node->title,
                                     "a migration to KRaft is in progress; finalize it or roll it "
                                     "back first");
                if (node > survey->nodes.items && node[-1].id == node->id)
                        survey_block(survey, node->title,
                                     "%s has the same node id; stop the process that is not part "
                                     "of the cluster",
                                     node[-1].title);
                if (shares_unit(node, survey->nodes) || shares_unit(node, survey->members))
                        survey_block(survey, node->title,
                                     "one unit runs several nodes, so they cannot stop singly; "
                                     "give each its own unit");
        }
}

/* A service without consent may be a missing node, or belong to another cluster. */
void survey_check_consents(Survey *survey) {
        bool is_blocked = mr_tree_size(survey->out.blockers) > 0;

        MR_TREE_EACH (host, survey->args->hosts)
                MR_TREE_EACH_IN (item, host, "withheld") {
                        const char *service = mr_tree_string(item) ?: "",
                                   *who = mr_tree_get_string(host, "name") ?: "this host";
                        (is_blocked ? survey_block : survey_note)(
                                survey, who, "%s",
                                !mr_matches(service, HOST_SERVICE_PATTERN)
                                        ? "a process of Kafka or ZooKeeper runs outside a service; "
                                          "if it belongs to the cluster, give it a unit with User="
                                        : mr_arena_strf(
                                                  survey->arena,
                                                  "%s was not read, because root has not "
                                                  "consented and cannot log in. To adopt it, "
                                                  "run 'millctl adopt consent %s' on its host "
                                                  "as root, and inspect again",
                                                  service, service));
                }
}
