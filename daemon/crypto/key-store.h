#pragma once

/* Reads the key stores and trust stores of Java: JKS, PKCS#12 and PEM. */

#include "sdk/buf.h"
#include "sdk/error.h"

/* As PEM. With a key, the certificates are its chain. */
typedef struct KeyStore {
        char *key; /* unencrypted */
        MrBuf certificates;
} KeyStore;

typedef struct KeyStoreArgs {
        const char *data;
        size_t size;
        const char *password, *key_password; /* may be NULL */
        bool wants_key;                      /* the first one; otherwise all certificates */
} KeyStoreArgs;

/* The content decides the format, as in Java. Free `ret` after a failure too. */
int key_store_read(const KeyStoreArgs *args, KeyStore *ret, MrError *err) _must_check_;
void key_store_done(KeyStore *store);
