#pragma once

/* Three nodes and what is wanted and found of them, for tests of the order of steps. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "model/facts.h"
#include "reconcile/plan.h"
#include "str.h"

#define NOW 1790000000
#define OWNER "default/c"

/* What the operand has found of a node. add_checks() turns it into health, waits and grants. */
typedef struct Checked {
        const char *node, *reason;
        int order;
        bool has_expired, is_ready, may_stop, may_lose_data;
        const char *waits, *stop_blocker, *discard_blocker, *interrupt_blocker; /* may be NULL */
        int64_t passes_sec;
} Checked;

/* Three nodes of one cluster: zk is cold-started first, a and b after it. */
typedef struct World {
        MrArena *arena;
        MrManifests *wanted, *found;
        MrFacts *facts;
        Checked health[4];
        size_t n_checked;
        MrHealth all;
        MrPairs holds, restarts, discards;
        MrTree *trees[24];
        size_t n_trees;
        bool is_deleted;
        const MrPlatformOps *platform;
        const MrParts *parts; /* each plan takes its parts from here; may be NULL */
        MrParts *checked;
        Plan *plan;
} World;

static const char *const names[] = {"zk", "a", "b"};

static inline MrTree *body_of(const char *value) {
        MrTree *body = mr_tree_new_map();

        mr_tree_set_string(body, "value", value);
        return body;
}

static inline void add(MrManifests *manifests, const char *kind, const char *name, const char *node,
                       const char *value, int rank) {
        mr_manifests_add(manifests, (MrManifest){
                                            .kind = kind,
                                            .ns = "default",
                                            .name = name,
                                            .node = node,
                                            .owner = OWNER,
                                            .rank = rank,
                                            .body = body_of(value),
                                            .keep = mr_streq(kind, "Volume"),
                                            .restarts = mr_streq(kind, "Unit"),
                                    });
}

static inline void want(World *w, const char *kind, const char *name, const char *node,
                        const char *value, int rank) {
        add(w->wanted, kind, name, node, value, rank);
}

static inline void find(World *w, const char *kind, const char *name, const char *node,
                        const char *value, int rank) {
        add(w->found, kind, name, node, value, rank);
}

static inline void want_node(World *w, size_t i, const char *fingerprint, const char *pending) {
        mr_manifests_add_node(w->wanted, (MrNodeWanted){
                                                 .node = names[i],
                                                 .ns = "default",
                                                 .group = "c",
                                                 .role = "r",
                                                 .order = i > 0,
                                                 .fingerprint = fingerprint,
                                                 .pending = pending,
                                         });
}

static inline World *world_new(void) {
        World *w = mr_new(World, 1);

        w->arena = mr_arena_new();
        w->wanted = mr_manifests_new();
        w->found = mr_manifests_new();
        w->facts = facts_new(NOW, "paper");
        for (size_t i = 0; i < 3; i++)
                w->health[i] = (Checked){.node = names[i], .is_ready = true, .may_stop = true};
        w->n_checked = 3;
        return w;
}

static inline void world_freep(World **world) {
        World *w = *world;

        plan_free(w->plan);
        mr_parts_free(w->checked);
        facts_free(w->facts);
        mr_manifests_free(w->wanted);
        mr_manifests_free(w->found);
        for (size_t i = 0; i < w->n_trees; i++)
                mr_tree_free(w->trees[i]);
        mr_arena_free(w->arena);
        free(w);
}
#define _cleanup_world_ _cleanup_(world_freep) World

static inline void see_at(World *w, const char *node, const char *state, const char *fingerprint,
                          int64_t since, int order) {
        MrTree *tree = w->trees[w->n_trees++] = mr_tree_new_map();

        mr_tree_set_string(tree, "state", state);
        mr_tree_set_string(tree, "fingerprint", fingerprint);
        mr_tree_set_int(tree, "since", since);
        mr_tree_set_int(tree, "order", order);
        facts_add_node(w->facts, node, tree);
}

static inline void see(World *w, const char *node, const char *state, const char *fingerprint,
                       int64_t since) {
        see_at(w, node, state, fingerprint, since, 0);
}

/* All three run; those in `old` with an older configuration. */
static inline World *running(const char *old) {
        World *w = world_new();

        for (size_t i = 0; i < 3; i++) {
                bool is_old = strchr(old, (char) ('0' + (int) i)) != NULL;
                want_node(w, i, "new", NULL);
                want(w, "Unit", names[i], names[i], "new", 3);
                find(w, "Unit", names[i], names[i], is_old ? "old" : "new", 3);
                see(w, names[i], "running", is_old ? "old" : "new", NOW - 1000);
        }
        return w;
}

static inline void add_checks(World *w, MrParts *parts) {
        w->all = (MrHealth){};
        for (const Checked *c = w->health; c < w->health + w->n_checked; c++) {
                const MrNodeFact *fact = mr_facts_node(w->facts, c->node);
                *mr_health_add(parts, &w->all, c->node) =
                        (MrNodeHealth){c->node, c->reason, c->order, c->has_expired};
                mr_grant(parts, MR_GATE_STOP, c->node);
                mr_grant(parts, MR_GATE_DISCARD, c->node);
                if (!c->is_ready)
                        mr_wait(parts,
                                (MrWait){MR_GATE_READY, c->node,
                                         .message = c->waits
                                                            ?: mr_node_state_name(
                                                                       fact ? fact->state
                                                                            : MR_NODE_ABSENT)});
                if (!c->may_stop)
                        mr_wait(parts, (MrWait){MR_GATE_STOP, c->node,
                                                .message = c->stop_blocker ?: "it may not stop now",
                                                .seconds = c->passes_sec});
                if (!c->may_lose_data)
                        mr_wait(parts, (MrWait){MR_GATE_DISCARD, c->node,
                                                .message = c->discard_blocker
                                                                   ?: "its data is nowhere else"});
                mr_wait(parts,
                        (MrWait){MR_GATE_INTERRUPT, c->node, .message = c->interrupt_blocker});
        }
}

/* Plans with the waits that `parts` has. */
static inline void make_with(World *w, const MrParts *parts) {
        _cleanup_error_ MrError err = {};
        PlanInput input = {
                .platform = w->platform,
                .parts = parts,
                .wanted = w->wanted,
                .found = w->found,
                .facts = w->facts,
                .health = &w->all,
                .owner = OWNER,
                .holds = &w->holds,
                .restarts = &w->restarts,
                .discards = &w->discards,
                .grace_sec = 30,
                .is_deleted = w->is_deleted,
        };

        w->plan = plan_free(w->plan);
        assert_int_equal(plan_make(&input, &w->plan, &err), 0);
}

static inline void make(World *w) {
        mr_parts_free(w->checked);
        w->checked = mr_parts_new();
        for (size_t i = 0; w->parts && i < mr_parts_size(w->parts); i++)
                mr_parts_add(w->checked, *mr_parts_at(w->parts, i));
        add_checks(w, w->checked);
        make_with(w, w->checked);
}

/* The plan as words: "verb subject" with "?" for what waits. */
static inline void assert_plan(World *w, const char *expected) {
        _cleanup_buf_ MrBuf text = {};

        make(w);
        for (size_t i = 0; i < plan_size(w->plan); i++) {
                const Step *step = plan_at(w->plan, i);
                mr_buf_printf(&text, "%s%s %s%s", i ? ", " : "", mr_verb_name(step->verb),
                              step->subject, step->waits ? "?" : "");
        }
        assert_string_equal(mr_buf_text(&text), expected);
}

static inline const Step *step_of(const World *w, MrVerb verb, const char *subject) {
        for (size_t i = 0; i < plan_size(w->plan); i++) {
                const Step *step = plan_at(w->plan, i);
                if (step->verb == verb && mr_streq(step->subject, subject))
                        return step;
        }
        fail_msg("there is no step %s %s", mr_verb_name(verb), subject);
        return NULL;
}
