#pragma once

/* Who has rights without an ACL, by the spec and on a node, and what a user and its cluster tell
 * each other. An ACL changes at once, but an authorizer and its options only with a restart. */

#include "plugins/common/in-force.h"
#include "plugins/kafka/kafka.h"

#define AUTHORIZER_OPTION "authorizer.class.name"
#define SUPER_USERS_OPTION "super.users"
#define EVERYONE_OPTION "allow.everyone.if.no.acl.found"
/* How many entries at the end of super.users are temporary. Kafka ignores this option. */
#define TEMPORARY_OPTION "millrace.temporary.super.users"

typedef enum Rights {
        RIGHTS_OF_ACLS,
        RIGHTS_UNLESS_ACL, /* also each resource that has no ACL */
        RIGHTS_ALL,
} Rights;

Rights rights_in_spec(const MrResource *kafka, const char *principal, MrArena *arena);
Rights rights_on_node(const InForce *one, const char *principal);
bool lacks_authorizer(const MrTree *settings);

/* The two parts of super.users. Each may be NULL. */
typedef struct SuperUsers {
        const char *lasting, *temporary;
} SuperUsers;

/* `count` is the value of TEMPORARY_OPTION. Both may be NULL. */
SuperUsers super_users_split(MrArena *arena, const char *list, const char *count);
SuperUsers super_users_of(MrArena *arena, const MrTree *settings);
/* A new set of the principals in such a value. */
MrTree *super_users_set(const char *list);

/* The note of a user is one of these words, a blank and a principal; see internal/tenant-notes.h.
 */
typedef enum AclState {
        ACLS_ABSENT,  /* the spec has no spec.authorization */
        ACLS_WAITING, /* the spec allows something, and Kafka is not known to match it */
        ACLS_STORED,
        ACLS_CLEARING, /* like the last two, but the spec allows nothing */
        ACLS_CLEARED,
        ACLS_REFUSED,
        ACLS_LEAVING, /* Kafka cannot delete them now, so the cluster must record the principal */
        _ACLS_MAX,
} AclState;

extern const char *const acl_states[_ACLS_MAX];

/* Keys of the cluster's notice. */
#define NOTICE_NO_ACLS "noAcls"    /* true: Kafka cannot write ACLs now */
#define NOTICE_RECORDED "recorded" /* the set of leaving principals that its status has */
