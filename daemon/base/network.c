#include "internal/network.h"

#include <stdio.h>
#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

bool mr_network_parse(const char *text, Network *ret) {
        if (!text)
                return false;
        _cleanup_free_ char *address = mr_strndup(text, strcspn(text, "/"));
        const char *slash = strchr(text, '/');
        Network network = {.family = strchr(address, ':') ? AF_INET6 : AF_INET};
        const int64_t most = network.family == AF_INET ? 32 : 128;
        int64_t bits = most;

        if (inet_pton(network.family, address, network.address) != 1 ||
            (slash && (mr_parse_int(slash + 1, &bits) < 0 || bits < 0 || bits > most)))
                return false;
        network.bits = (int) bits;
        if (ret)
                *ret = network;
        return true;
}

bool mr_network_is_cidr(const char *text) {
        return mr_network_parse(text, NULL) && strchr(text, '/');
}

void mr_network_format(const Network *network, char ret[NETWORK_TEXT_MAX]) {
        char address[INET6_ADDRSTRLEN] = "";

        (void) inet_ntop(network->family, network->address, address, sizeof(address));
        (void) snprintf(ret, NETWORK_TEXT_MAX, "%s/%u", address, (unsigned char) network->bits);
}

bool mr_network_contains(const Network *outer, const Network *inner) {
        if (outer->family != inner->family || outer->bits > inner->bits)
                return false;
        for (int i = 0; i < outer->bits; i++)
                if ((outer->address[i / 8] ^ inner->address[i / 8]) & (0x80 >> i % 8))
                        return false;
        return true;
}
