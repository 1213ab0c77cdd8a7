/* Which pool owns which node id. The answer follows from the pools and from what exists, nothing is
 * stored. */

#include "pools.h"

#include <inttypes.h>
#include <string.h>

#include "holders.h"
#include "node-ids.h"
#include "part.h"
#include "records.h"
#include "storage.h"
#include "str.h"

typedef struct Ids {
        int64_t *items;
        size_t n;
} Ids;

/* One pool, and the ids it has had so far. */
typedef struct Pool {
        const MrResource *resource;
        const char *prefix; /* of its nodes' names: "CLUSTER-POOL-" */
        int64_t wanted;
        Ids nodes;  /* nodes that exist or are listed in the pool's status */
        Ids there;  /* those of them that the platform knows */
        Ids claims; /* nodes of which only storage is left */
        Ids kept, surplus;
} Pool;

/* The assignment of one cluster. */
typedef struct Assignment {
        MrArena *arena;
        const MrFacts *facts;
        IdHolders holders;
        Pool *pools;
        size_t n;
} Assignment;

static int64_t pool_replicas(const MrResource *pool) {
        int64_t replicas = mr_tree_find_int(pool->tree, "spec.replicas", 0);
        return replicas < 0 ? 0 : replicas > 1000 ? 1000 : replicas;
}

static bool ids_have(const Ids *ids, int64_t id) {
        for (size_t i = 0; i < ids->n; i++)
                if (ids->items[i] == id)
                        return true;
        return false;
}

static void ids_add(MrArena *arena, Ids *ids, int64_t id) {
        if (ids_have(ids, id))
                return;
        /* Grows by doubling. The old array stays in the arena. */
        if ((ids->n & (ids->n + 1)) == 0) {
                int64_t *items = mr_arena_new_array(arena, int64_t, ids->n * 2 + 1);
                if (ids->n > 0)
                        memcpy(items, ids->items, ids->n * sizeof(*items));
                ids->items = items;
        }
        ids->items[ids->n++] = id;
}

static int id_compare(const void *a, const void *b) {
        const int64_t *first = a, *second = b;
        return (*first > *second) - (*first < *second);
}

static void ids_sort(Ids *ids) {
        if (ids->n > 1)
                qsort(ids->items, ids->n, sizeof(*ids->items), id_compare);
}

/* The id in a node's name "PREFIXid"; -1 when it is no name of this pool. */
static int64_t id_of(const Pool *pool, const char *name) {
        int64_t id;

        if (!mr_starts_with(name, pool->prefix))
                return -1;
        name += strlen(pool->prefix);
        if (strspn(name, "0123456789") != strlen(name) || (name[0] == '0' && name[1]) ||
            mr_parse_int(name, &id) < 0 || id > INT32_MAX)
                return -1;
        return id;
}

static const char *name_of(const Assignment *a, const Pool *pool, int64_t id) {
        return mr_arena_strf(a->arena, "%s%" PRId64, pool->prefix, id);
}

static void find_nodes(const Assignment *a, const char *cluster, Pool *pool) {
        const MrNodeFact *fact;

        for (size_t i = 0; (fact = mr_facts_next_node(a->facts, cluster, &i));)
                if (fact->state != MR_NODE_ABSENT && id_of(pool, fact->node) >= 0 &&
                    !holder_yields_to(a->holders, holders_get(a->holders, fact->node))) {
                        ids_add(a->arena, &pool->nodes, id_of(pool, fact->node));
                        ids_add(a->arena, &pool->there, id_of(pool, fact->node));
                }
}

/* Storage that outlived its node is taken again when the pool grows. */
static void find_claims(const Assignment *a, Pool *pool) {
        MrPairs claims = storage_claims(a->arena, a->facts, pool->prefix);

        for (size_t i = 0; i < claims.n; i++) {
                int64_t id = id_of(pool, claims.items[i].value);
                if (id >= 0 && !ids_have(&pool->nodes, id))
                        ids_add(a->arena, &pool->claims, id);
        }
        ids_sort(&pool->claims);
}

static bool is_owned(const Assignment *a, int64_t id, const Pool *except) {
        for (size_t i = 0; i < a->n; i++) {
                const Pool *pool = &a->pools[i];
                if (pool != except && (ids_have(&pool->nodes, id) || ids_have(&pool->kept, id)))
                        return true;
        }
        return false;
}

/* Whether the node has had data. It has neither a unit nor a claim while it moves. */
static bool was_filled(const Assignment *a, const Pool *pool, int64_t id) {
        return mr_record_get(a->facts, MR_RECORD_FILLED, pool->resource->ns, name_of(a, pool, id));
}

static bool exists(const Assignment *a, const Pool *pool, int64_t id) {
        return ids_have(&pool->there, id) || was_filled(a, pool, id);
}

static bool has_data(const Assignment *a, const Pool *pool, int64_t id) {
        const IdHolder *own = holders_get(a->holders, name_of(a, pool, id));

        return own && own->claim;
}

/* Whether a node outside the pool holds the id, or with `by_claims` also such a claim. */
static bool is_held(const Assignment *a, const Pool *pool, int64_t id, bool by_claims) {
        IdHolders same = holders_of_id(a->holders, id);

        HOLDER_EACH (holder, same)
                if (id_of(pool, holder->node) < 0 && (holder->fact || by_claims))
                        return true;
        for (const Pool *other = a->pools; other < a->pools + a->n; other++)
                if (other != pool && ids_have(&other->nodes, id) && exists(a, other, id))
                        return true;
        return false;
}

/* The status keeps the ids of nodes that do not exist now. But it may be old, or from another
 * cluster. So an id that nothing else confirms gives way to any data. */
static void add_listed(const Assignment *a, Pool *pool, bool confirmed) {
        const MrTree *ids = mr_tree_find(mr_resource_status(pool->resource), "nodeIds", false);
        bool has_unused_data = false;

        for (size_t i = 0; i < pool->claims.n; i++)
                has_unused_data |= !ids_have(&pool->nodes, pool->claims.items[i]) &&
                                   has_data(a, pool, pool->claims.items[i]);
        for (size_t i = 0; i < mr_tree_size(ids); i++) {
                int64_t id = mr_tree_int(mr_tree_at(ids, i), -1);
                if (id < 0 || id > INT32_MAX || ids_have(&pool->nodes, id) ||
                    is_held(a, pool, id, !confirmed))
                        continue;
                if (confirmed ? was_filled(a, pool, id) || has_data(a, pool, id)
                              : !has_unused_data && !is_owned(a, id, pool))
                        ids_add(a->arena, &pool->nodes, id);
        }
        ids_sort(&pool->nodes);
}

typedef struct Fit {
        const Assignment *assignment;
        const Pool *pool;
} Fit;

static bool is_free(int64_t id, void *userdata) {
        const Fit *fit = userdata;

        return !is_owned(fit->assignment, id, NULL) &&
               !is_held(fit->assignment, fit->pool, id, true);
}

/* A user may ask for the id of a kept claim that its own pool does not need. The node then waits
 * until Kafka shows that id empty. */
static bool may_be_asked_for(int64_t id, void *userdata) {
        const Fit *fit = userdata;
        const Assignment *a = fit->assignment;

        for (const Pool *other = a->pools; other < a->pools + a->n; other++) {
                bool grows = other != fit->pool && (int64_t) other->kept.n < other->wanted;
                if (ids_have(&other->kept, id) || ids_have(&other->there, id) ||
                    (grows && ids_have(&other->claims, id) && has_data(a, other, id)))
                        return false;
        }
        return !is_held(a, fit->pool, id, false);
}

static bool may_leave(int64_t id, void *userdata) {
        const Fit *fit = userdata;

        return ids_have(&fit->pool->nodes, id) && !ids_have(&fit->pool->surplus, id);
}

static NodeIds annotation(const Assignment *a, const Pool *pool, const char *name) {
        const char *text = mr_pairs_get(&pool->resource->annotations, name);
        NodeIds ids;

        return node_ids_parse(a->arena, text, &ids, NULL) < 0 ? (NodeIds){} : ids;
}

/* Returns the highest id, preferring nodes that no longer exist. */
static int64_t highest(const Assignment *a, const Pool *pool) {
        int64_t best = -1;

        for (size_t i = 0; i < pool->nodes.n; i++) {
                int64_t id = pool->nodes.items[i];
                if (ids_have(&pool->surplus, id))
                        continue;
                if (!exists(a, pool, id) || best < 0 || exists(a, pool, best))
                        best = id;
        }
        return best;
}

static void shrink(const Assignment *a, Pool *pool) {
        NodeIds first = annotation(a, pool, REMOVE_IDS_ANNOTATION);
        Fit fit = {.assignment = a, .pool = pool};

        while ((int64_t) pool->nodes.n - (int64_t) pool->surplus.n > pool->wanted) {
                int64_t id = node_ids_first(&first, may_leave, &fit);
                ids_add(a->arena, &pool->surplus, id < 0 ? highest(a, pool) : id);
        }
        for (size_t i = 0; i < pool->nodes.n; i++)
                if (!ids_have(&pool->surplus, pool->nodes.items[i]))
                        ids_add(a->arena, &pool->kept, pool->nodes.items[i]);
        ids_sort(&pool->surplus);
}

/* Earlier versions reused the ids of kept claims, so two claims may have one id. */
static int64_t id_of_claim(const Assignment *a, const Pool *pool) {
        Fit fit = {.assignment = a, .pool = pool};
        int64_t shared = -1;

        for (size_t i = 0; i < pool->claims.n; i++) {
                int64_t id = pool->claims.items[i];
                if (is_free(id, &fit))
                        return id;
                if (shared < 0 && !ids_have(&pool->kept, id) && !ids_have(&pool->nodes, id) &&
                    has_data(a, pool, id) && !is_held(a, pool, id, false))
                        shared = id;
        }
        return shared;
}

static void grow(const Assignment *a, Pool *pool) {
        NodeIds next = annotation(a, pool, NEXT_IDS_ANNOTATION);
        Fit fit = {.assignment = a, .pool = pool};
        int64_t lowest = 0;

        while ((int64_t) pool->kept.n < pool->wanted) {
                int64_t id = node_ids_first(&next, may_be_asked_for, &fit);
                if (id < 0)
                        id = id_of_claim(a, pool);
                for (; id < 0; lowest++)
                        if (is_free(lowest, &fit))
                                id = lowest;
                ids_add(a->arena, &pool->kept, id);
        }
        ids_sort(&pool->kept);
}

static Assignment assign(const char *cluster, const MrFacts *facts, MrArena *arena) {
        const MrResource *const *resources;
        Assignment a = {.arena = arena, .facts = facts};

        a.n = mr_facts_members(facts, POOL_KIND, cluster, &resources);
        if (a.n > 0)
                a.holders = holders_find(cluster, facts, arena);
        a.pools = mr_arena_new_array(arena, Pool, a.n + 1);
        for (size_t i = 0; i < a.n; i++) {
                Pool *pool = &a.pools[i];
                *pool = (Pool){
                        .resource = resources[i],
                        .prefix = mr_arena_strf(arena, "%s-%s-", cluster, resources[i]->name),
                        .wanted = pool_replicas(resources[i]),
                };
                find_nodes(&a, cluster, pool);
                find_claims(&a, pool);
        }
        for (size_t i = 0; i < a.n; i++)
                add_listed(&a, &a.pools[i], true);
        for (size_t i = 0; i < a.n; i++)
                add_listed(&a, &a.pools[i], false);
        for (size_t i = 0; i < a.n; i++)
                shrink(&a, &a.pools[i]);
        for (size_t i = 0; i < a.n; i++)
                grow(&a, &a.pools[i]);
        return a;
}

static PoolNodes nodes_of(const Assignment *a, bool surplus) {
        PoolNodes nodes = {};
        size_t n = 0;

        for (size_t i = 0; i < a->n; i++)
                n += surplus ? a->pools[i].surplus.n : a->pools[i].kept.n;
        nodes.items = mr_arena_new_array(a->arena, PoolNode, n + 1);
        for (size_t i = 0; i < a->n; i++) {
                const Pool *pool = &a->pools[i];
                const Ids *ids = surplus ? &pool->surplus : &pool->kept;
                for (size_t k = 0; k < ids->n; k++)
                        nodes.items[nodes.n++] = (PoolNode){
                                .pool = pool->resource,
                                .id = ids->items[k],
                                .name = name_of(a, pool, ids->items[k]),
                        };
        }
        return nodes;
}

PoolNodes pool_nodes(const char *cluster, const MrFacts *facts, MrArena *arena) {
        Assignment a = assign(cluster, facts, arena);

        return nodes_of(&a, false);
}

PoolNodes pool_surplus(const char *cluster, const MrFacts *facts, MrArena *arena) {
        Assignment a = assign(cluster, facts, arena);

        return nodes_of(&a, true);
}

const char *pool_ids_problem(const MrResource *pool, MrArena *arena) {
        static const char *const names[] = {NEXT_IDS_ANNOTATION, REMOVE_IDS_ANNOTATION};

        for (size_t i = 0; i < MR_ELEMENTS(names); i++) {
                _cleanup_error_ MrError err = MR_ERROR_INIT;
                NodeIds ids;
                if (node_ids_parse(arena, mr_pairs_get(&pool->annotations, names[i]), &ids, &err) <
                    0)
                        return mr_arena_strf(arena, "annotation %s of pool %s is ignored: %s",
                                             names[i], pool->name, err.message);
        }
        return NULL;
}

int64_t pool_role_count(const char *cluster, const MrFacts *facts, const char *role) {
        const MrResource *const *pools;
        size_t n = mr_facts_members(facts, POOL_KIND, cluster, &pools);
        int64_t replicas = 0;

        for (size_t i = 0; i < n; i++) {
                const MrTree *spec = mr_tree_get(pools[i]->tree, "spec");
                if (mr_tree_has_string(mr_tree_get(spec, "roles"), role))
                        replicas += mr_tree_get_int(spec, "replicas", 0);
        }
        return replicas;
}

int64_t pool_brokers(const MrResource *kafka, const MrFacts *facts) {
        const MrResource *const *pools;

        if (!kafka)
                return 0;
        return mr_facts_members(facts, POOL_KIND, kafka->name, &pools) > 0
                       ? pool_role_count(kafka->name, facts, "broker")
                       : mr_tree_find_int(kafka->tree, "spec.kafka.replicas", 0);
}
