/* Who needs no ACL. Kafka's protocol does not show these options, so `millctl kafka acls list` gets
 * them from the daemon. */

#include "plugins/kafka/options/authorizer.h"

#include <string.h>

#include "internal/sharing.h"
#include "rollout.h"
#include "str.h"

static void add_super_users(MrTree *principals, const char *list) {
        _cleanup_(mr_tree_freep) MrTree *written = super_users_set(list);

        for (size_t i = 0; i < mr_tree_size(written); i++) {
                const char *one = mr_tree_key(written, i);
                one += strspn(one, SUPER_USERS_BLANKS);
                size_t n = strlen(one);
                while (n > 0 && strchr(SUPER_USERS_BLANKS, one[n - 1]))
                        n--;
                _cleanup_free_ char *trimmed = mr_strndup(one, n);
                if (n > 0)
                        mr_tree_set_bool(principals, trimmed, true);
        }
}

void privileged_state(const MrFacts *facts, const MrResource *kafka, MrParts *parts) {
        MrTree *all = NULL;
        const char *last = NULL;

        IN_FORCE_EACH (one, facts, kafka) {
                const char *list = in_force_get(&one, SUPER_USERS_OPTION);
                const Rights of_all = rights_on_node(&one, "User:");
                all = all ?: mr_parts_own(parts, mr_tree_new_map());
                if (of_all != RIGHTS_OF_ACLS)
                        mr_tree_set_bool(
                                all, of_all == RIGHTS_ALL ? "lacksAuthorizer" : "allowsEveryone",
                                true);
                if (of_all != RIGHTS_ALL && !mr_streq(list, last))
                        add_super_users(mr_tree_need_map(all, "superUsers"), last = list);
        }
        mr_parts_shared(parts)->privileged = all;
}
