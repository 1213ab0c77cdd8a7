/* A sealed cookie is the base64 of the MAC and the command's cookie. */

#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <string.h>
#include <sys/file.h>

#include "host/common/files.h"
#include "sdk/str.h"
#include "sign.h"

#define KEY_FILE "cookie.key"
#define SIZE 32 /* of the key and the MAC */

/* The first request that waits makes the key. Others may run meanwhile, hence the lock. */
static int key_need(const char *root, MrBuf *key, MrError *err) {
        _cleanup_dir_ HostDir dir = HOST_DIR_INIT;
        unsigned char fresh[SIZE];

        int r = host_dir_open(root, SIGN_DIRECTORY, true, &dir, err);
        if (r < 0)
                return r;
        if (flock(dir.fd, LOCK_EX) < 0)
                return host_path_fail(err, errno, "lock", dir.path, KEY_FILE);
        r = host_file_read(&dir, KEY_FILE, SIZE, key, err);
        if (r < 0 || key->size == SIZE)
                return r;
        if (RAND_bytes(fresh, SIZE) != 1)
                return mr_fail(err, MR_TRANSIENT, NULL, "OpenSSL has no random numbers");
        mr_buf_clear(key);
        mr_buf_append(key, fresh, SIZE);
        return host_file_write(&dir, KEY_FILE, key->data, SIZE, getegid(), 0600, err);
}

static int mac_make(const char *root, const HostSignRequest *request, const char *cookie,
                    unsigned char ret[SIZE], MrError *err) {
        const MrStrings *command = &request->issuer->command;
        _cleanup_(mr_buf_wipe) MrBuf key = {}, text = {};

        int r = key_need(root, &key, err);
        if (r < 0)
                return r;
        mr_buf_netstring(&text, cookie);
        mr_buf_netstring(&text, request->csr);
        mr_buf_netstring(&text, request->issuer->name);
        for (size_t i = 0; i < command->n; i++)
                mr_buf_netstring(&text, command->items[i]);
        if (!HMAC(EVP_sha256(), key.data, SIZE, (unsigned char *) text.data, text.size, ret, NULL))
                return mr_fail(err, MR_BUG, NULL, "OpenSSL has no HMAC with SHA-256");
        return 0;
}

int sign_cookie_seal(const char *root, const HostSignRequest *request, const char *cookie,
                     MrBuf *sealed, MrError *err) {
        _cleanup_buf_ MrBuf bytes = {};
        unsigned char mac[SIZE];

        int r = mac_make(root, request, cookie, mac, err);
        if (r < 0)
                return r;
        mr_buf_append(&bytes, mac, SIZE);
        mr_buf_puts(&bytes, cookie);
        mr_base64(bytes.data, bytes.size, sealed);
        return 0;
}

bool sign_cookie_open(const char *root, const HostSignRequest *request, MrBuf *cookie) {
        const char *sealed = request->cookie;
        _cleanup_buf_ MrBuf bytes = {};
        unsigned char mac[SIZE];

        if (!sealed || mr_unbase64(sealed, strlen(sealed), &bytes) < 0 || bytes.size <= SIZE ||
            mac_make(root, request, bytes.data + SIZE, mac, NULL) < 0 ||
            CRYPTO_memcmp(mac, bytes.data, SIZE) != 0)
                return false;
        mr_buf_puts(cookie, bytes.data + SIZE);
        return true;
}
