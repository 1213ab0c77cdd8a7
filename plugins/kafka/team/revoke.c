/* The approval that takes a former team's access away. */

#include "former.h"

#include <string.h>

#include "internal/assumed.h"
#include "plugins/common/effect.h"
#include "plugins/kafka/acls/rollout.h"
#include "sdk/approval.h"

/* The text of an approval is bounded, and has three such lists. */
#define LIST_MAX 450U

static const char *const words[_OF_MAX] = {
        [OF_PASSWORD] = "passwords", [OF_ACLS] = "ACLs", [OF_QUOTAS] = "quotas"};

static MrTree *users_of(const Former *former, size_t i) {
        return mr_tree_get(former->record, user_entities[i].key);
}

static void name_users(const MrTree *users, MrBuf *text) {
        const size_t end = text->size + LIST_MAX;

        for (size_t k = 0; k < mr_tree_size(users); k++) {
                if (text->size + strlen(mr_tree_key(users, k)) > end)
                        return mr_buf_printf(
                                text, "%s%zu more in status." EFFECT_RECORD "." FORMER_RECORD,
                                k > 0 ? " and " : "", mr_tree_size(users) - k);
                mr_buf_printf(text, "%s%s", k > 0 ? ", " : "", mr_tree_key(users, k));
        }
}

/* "the passwords of a, b; the ACLs of a" */
static const char *access_text(const Former *former) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < _OF_MAX; i++) {
                if (!users_of(former, i))
                        continue;
                mr_buf_printf(&text, "%sthe %s of ", text.size > 0 ? "; " : "", words[i]);
                name_users(users_of(former, i), &text);
        }
        return mr_arena_strdup(former->cluster->arena, mr_buf_text(&text));
}

/* Kafka cannot revoke a certificate, so its holder keeps all that needs no ACL of its own. */
static const char *kept_text(const Former *former) {
        const KafkaCluster *cluster = former->cluster;

        if (!cluster->acls->uses_acls)
                return ". A certificate keeps all rights until ACLs are on";
        return mr_arena_strf(cluster->arena, "%s%s",
                             rights_in_spec(cluster->resource, "", NULL) == RIGHTS_UNLESS_ACL
                                     ? ". With " EVERYONE_OPTION ", each topic or group without "
                                       "another ACL is then open to everyone"
                                     : "",
                             team_listing_allows(former->listing, PRINCIPAL_PREFIX "*")
                                     ? ". A certificate keeps the rights of User:*"
                                     : "");
}

/* `found` NULL: only if the listing shows it. */
static void remove_entity(const Former *former, size_t i, const char *user, const char *found,
                          MrTree *planned) {
        const KafkaCluster *cluster = former->cluster;
        const MrListed one = former_listed(former, i, user);
        const char *name = user_entity_name(i, user, cluster->arena),
                   *key = mr_arena_strf(cluster->arena, "%s/%s", user_entities[i].kind, name);

        if (!former_sees(former, i) || one.is_unknown || mr_tree_get(planned, key))
                return;
        MrTree *body = mr_json_parse(one.json ?: found);
        if (!body || mr_tree_get(mr_parts_own(cluster->parts, body), "error"))
                return;
        mr_tree_set(planned, key, NULL);
        mr_parts_add(cluster->parts,
                     (MrPart){.kind = MR_PART_ENTITY,
                              .entity = {user_entities[i].kind, name, body,
                                         .reason = mr_arena_strf(cluster->arena,
                                                                 "the namespace %s is no longer "
                                                                 "accepted",
                                                                 former->ns)}});
}

/* On a node with allow.everyone.if.no.acl.found, the removal of a resource's last ACL opens it. */
static void remove_acls(const Former *former, const char *user, MrTree *planned, MrDesired *out) {
        const KafkaCluster *cluster = former->cluster;
        const MrListed acls = former_listed(former, OF_ACLS, user);

        if (!cluster->acls->can_store)
                leftovers_add(cluster, user_entity_name(OF_ACLS, user, cluster->arena), out);
        else if (!cluster->acls->keeps_closed && former_sees(former, OF_ACLS) && !acls.is_unknown)
                remove_entity(former, OF_ACLS, user, NULL, planned);
        else
                return;
        /* The controller may have a password that no broker shows; see user_password_to_delete() */
        if (team_bare_name(user) == user && !former_listed(former, OF_PASSWORD, user).json)
                remove_entity(former, OF_PASSWORD, user, "{}", planned);
}

static void remove_all(const Former *former, MrTree *planned, MrDesired *out) {
        const MrTree *passwords = users_of(former, OF_PASSWORD), *acls = users_of(former, OF_ACLS),
                     *quotas = users_of(former, OF_QUOTAS);

        for (size_t k = 0; k < mr_tree_size(passwords); k++)
                remove_entity(former, OF_PASSWORD, mr_tree_key(passwords, k), NULL, planned);
        for (size_t k = 0; k < mr_tree_size(acls); k++)
                remove_acls(former, mr_tree_key(acls, k), planned, out);
        /* No access may outlast its quotas. */
        for (size_t k = 0; k < mr_tree_size(quotas); k++)
                if (!mr_tree_get(passwords, mr_tree_key(quotas, k)) &&
                    !mr_tree_get(acls, mr_tree_key(quotas, k)))
                        remove_entity(former, OF_QUOTAS, mr_tree_key(quotas, k), NULL, planned);
}

static const char *why_delayed(const Former *former) {
        const AclRollout *rollout = former->cluster->acls;
        const char *why = NULL;

        for (size_t i = 0; i < _OF_MAX; i++)
                if (users_of(former, i) && !former_sees(former, i) &&
                    (i != OF_ACLS || rollout->can_store))
                        why = "millrace can read and manage the cluster's users";
        if (!why && users_of(former, OF_ACLS) && rollout->can_store && rollout->keeps_closed)
                why = "the roll has ended, because a resource without ACLs is open to everyone";
        return why ? mr_arena_strf(former->cluster->arena,
                                   "the removal of the users of %s is approved, and waits until %s",
                                   former->ns, why)
                   : NULL;
}

void former_revoke(const Former *former, MrTree *planned, MrDesired *out) {
        const KafkaCluster *cluster = former->cluster;
        const char *identity = mr_tree_get_string(former->record, FORMER_IDENTITY);

        /* Files do not tell which users Kafka has. */
        if (!identity || mr_assumed(cluster->facts))
                return;
        const char *loss = mr_arena_strf(
                cluster->arena,
                "the namespace %s is no longer accepted, but its users keep their access, and "
                "clients may rely on that. Its topics stay, and Kafka would lose %s%s",
                former->ns, access_text(former), kept_text(former));
        const char *waits =
                mr_approval_wait(cluster->parts, cluster->facts,
                                 (MrApproval){MR_REASON_FORMER_TEAM, former->ns, identity, loss});
        if (!waits && !cluster->acls->lags) {
                remove_all(former, planned, out);
                waits = why_delayed(former);
        }
        if (waits)
                mr_parts_warn(cluster->parts, MR_REASON_FORMER_TEAM, "%s", waits);
}
