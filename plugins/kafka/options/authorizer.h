#pragma once

/* Who has rights without an ACL, by the spec and on a node, and what a user and its cluster tell
 * each other. An ACL changes at once, but an authorizer and its options only with a restart. */

#include "plugins/common/in-force.h"
#include "plugins/kafka/spec/kafka.h"

#define AUTHORIZER_OPTION "authorizer.class.name"
#define SUPER_USERS_OPTION "super.users"
#define EVERYONE_OPTION "allow.everyone.if.no.acl.found"
/* How many entries at the end of super.users are temporary. Kafka ignores this option. */
#define TEMPORARY_OPTION "millrace.temporary.super.users"
/* Likewise: EVERYONE_OPTION is true only until Kafka has the users' ACLs. */
#define TEMPORARY_EVERYONE_OPTION "millrace.temporary.allow.everyone"

/* Kafka trims these from each entry of super.users. */
#define SUPER_USERS_BLANKS " \t\r\n"

typedef enum Rights {
        RIGHTS_OF_ACLS,
        RIGHTS_UNLESS_ACL, /* also each resource that has no ACL */
        RIGHTS_ALL,
} Rights;

/* For the principal "", it needs no arena, and tells what every user has. */
Rights rights_in_spec(const MrResource *kafka, const char *principal, MrArena *arena);
Rights rights_on_node(const InForce *one, const char *principal);
bool lacks_authorizer(const MrTree *settings);

/* A node with an authorizer is lenient if it has EVERYONE_OPTION. `kafka` may be NULL. */
typedef struct Leniency {
        bool is_everywhere; /* some node is lenient, and every other one lacks an authorizer */
        bool ends;          /* some node is lenient, and the spec is not */
        bool is_temporary;  /* a node has TEMPORARY_EVERYONE_OPTION */
} Leniency;

Leniency leniency_of(const MrFacts *facts, const MrResource *kafka);
/* Whether a lenient node lacks a super user of the spec. */
bool leniency_lacks_super_user(const MrFacts *facts, const MrResource *kafka, MrArena *arena);
/* What lenient nodes must restart with before a resource may lose its last ACL, or NULL. */
const char *leniency_awaits(const MrFacts *facts, const MrResource *kafka, MrArena *arena);

/* A placeholder is a denial for this address, which no client has. It only keeps its resource
 * closed on a lenient node. */
#define PLACEHOLDER_HOST "0.0.0.0"
bool has_only_placeholders(const MrTree *body);

/* The two parts of super.users. Each may be NULL. */
typedef struct SuperUsers {
        const char *lasting, *temporary;
} SuperUsers;

/* The name that an item of superUsers stands for. A backslash stands for itself. But Strimzi writes
 * the item into a properties file as it is, so two of them mean one, and \uXXXX is a character. */
const char *super_user_name(MrArena *arena, const char *written);
/* `count` is the value of TEMPORARY_OPTION. Both may be NULL. */
SuperUsers super_users_split(MrArena *arena, const char *list, const char *count);
SuperUsers super_users_of(MrArena *arena, const MrTree *settings);
/* A new set of the principals in such a value. */
MrTree *super_users_set(const char *list);

/* The note of a user is one of these words, a blank and a principal; see internal/tenant-notes.h.
 */
typedef enum AclState {
        ACLS_ABSENT,   /* the spec has no spec.authorization */
        ACLS_WAITING,  /* the spec allows something, and Kafka is not known to match it */
        ACLS_DEFERRED, /* some of that waits for a roll; see entries.c */
        ACLS_STORED,
        ACLS_CLEARING, /* like WAITING and STORED, but the spec allows nothing */
        ACLS_CLEARED,
        ACLS_REFUSED,
        ACLS_LEAVING, /* Kafka cannot delete them now, so the cluster must record the principal */
        _ACLS_MAX,
} AclState;

extern const char *const acl_states[_ACLS_MAX];

/* This follows the word if the user asks the owner to let it replace an existing password. */
#define NOTE_ASKS_TO_REPLACE "?"

/* Keys of the cluster's notice. */
#define NOTICE_NO_ACLS "noAcls"      /* true: Kafka cannot write ACLs now */
#define NOTICE_RECORDED "recorded"   /* the set of leaving principals that its status has */
#define NOTICE_CLOSING "closing"     /* true: a resource must not lose its last ACL yet */
#define NOTICE_DEFERRED "deferred"   /* true: the first ACLs of some users wait for a roll */
#define NOTICE_REPLACING "replacing" /* {KEY OF A USER: principal}, once that is approved */

/* A set of entries is a map from each entry in words to the entry. */
void acl_set_add(MrTree *set, MrTree *take_entry);
/* One entry in words. The caller frees it. */
char *user_acl_words(const MrTree *entry);

/* In the cluster's EFFECT_RECORD, the list of principals whose ACLs should have gone. */
#define ACLS_RECORD "acls"
#define ACLS_TO_REMOVE "toRemove"
