#pragma once

#include <string.h>

#include "kafka/trees.h"
#include "sdk/java-properties.h"
#include "translate.h"

#define JAAS_PROPERTY "java.security.auth.login.config"

/* A process of Kafka or ZooKeeper. */
typedef struct Found {
        const MrTree *host, *process;
        const char *title; /* "kafka.service on h1" */
        MrTree *options;   /* trimmed; NULL if its configuration is unreadable */
        MrTree *files;     /* a map with the other paths that it reads */
        int64_t id;        /* -1: unknown */
        /* Kafka only */
        const char *cluster_id, *version;
        const MrTree *log_dirs;
        bool is_broker, is_controller, is_kraft;
} Found;

typedef struct Founds {
        Found *items; /* sorted by id */
        size_t n, allocated;
} Founds;

#define FOUND_EACH(node, list)                                                                     \
        for (Found *node = (list).items; node && node < (list).items + (list).n; node++)

typedef struct Survey {
        const TranslateArgs *args;
        Translation out;
        MrArena *arena;
        MrTree *owned;
        Founds nodes, members;
        const Found *broker; /* the first one */
        MrTree *spec, *inherited;
} Survey;

/* report.c. `who` may be NULL. Equal texts are merged. */
void survey_note(Survey *survey, const char *who, const char *format, ...) _printf_(3, 4);
void survey_block(Survey *survey, const char *who, const char *format, ...) _printf_(3, 4);
/* The keys of a map or the strings of a list. */
const char *survey_join(Survey *survey, const MrTree *tree, const char *separator);

/* found.c. The survey owns all results. */
void survey_find(Survey *survey);
MrTree *survey_own(Survey *survey, MrTree *take_tree);
const MrTree *survey_split(Survey *survey, const char *text, char separator);
int64_t survey_number(const char *text);                      /* -1 unless it is an id or a port */
const char *found_option(const Found *node, const char *key); /* NULL if empty */
const char *found_property(const Found *node, const char *name);             /* of the JVM */
const char *found_path(Survey *survey, const Found *node, const char *path); /* absolute */
const char *found_encoded(const Found *node, const char *path);
const char *found_text(Survey *survey, const Found *node, const char *path);
MrTree *found_properties(Survey *survey, const Found *node, const char *path);
/* Adds the path to its files, and returns it as an absolute one. */
const char *found_reads(Survey *survey, Found *node, const char *path);
/* Appends its entry to a list of spec.inherited, and its line to the report. */
MrTree *found_entry(Survey *survey, const Found *node, const char *role, MrTree *list);
bool founds_agree(Founds list, const char *key, const char *value, bool only_brokers);

/* checks.c */
/* Keeps the nodes of one cluster. False if there is nothing to translate. */
bool survey_choose(Survey *survey);
void survey_check(Survey *survey);
void survey_check_consents(Survey *survey);
/* Why millrace cannot run this process, with the way forward; or NULL. */
const char *found_obstacle(Survey *survey, const Found *node);
const char *directory_obstacle(Survey *survey, const char *path); /* the same */
void found_note_changes(Survey *survey, const Found *node);

/* listeners.c */
typedef struct Endpoint {
        const char *name, *host;
        int64_t port;
} Endpoint;
/* Reads "NAME://HOST:PORT" or "HOST:PORT". */
Endpoint endpoint_read(Survey *survey, const char *text);
const char *survey_lower(Survey *survey, const char *text);
const char *listener_protocol(Survey *survey, const Found *node, const char *name);
/* The listener's own value, or else the broker's. */
const char *listener_option(Survey *survey, const Found *node, const char *name, const char *key);
void survey_add_listeners(Survey *survey);

/* java.c: returns jvmOptions. */
MrTree *found_java(Survey *survey, Found *node);
/* The name of a system property that holds a password, or NULL. */
const char *found_secret_property(Survey *survey, const Found *node);

/* options.c */
bool survey_is_secret(const char *key, const char *value);
void survey_add_nodes(Survey *survey);

/* pools.c */
void survey_add_pools(Survey *survey);
MrTree *survey_add_document(Survey *survey, const char *kind, const char *name);
MrTree *found_volume(const Found *node, const char *path); /* the caller frees it */

void survey_add_ensemble(Survey *survey);
void survey_find_login(Survey *survey);
/* Adds them to the files that the brokers read. */
void survey_find_keytabs(Survey *survey, const char *listener);

/* jaas.c: the options of the first login module of a section, or for NULL of sasl.jaas.config. The
 * caller frees the map. NULL: there is no such section. */
MrTree *jaas_options(const char *text, const char *section);
