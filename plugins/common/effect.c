#include "effect.h"

#include <fnmatch.h>
#include <string.h>

#include "internal/network.h"
#include "sdk/approval.h"
#include "sdk/loss.h"
#include "sdk/verdict.h"
#include "str.h"

#define SEPARATORS ", \t"
#define KEY_MAX 128 /* a longer key is matched by its end, to bound the time */

/* Moves to the next element of a list and returns its length, or 0 at the end. */
static size_t next_word(const char **list) {
        *list += strspn(*list, SEPARATORS);
        return strcspn(*list, SEPARATORS);
}

static bool read_range(const char *word, size_t size, Network *ret) {
        _cleanup_free_ char *text = memchr(word, '/', size) ? mr_strndup(word, size) : NULL;

        return mr_network_parse(text, ret);
}

/* A range of addresses also stands for those within it. */
static bool has_word(const char *list, const char *word, size_t size) {
        Network inner, outer;
        const bool is_range = read_range(word, size, &inner);

        for (size_t n; (n = next_word(&list)) > 0; list += n)
                if ((n == size && strncasecmp(list, word, n) == 0) ||
                    (is_range && read_range(list, n, &outer) &&
                     mr_network_contains(&outer, &inner)))
                        return true;
        return false;
}

static bool gains(const char *words, const char *from, const char *to) {
        for (size_t n; (n = next_word(&to)) > 0; to += n)
                if (!has_word(from, to, n) && (!words || has_word(words, to, n)))
                        return true;
        return false;
}

static bool may_fall(const char *from, const char *to) {
        int64_t before, after;
        bool knows_before = mr_parse_int(from, &before) == 0;

        if (mr_parse_int(to, &after) < 0)
                return true;
        return after >= 0 && (!knows_before || before < 0 || after < before);
}

EffectKind effect_of(const Effect *effect, const char *from, const char *to) {
        from = from ?: effect->usual ?: "";
        to = to ?: effect->usual ?: "";
        if (mr_streq(from, to))
                return EFFECT_NONE;
        bool is_reversed = effect->when == WHEN_HIGHER || effect->when == WHEN_LOSES;
        const char *a = is_reversed ? to : from, *b = is_reversed ? from : to;

        if (effect->when == WHEN_LOWER || effect->when == WHEN_HIGHER)
                return may_fall(a, b) ? effect->kind : EFFECT_NONE;
        if (mr_streq(effect->usual, EFFECT_ANY) && mr_streq(a, EFFECT_ANY))
                return EFFECT_NONE;
        return effect->when == WHEN_CHANGED || strstr(b, "${") || gains(effect->words, a, b)
                       ? effect->kind
                       : EFFECT_NONE;
}

static const char *in_force(const Effect *effect, const char *value) {
        return value ?: effect->usual ?: "";
}

static const char *shown(const Effect *effect, const char *value) {
        value = in_force(effect, value);
        return mr_is_empty(value) ? "none" : value;
}

const char *effect_text(MrArena *arena, const Effect *effect, const char *subject, const char *from,
                        const char *to) {
        if (!from && !to)
                return mr_arena_strf(arena, "%s changes: %s", subject, effect->what);
        return mr_arena_strf(arena, "%s changes from %.1024s to %.1024s: %s", subject,
                             shown(effect, from), shown(effect, to), effect->what);
}

void effect_line(MrParts *parts, EffectKind kind, const char *text) {
        if (kind == EFFECT_LOSS)
                mr_parts_loss(parts, MR_LOSS_MESSAGES, "%s", text);
        else if (kind == EFFECT_CLIENTS)
                mr_parts_caution(parts, text);
}

EffectKind effect_state(MrParts *parts, const Effect *effect, const char *subject, const char *from,
                        const char *to) {
        EffectKind kind = effect_of(effect, from, to);

        if (kind > EFFECT_NONE)
                effect_line(parts, kind,
                            effect_text(mr_parts_arena(parts), effect, subject, from, to));
        return kind;
}

const EffectRow *effect_row(const EffectRow *rows, const char *key) {
        key += strlen(key) - strnlen(key, KEY_MAX);
        for (; rows->keys; rows++) {
                _cleanup_free_ char *pattern = mr_strf("@(%s)", rows->keys);
                if (fnmatch(pattern, key, FNM_EXTMATCH | FNM_CASEFOLD) == 0)
                        return rows;
        }
        return NULL;
}

Hiding effects_compare(MrParts *parts, const EffectRow *rows, const char *where,
                       const MrPairs *from, const MrPairs *to) {
        MrArena *arena = mr_parts_arena(parts);
        MrStrings texts[EFFECT_BREAKS + 1] = {};
        _cleanup_buf_ MrBuf hiding = {}, identity = {};

        for (size_t i = 0; i < from->n + to->n; i++) {
                const char *key = i < from->n ? from->items[i].key : to->items[i - from->n].key,
                           *old = mr_pairs_get(from, key), *new = mr_pairs_get(to, key);
                const EffectRow *row =
                        mr_streq(old, new) || (i >= from->n && old) ? NULL : effect_row(rows, key);
                if (!row || effect_of(&row->effect, old, new) <= EFFECT_NONE)
                        continue;
                if (row->hides_values)
                        old = new = NULL;
                mr_strings_add(arena, &texts[row->effect.kind],
                               effect_text(arena, &row->effect,
                                           mr_arena_strf(arena, "%s%s", where, key), old, new));
                if (row->effect.kind == EFFECT_HIDES)
                        mr_buf_printf(&identity, "%s\n%s\n%s\n", key, in_force(&row->effect, old),
                                      in_force(&row->effect, new));
        }
        for (size_t i = 0; i < texts[EFFECT_HIDES].n; i++)
                mr_buf_printf(&hiding, "%s%s", i > 0 ? "; " : "", texts[EFFECT_HIDES].items[i]);
        if (hiding.size > 0)
                return (Hiding){mr_arena_strdup(arena, mr_buf_text(&hiding)),
                                mr_arena_strdup(arena, mr_buf_text(&identity))};
        for (EffectKind kind = EFFECT_CLIENTS; kind <= EFFECT_LOSS; kind++)
                for (size_t i = 0; i < texts[kind].n; i++)
                        effect_line(parts, kind, texts[kind].items[i]);
        return (Hiding){};
}

void effects_state_others(MrParts *parts, const EffectRow *rows, const char *where,
                          const MrPairs *from, const MrPairs *to) {
        _cleanup_(mr_tree_freep) MrTree *keys = mr_tree_new_map();
        MrArena *arena = mr_parts_arena(parts);

        for (size_t i = 0; i < from->n + to->n; i++) {
                const char *key = i < from->n ? from->items[i].key : to->items[i - from->n].key;
                if (!mr_streq(mr_pairs_get(from, key), mr_pairs_get(to, key)) &&
                    !effect_row(rows, key))
                        mr_tree_set(keys, key, NULL);
        }
        if (mr_tree_size(keys) > 0)
                mr_parts_caution(
                        parts, mr_arena_strf(arena, "%sthe effect of changing %.1024s is not known",
                                             where, mr_names_text(arena, keys)));
}

const char *effect_wait(MrParts *parts, const MrFacts *facts, const char *subject, Hiding change,
                        const char *detail) {
        const char *loss =
                detail ? mr_arena_strf(mr_parts_arena(parts), "%s; %s", change.text, detail)
                       : change.text;
        const char *waits = mr_approval_wait(
                parts, facts, (MrApproval){MR_HIDE_STATE, subject, change.identity, loss});

        if (waits)
                mr_wait(parts, (MrWait){MR_GATE_SPEC, NULL, MR_HIDE_STATE, waits});
        else
                effect_line(parts, EFFECT_LOSS, loss);
        return waits;
}
