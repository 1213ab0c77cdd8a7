#pragma once

/* What the members of ZooKeeper said of themselves; see daemon/io/net/four-letter.h. */

#include "fact-list.h"
#include "facts.h"

#define MEMBERS_PROBE "zookeeper"

typedef enum MemberState {
        MEMBER_UNKNOWN, /* it has not answered */
        MEMBER_LEADER,
        MEMBER_STANDALONE,
        MEMBER_FOLLOWER,
        MEMBER_OBSERVER,
        MEMBER_LOOKING, /* or in any other state in which it takes no writes */
} MemberState;

typedef struct MemberView {
        const char *key; /* its node */
        MemberState state;
        const char *error;
        const char *list_version; /* only in the answer to "conf" */
} MemberView;

typedef struct EnsembleView {
        bool is_asked;
        MR_LIST_OF(MemberView) members;
} EnsembleView;

/* `tree` is from mr_facts_view(), and may be NULL. */
EnsembleView members_read(const MrTree *tree, MrArena *arena);

static inline bool member_leads(MemberState state) {
        return state == MEMBER_LEADER || state == MEMBER_STANDALONE;
}

static inline bool member_serves(MemberState state) {
        return member_leads(state) || state == MEMBER_FOLLOWER;
}
