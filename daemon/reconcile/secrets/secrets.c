/* Certificates, bundles and assembled secrets as manifests. */

#include "private.h"

#include <string.h>

#include "binding.h"
#include "internal/clocks.h"
#include "model/facts.h"
#include "reconcile/references.h"
#include "str.h"

void lower_digest(MrTree *map, const char *key, const char *value) {
        char digest[MR_DIGEST_MAX];

        mr_digest(value, strlen(value), digest);
        mr_tree_set_string(map, key, digest);
}

/* "@{random:N}" → N; 0 for any other text. */
static int64_t random_length(const char *text) {
        static const char prefix[] = "@{random:";
        int64_t length = 0;

        if (!mr_starts_with(text, prefix) || !mr_ends_with(text, "}"))
                return 0;
        _cleanup_free_ char *number =
                mr_strndup(text + strlen(prefix), strlen(text) - strlen(prefix) - 1);
        return mr_parse_int(number, &length) < 0 || length < 8 || length > 256 ? 0 : length;
}

/* After another "@" it is the escaped text of a user. */
static const char *find_same_random(const char *text) {
        for (const char *at = text; (at = strstr(at, MR_SAME_RANDOM)); at++)
                if (at == text || at[-1] != '@')
                        return at;
        return NULL;
}

typedef struct Value {
        const char *text; /* NULL: made when the secret is stored */
        int64_t random;
        const char *before, *after; /* or: the text around MR_SAME_RANDOM */
} Value;

static bool is_new(const MrSecretPart *part) {
        for (size_t i = 0; i < part->values.n; i++)
                if (find_same_random(part->values.items[i].value))
                        return true;
        return false;
}

/* Generated values are kept, unless the part describes a new secret. Returns 1 if a referenced
 * value does not exist yet. */
static int secret_value(Lowering *lowering, const MrSecretPart *part, const MrPair *pair,
                        Value *ret, MrError *err) {
        int64_t random = random_length(pair->value);
        const char *same = find_same_random(pair->value);

        if (random > 0) {
                const char *stored =
                        is_new(part) ? NULL
                                     : mr_facts_secret(lowering->facts, part->name, pair->key);
                *ret = (Value){.text = stored, .random = random};
                return 0;
        }
        if (same) {
                *ret = (Value){.after = same + strlen(MR_SAME_RANDOM)};
                return reference_text(mr_arena_strndup(lowering->arena, pair->value,
                                                       (size_t) (same - pair->value)),
                                      lowering->wanted, lowering->facts, lowering->arena,
                                      &ret->before, err);
        }
        return reference_text(pair->value, lowering->wanted, lowering->facts, lowering->arena,
                              &ret->text, err);
}

static void add_value(MrTree *values, MrTree *wanted, const char *key, const Value *value) {
        if (value->text) {
                mr_tree_set_string(values, key, value->text);
                lower_digest(mr_tree_need_map(wanted, "digests"), key, value->text);
                return;
        }
        MrTree *recipe = mr_tree_need_map(values, key);
        mr_tree_set_int(recipe, "random", value->random);
        mr_tree_set_string(recipe, "before", value->before);
        mr_tree_set_string(recipe, "after", value->after);
        mr_tree_set_string(mr_tree_need_map(wanted, "digests"), key, "random");
}

/* A user's Secret can replace a generated one only if all its values would be random. */
static int check_own(const Lowering *lowering, const MrSecretPart *part, MrError *err) {
        for (size_t i = 0; i < part->values.n; i++) {
                const MrPair *pair = &part->values.items[i];
                if (random_length(pair->value) == 0)
                        return mr_fail(err, MR_INVALID, NULL,
                                       "millrace makes the Secret %s itself; give yours another "
                                       "name",
                                       part->name);
                if (!mr_facts_secret(lowering->facts, part->name, pair->key))
                        return mr_fail(err, MR_INVALID, NULL,
                                       "the Secret %s, which a user supplied, lacks the key %s; "
                                       "add it, or rename this resource if the Secret serves "
                                       "something else",
                                       part->name, pair->key);
        }
        return 0;
}

/* A key that a binding no longer wants may hold a credential. */
static void add_surplus(const Lowering *lowering, const MrSecretPart *part, MrTree *found) {
        if (!part->tags.owner || !mr_kind_is_binding(part->tags.owner->kind))
                return;
        MrStrings keys = mr_facts_secret_keys(lowering->facts, part->name, lowering->arena);
        for (size_t i = 0; i < keys.n; i++)
                if (!mr_pairs_get(&part->values, keys.items[i]))
                        lower_digest(mr_tree_need_map(found, "digests"), keys.items[i], "");
}

static void add_notes(const Lowering *lowering, const MrSecretPart *part, MrTree *wanted,
                      MrTree *found) {
        static const char *const keys[] = {MR_SOURCE_NOTE, MR_COPIED_KEY_NOTE};

        for (size_t i = 0; i < MR_ELEMENTS(keys); i++) {
                mr_tree_set_string(wanted, keys[i], mr_pairs_get(&part->tags.annotations, keys[i]));
                mr_tree_set_string(found, keys[i],
                                   facts_annotation(lowering->facts, part->name, keys[i]));
        }
}

static int lower_secret(Lowering *lowering, const MrSecretPart *part, MrError *err) {
        if (facts_is_written(lowering->facts, part->name))
                return check_own(lowering, part, err);
        _cleanup_(mr_tree_freep) MrTree *values = mr_tree_new_map();
        _cleanup_(mr_buf_wipe) MrBuf payload = {};
        MrTree *wanted = mr_tree_new_map(), *found = mr_tree_new_map();
        bool is_pending = false, is_found = false;

        for (size_t i = 0; i < part->values.n; i++) {
                const char *key = part->values.items[i].key;
                Value value = {.text = ""};
                int r = secret_value(lowering, part, &part->values.items[i], &value, err);
                if (r < 0) {
                        mr_tree_free(wanted);
                        mr_tree_free(found);
                        return mr_error_within(err, r, "%s.%s", part->name, key);
                }
                is_pending = is_pending || r > 0;
                add_value(values, wanted, key, &value);
                const char *stored = mr_facts_secret(lowering->facts, part->name, key);
                if (stored)
                        lower_digest(mr_tree_need_map(found, "digests"), key, stored);
                is_found = is_found || stored;
        }
        add_surplus(lowering, part, found);
        add_notes(lowering, part, wanted, found);
        const char *request =
                mr_secret_request(lowering->facts, part->name, RENEW_ANNOTATION, lowering->arena);
        if (request) {
                mr_tree_set_string(wanted, DONE_ANNOTATION, request);
                mr_tree_set_string(found, "reissue",
                                   "requested by the annotation " RENEW_ANNOTATION);
        }
        mr_json_write(values, 0, &payload);
        MrManifest manifest = {.carrier = MR_CARRIER_STORE,
                               .kind = "Secret",
                               .ns = lowering->ns,
                               .name = part->name,
                               .rank = RANK_SECRET,
                               .keep = part->tags.stays && part->tags.owner &&
                                       part->tags.owner->kind->about_kind};
        manifest.body = found;
        if (is_found)
                mr_manifests_add(lowering->found, manifest);
        else
                mr_tree_free(found);
        manifest.body = wanted;
        manifest.is_secret = true;
        manifest.payload = mr_buf_text(&payload);
        manifest.pending = is_pending ? "a secret it is made from" : NULL;
        mr_manifests_add(lowering->wanted, manifest);
        return 0;
}

void secrets_retire(Lowering *lowering, const char *name) {
        mr_manifests_add(lowering->found, (MrManifest){.carrier = MR_CARRIER_STORE,
                                                       .kind = "Secret",
                                                       .ns = lowering->ns,
                                                       .name = name,
                                                       .rank = RANK_SECRET,
                                                       .is_retired = true,
                                                       .body = mr_tree_new_map()});
}

static int lower_part(Lowering *lowering, size_t i, MrError *err) {
        const MrPart *part = mr_parts_at(lowering->loading.parts, i);

        if (part->kind == MR_PART_CERTIFICATE)
                return lower_certificate(lowering, &part->certificate, err);
        if (part->kind == MR_PART_SECRET)
                return lower_secret(lowering, &part->secret, err);
        if (part->kind == MR_PART_RETIRED_SECRET)
                secrets_retire(lowering, part->secret.name);
        return 0;
}

/* A wrong clock matters most to certificates. Topics and users leave the warning to their cluster.
 */
static void warn_of_clock(const Lowering *lowering) {
        const char *warning = mr_facts_remembered(lowering->facts, MR_CLOCK_WARNING_FACT);

        if (warning && mr_manifests_nodes(lowering->wanted) > 0)
                mr_manifests_warn(lowering->wanted, "ClockSkew", "%s", warning);
}

int secrets_lower(const Loading *loading, MrManifests *wanted, MrManifests *found, MrError *err) {
        Lowering lowering = {
                .ns = loading->ns,
                .facts = loading->facts,
                .wanted = wanted,
                .found = found,
                .arena = loading->arena,
                .loading = *loading,
        };
        /* A resource that was refused a Secret can still be deleted. */
        MrError *shown = loading->is_deleted ? NULL : err;
        size_t n = mr_parts_size(loading->parts);
        int r = 0;

        for (size_t i = 0; (r >= 0 || loading->is_deleted) && i < n; i++)
                r = lower_part(&lowering, i, shown);
        /* Bundles come last, because they list the subjects of the issuers' answers. */
        for (size_t i = 0; (r >= 0 || loading->is_deleted) && i < n; i++)
                if (mr_parts_at(loading->parts, i)->kind == MR_PART_TRUST)
                        r = lower_trust(&lowering, i, shown);
        request_warn(&lowering);
        warn_of_clock(&lowering);
        return loading->is_deleted ? 0 : r;
}
