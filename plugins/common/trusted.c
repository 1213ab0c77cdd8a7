#include "trusted.h"

#include <fnmatch.h>
#include <string.h>

#include "adoption.h"
#include "approval.h"
#include "chain.h"
#include "internal/node-parts.h"
#include "node-notes.h"
#include "secret-keys.h"
#include "str.h"
#include "strays.h"

#define REFERENCE "@{secret:"
/* Ends each reference until trusted_certificates_narrow() has decided. */
#define UNDECIDED MR_WITHOUT_ISSUERS "}"
/* The ids of the values that keep their issuers, or NONE. */
#define NOTE MR_NODE_NOTE "kept-issuers"
#define NONE "none"

/* Separates values with a newline, because a value may lack its final one. Adds none at the end,
 * because Strimzi's classes would expect another certificate. */
static void add_value(MrBuf *text, const char *secret, const char *key) {
        mr_buf_printf(text, "%s" REFERENCE "%s/%s" UNDECIDED, text->size > 0 ? "\n" : "", secret,
                      key);
}

static void add_matching(MrArena *arena, const MrFacts *facts, const TrustedCertificate *trusted,
                         MrBuf *text) {
        MrStrings keys = mr_facts_secret_keys(facts, trusted->secret, arena);
        size_t before = text->size;

        for (size_t i = 0; i < keys.n; i++)
                if (fnmatch(trusted->pattern, keys.items[i], 0) == 0)
                        add_value(text, trusted->secret, keys.items[i]);
        if (text->size == before)
                add_value(text, trusted->secret, trusted->pattern);
}

const char *trusted_certificates_text(MrArena *arena, const MrFacts *facts, const MrList *trusted) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < trusted->n; i++) {
                const TrustedCertificate *one = (const TrustedCertificate *) trusted->items + i;
                if (one->pattern)
                        add_matching(arena, facts, one, &text);
                else
                        add_value(&text, one->secret, one->certificate);
        }
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

/* The "SECRET/KEY" of each reference in such a text. Empty for any other text. */
static MrStrings values_of(MrArena *arena, const char *text) {
        MrStrings values = {};

        for (const char *end; mr_starts_with(text, REFERENCE) && (end = strstr(text, UNDECIDED));) {
                text += strlen(REFERENCE);
                mr_strings_add(arena, &values,
                               mr_arena_strndup(arena, text, (size_t) (end - text)));
                text = end + strlen(UNDECIDED);
                text += *text == '\n';
        }
        return values;
}

/* Only the values in `narrowed` keep the suffix. So all other files stay as they always were. */
static const char *text_of(MrArena *arena, const MrStrings *values, const MrStrings *narrowed) {
        _cleanup_buf_ MrBuf text = {};

        for (size_t i = 0; i < values->n; i++)
                mr_buf_printf(&text, "%s" REFERENCE "%s%s}", i > 0 ? "\n" : "", values->items[i],
                              mr_strings_has(narrowed, values->items[i]) ? MR_WITHOUT_ISSUERS : "");
        return mr_arena_strdup(arena, mr_buf_text(&text));
}

const char *trusted_certificates_file(MrArena *arena, const char *text) {
        MrStrings values = values_of(arena, text);
        const char *plain = text_of(arena, &values, &(MrStrings){});
        char digest[MR_DIGEST_MAX];

        mr_digest(plain, strlen(plain), digest);
        return mr_arena_strf(arena, TRUSTED_FILE_PREFIX "%.8s.crt", digest);
}

/* --- issuers */

typedef struct Narrowing {
        TrustedOwner owner;
        const MrFacts *facts;
        MrParts *parts;
        MrArena *arena;
        MrStrings seen, narrowed, kept; /* values */
        MrBuf ids, words;               /* of the kept ones */
} Narrowing;

static void narrowing_done(Narrowing *narrowing) {
        mr_buf_done(&narrowing->ids);
        mr_buf_done(&narrowing->words);
}

static MrStrings values_in(MrArena *arena, const MrPart *part) {
        return part->kind == MR_PART_FILE && mr_ends_with(part->file.name, ".crt")
                       ? values_of(arena, part->file.content)
                       : (MrStrings){};
}

/* A controller is written even while the value is missing, so its note says nothing about it. */
static bool does_without(const Narrowing *narrowing, const char *node, const char *value) {
        NODE_PART_EACH (part, narrowing->parts, MR_PART_FILE, node) {
                MrStrings values = values_in(narrowing->arena, part);
                if (mr_strings_has(&values, value))
                        return false;
        }
        return mr_parts_find_workload(narrowing->parts, node) != NULL;
}

static bool had_sign(const MrTree *settings, const char *sign) {
        for (size_t i = 0; sign && i < mr_tree_size(settings); i++)
                if (strstr(mr_tree_string(mr_tree_at(settings, i)) ?: "", sign))
                        return true;
        return !sign;
}

static bool gets_sign(const MrPairs *settings, const char *sign) {
        for (size_t i = 0; sign && i < settings->n; i++)
                if (strstr(settings->items[i].value, sign))
                        return true;
        return !sign;
}

/* Whether the resource's nodes trust these issuers. One node that has dropped them decides for
 * all, so a roll goes on after its approval is used up. */
static bool were_trusted(const Narrowing *narrowing, const char *value, const char *id) {
        const MrNodeFact *node;
        bool result = false;

        for (size_t i = 0;
             (node = mr_facts_next_node_of(narrowing->facts, narrowing->owner.resource, &i));) {
                const MrTree *told = mr_node_told(node);
                const char *note = mr_tree_get_string(told, NOTE);
                if (!told || mr_node_is_foreign(narrowing->facts, node->node) ||
                    does_without(narrowing, node->node, value))
                        continue;
                if (note && !strstr(note, id))
                        return false;
                result = result || note || had_sign(told, narrowing->owner.sign);
        }
        return result;
}

/* The id leaves out what the issuers signed, so it outlasts a renewal below them. */
static void judge_value(Narrowing *narrowing, const char *value) {
        MrArena *arena = narrowing->arena;
        const char *key = strchr(value, '/') + 1,
                   *secret = mr_arena_strndup(arena, value, (size_t) (key - value) - 1),
                   *pem = mr_facts_secret(narrowing->facts, secret, key), *labels = NULL,
                   *identity = value;
        char id[MR_DIGEST_MAX];

        if (mr_streq(mr_chain_without_issuers(arena, pem), pem))
                return;
        MrChain chain = mr_chain_read(arena, pem);
        for (size_t i = 0; i < chain.n; i++) {
                const MrChainLink *link = &chain.items[i];
                if (!link->is_issuer)
                        continue;
                labels = labels ? mr_arena_strf(arena, "%s and %s", labels, link->label)
                                : link->label;
                identity = mr_arena_strf(arena, "%s %s", identity, link->digest);
        }
        mr_digest(identity, strlen(identity), id);
        id[16] = '\0';
        if (!were_trusted(narrowing, value, id))
                return mr_strings_add(arena, &narrowing->narrowed, value);
        mr_strings_add(arena, &narrowing->kept, value);
        mr_buf_printf(&narrowing->ids, "%s%s", narrowing->ids.size > 0 ? " " : "", id);
        mr_buf_printf(&narrowing->words, "; %s of the Secret %s drops %s", key, secret, labels);
}

static void judge_files(Narrowing *narrowing) {
        PART_EACH (part, narrowing->parts, MR_PART_FILE) {
                MrStrings values = values_in(narrowing->arena, part);
                for (size_t i = 0; i < values.n; i++) {
                        if (mr_strings_has(&narrowing->seen, values.items[i]))
                                continue;
                        mr_strings_add(narrowing->arena, &narrowing->seen, values.items[i]);
                        judge_value(narrowing, values.items[i]);
                }
        }
}

/* Returns the note for the nodes. */
static const char *ask(Narrowing *narrowing) {
        MrParts *parts = narrowing->parts;
        MrArena *arena = narrowing->arena;

        if (narrowing->kept.n == 0 || narrowing->owner.resource->is_deleted)
                return NONE;
        const char *ids = mr_arena_strdup(arena, mr_buf_text(&narrowing->ids));
        const char *loss = mr_arena_strf(
                arena,
                "nodes still trust the issuers in a chain of trusted certificates%s; servers of a "
                "dropped CA are refused, unless you list it under a key of its own",
                mr_buf_text(&narrowing->words));
        const char *waits =
                mr_approval_wait(parts, narrowing->facts,
                                 (MrApproval){"TrustChange", "trusted certificates", ids, loss});
        if (waits) {
                mr_parts_warn(parts, "TrustChange", "%s", waits);
                return ids;
        }
        for (size_t i = 0; i < narrowing->kept.n; i++)
                mr_strings_add(arena, &narrowing->narrowed, narrowing->kept.items[i]);
        return NONE;
}

void trusted_certificates_narrow(TrustedOwner owner, const MrFacts *facts, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        _cleanup_(narrowing_done) Narrowing narrowing = {owner, facts, parts, arena};

        judge_files(&narrowing);
        const char *note = ask(&narrowing);
        for (size_t i = 0; i < mr_parts_size(parts); i++) {
                MrPart *part = mr_parts_edit(parts, i);
                MrStrings values = values_in(arena, part);
                if (values.n > 0)
                        part->file.content = text_of(arena, &values, &narrowing.narrowed);
                if (part->kind == MR_PART_WORKLOAD &&
                    gets_sign(&part->workload.settings, owner.sign))
                        mr_pairs_set(arena, &part->workload.notes, NOTE, note);
        }
}
