/* The stored form of records. */

#include "records.h"

#include <inttypes.h>
#include <string.h>

#include "empty.h"
#include "internal/frozen-text.h"
#include "str.h"

/* Traits are stored below the key of the node's home. */
#define TRAITS "/traits"
#define RENEW_KEEPING "without --lose-data: " /* is stored, so it never changes */

const char *mr_record_type_name(MrRecordType type) {
        static const char *const names[_MR_RECORD_TYPE_MAX] = {
                [MR_RECORD_RESTART] = "restart", [MR_RECORD_DISCARD] = "discard",
                [MR_RECORD_RENEW] = "renew",     [MR_RECORD_MOVE] = "move",
                [MR_RECORD_HOME] = "machine",    [MR_RECORD_TRAITS] = "machine",
                [MR_RECORD_FILLED] = "filled",   [MR_RECORD_RUN] = "run",
                [MR_RECORD_COUNTS] = "counts",   [MR_RECORD_PORT] = "port",
                [MR_RECORD_CLAIM] = "claim",     [MR_RECORD_SIGNS] = "signs",
        };
        return names[type];
}

char *mr_record_key(MrRecordType type, const char *ns, const char *name) {
        return mr_strf("%s/%s/%s%s", mr_record_type_name(type), ns, name,
                       type == MR_RECORD_TRAITS ? TRAITS : "");
}

char *mr_record_id(MrRecordType type, const char *key) {
        const char *id = mr_below(key, mr_record_type_name(type));
        bool has_suffix = id && strchr(id, '/') != strrchr(id, '/') && mr_ends_with(id, TRAITS);

        if (type == MR_RECORD_TRAITS)
                return has_suffix ? mr_strndup(id, strlen(id) - strlen(TRAITS)) : NULL;
        return type == MR_RECORD_HOME && has_suffix ? NULL : mr_strdup(id);
}

const char *mr_record_get(const MrFacts *facts, MrRecordType type, const char *ns,
                          const char *name) {
        _cleanup_free_ char *key = mr_record_key(type, ns, name);

        return mr_facts_remembered(facts, key);
}

void mr_record_set(MrManifests *manifests, MrRecordType type, const char *ns, const char *name,
                   const char *value) {
        _cleanup_free_ char *key = mr_record_key(type, ns, name);

        mr_manifests_remember(manifests, key, value);
}

static const char *first_word(MrArena *arena, const char *text) {
        return text ? mr_arena_strndup(arena, text, strcspn(text, " ")) : NULL;
}

/* "NODE [CLUSTER_ID] prepared|made". The store finds the claims of a node by the first word. */
MrClaimRecord mr_claim_record_read(MrArena *arena, const char *text) {
        const char *first = text ? strchr(text, ' ') : NULL,
                   *last = first ? strrchr(first, ' ') : NULL;

        return (MrClaimRecord){
                .node = first_word(arena, text),
                .cluster_id = first != last ? first_word(arena, first + 1) : NULL,
                .held_data = mr_streq(last, " prepared"),
        };
}

const char *mr_claim_record_text(MrArena *arena, MrClaimRecord record) {
        return mr_arena_strf(arena, "%s %s%s%s", record.node,
                             record.cluster_id ? record.cluster_id : "",
                             record.cluster_id ? " " : "", record.held_data ? "prepared" : "made");
}

MrRenewRecord mr_renew_record_read(const char *text) {
        if (text && mr_starts_with(text, FROZEN_RENEW_LOSING))
                return (MrRenewRecord){text + strlen(FROZEN_RENEW_LOSING), true};
        if (text && mr_starts_with(text, RENEW_KEEPING))
                return (MrRenewRecord){text + strlen(RENEW_KEEPING), false};
        return (MrRenewRecord){text, false};
}

/* A reason stands alone only if it reads back as itself. So no reason can pass for a consent. */
const char *mr_renew_record_text(MrArena *arena, MrRenewRecord record) {
        const char *reason = mr_is_empty(record.reason) ? "no reason was given" : record.reason;

        if (record.may_lose_data)
                return mr_arena_strf(arena, FROZEN_RENEW_LOSING "%s", reason);
        return mr_arena_strf(
                arena, "%s%s",
                mr_streq(mr_renew_record_read(reason).reason, reason) ? "" : RENEW_KEEPING, reason);
}

static const char *const home_suffixes[] = {
        [MR_HOME_NORMAL] = "",
        [MR_HOME_RESTS] = " rests",
        [MR_HOME_EMPTIED] = " emptied",
        [MR_HOME_REPLACES] = " replaces",
};

MrHomeRecord mr_home_record_read(MrArena *arena, const char *text) {
        MrHomeRecord record = {.machine = text && *text != ' ' ? first_word(arena, text) : NULL};

        for (MrHomeState state = MR_HOME_RESTS; text && state < MR_ELEMENTS(home_suffixes); state++)
                if (mr_ends_with(text, home_suffixes[state]))
                        record.state = state;
        return record;
}

const char *mr_home_record_text(MrArena *arena, MrHomeRecord record) {
        return mr_arena_strf(arena, "%s%s", record.machine ?: "", home_suffixes[record.state]);
}

MrPortRecord mr_port_record_read(const char *text) {
        const char *slash = text ? strchr(text, '/') : NULL;
        _cleanup_free_ char *standard = slash ? mr_strndup(text, (size_t) (slash - text)) : NULL;
        MrPortRecord record;

        if (!slash || mr_parse_int(standard, &record.standard) < 0 ||
            mr_parse_int(slash + 1, &record.allocated) < 0)
                return (MrPortRecord){};
        return record;
}

const char *mr_port_record_text(MrArena *arena, MrPortRecord record) {
        return mr_arena_strf(arena, "%" PRId64 "/%" PRId64, record.standard, record.allocated);
}
