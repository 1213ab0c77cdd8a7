#include "holders.h"

#include <stdlib.h>
#include <string.h>

#include "claim-fact.h"
#include "storage.h"
#include "str.h"

typedef struct Search {
        const char *cluster;
        const MrFacts *facts;
        MrArena *arena;
        IdHolders found;
} Search;

/* "my-cluster-kafka-0" → 0; -1 if the name ends otherwise. */
static int64_t id_of(const char *node) {
        const char *dash = strrchr(node, '-');
        int64_t id;

        return dash && mr_parse_int(dash + 1, &id) == 0 && id <= INT32_MAX &&
                               (dash[1] != '0' || !dash[2])
                       ? id
                       : -1;
}

const char *holder_pool(const IdHolder *holder, const char *cluster, MrArena *arena) {
        const char *pool = holder->node + strlen(cluster) + 1, *end = strrchr(pool, '-');

        return mr_arena_strndup(arena, pool, end ? (size_t) (end - pool) : 0);
}

/* The namespace is ignored, because a backup may be restored into another one. */
static bool is_cluster(const Search *search, const char *owner) {
        const char *slash = strrchr(owner, '/');

        return mr_streq(slash ? slash + 1 : owner, search->cluster);
}

/* "a-b-c-0" may belong to the cluster "a-b", and "a-connect-0" to the KafkaConnect "a". */
static bool is_named_like_another(const Search *search, const IdHolder *holder) {
        const char *pool = holder_pool(holder, search->cluster, search->arena);

        for (const char *dash = strchr(pool, '-'); dash; dash = strchr(dash + 1, '-')) {
                _cleanup_free_ char *other =
                        mr_strf("%s-%.*s", search->cluster, (int) (dash - pool), pool);
                if (mr_facts_resource(search->facts, "Kafka", other))
                        return true;
        }
        return !*pool ||
               mr_matches(pool, "(.*-)?(zookeeper|connect|mirrormaker2|mirror-maker|bridge)");
}

static void add(Search *search, IdHolder holder, const char *role, const char *owner) {
        holder.id = id_of(holder.node);
        holder.is_presumed = !role || !owner;
        if (holder.id < 0 || (role && !mr_streq(role, "kafka")) ||
            (owner && !is_cluster(search, owner)) ||
            (holder.is_presumed && is_named_like_another(search, &holder)))
                return;
        search->found.items[search->found.n++] = holder;
}

static int by_id(const void *a, const void *b) {
        const IdHolder *x = a, *y = b;
        int order = x->id != y->id ? (x->id > y->id) - (x->id < y->id) : strcmp(x->node, y->node);

        return order != 0 ? order : strcmp(x->claim ?: "", y->claim ?: "");
}

/* Joins a node and its claims. */
static IdHolders merge(IdHolders sorted) {
        size_t n = 0;

        HOLDER_EACH (next, sorted) {
                IdHolder *last = n > 0 ? &sorted.items[n - 1] : NULL;
                if (!last || !mr_streq(last->node, next->node)) {
                        sorted.items[n++] = *next;
                        continue;
                }
                last->claim = last->claim ?: next->claim;
                last->is_presumed &= next->is_presumed;
        }
        return (IdHolders){sorted.items, n};
}

IdHolders holders_find(const char *cluster, const MrFacts *facts, MrArena *arena) {
        MrPairs claims = storage_cluster_claims(arena, facts, cluster);
        Search search = {cluster, facts, arena};
        const MrNodeFact *fact;
        size_t n = claims.n;

        for (size_t i = 0; mr_facts_next_node(facts, cluster, &i);)
                n++;
        search.found.items = mr_arena_new_array(arena, IdHolder, n + 1);
        for (size_t i = 0; (fact = mr_facts_next_node(facts, cluster, &i));)
                if (fact->state != MR_NODE_ABSENT)
                        add(&search, (IdHolder){.node = fact->node, .fact = fact}, fact->role,
                            fact->owner);
        for (size_t i = 0; i < claims.n; i++) {
                MrClaimFact claim = mr_claim_fact(facts, claims.items[i].key);
                if (mr_claim_may_have_data(claim))
                        add(&search,
                            (IdHolder){.node = claims.items[i].value, .claim = claims.items[i].key},
                            claim.identity.role, claim.identity.cluster);
        }
        qsort(search.found.items, search.found.n, sizeof(IdHolder), by_id);
        return merge(search.found);
}

IdHolders holders_of_id(IdHolders all, int64_t id) {
        size_t first = 0, n = 0;

        for (size_t end = all.n; first < end;) {
                size_t middle = first + (end - first) / 2;
                if (all.items[middle].id < id)
                        first = middle + 1;
                else
                        end = middle;
        }
        while (first + n < all.n && all.items[first + n].id == id)
                n++;
        return (IdHolders){all.items + first, n};
}

const IdHolder *holders_get(IdHolders all, const char *node) {
        IdHolders same = holders_of_id(all, id_of(node));

        HOLDER_EACH (holder, same)
                if (mr_streq(holder->node, node))
                        return holder;
        return NULL;
}

/* A controller opens its port without Kafka's consent. So one that runs proves nothing against
 * another that has data. */
const IdHolder *holder_yields_to(IdHolders all, const IdHolder *holder) {
        if (!holder || !holder->fact || holder->is_presumed ||
            holder->fact->state == MR_NODE_RUNNING || holder->fact->state == MR_NODE_UNKNOWN)
                return NULL;
        const char *roles = mr_tree_get_string(mr_node_told(holder->fact), "process.roles");
        bool is_controller = roles && strstr(roles, "controller");
        IdHolders same = holders_of_id(all, holder->id);

        HOLDER_EACH (other, same) {
                if (other == holder || !other->fact || other->is_presumed)
                        continue;
                bool runs = other->fact->state == MR_NODE_RUNNING;
                if (holder->claim ? runs && !is_controller : runs || other->claim)
                        return other;
        }
        return NULL;
}
