/* The cluster's record of revoked certificates. */

#include "revoked.h"

#include <string.h>

#include "internal/authorities.h"
#include "internal/clocks.h"
#include "node-notes.h"
#include "plugins/common/nodes/cluster.h"
#include "plugins/common/tags.h"
#include "plugins/kafka/cluster/relocation.h"
#include "plugins/kafka/listeners/listener.h"
#include "plugins/kafka/options/authorizer.h"
#include "rollout.h"
#include "sdk/stored.h"
#include "sdk/verdict.h"

/* An entry takes about 70 bytes, and a Secret holds 1 MiB. */
#define NAMES_MAX 2000U
/* Further names wait until the users before them have gone. */
#define BATCH_MAX 500U

static void add_key(MrTree *keys, const char *key) {
        if (key && !mr_tree_has_string(keys, key))
                mr_tree_append(keys, mr_tree_new_string(key));
}

/* A node that has not restarted yet still trusts a dropped CA. */
static bool is_loaded(const KafkaCluster *cluster, const char *key) {
        IN_FORCE_EACH (one, cluster->facts, cluster->resource)
                if (strstr(in_force_get(&one, MR_NODE_NOTE "certificates") ?: "",
                           mr_arena_strf(cluster->arena, "%s,", key)))
                        return true;
        return false;
}

/* A bundle that cannot be read has dropped nothing. */
static const MrTree *note_trust(const KafkaCluster *cluster, MrStrings present, MrTree *record) {
        const MrTree *before = mr_tree_get(record, "trusted");
        MrTree *keys = mr_tree_new_list();

        for (size_t i = 0; i < mr_tree_size(before); i++) {
                const char *key = mr_tree_string(mr_tree_at(before, i)) ?: "";
                if (present.n == 0 || mr_strings_has(&present, key) || is_loaded(cluster, key))
                        add_key(keys, key);
        }
        for (size_t i = 0; i < present.n; i++)
                add_key(keys, present.items[i]);
        return mr_tree_set(record, "trusted", keys);
}

static int64_t until_of(const MrTree *entry) {
        return mr_tree_get_int(entry, "until", 0);
}

/* Returns whether the entry has changed. */
static bool extend(MrTree *names, const char *name, int64_t until, const MrTree *keys) {
        MrTree *entry = mr_tree_need_map(names, name), *own = mr_tree_need_list(entry, "keys");
        const size_t n = mr_tree_size(own);
        const bool is_later = until > until_of(entry);

        if (is_later)
                mr_tree_set_int(entry, "until", until);
        for (size_t i = 0; i < mr_tree_size(keys); i++)
                add_key(own, mr_tree_string(mr_tree_at(keys, i)));
        return is_later || mr_tree_size(own) > n;
}

/* The name that ends first joins REVOKED_OTHERS. Usually it has long expired. */
static void make_room(MrTree *names, const MrTree *asked) {
        while (mr_tree_size(names) > NAMES_MAX) {
                const MrTree *first = NULL;
                const char *name = NULL;
                for (size_t i = 0; i < mr_tree_size(names); i++)
                        if ((!first || until_of(mr_tree_at(names, i)) < until_of(first)) &&
                            !mr_streq(mr_tree_key(names, i), REVOKED_OTHERS) &&
                            !mr_tree_get(asked, mr_tree_key(names, i))) {
                                first = mr_tree_at(names, i);
                                name = mr_tree_key(names, i);
                        }
                if (!first)
                        return;
                _cleanup_(mr_tree_freep) MrTree *entry = mr_tree_copy(first);
                _cleanup_free_ char *gone = mr_strdup(name);
                mr_tree_remove(names, gone);
                (void) extend(names, REVOKED_OTHERS, until_of(entry), mr_tree_get(entry, "keys"));
        }
}

/* The Secret stays as long as the CA would. A user's own CA may stay for good. */
static void add_secret(const KafkaCluster *cluster, const MrTree *record) {
        const CertificateAuthority *ca = cluster->spec->clients_ca;
        MrSecretPart secret = {
                .name = mr_arena_strf(cluster->arena, MR_REVOKED_SECRET, cluster->resource->name),
                .tags = cluster_own_tags(cluster->arena, cluster->resource, "revoked-users")};
        _cleanup_buf_ MrBuf text = {};

        secret.tags.stays = ca && (ca->goes_with_cluster == 0 ||
                                   (ca->generate == 0 && ca->type != AUTHORITY_CERT_MANAGER));
        if ((ca && ca->goes_with_cluster == 1) || relocation_is_lent(cluster))
                tags_annotate(cluster->arena, &secret.tags, MR_KEPT_WITH_CLAIMS, "false");
        mr_json_write(record, 0, &text);
        mr_pairs_set(cluster->arena, &secret.values, MR_REVOKED_KEY,
                     mr_parts_literal(cluster->parts,
                                      mr_arena_strdup(cluster->arena, mr_buf_text(&text))));
        mr_parts_add(cluster->parts, (MrPart){.kind = MR_PART_SECRET, .secret = secret});
}

MrTree *revoked_settle(const KafkaCluster *cluster) {
        const MrTree *asked = mr_facts_stored(cluster->facts, MR_REVOKED),
                     *last = mr_facts_stored(cluster->facts, MR_REVOKED_RECORD);

        if (!asked && !last)
                return NULL;
        const MrCertificateEnds bundle = mr_certificate_ends(
                cluster->arena,
                mr_facts_secret(cluster->facts, cluster_trust(cluster->arena, cluster->resource),
                                CLIENTS_TRUST_KEY));
        _cleanup_(mr_tree_freep) MrTree *record = last ? mr_tree_copy(last) : mr_tree_new_map();
        const MrTree *trusted = note_trust(cluster, bundle.keys, record);
        MrTree *names = mr_tree_need_map(record, "names"),
               *recorded = mr_parts_own(cluster->parts, mr_tree_new_map());
        for (size_t i = 0; i < mr_tree_size(asked); i++) {
                const char *name = mr_tree_key(asked, i);
                const int64_t until = mr_tree_int(mr_tree_at(asked, i), REVOKED_UNSEEN);
                if (mr_tree_size(names) >= NAMES_MAX + BATCH_MAX && !mr_tree_get(names, name))
                        continue;
                if (!extend(names, name, until == REVOKED_UNSEEN ? bundle.latest : until, trusted))
                        mr_tree_set_int(recorded, name, until);
        }
        make_room(names, asked);
        add_secret(cluster, record);
        return asked ? recorded : NULL;
}

/* --- certificates that are still valid */

static bool is_trusted(const MrTree *record, const MrTree *entry) {
        const MrTree *keys = mr_tree_get(entry, "keys");

        MR_TREE_EACH (key, keys)
                if (mr_tree_has_string(mr_tree_get(record, "trusted"), mr_tree_string(key) ?: ""))
                        return true;
        return mr_tree_size(keys) == 0;
}

/* A broker's clock may be a little behind, and a jump of all clocks does not count. */
int64_t revoked_seconds_left(const MrFacts *facts, const MrTree *record, const char *name) {
        const MrTree *entry = mr_tree_get(mr_tree_get(record, "names"), name);
        const int64_t left = until_of(entry) + MR_CLOCK_TOLERANCE_SEC -
                             (mr_facts_now(facts) - mr_facts_jump(facts));

        return entry && left > 0 && is_trusted(record, entry) ? left : 0;
}

/* Only an authorizer can refuse a certificate that a trusted CA has signed, and adding one restarts
 * the nodes. */
void revoked_warn(const KafkaCluster *cluster) {
        const MrTree *record = mr_facts_stored(cluster->facts, MR_REVOKED_RECORD),
                     *names = mr_tree_get(record, "names");
        _cleanup_(mr_tree_freep) MrTree *valid = mr_tree_new_map();
        bool takes_certificates = false;

        LISTENER_EACH (listener, cluster->spec->kafka)
                takes_certificates |= listener_has(listener, AUTHENTICATION_TLS);
        if (!takes_certificates || rights_in_spec(cluster->resource, "", NULL) != RIGHTS_ALL)
                return;
        for (size_t i = 0; i < mr_tree_size(names); i++)
                if (revoked_seconds_left(cluster->facts, record, mr_tree_key(names, i)) > 0)
                        mr_tree_set(valid, mr_tree_key(names, i), NULL);
        if (mr_tree_size(valid) > 0)
                mr_parts_warn(cluster->parts, "DeletedUserHasAccess",
                              "the certificates of the deleted users %s still work, with all "
                              "rights; to end that, add spec.kafka.authorization, or replace and "
                              "drop the clients CA",
                              mr_names_text(cluster->arena, valid));
}
