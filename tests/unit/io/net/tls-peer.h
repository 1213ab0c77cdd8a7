#pragma once

/* The other end of a stream, for tests: certificates made in memory and a small server in a thread.
 */

#include <stdbool.h>
#include <stdint.h>

typedef struct TestIdentity {
        char *certificate; /* PEM */
        char *key;         /* PEM */
} TestIdentity;

/* `san` as OpenSSL writes it: "DNS:localhost,IP:127.0.0.1". issuer NULL: signed by itself, a CA. */
TestIdentity test_identity_new(const char *common_name, const char *san,
                               const TestIdentity *issuer);
void test_identity_done(TestIdentity *identity);
/* A directory of authorities as a system has one, with this one in it; its path. */
char *test_store_new(const TestIdentity *authority);
char *test_store_free(char *path);

typedef enum TestPeerMode {
        TEST_PEER_ECHO,   /* sends back what it gets, until the client ends */
        TEST_PEER_ANSWER, /* reads a little, sends `answer`, ends */
        TEST_PEER_SERVE,  /* sends `answer` for all it reads, on up to 16 connections at once */
        TEST_PEER_SILENT, /* accepts and says nothing, not even a handshake */
        TEST_PEER_DEAD, /* refuses connections, and holds its port so that no other test gets it */
} TestPeerMode;

typedef struct TestPeerArgs {
        TestPeerMode mode;
        const TestIdentity *identity; /* NULL: plain TCP */
        const char *client_trust;     /* PEM: clients must show a certificate of this CA; NULL: none
                                         asked */
        const char *answer;
} TestPeerArgs;

typedef struct TestPeer TestPeer;

/* Listens on a free port of 127.0.0.1 and serves one connection after the other. */
TestPeer *test_peer_new(const TestPeerArgs *args);
uint16_t test_peer_port(const TestPeer *peer);
unsigned test_peer_accepted(const TestPeer *peer);
/* How many connections have sent something. */
unsigned test_peer_heard(const TestPeer *peer);
TestPeer *test_peer_free(TestPeer *peer);
