#include <string.h>

#include "sign.h"

#define TEXT_MAX 400U
#define COOKIE_MAX 4096U
#define DELAY_MAX_SEC (7L * 86400)

enum {
        STATUS_ISSUED = 0,
        STATUS_WAIT = 1,
        STATUS_REJECTED = 2,
        STATUS_UNREACHABLE = 3,
        STATUS_UNCONFIGURED = 4,
        STATUS_WAIT_WITH_DELAY = 5,
        STATUS_UNSUPPORTED = 6,
        STATUS_NEEDS_SCEP = 16,
        STATUS_NEEDS_NEW_KEY = 17,
};

/* The text reaches a status and a terminal, so it becomes one short line of ASCII. */
static void text_append(const MrBuf *output, MrBuf *out) {
        size_t i = 0;

        for (; i < output->size && out->size < TEXT_MAX; i++) {
                unsigned char c = (unsigned char) output->data[i];
                if (c <= ' ')
                        continue;
                if (out->size > 0 && (unsigned char) output->data[i - 1] <= ' ')
                        mr_buf_putc(out, ' ');
                mr_buf_putc(out, c <= '~' ? (char) c : '?');
        }
        if (i < output->size)
                mr_buf_puts(out, "...");
}

static const char *meaning_of(int status) {
        switch (status) {
        case STATUS_ISSUED:
                return "printed no certificate for the key of the request";
        case STATUS_REJECTED:
                return "was refused by the CA";
        case STATUS_UNREACHABLE:
                return "cannot reach the CA";
        case STATUS_UNCONFIGURED:
                return "is not set up";
        case STATUS_UNSUPPORTED:
                return "does not support the operation";
        case STATUS_NEEDS_SCEP:
                return "needs SCEP, which millrace does not support";
        case STATUS_NEEDS_NEW_KEY:
                return "was refused, because the CA wants a new key";
        default:
                return "failed";
        }
}

/* A command that was meant to print a certificate may have printed a key. */
static void failure_set(const HostIssuer *issuer, int status, const MrBuf *output, MrTree *answer) {
        bool is_denied = status == STATUS_REJECTED || status == STATUS_NEEDS_NEW_KEY;
        _cleanup_buf_ MrBuf text = {};

        if (status != STATUS_ISSUED)
                text_append(output, &text);
        _cleanup_free_ char *message =
                mr_strf("%s %s (exit status %d)%s%s", issuer->command.items[0], meaning_of(status),
                        status, text.data ? ": " : SIGN_SEE_LOG, mr_buf_text(&text));
        mr_tree_set_string(answer, "state", is_denied ? "denied" : "unreachable");
        mr_tree_set_string(answer, "message", message);
}

/* As in certmonger, a single line loses its end, and each of several lines ends with one LF. */
static void cookie_read(const char *text, MrBuf *cookie) {
        for (bool is_first = true; *text; is_first = false) {
                size_t n = strcspn(text, "\r\n");
                mr_buf_append(cookie, text, n);
                text += n + (text[n] == '\r');
                text += *text == '\n';
                if (*text || !is_first)
                        mr_buf_putc(cookie, '\n');
        }
}

/* Without a cookie it is no wait: a script that crashes also ends with 1. */
static bool wait_read(int status, const char *text, MrTree *answer, MrBuf *cookie) {
        long delay = 0;

        if (status == STATUS_WAIT_WITH_DELAY) {
                char *rest;
                delay = strtol(text, &rest, 10);
                if (*rest != '\r' && *rest != '\n')
                        return false;
                text = rest + strspn(rest, "\r\n");
        }
        if (text[strspn(text, "\r\n")] == '\0' || strlen(text) > COOKIE_MAX)
                return false;
        cookie_read(text, cookie);
        mr_tree_set_string(answer, "state", "pending");
        mr_tree_set_string(answer, "message", "the CA has the request; approve it there");
        if (delay > 0)
                mr_tree_set_int(answer, "retry_sec", delay < DELAY_MAX_SEC ? delay : DELAY_MAX_SEC);
        return true;
}

MrTree *sign_outcome(const HostIssuer *issuer, int status, const MrBuf *output, const EVP_PKEY *key,
                     MrBuf *cookie) {
        bool waits = status == STATUS_WAIT || status == STATUS_WAIT_WITH_DELAY;
        MrTree *answer = mr_tree_new_map();
        _cleanup_buf_ MrBuf pem = {};

        if (status == STATUS_ISSUED && sign_certificates_read(output, key, &pem)) {
                mr_tree_set_string(answer, "state", "issued");
                mr_tree_set_string(answer, "certificate", pem.data);
        } else if (!waits || !wait_read(status, mr_buf_text(output), answer, cookie)) {
                failure_set(issuer, status, output, answer);
        }
        return answer;
}
