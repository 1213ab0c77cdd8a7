#include "advisories.h"

#include "str.h"

/* One row an advisory of https://kafka.apache.org/cve-list, the worst first. CONTRIBUTING.md says
 * how to add one. */
static const struct Advisory {
        const char *id;
        Exposure exposure;
        const char *first;    /* the first affected release; NULL: older than all known ones */
        const char *fixes[5]; /* oldest first. Each holds for its minor line, the last for all */
        const char *harm;
        const char *option; /* without which the fix has no effect; may be NULL */
} advisories[] = {
        /* clang-format off */
        {"CVE-2026-110985", EXPOSES_NO_KEYS,   "4.1.0", {"4.2.2", "4.3.1"},
         "a forged OAuth token logs in as anyone"},
        {"CVE-2026-33557",  EXPOSES_VALIDATOR, "4.1.0", {"4.1.2"},
         "a forged OAuth token logs in as anyone"},
        {"CVE-2026-112375", EXPOSES_ACLS,      NULL,    {"4.2.2", "4.3.2"},
         "a client without any ACL reads the broker's files and keys"},
        {"CVE-2026-111108", EXPOSES_BROKER,    NULL,    {"4.2.2", "4.3.2"},
         "a crafted request exhausts a broker's memory"},
        {"CVE-2026-111115", EXPOSES_BROKER,    NULL,    {"4.2.2", "4.3.2"},
         "a crafted request exhausts a broker's memory"},
        {"CVE-2026-114349", EXPOSES_BROKER,    NULL,    {"4.2.2", "4.3.2"},
         "a crafted batch exhausts a broker's memory", "max.decompressed.message.bytes"},
        {"CVE-2025-27818",  EXPOSES_CONNECT,   NULL,    {"3.9.1"},
         "a connector's login options run code on the worker"},
        {"CVE-2025-27817",  EXPOSES_CONNECT,   NULL,    {"3.9.1"},
         "a connector's OAuth options read the worker's files"},
        {"CVE-2026-116593", EXPOSES_CONNECT,   NULL,    {"4.2.2", "4.3.2"},
         "the REST API shows the values of config providers"},
        {"CVE-2026-35554",  EXPOSES_PRODUCER,  NULL,    {"3.9.2", "4.0.2", "4.1.2"},
         "a producer may send messages to the wrong topic"},
        /* clang-format on */
};

/* The next release that has the fix. NULL if this one is not affected. */
static const char *fix_for(const struct Advisory *advisory, const char *release,
                           unsigned exposures) {
        if (!(advisory->exposure & exposures) ||
            (advisory->first && kafka_version_compare(release, advisory->first) < 0))
                return NULL;
        for (const char *const *fix = advisory->fixes; *fix; fix++) {
                if (kafka_version_compare(release, *fix) < 0)
                        return *fix;
                if (kafka_version_shares_minor(release, *fix))
                        break;
        }
        return NULL;
}

const char *advisories_find(const KafkaVersion *version, unsigned exposures) {
        for (size_t i = 0; i < MR_ELEMENTS(advisories); i++)
                if (fix_for(&advisories[i], version->name, exposures))
                        return advisories[i].id;
        return NULL;
}

bool advisories_need_option(const KafkaVersion *version, const char *option) {
        for (size_t i = 0; i < MR_ELEMENTS(advisories); i++)
                if (mr_streq(advisories[i].option, option))
                        return !fix_for(&advisories[i], version->name, advisories[i].exposure);
        return false;
}

static const char *nearest_fixed(const char *release, unsigned exposures) {
        for (size_t i = 0; i < MR_ELEMENTS(advisories); i++) {
                const char *fix = fix_for(&advisories[i], release, exposures);
                if (fix)
                        return nearest_fixed(fix, exposures);
        }
        return release;
}

void advisories_warn(const Exposed *exposed, MrParts *parts) {
        MrArena *arena = mr_parts_arena(parts);
        const char *list = NULL;

        for (size_t i = 0; i < MR_ELEMENTS(advisories); i++) {
                const struct Advisory *one = &advisories[i];
                if (!fix_for(one, exposed->version->name, exposed->exposures))
                        continue;
                list = list ? mr_arena_strf(arena, "%s, %s", list, one->id)
                            : mr_arena_strf(arena, "%s (%s)", one->id, one->harm);
                if (one->option)
                        list = mr_arena_strf(arena, "%s (whose fix needs %s)", list, one->option);
        }
        if (!list)
                return;
        const char *fixed = nearest_fixed(exposed->version->name, exposed->exposures);
        mr_parts_warn(parts, "VulnerableRelease", "%s: Kafka %s has %s; %supgrade to %s",
                      exposed->field, exposed->version->name, list,
                      exposed->with_zookeeper && !kafka_version(fixed, false)->protocol
                              ? "migrate to KRaft, then "
                              : "",
                      fixed);
}
