/* One pass over a KafkaUser: its ACLs, its SCRAM credential and its quotas in Kafka.
 *
 * A user manages only what its spec has, or once had; status.manages remembers that. So removing a
 * section revokes it, and ACLs that an administrator keeps by hand for a user without the section
 * stay. */

#include "user.h"

#include <string.h>

#include "desired.h"
#include "internal/assumed.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/kafka/acls/revoked.h"
#include "plugins/kafka/options/authorizer.h"
#include "plugins/kafka/policy/team.h"
#include "sdk/adoption.h"

#define REVISION_LENGTH 16U

/* Kafka never returns a password, so the status has a digest of the last one that was written. */
static const char *password_revision(const User *user) {
        const char *cluster = mr_tree_get_string(mr_facts_view(user->facts, MR_SYSTEM_VIEW), "id");
        _cleanup_(mr_buf_wipe) MrBuf text = {};
        char digest[MR_DIGEST_MAX];

        mr_buf_netstring(&text, cluster);
        mr_buf_netstring(&text, user->name);
        mr_buf_netstring(&text, user->salt);
        mr_buf_netstring(&text, user->password);
        mr_digest(text.data, text.size, digest);
        return mr_arena_strndup(user->arena, digest, REVISION_LENGTH);
}

bool user_was_ready(const User *user) {
        return mr_streq(mr_tree_find_string(user->old, "conditions[Ready].status"), "True");
}

/* Strimzi writes the Secret and Kafka together, and then reports the user as ready. Outside an
 * adoption, such a status may be old. */
static bool has_adopted_password(const User *user) {
        return mr_adoption_phase(user->facts) != MR_ADOPTION_NONE && user_is_inherited(user) &&
               user_was_ready(user) && user_has_published_password(user);
}

static void write_password(const User *user, MrEntity *entity, MrTree *wanted, bool is_repair) {
        MrTree *secrets = mr_parts_own(user->out->parts, mr_tree_new_map());

        mr_tree_set_string(secrets, "password", user->password);
        entity->secrets = secrets;
        entity->wanted = wanted;
        if (is_repair)
                mr_tree_set_bool(wanted, ONLY_IF_STORED_KEY, true);
}

/* A user keeps its access while its deletion waits. The core then writes what is wanted. */
static void repair_meanwhile(const User *user, MrEntity *entity) {
        if (!user->password || !entity->found || !mr_streq(entity->name, user->name) ||
            !user_repairs_meanwhile(user, entity->found,
                                    mr_streq(mr_tree_get_string(user->old, "scramRevision"),
                                             password_revision(user))))
                return;
        MrTree *wanted = mr_parts_own(user->out->parts, mr_tree_new_map());
        mr_tree_set_int(wanted, ITERATIONS_KEY, user_iterations(user));
        write_password(user, entity, wanted, true);
}

static void want_password(const User *user, MrEntity *entity) {
        MrTree *wanted = mr_parts_own(user->out->parts, mr_tree_new_map());
        const char *written = mr_tree_get_string(entity->found, MR_ENTITY_REVISION)
                                      ?: mr_tree_get_string(user->old, "scramRevision");

        mr_tree_remove(user->out->status, "scramRevision");
        entity->wanted = wanted;
        entity->reason = user_password_fault(user, entity->found) ?: "the password has changed";
        user_take_password(user, entity->found);
        if (!user->password) {
                entity->pending = mr_arena_strf(user->arena, "secret %s", user->secret);
                return;
        }
        const char *revision = password_revision(user);
        mr_tree_set_string(wanted, MR_ENTITY_REVISION, revision);
        mr_tree_set_int(wanted, ITERATIONS_KEY, user_iterations(user));
        if (entity->found && (written ? mr_streq(written, revision) : has_adopted_password(user)) &&
            user_keeps_password(user, entity)) {
                entity->found = wanted;
                mr_tree_set_string(user->out->status, "scramRevision", revision);
                return;
        }
        write_password(user, entity, wanted, user->repairs);
        entity->pending = user_guard_password(user, entity) ?: user->repairs ? NULL : user->held;
}

static bool asks_for_acls(const UserSpec *spec) {
        return spec->authorization;
}

static bool asks_for_nothing(const UserSpec *spec _unused_) {
        return false;
}

static bool asks_for_password(const UserSpec *spec) {
        return user_has_type(spec, USER_SCRAM_SHA_512);
}

static bool asks_for_quotas(const UserSpec *spec) {
        return spec->quotas;
}

typedef struct Section {
        const char *kind;
        const char *key;    /* in status.manages */
        const char *prefix; /* of the user's name, in the name of the entity */
        bool (*is_asked_for)(const UserSpec *spec);
        void (*want)(const User *user, MrEntity *entity);
        const char *(*why_not)(const User *user);     /* may be NULL */
        const char *(*why_refused)(const User *user); /* by the rules of its team; likewise */
} Section;

static const Section sections[] = {
        {ACL_ENTITY, "acls", PRINCIPAL_PREFIX, asks_for_acls, user_want_acls, user_why_no_acls,
         user_why_acls_refused},
        {ACL_ENTITY, FORMER_ACLS_KEY, PRINCIPAL_PREFIX, asks_for_nothing},
        {PASSWORD_ENTITY, "scram", "", asks_for_password, want_password},
        {QUOTA_ENTITY, "quotas", "", asks_for_quotas, user_want_quotas, NULL,
         user_why_quotas_refused},
        {},
};

static const Section *const acls = &sections[0], *const former_acls = &sections[1];

static bool is_acls(const Section *section) {
        return mr_streq(section->kind, ACL_ENTITY);
}

static bool gives_access(const Section *section) {
        return !mr_streq(section->kind, QUOTA_ENTITY);
}

const char *user_name_of(const MrResource *resource, MrArena *arena) {
        const char *chosen = mr_pairs_get(&resource->annotations, USERNAME_ANNOTATION);
        const UserSpec *spec = resource->spec;

        if (chosen && user_check_name(resource, NULL) >= 0)
                return chosen;
        return mr_arena_strf(arena, "%s%s",
                             spec->authentication && !asks_for_password(spec) ? "CN=" : "",
                             resource->name);
}

const char *user_principal(const User *user) {
        return mr_arena_strf(user->arena, PRINCIPAL_PREFIX "%s", user->name);
}

/* The entity that the spec asks for; NULL: none. */
static const char *asked_entity(const Section *section, const MrResource *resource,
                                MrArena *arena) {
        return section->is_asked_for(resource->spec) ? mr_arena_strf(arena, "%s%s", section->prefix,
                                                                     user_name_of(resource, arena))
                                                     : NULL;
}

/* The entity that the user managed in its last status; NULL: none. */
static const char *managed_entity(const Section *section, const MrResource *resource) {
        return mr_tree_get_string(mr_tree_find(mr_resource_status(resource), "manages", false),
                                  section->key);
}

void user_owns(const MrResource *resource, MrArena *arena, MrOwned *ret) {
        for (const Section *section = sections; section->kind; section++) {
                const char *asked = asked_entity(section, resource, arena),
                           *managed = managed_entity(section, resource);
                if (asked)
                        ret->items[ret->n++] = (MrEntityName){section->kind, asked};
                if (managed && !mr_streq(managed, asked))
                        ret->items[ret->n++] = (MrEntityName){section->kind, managed};
        }
}

bool user_is_inherited(const User *user) {
        return (mr_tree_get(user->old, "username") || user->policy.has_manual_users) &&
               !mr_tree_get(user->old, "manages");
}

static void add(const User *user, const Section *section, MrEntity entity) {
        if (entity.found && !entity.wanted && !entity.pending && gives_access(section) &&
            !user->resource->is_deleted)
                mr_remark(user->facts, MR_UNKNOWN,
                          "clients that still rely on the %s of %s are locked out",
                          is_acls(section) ? "ACLs" : "password", entity.name);
        mr_tree_set_string(mr_tree_get(user->out->status, "manages"), section->key, entity.name);
        if (gives_access(section) && !(user->is_gone && entity.wanted))
                user_note_seen(user, section->key, entity.found && entity.wanted);
        if (!entity.found && !entity.pending && !mr_tree_get(entity.wanted, ONLY_IF_STORED_KEY))
                entity.pending = user->held;
        if (user->policy.team && gives_access(section) && entity.wanted)
                entity.pending = entity.pending ?: user_quotas_wait(user);
        mr_parts_add(user->out->parts, (MrPart){.kind = MR_PART_ENTITY, .entity = entity});
}

/* The daemon must not change its own login. */
static bool is_the_daemon(const User *user, const char *name) {
        const MrTree *view = mr_facts_view(user->facts, MR_SYSTEM_VIEW);

        return user_is_login(name, mr_tree_get(view, "standalone"),
                             mr_tree_get_string(view, "common_name"));
}

/* Returns false when nothing is left to remove. */
static bool withdraw(User *user, const Section *section, const char *name) {
        MrEntityFact fact = mr_facts_entity(user->facts, section->kind, name);

        if (mr_streq(section->kind, PASSWORD_ENTITY))
                fact.found = user_password_to_delete(user, name, fact);
        if (is_acls(section) && !fact.owner && mr_streq(name, user_principal(user)) &&
            (fact.found || user_acls_are_off(user, name)) && user_await_opening(user))
                return true;
        if (is_acls(section) && user_acls_are_off(user, name))
                return user_leave_acls(user, name);
        if (is_acls(section) && fact.found && !fact.owner &&
            !(fact.found = user_close_acls(user, fact.found)))
                return user_awaits_new_name(user) || user_leave_acls(user, name);
        if (fact.owner || (!fact.found && !fact.unknown))
                return false;
        /* A certificate or a password may outlast the resource, and must not outlast its quotas. */
        if (!gives_access(section) && team_has_quotas(user->policy.team) &&
            user_leaves_access(user, name))
                return false;
        if (mr_starts_with(name, section->prefix) &&
            is_the_daemon(user, name + strlen(section->prefix)))
                return false;
        mr_wait(user->out->parts, RESOURCE_LACKS(fact.unknown));
        MrEntity entity = {.kind = section->kind,
                           .name = name,
                           .found = fact.found,
                           .reason = mr_tenant_is_leaving(user->resource)
                                             ? "its label no longer names this cluster"
                                     : user->resource->is_deleted
                                             ? "its KafkaUser was deleted"
                                             : "the spec no longer asks for it"};
        if (mr_streq(section->kind, PASSWORD_ENTITY) && user_awaits_confirmation(user))
                repair_meanwhile(user, &entity);
        add(user, section, entity);
        return true;
}

/* A refused section stays as Kafka has it, and the others go on. The owner may have removed all of
 * it, which is no sign of an old status. */
static bool is_refused(const User *user, const Section *section, const MrEntity *entity) {
        const char *why = mr_streq(entity->name, managed_entity(section, user->resource))
                                  ? NULL
                                  : user->foreign;

        if (!why && section->why_refused &&
            (user->policy.team || (user->foreign && is_acls(section))))
                why = section->why_refused(user);
        team_refuse(user->out, why);
        if (why && !entity->found)
                user_note_seen(user, section->key, false);
        return why;
}

static void grant(const User *user, const Section *section, const char *name) {
        MrEntityFact fact = mr_facts_entity(user->facts, section->kind, name);
        MrEntity entity = {.kind = section->kind, .name = name, .found = fact.found};
        const char *refusal = section->why_not ? section->why_not(user) : NULL;

        if (fact.owner) {
                mr_waitf(user->out->parts, RESOURCE_NEEDS_USER(MR_REASON_CONFLICT),
                         "%s manages the user %s already; give this resource "
                         "another user name, or delete it and keep the other",
                         fact.owner, user->name);
        } else if (refusal) {
                mr_wait(user->out->parts, (MrWait){MR_GATE_RESOURCE, NULL, REASON_NOT_SUPPORTED,
                                                   refusal, MR_ENDS_BY_USER});
        } else if (is_acls(section) && user_acls_are_off(user, name)) {
                user_await_authorizer(user);
        } else if (fact.unknown) {
                mr_wait(user->out->parts, RESOURCE_LACKS(fact.unknown));
        } else if (!is_refused(user, section, &entity)) {
                section->want(user, &entity);
                add(user, section, entity);
        }
}

/* On lenient nodes, the ACLs of the old name may be all that closes a resource. So they go in the
 * write that brings those of the new name. */
static bool move_acls(User *user, const char *from, const char *to) {
        const char *former = managed_entity(former_acls, user->resource);
        MrTree *record = mr_tree_get(user->out->status, "manages");

        if (user->resource->is_deleted || (former && !mr_streq(former, to)) ||
            !leniency_of(user->facts, user->policy.kafka).is_everywhere)
                return false;
        mr_tree_set_string(record, acls->key, to);
        user_note_seen(user, acls->key, false);
        grant(user, acls, to);
        mr_tree_set_string(record, former_acls->key, from);
        if (!withdraw(user, former_acls, from))
                mr_tree_remove(record, former_acls->key);
        return true;
}

/* After a revert, the former name belongs to the other section again. */
static bool is_current_again(const User *user, const char *former) {
        const bool is_recorded = mr_streq(former, managed_entity(acls, user->resource));

        if (is_recorded)
                mr_tree_remove(mr_tree_get(user->out->status, "manages"), former_acls->key);
        return is_recorded || mr_streq(former, asked_entity(acls, user->resource, user->arena));
}

static bool lacks_record(const User *user) {
        return !mr_tree_get(user->old, "manages") &&
               (user_is_inherited(user) || user_is_restored(user));
}

/* A user whose name changes loses the entity of its old name first. */
static void desire_section(User *user, const Section *section) {
        const char *asked = asked_entity(section, user->resource, user->arena),
                   *managed = managed_entity(section, user->resource);
        const bool is_deleted = user->resource->is_deleted;

        if (user->is_unconfirmed && asked && !mr_streq(asked, managed))
                return;
        if (section == acls && asked && !is_deleted && user_await_revoked(user))
                asked = NULL;
        if (!gives_access(section) && user_gets_default_quotas(user, managed))
                asked = user->name;
        if (section == acls && managed && asked && !mr_streq(managed, asked) &&
            move_acls(user, managed, asked))
                return;
        if (section == former_acls && managed && is_current_again(user, managed))
                return;
        if (managed && user_leaves_password(user, section->kind, managed))
                return;
        if (managed && (is_deleted || !mr_streq(managed, asked))) {
                if (withdraw(user, section, managed))
                        return;
                mr_tree_remove(mr_tree_get(user->out->status, "manages"), section->key);
                user_note_seen(user, section->key, false);
                if (mr_streq(section->kind, PASSWORD_ENTITY))
                        user_forget_password(user);
        }
        if (asked && !is_deleted)
                grant(user, section, asked);
        /* Without any record, another operator or an earlier copy of the resource may have written
         * it. */
        else if (asked && lacks_record(user) && !user->policy.team && !user->foreign &&
                 !mr_tenant_is_leaving(user->resource) &&
                 mr_facts_entity(user->facts, section->kind, asked).found)
                (void) withdraw(user, section, asked);
}

/* The core writes them only while the deletion waits. The deletion then covers them too. */
static void grant_meanwhile(const User *user) {
        MrEntity entity = {.kind = ACL_ENTITY, .name = user_principal(user)};

        if (!user_awaits_confirmation(user) || !user_needs_rules_meanwhile(user) ||
            user_acls_are_off(user, entity.name) ||
            mr_facts_entity(user->facts, ACL_ENTITY, entity.name).unknown)
                return;
        user_want_acls(user, &entity);
        add(user, acls, entity);
}

/* Whether the user has managed this section before, and would create its entity again. */
static bool is_continued(const User *user, const Section *section) {
        const char *asked = asked_entity(section, user->resource, user->arena);

        if (!gives_access(section) || !asked ||
            !mr_streq(asked, managed_entity(section, user->resource)))
                return false;
        return !is_acls(section) || (user->spec->authorization->acls.n > 0 &&
                                     !user_why_no_acls(user) && !user_acls_are_off(user, asked) &&
                                     !(user->policy.team && user_why_acls_refused(user)));
}

static void compare_with_record(User *user) {
        UserTraces traces = {};

        for (const Section *section = sections; section->kind; section++) {
                if (mr_streq(section->kind, PASSWORD_ENTITY))
                        user_begin_record(user, section->key);
                if (is_continued(user, section))
                        user_count_section(user, section->key, section->kind, &traces);
        }
        user_guard_creation(user, &traces);
}

int user_desire(const MrResource *resource, const MrFacts *facts, MrDesired *ret, MrError *err) {
        MrArena *arena = mr_parts_arena(ret->parts);
        User user = {.resource = resource,
                     .spec = resource->spec,
                     .facts = facts,
                     .out = ret,
                     .arena = arena,
                     .old = mr_resource_status(resource),
                     .name = user_name_of(resource, arena)};

        int r = policy_of_tenant(resource, facts, ret, &user.policy, err);
        /* An annotation can change on an API server without passing user_admit(). */
        if (r >= 0 && !resource->is_deleted)
                r = user_check_name(resource, err);
        if (r < 0)
                return r;
        if (is_the_daemon(&user, user.name))
                return resource->is_deleted
                               ? 0
                               : mr_fail(err, MR_INVALID, "metadata.name",
                                         "millraced itself logs in as %s; choose another name",
                                         user.name);
        user.foreign = user.policy.unnamed;
        if (user.policy.team)
                user_join_team(&user);
        desired_keep_status(ret, user.resource);
        if (user.policy.team && !resource->is_deleted && !user_is_admitted(&user)) {
                user_keep_hand_over(&user);
                user_tell_cluster(&user, desired_lack(ret)->reason != NULL);
                return 0;
        }
        mr_tree_set_string(ret->status, "username", user.name);
        if (!resource->is_deleted)
                mr_wait(ret->parts, RESOURCE_LACKS(user.policy.missing));
        user_warn_of_acls(&user);
        r = user_add_secret(&user, err);
        if (user_is_inherited(&user) && user.spec->authorization && !resource->is_deleted)
                mr_wait(ret->parts,
                        RESOURCE_LACKS(user_why_not_adopted(&user, user_principal(&user))));
        /* Entries that were set by hand do not go with a resource that never managed them. */
        bool leaves_entries = resource->is_deleted && user.policy.has_manual_users;
        if (r < 0)
                return r;
        if (user_is_inherited(&user) && (desired_lack(ret) || leaves_entries)) {
                user_tell_cluster(&user, true);
                return 0;
        }
        mr_tree_need_map(ret->status, "manages");
        if (user.manages_nothing) {
                user_tell_cluster(&user, true);
                return 0;
        }
        user_note_new_password(&user);
        user.is_unconfirmed |= user_awaits_first_sync(&user);
        user_record_origin(&user);
        user_record_certificate(&user);
        if (!resource->is_deleted)
                compare_with_record(&user);
        for (const Section *section = sections; section->kind && !user.policy.missing; section++)
                desire_section(&user, section);
        grant_meanwhile(&user);
        if (!asks_for_password(user.spec))
                mr_tree_remove(ret->status, "scramRevision");
        user_keep_secret(&user);
        user_revoke_certificate(&user);
        user_tell_cluster(&user, false);
        return 0;
}
