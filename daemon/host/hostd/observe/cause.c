/* Reads a log backwards to find the line that explains why a node exited. It looks for an ERROR or
 * FATAL record and prefers its innermost exception. Pure. */

#include "cause.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "internal/utf8.h"
#include "sdk/alloc.h"
#include "sdk/inline-secrets.h"
#include "sdk/str.h"

#define TEXT_MAX 300U
/* Shorter values are not masked: they would match inside many words and protect nothing. */
#define SECRET_MIN 3U

void host_cause_done(HostCause *cause) {
        free(cause->said);
        free(cause->thrown);
        *cause = (HostCause){};
}

/* --- records */

static bool is_word(const char *at, size_t n, const char *word) {
        return strlen(word) == n && memcmp(at, word, n) == 0;
}

/* Returns the text after the level, or NULL if the line does not start a record. In all common
 * patterns the level follows the timestamp. */
static const char *record_of(const char *line, bool *ret_is_error) {
        static const char *const levels[] = {"ERROR", "FATAL", "WARN", "INFO", "DEBUG", "TRACE"};
        const char *at = line;

        for (unsigned words = 0; words < 4 && *at; words++) {
                at += strspn(at, " \t[");
                size_t n = strcspn(at, " \t]"), letters = strcspn(at, " \t]:");
                for (size_t i = 0; i < MR_ELEMENTS(levels); i++)
                        if (is_word(at, letters, levels[i])) {
                                *ret_is_error = i < 2;
                                return at + letters + strspn(at + letters, " \t]:");
                        }
                at += n + strspn(at + n, "]");
        }
        return NULL;
}

/* "what happened (logger) [thread]" → "what happened" */
static char *message_of(const char *text) {
        size_t n = strlen(text);
        static const struct { char open, close; } tails[] = {{'[', ']'}, {'(', ')'}};

        for (size_t i = 0; i < MR_ELEMENTS(tails); i++) {
                size_t from = n;
                while (from > 0 && text[from - 1] != tails[i].open && text[from - 1] != ' ')
                        from--;
                if (n > 0 && text[n - 1] == tails[i].close && from > 1 &&
                    text[from - 1] == tails[i].open && text[from - 2] == ' ')
                        n = from - 2;
        }
        return mr_strndup(text, n);
}

/* "org.apache.kafka.common.KafkaException: why" → "KafkaException: why". NULL for other lines. */
static const char *exception_of(const char *line) {
        static const char cause[] = "Caused by: ";

        if (mr_starts_with(line, cause))
                line += strlen(cause);
        size_t n = strcspn(line, ": ");
        const char *name = line;
        for (const char *p = line; p < line + n; p++)
                if (*p == '.')
                        name = p + 1;
                else if (!isalnum((unsigned char) *p) && !strchr("_$", *p))
                        return NULL;
        n -= (size_t) (name - line);
        bool is_named = (n > 5 && memcmp(name + n - 5, "Error", 5) == 0) ||
                        (n > 9 && memcmp(name + n - 9, "Exception", 9) == 0);
        return name > line && is_named ? name : NULL;
}

/* --- messages of the JVM itself */

static bool is_vague(const char *line) {
        static const char *const vague[] = {"Error: A fatal exception has occurred",
                                            "Error: Could not create the Java Virtual Machine"};

        for (size_t i = 0; i < MR_ELEMENTS(vague); i++)
                if (mr_starts_with(line, vague[i]))
                        return true;
        return false;
}

static bool say(HostCause *cause, const char *text) {
        if (!cause->said)
                cause->said = mr_strdup(text);
        return true;
}

static bool look_at_plain(HostCause *cause, const char *line) {
        static const char thread[] = "Exception in thread \"";
        const char *name =
                mr_starts_with(line, thread) ? strstr(line + strlen(thread), "\" ") : NULL;
        const char *thrown = exception_of(name ? name + 2 : line);

        if (thrown && !cause->thrown)
                cause->thrown = mr_strdup(thrown);
        if (name)
                return say(cause, cause->thrown ? cause->thrown : name + 2);
        if (is_vague(line)) {
                cause->is_vague = true;
                return false;
        }
        return (cause->is_vague && *line) || mr_starts_with(line, "Error: ") ||
                               mr_starts_with(line, "Error occurred during initialization")
                       ? say(cause, line)
                       : false;
}

/* The exception is the cause. The log message is added if the exception has no text or belongs to
 * an earlier error. One without a text often comes from the shutdown after a fatal error, so the
 * search for that goes on. */
static bool look_at_error(HostCause *cause, const char *text) {
        _cleanup_free_ char *message = message_of(text), *why = TAKE(cause->thrown);
        const bool is_fatal = strcasestr(message, "fatal");

        if (cause->seeks_fatal && (!why || !is_fatal))
                return false;
        if (cause->seeks_fatal)
                free(TAKE(cause->said));
        if (!why) {
                if (!cause->said)
                        cause->said = TAKE(message);
                return false;
        }
        const char *first = cause->said ? cause->said : strchr(why, ':') ? NULL : message;
        char *both = first ? mr_strf("%s: %s", first, why) : mr_strdup(why);
        free(cause->said);
        cause->said = both;
        cause->seeks_fatal = !is_fatal && !strchr(why, ':');
        return !cause->seeks_fatal;
}

bool host_cause_look(HostCause *cause, const char *line, bool is_ours) {
        bool is_error = false;
        const char *text = record_of(line, &is_error);

        if (is_ours)
                return say(cause, line);
        if (cause->was_killed)
                return false;
        if (!text)
                return look_at_plain(cause, line);
        if (is_error)
                return look_at_error(cause, text);
        free(TAKE(cause->thrown));
        return false;
}

/* --- secrets */

static bool is_secret_name(const char *name, size_t n) {
        _cleanup_free_ char *text = mr_strndup(name, n);

        return mr_is_secret_name(text);
}

/* Adds the value both as written in the file and with its backslash escapes removed. */
static void add_secret(MrBuf *secrets, const char *value, size_t n) {
        if (n < SECRET_MIN || is_word(value, n, "true") || is_word(value, n, "false") ||
            is_word(value, n, "null"))
                return;
        mr_buf_append(secrets, value, n);
        mr_buf_putc(secrets, '\0');
        if (!memchr(value, '\\', n))
                return;
        for (size_t i = 0; i < n; i++)
                if (value[i] != '\\' || (i + 1 < n && value[i + 1] == '\\' && ++i))
                        mr_buf_putc(secrets, value[i]);
        mr_buf_putc(secrets, '\0');
}

/* `end` is the end of the line. Each quoted part of the value is also added on its own. */
static void add_value(MrBuf *secrets, const char *value, const char *end) {
        while (value < end && strchr(" \t\"'", *value))
                value++;
        const char *last = end;
        while (last > value && strchr(" \t\r;\"'", last[-1]))
                last--;
        add_secret(secrets, value, (size_t) (last - value));
        for (const char *p = value; p < end && (p = memchr(p, '"', (size_t) (end - p)));) {
                const char *close = memchr(p + 1, '"', (size_t) (end - p - 1));
                if (!close)
                        break;
                add_secret(secrets, p + 1, (size_t) (close - p - 1));
                p = close + 1;
        }
}

/* Where the value of the line's first setting with a secret name begins, or NULL. */
static const char *secret_value(const char *line, const char *end) {
        for (const char *p = line; p < end; p++) {
                size_t n = strcspn(p, "=: \t\n");
                const char *sign = p + n + strspn(p + n, " \t");
                if ((*sign == '=' || *sign == ':') && is_secret_name(p, n))
                        return sign + 1;
                p += n;
        }
        return NULL;
}

void host_secrets_add(MrBuf *secrets, const char *text) {
        for (const char *line = text; *line;) {
                const char *end = line + strcspn(line, "\n"), *value = secret_value(line, end);
                if (value)
                        add_value(secrets, value, end);
                line = *end ? end + 1 : end;
        }
}

void host_secrets_mask(const char *text, MrBuf *out) {
        for (const char *line = text; *line;) {
                const char *end = line + strcspn(line, "\n"), *value = secret_value(line, end);
                mr_buf_append(out, line, (size_t) ((value ? value : end) - line));
                mr_buf_puts(out, value ? "…\n" : "\n");
                /* A backslash continues the value on the next line. */
                while (value && *end && (end[-1] == '\\' || (end[-1] == '\r' && end[-2] == '\\')))
                        end += 1 + strcspn(end + 1, "\n");
                line = *end ? end + 1 : end;
        }
}

/* --- the text */

/* The longest secret that begins here. */
static size_t secret_at(const char *text, const MrBuf *secrets) {
        size_t longest = 0;

        for (size_t at = 0; secrets && at < secrets->size;) {
                const char *secret = secrets->data + at;
                size_t n = strlen(secret);
                if (n > longest && strncmp(text, secret, n) == 0)
                        longest = n;
                at += n + 1;
        }
        return longest;
}

/* The length of VALUE in "password=VALUE". It is masked even if no file of the node has it. */
static size_t named_at(const char *from, const char *text) {
        const char *name = text;

        if (text == from || text[-1] != '=')
                return 0;
        while (name > from && !isspace((unsigned char) name[-1]))
                name--;
        if (!is_secret_name(name, (size_t) (text - name)))
                return 0;
        if (*text == '"' && strchr(text + 1, '"'))
                return (size_t) (strchr(text + 1, '"') - text) + 1;
        return strcspn(text, " \t,;)");
}

char *host_cause_text(const HostCause *cause, const MrBuf *secrets) {
        const char *from = cause->said ? cause->said : cause->thrown;
        MrBuf out = {};

        if (mr_is_empty(from))
                return NULL;
        for (const char *p = from; *p;) {
                size_t hidden = secret_at(p, secrets), named = named_at(from, p);
                uint32_t c;
                size_t n = mr_utf8_decode(p, strnlen(p, 4), &c);
                if (named > hidden)
                        hidden = named;
                if (out.size + 8 > TEXT_MAX) {
                        mr_buf_puts(&out, "…");
                        break;
                }
                if (hidden > 0)
                        mr_buf_puts(&out, "…");
                else if (n == 0 || (n == 1 && iscntrl((unsigned char) *p)))
                        mr_buf_putc(&out, n == 0 ? '?' : ' ');
                else
                        mr_buf_append(&out, p, n);
                p += hidden > 0 ? hidden : n > 0 ? n : 1;
        }
        return mr_buf_take(&out);
}
