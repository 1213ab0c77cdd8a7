/* A user's side of the record of revoked certificates; see ../acls/revoked.h. */

#include "plugins/kafka/acls/revoked.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "desired.h"
#include "internal/assumed.h"
#include "internal/tenant-notes.h"
#include "plugins/common/in-force.h"
#include "sdk/approval.h"
#include "user.h"

/* Keys of status.manages, beside MR_CERTIFIED_NAME. */
#define UNTIL "certificateUntil"   /* the latest end of its certificates, in Unix seconds */
#define ENDED "certificateRevoked" /* it has another name now, and the cluster must record that */
#define KEPT "certificateKept"     /* see kept_digest() */

#define DAY_SEC 86400
/* The cluster's notice queues the user sooner. */
#define RECHECK_SEC 60

static MrTree *record_of(const User *user) {
        return mr_tree_get(user->out->status, STATUS_MANAGES);
}

static const char *recorded(const User *user, const char *key) {
        return mr_tree_get_string(record_of(user), key);
}

static const MrTree *view_of(const User *user) {
        return mr_facts_view(user->facts, MR_SYSTEM_VIEW);
}

/* A standalone cluster has no record, and only a daemon writes it. */
static bool has_record(const User *user) {
        return user->policy.kafka && view_of(user) && !mr_assumed(user->facts);
}

static int64_t recorded_end(const User *user) {
        return strtoll(recorded(user, UNTIL) ?: "0", NULL, 10);
}

static const char *certificate_of(const User *user) {
        return user->secret && user_has_type(user->spec, USER_TLS)
                       ? mr_facts_secret(user->facts, user->secret, "user.crt")
                       : NULL;
}

static bool has_acls(const User *user) {
        return mr_streq(mr_tree_find_string(user->old, STATUS_MANAGES ".acls"),
                        user_principal(user));
}

/* A resource may return with the certificate that it had, after a missing file or a wrong label.
 * That certificate is then its own, and not a revoked one. */
static const char *kept_digest(const User *user) {
        const char *text = mr_arena_strf(user->arena, "%s\n%s\n%s",
                                         mr_tree_get_string(user->out->status, MR_TENANT_CLUSTER),
                                         user->name, certificate_of(user) ?: "");
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        return mr_arena_strndup(user->arena, digest, 16);
}

/* One that still waits for its ACLs must not prolong its own wait by a deletion. */
static bool may_have_external(const User *user) {
        return user_has_type(user->spec, USER_TLS_EXTERNAL) &&
               (has_acls(user) || !user->spec->authorization);
}

void user_record_certificate(const User *user) {
        const char *name = recorded(user, MR_CERTIFIED_NAME), *certificate = certificate_of(user);

        if (!has_record(user))
                return;
        if (name && !mr_streq(name, user->name) && !user->resource->is_deleted)
                mr_tree_set_string(record_of(user), ENDED, "true");
        if (recorded(user, ENDED) || (name && !mr_streq(name, user->name)) ||
            !(certificate || may_have_external(user)))
                return;
        /* Without an end, the name has had a certificate that millrace has not seen. */
        const bool is_unseen = !certificate || (name && !recorded(user, UNTIL));
        const int64_t end = mr_certificate_ends(user->arena, certificate).first;
        mr_tree_set_string(record_of(user), MR_CERTIFIED_NAME, user->name);
        if (is_unseen)
                mr_tree_remove(record_of(user), UNTIL);
        else if (end > recorded_end(user))
                mr_tree_set_string(record_of(user), UNTIL,
                                   mr_arena_strf(user->arena, "%" PRId64, end));
        if (!has_acls(user))
                return;
        if (user->resource->is_deleted)
                mr_tree_set_string(record_of(user), KEPT, kept_digest(user));
        else
                mr_tree_remove(record_of(user), KEPT);
}

/* --- a name that returns */

static int64_t seconds_left(const User *user, const char *name) {
        return revoked_seconds_left(user->facts, mr_tree_get(view_of(user), MR_REVOKED_RECORD),
                                    name);
}

static bool is_being_recorded(const User *user, const char *name) {
        return mr_tree_get(mr_tree_get(view_of(user), MR_REVOKED), name) ||
               (recorded(user, ENDED) && mr_streq(recorded(user, MR_CERTIFIED_NAME), name));
}

/* Such brokers may take CN=NAME for NAME. */
static bool maps_subjects(const User *user) {
        IN_FORCE_EACH (one, user->facts, user->policy.kafka)
                for (size_t i = 0; i < mr_tree_size(one.settings); i++)
                        if (mr_ends_with(mr_tree_key(one.settings, i),
                                         "ssl.principal.mapping.rules"))
                                return true;
        return false;
}

static bool await_name(User *user, const char *name) {
        const int64_t left = seconds_left(user, name);
        const char *waits = NULL;

        if (is_being_recorded(user, name))
                waits = "the cluster first records the revoked certificate of this name";
        else if (left > 0)
                waits = mr_approval_wait(
                        user->out->parts, user->facts,
                        (MrApproval){"RevokedCertificate", user->resource->name, user->name,
                                     mr_arena_strf(user->arena,
                                                   "%s %s may still be valid, and would get this "
                                                   "user's rights; choose "
                                                   "another name, or replace and drop the clients "
                                                   "CA, or wait until it "
                                                   "expires in %" PRId64 " days",
                                                   mr_streq(name, REVOKED_OTHERS)
                                                           ? "the cluster has too many former "
                                                             "users to list, so a certificate of"
                                                           : "a certificate of the former user",
                                                   user->name, (left + DAY_SEC - 1) / DAY_SEC)});
        if (!waits)
                return false;
        mr_wait(user->out->parts,
                (MrWait){MR_GATE_RESOURCE,
                         .reason = is_being_recorded(user, name) ? NULL : "UnconfirmedChange",
                         .message = waits});
        user->out->recheck_sec = user->out->recheck_sec
                                         ?: left > 0 && left < DAY_SEC ? left
                                    : left > 0                         ? DAY_SEC
                                                                       : RECHECK_SEC;
        return user->is_revoked = true;
}

bool user_await_revoked(User *user) {
        if (!has_record(user) || !user->policy.has_acls || has_acls(user) ||
            (recorded(user, KEPT) && mr_streq(recorded(user, KEPT), kept_digest(user))))
                return false;
        return await_name(user, user->name) ||
               (maps_subjects(user) &&
                await_name(user, mr_arena_strf(user->arena, "CN=%s", user->name))) ||
               (strchr(user->name, '=') && await_name(user, REVOKED_OTHERS));
}

/* --- a name that ends */

/* Until its entities are gone, the deletion may still be declined. */
static bool is_deleted_in_kafka(const User *user) {
        PART_EACH (part, user->out->parts, MR_PART_ENTITY)
                return false;
        return user->resource->is_deleted && !desired_lack(user->out);
}

static void forget(const User *user) {
        mr_tree_remove(record_of(user), MR_CERTIFIED_NAME);
        mr_tree_remove(record_of(user), UNTIL);
        mr_tree_remove(record_of(user), ENDED);
}

/* Returns whether the cluster has recorded the name. */
static bool ask_cluster(const User *user, const char *name) {
        MrTree *asked = mr_parts_own(user->out->parts, mr_tree_new_map());
        const MrTree *saved = mr_tree_get(mr_tree_get(view_of(user), MR_NOTICE), MR_RECORDED);

        mr_tree_set_int(asked, name, recorded_end(user));
        mr_parts_notes(user->out->parts)->revoked = asked;
        user->out->recheck_sec = user->out->recheck_sec ?: RECHECK_SEC;
        return mr_tree_get_int(saved, name, -1) >= recorded_end(user);
}

void user_revoke_certificate(const User *user) {
        const char *name = recorded(user, MR_CERTIFIED_NAME);
        const bool is_deleted = is_deleted_in_kafka(user);

        if (name && has_record(user) && !mr_tree_get(view_of(user), MR_ABANDONS) &&
            (is_deleted || recorded(user, ENDED))) {
                if (!ask_cluster(user, name)) {
                        if (is_deleted)
                                mr_wait(user->out->parts,
                                        RESOURCE_LACKS("the cluster first records that its "
                                                       "certificate is "
                                                       "revoked; to go on without that, annotate "
                                                       "this "
                                                       "resource with " USER_DELETION_ANNOTATION
                                                       "=false"));
                        return;
                }
                if (!user->resource->is_deleted) {
                        forget(user);
                        user->out->recheck_sec = 1;
                }
        }
        /* Nothing else of the record is true in its next cluster. */
        if (is_deleted && !user->leaving && mr_tenant_is_leaving(user->resource) &&
            (user->policy.kafka || user_declines_deletion(user))) {
                const char *kept = mr_arena_strdup(user->arena, recorded(user, KEPT));
                MrTree *record = mr_tree_set(user->out->status, STATUS_MANAGES, mr_tree_new_map());
                mr_tree_set_string(record, KEPT, kept);
                mr_tree_remove(user->out->status, "scramRevision");
        }
}
