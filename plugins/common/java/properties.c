#include "properties.h"

#include "java-properties.h"

const char *properties_text(MrArena *arena, const MrPairs *properties) {
        _cleanup_buf_ MrBuf out = {};

        mr_buf_puts(&out, "# Written by millrace; changes made here are put back.\n");
        for (size_t i = 0; i < properties->n; i++) {
                mr_properties_escape(&out, properties->items[i].key, true);
                mr_buf_putc(&out, '=');
                mr_properties_escape(&out, properties->items[i].value, false);
                mr_buf_putc(&out, '\n');
        }
        return mr_arena_strdup(arena, mr_buf_text(&out));
}

MrPairs properties_read(MrArena *arena, const char *text) {
        return mr_properties_read(arena, text);
}

const char *properties_value(MrArena *arena, const char *text) {
        return mr_properties_value(arena, text);
}
