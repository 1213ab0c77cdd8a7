#pragma once

#include "sdk/buf.h"

/* Returns `labels`, which may be "", with one more in Prometheus' text format. The value is
 * escaped. The caller frees the result. */
static inline char *metric_label_add(const char *labels, const char *name, const char *value) {
        MrBuf text = {};

        mr_buf_printf(&text, "%s%s%s=\"", labels, *labels ? "," : "", name);
        for (; *value; value++) {
                if (*value == '\\' || *value == '"' || *value == '\n')
                        mr_buf_putc(&text, '\\');
                mr_buf_putc(&text, *value == '\n' ? 'n' : *value);
        }
        mr_buf_putc(&text, '"');
        return mr_buf_take(&text);
}
