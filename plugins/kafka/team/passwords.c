/* A team can annotate its own resources, so the approval that lets one of them replace an existing
 * password is on the Kafka. See ../user/hand-over.c for the user's side. */

#include "former.h"

#include <string.h>

#include "internal/tenant-notes.h"
#include "plugins/kafka/options/authorizer.h"
#include "sdk/approval.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

/* A status has room for few approvals, and a team must not push the cluster's own out. */
#define OFFERED_MAX 100U

/* The principal in the note of a user that asks, or NULL. */
static const char *asking_principal(const char *note) {
        const char *blank = note ? strchr(note, ' ') : NULL;

        return blank && blank > note && blank[-1] == *NOTE_ASKS_TO_REPLACE ? blank + 1 : NULL;
}

/* `key` is that of the KafkaUser. Returns what it waits for, or NULL. */
static const char *offer(const KafkaCluster *cluster, const char *key, const char *principal) {
        const char *subject = mr_below(key, user_kind.name) ?: key;

        return mr_approval_wait(
                cluster->parts, cluster->facts,
                (MrApproval){MR_REASON_EXISTING_PASSWORD, subject, principal,
                             mr_arena_strf(cluster->arena,
                                           "the KafkaUser %s would replace the password that %s "
                                           "has in Kafka with a generated one, and lock out its "
                                           "clients",
                                           subject, principal + strlen(PRINCIPAL_PREFIX))});
}

void teams_offer_passwords(const KafkaCluster *cluster) {
        const MrTree *all = mr_facts_stored(cluster->facts, MR_NOTES_FACT);
        MrNotes *notes = mr_parts_notes(cluster->parts);
        MrTree *notice = mr_parts_own(cluster->parts, mr_tree_copy(notes->notice));
        _cleanup_(mr_tree_freep) MrTree *waiting = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(all) && mr_tree_size(waiting) < OFFERED_MAX; i++) {
                const char *key = mr_tree_key(all, i),
                           *principal = asking_principal(mr_tree_string(mr_tree_at(all, i)));
                if (!principal)
                        continue;
                if (offer(cluster, key, principal))
                        mr_tree_set(waiting, key, NULL);
                else
                        mr_tree_set_string(mr_tree_need_map(notice, NOTICE_REPLACING), key,
                                           principal);
        }
        notes->notice = notice;
        if (mr_tree_size(waiting) > 0)
                mr_parts_warn(cluster->parts, MR_REASON_EXISTING_PASSWORD,
                              "these users of teams wait, because Kafka has a password that they "
                              "did not set: %s; give the team that password, or approve a new one, "
                              "which 'millctl list approvals' shows",
                              mr_names_text(cluster->arena, waiting));
}
