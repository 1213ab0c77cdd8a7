#pragma once

/* KafkaUser. */

#include "internal/sharing.h"
#include "plugins/kafka/policy/policy.h"

#define FORMER_ACLS_KEY "formerAcls" /* in status.manages; see move_acls() */
#define PASSWORD_KEY "password"
#define ITERATIONS_KEY "iterations"         /* in the body of a password */
#define ONLY_IF_STORED_KEY "only_if_stored" /* likewise */
#define PASSWORD_REFERENCE "spec.authentication.password.valueFrom.secretKeyRef"
#define JAAS_KEY "sasl.jaas.config"
#define JAAS_LINE                                                                                  \
        "org.apache.kafka.common.security.scram.ScramLoginModule required "                        \
        "username=\"%s\" password=\"%s\";"
#define USER_DELETION_ANNOTATION "millrace.io/confirm-deletion"
#define USERNAME_ANNOTATION "millrace.io/username"

typedef enum UserAuthenticationType {
        USER_TLS,
        USER_TLS_EXTERNAL,
        USER_SCRAM_SHA_512,
} UserAuthenticationType;

typedef struct UserAuthentication {
        int type;
        int64_t validity_days;
        int64_t renewal_days;
        MrUnread *password;
} UserAuthentication;

/* Enums are indexes into their tables. */
typedef struct AclResource {
        int type, pattern;
        const char *name;
} AclResource;

typedef struct AclRule {
        int type;
        AclResource *resource;
        const char *host, *operation;
        MrStrings operations;
} AclRule;

typedef struct UserAuthorization {
        int type;
        MrList acls;
} UserAuthorization;

typedef struct UserSpec {
        UserAuthentication *authentication;
        UserAuthorization *authorization;
        MrUnread *quotas;
        MrUnread unread;
} UserSpec;

static inline bool user_has_type(const UserSpec *spec, UserAuthenticationType type) {
        return spec->authentication && spec->authentication->type == (int) type;
}

/* One pass over a user. */
typedef struct User {
        const MrResource *resource;
        const UserSpec *spec;
        const MrFacts *facts;
        MrDesired *out;
        MrArena *arena;
        KafkaPolicy policy;
        const MrTree *old;    /* the last status */
        const char *name;     /* in Kafka: "ann", "CN=ann" */
        const char *secret;   /* name of its Secret */
        const char *password; /* NULL: none, or not made yet */
        const char *salt;     /* known only to readers of the password; see password_revision() */
        const char *source, *copied_key; /* notes of its Secret; see sdk/secret-notes.h */
        const MrResource *chosen; /* the Secret in which a person has put the password, or NULL */
        const char *held;         /* what each creation in Kafka waits for; may be NULL */
        MrPairs brokers;          /* for a team's user: see team_brokers() */
        const char *foreign;      /* likewise: why its name gets nothing new, or NULL */
        const char *leaving;      /* a principal whose ACLs Kafka cannot delete now, or NULL */
        bool names_ca_key;
        bool generates;      /* this pass asks for a random password */
        bool is_unconfirmed; /* see user_awaits_first_sync() */
        bool is_revoked;     /* its ACLs wait, because a revoked certificate has its name */
        bool is_named;       /* the password is from its reference */
        bool asks_to_replace, replaces, manages_nothing; /* see user_guard_hand_over() */
        bool is_gone; /* Kafka shows nothing of what it had, so the record of that stays */
        bool repairs; /* its password is written despite `held`, if the controller still has one */
} User;

static inline bool user_declines_deletion(const User *user) {
        return mr_streq(mr_pairs_get(&user->resource->annotations, USER_DELETION_ANNOTATION),
                        "false");
}

/* What a user can have in Kafka. A team's reservation is on the first. */
enum { OF_PASSWORD, OF_ACLS, OF_QUOTAS, _OF_MAX };

typedef struct UserEntity {
        const char *kind;
        const char *key;    /* in status.manages */
        const char *prefix; /* of the user's name, in the name of the entity */
} UserEntity;

/* team.c */
extern const UserEntity user_entities[_OF_MAX];
const char *user_entity_name(size_t i, const char *user, MrArena *arena);

/* spec.c */
extern const MrKind user_kind;
int user_check_name(const MrResource *resource, MrError *err);
int user_admit(const MrResource *resource, MrError *err);

/* user.c */
const char *user_name_of(const MrResource *resource, MrArena *arena);
const char *user_principal(const User *user);
void user_owns(const MrResource *resource, MrArena *arena, MrOwned *ret);
int user_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err);
/* Whether Kafka may have entries for it that no status lists. Release 0.1, Strimzi or the
 * administrator of an adopted cluster has set those. */
bool user_is_inherited(const User *user);

bool user_was_ready(const User *user);
/* secret.c: whether it is deleted, and its last status says that the deletion needs an approval. */
bool user_awaits_confirmation(const User *user);

/* strays.c */
MrStrayFate user_stray(const MrStray *stray, const KafkaPolicy *policy);
/* Whether a name stands for all users, or for a part of the cluster itself. */
bool user_is_reserved(const char *name);
/* Whether the daemon logs in to a standalone cluster with this name. */
bool user_is_login(const char *name, const MrTree *standalone, const char *common_name);

/* drift.c. A `section` is a key of status.manages, which must exist in the new status. */
typedef struct UserTraces {
        const char *lost;    /* what Kafka had, in words; NULL: nothing */
        const char *unknown; /* why some of that cannot be read */
        bool is_found;       /* some of it is still there */
        bool had_password;
} UserTraces;

void user_note_seen(const User *user, const char *section, bool is_seen);
/* Adds a section that the user has managed and still asks for. */
void user_count_section(const User *user, const char *section, const char *kind, UserTraces *sum);
/* Sets user->is_gone, user->held and user->repairs. */
void user_guard_creation(User *user, const UserTraces *sum);
/* The SCRAM iterations for user->password. */
int64_t user_iterations(const User *user);
/* Fills in the record of the password for a status of 0.6, or for a lost status. */
void user_begin_record(const User *user, const char *section);
/* Whether its password is generated in this pass, or was, and has not reached Kafka yet. */
bool user_has_new_password(const User *user);
/* Records that for later passes. */
/* A restored user without its Secret gets one only after the approval NewSecrets. */
bool user_new_password_is_approved(const User *user);
void user_note_new_password(const User *user);
/* Whether the password in Kafka is from this resource, or is one that nobody knows. */
bool user_has_set_password(const User *user, const MrTree *found);
/* A user without that record takes the password in Kafka as its own, and so does one that may
 * replace it. `found` may be NULL. */
void user_take_password(const User *user, const MrTree *found);
void user_forget_password(const User *user);
/* Whether the user is deleted, and an administrator has set this password after the user recorded
 * its own, and before it wrote it. */
bool user_leaves_password(const User *user, const char *kind, const char *name);
/* The body for the removal of a password, or NULL if it is gone. The controller may have a password
 * that no broker shows, and would give it to a broker that starts. */
const MrTree *user_password_to_delete(const User *user, const char *name, MrEntityFact fact);
/* While a deletion waits for its approval: whether a broker has lost user->password and may get it
 * again. `is_written`: the status has the revision of that password. */
bool user_repairs_meanwhile(const User *user, const MrTree *found, bool is_written);
/* Why a password in Kafka must be written again, or NULL. `found` may be NULL. */
const char *user_password_fault(const User *user, const MrTree *found);
/* For a password that was written before: whether Kafka still has it. */
bool user_keeps_password(const User *user, const MrEntity *entity);
/* What the write of a password waits for, or NULL. */
const char *user_guard_password(const User *user, const MrEntity *entity);

/* secret.c: whether the resource has come from a backup without a status, and so has its password.
 */
bool user_has_restored_password(const User *user);
/* secret.c: whether its Secret already has the JAAS line for user->password. */
bool user_has_published_password(const User *user);
/* secret.c: adds the Secret, and sets user->password. */
int user_add_secret(User *user, MrError *err);
/* secret.c: keeps the Secret while the deletion waits, because that may still be declined. Call it
 * after all entities were added. */
void user_keep_secret(const User *user);
/* secret.c: escapes a text for JAAS_LINE. */
const char *user_jaas_text(MrArena *arena, const char *text);
/* secret.c: whether a Secret, which may be NULL, has values that a person wrote. */
bool user_secret_is_written(const MrResource *secret);

/* secret.c: whether the resource has come from a backup without its status. */
bool user_is_restored(const User *user);

/* first-sync.c: whether what the resource does not manage yet waits for an approval. Call it once
 * user->password is known. */
bool user_awaits_first_sync(const User *user);

/* hand-over.c. `lacks` is why there is no password, or NULL. Returns the same after the check. Sets
 * user->asks_to_replace, and user->replaces once the owner has approved. Until then, no section of
 * a user with user->manages_nothing may change. */
const char *user_guard_hand_over(User *user, const char *lacks);
/* For a user that was not admitted: its last wait stands while Kafka has not been read. */
void user_keep_hand_over(User *user);

/* team.c: the rules of a team. See `limit` in MrSharingOps. */
void user_limit(const MrResource *kafka, const Team *team, const MrResource *resource,
                MrArena *arena, MrOwnership *ret);
/* Sets user->brokers and user->foreign, and hides a record that is from another cluster. */
void user_join_team(User *user);
/* Whether this cluster's CA has signed its name, which is then renewed while it is accepted. */
bool user_was_signed(const User *user);
/* Whether the pass may go on. Otherwise it says why not. */
bool user_is_admitted(const User *user);
/* Whether a team's user keeps ACLs or a password under this name that the resource does not manage.
 */
bool user_leaves_access(const User *user, const char *name);
/* Adds to status.manages what the rules need to trust it. */
void user_record_origin(const User *user);

/* quota.c. `managed` is the name in status.manages, or NULL. */
void user_want_quotas(const User *user, MrEntity *entity);
bool user_gets_default_quotas(const User *user, const char *managed);
/* For a team's user: why the rules refuse its quotas, and why its first access waits; or NULL. */
const char *user_why_quotas_refused(const User *user);
const char *user_quotas_wait(const User *user);

/* ca-key.c: the secret of the CA whose key this value is, or NULL. */
const char *user_authority_in(const User *user, const char *secret, const char *key);
/* Warns while a CA has the key that the user's Secret holds or held. Sets user->copied_key. */
void user_warn_of_copied_key(User *user);

/* acl-order.c: whether Kafka can neither show nor change the ACLs of a principal. */
bool user_acls_are_off(const User *user, const char *principal);
bool user_gets_all_rights(const User *user); /* by the cluster's spec */
/* Whether a node needs the user's removed ACLs until it restarts. It then says so. */
bool user_await_node(const User *user);
/* Likewise, or its removed ACLs must still keep their resources closed on lenient nodes. */
bool user_await_opening(const User *user);
/* Whether a team's user has ACLs under a former name, while those of its new name must wait. */
bool user_awaits_new_name(const User *user);
/* What must happen before a resource may lose its last ACL, or NULL. */
const char *user_why_closed(const User *user);
/* Whether a broker would give a new user more rights than the spec does. It then says so. */
bool user_await_limits(const User *user);
/* Says that Kafka cannot store its ACLs yet, and warns if a broker may refuse it meanwhile. */
void user_await_authorizer(const User *user);
/* Whether it is deleted, and the second roll would lock it out if that deletion waits. */
bool user_needs_rules_meanwhile(const User *user);
/* Says that its ACLs differ from the spec until the nodes have restarted. */
void user_await_roll(const User *user, const char *what);
/* Call it when the user gets a new right, which may replace one that the nodes give it. */
void user_precede_cluster(const User *user);
/* Asks the cluster to record ACLs that are off. Returns false once it has. */
bool user_leave_acls(User *user, const char *principal);
/* Call it last. `has_ended`: the user was refused before its sections. */
void user_tell_cluster(const User *user, bool has_ended);

/* acl-kept.c: what stays after its deletion, in words, or NULL. Call it after the sections. */
const char *user_kept_access(const User *user);

/* acl-entries.c: changes the set of wanted entries to what the nodes allow now. */
void user_order_acls(const User *user, const MrTree *found, MrTree *wanted);
/* The found body for a removal of all its ACLs. NULL: only placeholders are left, and must stay. */
const MrTree *user_close_acls(const User *user, const MrTree *body);

/* acl.c */
bool user_lacks_rules(const User *user, const MrTree *body);
bool user_allows_anything(const User *user);
extern const MrField user_authorization_fields[];
/* The rules of the body that the spec lacks, in words, or NULL. */
const char *user_rules_beyond_spec(const User *user, const MrTree *body);
/* Sets the wanted body and the reason, given the found body. */
void user_want_acls(const User *user, MrEntity *entity);
int user_check_acls(const MrResource *resource, MrError *err);
/* The same, with the checks that apply only to new writes. */
int user_admit_acls(const MrResource *resource, MrError *err);
/* For a team's user: why the rules refuse a new entry of the spec, or one that Kafka has; or NULL.
 */
const char *user_why_acls_refused(const User *user);
const char *user_why_rights_exceed(const User *user, const MrTree *body);
/* Warns about rules that match nothing. */
void user_warn_of_acls(const User *user);
/* Why its ACLs cannot be written; NULL: they can. */
const char *user_why_no_acls(const User *user);
/* The same for an inherited user, whose clients may rely on rules that were set by hand. */
const char *user_why_not_adopted(const User *user, const char *principal);

/* revoked.c. Call the first after the Secret was added, and the last after the sections. */
void user_record_certificate(const User *user);
/* Whether the ACLs of the spec must wait for an approval. It then says so. */
bool user_await_revoked(User *user);
void user_revoke_certificate(const User *user);
