#pragma once

/* Judges the certificates that users supply as PEM. Pure: the caller passes in the time. */

#include "alloc.h"
#include "field.h"

/* After the key of a secret, in mr_facts_secret() or a reference: its value without the issuers. */
#define MR_WITHOUT_ISSUERS "#without-issuers"

typedef struct MrChainLink {
        const char *text;   /* PEM */
        const char *digest; /* SHA-256 of the DER form, hex */
        const char *label;  /* for people: "CN=root (SHA-256 3f2a5c01d9e4…)" */
        /* It issued an earlier certificate, or another issuer. Trusting it would admit all else
         * that it signs. The first certificate never counts as one. */
        bool is_issuer;
} MrChainLink;

typedef struct MrChain {
        const MrChainLink *items;
        size_t n; /* 0: the text holds no certificate, or a damaged one */
} MrChain;

/* `pem` may be NULL. */
MrChain mr_chain_read(MrArena *arena, const char *pem);
/* The certificates that are no issuers. Returns `pem` itself if it has none. */
const char *mr_chain_without_issuers(MrArena *arena, const char *pem);
/* The first certificate, then its issuer, and so on. Returns `pem` itself if it is just that. */
const char *mr_chain_path(MrArena *arena, const char *pem);
/* Whether one of the certificates is self-signed. */
bool mr_chain_has_root(const char *pem);

typedef enum MrTlsRole {
        MR_TLS_SERVER = 1 << 0,
        MR_TLS_CLIENT = 1 << 1,
} MrTlsRole;

typedef struct MrKeyPair {
        const char *chain;
        const char *key; /* NULL or masked: it is not checked */
        MrTlsRole role;
} MrKeyPair;

typedef struct MrPairVerdict {
        const char *faults; /* all of them and the end date, in words; NULL: the pair works */
        bool is_loadable;   /* a process can start with it, even if peers refuse it */
} MrPairVerdict;

MrPairVerdict mr_key_pair_check(MrArena *arena, MrKeyPair pair, int64_t now);

typedef struct MrLeaf {
        const char *common_name, *organization;
        MrStrings names;
} MrLeaf;

typedef struct MrSigner {
        const char *chain;
        const char *key; /* NULL or masked: it is not checked */
        unsigned roles;  /* the MrTlsRole of what it signs */
        const MrLeaf *leaves;
        size_t n_leaves;
} MrSigner;

typedef struct MrSignerVerdict {
        const char *fault; /* in words; NULL: what it signs verifies */
        bool is_authority; /* the first certificate is the CA, whatever else is wrong */
} MrSignerVerdict;

/* Checks all but the validity period, so that the result can be cached. */
MrSignerVerdict mr_signer_check(MrArena *arena, MrSigner signer);
