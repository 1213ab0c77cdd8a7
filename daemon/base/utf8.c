#include "internal/utf8.h"

#include <string.h>
#include <unistr.h>
#include <uniwidth.h>

#include "sdk/alloc.h"

size_t mr_utf8_decode(const char *text, size_t size, uint32_t *ret) {
        const int n = u8_mbtoucr(ret, (const uint8_t *) text, size);

        return n > 0 ? (size_t) n : 0;
}

bool mr_utf8_is_valid(const char *text, size_t size) {
        return !u8_check((const uint8_t *) text, size);
}

size_t mr_utf8_fit(const char *text, size_t most) {
        size_t n = strnlen(text, most);

        while (n > 0 && ((unsigned char) text[n] & 0xC0) == 0x80)
                n--;
        return n;
}

size_t mr_utf8_width(const char *text) {
        return (size_t) u8_strwidth((const uint8_t *) text, "UTF-8");
}

char *mr_utf8_make_printable(char *text) {
        for (size_t at = 0, size = text ? strlen(text) : 0, n; at < size; at += n) {
                ucs4_t c;
                n = (size_t) u8_mbtouc(&c, (const uint8_t *) text + at, size - at);
                if (c < ' ' || (c >= 0x7F && c < 0xA0))
                        memset(text + at, '?', n);
        }
        return text;
}

size_t mr_utf16_encode(uint32_t c, uint16_t ret[2]) {
        return (size_t) u16_uctomb(ret, c, 2);
}

bool mr_utf16_decode(const uint16_t *units, size_t n, MrBuf *out) {
        for (size_t i = 0; i < n;) {
                uint8_t bytes[4];
                ucs4_t c;
                const int used = u16_mbtoucr(&c, units + i, n - i);
                i += used > 0 ? (size_t) used : 1;
                mr_buf_append(out, bytes, (size_t) u8_uctomb(bytes, c, sizeof(bytes)));
        }
        return !u16_check(units, n);
}

void mr_utf16_convert_file(MrBuf *content) {
        const uint8_t *bytes = (const uint8_t *) mr_buf_text(content);
        const bool is_big = bytes[0] == 0xFE && bytes[1] == 0xFF;
        const size_t n = content->size / 2;
        _cleanup_(mr_buf_wipe) MrBuf text = {};

        if (content->size % 2 != 0 || !(is_big || (bytes[0] == 0xFF && bytes[1] == 0xFE)))
                return;
        _cleanup_free_ uint16_t *units = mr_new(uint16_t, n);
        for (size_t i = 0; i < n; i++)
                units[i] = (uint16_t) (bytes[2 * i + !is_big] << 8 | bytes[2 * i + is_big]);
        if (mr_utf16_decode(units + 1, n - 1, &text)) {
                mr_buf_wipe(content);
                mr_buf_append(content, mr_buf_text(&text), text.size);
        }
        explicit_bzero(units, n * sizeof(*units));
}
