#pragma once

/* A guard covers the nodes of its group. One whose selector extends that of another is a part of
 * that other guard: it takes over the nodes that have its additional label, and is judged apart. */

#include "annotation.h"
#include "facts.h"
#include "part.h"
#include "str.h"
#include "take-over.h"

/* "false": guards limit only the number of nodes that are down; see sdk/drain.h. */
#define SAFE_DRAIN_ANNOTATION "millrace.io/safe-drain"
/* For MrGuard.max_unavailable: the operand lets no node go for now. Only a spec asks for 0. */
#define GUARD_SHUT (-1)
/* A group for mr_parts_drain(). Its verdict waits only while a node of any guard is not ready. */
#define GUARD_ALL_NODES ""

/* An annotation of the guard's cluster, or NULL. */
static inline const char *guard_annotation(const MrGuard *guard, const char *key) {
        const MrResource *cluster = guard->tags.whole ?: guard->tags.owner;

        return cluster ? mr_pairs_get(&cluster->annotations, key) : NULL;
}

/* During an adoption, that annotation pauses only the other supervisor. */
static inline bool guard_is_paused(const MrGuard *guard) {
        return mr_streq(guard_annotation(guard, MR_PAUSE_ANNOTATION), "true") &&
               !mr_streq(guard_annotation(guard, MR_FOREIGN_ANNOTATION), MR_FOREIGN_ADOPTING);
}

/* The label by which `part` takes nodes from `whole`, or NULL if it is no part of that. */
static inline const MrPair *guard_label_within(const MrGuard *part, const MrGuard *whole) {
        const MrPair *own = NULL;

        if (whole->selector.n == 0 || part->selector.n != whole->selector.n + 1)
                return NULL;
        for (size_t i = 0; i < part->selector.n; i++) {
                const MrPair *label = &part->selector.items[i];
                if (mr_streq(mr_pairs_get(&whole->selector, label->key), label->value))
                        continue;
                if (own)
                        return NULL;
                own = label;
        }
        return own;
}

/* The group whose nodes the guard can cover. */
static inline const char *guard_whole_group(const MrParts *parts, const MrGuard *guard) {
        PART_EACH (part, parts, MR_PART_GUARD)
                if (guard_label_within(guard, &part->guard))
                        return part->guard.group;
        return guard->group;
}

/* The platform selects a node by the labels that it has now. */
static inline bool guard_node_has(const MrParts *parts, const MrFacts *facts, const char *node,
                                  const MrPair *label) {
        const MrNodeFact *fact = mr_facts_node(facts, node);
        const MrPart *own = fact && fact->object ? NULL : mr_parts_find_workload(parts, node);

        return mr_streq(label->value,
                        own ? mr_pairs_get(&own->workload.pod_tags.labels, label->key)
                            : mr_tree_get_string(mr_tree_get(fact ? fact->object : NULL, "labels"),
                                                 label->key));
}

/* For a node of guard_whole_group(): whether it falls to this guard. No node is added during a
 * pause, so none is waited for. */
static inline bool guard_takes(const MrParts *parts, const MrFacts *facts, const MrGuard *guard,
                               const char *node) {
        const MrNodeFact *fact = mr_facts_node(facts, node);

        if (guard_is_paused(guard) && (!fact || fact->state == MR_NODE_ABSENT))
                return false;
        PART_EACH (part, parts, MR_PART_GUARD) {
                const MrPair *ours = guard_label_within(guard, &part->guard),
                             *theirs = guard_label_within(&part->guard, guard);
                if (ours || theirs)
                        return guard_node_has(parts, facts, node, ours ?: theirs) == (ours != NULL);
        }
        return true;
}
