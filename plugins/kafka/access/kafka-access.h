#pragma once

/* KafkaAccess: a Secret with all that an application needs to connect, in the application's
 * namespace. Its keys and the choice of its listener are those of Strimzi's Access Operator. */

#include "plugins/kafka/user/user.h"
#include "sdk/binding.h"

#define ACCESS_ANNOTATION MR_CONSENT_ANNOTATION
#define EXEMPTION_KEY "sourceWithoutConsent"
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
        const char *published; /* name of the Secret that it may have already */
        MrPairs values;        /* of its Secret */
        bool knows_user;       /* they have the credentials of the spec's user, if there are any */
} KafkaAccess;

typedef enum AccessState {
        ACCESS_COMPLETE,
        ACCESS_WAITS,   /* a Secret that exists stays */
        ACCESS_REVOKED, /* its user or a consent is gone, so its Secret goes too */
} AccessState;

/* A NULL value is left out. */
static inline void kafka_access_set(KafkaAccess *access, const char *key, const char *value) {
        if (value)
                mr_pairs_set(access->arena, &access->values, key, value);
}

static inline AccessState kafka_access_lacks(KafkaAccess *access, AccessState state,
                                             const char *reason, const char *text) {
        /* A plan shows only warnings, so a new resource also has its mistakes there. */
        if (reason && !mr_streq(reason, REASON_MISSING) && !mr_resource_status(access->resource))
                mr_parts_warn(access->out->parts, reason, "%s", text);
        mr_wait(access->out->parts, (MrWait){MR_GATE_RESOURCE, NULL, reason, text});
        return state;
}

/* credentials.c */
AccessState kafka_access_add_credentials(KafkaAccess *access, const MrResource *user);
/* Whether it has the credentials of a user whose deletion was declined, and whose Secret stays. */
bool kafka_access_has_kept_credentials(const KafkaAccess *access, MrBoundName user);
/* From now on, a value of a user's own Secret needs the consent of that Secret. */
void kafka_access_end_exemption(KafkaAccess *access);

/* spec.c */
extern const MrKind kafka_access_kind;

/* values.c: fills `values`. Unless they are complete, it reports what they lack. */
AccessState kafka_access_collect(KafkaAccess *access);
/* After a wait: applications keep the addresses that they have, but follow the user and the CA. */
MrPairs kafka_access_keep(KafkaAccess *access, MrPairs stored);

/* secret.c */
int kafka_access_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret,
                        MrError *err);

/* secret.c: the values of the Secret that clients have now. */
MrPairs kafka_access_stored(const KafkaAccess *access);
