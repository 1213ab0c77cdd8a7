/* The input of the pure stages, gathered before they run. */

#include "facts.h"

#include <string.h>

#include "ca-key-rule.h"
#include "chain.h"
#include "core-kinds.h"
#include "facts-bound.h"
#include "facts-private.h"
#include "inline-secrets.h"
#include "internal/assumed.h"
#include "part.h"
#include "pkcs8.h"
#include "str.h"
#include "strays.h"
#include "tenant.h"

MrFacts *facts_new(int64_t now_sec, const char *platform) {
        MrFacts *facts = mr_new(MrFacts, 1);

        facts->arena = mr_arena_new();
        facts->stored = mr_tree_new_map();
        facts->now = now_sec;
        facts->platform = mr_arena_strdup(facts->arena, platform);
        facts->lookups = mr_arena_new_array(facts->arena, MrPairs, 1);
        facts->read = mr_arena_new_array(facts->arena, MrPairs, 1);
        facts->bound = mr_arena_new_array(facts->arena, Bound *, 1);
        facts->index = mr_arena_new_array(facts->arena, ResourceIndex, 1);
        facts->decoded = mr_arena_new_array(facts->arena, SeenClaims, 1);
        return facts;
}

MrFacts *facts_free(MrFacts *facts) {
        if (!facts)
                return NULL;
        for (Bound *bound = facts_bound(facts); bound; bound = bound->next)
                document_free(bound->document);
        free(facts->resources.items);
        free(facts->members.items);
        free(facts->strangers.items);
        free(facts->nodes);
        free(facts->decoded->items);
        mr_tree_free(facts->system);
        mr_tree_free(facts->stored);
        mr_arena_wipe(facts->arena);
        free(facts);
        return NULL;
}

static const char *owner_of(const MrResource *resource) {
        const char *label = resource->kind->owner_label;

        return label ? mr_pairs_get(&resource->labels, label) : NULL;
}

/* The lower bound for this kind, owner and name. Pass a NULL owner for lists that are not sorted by
 * owner. */
static size_t resource_place(const ResourceList *list, const char *kind, const char *owner,
                             const char *name) {
        size_t low = 0, high = list->n;

        while (low < high) {
                size_t middle = (low + high) / 2;
                const MrResource *resource = list->items[middle];
                int order = strcmp(resource->kind->name, kind);
                if (order == 0 && owner)
                        order = strcmp(owner_of(resource), owner);
                if (order == 0)
                        order = strcmp(resource->name, name);
                if (order < 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

static void insert_resource(ResourceList *list, const char *owner, const MrResource *resource) {
        size_t at = resource_place(list, resource->kind->name, owner, resource->name);

        MR_GROW(list->items, list->n, list->allocated);
        memmove(list->items + at + 1, list->items + at, (list->n - at) * sizeof(*list->items));
        list->items[at] = resource;
        list->n++;
}

void facts_add_resource(MrFacts *facts, const MrResource *resource) {
        const char *owner = owner_of(resource);

        insert_resource(&facts->resources, NULL, resource);
        if (owner)
                insert_resource(&facts->members, owner, resource);
}

MrFacts *facts_vary(const MrFacts *facts, const MrKind *kind, const char *owner,
                    const MrResource *const *members, size_t n) {
        MrFacts *varied = mr_new(MrFacts, 1);

        *varied = *facts;
        varied->resources = varied->members = (ResourceList){};
        varied->lookups = mr_arena_new_array(facts->arena, MrPairs, 1);
        varied->index = mr_arena_new_array(facts->arena, ResourceIndex, 1);
        for (size_t i = 0; i < facts->resources.n; i++) {
                const MrResource *one = facts->resources.items[i];
                if (one->kind != kind || !mr_streq(owner_of(one), owner))
                        facts_add_resource(varied, one);
        }
        for (size_t i = 0; i < n; i++)
                facts_add_resource(varied, members[i]);
        if (facts->assumed) {
                varied->assumed = mr_arena_new_array(facts->arena, MrAssumed, 1);
                *varied->assumed = facts_assumed_new();
        }
        return varied;
}

void facts_vary_done(MrFacts *varied) {
        if (varied->assumed)
                facts_assumed_done(varied->assumed);
        free(varied->resources.items);
        free(varied->members.items);
        free(varied);
}

void facts_add_stranger(MrFacts *facts, const MrResource *resource) {
        insert_resource(&facts->strangers, NULL, resource);
}

void facts_set_secret_finder(MrFacts *facts, FactsFindSecret find, const void *finder) {
        facts->find_secret = find;
        facts->finder = finder;
}

void facts_add_secret(MrFacts *facts, const char *name, const char *key, const char *value) {
        mr_pairs_set(facts->arena, &facts->secrets, mr_arena_strf(facts->arena, "%s/%s", name, key),
                     mr_arena_strdup(facts->arena, value));
}

void facts_annotate(MrFacts *facts, const char *secret, const char *key, const char *value) {
        mr_pairs_set(facts->arena, &facts->annotations,
                     mr_arena_strf(facts->arena, "%s/%s", secret, key),
                     mr_arena_strdup(facts->arena, value));
}

/* Compares a "NAME/KEY" path with a name and key, without joining them. */
static int compare_path(const char *path, const char *name, const char *key) {
        size_t n = strlen(name);
        int order = strncmp(path, name, n);

        if (order == 0)
                order = (unsigned char) path[n] - '/';
        return order == 0 ? strcmp(path + n + 1, key) : order;
}

/* The lower bound for this name and key. */
static size_t pair_place(const MrPairs *pairs, const char *name, const char *key) {
        size_t low = 0, high = pairs->n;

        while (low < high) {
                size_t middle = (low + high) / 2;
                if (compare_path(pairs->items[middle].key, name, key) < 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

static const char *find_pair(const MrPairs *pairs, const char *name, const char *key) {
        size_t at = pair_place(pairs, name, key);

        return at < pairs->n && compare_path(pairs->items[at].key, name, key) == 0
                       ? pairs->items[at].value
                       : NULL;
}

/* The key of the pair at `at` if it belongs to `name`, else NULL. */
static const char *key_of(const MrPairs *pairs, size_t at, const char *name) {
        return at < pairs->n ? mr_below(pairs->items[at].key, name) : NULL;
}

static bool has_any(const MrPairs *pairs, const char *name) {
        return key_of(pairs, pair_place(pairs, name, ""), name);
}

bool facts_is_made(const MrFacts *facts, const char *secret) {
        return has_any(&facts->secrets, secret) || has_any(&facts->annotations, secret);
}

static void note_asked(const MrFacts *facts, const char *kind, const char *name) {
        const bool is_secret = mr_streq(kind, "Secret");
        const bool is_data =
                is_secret || mr_streq(kind, "ConfigMap") || mr_streq(kind, "StorageClass");
        MrPairs *list = is_data ? facts->lookups : facts->read;

        if (!(is_secret && has_any(&facts->secrets, name)) && !find_pair(list, kind, name))
                mr_pairs_set(facts->arena, list, mr_arena_strf(facts->arena, "%s/%s", kind, name),
                             mr_arena_strdup(facts->arena, kind));
}

const char *facts_annotation(const MrFacts *facts, const char *secret, const char *key) {
        note_asked(facts, "Secret", secret);
        return find_pair(&facts->annotations, secret, key);
}

bool facts_is_written(const MrFacts *facts, const char *secret) {
        const MrResource *written = mr_facts_resource(facts, "Secret", secret);
        const SecretData *data = written ? written->spec : NULL;

        if (strchr(secret, MR_LENT_MARK) && facts_annotation(facts, secret, LENT_WRITTEN_NOTE))
                return true;
        return data && data->data.n + data->string_data.n > 0;
}

static void add_keys(const MrPairs *pairs, MrArena *arena, MrPairs *ret) {
        for (size_t i = 0; i < pairs->n; i++)
                mr_pairs_set(arena, ret, mr_arena_strdup(arena, pairs->items[i].key), "");
}

MrPairs mr_facts_secret_notes(const MrFacts *facts, const char *name, MrArena *arena) {
        size_t at = pair_place(&facts->annotations, name, "");
        MrPairs notes = {};

        note_asked(facts, "Secret", name);
        for (const char *key; (key = key_of(&facts->annotations, at, name)); at++)
                mr_pairs_set(arena, &notes, key, facts->annotations.items[at].value);
        return notes;
}

MrStrings mr_facts_secret_keys(const MrFacts *facts, const char *name, MrArena *arena) {
        const MrResource *written = mr_facts_resource(facts, "Secret", name);
        size_t at = pair_place(&facts->secrets, name, "");
        MrPairs keys = {};
        MrStrings result = {};

        for (const char *key; (key = key_of(&facts->secrets, at, name)); at++)
                mr_pairs_set(arena, &keys, mr_arena_strdup(arena, key), "");
        if (written) {
                add_keys(&((const SecretData *) written->spec)->data, arena, &keys);
                add_keys(&((const SecretData *) written->spec)->string_data, arena, &keys);
        }
        for (size_t i = 0; i < keys.n; i++)
                mr_strings_add(arena, &result, keys.items[i].key);
        return result;
}

void facts_set_view(MrFacts *facts, const char *probe, const MrTree *view) {
        if (facts->n_views == MR_ELEMENTS(facts->views))
                return;
        facts->views[facts->n_views].probe = mr_arena_strdup(facts->arena, probe);
        facts->views[facts->n_views++].view = view;
}

void facts_take_system(MrFacts *facts, MrTree *take_view) {
        facts->system = take_view;
        facts_set_view(facts, MR_SYSTEM_VIEW, take_view);
}

void facts_set_listing(MrFacts *facts, MrListing listing) {
        facts->listing = listing;
}

const MrListing *mr_facts_listing(const MrFacts *facts) {
        return facts->listing.source ? &facts->listing : NULL;
}

void facts_remember(MrFacts *facts, const char *key, const char *value) {
        mr_pairs_set(facts->arena, &facts->remembered, mr_arena_strdup(facts->arena, key),
                     mr_arena_strdup(facts->arena, value));
}

int64_t mr_facts_now(const MrFacts *facts) {
        return facts->now;
}

void facts_set_day(MrFacts *facts, int64_t sec) {
        facts->day_sec = sec;
}

int64_t facts_day(const MrFacts *facts) {
        return facts->day_sec;
}

const char *mr_facts_platform(const MrFacts *facts) {
        return facts->platform;
}

size_t mr_facts_members(const MrFacts *facts, const char *kind, const char *owner,
                        const MrResource *const **ret) {
        const ResourceList *members = &facts->members;
        size_t first = resource_place(members, kind, owner, ""), n = 0;

        while (first + n < members->n && mr_streq(members->items[first + n]->kind->name, kind) &&
               mr_streq(owner_of(members->items[first + n]), owner))
                n++;
        *ret = n > 0 ? members->items + first : NULL;
        return n;
}

const MrPairs *facts_lookups(const MrFacts *facts) {
        MrPairs *lookups = facts->lookups;
        size_t n = 0;

        for (size_t i = 0; i < lookups->n; i++) {
                const char *secret = mr_below(lookups->items[i].key, "Secret");
                if (!secret || !has_any(&facts->secrets, secret))
                        lookups->items[n++] = lookups->items[i];
        }
        lookups->n = n;
        return lookups;
}

const MrPairs *facts_read_resources(const MrFacts *facts) {
        return facts->read;
}

void facts_clear_lookups(MrFacts *facts) {
        *facts->lookups = (MrPairs){};
}

const MrResource *mr_facts_resource(const MrFacts *facts, const char *kind, const char *name) {
        const ResourceList *list = &facts->resources;
        size_t at = resource_place(list, kind, NULL, name);
        const MrResource *found = at < list->n ? list->items[at] : NULL;

        note_asked(facts, kind, name);
        if (found && mr_streq(found->kind->name, kind) && mr_streq(found->name, name))
                return found;
        return facts->find_secret && mr_streq(kind, "Secret")
                       ? facts->find_secret(facts->finder, name)
                       : NULL;
}

/* "~" sorts after every name. */
static size_t range_of(const ResourceList *list, const char *kind, const MrResource *const **ret) {
        size_t first = resource_place(list, kind, NULL, ""),
               n = resource_place(list, kind, NULL, "~") - first;

        *ret = n > 0 ? list->items + first : NULL;
        return n;
}

size_t mr_facts_resources(const MrFacts *facts, const char *kind, const MrResource *const **ret) {
        return range_of(&facts->resources, kind, ret);
}

const MrResource *mr_facts_next_resource(const MrFacts *facts, const char *kind, size_t *cursor) {
        const ResourceList *lists[] = {&facts->resources, &facts->strangers};
        size_t seen = 0;

        for (size_t i = 0; i < MR_ELEMENTS(lists); i++) {
                const MrResource *const *items;
                size_t n = range_of(lists[i], kind, &items);
                if (items && *cursor < seen + n)
                        return items[(*cursor)++ - seen];
                seen += n;
        }
        return NULL;
}

/* What a user wrote, as text. */
static const char *declared_secret(const MrFacts *facts, const char *name, const char *key) {
        const MrResource *secret = mr_facts_resource(facts, "Secret", name);
        _cleanup_(mr_buf_wipe) MrBuf bytes = {}, text = {};

        if (!secret || document_secret_value(secret, key, &bytes) <= 0)
                return NULL;
        if (mr_ends_with(key, ".p12")) {
                mr_base64(mr_buf_text(&bytes), bytes.size, &text);
                return mr_arena_strdup(facts->arena, mr_buf_text(&text));
        }
        if (strlen(mr_buf_text(&bytes)) != bytes.size)
                return NULL;
        return mr_arena_strdup(facts->arena, mr_buf_text(&bytes));
}

/* A recorded pass has a mask in place of the key, and must still replay. */
static const char *converted(const MrFacts *facts, const char *name, const char *key) {
        _cleanup_free_ char *plain = mr_strndup(key, strcspn(key, "#"));
        const char *pem = mr_facts_secret(facts, name, plain);

        if (mr_ends_with(key, MR_WITHOUT_ISSUERS))
                return mr_chain_without_issuers(facts->arena, pem);
        return !pem || strstr(pem, MR_SECRET_MASK) ? pem : mr_pkcs8(facts->arena, pem);
}

static const char *encoded(const MrFacts *facts, const char *name, const char *key) {
        _cleanup_free_ char *plain = mr_strndup(key, strcspn(key, "#"));
        const MrResource *secret = mr_facts_resource(facts, "Secret", name);
        const char *value = mr_facts_secret(facts, name, plain);
        _cleanup_(mr_buf_wipe) MrBuf bytes = {}, text = {};

        if (mr_ends_with(plain, ".p12"))
                return value;
        if (value)
                mr_buf_puts(&bytes, value);
        else if (!secret || document_secret_value(secret, plain, &bytes) <= 0)
                return NULL;
        mr_base64(mr_buf_text(&bytes), bytes.size, &text);
        return mr_arena_strdup(facts->arena, mr_buf_text(&text));
}

/* It changes when the value would. No Secret can have a key with "#". */
static const char *placeholder(const MrFacts *facts, const char *name, const char *key) {
        if (!facts->assumed || !facts->assumed->secrets || strchr(key, '#') ||
            facts_is_written(facts, name))
                return NULL;
        return mr_arena_strf(facts->arena, MR_SECRET_MASK "%s/%s %s)", name, key,
                             mr_tree_get_string(facts->assumed->secrets, name) ?: "");
}

const char *mr_facts_secret(const MrFacts *facts, const char *name, const char *key) {
        if (mr_starts_with(key, WITHHELD_KEY))
                return "";
        if (mr_ends_with(key, MR_AS_BASE64))
                return encoded(facts, name, key);
        if (mr_ends_with(key, MR_AS_PKCS8) || mr_ends_with(key, MR_WITHOUT_ISSUERS))
                return converted(facts, name, key);
        const char *declared = declared_secret(facts, name, key);

        return declared ?: find_pair(&facts->secrets, name, key) ?: placeholder(facts, name, key);
}

const char *mr_facts_config(const MrFacts *facts, const char *name, const char *key) {
        const MrResource *config = mr_facts_resource(facts, "ConfigMap", name);

        if (!config && facts->assumed)
                return mr_arena_strf(facts->arena, "# %s/%s\n", name, key);
        return config ? mr_pairs_get(&((const ConfigData *) config->spec)->data, key) : NULL;
}

const MrTree *mr_facts_view(const MrFacts *facts, const char *probe) {
        for (size_t i = 0; i < facts->n_views; i++)
                if (mr_streq(facts->views[i].probe, probe))
                        return facts->views[i].view;
        return NULL;
}

MrEntityFact mr_facts_entity(const MrFacts *facts, const char *kind, const char *name) {
        _cleanup_free_ char *key = mr_strf("%s/%s", kind, name);
        const MrTree *view = mr_facts_view(facts, MR_SYSTEM_VIEW),
                     *entity = mr_tree_get(mr_tree_get(view, "entities"), key);

        return (MrEntityFact){.found = mr_tree_get(entity, "found"),
                              .unknown = mr_tree_get_string(entity ? entity : view, "unknown"),
                              .owner = mr_tree_get_string(entity, "owner")};
}

void facts_set_certificate_memo(MrFacts *facts, struct CertificateMemo *memo) {
        facts->memo = memo;
}

struct CertificateMemo *facts_certificate_memo(const MrFacts *facts) {
        return facts->memo;
}
