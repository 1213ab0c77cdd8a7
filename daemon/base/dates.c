#include "internal/dates.h"

#include <ctype.h>
#include <errno.h>
#include <time.h>

#include "sdk/str.h"

const char *mr_time_text(MrArena *arena, int64_t sec, const char *format) {
        const time_t time = (time_t) sec;
        char text[64];
        struct tm tm;

        return gmtime_r(&time, &tm) && strftime(text, sizeof(text), format, &tm) > 0
                       ? mr_arena_strdup(arena, text)
                       : "";
}

int mr_time_read(const char *text, int64_t *ret_sec, int64_t *ret_nsec) {
        struct tm tm = {};
        const char *rest = text ? strptime(text, "%Y-%m-%dT%H:%M:%S", &tm) : NULL;
        int64_t nsec = 0;

        if (rest && *rest == '.')
                for (int64_t unit = 1000000000; isdigit((unsigned char) *++rest);)
                        nsec += (*rest - '0') * (unit /= 10);
        if (!rest || !mr_streq(strptime(rest, *rest == 'z' ? "z" : "%z", &tm), ""))
                return -EINVAL;
        /* timegm() overwrites the zone. */
        const int64_t zone = tm.tm_gmtoff;
        *ret_sec = timegm(&tm) - zone;
        if (ret_nsec)
                *ret_nsec = nsec;
        return 0;
}
