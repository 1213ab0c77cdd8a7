/* Turns the options of a JVM into jvmOptions. */

#include "private.h"

#define NEEDLESS "-server|-Djava\\.awt\\.headless=true"
#define LOGGING                                                                                    \
        "-Xlog.*|-verbose:gc|-XX:.*(PrintGC|GCLog).*|-D(log4j2?\\.configuration|logback\\.|"       \
        "kafka\\.logs\\.dir|zookeeper\\.(log\\.|root\\.logger)).*"
#define JMX "-D(com\\.sun\\.management\\.|java\\.rmi\\.|zookeeper\\.jmx\\.).*"
/* They run commands, or name files that a node cannot reach. */
#define REFUSED "-XX:(On[A-Za-z]*Error|Flags|[A-Za-z]*(File|Path))=.*"
#define VARIABLES                                                                                  \
        "JAVA_TOOL_OPTIONS|JDK_JAVA_OPTIONS|_JAVA_OPTIONS|LD_.*|(AWS|AZURE|GOOGLE|OAUTH|OTEL)_.*"

static const char *name_of(Survey *survey, const char *word) {
        return mr_arena_strndup(survey->arena, word, strcspn(word, "="));
}

static const char *value_of(const char *word) {
        return strchr(word, '=') ? strchr(word, '=') + 1 : "";
}

static bool is_secret(Survey *survey, const char *word) {
        return mr_starts_with(word, "-D") && !mr_matches(word, JMX) &&
               survey_is_secret(name_of(survey, word + 2), value_of(word));
}

const char *found_secret_property(Survey *survey, const Found *node) {
        MR_TREE_EACH_IN (word, node->process, "options")
                if (is_secret(survey, mr_tree_string(word) ?: ""))
                        return name_of(survey, mr_tree_string(word) + 2);
        return NULL;
}

static void set_heap(Survey *survey, const char *word, MrTree *java) {
        const char *size = word + strlen("-Xmx");

        if (mr_matches(size, "[0-9]+[kK]"))
                size = mr_arena_strf(survey->arena, "%" PRId64,
                                     1024 * survey_number(mr_arena_strndup(survey->arena, size,
                                                                           strlen(size) - 1)));
        mr_tree_set_string(java, word[3] == 'x' ? "-Xmx" : "-Xms", size);
}

static void set_property(Survey *survey, Found *node, const char *word, MrTree *java) {
        const char *name = name_of(survey, word), *value = value_of(word);
        MrTree *entry = mr_tree_element(mr_tree_get(java, "javaSystemProperties"), "name", name)
                                ?: tree_add_named(java, "javaSystemProperties", "name", name);

        if (mr_streq(name, JAAS_PROPERTY))
                value = found_reads(survey, node, value + (value[0] == '='));
        else if (value[0] == '/' && mr_matches(name, ".*(Store|location|conf|properties)"))
                value = found_reads(survey, node, value);
        mr_tree_set_string(entry, "value", value);
}

static void read_word(Survey *survey, Found *node, const char *word, MrTree *java) {
        if (mr_matches(word, "-Dcom\\.sun\\.management\\.jmxremote\\.port=.*"))
                survey_note(survey, node->title,
                            "JMX on port %s ends; jmxOptions in the spec opens port 9999",
                            value_of(word));
        if (mr_matches(word, NEEDLESS "|" LOGGING "|" JMX) || is_secret(survey, word))
                return;
        if (mr_matches(word, "-Xm[sx].+"))
                set_heap(survey, word, java);
        else if (mr_matches(word, "-XX:[+-][A-Za-z0-9]+"))
                mr_tree_set_string(mr_tree_need_map(java, "-XX"), word + 5,
                                   word[4] == '+' ? "true" : "false");
        else if (mr_matches(word, "-XX:[A-Za-z0-9]+=.*") && !mr_matches(word, REFUSED))
                mr_tree_set_string(mr_tree_need_map(java, "-XX"), name_of(survey, word + 4),
                                   value_of(word));
        else if (mr_starts_with(word, "-D") && !mr_matches(word, "-D[^=]*te?mpdir=.*"))
                set_property(survey, node, word + 2, java);
        else
                survey_note(survey, node->title, "the JVM option %s is dropped%s",
                            name_of(survey, word),
                            mr_starts_with(word, "-javaagent:")
                                    ? "; metricsConfig in the spec serves metrics on port 9404"
                                    : "");
}

MrTree *found_java(Survey *survey, Found *node) {
        MrTree *java = survey_own(survey, mr_tree_new_map());

        MR_TREE_EACH_IN (word, node->process, "options")
                read_word(survey, node, mr_tree_string(word) ?: "", java);
        MR_TREE_EACH_IN (name, node->process, "variables")
                if (mr_matches(mr_tree_string(name) ?: "", VARIABLES))
                        survey_note(survey, node->title, "the environment variable %s is dropped",
                                    mr_tree_string(name));
        if (!mr_tree_get(java, "-Xmx") &&
            !mr_tree_get(mr_tree_get(java, "-XX"), "MaxRAMPercentage"))
                survey_note(
                        survey, node->title,
                        "the heap has no -Xmx, and gets millrace's default; set it in jvmOptions");
        return java;
}
