/* The garbage collector deletes a tenant's Secret with its owner. An apply removes an owner only if
 * no other client has written it too, as a former operator has. So a patch removes it. */

#include "act.h"

static void on_disowned(void *userdata, int r, const MrError *err, unsigned status _unused_,
                        MrTree *take_answer) {
        Act *act = userdata;

        mr_tree_free(take_answer);
        act->request = NULL;
        act_write(act, r, err);
}

bool act_disown(Act *act, const Object *known) {
        static const char path[] = "metadata.ownerReferences";
        const Follow *follow = act->batch->platform->follow;

        if (!known || !follow || act->stage > 0 ||
            !mr_streq(action_of(act)->manifest->kind, MR_SECRET_COPY) ||
            mr_tree_find(action_of(act)->manifest->body, path, false))
                return false;
        _cleanup_(mr_tree_freep) MrTree *body = mr_body_unpack(known->body),
                                        *patch = mr_tree_new_map();
        const MrTree *owner = mr_tree_at(mr_tree_find(body, path, false), 0);
        const Followed *kind =
                owner ? follow_find_kind(follow, mr_tree_get_string(owner, "kind")) : NULL;
        if (!kind || !kind->kind->about_kind)
                return false;
        MrTree *removal = mr_tree_append(
                mr_tree_need_list(mr_tree_need_map(patch, "metadata"), "ownerReferences"),
                mr_tree_new_map());
        mr_tree_set_string(removal, "$patch", "delete");
        mr_tree_set_string(removal, "uid", mr_tree_get_string(owner, "uid"));
        act->stage++;
        act_send(act, "PATCH", "", "application/strategic-merge-patch+json", patch, on_disowned);
        return true;
}
