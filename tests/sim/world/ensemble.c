#include "ensemble.h"

#include <string.h>

#include "sdk/str.h"

#define MEMBER_EACH(member, sim)                                                                   \
        for (SimNode *const *at = (sim)->nodes, *member; at < (sim)->nodes + (sim)->n_nodes; at++) \
                if (member = *at, mr_streq(member->role, "zookeeper"))

static size_t count_servers(const MrTree *holder, bool observers) {
        const MrTree *settings = mr_tree_get(holder, "settings");
        size_t n = 0;

        for (size_t i = 0; i < mr_tree_size(settings); i++)
                n += mr_starts_with(mr_tree_key(settings, i), "server.") &&
                     mr_ends_with(mr_tree_string(mr_tree_at(settings, i)), ":observer") ==
                             observers;
        return n;
}

size_t sim_ensemble_listed(const Sim *sim, const SimNode *node) {
        return count_servers(
                node->running ?: mr_tree_get(mr_tree_get(sim->instances, node->instance), "unit"),
                false);
}

bool sim_ensemble_observes(const SimNode *node) {
        return count_servers(node->running, true) > 0;
}

static bool lists(const Sim *sim, const SimNode *node, const SimNode *other) {
        return (size_t) other->id < sim_ensemble_listed(sim, node);
}

static bool has_data(const Sim *sim, const SimNode *node) {
        return node->was_well || sim->n_elections == 0;
}

static SimNode *leader_of(const Sim *sim) {
        MEMBER_EACH(member, sim) {
                if (member->is_leader)
                        return member;
        }
        return NULL;
}

/* Whether a majority of the node's list supports the leader, or could vote for it. */
static bool sees_majority(const Sim *sim, const SimNode *node, const SimNode *leader) {
        size_t n = 0;

        MEMBER_EACH(member, sim) {
                n += lists(sim, node, member) && sim_node_answers(member) &&
                     lists(sim, member, leader) && !sim_ensemble_observes(member) &&
                     (!leader->is_leader || member->has_leader);
        }
        return sim_node_answers(node) && lists(sim, node, leader) &&
               2 * n > sim_ensemble_listed(sim, node);
}

/* Data wins, then the highest id. */
static SimNode *elect(Sim *sim) {
        SimNode *best = NULL;

        MEMBER_EACH(member, sim) {
                if (sees_majority(sim, member, member) &&
                    (!best ||
                     (has_data(sim, member) == has_data(sim, best) ? member->id > best->id
                                                                   : has_data(sim, member))))
                        best = member;
        }
        if (!best)
                return NULL;
        if (!has_data(sim, best))
                sim_violated(sim, "%s leads without the data", best->instance);
        MEMBER_EACH(member, sim) {
                member->has_leader = sees_majority(sim, member, best);
        }
        best->is_leader = true;
        sim->n_elections++;
        sim_note(sim, "%s leads", best->instance);
        return best;
}

bool sim_ensemble_admits(Sim *sim, const SimNode *node) {
        const SimNode *leader = leader_of(sim) ?: elect(sim);

        sim->n_outages += !leader;
        if (leader && sees_majority(sim, node, leader))
                sim_node(sim, node->instance)->has_leader = true;
        return node->has_leader;
}

bool sim_ensemble_waits(const Sim *sim, const SimNode *node) {
        const SimNode *leader = leader_of(sim);

        return leader && sim_ensemble_listed(sim, leader) == 1 && sim_node_answers(node) &&
               sim_ensemble_listed(sim, node) == 2;
}

bool sim_ensemble_spares(const Sim *sim, const SimNode *node) {
        MEMBER_EACH(member, sim) {
                if (member != node && sim_ensemble_listed(sim, member) > 0 &&
                    (member->id > node->id || !member->was_well ||
                     (!sim_node_answers(member) && member->unwell_since <= sim->batch_seen_usec)))
                        return false;
        }
        return sim->has_server_lists && mr_streq(node->role, "zookeeper") && node->id > 0;
}

static void check_lists(Sim *sim) {
        size_t shortest = SIZE_MAX, longest = 0, n_empty = 0;

        MEMBER_EACH(member, sim) {
                size_t n = sim_ensemble_listed(sim, member);
                shortest = n > 0 && n < shortest ? n : shortest;
                longest = n > longest ? n : longest;
                n_empty += n > 0 && !member->was_well;
        }
        if (longest > 0 && longest - shortest > 1)
                sim_violated(sim, "lists of %zu and %zu servers can elect two leaders", shortest,
                             longest);
        if (longest > shortest && n_empty > 1)
                sim_violated(sim, "%zu empty members join at once", n_empty);
}

void sim_ensemble_review(Sim *sim) {
        const SimNode *leader = leader_of(sim);
        bool is_deposed = !leader || !sees_majority(sim, leader, leader);

        if (!sim->has_server_lists || sim->is_ending)
                return;
        check_lists(sim);
        MEMBER_EACH(member, sim) {
                if (is_deposed || !sim_node_answers(member))
                        member->is_leader = member->has_leader = false;
        }
        sim_nodes_review(sim);
}
