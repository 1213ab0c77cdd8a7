#pragma once

/* Sizes and durations as text. */

#include <stdint.h>

#include "macros.h"

typedef enum MrSizeStyle {
        MR_SIZE_PROSE,    /* rounded, for a sentence: "1.5 GiB", "12 bytes" */
        MR_SIZE_COLUMN,   /* rounded, as one word: "1.5Gi", "12" */
        MR_SIZE_QUANTITY, /* exact, as in a spec, with the smallest whole number: "1536Mi", "2G" */
} MrSizeStyle;

#define MR_SIZE_TEXT_MAX 32
/* Returns `text`. */
const char *mr_format_size(uint64_t bytes, MrSizeStyle style, char text[MR_SIZE_TEXT_MAX]);
/* The result lives until the end of the enclosing block. */
#define MR_FORMAT_SIZE(bytes, style) mr_format_size(bytes, style, (char[MR_SIZE_TEXT_MAX]){})

#define MR_DAY_SEC INT64_C(86400)
/* Reads "90", "30s", "5m", "1h30m" or "7d" as seconds. `day_sec` is MR_DAY_SEC, or less where days
 * are shortened. Returns -EINVAL for other text, and for more than 999999999 of a unit. */
int mr_parse_duration(const char *text, int64_t day_sec, int64_t *ret) _must_check_;
