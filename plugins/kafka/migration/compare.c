/* Compares the metadata before and after a step. Clients keep working, so what is new is no
 * difference. */

#include "migration.h"

#include <string.h>

#include "internal/frozen-text.h"
#include "sdk/approval.h"
#include "sdk/request.h"
#include "sdk/stored.h"

#define ACCEPT_ANNOTATION "millrace.io/accept-metadata"
#define PROBE "kafka-metadata"
/* A status must stay small. A kind with more entries is packed into one text. If that does not fit
 * either, it is compared in 256 groups, as in records of 0.4. A new entry changes its group. */
#define NAMES_MAX 500
#define PACKED_MAX ((size_t) 512 * 1024)
#define GROUP "in group #" /* begins a stored key, so it never changes */
#define NAMED_MAX 5
#define SHORT_DIGEST 8
/* The list that a phase begins with can be so much older than the phase. */
#define LISTING_SEC 15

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

static char *group_of(const char *name) {
        char digest[MR_DIGEST_MAX];

        mr_digest(name, strlen(name), digest);
        return mr_strf(GROUP "%.2s", digest);
}

static MrTree *grouped(const MrTree *entries) {
        MrTree *groups = mr_tree_new_map();
        char digest[MR_DIGEST_MAX];

        for (size_t i = 0; i < mr_tree_size(entries); i++) {
                const char *name = mr_tree_key(entries, i);
                _cleanup_free_ char *key = group_of(name);
                _cleanup_free_ char *text =
                        mr_strf("%s %s %s", mr_tree_get_string(groups, key) ?: "", name,
                                mr_tree_string(mr_tree_at(entries, i)) ?: "");
                mr_digest(text, strlen(text), digest);
                mr_tree_set(groups, key, mr_tree_new_string_n(digest, SHORT_DIGEST));
        }
        return groups;
}

/* Each line is "N DIGEST REST": the name begins with N bytes of the one before. Returns NULL if
 * the entries do not fit. */
static MrTree *packed(const MrTree *entries, size_t *room) {
        _cleanup_buf_ MrBuf text = {};
        const char *last = "";

        for (size_t i = 0; i < mr_tree_size(entries); i++) {
                const char *name = mr_tree_key(entries, i);
                size_t n = 0;
                /* The rest must not begin within a character of UTF-8. */
                while (name[n] && name[n] == last[n] && (unsigned char) name[n] < 0x80)
                        n++;
                mr_buf_printf(&text, "%zu %s %s\n", n, mr_tree_string(mr_tree_at(entries, i)) ?: "",
                              name + n);
                if (text.size > *room || strchr(name, '\n'))
                        return NULL;
                last = name;
        }
        *room -= text.size;
        return mr_tree_new_string(mr_buf_text(&text));
}

static MrTree *unpacked(const char *text) {
        _cleanup_free_ char *copy = mr_strdup(text), *last = mr_strdup("");
        MrTree *entries = mr_tree_new_map();

        for (char *lines = copy, *rest; (rest = strsep(&lines, "\n"));) {
                const char *shared = strsep(&rest, " "), *digest = strsep(&rest, " ");
                int64_t n;
                if (!rest || mr_parse_int(shared, &n) < 0)
                        continue;
                char *name = mr_strf("%.*s%s", (int) n, last, rest);
                mr_tree_set_string(entries, name, digest);
                free(last);
                last = name;
        }
        return entries;
}

MrTree *metadata_summary(const MrTree *digests) {
        MrTree *summary = mr_tree_new_map();
        size_t room = PACKED_MAX;

        /* Topics sort last, and get their room first. */
        for (size_t i = mr_tree_size(digests); i-- > 0;) {
                const MrTree *entries = mr_tree_at(digests, i);
                mr_tree_set(summary, mr_tree_key(digests, i),
                            mr_tree_size(entries) <= NAMES_MAX ? mr_tree_copy(entries) : packed(entries, &room) ?: grouped(entries));
        }
        return summary;
}

/* A copy of the summary with a map for each kind. */
static MrTree *unpack(const MrTree *summary) {
        MrTree *all = mr_tree_new_map();

        for (size_t i = 0; i < mr_tree_size(summary); i++) {
                const char *text = mr_tree_string(mr_tree_at(summary, i));
                mr_tree_set(all, mr_tree_key(summary, i),
                            text ? unpacked(text) : mr_tree_copy(mr_tree_at(summary, i)));
        }
        return all;
}

/* How a list names an entity: the part `from` of its name becomes `to`. */
static const struct {
        const char *entity, *kind, *from, *to;
} listed_as[] = {
        {"Topic", FROZEN_LISTED_TOPIC, "", ""},
        {"Topic", FROZEN_LISTED_CONFIG, "", ""},
        {"ACL", FROZEN_LISTED_ACL, "", ""},
        {"Password", FROZEN_LISTED_SCRAM, "", ""},
        {"Quota", FROZEN_LISTED_QUOTA, "", "user "},
        {"Setting", FROZEN_LISTED_OPTION, "broker//", ""},
        {"Setting", FROZEN_LISTED_QUOTA, "quota//", NULL},
        {"Setting", FROZEN_LISTED_QUOTA, "quota/CN=", "user CN="},
};

/* The setting for one user's quota ends with its key. */
static void forget(MrTree *entries, const char *to, const char *rest) {
        const char *end = strstr(rest, "/controller_mutation_rate") ?: strchr(rest, '\0');
        _cleanup_free_ char *name = to ? mr_strf("%s%.*s", to, (int) (end - rest), rest)
                                       : mr_strdup("user (default)"),
                            *group = group_of(name);

        mr_tree_remove(entries, name);
        mr_tree_remove(entries, group);
}

const MrTree *metadata_without_own_changes(const KafkaCluster *cluster, const MrTree *summary,
                                           int64_t since) {
        const MrTree *written = mr_facts_stored(cluster->facts, MR_WRITTEN_ENTITIES);

        if (!summary || !written)
                return summary;
        _cleanup_(mr_tree_freep) MrTree *rest = unpack(summary);
        for (size_t i = 0; i < MR_ELEMENTS(listed_as); i++) {
                const MrTree *times = mr_tree_get(written, listed_as[i].entity);
                MrTree *entries = mr_tree_get(rest, listed_as[i].kind);
                for (size_t k = 0; entries && k < mr_tree_size(times); k++)
                        if (mr_tree_int(mr_tree_at(times, k), 0) >= since - LISTING_SEC &&
                            mr_starts_with(mr_tree_key(times, k), listed_as[i].from))
                                forget(entries, listed_as[i].to,
                                       mr_tree_key(times, k) + strlen(listed_as[i].from));
        }
        return mr_parts_own(cluster->parts, metadata_summary(rest));
}

/* Returns the entries of `before` that differ, and describes them in `out`. */
static MrTree *compare_kind(const char *kind, const MrTree *before, const MrTree *entries,
                            MrTree *out) {
        MrTree *differing = mr_tree_new_map();
        _cleanup_(mr_tree_freep) MrTree *groups =
                mr_starts_with(mr_tree_key(before, 0) ?: "", GROUP) ? grouped(entries) : NULL;

        for (size_t i = 0; i < mr_tree_size(before); i++) {
                const MrTree *now = mr_tree_get(groups ?: entries, mr_tree_key(before, i));
                if (mr_tree_equal(now, mr_tree_at(before, i)))
                        continue;
                _cleanup_free_ char *text = mr_strf("%s %s %s", kind, mr_tree_key(before, i),
                                                    now ? FROZEN_CHANGED : FROZEN_MISSING);
                mr_tree_set(out, text, mr_tree_copy(mr_tree_at(before, i)));
                mr_tree_set(differing, mr_tree_key(before, i), mr_tree_copy(mr_tree_at(before, i)));
        }
        return differing;
}

const char *metadata_compare(const KafkaCluster *cluster, const MrTree **summary,
                             const MrTree *digests) {
        _cleanup_(mr_tree_freep) MrTree *differences = mr_tree_new_map(),
                                        *before = unpack(*summary), *differing = mr_tree_new_map();
        _cleanup_buf_ MrBuf text = {};
        char token[MR_DIGEST_MAX];

        for (size_t i = 0; i < mr_tree_size(before); i++) {
                const char *kind = mr_tree_key(before, i);
                mr_tree_set(differing, kind,
                            compare_kind(kind, mr_tree_at(before, i), mr_tree_get(digests, kind),
                                         differences));
        }
        *summary = mr_parts_own(cluster->parts, metadata_summary(differing));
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
