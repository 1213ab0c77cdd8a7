/* The Secrets of a listener with custom authentication. */

#include "listener.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define SECRETS_FOLDER "/opt/kafka/custom-authn-secrets/custom-listener-"

/* Secret names cannot contain an underscore, so it is a safe separator. */
const char *listener_secret_file(MrArena *arena, const Listener *listener, const SecretKey *key) {
        return mr_arena_strf(arena, "custom-%s-%" PRId64 "_%s_%s", listener->name, listener->port,
                             key->secret, key->key);
}

/* Finds the listener's Secret whose Strimzi mount path starts `text`. The longest match wins,
 * because "ca.crt" is a prefix of "ca.crt.old". */
static const SecretKey *named_secret(MrArena *arena, const Listener *listener, const char *text,
                                     size_t *ret_size) {
        const MrList *secrets = &listener->authentication->secrets;
        const SecretKey *found = NULL;

        *ret_size = 0;
        for (size_t i = 0; i < secrets->n; i++) {
                const SecretKey *key = (const SecretKey *) secrets->items + i;
                const char *path =
                        mr_arena_strf(arena, SECRETS_FOLDER "%s-%" PRId64 "/%s/%s", listener->name,
                                      listener->port, key->secret, key->key);
                if (!mr_starts_with(text, path) || strlen(path) <= *ret_size)
                        continue;
                *ret_size = strlen(path);
                found = key;
        }
        return found;
}

const char *listener_secret_text(MrParts *parts, const Listener *listener, const char *text) {
        MrArena *arena = mr_parts_arena(parts);
        _cleanup_buf_ MrBuf out = {};

        for (const char *next; (next = strstr(text, SECRETS_FOLDER));) {
                size_t size;
                const SecretKey *key = named_secret(arena, listener, next, &size);
                if (!key)
                        size = strlen(SECRETS_FOLDER);
                mr_buf_puts(&out,
                            mr_parts_literal(
                                    parts, mr_arena_strndup(arena, text, (size_t) (next - text))));
                if (key)
                        mr_buf_printf(&out, "@{file:%s}",
                                      listener_secret_file(arena, listener, key));
                else
                        mr_buf_puts(&out, SECRETS_FOLDER);
                text = next + size;
        }
        mr_buf_puts(&out, mr_parts_literal(parts, text));
        return mr_arena_strdup(arena, mr_buf_text(&out));
}
