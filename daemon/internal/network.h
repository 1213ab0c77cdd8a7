#pragma once

/* Networks in CIDR notation, of IPv4 and IPv6. */

#include <arpa/inet.h>
#include <stdbool.h>

#define NETWORK_TEXT_MAX (INET6_ADDRSTRLEN + sizeof("/128"))

typedef struct Network {
        int family, bits;
        unsigned char address[sizeof(struct in6_addr)];
} Network;

/* An address without a prefix length is a network of its own. `text` and `ret` may be NULL. */
bool mr_network_parse(const char *text, Network *ret);
/* Whether the text is a network with a prefix length. */
bool mr_network_is_cidr(const char *text);
void mr_network_format(const Network *network, char ret[NETWORK_TEXT_MAX]);
bool mr_network_contains(const Network *outer, const Network *inner);
