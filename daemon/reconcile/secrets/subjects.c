/* The subjects of the nodes' certificates, where an issuer chooses them; see MR_SUBJECTS_KEY. A new
 * subject is listed before any certificate has it, and an old one goes when no node shows it. */

#include "private.h"

#include <string.h>

#include "authority-private.h"
#include "model/awaited.h"
#include "model/facts.h"
#include "str.h"

#define SUFFIX_DIGITS 8

const char *subject_of(const Lowering *lowering, const MrCertificate *certificate) {
        return mr_arena_strf(lowering->arena, "CN=%s%s%s", certificate->common_name,
                             certificate->organization ? ",O=" : "",
                             certificate->organization ?: "");
}

static const char *stored_text(const Lowering *lowering, const Authority *authority) {
        return mr_facts_secret(lowering->facts, authority->trust->name, MR_SUBJECTS_KEY);
}

/* No node restarts for a CA that is not there yet. */
static bool awaits_shared(const Lowering *lowering, const char *authority) {
        const MrIssuer *issuer = mr_parts_issuer(lowering->loading.parts, authority);

        return issuer && issuer->is_shared &&
               mr_facts_secret(lowering->facts, issuer->secret, issuer->key);
}

/* A shared CA for clients could sign the subject of a node, too. */
bool subjects_are_listed(const Lowering *lowering, const Authority *authority) {
        if (!authority->trust || authority->trust->is_public)
                return false;
        PART_EACH (part, lowering->loading.parts, MR_PART_TRUST)
                if (mr_streq(part->trust.name, authority->trust->name) &&
                    awaits_shared(lowering, part->trust.authority))
                        return true;
        return authority->issuer || stored_text(lowering, authority);
}

/* --- subjects that differ between clusters */

static const char *stem_of(const Lowering *lowering, const MrCertificate *certificate) {
        return mr_arena_strf(lowering->arena, "%.55s-", certificate->common_name);
}

/* A restored cluster has a new uid, and must not restart for that. */
static const char *present_unique_name(const Lowering *lowering, const MrCertificate *certificate) {
        const CertificateBrief *present = authority_brief(
                &lowering->loading, authority_leaf(&lowering->loading, certificate));
        const char *stem = stem_of(lowering, certificate);

        return present && mr_starts_with(present->common_name, stem) &&
                               strlen(present->common_name) == strlen(stem) + SUFFIX_DIGITS
                       ? present->common_name
                       : NULL;
}

const char *subjects_unique_name(const Lowering *lowering, const Authority *authority,
                                 const MrCertificate *certificate) {
        const MrResource *owner = authority->trust->tags.owner;
        const char *uid = !owner ? "" : owner->uid ?: owner->name;
        char digest[MR_DIGEST_MAX];

        mr_digest(uid, strlen(uid), digest);
        return present_unique_name(lowering, certificate)
                       ?: mr_arena_strf(lowering->arena, "%s%.*s", stem_of(lowering, certificate),
                                        SUFFIX_DIGITS, digest);
}

/* Once an issuer is about to sign, another subject from our key would only cost restarts. */
MrCertificate subjects_own(const Lowering *lowering, const Authority *authority,
                           const MrCertificate *certificate) {
        MrCertificate own = *certificate;

        if (subjects_are_listed(lowering, authority))
                own.common_name =
                        authority->issuer && authority_leaf(&lowering->loading, certificate)
                                ? present_unique_name(lowering, certificate) ?: own.common_name
                                : subjects_unique_name(lowering, authority, certificate);
        return own;
}

/* --- the list */

/* A NULL `subject` means any. */
static bool is_listed(const MrPairs *lines, const char *secret, const char *subject) {
        for (size_t i = 0; i < lines->n; i++)
                if (mr_streq(lines->items[i].key, secret) &&
                    (!subject || mr_streq(lines->items[i].value, subject)))
                        return true;
        return false;
}

/* New nodes that started before all subjects are known would have to restart. */
static const char *find_unlisted(const Lowering *lowering, const Authority *authority,
                                 const MrPairs *lines) {
        PART_EACH (part, lowering->loading.parts, MR_PART_CERTIFICATE)
                if (mr_streq(part->certificate.authority, authority->name) &&
                    !is_listed(lines, part->certificate.name, NULL))
                        return part->certificate.name;
        return NULL;
}

const char *subjects_wait(const Lowering *lowering, const Leaf *leaf, const char *subject) {
        const Authority *authority = leaf->authority;

        if (!subjects_are_listed(lowering, authority))
                return NULL;
        MrPairs lines = mr_subjects_read(lowering->arena, stored_text(lowering, authority));
        if (!is_listed(&lines, leaf->wanted.name, subject))
                return mr_arena_strf(lowering->arena, "secret %s", authority->trust->name);
        const char *other = leaf->present ? NULL : find_unlisted(lowering, authority, &lines);
        if (other)
                return mr_arena_strf(lowering->arena, "the certificate of %s", other);
        if (leaf->has_ended || (leaf->present && mr_streq(leaf->present->principal, subject)))
                return NULL;
        const char *node = parts_subject_awaits_other(lowering->loading.parts, subject,
                                                      lowering->loading.gone);
        return node ? mr_arena_strf(lowering->arena,
                                    "%s has not restarted to accept the new subject %s", node,
                                    subject)
                    : NULL;
}

static void add_line(const Lowering *lowering, MrPairs *lines, const char *secret,
                     const char *subject) {
        if (!mr_is_empty(subject))
                mr_pairs_set(lowering->arena, lines,
                             mr_arena_strf(lowering->arena, "%s %s\n", secret, subject), "");
}

typedef struct Listing {
        MrPairs lines;
        bool is_changing; /* a node may show another certificate than its stored one */
} Listing;

static void add_leaf(const Lowering *lowering, const Authority *authority,
                     const MrCertificate *leaf, Listing *listing) {
        const CertificateBrief *present =
                authority_brief(&lowering->loading, authority_leaf(&lowering->loading, leaf));

        add_line(lowering, &listing->lines, leaf->name, present ? present->principal : NULL);
        add_line(lowering, &listing->lines, leaf->name,
                 mr_pairs_get(&lowering->answered, leaf->name));
        if (authority->issuer ? authority_signs_with_former(authority) : authority->key != NULL) {
                MrCertificate own = subjects_own(lowering, authority, leaf);
                add_line(lowering, &listing->lines, leaf->name, subject_of(lowering, &own));
        }
        listing->is_changing |= !present ||
                                loaded_waits_for(&lowering->loading, leaf->name, NULL) ||
                                mr_manifests_find(lowering->wanted, "Secret", lowering->ns,
                                                  request_secret(lowering, leaf->name));
}

/* A node that the spec no longer has may still run, to give up its data. */
static bool is_leftover(const Lowering *lowering, const char *secret) {
        return mr_facts_node(lowering->facts, secret) &&
               !mr_manifests_find(lowering->wanted, "Secret", lowering->ns, secret);
}

/* After the way back, the shared CA is trusted for as long as any other than ours. */
static bool trusts_shared(const Lowering *lowering, const Authority *authority, size_t n_trusted) {
        const MrIssuer *issuer = mr_parts_issuer(lowering->loading.parts, authority->name);

        if (issuer)
                return authority->issuer && issuer->is_shared;
        return mr_starts_with(stored_text(lowering, authority) ?: "", MR_SUBJECTS_SHARED) &&
               (authority->issuer || n_trusted > 1);
}

const char *subjects_text(const Lowering *lowering, const Authority *authority, size_t n_trusted) {
        Listing listing = {.is_changing = authority->waits};
        _cleanup_buf_ MrBuf text = {};

        if (!subjects_are_listed(lowering, authority))
                return NULL;
        PART_EACH (part, lowering->loading.parts, MR_PART_CERTIFICATE)
                if (mr_streq(part->certificate.authority, authority->name))
                        add_leaf(lowering, authority, &part->certificate, &listing);
        MrPairs before = mr_subjects_read(lowering->arena, stored_text(lowering, authority));
        for (size_t i = 0; i < before.n; i++)
                if (listing.is_changing || is_leftover(lowering, before.items[i].key))
                        add_line(lowering, &listing.lines, before.items[i].key,
                                 before.items[i].value);
        if (trusts_shared(lowering, authority, n_trusted))
                mr_buf_puts(&text, MR_SUBJECTS_SHARED);
        for (size_t i = 0; i < listing.lines.n; i++)
                mr_buf_puts(&text, listing.lines.items[i].key);
        return text.size > 0 ? mr_arena_strdup(lowering->arena, mr_buf_text(&text)) : NULL;
}
