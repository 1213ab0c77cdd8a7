#include "kafka/wire/wire.h"

#include <string.h>

#include "internal/utf8.h"
#include "sdk/alloc.h"
#include "sdk/str.h"

static int fail_short(MrError *err, size_t wanted, size_t left) {
        return mr_fail(err, MR_INVALID, NULL, "needs %zu bytes, but only %zu are left", wanted,
                       left);
}

int wire_read_int(WireReader *reader, size_t size, int64_t *ret, MrError *err) {
        uint64_t value = 0;

        if (reader->left < size)
                return fail_short(err, size, reader->left);
        /* Starting from the sign makes shorter integers come out extended. */
        if (size > 0 && reader->at[0] & 0x80)
                value = UINT64_MAX;
        for (size_t i = 0; i < size; i++)
                value = value << 8 | reader->at[i];
        reader->at += size;
        reader->left -= size;
        *ret = (int64_t) value;
        return 0;
}

int wire_read_varuint(WireReader *reader, uint32_t *ret, MrError *err) {
        uint64_t value = 0;

        for (size_t i = 0; i < 5; i++) {
                if (i >= reader->left)
                        return fail_short(err, i + 1, reader->left);
                uint8_t byte = reader->at[i];
                value |= (uint64_t) (byte & 0x7f) << (7 * i);
                if (byte & 0x80)
                        continue;
                if (value > UINT32_MAX)
                        break;
                reader->at += i + 1;
                reader->left -= i + 1;
                *ret = (uint32_t) value;
                return 0;
        }
        return mr_fail(err, MR_INVALID, NULL, "is a varint of more than 32 bits");
}

int wire_read_span(WireReader *reader, size_t size, WireReader *ret, MrError *err) {
        if (reader->left < size)
                return fail_short(err, size, reader->left);
        *ret = (WireReader){.at = reader->at, .left = size};
        reader->at += size;
        reader->left -= size;
        return 0;
}

void wire_write_int(MrBuf *out, size_t size, int64_t value) {
        for (size_t i = size; i > 0; i--)
                mr_buf_putc(out, (char) (uint8_t) ((uint64_t) value >> (8 * (i - 1)) & 0xff));
}

void wire_write_varuint(MrBuf *out, uint32_t value) {
        while (value >= 0x80) {
                mr_buf_putc(out, (char) (uint8_t) ((value & 0x7f) | 0x80));
                value >>= 7;
        }
        mr_buf_putc(out, (char) (uint8_t) value);
}

bool wire_is_text(const void *data, size_t size) {
        return size == 0 || (!memchr(data, '\0', size) && mr_utf8_is_valid(data, size));
}

void wire_uuid_text(const uint8_t uuid[WIRE_UUID_SIZE], char ret[WIRE_UUID_TEXT_MAX]) {
        _cleanup_buf_ MrBuf text = {};

        mr_base64(uuid, WIRE_UUID_SIZE, &text);
        for (size_t i = 0; i < WIRE_UUID_TEXT_MAX - 1; i++)
                ret[i] = text.data[i] == '+' ? '-' : text.data[i] == '/' ? '_' : text.data[i];
        ret[WIRE_UUID_TEXT_MAX - 1] = '\0';
}

int wire_uuid_parse(const char *text, uint8_t ret[WIRE_UUID_SIZE], MrError *err) {
        _cleanup_free_ char *padded = mr_strf("%s==", text);
        _cleanup_buf_ MrBuf uuid = {};

        for (char *c = padded; *c; c++)
                *c = *c == '-' ? '+' : *c == '_' ? '/' : *c;
        if (strpbrk(text, "+/") || mr_unbase64(padded, strlen(padded), &uuid) < 0 ||
            uuid.size != WIRE_UUID_SIZE)
                return mr_fail(err, MR_INVALID, NULL, "must be 22 characters of base64url");
        memcpy(ret, uuid.data, WIRE_UUID_SIZE);
        return 0;
}
