/* Any bytes are refused, or give certificates. A trust store never gives a key. */

#include <stdlib.h>

#include "crypto/key-store.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        for (int wants_key = 0; size > 0 && wants_key < 2; wants_key++) {
                _cleanup_(key_store_done) KeyStore store = {};
                KeyStoreArgs args = {(const char *) data, size, "hush-store", "hush-key",
                                     wants_key};
                if (key_store_read(&args, &store, NULL) >= 0 &&
                    (store.certificates.size == 0 || (store.key != NULL) != wants_key))
                        abort();
        }
        return 0;
}
