#include "private.h"

#define PROTOCOL "inter.broker.protocol.version"

/* Writes down the defaults that the spec needs. The protocol must not rise with an upgrade. */
static void add_defaults(Survey *survey, Found *node) {
        const char *version = survey->broker->version;

        if (!found_option(node, "listeners"))
                mr_tree_set_string(node->options, "listeners", "PLAINTEXT://:9092");
        if (!node->is_kraft && !found_option(node, PROTOCOL))
                mr_tree_set(
                        node->options, PROTOCOL,
                        mr_tree_new_string_n(version, (size_t) (strrchr(version, '.') - version)));
}

static const char *quorum_of(const Survey *survey) {
        bool has_voters = found_option(survey->broker, "controller.quorum.voters");

        if (!survey->broker->is_kraft)
                return "zookeeper";
        return mr_tree_get_int(survey->args->live, "kraft_version", !has_voters) > 0 ? "dynamic"
                                                                                     : "static";
}

static void add_authorization(Survey *survey, MrTree *server) {
        const char *name = found_option(survey->broker, "authorizer.class.name");

        if (!name)
                return;
        MrTree *authorization = mr_tree_need_map(server, "authorization");
        bool is_simple =
                mr_matches(name, "(org\\.apache\\.)?kafka\\..*\\.(Acl|Standard)Authorizer");
        mr_tree_set_string(authorization, "type", is_simple ? "simple" : "custom");
        mr_tree_set_string(authorization, "authorizerClass", is_simple ? NULL : name);
}

static void add_notes(Survey *survey) {
        const char *error = mr_tree_get_string(survey->args->live, "error");
        size_t n_users = tree_count(survey->args->live, "users"), n_brokers = 0;

        FOUND_EACH (node, survey->nodes)
                n_brokers += node->is_broker;
        if (n_brokers == 1)
                survey_note(survey, NULL, "there is one broker, so clients wait while it restarts");
        survey_note(survey, NULL,
                    "logs go to the journal, and the old log4j settings are not used; see 'millctl "
                    "logs'");
        survey_note(survey, NULL, "the limits and environment of the old units are not copied");
        survey_note(survey, NULL, "topics are imported as KafkaTopics, once all nodes have moved");
        if (n_users > 0)
                survey_note(survey, NULL,
                            "users with a password or ACLs (%zu) stay as they are, and are "
                            "reported until they get a KafkaUser",
                            n_users);
        if (survey->broker->is_kraft)
                survey_note(survey, NULL,
                            "after 'finish', an older metadata version rises to that of Kafka %s; "
                            "spec.kafka.metadataVersion prevents that",
                            survey->broker->version);
        if (error)
                survey_note(survey, NULL,
                            "the brokers could not be asked: %s. millraced must reach them from "
                            "this host. The spec may lack nodes, so correct that and inspect again",
                            error);
}

static void add_cluster(Survey *survey) {
        MrTree *spec = survey->spec = mr_tree_new_map(), *server = mr_tree_need_map(spec, "kafka"),
               *operators = mr_tree_need_map(spec, "entityOperator");

        survey->inherited = mr_tree_need_map(spec, "inherited");
        mr_tree_set_string(server, "version", survey->broker->version);
        mr_tree_set_string(survey->inherited, "version", survey->broker->version);
        mr_tree_set_string(survey->inherited, "clusterId", survey->broker->cluster_id);
        mr_tree_set_string(survey->inherited, "quorum", quorum_of(survey));
        mr_tree_set_string(survey->inherited, "internalTraffic", "inherited");
        mr_tree_need_map(operators, "topicOperator");
        mr_tree_need_map(operators, "userOperator");
        add_authorization(survey, server);
        survey_add_listeners(survey);
        survey_add_pools(survey);
        survey_add_nodes(survey);
        if (!survey->broker->is_kraft)
                survey_add_ensemble(survey);
        mr_tree_set(survey_add_document(survey, "Kafka", survey->args->name), "spec", spec);
}

Translation translate(const TranslateArgs *args) {
        _cleanup_(mr_arena_wipep) MrArena *arena = mr_arena_new();
        _cleanup_(mr_tree_freep) MrTree *owned = mr_tree_new_list();
        Survey survey = {args, .arena = arena, .owned = owned};

        survey.out = (Translation){.documents = mr_tree_new_list(),
                                   .nodes = mr_tree_new_list(),
                                   .notes = mr_tree_new_map(),
                                   .blockers = mr_tree_new_map(),
                                   .secrets = mr_tree_new_map(),
                                   .login = mr_tree_new_map()};
        survey_find(&survey);
        if (survey_choose(&survey)) {
                FOUND_EACH (node, survey.nodes)
                        add_defaults(&survey, node);
                survey_check(&survey);
                survey_find_login(&survey);
                add_cluster(&survey);
                add_notes(&survey);
        }
        survey_check_consents(&survey);
        free(survey.nodes.items);
        free(survey.members.items);
        return survey.out;
}

void translation_done(Translation *translation) {
        mr_tree_free(translation->documents);
        mr_tree_free(translation->nodes);
        mr_tree_free(translation->notes);
        mr_tree_free(translation->blockers);
        mr_tree_free(translation->secrets);
        mr_tree_free(translation->login);
        *translation = (Translation){};
}
