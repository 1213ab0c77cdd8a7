#include "grace.h"

#include <errno.h>
#include <string.h>

#include "crypto/certificate.h"
#include "internal/dates.h"
#include "quantity.h"

#define DAYS 7
#define NUMBER_MAX 100000 /* of any unit; far more than a certificate lives */
#define NO_END INT64_MAX

Signing grace_recall(MrArena *arena, const char *remembered) {
        Signing signing = {.key = remembered};
        const char *next = remembered ? strchr(remembered, ' ') : NULL;
        const char *since = next ? strchr(next + 1, ' ') : NULL;

        if (!next)
                return signing;
        signing.key = mr_arena_strndup(arena, remembered, (size_t) (next - remembered));
        if (since && mr_parse_int(since + 1, &signing.since) == 0)
                signing.next = mr_arena_strndup(arena, next + 1, (size_t) (since - next - 1));
        return signing;
}

const char *grace_remember(MrArena *arena, const Signing *signing) {
        return signing->next ? mr_arena_strf(arena, "%s %s %lld", signing->key, signing->next,
                                             (long long) signing->since)
                             : signing->key;
}

int grace_parse(const char *text, int64_t day_sec, int64_t *ret) {
        if (mr_streq(text, "0") || mr_streq(text, "wait")) {
                *ret = mr_streq(text, "0") ? 0 : NO_END;
                return 0;
        }
        if (!text || !mr_matches(text, "[0-9]+[smhd]") || strtoll(text, NULL, 10) > NUMBER_MAX)
                return -EINVAL;
        return mr_parse_duration(text, certificate_days_sec(1, day_sec), ret);
}

int64_t grace_default(int64_t day_sec) {
        return certificate_days_sec(DAYS, day_sec);
}

int64_t grace_end(int64_t since, int64_t sec, int64_t former_not_after) {
        int64_t most = former_not_after > since ? (former_not_after - since) / 2 : 0;

        return since + (sec < most ? sec : most);
}

const char *grace_time(MrArena *arena, int64_t sec) {
        return mr_time_text(arena, sec, MR_TIME_PROSE);
}
