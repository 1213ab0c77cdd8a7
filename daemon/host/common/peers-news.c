/* Reads the kernel's nftables notifications. Programs that load a rule set usually flush all
 * tables, including ours, and this is the only way to notice. */

#include <errno.h>
/* The kernel's headers yield to this one only if it comes first. */
#include <netinet/in.h>

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "peers.h"

/* Flushing large sets sends a burst of messages. An overflow shows as a socket error. */
#define BACKLOG (4 * 1024 * 1024)

/* In each notification the first attribute is the name of the table. */
static bool is_our_table(const char *body, size_t size) {
        struct nfgenmsg general;
        struct nlattr attribute;

        if (size < sizeof(general) + sizeof(attribute) + sizeof(PEERS_TABLE))
                return false;
        memcpy(&general, body, sizeof(general));
        memcpy(&attribute, body + sizeof(general), sizeof(attribute));
        return general.nfgen_family == NFPROTO_INET && attribute.nla_type == NFTA_TABLE_NAME &&
               attribute.nla_len == sizeof(attribute) + sizeof(PEERS_TABLE) &&
               memcmp(body + sizeof(general) + sizeof(attribute), PEERS_TABLE,
                      sizeof(PEERS_TABLE)) == 0;
}

bool peers_are_touched(const void *news, size_t size, uint32_t ours) {
        const char *at = news;
        struct nlmsghdr header;

        while (size >= sizeof(header)) {
                memcpy(&header, at, sizeof(header));
                if (header.nlmsg_len < sizeof(header) || header.nlmsg_len > size)
                        return false;
                if (header.nlmsg_type >> 8 == NFNL_SUBSYS_NFTABLES &&
                    (header.nlmsg_type & 0xff) != NFT_MSG_NEWGEN && header.nlmsg_pid != ours &&
                    is_our_table(at + sizeof(header), header.nlmsg_len - sizeof(header)))
                        return true;
                size_t step = NLMSG_ALIGN(header.nlmsg_len);
                at += step < size ? step : size;
                size -= step < size ? step : size;
        }
        return false;
}

int peers_listen(void) {
        struct sockaddr_nl address = {.nl_family = AF_NETLINK};
        int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_NETFILTER),
            group = NFNLGRP_NFTABLES, size = BACKLOG;

        if (fd < 0)
                return -errno;
        (void) setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof(size));
        if (bind(fd, (const struct sockaddr *) &address, sizeof(address)) < 0 ||
            setsockopt(fd, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, &group, sizeof(group)) < 0) {
                int saved = errno;

                (void) close(fd);
                return -saved;
        }
        return fd;
}
