#include "expiry.h"

#include "crypto/certificate-memo.h"
#include "grace.h"
#include "node-fact.h"
#include "renewal.h"

const char *expiry_warning(MrArena *arena, const char *owner, const MrTree *stored,
                           const MrTree *nodes, int64_t until_sec) {
        const char *first = NULL;

        for (size_t i = 0; i < mr_tree_size(stored); i++) {
                const CertificateBriefs chain =
                        certificate_memo_briefs(NULL, mr_tree_string(mr_tree_at(stored, i)), arena);
                if (chain.n > 0 && chain.items[0].not_after < until_sec) {
                        until_sec = chain.items[0].not_after;
                        first = mr_arena_strf(arena, "the Secret %s", mr_tree_key(stored, i));
                }
        }
        for (size_t i = 0; i < mr_tree_size(nodes); i++) {
                const MrNodeFact fact = mr_node_read(mr_tree_at(nodes, i)).fact;
                const int64_t end =
                        mr_streq(fact.owner, owner) ? renewal_loaded_end(arena, &fact) : INT64_MAX;
                if (end < until_sec) {
                        until_sec = end;
                        first = mr_arena_strf(arena, "the node %s", mr_tree_key(nodes, i));
                }
        }
        return first ? mr_arena_strf(arena,
                                     "a certificate of %s is valid only until %s, and none is "
                                     "renewed until the error in the condition Ready is corrected",
                                     first, grace_time(arena, until_sec))
                     : NULL;
}
