#include "quantity.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "str.h"

#define NUMBER_MAX 999999999

static void format_exact(uint64_t bytes, char text[MR_SIZE_TEXT_MAX]) {
        /* From the largest down. A new row would change manifests, and so restart pods. */
        static const struct {
                char suffix[3];
                uint64_t size;
        } units[] = {{"Ti", 1ULL << 40}, {"T", 1000000000000}, {"Gi", 1 << 30}, {"G", 1000000000},
                     {"Mi", 1 << 20},    {"M", 1000000},       {"Ki", 1 << 10}, {"", 1}};
        size_t i = 0;

        while (i + 1 < MR_ELEMENTS(units) && (bytes == 0 || bytes % units[i].size != 0))
                i++;
        snprintf(text, MR_SIZE_TEXT_MAX, "%" PRIu64 "%.2s", bytes / units[i].size, units[i].suffix);
}

static void format_rounded(uint64_t bytes, bool is_prose, char text[MR_SIZE_TEXT_MAX]) {
        double size = (double) bytes / 1024;
        const char *unit = "KMGTP";

        for (; size >= 1024 && unit[1]; unit++)
                size /= 1024;
        if (bytes < 1024)
                snprintf(text, MR_SIZE_TEXT_MAX, "%" PRIu64 "%s", bytes, is_prose ? " bytes" : "");
        else
                snprintf(text, MR_SIZE_TEXT_MAX, is_prose ? "%.1f %ciB" : "%.1f%ci", size, *unit);
}

const char *mr_format_size(uint64_t bytes, MrSizeStyle style, char text[MR_SIZE_TEXT_MAX]) {
        if (style == MR_SIZE_QUANTITY)
                format_exact(bytes, text);
        else
                format_rounded(bytes, style == MR_SIZE_PROSE, text);
        return text;
}

int mr_parse_duration(const char *text, int64_t day_sec, int64_t *ret) {
        static const char units[] = "smhd";
        const int64_t seconds[] = {1, 60, 3600, day_sec};
        int64_t total = 0;

        if (mr_parse_int(text, ret) == 0)
                return *ret < 0 ? -EINVAL : 0;
        while (*text) {
                size_t n = strspn(text, "0123456789");
                const char *unit = n > 0 && text[n] ? strchr(units, text[n]) : NULL;
                int64_t number = strtoll(text, NULL, 10);
                if (!unit || number > NUMBER_MAX ||
                    __builtin_add_overflow(total, number * seconds[unit - units], &total))
                        return -EINVAL;
                text += n + 1;
        }
        *ret = total;
        return 0;
}
