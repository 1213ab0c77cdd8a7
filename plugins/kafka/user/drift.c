/* What a user last had in Kafka, so that an old status revives no user and replaces no newer
 * password. See internal/tenants.h.
 *
 * The record is a part of status.manages, because only that outlasts a CRD which lacks our fields.
 *
 * Of a password, Kafka returns only the number of iterations. So each password gets a number of its
 * own, and another number means another password. */

#include "user.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "internal/assumed.h"
#include "internal/passwords.h"
#include "internal/tenants.h"
#include "sdk/approval.h"

/* Keys of the record. SECTION_SEEN has the id of the cluster that had the section's entity. */
#define SEEN "%sSeenIn"
#define KNOWN "scramIterations"          /* Kafka's number, and during a write also the next one */
#define REFUSED "scramIterationsRefused" /* of the Secret's password, when its wait began */
#define GENERATED "scramGenerated"     /* the Secret has a new password that Kafka has yet to get */
#define NO_REPAIR "scramNeedsApproval" /* see may_repair() */

#define ANY_CLUSTER "unknown"
#define NONE_KNOWN "none"
/* Kafka's minimum, which its tools, Strimzi and millrace up to 0.6 use. */
#define USUAL_ITERATIONS 4096
#define USUAL_TEXT "4096"
#define NUMBERS 512U
#define LONG_PASSWORD 20U

static MrTree *record_of(const User *user) {
        return mr_tree_get(user->out->status, "manages");
}

static const char *recorded(const User *user, const char *key) {
        return mr_tree_get_string(record_of(user), key);
}

static const char *seen_key(const User *user, const char *section) {
        return mr_arena_strf(user->arena, SEEN, section);
}

static const char *cluster_id(const User *user) {
        return mr_tree_get_string(mr_facts_view(user->facts, MR_SYSTEM_VIEW), "id");
}

static const char *ask(const User *user, const char *identity, const char *loss) {
        const char *waits = mr_approval_wait(
                user->out->parts, user->facts,
                (MrApproval){"KafkaDiffers", user->resource->name, identity, loss});

        mr_wait(user->out->parts,
                (MrWait){MR_GATE_RESOURCE, NULL, "UnconfirmedChange", waits, MR_ENDS_BY_USER});
        return waits;
}

/* NULL: the core hides the entity, as in an offline plan. */
static const MrTree *password_view(const User *user, const char *name) {
        return mr_tree_get(mr_tree_get(mr_facts_view(user->facts, MR_SYSTEM_VIEW), "entities"),
                           mr_arena_strf(user->arena, PASSWORD_ENTITY "/%s", name));
}

/* --- a user that is gone */

void user_note_seen(const User *user, const char *section, bool is_seen) {
        mr_tree_remove(record_of(user), seen_key(user, section));
        if (is_seen)
                mr_tree_set_string(record_of(user), seen_key(user, section), cluster_id(user));
}

/* Up to 0.6, only these fields showed it. The next status may lack them. */
static bool was_in_force(const User *user, const char *kind) {
        return (mr_streq(kind, PASSWORD_ENTITY) && mr_tree_get(user->old, "scramRevision")) ||
               (user_was_ready(user) &&
                mr_tree_get_int(user->old, "observedGeneration", -1) == user->resource->generation);
}

/* If some brokers lack a password, the others may only lag behind its deletion. So the controller
 * is asked. If it lacks the password, but most brokers still have it in a later read, it has lost
 * it. */
static bool proves_existence(const User *user, const MrTree *found) {
        return found && (!mr_tree_get(found, PASSWORD_LACKING) ||
                         (recorded(user, NO_REPAIR) && mr_tree_get(found, PASSWORD_MOST_HAVE)));
}

void user_count_section(const User *user, const char *section, const char *kind, UserTraces *sum) {
        const char *key = seen_key(user, section);
        MrEntityFact fact = mr_facts_entity(user->facts, kind, recorded(user, section));

        if (mr_is_under_review(user->facts))
                return user_note_seen(user, section, false);
        if (!recorded(user, key) && was_in_force(user, kind))
                mr_tree_set_string(record_of(user), key, ANY_CLUSTER);
        const char *id = recorded(user, key);
        if (!id || !(mr_streq(id, ANY_CLUSTER) || mr_streq(id, cluster_id(user))))
                return;
        sum->is_found = sum->is_found || fact.owner || proves_existence(user, fact.found);
        sum->had_password = sum->had_password || mr_streq(kind, PASSWORD_ENTITY);
        sum->unknown = sum->unknown ?: fact.unknown;
        sum->lost = sum->lost                         ? "password and ACLs"
                    : mr_streq(kind, PASSWORD_ENTITY) ? "password"
                                                      : "ACLs";
}

static const char *ask_to_return(const User *user, const char *lost) {
        return ask(user, mr_arena_strf(user->arena, "gone %" PRId64, user->resource->generation),
                   mr_arena_strf(user->arena,
                                 "Kafka no longer has the %s of %s, and the user would get its "
                                 "access back; approve that if the user should exist, or delete "
                                 "this resource if it is an old copy of a deleted user",
                                 lost, user->name));
}

/* A KRaft broker can lose passwords when it replays the deletion of another user, in
 * ScramDelta.apply(). The controller still has them, and so proves that nobody deleted the user. It
 * is asked until it has answered once. A password that was refused must not get in this way
 * while no broker shows the other one. */
static bool may_repair(const User *user) {
        const MrTree *entity = password_view(user, user->name);

        if (mr_tree_get(entity, MR_ENTITY_ANSWER) ||
            (recorded(user, REFUSED) && !mr_tree_get(entity, "found")))
                mr_tree_set_string(record_of(user), NO_REPAIR, "true");
        return !recorded(user, NO_REPAIR);
}

void user_guard_creation(User *user, const UserTraces *sum) {
        user->is_gone = sum->lost && !sum->is_found;
        if (sum->is_found &&
            !mr_tree_find(password_view(user, user->name), "found." PASSWORD_LACKING, false))
                mr_tree_remove(record_of(user), NO_REPAIR);
        if (!user->is_gone || user->policy.missing)
                return;
        user->repairs = !sum->unknown && sum->had_password && may_repair(user);
        user->held = user->repairs ? "the lost password is written first"
                                   : sum->unknown ?: ask_to_return(user, sum->lost);
}

/* --- a newer password */

/* Anyone can ask a broker for the number, and it tells nine bits about the password. A short one
 * cannot spare those, so it is salted. A long one keeps its number when its Secret is copied. */
int64_t user_iterations(const User *user) {
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        mr_buf_netstring(&text, user->name);
        mr_buf_netstring(&text, strlen(user->password) < LONG_PASSWORD ? user->salt : "");
        mr_buf_netstring(&text, user->password);
        mr_digest(text.data, text.size, digest);
        digest[4] = '\0';
        return USUAL_ITERATIONS + 1 + (int64_t) (strtoul(digest, NULL, 16) % NUMBERS);
}

static const char *number_text(const User *user, int64_t number) {
        return mr_arena_strf(user->arena, "%" PRId64, number);
}

static const char *number_in(const User *user, const MrTree *body) {
        return number_text(user, mr_tree_get_int(body, ITERATIONS_KEY, USUAL_ITERATIONS));
}

static void set_known(const User *user, const char *numbers) {
        mr_tree_set_string(record_of(user), KNOWN, numbers);
        mr_tree_remove(record_of(user), REFUSED);
}

bool user_has_new_password(const User *user) {
        return user->generates || (mr_tree_get(mr_tree_get(user->old, STATUS_MANAGES), GENERATED) &&
                                   !user->is_named && !user->chosen);
}

bool user_new_password_is_approved(const User *user) {
        return user_is_restored(user) ||
               mr_streq(mr_tree_find_string(user->old, STATUS_MANAGES "." GENERATED), "approved");
}

void user_note_new_password(const User *user) {
        if (user->generates && !user->resource->is_deleted && !mr_assumed(user->facts))
                mr_tree_set_string(record_of(user), GENERATED,
                                   user_new_password_is_approved(user) ? "approved" : "true");
}

void user_forget_password(const User *user) {
        mr_tree_remove(record_of(user), GENERATED);
        mr_tree_remove(record_of(user), KNOWN);
        mr_tree_remove(record_of(user), NO_REPAIR);
        mr_tree_remove(record_of(user), REFUSED);
}

void user_begin_record(const User *user, const char *section) {
        if (recorded(user, KNOWN))
                return;
        if (recorded(user, section))
                set_known(user, USUAL_TEXT);
        else if (user_has_restored_password(user))
                set_known(user, NONE_KNOWN);
}

void user_take_password(const User *user, const MrTree *found) {
        if (!recorded(user, KNOWN) || user->replaces)
                set_known(user, found ? number_in(user, found) : NONE_KNOWN);
}

static bool is_known(const User *user, const char *number) {
        return strstr(mr_arena_strf(user->arena, " %s ", recorded(user, KNOWN) ?: ""),
                      mr_arena_strf(user->arena, " %s ", number));
}

bool user_has_set_password(const User *user, const MrTree *found) {
        const int64_t number = mr_tree_get_int(found, ITERATIONS_KEY, USUAL_ITERATIONS);

        if (number == PASSWORD_VOID_ITERATIONS ||
            (user->password && number == user_iterations(user)))
                return true;
        return mr_streq(recorded(user, user_entities[OF_PASSWORD].key), user->name) &&
               (recorded(user, KNOWN) ? is_known(user, number_text(user, number))
                                      : number == USUAL_ITERATIONS);
}

/* Kafka's tools choose no number of our range. A deletion that has begun knows the void number. */
bool user_leaves_password(const User *user, const char *kind, const char *name) {
        if (!user->resource->is_deleted || !mr_streq(kind, PASSWORD_ENTITY))
                return false;
        const MrTree *found = mr_facts_entity(user->facts, kind, name).found;
        const int64_t number = mr_tree_get_int(found, ITERATIONS_KEY, USUAL_ITERATIONS);

        return found && (number <= USUAL_ITERATIONS || number > PASSWORD_VOID_ITERATIONS) &&
               recorded(user, KNOWN) && !is_known(user, NONE_KNOWN) &&
               !is_known(user, number_text(user, number)) &&
               !is_known(user, number_text(user, PASSWORD_VOID_ITERATIONS)) &&
               !recorded(user, seen_key(user, user_entities[OF_PASSWORD].key)) &&
               !mr_tree_get(user->old, "scramRevision");
}

const MrTree *user_password_to_delete(const User *user, const char *name, MrEntityFact fact) {
        const char *number = number_text(user, PASSWORD_VOID_ITERATIONS);

        /* Whether the password is its own is still open. */
        if (fact.unknown && !recorded(user, seen_key(user, user_entities[OF_PASSWORD].key)))
                return fact.found;
        /* The deletion may stop halfway, and the spec may then ask for the password again. */
        if (recorded(user, KNOWN) && !is_known(user, number))
                mr_tree_set_string(
                        record_of(user), KNOWN,
                        mr_arena_strf(user->arena, "%s %s", recorded(user, KNOWN), number));
        if (fact.found || fact.unknown ||
            mr_tree_get_bool(password_view(user, name), MR_ENTITY_REMOVED, true))
                return fact.found;
        return mr_parts_own(user->out->parts, mr_tree_new_map());
}

const char *user_password_fault(const User *user, const MrTree *found) {
        const MrTree *lacking = mr_tree_get(found, PASSWORD_LACKING);

        if (mr_tree_get_int(found, ITERATIONS_KEY, 0) == PASSWORD_VOID_ITERATIONS)
                return "its deletion has stopped halfway";
        if (mr_tree_size(lacking) > 1)
                return mr_arena_strf(user->arena, "%zu brokers have lost it",
                                     mr_tree_size(lacking));
        return lacking ? mr_arena_strf(user->arena, "broker %s has lost it",
                                       mr_tree_key(lacking, 0))
                       : NULL;
}

bool user_repairs_meanwhile(const User *user, const MrTree *found, bool is_written) {
        const char *own = number_text(user, user_iterations(user)),
                   *number = number_in(user, found);

        if (mr_tree_size(found) == 0)
                return (is_written || is_known(user, own)) && may_repair(user);
        return mr_tree_get(found, PASSWORD_LACKING) &&
               (mr_streq(number, own) || (is_written && mr_streq(number, USUAL_TEXT))) &&
               may_repair(user);
}

bool user_keeps_password(const User *user, const MrEntity *entity) {
        const char *found = number_in(user, entity->found);

        if (user_password_fault(user, entity->found))
                return false;
        /* No write helps a broker that lags, and its password must not become the known one. */
        if (mr_tree_get(entity->found, PASSWORD_DIFFERS))
                return true;
        if (!mr_streq(found, number_in(user, entity->wanted)) && !is_known(user, found))
                return false;
        set_known(user, found);
        mr_tree_remove(record_of(user), GENERATED);
        return true;
}

static const char *newer_text(const User *user) {
        return mr_arena_strf(
                user->arena,
                "the Secret's password would replace another one that %s has in Kafka, which may "
                "be newer, and lock out its clients; %s",
                user->name,
                user->chosen
                        ? mr_arena_strf(user->arena, "put that one or a new one into the Secret %s",
                                        user->chosen->name)
                        : mr_arena_strf(user->arena,
                                        "name that one in spec.authentication.password, or "
                                        "delete the Secret %s for a new one%s",
                                        user->secret,
                                        user->policy.team
                                                ? ", which the owner of the Kafka must approve"
                                                : ""));
}

/* Someone has put another password into the generated Secret, such as that of a saved copy. The
 * usual number says nothing, because any password may have it. */
static bool is_put_back(const User *user, const char *found) {
        return !user->chosen && !user->is_named && !user->source && !user_has_new_password(user) &&
               !mr_streq(found, USUAL_TEXT) && mr_streq(recorded(user, KNOWN), found) &&
               !mr_assumed(user->facts);
}

const char *user_guard_password(const User *user, const MrEntity *entity) {
        const char *found = number_in(user, entity->found), *next = number_in(user, entity->wanted);
        bool is_restored =
                user->chosen && mr_pairs_get(&user->chosen->annotations, MR_RESTORED_ANNOTATION);

        if (!entity->found || mr_streq(found, next)) {
                set_known(user, next);
                return NULL;
        }
        if (is_restored) {
                set_known(user, NONE_KNOWN);
        } else if (is_put_back(user, found)) {
                return ask(
                        user, mr_arena_strf(user->arena, "put back %s %s", found, next),
                        mr_arena_strf(user->arena,
                                      "the Secret %s was given another password than the one that "
                                      "%s has in Kafka, and it may be one that was revoked; taking "
                                      "it locks out the clients with the present one. Delete the "
                                      "Secret to get a new password instead",
                                      user->secret, user->name));
        } else if (is_known(user, found) || mr_assumed(user->facts)) {
                /* A review assumes that Kafka has the password of the old files. */
                set_known(user, mr_arena_strf(user->arena, "%s %s", found, next));
                return NULL;
        }
        /* A password that came after the wait began is the user's answer. */
        if (!mr_streq(recorded(user, REFUSED) ?: next, next))
                return NULL;
        mr_tree_set_string(record_of(user), REFUSED, next);
        return ask(user, mr_arena_strf(user->arena, "password %s %s", found, next),
                   newer_text(user));
}
