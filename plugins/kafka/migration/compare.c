/* Compares the metadata before and after a step. Clients keep working, so what is new is no
 * difference. */

#include "migration.h"

#include <string.h>

#include "sdk/approval.h"

#define ACCEPT_ANNOTATION "millrace.io/accept-metadata"
#define PROBE "kafka-metadata"
/* A status must stay small. A kind with more entries is compared in 256 groups. */
#define NAMES_MAX 500
#define GROUP "in group #"
#define NAMED_MAX 5
#define SHORT_DIGEST 8

static const MrFactField list_fields[] = {
        MR_FACT("error", MetadataList, error),
        MR_FACT("moving", MetadataList, moving),
        MR_FACT("digests", MetadataList, digests),
        {},
};

MetadataList metadata_list(const KafkaCluster *cluster, MrDesired *out) {
        const Authorization *authorization = cluster->spec->kafka->authorization;
        const MrTree *view = mr_facts_view(cluster->facts, PROBE);
        MetadataList list = {.waits = view ? NULL : "the metadata is being listed"};
        MrProbe *probe = migration_add_probe(cluster, PROBE, out);

        if (authorization && authorization->type == AUTHORIZATION_SIMPLE)
                mr_strings_add(cluster->arena, &probe->also, "ACL");
        mr_fact_read(list_fields, view, &list);
        if (list.error)
                list.waits = mr_arena_strf(cluster->arena, "the metadata cannot be listed: %s",
                                           list.error);
        return list;
}

static MrTree *grouped(const MrTree *entries) {
        MrTree *groups = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        for (size_t i = 0; i < mr_tree_size(entries); i++) {
                const char *name = mr_tree_key(entries, i);
                mr_digest(name, strlen(name), digest);
                _cleanup_free_ char *key = mr_strf(GROUP "%.2s", digest);
                _cleanup_free_ char *text =
                        mr_strf("%s %s %s", mr_tree_get_string(groups, key) ?: "", name,
                                mr_tree_string(mr_tree_at(entries, i)) ?: "");
                mr_digest(text, strlen(text), digest);
                mr_tree_set(groups, key, mr_tree_new_string_n(digest, SHORT_DIGEST));
        }
        return groups;
}

MrTree *metadata_summary(const MrTree *digests) {

        MrTree *summary = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(digests); i++) {
                const MrTree *entries = mr_tree_at(digests, i);
                mr_tree_set(summary, mr_tree_key(digests, i),
                            mr_tree_size(entries) > NAMES_MAX ? grouped(entries)
                                                              : mr_tree_copy(entries));
        }
        return summary;
}

static void compare_kind(const char *kind, const MrTree *before, const MrTree *entries,
                         MrTree *out) {
        _cleanup_(mr_tree_freep) MrTree *groups =
                mr_starts_with(mr_tree_key(before, 0) ?: "", GROUP) ? grouped(entries) : NULL;

        for (size_t i = 0; i < mr_tree_size(before); i++) {
                const MrTree *now = mr_tree_get(groups ?: entries, mr_tree_key(before, i));
                if (mr_tree_equal(now, mr_tree_at(before, i)))
                        continue;
                _cleanup_free_ char *text = mr_strf("%s %s %s", kind, mr_tree_key(before, i),
                                                    now ? "has changed" : "is missing");
                mr_tree_set(out, text, mr_tree_copy(mr_tree_at(before, i)));
        }
}

const char *metadata_compare(const KafkaCluster *cluster, const MrTree *summary,
                             const MrTree *digests) {
        _cleanup_(mr_tree_freep) MrTree *differences = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        char token[MR_DIGEST_MAX];

        for (size_t i = 0; i < mr_tree_size(summary); i++)
                compare_kind(mr_tree_key(summary, i), mr_tree_at(summary, i),
                             mr_tree_get(digests, mr_tree_key(summary, i)), differences);
        size_t n = mr_tree_size(differences);
        mr_tree_digest(differences, token);
        token[0] = 'm'; /* YAML must not read it as a number */
        token[SHORT_DIGEST] = '\0';
        if (n == 0 ||
            mr_streq(mr_pairs_get(&cluster->resource->annotations, ACCEPT_ANNOTATION), token))
                return NULL;
        for (size_t i = 0; i < n && i < NAMED_MAX; i++)
                mr_buf_printf(&text, "%s%s", i > 0 ? ", " : "", mr_tree_key(differences, i));
        if (n > NAMED_MAX)
                mr_buf_printf(&text, " and %zu more", n - NAMED_MAX);
        const char *waits = mr_approval_wait(
                cluster->parts, cluster->facts,
                (MrApproval){"MetadataDiffers", cluster->resource->name, token,
                             mr_arena_strf(cluster->arena,
                                           "the metadata differs from before this step: %s; if the "
                                           "migration goes on, that stays so",
                                           mr_buf_text(&text))});
        return waits ? mr_arena_strf(cluster->arena,
                                     "%s, or annotate the Kafka with " ACCEPT_ANNOTATION "=%s",
                                     waits, token)
                     : NULL;
}
