#include "move-text.h"

#include <inttypes.h>
#include <string.h>

#define IDS_MAX 1000

static void write_ids(const char *first, Replicas ids, MrBuf *out) {
        for (size_t i = 0; i < ids.n; i++)
                mr_buf_printf(out, "%s%" PRId32, i == 0 ? first : ",", ids.ids[i]);
}

void move_text_write(FixedMove move, MrBuf *out) {
        mr_buf_printf(out, "%s%" PRId32, out->size > 0 ? " " : "", move.partition);
        if (move.broker >= 0)
                mr_buf_printf(out, "@%" PRId32, move.broker);
        write_ids(":", move.from, out);
        write_ids(">", move.to, out);
}

static bool take(const char **at, char c) {
        if (**at != c)
                return false;
        ++*at;
        return true;
}

static bool read_id(const char **at, int32_t *ret) {
        size_t n = strspn(*at, "0123456789");
        int64_t id = strtoll(*at, NULL, 10);

        *at += n;
        *ret = (int32_t) id;
        return n > 0 && id <= INT32_MAX;
}

static bool read_ids(const char **at, MrArena *arena, Replicas *ret) {
        int32_t ids[IDS_MAX];
        size_t n = 0;

        do {
                if (n == IDS_MAX || !read_id(at, &ids[n]) ||
                    replicas_have((Replicas){ids, n}, ids[n]))
                        return false;
                n++;
        } while (take(at, ','));
        *ret = (Replicas){memcpy(mr_arena_new_array(arena, int32_t, n), ids, n * sizeof(*ids)), n};
        return true;
}

bool move_text_read(const char **text, MrArena *arena, FixedMove *ret) {
        FixedMove move = {.broker = -1};
        const char *at = *text;

        if (!read_id(&at, &move.partition) || (take(&at, '@') && !read_id(&at, &move.broker)) ||
            !take(&at, ':') || !read_ids(&at, arena, &move.from) || !take(&at, '>') ||
            !read_ids(&at, arena, &move.to) || move.from.n != move.to.n || (*at && !take(&at, ' ')))
                return false;
        *text = at;
        *ret = move;
        return true;
}
