#include "renewal.h"

#include <inttypes.h>
#include <string.h>

#include "crypto/certificate-memo.h"
#include "crypto/certificate.h"
#include "crypto/host-names.h"
#include "internal/assumed.h"
#include "internal/clocks.h"
#include "internal/node-parts.h"
#include "internal/observed.h"
#include "model/core-work.h"
#include "model/facts.h"
#include "references.h"
#include "sdk/adoption.h"
#include "secrets/secrets.h"
#include "str.h"

#define REFERENCE "@{secret:"
#define USUAL_RENEWAL_DAYS 30
#define FILES_MAX 32
#define AUTHORITIES_MAX 16
#define DIGITS 8
#define RETURN_SEC 600
/* The first word of a note that was written for an overdue restart. */
#define OVERDUE "overdue"

/* --- the note: a word "SOURCE/CONTENT/END/KEY,KEY," for each file */

typedef struct Entry {
        const char *source;  /* digest of the file's name and references; NULL: no entry */
        const char *content; /* digest of its certificates */
        int64_t begin, end;  /* the note has only the end */
        const char *keys;    /* of its CAs, if it is a bundle */
} Entry;

static const char *short_digest(MrArena *arena, const char *text) {
        char digest[MR_DIGEST_MAX];

        mr_digest(text, strlen(text), digest);
        return mr_arena_strndup(arena, digest, DIGITS);
}

/* NULL unless the file is made of Secrets, and has a certificate. */
static const char *text_of(const Loading *loading, const MrFile *file) {
        const char *text;

        return mr_starts_with(file->content, REFERENCE) &&
                               reference_text(file->content, loading->wanted, loading->facts,
                                              loading->arena, &text, NULL) == 0 &&
                               strstr(text, "-----BEGIN CERTIFICATE-----")
                       ? text
                       : NULL;
}

/* A chain ends with its first certificate that does, and a bundle with its last. */
static Entry entry_wanted(const Loading *loading, const MrFile *file) {
        MrArena *arena = loading->arena;
        const char *text = text_of(loading, file);
        CertificateBriefs all =
                text ? certificate_memo_briefs(facts_certificate_memo(loading->facts), text, arena)
                     : (CertificateBriefs){};
        _cleanup_buf_ MrBuf digests = {}, keys = {};

        if (all.n == 0)
                return (Entry){};
        const bool is_bundle = all.items[0].is_authority && file->shows != MR_SHOWS_CERTIFICATE;
        Entry entry = {.begin = all.items[0].not_before, .end = all.items[0].not_after};
        for (size_t i = 0; i < all.n; i++) {
                const CertificateBrief *one = &all.items[i];
                mr_buf_puts(&digests, one->digest);
                if (is_bundle && i < AUTHORITIES_MAX)
                        mr_buf_printf(&keys, "%.*s,", DIGITS, one->key_digest);
                if (is_bundle == (one->not_after > entry.end)) {
                        entry.end = one->not_after;
                        entry.begin = is_bundle ? one->not_before : entry.begin;
                }
        }
        entry.source =
                short_digest(arena, mr_arena_strf(arena, "%s %s", file->name, file->content));
        entry.content = short_digest(arena, mr_buf_text(&digests));
        entry.keys = mr_arena_strdup(arena, mr_buf_text(&keys));
        return entry;
}

static Entry entry_at_start(const Loading *loading, const MrFile *file) {
        return file->effect == MR_EFFECT_RESTART ? entry_wanted(loading, file) : (Entry){};
}

static Entry entry_noted(MrArena *arena, const char *note, const char *source) {
        const char *at = note && source ? strstr(note, mr_arena_strf(arena, "%s/", source)) : NULL;
        Entry entry = {};

        if (!at)
                return entry;
        char *rest = mr_arena_strndup(arena, at, strcspn(at, " "));
        entry.source = strsep(&rest, "/");
        entry.content = strsep(&rest, "/");
        const char *end = strsep(&rest, "/");
        entry.keys = rest;
        return rest && mr_parse_int(end, &entry.end) == 0 && entry.end > 0 ? entry : (Entry){};
}

static void entry_print(const Entry *entry, MrBuf *note) {
        mr_buf_printf(note, "%s%s/%s/%" PRId64 "/%s", note->size > 0 ? " " : "", entry->source,
                      entry->content, entry->end, entry->keys);
}

static const char *note_of(const Loading *loading, const char *node) {
        _cleanup_buf_ MrBuf note = {};
        size_t n = 0;

        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, node) {
                Entry entry = entry_at_start(loading, &part->file);
                if (entry.source && n++ < FILES_MAX)
                        entry_print(&entry, &note);
        }
        return n > 0 ? mr_arena_strdup(loading->arena, mr_buf_text(&note)) : NULL;
}

void renewal_note_nodes(const Loading *loading) {
        MrArena *arena = mr_parts_arena(loading->parts);

        for (size_t i = 0; i < mr_parts_size(loading->parts); i++) {
                MrPart *part = mr_parts_edit(loading->parts, i);
                const char *note = part->kind == MR_PART_WORKLOAD
                                           ? note_of(loading, part->workload.node)
                                           : NULL;
                if (note)
                        mr_workload_note(arena, &part->workload, RENEWAL_NOTE,
                                         mr_arena_strdup(arena, note));
        }
}

const char *renewal_mark(const Loading *loading, const MrTrust *trust) {
        PART_EACH (part, loading->parts, MR_PART_FILE) {
                if (!loaded_refers_to(&part->file, trust->name, trust->key))
                        continue;
                const Entry entry = entry_at_start(loading, &part->file);
                if (entry.source)
                        return mr_arena_strf(loading->arena, "%s/%s/", entry.source, entry.content);
        }
        return NULL;
}

/* A process of an earlier release has no note, but its unit got one while it was up to date. */
static const char *note_of_process(const MrNodeFact *fact) {
        return mr_tree_get_string(fact->settings, RENEWAL_NOTE)
                       ?: mr_tree_get_string(fact->applied, RENEWAL_NOTE);
}

bool renewal_is_returning(const MrFacts *facts, const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        if (!fact || !mr_starts_with(note_of_process(fact) ?: "", OVERDUE))
                return false;
        if (fact->fingerprint)
                return mr_facts_now(facts) - fact->since < RETURN_SEC;
        /* A start that fails may need the new configuration. */
        return fact->state == MR_NODE_STOPPING ||
               (fact->state == MR_NODE_STARTING && fact->restarts == 0 &&
                (fact->pid > 0 || !fact->message));
}

int64_t renewal_loaded_end(MrArena *arena, const MrNodeFact *fact) {
        int64_t end = INT64_MAX;

        for (char *rest = mr_arena_strdup(arena, note_of_process(fact)); rest;) {
                const char *word = strsep(&rest, " ");
                const Entry entry =
                        entry_noted(arena, word, mr_arena_strndup(arena, word, strcspn(word, "/")));
                if (entry.source && entry.end < end)
                        end = entry.end;
        }
        return end;
}

bool renewal_is_loaded(const Loading *loading, const MrFile *file) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, file->node);
        const char *note = fact ? mr_tree_get_string(fact->settings, RENEWAL_NOTE) : NULL;
        Entry wanted = note ? entry_wanted(loading, file) : (Entry){};

        return wanted.source &&
               mr_streq(wanted.content, entry_noted(loading->arena, note, wanted.source).content);
}

/* --- the deadline */

bool renewal_has_passed(const MrFacts *facts, int64_t sec) {
        return mr_facts_now(facts) - mr_facts_jump(facts) >= sec;
}

static int64_t reserve_of(const Loading *loading, const Entry *entry) {
        int64_t days = USUAL_RENEWAL_DAYS, life = entry->end - entry->begin - CERTIFICATE_SKEW_SEC;

        PART_EACH (part, loading->parts, MR_PART_CERTIFICATE)
                if (part->certificate.authority)
                        days = part->certificate.renewal_days;
        const int64_t window = certificate_days_sec(days, facts_day(loading->facts));
        return (window < life ? window : life / 2) / 2;
}

static bool drops_authority(const Entry *loaded, const Entry *wanted) {
        const size_t n = strlen(wanted->keys), size = DIGITS + 1;

        /* A full list may lack a CA that the bundle has. */
        for (const char *key = loaded->keys; n < AUTHORITIES_MAX * size && strlen(key) >= size;
             key += size)
                if (!memmem(wanted->keys, n, key, size))
                        return true;
        return false;
}

static bool replaces_key(const Loading *loading) {
        for (const MrUnderWay *at = mr_work_declared(loading->parts); at; at = at->next)
                if (at->work == &ca_key_work)
                        return true;
        return false;
}

/* `loaded` is empty if the process has no note. Its certificate is then taken to have been renewed
 * on time. Each stage of a change of the CA's key gets as long as a renewal. */
static Renewal judge_file(const Loading *loading, const MrNodeFact *fact, const Entry *loaded,
                          const Entry *wanted) {
        const int64_t reserve = reserve_of(loading, wanted),
                      since_issue = wanted->begin + CERTIFICATE_SKEW_SEC + reserve;
        Renewal result = {.deadline = since_issue, .reserve_sec = reserve};

        if (!loaded->source)
                return !*wanted->keys && fact->since > 0 && fact->since < wanted->begin &&
                                       !mr_observed_node(loading->facts, fact->node)
                                                ->has_other_clock
                               ? result
                               : (Renewal){};
        /* Its restart has failed so far. */
        if (!mr_tree_get(fact->settings, RENEWAL_NOTE) &&
            mr_starts_with(note_of_process(fact), OVERDUE))
                return (Renewal){.deadline = 1};
        if (mr_streq(loaded->content, wanted->content))
                return (Renewal){};
        result.drops = drops_authority(loaded, wanted) && mr_facts_jump(loading->facts) == 0;
        if (result.drops)
                result.deadline = 1;
        else if (!replaces_key(loading) || loaded->end - reserve < since_issue)
                result.deadline = loaded->end - reserve;
        return result;
}

static const MrNodeFact *find_outdated(const Loading *loading, const char *node) {
        const MrNodeFact *fact = mr_facts_node(loading->facts, node);
        const MrNodeWanted *wanted = mr_manifests_find_node(loading->wanted, node);

        return loading->parts && wanted && fact && fact->state == MR_NODE_RUNNING &&
                               fact->fingerprint && !mr_node_is_foreign(loading->facts, node) &&
                               !mr_streq(wanted->fingerprint, fact->fingerprint)
                       ? fact
                       : NULL;
}

Renewal renewal_of(const Loading *loading, const char *node) {
        const MrNodeFact *fact = find_outdated(loading, node);
        _cleanup_buf_ MrBuf next = {};
        Renewal first = {};

        if (!fact)
                return first;
        const char *note = note_of_process(fact);
        mr_buf_puts(&next, OVERDUE);
        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, node) {
                Entry wanted = entry_at_start(loading, &part->file),
                      loaded = entry_noted(loading->arena, note, wanted.source);
                /* A file from another source belongs to the new configuration. */
                if (!wanted.source || (note && !loaded.source))
                        continue;
                entry_print(&wanted, &next);
                Renewal one = judge_file(loading, fact, &loaded, &wanted);
                one.file = part->file.name;
                if (one.deadline != 0 && (!first.file || one.deadline < first.deadline))
                        first = one;
        }
        first.is_overdue = first.file && renewal_has_passed(loading->facts, first.deadline);
        first.note = mr_arena_strdup(loading->arena, mr_buf_text(&next));
        return first;
}

/* A key may be in another file than its certificate. */
bool renewal_takes(const Loading *loading, const MrFile *file) {
        const char *note = note_of_process(mr_facts_node(loading->facts, file->node));
        const size_t n = strcspn(file->content, "/") + 1;

        if (file->effect != MR_EFFECT_RESTART || !mr_starts_with(file->content, REFERENCE))
                return false;
        const bool has_certificate = text_of(loading, file);
        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, file->node) {
                if (has_certificate ? &part->file != file
                                    : strncmp(part->file.content, file->content, n) != 0)
                        continue;
                const char *source = entry_at_start(loading, &part->file).source;
                if (source && (!note || entry_noted(loading->arena, note, source).source))
                        return true;
        }
        return false;
}

/* --- names */

static bool lacks_any(const Loading *loading, const MrFile *file, const MrStrings *names) {
        _cleanup_certificate_facts_ CertificateFacts facts = {};
        const char *text = names->n > 0 ? text_of(loading, file) : NULL;

        if (!text || certificate_facts_read(text, &facts, NULL) < 0)
                return false;
        for (size_t i = 0; i < names->n; i++)
                if (!certificate_facts_has_name(&facts, names->items[i]))
                        return true;
        return false;
}

/* Whether the probe sees a certificate of this file in its reserve. */
static bool shows_overdue(const Loading *loading, const MrFile *file) {
        const MrTree *node = mr_tree_get(mr_facts_view(loading->facts, "tls"), file->node);
        const Entry wanted = entry_wanted(loading, file);

        for (size_t i = 0; wanted.source && i < file->shown_at.n; i++) {
                const int64_t end =
                        mr_tree_get_int(mr_tree_get(node, file->shown_at.items[i]), "not_after", 0);
                if (end > 0 &&
                    renewal_has_passed(loading->facts, end - reserve_of(loading, &wanted)))
                        return true;
        }
        return false;
}

/* Clients that do not verify names may use a certificate that never had them. Its successor must
 * not wait, so only the names of the presented certificate count. */
static bool shows_name(const Loading *loading, const MrFile *file, MrPair name) {
        const MrTree *view = mr_facts_view(loading->facts, "tls");

        for (size_t i = 0; i < file->shown_at.n; i++) {
                const char *pem = mr_tree_get_string(
                        mr_tree_get(mr_tree_get(view, file->node), file->shown_at.items[i]), "pem");
                if (pem && host_names_refused(loading->arena, pem, &(MrPairs){&name, 1}).n == 0)
                        return true;
        }
        /* A daemon that has just started has not probed yet. */
        return !view && !mr_assumed(loading->facts);
}

const char *renewal_loses_name(const Loading *loading, const MrFile *file) {
        if (file->shows != MR_SHOWS_CERTIFICATE || loaded_refers_to(file, file->node, NULL))
                return NULL;
        const MrPairs served = names_served_by(loading, file),
                      lacked = host_names_refused(loading->arena, text_of(loading, file), &served);
        for (size_t i = 0; i < lacked.n; i++)
                if (shows_name(loading, file, lacked.items[i]))
                        return shows_overdue(loading, file) ? NULL : lacked.items[i].value;
        return NULL;
}

bool renewal_needs_reload(const Loading *loading, const char *name) {
        _cleanup_free_ char *node = mr_strndup(name, strcspn(name, "/"));

        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, node)
                if (mr_streq(mr_below(name, part->file.node), part->file.name))
                        return loaded_shows_other(loading, &part->file) &&
                               !renewal_loses_name(loading, &part->file);
        return false;
}

bool renewal_reloads(const Loading *loading, const MrFile *file) {
        if (file->effect == MR_EFFECT_RESTART || file->shows == MR_SHOWS_NOTHING)
                return false;
        if (file->shows == MR_SHOWS_TRUST)
                return true;
        const MrStrings names = names_given_up(loading, file->node);
        return (!lacks_any(loading, file, &names) || shows_overdue(loading, file)) &&
               !renewal_loses_name(loading, file);
}

static const MrFile *own_file(const Loading *loading, const char *node) {
        NODE_PART_EACH (part, loading->parts, MR_PART_FILE, node)
                if (loaded_refers_to(&part->file, node, NULL))
                        return &part->file;
        return NULL;
}

MrStrings renewal_former_names(const Loading *loading, const char *node) {
        const MrFile *file = find_outdated(loading, node) ? own_file(loading, node) : NULL;

        return file && (file->effect == MR_EFFECT_RESTART ? renewal_of(loading, node).is_overdue
                                                          : shows_overdue(loading, file))
                       ? names_given_up(loading, node)
                       : (MrStrings){};
}

bool renewal_lacks_name(const Loading *loading, const char *node) {
        const MrStrings names = renewal_former_names(loading, node);

        return names.n > 0 && lacks_any(loading, own_file(loading, node), &names);
}
