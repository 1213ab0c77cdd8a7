#include "members.h"

static const char *const states[] = {
        [MEMBER_LEADER] = "leader",     [MEMBER_STANDALONE] = "standalone",
        [MEMBER_FOLLOWER] = "follower", [MEMBER_OBSERVER] = "observer",
        [MEMBER_LOOKING] = "looking",
};

static const MrFactField member_fields[] = {
        MR_FACT_ENUM("state", MemberView, state, states, .unknown = MEMBER_LOOKING),
        MR_FACT("error", MemberView, error),
        MR_FACT("list_version", MemberView, list_version),
        {},
};

static const MrFactField view_fields[] = {
        MR_FACT_INDEX("members", EnsembleView, members, member_fields),
        {},
};

EnsembleView members_read(const MrTree *tree, MrArena *arena) {
        EnsembleView view = {.is_asked = tree};

        mr_fact_read_all(view_fields, tree, arena, &view);
        return view;
}
