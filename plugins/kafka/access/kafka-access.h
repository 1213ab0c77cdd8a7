#pragma once

/* KafkaAccess: a Secret with all that an application needs to connect, in the application's
 * namespace. Its keys and the choice of its listener are those of Strimzi's Access Operator. */

#include "plugins/kafka/user/user.h"
#include "sdk/binding.h"

#define ACCESS_ANNOTATION "millrace.io/access-namespaces"
#define SERVERS_KEY "bootstrap.servers"
#define REASON_MISSING "MissingKubernetesResource"

typedef struct AccessReference {
        const char *name, *ns;
        const char *listener;     /* of a Kafka */
        const char *kind, *group; /* of a user */
} AccessReference;

typedef struct AccessSpec {
        AccessReference *kafka, *user;
        const char *secret;
        MrUnread unread;
} AccessSpec;

/* One pass over a KafkaAccess. */
typedef struct KafkaAccess {
        const MrResource *resource;
        const AccessSpec *spec;
        const MrFacts *facts;
        MrDesired *out;
        MrArena *arena;
        MrPairs values;  /* of its Secret */
        bool knows_user; /* they have the credentials of the spec's user, if there are any */
} KafkaAccess;

typedef enum AccessState {
        ACCESS_COMPLETE,
        ACCESS_WAITS,   /* a Secret that exists stays */
        ACCESS_REVOKED, /* its user or that user's consent is gone, so its Secret goes too */
} AccessState;

/* spec.c */
extern const MrKind kafka_access_kind;

/* values.c: fills `values`. Unless they are complete, it reports what they lack. */
AccessState kafka_access_collect(KafkaAccess *access);
/* After a wait: applications keep the addresses that they have, but follow the user and the CA. */
MrPairs kafka_access_keep(KafkaAccess *access, MrPairs stored);

/* secret.c */
int kafka_access_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                        MrError *err);
