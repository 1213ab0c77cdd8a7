/* Turns the nodes' peers files into rules. Values are parsed and reformatted, never copied. */

#include "peers.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "config.h"
#include "sdk/alloc.h"

#define FILE_MAX (1024U * 1024)
/* A client then fails at once, and not after its timeout. */
#define REJECT "reject with tcp reset"

typedef struct Peer {
        int64_t port;
        PeerNetwork network; /* family 0: the port allows no network */
        bool is_for_root;
} Peer;

typedef struct Peers {
        Peer *items;
        size_t n, allocated;
} Peers;

static void peers_done(Peers *peers) {
        free(peers->items);
}

bool peer_network_read(const char *text, PeerNetwork *ret) {
        Network network;

        if (!mr_network_parse(text, &network))
                return false;
        ret->family = network.family;
        mr_network_format(&network, ret->text);
        return true;
}

static int read_line(char *line, Peer *peer, MrError *err) {
        char *blank = strchr(line, ' ');

        if (blank)
                *blank = '\0';
        if (mr_parse_int(line, &peer->port) < 0 || peer->port < 1 || peer->port > 65535)
                return mr_fail(err, MR_INVALID, NULL, "\"%.64s\" is not a port", line);
        peer->is_for_root = blank && mr_streq(blank + 1, "root");
        if (blank && !peer->is_for_root && !peer_network_read(blank + 1, &peer->network))
                return mr_fail(err, MR_INVALID, NULL, "\"%.64s\" is not a network", blank + 1);
        return 0;
}

static int read_peers(const char *path, Peers *peers, MrError *err) {
        _cleanup_buf_ MrBuf text = {};
        char *state = NULL;
        unsigned n = 0;

        int r = read_file_capped(path, FILE_MAX, &text, err);
        if (r < 0)
                return r;
        _cleanup_free_ char *copy = mr_strdup(mr_buf_text(&text));
        for (char *line = strtok_r(copy, "\n", &state); line; line = strtok_r(NULL, "\n", &state)) {
                Peer peer = {};
                n++;
                if (line[0] == '#')
                        continue;
                r = read_line(line, &peer, err);
                if (r < 0)
                        return mr_error_at(err, r, path, n, 1);
                MR_GROW(peers->items, peers->n, peers->allocated);
                peers->items[peers->n++] = peer;
        }
        return 0;
}

static int is_node(const struct dirent *entry) {
        return entry->d_name[0] != '.';
}

/* Reads ENTRY`suffix` for each entry of the directory. */
static int read_all(const char *root, const char *directory, const char *suffix, Peers *peers,
                    MrError *err) {
        _cleanup_free_ char *nodes = mr_strf("%s%s", root, directory);
        struct dirent **entries;
        int n = scandir(nodes, &entries, is_node, alphasort), r = 0;

        if (n < 0)
                return errno == ENOENT ? 0
                                       : mr_fail_errno(err, errno, NULL, "cannot list %s", nodes);
        for (int i = 0; i < n; i++) {
                _cleanup_free_ char *path = mr_strf("%s/%s%s", nodes, entries[i]->d_name, suffix);
                _cleanup_error_ MrError own = {};
                int one = r < 0 ? 0 : read_peers(path, peers, &own);
                if (one < 0 && one != -ENOENT && one != -ENOTDIR) {
                        mr_error_move(err, &own);
                        r = one;
                }
                free(entries[i]);
        }
        free(entries);
        return r;
}

static int compare(const void *a, const void *b) {
        const Peer *one = a, *other = b;

        return one->port != other->port ? (one->port > other->port) - (one->port < other->port)
                                        : one->network.family - other->network.family;
}

/* Uses auto-merging sets, because networks may overlap. */
static void write_sets(const Peers *peers, MrBuf *out) {
        const Peer *last = NULL;

        for (size_t i = 0; i < peers->n; i++) {
                const Peer *peer = &peers->items[i];
                bool is_v4 = peer->network.family == AF_INET;
                if (peer->network.family == 0)
                        continue;
                if (!last || compare(last, peer) != 0)
                        mr_buf_printf(out,
                                      "%s\tset port-%" PRId64 "-%s {\n\t\ttype %s\n\t\tflags "
                                      "interval\n\t\tauto-merge\n\t\telements = { ",
                                      last ? " }\n\t}\n" : "", peer->port, is_v4 ? "ip" : "ip6",
                                      is_v4 ? "ipv4_addr" : "ipv6_addr");
                else
                        mr_buf_puts(out, ", ");
                mr_buf_puts(out, peer->network.text);
                last = peer;
        }
        mr_buf_puts(out, last ? " }\n\t}\n" : "");
}

static int write_rules(const Peers *peers, MrBuf *out) {
        int n_ports = 0;

        mr_buf_puts(out, "\tchain input {\n\t\ttype filter hook input priority filter\n"
                         "\t\tiif \"lo\" accept\n");
        for (size_t i = 0; i < peers->n; i++) {
                const Peer *peer = &peers->items[i];
                const char *family = peer->network.family == AF_INET ? "ip" : "ip6";
                bool is_last = i + 1 == peers->n || peers->items[i + 1].port != peer->port;
                if (peer->network.family != 0 && (is_last || compare(peer, peer + 1) != 0))
                        mr_buf_printf(out,
                                      "\t\ttcp dport %" PRId64 " %s saddr @port-%" PRId64
                                      "-%s accept\n",
                                      peer->port, family, peer->port, family);
                if (is_last)
                        mr_buf_printf(out, "\t\ttcp dport %" PRId64 " " REJECT "\n", peer->port);
                n_ports += is_last;
        }
        mr_buf_puts(out, "\t}\n");
        return n_ports;
}

static void write_accounts(const char *root, MrBuf *out) {
        _cleanup_free_ char *path = mr_strf("%s" HOST_CONFIG_PATH, root);
        _cleanup_(host_config_freep) HostConfig *config = NULL;
        const HostClass *workers = host_config_read(path, &config, NULL) < 0
                                           ? NULL
                                           : host_config_class(config, "connect");
        const char *const names[] = {"root", "millrace", workers ? workers->user : "kafka-connect"};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                const struct passwd *account = getpwnam(names[i]);
                if (account)
                        mr_buf_printf(out, "\t\tmeta skuid %u accept\n",
                                      (unsigned) account->pw_uid);
        }
}

/* Only the first packet of a connection is judged, so an answer to such a port passes. */
static void write_private(const char *root, const Peers *ports, MrBuf *out) {
        mr_buf_puts(out, "\tchain output {\n\t\ttype filter hook output priority filter\n"
                         "\t\ttcp flags & (syn | ack) != syn accept\n");
        for (size_t i = 0; i < ports->n; i++)
                if (ports->items[i].is_for_root)
                        mr_buf_printf(out,
                                      "\t\toif \"lo\" tcp dport %" PRId64 " meta skuid != 0 " REJECT
                                      "\n",
                                      ports->items[i].port);
        write_accounts(root, out);
        for (size_t i = 0; i < ports->n; i++) {
                const PeerNetwork *to = &ports->items[i].network;
                mr_buf_printf(out, "\t\t%s%s tcp dport %" PRId64 " " REJECT "\n",
                              to->family == 0         ? "oif \"lo\""
                              : to->family == AF_INET ? "ip daddr "
                                                      : "ip6 daddr ",
                              to->text, ports->items[i].port);
        }
        mr_buf_puts(out, "\t}\n");
}

/* Every packet is judged, so connections that were open before end too. */
static void write_fence(const Peers *fence, const char *hook, const char *side, MrBuf *out) {
        mr_buf_printf(out, "\tchain fence-%s {\n\t\ttype filter hook %s priority filter\n", hook,
                      hook);
        for (const Peer *peer = fence->items; peer && peer < fence->items + fence->n; peer++)
                if (peer->network.family != 0)
                        mr_buf_printf(out, "\t\t%s %s %s tcp dport %" PRId64 " " REJECT "\n",
                                      peer->network.family == AF_INET ? "ip" : "ip6", side,
                                      peer->network.text, peer->port);
        mr_buf_puts(out, "\t}\n");
}

int peers_rules(const char *root, MrBuf *out, MrError *err) {
        _cleanup_(peers_done) Peers peers = {}, private_ports = {}, fence = {};

        int r = read_all(root, HOST_NODES_DIRECTORY, "/" PEERS_NAME, &peers, err);
        if (r >= 0)
                r = read_all(root, HOST_NODES_DIRECTORY, "/" PEERS_PRIVATE_NAME, &private_ports,
                             err);
        if (r >= 0)
                r = read_all(root, PEERS_PRIVATE_DIRECTORY, "", &private_ports, err);
        if (r >= 0)
                r = read_all(root, HOST_NODES_DIRECTORY, "/" PEERS_FENCE_NAME, &fence, err);
        if (r < 0)
                return r;
        if (peers.n > 0)
                qsort(peers.items, peers.n, sizeof(*peers.items), compare);
        /* One transaction replaces the table, so no port is ever left open. */
        mr_buf_puts(out, "table inet " PEERS_TABLE "\ndelete table inet " PEERS_TABLE "\n");
        if (peers.n + private_ports.n + fence.n == 0)
                return 0;
        mr_buf_puts(out, "table inet " PEERS_TABLE " {\n");
        write_sets(&peers, out);
        r = write_rules(&peers, out);
        if (private_ports.n > 0)
                write_private(root, &private_ports, out);
        if (fence.n > 0) {
                write_fence(&fence, "input", "saddr", out);
                write_fence(&fence, "output", "daddr", out);
        }
        mr_buf_puts(out, "}\n");
        return r + (int) (private_ports.n + fence.n);
}
