#include "printable.h"

#include <stdlib.h>
#include <unistd.h>

#include "sdk/alloc.h"

/* In UTF-8, the controls from U+0080 to U+009F are this byte and then their own number. */
#define C1_LEAD 0xC2

typedef struct Printable {
        FILE *file;
        bool has_lead; /* the last byte was C1_LEAD, and is not written yet */
} Printable;

static ssize_t on_write(void *userdata, const char *data, size_t size) {
        Printable *stream = userdata;
        size_t begin = 0;

        for (size_t i = 0; i < size; i++) {
                const unsigned char c = (unsigned char) data[i];
                const bool is_control = (c < ' ' && c != '\n' && c != '\t') || c == 0x7F ||
                                        (stream->has_lead && c >= 0x80 && c < 0xA0);
                if (stream->has_lead && !(is_control && c >= 0x80))
                        (void) fputc(C1_LEAD, stream->file);
                stream->has_lead = c == C1_LEAD;
                if (!is_control && !stream->has_lead)
                        continue;
                (void) fwrite(data + begin, 1, i - begin, stream->file);
                begin = i + 1;
                if (is_control)
                        fprintf(stream->file, "\\u%04x", c);
        }
        (void) fwrite(data + begin, 1, size - begin, stream->file);
        return fflush(stream->file) != 0 || ferror(stream->file) ? 0 : (ssize_t) size;
}

static int on_close(void *userdata) {
        free(userdata);
        return 0;
}

FILE *printable_stream(FILE *file, bool is_buffered) {
        Printable *stream = mr_new(Printable, 1);
        FILE *result = fopencookie(stream, "w",
                                   (cookie_io_functions_t){.write = on_write, .close = on_close});

        if (!result)
                abort();
        stream->file = file;
        if (!is_buffered)
                (void) setvbuf(result, NULL, _IONBF, 0);
        else if (isatty(fileno(file)))
                setlinebuf(result);
        return result;
}
