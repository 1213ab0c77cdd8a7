#include "store/uid.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>

#include "sdk/alloc.h"
#include "sdk/resource.h"
#include "sdk/str.h"

/* `version` is the UUID version of RFC 9562. */
static void uid_write(uint8_t b[16], uint8_t version, char ret[37]) {
        b[6] = (uint8_t) ((b[6] & 0x0f) | version << 4);
        b[8] = (uint8_t) ((b[8] & 0x3f) | 0x80);
        snprintf(ret, 37, "%02x%02x%02x%02x-%02x%02x-%02x%02x-%02x%02x-%02x%02x%02x%02x%02x%02x",
                 b[0], b[1], b[2], b[3], b[4], b[5], b[6], b[7], b[8], b[9], b[10], b[11], b[12],
                 b[13], b[14], b[15]);
}

void uid_new(char ret[37]) {
        uint8_t b[16];

        if (getrandom(b, sizeof(b), 0) != sizeof(b))
                abort();
        uid_write(b, 4, ret);
}

/* Derives the uid from the key, so every process that reads the file gets the same uid. */
void uid_of_key(const ObjectKey *key, char ret[37]) {
        _cleanup_free_ char *text = mr_resource_key(key->kind, key->ns, key->name);
        uint8_t b[EVP_MAX_MD_SIZE];

        if (EVP_Digest(text, strlen(text), b, NULL, EVP_sha256(), NULL) != 1)
                abort();
        uid_write(b, 8, ret);
}
