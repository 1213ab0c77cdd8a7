/* Whether a machine has the memory, disk space and ports for one more node. */

#include <inttypes.h>
#include <stdio.h>

#include "board.h"
#include "quantity.h"
#include "str.h"

static uint64_t minus(uint64_t a, uint64_t b) {
        return a > b ? a - b : 0;
}

static uint64_t plus(uint64_t a, uint64_t b) {
        return a + b < a ? UINT64_MAX : a + b;
}

/* Rounds down by an eighth at most. Free space varies, and each change would rewrite a status. */
static uint64_t rounded(uint64_t bytes) {
        uint64_t unit = 1;

        while (bytes / unit >= 16)
                unit *= 2;
        return bytes - bytes % unit;
}

static bool lacks(MrBuf *why, uint64_t need, uint64_t left, const char *what, const char *name) {
        return obstacle_add(why, "lacks %s %s%s (about %s is left)",
                            MR_FORMAT_SIZE(need, MR_SIZE_PROSE), what, name,
                            MR_FORMAT_SIZE(left, MR_SIZE_PROSE));
}

static bool memory_suffices(const PlaceMachine *machine, const Piece *residents,
                            const PlaceNode *node, MrBuf *why) {
        uint64_t left = machine->memory;

        if (machine->memory == 0)
                return true;
        for (const Piece *piece = residents; piece; piece = piece->neighbor)
                left = minus(left, piece->node->memory);
        return node->memory <= left || lacks(why, node->memory, left, "of memory", "");
}

/* The bytes that the first `n` disks of a node take of a class. */
static uint64_t class_bytes(const PlaceNode *node, size_t n, const char *class, bool *ret_is_used) {
        uint64_t bytes = 0;

        *ret_is_used = false;
        for (size_t i = 0; i < n; i++)
                if (mr_streq(node->disks[i].storage_class, class)) {
                        bytes = plus(bytes, node->disks[i].size);
                        *ret_is_used = true;
                }
        return bytes;
}

static int64_t class_claims(const PlaceNode *node, const char *class) {
        int64_t n = 0;

        for (size_t i = 0; i < node->n_disks; i++)
                n += mr_streq(node->disks[i].storage_class, class);
        return n;
}

/* Each claim of such a class takes one whole disk. */
static bool disks_suffice(int64_t left, const Piece *residents, const PlaceNode *node,
                          const char *class, MrBuf *why) {
        const int64_t need = class_claims(node, class);

        for (const Piece *piece = residents; piece && left > 0; piece = piece->neighbor)
                left -= class_claims(piece->node, class);
        return need <= left ||
               obstacle_add(why,
                            "lacks %" PRId64 " free disk%s in the storage class %s (it has %" PRId64
                            ")",
                            need, need == 1 ? "" : "s", class, left > 0 ? left : 0);
}

/* Claims may grow to their size, so the sizes of all count, and not only what is free today. */
static bool class_suffices(const PlaceMachine *machine, const Piece *residents,
                           const PlaceNode *node, const char *class, MrBuf *why) {
        const MrTree *storage = mr_tree_get(machine->storage, class);
        uint64_t left = (uint64_t) mr_tree_get_int(storage, "size", 0);
        bool is_used;

        if (!storage)
                return obstacle_add(why, "lacks the storage class %s", class);
        if (mr_tree_get(storage, "disks"))
                return disks_suffice(mr_tree_get_int(storage, "disks", 0), residents, node, class,
                                     why);
        if (left == 0)
                return true;
        for (const Piece *piece = residents; piece; piece = piece->neighbor)
                left = minus(left, class_bytes(piece->node, piece->node->n_disks, class, &is_used));
        uint64_t need = class_bytes(node, node->n_disks, class, &is_used);
        uint64_t unused = (uint64_t) mr_tree_get_int(storage, "free", INT64_MAX);
        return (need <= left && need <= unused) ||
               lacks(why, need, left <= unused ? left : rounded(unused), "in the storage class ",
                     class);
}

static const PlaceNode *port_user(const Piece *residents, int64_t port) {
        for (const Piece *piece = residents; piece; piece = piece->neighbor)
                for (size_t i = 0; i < piece->node->n_fixed_ports; i++)
                        if (piece->node->fixed_ports[i] == port)
                                return piece->node;
        return NULL;
}

static bool port_is_free(const PlaceMachine *machine, const Piece *residents, int64_t port,
                         MrBuf *why) {
        const PlaceNode *user = port_user(residents, port);
        char key[24];

        if (user)
                return obstacle_add(why, "has %s on port %" PRId64, user->name, port);
        if (mr_tree_size(machine->taken_ports) == 0)
                return true;
        (void) snprintf(key, sizeof(key), "%" PRId64, port);
        return !mr_tree_get(machine->taken_ports, key) ||
               obstacle_add(why, "has port %s in use", key);
}

bool room_suffices(const Board *board, const PlaceNode *node, size_t at, MrBuf *why) {
        const PlaceMachine *machine = board->machines[at];
        const Piece *residents = board->residents[at];
        bool suffices = memory_suffices(machine, residents, node, why), is_checked;

        for (size_t i = 0; machine->storage && i < node->n_disks; i++) {
                const char *class = node->disks[i].storage_class;
                class_bytes(node, i, class, &is_checked);
                if (!is_checked)
                        suffices &= class_suffices(machine, residents, node, class, why);
        }
        for (size_t i = 0; i < node->n_fixed_ports; i++)
                suffices &= port_is_free(machine, residents, node->fixed_ports[i], why);
        return suffices;
}
