/* The subjects of the nodes' certificates, where an issuer chooses them; see MR_SUBJECTS_KEY. A new
 * subject is listed before any certificate has it, and an old one goes when no node shows it. */

#include "private.h"

#include <string.h>

#include "authority-private.h"
#include "model/facts.h"
#include "str.h"

const char *subject_of_own(const Lowering *lowering, const MrCertificate *certificate) {
        return mr_arena_strf(lowering->arena, "CN=%s%s%s", certificate->common_name,
                             certificate->organization ? ",O=" : "",
                             certificate->organization ?: "");
}

static const char *stored_text(const Lowering *lowering, const Authority *authority) {
        return mr_facts_secret(lowering->facts, authority->trust->name, MR_SUBJECTS_KEY);
}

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
        const char *stored = leaf->is_of_node ? stored_text(lowering, authority) : NULL;

        if (!leaf->is_of_node || (!stored && !authority->issuer))
                return NULL;
        MrPairs lines = mr_subjects_read(lowering->arena, stored);
        if (!is_listed(&lines, leaf->wanted.name, subject))
                return mr_arena_strf(lowering->arena, "secret %s", authority->trust->name);
        const char *other = leaf->present ? NULL : find_unlisted(lowering, authority, &lines);
        if (other)
                return mr_arena_strf(lowering->arena, "the certificate of %s", other);
        if (leaf->has_ended || (leaf->present && mr_streq(leaf->present->principal, subject)))
                return NULL;
        const char *node = mr_parts_subject_awaits(lowering->loading.parts, subject);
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
        bool is_needed;   /* an issuer signs, or has signed */
        bool is_changing; /* a node may show another certificate than its stored one */
} Listing;

static void add_leaf(const Lowering *lowering, const Authority *authority,
                     const MrCertificate *leaf, Listing *listing) {
        const CertificateBrief *present =
                authority_brief(&lowering->loading, authority_leaf(&lowering->loading, leaf));

        add_line(lowering, &listing->lines, leaf->name, present ? present->principal : NULL);
        add_line(lowering, &listing->lines, leaf->name,
                 mr_pairs_get(&lowering->answered, leaf->name));
        if (!authority->issuer || authority_signs_with_former(authority))
                add_line(lowering, &listing->lines, leaf->name, subject_of_own(lowering, leaf));
        listing->is_needed |= leaf_is_from_issuer(lowering, leaf->name);
        listing->is_changing |=
                !present || loaded_waits_for(&lowering->loading, leaf->name, NULL) ||
                mr_manifests_find(lowering->wanted, "Secret", lowering->ns,
                                  mr_arena_strf(lowering->arena, "%s" REQUEST_SUFFIX, leaf->name));
}

/* A node that the spec no longer has may still run, to give up its data. */
static bool is_leftover(const Lowering *lowering, const char *secret) {
        return mr_facts_node(lowering->facts, secret) &&
               !mr_manifests_find(lowering->wanted, "Secret", lowering->ns, secret);
}

const char *subjects_text(const Lowering *lowering, const Authority *authority) {
        const char *stored = stored_text(lowering, authority);
        Listing listing = {.is_needed = authority->issuer, .is_changing = authority->waits};
        _cleanup_buf_ MrBuf text = {};

        if (authority->trust->is_public || (!stored && !authority->issuer))
                return NULL;
        PART_EACH (part, lowering->loading.parts, MR_PART_CERTIFICATE)
                if (mr_streq(part->certificate.authority, authority->name))
                        add_leaf(lowering, authority, &part->certificate, &listing);
        MrPairs before = mr_subjects_read(lowering->arena, stored);
        for (size_t i = 0; i < before.n; i++) {
                if (!listing.is_changing && !is_leftover(lowering, before.items[i].key))
                        continue;
                add_line(lowering, &listing.lines, before.items[i].key, before.items[i].value);
                listing.is_needed = true;
        }
        for (size_t i = 0; listing.is_needed && i < listing.lines.n; i++)
                mr_buf_puts(&text, listing.lines.items[i].key);
        return text.size > 0 ? mr_arena_strdup(lowering->arena, mr_buf_text(&text)) : NULL;
}
