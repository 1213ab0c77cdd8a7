/* Subtracts exceptions from networks, because the filter has only an allow list. 10.0.0.0/8 except
 * 10.128.0.0/9 is 10.0.0.0/9. */

#include "internal/network.h"
#include "lower.h"
#include "str.h"

/* Clears the bits after the prefix. */
static bool network_read(const char *text, Network *ret) {
        if (!mr_network_parse(text, ret))
                return false;
        for (int i = ret->bits; i < (int) sizeof(ret->address) * 8; i++)
                ret->address[i / 8] &= (unsigned char) ~(0x80U >> i % 8);
        return true;
}

/* Splits the network until each half is wholly allowed or excluded. Stops at the limit, because
 * IPv6 networks can yield many pieces. */
static void add_rest(MrArena *arena, Network network, const Network *except, size_t n,
                     MrStrings *ret) {
        bool is_touched = false;

        if (ret->n > LOWER_NETWORKS_MAX)
                return;
        for (size_t i = 0; i < n; i++) {
                if (mr_network_contains(&except[i], &network))
                        return;
                is_touched |= mr_network_contains(&network, &except[i]);
        }
        if (!is_touched) {
                char text[NETWORK_TEXT_MAX];
                mr_network_format(&network, text);
                return mr_strings_add(arena, ret, mr_arena_strdup(arena, text));
        }
        int64_t i = network.bits++;
        add_rest(arena, network, except, n, ret);
        network.address[i / 8] |= (unsigned char) (0x80U >> i % 8);
        add_rest(arena, network, except, n, ret);
}

MrStrings lower_networks(MrArena *arena, const MrStrings *peers) {
        Network network, *except = mr_arena_new_array(arena, Network, peers->n + 1);
        MrStrings ret = {};

        for (size_t i = 0; i < peers->n;) {
                const char *text = peers->items[i++];
                size_t n = 0;
                for (; i < peers->n && peers->items[i][0] == '!'; i++)
                        n += network_read(peers->items[i] + 1, &except[n]);
                if (n == 0 || !network_read(text, &network))
                        mr_strings_add(arena, &ret, text);
                else
                        add_rest(arena, network, except, n, &ret);
        }
        return ret;
}
