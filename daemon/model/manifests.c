/* Sets of manifests, kept sorted so that a diff is a merge. */

#include "manifests.h"

#include <string.h>

#include "drains.h"
#include "internal/certificates.h"
#include "internal/peers.h"
#include "logins.h"
#include "reserved.h"
#include "str.h"

typedef struct Note {
        const char *reason;
        const char *message;
        bool blocks;
} Note;

/* Names a manifest that has an owner. */
typedef struct Owned {
        const char *owner, *kind, *ns, *name;
} Owned;

struct MrManifests {
        MrArena *arena;
        MrManifest *items;
        size_t n, allocated;
        Owned *owned; /* sorted by all members */
        size_t n_owned, allocated_owned;
        MrNodeWanted *nodes;
        size_t n_nodes, allocated_nodes;
        MrAddress *addresses;
        size_t n_addresses, allocated_addresses;
        MrTree *address_places; /* address_key() → the first such address; NULL: none */
        MrLogin *logins;
        size_t n_logins, allocated_logins;
        MrPairs remembered;
        MrPairs drains;    /* "KIND/NAME" → as drains_wait_at() */
        MrPairs lacks;     /* node → its missing input */
        MrPairs obstacles; /* node → why it must not restart */
        MrPairs admitted;
        MrStrings hints;
        Note *notes;
        size_t n_notes, allocated_notes;
};

/* A list with one JSON text. Other bodies are maps. */
MrManifests *mr_manifests_new(void) {
        MrManifests *manifests = mr_new(MrManifests, 1);

        manifests->arena = mr_arena_new();
        return manifests;
}

MrManifests *mr_manifests_free(MrManifests *manifests) {
        if (!manifests)
                return NULL;
        for (size_t i = 0; i < manifests->n; i++)
                mr_tree_free(manifests->items[i].body);
        free(manifests->items);
        free(manifests->owned);
        free(manifests->nodes);
        free(manifests->addresses);
        mr_tree_free(manifests->address_places);
        free(manifests->logins);
        free(manifests->notes);
        mr_arena_free(manifests->arena);
        free(manifests);
        return NULL;
}

MrArena *mr_manifests_arena(MrManifests *manifests) {
        return manifests->arena;
}

static int compare(const MrManifest *a, const char *kind, const char *ns, const char *name) {
        int order = strcmp(a->kind, kind);

        if (order == 0)
                order = strcmp(a->ns, ns);
        return order ? order : strcmp(a->name, name);
}

/* The place of the first manifest that is not smaller. */
static size_t lower_bound(const MrManifests *manifests, const char *kind, const char *ns,
                          const char *name) {
        size_t low = 0, high = manifests->n;

        while (low < high) {
                size_t middle = (low + high) / 2;
                if (compare(&manifests->items[middle], kind, ns, name) < 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

/* --- the index by owner */

static size_t owned_place(const MrManifests *manifests, const MrManifest *like) {
        size_t low = 0, high = manifests->n_owned;

        while (low < high) {
                size_t middle = (low + high) / 2;
                const Owned *owned = &manifests->owned[middle];
                int order = strcmp(like->owner, owned->owner);
                if ((order ? order : compare(like, owned->kind, owned->ns, owned->name)) > 0)
                        low = middle + 1;
                else
                        high = middle;
        }
        return low;
}

static void owned_add(MrManifests *manifests, const MrManifest *manifest) {
        if (!manifest->owner)
                return;
        size_t at = owned_place(manifests, manifest);
        MR_GROW(manifests->owned, manifests->n_owned, manifests->allocated_owned);
        memmove(manifests->owned + at + 1, manifests->owned + at,
                (manifests->n_owned++ - at) * sizeof(Owned));
        manifests->owned[at] =
                (Owned){manifest->owner, manifest->kind, manifest->ns, manifest->name};
}

static void owned_remove(MrManifests *manifests, const MrManifest *manifest) {
        if (!manifest->owner)
                return;
        size_t at = owned_place(manifests, manifest);
        memmove(manifests->owned + at, manifests->owned + at + 1,
                (--manifests->n_owned - at) * sizeof(Owned));
}

const MrManifest *manifests_next_of(const MrManifests *manifests, const char *owner,
                                    size_t *cursor) {
        MrManifest first = {.owner = owner, .kind = "", .ns = "", .name = ""};
        size_t at = owned_place(manifests, &first) + (*cursor)++;
        const Owned *owned = at < manifests->n_owned ? &manifests->owned[at] : NULL;

        return owned && mr_streq(owned->owner, owner)
                       ? mr_manifests_find(manifests, owned->kind, owned->ns, owned->name)
                       : NULL;
}

/* --- manifests */

static void copy_strings(MrArena *arena, MrManifest *manifest) {
        manifest->kind = mr_arena_strdup(arena, manifest->kind);
        manifest->ns = mr_arena_strdup(arena, manifest->ns ? manifest->ns : "");
        manifest->name = mr_arena_strdup(arena, manifest->name);
        manifest->node = mr_arena_strdup(arena, manifest->node);
        manifest->owner = mr_arena_strdup(arena, manifest->owner);
        manifest->machine = mr_arena_strdup(arena, manifest->machine);
        manifest->pending = mr_arena_strdup(arena, manifest->pending);
        manifest->probe = mr_arena_strdup(arena, manifest->probe);
        manifest->payload = mr_arena_strdup(arena, manifest->payload);
}

MrManifest *mr_manifests_add(MrManifests *manifests, MrManifest take_manifest) {
        copy_strings(manifests->arena, &take_manifest);
        size_t at =
                lower_bound(manifests, take_manifest.kind, take_manifest.ns, take_manifest.name);

        if (at < manifests->n && compare(&manifests->items[at], take_manifest.kind,
                                         take_manifest.ns, take_manifest.name) == 0) {
                owned_remove(manifests, &manifests->items[at]);
                mr_tree_free(manifests->items[at].body);
        } else {
                MR_GROW(manifests->items, manifests->n, manifests->allocated);
                memmove(manifests->items + at + 1, manifests->items + at,
                        (manifests->n - at) * sizeof(MrManifest));
                manifests->n++;
        }
        manifests->items[at] = take_manifest;
        owned_add(manifests, &take_manifest);
        return &manifests->items[at];
}

size_t mr_manifests_size(const MrManifests *manifests) {
        return manifests->n;
}

const MrManifest *mr_manifests_at(const MrManifests *manifests, size_t i) {
        return i < manifests->n ? &manifests->items[i] : NULL;
}

const MrManifest *mr_manifests_find(const MrManifests *manifests, const char *kind, const char *ns,
                                    const char *name) {
        size_t at = lower_bound(manifests, kind, ns, name);
        const MrManifest *manifest = mr_manifests_at(manifests, at);

        return manifest && compare(manifest, kind, ns, name) == 0 ? manifest : NULL;
}

void mr_manifests_remove(MrManifests *manifests, const char *kind, const char *ns,
                         const char *name) {
        const MrManifest *manifest = mr_manifests_find(manifests, kind, ns, name);

        if (!manifest)
                return;
        size_t at = (size_t) (manifest - manifests->items);
        owned_remove(manifests, manifest);
        mr_tree_free(manifest->body);
        memmove(manifests->items + at, manifests->items + at + 1,
                (--manifests->n - at) * sizeof(MrManifest));
}

static bool comes_before(const MrNodeWanted *a, const MrNodeWanted *b) {
        return a->order != b->order ? a->order < b->order : strcmp(a->node, b->node) < 0;
}

MrNodeWanted *mr_manifests_add_node(MrManifests *manifests, MrNodeWanted node) {
        MR_GROW(manifests->nodes, manifests->n_nodes, manifests->allocated_nodes);
        node.node = mr_arena_strdup(manifests->arena, node.node);
        node.ns = mr_arena_strdup(manifests->arena, node.ns);
        node.role = mr_arena_strdup(manifests->arena, node.role);
        node.group = mr_arena_strdup(manifests->arena, node.group);
        node.fingerprint = mr_arena_strdup(manifests->arena, node.fingerprint);
        node.pending = mr_arena_strdup(manifests->arena, node.pending);
        node.restart = mr_arena_strdup(manifests->arena, node.restart);
        node.machine = mr_arena_strdup(manifests->arena, node.machine);
        node.placed = mr_arena_strdup(manifests->arena, node.placed);
        node.leaves = mr_arena_strdup(manifests->arena, node.leaves);
        node.rests = mr_arena_strdup(manifests->arena, node.rests);
        size_t at = manifests->n_nodes++;
        for (; at > 0 && comes_before(&node, &manifests->nodes[at - 1]); at--)
                manifests->nodes[at] = manifests->nodes[at - 1];
        manifests->nodes[at] = node;
        return &manifests->nodes[at];
}

void manifests_add_stops(MrManifests *manifests, const MrPairs *stops) {
        for (MrNodeWanted *node = manifests->nodes;
             stops->n > 0 && node && node < manifests->nodes + manifests->n_nodes; node++)
                node->rests = node->rests
                                      ?: mr_arena_strdup(manifests->arena,
                                                         mr_pairs_get(stops, node->node));
}

void manifests_set_lack(MrManifests *manifests, size_t i, const char *why) {
        MrNodeWanted *node = &manifests->nodes[i];

        node->pending = mr_arena_strdup(manifests->arena, why);
        mr_pairs_set(manifests->arena, &manifests->lacks, node->node, node->pending);
}

void manifests_forget_fingerprint(MrManifests *manifests, size_t i) {
        manifests->nodes[i].fingerprint = NULL;
}

const char *manifests_lack(const MrManifests *manifests, const char *node) {
        return mr_pairs_get(&manifests->lacks, node);
}

void mr_manifests_forbid_restart(MrManifests *manifests, const char *node, const char *why) {
        if (why)
                mr_pairs_set(manifests->arena, &manifests->obstacles,
                             mr_arena_strdup(manifests->arena, node),
                             mr_arena_strdup(manifests->arena, why));
}

const char *mr_manifests_restart_obstacle(const MrManifests *manifests, const char *node) {
        return mr_pairs_get(&manifests->obstacles, node);
}

size_t mr_manifests_nodes(const MrManifests *manifests) {
        return manifests->n_nodes;
}

const MrNodeWanted *mr_manifests_node_at(const MrManifests *manifests, size_t i) {
        return i < manifests->n_nodes ? &manifests->nodes[i] : NULL;
}

const MrNodeWanted *mr_manifests_find_node(const MrManifests *manifests, const char *node) {
        for (size_t i = 0; i < manifests->n_nodes; i++)
                if (mr_streq(manifests->nodes[i].node, node))
                        return &manifests->nodes[i];
        return NULL;
}

void manifests_add_logins(MrManifests *manifests, const MrParts *parts) {
        for (size_t i = 0; parts_login_at(parts, i); i++) {
                MrLogin login = *parts_login_at(parts, i);
                login.probe = mr_arena_strdup(manifests->arena, login.probe);
                login.mechanism = mr_arena_strdup(manifests->arena, login.mechanism);
                MR_GROW(manifests->logins, manifests->n_logins, manifests->allocated_logins);
                manifests->logins[manifests->n_logins++] = login;
        }
}

const MrLogin *manifests_find_login(const MrManifests *manifests, const char *probe) {
        for (size_t i = 0; i < manifests->n_logins; i++)
                if (mr_streq(manifests->logins[i].probe, probe))
                        return &manifests->logins[i];
        return NULL;
}

/* Without an endpoint, it is the key of any address of the node. */
static char *address_key(const char *node, const char *endpoint, bool is_reserved) {
        return mr_strf("%s %d%s%s", node ?: "", is_reserved, endpoint ? " " : "", endpoint ?: "");
}

static void index_address(MrManifests *manifests, const MrAddress *address, const char *endpoint) {
        _cleanup_free_ char *key =
                address_key(address->node, endpoint, address->port == MR_RESERVED_PORT);

        manifests->address_places = manifests->address_places ?: mr_tree_new_map();
        if (!mr_tree_get(manifests->address_places, key))
                mr_tree_set_int(manifests->address_places, key, (int64_t) manifests->n_addresses);
}

void mr_manifests_add_address(MrManifests *manifests, MrAddress address) {
        MR_GROW(manifests->addresses, manifests->n_addresses, manifests->allocated_addresses);
        address.node = mr_arena_strdup(manifests->arena, address.node);
        address.endpoint = mr_arena_strdup(manifests->arena, address.endpoint);
        address.host = mr_arena_strdup(manifests->arena, address.host);
        address.at = mr_arena_strdup(manifests->arena, address.at);
        index_address(manifests, &address, address.endpoint);
        index_address(manifests, &address, NULL);
        manifests->addresses[manifests->n_addresses++] = address;
}

static const MrAddress *find_address(const MrManifests *manifests, const char *node,
                                     const char *endpoint, bool is_reserved) {
        _cleanup_free_ char *key = address_key(node, endpoint, is_reserved);
        const int64_t at = mr_tree_get_int(manifests->address_places, key, -1);

        return at < 0 ? NULL : &manifests->addresses[at];
}

const MrAddress *mr_manifests_find_address(const MrManifests *manifests, const char *node,
                                           const char *endpoint) {
        return find_address(manifests, node, endpoint, false);
}

const MrAddress *manifests_find_reserved(const MrManifests *manifests, const char *node,
                                         const char *endpoint) {
        return find_address(manifests, node, endpoint, true);
}

void mr_manifests_remember(MrManifests *manifests, const char *key, const char *value) {
        mr_pairs_set(manifests->arena, &manifests->remembered,
                     mr_arena_strdup(manifests->arena, key),
                     mr_arena_strdup(manifests->arena, value));
}

const MrPairs *mr_manifests_remembered(const MrManifests *manifests) {
        return &manifests->remembered;
}

void mr_manifests_gate_drains(MrManifests *manifests, const MrManifest *manifest,
                              const char *waits) {
        MrArena *arena = manifests->arena;

        mr_pairs_set(arena, &manifests->drains,
                     mr_arena_strf(arena, "%s/%s", manifest->kind, manifest->name),
                     mr_arena_strdup(arena, waits ?: ""));
}

bool drains_are_gated(const MrManifests *manifests) {
        return manifests->drains.n > 0;
}

const char *drains_wait(const MrManifests *manifests) {
        for (size_t i = 0; i < manifests->drains.n; i++)
                if (!mr_is_empty(manifests->drains.items[i].value))
                        return manifests->drains.items[i].value;
        return NULL;
}

const char *drains_wait_at(const MrManifests *manifests, const MrManifest *manifest) {
        if (!manifest || !drains_are_gated(manifests))
                return NULL;
        _cleanup_free_ char *key = mr_strf("%s/%s", manifest->kind, manifest->name);

        return mr_pairs_get(&manifests->drains, key);
}

void mr_manifests_hint(MrManifests *manifests, const char *text) {
        mr_strings_add(manifests->arena, &manifests->hints,
                       mr_arena_strdup(manifests->arena, text));
}

const MrStrings *mr_manifests_hints(const MrManifests *manifests) {
        return &manifests->hints;
}

void mr_manifests_admit(MrManifests *manifests, const char *port, const char *who) {
        mr_pairs_set(manifests->arena, &manifests->admitted,
                     mr_arena_strdup(manifests->arena, port),
                     mr_arena_strdup(manifests->arena, who));
}

const MrPairs *mr_manifests_admitted(const MrManifests *manifests) {
        return &manifests->admitted;
}

void mr_manifests_note(MrManifests *manifests, bool blocks, const char *reason, const char *format,
                       ...) {
        va_list args;

        va_start(args, format);
        _cleanup_free_ char *message = mr_vstrf(format, args);
        va_end(args);
        MR_GROW(manifests->notes, manifests->n_notes, manifests->allocated_notes);
        manifests->notes[manifests->n_notes++] = (Note){
                .reason = mr_arena_strdup(manifests->arena, reason),
                .message = mr_arena_strdup(manifests->arena, message),
                .blocks = blocks,
        };
}

size_t mr_manifests_warnings(const MrManifests *manifests) {
        return manifests->n_notes;
}

bool mr_manifests_warning_at(const MrManifests *manifests, size_t i, const char **ret_reason,
                             const char **ret_message) {
        *ret_reason = manifests->notes[i].reason;
        *ret_message = manifests->notes[i].message;
        return manifests->notes[i].blocks;
}
