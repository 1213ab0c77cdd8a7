#pragma once

/* During a change, an application keeps what both specs give it, and gets nothing that neither
 * gives. A case is one line: a cluster with its first set of resources, and the commits to it.
 *
 *      hosts-dual orders.ms=720h; commit orders.ms=- hours=720
 *
 * sets.c has the settings that make a set, and "-" removes one. The steps are in run.c, and those
 * of slips work too. After a semicolon, the change has ended. Steps that " & " joins do not wait.
 */

#include "sim/slips/slips.h"
#include "sim/world/messages/applications.h"

/* --- sets.c. A set is a map: "KIND/NAME" → document. */

/* Applies words such as "acls=on hours=-" to a map of settings. Destroys the words. */
void settings_edit(MrTree *settings, char *words);
MrTree *set_of(const SlipCluster *cluster, const MrTree *settings);

/* --- promises.c: what one set says, by the manual and by Kafka's rules. */

/* A listener, as an application sees it. */
typedef struct Endpoint {
        int port;
        const char *protocol;
        bool wants_certificate;
} Endpoint;

typedef struct Login {
        const char *resource; /* the name of its KafkaUser; NULL: it is anonymous */
        const char *name;     /* in Kafka */
        bool is_scram;
} Login;

const MrTree *set_listeners(const MrTree *set);
Endpoint endpoint_of(const MrTree *listener);
Login login_of(MrArena *arena, const MrTree *user);
bool set_has_user(const MrTree *set, Login login);
/* The name that the set's listener gives to a client with valid credentials. NULL: refused. */
const char *set_authenticates(const MrTree *set, Endpoint endpoint, Login login);
bool set_authorizes(const MrTree *set, const char *name, const char *topic, bool reads);
/* Whether the set's KafkaAccess has this login, and may use this listener. */
bool set_offers_access(const MrTree *set, Login login, const MrTree *listener);

typedef struct TopicLimits {
        int64_t retention_ms, message_bytes;
        int64_t own_ms;        /* the retention.ms of the topic itself, or 0 */
        bool survives_restart; /* it has more replicas than its minimum */
} TopicLimits;

TopicLimits set_limits(const MrTree *set, const char *topic);

/* --- oracle.c. It reads the sets and the world, and never a plan. */

typedef struct Oracle Oracle;

Oracle *oracle_new(Sim *sim);
Oracle *oracle_free(Oracle *oracle);
/* A change to this set begins. The earlier sets still count. */
void oracle_add(Oracle *oracle, const MrTree *set);
/* The same for a mix of two sets, which lasts only seconds. `before` is the first of the two. */
void oracle_add_mix(Oracle *o, const MrTree *set, const MrTree *before);
/* The change has ended, so only this set counts. Applications read their addresses again. */
void oracle_settle(Oracle *oracle, const MrTree *set);

/* --- generate.c. The caller frees the line. */

char *commits_draw(uint64_t seed);

/* --- run.c. Plays the line in a process of its own, and prints a failure. */

bool commits_pass(const char *line, SlipOptions options);
