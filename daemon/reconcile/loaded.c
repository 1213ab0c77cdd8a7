/* Determines which version of a file a process has loaded. */

#include "loaded.h"

#include <string.h>

#include "crypto/certificate-memo.h"
#include "crypto/certificate.h"
#include "internal/clocks.h"
#include "internal/node-parts.h"
#include "model/facts.h"
#include "references.h"
#include "renewal.h"
#include "sdk/adoption.h"
#include "str.h"

#define OVERDUE_SHARE 20

typedef enum Shown {
        SHOWN_UNKNOWN,
        SHOWN_OTHER,
        SHOWN_SAME,
} Shown;

/* Platforms that have files as objects of their own call them NODE/NAME. */
static const MrManifest *find_file(const MrManifests *manifests, const MrFile *file) {
        _cleanup_free_ char *name = mr_strf("%s/%s", file->node, file->name);

        for (size_t i = 0; manifests && i < mr_manifests_size(manifests); i++) {
                const MrManifest *manifest = mr_manifests_at(manifests, i);
                if (mr_streq(manifest->node, file->node) && mr_streq(manifest->name, name))
                        return manifest;
        }
        return NULL;
}

static bool is_written(const Loading *loading, const MrFile *file) {
        const MrManifest *wanted = find_file(loading->wanted, file),
                         *found = wanted ? find_file(loading->observed, file) : NULL;

        return !wanted || (found && mr_tree_equal(wanted->body, found->body));
}

/* SHA-256 of what an endpoint should show: of the first certificate, or of the names of all. */
static MrStrings expected(const Loading *loading, const char *content, bool is_trust) {
        CertificateBriefs briefs = certificate_memo_briefs(facts_certificate_memo(loading->facts),
                                                           content, loading->arena);
        MrStrings texts = {};

        for (size_t i = 0; i < briefs.n && (is_trust || i == 0); i++)
                mr_strings_add(loading->arena, &texts,
                               is_trust ? briefs.items[i].name_digest : briefs.items[i].digest);
        return texts;
}

static size_t count_in(const MrTree *list, const char *text) {
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(list); i++)
                n += mr_streq(mr_tree_string(mr_tree_at(list, i)), text);
        return n;
}

static size_t count_of(const MrStrings *texts, const char *text) {
        size_t n = 0;

        for (size_t i = 0; i < texts->n; i++)
                n += mr_streq(texts->items[i], text);
        return n;
}

/* Two certificates may have the same name, so each counts. */
static bool is_same_set(const MrTree *list, const MrStrings *texts) {
        if (mr_tree_size(list) != texts->n)
                return false;
        for (size_t i = 0; i < texts->n; i++)
                if (count_in(list, texts->items[i]) != count_of(texts, texts->items[i]))
                        return false;
        return true;
}

static Shown compare_shown(const MrTree *entry, const MrFile *file, const MrStrings *wanted) {
        const MrTree *authorities = mr_tree_get(entry, "authorities");
        const char *certificate = mr_tree_get_string(entry, "certificate");

        if (!entry || mr_tree_get_string(entry, "error"))
                return SHOWN_UNKNOWN;
        if (file->shows == MR_SHOWS_TRUST)
                return !authorities                       ? SHOWN_UNKNOWN
                       : is_same_set(authorities, wanted) ? SHOWN_SAME
                                                          : SHOWN_OTHER;
        return !certificate                              ? SHOWN_UNKNOWN
               : mr_streq(certificate, wanted->items[0]) ? SHOWN_SAME
                                                         : SHOWN_OTHER;
}

/* Whether the endpoint belongs to a configuration that the node waits for. */
static bool is_yet_to_open(const Loading *loading, const MrFile *file, const char *name) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, file->node);
        const MrNodeWanted *node = mr_manifests_find_node(loading->wanted, file->node);
        const char *listeners = fact ? mr_tree_get_string(fact->settings, "listeners") : NULL;

        if (!listeners || !node || !loading->parts ||
            mr_streq(node->fingerprint, fact->fingerprint))
                return false;
        NODE_PART_EACH (part, loading->parts, MR_PART_ENDPOINT, file->node)
                if (mr_streq(part->endpoint.name, name) && part->endpoint.listener)
                        return !strcasestr(listeners, mr_arena_strf(loading->arena, "%s-",
                                                                    part->endpoint.listener));
        return false;
}

static bool is_yet_to_be_used(const Loading *loading, const MrFile *file) {
        for (size_t i = 0; i < file->shown_at.n; i++)
                if (!is_yet_to_open(loading, file, file->shown_at.items[i]))
                        return false;
        return file->shown_at.n > 0 && !find_file(loading->observed, file);
}

/* The least certain result of all its endpoints. Sets *ret_is_late if one presents other
 * content. */
static Shown shown(const Loading *loading, const MrFile *file, bool *ret_is_late) {
        const MrTree *node = mr_tree_get(mr_facts_view(loading->facts, "tls"), file->node);
        Shown worst = SHOWN_SAME;
        const char *content;

        if (reference_text(file->content, loading->wanted, loading->facts, loading->arena, &content,
                           NULL) != 0)
                return SHOWN_UNKNOWN;
        MrStrings wanted = expected(loading, content, file->shows == MR_SHOWS_TRUST);
        if (wanted.n == 0)
                return SHOWN_UNKNOWN;
        for (size_t i = 0; i < file->shown_at.n; i++) {
                Shown one =
                        compare_shown(mr_tree_get(node, file->shown_at.items[i]), file, &wanted);
                if (one == SHOWN_UNKNOWN && is_yet_to_open(loading, file, file->shown_at.items[i]))
                        continue;
                worst = one < worst ? one : worst;
                *ret_is_late = *ret_is_late || one == SHOWN_OTHER;
        }
        return worst;
}

static const char *waits_of_running(const Loading *loading, const MrFile *file,
                                    const MrNodeFact *fact) {
        const MrNodeWanted *node = mr_manifests_find_node(loading->wanted, file->node);
        bool is_late = false;

        if (file->effect == MR_EFFECT_RESTART)
                return (node && mr_streq(node->fingerprint, fact->fingerprint) &&
                        fact->fingerprint) ||
                                       renewal_is_loaded(loading, file)
                               ? NULL
                               : mr_arena_strf(loading->arena, "%s has not restarted with its %s",
                                               file->node, file->name);
        if (is_yet_to_be_used(loading, file))
                return NULL;
        if (!is_written(loading, file))
                return mr_arena_strf(loading->arena, "%s does not have its %s yet", file->node,
                                     file->name);
        if (file->shows == MR_SHOWS_NOTHING)
                return NULL;
        if (fact->state != MR_NODE_RUNNING)
                return mr_arena_strf(loading->arena, "%s is %s", file->node,
                                     mr_node_state_name(fact->state));
        if (shown(loading, file, &is_late) == SHOWN_SAME)
                return NULL;
        return is_late ? mr_arena_strf(loading->arena, "%s has not read its %s yet", file->node,
                                       file->name)
                       : mr_arena_strf(loading->arena, "it is not known yet which %s %s has read",
                                       file->name, file->node);
}

static bool is_up(const MrNodeFact *fact) {
        return fact && (fact->state == MR_NODE_RUNNING || fact->state == MR_NODE_STARTING ||
                        fact->state == MR_NODE_STOPPING);
}

const char *loaded_waits(const Loading *loading, const MrFile *file) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, file->node);

        if (loading->gone && mr_streq(loading->gone, file->node))
                return NULL;
        if (fact && fact->state == MR_NODE_UNKNOWN)
                return mr_arena_strf(loading->arena, "%s cannot be observed", file->node);
        if (is_up(fact))
                return waits_of_running(loading, file, fact);
        if (is_written(loading, file) || !find_file(loading->observed, file))
                return NULL;
        return mr_arena_strf(loading->arena, "%s does not have its %s yet", file->node, file->name);
}

bool loaded_refers_to(const MrFile *file, const char *secret, const char *key) {
        _cleanup_free_ char *reference =
                mr_strf("@{secret:%s/%s%s", secret, key ? key : "", key ? "}" : "");
        return strstr(file->content, reference) != NULL;
}

const char *loaded_waits_for(const Loading *loading, const char *secret, const char *key) {
        for (size_t i = 0; i < mr_parts_size(loading->parts); i++) {
                const MrPart *part = mr_parts_at(loading->parts, i);
                const char *waits =
                        part->kind == MR_PART_FILE && loaded_refers_to(&part->file, secret, key)
                                ? loaded_waits(loading, &part->file)
                                : NULL;
                if (waits)
                        return waits;
        }
        return NULL;
}

bool loaded_is_replaced(const Loading *loading, const MrTrust *trust) {
        PART_EACH (part, loading->parts, MR_PART_FILE)
                if (loaded_refers_to(&part->file, trust->name, trust->key) &&
                    find_file(loading->observed, &part->file) && !is_written(loading, &part->file))
                        return true;
        return false;
}

static bool shows_more(const Loading *loading, const MrFile *file) {
        const MrTree *node = mr_tree_get(mr_facts_view(loading->facts, "tls"), file->node);
        const char *content;

        if (!node || mr_node_is_foreign(loading->facts, file->node) ||
            reference_text(file->content, loading->wanted, loading->facts, loading->arena, &content,
                           NULL) != 0)
                return false;
        MrStrings wanted = expected(loading, content, true);
        for (size_t i = 0; i < file->shown_at.n; i++) {
                const MrTree *names =
                        mr_tree_get(mr_tree_get(node, file->shown_at.items[i]), "authorities");
                for (size_t k = 0; k < mr_tree_size(names); k++)
                        if (count_of(&wanted, mr_tree_string(mr_tree_at(names, k))) == 0)
                                return true;
        }
        return false;
}

bool loaded_trusts_more(const Loading *loading, const MrTrust *trust) {
        PART_EACH (part, loading->parts, MR_PART_FILE)
                if (part->file.shows == MR_SHOWS_TRUST &&
                    loaded_refers_to(&part->file, trust->name, trust->key) &&
                    shows_more(loading, &part->file))
                        return true;
        return false;
}

/* A foreign process has files of its own, so a reload would not help. */
bool loaded_shows_other(const Loading *loading, const MrFile *file) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, file->node);
        bool result = false;

        if (!fact || fact->state != MR_NODE_RUNNING || file->shows == MR_SHOWS_NOTHING ||
            mr_node_is_foreign(loading->facts, file->node) || !is_written(loading, file))
                return false;
        (void) shown(loading, file, &result);
        return result;
}

bool loaded_is_any_unknown(const Loading *loading) {
        bool is_late = false;

        PART_EACH (part, loading->parts, MR_PART_FILE) {
                const MrNodeFact *fact = mr_facts_node(loading->facts, part->file.node);
                if (part->file.shows != MR_SHOWS_NOTHING &&
                    part->file.effect != MR_EFFECT_RESTART && fact &&
                    fact->state == MR_NODE_RUNNING &&
                    shown(loading, &part->file, &is_late) == SHOWN_UNKNOWN)
                        return true;
        }
        return false;
}

/* The file's wanted certificate; all zero if unknown. */
static CertificateBrief brief_of(const Loading *loading, const MrFile *file) {
        const char *content;

        if (reference_text(file->content, loading->wanted, loading->facts, loading->arena, &content,
                           NULL) != 0)
                return (CertificateBrief){};
        CertificateBriefs briefs = certificate_memo_briefs(facts_certificate_memo(loading->facts),
                                                           content, loading->arena);
        return briefs.n > 0 ? briefs.items[0] : (CertificateBrief){};
}

static bool has_name(const Loading *loading, const MrFile *file, const char *name) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        const char *content;

        return name &&
               reference_text(file->content, loading->wanted, loading->facts, loading->arena,
                              &content, NULL) == 0 &&
               certificate_facts_read(content, &facts, NULL) >= 0 &&
               certificate_facts_has_name(&facts, name);
}

static bool shows_worse(const Loading *loading, const MrFile *file) {
        const MrTree *node = mr_tree_get(mr_facts_view(loading->facts, "tls"), file->node);

        for (size_t i = 0; i < file->shown_at.n; i++) {
                const MrTree *entry = mr_tree_get(node, file->shown_at.items[i]);
                if (mr_facts_is_out_of_date(loading->facts, entry) ||
                    has_name(loading, file, mr_tree_get_string(entry, "lacks")))
                        return true;
        }
        return false;
}

static bool is_valid_now(const Loading *loading, const MrFile *file) {
        CertificateBrief brief = brief_of(loading, file);

        return brief.not_after > mr_facts_now(loading->facts) &&
               !mr_facts_is_future(loading->facts, brief.not_before);
}

bool loaded_outlives(const Loading *loading, const char *node) {
        PART_EACH (part, loading->parts, MR_PART_TRUST)
                if (node_trusts_flawed_ca(loading->arena, loading->facts, part->trust.name, node))
                        return true;
        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, node)
                if (part->file.shows == MR_SHOWS_CERTIFICATE && shows_worse(loading, &part->file) &&
                    is_valid_now(loading, &part->file))
                        return true;
        return false;
}

/* Most ports are not probed, so the start of the process tells which certificate it has. */
static bool is_overdue(const Loading *loading, const MrFile *file, int64_t sec) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, file->node);
        CertificateBrief brief = brief_of(loading, file);
        int64_t share = (brief.not_after - brief.not_before) / OVERDUE_SHARE;

        return is_up(fact) && fact->since > 0 && fact->since < brief.not_before &&
               (file->effect == MR_EFFECT_RESTART || !is_written(loading, file)) &&
               mr_facts_now(loading->facts) - brief.not_before > (share < sec ? share : sec);
}

bool loaded_is_overdue(const Loading *loading, int64_t sec) {
        PART_EACH (part, loading->parts, MR_PART_FILE)
                if (part->file.shows == MR_SHOWS_CERTIFICATE &&
                    is_overdue(loading, &part->file, sec))
                        return true;
        return false;
}
