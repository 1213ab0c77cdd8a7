#include "io/net/tls-memo.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/buf.h"
#include "sdk/str.h"

/* Enough for one client per cluster on a host. With thousands of clusters, each poll misses the
 * cache and parses again, but memory use stays small. */
#define CLIENTS_MAX 4

typedef struct Entry {
        char digest[MR_DIGEST_MAX]; /* of the client's arguments */
        TlsClient *client;
} Entry;

struct TlsMemo {
        Entry items[CLIENTS_MAX];
        size_t next;
        const struct Clocks *clocks;
};

TlsMemo *tls_memo_new(const struct Clocks *clocks) {
        TlsMemo *memo = mr_new(TlsMemo, 1);

        memo->clocks = clocks;
        return memo;
}

TlsMemo *tls_memo_free(TlsMemo *memo) {
        if (!memo)
                return NULL;
        for (size_t i = 0; i < CLIENTS_MAX; i++)
                tls_client_unref(memo->items[i].client);
        free(memo);
        return NULL;
}

static void digest_of(const TlsClientArgs *args, char ret[MR_DIGEST_MAX]) {
        const char *const texts[] = {args->certificate, args->key, args->trust};
        _cleanup_(mr_buf_wipe) MrBuf all = {};

        mr_buf_putc(&all, args->only_looks ? '1' : '0');
        mr_buf_putc(&all, args->accepts_any_name ? '1' : '0');
        for (size_t i = 0; i < MR_ELEMENTS(texts); i++)
                mr_buf_netstring(&all, texts[i]);
        mr_digest(all.data, all.size, ret);
}

int tls_memo_client(TlsMemo *memo, const TlsClientArgs *args, TlsClient **ret, MrError *err) {
        char digest[MR_DIGEST_MAX];

        if (!memo)
                return tls_client_new(args, ret, err);
        digest_of(args, digest);
        for (size_t i = 0; i < CLIENTS_MAX; i++)
                if (memo->items[i].client && mr_streq(memo->items[i].digest, digest)) {
                        *ret = tls_client_ref(memo->items[i].client);
                        return 0;
                }
        TlsClientArgs timed = *args;
        timed.clocks = memo->clocks;
        int r = tls_client_new(&timed, ret, err);
        if (r < 0)
                return r;
        Entry *entry = &memo->items[memo->next];
        tls_client_unref(entry->client);
        entry->client = tls_client_ref(*ret);
        memcpy(entry->digest, digest, sizeof(digest));
        memo->next = (memo->next + 1) % CLIENTS_MAX;
        return 0;
}
